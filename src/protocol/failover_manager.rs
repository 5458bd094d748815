//! A primary with replicas, and somebody outside who promotes one: a person, repmgrd, the operator of
//! CloudNativePG, Orchestrator or the monitor of MaxScale. Their rules differ in parameters.
//!
//! # Specification
//!
//! Sources: (R) `repmgrd-physical.c` of repmgr 5.3.3; (O) `docs/failure-detection.md` and
//! `topology_recovery.go` of Orchestrator 3.2.6; (X) `MariaDB-Monitor.md` of MaxScale 24.02; (C) the
//! documentation and `internal/controller/` of CloudNativePG 1.28 to 1.30. Nothing was measured.
//! Replication itself is [`streaming`](super::streaming).
//!
//! **Detection.** A manager gives a primary up after `monitor.attempts` checks, each of which waits
//! `monitor.timeout` for one that is silent. With `asks_replicas` it does nothing while a replica in
//! its reach believes to be connected (O UnreachableMaster, X verify_master_failure, C): after a
//! silent death that lasts `link_timeout`, a minute with MySQL's default.
//!
//! **Promotion** goes to the most advanced replica in reach, however far behind it is; the others in
//! reach follow. With `election` the managers run on the replicas, and each needs to see more than half
//! of all standbys and witnesses, *the primary not counted*, and a node of the primary's `location`
//! (R do_election). So a lone standby promotes itself whenever it loses sight of the primary.
//! Orchestrator then leaves the cluster alone for `block_period`.
//!
//! **Nobody fences.** An old primary that is cut off or boots again takes writes until a manager with
//! `auto_rejoin` or a person reaches it, or until `isolation_timeout` without manager and replica (C).
//!
//! **Semi-synchronous** commits wait for `semi_sync_timeout` and are asynchronous from then on until
//! enough replicas have caught up: they do not keep an isolated primary from acknowledging.
//!
//! # Not modelled
//!
//! Priorities other than `never_promoted`, hooks, intermediate primaries, managers that disagree on who
//! was promoted last, the lease of CloudNativePG 1.30.

use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::streaming::{self, Diverged, Quorum, Standbys, Streaming};
use super::{About, Protocol, Resolver, Site, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Blueprint, Command, Delay, Mark, Nanos, Node, NodeSet, Reason, Replication, SetId,
    State, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::{signals, variables};

/// One database and its managers.
pub struct FailoverManager<const W: usize> {
    name: String,
    first: Node,
    everybody: NodeSet<W>,
    db: Streaming<W>,
    managers: OptionalSet<W>,
    settings: Settings<W>,
    signals: Signals,
    own: Own,
    waits: ManagerWaits,
}

/// What a primary is when its process starts again.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Restart {
    Primary,
    ReadOnly,
    Told,
}

struct Settings<const W: usize> {
    interval: Nanos,
    /// From the first failed check to the last, where the primary refuses and where it is silent.
    refused: Nanos,
    silent: Nanos,
    asks_replicas: bool,
    election: bool,
    witness: NodeSet<W>,
    location: NodeSet<W>,
    never_promoted: NodeSet<W>,
    promote: Delay,
    block_period: Option<Delay>,
    auto_rejoin: bool,
    restart: Restart,
    diverges: f64,
    isolation_timeout: Option<Delay>,
    standbys: Standbys,
    /// For how many replicas a commit waits, and how long.
    semi_sync: Option<(usize, Delay)>,
}

signals! {
    /// What scenarios may name, beside the signals of replication.
    struct Signals {
        /// Managers that consider the primary down.
        suspecting,
        /// Running servers that do not or cannot replicate from the newest primary; `rejoin`
        /// repairs them.
        astray,
        /// Primaries whose semi-synchronous commits have timed out and no longer wait.
        unconfirmed,
    }
}

/// What users are told of this protocol.
pub const ABOUT: About = About {
    system: "A primary with replicas and an external failover manager",
    version: "",
    models: "asynchronous, semi-synchronous and quorum commits, failure detection, witnesses and \
             locations, promotion, split brain, rejoining",
    leaves_out: "priorities, hooks, cascading replication",
    evidence: "documentation and source code",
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
            "Points the named nodes, or by default all in `astray`, at the newest primary, and \
             rebuilds them if necessary.",
        ),
    ],
};

const ACTIONS: [&str; 3] = names(ABOUT.actions);

variables! {
    struct Own {
        /// The old primary of a switchover.
        yielding: SetId,
        /// Primaries whose process has ended and has not started again.
        ended: SetId,
    }
}

variables! {
    struct ManagerWaits {
        monitor: Waits,
        promote: Waits,
        block_period: Waits,
        rejoin: Waits,
        isolation: Waits,
        semi_sync: Waits,
    }
}

impl<const W: usize> Settings<W> {
    fn read(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let interval = p.positive_duration("monitor.interval")?;
        let attempts = p.integer("monitor.attempts", 1, 10_000)? as u64;
        let pause = p
            .duration_if_any("monitor.retry_interval")?
            .unwrap_or(interval);
        let refused = pause.times(attempts - 1) + p.duration("failover_delay")?;
        let semi_sync = (
            p.integer("semi_sync_replicas", 1, 1024)? as usize,
            site.delay("semi_sync_timeout", blueprint)?,
        );
        Ok(Settings {
            interval,
            refused,
            silent: refused + p.duration("monitor.timeout")?.times(attempts),
            asks_replicas: p.flag("asks_replicas")?,
            election: p.flag("election")?,
            witness: site.nodes_or("witness", NodeSet::EMPTY, blueprint)?,
            location: site.nodes_or("location", NodeSet::EMPTY, blueprint)?,
            never_promoted: site.nodes_or("never_promoted", NodeSet::EMPTY, blueprint)?,
            promote: site.delay("promote", blueprint)?,
            block_period: site.delay_if_any("block_period", blueprint)?,
            auto_rejoin: p.flag("auto_rejoin")?,
            restart: p.word(
                "restarts_as",
                &[
                    ("primary", Restart::Primary),
                    ("read_only", Restart::ReadOnly),
                    ("told", Restart::Told),
                ],
            )?,
            diverges: p.share("diverges")?,
            isolation_timeout: site.delay_if_any("isolation_timeout", blueprint)?,
            standbys: Standbys::read(site, blueprint)?,
            semi_sync: p.flag("semi_sync")?.then_some(semi_sync),
        })
    }
}

impl<const W: usize> FailoverManager<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let (p, name) = (site.parameters, site.name);
        let settings = Settings::read(site, blueprint)?;
        let mut servers = Daemons::of(site, "process")?;
        servers.members -= settings.witness;
        let first = site
            .nodes
            .iter()
            .find(|node| servers.members.contains(**node));
        let diverged = p.word(
            "diverged",
            &[
                ("rewind", Diverged::Rewind),
                ("rebuild", Diverged::Rebuild),
                ("stay", Diverged::Stay),
            ],
        )?;
        let signals = Signals::register(name, servers.members, blueprint);
        blueprint.set_domain(signals.suspecting, blueprint.all_nodes());
        let help = "name the nodes on which a manager can act: managers = \"proc.repmgrd\", or \"raft.committing\" for the leader of several";
        Ok(FailoverManager {
            name: name.to_owned(),
            first: *first
                .ok_or_else(|| p.error("witness", "no member is left to hold the data"))?,
            everybody: blueprint.all_nodes(),
            db: Streaming::new(site, servers, diverged, blueprint)?,
            managers: match p.flag("needs_managers")? {
                true => OptionalSet::required(site, "managers", help)?,
                false => OptionalSet::read(site, "managers", NodeSet::EMPTY)?,
            },
            settings,
            signals,
            own: Own::register(name, blueprint),
            waits: ManagerWaits::register(name, blueprint),
        })
    }

    fn managers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.managers.value(step) & step.get(self.db.servers.world.running)
    }

    fn quorum(&self, primary: Node, step: &Step<'_, W>) -> Quorum<W> {
        let of = self.db.connected(primary, step);
        match self.settings.semi_sync {
            Some(_) if step.has(self.signals.unconfirmed, primary) => Quorum { count: 0, of },
            Some((count, _)) => Quorum { count, of },
            None => self.settings.standbys.quorum(of),
        }
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let (db, s) = (&self.db, &self.settings);
        self.follow_restarts(step);
        db.tend(db.servers.live(step), step);
        if let Some((count, patience)) = s.semi_sync {
            let alone = step
                .get(db.signals.primary)
                .filter(|node| db.replicas(node, step).len() < count);
            step.retain(self.signals.unconfirmed, alone);
            self.waits
                .semi_sync
                .keep(alone - step.get(self.signals.unconfirmed), patience, step);
        }
        db.acknowledge(&|primary, step| self.quorum(primary, step), step);
        self.watch_primary(step);
        self.tend_strays(step);
    }

    /// A primary whose process starts again may not be one any more.
    fn follow_restarts(&self, step: &mut Step<'_, W>) {
        if self.settings.restart != Restart::Primary {
            let back = step.get(self.own.ended) & self.db.servers.live(step);
            self.db.demote(back, step);
            step.put(
                self.own.ended,
                (step.get(self.own.ended) - back)
                    | self.db.servers.ended(step) & self.db.primaries(step),
            );
        }
    }

    fn watch_primary(&self, step: &mut Step<'_, W>) {
        let (servers, s, w) = (&self.db.servers, &self.settings, &self.waits);
        let (primary, managers) = (self.db.newest(step), self.managers(step));
        let seeing = managers.filter(|manager| servers.answering(manager, step).contains(primary));
        step.retain(self.signals.suspecting, managers - seeing);
        let suspecting = step.get(self.signals.suspecting);
        let checks =
            |manager, step: &Step<'_, W>| match servers.silent(manager, step).contains(primary) {
                true => Delay::after(s.silent, s.interval),
                false => Delay::after(s.refused, s.interval),
            };
        w.monitor
            .keep_each(managers - seeing - suspecting, &checks, step);
        let is_told = s.restart == Restart::Told
            && !seeing.is_empty()
            && !self.db.primaries(step).contains(primary);
        let under_way = (w.promote.nodes(step) & servers.live(step)).first();
        let chosen = under_way.or(is_told.then_some(primary)).or_else(|| {
            suspecting
                .iter()
                .find_map(|manager| self.choice(manager, step).ok())
        });
        w.promote
            .keep(chosen.into_iter().collect(), s.promote, step);
    }

    /// A manager that asks the replicas waits while one of them, or a witness, sees the primary.
    fn veto_of_replicas(&self, manager: Node, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let db = &self.db;
        if !self.settings.asks_replicas {
            return None;
        }
        let (primary, reach) = (db.newest(step), db.servers.reach(manager, step));
        let replicas = db.connected(primary, step) & step.get(db.signals.readable);
        let witnesses = self.settings.witness & self.managers(step);
        let in_sight = db.servers.reach(primary, step);
        let in_sight = in_sight.when(step.has(db.signals.primary, primary));
        let believing = (replicas | witnesses & in_sight) & reach;
        (!believing.is_empty())
            .then(|| Reason::keyed("failover_manager.primary_still_visible", believing))
    }

    /// Whom a manager promotes that has given the primary up, or why nobody.
    fn choice(
        &self,
        manager: Node,
        step: &Step<'_, W>,
    ) -> std::result::Result<Node, Reason<'_, W>> {
        let (db, s, own) = (&self.db, &self.settings, NodeSet::single(manager));
        let (primary, reach) = (db.newest(step), db.servers.reach(manager, step));
        let standbys = db.followers(primary, step);
        let seen = standbys & reach & step.get(db.signals.readable);
        let witnesses = s.witness & reach & self.managers(step);
        if let Some(veto) = self.veto_of_replicas(manager, step) {
            return Err(veto);
        }
        if !self.waits.block_period.nodes(step).is_empty() {
            return Err(Reason::keyed(
                "failover_manager.blocked_after_failover",
                own,
            ));
        }
        let mut candidates = seen - s.never_promoted - step.get(db.signals.broken);
        if s.election {
            let (visible, all) = (seen | witnesses, standbys | s.witness);
            if visible
                .filter(|node| s.location.contains(node) == s.location.contains(primary))
                .is_empty()
            {
                return Err(Reason::keyed("failover_manager.location_unreachable", own));
            }
            if 2 * visible.len() <= all.len() {
                return Err(Reason::keyed("failover_manager.no_majority", visible)
                    .with([visible.len(), all.len()]));
            }
            candidates &= self.managers(step);
        }
        let best = db.most_advanced(candidates, step).first();
        best.filter(|best| !s.election || *best == manager)
            .ok_or(Reason::keyed(
                "failover_manager.no_replica",
                NodeSet::single(primary),
            ))
    }

    fn promoted(&self, node: Node, step: &mut Step<'_, W>) {
        let (db, s) = (&self.db, &self.settings);
        let old = db.newest(step);
        let told = db.followers(old, step) | step.get(self.own.yielding);
        step.put(self.own.yielding, NodeSet::EMPTY);
        db.promote(node, step);
        db.follow(told & db.servers.answering(node, step), step);
        if db.servers.ended(step).contains(old) && !step.chance(s.diverges) {
            db.forgive(NodeSet::single(old), step);
        }
        if let Some(period) = s
            .block_period
            .filter(|_| !step.get(self.signals.suspecting).is_empty())
        {
            self.waits
                .block_period
                .keep(NodeSet::single(node), period, step);
        }
        step.put(self.signals.suspecting, NodeSet::EMPTY);
    }

    /// Old primaries, and replicas that have missed a failover.
    fn tend_strays(&self, step: &mut Step<'_, W>) {
        let (db, s) = (&self.db, &self.settings);
        let managed = db.servers.reaching(self.managers(step), step);
        let has_primary = (step.get(db.signals.primary) & managed).contains(db.newest(step));
        let rejoining = (db.astray(step) & managed).when(s.auto_rejoin && has_primary);
        self.waits
            .rejoin
            .keep(rejoining, Delay::phase(s.interval), step);
        if let Some(limit) = s.isolation_timeout.filter(|_| db.servers.members.len() > 1) {
            let alone = (step.get(db.signals.primary) - managed)
                .filter(|node| db.servers.answering(node, step).len() == 1);
            self.waits.isolation.keep(alone, limit, step);
        }
        step.put(
            self.signals.astray,
            (db.astray(step) | step.get(db.signals.broken)) & db.servers.live(step),
        );
    }

    /// Somebody promotes the best of these.
    fn promote_by_hand(&self, among: NodeSet<W>, step: &mut Step<'_, W>) {
        let best = self
            .db
            .most_advanced(among & step.get(self.db.signals.readable), step);
        let primary = self.db.newest(step);
        if !(among & step.get(self.db.signals.primary)).contains(primary) {
            self.waits
                .promote
                .keep(best.at_most(1), self.settings.promote, step);
        }
    }

    fn switch_over(&self, to: NodeSet<W>, step: &mut Step<'_, W>) {
        let primary = self.db.newest(step);
        let heirs = self.db.replicas(primary, step) & to;
        if !heirs.is_empty() {
            self.promote_by_hand(heirs, step);
            self.db.step_down(NodeSet::single(primary), step);
            step.insert(self.own.yielding, primary);
        }
    }

    fn rejoin(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let (db, primary) = (&self.db, self.db.newest(step));
        if step.has(db.signals.primary, primary) {
            db.follow(nodes & db.servers.answering(primary, step), step);
            db.tend(db.servers.live(step), step);
            for broken in nodes & step.get(db.signals.broken) {
                db.reinitialize(NodeSet::single(broken), step);
            }
        }
    }

    fn tell(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (primary, live) = (self.db.newest(step), self.db.servers.live(step));
        if step.has(self.db.signals.primary, primary) {
            return self.db.why_commits_wait(self.quorum(primary, step), step);
        }
        if live.is_empty() || !self.waits.promote.nodes(step).is_empty() {
            return None;
        }
        if live.contains(primary) && self.settings.restart != Restart::Told {
            return Some(
                Reason::keyed(
                    "failover_manager.primary_read_only",
                    NodeSet::single(primary),
                )
                .until_somebody_acts(),
            );
        }
        if self.managers(step).is_empty() {
            let reason = Reason::keyed("failover_manager.no_manager", live);
            return Some(if self.managers.is_given() {
                reason.follows()
            } else {
                reason
            });
        }
        self.choice(step.get(self.signals.suspecting).first()?, step)
            .err()
    }
}

impl<const W: usize> Protocol<W> for FailoverManager<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.managers.link(resolve)?;
        self.db.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for FailoverManager<W> {
    fn fencing(&self, timer: Timer, _: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        let own = NodeSet::single(self.waits.isolation.node(timer)?);
        Some(Remark::new("isolated-primary-fences-itself", own).by(own))
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Remark<'_, W>> {
        self.db.split_brains(state)
    }

    /// The primary runs, but only its replicas reach it.
    fn further_reason(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let primary = self.db.newest(step);
        if !step.has(self.db.signals.primary, primary) || self.db.is_written(primary, step) {
            return None;
        }
        let mut managers = step.get(self.signals.suspecting).iter();
        managers.find_map(|manager| self.veto_of_replicas(manager, step))
    }
}

impl<const W: usize> Automaton<W> for FailoverManager<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let (mut reads, world) = (self.db.reads(), &self.db.servers.world);

        reads.extend(self.everybody.iter().map(|node| world.reach.at(node)));
        self.managers.signals(&mut reads);
        reads
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(&self.db)
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.db.begin(self.first, step);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let w = &self.waits;
        if let Some(node) = w.monitor.over(timer, step) {
            step.insert(self.signals.suspecting, node);
        } else if let Some(node) = w.promote.over(timer, step) {
            self.promoted(node, step);
        } else if let Some(node) = w.rejoin.over(timer, step) {
            self.db.follow(NodeSet::single(node), step);
        } else if let Some(node) = w.isolation.over(timer, step) {
            self.db.demote(NodeSet::single(node), step);
        } else if let Some(node) = w.semi_sync.over(timer, step) {
            step.insert(self.signals.unconfirmed, node);
        } else if w.block_period.over(timer, step).is_none() {
            self.db.fire(timer, step);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.tell(step).into_iter().collect()
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        let named_or = |others| if nodes.is_empty() { others } else { nodes };
        match action {
            "promote" => {
                self.promote_by_hand(named_or(step.get(self.db.servers.world.clients)), step)
            }
            "switchover" => self.switch_over(
                named_or(self.everybody - self.settings.never_promoted),
                step,
            ),
            "rejoin" => self.rejoin(named_or(self.everybody), step),
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
