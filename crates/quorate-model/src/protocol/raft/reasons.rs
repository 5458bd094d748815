//! Why no leader commits.

use super::Raft;
use crate::automaton::{NodeSet, Reason, Step};

impl<const W: usize> Raft<W> {
    /// The first obstacle: a leader that cannot synchronise, a connected quorum that is slow or
    /// cannot elect, or no connected quorum.
    pub(super) fn why_no_leader(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (voters, live) = (step.get(self.signals.voter), step.get(self.vars.live));
        let syncing = step.get(self.vars.syncing);
        // There is no takeover time if synchronising takes longer than ZooKeeper's `initLimit`.
        let exceeds_init_limit = self.timing.takeover.is_none();
        if exceeds_init_limit && !syncing.is_empty() {
            return Some(Reason::keyed("raft.init_limit", syncing));
        }
        let working = voters & live;
        let sides = || {
            working
                .iter()
                .map(|node| self.in_reach(node, step) & voters)
        };
        if sides().any(|side| self.quorum.is_met(side, voters)) {
            return self
                .why_too_slow(step)
                .or_else(|| self.why_no_winner(working, step));
        }
        if self.quorum.is_hierarchical() {
            let (groups_won, groups) = sides()
                .map(|side| self.quorum.groups_won(side, voters))
                .max()?;
            return Some(Reason::keyed("raft.no_groups", working).with([groups_won, groups]));
        }
        let removed = live & (step.get(self.signals.pending) - step.get(self.vars.abandoned));
        let reachable_voters = sides().map(|side| side.len()).max().unwrap_or(0);
        let is_cleaned = self
            .autopilot
            .as_ref()
            .is_some_and(|pilot| pilot.cleanup_dead_servers);
        let without_vote = live - voters;
        let reason = if is_cleaned && !removed.is_empty() {
            Reason::keyed("raft.removed_by_autopilot", removed)
        } else if !without_vote.is_empty() {
            Reason::keyed("raft.no_vote", without_vote)
        } else if working.is_empty() {
            // If no server works, the nodes or the processes give the reason.
            return None;
        } else {
            Reason::keyed("raft.no_majority", working)
        };
        Some(reason.with([reachable_voters, voters.len()]))
    }

    /// A quorum is connected, but no voter's log is new enough to win its votes.
    fn why_no_winner(&self, working: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let is_stuck = self.active_leader(step).is_none()
            && !working
                .iter()
                .any(|node| self.can_win(node, NodeSet::EMPTY, step));
        is_stuck.then(|| Reason::keyed("raft.old_logs", working))
    }
}
