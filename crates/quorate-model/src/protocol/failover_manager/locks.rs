//! MaxScale's cooperative monitoring (X `update_cluster_lock_status`).
//!
//! Only a monitor that holds the locks of a majority of the servers acts: of all, or of those that it
//! sees running. One that cannot reach a majority releases its locks. A lock ends with its connection,
//! which takes `lock_timeout` if the monitor is silent. A monitor that has just got the locks waits as
//! many passes as it needs to declare a primary down.

use super::FailoverManager;
use crate::automaton::voting::Ballot;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Sets, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

variables! {
    pub(super) struct Locks(of_all: bool, timeout: Nanos) {
        /// Monitors that hold a majority, or held it when they fell silent.
        owners: SetId,
        /// For each monitor: the servers whose lock it holds.
        held: Sets,
        acquire_locks: Waits,
        lock_timeout: Waits,
    }
}

impl Locks {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        interval: Nanos,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let of_all = params.word(
            "cooperative_monitoring_locks",
            &[
                ("none", None),
                ("majority_of_all", Some(true)),
                ("majority_of_running", Some(false)),
            ],
        )?;
        let wait_timeout = interval + params.duration("monitor.timeout")?.times(2);
        let timeout = params
            .duration_if_any("lock_timeout")?
            .unwrap_or(wait_timeout);
        Ok(of_all.map(|of_all| Self::register(ctx.name, of_all, timeout, registry)))
    }
}

impl<const W: usize> FailoverManager<W> {
    pub(super) fn begin_locks(&self, monitors: NodeSet<W>, step: &mut Step<'_, W>) {
        if let (Some(locks), Some(first)) = (self.locks, monitors.first())
            && !monitors.intersects(step.get(locks.owners))
        {
            self.acquire(locks, first, step);
        }
    }

    /// The locks that a monitor holds or can take.
    fn within_reach(&self, locks: Locks, monitor: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let others = self.all_nodes.without(monitor).iter();
        others.fold(self.answering(monitor, step), |free, other| {
            free - step.get(locks.held.at(other))
        })
    }

    fn counted(&self, locks: Locks, monitor: Node, step: &Step<'_, W>) -> NodeSet<W> {
        if locks.of_all {
            self.db.servers.members
        } else {
            self.answering(monitor, step)
        }
    }

    pub(super) fn lock_ballot(&self, locks: Locks, monitor: Node, step: &Step<'_, W>) -> Ballot {
        Ballot::majority(
            self.counted(locks, monitor, step),
            self.within_reach(locks, monitor, step),
        )
        .noting(true, "locks")
    }

    fn can_win(&self, locks: Locks, monitor: Node, step: &Step<'_, W>) -> bool {
        2 * self.within_reach(locks, monitor, step).len() > self.counted(locks, monitor, step).len()
    }

    fn acquire(&self, locks: Locks, monitor: Node, step: &mut Step<'_, W>) {
        step.insert_all(
            locks.held.at(monitor),
            self.within_reach(locks, monitor, step),
        );
        step.insert(locks.owners, monitor);
    }

    /// The locks of a monitor that their servers cannot know to be abandoned.
    fn silent_locks(&self, locks: Locks, monitor: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let servers = &self.db.servers;
        let runs = step.has(servers.world.running, monitor);
        step.get(locks.held.at(monitor)) - servers.reach(monitor, step).when(runs)
    }

    /// Brings the locks up to date, and returns the monitors that may act.
    pub(super) fn update_locks(&self, monitors: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let Some(locks) = self.locks else {
            return monitors;
        };
        let ended = self.db.servers.ended(step);
        for node in self.all_nodes {
            step.remove_all(locks.held.at(node), ended);
        }
        for node in self.all_nodes - monitors {
            step.put(locks.held.at(node), self.silent_locks(locks, node, step));
            if step.get(locks.held.at(node)).is_empty() {
                step.remove(locks.owners, node);
            }
        }
        for monitor in monitors {
            if !self.can_win(locks, monitor, step) {
                step.remove(locks.owners, monitor);
                step.put(
                    locks.held.at(monitor),
                    self.silent_locks(locks, monitor, step),
                );
            }
        }
        let owners = monitors & step.get(locks.owners);
        for owner in owners {
            self.acquire(locks, owner, step);
        }
        let contenders = (monitors - owners).filter(|monitor| self.can_win(locks, monitor, step));
        locks
            .acquire_locks
            .keep(contenders, Delay::phase(self.settings.interval), step);
        let silent = self
            .all_nodes
            .filter(|node| !self.silent_locks(locks, node, step).is_empty());
        locks
            .lock_timeout
            .keep(silent, Delay::Fixed(locks.timeout), step);
        owners
    }

    /// Whether the monitor that decides has marked a server as the primary, if monitors cooperate.
    pub(super) fn has_primary_lock(&self, primary: Node, step: &Step<'_, W>) -> bool {
        self.locks.is_none_or(|locks| {
            step.get(locks.owners).iter().any(|owner| {
                self.view(owner, step) == primary && step.has(locks.held.at(owner), primary)
            })
        })
    }

    pub(super) fn fire_locks(&self, timer: Timer, step: &mut Step<'_, W>) {
        let Some(locks) = self.locks else { return };
        if let Some(monitor) = locks.acquire_locks.over(timer, step) {
            self.acquire(locks, monitor, step);
        } else if let Some(monitor) = locks.lock_timeout.over(timer, step) {
            step.remove_all(
                locks.held.at(monitor),
                self.silent_locks(locks, monitor, step),
            );
        }
    }
}
