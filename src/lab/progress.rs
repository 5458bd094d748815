//! The progress of a request, for the bar on a page.

use crate::api::Progress;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// Reports the share of the work that is done, whenever it has grown by a percent.
pub(crate) struct Reporter<'a> {
    report: &'a (dyn Fn(f64) + Sync),
    stop: &'a AtomicBool,
    percent: AtomicU64,
}

impl<'a> Reporter<'a> {
    pub fn new(report: &'a (dyn Fn(f64) + Sync), stop: &'a AtomicBool) -> Reporter<'a> {
        Reporter {
            report,
            stop,
            percent: AtomicU64::new(0),
        }
    }
}

impl Progress for Reporter<'_> {
    fn progress(&self, done: u64, of: u64) {
        let percent = 100 * done.min(of) / of.max(1);
        if self.percent.fetch_max(percent, Ordering::Relaxed) < percent {
            (self.report)(percent as f64 / 100.0);
        }
    }

    fn stop(&self) -> &AtomicBool {
        self.stop
    }
}
