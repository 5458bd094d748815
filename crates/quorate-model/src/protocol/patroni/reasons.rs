//! Why there is no primary that accepts writes.

use super::Patroni;
use super::settings::Store;
use crate::automaton::{NodeSet, Reason, Step};

impl<const W: usize> Patroni<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let main = self.main(step);
        if main.is_empty() {
            let reason = Reason::keyed("patroni.no_primary_cluster", self.agents.members);
            return vec![reason.needs_operator()];
        }
        let mut reasons = Vec::from_iter(self.explain_cluster(main, step));
        let ready = step.get(self.signals.standby_leader);
        if !ready.is_empty() && !main.intersects(step.get(self.db.signals.primary)) {
            reasons.push(Reason::keyed("patroni.standby_not_promoted", ready).follows());
        }
        reasons
    }

    fn explain_cluster(&self, cluster: NodeSet<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (newest, live) = (self.db.newest(step), self.looping(step) & cluster);
        let leader = step.get(self.signals.key) & step.get(self.vars.connected) & cluster;
        if leader.intersects(self.db.full(step)) {
            return Some(Reason::keyed("patroni.leader_disk_full", leader));
        }
        if leader.intersects(self.db.not_flushing(step)) {
            return Some(Reason::keyed("patroni.leader_disk_hangs", leader));
        }
        if cluster.contains(newest) && step.has(self.db.signals.primary, newest) {
            return self.db.why_commits_wait(self.quorum(newest, step), step);
        }
        if live.is_empty() {
            return None;
        }
        if self.settings.lacks_watchdog {
            return Some(Reason::keyed("patroni.no_watchdog", live));
        }
        let key = step.get(self.signals.key) & cluster;
        // A graceful shutdown releases the key.
        if !(key - live - self.waits.shutdown.nodes(step)).is_empty() {
            let is_renewed = self.settings.store == Store::Zookeeper
                && key.is_subset(self.agents.live(step))
                && !key.intersects(self.waits.ttl.nodes(step) | step.get(self.vars.extended));
            return Some(if is_renewed {
                Reason::keyed("patroni.session_of_hung_leader", key)
            } else {
                Reason::keyed("patroni.stale_leader_key", key).follows()
            });
        }
        if key.intersects(self.waits.shutdown.nodes(step)) {
            return Some(Reason::keyed("patroni.leader_shuts_down", key).follows());
        }
        if !step.get(self.vars.connected).intersects(cluster) {
            return Some(Reason::keyed("patroni.no_store", live).follows());
        }
        if !self.acting(step).intersects(cluster) {
            return Some(Reason::keyed("patroni.paused", live).needs_operator());
        }
        let running = self.acting(step) & self.readable(step) & cluster;
        let is_stuck = key.is_empty() && !self.contenders(step).intersects(cluster);
        (is_stuck && !running.is_empty()).then(|| self.why_no_race_is_won(running, step))
    }

    /// The first rule, in Patroni's order, that none of these running members passes.
    fn why_no_race_is_won(&self, running: NodeSet<W>, step: &Step<'_, W>) -> Reason<'_, W> {
        let able = self.promotable(step) & running;
        let admitted = able & self.admitted(step);
        let near = admitted - step.get(self.signals.lagging);
        let current = near - step.get(self.vars.outdated);
        let racers = current & self.racers(step);
        let voted = racers.filter(|node| self.has_votes(node, self.respondents(node, step), step));
        if able.is_empty() {
            Reason::keyed("patroni.all_nofailover", running)
        } else if admitted.is_empty() {
            Reason::keyed("patroni.no_synchronous_standby", able)
        } else if near.is_empty() {
            Reason::keyed("patroni.replicas_lag", admitted)
        } else if current.is_empty() {
            Reason::keyed("patroni.old_timeline", near)
        } else if racers.is_empty() {
            Reason::keyed("patroni.not_in_failsafe", current)
        } else if voted.is_empty() {
            Reason::keyed("patroni.newest_unknown", racers)
        } else {
            Reason::keyed("patroni.better_member", voted)
        }
    }
}
