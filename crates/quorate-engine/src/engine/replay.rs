//! The `replay` engine: discrete-event simulation driven by a fault script (fault injection),
//! recording every change.
//!
//! Random failures, repairs and operators are disabled; timeouts, restarts and transfers run
//! normally. Timer offsets of heartbeats and checks are drawn anew in each replication.
//!
//! Reference: Law, *Simulation Modeling and Analysis*, 5th ed. (2015). See also `docs/contributing/algorithms.md`.

pub use super::changes::{Change, Happening, Rule};
use super::changes::{Recording, Writer};
use super::chronicle::Chronicle;
use super::dependency_faults::of_dependencies;
use super::event_loop::{EventLoop, SimulationError};
use super::replication_lag::{DataLoss, LagTracker};
use super::stalled_rounds::RoundWatcher;
use crate::automaton::{
    Command, Delay, KillTarget, Nanos, Node, NodeCommand, NodeSet, ProcessCommand, SetId, StreamId,
    Timer,
};
use crate::model::Model;
use crate::scenario::error::{Origin, Result as ScenarioResult, ScenarioError};
use crate::scenario::fault_words::FaultWords;
use crate::scenario::faults::{Action, FaultScript, Names, Verb, When};
use crate::scenario::nearest::suggestion;
use crate::scenario::{Group, Scenario};

pub use crate::scenario::CLIENTS;

/// A fault script with its names resolved.
pub struct Plan<const W: usize> {
    until: Nanos,
    faults: Vec<PlannedFault<W>>,
}

struct PlannedFault<const W: usize> {
    when: PlannedTime<W>,
    fault: Scripted<W>,
    words: FaultWords,
    text: String,
}

enum Scripted<const W: usize> {
    Commands(Vec<Command<W>>),
    Happen(Timer),
}

enum PlannedTime<const W: usize> {
    At {
        low: Nanos,
        high: Nanos,
    },
    After {
        signal: SetId,
        is: NodeSet<W>,
        plus: Nanos,
    },
}

impl<const W: usize> Plan<W> {
    /// Resolves the names of a script against a model and its scenario.
    pub fn new(
        script: &FaultScript,
        model: &Model<W>,
        scenario: &Scenario,
    ) -> ScenarioResult<Plan<W>> {
        let lookup = Lookup { model, scenario };
        let faults = script
            .faults
            .iter()
            .map(|fault| {
                let words = FaultWords::of(&fault.action);
                Ok(PlannedFault {
                    when: lookup.time(&fault.when)?,
                    fault: lookup.fault(&fault.action, &fault.origin)?,
                    text: words.to_string(),
                    words,
                })
            })
            .collect::<ScenarioResult<Vec<_>>>()?;
        Ok(Plan {
            until: script.until,
            faults,
        })
    }

    /// The end of the timeline.
    pub fn until(&self) -> Nanos {
        self.until
    }

    /// Structured description of a fault.
    pub fn fault_words(&self, index: usize) -> &FaultWords {
        &self.faults[index].words
    }

    /// The English sentence of [`Plan::fault_words`].
    pub fn fault_text(&self, index: usize) -> &str {
        &self.faults[index].text
    }

    /// The number of faults.
    pub fn faults(&self) -> usize {
        self.faults.len()
    }
}

struct Lookup<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
}

impl<const W: usize> Lookup<'_, W> {
    fn group(&self, name: &str) -> Option<&Group> {
        self.scenario.node_sets().find(|g| g.name == name)
    }

    /// Resolves the name of a single node; a group is an error.
    fn node(&self, name: &str, origin: &Origin) -> ScenarioResult<Node> {
        let registry = self.model.registry();
        if let Some(node) = registry.node_named(name) {
            return Ok(node);
        }
        if let Some(group) = self.group(name) {
            let message = format!("`{name}` stands for {} nodes", group.members.len());
            return Err(ScenarioError::at(
                origin,
                message,
                "one node is needed here",
            ));
        }
        Err(self.unknown(name, origin))
    }

    fn unknown(&self, name: &str, origin: &Origin) -> Box<ScenarioError> {
        let mut dependencies = self.scenario.dependencies.iter();
        if let Some(spec) = dependencies.find(|spec| spec.name == name || spec.signal() == name) {
            let message = format!("`{name}` is a dependency, not a node");
            return ScenarioError::at(origin, message, "a node is needed here").help(format!(
                "write a fault of its own with do = \"stop\" or \"start\", and dependency = \"{}\"",
                spec.name
            ));
        }
        let nodes = self.scenario.nodes.iter().map(|node| &node.name);
        let names = nodes.chain(self.scenario.node_sets().map(|group| &group.name));
        ScenarioError::no_such(origin, "node or group", name, "unknown", names)
    }

    /// A node, or all nodes of a group.
    fn one_or_more(&self, name: &str, origin: &Origin) -> ScenarioResult<NodeSet<W>> {
        if let Some(node) = self.model.registry().node_named(name) {
            return Ok(NodeSet::single(node));
        }
        let group = self.group(name).ok_or_else(|| self.unknown(name, origin))?;
        Ok(group.members.iter().map(|&i| Node(i as u16)).collect())
    }

    fn nodes(&self, names: &Names) -> ScenarioResult<NodeSet<W>> {
        names
            .iter()
            .try_fold(NodeSet::EMPTY, |all, (name, origin)| {
                Ok(all | self.one_or_more(name, origin)?)
            })
    }

    /// Resolves a link end: a node, or `None` for the clients.
    fn end(&self, (name, origin): &(String, Origin)) -> ScenarioResult<Option<Node>> {
        if name == CLIENTS {
            Ok(None)
        } else {
            self.node(name, origin).map(Some)
        }
    }

    fn time(&self, when: &When) -> ScenarioResult<PlannedTime<W>> {
        Ok(match when {
            When::At { low, high } => PlannedTime::At {
                low: *low,
                high: *high,
            },
            When::After {
                signal,
                is,
                plus,
                origin,
            } => {
                let registry = self.model.registry();
                let id = registry.signal_named(signal).ok_or_else(|| {
                    let names = registry.signals().map(|(name, _)| name.to_owned());
                    ScenarioError::no_such(origin, "signal", signal, "unknown signal", names)
                })?;
                PlannedTime::After {
                    signal: id,
                    is: self.nodes(is)?,
                    plus: *plus,
                }
            }
        })
    }

    fn fault(&self, action: &Action, origin: &Origin) -> ScenarioResult<Scripted<W>> {
        if let Some(gray) = action.gray() {
            return super::gray_faults::commands(&gray, self.scenario).map(Scripted::Commands);
        }
        let outages = of_dependencies(action, self.scenario)?;
        Ok(match action {
            Action::Happen(event) => Scripted::Happen(self.event(event)?),
            _ if !outages.is_empty() => Scripted::Commands(outages),
            other => {
                let command = self.command(other, origin)?;
                let ended = super::gray_faults::ended_by(&command, self.scenario);
                Scripted::Commands([vec![command], ended].concat())
            }
        })
    }

    /// Resolves the name of a random timer.
    fn event(&self, (name, at): &(String, Origin)) -> ScenarioResult<Timer> {
        let registry = self.model.registry();
        let timers = registry.timers();
        let random: Vec<Timer> = timers.filter(|timer| registry.is_random(*timer)).collect();
        let has_name = |timer: &&Timer| registry.timer_info(**timer).name == *name;
        random.iter().find(has_name).copied().ok_or_else(|| {
            let names = random.iter().map(|timer| &registry.timer_info(*timer).name);
            let message = format!("the model has no random event `{name}`");
            ScenarioError::at(at, message, "unknown event").maybe_help(suggestion(name, names))
        })
    }

    fn command(&self, action: &Action, origin: &Origin) -> ScenarioResult<Command<W>> {
        Ok(match action {
            // Not a command; `fault` handles it.
            Action::Happen(_) => {
                let message = "a random event is not a command";
                return Err(ScenarioError::at(origin, message, "here"));
            }
            Action::Do {
                verb,
                nodes,
                process: None,
            } => Command::Nodes(node_command(*verb, origin)?, self.nodes(nodes)?),
            Action::Do {
                verb,
                nodes,
                process: Some((process, at)),
            } => {
                let nodes = self.nodes(nodes)?;
                self.check_process(process, at, nodes)?;
                Command::Process(process_command(*verb), process.clone(), nodes)
            }
            Action::CutNodes { nodes, carrier } => Command::CutNodes {
                nodes: self.nodes(nodes)?,
                carrier: *carrier,
            },
            Action::CutLink(a, b) => Command::CutLink(self.end(a)?, self.end(b)?),
            Action::HealLink(a, b) => Command::HealLink(self.end(a)?, self.end(b)?),
            Action::Heal(nodes) => Command::Heal(self.nodes(nodes)?),
            Action::Partition(groups) => self.partition(groups)?,
            Action::Maintain { name, bad } => self.maintain(name, *bad)?,
            Action::Operator {
                protocol,
                action,
                nodes,
            } => self.operator(protocol, action, nodes)?,
        })
    }

    /// Checks that the process exists and runs on at least one of `nodes`.
    fn check_process(&self, name: &str, at: &Origin, nodes: NodeSet<W>) -> ScenarioResult<()> {
        let of_scenario = self.scenario.processes.iter().map(|spec| {
            let nodes = spec.nodes.iter().map(|&i| Node(i as u16)).collect();
            (spec.name.clone(), nodes)
        });
        let of_automata = self
            .model
            .automata()
            .flat_map(|automaton| automaton.processes());
        let processes: Vec<(String, NodeSet<W>)> = of_scenario.chain(of_automata).collect();
        let Some((_, configured)) = processes.iter().find(|(process, _)| process == name) else {
            let names = processes.iter().map(|(process, _)| process);
            return Err(ScenarioError::no_such(
                at,
                "process",
                name,
                "unknown process",
                names,
            ));
        };
        if configured.intersects(nodes) {
            return Ok(());
        }
        let message = format!("the process `{name}` runs on none of these nodes");
        let node_name = |node: Node| self.model.registry().node_name(node);
        let names: Vec<_> = configured.iter().map(node_name).collect();
        Err(
            ScenarioError::at(at, message, "the process is not on these nodes")
                .help(format!("it runs on {}", names.join(", "))),
        )
    }

    fn partition(&self, groups: &[Names]) -> ScenarioResult<Command<W>> {
        let mut sets = Vec::new();
        let mut clients = None;
        for group in groups {
            let mut set = NodeSet::EMPTY;
            for (name, origin) in group {
                if name == CLIENTS {
                    continue;
                }
                let nodes = self.one_or_more(name, origin)?;
                if set.intersects(nodes)
                    || sets
                        .iter()
                        .any(|other: &NodeSet<W>| other.intersects(nodes))
                {
                    let message = format!("`{name}` is listed twice in this partition");
                    return Err(ScenarioError::at(origin, message, "duplicate"));
                }
                set |= nodes;
            }
            if group.iter().any(|(name, _)| name == CLIENTS) {
                clients = Some(set);
            }
            sets.push(set);
        }
        // Unless the script places the clients, they still reach every node.
        let clients = clients.unwrap_or(self.model.registry().all_nodes());
        Ok(Command::Partition {
            groups: sets,
            clients,
        })
    }

    fn maintain(&self, (name, at): &(String, Origin), bad: bool) -> ScenarioResult<Command<W>> {
        let specs = &self.scenario.maintenances;
        let Some(spec) = specs.iter().find(|spec| spec.name == *name) else {
            let names = specs.iter().map(|spec| &spec.name);
            let error = ScenarioError::no_such(at, "maintenance", name, "unknown", names);
            return Err(error.or_help(format!("add [maintenance.{name}] to the scenario")));
        };
        if bad && spec.bad.is_none() {
            let message = format!("`{name}` has no bad releases");
            return Err(ScenarioError::at(at, message, "cannot be bad")
                .help("describe a bad release in the scenario: bad = { probability = 0, rollback = \"30min\" }"));
        }
        Ok(begin_round(name, bad))
    }

    fn operator(
        &self,
        protocol: &Option<(String, Origin)>,
        (action, at): &(String, Origin),
        nodes: &Names,
    ) -> ScenarioResult<Command<W>> {
        let accepts = |automaton: &&dyn crate::automaton::Automaton<W>| {
            automaton.actions().contains(&action.as_str())
                && protocol
                    .as_ref()
                    .is_none_or(|(name, _)| automaton.name() == name)
        };
        if !self.model.automata().any(|automaton| accepts(&automaton)) {
            let names = self
                .model
                .automata()
                .flat_map(|a| a.actions().iter().copied());
            let message = format!("no protocol has the action `{action}`");
            return Err(ScenarioError::at(at, message, "unknown action")
                .maybe_help(suggestion(action, names)));
        }
        Ok(Command::Operator {
            protocol: protocol
                .as_ref()
                .map(|(name, _)| name.clone())
                .unwrap_or_default(),
            action: action.clone(),
            nodes: self.nodes(nodes)?,
        })
    }
}

fn node_command(verb: Verb, origin: &Origin) -> ScenarioResult<NodeCommand> {
    Ok(match verb {
        Verb::PowerOff => NodeCommand::PowerOff,
        Verb::Crash => NodeCommand::Crash,
        Verb::Stop => NodeCommand::Stop,
        Verb::Start => NodeCommand::Start,
        Verb::Freeze => NodeCommand::Freeze,
        Verb::Thaw => NodeCommand::Thaw,
        // Refused by the reader of scripts.
        Verb::Kill(_) | Verb::Restart => {
            return Err(ScenarioError::at(origin, "this needs a `process`", "here"));
        }
    })
}

fn process_command(verb: Verb) -> ProcessCommand {
    match verb {
        Verb::Kill(target) => ProcessCommand::Kill(target),
        Verb::Stop => ProcessCommand::Stop,
        Verb::Start => ProcessCommand::Start,
        Verb::Restart => ProcessCommand::Restart,
        Verb::Freeze => ProcessCommand::Freeze,
        Verb::Thaw => ProcessCommand::Thaw,
        // Refused by the reader of scripts.
        Verb::PowerOff | Verb::Crash => ProcessCommand::Kill(KillTarget::All),
    }
}

/// Observer of a replay.
pub trait Witness<const W: usize> {
    /// Called after a scripted fault. `more_at_once` means that another follows at the same
    /// instant.
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool);
    /// Called after each event with its timer and arming number, and with `None` for the initial
    /// state.
    fn event(&mut self, event_loop: &EventLoop<'_, W>, arming: Option<(Timer, u64)>);
}

impl<const W: usize> Witness<W> for Writer<W> {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        self.more_at_once = more_at_once;
        Writer::fault(self, event_loop, index);
        self.more_at_once = false;
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, _arming: Option<(Timer, u64)>) {
        self.write(event_loop);
    }
}

impl<const W: usize> Witness<W> for (Writer<W>, Vec<LagTracker<'_, W>>) {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        Witness::fault(&mut self.0, event_loop, index, more_at_once);
        for tracker in &mut self.1 {
            tracker.follow(event_loop.state(), event_loop.now());
        }
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, arming: Option<(Timer, u64)>) {
        self.0.event(event_loop, arming);
        for tracker in &mut self.1 {
            tracker.follow(event_loop.state(), event_loop.now());
        }
    }
}

impl<const W: usize> Witness<W> for (Writer<W>, Chronicle<'_, W>) {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        Witness::fault(&mut self.0, event_loop, index, more_at_once);
        self.1.fault(event_loop, more_at_once);
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, arming: Option<(Timer, u64)>) {
        self.0.event(event_loop, arming);
        self.1.event(event_loop);
    }
}

impl<const W: usize, O: Witness<W>> Witness<W> for (&mut RoundWatcher, &mut O) {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize, more_at_once: bool) {
        self.1.fault(event_loop, index, more_at_once);
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, arming: Option<(Timer, u64)>) {
        if let Some((timer, _)) = arming {
            self.0.follow(timer);
        }
        self.1.event(event_loop, arming);
    }
}

/// Data losses of each replicated system, by name.
pub type Losses = Vec<(String, Vec<DataLoss>)>;

/// Replays a script once and returns every change from the start.
pub fn replay<const W: usize>(
    model: &Model<W>,
    plan: &Plan<W>,
    seed: u64,
    replication: u64,
    max_events: u64,
) -> Result<Vec<Change<W>>, SimulationError> {
    Ok(record(model, plan, seed, replication, max_events)?.changes)
}

/// Like [`replay`], but also returns the lost writes.
pub fn replay_with_losses<const W: usize>(
    model: &Model<W>,
    plan: &Plan<W>,
    seed: u64,
    replication: u64,
    max_events: u64,
) -> Result<(Vec<Change<W>>, Losses), SimulationError> {
    let recording = record(model, plan, seed, replication, max_events)?;
    Ok((recording.changes, recording.losses))
}

/// The load is sampled in this many replications, as many as a comparison with a drill takes.
const SAMPLED_REPLICATIONS: u64 = 101;

/// Like [`replay`], but also returns the incidents and the lost writes.
pub fn record<const W: usize>(
    model: &Model<W>,
    plan: &Plan<W>,
    seed: u64,
    replication: u64,
    max_events: u64,
) -> Result<Recording<W>, SimulationError> {
    let mut event_loop = EventLoop::new(model, false, max_events);
    event_loop.begin(seed, replication)?;

    if let Some(fluid) = event_loop
        .fluid_mut()
        .filter(|_| replication < SAMPLED_REPLICATIONS)
    {
        fluid.start_sampling(plan.until);
    }
    let mut witnesses = (Writer::default(), Chronicle::new(model));
    let mut rounds = RoundWatcher::new(&event_loop);
    play(&mut event_loop, plan, &mut (&mut rounds, &mut witnesses))?;
    let (mut writer, chronicle) = witnesses;
    writer.end(&event_loop, plan.until, &chronicle);
    let (incidents, losses) = chronicle.finish(event_loop.state(), (Nanos::ZERO, plan.until));
    Ok(Recording {
        changes: writer.changes,
        incidents,
        losses,
        load: event_loop
            .fluid_mut()
            .map_or(Vec::new(), |fluid| fluid.take_samples(plan.until)),
        stalled_rounds: rounds.finish(&mut event_loop, plan.until),
    })
}

/// Replays a script to its end. The replication must have just begun.
pub fn play<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    plan: &Plan<W>,
    witness: &mut impl Witness<W>,
) -> Result<(), SimulationError> {
    let mut run = Run {
        event_loop,
        plan,
        times: Vec::new(),
        witness,
    };
    run.draw_times();
    run.witness.event(run.event_loop, None);
    run.simulate()
}

struct Run<'a, 'm, const W: usize, O> {
    event_loop: &'a mut EventLoop<'m, W>,
    plan: &'a Plan<W>,
    /// Time of each fault, once it is known.
    times: Vec<Option<Nanos>>,
    witness: &'a mut O,
}

impl<const W: usize, O: Witness<W>> Run<'_, '_, W, O> {
    /// Draws the script's random times from the stream of timer 0, which is free because random timers
    /// are disabled in a replay.
    fn draw_times(&mut self) {
        let (streams, stream) = (self.event_loop.streams(), StreamId::of_timer(Timer(0)));
        self.times = self
            .plan
            .faults
            .iter()
            .map(|fault| match fault.when {
                PlannedTime::At { low, high } if low == high => Some(low),
                PlannedTime::At { low, high } => {
                    Some(streams.delay(Delay::Uniform { low, high }, stream))
                }
                PlannedTime::After { .. } => None,
            })
            .collect();
    }

    fn simulate(&mut self) -> Result<(), SimulationError> {
        let mut done = vec![false; self.times.len()];
        loop {
            self.watch_signals(&done);
            let next = (0..done.len())
                .filter(|&i| !done[i])
                .filter_map(|i| self.times[i].map(|time| (time, i)))
                .min()
                .filter(|(time, _)| *time < self.plan.until);
            let end = next.map_or(self.plan.until, |(time, _)| time);
            let arming = self.event_loop.next_arming();
            let has_event = self.event_loop.advance(end).is_some();
            self.event_loop.failure()?;
            if has_event {
                self.witness.event(self.event_loop, arming);
                continue;
            }
            let Some((time, index)) = next else {
                return Ok(());
            };
            done[index] = true;
            match &self.plan.faults[index].fault {
                Scripted::Commands(commands) => {
                    for command in commands {
                        self.event_loop.obey(time, command)?;
                    }
                }
                Scripted::Happen(timer) => self.event_loop.happen(time, *timer)?,
            }
            let is_next = |other: usize| !done[other] && self.times[other] == Some(time);
            let more_at_once = (0..done.len()).any(is_next);
            self.witness.fault(self.event_loop, index, more_at_once);
        }
    }

    /// Schedules the next `after` fault once its signal has the required members.
    fn watch_signals(&mut self, done: &[bool]) {
        for (index, fault) in self.plan.faults.iter().enumerate() {
            let PlannedTime::After { signal, is, plus } = fault.when else {
                continue;
            };
            let earlier_done = done[..index].iter().all(|d| *d);
            if self.times[index].is_none()
                && earlier_done
                && self.event_loop.state().set(signal) == is
            {
                self.times[index] = Some(self.event_loop.now() + plus);
            }
        }
    }
}

/// The command that starts a round of a maintenance, with a good release or a `bad` one.
pub(super) fn begin_round<const W: usize>(name: &str, bad: bool) -> Command<W> {
    Command::Operator {
        protocol: format!("maintenance.{name}"),
        action: if bad { "begin_bad" } else { "begin" }.to_owned(),
        nodes: NodeSet::EMPTY,
    }
}
