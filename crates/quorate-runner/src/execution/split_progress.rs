//! Combines the progress of several runs into one figure.

use super::observer::ProgressObserver;
use quorate_core::diagnostic::Diagnostic;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// Progress units per run.
const STEPS: u64 = 1000;

/// The combined progress of several runs, which may be concurrent.
pub struct SplitProgress<'a> {
    whole: &'a dyn ProgressObserver,
    /// The steps that all runs together have completed.
    steps: AtomicU64,
    total_steps: u64,
    /// The least number of replications that a run is measured against.
    min_run_length: u64,
}

impl<'a> SplitProgress<'a> {
    /// Progress of `of` runs, of which `done` are complete.
    pub fn new(whole: &'a dyn ProgressObserver, done: usize, of: usize) -> SplitProgress<'a> {
        SplitProgress {
            whole,
            steps: AtomicU64::new(done as u64 * STEPS),
            total_steps: of as u64 * STEPS,
            min_run_length: 1,
        }
    }

    /// Measures each run against at least this many replications, for runs that may continue after
    /// an interim analysis.
    pub fn of_at_least(mut self, replications: u64) -> SplitProgress<'a> {
        self.min_run_length = replications.max(1);
        self
    }

    /// Starts a run with this description.
    pub fn begin(&self, what: &str) -> SubProgress<'_> {
        self.whole.about(what);
        SubProgress {
            all: self,
            what: what.to_owned(),
            steps: AtomicU64::new(0),
        }
    }

    /// Like [`Self::begin`], for extra work that names its stages but adds no progress.
    #[doc(hidden)]
    pub fn aside(&self, what: &str) -> SubProgress<'_> {
        SubProgress {
            all: self,
            what: what.to_owned(),
            steps: AtomicU64::new(STEPS),
        }
    }
}

/// Reports the progress of one run as part of the whole, which never decreases.
pub struct SubProgress<'a> {
    all: &'a SplitProgress<'a>,
    what: String,
    steps: AtomicU64,
}

impl SubProgress<'_> {
    /// Marks the run as complete.
    pub fn end(&self) {
        self.reach(STEPS);
    }

    /// Raises this run to `steps`, and adds only the increase to the whole.
    fn reach(&self, steps: u64) {
        let more = steps.saturating_sub(self.steps.fetch_max(steps, Ordering::Relaxed));
        let before = self.all.steps.fetch_add(more, Ordering::Relaxed);
        self.all.whole.progress(before + more, self.all.total_steps);
    }
}

impl ProgressObserver for SubProgress<'_> {
    fn progress(&self, done: u64, of: u64) {
        // `keep` tells the outer observer that a partial result exists, which a cancellation should
        // keep. It cannot see that from the progress: the first replications of a long run round down
        // to zero steps.
        if done > 0 {
            self.keep();
        }
        self.reach(STEPS * done.min(of) / of.max(self.all.min_run_length));
    }

    fn about(&self, stage: &str) {
        self.all.whole.about(&format!("{}, {stage}", self.what));
    }

    fn stop(&self) -> &AtomicBool {
        self.all.whole.stop()
    }

    fn reads_rows(&self) -> bool {
        self.all.whole.reads_rows()
    }

    fn keep(&self) {
        self.all.whole.keep();
    }

    fn diagnostic(&self, diagnostic: &Diagnostic) {
        self.all.whole.diagnostic(diagnostic);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Mutex;

    struct Seen(Mutex<Vec<(u64, u64)>>, AtomicBool);

    impl ProgressObserver for Seen {
        fn progress(&self, done: u64, of: u64) {
            self.0.lock().expect("nobody panics").push((done, of));
        }

        fn stop(&self) -> &AtomicBool {
            &self.1
        }
    }

    #[test]
    fn progress_of_parallel_runs_adds_up_and_never_decreases() {
        let seen = Seen(Mutex::default(), AtomicBool::new(false));
        let all = SplitProgress::new(&seen, 1, 4);
        let (second, third) = (all.begin("a change"), all.begin("another"));
        second.progress(25, 50);
        third.progress(50, 50);
        second.progress(10, 500);
        let reported = seen.0.into_inner().expect("nobody panics");
        assert_eq!(reported, [(1500, 4000), (2500, 4000), (2500, 4000)]);
    }

    #[test]
    fn an_interim_analysis_counts_as_part_of_its_run() {
        let seen = Seen(Mutex::default(), AtomicBool::new(false));
        let all = SplitProgress::new(&seen, 0, 2).of_at_least(500);
        let first = all.begin("a change");
        first.progress(50, 50);
        first.progress(200, 500);
        first.end();
        let reported = seen.0.into_inner().expect("nobody panics");
        assert_eq!(reported, [(100, 2000), (400, 2000), (1000, 2000)]);
    }
}
