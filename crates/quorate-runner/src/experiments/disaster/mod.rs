//! Disaster recovery: for each data set, how many seconds of writes are lost (RPO) and how long the recovery takes
//! (RTO) when replicas fail or are destroyed.
//!
//! 1. With each uncertain input at its central value, `hazards` gives the outcome of each disaster, `server_loss`
//!    that of one destroyed server, and `failover_loss` samples the writes that failovers lose.
//! 2. If the scenario gives inputs as ranges, all are computed again as means over those. Targets are then judged
//!    by these figures.
//! 3. While an RPO target lies inside the confidence interval (is undecided), the sample of failovers grows.
//!
//! See docs/contributing/algorithms.md#disaster-recovery.

mod cautions;
mod failover_loss;
mod hazards;
mod mean_rates;
mod protected;
mod restores;
mod server_loss;

use crate::design::Design;
use crate::estimators::forecaster::PlausibleInputs;
use crate::execution::ProgressObserver;
use crate::record::RunOutcome;
use crate::record::assembly::RecoveryResult;
use crate::record::recovery::{DisasterKind, DisasterRecovery, Objective};
use crate::record::target::TargetStatus;
pub use cautions::{cautions, scope_warning};
use failover_loss::LossSampler;
use mean_rates::MeanRates;
use protected::ProtectedData;
use quorate_core::scenario::data_set::DataSet;
use quorate_core::scenario::snapshot::Snapshot;
use quorate_core::scenario::{Files, Scenario, read};
use quorate_engine::estimate::Estimate;
use quorate_model::model::{build, with_width};
use std::sync::atomic::AtomicBool;

/// The successive sizes of the sample of failovers, as multiples of the first. Each step halves the standard error.
const EFFORTS: [u64; 3] = [1, 4, 16];

/// Whether the work may depend on the targets.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum SampleGrowth {
    UntilDecided,
    /// For rough answers, and for the points of a sweep, which share one record among several targets.
    Fixed,
}

/// The recovery of each data set, and of each other service with an RPO.
pub fn of(
    scenario: &Scenario,
    files: &dyn Files,
    seed: u64,
    stop: &AtomicBool,
) -> Vec<DisasterRecovery> {
    let files = snapshot(scenario, files);
    let (design, earlier_run) = (Design::new(scenario, &files), None);
    recoveries(design, seed, SampleGrowth::UntilDecided, earlier_run, stop)
}

/// Copies the files of a design into memory, because threads cannot share every kind of [`Files`]. A snapshot
/// keeps what a dry run reads, so the results of that run are dropped.
fn snapshot(scenario: &Scenario, files: &dyn Files) -> Snapshot {
    Snapshot::of(files, &|files| {
        // Each draw of the inputs reads the scenario again. A normal score of 0 is an input's central value.
        drop(read::drawn(scenario, files, &|_input| 0.0));
        with_width!(scenario, W => drop(build::model::<W>(scenario, files)));
    })
}

/// Like [`of`], but empty if the design has no recovery targets.
pub fn with_targets(
    scenario: &Scenario,
    files: &dyn Files,
    seed: u64,
    stop: &AtomicBool,
) -> Vec<DisasterRecovery> {
    if scenario.has_recovery_targets() {
        of(scenario, files, seed, stop)
    } else {
        Vec::new()
    }
}

/// For each data set, the expected share of it that is lost for good within a year. It takes no simulation.
pub fn shares_destroyed(scenario: &Scenario, files: &dyn Files, seed: u64) -> Vec<Estimate> {
    let inputs = PlausibleInputs {
        scenario,
        files,
        seed,
    };
    let share = |(data, means): (&DataSet, Option<MeanRates>)| {
        let confidence = 0.95;
        let central = Estimate::exact(data.permanent_loss_per_year(), confidence);
        let probability = means.map_or(central, |means| means.permanent_loss);
        // A permanent loss may destroy only one shard of the data.
        probability.scaled(data.share_of_permanent_loss())
    };
    let all = scenario.data_sets.iter().zip(mean_rates::of_each(inputs));
    all.map(share).collect()
}

/// RPO, RTO and permanent loss of each data set, for the `record` that has the design's other figures.
pub(crate) fn examine(
    design: Design<'_>,
    record: &RunOutcome,
    growth: SampleGrowth,
    observer: &dyn ProgressObserver,
) -> RecoveryResult {
    let scenario = design.scenario;
    if scenario.data_sets.is_empty() && !scenario.has_recovery_targets() {
        return RecoveryResult::default();
    }
    observer.about("disaster recovery");
    // Without targets, the losses of failovers are taken from the record if it has counted them. A target gets a
    // sample of its own, so that every command gives the same verdict on it.
    let earlier_run =
        (scenario.counts_data_loss && !scenario.has_recovery_targets()).then_some(record);
    let data_sets = recoveries(design, record.seed, growth, earlier_run, observer.stop());
    RecoveryResult {
        cautions: cautions::limits(scenario, &data_sets),
        data_sets,
    }
}

/// Takes the three steps of the module header. The losses of failovers come from the `earlier_run`, as far as it
/// has them.
fn recoveries(
    design: Design<'_>,
    seed: u64,
    growth: SampleGrowth,
    earlier_run: Option<&RunOutcome>,
    stop: &AtomicBool,
) -> Vec<DisasterRecovery> {
    let scenario = &Scenario {
        counts_data_loss: true,
        ..design.scenario.clone()
    };
    let files = design.files;
    let protected = ProtectedData::all(
        PlausibleInputs {
            scenario,
            files,
            seed,
        },
        stop,
    );
    if protected.is_empty() {
        return Vec::new();
    }
    let services = Vec::from_iter(protected.iter().flat_map(|data| data.services.clone()));
    let sampler = LossSampler::new(design.with_scenario(scenario), &services, seed, stop);
    let central = match earlier_run.and_then(failover_loss::at_central_values_of) {
        Some(losses) => Ok(losses),
        None => sampler.at_central_values(EFFORTS[0]),
    };
    let at_effort = |effort: u64| -> Vec<DisasterRecovery> {
        // With ranges, verdicts use only the means over them, so only that sample grows.
        if !scenario.ranges().is_empty() {
            let expected = match earlier_run.and_then(failover_loss::over_ranges_of) {
                Some(losses) => Ok(losses),
                None => sampler.over_ranges(effort),
            };
            let with_means = |data: &ProtectedData| DisasterRecovery {
                expected: Some(Box::new(data.recovery(&data.over_ranges, &expected))),
                ..data.recovery(&data.central, &central)
            };
            return protected.iter().map(with_means).collect();
        }
        let larger_sample = (effort > EFFORTS[0]).then(|| sampler.at_central_values(effort));
        let recovery = |data: &ProtectedData| {
            data.recovery(&data.central, larger_sample.as_ref().unwrap_or(&central))
        };
        protected.iter().map(recovery).collect()
    };
    let mut all = at_effort(EFFORTS[0]);
    for effort in &EFFORTS[1..] {
        if growth == SampleGrowth::Fixed || !all.iter().any(needs_more_failovers) {
            break;
        }
        all = at_effort(*effort);
    }
    all
}

/// Whether an RPO is undecided, and a larger sample of failovers could help to decide it.
fn needs_more_failovers(recovery: &DisasterRecovery) -> bool {
    // Failovers have no `rpo_s` if they could not be simulated at all, which a larger sample would not cure. A sample
    // without any loss gives zero.
    let is_undecided = |target_s: f64| {
        let mut causes = recovery.judged().causes.iter();
        recovery.status(Objective::Rpo, target_s) == TargetStatus::Undecided
            && causes.any(|cause| {
                cause.cause == DisasterKind::Failover
                    && cause.rpo_s.is_some()
                    && cause.status(Objective::Rpo, target_s) == TargetStatus::Undecided
            })
    };
    recovery.rpo_target_s.is_some_and(is_undecided)
}

/// The one RPO target that applies to all data of a scenario, if there is no other recovery target. A report can
/// then state a single number.
pub fn common_rpo_s(scenario: &Scenario) -> Option<f64> {
    let targets_s = &scenario.rpo_targets_s;
    let first = targets_s.values().next()?;
    let inherits = |data: &DataSet| {
        data.rpo_target_s.or(data.rto_target_s).is_none()
            && data
                .services
                .iter()
                .any(|name| targets_s.contains_key(name))
    };
    (targets_s.values().all(|target_s| target_s == first)
        && scenario.data_sets.iter().all(inherits))
    .then_some(*first)
}

/// The services that have an RPO target but no data set, each with that target.
fn services_without_data(scenario: &Scenario) -> Vec<(&String, &f64)> {
    scenario
        .rpo_targets_s
        .iter()
        .filter(|(name, _)| {
            scenario
                .data_sets
                .iter()
                .all(|data| !data.services.contains(name))
        })
        .collect()
}
