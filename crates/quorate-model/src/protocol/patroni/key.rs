//! The keys in the store: renewal, expiry, and what a leader does that cannot renew.

use super::Patroni;
use super::settings::Store;
use crate::automaton::{Command, Delay, Node, NodeCommand, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Patroni<W> {
    /// Members that reach the store renew their keys and learn who leads. Returns the members whose
    /// keys are expiring.
    pub(super) fn follow_store(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let (vars, settings) = (&self.vars, &self.settings);
        let (mut reaching, mut served) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for cluster in &self.clusters {
            let store = cluster.store.value(step);
            if settings.store == Store::Etcd && cluster.notices_revocation(step) {
                self.release(cluster.members, step);
                step.remove_all(vars.registered, cluster.members);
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

        step.put(vars.connected, connected);
        // Connected members read the pause flag; the others keep what they read last.
        let idle = (step.get(vars.idle) - connected) | (step.get(self.signals.paused) & connected);
        step.put(vars.idle, idle);
        self.retake_key(connected, step);
        let key = step.get(self.signals.key);
        self.update_cached_leaders(key, connected, step);
        step.remove_all(vars.overdue, connected);
        step.insert_all(vars.registered, connected);
        // A store without a leader restarts all TTLs when it has elected one.
        step.insert_all(vars.extended, self.agents.members - served);
        step.retain(vars.extended, (step.get(vars.registered) | key) - renewing);
        // Each connected leader records the current members of its cluster.
        let led = self.clusters_of(key & connected);
        let topology = (step.get(vars.topology) - led) | step.get(vars.registered) & led;
        step.put(vars.topology, topology);

        // Kubernetes expires nothing: the members count for themselves, whatever the store does.
        match settings.store {
            Store::Kubernetes => self.agents.members - renewing,
            _ => served - renewing,
        }
    }

    /// An old primary that thaws may overwrite its successor's key.
    fn retake_key(&self, connected: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, settings) = (&self.vars, &self.settings);
        let querying = step.get(vars.querying).when(settings.retakes_key > 0.0);
        let thawed = connected & (step.get(vars.stale_leaders) | querying);
        let deposed =
            self.db.primaries(step) - step.get(self.signals.key) - step.get(self.signals.standby);
        for node in thawed & deposed {
            if querying.contains(node) || step.chance(settings.retakes_key) {
                self.release(self.peers(node), step);
                step.insert(self.signals.key, node);
                self.promote(node, step);
            }
        }
    }

    /// Updates who believes that it holds the key, and whether its Patroni or only its PostgreSQL hangs.
    fn update_cached_leaders(
        &self,
        key: NodeSet<W>,
        connected: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let vars = &self.vars;
        let believing = (step.get(vars.believing) - connected) | (key & connected);
        step.put(vars.believing, believing);
        let hung = believing - self.looping(step);
        let patroni_froze = step.get(vars.stale_leaders) | (believing - self.agents.live(step));
        step.put(vars.stale_leaders, hung & patroni_froze);
        step.put(vars.querying, hung - patroni_froze);
    }

    /// Deletes the leader key if one of `nodes` holds it.
    pub(super) fn release(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.key, nodes);
    }

    /// Runs the timers of expiry, demotion and the watchdog. All count from the loop that missed a
    /// renewal, which preserves their offsets. Only a ZooKeeper session is timed separately.
    pub(super) fn update_key(&self, ageing: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, waits, settings) = (&self.vars, &self.waits, &self.settings);
        let (key, connected) = (step.get(self.signals.key), step.get(vars.connected));
        let (overdue, idle) = (step.get(vars.overdue), step.get(vars.idle));
        let leading = key | self.db.primaries(step) | step.get(vars.believing);
        waits
            .renewal
            .keep(leading - connected - overdue, settings.next_loop(), step);

        self.update_ttls(ageing, step);
        let retrying = (overdue & self.looping(step)) - idle;
        let leaders = retrying & self.db.primaries(step) & step.get(vars.promoted);
        let safe = leaders.filter(|leader| self.passes_failsafe(leader, step));
        let unsafe_leaders =
            (retrying & (self.db.primaries(step) | step.get(vars.believing))) - safe;
        waits
            .retry
            .keep(unsafe_leaders, Delay::Fixed(settings.retry_timeout), step);

        let readable = self.readable(step);
        let serving = step.get(self.db.signals.primary) | step.get(self.signals.standby) & readable;
        // A paused leader does not restart its PostgreSQL, so it deletes the key.
        let useless = (key & connected & idle) - serving - step.get(vars.candidate);
        waits.release.keep(useless, settings.next_loop(), step);
        self.update_watchdog(overdue - safe, step);
    }

    /// Runs the TTLs of the leader key and of the member keys.
    fn update_ttls(&self, ageing: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, waits, settings) = (&self.vars, &self.waits, &self.settings);
        let key = step.get(self.signals.key);
        let extended = step
            .get(vars.extended)
            .when(settings.store != Store::Kubernetes);
        let remaining = |node, usual: Delay, step: &Step<'_, W>| match &self.requests {
            _ if extended.contains(node) => settings.expiry.extended,
            Some(requests) if settings.store != Store::Zookeeper => {
                usual.plus(requests.extension(node, step))
            }
            _ => usual,
        };
        // A ZooKeeper session ages from the failure, not from the next loop.
        let sessions = key.when(settings.store == Store::Zookeeper);
        let unrenewed = step.get(vars.overdue) | extended | sessions;
        waits.ttl.keep_each(
            key & ageing & unrenewed,
            &|node, step| remaining(node, settings.expiry.leader, step),
            step,
        );
        waits.member_ttl.keep_each(
            step.get(vars.registered) & ageing,
            &|node, step| remaining(node, settings.expiry.member, step),
            step,
        );
    }

    /// Whether `failsafe_mode` lets a leader go on without the store: every known member answers.
    fn passes_failsafe(&self, leader: Node, step: &Step<'_, W>) -> bool {
        let topology = step.get(self.vars.topology) & self.peers(leader);
        let refusing = self.refusals.nodes(step).without(leader);
        self.settings.failsafe && topology.is_subset(self.agents.answering(leader, step) - refusing)
    }

    /// Runs the open watchdogs of the members that are `not_feeding` them.
    fn update_watchdog(&self, not_feeding: NodeSet<W>, step: &mut Step<'_, W>) {
        let (vars, waits, settings) = (&self.vars, &self.waits, &self.settings);
        let Some(limit) = settings.watchdog else {
            return;
        };
        // Only a running Patroni closes the device, and a frozen machine's watchdog pauses.
        let (primaries, world) = (self.db.primaries(step), &self.agents.world);
        let open = primaries | (step.get(vars.guarded) - self.looping(step));
        let guarded = (open & step.get(world.up)) - step.get(vars.idle);
        step.put(vars.guarded, guarded);
        let unfed = guarded & not_feeding & step.get(world.running);
        waits
            .watchdog
            .keep(unfed, Delay::Fixed(limit.since(settings.loop_wait)), step);
    }

    /// Resets a node whose watchdog has expired.
    pub(super) fn reset(&self, node: Node, step: &mut Step<'_, W>) {
        step.order_node(NodeCommand::SwitchOff, node);
        step.insert(self.vars.reset, node);
    }

    /// Boots the reset nodes, once all automata have seen them go down.
    pub(super) fn boot(&self, step: &mut Step<'_, W>) {
        let off = step.get(self.vars.reset) - step.get(self.agents.world.up);
        if !off.is_empty() {
            step.remove_all(self.vars.reset, off);
            step.act_by_itself();
            step.order(Command::Nodes(NodeCommand::Release, off));
        }
    }
}
