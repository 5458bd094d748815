//! The writes that an incident loses.

use crate::automaton::Nanos;
use crate::engine::replication_lag::LagTracker;

/// Acknowledged writes that one replicated system has lost.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Losses {
    pub events: f64,
    pub seconds: f64,
}

impl Losses {
    pub(super) fn until<const W: usize>(tracker: &LagTracker<'_, W>, now: Nanos) -> Losses {
        let running = tracker.running_loss();
        Losses {
            events: running.count as f64,
            seconds: running.lost.seconds() + running.rate * now.since(running.since).seconds(),
        }
    }

    /// Negative if earlier losses were withdrawn.
    pub(super) fn since(self, earlier: Losses) -> Losses {
        Losses {
            events: self.events - earlier.events,
            seconds: self.seconds - earlier.seconds,
        }
    }

    pub fn add(&mut self, other: Losses, weight: f64) {
        self.events += weight * other.events;
        self.seconds += weight * other.seconds;
    }
}
