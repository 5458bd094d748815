//! Failure detection, and the choice of a successor by a manager outside of the database.
//!
//! With `asks_replicas` a manager does nothing while a replica in its reach reports a connection (O
//! UnreachableMaster, X `slave_receiving_events`, C `AreWalReceiversDown`). After a silent failure
//! that lasts `link_timeout`. A manager that starts takes the newest primary for the primary.
//!
//! A server that refuses new connections fails Orchestrator's check, but its replicas stay connected, so
//! there is no failover (its issue 1015). Not modelled: Orchestrator restarts their replication if all of
//! them lag, which then leads to one (O UnreachableMasterWithLaggingReplicas).
//!
//! `promotion_lag_limit` compares a heartbeat table, so a replica's lag grows from the moment that it
//! stops streaming, also if the cause is the failure of the primary (O `checkAndRecoverDeadMaster`).

use super::FailoverManager;
use super::settings::Restart;
use crate::automaton::{
    Delay, Nanos, Node, NodeSet, Reason, Registry, Replication, SetId, Step, Timer, Waits,
};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

/// The server to promote, or the rule that forbids a failover.
pub(super) type Choice<'a, const W: usize> = std::result::Result<Node, Reason<'a, W>>;

variables! {
    /// The lag from which a replica is not promoted.
    pub(super) struct LagLimit(limit: Nanos) {
        lagging: SetId,
        lag_limit: Waits,
    }
}

impl LagLimit {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let limit = ctx.parameters.duration("promotion_lag_limit")?;
        Ok((limit > Nanos::ZERO).then(|| Self::register(ctx.name, limit, registry)))
    }
}

impl<const W: usize> FailoverManager<W> {
    /// The server that a manager takes for the primary.
    pub(super) fn view(&self, manager: Node, step: &Step<'_, W>) -> Node {
        let monitored = match self.election {
            Some(_) if self.db.primaries(step).contains(manager) => Some(manager),
            Some(_) => self.db.source(manager, step),
            None => step.get(self.vars.view.at(manager)).first(),
        };
        monitored.unwrap_or_else(|| self.db.newest(step))
    }

    pub(super) fn set_view(&self, manager: Node, primary: Node, step: &mut Step<'_, W>) {
        let differs = primary != self.db.newest(step);
        step.assign(self.vars.unaware, manager, differs);
        step.put(
            self.vars.view.at(manager),
            NodeSet::single(primary).when(differs),
        );
    }

    /// Whether a manager's health check succeeds.
    pub(super) fn sees_primary(&self, manager: Node, step: &Step<'_, W>) -> bool {
        let primary = self.view(manager, step);
        self.answering(manager, step).contains(primary) || self.is_ready(primary, manager, step)
    }

    /// A manager that has missed a failover learns of it from the servers that it reaches.
    fn update_views(&self, step: &mut Step<'_, W>) {
        let (db, newest) = (&self.db, self.db.newest(step));
        for manager in step.get(self.vars.unaware) {
            let (old, answering) = (self.view(manager, step), self.answering(manager, step));
            let is_demoted = answering.contains(old) && !db.primaries(step).contains(old);
            let may_switch = self.selection.is_none() || step.has(self.signals.suspecting, manager);
            let finds_newest = (answering & step.get(db.signals.primary)).contains(newest);
            if is_demoted || may_switch && finds_newest || !step.has(self.signals.acting, manager) {
                self.set_view(manager, newest, step);
                step.remove(self.signals.suspecting, manager);
            }
        }
    }

    /// Runs the managers' health checks, and begins a promotion if none is in progress.
    pub(super) fn watch_primary(&self, step: &mut Step<'_, W>) {
        let (settings, waits) = (&self.settings, &self.waits);
        self.update_views(step);
        self.update_lag(step);
        let managers = step.get(self.signals.acting);
        let seeing = managers.filter(|manager| self.sees_primary(manager, step));
        let remembering = managers | self.started_daemons(step);
        step.retain(self.signals.suspecting, remembering - seeing);
        let suspecting = step.get(self.signals.suspecting);
        let checks = |manager, step: &Step<'_, W>| {
            let silent = self.db.servers.silent(manager, step);
            if silent.contains(self.view(manager, step)) {
                Delay::after(settings.silent, settings.interval)
            } else {
                Delay::after(settings.refused, settings.interval)
            }
        };
        waits
            .monitor
            .keep_each(managers - seeing - suspecting, &checks, step);

        let is_blocked = self.is_blocked(step);
        let mut promoting = waits.promote.nodes(step) & self.live(step);
        if promoting.is_empty() {
            promoting = self.next_promotion(seeing, step).into_iter().collect();
        }
        waits.promote.keep(promoting, settings.promote, step);
        step.retain(self.vars.ordered, promoting);
        let blocked = suspecting.when(is_blocked && promoting.is_empty());
        let blocked = blocked.filter(|manager| self.veto_of_replicas(manager, step).is_none());
        step.put(self.signals.blocked, blocked);
        self.update_selection(step);
    }

    /// The server to promote: the primary itself if it is back read-only and one of the managers
    /// `seeing` it makes it writable, or else the choice of a manager that has declared it down.
    fn next_promotion(&self, seeing: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        let (settings, primary) = (&self.settings, self.db.newest(step));
        let reinstates = settings.restart == Restart::Told
            || (settings.makes_writable && !self.is_blocked(step));
        if reinstates
            && !(seeing - step.get(self.vars.unaware)).is_empty()
            && (self.live(step) - self.db.primaries(step)).contains(primary)
        {
            return Some(primary);
        }
        // Standbys that elect decide only once, in `hold_election`.
        let suspecting = step.get(self.signals.suspecting);
        let mut deciding = suspecting.when(self.election.is_none()).iter();
        deciding.find_map(|manager| self.choice(manager, step).ok())
    }

    pub(super) fn is_blocked(&self, step: &Step<'_, W>) -> bool {
        !self.waits.block_period.nodes(step).is_empty()
    }

    /// A manager that asks the replicas waits while one of them, or a witness, sees the primary.
    pub(super) fn veto_of_replicas(
        &self,
        manager: Node,
        step: &Step<'_, W>,
    ) -> Option<Reason<'_, W>> {
        if !self.settings.asks_replicas {
            return None;
        }
        let (db, primary) = (&self.db, self.view(manager, step));
        let acting = step.get(self.signals.acting);
        let in_sight = db.servers.reach(primary, step);
        let in_sight = in_sight.when(step.has(db.signals.primary, primary));
        let replicas = match self.election {
            Some(_) => db.followers(primary, step) & acting & in_sight,
            None => db.connected(primary, step),
        };
        let witnesses = self.settings.witness & acting & in_sight;
        let queried = step.get(db.signals.readable) - db.refusals.nodes(step);
        let believing = (replicas & queried | witnesses) & db.servers.reach(manager, step);
        (!believing.is_empty())
            .then(|| Reason::keyed("failover_manager.primary_still_visible", believing))
    }

    /// The decision of a manager that has declared its primary down.
    pub(super) fn choice(&self, manager: Node, step: &Step<'_, W>) -> Choice<'_, W> {
        let (db, settings, local) = (&self.db, &self.settings, NodeSet::single(manager));
        if !settings.auto_failover {
            return Err(Reason::keyed("failover_manager.manual_failover", local));
        }
        if let Some(election) = &self.election {
            return self.elect(election, manager, step);
        }
        if let Some(veto) = self.veto_of_replicas(manager, step) {
            return Err(veto);
        }
        self.check_block(manager, step)?;
        let primary = self.view(manager, step);
        // Pods replicate from a Service, so one that has missed a failover is a replica like the others.
        let replicas = if self.api.is_some() && !step.has(self.vars.unaware, manager) {
            db.servers
                .members
                .filter(|node| db.source(node, step).is_some())
        } else {
            db.followers(primary, step)
        };
        let seen = replicas & db.servers.reach(manager, step) & step.get(db.signals.readable);
        let ready =
            self.with_api(seen - db.refusals.nodes(step), step) - step.get(db.signals.broken);
        self.check_failover_quorum(primary, ready, step)?;
        let best = db.most_advanced(ready - settings.never_promoted, step);
        let none = Reason::keyed("failover_manager.no_replica", NodeSet::single(primary));
        let best = (best & settings.preferred)
            .first()
            .or(best.first())
            .ok_or(none)?;
        let lags = |check: LagLimit| step.has(check.lagging, best) || db.lag(best) >= check.limit;
        if self.lag_limit.is_some_and(lags) {
            Err(Reason::keyed(
                "failover_manager.replica_lags",
                NodeSet::single(best),
            ))
        } else {
            Ok(best)
        }
    }

    pub(super) fn check_block(
        &self,
        manager: Node,
        step: &Step<'_, W>,
    ) -> std::result::Result<(), Reason<'_, W>> {
        if self.is_blocked(step) {
            Err(Reason::keyed(
                "failover_manager.blocked_after_failover",
                NodeSet::single(manager),
            ))
        } else {
            Ok(())
        }
    }

    fn update_lag(&self, step: &mut Step<'_, W>) {
        let (db, Some(check)) = (&self.db, self.lag_limit) else {
            return;
        };
        let behind = db.servers.members - db.primaries(step) - step.get(db.signals.streaming);
        step.retain(check.lagging, behind);
        let left = |node, _: &Step<'_, W>| Delay::Fixed(check.limit.since(db.lag(node)));
        check
            .lag_limit
            .keep_each(behind - step.get(check.lagging), &left, step);
    }

    pub(super) fn fire_lag_limit(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(check) = self.lag_limit
            && let Some(node) = check.lag_limit.over(timer, step)
        {
            step.insert(check.lagging, node);
        }
    }
}
