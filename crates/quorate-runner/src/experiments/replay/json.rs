//! The JSON form of timelines. Field names are the keys of the output format.
//!
//! A timeline lists the faults of one replay, and the changes of its services and signals (named sets of nodes).
//! Its *incidents* are notable events, such as fencing, a split brain or lost writes.

use super::timeline::{Event, RuleLine, Timeline, is_selected};
use crate::record::SCHEMA;
use crate::serde_adapters::in_order;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::{Language, Wording};
use quorate_engine::engine::chronicle::{Incident, IncidentKind};
use quorate_engine::engine::replication_lag::DataLoss;
use serde::{Serialize, Serializer};
use std::collections::BTreeMap;

/// An empty selection of services stands for all.
const ALL_SERVICES: &[String] = &[];

/// Serialises a single timeline as one object, and several as `{"replications": [...]}`.
pub fn one_or_many<S: Serializer>(timelines: &[Timeline], to: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Many<'a> {
        schema: u32,
        replications: &'a [Timeline],
    }
    match timelines {
        [timeline] => timeline.serialize(to),
        replications => Many {
            schema: SCHEMA,
            replications,
        }
        .serialize(to),
    }
}

impl Serialize for Timeline {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        JsonTimeline::new(self).serialize(to)
    }
}

impl Timeline {
    /// The faults and the changes of the given services (empty: all) and signals, as JSON.
    pub fn lines_as_json(&self, services: &[String], signals: &[String]) -> serde_json::Value {
        let shown = self.events().filter(|(_, event)| match event {
            Event::Signal(name, _) => signals.contains(name),
            Event::Service(name, ..) => is_selected(services, name),
            Event::Fault(_) => true,
        });
        let lines: Vec<_> = shown
            .map(|(t_s, event)| JsonLine::new(self, t_s, event))
            .collect();
        serde_json::to_value(lines).unwrap_or_default()
    }
}

#[derive(Serialize)]
struct JsonTimeline<'a> {
    schema: u32,
    replication: u64,
    until_s: f64,
    /// All changes, in the order of time.
    timeline: Vec<JsonLine<'a>>,
    /// The same changes again, as one series for each service and for each signal.
    services: BTreeMap<&'a str, Vec<JsonState<'a>>>,
    signals: BTreeMap<&'a str, Vec<JsonNodes<'a>>>,
    /// The rules of the software that keep services down.
    reasons: Vec<&'a RuleLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    events: Vec<JsonIncident<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "in_order")]
    data_loss: Vec<(String, JsonLoss)>,
    /// For each service, its load over time.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    load: BTreeMap<&'a str, &'a [super::Sample]>,
    /// For each service, the total and the failed requests.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    requests: BTreeMap<&'a str, super::requests::Requests>,
}

/// Serialises only the incidents of a timeline.
pub fn incidents<S: Serializer>(timeline: &Timeline, to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(timeline.incidents().iter().map(JsonIncident::new))
}

#[derive(Serialize)]
struct JsonIncident<'a> {
    t_s: f64,
    kind: &'static str,
    /// The system in which it happened.
    part: &'a str,
    nodes: &'a [String],
    /// The nodes that acted, such as those that fenced `nodes`.
    by: &'a [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    lost_seconds: Option<f64>,
    text: Text,
}

impl<'a> JsonIncident<'a> {
    fn new(incident: &'a Incident) -> Self {
        let text = |language| incident.sentence.text(Wording::neutral(language));
        JsonIncident {
            t_s: incident.t_s,
            kind: match incident.kind {
                IncidentKind::Fencing => "fencing",
                IncidentKind::SplitBrain => "split_brain",
                IncidentKind::SplitBrainEnd => "split_brain_end",
                IncidentKind::Routing => "routing",
                IncidentKind::LostWrites => "lost_writes",
            },
            part: &incident.part,
            nodes: &incident.nodes,
            by: &incident.by,
            lost_seconds: incident.lost_s,
            text: Text {
                en: text(Language::English),
                ko: text(Language::Korean),
            },
        }
    }
}

#[derive(Serialize)]
struct JsonLoss {
    data_loss_events: usize,
    lost_seconds: f64,
}

#[derive(Serialize)]
struct JsonLine<'a> {
    t_s: f64,
    what: &'static str,
    name: &'a str,
    /// A fault in Korean, for reports.
    #[serde(skip_serializing_if = "Option::is_none")]
    name_ko: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    nodes: Option<&'a [String]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<&'a str>,
}

impl<'a> JsonLine<'a> {
    fn new(timeline: &'a Timeline, t_s: f64, event: &'a Event) -> Self {
        let (what, name, nodes, state) = match event {
            Event::Fault(text) => ("fault", text, None, None),
            Event::Signal(name, nodes) => ("signal", name, Some(nodes.as_slice()), None),
            Event::Service(name, state, _) => ("service", name, None, Some(*state)),
        };
        let name_ko = match event {
            Event::Fault(text) => Some(timeline.fault_in(text, Language::Korean)),
            _ => None,
        };
        JsonLine {
            t_s,
            what,
            name,
            name_ko,
            nodes,
            state,
        }
    }
}

#[derive(Serialize)]
struct JsonState<'a> {
    t_s: f64,
    state: &'a str,
    /// The share of requests that succeed in this state, from 0 to 1.
    success: f64,
}

#[derive(Serialize)]
struct JsonNodes<'a> {
    t_s: f64,
    nodes: &'a [String],
}

impl<'a> JsonTimeline<'a> {
    fn new(timeline: &'a Timeline) -> Self {
        let total = |losses: &[DataLoss]| JsonLoss {
            data_loss_events: losses.len(),
            lost_seconds: losses
                .iter()
                .fold(0.0, |sum, loss| sum + loss.lost.seconds()),
        };
        let mut json = JsonTimeline {
            data_loss: timeline
                .losses()
                .iter()
                .map(|(name, losses)| (name.clone(), total(losses)))
                .collect(),
            // The series of samples are long, so only replication 0 has them. The others keep their totals, in
            // `requests`.
            load: timeline
                .load()
                .iter()
                .filter(|_| timeline.replication() == 0)
                .map(|(name, all)| (name.as_str(), &all[..]))
                .collect(),
            requests: timeline
                .load()
                .iter()
                .filter_map(|(name, _)| Some((name.as_str(), timeline.requests(name)?)))
                .collect(),
            schema: SCHEMA,
            replication: timeline.replication(),
            until_s: timeline.until_s(),
            timeline: Vec::new(),
            services: BTreeMap::new(),
            signals: BTreeMap::new(),
            reasons: timeline.rules(ALL_SERVICES).collect(),
            events: timeline.incidents().iter().map(JsonIncident::new).collect(),
        };
        for (t_s, event) in timeline.events() {
            json.add(t_s, event);
            json.timeline.push(JsonLine::new(timeline, t_s, event));
        }
        json
    }

    /// Appends a change to the series of its signal or service.
    fn add(&mut self, t_s: f64, event: &'a Event) {
        match event {
            Event::Fault(_) => {}
            Event::Signal(name, nodes) => {
                let change = JsonNodes { t_s, nodes };
                self.signals.entry(name).or_default().push(change);
            }
            Event::Service(name, state, success) => {
                let change = JsonState {
                    t_s,
                    state,
                    success: *success,
                };
                self.services.entry(name).or_default().push(change);
            }
        }
    }
}
