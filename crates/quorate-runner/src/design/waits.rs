//! Names for the timers on the critical path of an outage. Timers that differ only in their node
//! share one rule. See docs/contributing/algorithms.md for the critical path.
//!
//! The model identifies a timer by the name of its random stream, which has two fields:
//! - `component`: what the timer runs for. That is a node, the owning part itself, or another named
//!   thing, such as a switch or an operator.
//! - `purpose`: `[PART.][SUBJECT.]TIMER`, or `[PART.]TIMER.PEER` or `[PART.]TIMER.INDEX` for a timer
//!   that exists once for each peer or index.

use quorate_core::automaton::Timer;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::waits::WaitWords;
use quorate_model::model::Model;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The meaning of a timer, independent of the node that it runs on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TimerRule {
    /// The part of the model that owns the timer, e.g. `database`.
    pub part: String,
    /// The kind of that part, e.g. `galera` or `node`.
    pub kind: String,
    /// The subject, if the part has several: a process, a resource, a switch or an operator.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub about: String,
    /// The name of the timer, e.g. `silence`.
    pub timer: String,
    /// A description of the wait.
    pub words: String,
}

impl TimerRule {
    /// The rule of a timer: its stream's name without the node, the peer and the index.
    pub fn of<const W: usize>(
        model: &Model<W>,
        scenario: &Scenario,
        words: &WaitWords,
        timer: Timer,
    ) -> TimerRule {
        let registry = model.registry();
        let owner = registry.timer_info(timer).owner.0 as usize;
        let part = model.automata().nth(owner).map_or("", |part| part.name());
        let stream = &registry.timer_streams()[timer.0 as usize];
        let purpose = StreamPurpose::parse(&stream.purpose, part);
        let PartKind {
            kind,
            subject: part_subject,
        } = PartKind::of(scenario, part);
        let component = &stream.component;
        let runs_for_named_thing = component != part && registry.node_named(component).is_none();
        // The most specific subject wins. A node is never one, so that nodes share the rule.
        let about = if runs_for_named_thing {
            component
        } else if !purpose.subject.is_empty() {
            purpose.subject
        } else {
            part_subject
        };
        let description = words.of(kind, purpose.timer, about);
        TimerRule {
            part: part.to_owned(),
            kind: kind.to_owned(),
            about: about.to_owned(),
            timer: purpose.timer.to_owned(),
            words: description.unwrap_or_else(|| registry.timer_info(timer).name.clone()),
        }
    }
}

impl fmt::Display for TimerRule {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}: {}", self.part, self.words)
    }
}

/// What a part of the model is. The kind selects the descriptions of its timers.
struct PartKind<'a> {
    kind: &'a str,
    /// The subject of those of its timers that name none themselves; may be empty.
    subject: &'a str,
}

impl<'a> PartKind<'a> {
    /// The scenario names protocols and coverages freely, so their kinds must be looked up. Any
    /// other part is named `KIND` or `KIND.SUBJECT`.
    fn of(scenario: &'a Scenario, part: &'a str) -> PartKind<'a> {
        let (kind, subject) =
            if let Some(protocol) = scenario.protocols.iter().find(|spec| spec.name == part) {
                (protocol.kind.as_str(), "")
            } else if scenario.coverages.iter().any(|spec| spec.name == part) {
                // A coverage is a named set of nodes that take over from each other, not always with success.
                ("coverage", part)
            } else {
                part.split_once('.').unwrap_or((part, ""))
            };
        PartKind { kind, subject }
    }
}

/// The `purpose` of a stream, without its part, peer and index.
struct StreamPurpose<'a> {
    /// Empty if the purpose names no subject.
    subject: &'a str,
    timer: &'a str,
}

impl<'a> StreamPurpose<'a> {
    fn parse(purpose: &'a str, part: &str) -> StreamPurpose<'a> {
        let unprefixed = purpose
            .strip_prefix(part)
            .and_then(|rest| rest.strip_prefix('.'));
        let purpose = unprefixed.unwrap_or(purpose);
        let (subject, timer) = match without_peer_or_index(purpose) {
            Some(timer) => ("", timer),
            None => purpose.rsplit_once('.').unwrap_or(("", purpose)),
        };
        StreamPurpose { subject, timer }
    }
}

/// The `TIMER` of `TIMER.PEER` or `TIMER.INDEX`; `None` for any other form. By convention, the name of
/// a timer for each peer ends in `_by` or `_of`, as in `check_by.db2`.
fn without_peer_or_index(purpose: &str) -> Option<&str> {
    let (timer, suffix) = purpose.split_once('.')?;
    let is_per_peer = timer.ends_with("_by") || timer.ends_with("_of");
    (is_per_peer || suffix.parse::<u32>().is_ok()).then_some(timer)
}
