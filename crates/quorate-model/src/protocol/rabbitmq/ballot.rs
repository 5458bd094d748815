//! The majority that pause_minority and Khepri need.

use super::{Pause, Rabbitmq};
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Rabbitmq<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.nodes.live(step)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let ballot = Ballot::majority(self.nodes.members, self.nodes.answering(node, step));
        if self.pause == Pause::InMinority {
            ballot
        } else {
            ballot.decided(self.reaches_quorum(node, step), "indirect")
        }
    }
}
