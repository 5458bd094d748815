//! How a slurmctld gains and loses control.

use super::Slurm;
use crate::automaton::{Delay, KillTarget, Nanos, Node, NodeSet, ProcessCommand, Step};
use crate::world::step::StepExt;

/// The daemon reads its configuration.
const LOADING: u64 = 1;
/// It asks the others for control and waits for their answers.
const ASKING: u64 = 2;
/// It reads the state and opens its port.
const READING: u64 = 3;

impl<const W: usize> Slurm<W> {
    /// Handles the daemons that have ended, started or thawed since the last reaction.
    pub(super) fn follow_daemons(&self, step: &mut Step<'_, W>) {
        let daemons = self.daemons(step);
        let serving_or_frozen = step.get(self.process.works) | step.get(self.process.frozen);
        let ended = daemons - step.get(self.process.present);
        let stopping_or_restarting = (daemons & step.get(self.world.running)) - serving_or_frozen;
        for node in ended | stopping_or_restarting {
            self.forget(node, step);
        }
        let live = self.live(step);
        for node in live - self.daemons(step) {
            self.load(node, step);
        }
        for node in live & step.get(self.vars.overdue) {
            step.remove(self.vars.overdue, node);
            step.arm(self.timers.control.at(node), Delay::Fixed(Nanos::ZERO));
        }
    }

    /// Begins the startup of a new process.
    fn load(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert(self.signals.taking_over, node);
        step.set_count(self.vars.stage.at(node), LOADING);
        step.arm(self.timers.control.at(node), self.settings.start);
    }

    /// Restarts the daemons that hang, or are active beside an earlier controller.
    pub(super) fn restart(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let acting = step.get(self.vars.acting);
        let first = self.order.iter().find(|node| acting.contains(**node));
        let extra = first.map_or(acting, |node| acting.without(*node));
        let chosen = nodes & (step.get(self.signals.hung) | extra) & step.get(self.world.up);
        if chosen.is_empty() {
            return;
        }
        let kill = ProcessCommand::Kill(KillTarget::All);
        for order in [kill, ProcessCommand::Start] {
            step.order_process(order, &self.process_name, chosen);
        }
        // A restart within one instant would be invisible to `follow_daemons`.
        for node in chosen {
            self.forget(node, step);
            self.load(node, step);
        }
    }

    /// Whether a daemon's port is open for other controllers, or it has just asked them for
    /// control.
    pub(super) fn answers_pings(&self, node: Node, step: &Step<'_, W>) -> bool {
        step.has(self.vars.acting, node)
            || step.has(self.vars.waits, node)
            || step.count(self.vars.stage.at(node)) > LOADING
    }

    /// Clears the state of a process that has ended.
    fn forget(&self, node: Node, step: &mut Step<'_, W>) {
        let (vars, signals, timers) = (&self.vars, &self.signals, &self.timers);
        for id in [
            vars.acting,
            vars.overdue,
            signals.taking_over,
            signals.hung,
            signals.forgetful,
        ] {
            step.remove(id, node);
        }
        self.stop_waiting(node, step);
        for counters in [self.vars.gave_back, self.vars.stage] {
            step.set_count(counters.at(node), 0);
        }
        step.cancel(timers.control.at(node));
        step.cancel(timers.purge.at(node));
    }

    /// Advances a startup or takeover by one stage.
    pub(super) fn advance(&self, node: Node, step: &mut Step<'_, W>) {
        if !step.has(self.process.works, node) {
            step.insert(self.vars.overdue, node);
            return;
        }
        match step.count(self.vars.stage.at(node)) {
            LOADING => self.loaded(node, step),
            ASKING => self.answered_for_control(node, step),
            _ => self.become_active(node, step),
        }
    }

    fn loaded(&self, node: Node, step: &mut Step<'_, W>) {
        if !self.state.value(step).contains(node) {
            self.fatal(node, step);
        } else if self.rank(node) == 0 {
            self.ask_for_control(node, step);
        } else {
            self.stand_by(node, true, step);
        }
    }

    /// slurmctld ends itself; systemd sees a failure.
    fn fatal(&self, node: Node, step: &mut Step<'_, W>) {
        self.forget(node, step);
        step.order_process(
            ProcessCommand::Kill(KillTarget::All),
            &self.process_name,
            NodeSet::single(node),
        );
    }

    fn stand_by(&self, node: Node, fresh: bool, step: &mut Step<'_, W>) {
        step.remove(self.signals.taking_over, node);
        step.insert(self.vars.waits, node);
        step.assign(self.vars.fresh, node, fresh);
        step.set_count(self.vars.stage.at(node), 0);
    }

    pub(super) fn take_over(&self, node: Node, step: &mut Step<'_, W>) {
        self.stop_waiting(node, step);
        step.insert(self.signals.taking_over, node);
        self.ask_for_control(node, step);
    }

    /// Every other backup is asked to give control back, in parallel.
    fn ask_for_control(&self, node: Node, step: &mut Step<'_, W>) {
        let reached = self.reached(node, step);
        let others = self.members.without(node).without(self.order[0]);
        let acting = step.get(self.vars.acting) & step.get(self.process.works);
        let mut hangs = false;
        for other in others & acting & reached {
            hangs |= self.give_back(other, step);
        }
        step.set_count(self.vars.stage.at(node), ASKING);
        let mute = others & reached & step.get(self.process.frozen);
        let delay = if hangs {
            self.settings.hung_backup_wait
        } else if !mute.is_empty() {
            Delay::Fixed(self.settings.control_timeout)
        } else if !(others - reached).is_empty() {
            Delay::Fixed(self.settings.tcp_timeout)
        } else {
            return self.answered_for_control(node, step);
        };
        step.arm(self.timers.control.at(node), delay);
    }

    fn answered_for_control(&self, node: Node, step: &mut Step<'_, W>) {
        step.set_count(self.vars.stage.at(node), READING);
        let delay = if self.rank(node) == 0 {
            self.settings.control
        } else {
            self.settings.takeover
        };
        step.arm(self.timers.control.at(node), delay);
    }

    /// Makes an active backup yield control. Returns whether it hangs in doing so.
    fn give_back(&self, node: Node, step: &mut Step<'_, W>) -> bool {
        step.remove(self.vars.acting, node);
        step.remove(self.signals.forgetful, node);
        step.cancel(self.timers.purge.at(node));
        let chances = &self.settings.hang;
        let last = chances.len().saturating_sub(1) as u64;
        let before = step.count(self.vars.gave_back.at(node));
        step.set_count(self.vars.gave_back.at(node), (before + 1).min(last));
        let hangs = chances
            .get(before as usize)
            .is_some_and(|chance| step.chance(*chance));
        if hangs {
            step.insert(self.signals.hung, node);
        } else {
            self.stand_by(node, false, step);
        }
        hangs
    }

    /// "Running as primary controller".
    fn become_active(&self, node: Node, step: &mut Step<'_, W>) {
        if !self.state.value(step).contains(node) {
            let configured = self.accounting.is_given() || self.slurmdbd.is_some();
            if configured && !self.accounted(step).contains(node) {
                return self.fatal(node, step);
            }
            step.insert(self.signals.forgetful, node);
            step.arm(self.timers.purge.at(node), self.settings.purge);
        }
        step.remove(self.signals.taking_over, node);
        step.set_count(self.vars.stage.at(node), 0);
        step.insert(self.vars.acting, node);
    }
}
