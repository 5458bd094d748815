//! PostgreSQL under Patroni: whoever holds a key in a store is the primary.
//!
//! # Specification
//!
//! Sources: (S) `ha.py`, `api.py`, `quorum.py`, `dcs/`, `watchdog/base.py` and `postgresql/sync.py` of
//! Patroni 3.0.2 and 4.1.0; (M) this project's measurements of 3.0.2 with PostgreSQL 15 and etcd 3.4;
//! (T) a few trials of 4.1.4, which settle outcomes but not distributions. Replication itself is
//! [`streaming`](super::streaming).
//!
//! **The key** (`key`). The leader renews it once in `loop_wait`; it runs out `ttl` after the last
//! renewal. A store that elects a leader of its own starts all times anew, so the loss of a machine
//! that leads both costs more than `ttl` (M). A primary whose renewal fails for `retry_timeout` steps
//! down, healthy as it is; with `failsafe_mode` it goes on while *every* known member answers (S
//! _handle_dcs_error). A Patroni that is killed or hangs demotes no server: its PostgreSQL takes writes
//! beside the new primary (M) unless a watchdog resets the machine. A watchdog whose timeout is below
//! `loop_wait` is not activated, and if it is `required` no member leads (S). Up to 3.0.2 a leader that
//! thaws may overwrite the key of its successor, whose writes are then rewound (M; S etcd3.py). It always
//! does if only its PostgreSQL hung (M: five of five in `quorate-analysis/tests/measure/gray/postmaster.csv`).
//!
//! On ZooKeeper the key lasts as long as the session, which the server limits to 2 to 20 ticks. The
//! client renews it outside the loop, so a leader whose PostgreSQL hangs keeps the key (S; T).
//!
//! **The race** (`race`). Without a key each member asks all others, and waits 2 s for the silent.
//! It stands back if it is tagged `nofailover`; if a member without that tag is a primary, has more
//! of the log, or has as much and a higher `failover_priority`; if it is on an old timeline with
//! `check_timeline`; if the last leader did not know it in `failsafe_mode`; or if it is more than
//! `maximum_lag_on_failover` behind what the leader last wrote *to the store*: the limit does not bound
//! what an isolated primary loses (S _is_healthiest_node; M). A loser follows no primary and tries again
//! in every loop. Before 3.1 an old primary that finds the key free takes it, whoever has led meanwhile.
//!
//! **A PostgreSQL that crashes** (`postgres`) is started again at the next loop and stays the primary.
//! The key is given up after `primary_start_timeout`, or when the start fails (S post_recover).
//! `/primary` answers 200 meanwhile (S api.py; M).
//!
//! **Synchronous mode** (`synchronous`). Only the last leader and the standbys named in the store
//! may race. A silent standby holds up all commits until its member key has run out and the leader
//! has looked (M); one that shuts down is released first (S; T). Without standbys the leader goes on
//! alone, unless the mode is strict.
//!
//! In `quorum` mode all replicas are named, those with `nofailover` only if the others are too few, and
//! a candidate needs the votes of enough of them. A new primary keeps the quorum for one loop, with the
//! old leader in it (S; T). While the old primary still writes, all candidates lose the first race and
//! thereby take its quorum away (T). Without quorum mode that happened in 2 of 32 trials (M) and is left out.
//!
//! **Replicas** (`replicas`). One with `replicatefrom` streams from that member while its key exists,
//! and is not synchronous. Without an archive, an absent member can catch up while its slot or
//! `wal_keep_size` holds the log; the slot goes `member_slots_ttl` after its key (S).
//!
//! **Pause**: nothing is started, promoted or demoted, and the watchdog is off. A leader whose
//! PostgreSQL has ended deletes the key, so `resume` begins a race. A member learns of both from the store.
//!
//! **A standby cluster** (`clusters`) has a key of its own. Its leader streams from the other cluster's
//! primary, and its replicas from it. Only an operator promotes it. The other cluster is not told, and
//! what it accepts from then on counts as lost.
//!
//! **Gray failures.** Packet loss makes whole loops fail (`requests`). A leader whose disk is slow or
//! stalled keeps the key while its commits hang (M), and a stalled one cannot switch over. A primary with
//! a full disk crashes after each promotion, but every start succeeds, so it keeps the key too (Patroni
//! issues 1663 and 2277). Patroni keeps its connection to a PostgreSQL that refuses new ones, so a
//! hang of the postmaster alone (`freeze` with `which = "parent"`) causes no failover (M). A Patroni
//! that refuses them fails health checks, and is not heard in a race or by failsafe mode. All keys go
//! when etcd revokes its leases; a primary that reaches it takes the leader key again.
//!
//! # Not modelled
//!
//! A slow store, the seconds that a member loses on a dead endpoint of the store, the seconds for which a
//! synchronous standby delays its shutdown, `nostream`, several standby clusters or one with other
//! settings. A PostgreSQL that Patroni has shut down stays in `proc.NAME`: ask `readable`.
//! Under packet loss a demotion can wait for the replicas for a minute and a half (M); here it is
//! immediate. A stalled disk delays neither a start nor a promotion.

mod clusters;
mod key;
mod postgres;
mod race;
mod reasons;
mod replicas;
mod requests;
mod settings;
mod synchronous;

use super::daemons::Daemons;
use super::refusals::Refusals;
use super::streaming::{self, Streaming};
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Command, Mark, Node, NodeSet, Reason, Registry, Replication, SetId, Sets, State,
    Step, Timer, Waits,
};
use crate::scenario::error::Result;
use clusters::Cluster;
use quorate_core::{signals, variables};
use requests::Requests;
use settings::Settings;

/// One cluster, with its standby cluster if it has one.
pub struct Patroni<const W: usize> {
    name: String,
    first: Node,
    agents: Daemons<W>,
    /// Members whose REST API refuses connections.
    refusals: Refusals,
    requests: Option<Requests<W>>,
    postgres: String,
    db: Streaming<W>,
    clusters: Vec<Cluster<W>>,
    /// Whether a replica can stream from another one.
    has_relays: bool,
    settings: Settings<W>,
    signals: Signals,
    vars: Variables,
    waits: PatroniWaits,
}

signals! {
    /// The signals that scenarios can use, beside the signals of replication.
    struct Signals {
        /// The member named in the leader key, even if it has failed.
        key,
        /// Members on which `GET /primary` returns 200; use it for HAProxy and Keepalived health
        /// checks.
        leader,
        /// Members on which `GET /replica` returns 200.
        replica,
        /// Members that are more than `maximum_lag_on_failover` behind.
        lagging,
        /// All members, while the cluster is paused.
        paused,
        /// Members of the standby cluster.
        standby,
        /// Members on which `GET /standby-leader` returns 200.
        standby_leader,
        /// Members of a cluster whose standby cluster has been promoted, until `demote_cluster`.
        replaced,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "PostgreSQL with Patroni",
    version: "3.0.2",
    models: "leader key on etcd, Consul, ZooKeeper or Kubernetes, leader race, lag limit, \
             synchronous and quorum modes, failsafe mode, watchdog, pause, tags and priorities, \
             switchover, pg_rewind and rebuilds, replication slots, cascading replication, a \
             standby cluster, packet loss to the DCS, disk faults",
    leaves_out: "a slow DCS, the tag nostream, several standby clusters",
    evidence: "lab; source code",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process` and `postgres_process`; `cut`, \
             `partition` and node failure; any fault of the DCS (`store`).",
    signals: &[
        ("NAME", streaming::Signals::MEANINGS),
        ("NAME", Signals::MEANINGS),
    ],
    actions: &[
        (
            "switchover",
            "Runs patronictl switchover to the named node, or by default to the best replica.",
        ),
        (
            "failover",
            "Runs patronictl failover: like `switchover`, but it ignores synchronous mode and needs \
             no leader. The lag limit applies only while a leader is running.",
        ),
        (
            "reinit",
            "Runs patronictl reinit on the named nodes, or by default on all in `broken`.",
        ),
        ("pause", "Runs patronictl pause."),
        ("resume", "Runs patronictl resume."),
        (
            "promote_cluster",
            "Promotes the standby cluster, as patronictl promote-cluster does. The other cluster \
             is not stopped.",
        ),
        (
            "demote_cluster",
            "Makes the cluster of the named nodes, or by default the one in `replaced`, a standby \
             cluster, as patronictl demote-cluster does.",
        ),
    ],
};

const ACTIONS: [&str; 7] = names(ABOUT.actions);

variables! {
    struct Variables {
        /// Where Patroni has started PostgreSQL, and where its process existed at the last
        /// reaction.
        started: SetId = "opened",
        present: SetId,
        /// Where Patroni has started it and has not seen it run yet.
        starting: SetId,
        /// Patronis that were stopped at the last reaction.
        left: SetId,
        /// A leader that is shutting down, until it has a successor. Its host still refuses connections.
        parting: SetId,
        /// Patronis whose loop runs and reaches the store.
        connected: SetId,
        /// Members that last read in the store that the cluster is paused.
        idle: SetId,

        /// Members that believe that they hold the key, and those that have missed a renewal.
        believing: SetId,
        overdue: SetId,
        /// Members whose watchdog is open, and those that it has just reset.
        guarded: SetId,
        reset: SetId,
        /// Frozen old leaders with the key in their cache.
        stale_leaders: SetId = "dreaming",
        /// Old leaders whose loop has read the key and waits for a PostgreSQL that hangs.
        querying: SetId,
        /// Members whose member key exists, now and at the leader's last renewal.
        registered: SetId,
        topology: SetId,
        /// Members whose keys have not been renewed since the store was without a leader.
        extended: SetId,
        /// Members that have been asked to take over.
        candidate: SetId,
        /// Members that have lost a race since the key became free.
        beaten: SetId,
        /// In each cluster, the member that was promoted last.
        promoted: SetId,
        /// With `check_timeline`: those that have not streamed since that promotion.
        outdated: SetId,

        /// For each primary: its `synchronous_standby_names`.
        standbys: Sets,
        /// New primaries that still have the quorum of their predecessor; those of them that were
        /// not in it, and so wait for one more member.
        settling: SetId,
        outsider: SetId,
        /// Silent standbys that are more than `maximum_lag_on_syncnode` behind.
        trailing: SetId,
    }
}

variables! {
    struct PatroniWaits {
        /// Until the first loop in which a leader fails to renew its key.
        renewal: Waits,
        ttl: Waits,
        member_ttl: Waits,
        /// `retry_timeout`, after which that leader demotes itself.
        retry: Waits,
        watchdog: Waits,
        /// Until a replica is more than `maximum_lag_on_failover` behind.
        lag: Waits,
        start: Waits,
        recovery: Waits,
        start_timeout: Waits,
        race: Waits,
        promote: Waits,
        follow: Waits,
        shutdown: Waits,
        /// Until a leader rewrites `synchronous_standby_names`.
        synchronous: Waits,
        sync_lag: Waits,
        /// Until a paused leader without PostgreSQL deletes the key.
        release: Waits,
        /// Until the log that an absent replica needs is removed.
        slot: Waits,
    }
}

impl<const W: usize> Patroni<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name) = (ctx.parameters, ctx.name);
        let (agents, servers) = (
            Daemons::of(ctx, "process")?,
            Daemons::of(ctx, "postgres_process")?,
        );
        let settings = Settings::read(ctx, registry)?;
        let clusters = clusters::read(ctx, registry)?;
        let may_lead = clusters[0].members - settings.nofailover;
        let first = ctx.nodes.iter().find(|node| may_lead.contains(**node));
        Ok(Patroni {
            name: name.to_owned(),
            first: *first
                .ok_or_else(|| params.error("tags.nofailover", "no member may be the primary"))?,
            agents,
            refusals: Refusals::of(ctx, &agents, registry),
            requests: Requests::new(ctx, settings.loop_wait, settings.retry_timeout, registry),
            postgres: params.text("postgres_process")?.to_owned(),
            db: Streaming::new(ctx, servers, settings::diverged(params)?, registry)?
                .with_disks(&registry.gray),
            has_relays: clusters.len() > 1 || settings.replicate_from.iter().any(Option::is_some),
            clusters,
            settings,
            signals: Signals::register(name, agents.members, registry),
            vars: Variables::register(name, registry),
            waits: PatroniWaits::register(name, registry),
        })
    }

    /// Patronis whose loop runs: it hangs with its PostgreSQL.
    fn looping(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.agents.live(step) - step.get(self.db.servers.process.frozen)
    }

    /// Members that reach the store and are not paused.
    fn acting(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.connected) - step.get(self.vars.idle)
    }

    fn readable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.db.signals.readable)
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let announced = self.follow_exits(step);
        let was_connected = step.get(self.vars.connected);
        let ageing = self.follow_store(step);
        self.update_streams(step);
        self.release_standbys(announced, was_connected, step);
        self.acknowledge(step);
        self.update_key(ageing, step);
        self.update_lag(step);
        let detached = self.update_losers(step);
        if !detached.is_empty() {
            self.update_streams(step);
            self.acknowledge(step);
        }
        self.update_postgres(was_connected, step);
        self.update_followers(step);
        self.update_slots(step);
        self.update_race(detached, step);
        self.update_standbys(step);
        self.publish(step);
        self.crash_without_space(step);
        self.boot(step);
    }

    fn acknowledge(&self, step: &mut Step<'_, W>) {
        self.db
            .acknowledge(&|primary, step| self.quorum(primary, step), step);
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let signals = &self.signals;
        let answering = self.looping(step) - self.refusals.nodes(step);
        let leading = answering & step.get(self.vars.believing);
        let standby = step.get(signals.standby);
        let replicas = self.readable(step) - self.db.primaries(step);
        step.put(signals.leader, leading - standby);
        step.put(signals.standby_leader, leading & standby & replicas);
        let balanced = replicas - (leading & standby) - self.settings.noloadbalance;
        step.put(signals.replica, answering & balanced);
    }
}

impl<const W: usize> Protocol<W> for Patroni<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        for cluster in &mut self.clusters {
            cluster.link(resolve)?;
        }
        self.db.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Patroni<W> {
    fn fencing(&self, timer: Timer, _: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        let leader = NodeSet::single(self.waits.watchdog.node(timer)?);
        Some(Remark::new("watchdog-fences-leader", leader).by(leader))
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.db.split_brains(state)
    }

    /// A Patroni that is dead or cut off from the store does so later, and has a reason of its own.
    fn restarts(&self, process: &str, state: &State<W>) -> NodeSet<W> {
        (self.agents.members - state.set(self.signals.paused)).when(process == self.postgres)
    }
}

impl<const W: usize> Automaton<W> for Patroni<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = [
            self.agents.reads(),
            self.db.reads(),
            vec![self.agents.world.up],
        ]
        .concat();
        for cluster in &self.clusters {
            cluster.signals(&mut reads);
        }
        reads.extend(self.refusals.0);
        reads.extend(self.requests.iter().flat_map(Requests::reads));
        reads
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(&self.db)
    }

    fn commands(&self) -> Vec<&str> {
        match self.settings.watchdog {
            Some(_) => vec!["proc", "node"],
            None => vec!["proc"],
        }
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let (vars, all) = (&self.vars, self.agents.members);
        self.db.begin(self.first, step);
        for id in [vars.started, vars.connected, vars.registered, vars.topology] {
            step.put(id, all);
        }
        step.insert(vars.promoted, self.first);
        step.put(self.signals.standby, all - self.peers(self.first));
        for cluster in &self.clusters {
            let others = (cluster.members - self.settings.nofailover).first();
            let leader = others.map(|node| {
                if cluster.members.contains(self.first) {
                    self.first
                } else {
                    node
                }
            });
            step.insert_all(self.signals.key, leader.into_iter().collect());
        }
        if self.settings.lacks_watchdog {
            self.db.demote(all, step);
            self.release(all, step);
        }
        for id in [self.signals.paused, vars.idle] {
            step.put(id, all.when(self.settings.paused));
        }
        step.put(vars.believing, step.get(self.signals.key));
        self.name_standbys(self.first, step);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let waits = &self.waits;
        let failed = self
            .requests
            .as_ref()
            .and_then(|requests| requests.fire(timer, step));
        if let Some(node) = failed.or_else(|| waits.renewal.over(timer, step)) {
            step.insert(self.vars.overdue, node);
        } else if let Some(node) = [waits.ttl, waits.shutdown, waits.release]
            .iter()
            .find_map(|wait| wait.over(timer, step))
        {
            step.remove(self.signals.key, node);
        } else if let Some(node) = waits.member_ttl.over(timer, step) {
            step.remove(self.vars.registered, node);
        } else if let Some(node) = waits.retry.over(timer, step) {
            self.db.step_down(NodeSet::single(node), step);
            step.remove(self.vars.believing, node);
        } else if let Some(node) = waits.watchdog.over(timer, step) {
            self.reset(node, step);
        } else if let Some(node) = waits.lag.over(timer, step) {
            step.insert(self.signals.lagging, node);
        } else if let Some(node) = waits.start.over(timer, step) {
            self.recover(node, step);
        } else if let Some(node) = waits.start_timeout.over(timer, step) {
            self.give_up(node, step);
        } else if let Some(node) = waits.race.over(timer, step) {
            step.remove_all(self.vars.parting, self.peers(node));
            step.insert(self.signals.key, node);
        } else if let Some(node) = waits.promote.over(timer, step) {
            self.promote(node, step);
        } else if let Some(node) = waits.follow.over(timer, step) {
            self.follow(node, step);
        } else if let Some(node) = waits.sync_lag.over(timer, step) {
            step.insert(self.vars.trailing, node);
        } else if let Some(node) = waits.slot.over(timer, step) {
            step.insert(self.db.signals.broken, node);
        } else if let Some(node) = waits.synchronous.over(timer, step) {
            self.name_standbys(node, step);
        } else if waits.recovery.over(timer, step).is_none() {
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
        match action {
            "switchover" | "failover" => self.hand_over(nodes, action == "failover", step),
            "reinit" => {
                let broken = step.get(self.db.signals.broken);
                let targets = nodes.or(broken);
                // A copy of the promoted cluster is of no use to the one that it has replaced.
                let targets = targets - step.get(self.signals.replaced);
                if !targets.is_empty() {
                    self.db.reinitialize(targets, step);
                }
            }
            "pause" | "resume" => {
                let targets = self.addressed(nodes, self.agents.members, step);
                let others = step.get(self.signals.paused) - targets;
                step.put(
                    self.signals.paused,
                    others | targets.when(action == "pause"),
                );
            }
            "promote_cluster" => self.promote_cluster(nodes, step),
            "demote_cluster" => self.demote_cluster(nodes, step),
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
