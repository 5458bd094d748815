//! Weighted accumulation of service and tally measures over the trajectories of a
//! replication, for splitting and for incidents. See `docs/contributing/algorithms.md`.

use crate::automaton::{Nanos, State};
use crate::engine::causes::CauseTimes;
use crate::engine::readings::ServiceReading;
use crate::engine::record::{LOST_LEVELS, nodes_lost};
use crate::model::Model;
use crate::model::measure::{Condition, Reading, Service};

/// Weighted sums for one service over the trajectories of a replication. Each has the same
/// expectation as in plain simulation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ServiceTotals {
    /// Downtime in seconds.
    pub down_s: f64,
    /// Read-only part of the downtime, in seconds.
    pub read_only_s: f64,
    /// Planned part of the downtime, in seconds.
    pub planned_s: f64,
    /// Failed fraction of requests integrated over time, in seconds.
    pub failed_s: f64,
    /// Outages that began in the measured period.
    pub outages: f64,
    /// Outages that were entirely planned.
    pub planned_outages: f64,
    /// Downtime by cause, in seconds.
    pub cause_s: Vec<f64>,
    /// Downtime by root cause and mechanism, if traced.
    pub root_causes: CauseTimes,
    /// Downtime in seconds, by the number of nodes down when the outage began.
    pub lost_s: [f64; LOST_LEVELS],
    /// Weighted indicator of any outage, including the warm-up.
    pub first_outage: f64,
    /// Seconds from the first outage to the end.
    pub since_first_s: f64,
    /// Weighted indicator of being down at the end.
    pub down_at_end: f64,
}

impl ServiceTotals {
    /// Empty sums for a service.
    pub(super) fn of<const W: usize>(service: &Service<W>) -> ServiceTotals {
        ServiceTotals {
            cause_s: vec![0.0; service.blame.causes().len()],
            ..ServiceTotals::default()
        }
    }

    /// Adds the sums that are additive over incidents: not those of the first outage or of the end.
    #[doc(hidden)]
    pub fn add(&mut self, other: &ServiceTotals, weight: f64) {
        self.down_s += weight * other.down_s;
        self.read_only_s += weight * other.read_only_s;
        self.planned_s += weight * other.planned_s;
        self.failed_s += weight * other.failed_s;
        self.outages += weight * other.outages;
        self.planned_outages += weight * other.planned_outages;
        self.cause_s.resize(other.cause_s.len(), 0.0);
        let causes = self.cause_s.iter_mut().zip(&other.cause_s);
        for (sum, part) in causes.chain(self.lost_s.iter_mut().zip(&other.lost_s)) {
            *sum += weight * part;
        }
        for (key, seconds) in &other.root_causes.0 {
            self.root_causes.add(*key, weight * seconds);
        }
    }
}

/// Totals of one replication.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Totals {
    /// Index of the replication.
    pub replication: u64,
    /// Events of all trajectories.
    pub events: u64,
    /// Trajectories, the first one included.
    pub trajectories: u64,
    /// The services, in the order of the scenario.
    pub services: Vec<ServiceTotals>,
    /// For each tally the seconds at each value of its count.
    pub tallies: Vec<Vec<f64>>,
}

#[derive(Clone, Copy)]
struct Current {
    reading: Reading,
    planned: bool,
    all_planned: bool,
    /// Whether the current outage began in the measured period.
    counted: bool,
    /// Whether there has been any outage, including the warm-up.
    seen: bool,
    since: Nanos,
    cause: usize,
    lost: usize,
}

/// Current service readings and tally values of one trajectory.
#[derive(Clone, Default)]
pub(super) struct Observation {
    services: Vec<Current>,
    tallies: Vec<(usize, Nanos)>,
    /// Services that are not up, one bit each.
    pub down: u64,
}

impl Observation {
    /// Mask of the services whose reading changed, or that are down and may have become planned.
    pub fn differing(&self, all: &[ServiceReading]) -> u64 {
        let mut bits = self.down;
        for (index, evaluated) in all.iter().enumerate() {
            bits |= u64::from(evaluated.reading != self.services[index].reading) << index;
        }
        bits
    }

    pub fn copy_from(&mut self, other: &Observation) {
        self.services.clone_from(&other.services);
        self.tallies.clone_from(&other.tallies);
        self.down = other.down;
    }

    /// Restarts all accumulation intervals at `now`.
    pub fn restart(&mut self, now: Nanos) {
        for current in &mut self.services {
            current.since = now;
        }
        for (_, since) in &mut self.tallies {
            *since = now;
        }
    }
}

/// Accumulates the totals of all trajectories of a replication.
pub(super) struct WeightedTotals {
    from: Nanos,
    end: Nanos,
    pub totals: Totals,
}

impl WeightedTotals {
    pub fn new(from: Nanos, end: Nanos) -> WeightedTotals {
        WeightedTotals {
            from,
            end,
            totals: Totals::default(),
        }
    }

    /// Starts a replication in this state.
    pub fn begin<const W: usize>(
        &mut self,
        model: &Model<W>,
        state: &State<W>,
        replication: u64,
    ) -> Observation {
        self.totals = Totals {
            replication,
            services: model.services().iter().map(ServiceTotals::of).collect(),
            tallies: model
                .tallies()
                .iter()
                .map(|tally| vec![0.0; tally.limit as usize + 1])
                .collect(),
            ..Totals::default()
        };
        let mut observation = Observation {
            services: vec![UP; model.services().len()],
            tallies: model
                .tallies()
                .iter()
                .map(|tally| (tally.of.value(state) as usize, Nanos::ZERO))
                .collect(),
            down: 0,
        };
        for index in 0..model.services().len() {
            self.update_service(&mut observation, model, state, Nanos::ZERO, index, 1.0);
        }
        observation
    }

    /// Starts with all services up, and follows no tallies.
    pub fn begin_up<const W: usize>(&mut self, model: &Model<W>) -> Observation {
        self.totals.services = model.services().iter().map(ServiceTotals::of).collect();
        Observation {
            services: vec![UP; model.services().len()],
            ..Observation::default()
        }
    }

    /// Returns to the state after [`Self::begin_up`], keeping the allocations.
    pub fn clear(&mut self, observation: &mut Observation) {
        observation.services.fill(UP);
        observation.down = 0;
        for totals in &mut self.totals.services {
            let mut cause_s = std::mem::take(&mut totals.cause_s);
            cause_s.fill(0.0);
            *totals = ServiceTotals {
                cause_s,
                ..ServiceTotals::default()
            };
        }
    }

    /// Reads the measures that an event has touched.
    #[inline]
    pub fn update<const W: usize>(
        &mut self,
        observation: &mut Observation,
        model: &Model<W>,
        state: &State<W>,
        now: Nanos,
        touched: u64,
        weight: f64,
    ) {
        let services = observation.services.len();
        let mut left = touched;
        while left != 0 {
            let index = left.trailing_zeros() as usize;
            left &= left - 1;
            match index.checked_sub(services) {
                None => self.update_service(observation, model, state, now, index, weight),
                Some(tally) if tally < observation.tallies.len() => {
                    let level = model.tallies()[tally].of.value(state) as usize;
                    if level != observation.tallies[tally].0 {
                        self.close_tally(observation, tally, now, weight);
                        observation.tallies[tally] = (level, now);
                    }
                }
                // Splitting does not track the load.
                Some(_) => {}
            }
        }
    }

    fn update_service<const W: usize>(
        &mut self,
        observation: &mut Observation,
        model: &Model<W>,
        state: &State<W>,
        now: Nanos,
        index: usize,
        weight: f64,
    ) {
        let service = &model.services()[index];
        let reading = service.read(state);
        let down = reading.is_down();
        let cause = if down { service.blame.cause(state) } else { 0 };
        let planned = down && model.is_planned(state);
        let current = observation.services[index];
        if (reading, cause, planned) == (current.reading, current.cause, current.planned) {
            return;
        }
        self.close_service(observation, index, now, weight);
        let totals = &mut self.totals.services[index];
        let next = &mut observation.services[index];
        (next.reading, next.cause, next.planned) = (reading, cause, planned);
        next.since = now;
        let was_down = current.reading.is_down();
        if down && !was_down {
            observation.down |= 1 << index;
            next.all_planned = planned;
            next.lost = nodes_lost(model, state);
            next.counted = now >= self.from;
            if next.counted {
                totals.outages += weight;
            }
            if !next.seen {
                next.seen = true;
                totals.first_outage += weight;
                totals.since_first_s += weight * self.end.since(now).seconds();
            }
        } else if down {
            next.all_planned &= planned;
        } else if was_down {
            observation.down &= !(1 << index);
            if current.counted && current.all_planned {
                totals.planned_outages += weight;
            }
        }
    }

    fn close_service(&mut self, observation: &Observation, index: usize, now: Nanos, weight: f64) {
        let current = observation.services[index];
        if current.reading.condition == Condition::Up || weight == 0.0 {
            return;
        }
        let seconds = weight * now.since(current.since.max(self.from)).seconds();
        let totals = &mut self.totals.services[index];
        totals.failed_s += (1.0 - current.reading.success) * seconds;
        if !current.reading.is_down() {
            return;
        }
        totals.down_s += seconds;
        totals.cause_s[current.cause] += seconds;
        totals.lost_s[current.lost] += seconds;
        if current.planned {
            totals.planned_s += seconds;
        }
        if current.reading.condition == Condition::ReadOnly {
            totals.read_only_s += seconds;
        }
    }

    fn close_tally(&mut self, observation: &Observation, tally: usize, now: Nanos, weight: f64) {
        let (level, since) = observation.tallies[tally];
        self.totals.tallies[tally][level] += weight * now.since(since.max(self.from)).seconds();
    }

    /// Accounts for the time up to `now`, before the trajectory ends or changes its weight.
    pub fn close(&mut self, observation: &Observation, now: Nanos, weight: f64) {
        for index in 0..observation.services.len() {
            self.close_service(observation, index, now, weight);
        }
        for tally in 0..observation.tallies.len() {
            self.close_tally(observation, tally, now, weight);
        }
    }

    /// Ends a trajectory at the horizon.
    pub fn finish(&mut self, observation: &Observation, weight: f64) {
        self.close(observation, self.end, weight);
        for (totals, current) in self.totals.services.iter_mut().zip(&observation.services) {
            if current.reading.is_down() {
                totals.down_at_end += weight;
                if current.counted && current.all_planned {
                    totals.planned_outages += weight;
                }
            }
        }
    }
}

/// A service before it has been read.
const UP: Current = Current {
    reading: Reading {
        condition: Condition::Up,
        success: 1.0,
    },
    planned: false,
    all_planned: false,
    counted: false,
    seen: false,
    since: Nanos::ZERO,
    cause: 0,
    lost: 0,
};
