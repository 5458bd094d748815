//! Monte Carlo sampling of events with too many outcomes to enumerate, such as a shock that picks
//! its victims among 20 nodes. See `docs/contributing/algorithms.md`.

use super::successor_set::SuccessorSet;
use super::{Overflow, Successor};
use crate::automaton::Timer;
use crate::engine::streams::split_mix;

/// Sampling settings and history of a [`SuccessorGenerator`](super::SuccessorGenerator).
#[derive(Clone, Debug, Default)]
pub(super) struct Sampling {
    /// Draws per sampled event; 0 makes such an event an error.
    pub(super) samples: usize,
    /// Timers whose outcomes were sampled. Enumeration is not retried for them.
    pub(super) timers: Vec<Timer>,
    /// Number of events sampled.
    pub(super) count: u64,
}

impl Sampling {
    pub(super) fn knows(&self, timer: Option<Timer>) -> bool {
        self.samples > 0 && timer.is_some_and(|timer| self.timers.contains(&timer))
    }

    pub(super) fn record(&mut self, timer: Option<Timer>) {
        self.count += 1;
        if !self.knows(timer) {
            self.timers.extend(timer);
        }
    }
}

/// Draws `samples` outcomes and returns the distinct ones, with relative frequencies as
/// probabilities.
pub(super) fn sample<const W: usize>(
    samples: usize,
    seed: u64,
    mut draw: impl FnMut(u64) -> Result<Successor<W>, Overflow>,
) -> Result<Vec<Successor<W>>, Overflow> {
    let mut successors = SuccessorSet::default();
    for number in 0..samples as u64 {
        successors.add(Successor {
            probability: 1.0 / samples as f64,
            ..draw(split_mix(seed ^ split_mix(number)))?
        });
    }
    Ok(successors.list())
}
