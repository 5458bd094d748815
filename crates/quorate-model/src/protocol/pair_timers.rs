//! A timer for each pair of a client and a server.

use crate::automaton::{Node, Registry, Timer, TimerClass};

/// Pairs are numbered by client, then by server. The random stream of each timer belongs to its
/// server, so that designs of different size can be compared.
#[derive(Clone, Copy)]
pub(super) struct PairTimers {
    first: u32,
    clients: usize,
    servers: usize,
}

impl PairTimers {
    pub fn register<const W: usize>(
        name: &str,
        purpose: &str,
        clients: &[Node],
        servers: &[Node],
        registry: &mut Registry<W>,
    ) -> Self {
        let first = registry.timer_count() as u32;
        for client in clients {
            let purpose = format!("{name}.{purpose}.{}", registry.node_name(*client));
            for server in servers {
                let server = registry.node_name(*server).to_owned();
                registry.timer(&server, &purpose, TimerClass::Reaction);
            }
        }
        PairTimers {
            first,
            clients: clients.len(),
            servers: servers.len(),
        }
    }

    #[inline]
    pub fn nth(self, pair: usize) -> Timer {
        Timer(self.first + pair as u32)
    }

    /// The positions of a timer's client and server; `None` for another timer.
    #[inline]
    pub fn ends(self, timer: Timer) -> Option<(usize, usize)> {
        let pair = timer.0.checked_sub(self.first)? as usize;
        (pair < self.clients * self.servers).then(|| (pair / self.servers, pair % self.servers))
    }
}
