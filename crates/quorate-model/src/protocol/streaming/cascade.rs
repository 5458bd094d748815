//! Cascading replication, and promotions in a second cluster that diverges.

use super::Streaming;
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Streaming<W> {
    /// The `followers` that get the log of `primary` from one of their `sources`: the primary
    /// itself, or a replica that streams it.
    pub(crate) fn relayed(
        &self,
        primary: Node,
        followers: NodeSet<W>,
        sources: &dyn Fn(Node, &Step<'_, W>) -> NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let (mut linked, mut feeding) = (NodeSet::EMPTY, NodeSet::single(primary));
        loop {
            let more = (followers - linked).filter(|node| {
                (sources(node, step) & self.servers.reach(node, step)).intersects(feeding)
            });
            if more.is_empty() {
                return linked;
            }
            linked |= more;
            feeding |= more & step.get(self.signals.streaming);
        }
    }

    /// These replicas close their connection and follow no primary.
    pub(crate) fn detach(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        self.unfollow(nodes, step);
    }

    /// Points `nodes` at a primary that need not be the newest.
    pub(crate) fn follow_to(&self, primary: Node, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let nodes = nodes.without(primary) - self.followers(primary, step);
        self.demote(nodes, step);
        self.unfollow(nodes, step);
        step.insert_all(self.vars.followers.at(primary), nodes);
    }

    /// A timeline begins that does not replace the newest one, so its writes will be lost.
    pub(crate) fn promote_aside(&self, node: Node, step: &mut Step<'_, W>) {
        self.unfollow(NodeSet::single(node), step);
        step.insert(self.vars.primaries, node);
        step.insert(self.vars.diverged, node);
    }

    /// Servers that still need the log from where they left off, and are not receiving it.
    pub(crate) fn away(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (signals, waits) = (&self.signals, &self.waits);
        let receiving =
            step.get(signals.streaming) | waits.catch_up.nodes(step) | waits.rewind.nodes(step);
        let beyond = step.get(signals.broken) | step.get(self.vars.empty);
        self.servers.members.without(self.newest(step)) - receiving - beyond
    }
}
