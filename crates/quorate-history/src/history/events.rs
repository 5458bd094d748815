//! Events that begin and end outages, in JSON or in a table, and their pairing.

use super::Outage;
use super::table::header::words;
use crate::automaton::fnv::fnv1a;
use crate::diagnostic::Diagnostic;
use crate::sort::Sort;
use std::collections::{BTreeSet, VecDeque};

// Words in the kind of an event.
const STARTS: &str = "start started starts begin began begins open opened trigger triggered raise \
    raised firing created 시작 발생";
const ENDS: &str = "end ended ends stop stopped finish finished close closed resolve resolved clear \
    cleared complete completed 종료 해소";
const DOWN: &str = "down fail failed failure fault outage offline crash crashed unreachable \
    unavailable unhealthy critical problem alerting shutdown ausgefallen ausfall \
    indisponible 장애 다운";
const UP: &str = "up online recover recovered recovery restore restored repaired fixed ok ready \
    healthy available reachable boot booted verfugbar erreichbar disponible 복구 정상";
/// Subjects whose start ends an outage, as in `service started`.
const RUNNING: &str = "node host server service system process";

/// What an event says.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    /// A fault begins; others may be going on.
    Start,
    End,
    /// The state of the node, which may be repeated.
    Down,
    Up,
}

fn has_any(words: &[String], list: &str) -> bool {
    list.split(' ')
        .any(|listed| words.iter().any(|word| word == listed))
}

impl Kind {
    /// Classifies the `value` of the key or column `name`.
    pub fn of(name: &str, value: &str) -> Option<Kind> {
        let state = |is_up| if is_up { Kind::Up } else { Kind::Down };
        if let value @ ("true" | "false" | "1" | "0") = value.to_lowercase().as_str() {
            let name = words(name);
            let is_named = has_any(&name, UP) || has_any(&name, DOWN);
            return is_named.then(|| state(has_any(&name, UP) == matches!(value, "true" | "1")));
        }
        let words = words(value);
        let has = |list| has_any(&words, list);
        if words.len() > 3 {
            None
        } else if has(RUNNING)
            && !has(DOWN)
            && words.len() == 2
            && has("start started stop stopped")
        {
            Some(state(has("start started")))
        } else if has(ENDS) {
            Some(Kind::End)
        } else if has(STARTS) {
            Some(Kind::Start)
        } else {
            (has(UP) || has(DOWN)).then(|| state(has(UP) && !has("not nicht non")))
        }
    }

    /// Like [`Kind::of`], given a `sample` of the log's values. In a log with `down` but no word
    /// that ends an incident, `started` means that the node or its monitor is up.
    pub fn in_log<'a>(
        name: &str,
        value: &str,
        sample: impl Iterator<Item = &'a str>,
    ) -> Option<Kind> {
        if value.eq_ignore_ascii_case("started") {
            let kinds = Vec::from_iter(sample.filter_map(|other| Kind::of(name, other)));
            if kinds.contains(&Kind::Down) && !kinds.contains(&Kind::End) {
                return Some(Kind::Up);
            }
        }
        Kind::of(name, value)
    }

    pub fn begins(self) -> bool {
        matches!(self, Kind::Start | Kind::Down)
    }
}

pub(super) struct Event {
    /// Seconds, or a number as the file has it.
    pub time: f64,
    pub is_number: bool,
    pub node: u32,
    pub kind: Kind,
    pub cause: Option<u32>,
    pub is_planned: bool,
    /// Hashes of the ID and the description, which may distinguish the faults of a node.
    pub fault_keys: [u64; 2],
}

#[derive(Default)]
pub(super) struct Pairs {
    pub outages: Vec<Outage>,
    pub repeated_starts: usize,
    pub lone_ends: usize,
}

/// Pairs the starts and ends of each fault, first in, first out.
pub(super) fn paired(mut events: Vec<Event>) -> Pairs {
    // A key identifies faults if at least 80% of the end events have the key of some start event.
    let is_repeated = |key: &usize| {
        let keys = |begins| {
            let events = events
                .iter()
                .filter(move |event| event.kind.begins() == begins);
            events.map(|event| (event.node, event.fault_keys[*key]))
        };
        let starts: BTreeSet<_> = keys(true).collect();
        let is_present = starts.iter().any(|(_, hash)| *hash != fnv1a([]));
        is_present
            && 10 * keys(false).filter(|end| starts.contains(end)).count()
                >= 8 * keys(false).count()
    };
    // A node that is up has no fault left, whatever the event says about its cause.
    let is_of_states = events.iter().any(|event| event.kind == Kind::Up);
    let usable_keys = if is_of_states { 1 } else { 2 };
    let key = (0..usable_keys).find(is_repeated);
    let fault = |event: &Event| (event.node, key.map(|key| event.fault_keys[key]));
    // Events at the same time keep their order, which in many logs is the newest first.
    if events
        .first()
        .zip(events.last())
        .is_some_and(|(first, last)| first.time > last.time)
        && events.is_sorted_by(|a, b| a.time >= b.time)
    {
        events.reverse();
    }
    events.order_by(|a, b| fault(a).cmp(&fault(b)).then(a.time.total_cmp(&b.time)));
    let mut pairs = Pairs::default();
    for of_fault in events.chunk_by(|a, b| fault(a) == fault(b)) {
        pairs.add(of_fault);
    }
    pairs
}

impl Pairs {
    /// Warnings about events without a partner. They lack the file.
    pub fn warnings(&self) -> impl Iterator<Item = Diagnostic> {
        let counts = [
            (
                Diagnostic::warning("json-starts-repeated"),
                self.repeated_starts,
            ),
            (Diagnostic::warning("json-ends-alone"), self.lone_ends),
        ];
        let nonzero = counts.into_iter().filter(|(_, count)| *count > 0);
        nonzero.map(|(warning, count)| warning.value("count", count))
    }

    /// Adds the events of one fault of one node, by rising time.
    fn add(&mut self, events: &[Event]) {
        let step = |open: usize, event: &Event| match event.kind {
            Kind::Start | Kind::Down => Some(open + 1),
            Kind::End => open.checked_sub(1),
            Kind::Up => None,
        };
        // Unless every start has an end, a second start may be a reminder of the first.
        let is_balanced = events.iter().try_fold(0, step) == Some(0);
        let mut open: VecDeque<&Event> = VecDeque::new();
        let mut has_ended = false;
        for event in events {
            if event.kind.begins() {
                if has_ended && !is_balanced {
                    self.drop_repeats(open.drain(..));
                }
                has_ended = false;
                open.push_back(event);
                continue;
            }
            has_ended = true;
            match open.pop_front() {
                Some(start) => self.outages.push(start.until(event.time)),
                None => self.lone_ends += usize::from(event.kind == Kind::End),
            }
            if event.kind == Kind::Up {
                open.clear();
            }
        }
        if !has_ended && let Some(start) = open.pop_front() {
            self.outages.push(start.until(f64::INFINITY));
        }
        self.drop_repeats(open.into_iter());
    }

    fn drop_repeats<'a>(&mut self, starts: impl Iterator<Item = &'a Event>) {
        self.repeated_starts += starts.filter(|event| event.kind == Kind::Start).count();
    }
}

impl Event {
    fn until(&self, end_s: f64) -> Outage {
        Outage {
            cause: self.cause,
            is_planned: self.is_planned,
            ..Outage::failure(self.node, self.time, end_s)
        }
    }
}
