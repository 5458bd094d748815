//! Whether a Slurm command on a member succeeds, hangs or fails.

use super::Slurm;
use crate::automaton::{Delay, Nanos, Node, Step};

/// A command gives up at its first try after 1.5 time-outs.
const CALL_LIMIT_HALVES: u64 = 3;
/// After this many calls have given up, only the phase of the retries is kept.
/// More would time the end of longer hangs exactly, at several events each.
const MAX_SIMULATED_CALLS: u64 = 2;

/// The reply of the first controller that accepts a connection.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reply {
    Answer(Nanos),
    /// "In standby mode": sleep and try again. With the cost of a try.
    Standby(Nanos),
    /// No controller accepts, or the one that does is frozen.
    Nothing,
}

impl<const W: usize> Slurm<W> {
    fn try_all(&self, node: Node, step: &Step<'_, W>) -> Reply {
        if !step.has(self.world.running, node) {
            return Reply::Nothing;
        }
        let reached = self.reached(node, step);
        let live = self.live(step);
        let mut cost = Nanos::ZERO;
        let mut standby = None;
        for host in &self.order {
            if !reached.contains(*host) {
                cost = cost + self.settings.tcp_timeout;
            } else if step.has(self.process.frozen, *host) {
                break;
            } else if live.contains(*host) && step.has(self.vars.acting, *host) {
                return Reply::Answer(cost);
            } else if live.contains(*host) && self.answers_standby(*host, step) {
                standby.get_or_insert(cost);
                if self.settings.standby_delays {
                    break;
                }
            }
        }
        standby.map_or(Reply::Nothing, Reply::Standby)
    }

    /// A backup keeps its port while it takes over; its queue answers a moment later.
    fn answers_standby(&self, host: Node, step: &Step<'_, W>) -> bool {
        let takes_over = self.rank(host) > 0 && step.has(self.signals.taking_over, host);
        takes_over || step.has(self.vars.waits, host)
    }

    /// Updates the outcome of a command on this node.
    pub(super) fn serve(&self, node: Node, step: &mut Step<'_, W>) {
        let (responding, hanging) = (self.signals.responding, self.signals.hanging);
        let retry = self.timers.retry.at(node);
        match self.try_all(node, step) {
            Reply::Nothing => {
                step.remove(responding, node);
                self.end_hang(node, step);
                step.cancel(retry);
            }
            Reply::Answer(cost) => {
                if !step.has(hanging, node) {
                    step.insert(responding, node);
                } else if !step.is_armed(retry) {
                    step.arm(retry, Delay::phase(self.cycle(cost)));
                }
            }
            Reply::Standby(cost) => {
                step.remove(responding, node);
                if !step.has(hanging, node) {
                    step.insert(hanging, node);
                    step.set_count(self.vars.calls.at(node), 0);
                    self.call(node, cost, step);
                }
            }
        }
    }

    fn end_hang(&self, node: Node, step: &mut Step<'_, W>) {
        step.remove(self.signals.hanging, node);
        for counters in [self.vars.waited, self.vars.calls] {
            step.set_count(counters.at(node), 0);
        }
    }

    fn cycle(&self, cost: Nanos) -> Nanos {
        Nanos(self.settings.timeout.0 / 2) + cost
    }

    /// Begins a call whose first try reaches a controller after `cost`.
    fn call(&self, node: Node, cost: Nanos, step: &mut Step<'_, W>) {
        step.set_count(self.vars.waited.at(node), cost.0);
        step.arm(self.timers.retry.at(node), Delay::Fixed(cost));
    }

    /// A try of the oldest call.
    pub(super) fn retried(&self, node: Node, step: &mut Step<'_, W>) {
        match self.try_all(node, step) {
            Reply::Nothing => self.end_hang(node, step),
            Reply::Answer(_) => {
                self.end_hang(node, step);
                step.insert(self.signals.responding, node);
            }
            Reply::Standby(cost) => {
                let waited = Nanos(step.count(self.vars.waited.at(node)));
                let limit = Nanos(self.settings.timeout.0 / 2).times(CALL_LIMIT_HALVES);
                if waited < limit {
                    let cycle = self.cycle(cost);
                    step.set_count(self.vars.waited.at(node), (waited + cycle).0);
                    step.arm(self.timers.retry.at(node), Delay::Fixed(cycle));
                    return;
                }
                let calls = step.count(self.vars.calls.at(node)) + 1;
                step.set_count(self.vars.calls.at(node), calls);
                if calls < MAX_SIMULATED_CALLS {
                    self.call(node, cost, step);
                }
            }
        }
    }
}
