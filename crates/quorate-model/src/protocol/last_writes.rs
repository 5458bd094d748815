//! The last writes of a primary that stops gracefully. A replica may catch up in the very event in
//! which maintenance stops the primary; see [`Replication::flows`](crate::automaton::Replication::flows).

use crate::automaton::{Flow, NodeSet, Registry, SetId, State, Step};
use quorate_core::variables;

variables! {
    /// Primaries that have just stopped, and the replicas that have all their writes.
    pub(super) struct LastWrites {
        from: SetId = "flushed_by",
        to: SetId = "flushed_to",
    }
}

impl LastWrites {
    pub fn new<const W: usize>(instance: &str, registry: &mut Registry<W>) -> Self {
        Self::register(instance, registry)
    }

    /// Call before the replicas of these primaries count as out of sync.
    pub fn record<const W: usize>(&self, from: NodeSet<W>, to: NodeSet<W>, step: &mut Step<'_, W>) {
        if !from.is_empty() {
            step.insert_all(self.from, from);
            step.insert_all(self.to, to);
        }
    }

    /// Call when a timer fires: that begins a later event.
    pub fn clear<const W: usize>(&self, step: &mut Step<'_, W>) {
        step.put(self.from, NodeSet::EMPTY);
        step.put(self.to, NodeSet::EMPTY);
    }

    /// The flows to those of the replicas that are still `running`.
    pub fn flows<const W: usize>(
        &self,
        running: NodeSet<W>,
        state: &State<W>,
    ) -> impl Iterator<Item = Flow<W>> + use<W> {
        let (from, to) = (state.set(self.from) - running, state.set(self.to) & running);
        from.iter()
            .map(move |primary| Flow::of(primary, to, NodeSet::EMPTY))
    }
}
