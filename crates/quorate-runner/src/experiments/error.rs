//! The error of an analysis that can be refused because of an option. See docs/contributing/algorithms.md for the
//! analyses.

use crate::execution::RunError;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::error::ScenarioError;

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
