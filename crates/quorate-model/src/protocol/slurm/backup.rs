//! A backup that stands by: its pings, and the heartbeat that it reads.

use super::Slurm;
use super::settings::FIRST_PING;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};

/// A backup tries three times to open the heartbeat file, 0.1 s apart (SS get_last_heartbeat).
const UNREADABLE: Nanos = Nanos(Nanos::SECOND.0 / 5);

impl<const W: usize> Slurm<W> {
    /// Nodes that write heartbeats: active controllers, and those that hung while yielding control.
    fn writers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let processes = step.get(self.vars.acting) | step.get(self.signals.hung);
        processes & step.get(self.process.works) & self.state.value(step)
    }

    /// Whether any earlier controller answers the pings of this backup.
    fn is_answered(&self, node: Node, step: &Step<'_, W>) -> bool {
        let earlier = self.before[self.rank(node)];
        let candidates = earlier & self.live(step) & self.reached(node, step);
        candidates.iter().any(|host| self.answers_pings(host, step))
    }

    /// The heartbeat of an earlier controller is being written.
    fn heartbeat_moves(&self, node: Node, step: &Step<'_, W>) -> bool {
        self.before[self.rank(node)].intersects(self.writers(step))
    }

    /// Whether the heartbeat that this backup reads forbids a takeover.
    fn heartbeat_forbids(&self, node: Node, step: &Step<'_, W>) -> bool {
        if !self.state.value(step).contains(node) {
            return self.settings.refuse_unreadable;
        }
        if self.heartbeat_moves(node, step) {
            return true;
        }
        // A later rank's heartbeat is not trusted. One that has stopped counts until it is stale.
        self.writers(step).is_empty() && !step.has(self.vars.stale, node)
    }

    /// Whether waiting alone cannot lift the ban on a takeover.
    fn forbidden_for_good(&self, node: Node, step: &Step<'_, W>) -> bool {
        if self.state.value(step).contains(node) {
            self.heartbeat_moves(node, step)
        } else {
            self.settings.refuse_unreadable
        }
    }

    pub(super) fn stop_waiting(&self, node: Node, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for id in [
            vars.waits,
            vars.fresh,
            vars.resigned,
            vars.stale,
            vars.nearly_stale,
            vars.late,
        ] {
            step.remove(id, node);
        }
        self.stop_pings(node, step);
        step.cancel(self.timers.heartbeat.at(node));
    }

    fn stop_pings(&self, node: Node, step: &mut Step<'_, W>) {
        step.cancel(self.timers.ping.at(node));
        step.cancel(self.timers.verdict.at(node));
        self.forget_pings(node, step);
    }

    /// Zeroes the unused counters, so that equivalent states compare equal.
    fn forget_pings(&self, node: Node, step: &mut Step<'_, W>) {
        step.set_count(self.vars.silent.at(node), 0);
        step.set_count(self.vars.ping_cost.at(node), 0);
    }

    /// Simulates a backup's pings, but only while they go unanswered.
    pub(super) fn watch(&self, node: Node, step: &mut Step<'_, W>) {
        self.follow_heartbeat(node, step);
        let vars = &self.vars;
        if !step.has(self.process.works, node) {
            return self.stop_pings(node, step);
        }
        if self.is_answered(node, step) {
            self.stop_pings(node, step);
            for id in [vars.fresh, vars.resigned] {
                step.remove(id, node);
            }
            let missing = self.before[self.rank(node)] - self.reached(node, step);
            return step.assign(vars.late, node, !missing.is_empty());
        }
        let (ping, verdict) = (self.timers.ping.at(node), self.timers.verdict.at(node));
        if step.is_armed(ping) || step.is_armed(verdict) {
            return;
        }
        if step.has(vars.resigned, node) {
            if self.forbidden_for_good(node, step) {
                return;
            }
            step.remove(vars.resigned, node);
            self.ping_in(node, Delay::phase(self.settings.ping), step);
            // The timeout passed long ago; any time well beyond it will do.
            step.set_count(self.vars.silent.at(node), self.settings.timeout.times(2).0);
        } else if step.has(vars.fresh, node) {
            step.remove(vars.fresh, node);
            self.ping_in(node, Delay::Fixed(FIRST_PING), step);
            step.set_count(self.vars.silent.at(node), FIRST_PING.0);
        } else {
            self.ping_in(node, Delay::phase(self.settings.ping), step);
            // The last round waited for a host that was off, and its answers count from its end.
            let late = if step.has(vars.late, node) {
                self.settings.tcp_timeout
            } else {
                Nanos::ZERO
            };
            step.set_count(self.vars.silent.at(node), (self.settings.ping - late).0);
        }
    }

    fn ping_in(&self, node: Node, delay: Delay, step: &mut Step<'_, W>) {
        step.arm(self.timers.ping.at(node), delay);
    }

    /// The heartbeat grows old once nobody writes it.
    fn follow_heartbeat(&self, node: Node, step: &mut Step<'_, W>) {
        let timer = self.timers.heartbeat.at(node);
        if self.heartbeat_moves(node, step) {
            step.cancel(timer);
            for id in [self.vars.stale, self.vars.nearly_stale] {
                step.remove(id, node);
            }
        } else if !step.has(self.vars.stale, node) && !step.is_armed(timer) {
            let (timeout, beat) = (self.settings.timeout, self.settings.beat);
            let delay = Delay::between(timeout - beat, timeout);
            step.arm(timer, delay);
        }
    }

    /// Times are compared in whole seconds, so up to one more is needed.
    pub(super) fn heartbeat_ages(&self, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.vars.nearly_stale, node) {
            step.remove(self.vars.nearly_stale, node);
            step.insert(self.vars.stale, node);
        } else {
            step.insert(self.vars.nearly_stale, node);
            let timer = self.timers.heartbeat.at(node);
            step.arm(timer, Delay::phase(Nanos::SECOND));
        }
    }

    /// Sends a ping that will go unanswered, and schedules its failure.
    pub(super) fn send_ping(&self, node: Node, step: &mut Step<'_, W>) {
        let earlier = self.before[self.rank(node)];
        let reached = self.reached(node, step);
        let cost = if (earlier & reached).intersects(step.get(self.process.frozen)) {
            self.settings.message_timeout
        } else if (earlier - reached).is_empty() {
            Nanos::ZERO
        } else {
            self.settings.tcp_timeout
        };
        let reading = if self.state.value(step).contains(node) {
            Nanos::ZERO
        } else {
            UNREADABLE
        };
        let cost = cost + reading;
        step.set_count(self.vars.ping_cost.at(node), cost.0);
        step.arm(self.timers.verdict.at(node), Delay::Fixed(cost));
    }

    /// Takes over if the timeout has passed and the heartbeat allows it, or else pings again.
    pub(super) fn ping_failed(&self, node: Node, step: &mut Step<'_, W>) {
        let cost = Nanos(step.count(self.vars.ping_cost.at(node)));
        let silent = Nanos(step.count(self.vars.silent.at(node))) + cost;
        // Slurm compares whole seconds, so the first second beyond the timeout may not count.
        let beyond = silent.seconds() - self.settings.timeout.seconds();
        if step.chance(beyond.clamp(0.0, 1.0)) {
            if self.forbidden_for_good(node, step) {
                step.insert(self.vars.resigned, node);
                return self.forget_pings(node, step);
            }
            if !self.heartbeat_forbids(node, step) {
                return self.take_over(node, step);
            }
        }
        // It sleeps in steps of a second, at least one.
        let pause = (self.settings.ping - cost).max(Nanos::SECOND);
        self.ping_in(node, Delay::Fixed(pause), step);
        step.set_count(self.vars.silent.at(node), (silent + pause).0);
    }
}
