//! How connected nodes learn that their data is outdated, or up to date again (DS
//! `sanitize_state`, and the two-phase commit in `drbd_receiver.c`).

use super::Drbd;
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Drbd<W> {
    /// Connected peers that answer.
    pub(super) fn answering(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.linked.at(node)) - self.silent(node, step)
    }

    /// Whether a node has a newer data generation than a peer.
    pub(super) fn is_newer(&self, node: Node, peer: Node, step: &Step<'_, W>) -> bool {
        step.has(self.vars.behind.at(node), peer) && !step.has(self.vars.behind.at(peer), node)
    }

    /// Secondaries that reach a primary only through other nodes, and so miss its writes.
    fn weakly_connected(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let primaries = self.promoted.value(step) & self.up(step);
        let mut weak = NodeSet::EMPTY;
        for primary in primaries {
            let direct = step.get(self.vars.linked.at(primary)).with(primary);
            if direct == self.members {
                continue;
            }
            let (mut visited, mut frontier) = (NodeSet::single(primary), NodeSet::single(primary));
            while let Some(node) = frontier.first() {
                let next = self.answering(node, step) - visited;
                visited |= next;
                frontier = frontier.without(node) | next;
            }
            weak |= visited - direct;
        }
        weak - primaries
    }

    /// A node is outdated while it is weakly connected, or connected to an Inconsistent disk of a
    /// newer generation. Otherwise it catches up with an UpToDate peer.
    pub(super) fn follow_outdated(&self, step: &mut Step<'_, W>) {
        let inconsistent = step.get(self.vars.inconsistent);
        let consistent = (self.up(step) & self.disks(step)) - inconsistent;
        let superseded = consistent.filter(|node| {
            let peers = step.get(self.vars.linked.at(node)) & inconsistent;
            peers.iter().any(|peer| self.is_newer(peer, node, step))
        });
        let held = (superseded | self.weakly_connected(step)) & consistent;
        step.insert_all(self.signals.outdated, held);
        for node in (consistent & step.get(self.signals.outdated)) - held {
            let current = self.answering(node, step) & self.up_to_date(step);
            if let Some(source) = current.iter().find(|peer| self.is_newer(*peer, node, step)) {
                self.start_resync(node, source, step);
            } else if !(current - step.get(self.vars.behind.at(node))).is_empty() {
                step.remove(self.signals.outdated, node);
            }
        }
    }
}
