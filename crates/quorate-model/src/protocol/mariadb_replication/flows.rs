//! Where writes go. They count as lost while clients go on without a source that is down, although its
//! return may bring them back.

use super::MariadbReplication;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State};

impl<const W: usize> Replication<W> for MariadbReplication<W> {
    fn watched(&self) -> Vec<SetId> {
        let s = &self.signals;
        vec![s.written, s.behind, s.replicating, self.process.works]
    }

    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>) {
        let s = &self.signals;
        // Whether a source that dies takes its last writes with it is decided by `loss`.
        found.push(Flow::among(
            self.members - state.set(s.behind),
            NodeSet::EMPTY,
        ));
        for source in state.set(s.written) {
            let replicas = state.set(s.replicating) - state.set(self.own.ahead.at(source));
            found.push(Flow::of(source, replicas, self.members));
        }
    }

    fn lag(&self, _: Node) -> Nanos {
        self.settings.lag
    }

    fn merging(&self, state: &State<W>) -> NodeSet<W> {
        state.set(self.process.works) & self.members
    }
}
