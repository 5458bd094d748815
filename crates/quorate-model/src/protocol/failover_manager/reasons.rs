//! Why there is no writable primary, and what a timeline says about it.

use super::FailoverManager;
use super::settings::Restart;
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{NodeSet, Reason, State, Step, Timer};

impl<const W: usize> FailoverManager<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let (db, primary) = (&self.db, self.db.newest(step));
        let primary_set = NodeSet::single(primary);
        let reason_for =
            |key, nodes: NodeSet<W>| (!nodes.is_empty()).then(|| Reason::keyed(key, nodes));
        if step.has(db.signals.primary, primary) {
            if let Some(withheld) = self.withheld(primary, step) {
                return vec![withheld];
            }
            let waiting = db.why_commits_wait(self.quorum(primary, step), step);
            let stopped = step.get(self.signals.disconnected).when(waiting.is_some());
            let stopped = reason_for("failover_manager.retries_exhausted", stopped);
            let stopped = stopped.map(Reason::needs_operator);
            return stopped.into_iter().chain(waiting).collect();
        }
        if !self.waits.promote.nodes(step).is_empty() {
            return Vec::new();
        }
        let fenced = step.get(self.signals.fenced) & primary_set;
        let starting = self.starting(step) & db.servers.live(step) & primary_set;
        let mut reasons = Vec::from_iter(reason_for("failover_manager.primary_fenced", fenced));
        reasons.extend(reason_for("failover_manager.no_api_server", starting));
        if !self.live(step).is_empty() {
            reasons.extend(self.why_no_failover(step));
        }
        reasons
    }

    fn why_no_failover(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let (db, settings, primary) = (&self.db, &self.settings, self.db.newest(step));
        let (live, primary_set) = (self.live(step), NodeSet::single(primary));
        let managers = step.get(self.signals.acting);
        if live.contains(primary) && settings.restart != Restart::Told {
            if !settings.makes_writable {
                let reason = Reason::keyed("failover_manager.primary_read_only", primary_set);
                return vec![reason.needs_operator()];
            }
            if let Err(blocked) = self.check_block(primary, step) {
                return vec![blocked];
            }
        }
        let standbys = db.followers(primary, step) & live;
        let exited = step.get(self.signals.exited) & standbys;
        let deciding = match self.election {
            Some(_) => managers & standbys,
            None => managers,
        };
        if deciding.is_empty() {
            let running = self.running_managers(step);
            let reason = if !exited.is_empty() {
                Reason::keyed("failover_manager.manager_exited", exited)
            } else if self.election.is_some() && standbys.is_empty() {
                Reason::keyed("failover_manager.no_replica", primary_set)
            } else if !running.is_empty() && self.locks.is_some() {
                Reason::keyed("failover_manager.no_lock_majority", running)
            } else if !running.is_empty() && self.api.is_some() {
                Reason::keyed("failover_manager.manager_without_api", running).follows()
            } else if self.managers.is_given() {
                Reason::keyed("failover_manager.no_manager", live).follows()
            } else {
                Reason::keyed("failover_manager.no_manager", live)
            };
            return vec![reason];
        }
        let suspecting = deciding & step.get(self.signals.suspecting);
        let obstacle = suspecting
            .first()
            .and_then(|manager| self.choice(manager, step).err());
        let is_over = self.election.is_some() && settings.auto_failover && suspecting == deciding;
        let over = is_over.then(|| Reason::keyed("failover_manager.election_over", suspecting));
        obstacle.into_iter().chain(over).collect()
    }
}

impl<const W: usize> Narrator<W> for FailoverManager<W> {
    fn fencing(&self, timer: Timer, _: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        self.fencing_remark(timer)
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.db.split_brains(state)
    }

    /// The primary runs, but only its replicas reach it.
    fn further_reason(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let primary = self.db.newest(step);
        let is_open =
            self.db.is_written(primary, step) && !self.db.refusals.nodes(step).contains(primary);
        if !step.has(self.db.signals.primary, primary) || is_open {
            return None;
        }
        let mut managers = step.get(self.signals.suspecting).iter();
        managers.find_map(|manager| self.veto_of_replicas(manager, step))
    }
}
