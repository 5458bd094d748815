//! PostgreSQL under Patroni: whoever holds a key in a store is the primary.
//!
//! # Specification
//!
//! Sources: (S) `ha.py`, `api.py`, `dcs/` and `postgresql/sync.py` of Patroni 3.0.2; (D) the
//! documentation of 4.1.4; (M) this project's measurements of 3.0.2 with PostgreSQL 15 and etcd 3.4.
//! Replication itself is [`streaming`](super::streaming).
//!
//! **The key** (`key`). The leader renews it once in `loop_wait`; it runs out `ttl` after the last
//! renewal. A store that elects a leader of its own starts all times anew, so the loss of a machine
//! that leads both costs more than `ttl` (M). A primary whose renewal fails for `retry_timeout` steps
//! down, healthy as it is; with `failsafe_mode` it goes on while *every* known member answers (S
//! _handle_dcs_error). A Patroni that is killed or hangs demotes nobody: its PostgreSQL takes writes
//! beside the new primary (M) unless a watchdog resets the machine. Up to 3.0.2 a leader that thaws
//! may overwrite the key of its successor, whose writes are then rewound (M; S etcd3.py).
//!
//! **The race** (`race`). Without a key each member asks all others, and waits 2 s for the silent.
//! It stands back if it is tagged `nofailover`, if a member without that tag is a primary or has more
//! of the log, or if it is more than `maximum_lag_on_failover` behind what the leader last wrote *to the
//! store*: the limit does not bound what an isolated primary loses (S _is_healthiest_node; M).
//! Before 3.1 an old primary that finds the key free takes it, whoever has led meanwhile.
//!
//! **A PostgreSQL that crashes** is started again at the next loop and stays the primary; the key is
//! given up after `primary_start_timeout`. `/primary` answers 200 meanwhile (S api.py; M).
//!
//! **Synchronous mode** (`synchronous`). Only the last leader and the standbys named in the store
//! may race. A silent standby holds up all commits until its member key has run out and the leader
//! has looked (M). Without standbys the leader goes on alone, unless the mode is strict. In `quorum`
//! mode all are named, and a candidate has to see enough of them (D).
//!
//! **Pause**: nothing is started, promoted or demoted, and the watchdog is off.
//!
//! # Not modelled
//!
//! `check_timeline`, `failover_priority`, standby clusters (kind `postgresql` is one that a person
//! promotes), a slow store, the seconds that a member loses on a dead endpoint of the store. A
//! PostgreSQL that Patroni has shut down stays in `proc.NAME`: ask `readable`.

mod key;
mod race;
mod settings;
mod synchronous;

use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::streaming::{self, Streaming};
use super::{About, Protocol, Resolver, Site, names};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Blueprint, Command, Delay, Mark, Node, NodeSet, ProcessCommand, Reason, Replication,
    SetId, Sets, State, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::{signals, variables};
use settings::Settings;

/// One cluster.
pub struct Patroni<const W: usize> {
    name: String,
    first: Node,
    agents: Daemons<W>,
    postgres: String,
    db: Streaming<W>,
    store: OptionalSet<W>,
    settings: Settings<W>,
    signals: Signals,
    own: Own,
    waits: PatroniWaits,
}

signals! {
    /// What scenarios may name, beside the signals of replication.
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
    }
}

/// What users are told of this protocol.
pub const ABOUT: About = About {
    system: "PostgreSQL with Patroni",
    version: "3.0.2",
    models: "leader key, leader race, lag limit, synchronous and quorum modes, failsafe mode, \
             watchdog, pause, tags, switchover, pg_rewind and rebuilds",
    leaves_out: "cascading replication, check_timeline, failover_priority, a slow DCS",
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
            "Runs patronictl failover: like `switchover`, but it needs no leader and ignores lag \
             and synchronous mode.",
        ),
        (
            "reinit",
            "Runs patronictl reinit on the named nodes, or by default on all in `broken`.",
        ),
        ("pause", "Runs patronictl pause."),
        ("resume", "Runs patronictl resume."),
    ],
};

const ACTIONS: [&str; 5] = names(ABOUT.actions);

variables! {
    struct Own {
        /// Where Patroni has started PostgreSQL, and where its process was there at the last look.
        opened: SetId,
        present: SetId,
        /// Patronis that were found stopped at the last look.
        left: SetId,
        /// Patronis whose loop runs and reaches the store.
        connected: SetId,

        /// Those that believe that they hold the key, and those of them that have missed a renewal.
        believing: SetId,
        overdue: SetId,
        /// Those whose watchdog is open, and those that it has just reset.
        guarded: SetId,
        reset: SetId,
        /// Old leaders that stand still with the key in their cache.
        dreaming: SetId,
        /// Whose member key exists; and whose did at the leader's last renewal.
        registered: SetId,
        topology: SetId,
        /// Whose keys have not been renewed since the store was without a leader.
        extended: SetId,
        /// Who has been asked to take over.
        candidate: SetId,
        /// For each primary: its `synchronous_standby_names`.
        standbys: Sets,
    }
}

variables! {
    struct PatroniWaits {
        renewal: Waits,
        ttl: Waits,
        member_ttl: Waits,
        retry: Waits,
        watchdog: Waits,
        lag: Waits,
        start: Waits,
        recovery: Waits,
        start_timeout: Waits,
        race: Waits,
        promote: Waits,
        follow: Waits,
        shutdown: Waits,
        synchronous: Waits,
    }
}

impl<const W: usize> Patroni<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let (p, name) = (site.parameters, site.name);
        let (agents, servers) = (
            Daemons::of(site, "process")?,
            Daemons::of(site, "postgres_process")?,
        );
        let settings = Settings::read(site, blueprint)?;
        let first = site
            .nodes
            .iter()
            .find(|node| !settings.nofailover.contains(**node));
        let help = "add [process.etcd] and [protocol.etcd] with kind = \"raft\", and write store = \"etcd.writable\" here";
        Ok(Patroni {
            name: name.to_owned(),
            first: *first
                .ok_or_else(|| p.error("tags.nofailover", "no member may be the primary"))?,
            agents,
            postgres: p.text("postgres_process")?.to_owned(),
            db: Streaming::new(site, servers, settings::diverged(p)?, blueprint)?,
            store: OptionalSet::required(site, "store", help)?,
            settings,
            signals: Signals::register(name, agents.members, blueprint),
            own: Own::register(name, blueprint),
            waits: PatroniWaits::register(name, blueprint),
        })
    }

    /// Patronis whose loop runs: it hangs with its PostgreSQL.
    fn looping(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.agents.live(step) - step.get(self.db.servers.process.frozen)
    }

    /// Those that reach the store and may act.
    fn acting(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.own.connected) - step.get(self.signals.paused)
    }

    fn readable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.db.signals.readable)
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        self.follow_ends(step);
        let asleep = step.get(self.own.connected);
        self.follow_store(step);
        let open = step.get(self.own.opened) - self.waits.recovery.nodes(step);
        self.db.tend(self.db.servers.live(step) & open, step);
        self.db
            .acknowledge(&|primary, step| self.quorum(primary, step), step);
        self.tend_key(step);
        self.tend_postgres(asleep, step);
        self.tend_lag(step);
        self.tend_race(step);
        self.tend_standbys(step);
        self.publish(step);
        self.boot(step);
    }

    /// Processes that have ended.
    fn follow_ends(&self, step: &mut Step<'_, W>) {
        let own = &self.own;
        let leaving =
            (self.agents.stopped(step) - step.get(own.left)) - step.get(self.signals.paused);
        step.put(own.left, self.agents.stopped(step));
        let (ended, stopped) = (self.db.servers.ended(step), self.db.servers.stopped(step));
        let closed = step.get(own.present) & ended | leaving;
        step.put(own.present, self.agents.members - ended);
        self.db.step_down(closed & (leaving | stopped), step);
        self.db.demote(closed, step);
        step.remove_all(own.opened, closed);
        let recovering = self.waits.recovery.nodes(step) - closed;
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        self.release(leaving & step.get(own.connected), step);
        step.remove_all(own.guarded, leaving);
        step.remove_all(own.believing, self.agents.ended(step));
    }

    /// Starts PostgreSQL where it does not run, and points it at the leader. Those that were
    /// connected before are `asleep`; the others have just come to the store and act at once.
    fn tend_postgres(&self, asleep: NodeSet<W>, step: &mut Step<'_, W>) {
        let (w, s, acting) = (&self.waits, &self.settings, self.acting(step));
        let closed = acting - (step.get(self.own.opened) & step.get(self.own.present));

        w.start.keep_each(
            closed,
            &|node, _| {
                if asleep.contains(node) {
                    s.next_loop()
                } else {
                    s.cycle
                }
            },
            step,
        );
        let key = step.get(self.signals.key);
        let starting = (acting & key & step.get(self.own.opened)) - self.readable(step);
        let has_heir = !starting.is_empty() && !(self.eligible(step) - key).is_empty();
        w.start_timeout.keep(
            starting.when(has_heir),
            Delay::Fixed(s.primary_start_timeout),
            step,
        );
        let newest = self.db.newest(step);
        let astray = (self.db.astray(step) & step.get(self.own.opened)).when(key.contains(newest));
        let deposed = self.db.primaries(step).when(!key.is_empty()) - key;
        w.follow.keep(
            acting & (astray | deposed | self.superseded(step)),
            s.cycle,
            step,
        );
    }

    fn start_postgres(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert(self.own.opened, node);
        let recovering = self.waits.recovery.nodes(step).with(node);
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        step.order(Command::Process(
            ProcessCommand::Start,
            self.postgres.clone(),
            NodeSet::single(node),
        ));
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let answering = self.looping(step);
        let replicas = self.readable(step) - self.db.primaries(step) - self.settings.noloadbalance;
        step.put(
            self.signals.leader,
            answering & step.get(self.own.believing),
        );
        step.put(self.signals.replica, answering & replicas);
    }
}

impl<const W: usize> Protocol<W> for Patroni<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.store.link(resolve)?;
        self.db.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Patroni<W> {
    fn fencing(&self, timer: Timer, _: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        let own = NodeSet::single(self.waits.watchdog.node(timer)?);
        Some(Remark::new("watchdog-fences-leader", own).by(own))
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
        self.store.signals(&mut reads);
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
        let (own, all) = (&self.own, self.agents.members);
        self.db.begin(self.first, step);
        for id in [own.opened, own.connected, own.registered, own.topology] {
            step.put(id, all);
        }
        for id in [self.signals.key, own.believing] {
            step.insert(id, self.first);
        }
        step.put(self.signals.paused, all.when(self.settings.paused));
        self.name_standbys(self.first, step);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let w = &self.waits;
        if let Some(node) = w.renewal.over(timer, step) {
            step.insert(self.own.overdue, node);
        } else if let Some(node) = w.ttl.over(timer, step) {
            step.remove(self.signals.key, node);
        } else if let Some(node) = w.member_ttl.over(timer, step) {
            step.remove(self.own.registered, node);
        } else if let Some(node) = w.retry.over(timer, step) {
            self.db.step_down(NodeSet::single(node), step);
            step.remove(self.own.believing, node);
        } else if let Some(node) = w.watchdog.over(timer, step) {
            self.reset(node, step);
        } else if let Some(node) = w.lag.over(timer, step) {
            step.insert(self.signals.lagging, node);
        } else if let Some(node) = w.start.over(timer, step) {
            self.start_postgres(node, step);
        } else if let Some(node) = w.start_timeout.over(timer, step) {
            self.give_up(node, step);
        } else if let Some(node) = w.race.over(timer, step) {
            step.insert(self.signals.key, node);
        } else if let Some(node) = w.promote.over(timer, step) {
            self.promote(node, step);
        } else if let Some(node) = w.follow.over(timer, step) {
            self.db.demote(NodeSet::single(node), step);
            self.db.follow(NodeSet::single(node), step);
        } else if let Some(node) = w.shutdown.over(timer, step) {
            self.release(NodeSet::single(node), step);
        } else if let Some(node) = w.synchronous.over(timer, step) {
            self.name_standbys(node, step);
        } else if w.recovery.over(timer, step).is_none() {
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
        match action {
            "switchover" | "failover" => self.hand_over(nodes, action == "failover", step),
            "reinit" => self.db.reinitialize(nodes, step),
            "pause" | "resume" if !step.get(self.own.connected).is_empty() => {
                step.put(
                    self.signals.paused,
                    self.agents.members.when(action == "pause"),
                );
            }
            _ => return,
        }
        step.mark(Mark::Return);
        self.settle(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}
