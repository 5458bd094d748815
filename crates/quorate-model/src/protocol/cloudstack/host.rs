//! Investigation, recovery and fencing of unresponsive hosts by the management server.

use super::Cloudstack;
use crate::automaton::{Command, Node, NodeCommand, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Cloudstack<W> {
    /// Handles hosts that have become silent or have reconnected.
    pub(super) fn follow_hosts(&self, step: &mut Step<'_, W>) {
        let reachable = self.reachable(step);
        for host in self.hosts - reachable {
            if step.has(self.signals.agents, host) {
                step.remove(self.signals.agents, host);
                let first = if self.settings.host_ha {
                    self.settings.health
                } else {
                    self.settings.ping
                };
                if !self.is_reset_or_fenced(host, step) && !step.has(self.vars.shut, host) {
                    step.arm(self.timers.host.at(host), first);
                }
            }
        }
        for host in reachable - step.get(self.signals.agents) {
            step.insert(self.signals.agents, host);
            self.on_reconnect(host, step);
        }
        self.resume(step);
        for host in step.get(self.signals.fencing) & self.responsive_bmcs(step) {
            if !step.is_armed(self.timers.host.at(host)) && self.is_managed(step) {
                step.arm(self.timers.host.at(host), self.settings.fence);
            }
        }
    }

    /// Whether another host can read the storage heartbeat of a silent one.
    fn has_neighbour(&self, step: &Step<'_, W>) -> bool {
        !self.reachable(step).is_empty()
    }

    /// Continues with hosts whose checks could not change anything for a while.
    fn resume(&self, step: &mut Step<'_, W>) {
        let (vars, settings) = (&self.vars, &self.settings);
        if !self.is_managed(step) {
            return;
        }
        let waiting = [
            (vars.unmanaged, self.hosts, settings.poll),
            (
                vars.ineligible,
                self.hosts.when(self.has_neighbour(step)),
                settings.health,
            ),
            (
                vars.degraded,
                self.hosts - self.sound(step),
                settings.recheck,
            ),
        ];
        for (set, able, delay) in waiting {
            for host in step.get(set) & able {
                step.remove_private(set, host);
                step.arm(self.timers.host.at(host), delay);
            }
        }
    }

    /// Whether the host has been reset or fencing has begun; a reconnect cancels neither.
    fn is_reset_or_fenced(&self, host: Node, step: &Step<'_, W>) -> bool {
        [
            self.signals.fencing,
            self.signals.fenced,
            self.signals.recovered,
        ]
        .iter()
        .any(|set| step.has(*set, host))
    }

    fn on_reconnect(&self, host: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.alert, host);
        step.remove_private(self.vars.shut, host);
        if self.is_reset_or_fenced(host, step) {
            // Its agent reports that the machines are gone.
            return self.schedule(host, step);
        }
        step.remove_private(self.vars.tried, host);
        step.cancel(self.timers.host.at(host));
        step.remove(self.signals.suspect, host);
        for set in [
            self.vars.resetting,
            self.vars.investigating,
            self.vars.unmanaged,
            self.vars.ineligible,
            self.vars.degraded,
        ] {
            step.remove_private(set, host);
        }
        // Its agent reports that the machines are gone.
        self.schedule(host, step);
    }

    /// Advances the HA state machine of a host, which pauses without a management server.
    pub(super) fn advance(&self, host: Node, step: &mut Step<'_, W>) {
        if !self.is_managed(step) {
            // `follow_hosts` resumes fencing.
            if !step.has(self.signals.fencing, host) {
                step.insert_private(self.vars.unmanaged, host);
            }
            return;
        }
        if step.has(self.signals.fencing, host) {
            self.fence(host, step);
        } else if step.has(self.signals.recovered, host) {
            self.recovery_is_over(host, step);
        } else if self.settings.host_ha {
            self.check(host, step);
        } else {
            self.investigate(host, step);
        }
    }

    /// After the ping timeout, asks the neighbours whether they see the host's storage heartbeat.
    fn investigate(&self, host: Node, step: &mut Step<'_, W>) {
        if !step.has(self.vars.investigating, host) {
            step.insert_private(self.vars.investigating, host);
            return step.arm(self.timers.host.at(host), self.settings.investigation);
        }
        if self.sound(step).contains(host) || !self.has_neighbour(step) {
            step.insert(self.signals.alert, host);
        } else {
            self.schedule(host, step);
        }
    }

    /// Health check, ten activity checks, reset: one after the other.
    fn check(&self, host: Node, step: &mut Step<'_, W>) {
        let timer = self.timers.host.at(host);
        if !self.has_neighbour(step) && !step.has(self.vars.resetting, host) {
            // Ineligible: the checks start over once another host is up (CS ActivityCheckTask).
            step.remove(self.signals.suspect, host);
            step.insert_private(self.vars.ineligible, host);
        } else if !step.has(self.signals.suspect, host) {
            step.insert(self.signals.suspect, host);
            step.arm(timer, self.settings.checks);
        } else if step.has(self.vars.resetting, host) {
            step.remove_private(self.vars.resetting, host);
            self.reset(host, step);
        } else if self.sound(step).contains(host) {
            step.insert_private(self.vars.degraded, host);
        } else if step.has(self.vars.tried, host) {
            // One recovery is all that is tried (recover.failure.threshold 1).
            step.remove_private(self.vars.tried, host);
            step.remove(self.signals.suspect, host);
            step.insert(self.signals.fencing, host);
        } else {
            step.insert_private(self.vars.resetting, host);
            step.arm(timer, self.settings.reset);
        }
    }

    /// The BMC has been asked to reset a host that shows no life.
    fn reset(&self, host: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.suspect, host);
        if !self.responsive_bmcs(step).contains(host) {
            step.insert(self.signals.fencing, host);
            return;
        }
        step.insert(self.signals.recovered, host);
        self.reboot(host, step);
        step.arm(self.timers.host.at(host), self.settings.wait);
    }

    fn recovery_is_over(&self, host: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.recovered, host);
        if !self.reachable(step).contains(host) {
            step.insert_private(self.vars.tried, host);
            step.arm(self.timers.host.at(host), self.settings.health);
        }
    }

    fn fence(&self, host: Node, step: &mut Step<'_, W>) {
        if !self.responsive_bmcs(step).contains(host) {
            return;
        }
        step.remove(self.signals.fencing, host);
        step.insert(self.signals.fenced, host);
        step.order_node(NodeCommand::SwitchOff, host);
        self.release_vms(host, step);
    }

    /// An operator powers on hosts that were fenced, and enables their HA again.
    pub(super) fn power_on(&self, hosts: NodeSet<W>, step: &mut Step<'_, W>) {
        if !hosts.is_empty() {
            step.remove_all(self.signals.fenced, hosts);
            step.order(Command::Nodes(NodeCommand::Release, hosts));
        }
    }
}
