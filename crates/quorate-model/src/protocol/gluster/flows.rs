//! Where writes go: to the bricks that a client sees and that none of these accuses.

use super::Gluster;
use crate::automaton::{Flow, NodeSet, Replication, SetId, State};

impl<const W: usize> Replication<W> for Gluster<W> {
    fn watched(&self) -> Vec<SetId> {
        let signals = &self.signals;
        let mut watched = vec![
            signals.writable,
            signals.healthy,
            signals.bricks,
            signals.split_brain,
        ];
        watched.extend(self.clients.iter().map(|client| client.linked));
        watched
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        if !self.settings.writes {
            return;
        }
        flows.push(Flow::among(
            state.set(self.signals.healthy) - self.arbiter,
            NodeSet::EMPTY,
        ));
        for client in self
            .clients
            .iter()
            .filter(|client| state.has(self.signals.writable, client.node))
        {
            let linked = state.set(client.linked);
            let accuses = |brick| state.set(self.vars.accuses.at(brick));
            let good = linked
                .iter()
                .fold(linked - self.arbiter, |good, brick| good - accuses(brick));
            match flows.iter_mut().find(|flow| flow.from.intersects(good)) {
                Some(flow) => flow.writers.insert(client.node),
                None if good.is_empty() => {}
                None => flows.push(Flow::among(good, NodeSet::single(client.node))),
            }
        }
    }

    /// Healing brings every write to all, but for a split brain.
    fn merging(&self, state: &State<W>) -> NodeSet<W> {
        self.all_bricks - state.set(self.signals.split_brain)
    }
}
