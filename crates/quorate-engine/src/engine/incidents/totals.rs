//! The weighted results of one replication, stratum by stratum.

use super::starts::Initiator;
use crate::automaton::{Nanos, StreamId};
use crate::engine::causes::Sources;
use crate::engine::observation::ServiceTotals;
use crate::engine::replication_lag::LagTracker;
use crate::model::Model;

/// A class of incidents that is sampled by itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stratum {
    pub initiator: Initiator,
    pub course: Course,
}

/// The first way in which an incident deviates.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Course {
    Usual,
    /// The automaton with this name takes an unlikely branch.
    Branch(String),
    SecondFault,
}

impl Stratum {
    /// See [`StratumTotals::name`].
    pub(super) fn name<const W: usize>(&self, sources: &Sources<W>) -> String {
        let source = &sources.list()[self.initiator.source as usize];
        let (kind, subject) = (source.kind, &source.subject);
        let (is_scheduled, course) = (self.initiator.is_scheduled, &self.course);
        format!("{kind:?} {subject} {is_scheduled} {course:?}")
    }
}

impl Course {
    /// The unlikely branch of a choice from this stream.
    pub(super) fn branch<const W: usize>(model: &Model<W>, stream: StreamId) -> Course {
        let info = match stream.place() {
            Ok(index) => &model.blueprint().timer_streams()[index],
            Err(index) => &model.blueprint().extra_streams()[index],
        };
        Course::Branch(info.component.clone())
    }
}

/// Acknowledged writes that one replicated system has lost.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Losses {
    pub events: f64,
    pub seconds: f64,
}

impl Losses {
    pub(super) fn until<const W: usize>(ledger: &LagTracker<'_, W>, now: Nanos) -> Losses {
        let running = ledger.running_loss();
        Losses {
            events: running.count as f64,
            seconds: running.lost.seconds() + running.rate * now.since(running.since).seconds(),
        }
    }

    /// Negative if earlier losses were withdrawn.
    pub(super) fn since(self, earlier: Losses) -> Losses {
        Losses {
            events: self.events - earlier.events,
            seconds: self.seconds - earlier.seconds,
        }
    }

    pub fn add(&mut self, other: Losses, weight: f64) {
        self.events += weight * other.events;
        self.seconds += weight * other.seconds;
    }
}

/// The sum of squares and the largest of some weighted incidents.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Spread {
    pub squares: f64,
    pub largest: f64,
}

impl Spread {
    pub(super) fn add(&mut self, value: f64) {
        self.squares += value * value;
        self.largest = self.largest.max(value);
    }
}

/// The weighted sums over the incidents of one stratum.
#[derive(Clone, Debug, PartialEq)]
pub struct StratumTotals {
    pub stratum: Stratum,
    /// Identifies the stratum in other designs too.
    pub name: String,
    /// The expected number of incidents. That of a usual course includes its deviations.
    pub incidents: f64,
    /// Incidents that were simulated, and their cost in events.
    pub samples: u32,
    pub work: u64,
    pub services: Vec<ServiceTotals>,
    /// For each replicated system.
    pub losses: Vec<Losses>,
    /// For each service, the spread of the seconds of failed requests, which include downtime.
    pub failed: Vec<Spread>,
    /// For each service, the most outages that one weighted incident has added.
    pub outages: Vec<f64>,
    /// The spread of the seconds of lost writes and of their number, over all systems.
    pub lost_seconds: Spread,
    pub lost_events: Spread,
    /// The spread that the incidents would have if each had a long outage.
    pub(super) unseen: Spread,
}

/// One replication. Its sums over the strata have the expectation of plain simulation.
#[derive(Clone, Debug, PartialEq)]
pub struct IncidentTotals {
    pub strata: Vec<StratumTotals>,
    /// Events of the plain simulation, and of the incidents too.
    pub plain_events: u64,
    pub events: u64,
    /// The longest incident that was still open at the end of the horizon.
    pub longest_open: Nanos,
}

impl IncidentTotals {
    /// The sum of one measure of a service over all strata.
    pub fn sum(&self, service: usize, measure: impl Fn(&ServiceTotals) -> f64) -> f64 {
        let strata = self.strata.iter();
        strata.map(|one| measure(&one.services[service])).sum()
    }
}
