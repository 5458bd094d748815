//! Daily load profile of one cluster state: piecewise-constant hourly rates, integrated with prefix
//! sums.
//!
//! Hours are numbered from the start of a replication, which is midnight. See `docs/contributing/algorithms.md`.

use super::flow::Flow;
use super::served::Profile;
use super::steady::{Network, Steady, SteadyDemand};
use crate::automaton::{Nanos, NodeSet};
use crate::model::measure::{Condition, Reading};
use crate::world::load::{Load, Resource};
use crate::world::workload::{Members, Regime};
use std::sync::Arc;

/// Length of an hour.
pub const HOUR: Nanos = super::served::HOUR;

/// Columns of a demand: requests, failed, delayed, seconds waited; all per second.
pub const DEMAND_COLUMNS: usize = 4;
/// Columns of a node: utilisation of processors and memory.
pub const NODE_COLUMNS: usize = 2;

/// Hourly queue results of one demand.
#[derive(Clone, Debug)]
pub struct DemandChart {
    /// Condition and success fraction of its service.
    pub reading: Reading,
    /// Queue results for each hour of the day.
    pub flows: Vec<Flow>,
}

impl DemandChart {
    /// Whether the service accepts requests.
    pub fn is_open(&self) -> bool {
        matches!(self.reading.condition, Condition::Up | Condition::Degraded)
    }

    /// Requests per second that can be served; the same in every hour.
    pub(super) fn capacity_per_s(&self) -> f64 {
        if self.is_open() {
            self.flows[0].capacity_per_s
        } else {
            0.0
        }
    }
}

/// Daily profile of one cluster state.
#[derive(Clone, Debug)]
pub struct Chart {
    /// The demands.
    pub demands: Vec<DemandChart>,
    /// Whether no backlog builds up at any hour, so that totals are rates times time.
    pub is_steady: bool,
    /// What determines the response time of each demand.
    pub(super) profiles: Vec<Arc<Profile>>,
    /// For each hour, the mask of demands that are not fully up or are overloaded.
    disrupted: Vec<u64>,
    columns: usize,
    /// Number of rows: 24, or 1 for a constant load.
    hours: u64,
    /// Rates per second, one row per hour.
    rates: Vec<f64>,
    /// Prefix sums of `rates` over the hours, with one more row than there are hours.
    before: Vec<f64>,
}

impl Chart {
    /// Computes the profile of a state in which the node sets `places` serve the demands.
    pub fn new<const W: usize>(
        load: &Load<W>,
        places: &[NodeSet<W>],
        readings: &[Reading],
    ) -> Chart {
        let regime = load.workload().at_rest();
        Chart::in_regime(load, &Load::members(places), readings, &regime)
    }

    /// Like [`Chart::new`], with the state of queues, caches and autoscaling.
    pub(super) fn in_regime<const W: usize>(
        load: &Load<W>,
        members: &Members,
        readings: &[Reading],
        regime: &Regime,
    ) -> Chart {
        let network = Network::new(load.workload(), members, readings, regime);
        let (factors, levels) = load.settings.distinct_factors();
        let solved: Vec<Steady<'_>> = factors
            .iter()
            .map(|factor| network.solve(*factor))
            .collect();
        let day: Vec<&Steady<'_>> = levels.iter().map(|level| &solved[*level]).collect();
        let demand = |(index, reading): (usize, &Reading)| DemandChart {
            reading: Reading {
                success: day[0].demands[index].success,
                ..*reading
            },
            flows: day.iter().map(|hour| hour.demands[index].flow).collect(),
        };
        let demands: Vec<DemandChart> = readings.iter().enumerate().map(demand).collect();
        let streams = &load.workload().streams;
        let is_steady = demands.iter().zip(streams).all(|(chart, stream)| {
            let waits_for_service = !chart.is_open() && stream.patience_s().is_some();
            let grows = chart.is_open() && chart.flows.iter().any(|f| f.growth_per_s > 0.0);
            !waits_for_service && !grows
        });
        let disrupted = |hour: usize| {
            let is_disrupted = |demand: &DemandChart| {
                demand.reading.condition != Condition::Up || demand.flows[hour].is_overloaded()
            };
            let all = demands.iter().enumerate();
            all.map(|(index, demand)| u64::from(is_disrupted(demand)) << index)
                .sum()
        };
        let profile = |(index, demand): (usize, &DemandChart)| {
            Arc::new(Profile::new(&solved, &levels, index, demand.is_open()))
        };
        let mut chart = Chart {
            profiles: demands.iter().enumerate().map(profile).collect(),
            disrupted: (0..day.len()).map(disrupted).collect(),
            columns: columns(load),
            hours: day.len() as u64,
            demands,
            is_steady,
            rates: Vec::new(),
            before: Vec::new(),
        };
        for (hour, Steady { burden, factor, .. }) in day.iter().enumerate() {
            for demand in &chart.demands {
                chart.rates.extend(steady_rates(demand, hour));
            }
            let is_shed = |demand: &SteadyDemand<'_>| demand.admissible < demand.attempts;
            let (mut above, mut overload) = (false, day[hour].demands.iter().any(is_shed));
            for node in load.bearers() {
                for resource in [Resource::Cpu, Resource::Memory] {
                    let utilisation = burden.utilisation(node.index(), resource, *factor);
                    // The tolerance keeps a value exactly at the limit from exceeding it by
                    // rounding.
                    above |= utilisation > load.settings.limit * (1.0 + 1e-12);
                    overload |= utilisation > 1.0 + 1e-12;
                    chart.rates.push(utilisation);
                }
            }
            chart.rates.extend([f64::from(above), f64::from(overload)]);
        }
        chart.before = vec![0.0; chart.columns];
        for position in 0..chart.rates.len() {
            chart
                .before
                .push(chart.before[position] + chart.rates[position]);
        }
        chart
    }

    /// The row of an hour.
    #[inline]
    pub fn row(&self, hour: u64) -> &[f64] {
        let at = self.hour_of_day(hour) * self.columns;
        &self.rates[at..at + self.columns]
    }

    /// Row index of an hour of the replication.
    #[inline]
    pub fn hour_of_day(&self, hour: u64) -> usize {
        if hour < self.hours {
            hour as usize
        } else {
            (hour % self.hours) as usize
        }
    }

    /// Whether a demand is not fully up, or is overloaded, in an hour.
    #[inline]
    pub(super) fn is_disrupted(&self, demand: usize, hour: u64) -> bool {
        self.disrupted[self.hour_of_day(hour)] >> demand & 1 == 1
    }

    /// The first time after `from` at which a daily overload begins or ends, `to` at the latest.
    #[inline]
    pub(super) fn next_change(&self, from: Nanos, to: Nanos) -> Nanos {
        if self.hours == 1 {
            return to;
        }
        let hour = from.0 / HOUR.0;
        let (earlier, later) = self.disrupted.split_at(self.hour_of_day(hour));
        let turn = later.iter().chain(earlier).position(|set| *set != later[0]);
        turn.map_or(to, |hours| Nanos((hour + hours as u64) * HOUR.0).min(to))
    }

    /// Adds the integral of each column from `from` to `to` to `sums`.
    pub fn integrate(&self, from: Nanos, to: Nanos, sums: &mut [f64]) {
        let (first, last) = (from.0 / HOUR.0, to.0 / HOUR.0);
        if self.hours == 1 {
            return add(sums, &self.rates, (to - from).seconds());
        }
        if first == last {
            add(sums, self.row(first), (to - from).seconds());
            return;
        }
        add(
            sums,
            self.row(first),
            Nanos((first + 1) * HOUR.0 - from.0).seconds(),
        );
        add(sums, self.row(last), Nanos(to.0 - last * HOUR.0).seconds());
        let whole = last - first - 1;
        let before = |hour: u64| {
            let at = hour as usize * self.columns;
            &self.before[at..at + self.columns]
        };
        let hour_s = HOUR.seconds();
        add(
            sums,
            before(self.hours),
            (whole / self.hours) as f64 * hour_s,
        );
        let begin = (first + 1) % self.hours;
        let end = begin + whole % self.hours;
        add(sums, before(begin), -hour_s);
        if end <= self.hours {
            add(sums, before(end), hour_s);
        } else {
            add(sums, before(self.hours), hour_s);
            add(sums, before(end - self.hours), hour_s);
        }
    }

    /// Whether the time from `from` to `to` touches every row.
    #[inline]
    pub(super) fn is_covered(&self, from: Nanos, to: Nanos) -> bool {
        to.0 / HOUR.0 - from.0 / HOUR.0 + 1 >= self.hours
    }

    /// Raises `peaks` to the largest value that each column has between `from` and `to`.
    pub fn raise(&self, from: Nanos, to: Nanos, peaks: &mut [f64]) {
        let (first, last) = (from.0 / HOUR.0, to.0 / HOUR.0);
        for hour in first..(last + 1).min(first + self.hours) {
            for (peak, value) in peaks.iter_mut().zip(self.row(hour)) {
                *peak = peak.max(*value);
            }
        }
    }
}

/// Number of columns in the profiles of a load.
pub fn columns<const W: usize>(load: &Load<W>) -> usize {
    load.demands.len() * DEMAND_COLUMNS + load.bearers().len() * NODE_COLUMNS + 2
}

/// Rates per second of a demand without a backlog.
fn steady_rates(demand: &DemandChart, hour: usize) -> [f64; DEMAND_COLUMNS] {
    let flow = &demand.flows[hour];
    let arrivals = flow.arrivals_per_s;
    if !demand.is_open() {
        return [arrivals, arrivals, 0.0, 0.0];
    }
    let taken = arrivals * demand.reading.success;
    let served = taken * (1.0 - flow.lost);
    [
        arrivals,
        arrivals - served,
        taken * flow.late,
        served * flow.wait_s,
    ]
}

#[inline]
fn add(sums: &mut [f64], row: &[f64], seconds: f64) {
    let sums = &mut sums[..row.len()];
    for column in 0..row.len() {
        sums[column] += row[column] * seconds;
    }
}
