//! Where writes go: from the newest master to its replicas, and nowhere from any other.

use super::RedisSentinel;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State, Volatile};
use crate::protocol::redis_claim::Claim;

impl<const W: usize> Replication<W> for RedisSentinel<W> {
    fn watched(&self) -> Vec<SetId> {
        let signals = &self.signals;
        vec![
            signals.master,
            signals.writable,
            signals.stale,
            signals.replicas,
            self.redis.present,
        ]
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let signals = &self.signals;
        let newest = self
            .sentinels
            .iter()
            .map(|node| state.counter(self.vars.config.at(node)))
            .max();
        let newest = Claim(newest.unwrap_or(0)).owner();
        flows.extend(self.last_writes.flows(state.set(self.vars.redis), state));
        for master in state.set(signals.master) {
            let replicas = state.set(signals.replicas).when(master == newest);
            flows.push(Flow {
                is_stale: master != newest,
                ..Flow::of(
                    master,
                    replicas,
                    state.set(signals.writable) | state.set(signals.stale),
                )
            });
        }
    }

    fn volatile(&self) -> Option<&dyn Volatile<W>> {
        Some(self)
    }

    fn lag(&self, _: Node) -> Nanos {
        self.settings.lag
    }

    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        state
            .set(self.reach.at(from))
            .when(self.redis.has_time(from, state))
    }
}

impl<const W: usize> Volatile<W> for RedisSentinel<W> {
    fn ended(&self, state: &State<W>) -> NodeSet<W> {
        self.data - state.set(self.redis.present)
    }

    fn save_interval(&self, copy: Node, state: &State<W>) -> Option<Nanos> {
        self.persistence
            .save_interval(copy, &self.redis, self.up, state)
    }

    fn longest_save_interval(&self) -> Nanos {
        self.persistence.longest_save_interval()
    }
}
