//! Warnings that say what a verdict on an RPO rests on, and what it leaves out.
//!
//! A *recovery* is the result for one data set: its RPO and RTO, and the causes of loss behind them. Its `judged`
//! figures are those that targets are compared with: the means over the ranges of uncertain inputs, if there are
//! any.

use super::services_without_data;
use crate::estimators::loss_sizes::LAG_FACTOR;
use crate::record::recovery::{DisasterKind, DisasterRecovery, Objective, cause_name};
use crate::record::target::TargetStatus;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::data_set::DataSet;
use quorate_core::scenario::{ProtocolSpec, Scenario, units};

/// The warnings for a report that shows only verdicts: the data sets that miss a target because of their backups, and
/// the [`limits`] of all figures. Readers expect a missed RPO to come from the lag of replication, so only a miss with
/// another remedy, a better backup, is pointed out.
pub fn cautions(scenario: &Scenario, all: &[DisasterRecovery]) -> Vec<Diagnostic> {
    let with_targets = all
        .iter()
        .filter(|recovery| recovery.targets().next().is_some());
    let reasons =
        with_targets.filter_map(|recovery| recovery.lack_of_backup().or(missed_rpo(recovery)));
    reasons.chain(limits(scenario, all)).collect()
}

/// Names the disaster after which a backup is too old, or does not work.
fn missed_rpo(recovery: &DisasterRecovery) -> Option<Diagnostic> {
    let cause = recovery
        .worst(Objective::Rpo)
        .filter(|cause| cause.needs_backup)?;
    if recovery.status(Objective::Rpo, recovery.rpo_target_s?) != TargetStatus::Missed {
        return None;
    }
    let warning = match cause.rpo_s {
        Some(rpo_s) => Diagnostic::warning("recovery-backup-too-old").value("rpo_s", rpo_s),
        None => Diagnostic::warning("recovery-no-working-backup"),
    };
    Some(
        warning
            .value("data", &recovery.data)
            .value("cause", cause_name(cause)),
    )
}

/// Warns that an RPO covers only the failures of servers, and no disasters such as a fire. Disasters are declared on
/// data sets, so there are two cases: services that are in no data set, and a data set without disasters. One such
/// warning is enough, so only the first case that applies is reported.
pub fn scope_warning(scenario: &Scenario) -> Option<Diagnostic> {
    let lacking = services_without_data(scenario);
    if !lacking.is_empty() {
        let names = lacking.into_iter().map(|(name, _)| name);
        return Some(Diagnostic::warning("recovery-without-disasters").services(names));
    }
    let has_target_but_no_disasters = |data: &&DataSet| {
        let mut services = data.services.iter();
        !data.has_disasters()
            && (data.rpo_target_s.is_some()
                || services.any(|name| scenario.rpo_targets_s.contains_key(name)))
    };
    let data = scenario
        .data_sets
        .iter()
        .find(has_target_but_no_disasters)?;
    Some(Diagnostic::warning("recovery-only-servers").value("data", &data.name))
}

/// Warns if the failovers could not be simulated. Otherwise it warns of figures that rest on what the scenario does
/// not state: a default replication lag, or inputs beyond the ends of their ranges.
pub(super) fn limits(scenario: &Scenario, all: &[DisasterRecovery]) -> Vec<Diagnostic> {
    let mut failures = all
        .iter()
        .filter_map(|recovery| recovery.judged().failure.as_ref());
    if let Some(reason) = failures.next() {
        return vec![Diagnostic::warning("recovery-not-simulated").value("reason", reason)];
    }
    let assumed_lag = |protocol: &ProtocolSpec| {
        let lag = protocol.assumed_lag()?;
        let lag_s = units::duration_s(&lag).ok()?;
        let warning = Diagnostic::warning("recovery-assumed-lag").value("system", &protocol.name);
        (all.iter().any(|recovery| rests_on(lag_s, recovery))).then(|| warning.value("lag", lag))
    };
    let beyond_ranges = all
        .iter()
        .filter_map(|recovery| recovery.judged().beyond_ranges.clone());
    let lags = scenario.protocols.iter().filter_map(assumed_lag);
    lags.chain(beyond_ranges).collect()
}

/// Whether the verdict on the RPO could change if the replication lag were not the assumed `lag_s`.
fn rests_on(lag_s: f64, recovery: &DisasterRecovery) -> bool {
    // Only failovers and destroyed servers lose the writes that a replica lags behind.
    let causes = recovery.judged().causes.iter();
    let of_lag = causes.filter(|cause| {
        matches!(
            cause.cause,
            DisasterKind::Failover | DisasterKind::ServerLoss
        )
    });
    let rpo_s = of_lag.filter_map(|cause| cause.rpo_s).fold(0.0, f64::max);
    recovery.rpo_target_s.is_some_and(|target_s| {
        // A longer lag could miss a target that is met.
        let is_met = rpo_s <= target_s;
        // A shorter lag could cure a loss of a few lags. A far longer one comes from something else, such as
        // a partition.
        let is_due_to_lag = rpo_s <= LAG_FACTOR * lag_s;
        // The assumed lag alone misses the target, so the user must check it, whatever else is lost.
        let lag_misses_target = target_s < lag_s;
        // Without any loss, replication is synchronous and the lag plays no part.
        rpo_s > 0.0 && (is_met || is_due_to_lag || lag_misses_target)
    })
}
