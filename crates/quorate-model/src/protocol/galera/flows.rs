//! Where writes go: to every member of the view. Only a bootstrap from an old copy loses any.

use super::Galera;
use crate::automaton::{Flow, Replication, SetId, State};

impl<const W: usize> Replication<W> for Galera<W> {
    fn watched(&self) -> Vec<SetId> {
        vec![self.signals.primary, self.signals.writable]
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let mut remaining = state.set(self.signals.primary);
        while let Some(node) = remaining.first() {
            let view = self.vars.view.with(node, remaining, state).with(node);
            flows.push(Flow::among(view, view & state.set(self.signals.writable)));
            remaining -= view;
        }
    }
}
