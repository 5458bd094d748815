//! The data nodes: whom they follow, and what is lost when they are put right.

use super::{RedisSentinel, claimed};
use crate::automaton::{Node, NodeSet, Step};

impl<const W: usize> RedisSentinel<W> {
    /// Keeps the configuration and the synchronisation of a data node going.
    pub(super) fn tend_node(&self, node: Node, step: &mut Step<'_, W>) {
        let k = &self.known;
        let (convert, sync) = (self.timers.convert.at(node), self.timers.sync.at(node));
        let newest = self.newest(step);
        let master = claimed(newest);
        let reach = step.get(self.reach.at(node));
        let runs = step.has(k.redis, node);
        if node == master || !runs {
            step.cancel(convert);
            step.cancel(sync);
            return step.remove(k.synced, node);
        }
        if !step.has(k.following, node) {
            // No node is pointed at a master that is down (S sentinelMasterLooksSane).
            let guided = (reach & step.get(k.sentinel))
                .iter()
                .any(|s| self.config(s, step) == newest && self.hears_master(s, step));
            if !guided {
                step.cancel(convert);
            } else if !step.is_armed(convert) {
                let (s, is_master) = (&self.settings, step.has(k.masters, node));
                step.arm(convert, if is_master { s.convert } else { s.repoint });
            }
            return;
        }
        let linked = step.has(k.redis, master) && reach.contains(master);
        if !linked || self.full_disks.nodes(step).contains(node) {
            step.cancel(sync);
            step.remove(k.synced, node);
        } else if !step.has(k.synced, node) && !step.is_armed(sync) {
            let full = step.has(k.full, node);
            let s = &self.settings;
            step.arm(sync, if full { s.sync_full } else { s.sync_partial });
        }
    }

    /// A sentinel has put a node right: it follows the newest master, and what it
    /// has accepted by itself is lost.
    pub(super) fn converted(&self, node: Node, step: &mut Step<'_, W>) {
        let k = &self.known;
        if step.has(k.masters, node) {
            step.remove(k.masters, node);
            step.insert(k.full, node);
        }
        step.insert(k.following, node);
    }

    /// The operator demotes the paused master once it has been replaced, and resumes it if that failed.
    pub(super) fn end_switchover(&self, step: &mut Step<'_, W>) {
        let k = &self.known;
        let Some(old) = step.get(k.paused).first() else {
            return;
        };
        if self
            .sentinels
            .iter()
            .any(|sentinel| step.is_armed(self.timers.promote.at(sentinel)))
        {
            return;
        }
        step.put_private(k.paused, NodeSet::EMPTY);
        if old != claimed(self.newest(step)) && step.has(k.redis, old) {
            step.remove(k.masters, old);
            step.insert(k.following, old);
        }
    }

    /// For how long a replica has been without its master, and whether the master has enough of
    /// them to take writes.
    pub(super) fn follow_links(&self, step: &mut Step<'_, W>) {
        let k = &self.known;
        let master = claimed(self.newest(step));
        let running = step.get(k.redis);
        let reached = match running.contains(master) {
            true => running & step.get(self.reach.at(master)),
            false => NodeSet::EMPTY,
        };
        for node in self.data {
            let timer = self.timers.link.at(node);
            let connected = reached.contains(node);
            // After a restart a replica does not know since when.
            let unknown = !running.contains(node) || step.has(k.full, node);
            if connected || unknown || step.has(k.masters, node) {
                step.cancel(timer);
                step.remove(k.old_links, node);
            } else if !step.has(k.old_links, node) && !step.is_armed(timer) {
                step.arm(timer, self.settings.oldest_link);
            }
        }
        if self.good_replicas.matter() {
            let masters = step.get(k.masters) & step.get(self.redis.present);
            for node in self.data {
                if masters.contains(node) {
                    self.count_replicas(node, step);
                } else {
                    self.reset_replicas(node, NodeSet::EMPTY, step);
                }
            }
        }
    }

    pub(super) fn reset_replicas(&self, master: Node, to: NodeSet<W>, step: &mut Step<'_, W>) {
        let refusing = (self.known.refusing, self.timers.lag.at(master));
        self.good_replicas.reset(master, to, refusing, step);
    }

    fn count_replicas(&self, master: Node, step: &mut Step<'_, W>) {
        let k = &self.known;
        let reached = step.get(self.reach.at(master));
        let others = self.data - step.get(k.masters);
        // Replicas that have not heard of the failover still acknowledge their old master.
        let is_newest = claimed(self.newest(step)) == master;
        let attached = match is_newest {
            true => step.get(k.synced),
            false => (others & step.get(k.redis)) - step.get(k.following),
        };
        let linked = (attached & reached).when(step.has(k.redis, master));
        // A replica closes its connection when it ends, is promoted or follows another master.
        let ended = step.get(self.up) - step.get(self.redis.present);
        let gone = step.get(k.masters) | step.get(k.following).when(!is_newest);
        let replicas = [linked, reached & (ended | gone)];
        let refusing = (k.refusing, self.timers.lag.at(master));
        self.good_replicas.tend(master, replicas, refusing, step);
    }
}
