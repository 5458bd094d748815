//! Classification of timers into external events, which can be root causes, and reactions. See
//! `docs/contributing/algorithms.md`.

use crate::automaton::{Disturbance, Node, NodeSet, SetId, State, Timer};
use crate::model::Model;
use crate::scenario::Scenario;
use crate::scenario::dependency::DEPENDENCY;
use crate::scenario::gray::Effect;
use crate::scenario::vms::VMS;
use crate::world::gray::faults::{CALM, GRAY_FAULTS};
use crate::world::gray::paths::GRAY_PATHS;
use crate::world::hang::HANGS;

/// Signal suffixes that name a primary anywhere upstream of a service.
const PRIMARY: [&str; 2] = ["primary", "master"];
/// Signal suffixes that name a primary only if the service reads the signal itself.
const PRIMARY_IF_READ: [&str; 2] = ["writable", "leader"];

/// A pause is brief up to this mean length: longer than the usual timeouts, and far below a repair.
const BRIEF_S: f64 = 60.0;

/// A kind of external event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A reaction, or an unknown root cause.
    Unknown,
    /// Nothing has happened since the start.
    Start,
    Node,
    Component,
    Dependency,
    Shock,
    Partition,
    Process,
    /// A process hangs.
    Hang,
    Gray,
    HumanError,
    Maintenance,
    Transition,
    /// The hour of the daily load profile changes.
    Load,
    /// A failure inside a protocol: a disk, a resource of a cluster manager.
    Protocol,
}

/// A source of external events.
#[derive(Clone, Debug, PartialEq)]
pub struct Source {
    pub kind: Kind,
    /// Its name in the scenario; empty for the nodes of a scenario with one group.
    pub subject: String,
    /// Whether it is a node that is the only member of its group.
    pub is_single: bool,
}

/// Refinement of an external event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Manner {
    /// An ordinary failure or action.
    #[default]
    Plain,
    /// The node that failed was the only primary.
    Primary,
    /// The failed node was the only member of another signal that the service reads, such as an
    /// address.
    Active,
    /// A node came back.
    Return,
    /// Maintenance installed a version that does not work.
    BadRelease,
}

/// The root cause of an outage of one service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Root {
    /// The index of its [`Source`].
    pub source: u32,
    pub manner: Manner,
    /// A node failed while another of its peers was down.
    pub overlaps: bool,
}

impl Root {
    pub const UNKNOWN: Root = Root::plain(0);
    pub const START: Root = Root::plain(1);

    const fn plain(source: u32) -> Root {
        Root {
            source,
            manner: Manner::Plain,
            overlaps: false,
        }
    }
}

/// An external event, independent of any service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Origin {
    root: Root,
    /// The role signals of which the failed node was the only member, one bit each.
    roles: u64,
}

impl Origin {
    pub const START: Origin = Origin {
        root: Root::START,
        roles: 0,
    };

    /// Its root cause, if it is a bad release.
    pub fn bad_release(&self) -> Option<Root> {
        Some(self.root).filter(|root| root.manner == Manner::BadRelease)
    }
}

#[derive(Clone, Copy)]
struct TimerSource {
    source: u32,
    kind: Kind,
    node: Option<Node>,
    /// Index of the timer's row.
    row: u32,
}

/// The external events of one model.
pub struct Sources<const W: usize> {
    list: Vec<Source>,
    timers: Vec<TimerSource>,
    /// First timer of each row. A row is one per-node timer across all nodes, or a single timer.
    rows: Vec<Timer>,
    /// Peers of each node: the rest of its group, or for an ungrouped node the other ungrouped
    /// ones.
    peers: Vec<NodeSet<W>>,
    up: SetId,
    /// Role signals, which may name the single active node.
    roles: Vec<SetId>,
    /// For each service, the masks of its primary roles and of its active roles.
    service_roles: Vec<[u64; 2]>,
    /// Sources of maintenance, each with the signal of the nodes that have a bad version.
    releases: Vec<(u32, SetId)>,
    coverages: Vec<String>,
    /// The names of the brief pauses.
    brief: Vec<String>,
    /// The signals of the parts that work: nodes, components, processes and the network.
    working: Vec<SetId>,
}

impl<const W: usize> Sources<W> {
    pub fn new(model: &Model<W>, scenario: &Scenario) -> Self {
        let mut sources = Sources {
            list: Vec::new(),
            timers: Vec::new(),
            rows: Vec::new(),
            peers: peers(scenario),
            up: model.node_up(),
            roles: Vec::new(),
            service_roles: Vec::new(),
            releases: Vec::new(),
            coverages: Vec::from_iter(scenario.coverages.iter().map(|spec| spec.name.clone())),
            brief: brief_pauses(scenario),
            working: working_signals(model, scenario),
        };
        sources.source(Kind::Unknown, "", false);
        sources.source(Kind::Start, "", false);
        sources.read_timers(model, scenario);
        for service in 0..model.services().len() {
            sources.read_roles(model, scenario, service);
        }
        for spec in &scenario.maintenances {
            let source = sources.source(Kind::Maintenance, &spec.name, false);
            let bad = format!("maintenance.{}.bad", spec.name);
            let bad = model.registry().signal_named(&bad);
            sources.releases.extend(bad.map(|bad| (source, bad)));
        }
        // Only Markov chains use this source. It is always added, so that all engines list the
        // same.
        sources.source(Kind::Node, "", false);
        sources
    }

    /// Sources for a chain under symmetry reduction, in which interchangeable nodes are anonymous.
    pub fn for_chain(model: &Model<W>, scenario: &Scenario) -> Self {
        let mut sources = Sources::new(model, scenario);
        let any_node = sources.source(Kind::Node, "", false);
        for class in model.alike().iter().flat_map(|alike| alike.classes()) {
            let group = |node: &Node| scenario.nodes[node.index()].group;
            if class.iter().all(|node| group(node) == group(&class[0])) {
                continue;
            }
            let class: NodeSet<W> = class.into_iter().collect();
            let peers = class
                .iter()
                .fold(class, |all, node| all | sources.peers[node.index()]);
            for entry in &mut sources.timers {
                if let Some(node) = entry.node.filter(|node| class.contains(*node)) {
                    entry.source = any_node;
                    sources.peers[node.index()] = peers.without(node);
                }
            }
        }
        sources
    }

    fn source(&mut self, kind: Kind, subject: &str, is_single: bool) -> u32 {
        let is_same = |other: &Source| other.kind == kind && other.subject == subject;
        let index = self.list.iter().rposition(is_same).unwrap_or_else(|| {
            self.list.push(Source {
                kind,
                subject: subject.to_owned(),
                is_single,
            });
            self.list.len() - 1
        });
        index as u32
    }

    fn read_timers(&mut self, model: &Model<W>, scenario: &Scenario) {
        let registry = model.registry();
        let parts: Vec<&str> = model.automata().map(|part| part.name()).collect();
        let streams = registry.timer_streams();
        // A silence on a path does not tell which fault has caused it.
        let lossy = scenario
            .gray
            .random()
            .filter(|fault| matches!(fault.effect, Effect::Degrade { .. }));
        let lossy = Vec::from_iter(lossy.map(|fault| fault.name.as_str())).join(", ");
        // Index of the timer within its per-node row.
        let mut position = 0;
        for (index, stream) in streams.iter().enumerate() {
            let timer = Timer(index as u32);
            let is_next = index > 0
                && position + 1 < registry.nodes()
                && streams[index - 1].purpose == stream.purpose
                && streams[index - 1].component == registry.node_name(Node(position as u16))
                && stream.component == registry.node_name(Node(position as u16 + 1));
            position = if is_next { position + 1 } else { 0 };
            let part = parts[model.owner(timer)];
            let is_random = registry.is_random(timer);
            let is_protocol = is_random && scenario.protocols.iter().any(|spec| spec.name == part);
            let (family, name) = part.split_once('.').unwrap_or((part, ""));
            let prefix = stream
                .purpose
                .rsplit_once('.')
                .map_or(part, |(what, _)| what);
            let (kind, subject) = match family {
                _ if is_protocol => (Kind::Protocol, protocol_subject(part, &stream.purpose)),
                "node" if is_random => (Kind::Node, node_subject(scenario, position)),
                "component" => (Kind::Component, &stream.component[..]),
                DEPENDENCY if is_random => (Kind::Dependency, name),
                "shock" => (Kind::Shock, &stream.component[..]),
                "partition" => (Kind::Partition, &stream.component[..]),
                "transition" => (Kind::Transition, &stream.component[..]),
                _ if part == GRAY_FAULTS && prefix == part => (Kind::Gray, &stream.component[..]),
                _ if part == GRAY_FAULTS => (Kind::Gray, prefix),
                _ if part == GRAY_PATHS => (Kind::Gray, &lossy[..]),
                _ if part == HANGS => (Kind::Hang, prefix),
                "proc" if is_random => (Kind::Process, prefix),
                "human_error" => (Kind::HumanError, name),
                "maintenance" => (Kind::Maintenance, name),
                "load" if stream.purpose == "hour" => (Kind::Load, ""),
                _ => (Kind::Unknown, ""),
            };
            let is_node = kind == Kind::Node;
            let source = match kind {
                Kind::Unknown => Root::UNKNOWN.source,
                _ => self.source(kind, subject, is_node && is_single(scenario, position)),
            };
            if position == 0 {
                self.rows.push(timer);
            }
            self.timers.push(TimerSource {
                source,
                kind,
                node: is_node.then_some(Node(position as u16)),
                row: self.rows.len() as u32 - 1,
            });
        }
    }

    fn read_roles(&mut self, model: &Model<W>, scenario: &Scenario, service: usize) {
        let registry = model.registry();
        let upstream = model.read_by(service);
        let (mut read, mut protocols) = (Vec::new(), 0u128);
        model.services()[service].signals(&mut read);
        for (index, part) in model.automata().enumerate() {
            if upstream >> index & 1 == 0 {
                continue;
            }
            if scenario.signals.iter().any(|spec| spec.name == part.name()) {
                read.extend(part.reads());
            } else if scenario
                .protocols
                .iter()
                .any(|spec| spec.name == part.name())
            {
                protocols |= 1 << index;
            }
        }
        let mut masks = [0; 2];
        for (name, id) in registry.signals() {
            let info = registry.set_info(id);
            if protocols >> info.owner.0 & 1 == 0 || info.domain.len() < 2 {
                continue;
            }
            let id = registry.seen_by_clients(id).unwrap_or(id);
            let is_read = read.contains(&id);
            let last = name.rsplit_once('.').map_or("", |(_, last)| last);
            let is_primary = PRIMARY.contains(&last) || is_read && PRIMARY_IF_READ.contains(&last);
            if !is_primary && !is_read {
                continue;
            }
            if !self.roles.contains(&id) && self.roles.len() < u64::BITS as usize {
                self.roles.push(id);
            }
            if let Some(bit) = self.roles.iter().position(|role| *role == id) {
                masks[usize::from(!is_primary)] |= 1 << bit;
            }
        }
        self.service_roles.push(masks);
    }

    /// For each source, the odds that a peer is down by coincidence when one of its nodes fails.
    pub fn coincidence_odds(&self, scenario: &Scenario) -> Vec<f64> {
        let mut odds = vec![None; self.list.len()];
        for entry in &self.timers {
            let (Some(node), None) = (entry.node, odds[entry.source as usize]) else {
                continue;
            };
            let over_availability = |peer: Node| {
                let spec = &scenario.nodes[peer.index()];
                let ratio = (spec.repair.mean() + spec.boot.mean()) / spec.failure.mean();
                if ratio.is_finite() { 1.0 + ratio } else { 1.0 }
            };
            let peers = self.peers[node.index()].iter().map(over_availability);
            odds[entry.source as usize] = Some(peers.product::<f64>() - 1.0);
        }
        odds.into_iter().map(Option::unwrap_or_default).collect()
    }

    /// All sources, by [`Root::source`].
    pub fn list(&self) -> &[Source] {
        &self.list
    }

    #[inline]
    pub fn kind(&self, timer: Timer) -> Kind {
        self.timers[timer.0 as usize].kind
    }

    /// Whether the faults of a source are over in seconds, and leave nothing to repair.
    pub(crate) fn is_brief(&self, source: u32) -> bool {
        let Source { kind, subject, .. } = &self.list[source as usize];
        *kind == Kind::Gray && self.brief.contains(subject)
    }

    /// The number of parts that work in a state.
    pub(crate) fn working_parts(&self, state: &State<W>) -> usize {
        self.working.iter().map(|id| state.set(*id).len()).sum()
    }

    /// Whether the automaton with this name draws the victims of a shock.
    pub(crate) fn draws_victims(&self, automaton: &str) -> bool {
        automaton == "shock"
    }

    /// Whether the automaton with this name draws mishaps: failed failovers, bad releases or human
    /// errors.
    pub(crate) fn draws_mishaps(&self, automaton: &str) -> bool {
        let family = automaton.split_once('.').map(|(family, _)| family);
        matches!(family, Some("coverage" | "maintenance" | "human_error"))
            || automaton == VMS
            || self.coverages.iter().any(|name| name == automaton)
    }

    /// The index of a timer's source in [`Sources::list`].
    pub fn source_of(&self, timer: Timer) -> u32 {
        self.timers[timer.0 as usize].source
    }

    /// The timer that represents the row of this one.
    #[inline]
    pub fn row(&self, timer: Timer) -> Timer {
        self.rows[self.row_index(timer)]
    }

    /// Index of the timer's row in [`Sources::rows`].
    #[inline]
    pub fn row_index(&self, timer: Timer) -> usize {
        self.timers[timer.0 as usize].row as usize
    }

    /// The representative timers of all rows, in ascending order.
    pub fn rows(&self) -> &[Timer] {
        &self.rows
    }

    /// Whether a step is an external event. A shock that hits no node is not.
    pub fn is_external(&self, timer: Timer, step: &Disturbance) -> bool {
        match self.kind(timer) {
            Kind::Unknown | Kind::Start | Kind::Load => false,
            Kind::Transition => true,
            _ => step.fault() || step.planned() || step.restorations() > 0,
        }
    }

    /// Whether this timer may stop nodes, which can end an outage by accident.
    pub fn may_stop_nodes(&self, timer: Timer, before: &State<W>) -> bool {
        let entry = &self.timers[timer.0 as usize];
        match entry.node {
            Some(node) => before.has(self.up, node),
            None => matches!(entry.kind, Kind::Component | Kind::Shock),
        }
    }

    /// Describes an event from the state before it; [`Sources::complete`] adds the rest.
    pub fn origin(&self, timer: Timer, before: &State<W>) -> Origin {
        let entry = &self.timers[timer.0 as usize];
        let mut origin = Origin {
            root: Root::plain(entry.source),
            roles: 0,
        };
        // A rollback is part of the bad release.
        if self.has_bad_release(entry.source, before) {
            origin.root.manner = Manner::BadRelease;
        }
        if let Some(node) = entry.node {
            origin.root.overlaps = !self.peers[node.index()].is_subset(before.set(self.up));
            for (bit, role) in self.roles.iter().enumerate() {
                let is_only = before.has(*role, node) && before.size(*role) == 1;
                origin.roles |= u64::from(is_only) << bit;
            }
        }
        origin
    }

    /// Whether a source is a maintenance whose bad version is installed.
    fn has_bad_release(&self, source: u32, state: &State<W>) -> bool {
        let mut releases = self.releases.iter();
        releases.any(|(owner, bad)| *owner == source && !state.set(*bad).is_empty())
    }

    /// Completes the description of an event from the state after it.
    pub fn complete(&self, origin: Origin, is_fault: bool, after: &State<W>) -> Origin {
        let source = origin.root.source;
        let manner = match self.list[source as usize].kind {
            Kind::Node if !is_fault => Manner::Return,
            Kind::Maintenance if self.has_bad_release(source, after) => Manner::BadRelease,
            _ => return origin,
        };
        Origin {
            root: Root {
                manner,
                ..Root::plain(source)
            },
            roles: 0,
        }
    }

    /// Interprets an external event as the root cause of an outage of one service.
    pub fn root(&self, origin: Origin, service: usize) -> Root {
        let [primary, active] = self.service_roles[service];
        let manner = match origin.roles {
            roles if roles & primary != 0 => Manner::Primary,
            roles if roles & active != 0 => Manner::Active,
            _ => origin.root.manner,
        };
        Root {
            manner,
            ..origin.root
        }
    }
}

fn brief_pauses(scenario: &Scenario) -> Vec<String> {
    let brief = scenario.gray.random().filter(|fault| {
        matches!(fault.effect, Effect::Pause { .. }) && fault.lasts.mean() <= BRIEF_S
    });
    brief.map(|fault| fault.name.clone()).collect()
}

fn working_signals<const W: usize>(model: &Model<W>, scenario: &Scenario) -> Vec<SetId> {
    let components = scenario.components.iter();
    let processes = scenario.processes.iter();
    let names = components
        .map(|spec| format!("component.{}", spec.name))
        .chain(processes.map(|spec| format!("proc.{}", spec.name)))
        .chain(scenario.dependencies.iter().map(|spec| spec.signal()));
    let registry = model.registry();
    names
        .filter_map(|name| registry.signal_named(&name))
        .chain([model.node_up(), model.clients()])
        .chain(registry.set_named(CALM))
        .collect()
}

fn is_single(scenario: &Scenario, node: usize) -> bool {
    scenario.groups[scenario.nodes[node].group].members.len() == 1
}

fn node_subject(scenario: &Scenario, node: usize) -> &str {
    let group = &scenario.groups[scenario.nodes[node].group];
    if group.members.len() == scenario.nodes.len() {
        ""
    } else {
        &group.name
    }
}

/// Name of the failing part of a protocol, such as `drbd.disk`, or else of the protocol.
fn protocol_subject<'a>(part: &'a str, purpose: &'a str) -> &'a str {
    if purpose.starts_with(part) {
        purpose.strip_suffix(".failure").unwrap_or(purpose)
    } else {
        part
    }
}

fn peers<const W: usize>(scenario: &Scenario) -> Vec<NodeSet<W>> {
    let nodes = 0..scenario.nodes.len();
    let singles: Vec<usize> = nodes.clone().filter(|i| is_single(scenario, *i)).collect();
    let singles = NodeSet::<W>::of_indices(&singles);
    let groups: Vec<_> = scenario
        .groups
        .iter()
        .map(|group| NodeSet::<W>::of_indices(&group.members))
        .collect();
    let group_of = |node: usize| {
        if is_single(scenario, node) {
            singles
        } else {
            groups[scenario.nodes[node].group]
        }
    };
    nodes
        .map(|node| group_of(node).without(Node(node as u16)))
        .collect()
}
