//! Where writes go. They count as lost while clients go on without a source that is down, although its
//! return may bring them back.

use super::MariadbReplication;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State};

impl<const W: usize> Replication<W> for MariadbReplication<W> {
    fn watched(&self) -> Vec<SetId> {
        let signals = &self.signals;
        vec![
            signals.written,
            signals.behind,
            signals.replicating,
            self.process.works,
        ]
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let signals = &self.signals;
        // Whether a source that dies takes its last writes with it is decided by `loss`.
        flows.push(Flow::among(
            self.members - state.set(signals.behind),
            NodeSet::EMPTY,
        ));
        for source in state.set(signals.written) {
            let replicas = state.set(signals.replicating) - state.set(self.vars.ahead.at(source));
            flows.push(Flow::of(source, replicas, self.members));
        }
    }

    fn lag(&self, _: Node) -> Nanos {
        self.settings.lag
    }

    fn merging(&self, state: &State<W>) -> NodeSet<W> {
        state.set(self.process.works) & self.members
    }
}
