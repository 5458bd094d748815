//! Cancellation and errors of an exploration. See `docs/contributing/algorithms.md`.

use crate::engine::branch::Overflow;
use std::sync::atomic::{AtomicBool, Ordering};

/// Reason why an exploration has no result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExploreError {
    /// The successors of a step cannot be enumerated.
    #[error("{0}")]
    Overflow(#[source] Overflow),
    /// The search was cancelled or exhausted its work budget.
    #[error("stopped before it was complete")]
    Interrupted,
}

impl From<Overflow> for ExploreError {
    fn from(overflow: Overflow) -> Self {
        match overflow {
            Overflow::Stopped => ExploreError::Interrupted,
            other => ExploreError::Overflow(other),
        }
    }
}

/// Optional cancellation flag.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Watchdog<'s>(pub(super) Option<&'s AtomicBool>);

impl Watchdog<'_> {
    /// Returns an error if the flag is set.
    pub fn check(self) -> Result<(), ExploreError> {
        match self.0 {
            Some(stop) if stop.load(Ordering::Relaxed) => Err(ExploreError::Interrupted),
            _ => Ok(()),
        }
    }
}
