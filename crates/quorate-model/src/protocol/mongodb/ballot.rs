//! The votes that a member hears.

use super::Mongodb;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Mongodb<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let members = self.daemons.live(step) - step.get(self.signals.removed);
        members & self.settings.config.voters
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let heard = self.peers(node, step) | self.db.replicas(node, step);
        let ballot = Ballot::majority(self.config(node, step).voters, heard);
        let needs_arbiter =
            ballot.quorate && !self.config(node, step).is_majority(heard - self.arbiters());
        ballot
            .noting(step.has(self.vars.dropped, node), "former_configuration")
            .noting(needs_arbiter, "arbiter")
    }
}
