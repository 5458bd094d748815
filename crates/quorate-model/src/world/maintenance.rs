//! Planned work on nodes: a round goes from node to node in the order of the plan, or in that of its
//! runbook.
//!
//! In a round, a node (or a batch, or all) is stopped and later started again. After an optional
//! pause, the next node follows as soon as the plan's check holds. If it does not hold in time, the
//! round is abandoned. A round is postponed while its condition is false or another round is under
//! way. Nodes that are down when their turn comes are skipped.
//!
//! A node that breaks meanwhile is a fault like any other; the round goes on as its
//! check says. The version that a round installs may not work: then it does not work
//! on any node that has it, until the old one is back everywhere, which also ends the
//! round. And the work may hit a node whose turn it is not (human error).
//!
//! With `drain` a protocol is first asked to move its work off the nodes, for which the round waits as
//! for a check; it gets them back when they are at work again.
//!
//! Action: `begin` (a round, whatever the calendar and its condition say), for fault
//! scripts, in which no round begins by itself.

use super::planned::{FaultSigns, MaintenanceSignals};
use super::runbook::{Runbook, send_action};
use super::vms::Guests;
use crate::automaton::evaluate::{Set, Test};
use crate::automaton::narration::Narrator;
use crate::automaton::{
    Automaton, Command, Counter, Delay, Nanos, Node, NodeCommand, NodeSet, Probability,
    ProcessCommand, Registry, SetId, State, Step, StreamId, Timer, TimerClass,
};
use crate::scenario::maintenance::{MaintenanceSpec, Shows, Work};
use crate::world::step::StepExt;

/// State counters for the outcomes of rounds. No decision may depend on them, because memoised calls
/// only add to them.
#[derive(Clone, Copy, Debug)]
pub struct RoundCounters {
    /// Rounds that began.
    pub begun: Counter,
    /// Rounds that came to the end of their list.
    pub completed: Counter,
    /// Rounds that were broken off.
    pub abandoned: Counter,
    /// Times that a round was put off.
    pub postponed: Counter,
}

impl RoundCounters {
    /// Four counters for one maintenance.
    pub fn register<const W: usize>(registry: &mut Registry<W>) -> Self {
        RoundCounters {
            begun: registry.counter(),
            completed: registry.counter(),
            abandoned: registry.counter(),
            postponed: registry.counter(),
        }
    }
    /// Begun, completed, abandoned, postponed.
    pub fn all(&self) -> [Counter; 4] {
        [self.begun, self.completed, self.abandoned, self.postponed]
    }
}

/// The phases of a round.
const IDLE: u64 = 0;
const STOPPED: u64 = 1;
const PAUSE: u64 = 2;
const CHECK: u64 = 3;
const DRAIN: u64 = 4;
const HANDOVER: u64 = 5;

/// The version of the round does not work.
const BAD: u64 = 1;
/// A fault script has begun the round, so nothing in it is random.
const SCRIPTED: u64 = 2;

/// A new version that may not work.
struct BadRelease {
    probability: Probability,
    shows: Shows,
    processes: Vec<String>,
    rollback: Delay,
    timer: Timer,
}

/// A protocol that moves its work out of the way.
struct Drain<const W: usize> {
    protocol: String,
    /// The nodes and the `drained` signal of this protocol, then of each that follows it.
    drained: Vec<(NodeSet<W>, SetId)>,
    /// The nodes being drained, and all that the protocol has been asked to keep empty.
    next: SetId,
    cordoned: SetId,
}

/// One maintenance.
pub struct Maintenance<const W: usize> {
    name: String,
    order: Vec<Node>,
    batch: usize,
    work: Work,
    processes: Vec<String>,
    /// `processes` and all that require them: name, nodes and `active` signal.
    affected: Vec<(String, NodeSet<W>, SetId)>,
    check: Option<Test<W>>,
    begins_if: Option<Test<W>>,
    bad: Option<BadRelease>,
    drain: Option<Drain<W>>,
    runbook: Option<Runbook<W>>,
    /// The nodes on which there is something to restart, if not all.
    occupied: Option<Set<W>>,
    /// The nodes where an affected process is gone, and does not return by itself.
    dead: Option<SetId>,
    guests: Option<Guests<W>>,
    wrong_node: Probability,
    every: Delay,
    first: Delay,
    first_stream: StreamId,
    takes: Delay,
    pause: Delay,
    pause_stream: StreamId,
    gives_up: Delay,
    postponed_for: Delay,
    /// The next round is due.
    due: Timer,
    /// A round that was put off is tried again.
    again: Timer,
    /// The end of the stop, then of the pause.
    job: Timer,
    /// The timeout of a check or a drain.
    limit: Timer,
    phase: Counter,
    /// How many nodes of the order have had their turn.
    position: Counter,
    /// The bits [`BAD`] and [`SCRIPTED`] of this round.
    flags: Counter,
    /// Nodes that are stopped now.
    stopped: SetId,
    rounds: RoundCounters,
    /// The signals of this task.
    own: MaintenanceSignals,
    planned: SetId,
    trouble: FaultSigns<W>,
}

/// What a maintenance shares with the others.
pub struct MaintenanceContext<const W: usize> {
    /// Its own signals.
    pub own: MaintenanceSignals,
    /// Its own counters.
    pub rounds: RoundCounters,
    /// Not empty while what happens is planned.
    pub planned: SetId,
    /// How to tell whether a fault is at work.
    pub trouble: FaultSigns<W>,
    /// The processes that it stops, with those that require them: name, nodes, where active.
    pub affected: Vec<(String, NodeSet<W>, SetId)>,
}

impl<const W: usize> Maintenance<W> {
    /// A maintenance with its conditions (`check` and `begins_if`) looked up.
    pub fn new(
        registry: &mut Registry<W>,
        spec: &MaintenanceSpec,
        (check, begins_if): (Option<Test<W>>, Option<Test<W>>),
        context: MaintenanceContext<W>,
    ) -> Self {
        let name = format!("maintenance.{}", spec.name);
        let mut timer = |what: &str, class| registry.timer(&name, what, class);
        let (due, again) = (
            timer("due", TimerClass::Chance),
            timer("again", TimerClass::Chance),
        );
        let (job, limit) = (
            timer("job", TimerClass::Reaction),
            timer("limit", TimerClass::Reaction),
        );
        let bad = spec.bad.as_ref().map(|bad| BadRelease {
            probability: registry.probability(bad.probability),
            shows: bad.shows,
            processes: bad.processes.clone(),
            rollback: registry.delay(&bad.rollback),
            timer: registry.timer(&name, "rollback", TimerClass::Reaction),
        });
        Maintenance {
            order: spec.nodes.iter().map(|&i| Node(i as u16)).collect(),
            batch: spec.batch,
            work: spec.work,
            processes: spec.processes.clone(),
            affected: context.affected,
            check,
            begins_if,
            drain: None,
            runbook: None,
            occupied: None,
            dead: None,
            guests: None,
            bad,
            wrong_node: registry.probability(spec.wrong_node),
            every: registry.delay(&spec.every),
            first: registry.delay(&spec.first),
            first_stream: registry.stream(&name, "first"),
            takes: registry.delay(&spec.takes),
            pause: registry.delay(&spec.pause),
            pause_stream: registry.stream(&name, "pause"),
            gives_up: registry.delay(&spec.gives_up),
            postponed_for: registry.delay(&spec.postponed_for),
            due,
            again,
            job,
            limit,
            phase: registry.counter(),
            position: registry.counter(),
            flags: registry.counter(),
            stopped: registry.private_set(&format!("{name}.stopped")),
            rounds: context.rounds,
            own: context.own,
            planned: context.planned,
            trouble: context.trouble,
            name,
        }
    }

    /// Nodes are not touched before they are in the signal `drained` of this protocol.
    pub fn drain_by(&mut self, protocol: &str, drained: SetId, registry: &mut Registry<W>) {
        self.drain = Some(Drain {
            protocol: protocol.to_owned(),
            drained: vec![(registry.set_info(drained).domain, drained)],
            next: registry.private_set(&format!("{}.next", self.name)),
            cordoned: registry.private_set(&format!("{}.cordoned", self.name)),
        });
    }

    /// A drain also waits for this signal of a protocol that reacts to it.
    pub(crate) fn also_drained(&mut self, nodes: NodeSet<W>, drained: SetId) {
        if let Some(drain) = &mut self.drain {
            drain.drained.push((nodes, drained));
        }
    }

    pub(crate) fn follow_runbook(&mut self, runbook: Option<Runbook<W>>) {
        self.runbook = runbook;
    }

    /// Other nodes get the new version without a stop, since they run none of the software.
    pub(crate) fn skip_all_but(&mut self, occupied: Option<Set<W>>) {
        self.occupied = occupied;
    }

    /// A node in this set has failed to come back, and is left to the operator on call.
    pub(crate) fn give_up_on(&mut self, dead: SetId) {
        self.dead = Some(dead);
    }

    /// The VMs of a host are under maintenance with it, until they work again.
    pub(crate) fn wait_for(&mut self, guests: Option<Guests<W>>) {
        self.guests = guests;
    }

    /// Begins the work on nodes that are empty, and gives back those that are done.
    fn follow_drain(&self, step: &mut Step<'_, W>) {
        let Some(drain) = &self.drain else { return };
        let next = step.get(drain.next).when(step.count(self.phase) == DRAIN);
        step.put_private(drain.next, next);
        let done = step.get(drain.cordoned) - next - step.get(self.own.at_work);
        step.remove_all(drain.cordoned, done);
        send_action(&drain.protocol, "uncordon", done, step);
        let is_drained =
            |(nodes, drained): &(_, SetId)| (next & *nodes).is_subset(step.get(*drained));
        if !next.is_empty() && drain.drained.iter().all(is_drained) {
            step.cancel(self.limit);
            step.put_private(drain.next, NodeSet::EMPTY);
            self.work_on(next, step);
        }
    }

    fn add_one(&self, counter: Counter, step: &mut Step<'_, W>) {
        step.set_count(counter, step.count(counter) + 1);
    }

    /// Begins a round that is due, or postpones it.
    fn due(&self, step: &mut Step<'_, W>) {
        if step.count(self.phase) != IDLE {
            return;
        }
        let busy = self.trouble.round_under_way(step);
        let wanted = |test: &Test<W>| step.holds(test);
        if busy || !self.begins_if.as_ref().is_none_or(wanted) {
            self.add_one(self.rounds.postponed, step);
            step.arm(self.again, self.postponed_for);
            return;
        }
        let release = self.bad.as_ref();
        let bad = release.is_some_and(|bad| step.happens(bad.probability));
        self.begin_round(if bad { BAD } else { 0 }, step);
    }

    fn begin_round(&self, flags: u64, step: &mut Step<'_, W>) {
        step.cancel(self.again);
        step.put(self.own.under_way, self.trouble.all);
        self.add_one(self.rounds.begun, step);
        step.set_count(self.flags, flags);
        step.set_count(self.position, 0);
        self.next_batch(step);
    }

    fn end_round(&self, outcome: Counter, step: &mut Step<'_, W>) {
        step.set_count(self.phase, IDLE);
        step.put(self.own.under_way, NodeSet::EMPTY);
        step.cancel(self.limit);
        step.cancel(self.job);
        self.add_one(outcome, step);
        self.follow_drain(step);
        if let Some(runbook) = &self.runbook {
            runbook.end_round(step);
        }
        self.follow_handover(step);
    }

    /// The next nodes that are up have their turn.
    fn next_batch(&self, step: &mut Step<'_, W>) {
        let up = step.get(self.trouble.up);
        let mut position = step.count(self.position) as usize;
        let mut nodes = NodeSet::EMPTY;
        while nodes.is_empty() && position < self.order.len() {
            let end = (position + self.batch).min(self.order.len());
            nodes = up
                & match &self.runbook {
                    Some(runbook) => runbook.next(&self.order, end - position, step),
                    None => self.order[position..end].iter().copied().collect(),
                };
            position = end;
            let idle = self
                .occupied
                .as_ref()
                .map_or(NodeSet::EMPTY, |set| nodes - step.value(set));
            if !idle.is_empty() {
                self.install(idle, step);
                nodes -= idle;
            }
        }
        step.set_count(self.position, position as u64);
        if nodes.is_empty() {
            self.end_round(self.rounds.completed, step);
            return;
        }
        let Some(runbook) = &self.runbook else {
            return self.begin_drain(nodes, step);
        };
        step.set_count(self.phase, HANDOVER);
        runbook.begin_handover(nodes, step);
        self.follow_handover(step);
    }

    fn follow_handover(&self, step: &mut Step<'_, W>) {
        let Some(runbook) = &self.runbook else { return };
        if step.count(self.phase) != DRAIN {
            runbook.enable_all_but(step.get(self.own.at_work), step);
        }
        if step.count(self.phase) == HANDOVER {
            self.mark_planned(step);
            if let Some(nodes) = runbook.hand_over(step) {
                match nodes & step.get(self.trouble.up) {
                    up if up.is_empty() => self.begin_pause(step),
                    up => self.begin_drain(up, step),
                }
            }
        }
    }

    fn begin_drain(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(drain) = &self.drain else {
            return self.work_on(nodes, step);
        };
        self.mark_planned(step);
        step.set_count(self.phase, DRAIN);
        step.put_private(drain.next, nodes);
        step.insert_all(drain.cordoned, nodes);
        step.arm(self.limit, self.gives_up);
        send_action(&drain.protocol, "drain", nodes, step);
        self.follow_drain(step);
    }

    fn work_on(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let wrong = self.pick_wrong_node(nodes, step);
        step.put(self.own.wrong, wrong);
        self.stop(nodes | wrong, step);
    }

    /// Draws the node, if any, that the operator stops by mistake.
    fn pick_wrong_node(&self, intended: NodeSet<W>, step: &mut Step<'_, W>) -> NodeSet<W> {
        let up = step.get(self.trouble.up);
        let others: Vec<Node> = self
            .order
            .iter()
            .copied()
            .filter(|node| up.contains(*node) && !intended.contains(*node))
            .collect();
        let scripted = step.count(self.flags) & SCRIPTED != 0;
        if others.is_empty() || scripted || !step.happens(self.wrong_node) {
            return NodeSet::EMPTY;
        }
        NodeSet::single(others[step.choose(&vec![1.0; others.len()])])
    }

    /// Marks what follows as planned, unless a fault is active.
    fn mark_planned(&self, step: &mut Step<'_, W>) {
        if !self.trouble.at_work(step) {
            step.plan();
            step.put(self.planned, self.trouble.all);
        }
    }

    fn stop(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let guests = self
            .guests
            .map_or(NodeSet::EMPTY, |guests| guests.on(nodes, step));
        step.put(
            self.own.at_work,
            step.get(self.own.at_work) | nodes | guests,
        );
        step.put_private(self.stopped, nodes);
        // A task that stands for bad releases alone has no planned stop before them.
        let is_only_bad = self
            .bad
            .as_ref()
            .is_some_and(|bad| bad.probability.value >= 1.0);
        if is_only_bad && self.work == Work::Reboot && self.takes == Delay::Fixed(Nanos::ZERO) {
            self.install(nodes, step);
        }
        self.mark_planned(step);
        step.set_count(self.phase, STOPPED);
        if self.work == Work::Reboot {
            step.order(Command::Nodes(NodeCommand::Hold, nodes));
        } else if self.takes == Delay::Fixed(Nanos::ZERO) {
            self.install(nodes, step);
            self.order(ProcessCommand::Restart, &self.processes, nodes, step);
            self.begin_pause(step);
            return;
        } else {
            self.order(ProcessCommand::Stop, &self.processes, nodes, step);
        }
        step.arm(self.job, self.takes);
    }

    fn order(
        &self,
        command: ProcessCommand,
        processes: &[String],
        nodes: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        for process in processes {
            step.order_process(command, process, nodes);
        }
    }

    /// Puts the version of this round on the disks.
    fn install(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(bad) = self
            .bad
            .as_ref()
            .filter(|_| step.count(self.flags) & BAD != 0)
        else {
            return;
        };
        if step.get(self.own.bad).is_empty() {
            step.arm(bad.timer, bad.rollback);
        }
        step.insert_all(self.own.bad, nodes);
        let command = match bad.shows {
            Shows::Useless => ProcessCommand::Spoil,
            Shows::Crash => ProcessCommand::SpoilStart,
        };
        if self.work == Work::Restart {
            self.order(command, &bad.processes, nodes, step);
        }
    }

    /// What was stopped may run again.
    fn start(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        if self.work == Work::Reboot {
            // A system that does not boot stays off until the old one is back.
            let boots = nodes - step.get(self.own.bad);
            step.order(Command::Nodes(NodeCommand::Release, boots));
            return;
        }
        for (process, _, _) in &self.affected {
            step.order_process(ProcessCommand::Start, process, nodes);
        }
    }

    fn begin_pause(&self, step: &mut Step<'_, W>) {
        step.put_private(self.stopped, NodeSet::EMPTY);
        step.set_count(self.phase, PAUSE);
        step.arm_from(self.job, &self.pause, self.pause_stream);
    }

    fn job_done(&self, step: &mut Step<'_, W>) {
        match step.count(self.phase) {
            STOPPED => {
                let nodes = step.get(self.stopped);
                self.install(nodes, step);
                self.mark_planned(step);
                self.start(nodes, step);
                self.begin_pause(step);
            }
            PAUSE if (step.count(self.position) as usize) < self.order.len() => {
                step.set_count(self.phase, CHECK);
                if self.check.is_some() {
                    step.arm(self.limit, self.gives_up);
                }
                self.run_check(step);
            }
            PAUSE => self.end_round(self.rounds.completed, step),
            _ => {}
        }
    }

    /// Goes on if the check holds.
    fn run_check(&self, step: &mut Step<'_, W>) {
        let holds = |test: &Test<W>| step.holds(test);
        if step.count(self.phase) == CHECK && self.check.as_ref().is_none_or(holds) {
            step.cancel(self.limit);
            self.next_batch(step);
        }
    }

    /// Removes from `at_work` the nodes that are back in service, or have failed.
    fn follow(&self, step: &mut Step<'_, W>) {
        let at_work = step.get(self.own.at_work);
        if at_work.is_empty() {
            return;
        }
        let mut back = step.get(self.trouble.up) - step.get(self.stopped);
        for (_, nodes, active) in &self.affected {
            back -= *nodes - step.get(*active);
        }
        let broken = at_work - step.get(self.trouble.healthy);
        let dead = self.dead.map_or(NodeSet::EMPTY, |dead| step.get(dead));
        // These are started again after the work, or by the rollback.
        let failed = dead - step.get(self.stopped) - step.get(self.own.bad);
        step.put(self.own.at_work, at_work - back - broken - failed);
    }

    /// The old version is back everywhere, and the round is over.
    fn roll_back(&self, step: &mut Step<'_, W>) {
        let nodes = step.get(self.own.bad);
        let stopped = step.get(self.stopped);
        step.put(self.own.bad, NodeSet::EMPTY);
        if self.work == Work::Reboot {
            step.order(Command::Nodes(NodeCommand::Release, nodes | stopped));
        } else if let Some(bad) = &self.bad {
            self.order(ProcessCommand::Mend, &bad.processes, nodes, step);
            self.order(
                ProcessCommand::Restart,
                &bad.processes,
                nodes - stopped,
                step,
            );
            self.start(stopped, step);
        }
        step.put_private(self.stopped, NodeSet::EMPTY);
        step.mark(crate::automaton::Mark::Return);
        if step.count(self.phase) != IDLE {
            self.end_round(self.rounds.abandoned, step);
        }
    }
}

impl<const W: usize> Narrator<W> for Maintenance<W> {
    /// After the work on a node, or with the rollback of a bad version.
    fn restarts(&self, process: &str, state: &State<W>) -> NodeSet<W> {
        let is_stopped = self.affected.iter().any(|(name, ..)| name == process);
        let mut rolled_back = self.bad.iter().flat_map(|bad| &bad.processes);
        let is_rolled_back = rolled_back.any(|name| name == process);
        state.set(self.stopped).when(is_stopped) | state.set(self.own.bad).when(is_rolled_back)
    }
}

impl<const W: usize> Automaton<W> for Maintenance<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn narrator(&self) -> Option<&dyn Narrator<W>> {
        Some(self)
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = self.trouble.reads();
        reads.extend(self.affected.iter().map(|(_, _, active)| *active));
        reads.extend(self.dead);
        reads.extend(self.runbook.iter().flat_map(Runbook::reads));
        reads.extend(self.guests.iter().flat_map(Guests::sets));
        let drained = self.drain.iter().flat_map(|drain| &drain.drained);
        reads.extend(drained.map(|(_, signal)| *signal));
        self.occupied.iter().for_each(|set| set.signals(&mut reads));
        for test in self.check.iter().chain(&self.begins_if) {
            test.signals(&mut reads);
        }
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        let signals = &self.own;
        vec![
            signals.at_work,
            signals.bad,
            signals.wrong,
            signals.under_way,
            self.planned,
        ]
    }

    fn commands(&self) -> Vec<&str> {
        let drains = self.drain.iter().map(|drain| drain.protocol.as_str());
        ["node", "proc"]
            .into_iter()
            .chain(drains)
            .chain(self.runbook.iter().flat_map(Runbook::protocols))
            .collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        step.arm_from(self.due, &self.first, self.first_stream);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.follow(step);
        self.follow_handover(step);
        self.follow_drain(step);
        self.run_check(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if timer == self.job {
            self.job_done(step);
        } else if timer == self.due {
            step.arm(self.due, self.every);
            self.due(step);
        } else if timer == self.again {
            self.due(step);
        } else if timer == self.limit {
            self.end_round(self.rounds.abandoned, step);
        } else if self.runbook.iter().any(|runbook| runbook.owns(timer)) {
            self.follow_handover(step);
        } else {
            self.roll_back(step);
        }
    }

    fn hears(&self, command: &Command<W>) -> bool {
        command.action_for(self.name()).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Command::Operator {
            protocol, action, ..
        } = command
        else {
            return;
        };
        let idle = step.count(self.phase) == IDLE;
        match action.as_str() {
            _ if *protocol != self.name || !idle => {}
            "begin" => self.begin_round(SCRIPTED, step),
            "begin_bad" if self.bad.is_some() => self.begin_round(SCRIPTED | BAD, step),
            _ => {}
        }
    }

    fn actions(&self) -> &[&'static str] {
        match self.bad {
            None => &["begin"],
            Some(_) => &["begin", "begin_bad"],
        }
    }
}
