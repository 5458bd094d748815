//! The engine `rare`: rare-event simulation by importance splitting or failure biasing. As in
//! [`runner`](super), the result does not depend on the number of threads.
//!
//! Reference: Rubino and Tuffin (editors), Rare Event Simulation using Monte Carlo Methods, 2009.

mod biasing;
mod roles;
mod splitting;
mod sums;

use super::outcome::EngineKind;
use super::{ProgressObserver, RunConfig, RunError, RunOutcome};
use crate::diagnostic::{Diagnosed, Diagnostic};
use crate::model::with_width;
use crate::scenario::{Files, Scenario};
pub(super) use sums::{attribution, nodes_down};

/// The variance-reduction method.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Method {
    /// Importance splitting: clones trajectories that approach an outage. Any distribution.
    #[default]
    Splitting,
    /// Importance sampling by failure biasing. Exponential times only.
    Biasing,
}

/// Runs a scenario.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    method: Method,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    if scenario.follows_queues() {
        let refusal = crate::diagnostic::Diagnostic::note("queues-need-simulation");
        return Err(RunError::Rare(refusal.to_string()));
    }
    if let (Method::Biasing, Some(reason)) = (method, scenario.gray.needs_simulation()) {
        return Err(RunError::Rare(reason.to_string()));
    }
    if let Some(name) = scenario.fails_by_calendar().next() {
        // Conditioning on a failure within a window needs a random time to failure.
        return Err(RunError::Rare(format!(
            "{name} fails at constant intervals, and a failure that is not random cannot be made more likely: \
             write failure = {{ dist = \"exponential\", mean = ... }}, or use the engine `simulate`"
        )));
    }
    let outcome =
        with_width!(scenario, W => run_with_width::<W>(scenario, files, config, method, observer));
    Ok(super::requests::withdrawn(outcome?, scenario))
}

fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    method: Method,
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
        Method::Splitting => splitting::run::<W>(scenario, files, config, observer),
        Method::Biasing => biasing::run::<W>(scenario, files, config, observer),
    }
}

/// The result that both methods fill in, with a note on what they do not measure.
fn empty_outcome(scenario: &Scenario, config: &RunConfig) -> RunOutcome {
    let mut outcome = RunOutcome::empty(scenario, config, EngineKind::Rare);
    if !scenario.maintenances.is_empty() {
        outcome.diagnose([Diagnostic::note("maintenance-not-counted")]);
    }
    outcome
}
