//! The result of an exploration. Field names are JSON keys.

use crate::experiments::replay::RuleLine;
use crate::serde_adapters::{self, Word, in_order};
use quorate_core::data::words::Text;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::grouped;
use quorate_core::sort::Sort;
use quorate_model::model::measure::Condition;
use serde::{Deserialize, Serialize, Serializer};

/// What one search finds. The `Exploration` of the analysis documents the fields that they share.
pub struct Findings {
    pub nodes: Vec<String>,
    pub seed: u64,
    pub lost: usize,
    pub start: Vec<(String, Condition)>,
    pub survivability: Vec<Survival>,
    pub windows: Vec<Window>,
    pub distance: Vec<(String, Option<usize>)>,
    pub minimal_cut_sequences: Vec<CutSequence>,
    pub dead_ends: Vec<DeadEnd>,
    pub returned_states: Vec<ReturnedState>,
    pub after_return: Vec<AfterReturn>,
    pub further_cut_sequences: Vec<FurtherCut>,
    pub interrupted: bool,
    /// The omissions caused by the work budget and other limits.
    pub left_out: Vec<Diagnostic>,
    /// The other notes and warnings.
    pub diagnostics: Vec<Diagnostic>,
}

/// A node that was lost and is back, and how it was lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Return {
    /// The node.
    pub lost: String,
    /// As in [`Survival::how`].
    #[serde(deserialize_with = "serde_adapters::word")]
    pub how: Word,
}

/// A state that differs from the initial one although all nodes are back.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ReturnedState {
    /// The losses that lead to it.
    pub after: Vec<Return>,
    /// The signals that differ from the initial state, with their members.
    #[serde(serialize_with = "in_order")]
    pub differs: Vec<(String, Vec<String>)>,
}

/// A loss that does more harm after one loss and return.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AfterReturn {
    /// The earlier loss and return.
    pub after: Return,
    /// The nodes that are lost then.
    pub lost: Vec<String>,
    /// How they are lost.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub how: Word,
    /// The service that is worse off than after the same loss in the initial state.
    pub service: String,
    /// Its worst condition.
    pub ends: Condition,
    /// The probability of that condition over timer offsets and random outcomes.
    pub probability: f64,
    /// A fault script for `replay`.
    pub script: String,
}

/// A minimal cut sequence that needs an earlier loss and return, or the kill of a process without a
/// failure rate.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FurtherCut {
    /// The earlier loss and return; `None` if the sequence starts in the initial state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<Return>,
    /// The process that is killed first, e.g. `nginx on web1`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub killed: Option<String>,
    /// The sequence.
    #[serde(flatten)]
    pub cut: CutSequence,
}

/// The services in the quiescent states after one loss, without repairs or operator actions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Survival {
    /// The lost nodes.
    pub lost: Vec<String>,
    /// How they are lost.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub how: Word,
    /// The worst possible condition of each service.
    #[serde(serialize_with = "in_order")]
    #[serde(deserialize_with = "serde_adapters::read_in_order")]
    pub services: Vec<(String, Condition)>,
    /// The services with several possible outcomes, and those outcomes.
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        serialize_with = "in_order"
    )]
    #[serde(deserialize_with = "serde_adapters::read_in_order")]
    pub alternatives: Vec<(String, Vec<Possible>)>,
    /// The services that are not up once the lost nodes are repaired, if no operator acts, with
    /// their worst condition.
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        serialize_with = "in_order"
    )]
    #[serde(deserialize_with = "serde_adapters::read_in_order")]
    pub stays_after_repair: Vec<(String, Condition)>,
    /// The longest time from the last loss to a quiescent state, in seconds.
    pub rests_within_s: f64,
    /// Whether all combinations of timer offsets were tried, not a random sample.
    pub exhaustive: bool,
}

/// One of several possible outcomes for a service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Possible {
    /// The condition; several if the service oscillates between them forever.
    pub states: Vec<Condition>,
    /// Its probability with random timer offsets and equally likely orders of loss.
    pub probability: f64,
    /// The orders of loss that can lead to it; empty if all can.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub orders: Vec<Vec<String>>,
}

/// The window of vulnerability of a pair of nodes: a second loss within this time of the first
/// stops the service. Its length depends on the timer offsets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Window {
    /// The service.
    pub service: String,
    /// The two nodes.
    pub lost: Vec<String>,
    /// The shortest window observed, in seconds.
    pub shortest_s: f64,
    /// The longest window observed, in seconds.
    pub longest_s: f64,
}

/// A sequence of faults that stops a service. The cluster becomes quiescent between its stages.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CutSequence {
    /// The service.
    pub service: String,
    /// The number of faults.
    pub order: usize,
    /// The faults, in successive stages. The faults of one stage are simultaneous.
    pub stages: Vec<Vec<String>>,
    /// The kind of each fault in `stages`, whichever node it hits: the name of the process or
    /// event, or an empty string for the failure of a node.
    #[serde(skip)]
    pub kinds: Vec<Vec<String>>,
    /// The worst condition of the service.
    pub ends: Condition,
    /// The probability that the service stops, over timer offsets and random outcomes.
    pub probability: f64,
    /// The sequence as lines of text.
    pub timeline: Vec<String>,
    /// A fault script for `replay`.
    pub script: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub reason: Option<CutReason>,
}

impl CutSequence {
    /// The sorted kinds of faults in each stage. Sequences that differ only in their nodes have the
    /// same shape.
    #[doc(hidden)]
    pub fn shape(&self) -> Vec<Vec<String>> {
        let mut stages = self.kinds.clone();
        stages.iter_mut().for_each(|kinds| kinds.order());
        stages
    }

    /// Whether some timer offsets or random outcomes leave the service up.
    #[doc(hidden)]
    pub fn depends_on_chance(&self) -> bool {
        self.probability < 1.0 - 1e-9
    }
}

/// Why the service is still down at the end of a replay of a cut sequence.
#[derive(Clone, Debug, PartialEq)]
pub struct CutReason {
    /// The first replication that ends with the service down.
    pub replication: u64,
    pub rule: RuleLine,
}

impl Serialize for CutReason {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Json<'a> {
            part: &'a str,
            nodes: &'a [String],
            text: Text,
            replication: u64,
        }
        let json = Json {
            part: &self.rule.part,
            nodes: &self.rule.nodes,
            text: Text {
                en: self.rule.says.clone(),
                ko: self.rule.korean.clone(),
            },
            replication: self.replication,
        };
        json.serialize(to)
    }
}

impl Survival {
    /// The worst condition of a service.
    pub fn worst(&self, service: &str) -> Option<Condition> {
        let entry = self.services.iter().find(|(name, _)| name == service);
        entry.map(|(_, condition)| *condition)
    }

    /// All possible conditions of a service.
    pub fn possible(&self, service: &str) -> Vec<Condition> {
        let several = self.alternatives.iter().find(|(name, _)| name == service);
        match several {
            Some((_, ends)) => ends.iter().flat_map(|end| end.states.clone()).collect(),
            None => self.worst(service).into_iter().collect(),
        }
    }
}

/// An absorbing failure state: neither repairs nor the scenario's operators bring the service back.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DeadEnd {
    /// The service.
    pub service: String,
    /// The events that lead to it, e.g. `db1, db2 and db3 fail one after the other and come back`.
    pub after: String,
    /// `after` as data.
    #[serde(skip)]
    pub history: Diagnostic,
    /// The operator action that would restore the service, e.g. `bootstrap`; `None` if no single
    /// action does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
    /// The protocol that the action applies to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub protocol: Option<String>,
    /// The process that the action applies to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub process: Option<String>,
    /// A fault script for `replay`.
    pub script: String,
}

impl DeadEnd {
    /// One English sentence per state, naming all services that stay down in it.
    pub fn sentences(all: &[DeadEnd]) -> Vec<String> {
        DeadEnd::warnings(all)
            .iter()
            .map(Diagnostic::to_string)
            .collect()
    }

    /// One warning per state, about all services that stay down in it.
    #[doc(hidden)]
    pub fn warnings(all: &[DeadEnd]) -> Vec<Diagnostic> {
        let groups = grouped(all.iter().map(|end| {
            let warning = Diagnostic::warning("dead-end").value("history", &end.history);
            (warning.value("remedy", end.remedy()), &end.service)
        }));
        Vec::from_iter(
            groups
                .into_iter()
                .map(|(warning, services)| warning.services(services)),
        )
    }

    fn remedy(&self) -> Diagnostic {
        match (&self.action, &self.protocol, &self.process) {
            (Some(action), Some(protocol), _) => Diagnostic::note("dead-end-needs-operator")
                .value("action", action)
                .value("protocol", protocol),
            (Some(_), _, Some(process)) => {
                Diagnostic::note("dead-end-needs-restart").value("process", process)
            }
            _ => Diagnostic::note("dead-end-without-remedy"),
        }
    }
}
