//! How a run reports its progress, and is cancelled.

use quorate_core::diagnostic::Diagnostic;
use std::sync::atomic::AtomicBool;

/// Receives the progress of a run, and can cancel it.
pub trait ProgressObserver: Sync {
    /// Reports that `done` of `of` units of work, e.g. replications, are complete.
    fn progress(&self, done: u64, of: u64);
    /// Names the stage that begins now.
    fn about(&self, _what: &str) {}
    /// The cancellation flag. Once it is set, the run ends and returns what it has.
    fn stop(&self) -> &AtomicBool;
    /// Whether the caller reads `RunOutcome::per_replication`. If not, memory does not grow with
    /// the number of replications.
    fn reads_rows(&self) -> bool {
        true
    }
    /// Whether the caller reads requests and utilisation. If not, load is not simulated.
    fn reads_load(&self) -> bool {
        true
    }
    /// Reports that a partial result exists, so cancelling no longer loses everything.
    fn keep(&self) {}
    /// Receives a diagnostic that should be read before the result is ready.
    fn diagnostic(&self, _diagnostic: &Diagnostic) {}
    /// The human language, English or Korean, of any text that is prepared for the caller during the run.
    /// It is hidden from the documentation because it is not part of the released interface.
    #[doc(hidden)]
    fn language(&self) -> quorate_core::diagnostic::Language {
        Default::default()
    }
}

/// An observer that ignores progress. Setting its flag cancels the run.
#[derive(Default)]
pub struct NoProgress(pub AtomicBool);

impl ProgressObserver for NoProgress {
    fn progress(&self, _: u64, _: u64) {}
    fn stop(&self) -> &AtomicBool {
        &self.0
    }
}
