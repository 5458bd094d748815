//! Which server each replica streams from, and what becomes of one that falls behind.

use super::Patroni;
use crate::automaton::{Delay, Node, NodeSet, Replication, Step};

impl<const W: usize> Patroni<W> {
    /// The member that a replica streams from instead of the primary: that of its `replicatefrom`
    /// while the store lists it, or its standby leader.
    fn relay(&self, node: Node, step: &Step<'_, W>) -> Option<Node> {
        let leader = (step.get(self.signals.key) & self.peers(node)).first();
        let is_standby = step.has(self.signals.standby, node);
        if leader == Some(node) || is_standby && leader.is_none() {
            return None;
        }
        let named = self.settings.replicate_from[node.index()];
        named
            .filter(|from| step.has(self.vars.registered, *from))
            .or(leader.filter(|_| is_standby))
    }

    /// The replicas that connect to the primary itself. Only they can acknowledge a commit.
    pub(super) fn direct(&self, primary: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let all = self.agents.members;
        if self.has_relays {
            all.filter(|node| self.relay(node, step).is_none_or(|from| from == primary))
        } else {
            all
        }
    }

    pub(super) fn update_streams(&self, step: &mut Step<'_, W>) {
        let running = self.running(step);
        if !self.has_relays {
            return self.db.reconcile(running, step);
        }
        let links = |primary: Node, followers: NodeSet<W>, step: &Step<'_, W>| {
            let source = |node: Node, step: &Step<'_, W>| {
                NodeSet::single(self.relay(node, step).unwrap_or(primary))
            };
            self.db.relayed(primary, followers, &source, step)
        };
        self.db.reconcile_with(running, &links, step);
    }

    /// The primary whose log a member is meant to get.
    fn upstream(&self, node: Node, step: &Step<'_, W>) -> Option<Node> {
        if step.has(self.signals.standby, node) {
            Some(self.db.newest(step)).filter(|source| self.main(step).contains(*source))
        } else {
            self.last_promoted(node, step)
        }
    }

    /// Points replicas at the leader, and demotes deposed primaries.
    pub(super) fn update_followers(&self, step: &mut Step<'_, W>) {
        let (key, standby) = (step.get(self.signals.key), step.get(self.signals.standby));
        let mut astray = NodeSet::EMPTY;
        for cluster in &self.clusters {
            let Some(member) = cluster.members.first() else {
                continue;
            };
            let upstream = self.upstream(member, step);
            if let Some(source) =
                upstream.filter(|source| key.contains(*source) || standby.contains(member))
            {
                astray |= cluster.members.without(source) - self.db.followers(source, step);
            }
        }
        // A standby cluster finds a new primary through its connection string, without the store.
        let informed = (step.get(self.vars.connected) | standby) & step.get(self.vars.started);
        let primaries = self.db.primaries(step);
        let led_by_another = self.clusters_of(key) - key;
        let deposed = (primaries & (led_by_another | standby)) | self.superseded(step);
        let to_repoint = (astray & informed) - primaries;
        let to_demote = deposed & self.acting(step);
        self.waits
            .follow
            .keep(to_repoint | to_demote, self.settings.cycle, step);
    }

    pub(super) fn follow(&self, node: Node, step: &mut Step<'_, W>) {
        let member = NodeSet::single(node);
        // Only the leader of a cluster that becomes a standby cluster shuts down gracefully.
        self.db.step_down(member & step.get(self.signals.key), step);
        self.db.demote(member, step);
        if let Some(upstream) = self.upstream(node, step).filter(|source| *source != node) {
            self.db.follow_to(upstream, member, step);
        }
    }

    /// A replica lags once the leader has written enough without it, and has told the store.
    pub(super) fn update_lag(&self, step: &mut Step<'_, W>) {
        let (db, key) = (&self.db.signals, step.get(self.signals.key));
        if self.settings.check_timeline {
            for leader in step.get(self.vars.promoted) {
                step.remove_all(self.vars.outdated, self.db.replicas(leader, step));
            }
        }
        let Some(longest) = self.settings.longest_lag else {
            return;
        };
        let (synchronous, streaming) = (step.get(db.synchronous), step.get(db.streaming));
        let relaying = step.get(self.signals.standby) & streaming;
        let advancing = relaying | step.get(db.writable) | step.get(db.stale);
        let mut falling = NodeSet::EMPTY;
        for leader in key & (step.get(db.primary) | relaying) {
            let is_caught_up = |node| synchronous.contains(node) || self.db.lag(node) <= longest;
            let caught_up = if relaying.contains(leader) {
                streaming
            } else {
                self.db
                    .replicas(leader, step)
                    .filter(is_caught_up)
                    .with(leader)
            };
            let peers = self.peers(leader);
            step.remove_all(self.signals.lagging, caught_up & peers);
            let is_idle = !relaying.contains(leader)
                && self
                    .requests
                    .as_ref()
                    .is_some_and(|requests| requests.has_lost_clients(leader, step));
            let publishes =
                advancing.contains(leader) && !is_idle && step.has(self.vars.connected, leader);
            falling |= (peers - caught_up - step.get(self.signals.lagging)).when(publishes);
        }
        self.waits.lag.keep(
            falling,
            Delay::after(longest, self.settings.loop_wait),
            step,
        );
    }

    /// Without an archive, the log that an absent replica needs is removed once no slot holds it.
    pub(super) fn update_slots(&self, step: &mut Step<'_, W>) {
        let Some(retention) = &self.settings.retention else {
            return;
        };
        let standby = step.get(self.signals.standby);
        let slotted = (self.agents.members - standby.when(!retention.has_standby_slot))
            .when(retention.uses_slots);
        let held = slotted & (step.get(self.vars.registered) | standby);
        let away = self.db.away(step) - held;
        let is_written = step.has(self.db.signals.primary, self.db.newest(step));
        // The wait starts only while a primary writes, but then outlasts that primary.
        let losing_log = away.when(is_written) | (away & self.waits.slot.nodes(step));
        self.waits.slot.keep_each(
            losing_log,
            &|node, _| {
                if slotted.contains(node) {
                    retention.after_key
                } else {
                    retention.without_slot
                }
            },
            step,
        );
    }
}
