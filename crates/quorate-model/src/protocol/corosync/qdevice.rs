//! corosync-qdevice on each member, and qnetd somewhere else.
//!
//! * A ring that forms waits for its devices: each member reports the ring to qnetd and
//!   keeps the vote that it had until the answer is there (votequorum.c
//!   `votequorum_sync_init`: flags stay), or, where qnetd does not answer, for
//!   `sync_timeout` at most. What the members are told of their ring and of quorum changes
//!   only then.
//! * qnetd drops who has not been heard of for 1.5 heartbeats (of 0.8 * `timeout`); a
//!   process that ends on a machine that is there closes its connection at once. Until
//!   then the last report of a dead member stands, and those who were in a ring with it
//!   wait.
//! * A member that hears nothing of qnetd notices at the second heartbeat, 8 to 16 s
//!   with the defaults, also while its ring waits, and loses its vote; with `lms`, while it is
//!   quorate and `wait_for_all` is on, it keeps it. It connects again when it can.
//! * **ffsplit** (`qnetd-algo-ffsplit.c`): decides for all once the reports agree: more
//!   than half of all members gets the votes, half of them if no other half has more
//!   connected members; at a tie the half that has them keeps them
//!   (`keep_active_partition_tie_breaker`), else that of the tie-breaker gets them.
//! * **lms** (`qnetd-algo-lms.c`): decides for each member by itself. As long as the
//!   reports of its ring, or of those who still count it to theirs, differ from its own,
//!   it asks again after a quarter of a heartbeat (2 s): so both sides of a split can be
//!   quorate for that long. If all reports agree, it votes; else for the ring with most
//!   connected members, and at a tie for that of the tie-breaker; of a tie-breaker that is
//!   named by its node only that node gets the vote. A member that has just connected
//!   does not take the vote from another ring that has it.
//!
//! Not modelled: heuristics, 2nodelms, test; a qnetd
//! process that ends on a machine that goes on (it is noticed like silence here, at once
//! in reality); the longer heartbeats while a ring forms.

use super::votes::Votes;
use crate::automaton::{Delay, Node, NodeSet, Registry, SetId, Sets, Step, Timer, Timers};
use crate::protocol::optional_set::OptionalSet;
use crate::world::step::StepExt;
use quorate_core::variables;

/// How qnetd decides.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Algorithm {
    FiftyFifty,
    LastManStanding,
}

/// The member that a tie goes to.
#[derive(Clone, Copy)]
pub enum Preferred {
    Lowest,
    Highest,
    Member(Node),
}

/// The parameters of a device.
pub struct DeviceSettings {
    pub algorithm: Algorithm,
    pub votes: u64,
    pub tie_breaker: Preferred,
    /// Until a member notices that qnetd is silent, and qnetd that a member is.
    pub lost: Delay,
    pub dropped: Delay,
    /// Until an `lms` client without a verdict asks again.
    pub again: Delay,
    /// Whether the half that has the votes of ffsplit keeps them at a tie.
    pub keeps_active: bool,
    pub sync: Delay,
    pub answer: Delay,
    pub connect: Delay,
    /// Whether `wait_for_all` is set explicitly.
    pub wait_for_all: bool,
}

/// Where qnetd is.
pub struct Server<const W: usize> {
    /// Nodes that may reach it.
    pub reach: OptionalSet<W>,
    /// A node of the scenario, with the set of nodes where it can work.
    pub host: Option<(Node, SetId)>,
    /// The paths of the network.
    pub paths: Sets,
}

impl<const W: usize> Server<W> {
    /// Nodes that reach a working qnetd.
    pub fn value(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let reach = self.reach.value(step);
        match self.host {
            None => reach,
            Some((host, works)) if step.has(works, host) => reach & step.get(self.paths.at(host)),
            Some(_) => NodeSet::EMPTY,
        }
    }

    /// The signals that this depends on.
    pub fn signals(&self, signals: &mut Vec<SetId>) {
        self.reach.signals(signals);
        if let Some((host, works)) = self.host {
            signals.extend([works, self.paths.at(host)]);
        }
    }
}

/// The devices of all members and the server.
pub struct Device<const W: usize> {
    settings: DeviceSettings,
    members: NodeSet<W>,
    pub server: Server<W>,
    pub vars: Variables,
    timers: DeviceTimers,
}

variables! {
    pub struct Variables {
        /// Members that qnetd considers connected; then members that consider themselves connected.
        held: SetId,
        trusting: SetId,
        /// Members whose new ring waits for the device.
        pub waiting: SetId,
        /// Members with a verdict since they connected; `given` has those that got the votes.
        judged: SetId,
        given: SetId,
        reported: Sets,
    }
}

variables! {
    struct DeviceTimers {
        report: Timers = "qdevice_report",
        lost: Timers = "qdevice_lost",
        dropped: Timers = "qdevice_dropped",
        again: Timers = "qdevice_again",
        connect: Timers = "qdevice_connect",
        sync: Timers = "qdevice_sync",
    }
}

/// The liveness of the members at a change.
#[derive(Clone, Copy)]
pub struct Liveness<const W: usize> {
    /// Run and answer.
    pub answering: NodeSet<W>,
    /// Have a process, though it may stand still.
    pub present: NodeSet<W>,
    /// Have a running kernel, which closes the connections of a process that ends.
    pub up: NodeSet<W>,
}

impl<const W: usize> Device<W> {
    /// Registers the state of the devices.
    pub fn new(
        name: &str,
        settings: DeviceSettings,
        members: NodeSet<W>,
        server: Server<W>,
        registry: &mut Registry<W>,
    ) -> Self {
        Device {
            settings,
            members,
            server,
            vars: Variables::register(&format!("{name}.qdevice"), registry),
            timers: DeviceTimers::register(name, registry),
        }
    }

    /// Sets up the steady state: members that reach qnetd are connected, have reported `rings` and
    /// have their verdict.
    pub fn begin(
        &self,
        answering: NodeSet<W>,
        rings: impl Fn(Node, &Step<'_, W>) -> NodeSet<W>,
        votes: &Votes<W>,
        step: &mut Step<'_, W>,
    ) {
        let connected = self.server.value(step) & answering;
        for id in [self.vars.held, self.vars.trusting, self.vars.judged] {
            step.put_private(id, connected);
        }
        step.put_private(self.vars.waiting, NodeSet::EMPTY);
        for node in self.members {
            let ring = if connected.contains(node) {
                rings(node, step)
            } else {
                NodeSet::EMPTY
            };
            step.put_private(self.vars.reported.at(node), ring);
            for timers in [
                self.timers.report,
                self.timers.lost,
                self.timers.dropped,
                self.timers.again,
                self.timers.connect,
                self.timers.sync,
            ] {
                step.cancel(timers.at(node));
            }
        }
        let given = connected.filter(|node| self.verdict(node, step) == Some(true));
        step.put_private(self.vars.given, given);
        for node in self.members {
            step.assign(votes.vars.cast, node, given.contains(node));
        }
    }

    /// Arms and cancels the timers after a change in which members run and reach qnetd.
    pub fn follow(&self, liveness: Liveness<W>, step: &mut Step<'_, W>) {
        let reach = self.server.value(step);
        for node in self.members {
            let is_running = liveness.answering.contains(node);
            let reaches = is_running && reach.contains(node);
            let (held, trusts) = (
                step.has(self.vars.held, node),
                step.has(self.vars.trusting, node),
            );
            if !liveness.present.contains(node) {
                self.on_exit(
                    node,
                    held && liveness.up.contains(node) && reach.contains(node),
                    step,
                );
            }
            if held && !reaches && step.has(self.vars.held, node) {
                step.arm_if_idle(self.timers.dropped.at(node), self.settings.dropped);
            }
            if is_running && trusts && !reaches {
                step.arm_if_idle(self.timers.lost.at(node), self.settings.lost);
            }
            if !reaches {
                step.cancel(self.timers.connect.at(node));
            } else if held && trusts {
                step.cancel(self.timers.dropped.at(node));
                step.cancel(self.timers.lost.at(node));
            } else {
                step.arm_if_idle(self.timers.connect.at(node), self.settings.connect);
            }
        }
    }

    fn on_exit(&self, node: Node, closes: bool, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.trusting, node);
        step.remove_private(self.vars.waiting, node);
        for timers in [
            self.timers.report,
            self.timers.lost,
            self.timers.again,
            self.timers.connect,
            self.timers.sync,
        ] {
            step.cancel(timers.at(node));
        }
        if closes {
            self.drop_session(node, step);
        }
    }

    /// qnetd no longer knows a member.
    fn drop_session(&self, node: Node, step: &mut Step<'_, W>) {
        for id in [self.vars.held, self.vars.judged, self.vars.given] {
            step.remove_private(id, node);
        }
        step.put_private(self.vars.reported.at(node), NodeSet::EMPTY);
        step.cancel(self.timers.dropped.at(node));
        step.cancel(self.timers.again.at(node));
    }

    /// A process has started: it connects at once.
    pub fn on_start(&self, node: Node, step: &mut Step<'_, W>) {
        if self.server.value(step).contains(node) {
            self.drop_session(node, step);
            step.arm(self.timers.connect.at(node), self.settings.answer);
        }
    }

    /// A ring has formed.
    pub fn ring_formed(&self, ring: NodeSet<W>, step: &mut Step<'_, W>) {
        let reach = self.server.value(step);
        for node in ring & step.get(self.vars.trusting) {
            step.insert_private(self.vars.waiting, node);
            step.arm(self.timers.sync.at(node), self.settings.sync);
            if reach.contains(node) {
                step.arm(self.timers.report.at(node), self.settings.answer);
            }
        }
    }

    /// Handles a timer. Returns whether it belongs to the device.
    pub fn fire(&self, timer: Timer, votes: &Votes<W>, step: &mut Step<'_, W>) -> bool {
        if let Some(node) = self.timers.connect.node(timer) {
            self.drop_session(node, step);
            step.insert_private(self.vars.held, node);
            step.insert_private(self.vars.trusting, node);
            step.arm(self.timers.report.at(node), self.settings.answer);
        } else if let Some(node) = self.timers.report.node(timer) {
            if self.server.value(step).contains(node) && step.has(self.vars.held, node) {
                step.put_private(self.vars.reported.at(node), votes.ring(node, step));
                self.decide(node, votes, step);
            }
        } else if let Some(node) = self.timers.again.node(timer) {
            self.decide(node, votes, step);
        } else if let Some(node) = self.timers.dropped.node(timer) {
            self.drop_session(node, step);
            if let (Algorithm::FiftyFifty, Some(any)) =
                (self.settings.algorithm, step.get(self.vars.held).first())
            {
                self.decide(any, votes, step);
            }
        } else if let Some(node) = self.timers.lost.node(timer) {
            step.remove_private(self.vars.trusting, node);
            let keeps = self.settings.algorithm == Algorithm::LastManStanding
                && self.settings.wait_for_all
                && step.has(votes.vars.quorate, node);
            self.deliver_vote(node, keeps && step.has(votes.vars.cast, node), votes, step);
        } else if let Some(node) = self.timers.sync.node(timer) {
            step.remove_private(self.vars.trusting, node);
            self.deliver_vote(node, false, votes, step);
        } else {
            return false;
        }
        true
    }

    /// Lets qnetd decide after a change of `node`: for it alone (lms) or for all (ffsplit).
    fn decide(&self, node: Node, votes: &Votes<W>, step: &mut Step<'_, W>) {
        let clients = match self.settings.algorithm {
            Algorithm::FiftyFifty => step.get(self.vars.held),
            Algorithm::LastManStanding => NodeSet::single(node),
        };
        // Denials go before grants, so that two sides never hold the vote of ffsplit at once.
        let mut verdicts: Vec<(Node, Option<bool>)> = clients
            .iter()
            .map(|member| (member, self.verdict(member, step)))
            .collect();
        verdicts.sort_by_key(|(_, verdict)| *verdict);
        for (node, verdict) in verdicts {
            match verdict {
                None if self.settings.algorithm == Algorithm::LastManStanding => {
                    step.arm(self.timers.again.at(node), self.settings.again);
                }
                None => {}
                Some(granted) => self.record_verdict(node, granted, votes, step),
            }
        }
    }

    fn record_verdict(&self, node: Node, granted: bool, votes: &Votes<W>, step: &mut Step<'_, W>) {
        step.cancel(self.timers.again.at(node));
        let newcomer = !step.has(self.vars.judged, node);
        // A newcomer's first denial is not recorded.
        if granted || !newcomer || self.settings.algorithm == Algorithm::FiftyFifty {
            step.insert_private(self.vars.judged, node);
            step.assign_private(self.vars.given, node, granted);
        }
        let is_connected =
            self.server.value(step).contains(node) && step.has(self.vars.trusting, node);
        if is_connected && step.get(self.vars.reported.at(node)) == votes.ring(node, step) {
            self.deliver_vote(node, granted, votes, step);
        }
    }

    /// A member gets an answer, or gives up waiting for one.
    fn deliver_vote(&self, node: Node, granted: bool, votes: &Votes<W>, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.waiting, node);
        step.cancel(self.timers.sync.at(node));
        if step.has(votes.vars.cast, node) != granted {
            step.assign(votes.vars.cast, node, granted);
            votes.announce(node, step);
        }
    }

    /// Whether a connected member gets the votes; `None` while undecided.
    fn verdict(&self, node: Node, step: &Step<'_, W>) -> Option<bool> {
        let held = step.get(self.vars.held);
        match self.settings.algorithm {
            Algorithm::FiftyFifty => self
                .reports_agree(held, step)
                .then(|| self.best_half(held, step).contains(node)),
            Algorithm::LastManStanding => self.last_man_standing(node, held, step),
        }
    }

    fn report_of(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.reported.at(node))
    }

    fn reports_agree(&self, held: NodeSet<W>, step: &Step<'_, W>) -> bool {
        held.iter().all(|node| {
            let ring = self.report_of(node, step);
            (ring & held)
                .iter()
                .all(|mate| self.report_of(mate, step) == ring)
        })
    }

    /// The ring that gets the vote of ffsplit; none: empty.
    fn best_half(&self, held: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let (member_count, given) = (self.members.len(), step.get(self.vars.given));
        let preferred = match self.settings.tie_breaker {
            Preferred::Lowest => self.members.first(),
            Preferred::Highest => self.members.iter().last(),
            Preferred::Member(node) => Some(node),
        };
        let rank = |ring: NodeSet<W>| {
            let has_tie_breaker = preferred.is_some_and(|node| ring.contains(node));
            let active = self.settings.keeps_active && ring.intersects(given);
            (
                2 * ring.len() > member_count,
                (ring & held).len(),
                active,
                has_tie_breaker,
            )
        };
        held.iter()
            .map(|node| self.report_of(node, step))
            .filter(|ring| 2 * ring.len() >= member_count)
            .max_by_key(|ring| rank(*ring))
            .unwrap_or_default()
    }

    fn last_man_standing(&self, node: Node, held: NodeSet<W>, step: &Step<'_, W>) -> Option<bool> {
        let ring = self.report_of(node, step);
        let differs = |other: Node| {
            let theirs = self.report_of(other, step);
            (ring.contains(other) || theirs.contains(node)) && theirs != ring
        };
        if ring.is_empty() || held.without(node).iter().any(differs) {
            return None;
        }
        let has_reported = |member: &Node| !self.report_of(*member, step).is_empty();
        let others = held.iter().filter(has_reported);
        let elsewhere: NodeSet<W> = others
            .filter(|other| self.report_of(*other, step) != ring)
            .collect();
        if elsewhere.is_empty() {
            return Some(true);
        }
        if !step.has(self.vars.judged, node) && elsewhere.intersects(step.get(self.vars.given)) {
            return Some(false);
        }
        let size = |of: Node| (self.report_of(of, step) & held).len();
        let largest = elsewhere.iter().map(size).max().unwrap_or(0);
        if size(node) != largest {
            return Some(size(node) > largest);
        }
        let first = match self.settings.tie_breaker {
            Preferred::Lowest => held.iter().find(has_reported),
            Preferred::Highest => held.iter().filter(has_reported).last(),
            Preferred::Member(first) => return Some(node == first),
        };
        Some(first.is_some_and(|member| ring.contains(member)))
    }
}
