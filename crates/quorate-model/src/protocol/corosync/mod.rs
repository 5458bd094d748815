//! Corosync: membership (totem over knet) and quorum (votequorum, with or without a quorum device).
//!
//! # Specification
//!
//! Sources: corosync.conf(5), votequorum(5), corosync-qdevice(8); the source of corosync
//! 3.1.7 (`exec/totemsrp.c`, `exec/votequorum.c`), of kronosnet 1.25 and of
//! corosync-qdevice 3.0.3; this project's measurements of 3.1.7 on Debian 12
//! (`crates/quorate-model/tests/protocols/corosync/`). The defaults are in `models/corosync/parameters.toml`. The node ids
//! follow the order in which the scenario lists its nodes.
//!
//! **Rings** (`totem`). Each member has a ring: the members that it delivers messages
//! with. A crash, a kill, a freeze and a cut are the same to the others: the token is
//! lost, `T = U(token - hold, token) + consensus`, and all survivors have their new ring
//! together. With the defaults that is 6.0 to 6.6 s with two nodes and 8.7 to 9.5 s with
//! four. A member that is stopped leaves gracefully, which takes 0.2 to 0.4 s.
//!
//! **A broken path** (`broken_path`) between neighbours in the ring leaves one of them out. While that
//! one runs, the others keep their quorum but stand still most of the time.
//!
//! **Links** (`links`). A member that returns after a start or a cut joins the merged ring when all
//! links are up and the rings have detected each other, without waiting for a timeout.
//!
//! **Quorum** (`votes`). quorum = floor(expected votes / 2) + 1, and the expected votes
//! never fall by themselves. two_node needs one vote only and waits for all at the first
//! start; wait_for_all, last_man_standing and auto_tie_breaker as in votequorum(5). allow_downscale
//! is not there.
//!
//! **Quorum device** (`qdevice`). ffsplit and lms, with the time in which a ring waits
//! for the answer, and what happens when there is none.
//!
//! Other protocols read the ring of each node ([`Membership`]) as it has been told them: a
//! ring that waits for its device is told to nobody, and delivers no message (`votequorum.c`
//! sync_process).
//!
//! **A second link** (`second_link`) passes packets between the nodes that have one, whatever
//! becomes of the network of the scenario.
//!
//! **Gray failures.** knet passes data only on links whose pings are answered, so a one-way cut is a
//! cut. Under packet loss a path counts as cut while its pings go unanswered for longer than `token`
//! (`quorate-analysis/tests/measure/gray/pairs.csv`). The ring id is stored without a sync, so a slow disk has no
//! effect (`corosync_ring_id_store`).
//!
//! # Not modelled
//!
//! `link_mode` and priorities; `kronosnet` transports but UDP, and `udpu`; encryption; flow control
//! and retransmission; a member that is lost within the few milliseconds of commit and recovery
//! costs a consensus time-out here, a token time-out more in reality; shorter gaps between answers,
//! which cost a token but seldom a member; packet loss on the way to qnetd, short of an unusable
//! path; stalled and full disks; changes of the configuration at run time; what else `votes` and
//! `qdevice` name.

mod ballot;
mod broken_path;
mod links;
mod qdevice;
mod settings;
mod totem;
mod votes;

use super::membership::Membership;
use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver, names};
use crate::automaton::voting::Voting;
use crate::automaton::{
    Automaton, Command, Node, NodeSet, Reason, Registry, SetId, Sets, Step, Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::sets::first_largest;
use crate::world::step::StepExt;
use links::Links;
use qdevice::{Device, Liveness};
use quorate_core::{signals, variables};
use settings::{MAX_MEMBERS, Timing};
use totem::{Context, Totem};
use votes::Votes;

const EXPECTED_VOTES: &str = "expected_votes";
const CANCEL_WAIT_FOR_ALL: &str = "cancel_wait_for_all";

/// A Corosync cluster.
pub struct Corosync<const W: usize> {
    name: String,
    members: NodeSet<W>,
    world: WorldSignals,
    process: ProcessSignals,
    /// Nodes that also reach each other on a network of their own.
    second_link: OptionalSet<W>,
    timing: Timing,
    links: Links,
    totem: Totem,
    votes: Votes<W>,
    device: Option<Device<W>>,
    processes: Processes,
    seen: Seen,
    signals: Signals,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Nodes on which Corosync is running and has formed a ring.
        member,
        /// Members that have been told that their ring has quorum. With two_node, both sides of a
        /// partition are quorate.
        quorate,
        /// Members whose ring contains all nodes.
        complete,
        /// Members that are alone in their ring.
        alone,
        /// Members whose ring delivers no messages, because it has lost its token, is gathering
        /// members or is waiting for the quorum device.
        forming,
        /// Nodes on which Corosync has left the cluster gracefully.
        left,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Corosync, votequorum, qdevice",
    version: "3.1.7",
    models: "token, consensus, rings, rejoin; two_node, wait_for_all, last_man_standing, \
             auto_tie_breaker, ffsplit, lms, operator actions; a broken path, one-way cuts, packet loss",
    leaves_out: "link_mode, stalled and full disks, runtime reconfiguration",
    evidence: "lab; the real votequorum.c",
    faults: "`kill`, `stop`, `freeze` and `restart` of `process`; `cut`, `partition` and node \
             failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[
        (
            "expected_votes",
            "Runs corosync-quorumtool -e with the votes present, which makes a ring quorate: that \
             of the named nodes, or by default the largest.",
        ),
        (
            "cancel_wait_for_all",
            "Cancels wait_for_all through cmap in the ring of the named nodes, or by default in \
             the largest.",
        ),
    ],
};

const ACTIONS: [&str; 2] = names(ABOUT.actions);

variables! {
    struct Processes {
        /// A process comes up.
        start: Timers,
        /// Processes that have come up since they started.
        started: SetId,
        /// The ring that each member has been told of.
        told: Sets = "told_ring",
    }
}

variables! {
    /// The world at the last reaction.
    struct Seen {
        present: SetId,
        works: SetId,
        stopped: SetId,
        reach: Sets,
        qnetd: SetId,
    }
}

impl<const W: usize> Corosync<W> {
    /// Sets up an instance and its signals.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let (name, params) = (ctx.name, ctx.parameters);
        let process = ctx.process("process")?;
        let members = ctx.members::<W>();
        if let Some(node) = (members - registry.set_info(process.works).domain).first() {
            let node = registry.node_name(node);
            let message =
                format!("`{name}` has the member `{node}`, which does not run its process");
            return Err(params.error("process", message));
        }
        let order: Vec<Node> = ctx.nodes.clone();
        if order.len() > MAX_MEMBERS {
            let message = format!("`{name}` has {} members", order.len());
            return Err(params.error("process", message).help(format!(
                "the limit is {MAX_MEMBERS}; select the members with on = [...]"
            )));
        }
        let timing = Timing::read(ctx, registry, order.len())?;
        let device = settings::device(ctx, registry, &order)?;
        let rules = settings::rules(ctx, registry, &order, device.as_ref())?;
        let server = settings::server(ctx, registry, members)?;
        let channel = ctx.channel("knet", timing.pings, members, registry);
        Ok(Corosync {
            name: name.to_owned(),
            members,
            world: ctx.through(channel).signals,
            process,
            second_link: OptionalSet::read(ctx, "second_link", NodeSet::EMPTY)?,
            timing,
            links: Links::new(name, &order, registry),
            totem: Totem::new(name, registry),
            votes: Votes::new(name, rules, &order, registry),
            device: device.map(|device| Device::new(name, device, members, server, registry)),
            processes: Processes::register(name, registry),
            seen: Seen::register(&format!("{name}.seen"), registry),
            signals: Signals::register(name, members, registry),
        })
    }

    fn context(&self, step: &Step<'_, W>) -> Context<'_, W> {
        Context {
            links: &self.links,
            votes: &self.votes,
            timing: &self.timing,
            reach: self.seen.reach,
            left: self.left(step),
        }
    }

    /// Members that left gracefully.
    fn left(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (step.get(self.process.stopped) - step.get(self.process.present)) & self.members
    }

    fn liveness(&self, step: &Step<'_, W>) -> Liveness<W> {
        Liveness {
            answering: step.get(self.totem.answering),
            present: step.get(self.process.present),
            up: step.get(self.world.up),
        }
    }

    /// Records the inputs, and returns whether they have changed since the last reaction.
    fn refresh_inputs(&self, step: &mut Step<'_, W>) -> bool {
        let seen = &self.seen;
        let process = &self.process;
        let mut changed = false;
        let mut compare = |id: SetId, now: NodeSet<W>, step: &mut Step<'_, W>| {
            changed |= step.get(id) != now;
            step.put_private(id, now);
        };
        for (id, signal) in [
            (seen.present, process.present),
            (seen.works, process.works),
            (seen.stopped, process.stopped),
        ] {
            compare(id, step.get(signal) & self.members, step);
        }
        let linked = self.second_link.value(step);
        for node in self.members {
            let mut reach = step.get(self.world.reach.at(node));
            if linked.contains(node) {
                reach |= linked;
            }
            compare(seen.reach.at(node), reach & self.members, step);
        }
        if let Some(device) = &self.device {
            compare(seen.qnetd, device.server.value(step), step);
        }
        changed
    }

    /// Clears the state of a process that has ended.
    fn forget(&self, node: Node, step: &mut Step<'_, W>) {
        self.totem.drop_out(node, step);
        self.links.forget(node, step);
        self.votes.forget(node, step);
        step.remove_private(self.processes.started, node);
        step.cancel(self.processes.start.at(node));
    }

    /// Handles processes that have started, ended or frozen.
    fn follow_processes(&self, step: &mut Step<'_, W>) {
        let present = step.get(self.process.present) & self.members;
        let works = step.get(self.process.works) & self.members;
        for node in step.get(self.processes.started) - present {
            self.forget(node, step);
        }
        step.cancel_all(self.processes.start, self.members - present);
        for node in (works - step.get(self.processes.started)).iter() {
            step.arm_if_idle(self.processes.start.at(node), self.timing.start);
        }
        let answering = step.get(self.processes.started) & works;
        for node in step.get(self.totem.answering) - answering {
            self.totem.drop_out(node, step);
        }
        step.put_private(self.totem.answering, answering);
        self.watch_links(NodeSet::EMPTY, step);
    }

    fn watch_links(&self, fresh: NodeSet<W>, step: &mut Step<'_, W>) {
        let answering = step.get(self.totem.answering);
        self.links
            .watch(answering, self.seen.reach, fresh, &self.timing, step);
    }

    /// A process has come up: a ring of its own, and the first pings.
    fn on_start(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert_private(self.processes.started, node);
        let answering = step.get(self.totem.answering);
        step.put_private(self.totem.answering, answering.with(node));
        self.votes.start(node, step);
        self.watch_links(NodeSet::single(node), step);
        if let Some(device) = &self.device {
            device.on_start(node, step);
        }
    }

    /// A ring has formed.
    fn ring_formed(&self, leader: Node, step: &mut Step<'_, W>) {
        let ring = self.totem.formed(leader, step);
        if let Some(device) = &self.device {
            device.ring_formed(ring, step);
        }
        self.votes.form(ring, step);
    }

    /// Updates the rings, the device and the signals after a change.
    fn follow_up(&self, step: &mut Step<'_, W>) {
        let context = self.context(step);
        self.totem.regroup(&context, step);
        self.totem.reconcile(&context, step);
        if let Some(device) = &self.device {
            device.follow(self.liveness(step), step);
        }
        self.publish(step);
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let signals = &self.signals;
        let answering = step.get(self.totem.answering);
        let (mut complete, mut alone) = (NodeSet::EMPTY, NodeSet::EMPTY);
        let mut quorate = NodeSet::EMPTY;
        let waiting = self
            .device
            .as_ref()
            .map_or(NodeSet::EMPTY, |device| step.get(device.vars.waiting));
        let started = step.get(self.processes.started);
        let before = step.get(signals.quorate) & started;
        let mut forming = self.totem.stalled(step);
        for node in self.members - started {
            step.put(self.processes.told.at(node), NodeSet::EMPTY);
        }
        for node in started {
            let ring = self.votes.ring(node, step);
            // A ring that waits for its device has not been told yet.
            let is_quorate = if ring.intersects(waiting) {
                forming.insert(node);
                before.contains(node)
            } else {
                step.put(self.processes.told.at(node), ring);
                step.has(self.votes.vars.quorate, node)
            };
            if is_quorate {
                quorate.insert(node);
            }
            if answering.contains(node) && ring == self.members {
                complete.insert(node);
            }
            if answering.contains(node) && ring.len() == 1 {
                alone.insert(node);
            }
        }
        step.put(signals.member, answering);
        step.put(signals.quorate, quorate);
        step.put(signals.complete, complete);
        step.put(signals.alone, alone);
        step.put(signals.forming, forming);
        step.put(signals.left, self.left(step));
    }

    /// The targets of an operator action: one of `nodes` from each ring, or by default a member of
    /// the largest ring.
    fn action_targets(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let answering = step.get(self.totem.answering);
        let mut chosen = NodeSet::EMPTY;
        if nodes.is_empty() {
            let target = first_largest(answering, |node| self.votes.ring(node, step).len());
            return target.map_or(NodeSet::EMPTY, NodeSet::single);
        }
        for node in nodes & answering {
            if !self.votes.ring(node, step).intersects(chosen) {
                chosen.insert(node);
            }
        }
        chosen
    }
}

impl<const W: usize> Automaton<W> for Corosync<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn voting(&self) -> Option<&dyn Voting<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let process = &self.process;
        let mut reads = vec![
            process.works,
            process.present,
            process.stopped,
            self.world.up,
        ];
        reads.extend(self.world.reach.of(self.members));
        self.second_link.signals(&mut reads);
        if let Some(device) = &self.device {
            device.server.signals(&mut reads);
        }
        reads
    }

    /// Sets up the steady state: one ring for each network partition.
    fn begin(&self, step: &mut Step<'_, W>) {
        for node in self.members {
            self.forget(node, step);
        }
        self.refresh_inputs(step);
        let running = step.get(self.process.works) & self.members;
        step.put_private(self.processes.started, running);
        step.put_private(self.totem.answering, running);
        for node in running {
            let peers = step.get(self.seen.reach.at(node)) & running;
            self.links.begin(node, peers, step);
            self.votes.start(node, step);
        }
        let context = self.context(step);
        self.totem.regroup(&context, step);
        let totem = &self.totem;
        if let Some(device) = &self.device {
            let rings = |node: Node, step: &Step<'_, W>| totem.group_of(node, step);
            device.begin(running, rings, &self.votes, step);
        }
        let mut rest = running;
        while let Some(first) = rest.first() {
            let ring = totem.group_of(first, step);
            rest -= ring;
            self.votes.form(ring, step);
        }
        self.totem.regroup(&context, step);
        self.publish(step);
    }

    // The dependencies of qnetd may still be initialising.
    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        self.follow_processes(step);
        self.follow_up(step);
    }

    /// Explains why rings have no quorum.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let mut reasons = Vec::new();
        let mut rest = step.get(self.processes.started) - step.get(self.signals.quorate);
        while let Some(first) = rest.first() {
            let ring = self.votes.ring(first, step).with(first);
            rest -= ring;
            // Reachable members are about to join.
            let reachable = step.get(self.processes.started) & step.get(self.seen.reach.at(first));
            if reachable.is_subset(ring) {
                reasons.extend(self.votes.reason(ring, step));
            }
        }
        reasons
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if self.refresh_inputs(step) {
            self.follow_processes(step);
            self.follow_up(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let context = self.context(step);
        if let Some(node) = self.processes.start.node(timer) {
            self.on_start(node, step);
        } else if let Some(node) = self.votes.window_of(timer) {
            self.votes.window_is_over(node, step);
        } else if let Some(link) =
            self.links
                .fire(timer, step.get(self.totem.answering), self.seen.reach, step)
        {
            // These events grow with the square of the members. A device is always followed up.
            if !link.changes_passing {
                return;
            }
            if self.device.is_none() && self.totem.stay_apart(link.ends, &context, step) {
                debug_assert!(self.totem.keeps_groups(&context, step));
                return;
            }
        } else if self
            .device
            .as_ref()
            .is_some_and(|device| device.fire(timer, &self.votes, step))
        {
            // The device has handled its timer.
        } else if let Some(leader) = self.totem.fire(timer, &context, step) {
            self.ring_formed(leader, step);
        }
        self.follow_up(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Some((action, nodes)) = command.action_for(&self.name) else {
            return;
        };
        for node in self.action_targets(nodes, step) {
            match action {
                EXPECTED_VOTES => self.votes.expect_present(node, step),
                CANCEL_WAIT_FOR_ALL => self.votes.cancel_wait_for_all(node, step),
                _ => return,
            }
        }
        self.publish(step);
    }

    fn actions(&self) -> &[&'static str] {
        &ACTIONS
    }
}

impl<const W: usize> Protocol<W> for Corosync<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.second_link.link(resolve)?;
        match &mut self.device {
            Some(device) => device.server.reach.link(resolve),
            None => Ok(()),
        }
    }

    fn membership(&self) -> Option<Membership> {
        Some(Membership {
            views: self.processes.told,
            quorate: self.signals.quorate,
            left: self.signals.left,
        })
    }
}
