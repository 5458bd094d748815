//! What gray failures do to nodes and processes: pauses, failed starts, failed requests and refused
//! connections, and the signals `node.disk_*`.

use crate::automaton::gray::{Gray, union};
use crate::automaton::{
    Automaton, Command, Delay, KillTarget, Nanos, NodeCommand, NodeSet, ProcessCommand, Reason,
    Registry, SetId, Step, Timer, Waits,
};
use crate::scenario::ProcessSpec;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::step::StepExt;
use crate::world::versions::Defects;
use quorate_core::variables;

variables! {
    /// Pauses end by themselves, but must not end a hang that has another cause.
    struct Pauses {
        paused: SetId,
        /// Nodes for which this automaton's own freeze command is pending.
        pausing: SetId,
    }
}

impl Pauses {
    /// Returns the nodes to freeze and those to thaw.
    fn follow<const W: usize>(
        &self,
        wanted: NodeSet<W>,
        frozen: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> [NodeSet<W>; 2] {
        let (paused, new) = (step.get(self.paused) & frozen, wanted - frozen);
        step.put(self.paused, (paused & wanted) | new);
        step.put(self.pausing, new);
        [new, paused - wanted]
    }

    fn hear_freeze<const W: usize>(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.paused, nodes - step.get(self.pausing));
        step.remove_all(self.pausing, nodes);
    }
}

/// For each symptom of a process, the nodes of the faults that cause it.
#[derive(Default)]
pub(crate) struct Causes {
    pub pause: Vec<SetId>,
    pub crash: Vec<SetId>,
    pub failed_start: Vec<SetId>,
    pub failed_requests: Vec<SetId>,
    pub refusal: Vec<SetId>,
}

impl Causes {
    pub fn all(&self) -> Vec<SetId> {
        [
            &self.pause[..],
            &self.crash,
            &self.failed_start,
            &self.failed_requests,
            &self.refusal,
        ]
        .concat()
    }
}

variables! {
    struct Variables {
        failing: SetId,
        unstartable: SetId,
        crashed: SetId,
        /// A restart has ended the refusal.
        restarted: SetId,
        /// It has run, or tried to, since it became unstartable.
        wanted: SetId,
        /// The start after a fix is repeated once systemd's start limit has lapsed.
        start_limit: Waits,
    }
}

/// A process that gray failures can affect.
pub(crate) struct Affected {
    name: String,
    signals: ProcessSignals,
    causes: Causes,
    pauses: Pauses,
    vars: Variables,
    start_limit_interval: Nanos,
    refusing: Option<SetId>,
    accepting: Option<SetId>,
}

impl Affected {
    pub fn new<const W: usize>(
        spec: &ProcessSpec,
        signals: ProcessSignals,
        causes: Causes,
        registry: &mut Registry<W>,
    ) -> Self {
        let name = format!("gray.{}", spec.name);
        Affected {
            name: spec.name.clone(),
            signals,
            causes,
            pauses: Pauses::register(&format!("proc.{}", spec.name), registry),
            vars: Variables::register(&name, registry),
            start_limit_interval: spec.start_limit_interval,
            refusing: registry.gray.refusing(signals.works),
            accepting: registry.signal_named(&format!("proc.{}.accepting", spec.name)),
        }
    }

    /// The sets that tell the process where it fails.
    pub fn impaired(&self) -> Defects {
        Defects {
            useless: self.vars.failing,
            crashes: self.vars.unstartable,
        }
    }

    fn order<const W: usize>(
        &self,
        command: ProcessCommand,
        nodes: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        if !nodes.is_empty() {
            step.order_process(command, &self.name, nodes);
        }
    }

    fn update<const W: usize>(&self, step: &mut Step<'_, W>) {
        let (causes, vars) = (&self.causes, &self.vars);
        let present = step.get(self.signals.present);
        let paused = union(&causes.pause, step) & present;
        let [freeze, thaw] = self
            .pauses
            .follow(paused, step.get(self.signals.frozen), step);
        self.order(ProcessCommand::Freeze, freeze, step);
        self.order(ProcessCommand::Thaw, thaw, step);
        step.put(vars.failing, union(&causes.failed_requests, step));
        self.follow_starts(present, step);

        let faulty = union(&causes.refusal, step);
        let refusing = (faulty & present) - step.get(vars.restarted);
        step.put(vars.restarted, faulty - refusing);
        if let Some(set) = self.refusing {
            step.put(set, refusing);
        }
        if let Some(signal) = self.accepting {
            step.put(signal, step.get(self.signals.works) - refusing);
        }
    }

    /// The operator who ends a fault also starts the process that it has kept down.
    fn follow_starts<const W: usize>(&self, present: NodeSet<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        let crashing = union(&self.causes.crash, step);
        let killed = (crashing & present) - step.get(vars.crashed);
        self.order(ProcessCommand::Kill(KillTarget::All), killed, step);
        step.put(vars.crashed, crashing);
        let unstartable = crashing | union(&self.causes.failed_start, step);
        step.put(vars.unstartable, unstartable);
        let wanted = (step.get(vars.wanted) | present) - step.get(self.signals.stopped);
        step.put(vars.wanted, wanted & unstartable);
        let fixed = wanted - unstartable - present;
        self.order(ProcessCommand::Start, fixed, step);
        let waiting = (vars.start_limit.nodes(step) | fixed) - present;
        vars.start_limit
            .keep(waiting, Delay::Fixed(self.start_limit_interval), step);
    }
}

pub(crate) struct Symptoms<const W: usize> {
    all: NodeSet<W>,
    gray: Gray<W>,
    world: WorldSignals,
    node_pauses: Vec<SetId>,
    pauses: Pauses,
    processes: Vec<Affected>,
    /// `node.disk_ok`, `_slow`, `_stalled` and `_full`.
    disks: [SetId; 4],
}

impl<const W: usize> Symptoms<W> {
    pub fn new(
        world: WorldSignals,
        node_pauses: Vec<SetId>,
        processes: Vec<Affected>,
        registry: &mut Registry<W>,
    ) -> Self {
        let all = registry.all_nodes();
        Symptoms {
            all,
            gray: registry.gray.clone(),
            world,
            node_pauses,
            pauses: Pauses::register("gray", registry),
            processes,
            disks: ["ok", "slow", "stalled", "full"]
                .map(|state| registry.signal(&format!("node.disk_{state}"), all)),
        }
    }
}

impl<const W: usize> Automaton<W> for Symptoms<W> {
    fn name(&self) -> &str {
        "gray.symptoms"
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = self.gray.disk_reads();
        if !self.node_pauses.is_empty() {
            reads.extend([self.world.up, self.world.frozen]);
            reads.extend(&self.node_pauses);
        }
        for process in &self.processes {
            let signals = &process.signals;
            reads.extend([signals.present, signals.frozen, signals.stopped]);
            reads.extend(process.accepting.map(|_| signals.works));
            reads.extend(process.causes.all());
        }
        reads
    }

    fn commands(&self) -> Vec<&str> {
        let nodes = (!self.node_pauses.is_empty()).then_some("node");
        let processes = (!self.processes.is_empty()).then_some("proc");
        nodes.into_iter().chain(processes).collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.react(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let (gray, [ok, slow, stalled, full]) = (&self.gray, self.disks);
        step.put(ok, self.all - gray.disks_failing(step));
        step.put(stalled, gray.disks_stalled(step));
        step.put(
            slow,
            gray.disks_slower_than(Nanos::ZERO, step) - step.get(stalled),
        );
        step.put(full, gray.disks_full(step));
        if !self.node_pauses.is_empty() {
            let wanted = union(&self.node_pauses, step) & step.get(self.world.up);
            let changes = self
                .pauses
                .follow(wanted, step.get(self.world.frozen), step);
            for (command, nodes) in [NodeCommand::Freeze, NodeCommand::Thaw]
                .into_iter()
                .zip(changes)
            {
                if !nodes.is_empty() {
                    step.order(Command::Nodes(command, nodes));
                }
            }
        }
        self.processes
            .iter()
            .for_each(|process| process.update(step));
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let refusals = self.processes.iter().filter_map(|process| {
            let nodes = step.get(process.refusing?);
            let reason = Reason::keyed("common.connections_refused", nodes).about(&process.name);
            (!nodes.is_empty()).then_some(reason)
        });
        refusals.collect()
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for process in &self.processes {
            let node = process.vars.start_limit.over(timer, step);
            process.order(ProcessCommand::Start, node.into_iter().collect(), step);
        }
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(
            command,
            Command::Nodes(NodeCommand::Freeze, _) | Command::Process(ProcessCommand::Freeze, ..)
        )
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command {
            Command::Nodes(NodeCommand::Freeze, nodes) => self.pauses.hear_freeze(*nodes, step),
            Command::Process(ProcessCommand::Freeze, name, nodes) => {
                for process in self
                    .processes
                    .iter()
                    .filter(|process| process.name == *name)
                {
                    process.pauses.hear_freeze(*nodes, step);
                }
            }
            _ => {}
        }
    }
}
