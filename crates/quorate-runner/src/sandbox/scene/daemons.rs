//! The daemons of a design with their roles and messages, from `[[daemons]]` in `words.toml`.
//!
//! The lab draws a card for each node, with a row for each daemon on it. A *resource* is something
//! that a cluster manager such as Pacemaker runs, e.g. a database or a virtual IP; it gets a row too.

use quorate_core::automaton::{NodeSet, SetId, Step};
use quorate_core::data::words::{self, Role};
use quorate_core::diagnostic::Language;
use quorate_core::scenario::{ProtocolSpec, Scenario};
use quorate_model::model::Model;

/// One condition on a node.
enum Term<const W: usize> {
    In(SetId),
    Fixed(NodeSet<W>),
    /// A role that the protocol with this index reports for the instances of a process.
    Instance(usize, &'static str, SetId),
}

/// Terms that must all hold, each with whether it is negated.
type Selector<const W: usize> = Vec<(bool, Term<W>)>;

/// The two ends of one kind of message, as selectors or as the nodes that they select.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Ends<T> {
    pub senders: T,
    pub receivers: T,
}

/// One value for each kind of message that is drawn.
#[derive(PartialEq)]
pub(super) struct Messages<T> {
    pub heartbeats: T,
    pub vote_requests: T,
}

/// One row of the nodes' cards.
pub(super) struct Daemon<'a, const W: usize> {
    pub name: String,
    pub nodes: NodeSet<W>,
    pub protocol: Option<&'a ProtocolSpec>,
    pub process: Option<String>,
    /// The states in which it does nothing, and then its roles. The first match wins.
    roles: Vec<(Selector<W>, &'static Role)>,
    /// How many of the first `roles` are states in which it does nothing.
    idle_states: usize,
    /// `None` for a kind of message that it does not send.
    messages: Messages<Option<Ends<Selector<W>>>>,
}

/// Resolves the selectors of one row.
struct Scope<'a, const W: usize> {
    model: &'a Model<W>,
    protocol: Option<&'a ProtocolSpec>,
    prefix: String,
    /// The path of a resource's parameters.
    table: String,
    process: Option<SetId>,
}

impl<'a, const W: usize> Scope<'a, W> {
    fn new(model: &'a Model<W>, protocol: Option<&'a ProtocolSpec>, prefix: &str) -> Self {
        Scope {
            model,
            protocol,
            prefix: prefix.to_owned(),
            table: String::new(),
            process: None,
        }
    }

    /// The set of nodes `PREFIX.name`, or `PREFIX` itself for `self`.
    fn set(&self, name: &str) -> Option<SetId> {
        let registry = self.model.registry();
        let name = match name {
            "self" => self.prefix.clone(),
            _ => format!("{}.{name}", self.prefix),
        };
        // Public sets, called signals, are indexed by name. A role may also depend on a set that is
        // private to its protocol, which only a scan of all sets finds.
        let mut all = registry.sets();
        let set = registry
            .signal_named(&name)
            .or_else(|| all.find(|id| registry.set_info(*id).name == name));
        quorate_core::data::debug_check(
            set.is_some(),
            format_args!("words.toml names the unknown set {name}"),
        );
        set
    }

    /// Parses a term: `NAME` is the members of a set and `~NAME` its domain (the nodes that can
    /// ever be in it), `$PATH` the domain of
    /// the signal that a parameter names, `?FLAG` all nodes if a resource has that flag, and `@ROLE`
    /// the hosts of the instances in that role.
    fn term(&self, text: &'static str) -> Option<Term<W>> {
        let registry = self.model.registry();
        let domain = |id| Term::Fixed(registry.set_info(id).domain);
        Some(match text.split_at_checked(1)? {
            ("~", name) => domain(self.set(name)?),
            ("$", path) => {
                domain(registry.signal_named(self.protocol?.parameters.text_if_any(path)?)?)
            }
            ("?", flag) => {
                let path = format!("{}.{flag}", self.table);
                let is_set = self.protocol?.parameters.flag(&path).ok()?;
                Term::Fixed(registry.all_nodes().when(is_set))
            }
            ("@", role) => {
                Term::Instance(index_of(self.model, self.protocol?)?, role, self.process?)
            }
            _ if text == "members" => Term::Fixed(NodeSet::of_indices(&self.protocol?.nodes)),
            _ => Term::In(self.set(text)?),
        })
    }

    /// Parses terms separated by spaces; `!` negates one. What the design lacks matches no node.
    fn selector(&self, text: &'static str) -> Selector<W> {
        let mut terms = Vec::new();
        for word in text.split_whitespace() {
            let term = self.term(word.trim_start_matches('!'));
            terms.push((
                word.starts_with('!'),
                term.unwrap_or(Term::Fixed(NodeSet::EMPTY)),
            ));
        }
        terms
    }

    /// The `nodes` that meet those terms of a selector which do not depend on the state.
    fn narrow(&self, mut nodes: NodeSet<W>, selector: &'static str) -> NodeSet<W> {
        for (negated, term) in self.selector(selector) {
            if let Term::Fixed(fixed) = term {
                nodes = if negated {
                    nodes - fixed
                } else {
                    nodes & fixed
                };
            }
        }
        nodes
    }

    fn add_roles(&self, roles: &'static [Role], to: &mut Vec<(Selector<W>, &'static Role)>) {
        for role in roles {
            to.push((self.selector(&role.when), role));
        }
    }

    /// The row that `entry` describes, for a process of the scenario or for none.
    fn daemon(
        mut self,
        entry: &'static words::Daemon,
        name: &str,
        process: Option<&str>,
    ) -> Daemon<'a, W> {
        let (registry, common) = (self.model.registry(), words::common());
        let (mut nodes, mut roles) = (registry.all_nodes(), Vec::new());
        Scope::new(self.model, None, "node").add_roles(&common.node_states, &mut roles);
        if let Some(process) = process {
            let scope = Scope::new(self.model, None, &format!("proc.{process}"));
            scope.add_roles(&common.process_states, &mut roles);
            self.process = scope.set("self");
            nodes = self
                .process
                .map_or(nodes, |id| registry.set_info(id).domain);
        }
        let nodes = self.narrow(nodes, &entry.on);
        let idle_states = roles.len();
        self.add_roles(&entry.roles, &mut roles);
        let ends = |ends: &'static [String]| match ends {
            [from, to] => Some(Ends {
                senders: self.selector(from),
                receivers: self.selector(to),
            }),
            _ => None,
        };
        Daemon {
            name: name.to_owned(),
            nodes,
            protocol: self.protocol,
            process: process.map(str::to_owned),
            roles,
            idle_states,
            messages: Messages {
                heartbeats: ends(&entry.heartbeats),
                vote_requests: ends(&entry.vote_requests),
            },
        }
    }
}

/// The nodes that a selector of a protocol names, whatever their state.
pub(in crate::sandbox) fn named_nodes<const W: usize>(
    model: &Model<W>,
    spec: &ProtocolSpec,
    selector: &'static str,
) -> NodeSet<W> {
    Scope::new(model, Some(spec), &spec.name).narrow(model.registry().all_nodes(), selector)
}

/// The rows of all protocols, and then those of the processes that no protocol describes.
pub(super) fn all<'a, const W: usize>(
    model: &'a Model<W>,
    scenario: &'a Scenario,
    language: Language,
) -> Vec<Daemon<'a, W>> {
    let mut rows = Vec::new();
    for spec in &scenario.protocols {
        for entry in &words::of(&spec.kind).daemons {
            let name = name_of(entry, spec, language);
            if !entry.resources.is_empty() {
                add_resources(model, spec, entry, &mut rows);
            } else if entry.process.is_empty() {
                rows.push(Scope::new(model, Some(spec), &spec.name).daemon(entry, &name, None));
            } else {
                let processes = processes_of(model, scenario, spec, &entry.process);
                for &process in &processes {
                    let name = if name.is_empty() || processes.len() > 1 {
                        process
                    } else {
                        name.as_str()
                    };
                    rows.push(Scope::new(model, Some(spec), &spec.name).daemon(
                        entry,
                        name,
                        Some(process),
                    ));
                }
            }
        }
    }
    // Rows of the same name on the same node are told apart by the names of their protocols.
    let is_ambiguous = |row: &Daemon<'a, W>| {
        let namesakes = rows
            .iter()
            .filter(|other| other.name == row.name && other.nodes.intersects(row.nodes));
        namesakes.count() > 1
    };
    let ambiguous: Vec<bool> = rows.iter().map(is_ambiguous).collect();
    for (row, is_ambiguous) in rows.iter_mut().zip(ambiguous) {
        if is_ambiguous && let Some(spec) = row.protocol {
            row.name = format!("{} ({})", row.name, spec.name);
        }
    }
    // A process gets a generic row on those nodes where no protocol has described it.
    for process in scenario.declared_processes() {
        for entry in &words::common().daemons {
            let mut row =
                Scope::new(model, None, "").daemon(entry, &process.name, Some(&process.name));
            for other in rows.iter().filter(|other| other.process == row.process) {
                row.nodes -= other.nodes;
            }
            rows.push(row);
        }
    }
    rows.retain(|row| !row.nodes.is_empty());
    rows
}

/// The processes that a parameter names. It may also be a list of tables or be left to its default, whose meaning only
/// the protocol knows. The processes are then those whose signals the protocol reads.
fn processes_of<'a, const W: usize>(
    model: &Model<W>,
    scenario: &'a Scenario,
    spec: &ProtocolSpec,
    path: &str,
) -> Vec<&'a str> {
    let automaton = model.automata().find(|part| part.name() == spec.name);
    let reads = automaton.map(|part| part.reads()).unwrap_or_default();
    let is_named = |name: &&str| match spec.parameters.text(path) {
        Ok(text) => text.trim_start_matches("proc.") == *name,
        Err(_) => model
            .registry()
            .signal_named(&format!("proc.{name}"))
            .is_some_and(|id| reads.contains(&id)),
    };
    scenario
        .processes
        .iter()
        .map(|spec| spec.name.as_str())
        .filter(is_named)
        .collect()
}

/// Adds a row for each resource in the protocol's parameter table `entry.resources`.
fn add_resources<'a, const W: usize>(
    model: &'a Model<W>,
    spec: &'a ProtocolSpec,
    entry: &'static words::Daemon,
    rows: &mut Vec<Daemon<'a, W>>,
) {
    let automaton = model.automata().find(|part| part.name() == spec.name);
    let killable = automaton.map(|part| part.processes()).unwrap_or_default();
    for name in spec.parameters.names(&entry.resources) {
        let mut scope = Scope::new(model, Some(spec), &format!("{}.{name}", spec.name));
        scope.table = format!("{}.{name}", entry.resources);
        // A resource is no process of the scenario, so there are no `proc.NAME` sets to take states from.
        // But if the protocol lets commands kill it like a process, the row names it for them.
        let mut row = scope.daemon(entry, name, None);
        row.process = killable
            .iter()
            .any(|(process, _nodes)| *process == *name)
            .then(|| name.clone());
        rows.push(row);
    }
}

/// The name of a daemon; empty if it is that of its process.
pub(super) fn name_of(entry: &words::Daemon, spec: &ProtocolSpec, language: Language) -> String {
    let (names, preset) = (&words::of(&spec.kind).names, spec.parameters.preset());
    // Without a preset, the process may still tell the product.
    let process = spec
        .parameters
        .text_if_any("process")
        .filter(|_| preset == spec.kind);
    let system = process
        .and_then(|name| names.get(name))
        .or(names.get(preset));
    let system = system.map_or(spec.name.as_str(), |text| text.get(language));
    entry.name.replace("{system}", system)
}

/// The index of a protocol among the automata.
fn index_of<const W: usize>(model: &Model<W>, spec: &ProtocolSpec) -> Option<usize> {
    model.automata().position(|part| part.name() == spec.name)
}

/// The `nodes` that meet all terms of a selector in the current state.
fn select<const W: usize>(
    selector: &Selector<W>,
    mut nodes: NodeSet<W>,
    model: &Model<W>,
    step: &Step<'_, W>,
) -> NodeSet<W> {
    for (negated, term) in selector {
        let value = match term {
            Term::In(id) => step.state().set(*id),
            Term::Fixed(fixed) => *fixed,
            Term::Instance(index, role, process) => {
                let voting = model.automata().nth(*index).and_then(|part| part.voting());
                voting.map_or(NodeSet::EMPTY, |voting| {
                    voting.hosts_with(role, *process, step)
                })
            }
        };
        nodes = if *negated {
            nodes - value
        } else {
            nodes & value
        };
    }
    nodes
}

/// What a daemon does at one instant.
#[derive(PartialEq)]
pub(super) struct Activity<const W: usize> {
    pub roles: Vec<(NodeSet<W>, &'static Role)>,
    pub messages: Messages<Ends<NodeSet<W>>>,
}

impl<const W: usize> Daemon<'_, W> {
    /// Gives each node its first matching state or role, and finds who exchanges messages.
    pub fn activity(&self, model: &Model<W>, step: &Step<'_, W>) -> Activity<W> {
        let (mut rest, mut working, mut roles) = (self.nodes, self.nodes, Vec::new());
        for (index, (selector, role)) in self.roles.iter().enumerate() {
            let nodes = select(selector, rest, model, step);
            rest -= nodes;
            working -= nodes.when(index < self.idle_states);
            if !nodes.is_empty() {
                roles.push((nodes, *role));
            }
        }
        let messages = Messages {
            heartbeats: select_ends(self.messages.heartbeats.as_ref(), working, model, step),
            vote_requests: select_ends(self.messages.vote_requests.as_ref(), working, model, step),
        };
        Activity { roles, messages }
    }
}

/// Who sends and receives one kind of message now. Only `working` nodes send, and without a sender
/// nobody receives.
fn select_ends<const W: usize>(
    selectors: Option<&Ends<Selector<W>>>,
    working: NodeSet<W>,
    model: &Model<W>,
    step: &Step<'_, W>,
) -> Ends<NodeSet<W>> {
    let Some(selectors) = selectors else {
        return Ends {
            senders: NodeSet::EMPTY,
            receivers: NodeSet::EMPTY,
        };
    };
    let senders = select(&selectors.senders, working, model, step);
    let candidates = model.registry().all_nodes().when(!senders.is_empty());
    Ends {
        senders,
        receivers: select(&selectors.receivers, candidates, model, step),
    }
}
