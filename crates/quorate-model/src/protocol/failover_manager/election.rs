//! repmgrd: the standbys elect the new primary (R `do_election`, `monitor_streaming_standby`).
//!
//! Each standby holds one election when its last attempt to reconnect has failed. It must see a node
//! of the primary's location and more than half of the active standbys and witnesses; the primary does
//! not count, so a lone standby promotes itself. A node is visible if its PostgreSQL answers. Among
//! those that also run repmgrd, the order is log position, `priority`, node ID.
//!
//! A standby that does not win enters degraded monitoring: it waits for the old primary, or follows a
//! promoted sibling unless it is ahead of it. It never holds a second election.
//!
//! A node whose PostgreSQL has ended is marked inactive by its own repmgrd, in the primary's table. A
//! standby counts by its last copy of that table.
//!
//! repmgrd exits at its start if its upstream does not answer. It is assumed to start after the local
//! PostgreSQL.

use super::FailoverManager;
use super::monitor::Choice;
use crate::automaton::{
    Counters, Delay, Node, NodeSet, ProcessCommand, Reason, Registry, SetId, Sets, Step, Timer,
    Waits,
};
use crate::protocol::daemons::Daemons;
use crate::protocol::{ProtocolContext, by_node};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::reader::{self, Reader};
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::step::StepExt;
use quorate_core::variables;
use std::cmp::Reverse;

/// The number of exits that are simulated: one more than systemd's default start limit. A unit that
/// outlasts them is assumed to restart repmgrd until its upstream answers.
const MAX_EXITS: u64 = 6;

pub(super) struct Election<const W: usize> {
    /// By the index of the node.
    priority: Vec<u64>,
    location: Vec<String>,
    /// Nodes for which the scenario has the database process. A witness without it answers while
    /// its node runs.
    has_database: NodeSet<W>,
    /// The process of the managers, if `managers` is one.
    daemon: Option<(String, ProcessSignals)>,
    vars: Variables,
}

variables! {
    struct Variables {
        /// Nodes on which repmgrd has made its check at the start, and has not ended since.
        started: SetId,
        exits: Counters,
        inactive: SetId,
        /// For each standby: the active standbys and witnesses in its copy of the table.
        voters: Sets,
        deactivate: Waits,
    }
}

impl<const W: usize> Election<W> {
    pub fn read(
        ctx: &ProtocolContext<'_>,
        servers: &Daemons<W>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let max = i64::from(i32::MAX);
        let priority = by_node::numbers_or(ctx, registry, "priority", &ctx.nodes, max, 100)?;
        let location = locations(ctx, registry)?;
        let process = params.text("managers")?.trim().strip_prefix("proc.");
        let daemon = ctx.processes.iter().find(|entry| Some(entry.0) == process);
        Ok(params.flag("election")?.then(|| Election {
            priority,
            location,
            has_database: registry.set_info(servers.process.works).domain,
            daemon: daemon.map(|(name, signals)| ((*name).to_owned(), *signals)),
            vars: Variables::register(ctx.name, registry),
        }))
    }

    pub fn signals(&self, world: &WorldSignals, signals: &mut Vec<SetId>) {
        match &self.daemon {
            Some((_, process)) => signals.extend([process.present, process.stopped]),
            None => signals.push(world.frozen),
        }
    }
}

/// The location of each node, by its index.
fn locations<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
) -> Result<Vec<String>> {
    let mut names = vec!["default".to_owned(); registry.nodes()];
    for node in ctx.nodes_or("location", NodeSet::EMPTY, registry)? {
        names[node.index()] = String::new();
    }
    let table = Reader::new(
        ctx.parameters.item("locations"),
        "a table of locations by node",
    )?;
    for (key, origin, item) in table.entries() {
        let node = registry.node_named(key).ok_or_else(|| {
            let names = registry
                .all_nodes()
                .iter()
                .map(|node| registry.node_name(node));
            ScenarioError::no_such(origin, "node", key, "unknown node", names)
        })?;
        names[node.index()] = reader::text(item)?.to_owned();
    }
    Ok(names)
}

impl<const W: usize> FailoverManager<W> {
    /// The name of repmgrd's process.
    pub(super) fn daemon(&self) -> Option<&str> {
        Some(&self.election.as_ref()?.daemon.as_ref()?.0)
    }

    /// Nodes on which repmgrd monitors, or will do so again after a hang.
    pub(super) fn started_daemons(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.election.as_ref().map_or(NodeSet::EMPTY, |election| {
            step.get(election.vars.started) - step.get(self.signals.exited)
        })
    }

    /// Servers and witnesses whose PostgreSQL answers.
    pub(super) fn databases(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (servers, Some(election)) = (&self.db.servers, &self.election) else {
            return self.live(step);
        };
        let down = election.has_database - step.get(servers.process.works);
        self.live(step) | (self.settings.witness - down) & step.get(servers.world.running)
    }

    pub(super) fn begin_daemons(&self, running: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(election) = &self.election {
            step.put(election.vars.started, running);
        }
    }

    /// Follows the starts of repmgrd, and returns the managers that monitor.
    pub(super) fn update_daemons(&self, running: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let (db, Some(election)) = (&self.db, &self.election) else {
            return running;
        };
        let present = match &election.daemon {
            Some((_, process)) => step.get(process.present) - step.get(process.stopped),
            None => running | step.get(db.servers.world.frozen),
        };
        let started = step.get(election.vars.started) & present;
        // repmgrd starts after the local PostgreSQL.
        let fresh = running - started - (db.servers.members - self.live(step));
        step.put(election.vars.started, started | fresh);
        for node in fresh | step.get(self.signals.exited) {
            self.check_upstream(election, node, fresh, running, step);
        }
        running & self.started_daemons(step)
    }

    /// A `fresh` repmgrd exits if its upstream does not answer. It counts as exited until it runs
    /// with an upstream that does, or its node stops running.
    fn check_upstream(
        &self,
        election: &Election<W>,
        node: Node,
        fresh: NodeSet<W>,
        running: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let db = &self.db;
        let upstream = db.source(node, step);
        let fails = upstream.is_some_and(|source| !self.answering(node, step).contains(source));
        let exits = step.count(election.vars.exits.at(node));
        if !fails || !step.has(db.servers.world.running, node) {
            step.set_count(election.vars.exits.at(node), 0);
            let is_over = running.contains(node) || !step.has(db.servers.world.running, node);
            step.remove_all(self.signals.exited, NodeSet::single(node).when(is_over));
        } else if fresh.contains(node) {
            step.insert(self.signals.exited, node);
            if let Some(name) = self.daemon().filter(|_| exits < MAX_EXITS) {
                step.set_count(election.vars.exits.at(node), exits + 1);
                let local = NodeSet::single(node);
                step.order_process(ProcessCommand::Exit, name, local);
            }
        }
    }

    /// An operator starts repmgrd where it has exited.
    pub(super) fn start_daemons(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let nodes = nodes & step.get(self.signals.exited);
        if let Some(name) = self.daemon().filter(|_| !nodes.is_empty()) {
            step.order_process(ProcessCommand::Start, name, nodes);
        }
    }

    /// Keeps the table of nodes, and the copies of the standbys that reach the primary.
    pub(super) fn update_records(&self, step: &mut Step<'_, W>) {
        let (db, Some(election)) = (&self.db, &self.election) else {
            return;
        };
        let primary = db.newest(step);
        let registered = db.followers(primary, step) | self.settings.witness;
        let reaching_primary = registered & db.servers.reach(primary, step);
        let reaching_primary = reaching_primary.when(step.has(db.signals.primary, primary));
        let reporting = reaching_primary & step.get(self.signals.acting);
        let process = &db.servers.process;
        let ended = election.has_database - (step.get(process.present) - step.get(process.stopped));
        let returned = reporting & self.databases(step) | db.primaries(step);
        let inactive = step.get(election.vars.inactive) - returned;
        step.put(election.vars.inactive, inactive);
        let notice = Delay::phase(self.settings.interval);
        election
            .vars
            .deactivate
            .keep((reporting & ended) - inactive, notice, step);
        for standby in reaching_primary & self.live(step) {
            step.put(election.vars.voters.at(standby), registered - inactive);
        }
        for node in db.primaries(step) {
            step.put(election.vars.voters.at(node), NodeSet::EMPTY);
        }
    }

    pub(super) fn fire_records(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(election) = &self.election
            && let Some(node) = election.vars.deactivate.over(timer, step)
        {
            step.insert(election.vars.inactive, node);
        }
    }

    /// The one election of a standby that has just declared its upstream down.
    pub(super) fn hold_election(&self, standby: Node, step: &mut Step<'_, W>) {
        if self.election.is_some()
            && step.get(self.vars.ordered).is_empty()
            && self.choice(standby, step) == Ok(standby)
        {
            let winners = self.waits.promote.nodes(step).with(standby);
            self.waits
                .promote
                .keep(winners, self.settings.promote, step);
        }
    }

    /// The running standbys that could hold an election.
    pub(super) fn electors(&self, election: &Election<W>, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.db.signals.readable)
            .filter(|node| !step.get(election.vars.voters.at(node)).is_empty())
    }

    /// The voters in a standby's copy of the table, and those of them that it sees.
    pub(super) fn electorate(
        &self,
        election: &Election<W>,
        standby: Node,
        step: &Step<'_, W>,
    ) -> (NodeSet<W>, NodeSet<W>) {
        let voters = step.get(election.vars.voters.at(standby)).with(standby);
        let answering =
            self.databases(step) & (step.get(self.db.signals.readable) | self.settings.witness);
        (
            voters,
            voters & answering & self.db.servers.reach(standby, step),
        )
    }

    /// The best candidate in a standby's view. A standby is promoted only if it picks itself.
    pub(super) fn elect(
        &self,
        election: &Election<W>,
        standby: Node,
        step: &Step<'_, W>,
    ) -> Choice<'_, W> {
        let (db, local, primary) = (&self.db, NodeSet::single(standby), self.view(standby, step));
        let no_replica = Reason::keyed("failover_manager.no_replica", NodeSet::single(primary));
        let readable = step.get(db.signals.readable);
        if !(db.followers(primary, step) & readable).contains(standby) {
            return Err(no_replica);
        }
        let (voters, visible) = self.electorate(election, standby, step);
        let monitored = visible & step.get(self.signals.acting);
        let promoted = monitored & step.get(db.signals.primary);
        if !promoted.is_empty() && !db.diverged(step).contains(standby) {
            return Err(no_replica);
        }
        let home = &election.location[primary.index()];
        if visible
            .iter()
            .all(|node| election.location[node.index()] != *home)
        {
            return Err(Reason::keyed(
                "failover_manager.location_unreachable",
                local,
            ));
        }
        if let Some(veto) = self.veto_of_replicas(standby, step) {
            return Err(veto);
        }
        self.check_block(standby, step)?;
        if 2 * visible.len() <= voters.len() {
            return Err(Reason::keyed("failover_manager.no_majority", visible)
                .with([visible.len(), voters.len()]));
        }
        let eligible = (monitored & readable) - promoted - self.settings.never_promoted;
        let eligible = eligible.filter(|node| election.priority[node.index()] > 0);
        let best = db.most_advanced(eligible, step).iter();
        best.min_by_key(|node| Reverse(election.priority[node.index()]))
            .ok_or(no_replica)
    }

    /// Standbys in degraded monitoring that find the newest primary among their siblings.
    pub(super) fn degraded_followers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (db, Some(election)) = (&self.db, &self.election) else {
            return NodeSet::EMPTY;
        };
        let primary = db.newest(step);
        let degraded = step.get(self.signals.suspecting) & step.get(self.signals.acting);
        ((degraded - db.diverged(step)) & self.answering(primary, step))
            .filter(|standby| step.has(election.vars.voters.at(standby), primary))
    }
}
