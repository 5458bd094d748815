//! Fencing: a node that may still run resources is fenced before they are recovered elsewhere.
//!
//! One action at a time in each partition, or all at once with `concurrent_fencing` (PM). The
//! device is asked after `pcmk_delay_base` and a random part of whole seconds below
//! `pcmk_delay_max` less that base (PS `rand() % (max - base)`: two equal draws are likely).
//! **A request that has been sent is carried out even if its sender dies meanwhile**: two nodes
//! that fence each other are both off, unless one has lost its power before its own delay is over
//! (M 5 double kills in 10 with a maximum of 5 s and an agent of 2 s). `priority_fencing_delay`
//! lets the side with the more important resources fence first (PM). The power is gone before the
//! device reports it: Corosync notices meanwhile (M 7.3 to 8.5 s after a failed stop).
//!
//! A device that fails is tried `pcmk_reboot_retries` times, then the next one that has the target
//! (a fencing topology), and all of that in each of `stonith_max_attempts` attempts (M: 20 tries
//! of 2.5 s, then silence). Then nothing happens until the scheduler has another reason to
//! act, at the latest after `cluster_recheck_interval` (PM). A device that has its power from its
//! target does not answer when the target has none.
//!
//! Watchdogs: see `watchdog.rs`.

use super::Pacemaker;
use super::device::{Agent, Device};
use super::resource::Resource;
use super::settings::NoQuorum;
use crate::automaton::{
    Command, Counters, Delay, Nanos, Node, NodeCommand, NodeSet, Registry, SetId, Sets, State,
    Step, Timer, Timers,
};
use crate::protocol::{ProtocolContext, Resolver};
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The devices of a cluster and what they are doing.
pub struct Fencing<const W: usize> {
    pub devices: Vec<Device<W>>,
    concurrent: bool,
    /// The interval after which a controller retries the targets that it gave up.
    recheck: Delay,
    /// The extra delay before fencing the node with the highest resource priority.
    priority_delay: Nanos,
    powered: SetId,
    unplugged: SetId,
    vars: FenceVariables,
    timers: FenceTimers,
}

variables! {
    struct FenceVariables {
        /// Per target: the nodes that wait for the fencing result.
        waiting: Sets = "waits_for_shot",
        /// Per controller: the targets that it has failed to fence.
        given_up: Sets,
        /// Per target: the requesting controller, if any, the tries so far, and
        /// the device that succeeded.
        by: Counters,
        tries: Counters,
        device: Counters,
    }
}

variables! {
    struct FenceTimers {
        /// Per target: until the next call of a device, until power-off, and until the report.
        request: Timers = "aim",
        shot: Timers,
        report: Timers,
        /// Per controller: until it retries.
        recheck: Timers,
    }
}

/// A fencing action that has taken effect.
pub(super) struct CarriedOut<const W: usize> {
    pub target: Node,
    /// The partitions that asked for it.
    pub requesters: NodeSet<W>,
    /// False if the requesters only trust the target's watchdog.
    pub by_device: bool,
}

impl<const W: usize> Fencing<W> {
    pub fn read(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (name, params) = (ctx.name, ctx.parameters);
        let devices = params
            .names("stonith")
            .iter()
            .map(|device| Device::read(device, ctx, registry))
            .collect::<Result<Vec<_>>>()?;
        Ok(Fencing {
            devices,
            concurrent: params.flag("concurrent_fencing")?,
            recheck: Delay::Fixed(params.positive_duration("cluster_recheck_interval")?),
            priority_delay: params.duration("priority_fencing_delay")?,
            powered: ctx.signals.powered,
            unplugged: ctx.signals.unplugged,
            vars: FenceVariables::register(name, registry),
            timers: FenceTimers::register(name, registry),
        })
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.devices
            .iter_mut()
            .try_for_each(|device| device.works.link(resolve))
    }

    pub fn signals(&self, reads: &mut Vec<SetId>) {
        for device in &self.devices {
            device.works.signals(reads);
        }
    }

    /// Nodes that are being fenced.
    pub fn targets(&self, members: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let underway = |node: Node| {
            step.is_armed(self.timers.shot.at(node)) || step.is_armed(self.timers.report.at(node))
        };
        members.filter(underway)
    }

    /// The fencing action that takes effect if this timer expires in this state.
    pub(super) fn carried_out(&self, timer: Timer, state: &State<W>) -> Option<CarriedOut<W>> {
        let by_device = self.timers.shot.node(timer);
        let has_no_device = |target: &Node| self.devices_for(*target).next().is_none();
        let target = by_device.or(self.timers.report.node(timer).filter(has_no_device))?;
        Some(CarriedOut {
            target,
            requesters: state.set(self.vars.waiting.at(target)),
            by_device: by_device.is_some(),
        })
    }

    /// Cancels a node's pending requests. Those already sent to a device are carried out.
    pub fn forget(&self, node: Node, members: NodeSet<W>, step: &mut Step<'_, W>) {
        for target in members {
            if step.node(self.vars.by.at(target)) == Some(node) {
                self.cancel_request(target, step);
            }
        }
        self.try_again(node, step);
    }

    fn cancel_request(&self, target: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.request.at(target));
        step.set_node(self.vars.by.at(target), None);
        step.set_count(self.vars.tries.at(target), 0);
    }

    /// A new transition: what was given up is tried again.
    pub fn try_again(&self, controller: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.recheck.at(controller));
        step.put_private(self.vars.given_up.at(controller), NodeSet::EMPTY);
    }

    fn give_up(&self, controller: Node, target: Node, step: &mut Step<'_, W>) {
        step.insert_private(self.vars.given_up.at(controller), target);
        self.cancel_request(target, step);
        let recheck = self.timers.recheck.at(controller);
        step.arm_if_idle(recheck, self.recheck);
    }

    /// The key of the reason why a controller cannot fence a target in this state.
    pub fn obstacle(
        &self,
        controller: Node,
        target: Node,
        step: &Step<'_, W>,
    ) -> Option<&'static str> {
        let mut devices = self.devices_for(target).peekable();
        let Some((_, first)) = devices.peek() else {
            return Some("pacemaker.no_device_for_node");
        };
        let powered = step.get(self.powered) - step.get(self.unplugged);
        let unpowered = first.shared_power && !powered.contains(target);
        if devices.any(|(_, device)| self.answers(device, controller, target, step)) {
            return step
                .has(self.vars.given_up.at(controller), target)
                .then_some("pacemaker.fencing_attempts_used_up");
        }
        Some(if unpowered {
            "pacemaker.fence_device_without_power"
        } else {
            "pacemaker.fence_device_failed"
        })
    }

    /// The devices that can fence a node, with their indices, in the order in which they are tried.
    fn devices_for(&self, target: Node) -> impl Iterator<Item = (usize, &Device<W>)> {
        let has = move |(_, device): &(usize, &Device<W>)| device.targets.contains(target);
        self.devices.iter().enumerate().filter(has)
    }

    /// Whether a device can carry out this controller's request.
    fn answers(
        &self,
        device: &Device<W>,
        controller: Node,
        target: Node,
        step: &Step<'_, W>,
    ) -> bool {
        let works = device.works.value(step);
        match device.agent {
            Agent::Disk => works.contains(controller),
            Agent::Power => {
                let powered = step.get(self.powered) - step.get(self.unplugged);
                works.contains(target) && (!device.shared_power || powered.contains(target))
            }
        }
    }
}

impl<const W: usize> Pacemaker<W> {
    /// Whether the cluster has a fence device or watchdog fencing.
    pub(super) fn can_fence(&self) -> bool {
        !self.fencing.devices.is_empty() || self.watchdog.assumed_down.is_some()
    }

    /// Lets a controller request fencing of the nodes that need it.
    pub(super) fn fence(&self, controller: Node, step: &mut Step<'_, W>) {
        if !self.settings.stonith {
            return;
        }
        let partition = self.partition(controller, step);
        let unclean = step.get(self.vars.unclean.at(controller));
        let given_up = step.get(self.fencing.vars.given_up.at(controller)) & unclean;
        step.put_private(self.fencing.vars.given_up.at(controller), given_up);
        let targets = match self.without_quorum(controller, step) {
            None => unclean,
            Some(NoQuorum::Suicide) => partition,
            // A partition can fence its own members without quorum.
            Some(_) => unclean & partition,
        };
        let targets = targets - given_up;
        let vars = &self.fencing.vars;
        let busy = |target: &Node, step: &Step<'_, W>| {
            step.node(vars.by.at(*target)) == Some(controller)
                || step.has(vars.waiting.at(*target), controller)
        };
        let is_serial = !self.fencing.concurrent;
        if is_serial && self.members.iter().any(|target| busy(&target, step)) {
            return;
        }
        // The controller fences itself last.
        let order = targets.without(controller).iter();
        for target in order.chain((targets & NodeSet::single(controller)).iter()) {
            let taken = step.node(vars.by.at(target)).is_some();
            if !taken && !busy(&target, step) {
                self.schedule_request(controller, target, step);
                if is_serial && step.node(vars.by.at(target)).is_some() {
                    return;
                }
            }
        }
    }

    fn schedule_request(&self, controller: Node, target: Node, step: &mut Step<'_, W>) {
        let fencing = &self.fencing;
        let Some((_, device)) = fencing.devices_for(target).next() else {
            if let Some(wait) = self.watchdog.assumed_down {
                // The target's watchdog is assumed to have reset it by then.
                let partition = self.partition(controller, step).with(controller);
                let waiting = fencing.vars.waiting.at(target);
                step.insert_all_private(waiting, partition);
                step.arm_if_idle(fencing.timers.report.at(target), wait);
                return;
            }
            return fencing.give_up(controller, target, step);
        };
        step.set_node(fencing.vars.by.at(target), Some(controller));
        step.set_count(fencing.vars.tries.at(target), 0);
        let choices = vec![1.0; device.delay_choices];
        let random_seconds = if choices.len() > 1 {
            step.choose(&choices)
        } else {
            0
        };
        let base = device.delay_base + self.priority_delay(controller, target, step);
        let delay = Nanos(base.0 + random_seconds as u64 * Nanos::SECOND.0);
        step.arm(fencing.timers.request.at(target), Delay::Fixed(delay));
    }

    /// Without a majority, the node with the highest resource priority is fenced later than others.
    fn priority_delay(&self, controller: Node, target: Node, step: &Step<'_, W>) -> Nanos {
        let delay = self.fencing.priority_delay;
        let majority = 2 * self.partition(controller, step).len() > self.members.len();
        if delay == Nanos::ZERO || majority {
            return Nanos::ZERO;
        }
        let weight = |node: Node| -> i64 {
            let is_here = |resource: &&Resource<W>| step.has(resource.vars.located, node);
            let priority = |resource: &Resource<W>| {
                let promoted =
                    resource.believed_promoted(step).contains(node) && resource.priority != 0;
                resource.priority + i64::from(promoted)
            };
            self.resources.iter().filter(is_here).map(priority).sum()
        };
        let weights: Vec<i64> = self.members.iter().map(weight).collect();
        let (min, max) = (weights.iter().min(), weights.iter().max());
        if min != max && Some(&weight(target)) == max {
            delay
        } else {
            Nanos::ZERO
        }
    }

    /// Makes one try. Each attempt uses up the tries of every device in turn.
    fn call_device(&self, target: Node, step: &mut Step<'_, W>) {
        let fencing = &self.fencing;
        let Some(controller) = step.node(fencing.vars.by.at(target)) else {
            return;
        };
        let suicide = self.without_quorum(controller, step) == Some(NoQuorum::Suicide);
        if !step.has(self.vars.unclean.at(controller), target) && !suicide {
            return fencing.cancel_request(target, step);
        }
        let tries = step.count(fencing.vars.tries.at(target));
        let tries_per_attempt: u64 = fencing
            .devices_for(target)
            .map(|(_, device)| device.tries)
            .sum();
        let mut tries_to_skip = tries % tries_per_attempt.max(1);
        let next = fencing.devices_for(target).find(|(_, device)| {
            let has_tries_left = tries_to_skip < device.tries;
            tries_to_skip = tries_to_skip.saturating_sub(device.tries);
            has_tries_left
        });
        let Some((index, device)) = next else {
            return fencing.give_up(controller, target, step);
        };
        if fencing.answers(device, controller, target, step) && !step.chance(device.failure) {
            fencing.cancel_request(target, step);
            let waiting = fencing.vars.waiting.at(target);
            let partition = self.partition(controller, step).with(controller);
            step.insert_all_private(waiting, partition);
            let underway = [fencing.timers.shot, fencing.timers.report]
                .map(|timers| step.is_armed(timers.at(target)));
            if underway == [false, false] {
                step.set_count(fencing.vars.device.at(target), index as u64);
                step.arm(fencing.timers.shot.at(target), device.power_off);
            }
            return;
        }
        if tries + 1 < self.settings.attempts * tries_per_attempt {
            step.set_count(fencing.vars.tries.at(target), tries + 1);
            step.arm(fencing.timers.request.at(target), device.retry);
        } else {
            fencing.give_up(controller, target, step);
        }
    }

    /// Handles a fencing timer. Returns false for any other timer.
    pub(super) fn fence_timer(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let fencing = &self.fencing;
        if let Some(target) = fencing.timers.request.node(timer) {
            self.call_device(target, step);
        } else if let Some(target) = fencing.timers.shot.node(timer) {
            self.on_power_off(target, step);
        } else if let Some(target) = fencing.timers.report.node(timer) {
            self.on_report(target, step);
        } else if let Some(controller) = fencing.timers.recheck.node(timer) {
            fencing.try_again(controller, step);
        } else {
            return false;
        }
        true
    }

    fn on_power_off(&self, target: Node, step: &mut Step<'_, W>) {
        self.switch_off(target, step);
        let device = step.count(self.fencing.vars.device.at(target)) as usize;
        if let Some(device) = self.fencing.devices.get(device) {
            step.arm(self.fencing.timers.report.at(target), device.report);
        }
    }

    /// Cuts the power of a node.
    pub(super) fn switch_off(&self, target: Node, step: &mut Step<'_, W>) {
        step.insert(self.signals.off, target);
        step.order_node(NodeCommand::SwitchOff, target);
    }

    fn on_report(&self, target: Node, step: &mut Step<'_, W>) {
        let waiting = step.get(self.fencing.vars.waiting.at(target));
        step.put_private(self.fencing.vars.waiting.at(target), NodeSet::EMPTY);
        // Every fencer of the partition hears of the result, also when the controller that
        // asked for it was the target.
        let mut left = waiting.without(target);
        while let Some(node) = left.first() {
            left = (left - self.partition(node, step)).without(node);
            self.mark_fenced(node, target, step);
        }
        if self.settings.reboot && step.has(self.signals.off, target) {
            step.act_by_itself();
            self.power_on(NodeSet::single(target), step);
        }
    }

    /// Tells the partition of `node` that `target` is down.
    fn mark_fenced(&self, node: Node, target: Node, step: &mut Step<'_, W>) {
        let partition = self.partition(node, step);
        for other in partition {
            step.remove_private(self.vars.unclean.at(other), target);
        }
        if partition.is_empty() {
            return;
        }
        for index in 0..self.resources.len() {
            self.mark_inactive(index, target, step);
        }
        if partition.contains(target) {
            step.insert_private(self.vars.shot, target);
        }
        self.run_scheduler(node, self.settings.fenced, step);
    }

    /// An operator confirms that these nodes are down.
    pub(super) fn confirm(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for controller in self.controllers(step) {
            for target in nodes & step.get(self.vars.unclean.at(controller)) {
                self.mark_fenced(controller, target, step);
            }
        }
    }

    /// Powers fenced nodes on.
    pub(super) fn power_on(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        if nodes.is_empty() {
            return;
        }
        step.remove_all(self.signals.off, nodes);
        step.order(Command::Nodes(NodeCommand::Release, nodes));
    }
}
