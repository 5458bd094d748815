//! The requests that arrive at given nodes: which servers get them, and how many succeed.

use super::Client;
use super::leg::{Caller, Leg};
use crate::automaton::{Node, NodeSet, Step};

/// The outcome of the requests.
#[derive(Clone, Copy)]
pub struct Outcome<const W: usize> {
    /// The servers that answer, and those on which some requests succeed.
    pub target: NodeSet<W>,
    pub served: NodeSet<W>,
    pub success: f64,
}

impl<const W: usize> Outcome<W> {
    pub const NONE: Self = Outcome {
        target: NodeSet::EMPTY,
        served: NodeSet::EMPTY,
        success: 0.0,
    };
}

impl<const W: usize> Client<W> {
    /// New connections of the clients, divided evenly among `entries`.
    pub(super) fn outcome_of_new(&self, entries: NodeSet<W>, step: &Step<'_, W>) -> Outcome<W> {
        let calls = |server| self.calls_succeed(server, step);
        self.follow(&self.first, None, entries, &calls, step)
    }

    /// Requests on the open connection to `server`. Packet loss stalls that instead of failing them.
    pub(super) fn outcome_of_open(&self, server: Node, step: &Step<'_, W>) -> Outcome<W> {
        let success = self.calls_succeed(server, step);
        let target = NodeSet::single(server);
        Outcome {
            target,
            served: (target & self.first.ok(step)).when(success > 0.0),
            success,
        }
    }

    /// The probability that all calls of a server succeed.
    pub(super) fn calls_succeed(&self, server: Node, step: &Step<'_, W>) -> f64 {
        let of_call = |leg: &Leg<W>| {
            let caller = Some(server);
            let entries = leg.entries(caller, step);
            self.follow(leg, caller, entries, &|_| 1.0, step).success
        };
        self.calls.iter().map(of_call).product()
    }

    /// Routes requests along `leg`. `downstream` is the success probability of a server's calls.
    fn follow(
        &self,
        leg: &Leg<W>,
        caller: Caller,
        entries: NodeSet<W>,
        downstream: &dyn Fn(Node) -> f64,
        step: &Step<'_, W>,
    ) -> Outcome<W> {
        let timeout = self.settings.timeout;
        let (ok, mut outcome) = (leg.ok(step), Outcome::NONE);
        for entry in entries {
            let mut spread = leg.spread(caller, entry, step);
            if caller.is_none() {
                spread = self.after_retries(entry, spread, step);
            }
            let answering = spread.open - leg.unusable(entry, step);
            outcome.target |= answering;
            let mut sum = 0.0;
            for server in answering & ok {
                let success = leg.in_time(Some(entry), server, timeout, step) * downstream(server);
                outcome.served |= NodeSet::single(server).when(success > 0.0);
                sum += success;
            }
            outcome.success += sum / spread.open.len().max(1) as f64
                * leg.placed(spread, timeout)
                * leg.in_time(caller, entry, timeout, step);
        }
        outcome.success /= entries.len().max(1) as f64;
        outcome
    }
}
