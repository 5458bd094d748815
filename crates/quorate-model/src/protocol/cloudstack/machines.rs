//! Virtual machines: where they run, how they are lost, and how they come back.

use super::{Cloudstack, Storage};
use crate::automaton::registry::ManagedVms;
use crate::automaton::{Command, Node, NodeCommand, NodeSet, Step};
use crate::world::step::StepExt;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

impl<const W: usize> Cloudstack<W> {
    /// Machines end with their host, or with its storage.
    pub(super) fn follow_machines(&self, step: &mut Step<'_, W>) {
        let (before, now) = (step.get(self.vars.sound), self.sound(step));
        step.put_private(self.vars.sound, now);
        let up = step.get(self.world.running);
        for host in before - now {
            // Over NFS they only stand still while their host lives.
            if self.settings.storage != Storage::Nfs || !up.contains(host) {
                self.stop_vms(host, step);
            }
        }
        for host in (self.hosts - now) - up {
            self.stop_vms(host, step);
        }
        self.follow_heartbeats(up - now, step);
        for host in now - before {
            let down = step.count(self.vars.plain_down.at(host)) > 0;
            if down && !step.is_armed(self.timers.owner.at(host)) {
                step.arm(self.timers.owner.at(host), self.settings.owner);
            }
            if step.has(self.signals.agents, host) {
                self.schedule(host, step);
            }
        }
    }

    /// Hosts that run without their storage cannot write their heartbeat.
    fn follow_heartbeats(&self, without: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(timeout) = self
            .settings
            .heartbeat
            .filter(|_| self.settings.storage == Storage::Nfs)
        else {
            return;
        };
        for host in self.hosts {
            let timer = self.timers.heartbeat.at(host);
            let machines = self.vms_on(host, step);
            let hangs = without.contains(host) && machines > 0;
            step.arm_while(timer, hangs, timeout);
        }
    }

    /// A host is switched off and on again, by its agent or its BMC.
    pub(super) fn reboot(&self, host: Node, step: &mut Step<'_, W>) {
        let nodes = NodeSet::single(host);
        step.act_by_itself();
        step.order(Command::Nodes(NodeCommand::SwitchOff, nodes));
        step.order(Command::Nodes(NodeCommand::Release, nodes));
    }

    /// Marks all VMs of a host as down.
    fn stop_vms(&self, host: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for (running, down) in [(vars.ha, vars.ha_down), (vars.plain, vars.plain_down)] {
            let ended = step.count(running.at(host));
            if ended > 0 {
                step.set_count(running.at(host), 0);
                step.set_count(down.at(host), step.count(down.at(host)) + ended);
            }
        }
        step.cancel(self.timers.owner.at(host));
    }

    /// Releases the VMs of a host that management has declared down, for a restart elsewhere.
    pub(super) fn release_vms(&self, host: Node, step: &mut Step<'_, W>) {
        self.stop_vms(host, step);
        self.schedule(host, step);
        if let Some(vms) = self.vms.filter(|_| self.settings.storage != Storage::Local) {
            step.insert(vms.released, host);
        }
    }

    /// Withdraws the decisions about nodes that are VMs once they have been carried out.
    pub(super) fn update_vms(&self, step: &mut Step<'_, W>) {
        let Some(vms) = self.vms else { return };
        let is_managed = self.is_managed(step);
        step.retain(vms.released, step.get(vms.occupied));
        step.retain(vms.starting, step.get(vms.waiting));
        let eligible = self.targets(step).when(is_managed) - step.get(vms.released);
        step.put(vms.eligible, eligible);
        let is_due = is_managed && step.get(vms.waiting) != step.get(vms.starting);
        step.arm_while(self.timers.restart_vms, is_due, self.settings.restart);
    }

    /// Queues the HA-enabled VMs of a host for the HA workers.
    pub(super) fn schedule(&self, host: Node, step: &mut Step<'_, W>) {
        if self.settings.storage == Storage::Local {
            // Only their own host can run them.
            if self.sound(step).contains(host) {
                let down = step.count(self.vars.ha_down.at(host));
                step.set_count(self.vars.ha_down.at(host), 0);
                step.set_count(
                    self.vars.plain_down.at(host),
                    step.count(self.vars.plain_down.at(host)) + down,
                );
                step.arm(self.timers.owner.at(host), self.settings.owner);
            }
            return;
        }
        // An agent that reconnects reports only the VMs that have ended.
        let has_ended =
            |vms: &ManagedVms| !self.sound(step).contains(host) && step.has(vms.occupied, host);
        if let Some(vms) = self.vms.filter(has_ended) {
            step.insert(vms.released, host);
        }
        let down = step.count(self.vars.ha_down.at(host));
        if down > 0 {
            step.set_count(self.vars.ha_down.at(host), 0);
            step.set_count(self.vars.queue, step.count(self.vars.queue) + down);
            step.set_count(self.vars.tries, 0);
        }
    }

    pub(super) fn follow_queue(&self, step: &mut Step<'_, W>) {
        let waits = step.count(self.vars.queue) > 0;
        if !waits || !self.is_managed(step) || step.is_armed(self.timers.restart) {
            return;
        }
        if step.count(self.vars.tries) < self.settings.tries {
            step.arm(self.timers.restart, self.settings.restart);
        } else if self.free_capacity(step) > 0 {
            // The workers have given up, so the owners start the VMs.
            step.arm(self.timers.restart, self.settings.owner);
        }
    }

    /// Hosts on which VMs can be restarted now.
    pub(super) fn targets(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.sound(step) & self.reachable(step) & self.settings.targets
    }

    /// How many more VMs these hosts can run.
    pub(super) fn free_capacity(&self, step: &Step<'_, W>) -> u64 {
        let free = |host| {
            let runs = self.vms_on(host, step);
            self.settings.capacity.saturating_sub(runs)
        };
        self.targets(step).iter().map(free).sum()
    }

    /// The workers have started what they could, on the least loaded hosts.
    pub(super) fn restart(&self, step: &mut Step<'_, W>) {
        if !self.is_managed(step) {
            return;
        }
        let targets = self.targets(step);
        let mut left = step.count(self.vars.queue);
        let load = |host: Node| self.vms_on(host, step);
        let mut by_load: BinaryHeap<_> = targets
            .iter()
            .map(|host| Reverse((load(host), host)))
            .collect();
        while left > 0
            && let Some(Reverse((load, host))) = by_load.pop()
            && load < self.settings.capacity
        {
            by_load.push(Reverse((load + 1, host)));
            step.set_count(self.vars.ha.at(host), step.count(self.vars.ha.at(host)) + 1);
            left -= 1;
        }
        step.set_count(self.vars.queue, left);
        let tries = match left {
            0 => 0,
            _ => (step.count(self.vars.tries) + 1).min(self.settings.tries),
        };
        step.set_count(self.vars.tries, tries);
        if left > 0 && tries < self.settings.tries {
            step.arm(self.timers.restart, self.settings.retry);
        }
    }

    /// The owner of machines without HA has noticed that their host is back.
    pub(super) fn owner_starts(&self, host: Node, step: &mut Step<'_, W>) {
        if self.sound(step).contains(host) {
            let down = step.count(self.vars.plain_down.at(host));
            step.set_count(self.vars.plain_down.at(host), 0);
            step.set_count(
                self.vars.plain.at(host),
                step.count(self.vars.plain.at(host)) + down,
            );
        }
    }
}
