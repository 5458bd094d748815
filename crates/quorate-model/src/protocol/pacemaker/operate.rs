//! Resource operations: starts, stops, promotions, monitors and failure handling.

use super::Pacemaker;
use super::resource::{OnFail, Operation, Resource};
use super::schedule::{OrderingRule, Placement, ResourceStatus, Role};
use super::settings::NoQuorum;
use crate::automaton::{Delay, Mark, Node, NodeSet, Step, Timer};

/// Per resource: the nodes on which it must be stopped or demoted.
struct Teardown<const W: usize> {
    stop: Vec<NodeSet<W>>,
    demote: Vec<NodeSet<W>>,
}

impl<const W: usize> Pacemaker<W> {
    /// The placement of each resource that a partition's controller wants.
    pub(super) fn places(&self, controller: Node, step: &Step<'_, W>) -> Vec<Placement<W>> {
        let nowhere = || vec![Placement::default(); self.resources.len()];
        if self.settings.stonith && !self.can_fence() {
            return nowhere();
        }
        let partition = self.partition(controller, step);
        let barred = step.get(self.vars.standby)
            | step.get(self.vars.leaving)
            | step.get(self.vars.shot)
            | step.get(self.vars.unclean.at(controller));
        let policy = self.without_quorum(controller, step);
        if matches!(policy, Some(NoQuorum::Stop | NoQuorum::Suicide)) {
            return nowhere();
        }
        let statuses: Vec<ResourceStatus<W>> = self
            .resources
            .iter()
            .map(|resource| Self::status(resource, partition, step))
            .collect();
        let usable = partition - barred;
        if policy == Some(NoQuorum::Demote) {
            let demoted = |(resource, status): (&Resource<W>, &ResourceStatus<W>)| Placement {
                nodes: match resource.promoted_max {
                    0 => NodeSet::EMPTY,
                    _ => status.located & usable,
                },
                promoted: NodeSet::EMPTY,
            };
            return self.resources.iter().zip(&statuses).map(demoted).collect();
        }
        self.policy.places(usable, &statuses, policy.is_some())
    }

    /// What the scheduler of a partition knows of a resource.
    fn status(
        resource: &Resource<W>,
        partition: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> ResourceStatus<W> {
        let (signals, vars) = (&resource.signals, &resource.vars);
        let located = step.get(vars.located) & partition;
        // Stop and start are one transition, which was planned while it ran.
        let home = step.get(vars.home) & partition;
        // A dead node keeps its promotion score until its loss is noticed.
        let lost = step.get(vars.lost_promoted);
        ResourceStatus {
            located: located.or(home),
            promoted: resource.believed_promoted(step) & partition,
            banned: step.get(signals.banned),
            promotable: resource.promotable.value(step) | lost,
            preferred: resource.preferred.value(step) | lost,
            blocked: step.get(signals.blocked) & partition,
            goal: step.get(vars.goal),
        }
    }

    /// Begins every operation that is runnable.
    pub(super) fn act(&self, controller: Node, step: &mut Step<'_, W>) {
        let partition = self.partition(controller, step);
        if partition.is_subset(step.get(self.vars.maintenance)) {
            return;
        }
        self.fence(controller, step);
        // A fenced node is still in the ring: the transition waits for Corosync.
        if step.get(self.vars.shot).intersects(partition) {
            return;
        }
        let placements = self.places(controller, step);
        self.resolve_multiple_active(partition, &placements, step);
        let ends = self.plan_teardown(partition, &placements, step);
        let managed = partition - step.get(self.vars.maintenance);
        for (index, placement) in placements.iter().enumerate() {
            self.begin_stops(index, partition, managed, placement, &ends, step);
        }
        // All starts wait for pending fencing.
        if step.get(self.vars.unclean.at(controller)).is_empty() {
            for index in 0..self.resources.len() {
                self.begin_starts(index, partition, managed, &placements, &ends, step);
            }
        }
        for node in step.get(self.vars.leaving) & partition {
            if !self.holds_anything(node, step) {
                self.leave(node, step);
            }
        }
    }

    /// Marks all copies of a primitive that is active twice as failed, and pins its placement so
    /// that it does not depend on which copy stops first.
    fn resolve_multiple_active(
        &self,
        partition: NodeSet<W>,
        placements: &[Placement<W>],
        step: &mut Step<'_, W>,
    ) {
        for (resource, placement) in self.resources.iter().zip(placements) {
            let (signals, vars) = (&resource.signals, &resource.vars);
            let located = step.get(vars.located) & partition;
            if !resource.is_clone && located.len() > 1 && step.get(vars.goal).is_empty() {
                step.put_private(vars.goal, placement.nodes);
                for node in located {
                    step.insert(signals.failed, node);
                }
            }
        }
    }

    fn holds_anything(&self, node: Node, step: &Step<'_, W>) -> bool {
        self.resources.iter().any(|resource| {
            let vars = &resource.vars;
            [vars.located, vars.starting, vars.stopping]
                .iter()
                .any(|set| step.has(*set, node))
        })
    }

    /// Finds the instances that are misplaced, have failed, or are ordered after such an instance.
    fn plan_teardown(
        &self,
        partition: NodeSet<W>,
        placements: &[Placement<W>],
        step: &Step<'_, W>,
    ) -> Teardown<W> {
        let count = self.resources.len();
        let mut ends = Teardown {
            stop: vec![NodeSet::EMPTY; count],
            demote: vec![NodeSet::EMPTY; count],
        };
        for (index, (resource, placement)) in self.resources.iter().zip(placements).enumerate() {
            let (signals, vars) = (&resource.signals, &resource.vars);
            let located = step.get(vars.located) & partition;
            let wrong = located - placement.nodes;
            ends.stop[index] = wrong | (step.get(signals.failed) & located);
            let promoted = resource.believed_promoted(step) & partition;
            ends.demote[index] = promoted & ((promoted - placement.promoted) | ends.stop[index]);
        }
        self.propagate_teardown(partition, &mut ends, step);
        ends
    }

    /// Adds the resources that are ordered after a stopped or stopping one, up to a fixed point.
    fn propagate_teardown(
        &self,
        partition: NodeSet<W>,
        ends: &mut Teardown<W>,
        step: &Step<'_, W>,
    ) {
        loop {
            let mut changed = false;
            for (ordering, among) in self.scopes(partition) {
                if self.stays_active(ordering.first_role(), among, ends, step) {
                    continue;
                }
                let then = &self.resources[ordering.then];
                let vars = &then.vars;
                let located = step.get(vars.located) & among;
                let promoted = then.believed_promoted(step) & among;
                let (stop, demote) = (ends.stop[ordering.then], ends.demote[ordering.then]);
                ends.demote[ordering.then] |= promoted;
                if !ordering.then_promoted {
                    ends.stop[ordering.then] |= located;
                }
                changed |= stop != ends.stop[ordering.then] || demote != ends.demote[ordering.then];
            }
            if !changed {
                return;
            }
        }
    }

    /// Each ordering with its scope: the partition, or each single node for interleaved clones.
    fn scopes(&self, partition: NodeSet<W>) -> impl Iterator<Item = (OrderingRule, NodeSet<W>)> {
        self.policy.sequences.iter().flat_map(move |ordering| {
            let singles = ordering
                .per_node
                .then(|| partition.iter().map(NodeSet::single));
            let whole = (!ordering.per_node).then_some(partition);
            let among = singles.into_iter().flatten().chain(whole);
            among.map(|among| (*ordering, among))
        })
    }

    /// Whether a resource is active (or promoted) and not about to be stopped (or demoted).
    fn stays_active(
        &self,
        role: Role,
        partition: NodeSet<W>,
        ends: &Teardown<W>,
        step: &Step<'_, W>,
    ) -> bool {
        let index = role.resource;
        let resource = &self.resources[index];
        let (active, ending) = if role.promoted {
            (resource.believed_promoted(step), ends.demote[index])
        } else {
            (step.get(resource.vars.located), ends.stop[index])
        };
        let active = active & partition;
        !active.is_empty() && !active.intersects(ending)
    }

    fn is_busy(&self, index: usize, node: Node, step: &Step<'_, W>) -> bool {
        step.is_armed(self.resources[index].timers.operation.at(node))
    }

    /// Whether a resource that is ordered after `first` is still active.
    fn has_active_dependent(
        &self,
        first: Role,
        node: Node,
        partition: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> bool {
        let follows = |rule: &&OrderingRule| rule.first_role() == first;
        self.policy
            .sequences
            .iter()
            .filter(follows)
            .any(|ordering| {
                let then = &self.resources[ordering.then];
                let vars = &then.vars;
                let active = if ordering.then_promoted {
                    then.believed_promoted(step)
                        | step.get(vars.promoting)
                        | step.get(vars.demoting)
                } else {
                    step.get(vars.located) | step.get(vars.starting) | step.get(vars.stopping)
                };
                active.intersects(among(ordering, node, partition))
            })
    }

    /// Begins the demotions and stops that no later resource holds up.
    fn begin_stops(
        &self,
        index: usize,
        partition: NodeSet<W>,
        managed: NodeSet<W>,
        placement: &Placement<W>,
        ends: &Teardown<W>,
        step: &mut Step<'_, W>,
    ) {
        let resource = &self.resources[index];
        let (signals, vars) = (&resource.signals, &resource.vars);
        for node in (ends.demote[index] - step.get(vars.demoting)) & managed {
            let held = self.has_active_dependent(Role::promoted(index), node, partition, step);
            if !held && !self.is_busy(index, node, step) {
                step.insert_private(vars.demoting, node);
                step.arm(resource.timers.operation.at(node), resource.demote);
            }
        }
        let stays = resource.believed_promoted(step) | step.get(signals.blocked);
        for node in (ends.stop[index] - stays - step.get(vars.stopping)) & managed {
            let held = self.has_active_dependent(Role::started(index), node, partition, step);
            if !held && !self.is_busy(index, node, step) {
                let restarts = placement.nodes.contains(node);
                let home = NodeSet::single(node).when(restarts);
                step.put_private(vars.home, home);
                step.insert_private(vars.stopping, node);
                self.operate(index, node, resource.stop, step);
            }
        }
    }

    fn operate(&self, index: usize, node: Node, operation: Operation, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        step.arm(resource.timers.operation.at(node), operation.takes);
        if operation.may_hang() {
            step.arm(
                resource.timers.limit.at(node),
                Delay::Fixed(operation.timeout),
            );
        }
    }

    /// Whether everything ordered before `then` is active and stays so.
    fn is_runnable(
        &self,
        then: Role,
        node: Node,
        partition: NodeSet<W>,
        ends: &Teardown<W>,
        step: &Step<'_, W>,
    ) -> bool {
        let before = |rule: &&OrderingRule| Role::new(rule.then, rule.then_promoted) == then;
        self.policy.sequences.iter().filter(before).all(|ordering| {
            let scope = among(ordering, node, partition);
            self.stays_active(ordering.first_role(), scope, ends, step)
        })
    }

    /// Begins the starts and promotions whose orderings are satisfied.
    fn begin_starts(
        &self,
        index: usize,
        partition: NodeSet<W>,
        managed: NodeSet<W>,
        placements: &[Placement<W>],
        ends: &Teardown<W>,
        step: &mut Step<'_, W>,
    ) {
        let resource = &self.resources[index];
        let (vars, placement) = (&resource.vars, placements[index]);
        let active = (step.get(vars.located) | step.get(vars.starting) | step.get(vars.stopping))
            & partition;
        if resource.is_clone || active.is_empty() {
            for node in (placement.nodes - active) & managed {
                if self.is_runnable(Role::started(index), node, partition, ends, step) {
                    step.insert_private(vars.starting, node);
                    self.operate(index, node, resource.start, step);
                }
            }
        }
        let promoted =
            resource.believed_promoted(step) | step.get(vars.promoting) | step.get(vars.demoting);
        let misplaced = (promoted & partition) - placement.promoted;
        if !misplaced.is_empty() {
            return;
        }
        let ready = (step.get(vars.located) & placement.promoted) - ends.stop[index];
        for node in (ready - promoted) & managed {
            let due = self.is_runnable(Role::promoted(index), node, partition, ends, step);
            if due && !self.is_busy(index, node, step) {
                step.insert_private(vars.promoting, node);
                step.arm(resource.timers.operation.at(node), resource.promote);
            }
        }
    }

    /// Handles a timer of a resource.
    pub(super) fn resource_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        for (index, resource) in self.resources.iter().enumerate() {
            if let Some(node) = resource.timers.operation.node(timer) {
                step.cancel(resource.timers.limit.at(node));
                return self.finish_operation(index, node, false, step);
            }
            if let Some(node) = resource.timers.limit.node(timer) {
                step.cancel(resource.timers.operation.at(node));
                return self.finish_operation(index, node, true, step);
            }
            if let Some(node) = resource.timers.detect.node(timer) {
                return self.detected(index, node, step);
            }
            if let Some(node) = resource.timers.failure_expiry.node(timer) {
                return self.clear_failures(index, NodeSet::single(node), step);
            }
            if let Some(node) = resource
                .life
                .as_ref()
                .and_then(|(timers, _)| timers.node(timer))
            {
                step.mark(Mark::Fault);
                return self.fail(index, node, step);
            }
        }
    }

    fn finish_operation(&self, index: usize, node: Node, timed_out: bool, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let (signals, vars) = (&resource.signals, &resource.vars);
        if step.has(vars.starting, node) {
            step.remove_private(vars.starting, node);
            let able = resource.needs.value(step).contains(node);
            let fails = timed_out || !able || step.chance(resource.start.failure);
            step.insert_private(vars.located, node);
            step.put_private(vars.goal, NodeSet::EMPTY);
            step.put_private(vars.home, NodeSet::EMPTY);
            self.started(index, node, !fails, step);
        } else if step.has(vars.stopping, node) {
            step.remove_private(vars.stopping, node);
            let fails = timed_out || step.chance(resource.stop.failure);
            self.stopped(index, node, !fails, step);
        } else if step.has(vars.promoting, node) {
            step.remove_private(vars.promoting, node);
            if resource.promotable.value(step).contains(node) {
                step.insert(signals.promoted, node);
            } else {
                step.insert(signals.failed, node);
            }
        } else if step.has(vars.demoting, node) {
            step.remove_private(vars.demoting, node);
            step.remove_private(vars.lost_promoted, node);
            step.remove(signals.promoted, node);
        }
    }

    fn started(&self, index: usize, node: Node, succeeded: bool, step: &mut Step<'_, W>) {
        let (signals, vars) = (&self.resources[index].signals, &self.resources[index].vars);
        if succeeded {
            step.insert(vars.running, node);
            return self.arm_failure(index, node, step);
        }
        step.insert(signals.failed, node);
        if self.settings.fatal_start && self.resources[index].threshold != Some(0) {
            self.ban(index, node, step);
        } else {
            self.count_failure(index, node, step);
        }
    }

    fn stopped(&self, index: usize, node: Node, succeeded: bool, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let signals = &resource.signals;
        if succeeded {
            if step.has(signals.failed, node) && !step.has(signals.banned, node) {
                // It is restarted where it was, as systemd would do: no failover.
                step.mark(Mark::Return);
            }
            self.mark_inactive(index, node, step);
        } else if self.settings.stonith {
            self.mark_unclean(node, step);
        } else {
            step.insert(signals.blocked, node);
        }
    }

    /// Makes a node's partition fence it.
    fn mark_unclean(&self, node: Node, step: &mut Step<'_, W>) {
        for other in self.partition(node, step) {
            step.insert_private(self.vars.unclean.at(other), node);
        }
    }

    /// Records that a resource is not active on a node.
    pub(super) fn mark_inactive(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let (signals, vars) = (&resource.signals, &resource.vars);
        for set in [
            vars.running,
            signals.promoted,
            signals.failed,
            signals.blocked,
        ] {
            step.remove(set, node);
        }
        step.remove_private(vars.located, node);
        step.remove_private(vars.lost_promoted, node);
        step.remove_private(vars.hung, node);
        step.cancel(resource.timers.detect.at(node));
        resource.cancel_failure(node, step);
    }

    /// Schedules the next random failure of a working instance.
    pub(super) fn arm_failure(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        if let Some((timers, life)) = &self.resources[index].life {
            step.arm(timers.at(node), life.next);
        }
    }

    /// Fails an instance. The cluster learns of it at the next monitor.
    pub(super) fn fail(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        step.remove(resource.vars.running, node);
        resource.cancel_failure(node, step);
        self.arm_monitor(index, node, step);
    }

    /// Schedules the detection of a failed instance, if its role has a monitor.
    fn arm_monitor(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let managed = !step.has(self.vars.maintenance, node);
        let watched = managed && !self.ring(node, step).is_empty();
        let promoted = step.has(resource.signals.promoted, node);
        let noticed = resource.detection_delay(promoted, resource.is_hung(node, step));
        if let Some(delay) = noticed
            && watched
            && step.has(resource.vars.located, node)
        {
            step.arm(resource.timers.detect.at(node), delay);
        }
    }

    /// Lets the monitors find crashed and hung software, and writes where it works.
    pub(super) fn follow_software(&self, step: &mut Step<'_, W>) {
        for (index, resource) in self.resources.iter().enumerate() {
            let Some(software) = &resource.software else {
                continue;
            };
            let running = step.get(resource.vars.running);
            let ailing = software.failed(step) & running;
            for node in ailing - step.get(resource.vars.ailing) {
                self.arm_monitor(index, node, step);
            }
            step.put_private(resource.vars.ailing, ailing);
            software.reset_except(running, step);
            step.put(resource.signals.works, running - software.broken(step));
        }
    }

    /// After maintenance the monitors begin again.
    pub(super) fn resume_monitors(&self, index: usize, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let dead = step.get(resource.vars.located) - resource.healthy(step);
        for node in dead & nodes {
            self.arm_monitor(index, node, step);
        }
    }

    /// Freezes or thaws an instance.
    pub(super) fn set_hung(&self, index: usize, node: Node, frozen: bool, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let hung = resource.vars.hung;
        if frozen && step.has(resource.vars.running, node) {
            step.insert_private(hung, node);
            self.fail(index, node, step);
        } else if !frozen && step.has(hung, node) {
            step.remove_private(hung, node);
            step.cancel(resource.timers.detect.at(node));
            step.insert(resource.vars.running, node);
            self.arm_failure(index, node, step);
        }
    }

    fn detected(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let (signals, vars) = (&self.resources[index].signals, &self.resources[index].vars);
        if !step.has(vars.located, node) || self.resources[index].healthy(step).contains(node) {
            return;
        }
        match self.resources[index].on_fail {
            OnFail::Ignore => return,
            OnFail::Block => step.insert(signals.blocked, node),
            OnFail::Standby => {
                // It follows from the failure, so that it ends with a cleanup.
                for other in 0..self.resources.len() {
                    self.ban(other, node, step);
                }
            }
            OnFail::Fence if self.settings.stonith => self.mark_unclean(node, step),
            OnFail::Stop => {
                step.insert(signals.failed, node);
                step.put(signals.banned, self.members);
            }
            OnFail::Restart | OnFail::Fence => {
                step.insert(signals.failed, node);
                self.count_failure(index, node, step);
            }
        }
        self.run_scheduler(node, self.settings.failure, step);
    }

    /// Counts failures only where their number matters: states should not differ otherwise.
    fn count_failure(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let Some(threshold) = resource.threshold.filter(|threshold| *threshold > 0) else {
            return;
        };
        let fails = (step.count(resource.vars.fails.at(node)) + 1).min(threshold);
        step.set_count(resource.vars.fails.at(node), fails);
        if fails == threshold {
            self.ban(index, node, step);
        } else {
            resource.arm_failure_expiry(node, step);
        }
    }

    fn ban(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        step.insert(resource.signals.banned, node);
        resource.arm_failure_expiry(node, step);
    }

    fn clear_failures(&self, index: usize, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        step.remove_all(resource.signals.banned, nodes);
        for node in nodes {
            step.set_count(resource.vars.fails.at(node), 0);
            step.cancel(resource.timers.failure_expiry.at(node));
        }
    }

    /// crm_resource --cleanup: failures are forgotten and everything is looked at again.
    pub(super) fn clean_up(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for index in 0..self.resources.len() {
            self.clear_failures(index, nodes & self.members, step);
            for node in nodes & step.get(self.resources[index].signals.blocked) {
                step.remove(self.resources[index].signals.blocked, node);
            }
        }
        for controller in self.controllers(step) {
            self.run_scheduler(controller, self.settings.failure, step);
        }
    }

    /// What a controller learns of a node that joins.
    pub(super) fn probe(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.resources[index].vars;
        if step.has(vars.running, node) {
            step.insert_private(vars.located, node);
        } else {
            self.mark_inactive(index, node, step);
        }
        self.clear_failures(index, NodeSet::single(node), step);
    }

    /// A node has gone down; its peers do not know yet, so `located` stays.
    pub(super) fn ends_with_node(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        step.remove(resource.vars.running, node);
        if step.has(resource.signals.promoted, node) {
            step.insert_private(resource.vars.lost_promoted, node);
        }
        step.remove(resource.signals.promoted, node);
        resource.cancel_failure(node, step);
        self.cancel_operations(index, node, step);
    }

    /// Cancels an instance's operations and monitor. An interrupted start counts as active.
    pub(super) fn cancel_operations(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let resource = &self.resources[index];
        let vars = &resource.vars;
        if step.has(vars.starting, node) {
            step.insert_private(vars.located, node);
        }
        for set in [vars.starting, vars.stopping, vars.promoting, vars.demoting] {
            step.remove_private(set, node);
        }
        for timers in [
            resource.timers.operation,
            resource.timers.limit,
            resource.timers.detect,
        ] {
            step.cancel(timers.at(node));
        }
    }

    /// Fails the instances whose `needs` no longer hold.
    pub(super) fn follow_needs(&self, step: &mut Step<'_, W>) {
        for (index, resource) in self.resources.iter().enumerate() {
            let needs = resource.needs.value(step);
            for node in step.get(resource.vars.running) - needs {
                self.fail(index, node, step);
            }
        }
    }
}

/// The scope of an ordering for an instance on this node.
fn among<const W: usize>(ordering: &OrderingRule, node: Node, partition: NodeSet<W>) -> NodeSet<W> {
    if ordering.per_node {
        NodeSet::single(node)
    } else {
        partition
    }
}
