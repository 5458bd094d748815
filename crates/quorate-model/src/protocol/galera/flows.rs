//! Where writes go: to every member of the view. Only a bootstrap from an old copy loses any.

use super::Galera;
use crate::automaton::{Flow, Node, Replication, SetId, State};

impl<const W: usize> Replication<W> for Galera<W> {
    fn watched(&self) -> Vec<SetId> {
        vec![
            self.signals.primary,
            self.signals.writable,
            self.transfers.finishing,
        ]
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let mut remaining = state.set(self.signals.primary);
        while let Some(node) = remaining.first() {
            let view = self.vars.view.with(node, remaining, state).with(node);
            // A joiner that has its copy also has the writes. Its donor may stop as soon as it is synced.
            let copied = self
                .vars
                .view
                .with(node, state.set(self.transfers.finishing), state);
            flows.push(Flow::among(
                view | copied,
                view & state.set(self.signals.writable),
            ));
            remaining -= view;
        }
    }

    fn stored_on(&self, copy: Node) -> Option<Node> {
        self.servers.contains(copy).then_some(copy)
    }
}
