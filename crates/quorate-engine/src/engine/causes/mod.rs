//! Cause attribution: splits downtime by root cause and by mechanism.
//!
//! The *root cause* of an outage is the last external event before it began: a crash, the failure
//! of a shared component, a shock or a maintenance step (`Sources`). Its *mechanisms* are the
//! timers on its [critical path](super::critical_path). Simulation and splitting trace both event
//! by event (`Tracer`); `solve` computes them from its chain (`solve::causes`).
//!
//! See `docs/reading-a-result.md#causes` and `docs/contributing/algorithms.md`.

mod sources;
mod tracer;

pub(crate) use sources::Origin;
pub use sources::{Kind, Manner};
pub use sources::{Root, Source, Sources};
pub(crate) use tracer::Tracer;

use crate::automaton::Timer;

/// Mechanism of downtime: the timer that a service waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mechanism {
    /// A timer, which represents its row (see [`Sources::row`]).
    Timer(Timer),
    /// The outage was still open at the end of the run.
    Unknown,
}

/// Downtime of one service in seconds, sorted by root cause and mechanism.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CauseTimes(pub Vec<((Root, Mechanism), f64)>);

impl CauseTimes {
    #[doc(hidden)]
    pub fn add(&mut self, key: (Root, Mechanism), seconds: f64) {
        match self.0.binary_search_by_key(&key, |(key, _)| *key) {
            Ok(index) => self.0[index].1 += seconds,
            Err(index) => self.0.insert(index, (key, seconds)),
        }
    }

    #[doc(hidden)]
    pub fn add_all(&mut self, other: &CauseTimes) {
        for (key, seconds) in &other.0 {
            self.add(*key, *seconds);
        }
    }
}
