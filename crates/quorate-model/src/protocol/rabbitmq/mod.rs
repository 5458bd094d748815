//! The nodes of RabbitMQ: how they start, and what they do about partitions. Its queues are protocols
//! of the kind `quorum_queue` with `alive = "NAME.running"`.
//!
//! # Specification
//!
//! Sources: `rabbit_node_monitor.erl`, `rabbit_autoheal.erl`, `rabbit_table.erl` and `rabbit_mnesia.erl`
//! of 3.10.8; `rabbit_khepri.erl` of 4.2 and 4.3; `mnesia_controller.erl` of Erlang. The partial partition
//! under `pause_minority` and the start after a power failure were measured on 3.10.8.
//!
//! **Lost nodes** (Mnesia). A node gives up a silent one after `net_ticktime`, a quarter more or less,
//! and one that closes the connection at once. It decides at that moment, and only then:
//!
//! * `pause_minority` pauses it if it sees no more than half of the cluster, until it sees more.
//! * `pause_if_all_down` pauses it if it sees none of the listed nodes, until it sees one.
//! * If a third node still runs with the lost one, the partition is *partial*. With `pause_minority` the
//!   node pauses until it sees the *entire* cluster; otherwise it parts from the third node too. Either
//!   way the other end of the broken path finds no partial partition any more, and keeps running.
//!
//! **Split brain** (Mnesia). Nodes that have given each other up and have both kept running stay
//! `partitioned` when they meet again, until one side restarts. `autoheal` restarts all but the largest
//! side, once every node runs and sees every other. Quorum queues keep working meanwhile.
//!
//! **Start** (Mnesia). A node runs as soon as it reaches a running one, or *all* nodes are starting, or
//! it had seen all others go before it stopped. Otherwise its boot fails after
//! `mnesia_table_loading_retry_limit` waits and the process exits. A node that sees the boot of another
//! fail counts that one as gone. A node that fails to resume after a pause stays `halted`.
//!
//! **Khepri** has no partition handling: nodes in a minority keep running, and cannot change metadata. A
//! start needs a majority within `khepri_leader_wait_retry_timeout`, and cannot be forced.
//!
//! # Not modelled
//!
//! Classic queues and streams; that both ends of a broken path pause if they notice it within about
//! 0.1 s; the second for which a node disconnects from the third one; Khepri's elections; metadata that
//! a restarted side loses. `autoheal` prefers the side with most clients, taken to be the largest.

mod ballot;
mod boot;
mod partitions;

use super::daemons::Daemons;
use super::start_deadline::StartDeadline;
use super::{About, Protocol, ProtocolContext, names};
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Delay, Nanos, Node, NodeSet, Reason, Registry, SetId, Sets, Step, Timer,
    Timers, Waits,
};
use crate::scenario::ProcessSpec;
use crate::scenario::error::Result;
use quorate_core::{signals, variables};

/// When a node that has lost another one pauses.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pause {
    Never,
    InMinority,
    IfAllDown,
}

/// The nodes of one cluster.
pub struct Rabbitmq<const W: usize> {
    name: String,
    nodes: Daemons<W>,
    has_khepri: bool,
    pause: Pause,
    /// The nodes of `pause_if_all_down`.
    listed: NodeSet<W>,
    autoheals: bool,
    always_forces_boot: bool,
    tick: Delay,
    resume: Delay,
    boot: StartDeadline<W>,
    signals: Signals,
    vars: Variables,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Nodes that accept connections and run their queues.
        running,
        /// Nodes that pause_minority or pause_if_all_down has paused.
        paused,
        /// Nodes that cannot start without other nodes, including those whose boot has failed for that.
        waiting,
        /// Nodes that failed to resume after a pause. The process runs, so systemd does not restart it.
        halted,
        /// Running nodes that reach a node from which their metadata has diverged (a Mnesia split brain).
        partitioned,
        /// Running nodes on which queues, exchanges and bindings can be declared.
        metadata_writable,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "RabbitMQ",
    version: "3.10",
    models: "every cluster_partition_handling, partial partitions, the start after a full stop with \
             Mnesia and Khepri; use the kind quorum_queue for queues",
    leaves_out: "classic queues, streams, Khepri's elections, that both ends of a broken path \
                 pause in rare cases",
    evidence: "source code; measurements of pause_minority and of a cold start",
    faults: "`kill`, `stop` and `freeze` of `process`; `cut`, `partition` and node failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "force_boot",
            "Runs rabbitmqctl force_boot on the named nodes and starts them. By default it forces \
             the waiting node that stopped last, and starts the others. Khepri does not support it.",
        ),
        (
            "restart_app",
            "Runs rabbitmqctl stop_app and start_app on the named nodes, or by default on halted \
             nodes and on all but the largest side of a split brain.",
        ),
    ],
};

const ACTIONS: [&str; 2] = names(ABOUT.actions);

variables! {
    struct Variables {
        /// Nodes whose application runs, even if they hang.
        started: SetId,
        /// Nodes that wait for their metadata; those among them whose process was not restarted.
        booting: SetId,
        resumed: SetId,
        /// Nodes whose application is on its way to that wait.
        restarting: SetId,
        /// Nodes whose next boot waits for no other.
        forced: SetId,
        /// Nodes that pause for a partial partition.
        wants_all: SetId,
        /// For each node: those to which Erlang has a connection, itself included.
        linked: Sets,
        /// For each node: the others that its Mnesia has not seen go. This survives a restart.
        peers: Sets,
        /// For each node: linked nodes that fell silent together, and those that did at another time.
        silent: Sets,
        also_silent: Sets,
        tick: Timers,
        second_tick: Timers,
        resume: Waits,
    }
}

impl<const W: usize> Rabbitmq<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (params, name) = (ctx.parameters, ctx.name);
        let quarter = Nanos(params.positive_duration("net_ticktime")?.0 / 4);
        let has_khepri = params.word("metadata_store", &[("mnesia", false), ("khepri", true)])?;
        let recovers = params.word(
            "pause_if_all_down.recover",
            &[("ignore", false), ("autoheal", true)],
        )?;
        let (pause, autoheals) = params.word(
            "cluster_partition_handling",
            &[
                ("ignore", (Pause::Never, false)),
                ("pause_minority", (Pause::InMinority, false)),
                ("autoheal", (Pause::Never, true)),
                ("pause_if_all_down", (Pause::IfAllDown, recovers)),
            ],
        )?;
        let listed = match pause {
            Pause::IfAllDown => ctx.fixed_nodes("pause_if_all_down.nodes", registry)?,
            _ => NodeSet::EMPTY,
        };
        if !listed.is_subset(ctx.members()) {
            let message = format!("`pause_if_all_down.nodes` must be members of `{name}`");
            return Err(params.error("pause_if_all_down.nodes", message));
        }
        let tries = params.integer("mnesia_table_loading_retry_limit", 1, 1_000_000)? as u64;
        let one_try = params.positive_duration("mnesia_table_loading_retry_timeout")?;
        let leader_wait = params.positive_duration("khepri_leader_wait_retry_timeout")?;
        let limit = if has_khepri {
            leader_wait
        } else {
            one_try.times(tries)
        };
        let nodes = Daemons::of(ctx, "process")?;
        ctx.may_need_operator(registry);
        Ok(Rabbitmq {
            name: name.to_owned(),
            nodes,
            has_khepri,
            pause,
            listed,
            autoheals,
            always_forces_boot: params.flag("force_boot")?,
            tick: Delay::after(quarter.times(3), quarter.times(2)),
            resume: ctx.delay("resume", registry)?,
            signals: Signals::register(name, ctx.members(), registry),
            vars: Variables::register(name, registry),
            boot: StartDeadline::new(ctx, nodes, limit, registry)?,
        })
    }

    fn is_majority(&self, nodes: NodeSet<W>) -> bool {
        2 * nodes.len() > self.nodes.members.len()
    }

    /// Whether a node reaches one that can lead Khepri. Members that are still starting vote too.
    fn reaches_quorum(&self, node: Node, step: &Step<'_, W>) -> bool {
        let mut seen = self.nodes.answering(node, step).iter();
        seen.any(|other| self.is_majority(self.nodes.answering(other, step)))
    }

    fn running(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.started) & self.nodes.live(step)
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        let (vars, signals) = (&self.vars, &self.signals);
        self.follow_exits(step);
        if !self.has_khepri {
            self.follow_links(step);
        }
        self.follow_boots(step);
        if !self.has_khepri {
            self.recover(step);
        }
        let (live, running) = (self.nodes.live(step), self.running(step));
        vars.resume
            .keep(step.get(vars.restarting) & live, self.resume, step);
        step.put(signals.running, running);
        let blocked =
            (step.get(vars.booting) & live) | self.boot.exited(step) | step.get(signals.halted);
        step.put(signals.waiting, blocked);
        step.put(signals.partitioned, self.partitioned(step));
        // A Mnesia transaction waits for every node that has not been given up.
        let writable = running.filter(|node| {
            if self.has_khepri {
                self.reaches_quorum(node, step)
            } else {
                step.get(vars.peers.at(node))
                    .is_subset(self.nodes.answering(node, step))
            }
        });
        step.put(signals.metadata_writable, writable);
    }
}

impl<const W: usize> Protocol<W> for Rabbitmq<W> {
    fn read_units(&mut self, units: &[ProcessSpec]) {
        self.boot.read_unit(units);
    }
}

impl<const W: usize> Automaton<W> for Rabbitmq<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        (self.has_khepri || self.pause == Pause::InMinority).then_some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        self.nodes.reads()
    }

    fn commands(&self) -> Vec<&str> {
        vec!["proc"]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let live = self.nodes.live(step);
        step.put(self.vars.started, live);
        for node in self.nodes.members.when(!self.has_khepri) {
            step.put(self.vars.linked.at(node), live);
            step.put(self.vars.peers.at(node), live.without(node));
        }
        self.settle(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.vars.resume.over(timer, step) {
            step.remove(self.vars.restarting, node);
            step.remove(self.signals.paused, node);
            step.insert(self.vars.resumed, node);
        } else if let Some(node) = self.boot.expire(timer, step) {
            self.fail_boot(node, step);
        } else {
            self.miss_ticks(timer, step);
        }
        self.settle(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let (vars, signals) = (&self.vars, &self.signals);
        let (halted, partitioned) = (step.get(signals.halted), step.get(signals.partitioned));
        let waiting = step.get(signals.waiting) - halted;
        let unable = if self.has_khepri {
            Reason::keyed("rabbitmq.boot_needs_majority", waiting)
        } else {
            Reason::keyed("rabbitmq.boot_needs_peers", waiting)
        };
        let paused = step.get(signals.paused) - step.get(vars.restarting);
        let partial = paused & step.get(vars.wants_all);
        let isolated = paused - partial;
        let pausing = match self.pause {
            Pause::IfAllDown => Reason::keyed("rabbitmq.paused_all_down", isolated),
            _ => Reason::keyed("rabbitmq.paused_minority", isolated),
        };
        let split = if self.autoheals {
            Reason::keyed("rabbitmq.autoheal_needs_all", partitioned)
        } else {
            Reason::keyed("rabbitmq.split_brain", partitioned).needs_operator()
        };
        let minority =
            (step.get(signals.running) - step.get(signals.metadata_writable)).when(self.has_khepri);
        let metadata = std::slice::from_ref(&signals.metadata_writable);
        let reasons = [
            unable.with([self.boot.seconds()]),
            Reason::keyed("rabbitmq.halted", halted).needs_operator(),
            Reason::keyed("rabbitmq.partial_partition", partial),
            pausing,
            split.only_for(std::slice::from_ref(&signals.partitioned)),
            Reason::keyed("rabbitmq.khepri_minority", minority).only_for(metadata),
        ];
        reasons
            .into_iter()
            .filter(|reason| !reason.nodes.is_empty())
            .collect()
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(&self.name).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command.action_for(&self.name) {
            Some(("force_boot", nodes)) if !self.has_khepri => self.force_boot(nodes, step),
            Some(("restart_app", nodes)) if nodes.is_empty() => {
                self.restart_app(self.losers(step) | step.get(self.signals.halted), step);
            }
            Some(("restart_app", nodes)) => self.restart_app(nodes, step),
            _ => return,
        }
        self.settle(step);
    }
}
