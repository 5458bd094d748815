//! Cooperative cancellation of the solvers. See `docs/contributing/algorithms.md`.

use std::sync::atomic::{AtomicBool, Ordering};

/// A cancellation flag that is never set.
pub static NEVER_CANCELLED: AtomicBool = AtomicBool::new(false);

/// The computation was cancelled before it had a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("stopped before there was a result")]
pub struct Stopped;

/// Fails if the flag is set. Long loops call this at least a few times a second.
#[inline]
pub fn check_cancelled(stop: &AtomicBool) -> Result<(), Stopped> {
    if stop.load(Ordering::Relaxed) {
        Err(Stopped)
    } else {
        Ok(())
    }
}
