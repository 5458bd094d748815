//! The start and end of gray failures, random or scripted.

use crate::automaton::{
    Automaton, Command, Delay, Mark, Nanos, Node, NodeSet, Reason, Registry, SetId, Step, Timer,
    TimerClass, Timers,
};
use crate::scenario::gray::{Direction, Disk, Effect, GrayFault, Peer, ProcessFault};

/// The name of the automaton.
pub const GRAY_FAULTS: &str = "gray.failure";
/// The set that has all nodes while no gray failure lasts.
pub const CALM: &str = "gray.calm";

/// Begins the fault with this index in the scenario.
pub fn begin<const W: usize>(index: usize) -> Command<W> {
    end(index, NodeSet::EMPTY)
}

/// Ends the fault with this index on `nodes`, which must not be empty.
pub fn end<const W: usize>(index: usize, nodes: NodeSet<W>) -> Command<W> {
    Command::Operator {
        protocol: GRAY_FAULTS.to_owned(),
        action: index.to_string(),
        nodes,
    }
}

struct Fault<const W: usize> {
    spec: GrayFault,
    nodes: NodeSet<W>,
    /// Whether each node has episodes of its own. Otherwise the rows have one timer.
    is_per_node: bool,
    /// The nodes with an episode.
    begun: SetId,
    /// The subset of `begun` on which the fault is in effect now.
    in_effect: SetId,
    /// The start of the next episode, or the end of this one.
    episode: Timers,
    /// The next turn of a cycle, or the next node of a staged fault.
    phase: Option<Timers>,
    every: Option<Delay>,
    lasts: Option<Delay>,
    /// The signal of the process that it stops from working, if any.
    stops: Option<SetId>,
}

fn after(seconds: f64) -> Delay {
    Delay::Fixed(Nanos::from_seconds(seconds))
}

fn stagger_s(effect: &Effect) -> Option<f64> {
    match effect {
        Effect::Process { stagger_s, .. } => *stagger_s,
        _ => None,
    }
}

impl<const W: usize> Fault<W> {
    fn new(spec: &GrayFault, registry: &mut Registry<W>) -> Self {
        let (name, class) = match spec.arrival {
            Some(_) => (spec.name.as_str(), TimerClass::Chance),
            None => ("script", TimerClass::Reaction),
        };
        let is_per_node = spec
            .arrival
            .as_ref()
            .is_some_and(|arrival| !arrival.together);
        let mut row = |what: &str, class| {
            if is_per_node {
                registry.timers_per_node(&format!("{name}.{what}"), class)
            } else {
                Timers::single(registry.timer(name, what, class))
            }
        };
        let has_phases = spec.effect.cycle().is_some() || stagger_s(&spec.effect).is_some();
        let episode = row("episode", class);
        let phase = has_phases.then(|| row("phase", TimerClass::Reaction));
        if spec.effect.is_intermittent() {
            registry.gray.intermittent.push(episode);
        }
        Fault {
            episode,
            phase,
            nodes: NodeSet::of_indices(&spec.nodes),
            is_per_node,
            begun: registry.private_set(&format!("gray.{name}.begun")),
            in_effect: registry.private_set(&format!("gray.{name}")),
            every: spec
                .arrival
                .as_ref()
                .map(|arrival| registry.delay(&arrival.every)),
            lasts: (!spec.lasts.is_never()).then(|| registry.delay(&spec.lasts)),
            stops: (spec.effect.process())
                .and_then(|name| registry.signal_named(&format!("proc.{name}"))),
            spec: spec.clone(),
        }
    }

    /// The nodes that share the timers at this position of the rows.
    fn unit(&self, slot: usize) -> NodeSet<W> {
        if self.is_per_node {
            NodeSet::single(Node(slot as u16)) & self.nodes
        } else {
            self.nodes
        }
    }

    fn slots(&self, nodes: NodeSet<W>) -> Vec<usize> {
        if self.is_per_node {
            nodes.iter().map(Node::index).collect()
        } else {
            vec![0]
        }
    }

    fn await_episode(&self, slot: usize, step: &mut Step<'_, W>) {
        match self.every {
            Some(every) => step.arm(self.episode.nth(slot), every),
            None => step.cancel(self.episode.nth(slot)),
        }
    }

    fn begin(&self, slot: usize, step: &mut Step<'_, W>) {
        step.insert_all(self.begun, self.unit(slot));
        if let Some(lasts) = self.lasts {
            step.arm(self.episode.nth(slot), lasts);
        }
        self.take_effect(slot, step);
    }

    fn take_effect(&self, slot: usize, step: &mut Step<'_, W>) {
        let waiting = (self.unit(slot) & step.get(self.begun)) - step.get(self.in_effect);
        let (nodes, next_s) = match stagger_s(&self.spec.effect) {
            Some(stagger) => {
                let listed = self.spec.nodes.iter().map(|node| Node(*node as u16));
                let next = listed.filter(|node| waiting.contains(*node)).take(1);
                (next.collect(), (waiting.len() > 1).then_some(stagger))
            }
            None => (waiting, self.spec.effect.cycle().map(|cycle| cycle.on_s)),
        };
        step.insert_all(self.in_effect, nodes);
        step.mark(Mark::Fault);
        if let Some((phase, seconds)) = self.phase.zip(next_s) {
            step.arm(phase.nth(slot), after(seconds));
        }
    }

    fn end(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let ended = nodes & step.get(self.begun);
        if ended.is_empty() {
            return;
        }
        step.remove_all(self.begun, ended);
        step.remove_all(self.in_effect, ended);
        step.mark(Mark::Return);
        for slot in self.slots(ended) {
            if !step.get(self.begun).intersects(self.unit(slot)) {
                self.await_episode(slot, step);
                if let Some(phase) = self.phase {
                    step.cancel(phase.nth(slot));
                }
            }
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(slot) = self.episode.position(timer) {
            if step.get(self.begun).intersects(self.unit(slot)) {
                self.end(self.unit(slot), step)
            } else {
                self.begin(slot, step)
            }
        } else if let Some(slot) = self.phase.and_then(|phase| phase.position(timer)) {
            match self.spec.effect.cycle() {
                Some(cycle) if step.get(self.in_effect).intersects(self.unit(slot)) => {
                    step.remove_all(self.in_effect, self.unit(slot));
                    step.mark(Mark::Return);
                    step.arm(timer, after(cycle.off_s));
                }
                _ => self.take_effect(slot, step),
            }
        }
    }

    /// A script that sets a disk or a path again changes it, as `tc qdisc replace` would.
    fn is_replaced_by(&self, new: &GrayFault) -> bool {
        let old = &self.spec;
        match (&old.effect, &new.effect) {
            (Effect::Disk(_), Effect::Disk(_)) => true,
            (Effect::Degrade { .. }, Effect::Degrade { .. })
            | (Effect::Flap { .. }, Effect::Flap { .. }) => {
                let covered = [old.effect.direction(), Some(Direction::Both)];
                old.peer == new.peer && covered.contains(&new.effect.direction())
            }
            _ => false,
        }
    }

    /// The nodes on which a command heals it.
    fn healed_by(&self, command: &Command<W>) -> NodeSet<W> {
        let is_peer = |end: Option<Node>| {
            self.spec.peer == end.map_or(Peer::Clients, |node| Peer::Node(node.index()))
        };
        let healed = match *command {
            Command::Heal(nodes) if nodes.is_empty() => self.nodes,
            Command::Heal(nodes) if nodes.iter().any(|node| is_peer(Some(node))) => self.nodes,
            Command::Heal(nodes) => nodes,
            Command::HealLink(a, b) if is_peer(b) => a.into_iter().collect(),
            Command::HealLink(a, b) if is_peer(a) => b.into_iter().collect(),
            _ => NodeSet::EMPTY,
        };
        healed.when(self.spec.effect.is_of_network())
    }

    fn reason(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let key = match &self.spec.effect {
            Effect::Cut(Direction::Both) => "common.path_cut",
            Effect::Cut(_) => "common.one_way_cut",
            Effect::Degrade { loss, .. } if *loss > 0.0 => "common.packet_loss",
            Effect::Degrade { .. } => "common.packet_delay",
            Effect::Flap { .. } => "common.link_flaps",
            Effect::Disk(Disk::Slow { .. }) => "common.disk_slow",
            Effect::Disk(Disk::Stalled) => "common.disk_stalled",
            Effect::Disk(Disk::Full) => "common.disk_full",
            Effect::Pause { process: None, .. } => "common.node_paused",
            Effect::Pause { .. } => "common.process_paused",
            Effect::Process { fault, .. } => match fault {
                ProcessFault::FailsToStart | ProcessFault::CrashLoop => "common.start_fails",
                // A restart ends a refusal but not its fault, so only the symptoms know where it lasts.
                ProcessFault::Refuses => return None,
                ProcessFault::ExpiredCertificate => "common.certificate_expired",
                ProcessFault::BadConfiguration => "common.bad_configuration",
            },
        };
        let nodes = step.get(self.in_effect);
        let process = self.spec.effect.process().unwrap_or_default();
        (!nodes.is_empty()).then(|| {
            Reason::keyed(key, nodes)
                .about(process)
                .only_for(self.stops.as_slice())
        })
    }
}

/// The automaton of all gray failures of a scenario, in its order.
pub(crate) struct Faults<const W: usize> {
    list: Vec<Fault<W>>,
    all: NodeSet<W>,
    /// All nodes while no fault lasts, and otherwise none.
    pub calm: SetId,
}

impl<const W: usize> Faults<W> {
    pub fn new(specs: &[GrayFault], registry: &mut Registry<W>) -> Self {
        Faults {
            list: specs
                .iter()
                .map(|spec| Fault::new(spec, registry))
                .collect(),
            all: registry.all_nodes(),
            calm: registry.private_set(CALM),
        }
    }

    fn update_calm(&self, step: &mut Step<'_, W>) {
        let is_calm = self
            .list
            .iter()
            .all(|fault| step.get(fault.begun).is_empty());
        step.put(self.calm, self.all.when(is_calm));
    }

    /// For each fault, the nodes on which it is in effect.
    pub fn in_effect(&self) -> Vec<SetId> {
        self.list.iter().map(|fault| fault.in_effect).collect()
    }

    fn addressed(&self, command: &Command<W>) -> Option<(&Fault<W>, NodeSet<W>)> {
        let (index, nodes) = command.action_for(GRAY_FAULTS)?;
        Some((self.list.get(index.parse::<usize>().ok()?)?, nodes))
    }
}

impl<const W: usize> Automaton<W> for Faults<W> {
    fn name(&self) -> &str {
        GRAY_FAULTS
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.update_calm(step);
        for fault in &self.list {
            for slot in fault.slots(fault.nodes) {
                fault.await_episode(slot, step);
            }
        }
    }

    fn react(&self, _: &mut Step<'_, W>) {}

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.list.iter().for_each(|fault| fault.fire(timer, step));
        self.update_calm(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command, Command::Heal(_) | Command::HealLink(..))
            || self.addressed(command).is_some()
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match self.addressed(command) {
            Some((new, nodes)) if nodes.is_empty() => {
                for old in self.list.iter().filter(|old| old.is_replaced_by(&new.spec)) {
                    old.end(new.nodes, step);
                }
                new.begin(0, step);
            }
            Some((fault, nodes)) => fault.end(nodes, step),
            None => self
                .list
                .iter()
                .for_each(|fault| fault.end(fault.healed_by(command), step)),
        }
        self.update_calm(step);
    }

    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        self.list
            .iter()
            .filter_map(|fault| fault.reason(step))
            .collect()
    }
}
