//! Transient after a failure or repair: timeouts, elections, boots and resynchronisations that are
//! still running.
//!
//! Minimal cut sets describe quiescent states, so the failure distance is misleading during a
//! transient. A Patroni primary keeps writing for some seconds after etcd has lost its quorum, and
//! a repaired node is no spare until it has booted. Ignoring either leaves the outages that follow
//! unsplit, at full weight: rare enough to be missing from a sample and its interval. See
//! `docs/contributing/algorithms.md`.

use crate::automaton::{Nanos, Timer};
use crate::engine::event_queue::EventQueue;

/// Upper limit of a transient, because retries may go on for ever.
const MAX_DURATION: Nanos = Nanos(86_400 * Nanos::SECOND.0);

/// The transient of one trajectory.
///
/// It changes only at events and depends only on reaction timers, which are never resampled. So a
/// clone and the original that it represents agree on it, as an unbiased estimate requires.
#[derive(Clone, Copy, Default)]
pub(super) struct Transient {
    /// A reaction timer that is still running; `None` in a quiescent state.
    pending: Option<Timer>,
    /// Reactions due later than this are not part of the transient.
    deadline: Nanos,
    /// Events of cut sets whose components were repaired during the transient, one bit each.
    /// They count as failed until it ends.
    pub recovering: u128,
}

impl Transient {
    /// Whether reactions are still running.
    pub fn is_active(&self) -> bool {
        self.pending.is_some()
    }

    /// The earliest time at which recovering components are expected back; none without any.
    pub fn recovery_due(&self, queue: &EventQueue) -> Option<Nanos> {
        queue.time_of(self.pending.filter(|_| self.recovering != 0)?)
    }

    /// Follows an event during a transient, or one that fails or repairs a component of a cut
    /// set. `repaired` has the events that have become possible again.
    pub fn follow(&mut self, queue: &EventQueue, reactions: &[Timer], repaired: u128) {
        if !self.is_active() {
            self.deadline = queue.now() + MAX_DURATION;
        }
        let deadline = self.deadline;
        let is_due = |timer: &Timer| queue.time_of(*timer).is_some_and(|at| at <= deadline);
        self.pending = self
            .pending
            .filter(is_due)
            .or_else(|| reactions.iter().copied().find(is_due));
        self.recovering = match self.pending {
            Some(_) => self.recovering | repaired,
            None => 0,
        };
    }
}
