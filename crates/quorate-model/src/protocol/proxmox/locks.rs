//! The locks of the master and the LRMs, and the watchdog that is updated with them.

use super::Proxmox;
use crate::automaton::{Command, Delay, Nanos, NodeCommand, NodeSet, Step, Timer};
use crate::world::step::StepExt;

impl<const W: usize> Proxmox<W> {
    /// Takes in nodes that went down, and daemons that were stopped or crashed.
    pub(super) fn follow_daemons(&self, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let up = step.get(self.world.up) & self.members;
        let off = step.get(vars.resetting) - up;
        if !off.is_empty() {
            step.put_private(vars.resetting, NodeSet::EMPTY);
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Release, off));
        }

        let lrm_stopped = step.get(self.lrm.stopped);
        let restarting = step.get(vars.reporting) & lrm_stopped & up;
        self.freeze(restarting, step);
        self.release(restarting, step);
        step.put_private(vars.reporting, self.writing(self.lrm, step));

        let crm_stopped = step.get(self.crm.stopped);
        let resigning = step.get(vars.elected) & crm_stopped;
        let renewed = resigning.filter(|node| !step.is_armed(vars.manager_lock.at(node)));
        step.remove_all_private(vars.manager_locked, renewed);

        // A client that disconnects without closing the watchdog ends its updates at once.
        let (lrm, crm) = (step.get(self.lrm.present), step.get(self.crm.present));
        let crashed = (step.get(self.signals.active) - lrm - lrm_stopped)
            | (step.get(self.signals.master) - crm - crm_stopped);
        step.put_private(vars.expired, (step.get(vars.expired) | crashed) & up);
        step.retain(self.signals.active, up);
        self.update_masters(crm - crm_stopped, step);
    }

    /// Keeps as masters the elected CRMs that are still `present`.
    fn update_masters(&self, present: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;

        let mut elected = step.get(vars.elected) & present;
        // Of the masters of two partitions that merge, one keeps the lock.
        for node in elected & self.writing(self.crm, step) {
            if elected.contains(node) {
                elected -= self.ring(node, step).without(node);
            }
        }
        step.put_private(vars.elected, elected);
        // A master that hangs cannot close its watchdog.
        let hung = step.get(self.signals.master) - step.get(self.crm.works);
        let quorate = step.get(self.membership.quorate);
        step.put(self.signals.master, elected & (quorate | hung));
    }

    /// These LRMs close their watchdogs and give up their locks.
    pub(super) fn release(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let active = nodes & step.get(self.signals.active);
        step.remove_all_private(self.vars.agent_locked, active);
        step.remove_all(self.signals.active, active);
    }

    /// LRMs that are allowed to take or renew their lock.
    pub(super) fn unfenced(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.writing(self.lrm, step) - (step.get(self.signals.fence) & self.heard(step))
    }

    /// CRMs that can take the manager lock.
    fn candidates(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let elected = step.get(self.vars.elected);
        let crm = self.writing(self.crm, step);
        let free = step.get(self.vars.manager_locked).is_empty();
        crm.when(free)
            .filter(|node| !self.ring(node, step).intersects(elected))
    }

    pub(super) fn update_locks(&self, step: &mut Step<'_, W>) {
        let (vars, times) = (&self.vars, &self.times);
        let heard = self.heard(step);
        let (master, active) = (step.get(self.signals.master), step.get(self.signals.active));
        let crm = master & self.writing(self.crm, step);
        let lrm = active & self.unfenced(step);
        let running = step.get(self.world.running);
        // The age of a lock is kept in memory only.
        let ageing = running.intersects(self.members);
        for (locked, timers, renewed) in [
            (vars.manager_locked, vars.manager_lock, crm & heard),
            (vars.agent_locked, vars.agent_lock, lrm & heard),
        ] {
            step.insert_all_private(locked, renewed);
            let expiring = (step.get(locked) - renewed).when(ageing);
            for node in self.members {
                step.arm_while(
                    timers.at(node),
                    expiring.contains(node),
                    times.rest_of(times.lock),
                );
            }
        }
        let expired = step.get(vars.expired);
        let unfed = ((master - crm) | (active - lrm)) - expired;
        let resets = if self.hardware_watchdog {
            expired | (step.get(self.world.up) - running)
        } else {
            expired & running
        };
        for node in self.members {
            step.arm_while(
                vars.watchdog.at(node),
                unfed.contains(node),
                times.rest_of(times.watchdog),
            );
            step.arm_while(
                vars.reset.at(node),
                resets.contains(node),
                Delay::Fixed(times.reset),
            );
        }
        // The other CRMs try to take the lock once a second.
        let elects = !self.candidates(step).is_empty();
        step.arm_while(vars.election, elects, Delay::Fixed(Nanos::SECOND));
    }

    pub(super) fn lock_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.manager_lock.node(timer) {
            step.remove_private(vars.manager_locked, node);
            if !self.writing(self.crm, step).contains(node) {
                step.remove_private(vars.elected, node);
            }
        } else if let Some(node) = vars.agent_lock.node(timer) {
            step.remove_private(vars.agent_locked, node);
        } else if let Some(node) = vars.watchdog.node(timer) {
            step.insert_private(vars.expired, node);
        } else if let Some(node) = vars.reset.node(timer) {
            step.insert_private(vars.resetting, node);
            step.order_node(NodeCommand::SwitchOff, node);
        } else if let Some(node) = vars.idle.node(timer) {
            self.release(NodeSet::single(node), step);
        } else if timer == vars.election
            && let Some(master) = step.choose_node(self.candidates(step))
        {
            step.insert_private(vars.elected, master);
            // A new master does not know how long a node has been offline.
            for node in self.missed(NodeSet::single(master), step) {
                step.arm(
                    vars.fence_delay.at(node),
                    Delay::Fixed(self.times.fence_delay),
                );
            }
        }
    }
}
