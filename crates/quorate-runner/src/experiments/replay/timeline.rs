//! The timeline of one replication: the engine's changes with names in place of indices, so that it can be read
//! without the model.
//!
//! A *signal* is a named set of nodes, such as the primaries of a database. A *rule* is a behaviour of the software
//! that keeps a service down, such as the need for a quorum.

use crate::design::conditions;
use quorate_core::automaton::{Node, NodeSet, SetId};
use quorate_core::diagnostic::Language;
use quorate_core::grouping::distinct;
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_engine::engine::changes::{Change, Happening, Recording, Rule, RuleSource};
use quorate_engine::engine::chronicle::Incident;
use quorate_engine::engine::load::dynamics::Sample;
use quorate_engine::engine::replay::{Losses, Plan};
use quorate_engine::engine::stalled_rounds::StalledRound;
use quorate_model::model::Model;
use quorate_model::world::feedback::Meaning;
use serde::Serialize;
use std::collections::BTreeMap;

/// The changes of signals and services in one replication, in the order of time.
#[derive(Clone, Debug)]
pub struct Timeline {
    replication: u64,
    until_s: f64,
    lines: Vec<Line>,
    losses: Losses,
    incidents: Vec<Incident>,
    /// The load over time of each service that has a demand.
    load: Vec<(String, Vec<Sample>)>,
    /// Whether overload stopped a service.
    has_overload: bool,
    stalled_rounds: Vec<StalledRound>,
    /// The faults of the script in Korean, by their English text.
    korean_faults: BTreeMap<String, String>,
}

#[derive(Clone, Debug)]
struct Line {
    t_s: f64,
    what: Event,
    /// The rules that began to keep services down with this change.
    rules: Vec<RuleLine>,
}

/// A protocol rule that keeps services down.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RuleLine {
    /// The time at which it began to apply, in seconds.
    pub t_s: f64,
    /// The part of the scenario that has it, e.g. `galera`.
    pub part: String,
    /// The rule as a sentence, with its parameter values.
    pub says: String,
    /// The nodes that it is about.
    pub nodes: Vec<String>,
    /// The services that are down with it.
    pub services: Vec<String>,
    /// Whether it still keeps a service down at the end.
    pub at_end: bool,
    #[serde(rename = "says_ko")]
    #[doc(hidden)]
    pub korean: String,
    /// Whether it is only the false part of the service's expression.
    #[serde(skip)]
    #[doc(hidden)]
    pub is_condition: bool,
}

/// With more nodes than this, a sentence abbreviates their list.
const MAX_LISTED: usize = 16;

impl RuleLine {
    /// The sentence, followed by its nodes in brackets. The brackets are left out if the sentence already lists
    /// several nodes and they would repeat that list. A single name is short, and is always appended.
    #[doc(hidden)]
    pub fn with_nodes(&self, language: Language) -> String {
        let says = match language {
            Language::Korean => &self.korean,
            _ => &self.says,
        };
        let is_named = |node: &String| says.split([' ', ',', ':']).any(|word| word == node);
        let repeats_list = self.nodes.len() > 1 && self.nodes.iter().all(is_named);
        if repeats_list || self.nodes.is_empty() {
            says.clone()
        } else {
            match &self.nodes[..] {
                [first, second, .., last] if self.nodes.len() > MAX_LISTED => {
                    format!("{says} [{first}, {second}, ..., {last}]")
                }
                all => format!("{says} [{}]", all.join(", ")),
            }
        }
    }
}

impl std::fmt::Display for RuleLine {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(to, "{}: {}", self.part, self.with_nodes(Language::English))
    }
}

/// One change in a timeline.
#[derive(Clone, Debug)]
pub enum Event {
    /// A fault of the script.
    Fault(String),
    /// A signal, and the nodes that it has from now on.
    Signal(String, Vec<String>),
    /// A service, its condition, and the share of requests that succeed.
    Service(String, &'static str, f64),
}

impl Timeline {
    /// Builds the timeline of a replay.
    #[doc(hidden)]
    pub fn new<const W: usize>(
        model: &Model<W>,
        plan: &Plan<W>,
        replication: u64,
        changes: &[Change<W>],
    ) -> Timeline {
        let (scenario, span) = (None, (0.0, plan.until().seconds()));
        Timeline::named(model, scenario, Some(plan), replication, changes, span)
    }

    /// Builds the timeline of an interval of a random simulation. Times are relative to `from_s`.
    #[doc(hidden)]
    pub fn of_chance<const W: usize>(
        model: &Model<W>,
        replication: u64,
        changes: &[Change<W>],
        from_s: f64,
        until_s: f64,
    ) -> Timeline {
        let (scenario, plan) = (None, None);
        Timeline::named(
            model,
            scenario,
            plan,
            replication,
            changes,
            (from_s, until_s),
        )
    }

    /// Builds a timeline with its incidents, losses and load. `plan` is the fault script, or None for a random
    /// simulation. `span` has the start and the end in seconds, and times become relative to the start.
    pub(crate) fn of_recording<const W: usize>(
        model: &Model<W>,
        scenario: &Scenario,
        plan: Option<&Plan<W>>,
        replication: u64,
        mut recording: Recording<W>,
        span: (f64, f64),
    ) -> Timeline {
        let (from_s, _) = span;
        for incident in &mut recording.incidents {
            incident.t_s -= from_s;
        }
        // Every demand has an overload signal, although most replays have no overload. So such a signal is
        // left out until it says something: its empty value at time 0 is dropped.
        let overload_signals = overload_signals(model);
        recording.changes.retain(|change| match change.what {
            Happening::Signal(id, nodes) if overload_signals.contains(&id) => {
                change.at.0 > 0 || !nodes.is_empty() || !change.rules.is_empty()
            }
            _ => true,
        });
        let has_overload = recording.changes.iter().any(|change| match change.what {
            Happening::Signal(id, nodes) => overload_signals.contains(&id) && !nodes.is_empty(),
            _ => false,
        });
        let demands = model.load().into_iter().flat_map(|load| &load.demands);
        let services = demands.map(|demand| model.services()[demand.service].name.clone());
        let changes = &recording.changes;
        Timeline {
            load: services.zip(recording.load).collect(),
            has_overload,
            incidents: recording.incidents,
            losses: recording.losses,
            stalled_rounds: recording.stalled_rounds,
            ..Timeline::named(model, Some(scenario), plan, replication, changes, span)
        }
    }

    /// Builds a timeline of the changes alone, replacing indices by names. With a `scenario`, a false part of a
    /// service's expression is described in words. With a `plan`, faults get their texts.
    fn named<const W: usize>(
        model: &Model<W>,
        scenario: Option<&Scenario>,
        plan: Option<&Plan<W>>,
        replication: u64,
        changes: &[Change<W>],
        (from_s, until_s): (f64, f64),
    ) -> Timeline {
        let fault = |index| plan.map_or("", |plan| plan.fault_text(index)).to_owned();
        let faults = plan.into_iter().flat_map(|plan| {
            let words = (0..plan.faults()).map(|index| plan.fault_words(index));
            words.map(|words| (words.to_string(), words.in_korean()))
        });
        let sentence = |rule: &Rule<W>, language| match (&rule.source, scenario) {
            (RuleSource::Condition(condition), Some(scenario)) => {
                conditions::describe(scenario, &rule.part, condition)
                    .get(language)
                    .to_owned()
            }
            (RuleSource::Translated(korean), _) if language == Language::Korean => korean.clone(),
            _ => rule.says.clone(),
        };
        let name = |set: NodeSet<W>| -> Vec<String> {
            set.iter()
                .map(|node: Node| model.registry().node_name(node).to_owned())
                .collect()
        };
        let rule = |rule: &Rule<W>| RuleLine {
            // A rule may have applied since before the timeline starts.
            t_s: (rule.at.seconds() - from_s).max(0.0),
            part: rule.part.clone(),
            says: sentence(rule, Language::English),
            korean: sentence(rule, Language::Korean),
            is_condition: matches!(rule.source, RuleSource::Condition(_)),
            nodes: name(rule.nodes),
            services: rule
                .services
                .iter()
                .map(|service| model.services()[*service].name.clone())
                .collect(),
            at_end: rule.at_end,
        };
        let lines = changes
            .iter()
            .map(|change| Line {
                rules: change.rules.iter().map(rule).collect(),
                t_s: change.at.seconds() - from_s,
                what: match change.what {
                    Happening::Fault(index) => Event::Fault(fault(index)),
                    Happening::Signal(id, value) => {
                        Event::Signal(model.registry().set_info(id).name.clone(), name(value))
                    }
                    Happening::Service(index, reading) => Event::Service(
                        model.services()[index].name.clone(),
                        reading.condition.word(),
                        reading.success,
                    ),
                },
            })
            .collect();
        Timeline {
            replication,
            until_s: until_s - from_s,
            lines,
            losses: Vec::new(),
            incidents: Vec::new(),
            load: Vec::new(),
            has_overload: false,
            stalled_rounds: Vec::new(),
            korean_faults: faults.collect(),
        }
    }

    /// The rounds of maintenance that did not get past a check or a drain.
    #[doc(hidden)]
    pub fn stalled_rounds(&self) -> &[StalledRound] {
        &self.stalled_rounds
    }

    /// Adds the acknowledged writes that the replicated systems have lost.
    #[doc(hidden)]
    pub fn with_losses(self, losses: Losses) -> Timeline {
        Timeline { losses, ..self }
    }

    /// The changes, each with its time in seconds.
    pub fn events(&self) -> impl Iterator<Item = (f64, &Event)> {
        self.lines.iter().map(|line| (line.t_s, &line.what))
    }

    /// The rules that keep the given services (empty: all) down, in the order of time.
    pub fn rules(&self, services: &[String]) -> impl Iterator<Item = &RuleLine> {
        let rules = self.lines.iter().flat_map(|line| &line.rules);
        rules.filter(|rule| rule.services.iter().any(|name| is_selected(services, name)))
    }

    /// The names of all signals in it.
    pub fn signals(&self) -> Vec<String> {
        distinct(self.events().filter_map(|(_, event)| match event {
            Event::Signal(name, _) => Some(name.clone()),
            _ => None,
        }))
    }

    /// Its end, in seconds.
    pub fn until_s(&self) -> f64 {
        self.until_s
    }

    /// The replication that it shows.
    pub fn replication(&self) -> u64 {
        self.replication
    }

    /// Whether overload stopped a service.
    pub fn has_overload(&self) -> bool {
        self.has_overload
    }

    /// Fencing, split brains and lost writes, in the order of time.
    #[doc(hidden)]
    pub fn incidents(&self) -> &[Incident] {
        &self.incidents
    }

    /// The load over time of each service that has a demand; only in the first 101 replications.
    #[doc(hidden)]
    pub fn load(&self) -> &[(String, Vec<Sample>)] {
        &self.load
    }

    /// The text of an [`Event::Fault`] in a language.
    #[doc(hidden)]
    pub fn fault_in<'a>(&'a self, fault: &'a str, language: Language) -> &'a str {
        let korean = self.korean_faults.get(fault);
        korean
            .filter(|_| language == Language::Korean)
            .map_or(fault, String::as_str)
    }

    /// The acknowledged writes that each replicated system has lost.
    #[doc(hidden)]
    pub fn losses(&self) -> &Losses {
        &self.losses
    }
}

/// For each demand (the requests of a service), the signal of the nodes on which overload fails most requests.
fn overload_signals<const W: usize>(model: &Model<W>) -> Vec<SetId> {
    // Only a model that simulates its queues through time has them.
    let queues = model.followed().into_iter();
    let outputs = queues.flat_map(|load| &load.feedback.outputs);
    let failing = outputs.filter(|output| matches!(output.meaning, Meaning::Failing(_)));
    failing.map(|output| output.signal).collect()
}

/// Whether `services` selects the service `name`. An empty list selects all.
pub fn is_selected(services: &[String], name: &str) -> bool {
    services.is_empty() || services.iter().any(|service| service == name)
}

/// The names of the signals that the given services (empty: all) read, for their condition or for
/// cause attribution.
pub fn signals_of_services<const W: usize>(model: &Model<W>, services: &[String]) -> Vec<String> {
    let mut ids: Vec<SetId> = Vec::new();
    for service in model.services() {
        if is_selected(services, &service.name) {
            service.signals(&mut ids);
            // The signal of the running nodes, against which downtime is attributed to causes.
            ids.push(service.blame.alive());
        }
    }
    ids.order();
    ids.dedup();
    ids.into_iter()
        .map(|id| model.registry().set_info(id).name.clone())
        .collect()
}
