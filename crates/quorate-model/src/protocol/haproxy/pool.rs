//! What becomes of the requests of a path, or of a demand that is placed on the pool.

use super::{Haproxy, View};
use crate::automaton::evaluate::Set::{self, Fixed, Meet, Signal, Without};
use crate::automaton::{Nanos, NodeSet};
use crate::protocol::pool::{Forwarding, Members, Pool, Route};

/// The longest pause before a retry on the same server (HD `retries`).
const TURN_AROUND: Nanos = Nanos(1_000_000_000);

fn retry_pause(connect: Nanos) -> Nanos {
    connect.min(TURN_AROUND)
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
                used: Signal(view.used),
                failing: bad(signals.failing),
                late: Some((vanished, self.connect_timeout)),
                unusable: if self.behind.states_requests() {
                    bad(view.open)
                } else {
                    Fixed(NodeSet::EMPTY)
                },
                kept: Signal(view.kept),
            }
        };
        Pool {
            signal: signals.pool,
            members: Members::Servers {
                routes: self.views.iter().map(route).collect(),
                entrances: vec![signals.serving, signals.balancers, self.process.works],
                forwarding: Forwarding {
                    name: self.name.clone(),
                    process: Some(self.process),
                    detour: self.redispatch.then_some(self.connect_timeout),
                    retries: self.retries,
                    redispatches: self.redispatch || self.rehashes,
                    backups: self.backups.iter().collect(),
                    bypassed: self.redispatch.then_some(self.bypassed),
                    retry_pause: (self.retries > 0).then(|| retry_pause(self.connect_timeout)),
                    connect_timeout: Some(if self.redispatch {
                        self.connect_timeout
                    } else {
                        self.connect_timeout.times(self.retries + 1)
                    }),
                    server_timeout: Some(self.sessions.server_timeout),
                },
            },
        }
    }
}
