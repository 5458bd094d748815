//! Where writes go: to every member of the view. Only a bootstrap from an old copy loses any.

use super::Galera;
use crate::automaton::{Flow, Replication, SetId, State};

impl<const W: usize> Replication<W> for Galera<W> {
    fn watched(&self) -> Vec<SetId> {
        vec![self.signals.primary, self.signals.writable]
    }

    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>) {
        let mut left = state.set(self.signals.primary);
        while let Some(node) = left.first() {
            let together = self.known.view.with(node, left, state).with(node);
            found.push(Flow::among(
                together,
                together & state.set(self.signals.writable),
            ));
            left -= together;
        }
    }
}
