//! Accumulates lost writes and write interruptions of replicated systems: recovery point (RPO) and
//! recovery time (RTO).
//!
//! See docs/contributing/algorithms.md#data-loss.

use crate::estimators::loss_sizes::{SizeEstimator, StoreSample};
use crate::execution::RunConfig;
use crate::record::data_loss::{DataLossOutcome, LostWrites};
use crate::record::loss_sizes::LossSizes;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::replication_lag::{Flapping, LagRecord};
use quorate_engine::estimate::{
    Durations, Moments, SizeHistogram, open_total, poisson_rate, rare_total,
};
use quorate_model::model::Model;

/// The sizes of losses are kept for this many batches of replications, so that memory does not grow with them.
const BATCHES: usize = 512;

/// The losses of some systems together, replication by replication.
struct Total {
    systems: Vec<usize>,
    events: Moments,
    seconds: Moments,
}

struct SystemSum {
    name: String,
    total: Total,
    losses: Durations,
    /// The replications take turns in adding to these.
    batches: Vec<SizeHistogram>,
    interruptions: Durations,
    /// Whether it only coordinates another system. Its elections then move no data.
    is_coordinator: bool,
    /// The replications in which the primary kept moving.
    flapping_runs: u64,
    longest_flapping: Flapping,
}

/// Accumulates the replication-lag records of all replications.
pub(crate) struct LossSum {
    systems: Vec<SystemSum>,
    /// For each service: the systems that hold its data.
    services: Vec<Total>,
}

impl Total {
    fn of(systems: Vec<usize>) -> Total {
        Total {
            systems,
            events: Moments::new(),
            seconds: Moments::new(),
        }
    }

    fn add(&mut self, records: &[LagRecord], horizon: Nanos) {
        let records = self
            .systems
            .iter()
            .filter_map(|system| records.get(*system));
        let losses = records.flat_map(|record| &record.losses);
        self.events.push(losses.clone().count() as f64);
        let seconds = losses.fold(0.0, |sum, loss| sum + loss.lost.seconds());
        // Several systems may lose the writes of the same second.
        self.seconds.push(seconds.min(horizon.seconds()));
    }

    /// The interval allows for an unobserved loss of `unseen_s` seconds, the writes during one
    /// repair.
    fn per_year(&self, config: &RunConfig, unseen_s: f64) -> LostWrites {
        let yearly = 1.0 / config.horizon.years();
        LostWrites {
            data_loss_events: rare_total(&self.events, 1.0, config.confidence).scaled(yearly),
            lost_seconds: open_total(&self.seconds, unseen_s, config.confidence)
                .scaled(yearly)
                .clamped(0.0, Nanos::SECONDS_PER_YEAR),
        }
    }
}

/// The replicated systems that a service depends on.
pub(crate) fn systems_of<const W: usize>(model: &Model<W>, service: usize) -> Vec<usize> {
    let (all, read) = (model.replicated(), model.read_by(service));
    Vec::from_iter((0..all.len()).filter(|index| read >> all[*index].automaton & 1 == 1))
}

/// Those of them that hold its data. A coordinator, such as Patroni's etcd, holds only that of a service
/// that uses it directly.
pub(crate) fn stores_of<const W: usize>(model: &Model<W>, service: usize) -> Vec<usize> {
    let mut systems = systems_of(model, service);
    systems.retain(|index| {
        let system = &model.replicated()[*index];
        !model.serves_another_system(system) || model.is_named_by(system, service)
    });
    systems
}

impl LossSum {
    pub fn new<const W: usize>(model: &Model<W>) -> LossSum {
        let all = model.replicated();
        let systems = all.iter().enumerate().map(|(index, system)| SystemSum {
            name: system.name.clone(),
            total: Total::of(vec![index]),
            losses: Durations::new(),
            batches: Vec::new(),
            interruptions: Durations::new(),
            is_coordinator: model.serves_another_system(system),
            flapping_runs: 0,
            longest_flapping: Flapping::default(),
        });
        let services = (0..model.services().len())
            .filter(|_| !all.is_empty())
            .map(|service| Total::of(stores_of(model, service)));
        LossSum {
            systems: systems.collect(),
            services: services.collect(),
        }
    }

    pub fn add(&mut self, records: &[LagRecord], horizon: Nanos) {
        for (sum, record) in self.systems.iter_mut().zip(records) {
            let batch = sum.total.events.count() as usize % BATCHES;
            if batch == sum.batches.len() {
                sum.batches.push(SizeHistogram::default());
            }
            sum.total.add(records, horizon);
            for loss in &record.losses {
                sum.batches[batch].record(loss.lost.seconds(), 1.0);
                sum.losses.record(loss.lost.0);
            }
            for length in &record.interruptions {
                sum.interruptions.record(length.0);
            }
            if let Some(series) = record.flapping {
                sum.flapping_runs += 1;
                sum.longest_flapping =
                    std::cmp::max_by_key(series, sum.longest_flapping, |run| run.moves);
            }
        }
        self.services
            .iter_mut()
            .for_each(|total| total.add(records, horizon));
    }

    /// A warning for each system whose primary kept moving.
    pub fn warnings(&self, replications: u64) -> impl Iterator<Item = Diagnostic> {
        let flapping = self
            .systems
            .iter()
            .filter(|sum| sum.flapping_runs > 0 && !sum.is_coordinator);
        flapping.map(move |sum| {
            let longest = sum.longest_flapping;
            Diagnostic::warning("primary-keeps-moving")
                .value("system", &sum.name)
                .value("moves", longest.moves)
                .value("length_s", longest.length.seconds())
                .value("affected", sum.flapping_runs)
                .value("replications", replications)
        })
    }

    pub fn of_systems(&self, config: &RunConfig, unseen_s: f64) -> Vec<(String, DataLossOutcome)> {
        let outcome = |sum: &SystemSum| DataLossOutcome {
            per_year: sum.total.per_year(config, unseen_s),
            rpo_s: sum.losses.quantiles(config.confidence),
            rto_s: sum.interruptions.quantiles(config.confidence),
        };
        self.systems
            .iter()
            .map(|sum| (sum.name.clone(), outcome(sum)))
            .collect()
    }

    pub fn sizes(&self, service: usize, scenario: &Scenario, config: &RunConfig) -> LossSizes {
        let Some(total) = self
            .services
            .get(service)
            .filter(|total| total.events.count() > 0)
        else {
            return LossSizes::default();
        };
        let replications = total.events.count() as f64;
        let sample = |system: &usize| {
            let SystemSum { name, batches, .. } = &self.systems[*system];
            let per_replication = |batch: &SizeHistogram| {
                let mut scaled = SizeHistogram::default();
                scaled.add(batch, batches.len() as f64 / replications);
                scaled
            };
            StoreSample {
                name,
                replications: batches.iter().map(per_replication).collect(),
            }
        };
        let years = replications * config.horizon.years();
        let estimator = SizeEstimator {
            scenario,
            config,
            unseen_per_year: poisson_rate(0, years, config.confidence).high,
        };
        estimator.estimate(&Vec::from_iter(total.systems.iter().map(sample)))
    }

    pub fn of_service(
        &self,
        service: usize,
        config: &RunConfig,
        unseen_s: f64,
    ) -> Option<LostWrites> {
        let total = self
            .services
            .get(service)
            .filter(|total| !total.systems.is_empty())?;
        Some(total.per_year(config, unseen_s))
    }
}
