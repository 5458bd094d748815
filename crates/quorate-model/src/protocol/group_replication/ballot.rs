//! The votes that a member reaches, out of those of the view.

use super::GroupReplication;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for GroupReplication<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.servers.live(step) & (step.get(self.vars.active) | step.get(self.vars.unaware))
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let (view, unaware) = (step.get(self.signals.view), step.get(self.vars.unaware));
        if unaware.contains(node) {
            let here = self.servers.answering(node, step) & unaware;
            return Ballot::majority(view | unaware, here)
                .decided(false, "expelled")
                .noting(true, "expelled");
        }
        Ballot::majority(view, self.heard(node, step))
            .noting(view != self.servers.members, "shrunk")
    }
}
