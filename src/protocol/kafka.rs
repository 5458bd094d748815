//! One partition of Kafka: its leader, its in-sync replicas, and the controller that keeps both.
//!
//! # Specification
//!
//! Source: `PartitionChangeBuilder.java`, `ReplicaManager.scala` and the defaults of Kafka 3.9. Nothing
//! was measured. The controllers are a protocol of the kind `kraft`.
//!
//! A broker whose heartbeats stay away for `broker_session_timeout` is fenced, even if it has restarted
//! meanwhile; one that is stopped, at once. It leaves the in-sync replicas (ISR) unless it is the last.
//! The first replica of the ISR that is not fenced becomes the leader. If there is none the partition
//! waits, or with `unclean_leader_election` takes any replica and loses what that lacks.
//!
//! With `acks = "all"` a write waits for the *whole* ISR, so for the removal of a dead follower, and is
//! refused while the ISR is smaller than `min_insync_replicas`. A follower that does not fetch is
//! removed after 1 to 1.5 times `replica_lag_time_max`. Without a controller leader and ISR stay as they
//! are: all goes on until the next loss. With `acks = 1` a deposed leader acknowledges until it hears.
//!
//! # Not modelled
//!
//! Data that the last replica had not flushed when its power went, eligible leader replicas (4.0), the
//! return to the preferred leader, producers' retries.

use super::daemons::Daemons;
use super::optional_set::OptionalSet;
use super::{About, Protocol, Resolver, Site};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{
    Automaton, Blueprint, Command, Delay, Flow, Nanos, Node, NodeSet, Reason, Replication, SetId,
    State, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::{signals, variables};

/// The replicas of one partition.
pub struct Kafka<const W: usize> {
    name: String,
    order: Vec<Node>,
    brokers: Daemons<W>,
    controller: OptionalSet<W>,
    acks_all: bool,
    min_insync: usize,
    unclean: bool,
    session: Delay,
    heartbeat: Delay,
    lag_time: Delay,
    catch_up: Delay,
    lag: Nanos,
    signals: Signals,
    own: Own,
}

signals! {
    /// What scenarios may name.
    struct Signals {
        /// The leader according to the controller, even if it has failed.
        leader,
        /// The in-sync replicas according to the controller, including failed ones.
        isr,
        /// Brokers that the controller has fenced.
        fenced,
        /// The leader, while it acknowledges writes.
        writable,
        /// The leader, while it serves consumers.
        readable,
        /// Deposed leaders that still acknowledge writes, which will be lost.
        stale,
    }
}

/// What users are told of this protocol.
pub const ABOUT: About = About {
    system: "One partition of Kafka",
    version: "3.9",
    models: "broker fencing, in-sync replicas, acks, min.insync.replicas, unclean elections, \
             operation without a controller",
    leaves_out: "unflushed data, eligible leader replicas, preferred leaders",
    evidence: "source code",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process`; `cut`, `partition` and node \
             failure; any fault of the controllers.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[],
};

variables! {
    struct Own {
        /// Brokers whose heartbeats arrive, and those whose session is that of a process that has ended.
        connected: SetId,
        ended: SetId,
        /// Brokers that know who leads, and those that believe that they do.
        informed: SetId,
        believing: SetId,
        /// Members of the ISR that really have what the leader has.
        level: SetId,
        session: Waits,
        heartbeat: Waits,
        lag_time: Waits,
        catch_up: Waits,
    }
}

impl<const W: usize> Kafka<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let (p, name) = (site.parameters, site.name);
        let (heartbeat, lag_time) = (
            p.positive_duration("broker_heartbeat_interval")?,
            p.positive_duration("replica_lag_time_max")?,
        );
        let help = "add [protocol.kraft] with kind = \"kraft\", and write controller = \"kraft.committing\" here";
        Ok(Kafka {
            name: name.to_owned(),
            order: site.nodes.clone(),
            brokers: Daemons::of(site, "process")?,
            controller: OptionalSet::required(site, "controller", help)?,
            acks_all: match p.text_if_any("acks") {
                Some(_) => p.word("acks", &[("all", true), ("1", false)])?,
                None => p.integer("acks", -1, 1)? == -1,
            },
            min_insync: p.integer("min_insync_replicas", 1, site.nodes.len() as i64)? as usize,
            unclean: p.flag("unclean_leader_election")?,
            session: Delay::after(
                p.positive_duration("broker_session_timeout")?
                    .since(heartbeat),
                heartbeat,
            ),
            heartbeat: Delay::phase(heartbeat),
            lag_time: Delay::after(lag_time, Nanos(lag_time.0 / 2)),
            catch_up: site.delay("catch_up", blueprint)?,
            lag: p.duration("lag")?,
            signals: Signals::register(name, site.members(), blueprint),
            own: Own::register(name, blueprint),
        })
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let (own, s, controller) = (&self.own, &self.signals, self.controller.value(step));
        step.insert_all(
            s.fenced,
            step.get(own.connected) & self.brokers.stopped(step),
        );
        let (fenced, ended) = (step.get(s.fenced), self.brokers.ended(step));
        step.put(own.ended, (step.get(own.ended) | ended) - fenced);
        let connected = self.brokers.reaching(controller, step) - step.get(own.ended);
        step.put(own.connected, connected);
        own.session.keep(
            (self.brokers.members - fenced - connected).when(!controller.is_empty()),
            self.session,
            step,
        );
        own.heartbeat.keep(fenced & connected, self.heartbeat, step);
        if !controller.is_empty() {
            self.elect(step);
        }
        step.put(own.informed, (step.get(own.informed) - ended) | connected);
        step.put(
            own.believing,
            (step.get(own.believing) - ended - connected) | step.get(s.leader) & connected,
        );
        self.replicate(step);
    }

    /// What the controller does about fenced brokers.
    fn elect(&self, step: &mut Step<'_, W>) {
        let s = &self.signals;
        let (old, fit) = (
            step.get(s.leader),
            self.brokers.members - step.get(s.fenced),
        );
        let first = |of: NodeSet<W>| -> NodeSet<W> {
            self.order
                .iter()
                .copied()
                .filter(|node| of.contains(*node))
                .take(1)
                .collect()
        };
        let clean = step.get(s.isr) & fit;
        let isr = if clean.is_empty() {
            first(fit).when(self.unclean)
        } else {
            clean
        };
        if !isr.is_empty() {
            step.put(s.isr, isr);
        }
        if !old.intersects(isr) {
            step.put(s.leader, first(isr));
            step.put(self.own.informed, NodeSet::EMPTY);
        }
    }

    fn replicate(&self, step: &mut Step<'_, W>) {
        let (own, s) = (&self.own, &self.signals);
        let (acting, isr) = (
            step.get(own.believing) & self.brokers.live(step),
            step.get(s.isr),
        );
        let leader = acting & step.get(s.leader);
        let fetching = self.brokers.reaching(leader, step) & step.get(own.informed);
        let may_alter = leader.intersects(step.get(own.connected));
        own.lag_time
            .keep((isr - fetching).when(may_alter), self.lag_time, step);
        own.catch_up.keep(
            (fetching - isr - step.get(s.fenced)).when(may_alter),
            self.catch_up,
            step,
        );
        let is_confirmed = isr.is_subset(fetching) && isr.len() >= self.min_insync;
        step.put(own.level, isr & fetching);
        step.put(s.readable, leader);
        step.put(s.writable, leader.when(is_confirmed || !self.acks_all));
        step.put(s.stale, (acting - leader).when(!self.acks_all));
    }

    fn tell(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (s, live) = (&self.signals, self.brokers.live(step));
        let isr = step.get(s.isr);
        if live.is_empty() || !step.get(s.writable).is_empty() {
            None
        } else if self.controller.value(step).is_empty() {
            Some(Reason::keyed("kafka.no_controller", live).follows())
        } else if step.get(s.leader).is_empty() {
            Some(Reason::keyed("kafka.no_clean_leader", isr))
        } else {
            (isr.len() < self.min_insync).then(|| {
                Reason::keyed("kafka.too_few_in_sync", isr).with([isr.len(), self.min_insync])
            })
        }
    }
}

impl<const W: usize> Replication<W> for Kafka<W> {
    fn watched(&self) -> Vec<SetId> {
        let s = &self.signals;
        vec![s.readable, s.writable, s.stale, self.own.level]
    }

    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>) {
        let (s, level) = (&self.signals, state.set(self.own.level));
        for leader in state.set(s.readable) {
            found.push(Flow {
                synchronous: level.when(self.acks_all).with(leader),
                ..Flow::of(leader, level, state.set(s.writable))
            });
        }
        for deposed in state.set(s.stale) {
            found.push(Flow {
                is_stale: true,
                ..Flow::of(deposed, NodeSet::EMPTY, self.brokers.members)
            });
        }
    }

    fn lag(&self, _: Node) -> Nanos {
        self.lag
    }

    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        state
            .set(self.brokers.world.reach.at(from))
            .when(self.brokers.process.has_time(from, state))
    }
}

impl<const W: usize> Protocol<W> for Kafka<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.controller.link(resolve)
    }
}

impl<const W: usize> Narrator<W> for Kafka<W> {
    fn fencing(&self, timer: Timer, _: &State<W>, _: &State<W>) -> Option<Remark<'_, W>> {
        let broker = self.own.session.node(timer)?;
        Some(Remark::new("broker-fenced", NodeSet::single(broker)))
    }
}

impl<const W: usize> Automaton<W> for Kafka<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = self.brokers.reads();
        self.controller.signals(&mut reads);
        reads
    }

    fn replication(&self) -> Option<&dyn Replication<W>> {
        Some(self)
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.put(self.signals.isr, self.brokers.members);
        step.insert(self.signals.leader, self.order[0]);
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let (w, s) = (&self.own, &self.signals);
        if let Some(node) = w.session.over(timer, step) {
            step.insert(s.fenced, node);
        } else if let Some(node) = w.heartbeat.over(timer, step) {
            step.remove(s.fenced, node);
        } else if let Some(node) = w.lag_time.over(timer, step) {
            step.remove(s.isr, node);
        } else if let Some(node) = w.catch_up.over(timer, step) {
            step.insert(s.isr, node);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.tell(step).into_iter().collect()
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
