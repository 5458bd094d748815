//! Cluster membership: ring changes, stacks that start and stop, and the election of a controller.

use super::Pacemaker;
use super::settings::NoQuorum;
use crate::automaton::{Delay, Mark, Nanos, Node, NodeSet, Step};
use crate::world::sets::union_of;
use crate::world::step::StepExt;

impl<const W: usize> Pacemaker<W> {
    /// The state of a cluster that has been running for a long time.
    pub(super) fn initialise(&self, step: &mut Step<'_, W>) {
        let away = step.get(self.process.stopped) & self.members;
        step.put_private(self.vars.away, away);
        let stacks = self.stacks(step);
        step.put_private(self.vars.members, stacks);
        let quorate = step.get(self.membership.quorate);
        step.put_private(self.vars.quorate, quorate);
        step.put_private(self.vars.had_quorum, quorate);
        for node in self.members {
            step.put_private(self.vars.ring.at(node), self.ring(node, step));
        }
        for resource in &self.resources {
            for set in [resource.vars.running, resource.signals.promoted] {
                step.put(set, NodeSet::EMPTY);
            }
            step.put_private(resource.vars.located, NodeSet::EMPTY);
        }
        for controller in self.controllers(step) {
            let places = self.places(controller, step);
            for (resource, placement) in self.resources.iter().zip(places) {
                let (signals, vars) = (&resource.signals, &resource.vars);
                step.insert_all_private(vars.located, placement.nodes);
                step.insert_all(vars.running, placement.nodes);
                step.insert_all(signals.promoted, placement.promoted);
            }
        }
    }

    /// Whether a partition has quorum or ignores its loss.
    pub(super) fn is_quorate(&self, controller: Node, step: &Step<'_, W>) -> bool {
        step.has(self.membership.quorate, controller) || self.settings.no_quorum == NoQuorum::Ignore
    }

    /// The no-quorum policy in force; `None` with quorum.
    pub(super) fn without_quorum(&self, controller: Node, step: &Step<'_, W>) -> Option<NoQuorum> {
        let policy = match self.settings.no_quorum {
            _ if self.is_quorate(controller, step) => return None,
            // A node that has never had quorum does not self-fence.
            NoQuorum::Suicide if !step.has(self.vars.had_quorum, controller) => NoQuorum::Stop,
            policy => policy,
        };
        Some(policy)
    }

    /// The scheduler of a partition will act when its overhead is over.
    pub(super) fn run_scheduler(&self, node: Node, overhead: Delay, step: &mut Step<'_, W>) {
        let partition = self.partition(node, step);
        let Some(controller) = partition.first() else {
            return;
        };
        step.cancel_all(self.timers.scheduler, partition.without(controller));
        self.fencing.try_again(controller, step);
        step.arm(self.timers.scheduler.at(controller), overhead);
    }

    /// The overhead after a new membership. Where that has cost the quorum, the CIB is always
    /// asked twice.
    fn membership_overhead(&self, controller: Node, step: &mut Step<'_, W>) -> Delay {
        let lost = !self.is_quorate(controller, step);
        let twice = lost || step.chance(self.settings.reask_probability);
        let fixed = if twice {
            self.settings.reask
        } else {
            Nanos::ZERO
        };
        Delay::FixedThenDrawn(fixed, self.settings.overhead)
    }

    /// Ends the resources of nodes that are down.
    pub(super) fn follow_nodes(&self, step: &mut Step<'_, W>) {
        let down = self.members - step.get(self.world.up);
        for index in 0..self.resources.len() {
            let (signals, vars) = (&self.resources[index].signals, &self.resources[index].vars);
            let active = step.get(vars.running)
                | step.get(vars.starting)
                | step.get(vars.stopping)
                | step.get(signals.promoted);
            for node in active & down {
                self.ends_with_node(index, node, step);
            }
        }
        step.remove_all_private(self.vars.leaving, down);
        step.remove_all_private(self.vars.away, down);
    }

    /// Rings that have changed, and stacks that have started or ended.
    pub(super) fn follow_rings(&self, step: &mut Step<'_, W>) {
        let mut changed = NodeSet::EMPTY;
        for node in self.members {
            let (before, now) = (step.get(self.vars.ring.at(node)), self.ring(node, step));
            if before != now {
                step.put_private(self.vars.ring.at(node), now);
                changed.insert(node);
                if now.is_empty() {
                    self.stack_ended(node, step);
                } else if before.is_empty() {
                    self.stack_started(node, step);
                } else if step.has(self.vars.members, node) {
                    self.ring_changed(node, before, now, step);
                }
            }
        }
        let quorate = step.get(self.membership.quorate) & self.members;
        changed |= quorate ^ step.get(self.vars.quorate);
        step.put_private(self.vars.quorate, quorate);
        step.insert_all_private(self.vars.had_quorum, quorate);
        self.forget_lost(step);
        let concerned = |node: Node| self.partition(node, step).intersects(changed);
        let called = self.controllers(step).filter(concerned);
        for controller in called {
            let overhead = self.membership_overhead(controller, step);
            self.run_scheduler(controller, overhead, step);
        }
        for node in step.get(self.vars.pending) {
            self.enlist(node, step);
        }
    }

    /// Removes the members that are in no ring.
    fn forget_lost(&self, step: &mut Step<'_, W>) {
        let in_rings = union_of(self.members, |node| self.ring(node, step));
        step.put_private(self.vars.members, step.get(self.vars.members) & in_rings);
    }

    fn stack_ended(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.pending, node);
        step.put_private(self.vars.unclean.at(node), NodeSet::EMPTY);
        for timers in [self.timers.scheduler, self.timers.join, self.timers.elect] {
            step.cancel(timers.at(node));
        }
        self.fencing.forget(node, self.members, step);
        step.remove_private(self.vars.had_quorum, node);
        for index in 0..self.resources.len() {
            self.cancel_operations(index, node, step);
        }
    }

    fn stack_started(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.shot, node);
        step.remove_private(self.vars.members, node);
        if !step.has(self.vars.away, node) {
            step.insert_private(self.vars.pending, node);
        }
    }

    /// Updates the nodes that a member regards as unclean after its ring has changed.
    fn ring_changed(
        &self,
        node: Node,
        before: NodeSet<W>,
        now: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let lost = before - now;
        let shot = step.get(self.vars.shot);
        let clean = step.get(self.membership.left) | step.get(self.vars.away) | shot;
        step.put_private(self.vars.shot, shot - lost);
        let mut unclean = step.get(self.vars.unclean.at(node)) - now;
        if self.settings.stonith {
            unclean |= lost - clean;
        }
        step.put_private(self.vars.unclean.at(node), unclean);
    }

    /// Lets a pending stack join a controller, or wait for an election.
    fn enlist(&self, node: Node, step: &mut Step<'_, W>) {
        let (join, elect) = (self.timers.join.at(node), self.timers.elect.at(node));
        if self.controller(node, step).is_some() {
            step.cancel(elect);
            step.arm_if_idle(join, self.settings.join);
        } else {
            step.cancel(join);
            let wait = self.settings.dc_deadtime;
            step.arm_if_idle(elect, Delay::FixedThenDrawn(wait, self.settings.election));
        }
    }

    /// Completes a join: the node copies its controller's unclean set, and its resources are
    /// probed.
    pub(super) fn joined(&self, node: Node, step: &mut Step<'_, W>) {
        let Some(controller) = self.controller(node, step) else {
            return self.enlist(node, step);
        };
        let unclean = step.get(self.vars.unclean.at(controller));
        self.add_member(node, step);
        step.put_private(self.vars.unclean.at(node), unclean);
        self.run_scheduler(controller, Delay::Fixed(Nanos::ZERO), step);
    }

    fn add_member(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.pending, node);
        step.cancel(self.timers.join.at(node));
        step.cancel(self.timers.elect.at(node));
        step.insert_private(self.vars.members, node);
        for index in 0..self.resources.len() {
            self.probe(index, node, step);
        }
    }

    /// After `dc_deadtime`, the pending nodes of a ring elect a controller. Nodes that they have
    /// never seen may run resources, hence startup fencing.
    pub(super) fn elected(&self, node: Node, step: &mut Step<'_, W>) {
        if self.controller(node, step).is_some() {
            return self.enlist(node, step);
        }
        let ring = self.ring(node, step);
        let fences = self.settings.stonith && self.settings.startup_fencing;
        for other in ring & step.get(self.vars.pending) {
            self.add_member(other, step);
            if fences {
                step.put_private(self.vars.unclean.at(other), self.members - ring);
            }
        }
    }

    /// Handles clean stops and restarts of Pacemaker.
    pub(super) fn follow_process(&self, step: &mut Step<'_, W>) {
        let stopped = step.get(self.process.stopped) & self.members;
        let up = step.get(self.world.up);
        let (leaving, away) = (step.get(self.vars.leaving), step.get(self.vars.away));
        for node in (stopped & up) - leaving - away {
            if step.has(self.vars.members, node) {
                step.insert_private(self.vars.leaving, node);
                self.run_scheduler(node, Delay::Fixed(Nanos::ZERO), step);
            } else {
                self.leave(node, step);
            }
        }
        for node in (step.get(self.vars.leaving) | step.get(self.vars.away)) - stopped {
            step.remove_private(self.vars.leaving, node);
            if step.has(self.vars.away, node) {
                step.remove_private(self.vars.away, node);
                if !self.ring(node, step).is_empty() {
                    self.stack_started(node, step);
                    self.enlist(node, step);
                }
            }
        }
    }

    /// Lets a drained node leave cleanly.
    pub(super) fn leave(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.leaving, node);
        step.insert_private(self.vars.away, node);
        step.remove_private(self.vars.pending, node);
        step.remove_private(self.vars.members, node);
        for timers in [self.timers.scheduler, self.timers.join, self.timers.elect] {
            step.cancel(timers.at(node));
        }
        self.fencing.forget(node, self.members, step);
    }

    /// Carries out an operator's action. Returns false if it is unknown.
    pub(super) fn operator(&self, action: &str, nodes: NodeSet<W>, step: &mut Step<'_, W>) -> bool {
        match action {
            // Pacemaker trusts a confirmation: an online node would hear of its own fencing, end
            // its stack for good and leave its resources running while others start them again. The
            // modelled operator checks first, and confirms only lost nodes.
            "confirm" => self.confirm(nodes - step.get(self.signals.online), step),
            "cleanup" => self.clean_up(nodes, step),
            "standby" => {
                step.insert_all_private(self.vars.standby, nodes);
                step.plan();
            }
            "unstandby" => {
                step.remove_all_private(self.vars.standby, nodes);
            }
            "maintenance" => {
                step.insert_all_private(self.vars.maintenance, nodes);
            }
            "manage" => {
                step.remove_all_private(self.vars.maintenance, nodes);
                for index in 0..self.resources.len() {
                    self.resume_monitors(index, nodes, step);
                }
            }
            "power_on" => self.power_on(nodes & step.get(self.signals.off), step),
            _ => return false,
        }
        step.mark(Mark::Return);
        true
    }
}
