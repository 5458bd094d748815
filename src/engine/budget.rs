//! The work budget that every search shares.
//!
//! Work is counted, never timed, so a search ends at the same place on every machine and with any
//! number of threads. One unit is one machine word of model state that a transition handles: a
//! transition of a large cluster costs more than one of a small cluster.

use crate::automaton::State;
use crate::model::Model;

/// The work that one search may do: a few seconds of one core.
const SEARCH: u64 = 500_000_000;
/// Clusters of up to so many nodes have so few combinations of failures that a complete answer
/// is worth waiting for.
const SMALL: usize = 6;
/// Clusters of up to so many nodes get a part of that allowance.
const MEDIUM: usize = 8;

/// The work that one search may do in a cluster of so many nodes.
pub(crate) fn of_search(nodes: usize) -> u64 {
    match nodes {
        _ if nodes <= SMALL => 32 * SEARCH,
        _ if nodes <= MEDIUM => 4 * SEARCH,
        _ => SEARCH,
    }
}

/// The same for a model.
pub(crate) fn of_model<const W: usize>(model: &Model<W>) -> u64 {
    of_search(model.blueprint().all_nodes().len())
}

/// Whether a cluster gets the largest budget.
pub(crate) fn is_small(nodes: usize) -> bool {
    nodes <= SMALL
}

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
