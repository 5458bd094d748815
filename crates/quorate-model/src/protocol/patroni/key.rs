//! The keys in the store: renewal, expiry, and what a leader does that cannot renew.

use super::Patroni;
use super::settings::Store;
use crate::automaton::{Command, Delay, Node, NodeCommand, NodeSet, Step};

impl<const W: usize> Patroni<W> {
    /// Whoever reaches the store renews its keys and learns who leads. Returns the members whose
    /// keys are running out.
    pub(super) fn follow_store(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let (own, s) = (&self.own, &self.settings);
        let (mut reaching, mut served) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for cluster in &self.clusters {
            let store = cluster.store.value(step);
            if s.store == Store::Etcd && cluster.notices_revocation(step) {
                self.release(cluster.members, step);
                step.remove_all(own.registered, cluster.members);
            }
            reaching |= match &self.requests {
                Some(it) => it.reaching(cluster.members, self.agents.live(step), store, step),
                None => self.agents.reaching(store, step) & cluster.members,
            };
            served |= cluster.members.when(!store.is_empty());
        }
        let connected = reaching & self.looping(step);
        // ZooKeeper's client keeps the session alive in a thread of its own.
        let renewing = match s.store {
            Store::Zookeeper => reaching,
            _ => connected,
        };

        step.put(own.connected, connected);
        let idle = (step.get(own.idle) - connected) | step.get(self.signals.paused) & connected;
        step.put(own.idle, idle);
        let querying = step.get(own.querying).when(s.retakes_key > 0.0);
        for node in (connected & (step.get(own.dreaming) | querying) & self.db.primaries(step))
            - step.get(self.signals.key)
            - step.get(self.signals.standby)
        {
            if querying.contains(node) || step.chance(s.retakes_key) {
                self.release(self.peers(node), step);
                step.insert(self.signals.key, node);
                self.promote(node, step);
            }
        }
        let key = step.get(self.signals.key);
        let believing = (step.get(own.believing) - connected) | key & connected;
        step.put(own.believing, believing);
        let still = step.get(own.dreaming) | (believing - self.agents.live(step));
        step.put(own.dreaming, (still & believing) - self.looping(step));
        step.put(
            own.querying,
            believing - self.looping(step) - step.get(own.dreaming),
        );
        step.remove_all(own.overdue, connected);
        step.insert_all(own.registered, connected);
        step.insert_all(own.extended, self.agents.members - served);
        step.retain(own.extended, (step.get(own.registered) | key) - renewing);
        let led = self.around(key & connected);
        let topology = (step.get(own.topology) - led) | step.get(own.registered) & led;
        step.put(own.topology, topology);

        // Kubernetes expires nothing: the members count for themselves, whatever the store does.
        match s.store {
            Store::Kubernetes => self.agents.members - renewing,
            _ => served - renewing,
        }
    }

    /// These delete the leader key if it is theirs.
    pub(super) fn release(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.key, nodes);
    }

    /// Everything counts from the loop in which a renewal is missed, so expiry, demotion and the
    /// watchdog keep their distances. Only a session of ZooKeeper has its own time.
    pub(super) fn tend_key(&self, ageing: NodeSet<W>, step: &mut Step<'_, W>) {
        let (own, w, s) = (&self.own, &self.waits, &self.settings);
        let (key, connected) = (step.get(self.signals.key), step.get(own.connected));
        let (overdue, idle) = (step.get(own.overdue), step.get(own.idle));
        let leading = key | self.db.primaries(step) | step.get(own.believing);
        w.renewal
            .keep(leading - connected - overdue, s.next_loop(), step);

        let extended = step.get(own.extended).when(s.store != Store::Kubernetes);
        let rest = |node, usual: Delay, step: &Step<'_, W>| match &self.requests {
            _ if extended.contains(node) => s.expiry.extended,
            Some(it) if s.store != Store::Zookeeper => usual.plus(it.extension(node, step)),
            _ => usual,
        };
        w.ttl.keep_each(
            key & ageing & (overdue | extended | key.when(s.store == Store::Zookeeper)),
            &|node, step| rest(node, s.expiry.leader, step),
            step,
        );
        w.member_ttl.keep_each(
            step.get(own.registered) & ageing,
            &|node, step| rest(node, s.expiry.member, step),
            step,
        );

        let trying = (overdue & self.looping(step)) - idle;
        let safe = (trying & self.db.primaries(step) & step.get(own.promoted)).filter(|node| {
            let known = step.get(own.topology) & self.peers(node);
            let refusing = self.refusals.nodes(step).without(node);
            s.failsafe && known.is_subset(self.agents.answering(node, step) - refusing)
        });
        let unsafe_leaders = (trying & (self.db.primaries(step) | step.get(own.believing))) - safe;
        w.retry
            .keep(unsafe_leaders, Delay::Fixed(s.retry_timeout), step);

        let readable = self.readable(step);
        let serving = step.get(self.db.signals.primary) | step.get(self.signals.standby) & readable;
        let useless = (key & connected & idle) - serving - step.get(own.candidate);
        w.release.keep(useless, s.next_loop(), step);

        if let Some(limit) = s.watchdog {
            // Only a Patroni that runs closes the device, and a machine that stands still counts no time.
            let (primaries, world) = (self.db.primaries(step), &self.agents.world);
            let open = primaries | (step.get(own.guarded) - self.looping(step));
            let guarded = (open & step.get(world.up)) - idle;
            step.put(own.guarded, guarded);
            let hungry = (guarded & overdue & step.get(world.running)) - safe;
            w.watchdog
                .keep(hungry, Delay::Fixed(limit.since(s.loop_wait)), step);
        }
    }

    /// The watchdog bites.
    pub(super) fn reset(&self, node: Node, step: &mut Step<'_, W>) {
        step.order(Command::Nodes(
            NodeCommand::SwitchOff,
            NodeSet::single(node),
        ));
        step.insert(self.own.reset, node);
    }

    /// What was reset boots, once all have seen it go.
    pub(super) fn boot(&self, step: &mut Step<'_, W>) {
        let off = step.get(self.own.reset) - step.get(self.agents.world.up);
        if !off.is_empty() {
            step.remove_all(self.own.reset, off);
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Release, off));
        }
    }
}
