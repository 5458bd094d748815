//! A batch of replications that threads simulate in parallel. It ends early on cancellation or on
//! the first failure.
//!
//! See docs/contributing/algorithms.md#discrete-event-simulation.

use super::error::RunError;
use super::observer::ProgressObserver;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

/// The conditions that end a batch early.
pub struct Batch<'a> {
    observer: &'a dyn ProgressObserver,
    /// The first replication known to have failed.
    failed: AtomicU64,
}

/// The results of replications, with their numbers.
pub type Results<T> = Vec<(u64, Result<T, RunError>)>;

impl<'a> Batch<'a> {
    /// A batch that `observer` can cancel.
    pub fn new(observer: &'a dyn ProgressObserver) -> Batch<'a> {
        Batch {
            observer,
            failed: AtomicU64::new(u64::MAX),
        }
    }

    /// Simulates consecutive replications.
    ///
    /// After a failure, later replications are skipped. Earlier ones still run, because the error
    /// of the lowest-numbered failure is reported whatever the number of threads.
    pub fn simulate<T>(
        &self,
        replications: Range<u64>,
        mut replicate: impl FnMut(u64) -> Result<T, RunError>,
    ) -> Results<T> {
        let mut results = Vec::new();
        for replication in replications {
            let is_over = replication > self.failed.load(Ordering::Relaxed);
            if is_over || self.observer.stop().load(Ordering::Relaxed) {
                break;
            }
            let result = replicate(replication);
            let has_failed = result.is_err();
            results.push((replication, result));
            if has_failed {
                self.failed.fetch_min(replication, Ordering::Relaxed);
                break;
            }
            // Tell the observer that a partial result now exists, which a cancellation would keep.
            self.observer.keep();
        }
        results
    }
}

/// Passes on consecutive results from number `next`, up to the first failure. Results beyond a gap,
/// which a cancellation can leave, are dropped.
pub fn in_order<T>(
    results: impl IntoIterator<Item = Results<T>>,
    mut next: u64,
    mut add: impl FnMut(T),
) -> Result<(), RunError> {
    for (replication, result) in results.into_iter().flatten() {
        if replication != next {
            break;
        }
        match result {
            Ok(value) => add(value),
            Err(RunError::Interrupted) => break,
            Err(error) => return Err(error),
        }
        next += 1;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::NoProgress;
    use std::sync::atomic::AtomicBool;

    fn fails_from(first: u64) -> impl FnMut(u64) -> Result<u64, RunError> {
        move |replication| {
            if replication >= first {
                Err(RunError::Rare(format!("{replication} fails")))
            } else {
                Ok(replication)
            }
        }
    }

    #[test]
    fn the_first_failure_is_reported_and_ends_the_batch() {
        let alone = NoProgress(AtomicBool::new(false));
        let batch = Batch::new(&alone);
        // Threads may finish the later chunk first.
        let later = batch.simulate(16..32, fails_from(7));
        let earlier = batch.simulate(0..16, fails_from(7));
        assert_eq!((later.len(), earlier.len()), (1, 8));
        assert!(batch.simulate(32..48, fails_from(7)).is_empty());
        let mut kept = Vec::new();
        let result = in_order([earlier, later], 0, |value| kept.push(value));
        assert_eq!(result.expect_err("it fails").to_string(), "7 fails");
        assert_eq!(kept, [0, 1, 2, 3, 4, 5, 6]);
    }

    #[test]
    fn an_interruption_keeps_the_results_before_the_first_gap() {
        let alone = NoProgress(AtomicBool::new(false));
        let batch = Batch::new(&alone);
        let later = batch.simulate(4..8, Ok);
        let earlier = batch.simulate(0..4, |replication| match replication {
            2 => Err(RunError::Interrupted),
            other => Ok(other),
        });
        let mut kept = Vec::new();
        in_order([earlier, later], 0, |value| kept.push(value)).expect("no failure");
        assert_eq!(kept, [0, 1]);
        alone.0.store(true, Ordering::Relaxed);
        assert!(batch.simulate(0..4, Ok).is_empty());
    }
}
