//! The keys in the store: renewal, expiry, and what a leader does that cannot renew.

use super::Patroni;
use super::settings::Store;
use crate::automaton::{Command, Delay, Node, NodeCommand, NodeSet, Step};

impl<const W: usize> Patroni<W> {
    /// Members that reach the store renew their keys and learn who leads. Returns the members whose
    /// keys are expiring.
    pub(super) fn follow_store(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let (own, settings) = (&self.own, &self.settings);
        let (mut reaching, mut served) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for cluster in &self.clusters {
            let store = cluster.store.value(step);
            if settings.store == Store::Etcd && cluster.notices_revocation(step) {
                self.release(cluster.members, step);
                step.remove_all(own.registered, cluster.members);
            }
            reaching |= match &self.requests {
                Some(requests) => {
                    requests.reaching(cluster.members, self.agents.live(step), store, step)
                }
                None => self.agents.reaching(store, step) & cluster.members,
            };
            served |= cluster.members.when(!store.is_empty());
        }
        let connected = reaching & self.looping(step);
        // ZooKeeper's client keeps the session alive in a thread of its own.
        let renewing = match settings.store {
            Store::Zookeeper => reaching,
            _ => connected,
        };

        step.put(own.connected, connected);
        let idle = (step.get(own.idle) - connected) | step.get(self.signals.paused) & connected;
        step.put(own.idle, idle);
        let querying = step.get(own.querying).when(settings.retakes_key > 0.0);
        // An old primary that thaws may overwrite its successor's key.
        for node in (connected & (step.get(own.stale_leaders) | querying) & self.db.primaries(step))
            - step.get(self.signals.key)
            - step.get(self.signals.standby)
        {
            if querying.contains(node) || step.chance(settings.retakes_key) {
                self.release(self.peers(node), step);
                step.insert(self.signals.key, node);
                self.promote(node, step);
            }
        }
        let key = step.get(self.signals.key);
        let believing = (step.get(own.believing) - connected) | key & connected;
        step.put(own.believing, believing);
        let stale = step.get(own.stale_leaders) | (believing - self.agents.live(step));
        step.put(own.stale_leaders, (stale & believing) - self.looping(step));
        step.put(
            own.querying,
            believing - self.looping(step) - step.get(own.stale_leaders),
        );
        step.remove_all(own.overdue, connected);
        step.insert_all(own.registered, connected);
        step.insert_all(own.extended, self.agents.members - served);
        step.retain(own.extended, (step.get(own.registered) | key) - renewing);
        let led = self.clusters_of(key & connected);
        let topology = (step.get(own.topology) - led) | step.get(own.registered) & led;
        step.put(own.topology, topology);

        // Kubernetes expires nothing: the members count for themselves, whatever the store does.
        match settings.store {
            Store::Kubernetes => self.agents.members - renewing,
            _ => served - renewing,
        }
    }

    /// Deletes the leader key if one of `nodes` holds it.
    pub(super) fn release(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.key, nodes);
    }

    /// Runs the timers of expiry, demotion and the watchdog. All count from the loop that missed a
    /// renewal, which preserves their offsets. Only a ZooKeeper session is timed separately.
    pub(super) fn tend_key(&self, ageing: NodeSet<W>, step: &mut Step<'_, W>) {
        let (own, waits, settings) = (&self.own, &self.waits, &self.settings);
        let (key, connected) = (step.get(self.signals.key), step.get(own.connected));
        let (overdue, idle) = (step.get(own.overdue), step.get(own.idle));
        let leading = key | self.db.primaries(step) | step.get(own.believing);
        waits
            .renewal
            .keep(leading - connected - overdue, settings.next_loop(), step);

        let extended = step
            .get(own.extended)
            .when(settings.store != Store::Kubernetes);
        let remaining = |node, usual: Delay, step: &Step<'_, W>| match &self.requests {
            _ if extended.contains(node) => settings.expiry.extended,
            Some(requests) if settings.store != Store::Zookeeper => {
                usual.plus(requests.extension(node, step))
            }
            _ => usual,
        };
        waits.ttl.keep_each(
            key & ageing & (overdue | extended | key.when(settings.store == Store::Zookeeper)),
            &|node, step| remaining(node, settings.expiry.leader, step),
            step,
        );
        waits.member_ttl.keep_each(
            step.get(own.registered) & ageing,
            &|node, step| remaining(node, settings.expiry.member, step),
            step,
        );

        let trying = (overdue & self.looping(step)) - idle;
        let safe = (trying & self.db.primaries(step) & step.get(own.promoted)).filter(|node| {
            let topology = step.get(own.topology) & self.peers(node);
            let refusing = self.refusals.nodes(step).without(node);
            settings.failsafe && topology.is_subset(self.agents.answering(node, step) - refusing)
        });
        let unsafe_leaders = (trying & (self.db.primaries(step) | step.get(own.believing))) - safe;
        waits
            .retry
            .keep(unsafe_leaders, Delay::Fixed(settings.retry_timeout), step);

        let readable = self.readable(step);
        let serving = step.get(self.db.signals.primary) | step.get(self.signals.standby) & readable;
        let useless = (key & connected & idle) - serving - step.get(own.candidate);
        waits.release.keep(useless, settings.next_loop(), step);

        if let Some(limit) = settings.watchdog {
            // Only a running Patroni closes the device, and a frozen machine's watchdog pauses.
            let (primaries, world) = (self.db.primaries(step), &self.agents.world);
            let open = primaries | (step.get(own.guarded) - self.looping(step));
            let guarded = (open & step.get(world.up)) - idle;
            step.put(own.guarded, guarded);
            let unfed = (guarded & overdue & step.get(world.running)) - safe;
            waits
                .watchdog
                .keep(unfed, Delay::Fixed(limit.since(settings.loop_wait)), step);
        }
    }

    /// Resets a node whose watchdog has expired.
    pub(super) fn reset(&self, node: Node, step: &mut Step<'_, W>) {
        step.order(Command::Nodes(
            NodeCommand::SwitchOff,
            NodeSet::single(node),
        ));
        step.insert(self.own.reset, node);
    }

    /// Boots the reset nodes, once all automata have seen them go down.
    pub(super) fn boot(&self, step: &mut Step<'_, W>) {
        let off = step.get(self.own.reset) - step.get(self.agents.world.up);
        if !off.is_empty() {
            step.remove_all(self.own.reset, off);
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Release, off));
        }
    }
}
