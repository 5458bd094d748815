//! What operators do to the membership.
//!
//! A change needs a committing leader and takes effect at once, so a new voter that does not run
//! raises the quorum without helping to meet it. The strict reconfiguration check (etcd `server.go`
//! `mayAddMember`, `mayRemoveMember`) refuses to add a member while a voter is unreachable, and to
//! remove a working one that the quorum needs.
//!
//! The voters that a forced new cluster leaves out keep the old configuration. If they are a quorum
//! of it they elect a leader of their own, whose writes are lost. Those of etcd give up when they
//! reach the new cluster, and Consul's autopilot adds them again.

use super::Raft;
use super::settings::System;
use crate::automaton::{Mark, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Raft<W> {
    pub(super) fn operate(&self, action: &str, named: NodeSet<W>, step: &mut Step<'_, W>) {
        // An action for all protocols may name only nodes of another instance.
        if !named.is_empty() && !named.intersects(self.servers) {
            return;
        }
        let named = named & self.servers;
        let named_or = |default: NodeSet<W>| named.or(default);
        let (members, spare) = (self.members(step), self.spare(step));
        let before = (step.get(self.signals.voter), members);
        step.put(self.signals.refused, NodeSet::EMPTY);
        match action {
            "add_member" => {
                let nodes = match step.get(self.signals.outside) {
                    outside if outside.is_empty() => spare.at_most(1),
                    outside => outside,
                };
                // By default a server gets its former role.
                let learners = step.get(self.vars.non_voting).when(named.is_empty());
                let add =
                    |node, step: &mut Step<'_, W>| self.add(node, !learners.contains(node), step);
                self.change_each(named_or(nodes), add, step);
            }
            "add_learner" => {
                let add = |node, step: &mut Step<'_, W>| self.add(node, false, step);
                self.change_each(named_or(spare.at_most(1)), add, step);
            }
            "promote_learner" => {
                let nodes = named_or(step.get(self.signals.learner) - self.unreachable(step));
                self.change_each(nodes, |node, step| self.promote(node, step), step);
            }
            "remove_member" => {
                let nodes = named_or(self.unreachable(step));
                self.change_each(nodes, |node, step| self.remove(node, step), step);
            }
            "replace_member" => self.replace(named, step),
            "force_new_cluster" => self.force(named_or(self.survivors(step)), step),
            _ => {}
        }
        if before != (step.get(self.signals.voter), self.members(step)) {
            step.mark(Mark::Return);
        }
    }

    /// Raft changes one member at a time; `change` says whether the cluster accepts it.
    fn change_each(
        &self,
        nodes: NodeSet<W>,
        change: impl Fn(Node, &mut Step<'_, W>) -> bool,
        step: &mut Step<'_, W>,
    ) {
        // Without its leader the cluster could make no further change.
        let leaders = step.get(self.signals.leader);
        for node in (nodes - leaders).iter().chain((nodes & leaders).iter()) {
            if change(node, step) {
                self.settle(step);
            } else {
                step.insert(self.signals.refused, node);
            }
        }
    }

    /// Running servers that could be added.
    fn spare(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let running = match self.active_leader(step) {
            Some(leader) => self.in_reach(leader, step),
            None => step.get(self.vars.live),
        };
        running - self.members(step) - step.get(self.signals.pending)
    }

    /// The members that do not follow the leader, or without one those that do not work.
    fn unreachable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let working = match self.active_leader(step) {
            Some(leader) => self.group_of(leader, step),
            None => step.get(self.vars.live),
        };
        self.members(step) - working
    }

    fn add(&self, node: Node, votes: bool, step: &mut Step<'_, W>) -> bool {
        let Some(leader) = self.active_leader(step) else {
            return false;
        };
        let (voters, learners) = (self.signals.voter, self.signals.learner);
        let group = self.group_of(leader, step);
        let reached = self.in_reach(leader, step);
        let is_refused = self.members(step).contains(node)
            || self.settings.strict_reconfig_check && !step.get(voters).is_subset(group)
            || match (votes, self.settings.system) {
                (false, _) => step.get(learners).len() >= self.settings.max_learners,
                (true, System::Kraft) => !reached.contains(node),
                (true, System::ZooKeeper) => {
                    !self.quorum.is_met(reached, step.get(voters).with(node))
                }
                (true, _) => false,
            };
        if is_refused {
            return false;
        }
        // It starts with an empty data directory.
        self.rejoin_history(node, leader, step);
        self.vars.logs.renew(group, self.servers, step);
        step.assign_private(self.vars.non_voting, node, !votes);
        match self.autopilot {
            Some(_) => step.insert(self.signals.pending, node),
            None => {
                step.remove(self.signals.pending, node);
                step.insert(if votes { voters } else { learners }, node);
            }
        }
        true
    }

    /// A server gives up its own terms and log for those of a member.
    pub(super) fn rejoin_history(&self, node: Node, member: Node, step: &mut Step<'_, W>) {
        self.reset(node, step);
        step.remove(self.vars.abandoned, node);
        step.remove_private(self.vars.inflated, node);
        step.remove_private(self.vars.hung_leaders, node);
        step.set_node(self.vars.vote.at(node), None);
        for numbers in [self.vars.terms, self.vars.logs] {
            numbers.copy(member, NodeSet::single(node), step);
        }
    }

    /// Only a learner that is in step with the leader gets a vote.
    pub(super) fn promote(&self, node: Node, step: &mut Step<'_, W>) -> bool {
        let is_ready = self.active_leader(step).is_some()
            && (step.get(self.signals.learner) - self.unreachable(step)).contains(node);
        if is_ready {
            step.remove(self.signals.learner, node);
            step.remove(self.signals.pending, node);
            step.remove_private(self.vars.non_voting, node);
            step.insert(self.signals.voter, node);
        }
        is_ready
    }

    fn remove(&self, node: Node, step: &mut Step<'_, W>) -> bool {
        let Some(leader) = self.active_leader(step) else {
            return false;
        };
        let remaining = step.get(self.signals.voter).without(node);
        let is_guarded =
            self.settings.strict_reconfig_check || self.settings.system == System::ZooKeeper;
        let is_accepted = (self.members(step) | step.get(self.signals.pending)).contains(node)
            && !remaining.is_empty()
            && (!is_guarded || self.quorum.is_met(self.group_of(leader, step), remaining));
        if is_accepted {
            self.drop_member(node, step);
            step.remove(self.signals.pending, node);
            step.remove_private(self.vars.non_voting, node);
        }
        is_accepted
    }

    pub(super) fn drop_member(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.voter, node);
        step.remove(self.signals.learner, node);
        step.remove_private(self.vars.hung_leaders, node);
        self.reset(node, step);
    }

    /// Removes before it adds, so that the quorum never rises.
    fn replace(&self, named: NodeSet<W>, step: &mut Step<'_, W>) {
        let (members, pending) = (self.members(step), step.get(self.signals.pending));
        let old = match named & (members | pending) {
            nodes if nodes.is_empty() => {
                let gone = pending - step.get(self.vars.live);
                self.unreachable(step) & step.get(self.signals.voter) | gone
            }
            nodes => nodes,
        };
        let mut new = named - members - pending;
        if new.is_empty() {
            new = self.spare(step).at_most(old.len());
        }
        if new.is_empty() {
            new = named & step.get(self.vars.live);
        }
        if new.is_empty() || old.is_empty() {
            return step.put(self.signals.refused, old | named);
        }
        self.change_each(old, |node, step| self.remove(node, step), step);
        let removed = old - step.get(self.signals.refused);
        let added = new.when(!removed.is_empty());
        self.change_each(added, |node, step| self.add(node, true, step), step);
    }

    /// The servers from which an operator would rebuild a cluster that has lost its quorum.
    fn survivors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let live = step.get(self.vars.live);
        let newest = self.vars.logs.newest(live & self.members(step), step);
        let best = newest
            .first()
            .filter(|_| self.active_leader(step).is_none());
        best.map_or(NodeSet::EMPTY, |best| match self.settings.system {
            // Their files can list several servers.
            System::Consul | System::ZooKeeper => {
                let listed = step.get(self.signals.voter) | step.get(self.signals.pending);
                let voters =
                    listed - step.get(self.vars.non_voting) - step.get(self.vars.abandoned);
                (self.in_reach(best, step) & voters).with(best)
            }
            _ => NodeSet::single(best),
        })
    }

    fn force(&self, chosen: NodeSet<W>, step: &mut Step<'_, W>) {
        let live = step.get(self.vars.live);
        if !chosen.intersects(live) {
            return step.put(self.signals.refused, chosen);
        }
        let (members, former) = (self.members(step), step.get(self.signals.voter));
        for node in (members - former) | chosen | step.get(self.vars.abandoned) {
            self.drop_member(node, step);
        }
        let pending = (step.get(self.signals.pending) | members) - chosen;
        step.put(self.signals.pending, pending);
        step.put(self.signals.voter, chosen);
        step.put(self.vars.abandoned, former - chosen);
        step.put_private(self.vars.former, former);
        step.remove_all_private(self.vars.non_voting, chosen);
        for node in chosen & live {
            self.arm_first_timeout(node, step);
        }
        self.settle(step);
    }

    /// Ends the old cluster where it meets the new one, or can never have a quorum again.
    pub(super) fn follow_abandoned(&self, step: &mut Step<'_, W>) {
        let (former, live) = (step.get(self.vars.former), step.get(self.vars.live));
        if !former.is_empty() {
            let (before, voters) = (step.get(self.vars.abandoned), step.get(self.signals.voter));
            let is_told = |node| {
                self.settings.system == System::Etcd && self.in_reach(node, step).intersects(voters)
            };
            let remaining = before - (before & live).filter(is_told);
            let remaining = remaining.when(self.quorum.is_met(remaining, former));
            for node in before - remaining {
                self.drop_member(node, step);
            }
            step.put(self.vars.abandoned, remaining);
            step.put_private(self.vars.former, former.when(!remaining.is_empty()));
        }
        if self.autopilot.is_none() {
            step.put(self.signals.outside, step.get(self.signals.pending) & live);
        }
    }
}
