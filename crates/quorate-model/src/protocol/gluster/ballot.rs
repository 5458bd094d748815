//! Client quorum: the bricks that a client reaches.

use super::Gluster;
use super::settings::Quorum;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Gluster<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.awake)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let here = step.get(self.world.reach.at(node)) & self.working(step);
        let ballot = Ballot::majority(self.all_bricks, here);
        match self.settings.quorum {
            Quorum::Count(needed) => ballot
                .needing(needed as u64)
                .noting(2 * needed <= self.bricks.len(), "no_majority_needed"),
            Quorum::Auto => {
                let is_tie = ballot.is_tie();
                ballot
                    .decided(self.has_quorum(here), "first_brick")
                    .noting(is_tie, "first_brick")
            }
        }
    }
}
