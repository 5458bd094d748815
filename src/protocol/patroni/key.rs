//! The keys in the store: renewal, expiry, and what a leader does that cannot renew.

use super::Patroni;
use super::settings::Store;
use crate::automaton::{Command, Delay, Node, NodeCommand, NodeSet, Step};

impl<const W: usize> Patroni<W> {
    /// Whoever reaches the store renews its keys and learns who leads.
    pub(super) fn follow_store(&self, step: &mut Step<'_, W>) {
        let (own, store) = (&self.own, self.store.value(step));
        let connected = self.agents.reaching(store, step) & self.looping(step);

        step.put(own.connected, connected);
        for node in (connected & step.get(own.dreaming) & self.db.primaries(step))
            - step.get(self.signals.key)
        {
            if step.chance(self.settings.retakes_key) {
                step.put(self.signals.key, NodeSet::single(node));
                self.promote(node, step);
            }
        }
        let key = step.get(self.signals.key);
        let believing = (step.get(own.believing) - connected) | key & connected;
        step.put(own.believing, believing);
        let still = step.get(own.dreaming) | (believing - self.agents.live(step));
        step.put(own.dreaming, (still & believing) - self.looping(step));
        step.remove_all(own.overdue, connected);
        step.insert_all(own.registered, connected);
        step.insert_all(own.extended, self.agents.members.when(store.is_empty()));
        step.retain(own.extended, (step.get(own.registered) | key) - connected);
        if key.intersects(connected) {
            step.put(own.topology, step.get(own.registered));
        }
    }

    /// These delete the leader key if it is theirs.
    pub(super) fn release(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.key, nodes);
    }

    /// Everything counts from the loop in which a renewal is missed, so expiry, demotion and the
    /// watchdog keep their distances.
    pub(super) fn tend_key(&self, step: &mut Step<'_, W>) {
        let (own, w, s) = (&self.own, &self.waits, &self.settings);
        let (key, connected) = (step.get(self.signals.key), step.get(own.connected));
        let (overdue, paused) = (step.get(own.overdue), step.get(self.signals.paused));
        let leading = key | self.db.primaries(step) | step.get(own.believing);
        w.renewal
            .keep(leading - connected - overdue, s.next_loop(), step);

        // Kubernetes expires nothing: the members count for themselves, whatever the store does.
        let by_members = s.store == Store::Kubernetes;
        let extended = step.get(own.extended).when(!by_members);
        let ageing = (self.agents.members - connected)
            .when(by_members || !self.store.value(step).is_empty());
        let rest = |node, phase| match extended.contains(node) {
            true => Delay::after(s.ttl + s.extension, s.revocation),
            false => Delay::after(s.ttl.since(s.loop_wait), phase),
        };
        w.ttl.keep_each(
            key & ageing & (overdue | extended),
            &|node, _| rest(node, s.revocation),
            step,
        );
        w.member_ttl.keep_each(
            step.get(own.registered) & ageing,
            &|node, _| rest(node, s.loop_wait + s.revocation),
            step,
        );

        let trying = (overdue & self.looping(step)) - paused;
        let safe = (trying & self.db.primaries(step)).filter(|node| {
            s.failsafe
                && step
                    .get(own.topology)
                    .is_subset(self.agents.answering(node, step))
                && self.db.newest(step) == node
        });
        let unsafe_leaders = (trying & (self.db.primaries(step) | step.get(own.believing))) - safe;
        w.retry
            .keep(unsafe_leaders, Delay::Fixed(s.retry_timeout), step);

        if let Some(limit) = s.watchdog {
            // Only a Patroni that runs closes the device, and a machine that stands still counts no time.
            let (primaries, world) = (self.db.primaries(step), &self.agents.world);
            let open = primaries | (step.get(own.guarded) - self.looping(step));
            let guarded = (open & step.get(world.up)) - paused;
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
