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
        let (ballot, quorum) = (
            Ballot::majority(self.all_bricks, here),
            self.settings.quorum,
        );
        match quorum {
            Quorum::Count(needed) => ballot
                .needing(needed as u64)
                .noting(2 * needed <= self.bricks.len(), "no_majority_needed"),
            Quorum::Auto => {
                let (is_tie, holds) = (
                    ballot.is_tie(),
                    quorum.holds(here, self.bricks[0], self.bricks.len()),
                );
                ballot
                    .decided(holds, "first_brick")
                    .noting(is_tie, "first_brick")
            }
        }
    }
}
