//! The approximations in a chain and the reasons why there is no chain, as diagnostics.
//!
//! See `docs/contributing/algorithms.md`.

use super::stop::Stopped;
use crate::diagnostic::Diagnostic;
use crate::engine::branch::{Overflow, Waiting};
use crate::estimate::phase_type::Kept;

/// Reason why no chain was generated.
#[derive(Debug, thiserror::Error)]
pub enum GenerateError {
    /// The successors of a step cannot be enumerated.
    #[error("{0}")]
    Overflow(Overflow),
    /// The generation was cancelled.
    #[error("interrupted")]
    Interrupted,
    /// An exact chain was asked for and there is none, or the work budget is spent.
    #[error("{0}")]
    Inexact(String),
}

/// [`GenerateError`] with the reason as data.
#[derive(Debug)]
pub enum ChainError {
    Overflow(Overflow),
    Interrupted,
    Inexact(Diagnostic),
}

impl ChainError {
    pub(super) fn too_many_states(limit: usize) -> ChainError {
        ChainError::Inexact(Diagnostic::note("too-many-states").value("states", limit))
    }

    pub(super) fn out_of_memory(limit_bytes: usize) -> ChainError {
        let reason = Diagnostic::note("states-exceed-memory");
        ChainError::Inexact(reason.value("megabytes", limit_bytes >> 20))
    }
}

impl From<Overflow> for ChainError {
    fn from(overflow: Overflow) -> Self {
        match overflow {
            Overflow::Stopped => ChainError::Interrupted,
            other => ChainError::Overflow(other),
        }
    }
}

impl From<Stopped> for ChainError {
    fn from(_: Stopped) -> Self {
        ChainError::Interrupted
    }
}

impl From<ChainError> for GenerateError {
    fn from(error: ChainError) -> Self {
        match error {
            ChainError::Overflow(overflow) => GenerateError::Overflow(overflow),
            ChainError::Interrupted => GenerateError::Interrupted,
            ChainError::Inexact(reason) => GenerateError::Inexact(reason.to_string()),
        }
    }
}

impl From<Overflow> for GenerateError {
    fn from(overflow: Overflow) -> Self {
        ChainError::from(overflow).into()
    }
}

impl From<Stopped> for GenerateError {
    fn from(_: Stopped) -> Self {
        GenerateError::Interrupted
    }
}

/// The approximations of timers: interrupted clocks, and phase-type fits that are not exact.
pub(super) fn approximations(waiting: &Waiting, interrupted_clocks: bool) -> Vec<Diagnostic> {
    let mut approximations = Vec::new();
    if interrupted_clocks {
        approximations.push(Diagnostic::note("interrupted-timeouts"));
    }
    for (index, fit) in waiting.fits().iter().enumerate() {
        // A residual lifetime shares the phases of the full distribution, which is reported itself.
        if fit.goes_as == index as u32 && fit.kept != Kept::Everything {
            approximations.push(
                Diagnostic::note("phase-type-fit")
                    .value("distribution", &fit.of)
                    .value("phases", fit.phases.stages.len())
                    .value("same_moments", fit.kept == Kept::Moments),
            );
        }
    }
    approximations
}
