//! Where writes go: from the owner of each shard to its replicas. Copies are instances here.

use super::RedisCluster;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State, Volatile};
use crate::protocol::redis_claim::Claim;

impl<const W: usize> Replication<W> for RedisCluster<W> {
    fn watched(&self) -> Vec<SetId> {
        let vars = &self.vars;
        let mut watched = vec![
            vars.alive,
            vars.ok,
            vars.refusing,
            vars.synced,
            self.signals.owners,
            self.signals.masters,
        ];
        watched.extend(self.full_disks.seen);
        let instances = self.layout.instances.iter();
        watched.extend(instances.map(|instance| instance.process.present));
        watched
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let vars = &self.vars;
        let alive = state.set(vars.alive);
        let accepting = state.set(vars.ok) - state.set(vars.refusing);
        for shard in 0..self.layout.shards {
            let view = |i| Claim(state.counter(self.view_at(i, shard)));
            let newest = self.all.iter().map(view).max().map(Claim::owner);
            let master = |i| {
                let followed = state.counter(self.shard.at(i)) as usize;
                Claim(state.counter(self.view_at(i, followed))).owner()
            };
            for last in self.last_writes.flows(alive, state) {
                if last.from.iter().all(|i| view(i).owner() == i) {
                    let to = last.to.filter(|i| last.from.contains(master(i))) | last.from;
                    flows.push(Flow { shard, to, ..last });
                }
            }
            for owner in alive.filter(|i| view(i).owner() == i) {
                let replicas = (alive & state.set(vars.synced)).filter(|i| master(i) == owner);
                flows.push(Flow {
                    shard,
                    writers: NodeSet::single(self.node(owner)).when(accepting.contains(owner))
                        - self.full_disks.in_state(state),
                    is_stale: Some(owner) != newest,
                    ..Flow::of(owner, replicas, NodeSet::EMPTY)
                });
            }
        }
    }

    fn shards(&self) -> usize {
        self.layout.shards
    }

    fn stored_on(&self, copy: Node) -> Option<Node> {
        Some(self.node(copy))
    }

    fn volatile(&self) -> Option<&dyn Volatile<W>> {
        Some(self)
    }

    fn lag(&self, _: Node) -> Nanos {
        self.settings.lag
    }

    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        let instance = &self.layout.instances[from.index()];
        self.on(state.set(self.reach.at(instance.node)))
            .when(instance.process.has_time(instance.node, state))
    }
}

impl<const W: usize> Volatile<W> for RedisCluster<W> {
    fn ended(&self, state: &State<W>) -> NodeSet<W> {
        self.all.filter(|i| {
            let instance = &self.layout.instances[i.index()];
            !state.has(instance.process.present, instance.node)
        })
    }

    fn save_interval(&self, copy: Node, state: &State<W>) -> Option<Nanos> {
        let instance = &self.layout.instances[copy.index()];
        self.persistence
            .save_interval(instance.node, &instance.process, self.up, state)
    }

    fn longest_save_interval(&self) -> Nanos {
        self.persistence.longest_save_interval()
    }
}
