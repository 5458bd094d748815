//! The work budget that every search shares.
//!
//! Work is counted, never timed, so a search ends at the same place on every machine and with any
//! number of threads. One unit is one machine word of model state that a transition handles: a
//! transition of a large cluster costs more than one of a small cluster.

use crate::automaton::State;

/// The work that one search may do.
pub(crate) const SEARCH: u64 = 2_000_000_000;

/// The fixed cost of a transition, in words.
const OVERHEAD: u64 = 32;
/// Words of a running timer.
const TIMER: u64 = 4;

/// The work of one transition from a state in which so many timers run.
pub(crate) fn of_transition<const W: usize>(state: &State<W>, timers: usize) -> u64 {
    OVERHEAD + (state.bytes() / size_of::<u64>()) as u64 + TIMER * timers as u64
}

/// Counts work against a limit. The default has no limit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Meter {
    spent: u64,
    limit: u64,
}

impl Default for Meter {
    fn default() -> Self {
        Meter {
            spent: 0,
            limit: u64::MAX,
        }
    }
}

impl Meter {
    /// Allows so much work from now on.
    pub(crate) fn allow(&mut self, work: u64) {
        self.limit = self.spent.saturating_add(work);
    }

    pub(crate) fn charge(&mut self, work: u64) {
        self.spent += work;
    }

    pub(crate) fn spent(self) -> u64 {
        self.spent
    }

    pub(crate) fn is_exhausted(self) -> bool {
        self.spent > self.limit
    }
}
