//! Accumulates the records of independent replications, in order, into estimates with confidence
//! intervals.
//!
//! Each replication measures the *horizon*, which follows an optional warm-up. A *tally* is a count
//! that the scenario asks for, such as the number of nodes down, and its *levels* are its values.
//!
//! Sums of rare events get a gamma interval (Fay and Feuer, 1997), in one of two forms. Both are given
//! the size of an event that the sample may lack:
//!
//! - `rare_total` uses that size only if it has seen nothing at all.
//! - `open_total` always adds such an event to the upper bound, because many short outages do not rule
//!   out a rare long one.
//!
//! See docs/explanation/methods.md#confidence-intervals.

use super::load_sum::LoadSum;
use super::loss_sum::LossSum;
use super::trace_sampling::TraceSampling;
use crate::estimators::cause_names::{CauseSum, Names};
use crate::estimators::rare::{attribution, nodes_down};
use crate::estimators::tally_sum::{self, TallySum};
use crate::estimators::year;
use crate::execution::RunConfig;
use crate::record::method::MeanMethod;
use crate::record::months::Months;
use crate::record::{
    EngineKind, PlannedOutcome, ReplicationRow, RoundsOutcome, RunOutcome, ServiceOutcome,
    unknown_share, worst_relative_error,
};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::grouped;
use quorate_core::scenario::{Scenario, ServiceSpec};
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::record::{LOST_LEVELS, ReplicationRecord, ServiceRecord};
use quorate_engine::estimate::{
    Durations, Estimate, Moments, Totals, Unseen, mean, open_total, poisson_rate, proportion,
    rare_total,
};
use quorate_model::model::Model;

/// Points of an empirical distribution function kept for plots.
const CURVE_POINTS: usize = 2000;

/// What one unobserved event adds to a count.
const ONE_EVENT: f64 = 1.0;

/// Whether a result includes the distributions of the lengths of outages and failovers.
#[derive(Clone, Copy, PartialEq)]
enum LengthDistributions {
    Included,
    Omitted,
}

/// The running sums of one run.
pub struct Accumulator {
    scenario: Scenario,
    config: RunConfig,
    services: Vec<ServiceSum>,
    /// The names of this model's root causes.
    names: Names,
    /// Tracing root causes is slow. So a first sample of replications is traced, and after it only
    /// those with unusually much downtime.
    to_trace: TraceSampling,
    tallies: Vec<TallySum>,
    /// For each maintenance: rounds begun, completed, abandoned, postponed.
    rounds: Vec<(String, [Moments; 4])>,
    load: Option<LoadSum>,
    losses: LossSum,
    replications: u64,
    /// The main figures of each replication, for paired comparisons and CSV files.
    rows: Vec<ReplicationRow>,
    keeps_rows: bool,
    events: u64,
    slowest_repair: Nanos,
}

/// The running sums of one service. Times are in seconds, with one value per replication.
struct ServiceSum {
    spec: ServiceSpec,
    /// The names of the parts of the service's condition.
    causes: Vec<String>,
    down: Totals,
    /// The fraction of requests that fail, integrated over time.
    failed: Moments,
    read_only: Moments,
    outages: Moments,
    planned: Moments,
    unplanned: Moments,
    planned_outages: Moments,
    unplanned_outages: Moments,
    up_at_end: u64,
    outage_lengths: Durations,
    failovers: Durations,
    /// The outages that began with a fault, unlike those of a failback. `failovers` has those that ended by themselves.
    outages_after_fault: u64,
    /// Downtime by the part of the condition that was false. Results call this the *attribution*.
    cause_s: Vec<f64>,
    /// Downtime by the external event that began the outage. Results call these the *causes*.
    root_causes: CauseSum,
    /// Downtime by the number of nodes that were down when its outage began.
    lost_s: [f64; LOST_LEVELS],
    /// The downtime of each month, up to a limit on their number that bounds the memory.
    months: Months,
    /// Observed times to the first outage. They count from the start of the warm-up, when the cluster
    /// is new.
    first_outages: Moments,
    /// The sum of those times, and of the whole length of each replication without an outage.
    exposure_s: f64,
}

impl Accumulator {
    /// An empty sum for a scenario.
    pub fn new<const W: usize>(
        scenario: &Scenario,
        model: &Model<W>,
        config: &RunConfig,
    ) -> Accumulator {
        let services = scenario
            .services
            .iter()
            .zip(model.services())
            .map(|(spec, service)| ServiceSum {
                spec: spec.clone(),
                causes: service.blame.causes().to_vec(),
                down: Totals::default(),
                failed: Moments::new(),
                read_only: Moments::new(),
                outages: Moments::new(),
                planned: Moments::new(),
                unplanned: Moments::new(),
                planned_outages: Moments::new(),
                unplanned_outages: Moments::new(),
                up_at_end: 0,
                outage_lengths: Durations::new(),
                failovers: Durations::new(),
                outages_after_fault: 0,
                cause_s: vec![0.0; service.blame.causes().len()],
                root_causes: CauseSum::default(),
                lost_s: [0.0; LOST_LEVELS],
                months: Months::default(),
                first_outages: Moments::new(),
                exposure_s: 0.0,
            })
            .collect();
        let tallies = model
            .tallies()
            .iter()
            .zip(&scenario.tallies)
            .map(|(tally, spec)| TallySum::new(tally.limit, spec))
            .collect();
        Accumulator {
            scenario: scenario.clone(),
            config: *config,
            names: Names::new(model, scenario, &Sources::new(model, scenario)),
            to_trace: if scenario.traces_causes {
                TraceSampling::All
            } else {
                TraceSampling::None
            },
            services,
            tallies,
            rounds: model
                .rounds()
                .iter()
                .map(|(name, _)| (name.clone(), std::array::from_fn(|_| Moments::new())))
                .collect(),
            load: model.load().map(|load| {
                let name = |node| model.registry().node_name(node).to_owned();
                LoadSum::new(load, load.bearers().iter().map(name).collect(), config)
            }),
            losses: LossSum::new(model),
            replications: 0,
            rows: Vec::new(),
            keeps_rows: true,
            events: 0,
            slowest_repair: model.slowest_repair(),
        }
    }

    /// Keeps no [`RunOutcome::per_replication`], so that memory stays constant.
    pub fn without_rows(mut self) -> Accumulator {
        self.keeps_rows = false;
        self
    }

    /// Continues from the `first` replications. They may have simulated more services: a search tries a change briefly
    /// on all of them, and then goes on with the one that decides. Only the services and tallies of this accumulator
    /// are kept.
    ///
    /// `to_trace` starts afresh, because this model needs a traced sample of its own.
    pub(super) fn take_over(&mut self, mut first: Accumulator) {
        let is_kept = |sum: &ServiceSum| {
            self.services
                .iter()
                .any(|kept| kept.spec.name == sum.spec.name)
        };
        for row in &mut first.rows {
            let mut sums = first.services.iter();
            row.services.retain(|_| sums.next().is_some_and(is_kept));
        }
        first.services.retain(is_kept);
        for sum in &mut first.services {
            // Root causes are stored by index, and the indices differ between models. So those of the
            // earlier model are converted to names.
            sum.root_causes.leave_model(&first.names);
        }
        first
            .tallies
            .retain(|sum| self.tallies.iter().any(|kept| kept.name == sum.name));
        debug_assert!(
            first
                .services
                .iter()
                .map(|sum| &sum.causes)
                .eq(self.services.iter().map(|sum| &sum.causes))
        );
        (self.services, self.tallies, self.rounds) = (first.services, first.tallies, first.rounds);
        // These are indexed by service, but need no filtering: a search drops services only from a model without load
        // and lost writes.
        (self.load, self.losses, self.rows) = (first.load, first.losses, first.rows);
        (self.replications, self.events) = (first.replications, first.events);
    }

    /// How many replications have been added.
    pub fn replications(&self) -> u64 {
        self.replications
    }

    /// Adds the next replication.
    pub fn add(&mut self, record: ReplicationRecord) {
        self.events += record.events;
        self.replications += 1;
        // The `ledgers` have the lost writes of each replicated system.
        self.losses.add(&record.ledgers, self.config.horizon);
        let end = self.config.warm_up + self.config.horizon;
        let sums = self.services.iter_mut().zip(&record.services);
        let row = sums.map(|(sum, service)| sum.add(service, end));
        if self.keeps_rows {
            let mut services: Vec<_> = row.collect();
            if let (Some(sum), Some(load)) = (&self.load, &record.load) {
                for (service, share) in sum.failed_shares(load) {
                    // The load model also counts the requests that fail by overload, so its figure is better.
                    let (_down_s, failed_s, _outages) = &mut services[service];
                    *failed_s = share * self.config.horizon.seconds();
                }
            }
            self.rows.push(ReplicationRow {
                services,
                events: record.events,
            });
        } else {
            // The iterator is lazy, and has to run for the sums to be updated.
            row.for_each(drop);
        }
        for ((_, sums), rounds) in self.rounds.iter_mut().zip(&record.rounds) {
            for (sum, count) in sums.iter_mut().zip(rounds) {
                sum.push(*count as f64);
            }
        }
        for (tally, times) in self.tallies.iter_mut().zip(&record.tallies) {
            tally.add_exact(times, self.config.horizon);
        }
        if let (Some(sum), Some(load)) = (&mut self.load, &record.load) {
            sum.add(load);
        }
        let downtimes = self.services.iter().map(|sum| sum.down.moments());
        let is_traced_sample_complete =
            self.to_trace
                .review(self.replications, self.events, downtimes);
        if is_traced_sample_complete {
            // The sample's proportions will divide the downtime of the untraced replications.
            self.services
                .iter_mut()
                .for_each(|sum| sum.root_causes.end_sample());
        }
    }

    /// Which of the next replications need root-cause tracing.
    pub(super) fn to_trace(&self) -> &TraceSampling {
        &self.to_trace
    }

    /// The largest relative half width among the intervals of the services' unavailabilities and of the
    /// tallies' shares of time. A run with a requested precision stops when it is small enough.
    pub fn worst_relative_error(&self) -> f64 {
        let levels = self
            .tallies
            .iter()
            .flat_map(|tally| tally.shares(&self.config, self.unobserved_outage_s()));
        worst_relative_error(
            self.services.iter().map(|sum| self.unavailability(sum)),
            levels.map(|level| level.share),
        )
    }

    /// The assumed length of an unobserved outage, in seconds: the slowest repair.
    fn unobserved_outage_s(&self) -> f64 {
        let horizon = self.config.horizon.seconds();
        self.slowest_repair.seconds().min(horizon)
    }

    /// Converts seconds per replication to a share of time, with an allowance for unobserved
    /// outages as long as a repair.
    fn share_of_time(&self, seconds: &Moments) -> Estimate {
        self.share_of(open_total(
            seconds,
            self.unobserved_outage_s(),
            self.config.confidence,
        ))
    }

    /// Seconds per replication as a share of time.
    fn share_of(&self, seconds: Estimate) -> Estimate {
        seconds
            .scaled(1.0 / self.config.horizon.seconds())
            .clamped(0.0, 1.0)
    }

    fn unavailability(&self, sum: &ServiceSum) -> Estimate {
        self.share_of_time(sum.down.moments())
    }

    /// The final result.
    pub fn finish(self, interrupted: bool) -> RunOutcome {
        let sums = self.sums(interrupted, LengthDistributions::Included);
        RunOutcome {
            per_replication: self.rows,
            ..sums
        }
    }

    /// An interim result without the distributions of lengths, which are slow to compute and which
    /// no stopping rule reads.
    pub(crate) fn so_far(&self) -> RunOutcome {
        let interrupted = false;
        RunOutcome {
            per_replication: self.rows.clone(),
            ..self.sums(interrupted, LengthDistributions::Omitted)
        }
    }

    /// An interim result with those distributions.
    pub(crate) fn in_full(&self, interrupted: bool) -> RunOutcome {
        RunOutcome {
            per_replication: self.rows.clone(),
            ..self.sums(interrupted, LengthDistributions::Included)
        }
    }

    /// The result without the rows of the replications.
    fn sums(&self, interrupted: bool, lengths: LengthDistributions) -> RunOutcome {
        let with_lengths = lengths == LengthDistributions::Included;
        let replications = self.replications();
        let services: Vec<_> = self
            .services
            .iter()
            .enumerate()
            .map(|(index, sum)| {
                (
                    sum.spec.name.clone(),
                    self.service(index, sum, with_lengths),
                )
            })
            .collect();
        let outcome = RunOutcome {
            replications,
            simulated_years: self.config.horizon.years() * replications as f64,
            events: self.events,
            interrupted,
            services,
            maintenance: self
                .rounds
                .iter()
                .map(|(name, sums)| (name.clone(), self.rounds_of(sums)))
                .collect(),
            load: self
                .load
                .as_ref()
                .map(|load| load.nodes(self.unobserved_outage_s())),
            data_loss: self
                .losses
                .of_systems(&self.config, self.unobserved_outage_s()),
            tallies: tally_sum::levels(&self.tallies, &self.config, self.unobserved_outage_s()),
            tally_means: tally_sum::means(&self.tallies, &self.config),
            ..RunOutcome::empty(&self.scenario, &self.config, EngineKind::Simulate)
        };
        let stopped = || Diagnostic::warning("run-interrupted").value("replications", replications);
        let stopped = interrupted.then(stopped).into_iter();
        // The tracker of lost writes sees every move of a primary, so it also warns if one keeps
        // moving.
        let flapping = self.losses.warnings(replications);
        outcome.with_diagnostics(stopped.chain(flapping).chain(self.warnings_about_means()))
    }

    /// Events per year that were counted in each replication.
    fn per_year(&self, counts: &Moments) -> Estimate {
        let years = self.config.horizon.years();
        rare_total(counts, ONE_EVENT, self.config.confidence).scaled(1.0 / years)
    }

    fn rounds_of(&self, [begun, completed, abandoned, postponed]: &[Moments; 4]) -> RoundsOutcome {
        RoundsOutcome {
            begun_per_year: self.per_year(begun),
            completed_per_year: self.per_year(completed),
            abandoned_per_year: self.per_year(abandoned),
            postponed_per_year: self.per_year(postponed),
        }
    }

    fn planned(&self, sum: &ServiceSum) -> PlannedOutcome {
        let yearly = |share: Estimate| share.scaled(Nanos::SECONDS_PER_YEAR);
        // Planned downtime follows a schedule, so a sample that has any lacks no long planned outage.
        // It needs no `open_total`.
        let planned = rare_total(
            &sum.planned,
            self.unobserved_outage_s(),
            self.config.confidence,
        );
        PlannedOutcome {
            planned_downtime_s_per_year: yearly(self.share_of(planned)),
            unplanned_downtime_s_per_year: yearly(self.share_of_time(&sum.unplanned)),
            planned_outages_per_year: self.per_year(&sum.planned_outages),
            unplanned_outages_per_year: self.per_year(&sum.unplanned_outages),
        }
    }

    /// Warnings about means that rest on few outages, or may lack long ones. Services with the same
    /// figures share a warning.
    fn warnings_about_means(&self) -> Vec<Diagnostic> {
        let groups = grouped(self.services.iter().filter_map(|sum| {
            let warning = sum.down.diagnostic().or_else(|| self.unobserved(sum))?;
            Some((warning, &sum.spec.name))
        }));
        Vec::from_iter(
            groups
                .into_iter()
                .map(|(warning, services)| warning.services(services)),
        )
    }

    /// A warning if unobserved outages as long as a repair could change the mean much.
    fn unobserved(&self, sum: &ServiceSum) -> Option<Diagnostic> {
        let confidence = self.config.confidence;
        let longest_s = sum.outage_lengths.longest_s()?;
        let (total_s, possible_s) = (sum.down.moments().sum(), self.unobserved_outage_s());
        let unobserved = Unseen::of(
            self.replications(),
            total_s,
            longest_s,
            possible_s,
            confidence,
        )?;
        let years = self.config.horizon.years() * self.replications() as f64;
        // Three digits, so that services with nearly the same figures share the warning.
        let rounded = |value: f64| format!("{value:.2e}").parse().unwrap_or(value);
        let once_in_years = unobserved.once_in * self.config.horizon.years();
        Some(
            Diagnostic::warning("long-outage-unobserved")
                .value("longest_s", rounded(longest_s))
                .value("repair_s", possible_s)
                .value("once_in_years", once_in_years.round())
                .value("possible_s_per_year", rounded(unobserved.may_add / years))
                .value("observed_s_per_year", rounded(total_s / years)),
        )
    }

    /// The figures of the service with this index.
    fn service(&self, index: usize, sum: &ServiceSum, with_lengths: bool) -> ServiceOutcome {
        let none = Durations::new();
        let (outages, failovers) = if with_lengths {
            (&sum.outage_lengths, &sum.failovers)
        } else {
            (&none, &none)
        };
        let confidence = self.config.confidence;
        let unavailability = self.unavailability(sum);
        let load = self.load.as_ref();
        let mut load = load.and_then(|load| load.demand(index, self.unobserved_outage_s()));
        if let Some(load) = &mut load {
            // Every request fails during downtime, so the excess is what fails while the service is up.
            let failed_s = sum.failed.mean() - sum.down.moments().mean();
            load.failed_while_up = failed_s / self.config.horizon.seconds();
        }
        let failed = match (&load, &sum.spec.demand) {
            (Some(load), _) => load.failed_share,
            // The service has a demand, but load was left out to save time, so its overload is unknown.
            (None, Some(_)) => unknown_share(confidence),
            (None, None) => self.share_of_time(&sum.failed),
        };
        // Without traced outages, the root causes are unknown if the service was down, and an empty list if it never
        // was.
        let was_down = sum.cause_s.iter().sum::<f64>() > 0.0;
        let yearly_downtime_s = sum.months.yearly_downtime_s();
        ServiceOutcome {
            request_availability: failed.complement(),
            read_only: sum
                .spec
                .read_only
                .is_some()
                .then(|| self.share_of_time(&sum.read_only)),
            outages_per_year: self.per_year(&sum.outages),
            planned: (!self.rounds.is_empty()).then(|| self.planned(sum)),
            lost_writes: self
                .losses
                .of_service(index, &self.config, self.unobserved_outage_s()),
            loss_sizes: self.losses.sizes(index, &self.scenario, &self.config),
            up_at_end: proportion(sum.up_at_end, self.replications(), confidence),
            mttf_s: sum.mttf_s(confidence),
            mttf_assumes_constant_rate: !sum.always_failed(),
            no_outage: proportion(
                self.replications() - sum.first_outages.count(),
                self.replications(),
                confidence,
            ),
            outage_s: outages.quantiles(confidence),
            failover_s: failovers.quantiles(confidence),
            // This count is only read beside the failovers, as their denominator.
            outages_after_fault: with_lengths.then_some(sum.outages_after_fault),
            causes: sum.root_causes.causes(&self.names, was_down),
            attribution: attribution(&sum.causes, &sum.cause_s),
            nodes_down: nodes_down(&sum.lost_s),
            load,
            claimed: sum.spec.claimed,
            failover_steps: failovers.cdf_points(CURVE_POINTS),
            outage_steps: outages.cdf_points(CURVE_POINTS),
            year: year::simulated(&yearly_downtime_s, &self.config),
            yearly_downtime_s,
            months: sum.months.clone().with_unseen(self.unobserved_outage_s()),
            ..ServiceOutcome::of_downtime(unavailability, MeanMethod::Simulate)
        }
    }
}

impl ServiceSum {
    /// Whether every replication had an outage.
    fn always_failed(&self) -> bool {
        self.first_outages.count() == self.outages.count()
    }

    /// Mean time to the first outage (MTTF). If some replications are censored by the horizon, it
    /// is the exposure time divided by the number of failures, which assumes a constant failure
    /// rate.
    fn mttf_s(&self, confidence: f64) -> Estimate {
        if self.always_failed() {
            return mean(&self.first_outages, confidence).clamped(0.0, f64::INFINITY);
        }
        let rate = poisson_rate(self.first_outages.count(), self.exposure_s, confidence);
        Estimate {
            estimate: 1.0 / rate.estimate,
            low: 1.0 / rate.high,
            high: 1.0 / rate.low,
            confidence,
        }
    }

    /// Adds a replication that ends at `end`, which includes the warm-up. Returns its seconds down, its
    /// seconds of failed requests and its outages, for the replication's row.
    fn add(&mut self, record: &ServiceRecord, end: Nanos) -> (f64, f64, f64) {
        if let Some(first) = record.first_outage_ns {
            self.first_outages.push(Nanos(first).seconds());
        }
        self.exposure_s += record.first_outage_ns.map_or(end, Nanos).seconds();
        let down = Nanos(record.down_ns).seconds();
        let outages = record.outages_ns.len() as u64;
        self.down.push(down);
        self.failed.push(record.failed_s);
        self.read_only.push(Nanos(record.read_only_ns).seconds());
        self.outages.push(outages as f64);
        self.planned.push(Nanos(record.planned_ns).seconds());
        self.unplanned
            .push(Nanos(record.down_ns - record.planned_ns).seconds());
        self.planned_outages.push(record.planned_outages as f64);
        self.unplanned_outages
            .push((outages - record.planned_outages) as f64);
        self.up_at_end += u64::from(record.up_at_end);
        self.outage_lengths.record_all(&record.outages_ns);
        self.failovers.record_all(&record.failovers_ns);
        self.outages_after_fault += record.outages_after_fault;
        self.root_causes.add(&record.root_causes, down);
        for (total, part) in self.cause_s.iter_mut().zip(&record.cause_ns) {
            *total += Nanos(*part).seconds();
        }
        for (total, part) in self.lost_s.iter_mut().zip(&record.lost_ns) {
            *total += Nanos(*part).seconds();
        }
        if self.months.has_room() {
            self.months.add(record);
        }
        (down, record.failed_s, outages as f64)
    }
}
