//! Consul changes its membership by itself (hashicorp/raft-autopilot `reconcile.go`).
//!
//! A committing leader removes a server that gossip reports as failed, unless fewer than
//! `min_quorum` voters would remain, or fewer than two (`adjudicateRemoval`). Gossip probes through
//! other servers too, so one broken path removes none. A removed server that the leader reaches
//! rejoins without a vote, and is promoted after it has been healthy for
//! `server_stabilization_time`. Without a leader it cannot rejoin, and does not count for the quorum.
//!
//! With `leave_on_terminate` a server leaves in a graceful shutdown, regardless of `min_quorum`.

use super::Raft;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, Step, Timer, Timers};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::sets::union_of;
use crate::world::step::StepExt;
use quorate_core::variables;

/// `DefaultReconcileInterval`.
const RECONCILE: Nanos = Nanos(10_000_000_000);

pub(super) struct Autopilot {
    pub cleanup_dead_servers: bool,
    min_quorum: usize,
    removes_after: Delay,
    /// None if no follower is ever healthy, because messages take too long.
    promotes_after: Option<Delay>,
    leave_on_terminate: bool,
    timers: AutopilotTimers,
}

variables! {
    struct AutopilotTimers {
        cleanup: Timers,
        stabilization: Timers,
    }
}

impl Autopilot {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let threshold = params.duration("autopilot.last_contact_threshold")?;
        let is_healthy = params.distribution("message", ctx.files)?.mean() <= threshold.seconds();
        let stable = params.duration("autopilot.server_stabilization_time")?;
        Ok(Autopilot {
            cleanup_dead_servers: params.flag("autopilot.cleanup_dead_servers")?,
            min_quorum: params.integer("autopilot.min_quorum", 0, 1024)? as usize,
            removes_after: ctx.delay("autopilot.removes_after", registry)?,
            promotes_after: is_healthy.then_some(Delay::after(stable, RECONCILE)),
            leave_on_terminate: params.flag("leave_on_terminate")?,
            timers: AutopilotTimers::register(ctx.name, registry),
        })
    }
}

impl<const W: usize> Raft<W> {
    /// Admits the servers that have returned, and keeps the timers of removals and promotions.
    pub(super) fn update_autopilot(&self, pilot: &Autopilot, step: &mut Step<'_, W>) {
        if let Some(leader) = self.active_leader(step) {
            self.admit(leader, step);
        }
        let (mut failed, mut healthy) = (NodeSet::EMPTY, NodeSet::EMPTY);
        if let Some(leader) = self.active_leader(step) {
            failed = self.removable(pilot, leader, step);
            healthy = self.group_of(leader, step) & step.get(self.signals.pending);
        }
        let timers = &pilot.timers;
        for (row, nodes, delay) in [
            (timers.cleanup, failed, Some(pilot.removes_after)),
            (timers.stabilization, healthy, pilot.promotes_after),
        ] {
            for node in self.servers {
                match delay.filter(|_| nodes.contains(node)) {
                    None => step.cancel(row.at(node)),
                    Some(delay) => step.arm_if_idle(row.at(node), delay),
                }
            }
        }
    }

    fn admit(&self, leader: Node, step: &mut Step<'_, W>) {
        let absent = step.get(self.signals.pending) - step.get(self.signals.learner);
        let back = absent & self.in_reach(leader, step);
        if back.is_empty() {
            return;
        }
        for node in back & step.get(self.vars.abandoned) {
            self.rejoin_history(node, leader, step);
        }
        step.insert_all(self.signals.learner, back);
        step.remove_all(self.signals.pending, back & step.get(self.vars.non_voting));
        self.follow_abandoned(step);
        self.follow_leaders(step);
    }

    /// The failed members of which the leader may remove one.
    fn removable(&self, pilot: &Autopilot, leader: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let members = self.members(step);
        let group = self.group_of(leader, step);
        if !pilot.cleanup_dead_servers || group == members {
            return NodeSet::EMPTY;
        }
        let failed = members - union_of(group, |node| self.in_reach(node, step));
        let (voters, non_voting) = (step.get(self.signals.voter), step.get(self.vars.non_voting));
        let potential_voters = (members - non_voting).len();
        // At least two voters, and `min_quorum`, must remain. Non-voters can always go.
        let others =
            (failed - voters.when(potential_voters < 3)).when(potential_voters > pilot.min_quorum);
        failed & non_voting | others
    }

    pub(super) fn autopilot_timer(&self, pilot: &Autopilot, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = pilot.timers.cleanup.node(timer) {
            self.drop_member(node, step);
            step.insert(self.signals.pending, node);
        } else if let Some(node) = pilot.timers.stabilization.node(timer) {
            self.promote(node, step);
        }
    }

    /// Servers that shut down gracefully leave, if the remaining ones can commit that.
    pub(super) fn leave(&self, pilot: &Autopilot, stopped: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(leader) = self
            .active_leader(step)
            .filter(|_| pilot.leave_on_terminate)
        else {
            return;
        };
        let group = self.group_of(leader, step);
        let staying = group & step.get(self.vars.live);
        for node in stopped & group {
            let rest = step.get(self.signals.voter).without(node);
            if self.quorum.is_met(staying, rest) {
                self.drop_member(node, step);
                step.insert(self.signals.pending, node);
            }
        }
    }
}
