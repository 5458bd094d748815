//! Names for the timers on the critical path of an outage. Timers that differ only in their node
//! share one rule. See docs/contributing/algorithms.md for the critical path.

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
    /// The rule of a timer.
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
        let suffix = stream.purpose.strip_prefix(part);
        let suffix = suffix.and_then(|rest| rest.strip_prefix('.'));
        let purpose = suffix.unwrap_or(&stream.purpose);
        let (about, purpose) = match of_pair(purpose) {
            Some(purpose) => ("", purpose),
            None => purpose.rsplit_once('.').unwrap_or(("", purpose)),
        };
        let component = &stream.component;
        let is_node = registry.node_named(component).is_some();
        let (kind, part_about) = kind(scenario, part);
        let about = if component != part && !is_node {
            component
        } else if about.is_empty() {
            part_about
        } else {
            about
        };
        let description = words.of(kind, purpose, about);
        TimerRule {
            part: part.to_owned(),
            kind: kind.to_owned(),
            about: about.to_owned(),
            timer: purpose.to_owned(),
            words: description.unwrap_or_else(|| registry.timer_info(timer).name.clone()),
        }
    }
}

impl fmt::Display for TimerRule {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}: {}", self.part, self.words)
    }
}

/// The kind of a part, and the remainder of its name.
fn kind<'a>(scenario: &'a Scenario, part: &'a str) -> (&'a str, &'a str) {
    if let Some(protocol) = scenario.protocols.iter().find(|spec| spec.name == part) {
        return (&protocol.kind, "");
    }
    if scenario.coverages.iter().any(|spec| spec.name == part) {
        return ("coverage", part);
    }
    part.split_once('.').unwrap_or((part, ""))
}

/// The purpose of a timer that exists once per peer or once per index, without that suffix.
fn of_pair(purpose: &str) -> Option<&str> {
    let (first, last) = purpose.split_once('.')?;
    let is_pair = first.ends_with("_by") || first.ends_with("_of");
    (is_pair || last.parse::<u32>().is_ok()).then_some(first)
}
