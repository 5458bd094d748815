//! Working hours, outside which repairs pause.
//!
//! A replication begins on a Monday at 00:00. The time of the week is kept by one
//! timer for each calendar, which runs from one change to the next; scenarios without
//! working hours have none.

use crate::automaton::{
    Automaton, Command, Counter, Delay, Nanos, NodeSet, Registry, SetId, Step, Timer, TimerClass,
};
use crate::scenario::hours::{Hours, WEEK_S};

/// The automaton of all calendars. It maintains the set of nodes that are within working hours.
pub struct Calendars<const W: usize> {
    all: NodeSet<W>,
    attended: SetId,
    calendars: Vec<Calendar<W>>,
}

struct Calendar<const W: usize> {
    nodes: NodeSet<W>,
    /// The seconds of the week at which working hours begin (true) or end (false).
    changes: Vec<(u64, bool)>,
    /// An index into `changes`.
    next_change: Counter,
    timer: Timer,
}

impl<const W: usize> Calendars<W> {
    /// The calendars of a scenario, each with its nodes.
    pub fn new(
        registry: &mut Registry<W>,
        attended: SetId,
        calendars: &[(Hours, Vec<usize>)],
    ) -> Self {
        let calendars = calendars
            .iter()
            .enumerate()
            .map(|(index, (hours, nodes))| Calendar {
                nodes: NodeSet::of_indices(nodes),
                changes: hours.changes(),
                next_change: registry.counter(),
                timer: registry.timer("calendar", &format!("change.{index}"), TimerClass::Chance),
            })
            .collect();
        Calendars {
            all: registry.all_nodes(),
            attended,
            calendars,
        }
    }

    /// Waits from one change of the week to the next.
    fn wait(&self, calendar: &Calendar<W>, now_s: u64, step: &mut Step<'_, W>) {
        let (next_s, _) = calendar.changes[step.count(calendar.next_change) as usize];
        let wait_s = (next_s + WEEK_S - now_s - 1) % WEEK_S + 1;
        step.arm(
            calendar.timer,
            Delay::Fixed(Nanos::from_seconds(wait_s as f64)),
        );
    }
}

impl<const W: usize> Automaton<W> for Calendars<W> {
    fn name(&self) -> &str {
        "calendar"
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn writes(&self) -> Vec<SetId> {
        vec![self.attended]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        let mut attended = self.all;
        for calendar in self
            .calendars
            .iter()
            .filter(|entry| !entry.changes.is_empty())
        {
            // What holds on Monday at 00:00 is what the last change has left, unless
            // one falls on that very instant.
            let first = calendar.changes[0];
            let last = calendar.changes[calendar.changes.len() - 1];
            let (open, index) = match first {
                (0, open) => (open, 1 % calendar.changes.len()),
                _ => (last.1, 0),
            };
            if !open {
                attended -= calendar.nodes;
            }
            step.set_count(calendar.next_change, index as u64);
            self.wait(calendar, 0, step);
        }
        step.put(self.attended, attended);
    }

    fn react(&self, _step: &mut Step<'_, W>) {}

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for calendar in self.calendars.iter().filter(|entry| entry.timer == timer) {
            let index = step.count(calendar.next_change) as usize;
            let (now_s, open) = calendar.changes[index];
            let attended = step.get(self.attended);
            let attended = if open {
                attended | calendar.nodes
            } else {
                attended - calendar.nodes
            };
            step.put(self.attended, attended);
            let next = (index + 1) % calendar.changes.len();
            step.set_count(calendar.next_change, next as u64);
            self.wait(calendar, now_s, step);
        }
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
