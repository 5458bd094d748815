//! Root causes of downtime, and the mechanisms that make it last.
//!
//! The *root cause* of an outage is the last external event before it began: a crash, the failure
//! of a shared component, a shock, an act of maintenance ([`Sources`]). Its *mechanisms* are the
//! timers on its [critical path](super::critical_path). Simulation and splitting follow both event
//! by event ([`Tracer`]); `solve` computes them from its chain (`solve::causes`).

mod sources;
mod tracer;

pub(crate) use sources::{Kind, Manner, Origin, Root, Source, Sources};
pub(crate) use tracer::Tracer;

use crate::automaton::Timer;

/// What a service waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Mechanism {
    /// A timer, which stands for its row (see [`Sources::row`]).
    Timer(Timer),
    /// Not known: the outage was not over at the end of the run.
    Unknown,
}

/// Seconds of downtime of one service by root cause and mechanism, in ascending order of these.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CauseTimes(pub(crate) Vec<((Root, Mechanism), f64)>);

impl CauseTimes {
    pub(crate) fn add(&mut self, key: (Root, Mechanism), seconds: f64) {
        match self.0.binary_search_by_key(&key, |(key, _)| *key) {
            Ok(place) => self.0[place].1 += seconds,
            Err(place) => self.0.insert(place, (key, seconds)),
        }
    }

    pub(crate) fn add_all(&mut self, other: &CauseTimes) {
        for (key, seconds) in &other.0 {
            self.add(*key, *seconds);
        }
    }
}
