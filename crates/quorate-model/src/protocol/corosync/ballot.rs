//! The votes of a ring, without the members that it no longer reaches.

use super::Corosync;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> Voting<W> for Corosync<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.totem.answering)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let (ring, answering) = (self.votes.ring(node, step), self.observers(step));
        let present = (ring & answering & step.get(self.seen.reach.at(node))).with(node);
        let server = self.device.as_ref().map(|device| &device.server);
        let served = server.map_or(NodeSet::EMPTY, |server| server.value(step));
        let is_forming = present != ring || step.has(self.signals.forming, node);
        let cast = step.get(self.votes.vars.cast) & answering;
        // Both sides of a new partition still hold the device's votes, and one will lose them.
        let is_contested = is_forming && cast.contains(node) && (cast - present).intersects(served);
        let has_device = cast.contains(node) && !is_contested;
        let host = server.and_then(|server| server.host).map(|(host, _)| host);
        let ballot = self
            .votes
            .ballot(node, present, self.members, host, has_device, step);
        let reported = step.has(self.signals.quorate, node);
        let (quorate, rule) = match (is_forming, reported) {
            (true, _) => (reported && ballot.quorate, "forming"),
            (false, true) => (true, "tie_breaker"),
            (false, false) => (false, "wait_for_all"),
        };
        let standing_rule = ballot.note;
        let mut ballot = Ballot {
            note: None,
            ..ballot
        }
        .decided(quorate, rule)
        .noting(is_contested && served.contains(node), "contested")
        .noting(reported && !quorate, "forming")
        .noting(has_device && !served.contains(node), "device_silent");
        ballot.note = ballot.note.or(standing_rule);
        ballot
    }
}
