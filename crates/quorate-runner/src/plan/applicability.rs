//! Which methods can answer for a scenario. All of this follows from the scenario, without a model.
//!
//! - *Incident sampling* injects each kind of fault into a healthy cluster, and simulates until it is
//!   healthy again. So it spends little on routine events, such as deploys and reboots.
//! - *Importance splitting* clones the runs that come close to an outage.
//! - A Markov *chain* is solved exactly, if it is small enough.

use super::sample_size::SampleSize;
use crate::execution::RunConfig;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;

/// Whether incident sampling is preferred to the other sampling methods. That is so under a realistic
/// failure profile: most events are then routine, and plain simulation spends its time on them. Without
/// such a profile, the other methods are usually as efficient.
pub fn suits(scenario: &Scenario, config: &RunConfig) -> bool {
    let has_realistic_profile = !scenario.environment.applied.is_empty();
    has_realistic_profile && applies(scenario, config)
}

/// Whether incidents can be sampled. They measure the harm to services, so there must be one. The
/// method covers a run from its start, so it cannot leave a warm-up period out of the statistics.
pub(crate) fn applies(scenario: &Scenario, config: &RunConfig) -> bool {
    !scenario.services.is_empty() && config.warm_up == Nanos::ZERO
}

/// A note on a measure of this scenario that a simulation reports and a chain does not, if there is
/// one: the requests of a demand, or the rounds of maintenance.
pub fn omission(scenario: &Scenario) -> Option<Diagnostic> {
    if scenario.has_demand() {
        return Some(Diagnostic::note("solve-omits-load"));
    }
    (!scenario.maintenances.is_empty()).then(|| Diagnostic::note("solve-omits-maintenance"))
}

/// Whether importance splitting applies. It needs all of these:
///
/// - a service, whose outages it steers towards;
/// - no part that fails at fixed intervals ("by calendar"), because it draws failures from hazard
///   rates;
/// - no request queues that are followed through time, because only simulation computes the downtime
///   that their overload causes.
pub(crate) fn can_split(scenario: &Scenario) -> bool {
    !scenario.services.is_empty()
        && scenario.fails_by_calendar().next().is_none()
        && !scenario.follows_queues()
}

/// Whether the means of a scenario come from incidents. The sample size must be *open*: a user who
/// names an engine, a number of runs or a precision gets just that.
pub(crate) fn takes_incidents(scenario: &Scenario, config: &RunConfig) -> bool {
    SampleSize::of(config) == SampleSize::Open && suits(scenario, config)
}

/// Whether to go straight to incidents. Not if a chain could report all measures, because it may be
/// small enough to solve.
pub(super) fn starts_with_incidents(scenario: &Scenario, config: &RunConfig) -> bool {
    takes_incidents(scenario, config) && omission(scenario).is_some()
}
