//! A primary with replicas, and an external agent that promotes one: an operator, repmgrd, the
//! CloudNativePG operator, Orchestrator or the monitor of MaxScale. Parameters select their rules.
//!
//! # Specification
//!
//! Sources: (R) `repmgrd-physical.c` of repmgr 5.3.3; (O) `topology_recovery.go` and `analysis_dao.go`
//! of Orchestrator 3.2.6; (X) `mariadbmon/` and `monitor.cc` of MaxScale 24.02.3; (C)
//! `internal/controller/` and the instance manager of CloudNativePG 1.28.4. Failovers of repmgr and
//! the reconnection of MySQL 9.6 replicas were measured. Replication itself is
//! [`streaming`](super::streaming). Each file of this folder specifies its own rules.
//!
//! **Detection.** Each manager monitors the server that it takes for the primary, and declares it down
//! after `monitor.attempts` checks. A manager that a failover does not reach keeps the old primary.
//!
//! **Promotion** goes to the most advanced replica in reach, however far behind it is. Replicas in
//! reach follow. With `election`, the standbys decide among themselves, once.
//!
//! **Fencing** is the exception. An old primary that is partitioned or boots again accepts writes until
//! a manager with `auto_rejoin` or an operator reaches it, or until it fences itself.
//!
//! **Semi-synchronous** commits wait for `semi_sync_timeout`, and are then asynchronous until enough
//! replicas have caught up. They do not keep an isolated primary from acknowledging writes.
//!
//! # Not modelled
//!
//! Hooks, intermediate primaries, the primary lease of CloudNativePG 1.30, and the topology that a
//! failed recovery of Orchestrator leaves behind.

mod api_server;
mod ballot;
mod commits;
mod election;
mod fencing;
mod locks;
mod monitor;
mod promotion;
mod reasons;
mod reconnect;
mod selection;
mod settings;

use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::streaming::{self, Diverged, Streaming};
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::Narrator;
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Mark, Node, NodeSet, Reason, Registry, Replication, SetId, Sets, Step,
    Timer, Waits,
};
use crate::scenario::error::Result;
use api_server::ApiServer;
use election::Election;
use fencing::ChildNodes;
use locks::Locks;
use monitor::LagLimit;
use quorate_core::{signals, variables};
use reconnect::Reconnect;
use selection::Selection;
use settings::{Restart, Settings};

/// One database and its managers. Rules that are turned off have no state and no timers.
pub struct FailoverManager<const W: usize> {
    name: String,
    first: Node,
    all_nodes: NodeSet<W>,
    db: Streaming<W>,
    managers: OptionalSet<W>,
    cordoned: OptionalSet<W>,
    settings: Settings<W>,
    signals: Signals,
    vars: Variables,
    waits: ManagerWaits,
    reconnect: Option<Reconnect>,
    election: Option<Election<W>>,
    child_nodes: Option<ChildNodes>,
    api: Option<ApiServer<W>>,
    selection: Option<Selection>,
    locks: Option<Locks>,
    lag_limit: Option<LagLimit>,
}

signals! {
    /// The signals that scenarios can use, beside the signals of replication.
    struct Signals {
        /// Managers that are able to fail over: they run, and hold the locks or reach the API
        /// server if they need to.
        acting,
        /// Managers that consider the primary down.
        suspecting,
        /// Managers that would fail over but for `block_period`; `acknowledge` ends it.
        blocked,
        /// Standbys whose repmgrd exited because its upstream did not answer at its start.
        exited,
        /// Running servers that do not or cannot replicate from the newest primary, or whose
        /// repmgrd has exited; `rejoin` repairs them.
        astray,
        /// Replicas that have used up `source_retry_count` and no longer try to connect.
        disconnected,
        /// Primaries that their own repmgrd has stopped.
        fenced,
        /// Primaries whose semi-synchronous commits have timed out and no longer wait.
        unconfirmed,
        /// Nodes that are being drained and do not hold the primary.
        drained,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "A primary with replicas and an external failover manager",
    version: "",
    models: "asynchronous, semi-synchronous and quorum commits, replica reconnection, failure \
             detection by each manager, repmgr's election, witnesses, locations and fencing, \
             CloudNativePG's isolation check and failover quorum, Orchestrator's block period, \
             MaxScale's primary selection and locks, split brain, rejoining",
    leaves_out: "hooks, cascading replication, the primary lease of CloudNativePG 1.30",
    evidence: "source code; measurements of repmgr and of MySQL's reconnection",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process`; `cut`, `partition` and node \
             failure; any fault of the managers.",
    signals: &[
        ("NAME", streaming::Signals::MEANINGS),
        ("NAME", Signals::MEANINGS),
    ],
    actions: &[
        (
            "promote",
            "Promotes the named node. By default, promotes the most up-to-date server that \
             clients can reach, unless it is already the primary.",
        ),
        (
            "switchover",
            "Switches over to the named replica, or by default to any replica. The old primary \
             becomes a replica.",
        ),
        (
            "rejoin",
            "Points the named nodes, or by default all in `astray`, at the newest primary. \
             Rebuilds them and restarts their replication or repmgrd if necessary.",
        ),
        (
            "start_replica",
            "Runs START REPLICA on the named nodes, or by default on all in `disconnected`.",
        ),
        (
            "acknowledge",
            "Acknowledges the last recovery, which ends `block_period`.",
        ),
        (
            "drain",
            "Switches over if the primary is on a named node, and keeps it off those nodes until \
             `uncordon`. A maintenance task does this with `drain = \"NAME\"`.",
        ),
        (
            "uncordon",
            "Ends the drain of the named nodes, or by default of all.",
        ),
    ],
};

const ACTIONS: [&str; 7] = names(ABOUT.actions);

variables! {
    struct Variables {
        /// The old primary of a switchover.
        yielding: SetId,
        /// The server whose promotion an operator has ordered.
        ordered: SetId,
        /// A new primary that stays read-only until a `preferred` replica has its log.
        relay: SetId,
        /// Servers whose process has ended and has not taken up its role again.
        ended: SetId,
        /// Managers that monitor another server than the newest primary, and that server.
        unaware: SetId,
        view: Sets,
        cordoned: SetId,
    }
}

variables! {
    struct ManagerWaits {
        monitor: Waits,
        promote: Waits,
        handover: Waits,
        block_period: Waits,
        rejoin: Waits,
        isolation: Waits,
        semi_sync: Waits,
    }
}

impl<const W: usize> FailoverManager<W> {
    /// Reads the parameters, and registers signals, variables and timers.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name) = (ctx.parameters, ctx.name);
        let settings = Settings::read(ctx, registry)?;
        let mut servers = Daemons::of(ctx, "process")?;
        servers.members -= settings.witness;
        let first = ctx
            .nodes
            .iter()
            .find(|node| servers.members.contains(**node));
        let diverged = params.word(
            "diverged",
            &[
                ("rewind", Diverged::Rewind),
                ("rebuild", Diverged::Rebuild),
                ("stay", Diverged::Stay),
            ],
        )?;
        let signals = Signals::register(name, servers.members, registry);
        for id in [signals.acting, signals.suspecting, signals.blocked] {
            registry.set_domain(id, registry.all_nodes());
        }
        let help = "name the nodes on which a manager can act: managers = \"proc.repmgrd\", or \"raft.committing\" for the leader of several";
        Ok(FailoverManager {
            name: name.to_owned(),
            first: *first
                .ok_or_else(|| params.error("witness", "no member is left to hold the data"))?,
            all_nodes: registry.all_nodes(),
            db: Streaming::new(ctx, servers, diverged, registry)?,
            managers: if params.flag("needs_managers")? {
                OptionalSet::required(ctx, "managers", help)?
            } else {
                OptionalSet::read(ctx, "managers", NodeSet::EMPTY)?
            },
            cordoned: OptionalSet::read(ctx, "cordoned", NodeSet::EMPTY)?,
            signals,
            vars: Variables::register(name, registry),
            waits: ManagerWaits::register(name, registry),
            reconnect: Reconnect::read(ctx, registry)?,
            election: Election::read(ctx, &servers, registry)?,
            child_nodes: ChildNodes::read(ctx, registry)?,
            api: ApiServer::read(ctx, registry)?,
            selection: Selection::read(ctx, registry)?,
            locks: Locks::read(ctx, settings.interval, registry)?,
            lag_limit: LagLimit::read(ctx, registry)?,
            settings,
        })
    }

    /// The servers that run. A process that is fenced or waits for the API server does not count.
    fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.db.servers.live(step) - step.get(self.signals.fenced) - self.starting(step)
    }

    /// The servers that answer on a new connection.
    fn answering(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        (self.live(step) & self.db.servers.reach(to, step)) - self.db.refusals.nodes(step)
    }

    /// The managers that run, whether or not they may act.
    fn running_managers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.managers.value(step) & step.get(self.db.servers.world.running)
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        loop {
            self.follow_restarts(step);
            self.update_streams(step);
            let running = self.running_managers(step);
            let acting = self.update_daemons(running, step)
                & self.update_locks(running, step)
                & self.with_api(running, step);
            step.put(self.signals.acting, acting);
            self.update_records(step);
            self.watch_primary(step);
            if !self.adopt_selected(step) {
                break;
            }
        }
        self.update_handover(step);
        self.acknowledge_commits(step);
        self.update_fencing(step);
        self.update_strays(step);
    }

    /// A primary whose process starts again may not be one any more.
    fn follow_restarts(&self, step: &mut Step<'_, W>) {
        let (db, restart) = (&self.db, self.settings.restart);
        let ended = db.servers.ended(step);
        step.remove_all(self.signals.fenced, ended);
        self.start_instances(ended, step);
        if restart == Restart::ReadOnly || restart == Restart::Told && self.api.is_none() {
            let back = step.get(self.vars.ended) & db.servers.live(step);
            db.demote(back, step);
            step.put(
                self.vars.ended,
                (step.get(self.vars.ended) - back) | ended & db.primaries(step),
            );
        }
    }
}

impl<const W: usize> Protocol<W> for FailoverManager<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.managers.link(resolve)?;
        self.cordoned.link(resolve)?;
        if let Some(api) = &mut self.api {
            api.nodes.link(resolve)?;
        }
        self.db.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for FailoverManager<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        (self.election.is_some() || self.locks.is_some()).then_some(self)
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let (mut reads, world) = (self.db.reads(), &self.db.servers.world);
        reads.extend(world.reach.of(self.all_nodes));
        self.managers.signals(&mut reads);
        self.cordoned.signals(&mut reads);
        if let Some(api) = &self.api {
            api.nodes.signals(&mut reads);
        }
        if let Some(election) = &self.election {
            election.signals(world, &mut reads);
        }
        reads
    }

    fn commands(&self) -> Vec<&str> {
        Vec::from_iter(self.daemon().map(|_| "proc"))
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(&self.db)
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.db.begin(self.first, step);
        self.begin_again(step);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        let managers = self.running_managers(step);
        self.begin_daemons(managers, step);
        self.begin_locks(managers, step);
        self.begin_api(managers, step);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let waits = &self.waits;
        if let Some(node) = waits.monitor.over(timer, step) {
            step.insert(self.signals.suspecting, node);
            self.hold_election(node, step);
        } else if let Some(node) = waits.promote.over(timer, step) {
            self.promoted(node, step);
        } else if waits.handover.over(timer, step).is_some() {
            self.hand_over(step);
        } else if let Some(node) = waits.rejoin.over(timer, step) {
            self.repoint(NodeSet::single(node), step);
        } else if let Some(node) = waits.semi_sync.over(timer, step) {
            step.insert(self.signals.unconfirmed, node);
        } else if waits.block_period.over(timer, step).is_none() {
            // Each of these ignores the timers of the others.
            self.fire_fencing(timer, step);
            self.fire_reconnect(timer, step);
            self.fire_records(timer, step);
            self.fire_api(timer, step);
            self.fire_selection(timer, step);
            self.fire_locks(timer, step);
            self.fire_lag_limit(timer, step);
            self.db.fire(timer, step);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.explain(step)
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        let named_or = |others| nodes.or(others);
        let (all, members) = (self.all_nodes, self.db.servers.members);
        // A drain that names no protocol comes from a cluster manager, and affects only pods.
        let is_for_all =
            matches!(command, Command::Operator { protocol, .. } if protocol.is_empty());
        match action {
            "promote" => {
                self.promote_by_hand(named_or(step.get(self.db.servers.world.clients)), step)
            }
            "switchover" => self.switch_over(named_or(all - self.settings.never_promoted), step),
            "rejoin" => self.rejoin(named_or(all), step),
            "start_replica" => self.start_replicas(named_or(all), step),
            "acknowledge" => self.block(NodeSet::EMPTY, step),
            "drain" if self.api.is_some() || !is_for_all => {
                step.insert_all(self.vars.cordoned, nodes & members);
            }
            "uncordon" => step.remove_all(self.vars.cordoned, named_or(all)),
            _ => return,
        }
        if !matches!(action, "drain" | "uncordon") {
            step.mark(Mark::Return);
        }
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
