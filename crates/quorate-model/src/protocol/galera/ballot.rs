//! Galera's vote count, as shown to the user: the votes of a *component* (the members that reach
//! each other), out of those of its last primary view (the last agreed membership with quorum).
//!
//! The strings are keys of notes for the user. `decided` sets the verdict, and adds its note if the
//! plain count says otherwise. `noting` adds a note if its condition holds; the first note wins.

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
        // Only members of the newest primary view vote. A member of an older one has been excluded.
        let voting = self
            .vars
            .primary_view_seq
            .newest(component & step.get(self.vars.in_primary), step);
        let Some(head) = voting.first() else {
            // No member is primary, and a majority alone does not restore that. Count against the
            // last primary view, or against all members if nobody remembers one.
            let last = self.newest_remembered_primary(component, step);
            let voters = last | self.members.when(last.is_empty());
            return Ballot::weighted(voters, component, &weight)
                .decided(false, "no_primary_component")
                .noting(voters != self.members, "shrunk");
        };
        let (last, left) = (
            self.last_primary(head, step),
            self.graceful_leavers(voting, step),
        );
        let quorate = self.settings.quorum(voting, left, last);
        // Members that left gracefully do not count. The notes say:
        // - "ignored": pc.ignore_sb or pc.ignore_quorum grants quorum without a majority;
        // - "unnoticed": the members are still primary only because they have not detected the
        //   loss;
        // - "shrunk": the total is less than that of all configured members.
        Ballot::weighted(last - left, voting, &weight)
            .decided(quorate, "ignored")
            .noting(!quorate, "unnoticed")
            .noting(last - left != self.members, "shrunk")
    }
}
