//! What becomes of the requests of a demand that is placed on the pool.

use super::{Haproxy, View};
use crate::automaton::Nanos;
use crate::automaton::evaluate::Set::{self, Meet, Signal, Without};
use crate::protocol::pool::{Members, Pool, Route};

/// The longest pause before a retry on the same server (HD `retries`).
const TURN_AROUND: Nanos = Nanos(1_000_000_000);

/// How long a request takes to be redispatched.
#[derive(Clone, Copy)]
pub struct Detour {
    black_hole: Nanos,
    refusal: Nanos,
}

impl Detour {
    /// `attempts`: connections to the failed server before another one is tried.
    pub fn new(attempts: u64, connect: Nanos) -> Detour {
        Detour {
            black_hole: connect.times(attempts),
            refusal: connect.min(TURN_AROUND).times(attempts.saturating_sub(1)),
        }
    }
}

impl<const W: usize> Haproxy<W> {
    pub(super) fn pool(&self) -> Pool<W> {
        let signals = &self.signals;
        // The signals are unions over all load balancers, so each is narrowed to one's own view.
        let route = |view: &View| {
            let bad = |id| Without(Box::new(Signal(id)), Box::new(Signal(view.good)));
            let vanished: Set<W> = Meet(vec![Signal(signals.slow), Signal(view.vanished)]);
            Route {
                balancer: view.node,
                works: Signal(view.works),
                used: Meet(vec![Signal(signals.pool), Signal(view.believed)]),
                failing: bad(signals.failing),
                late: vec![
                    (vanished, self.detour.black_hole),
                    (bad(signals.slow), self.detour.refusal),
                ],
            }
        };
        Pool {
            signal: signals.pool,
            members: Members::Servers {
                routes: self.views.iter().map(route).collect(),
                entrances: vec![signals.serving, signals.balancers, self.process.works],
            },
        }
    }
}
