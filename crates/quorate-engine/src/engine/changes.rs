//! Timeline recording: every change of a public signal or service in time order, with the rules
//! that keep services down. See `docs/contributing/algorithms.md`.

use super::chronicle::{Chronicle, Incident};
use super::event_loop::EventLoop;
use super::load::dynamics::Sample;
use super::replication_lag::DataLoss;
use super::stalled_rounds::StalledRound;
use super::why::{Held, REACHABLE, RuleFinder, false_condition};
use crate::automaton::{Nanos, NodeSet, Reason, Saying, SetId, State};
use crate::diagnostic::{Language, Wording};
use crate::model::Model;
use crate::model::measure::Reading;

/// One line of a timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct Change<const W: usize> {
    /// Time of the change.
    pub at: Nanos,
    /// Content of the change.
    pub what: Happening<W>,
    /// Rules that began to keep services down between this change and the next.
    pub rules: Vec<Rule<W>>,
}

/// Content of a timeline entry.
#[derive(Clone, Debug, PartialEq)]
pub enum Happening<const W: usize> {
    /// The scripted fault with this index occurred.
    Fault(usize),
    /// A signal changed its value.
    Signal(SetId, NodeSet<W>),
    /// The service with this index changed its condition.
    Service(usize, Reading),
}

/// A protocol rule that keeps services down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule<const W: usize> {
    /// Time at which the rule was found to apply.
    pub at: Nanos,
    /// The part of the model that owns the rule, e.g. `galera`.
    pub part: String,
    /// Text of the rule, with its values filled in.
    pub says: String,
    /// The nodes concerned.
    pub nodes: NodeSet<W>,
    /// Indices of the services that it keeps down.
    pub services: Vec<usize>,
    /// Whether it explains why a service is still down at the end.
    pub at_end: bool,
    #[doc(hidden)]
    pub source: RuleSource,
}

/// Where the text of a rule comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RuleSource {
    /// A sentence, here in Korean.
    Translated(String),
    /// The false part of the service's expression, for want of a rule.
    Condition(String),
}

/// Everything recorded in one replication.
pub struct Recording<const W: usize> {
    pub changes: Vec<Change<W>>,
    pub incidents: Vec<Incident>,
    /// Data losses of each replicated system, by name.
    pub losses: Vec<(String, Vec<DataLoss>)>,
    /// The load of each demand over time, if it was sampled.
    pub load: Vec<Vec<Sample>>,
    /// Of a fault script only.
    pub stalled_rounds: Vec<StalledRound>,
}

impl<const W: usize> Rule<W> {
    fn new(at: Nanos, model: &Model<W>, held: &Held<'_, W>, services: Vec<usize>) -> Self {
        let name = |by: usize| model.automata().nth(by).map(|part| part.name().to_owned());
        let part = held.by.and_then(name).unwrap_or_else(|| "proc".to_owned());
        Rule::of_reason(at, part, &held.reason, services)
    }

    fn of_reason(at: Nanos, part: String, reason: &Reason<'_, W>, services: Vec<usize>) -> Self {
        Rule {
            at,
            part,
            says: reason.to_string(),
            nodes: reason.nodes,
            services,
            at_end: false,
            source: RuleSource::Translated(reason.in_korean()),
        }
    }
}

/// Minimum interval between rule queries while no service changes, since background events such as
/// pings rarely affect the rules. They are always queried before a longer gap between events.
const RULE_QUERY_INTERVAL: Nanos = Nanos(10 * Nanos::SECOND.0);

/// Builds a timeline by comparing public signals and services with their last recorded values.
#[derive(Default)]
pub struct Writer<const W: usize> {
    /// Last value of each signal, sorted by name.
    signals: Vec<(SetId, Option<NodeSet<W>>)>,
    services: Vec<Option<Reading>>,
    /// Whether another scripted fault follows at the same instant.
    pub(super) more_at_once: bool,
    tracker: Option<Box<RuleTracker<W>>>,
    /// The timeline so far.
    pub changes: Vec<Change<W>>,
}

/// State of the rule queries.
struct RuleTracker<const W: usize> {
    why: RuleFinder<W>,
    /// Scratch copy of the state, which queries leave unchanged.
    state: State<W>,
    /// Whether a service has changed since the last query.
    is_due: bool,
    /// Time of the last query.
    queried_at: Nanos,
    /// Rules that applied at the last query.
    reported: Vec<RuleId>,
    /// Services that clients could not reach at the last query.
    cut_off: Vec<usize>,
}

/// Identity of a rule: its automaton and its statement.
type RuleId = (Option<usize>, Saying);

impl<const W: usize> Writer<W> {
    /// Records a scripted fault and its effects.
    pub fn fault(&mut self, event_loop: &EventLoop<'_, W>, index: usize) {
        self.change(event_loop.now(), Happening::Fault(index));
        self.write(event_loop);
    }

    fn change(&mut self, at: Nanos, what: Happening<W>) {
        self.changes.push(Change {
            at,
            what,
            rules: Vec::new(),
        });
    }

    /// Records what has changed since the last call; the first call records everything.
    pub fn write(&mut self, event_loop: &EventLoop<'_, W>) {
        let model = event_loop.model();
        let at = event_loop.now();
        if self.signals.is_empty() {
            let all = model.registry().signals();
            self.signals = all.map(|(_, id)| (id, None)).collect();
        }
        for position in 0..self.signals.len() {
            let (id, last) = &mut self.signals[position];
            let (id, value) = (*id, event_loop.state().set(*id));
            if last.replace(value) != Some(value) {
                self.change(at, Happening::Signal(id, value));
            }
        }
        self.services.resize(model.services().len(), None);
        let mut is_due = false;
        for (index, service) in model.services().iter().enumerate() {
            let reading = service.read(event_loop.state());
            if self.services[index] != Some(reading) {
                self.services[index] = Some(reading);
                self.change(at, Happening::Service(index, reading));
                is_due = true;
            }
        }
        let tracker = self
            .tracker
            .get_or_insert_with(|| Box::new(RuleTracker::new(model)));
        tracker.why.follow(event_loop.state());
        tracker.is_due |= is_due;
        self.record_rules(event_loop);
    }

    /// Indices of the services that are down.
    fn down(&self) -> Vec<usize> {
        let is_down = |reading: &Option<Reading>| reading.is_some_and(|reading| reading.is_down());
        let services = 0..self.services.len();
        services
            .filter(|index| is_down(&self.services[*index]))
            .collect()
    }

    /// Records the rules that have begun to keep services down. Rules that hold only between events
    /// of one instant are skipped.
    fn record_rules(&mut self, event_loop: &EventLoop<'_, W>) {
        let now = event_loop.now();
        let next = event_loop.next_time().unwrap_or(Nanos::NEVER);
        if self.more_at_once || next <= now {
            return;
        }
        let down = self.down();
        let (Some(tracker), Some(last)) = (&mut self.tracker, self.changes.last_mut()) else {
            return;
        };
        if tracker.is_due || next >= tracker.queried_at + RULE_QUERY_INTERVAL {
            last.rules.extend(tracker.new_rules(event_loop, &down));
        }
    }

    /// Ends a replay by recording one reason for each service that is still down.
    pub fn end_at_rest(&mut self, event_loop: &EventLoop<'_, W>, at: Nanos) {
        self.end(event_loop, at, &Chronicle::new(event_loop.model()));
    }

    /// Like [`Writer::end_at_rest`], where the incidents so far may be a reason too.
    pub(super) fn end(
        &mut self,
        event_loop: &EventLoop<'_, W>,
        at: Nanos,
        chronicle: &Chronicle<'_, W>,
    ) {
        let down = self.down();
        let (Some(tracker), Some(last)) = (&mut self.tracker, self.changes.last_mut()) else {
            return;
        };
        tracker.state.copy_from(event_loop.state());
        let mut result: Vec<Rule<W>> = Vec::new();
        for service in down {
            let rule = tracker.why_down(event_loop.model(), service, at, chronicle);
            let same = |other: &&mut Rule<W>| other.part == rule.part && other.says == rule.says;
            match result.iter_mut().find(same) {
                Some(other) => other.services.push(service),
                None => result.push(rule),
            }
        }
        last.rules.extend(result);
    }
}

impl<const W: usize> RuleTracker<W> {
    fn new(model: &Model<W>) -> Self {
        RuleTracker {
            why: RuleFinder::new(model),
            state: model.registry().blank_state(),
            is_due: true,
            queried_at: Nanos::ZERO,
            reported: Vec::new(),
            cut_off: Vec::new(),
        }
    }

    /// Returns the rules that apply now but did not at the last query.
    fn new_rules(&mut self, event_loop: &EventLoop<'_, W>, down: &[usize]) -> Vec<Rule<W>> {
        let (model, at) = (event_loop.model(), event_loop.now());
        (self.is_due, self.queried_at) = (false, at);
        if !down.is_empty() {
            self.state.copy_from(event_loop.state());
        }
        let mut held: Vec<(RuleId, Held<'_, W>, Vec<usize>)> = Vec::new();
        let mut cut_off = Vec::new();
        for &service in down {
            let rules = self.why.reasons(model, service, &mut self.state);
            if rules.is_empty() && false_condition(model, service, &self.state) == REACHABLE {
                cut_off.push(service);
            }
            for rule in rules {
                let saying = (rule.by, rule.reason.saying());
                match held.iter_mut().find(|(other, ..)| *other == saying) {
                    Some((.., services)) if services.contains(&service) => {}
                    Some((.., services)) => services.push(service),
                    None => held.push((saying, rule, vec![service])),
                }
            }
        }
        let (mut new_rules, mut reported) = (Vec::new(), Vec::new());
        for (saying, rule, services) in held {
            if !self.reported.contains(&saying) {
                new_rules.push(Rule::new(at, model, &rule, services));
            }
            reported.push(saying);
        }
        let newly_cut_off = cut_off
            .iter()
            .filter(|service| !self.cut_off.contains(service));
        new_rules.extend(newly_cut_off.map(|&service| missing(model, service, &self.state, at)));
        (self.reported, self.cut_off) = (reported, cut_off);
        new_rules
    }

    /// Returns the most relevant rule, or else an incident, the nodes that are down, or the signals
    /// that are missing.
    fn why_down(
        &mut self,
        model: &Model<W>,
        service: usize,
        at: Nanos,
        chronicle: &Chronicle<'_, W>,
    ) -> Rule<W> {
        let held = self.why.reasons(model, service, &mut self.state);
        let nodes_down = self.why.machines(model, service, &self.state);
        let down = nodes_down.map_or(NodeSet::EMPTY, |reason| reason.nodes);
        let rule = if let Some(held) = held.first() {
            Rule::new(at, model, held, vec![service])
        } else if let Some(aftermath) = chronicle.aftermath(service, down) {
            let korean = aftermath.sentence.text(Wording::neutral(Language::Korean));
            Rule {
                at,
                part: aftermath.part,
                says: aftermath.sentence.to_string(),
                nodes: aftermath.nodes,
                services: vec![service],
                at_end: true,
                source: RuleSource::Translated(korean),
            }
        } else if let Some(reason) = nodes_down {
            Rule::of_reason(at, "node".to_owned(), &reason, vec![service])
        } else {
            missing(model, service, &self.state, at)
        };
        Rule {
            at_end: true,
            ..rule
        }
    }
}

/// Fallback reason: the false part of the service's expression.
fn missing<const W: usize>(
    model: &Model<W>,
    service: usize,
    state: &State<W>,
    at: Nanos,
) -> Rule<W> {
    let condition = false_condition(model, service, state);
    Rule {
        at,
        part: model.services()[service].name.clone(),
        says: format!("the condition on `{condition}` is not met"),
        nodes: NodeSet::EMPTY,
        services: vec![service],
        at_end: false,
        source: RuleSource::Condition(condition.to_owned()),
    }
}
