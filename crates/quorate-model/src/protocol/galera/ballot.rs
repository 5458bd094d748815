//! The votes of a component, out of those of its last Primary Component.

use super::Galera;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Galera<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.alive)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let weight = |node: Node| self.settings.votes(NodeSet::<W>::single(node));
        let component = self.component(node, step);
        let here = self
            .vars
            .sequence
            .newest(component & step.get(self.vars.prim), step);
        let Some(head) = here.first() else {
            let last = self.last_of(component, step);
            let voters = last | self.members.when(last.is_empty());
            return Ballot::weighted(voters, component, &weight)
                .decided(false, "no_primary_component")
                .noting(voters != self.members, "shrunk");
        };
        let (last, left) = (self.last_primary(head, step), self.leavers(here, step));
        let quorate = self.settings.quorum(here, left, last);
        Ballot::weighted(last - left, here, &weight)
            .decided(quorate, "ignored")
            .noting(!quorate, "unnoticed")
            .noting(last - left != self.members, "shrunk")
    }
}
