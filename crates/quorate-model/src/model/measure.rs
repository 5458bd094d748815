//! What is measured: the state of each service, and tallies.

pub use super::blame::{Blame, EVERY_NODE_DOWN, describe};
use crate::automaton::evaluate::{Count, Share, Term, Test};
use crate::automaton::{Alike, SetId, State};
use serde::Serialize;

/// How a service is doing.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, serde::Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    /// Works for everybody.
    Up,
    /// Works, but some requests fail (the `success` share is below 1).
    Degraded,
    /// Only the `read_only` expression holds.
    ReadOnly,
    /// Does not work.
    Down,
}

impl Condition {
    /// The word used in tables and JSON.
    pub fn word(self) -> &'static str {
        match self {
            Condition::Up => "up",
            Condition::Degraded => "degraded",
            Condition::ReadOnly => "read_only",
            Condition::Down => "down",
        }
    }
}

/// A service of the scenario.
#[derive(Clone, Debug)]
pub struct Service<const W: usize> {
    /// Its name in the scenario.
    pub name: String,
    /// When it counts as available by time.
    pub up: Test<W>,
    /// When it can still be read.
    pub read_only: Option<Test<W>>,
    /// The share of requests that succeed while it is up.
    pub success: Option<Share<W>>,
    /// What can be blamed for an outage, see [`Blame`].
    pub blame: Blame<W>,
}

/// What a service looks like at one instant.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    /// How it is doing.
    pub condition: Condition,
    /// The share of requests that succeed, 0 to 1.
    pub success: f64,
}

impl Reading {
    /// Whether the service is down or read-only.
    #[inline]
    pub fn is_down(&self) -> bool {
        matches!(self.condition, Condition::ReadOnly | Condition::Down)
    }
}

impl<const W: usize> Service<W> {
    /// Evaluates the service.
    pub fn read(&self, state: &State<W>) -> Reading {
        if self.up.holds(state) {
            let success = self
                .success
                .as_ref()
                .map_or(1.0, |share| share.value(state));
            let condition = if success < 1.0 {
                Condition::Degraded
            } else {
                Condition::Up
            };
            return Reading { condition, success };
        }
        let readable = self
            .read_only
            .as_ref()
            .is_some_and(|test| test.holds(state));
        Reading {
            condition: if readable {
                Condition::ReadOnly
            } else {
                Condition::Down
            },
            success: 0.0,
        }
    }

    /// Visits the terms of its conditions and of its share.
    #[doc(hidden)]
    pub fn each_term(&self, visit: &mut dyn FnMut(Term<'_, W>)) {
        self.up.each_term(visit);
        if let Some(test) = &self.read_only {
            test.each_term(visit);
        }
        if let Some(share) = &self.success {
            share.each_term(visit);
        }
    }

    /// Breaks the symmetry of the nodes that the service names.
    pub fn tell_apart(&self, alike: &mut Alike<W>) {
        self.each_term(&mut |term| term.tell_apart(alike));
        // Cause attribution depends on the parts of `up`, and on whether any member is up.
        alike.tell_apart(self.blame.members);
    }

    /// Adds the signals that its reading depends on.
    pub fn signals(&self, signals: &mut Vec<SetId>) {
        self.each_term(&mut |term| term.signals(signals));
    }
}

/// The time that a count spends at each of its values.
#[derive(Clone, Debug)]
pub struct Tally<const W: usize> {
    /// Its name in the scenario.
    pub name: String,
    /// What is counted.
    pub of: Count<W>,
    /// The largest value it can have.
    pub limit: u64,
}

/// A protocol that keeps copies of data, whose losses are counted.
#[derive(Clone, Debug)]
pub struct Replicated {
    /// Its name in the scenario.
    pub name: String,
    /// The index of its automaton.
    pub automaton: usize,
    /// Its bit among the measures of a step, which several may share.
    pub bit: u64,
}
