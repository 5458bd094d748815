//! Accumulates the time that a tally spends at each of its values, over independent replications.
//!
//! A *tally* is a count that the scenario asks for, such as the number of nodes that are down or of
//! jobs in a queue. Each replication covers the same period, the *horizon*.

use crate::execution::RunConfig;
use crate::record::{TallyLevel, TallyMean};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::TallySpec;
use quorate_engine::estimate::{Moments, rare_total};
use std::collections::BTreeMap;

/// The running sums of one tally.
pub(crate) struct TallySum {
    pub name: String,
    /// The arrival rate of the counted items, if the scenario gives one.
    flow_per_s: Option<f64>,
    /// Indexed by the value of the tally.
    levels: Vec<TimeAtValue>,
    /// The time average of the tally in each replication.
    mean: Moments,
}

/// The share of each replication's time in which a tally has one value, and in which it has any other.
#[derive(Clone, Default)]
struct TimeAtValue {
    here: Moments,
    elsewhere: Moments,
}

impl TallySum {
    /// An empty sum of a tally whose largest value is `limit`.
    pub fn new(limit: u64, spec: &TallySpec) -> TallySum {
        TallySum {
            name: spec.name.clone(),
            flow_per_s: spec.flow_per_s,
            levels: vec![Default::default(); limit as usize + 1],
            mean: Moments::new(),
        }
    }

    /// Adds the seconds at each value in a replication of importance splitting. They are weighted sums
    /// over its clones, so they add up to the horizon only on average.
    pub fn add(&mut self, seconds: &[f64], horizon_s: f64) {
        let total: f64 = seconds.iter().sum();
        let mut mean = 0.0;
        for (value, (TimeAtValue { here, elsewhere }, seconds)) in
            self.levels.iter_mut().zip(seconds).enumerate()
        {
            here.push(seconds / horizon_s);
            elsewhere.push((total - seconds).max(0.0) / horizon_s);
            mean += value as f64 * seconds / horizon_s;
        }
        self.mean.push(mean);
    }

    /// Adds the nanoseconds at each value in a plain replication. They add up to the horizon exactly.
    pub fn add_exact(&mut self, times_ns: &[u64], horizon: Nanos) {
        let mut sum = 0.0;
        for (value, (TimeAtValue { here, elsewhere }, time)) in
            self.levels.iter_mut().zip(times_ns).enumerate()
        {
            here.push(*time as f64 / horizon.0 as f64);
            elsewhere.push((horizon - Nanos(*time)).0 as f64 / horizon.0 as f64);
            sum += value as f64 * *time as f64;
        }
        self.mean.push(sum / horizon.0 as f64);
    }

    /// The share of time at each value, with a gamma interval for rare events. If no replication has
    /// reached a value, its upper bound assumes that a stay there would last `assumed_s`.
    pub fn shares(&self, config: &RunConfig, assumed_s: f64) -> Vec<TallyLevel> {
        let assumed = (assumed_s / config.horizon.seconds()).min(1.0);
        let rare = |sum: &Moments| rare_total(sum, assumed, config.confidence).clamped(0.0, 1.0);
        // The interval of the usual value comes from its complement: a value that was never left
        // in the sample may still be left.
        let shares = (0..)
            .zip(&self.levels)
            .map(|(value, TimeAtValue { here, elsewhere })| {
                let share = if here.sum() <= elsewhere.sum() {
                    rare(here)
                } else {
                    rare(elsewhere).complement()
                };
                TallyLevel { value, share }
            });
        shares.collect()
    }

    /// The mean of the tally over time, and the mean time for which one item is counted.
    fn time_average(&self, config: &RunConfig) -> TallyMean {
        let largest = self.levels.len() as f64 - 1.0;
        // If the tally was always zero, the upper bound allows for a replication at its largest value.
        let mean = rare_total(&self.mean, largest, config.confidence).clamped(0.0, largest);
        // Little's law: mean sojourn time = mean number of items / arrival rate.
        let mean_time_s = self.flow_per_s.map(|flow| mean.scaled(1.0 / flow));
        TallyMean { mean, mean_time_s }
    }
}

/// The distribution of each tally, by its name. See [`TallySum::shares`].
pub(super) fn levels(
    all: &[TallySum],
    config: &RunConfig,
    assumed_s: f64,
) -> BTreeMap<String, Vec<TallyLevel>> {
    let named = |tally: &TallySum| (tally.name.clone(), tally.shares(config, assumed_s));
    all.iter().map(named).collect()
}

/// The time average of each tally, by its name.
pub(super) fn means(all: &[TallySum], config: &RunConfig) -> BTreeMap<String, TallyMean> {
    let named = |tally: &TallySum| (tally.name.clone(), tally.time_average(config));
    all.iter().map(named).collect()
}
