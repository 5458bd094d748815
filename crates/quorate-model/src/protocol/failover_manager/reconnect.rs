//! How a MySQL or MariaDB replica reconnects to its source.
//!
//! It tries at once when it notices the loss of its connection, then every `connect_retry`. After
//! `source_retry_count` attempts its receiver stops until START REPLICA, a restart, or a failover.
//! Measured on MySQL 9.6: a reconnection after 60.4 s, and the end of the attempts after 549 s.
//! The time that an attempt waits for a silent source is not modelled.

use super::FailoverManager;
use crate::automaton::{Delay, Nanos, NodeSet, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

/// The most attempts that are simulated individually. With more, the offset of the next one is
/// drawn when the source is back.
/// Each one costs an event, and states in the search.
const MAX_TIMED_ATTEMPTS: u64 = 12;

/// Attempts that last longer than 30 days count as endless.
const ENDLESS: Nanos = Nanos(30 * 86_400 * Nanos::SECOND.0);

variables! {
    pub(super) struct Reconnect(period: Nanos, attempts: u64) {
        /// Replicas that wait for their next attempt.
        retrying: SetId,
        connect_retry: Waits,
        retry_count: Waits,
    }
}

impl Reconnect {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let attempts = params.integer("source_retry_count", 0, i64::MAX)? as u64;
        let period = params.duration_if_any("connect_retry")?;
        let period = period.filter(|period| *period > Nanos::ZERO);
        Ok(period.map(|period| Self::register(ctx.name, period, attempts, registry)))
    }

    /// From the first attempt to the last.
    fn retry_window(&self) -> Option<Nanos> {
        let time = self.period.0.checked_mul(self.attempts.checked_sub(1)?);
        time.map(Nanos).filter(|time| *time <= ENDLESS)
    }
}

impl<const W: usize> FailoverManager<W> {
    /// Updates replication. A replica that waits to retry, or has given up, does not connect.
    pub(super) fn update_streams(&self, step: &mut Step<'_, W>) {
        let (db, live) = (&self.db, self.live(step));
        let Some(reconnect) = self.reconnect else {
            return db.reconcile(live, step);
        };
        let stopped = self.signals.disconnected;
        let idle = step.get(reconnect.retrying) | step.get(stopped);
        let links = |source, all: NodeSet<W>, step: &Step<'_, W>| {
            (all - idle) & db.servers.reach(source, step)
        };
        db.reconcile_with(live, &links, step);
        self.schedule_retries(reconnect, live, step);
    }

    /// Runs the retry timers of the replicas that have lost their source.
    fn schedule_retries(&self, reconnect: Reconnect, live: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, stopped) = (&self.db, self.signals.disconnected);
        let [mut replicas, mut reachable, mut connected] = [NodeSet::EMPTY; 3];
        let accepting = live - db.refusals.nodes(step);
        for source in db.servers.members {
            let followers = db.followers(source, step);
            if !followers.is_empty() {
                replicas |= followers;
                reachable |=
                    (followers & db.servers.reach(source, step)).when(accepting.contains(source));
                connected |= db.connected(source, step);
            }
        }
        // A restart resets the attempts.
        let present = replicas - db.servers.ended(step);
        step.retain(stopped, present);
        let retrying = step.get(reconnect.retrying) & present;
        // Replicas that have just noticed the loss of their connection.
        let cut = (replicas & live) - reachable - connected - retrying - step.get(stopped);
        step.put(reconnect.retrying, retrying | cut);
        let trying = (retrying | cut) & live;
        let retry_window = reconnect.retry_window();
        let simulates_each = retry_window.is_some() && reconnect.attempts <= MAX_TIMED_ATTEMPTS;
        // Otherwise a timer runs only for the first retry, and once the source is reachable.
        let waiting = trying
            & (reconnect.connect_retry.nodes(step) | cut | reachable | trying.when(simulates_each));
        let delay = |node, _: &Step<'_, W>| {
            if simulates_each || cut.contains(node) {
                Delay::Fixed(reconnect.period)
            } else {
                Delay::phase(reconnect.period)
            }
        };
        reconnect.connect_retry.keep_each(waiting, &delay, step);
        if let Some(retry_window) = retry_window {
            reconnect
                .retry_count
                .keep(trying - reachable, Delay::Fixed(retry_window), step);
        }
    }

    pub(super) fn start_replicas(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(reconnect) = self.reconnect {
            let nodes = nodes & self.live(step);
            step.remove_all(reconnect.retrying, nodes);
            step.remove_all(self.signals.disconnected, nodes);
        }
    }

    pub(super) fn fire_reconnect(&self, timer: Timer, step: &mut Step<'_, W>) {
        let (db, Some(reconnect)) = (&self.db, self.reconnect) else {
            return;
        };
        if let Some(node) = reconnect.retry_count.over(timer, step) {
            step.remove(reconnect.retrying, node);
            step.insert(self.signals.disconnected, node);
        } else if let Some(node) = reconnect.connect_retry.over(timer, step)
            && let Some(source) = db.source(node, step)
            && self.answering(node, step).contains(source)
        {
            step.remove(reconnect.retrying, node);
            // A primary whose commits have been waiting has written nothing to catch up on.
            if !(step.get(db.signals.writable) | step.get(db.signals.stale)).contains(source) {
                self.update_streams(step);
                db.skip_catch_up(node, step);
            }
        }
    }
}
