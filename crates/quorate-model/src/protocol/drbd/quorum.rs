//! Quorum of DRBD 9 (`calc_quorum` in `drbd_state.c` of 9.2.19).
//!
//! Nodes with a disk vote, even while they are Inconsistent or Outdated. A missing node is
//! *outdated* if it was Outdated or Inconsistent when its connection ended, *quorumless* if the
//! others kept their quorum after losing it, and otherwise *unknown*. Quorumless nodes become
//! unknown as soon as the missing nodes together could have quorum. Missing nodes do not count as
//! voters as long as none of them is unknown.
//!
//! Where exactly half of the voters are connected, a majority of the diskless nodes preserves the
//! quorum, but never restores it. A diskless node has quorum through an UpToDate peer that has it.
//! The last member of a partition keeps its quorum over a reboot (`RESTORE_QUORUM`).

use super::Drbd;
use super::settings::Quorum;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Drbd<W> {
    /// Missing disks that may be part of another partition with quorum.
    fn unknown(&self, node: Node, here: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let missing = self.data - here;
        let unknown = missing - step.get(self.vars.known_outdated.at(node));
        if missing.len() >= self.settings.quorum.of(self.data.len()) {
            unknown
        } else {
            unknown - step.get(self.vars.quorumless.at(node))
        }
    }

    fn voters(&self, node: Node, here: NodeSet<W>, step: &Step<'_, W>) -> usize {
        if self.unknown(node, here, step).is_empty() {
            (here & self.data).len()
        } else {
            self.data.len()
        }
    }

    /// Whether enough disks are connected, whatever their state.
    pub(super) fn has_votes(&self, node: Node, linked: NodeSet<W>, step: &Step<'_, W>) -> bool {
        let here = linked.with(node);
        let present = (here & self.data).len();
        present > 0 && present >= self.settings.quorum.of(self.voters(node, here, step))
    }

    /// The UpToDate disks among these, and how many `quorum-minimum-redundancy` requires.
    pub(super) fn redundancy(
        &self,
        node: Node,
        linked: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> (usize, usize) {
        let here = linked.with(node);
        let stale = step.get(self.vars.inconsistent) | step.get(self.signals.outdated);
        let needed = self.settings.redundancy.of(self.voters(node, here, step));
        (((here & self.disks(step)) - stale).len(), needed)
    }

    /// Whether a node that is connected to `linked` may start or continue to write.
    pub(super) fn suffices(&self, node: Node, linked: NodeSet<W>, step: &Step<'_, W>) -> bool {
        if self.settings.quorum == Quorum::Off {
            return true;
        }
        let (here, quorate) = (linked.with(node), step.get(self.vars.quorate));
        if !self.data.contains(node) {
            return (linked & quorate).intersects(self.up_to_date(step));
        }
        let (current, required) = self.redundancy(node, linked, step);
        if current >= required && self.has_votes(node, linked, step) {
            return true;
        }
        let (voters, diskless) = (self.voters(node, here, step), self.members - self.data);
        // The diskless tie-breaker keeps a quorum at exactly half of the voters.
        let short_by_one = (here & self.data).len() + 1 == self.settings.quorum.of(voters);
        let tie = voters > 0 && voters.is_multiple_of(2) && short_by_one;
        tie && 2 * (here & diskless).len() > diskless.len() && quorate.contains(node)
    }

    /// Recomputes which nodes have quorum, and which missing nodes they know to have none.
    pub(super) fn follow_quorum(&self, step: &mut Step<'_, W>) {
        if self.settings.quorum == Quorum::Off {
            return;
        }
        let up = step.get(self.vars.up);
        step.put_private(self.vars.quorate, step.get(self.vars.quorate) & up);
        // Diskless nodes depend on the quorum of the others.
        for node in (up & self.data).iter().chain(up - self.data) {
            let linked = step.get(self.vars.linked.at(node));
            let quorumless = self.vars.quorumless.at(node);
            if !self.suffices(node, linked, step) {
                step.remove_private(self.vars.quorate, node);
                step.put_private(quorumless, NodeSet::EMPTY);
                continue;
            }
            step.insert_private(self.vars.quorate, node);
            // Agreeing on the new membership needs an answer from every connected peer.
            if self.silent(node, step).is_empty() {
                step.put_private(quorumless, self.data - linked.with(node));
            }
        }
    }

    /// After losing a peer, a primary pings the others before it relies on their votes.
    pub(super) fn confirms_quorum(&self, node: Node, step: &Step<'_, W>) -> bool {
        let here = step.get(self.vars.linked.at(node)).with(node);
        let explained =
            step.get(self.vars.known_outdated.at(node)) | step.get(self.vars.quorumless.at(node));
        self.settings.quorum != Quorum::Off
            && self.has_quorum(node, step)
            && !(self.data - here).is_subset(explained)
    }

    /// Peers whose connection stands and that do not answer.
    pub(super) fn silent(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let silent = |peer: Node| step.is_armed(self.pairs.loss.nth(self.pair(node, peer)));
        self.members.without(node).filter(silent)
    }

    /// Records that `node` knows `peers` to be outdated.
    pub(super) fn record_outdated(&self, node: Node, peers: NodeSet<W>, step: &mut Step<'_, W>) {
        if self.settings.quorum != Quorum::Off {
            let outdated = self.vars.known_outdated.at(node);
            step.insert_all_private(outdated, peers & self.data);
        }
    }

    /// Whether a node has quorum, or needs none.
    pub(super) fn has_quorum(&self, node: Node, step: &Step<'_, W>) -> bool {
        self.settings.quorum == Quorum::Off || step.has(self.vars.quorate, node)
    }

    /// With `on_no_quorum = "io-error"` a primary that has lost its quorum has given errors to the
    /// file system, which takes no more writes until it is mounted again.
    pub(super) fn follow_errors(&self, primary: NodeSet<W>, step: &mut Step<'_, W>) {
        if !self.settings.errors_without_quorum {
            return;
        }
        let inquorate = primary.filter(|node| !self.has_quorum(node, step));
        let errors = (step.get(self.vars.errors) & primary) | inquorate;
        step.put_private(self.vars.errors, errors);
    }
}

impl<const W: usize> Voting<W> for Drbd<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.up) & step.get(self.world.running) & self.data
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let answering = step.get(self.world.reach.at(node))
            & step.get(self.world.running)
            & step.get(self.vars.up);
        let linked = step.get(self.vars.linked.at(node)) & answering;
        let (here, quorate) = (linked.with(node), self.suffices(node, linked, step));
        let count = self.voters(node, here, step);
        let voters = if count == self.data.len() {
            self.data
        } else {
            here & self.data
        };
        Ballot::majority(voters, here)
            .needing(self.settings.quorum.of(count) as u64)
            .decided(quorate, if quorate { "diskless" } else { "redundancy" })
            .noting(!quorate && self.has_quorum(node, step), "unnoticed")
            .noting(voters != self.data, "left_out")
    }
}
