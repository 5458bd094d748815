//! Why no leader commits.

use super::Raft;
use crate::automaton::{NodeSet, Reason, Step};

impl<const W: usize> Raft<W> {
    pub(super) fn why_no_leader(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (voters, live) = (step.get(self.signals.voter), step.get(self.vars.live));
        let syncing = step.get(self.vars.syncing);
        if self.timing.takeover.is_none() && !syncing.is_empty() {
            return Some(Reason::keyed("raft.init_limit", syncing));
        }
        let working = voters & live;
        let sides = || {
            working
                .iter()
                .map(|node| self.in_reach(node, step) & voters)
        };
        if sides().any(|side| self.quorum.is_met(side, voters)) {
            if let Some(reason) = self.why_too_slow(step) {
                return Some(reason);
            }
            let is_stuck = self.active_leader(step).is_none()
                && !working
                    .iter()
                    .any(|node| self.can_win(node, NodeSet::EMPTY, step));
            return is_stuck.then(|| Reason::keyed("raft.old_logs", working));
        }
        if self.quorum.is_hierarchical() {
            let (won, all) = sides()
                .map(|side| self.quorum.groups_won(side, voters))
                .max()?;
            return Some(Reason::keyed("raft.no_groups", working).with([won, all]));
        }
        let removed = live & (step.get(self.signals.pending) - step.get(self.vars.abandoned));
        let largest = sides().map(|side| side.len()).max();
        let numbers = [largest.unwrap_or(0), voters.len()];
        let is_cleaned = (self.autopilot.as_ref()).is_some_and(|pilot| pilot.cleanup_dead_servers);
        let without_vote = live - voters;
        let reason = if is_cleaned && !removed.is_empty() {
            Reason::keyed("raft.removed_by_autopilot", removed)
        } else if !without_vote.is_empty() {
            Reason::keyed("raft.no_vote", without_vote)
        } else {
            // If no server works, the nodes or the processes give the reason.
            largest?;
            Reason::keyed("raft.no_majority", working)
        };
        Some(reason.with(numbers))
    }
}
