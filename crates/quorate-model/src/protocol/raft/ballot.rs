//! The votes that a voter reaches.

use super::Raft;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Raft<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.live)
            .filter(|node| self.voters_of(node, step).contains(node))
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let (voters, peers) = (self.voters_of(node, step), self.peers(node, step));
        Ballot::weighted(voters, peers.with(node), &|voter| self.quorum.weight(voter))
            .decided(self.has_quorum(node, peers, step), "groups")
            .noting(step.has(self.vars.abandoned, node), "former_configuration")
    }
}
