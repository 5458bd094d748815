//! Deterministic work budget shared by all searches.
//!
//! Work is counted, not timed, so a search stops at the same point on every machine and with any
//! number of threads. One unit is one machine word of model state handled by a transition. See
//! `docs/contributing/searches.md#the-work-budget` and `docs/contributing/algorithms.md`.

use crate::automaton::State;
use crate::model::Model;

/// Base budget of one search: a few seconds on one core.
const BASE_BUDGET: u64 = 500_000_000;
/// Clusters of up to this many nodes have few enough failure combinations to wait for a complete
/// answer.
const SMALL_CLUSTER: usize = 6;
/// Clusters of up to this many nodes get an intermediate budget.
const MEDIUM_CLUSTER: usize = 8;

/// Budget of one search in a cluster of `nodes` nodes.
pub fn of_search(nodes: usize) -> u64 {
    match nodes {
        _ if nodes <= SMALL_CLUSTER => 32 * BASE_BUDGET,
        _ if nodes <= MEDIUM_CLUSTER => 4 * BASE_BUDGET,
        _ => BASE_BUDGET,
    }
}

/// Budget of one search in a model.
pub fn of_model<const W: usize>(model: &Model<W>) -> u64 {
    of_search(model.registry().all_nodes().len())
}

/// Whether a cluster gets the largest budget.
pub fn is_small(nodes: usize) -> bool {
    nodes <= SMALL_CLUSTER
}

/// The fixed cost of a transition, in words.
const OVERHEAD: u64 = 32;
/// Cost of an armed timer, in words.
const TIMER: u64 = 4;

/// Cost of one transition from a state with `timers` armed timers.
pub fn of_transition<const W: usize>(state: &State<W>, timers: usize) -> u64 {
    OVERHEAD + (state.bytes() / size_of::<u64>()) as u64 + TIMER * timers as u64
}

/// Counts work against a limit. The default has no limit.
#[derive(Clone, Copy, Debug)]
pub struct Meter {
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
    /// Allows `work` more units from now on.
    pub fn allow(&mut self, work: u64) {
        self.limit = self.spent.saturating_add(work);
    }

    pub fn charge(&mut self, work: u64) {
        self.spent += work;
    }

    pub(crate) fn spent(self) -> u64 {
        self.spent
    }

    pub fn is_exhausted(self) -> bool {
        self.spent > self.limit
    }
}
