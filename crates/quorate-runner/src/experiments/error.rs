//! The errors of experiments, and of analyses that can be refused because of an option.

use crate::execution::RunError;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::error::ScenarioError;
use quorate_engine::engine::SimulationError;

/// Why an analysis has no result.
#[derive(Debug, thiserror::Error)]
pub enum AnalysisError {
    /// The simulation or search failed.
    #[error(transparent)]
    Run(#[from] RunError),
    /// The options cannot be met for this design. The diagnostic names the option to change.
    #[error("{0}")]
    Refused(Diagnostic),
}

impl From<Box<ScenarioError>> for AnalysisError {
    fn from(error: Box<ScenarioError>) -> AnalysisError {
        AnalysisError::Run(RunError::Scenario(error))
    }
}

/// Converts the error of a simulation that is not one of a run's numbered replications. A [`RunError`] must
/// name a replication, so it names the first.
pub(super) fn as_run_error(error: SimulationError) -> RunError {
    RunError::of_replication(0, error)
}
