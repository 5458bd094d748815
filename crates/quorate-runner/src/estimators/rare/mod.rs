//! The engine `rare`: rare-event simulation by one of two methods. As in
//! [`simulation`](super::simulation), the result does not depend on the number of threads.
//!
//! - *Importance splitting* clones a run whenever it comes closer to an outage, and divides its weight
//!   among the clones.
//! - *Failure biasing* is importance sampling: it makes failures more likely, and corrects for that
//!   with likelihood ratios.
//!
//! Reference: Rubino and Tuffin (editors), Rare Event Simulation using Monte Carlo Methods, 2009.

mod biasing;
mod roles;
mod splitting;
mod sums;

use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::VarianceReduction;
use crate::record::{EngineKind, RunOutcome, requests};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_model::model::with_width;
pub(crate) use sums::{attribution, attribution_of, nodes_down};

/// Runs a scenario.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    method: VarianceReduction,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    run_within(scenario, files, config, None, method, observer)
}

/// Like [`run`], but refuses splitting beyond a `budget` of events, clones included.
pub(super) fn run_within(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    budget: Option<u64>,
    method: VarianceReduction,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    // Neither method models queues of requests, so they cannot serve if a backlog affects the cluster.
    if scenario.follows_queues() {
        let refusal = quorate_core::diagnostic::Diagnostic::note("queues-need-simulation");
        return Err(RunError::Rare(refusal.to_string()));
    }
    // Biasing needs a Markov chain, which cannot represent some gray failures.
    if let (VarianceReduction::Biasing, Some(reason)) = (method, scenario.gray.needs_simulation()) {
        return Err(RunError::Rare(reason.to_string()));
    }
    if let Some(name) = scenario.fails_by_calendar().next() {
        // Conditioning on a failure within a window needs a random time to failure.
        return Err(RunError::Rare(format!(
            "{name} fails at constant intervals, and a failure that is not random cannot be made more likely: \
             write failure = {{ dist = \"exponential\", mean = ... }}, or use the engine `simulate`"
        )));
    }
    // The model is compiled for two sizes of its node sets. `W` is their number of words.
    let outcome = with_width!(scenario, W => run_with_width::<W>(scenario, files, config, budget, method, observer));
    // Without queues, the client requests that fail by overload would be missed. The request
    // availability of a service with traffic is therefore marked as unknown.
    Ok(requests::withdrawn(outcome?, scenario))
}

/// Runs the chosen method. Only splitting takes the `budget`, because its clones make its cost hard to
/// foresee.
fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    budget: Option<u64>,
    method: VarianceReduction,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    if scenario.services.is_empty() {
        return Err(RunError::Rare(format!(
            "`{}` has no service: outages are what this engine looks for. Add a [service.NAME], \
             or use the engine `simulate`",
            scenario.name
        )));
    }
    match method {
        VarianceReduction::Splitting => {
            splitting::run::<W>(scenario, files, config, budget, observer)
        }
        VarianceReduction::Biasing => biasing::run::<W>(scenario, files, config, observer),
    }
}

/// The result that both methods fill in, with a note on what they do not measure.
fn empty_outcome(scenario: &Scenario, config: &RunConfig) -> RunOutcome {
    let has_maintenance = !scenario.maintenances.is_empty();
    let note = has_maintenance.then(|| Diagnostic::note("maintenance-not-counted"));
    RunOutcome::empty(scenario, config, EngineKind::Rare).with_diagnostics(note)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{self, NoProgress};
    use quorate_core::automaton::Nanos;
    use quorate_core::scenario::NoFiles;

    #[test]
    fn splitting_is_refused_beyond_its_budget_and_unchanged_within_it() {
        let scenario = testing::scenario(
            "schema = 1\nname = 't'\nnode = [{ name = 'n', count = 3, mtbf = '1y', mttr = '8h' }]\nservice.s.up = 'any(node.up)'",
        );
        let config = testing::effort(32, Nanos::from_seconds(10.0 * Nanos::SECONDS_PER_YEAR));
        let events = |budget| {
            run_within(
                &scenario,
                &NoFiles,
                &config,
                budget,
                VarianceReduction::Splitting,
                &NoProgress::default(),
            )
            .map(|run| run.events)
            .ok()
        };
        let needed = events(None).unwrap();
        assert_eq!(events(Some(4 * needed)), Some(needed));
        assert_eq!(events(Some(needed / 4)), None);
    }
}
