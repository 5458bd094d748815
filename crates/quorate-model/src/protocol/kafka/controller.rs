//! What the active controller decides: sessions, the ISR and the leader.

use super::Kafka;
use crate::automaton::{Delay, Nanos, NodeSet, Step};
use crate::world::sets::first_listed;
use crate::world::step::StepExt;

/// Sessions that begin together expire in the order of the brokers' ids, which is not known.
/// A millisecond of jitter draws that order, and is negligible beside a session timeout.
const SPREAD: Nanos = Nanos(1_000_000);

impl<const W: usize> Kafka<W> {
    /// Controlled shutdown. It uses the connections of the previous step, since a controller in the same
    /// process stops only after its broker.
    pub(super) fn shut_down(&self, step: &mut Step<'_, W>) {
        let connected = step.get(self.vars.connected);
        let leaving = (connected & self.brokers.stopped(step)).when(self.controlled_shutdown);
        if leaving.is_empty() {
            return;
        }
        // If the whole ISR stops at once, the request that arrives last is drawn at random.
        let isr = step.get(self.signals.isr);
        let last = NodeSet::from_iter(step.choose_node(isr.when(isr.is_subset(leaving))));
        step.insert_all(self.signals.fenced, leaving - isr);
        for node in (leaving - last).iter().chain(last) {
            step.insert(self.signals.fenced, node);
            self.elect(step);
        }
        self.inform(connected - leaving, step);
    }

    /// Registration, heartbeats and what the controller makes of them.
    pub(super) fn follow_sessions(&self, step: &mut Step<'_, W>) {
        let (vars, signals, controller) = (&self.vars, &self.signals, self.controller.value(step));
        let (ended, fenced) = (self.brokers.ended(step), step.get(signals.fenced));
        let reaching = self.brokers.reaching(controller, step);
        let unregistered = step.get(vars.unregistered) | ended;
        let joining = self.registration.admit(
            unregistered & self.brokers.live(step),
            unregistered & reaching & fenced,
            NodeSet::EMPTY,
            step,
        );
        step.put(vars.unregistered, unregistered - joining);
        if self.keeps_eligible {
            let crashed = step.get(vars.crashed) | (ended - self.brokers.stopped(step));
            step.remove_all(signals.eligible, crashed & joining);
            step.put(vars.crashed, crashed - joining);
        }
        let connected = reaching - (unregistered - joining);
        step.put(vars.connected, connected);

        let mut session = Delay::after(self.session.since(self.heartbeat), self.heartbeat);
        // A new controller gives every broker a whole session.
        if controller != step.get(vars.controller) {
            step.put(vars.controller, controller);
            vars.session.keep(NodeSet::EMPTY, session, step);
            session = Delay::after(self.session, SPREAD);
        }
        let missing = (self.brokers.members - fenced - connected).when(!controller.is_empty());
        vars.session.keep(missing, session, step);
        vars.heartbeat
            .keep(fenced & connected, Delay::phase(self.heartbeat), step);
        if !controller.is_empty() {
            self.elect(step);
        }
        self.check_balance(!controller.is_empty(), step);
    }

    /// The first of these replicas that is not fenced.
    fn first_fit(&self, among: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let fit = among - step.get(self.signals.fenced);
        first_listed(&self.order, fit, 1)
    }

    /// The replicas that may lead without an unclean election.
    pub(super) fn candidates(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let ranks = [
            self.signals.isr,
            self.signals.eligible,
            self.vars.last_leader,
        ];
        let mut sets = ranks.into_iter().map(|set| step.get(set));
        sets.find(|set| !set.is_empty()).unwrap_or(NodeSet::EMPTY)
    }

    /// Removes fenced brokers from the ISR, and replaces a leader among them.
    fn elect(&self, step: &mut Step<'_, W>) {
        let signals = &self.signals;
        let (old, isr) = (
            step.get(signals.leader),
            step.get(signals.isr) - step.get(signals.fenced),
        );
        if !isr.is_empty() || self.keeps_eligible {
            self.alter_isr(isr, step);
        }
        if old.intersects(isr) {
            return;
        }
        let new = self.first_fit(self.candidates(step), step);
        self.appoint(new, step);
        if new.is_empty() && self.unclean {
            self.elect_unclean(self.brokers.members, step);
        } else if isr.is_empty() && !new.is_empty() {
            self.alter_isr(new, step);
        }
    }

    pub(super) fn elect_unclean(&self, among: NodeSet<W>, step: &mut Step<'_, W>) {
        let new = self.first_fit(among, step);
        if !new.is_empty() {
            if !new.is_subset(step.get(self.vars.caught_up)) {
                step.put(self.vars.caught_up, NodeSet::EMPTY);
            }
            step.put(self.signals.isr, new);
            step.put(self.signals.eligible, NodeSet::EMPTY);
            self.appoint(new, step);
        }
    }

    /// The preferred leader, if it may lead.
    fn preferred(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (NodeSet::single(self.order[0]) & step.get(self.signals.isr))
            - step.get(self.signals.fenced)
    }

    pub(super) fn elect_preferred(&self, step: &mut Step<'_, W>) {
        let preferred = self.preferred(step);
        if !preferred.is_empty() {
            self.appoint(preferred, step);
        }
    }

    /// The first check comes one interval after the leadership has moved. Later ones are skipped until
    /// one can succeed.
    fn check_balance(&self, has_controller: bool, step: &mut Step<'_, W>) {
        let Some(interval) = self.rebalance else {
            return;
        };
        let displaced = NodeSet::single(self.order[0]) - step.get(self.signals.leader);
        step.retain(self.vars.passed_over, displaced);
        let (due, delay) = if step.get(self.vars.passed_over).is_empty() {
            (displaced, Delay::Fixed(interval))
        } else {
            (self.preferred(step), Delay::phase(interval))
        };
        self.vars
            .rebalance
            .keep(due.when(has_controller), delay, step);
    }

    pub(super) fn alter_isr(&self, isr: NodeSet<W>, step: &mut Step<'_, W>) {
        let signals = &self.signals;
        if self.keeps_eligible {
            let eligible = (step.get(signals.eligible) | step.get(signals.isr)) - isr;
            step.put(signals.eligible, eligible.when(isr.len() < self.min_insync));
        }
        step.put(signals.isr, isr);
    }

    /// Begins a new leader epoch, of which no broker knows yet.
    fn appoint(&self, new: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, old) = (&self.vars, step.get(self.signals.leader));
        if new == old {
            return;
        }
        let informed = step.get(vars.informed);
        for leader in old & informed {
            step.put(vars.same_epoch.at(leader), informed);
        }
        step.put(vars.informed, NodeSet::EMPTY);
        step.put(self.signals.leader, new);
        step.put(
            vars.last_leader,
            old.when(new.is_empty() && self.keeps_eligible),
        );
        vars.lag_time.keep(NodeSet::EMPTY, self.lag_time, step);
    }
}
