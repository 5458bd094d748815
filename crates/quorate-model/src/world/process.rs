//! Processes on nodes, supervised by systemd.
//!
//! Rules (systemd.service(5), systemd.unit(5), systemd 252):
//! * a unit in `requires` is started first; a unit whose requirement cannot be
//!   started is not started either; `after` orders starts without requiring;
//! * stopping a unit on purpose, and the automatic restart of a unit, stop and
//!   restart the units that require it; a crash alone does not;
//! * `Restart=` decides which ends lead to a new start after `RestartSec`;
//!   more than `StartLimitBurst` starts within `StartLimitIntervalSec` (a window
//!   that begins with its first start) and systemd gives up; a person can start
//!   the unit when the interval is over, because their starts count as well;
//! * `systemctl restart` is a stop and a start, also of the running units that
//!   require it. The process is gone for at least one event, so that everybody
//!   who watches it sees it go and come back;
//! * a program that does not heed SIGTERM (`heeds_stop`) goes on, and `systemctl stop`
//!   waits for it in vain: units like Debian's mariadb.service never send SIGKILL;
//! * a unit that is not ready after `TimeoutStartSec` is killed, which counts as
//!   an abnormal end; one that has not stopped after `TimeoutStopSec` is killed as well;
//! * a unit with `WatchdogSec` that stands still is killed, which counts as an abnormal end;
//! * a unit in `binds_to` is required, and takes this one with it however it ends.
//!
//! For each process five signals: `proc.X` (does its work), `proc.X.present`
//! (is in the process table), `proc.X.active` (what `systemctl is-active`
//! answers, blind to a frozen or useless process), `proc.X.frozen`, and
//! `proc.X.stopped` (its last end was an orderly stop).

mod dead;
mod signals;

use super::WorldSignals;
use super::pace::Pace;
use super::start_limit::{BootWindow, StartLimit};
use super::versions::{Defects, install};
use crate::automaton::evaluate::Set;
use crate::automaton::{
    Automaton, Command, Delay, Life, Mark, Nanos, Node, NodeCommand, NodeSet, ProcessCommand,
    Registry, SetId, Step, Timer, TimerClass, Timers,
};
use crate::scenario::{ProcessSpec, RestartRule};
pub use signals::ProcessSignals;

/// How a process ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    /// On purpose.
    Stopped,
    /// By a signal or a time-out.
    Abnormal,
    /// By itself, with an exit status other than 0.
    Failure,
}

struct Process<const W: usize> {
    name: String,
    nodes: NodeSet<W>,
    signals: ProcessSignals,
    /// Being started: the start delay runs, or it waits to be ready.
    starting: SetId,
    /// The start delay has run out; only readiness is missing.
    launched: SetId,
    /// The VMs on which it has not run since their boot.
    booted: Option<SetId>,
    /// Being stopped.
    stopping: SetId,
    /// Waits for the restart delay.
    backoff: SetId,
    /// Waits for what it requires.
    queued: SetId,
    /// To be started again once it has stopped.
    again: SetId,
    spoilt: Option<Defects>,
    /// Defects from gray failures, which a release does not end.
    impaired: Option<Defects>,
    requires: Vec<usize>,
    after: Vec<usize>,
    required_by: Vec<usize>,
    /// The units that end with it (`BindsTo=`).
    bound: Vec<usize>,
    /// The end of a start, a stop or the restart delay.
    job: Timers,
    timeout: Option<(Timers, Nanos)>,
    stop_timeout: Option<(Timers, Nanos)>,
    watchdog: Option<(Timers, Nanos)>,
    crash: Option<(Timers, Life)>,
    /// The state-dependent multiplier of its crash rate, if any.
    failure_pace: Option<Pace<W>>,
    start_limit: StartLimit,
    start: Delay,
    stop: Delay,
    restart: RestartRule,
    restart_delay: Nanos,
    enabled: bool,
    ready: Option<Set<W>>,
    heeds_stop: Option<Set<W>>,
}

/// The automaton of all processes.
pub struct Processes<const W: usize> {
    up: SetId,
    running: SetId,
    seen_up: SetId,
    vms: NodeSet<W>,
    processes: Vec<Process<W>>,
    /// The sets of [`Self::watch_dead`], each with its processes.
    dead: Vec<(SetId, Vec<usize>)>,
}

impl<const W: usize> Processes<W> {
    /// The processes of a scenario; `signals` are theirs, in the same order.
    pub fn new(
        registry: &mut Registry<W>,
        world: &WorldSignals,
        specs: &[ProcessSpec],
        signals: &[ProcessSignals],
    ) -> Self {
        let find = |name: &String| specs.iter().position(|spec| spec.name == *name);
        let boot = BootWindow::new(registry, specs);
        let vms = registry.vms;
        let is_on_vms = |spec: &ProcessSpec| vms.intersects(NodeSet::of_indices(&spec.nodes));
        let processes = specs
            .iter()
            .zip(signals)
            .map(|(spec, signals)| {
                let name = &spec.name;
                let mut set = |what: &str| registry.private_set(&format!("proc.{name}.{what}"));
                let (starting, launched) = (set("starting"), set("launched"));
                let (stopping, backoff) = (set("stopping"), set("resting"));
                let (queued, again) = (set("queued"), set("again"));
                let booted = is_on_vms(spec).then(|| set("booted"));
                let purpose = |what: &str| format!("{name}.{what}");
                let limit = |what: &str, limit: Option<Nanos>, registry: &mut Registry<W>| {
                    let timers = limit
                        .map(|_| registry.timers_per_node(&purpose(what), TimerClass::Reaction));
                    timers.zip(limit)
                };
                let crash = spec.failure.mean().is_finite().then(|| {
                    let timers = registry.timers_per_node(&purpose("crash"), TimerClass::Chance);
                    (timers, registry.life(&spec.failure, spec.ages))
                });
                Process {
                    name: name.clone(),
                    nodes: NodeSet::of_indices(&spec.nodes),
                    signals: *signals,
                    starting,
                    launched,
                    booted,
                    stopping,
                    backoff,
                    queued,
                    again,
                    spoilt: None,
                    impaired: None,
                    requires: spec.requires.iter().filter_map(find).collect(),
                    after: spec.after.iter().filter_map(find).collect(),
                    required_by: (0..specs.len())
                        .filter(|&other| specs[other].requires.contains(name))
                        .collect(),
                    bound: (0..specs.len())
                        .filter(|&other| specs[other].binds_to.contains(name))
                        .collect(),
                    job: registry.timers_per_node(&purpose("job"), TimerClass::Reaction),
                    timeout: limit("start_timeout", spec.start_timeout, registry),
                    stop_timeout: limit("stop_timeout", spec.stop_timeout, registry),
                    watchdog: limit("watchdog", spec.watchdog, registry),
                    crash,
                    start_limit: StartLimit::new(registry, spec, boot),
                    start: registry.delay(&spec.start),
                    stop: registry.delay(&spec.stop),
                    restart: spec.restart,
                    restart_delay: spec.restart_delay,
                    enabled: spec.enabled,
                    failure_pace: None,
                    ready: None,
                    heeds_stop: None,
                }
            })
            .collect();
        Processes {
            up: world.up,
            running: world.running,
            seen_up: registry.private_set("proc.seen_up"),
            vms,
            processes,
            dead: Vec::new(),
        }
    }

    fn handle_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        for (index, unit) in self.processes.iter().enumerate() {
            if let Some(node) = unit.job.node(timer) {
                return self.fire_job(index, node, step);
            }
            unit.start_limit.fire(timer, step);
            let crashed = unit.crash.and_then(|(timers, _)| timers.node(timer));
            let expired =
                |limit: Option<(Timers, Nanos)>| limit.and_then(|(timers, _)| timers.node(timer));
            if let Some(node) = crashed.or(expired(unit.timeout)).or(expired(unit.watchdog)) {
                return self.end(index, node, End::Abnormal, step);
            }
            if let Some(node) = expired(unit.stop_timeout) {
                return self.stopped(index, node, step);
            }
        }
    }

    /// Tells a process on which nodes it obeys an orderly stop.
    pub fn set_heeds_stop(&mut self, index: usize, heeds: Set<W>) {
        self.processes[index].heeds_stop = Some(heeds);
    }

    /// Sets the multiplier of a process's crash rate.
    pub fn set_failure_pace(&mut self, index: usize, pace: Pace<W>) {
        self.processes[index].failure_pace = Some(pace);
    }

    /// Registers the sets that a process needs for bad releases.
    pub fn may_be_spoilt(&mut self, index: usize, registry: &mut Registry<W>) {
        let unit = &mut self.processes[index];
        let mut set = |what: &str| registry.private_set(&format!("proc.{}.{what}", unit.name));
        unit.spoilt.get_or_insert(Defects {
            useless: set("useless"),
            crashes: set("crashes"),
        });
    }

    pub(crate) fn impair(&mut self, index: usize, sets: Defects) {
        self.processes[index].impaired = Some(sets);
    }

    /// Tells a process on which nodes it may call itself ready.
    pub fn set_ready(&mut self, index: usize, ready: Set<W>) {
        self.processes[index].ready = Some(ready);
    }

    /// Applies the current rate multiplier to the crash timers.
    fn follow_pace(&self, unit: &Process<W>, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        if let (Some(pace), Some((timers, _))) = (&unit.failure_pace, unit.crash) {
            for node in nodes {
                step.pace(timers.at(node), pace.of(node, step.state()));
            }
        }
    }

    /// Starts a unit, after those that it requires.
    fn request_start(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let mut jobs = Vec::new();
        self.enqueue(index, node, &mut jobs, step);
        self.run_jobs(&jobs, node, step);
    }

    /// Queues a unit and all that it requires, each once. All are queued before any starts, or a
    /// unit that starts instantly would find the others missing.
    fn enqueue(&self, index: usize, node: Node, jobs: &mut Vec<usize>, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        let busy = [
            unit.signals.present,
            unit.starting,
            unit.stopping,
            unit.queued,
        ];
        if !unit.nodes.contains(node) || busy.iter().any(|id| step.has(*id, node)) {
            return;
        }
        step.insert(unit.queued, node);
        step.remove(unit.backoff, node);
        step.cancel(unit.job.at(node));
        for &required in &unit.requires {
            self.enqueue(required, node, jobs, step);
        }
        jobs.push(index);
    }

    fn run_jobs(&self, jobs: &[usize], node: Node, step: &mut Step<'_, W>) {
        for &index in jobs {
            self.start_if_possible(index, node, step);
        }
    }

    /// Starts a queued unit if nothing that it waits for is still on its way.
    fn start_if_possible(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        if !step.has(unit.queued, node) {
            return;
        }
        let on_its_way = |other: &Process<W>, step: &Step<'_, W>| {
            [other.starting, other.queued, other.stopping]
                .iter()
                .any(|id| step.has(*id, node))
        };
        let mut failed = false;
        for &required in &unit.requires {
            let other = &self.processes[required];
            if step.has(other.signals.active, node) || !other.nodes.contains(node) {
                continue;
            }
            if on_its_way(other, step) {
                return;
            }
            failed = true;
        }
        if failed {
            step.remove(unit.queued, node);
            self.wake_waiting(index, node, step);
            return;
        }
        if unit
            .after
            .iter()
            .any(|&other| on_its_way(&self.processes[other], step))
        {
            return;
        }
        step.remove(unit.queued, node);
        self.launch(index, node, step);
    }

    fn launch(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        let at_boot = !step.has(self.seen_up, node);
        if !unit.start_limit.admits(node, at_boot, step) {
            return self.wake_waiting(index, node, step);
        }
        step.insert(unit.starting, node);
        step.insert(unit.signals.present, node);
        step.remove(unit.signals.stopped, node);
        if let Some((timers, limit)) = unit.timeout {
            step.arm(timers.at(node), Delay::Fixed(limit));
        }
        if unit.start == Delay::Fixed(Nanos::ZERO) {
            self.launched(index, node, step);
        } else {
            step.arm(unit.job.at(node), unit.start);
        }
    }

    /// The program runs; it is active at once unless it has to wait for `ready`.
    fn launched(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        let crashes = |bad: Defects| step.has(bad.crashes, node);
        if unit.spoilt.is_some_and(crashes) || unit.impaired.is_some_and(crashes) {
            self.end(index, node, End::Failure, step);
            return;
        }
        step.insert(unit.launched, node);
        if let Some((timers, life)) = unit.crash {
            step.arm(timers.at(node), life.next);
            self.follow_pace(unit, NodeSet::single(node), step);
        }
        self.update_works(unit, step);
        // A VM that starts its software on another host is failing over, not being repaired.
        match unit.booted.filter(|booted| step.has(*booted, node)) {
            Some(booted) => step.remove_private(booted, node),
            None => step.mark(Mark::Return),
        }
        let ready = unit.ready.as_ref();
        if ready.is_none_or(|ready| step.value(ready).contains(node)) {
            self.become_active(index, node, step);
        }
    }

    fn become_active(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        step.remove(unit.starting, node);
        step.insert(unit.signals.active, node);
        if let Some((timers, _)) = unit.timeout {
            step.cancel(timers.at(node));
        }
        self.wake_waiting(index, node, step);
    }

    /// A unit has finished its start, one way or the other: others may wait for that.
    fn wake_waiting(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        for (other, unit) in self.processes.iter().enumerate() {
            if unit.requires.contains(&index) || unit.after.contains(&index) {
                self.start_if_possible(other, node, step);
            }
        }
    }

    /// An orderly stop, of the units that require this one first.
    fn request_stop(&self, index: usize, node: Node, again: bool, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        for &dependent in &unit.required_by {
            let other = &self.processes[dependent];
            let alive = [other.signals.present, other.queued, other.backoff];
            if alive.iter().any(|id| step.has(*id, node)) {
                self.request_stop(dependent, node, again, step);
            }
        }
        step.assign(unit.again, node, again);
        step.remove(unit.backoff, node);
        step.remove(unit.queued, node);
        if !step.has(unit.signals.present, node) {
            step.cancel(unit.job.at(node));
            self.stopped(index, node, step);
            return;
        }
        let ignores_stop = unit
            .heeds_stop
            .as_ref()
            .is_some_and(|heeds| !step.value(heeds).contains(node));
        if let Some((timers, limit)) = unit.stop_timeout
            && !step.is_armed(timers.at(node))
        {
            step.arm(timers.at(node), Delay::Fixed(limit));
        }
        if step.has(unit.stopping, node) || ignores_stop {
            return;
        }
        step.remove(unit.starting, node);
        step.remove(unit.signals.active, node);
        step.insert(unit.signals.stopped, node);
        step.insert(unit.stopping, node);
        step.mark(Mark::Fault);
        self.update_works(unit, step);
        if unit.stop == Delay::Fixed(Nanos::ZERO) {
            self.stopped(index, node, step);
        } else {
            step.arm(unit.job.at(node), unit.stop);
        }
    }

    fn stopped(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        self.end(index, node, End::Stopped, step);
        let unit = &self.processes[index];
        if step.has(unit.again, node) {
            step.remove(unit.again, node);
            step.insert(unit.backoff, node);
            step.arm(unit.job.at(node), Delay::Fixed(Nanos::ZERO));
        }
    }

    /// The process is gone; the restart rule decides what follows.
    fn end(&self, index: usize, node: Node, how: End, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        self.clear(unit, NodeSet::single(node), step);
        let again = match (how, unit.restart) {
            (End::Stopped, _) | (_, RestartRule::No) => false,
            (End::Abnormal, _) => true,
            (End::Failure, rule) => rule != RestartRule::OnAbnormal,
        };
        if how != End::Stopped {
            step.mark(Mark::Fault);
        }
        if again {
            step.insert(unit.backoff, node);
            step.arm(unit.job.at(node), Delay::Fixed(unit.restart_delay));
        }
        for &bound in &unit.bound {
            if step.has(self.processes[bound].signals.present, node) {
                self.request_stop(bound, node, false, step);
            }
        }
        self.wake_waiting(index, node, step);
    }

    /// Forgets everything about a process on these nodes.
    fn clear(&self, unit: &Process<W>, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for id in [
            unit.signals.present,
            unit.signals.active,
            unit.signals.frozen,
            unit.starting,
            unit.launched,
            unit.stopping,
            unit.backoff,
            unit.queued,
        ] {
            step.put(id, step.get(id) - nodes);
        }
        for node in nodes {
            step.cancel(unit.job.at(node));
            for (timers, _) in [unit.timeout, unit.stop_timeout, unit.watchdog]
                .into_iter()
                .flatten()
            {
                step.cancel(timers.at(node));
            }
            if let Some((timers, _)) = unit.crash {
                step.cancel(timers.at(node));
            }
        }
        self.update_works(unit, step);
    }

    fn update_works(&self, unit: &Process<W>, step: &mut Step<'_, W>) {
        let alive =
            step.get(unit.launched) & step.get(unit.signals.present) & step.get(self.running);
        let mut works = alive - step.get(unit.signals.frozen) - step.get(unit.stopping);
        if let Some(bad) = unit.spoilt {
            works -= step.get(bad.useless);
        }
        if let Some(bad) = unit.impaired {
            works -= step.get(bad.useless);
        }
        step.put(unit.signals.works, works);
    }

    /// The restart delay is over. systemd restarts the unit and, with it, the
    /// running units that require it.
    fn auto_restart(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        step.remove(unit.backoff, node);
        for &dependent in &unit.required_by {
            if step.has(self.processes[dependent].signals.present, node) {
                self.request_stop(dependent, node, true, step);
            }
        }
        self.request_start(index, node, step);
    }

    fn fire_job(&self, index: usize, node: Node, step: &mut Step<'_, W>) {
        let unit = &self.processes[index];
        if step.has(unit.stopping, node) {
            self.stopped(index, node, step);
        } else if step.has(unit.backoff, node) {
            self.auto_restart(index, node, step);
        } else if step.has(unit.starting, node) {
            self.launched(index, node, step);
        }
    }

    fn handle_command(
        &self,
        order: ProcessCommand,
        index: usize,
        nodes: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let unit = &self.processes[index];
        if let Some(bad) = unit.spoilt {
            install(order, bad, nodes & unit.nodes, step);
        }
        for node in nodes & step.get(self.up) & unit.nodes {
            let present = step.has(unit.signals.present, node);
            match order {
                ProcessCommand::Kill(crate::automaton::KillTarget::Child) => {}
                ProcessCommand::Kill(_) if present => self.end(index, node, End::Abnormal, step),
                ProcessCommand::Exit if present => {
                    step.insert(unit.signals.stopped, node);
                    self.end(index, node, End::Failure, step);
                }
                ProcessCommand::Stop => self.request_stop(index, node, false, step),
                ProcessCommand::Restart => self.request_stop(index, node, true, step),
                // The job waits until the unit has stopped.
                ProcessCommand::Start if step.has(unit.stopping, node) => {
                    step.insert(unit.again, node);
                }
                ProcessCommand::Start => self.request_start(index, node, step),
                ProcessCommand::Freeze if present => {
                    step.insert(unit.signals.frozen, node);
                    step.mark(Mark::Fault);
                    if let Some((timers, limit)) = unit.watchdog {
                        // The unit pings its watchdog at half the timeout.
                        let low = Nanos(limit.0 / 2);
                        step.arm(timers.at(node), Delay::Uniform { low, high: limit });
                    }
                }
                ProcessCommand::Thaw if step.has(unit.signals.frozen, node) => {
                    step.remove(unit.signals.frozen, node);
                    step.mark(Mark::Return);
                    if let Some((timers, _)) = unit.watchdog {
                        step.cancel(timers.at(node));
                    }
                }
                _ => {}
            }
        }
        self.update_works(unit, step);
    }
}

impl<const W: usize> Automaton<W> for Processes<W> {
    fn name(&self) -> &str {
        "proc"
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.up, self.running];
        for unit in &self.processes {
            reads.extend(
                unit.impaired
                    .iter()
                    .flat_map(|bad| [bad.useless, bad.crashes]),
            );
            for set in unit.ready.iter().chain(&unit.heeds_stop) {
                set.signals(&mut reads);
            }
            if let Some(pace) = &unit.failure_pace {
                pace.signals(&mut reads);
            }
        }
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        let sets_of = |unit: &Process<W>| {
            let ids = unit.signals;
            let spoilt = unit
                .spoilt
                .iter()
                .flat_map(|bad| [bad.useless, bad.crashes]);
            let sets = [ids.works, ids.present, ids.active, ids.frozen, ids.stopped];
            sets.into_iter().chain(spoilt).collect::<Vec<_>>()
        };
        let all = self.processes.iter().flat_map(sets_of);
        all.chain(self.dead.iter().map(|watch| watch.0)).collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let up = step.get(self.up);
        step.put(self.seen_up, up);
        for unit in self.processes.iter().filter(|unit| unit.enabled) {
            let nodes = unit.nodes & up;
            for id in [unit.signals.present, unit.signals.active, unit.launched] {
                step.put(id, nodes);
            }
            for node in nodes {
                if let Some((timers, life)) = unit.crash {
                    step.arm(timers.at(node), life.first);
                }
            }
            self.follow_pace(unit, nodes, step);
            self.update_works(unit, step);
        }
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let (up, seen) = (step.get(self.up), step.get(self.seen_up));
        if up != seen {
            let (lost, new_up) = (seen - up, up - seen);
            for unit in &self.processes {
                self.clear(unit, lost & unit.nodes, step);
                if let Some(booted) = unit.booted {
                    step.insert_all(booted, lost & unit.nodes & self.vms);
                }
                for node in lost & unit.nodes {
                    unit.start_limit.forget(node, step);
                }
            }
            for node in new_up {
                // One transaction: `after` also waits for units that are listed later.
                let mut jobs = Vec::with_capacity(self.processes.len());
                for index in 0..self.processes.len() {
                    if self.processes[index].enabled {
                        self.enqueue(index, node, &mut jobs, step);
                    }
                }
                self.run_jobs(&jobs, node, step);
            }
            step.put(self.seen_up, up);
        }
        for (index, unit) in self.processes.iter().enumerate() {
            self.update_works(unit, step);
            self.follow_pace(unit, step.get(unit.launched), step);
            if let Some(ready) = &unit.ready {
                let waiting = step.get(unit.starting) & step.get(unit.launched);
                for node in waiting & step.value(ready) {
                    self.become_active(index, node, step);
                }
            }
        }
        self.update_dead(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.handle_timer(timer, step);
        self.update_dead(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command, Command::Nodes(..) | Command::Process(..))
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command {
            Command::Process(order, name, nodes) => {
                for (index, unit) in self.processes.iter().enumerate() {
                    if unit.name == *name {
                        self.handle_command(*order, index, *nodes, step);
                    }
                }
            }
            // An orderly shutdown of the machine stops every unit on it first; the
            // nodes themselves have heard the order before and are already down.
            Command::Nodes(NodeCommand::Stop | NodeCommand::Hold, nodes) => {
                for unit in &self.processes {
                    let running = *nodes & step.get(unit.signals.present);
                    step.put(
                        unit.signals.stopped,
                        step.get(unit.signals.stopped) | running,
                    );
                }
            }
            _ => {}
        }
        self.update_dead(step);
    }
}
