//! The Sentinels that can authorise a failover.

use super::RedisSentinel;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for RedisSentinel<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.live_sentinels(step)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        Ballot::majority(self.sentinels, self.peers(node, step))
            .needing(self.votes_needed() as u64)
            .noting(true, "failover_only")
    }
}
