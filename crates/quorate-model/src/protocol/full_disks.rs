//! The nodes whose disk is full, for protocols that react only to changes.

use crate::automaton::gray::union;
use crate::automaton::{NodeSet, Registry, SetId, State, Step};

pub(super) struct FullDisks {
    pub reads: Vec<SetId>,
    /// As of the last reaction; none if no disk can fill.
    pub seen: Option<SetId>,
}

impl FullDisks {
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Self {
        let reads = registry.gray.full_disks.clone();
        let seen = (!reads.is_empty()).then(|| registry.private_set(&format!("{name}.full_disks")));
        FullDisks { reads, seen }
    }

    /// Records the full disks, and returns whether they have changed.
    pub fn observe<const W: usize>(&self, step: &mut Step<'_, W>) -> bool {
        let Some(seen) = self.seen else { return false };
        let (before, now) = (step.get(seen), union(&self.reads, step));
        step.put(seen, now);
        before != now
    }

    pub fn nodes<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.seen.map_or(NodeSet::EMPTY, |seen| step.get(seen))
    }

    pub fn in_state<const W: usize>(&self, state: &State<W>) -> NodeSet<W> {
        self.seen.map_or(NodeSet::EMPTY, |seen| state.set(seen))
    }
}
