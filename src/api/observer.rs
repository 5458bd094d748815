//! Progress observers that adapt the caller's observer for one stage of an answer.

use super::{Diagnostic, Progress};
use std::sync::atomic::AtomicBool;

/// Forwards cancellation only, for a short side computation.
pub(crate) struct Silent<'a>(pub &'a dyn Progress);

impl Progress for Silent<'_> {
    fn progress(&self, _done: u64, _of: u64) {}

    fn stop(&self) -> &AtomicBool {
        self.0.stop()
    }

    fn reads_rows(&self) -> bool {
        false
    }
}

/// Forwards progress and diagnostics, and keeps the row of each replication whatever the caller
/// wants: paired differences are computed from them.
pub(crate) struct WithRows<'a>(pub &'a dyn Progress);

impl Progress for WithRows<'_> {
    fn progress(&self, done: u64, of: u64) {
        self.0.progress(done, of);
    }

    fn about(&self, what: &str) {
        self.0.about(what);
    }

    fn stop(&self) -> &AtomicBool {
        self.0.stop()
    }

    fn reads_load(&self) -> bool {
        self.0.reads_load()
    }

    fn keep(&self) {
        self.0.keep();
    }

    fn diagnostic(&self, diagnostic: &Diagnostic) {
        self.0.diagnostic(diagnostic);
    }
}
