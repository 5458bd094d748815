//! The result of an exploration. Field names are JSON keys; docs/explanation/methods.md describes the search.

use super::DeadEnd;
use crate::data::words::Text;
use crate::diagnostic::{Diagnostic, diagnosed};
use crate::model::measure::Condition;
use crate::runner::analysis::replay::RuleLine;
use crate::runner::assumptions::Assumed;
use crate::runner::outcome::in_order;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};

/// The result of one search.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Exploration {
    /// Version of this format.
    pub schema: u32,
    /// Version of the program.
    pub version: &'static str,
    /// The name of the scenario.
    pub scenario: String,
    /// The nodes.
    pub nodes: Vec<String>,
    /// Always `explore`.
    pub engine: &'static str,
    /// The seed of the sampled timer offsets.
    pub seed: u64,
    /// The maximum number of lost nodes that was explored.
    pub lost: usize,
    /// The services before anything is lost.
    #[serde(serialize_with = "in_order")]
    pub start: Vec<(String, Condition)>,
    /// The state of the services after each loss.
    pub survivability: Vec<Survival>,
    /// Pairs of nodes that stop a service at once and not one after the other.
    pub windows: Vec<Window>,
    /// The fewest faults that stop each service; `null` where none were found.
    #[serde(serialize_with = "in_order")]
    pub distance: Vec<(String, Option<usize>)>,
    /// The shortest sequences of faults that stop a service, none of which is part of
    /// another one: service by service, the shortest first.
    pub minimal_cut_sequences: Vec<CutSequence>,
    /// Absorbing failure states: neither repairs nor the scenario's operators bring the service
    /// back.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dead_ends: Vec<DeadEnd>,
    /// States after the loss and return of one node that differ from the initial state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub returned_states: Vec<ReturnedState>,
    /// Losses that are worse in such a state than in the initial state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub after_return: Vec<AfterReturn>,
    /// Sequences that stop a service from such a state only, or that begin with the death of a
    /// process that has no failure rate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub further_cut_sequences: Vec<FurtherCut>,
    /// Whether the search was interrupted. The results above are then partial.
    pub interrupted: bool,
    /// Whether everything that was asked for was tried.
    pub complete: bool,
    /// The omissions caused by the work budget and other limits, in English.
    pub left_out: Vec<String>,
    /// All notes in English, including those of `left_out`.
    pub notes: Vec<String>,
    /// All notes and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The inputs and options that produced it.
    #[serde(skip_serializing_if = "Map::is_empty")]
    pub settings: Map<String, Value>,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten)]
    pub assumed: Assumed,
}

diagnosed!(Exploration, notes);

/// A node that was lost and is back, and how it was lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Return {
    /// The node.
    pub lost: String,
    /// As in [`Survival::how`].
    pub how: &'static str,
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
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct AfterReturn {
    /// The earlier loss and return.
    pub after: Return,
    /// The nodes that are lost then.
    pub lost: Vec<String>,
    /// How they are lost.
    pub how: &'static str,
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
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Survival {
    /// The lost nodes.
    pub lost: Vec<String>,
    /// How they are lost.
    pub how: &'static str,
    /// The worst possible condition of each service.
    #[serde(serialize_with = "in_order")]
    pub services: Vec<(String, Condition)>,
    /// The services with several possible outcomes, and those outcomes.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "in_order")]
    pub alternatives: Vec<(String, Vec<Possible>)>,
    /// The services that are not up once the lost nodes are repaired, if no operator acts, with
    /// their worst condition.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "in_order")]
    pub stays_after_repair: Vec<(String, Condition)>,
    /// The longest time from the last loss to a quiescent state, in seconds.
    pub rests_within_s: f64,
    /// Whether all combinations of timer offsets were tried, not a random sample.
    pub exhaustive: bool,
}

/// One of several possible outcomes for a service.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Possible {
    /// The condition; several if the service oscillates between them forever.
    pub states: Vec<Condition>,
    /// Its probability with random timer offsets and equally likely orders of loss.
    pub probability: f64,
    /// The orders of loss that can lead to it; empty if all can.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub orders: Vec<Vec<String>>,
}

/// The window of vulnerability of a pair of nodes: a second loss within this time of the first
/// stops the service. Its length depends on the timer offsets.
#[derive(Clone, Debug, PartialEq, Serialize)]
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
    pub(crate) reason: Option<CutReason>,
}

impl CutSequence {
    /// The sorted kinds of faults in each stage. Sequences that differ only in their nodes have the
    /// same shape.
    pub(crate) fn shape(&self) -> Vec<Vec<String>> {
        let mut stages = self.kinds.clone();
        stages.iter_mut().for_each(|kinds| kinds.sort());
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
pub(crate) struct CutReason {
    /// The first replication in which it is.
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
        let found = self.services.iter().find(|(name, _)| name == service);
        found.map(|(_, condition)| *condition)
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
