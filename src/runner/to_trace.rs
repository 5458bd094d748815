//! Which replications of a simulation are traced for root causes.
//!
//! Tracing makes a replication a third more expensive, so a long run uses stratified sampling. Its
//! first replications stand for all ordinary ones. A later one with more downtime than they
//! suggest is simulated again with tracing, so that rare long outages keep their own causes.

use crate::automaton::Nanos;
use crate::engine::record::ReplicationRecord;
use crate::estimate::Moments;

/// The sample has at least this many replications and events.
const SAMPLE: (u64, u64) = (64, 2_000_000);
/// In it the standard error of each service's downtime is at most this part of the mean.
const PRECISION: f64 = 0.2;
/// A replication is unusual beyond this many times the largest downtime in the sample.
const UNUSUAL: f64 = 1.5;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum ToTrace {
    None,
    All,
    /// Those in which a service is down for longer than its limit, in seconds.
    Above(Vec<f64>),
}

impl ToTrace {
    pub fn includes(&self, record: &ReplicationRecord) -> bool {
        match self {
            ToTrace::None => false,
            ToTrace::All => true,
            ToTrace::Above(limits) => (record.services.iter().zip(limits))
                .any(|(service, limit)| Nanos(service.down_ns).seconds() > *limit),
        }
    }

    /// The first replication after `from` for which the choice may be another one.
    pub fn holds_until(&self, from: u64) -> u64 {
        match self {
            ToTrace::All => (from + 1).next_power_of_two().max(SAMPLE.0),
            ToTrace::None | ToTrace::Above(_) => u64::MAX,
        }
    }

    /// Ends the sample if it is large enough, and says so. That is decided at fixed numbers of
    /// replications, so that it does not depend on the threads.
    pub fn review<'a>(
        &mut self,
        replications: u64,
        events: u64,
        downtimes: impl Iterator<Item = &'a Moments> + Clone,
    ) -> bool {
        let is_precise = |down: &Moments| down.standard_error() <= PRECISION * down.mean();
        let ends = *self == ToTrace::All
            && replications.is_power_of_two()
            && replications >= SAMPLE.0
            && events >= SAMPLE.1
            && downtimes.clone().all(is_precise);
        if ends {
            *self = ToTrace::Above(downtimes.map(|down| UNUSUAL * down.max()).collect());
        }
        ends
    }
}
