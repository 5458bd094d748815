//! What the nodes of RabbitMQ 3 do about partitions. Its queues are protocols of the kind
//! `quorum_queue` with `alive = "NAME.running"`.
//!
//! # Specification
//!
//! Sources: `rabbit_node_monitor.erl`; reports 1161 and 1667 of rabbitmq-server. Nothing was measured.
//!
//! A node gives up a silent one after `net_ticktime`, a quarter more or less. With `pause_minority` it
//! pauses while it sees no more than half of the cluster. One that has lost a node which a third still
//! sees has found a *partial* partition, and pauses until it sees the *entire* cluster. Both ends of one
//! broken path do so, which takes the majority from a queue of three that Raft alone would have kept.
//!
//! # Not modelled
//!
//! `autoheal`, `pause_if_all_down`, classic queues, Khepri; that with `ignore` a node cuts itself off
//! from the third one; that the second end may find the first one paused already.

use super::daemons::Daemons;
use super::{About, Protocol, Site};
use crate::automaton::{
    Automaton, Blueprint, Command, Delay, Nanos, Node, Reason, SetId, Step, Timer, Waits,
};
use crate::scenario::error::Result;
use crate::{signals, variables};

/// The nodes of one cluster.
pub struct Rabbitmq<const W: usize> {
    name: String,
    nodes: Daemons<W>,
    pauses: bool,
    tick: Delay,
    resume: Delay,
    signals: Signals,
    own: Own,
}

signals! {
    /// What scenarios may name.
    struct Signals {
        /// Nodes that accept connections and run their queues.
        running,
        /// Nodes that pause_minority has paused.
        paused,
    }
}

/// What users are told of this protocol.
pub const ABOUT: About = About {
    system: "RabbitMQ",
    version: "3.10",
    models: "pause_minority, partial partitions; use the kind quorum_queue for queues",
    leaves_out: "autoheal, classic queues, Khepri",
    evidence: "source code; public reports",
    faults: "`kill`, `stop` and `freeze` of `process`; `cut`, `partition` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[],
};

variables! {
    struct Own {
        /// Those that pause for a partial partition.
        wants_all: SetId,
        tick: Waits,
        resume: Waits,
    }
}

impl<const W: usize> Rabbitmq<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let (p, name) = (site.parameters, site.name);
        let quarter = Nanos(p.positive_duration("net_ticktime")?.0 / 4);
        Ok(Rabbitmq {
            name: name.to_owned(),
            nodes: Daemons::of(site, "process")?,
            pauses: p.word(
                "cluster_partition_handling",
                &[("ignore", false), ("pause_minority", true)],
            )?,
            tick: Delay::after(quarter.times(3), quarter.times(2)),
            resume: site.delay("resume", blueprint)?,
            signals: Signals::register(name, site.members(), blueprint),
            own: Own::register(name, blueprint),
        })
    }

    fn is_in_minority(&self, node: Node, step: &Step<'_, W>) -> bool {
        2 * self.nodes.answering(node, step).len() <= self.nodes.members.len()
    }

    fn sees_partial_partition(&self, node: Node, step: &Step<'_, W>) -> bool {
        let seen = self.nodes.answering(node, step);
        self.nodes.reaching(seen, step) != seen
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.paused, self.nodes.ended(step));
        let (live, paused) = (self.nodes.live(step), step.get(self.signals.paused));
        step.retain(self.own.wants_all, paused);
        let troubled = (live - paused).when(self.pauses).filter(|node| {
            self.is_in_minority(node, step) || self.sees_partial_partition(node, step)
        });
        let notice = |node, step: &Step<'_, W>| match self.nodes.silent(node, step).is_empty() {
            true => Delay::Fixed(Nanos::ZERO),
            false => self.tick,
        };
        self.own.tick.keep_each(troubled, &notice, step);
        let content = (live & paused).filter(|node| match step.has(self.own.wants_all, node) {
            true => self.nodes.answering(node, step) == self.nodes.members,
            false => !self.is_in_minority(node, step),
        });
        self.own.resume.keep(content, self.resume, step);
        step.put(self.signals.running, live - paused);
    }

    fn tell(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let paused = step.get(self.signals.paused) - self.own.resume.nodes(step);
        let partial = paused & step.get(self.own.wants_all);
        (!paused.is_empty()).then(|| match partial.is_empty() {
            true => Reason::keyed("rabbitmq.paused_minority", paused),
            false => Reason::keyed("rabbitmq.partial_partition", partial),
        })
    }
}

impl<const W: usize> Protocol<W> for Rabbitmq<W> {}

impl<const W: usize> Automaton<W> for Rabbitmq<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        self.nodes.reads()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let w = &self.own;
        if let Some(node) = w.tick.over(timer, step) {
            step.insert(self.signals.paused, node);
            step.assign(w.wants_all, node, self.sees_partial_partition(node, step));
        } else if let Some(node) = w.resume.over(timer, step) {
            step.remove(self.signals.paused, node);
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
