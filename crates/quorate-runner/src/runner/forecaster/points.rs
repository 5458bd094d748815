//! The results of a design at drawn inputs, and the measures that are read from them.

use crate::automaton::fnv::fnv1a;
use crate::engine::causes::{Mechanism, Source};
use crate::engine::incidents::{IncidentTotals, Stratum};
use crate::sort::sort_numbers;
use std::collections::BTreeMap;

/// A hash of the name of a cause, which other designs share, and one of its mechanisms. Each of
/// these is close to a power law in a few inputs, which their sum is not.
pub(in crate::runner) type Cause = (u64, Option<Mechanism>);

/// What no named cause accounts for: a whole solution, or the requests that load fails.
pub(in crate::runner) const OTHER: Cause = (0, None);
/// At least this many ratios are steady if their quartiles lie within this factor.
const STEADY: (usize, f64) = (8, 1.5);
/// Engines are mixed if each has this share of the cases.
const MIXED: f64 = 0.01;
/// Differences below this fraction are rounding errors.
const ROUNDING: f64 = 1e-6;

pub(in crate::runner) struct Point {
    /// Identifies its Sobol point and its random numbers.
    pub number: usize,
    pub scores: Vec<f64>,
    /// The likelihood ratio of its inputs.
    pub weight: f64,
    pub(super) services: Vec<ServiceShares>,
}

/// One service at one point, as shares of the time.
#[derive(Clone, Default)]
pub(super) struct ServiceShares {
    down: BTreeMap<Cause, f64>,
    /// Failed requests, if they came evenly and load failed none.
    failed: BTreeMap<Cause, f64>,
    pub requests: Requests,
    /// Whether they come from plain simulation, whose causes have other names.
    is_plain: bool,
}

/// Shares of the requests in a plain simulation with load; zero without a demand.
#[derive(Clone, Copy, Default)]
pub(super) struct Requests {
    /// What [`ServiceShares::failed`] was in that simulation.
    pub without_load: f64,
    pub failed: f64,
    /// Those that miss the latency objective, including those that fail.
    pub missed: f64,
}

impl ServiceShares {
    pub fn solved(down: f64, failed: f64) -> ServiceShares {
        ServiceShares {
            down: BTreeMap::from([(OTHER, down)]),
            failed: BTreeMap::from([(OTHER, failed)]),
            ..ServiceShares::default()
        }
    }

    pub fn sampled(
        totals: &IncidentTotals,
        service: usize,
        sources: &[Source],
        horizon_s: f64,
    ) -> ServiceShares {
        let mut shares = ServiceShares::default();
        for stratum in &totals.strata {
            shares.is_plain = stratum.stratum == Stratum::UNDIVIDED;
            let (sums, name) = (&stratum.services[service], fnv1a(stratum.name.bytes()));
            let traced_s: f64 = sums.root_causes.0.iter().map(|(_, seconds)| seconds).sum();
            let failing = (sums.failed_s / sums.down_s).min(1.0);
            let mut add = |cause: Cause, seconds: f64| {
                *shares.down.entry(cause).or_default() += seconds / horizon_s;
                *shares.failed.entry(cause).or_default() += failing * seconds / horizon_s;
            };
            for ((root, mechanism), seconds) in &sums.root_causes.0 {
                let name = match shares.is_plain {
                    true => {
                        let Source { kind, subject, .. } = &sources[root.source as usize];
                        fnv1a(
                            subject
                                .bytes()
                                .chain([*kind as u8, u8::from(root.overlaps)]),
                        )
                    }
                    false => name,
                };
                add((name, Some(*mechanism)), *seconds);
            }
            if let Some(untraced_s) = excess(sums.down_s, traced_s) {
                add((name, None), untraced_s);
            }
            if let Some(while_up_s) = excess(sums.failed_s, sums.down_s) {
                *shares.failed.entry((name, None)).or_default() += while_up_s / horizon_s;
            }
        }
        shares
    }
}

fn excess(whole: f64, part: f64) -> Option<f64> {
    Some(whole - part).filter(|excess| *excess > ROUNDING * whole)
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Measure {
    Downtime,
    FailedRequests,
    MissedLatency,
}

/// One measure of one service at each of some points.
pub(in crate::runner) struct Series {
    pub causes: BTreeMap<Cause, Vec<f64>>,
    /// The values that are averaged. A control variate can make one negative.
    pub unbiased: Vec<f64>,
    /// The standard deviations of the inputs on the log scale; zero for those without effect.
    pub sigmas: Vec<f64>,
    pub(super) control: Control,
}

/// Plain simulation alone follows load, but sees few outages. So its failures without load are a
/// control variate, for which incidents give the better estimate.
#[derive(Clone, Copy, Default)]
pub(super) struct Control {
    /// The bad requests for each failure without load: the most that count as such, and the mean.
    most: f64,
    slope: f64,
}

/// The bad requests of a plain simulation, and its failures without load.
fn simulated(point: &Point, (service, measure): (usize, Measure)) -> (f64, f64) {
    let requests = point.services[service].requests;
    match measure {
        Measure::Downtime => (0.0, 0.0),
        Measure::FailedRequests => (requests.failed, requests.without_load),
        Measure::MissedLatency => (requests.missed, requests.without_load),
    }
}

impl Control {
    fn of(points: &[Point], subject: (usize, Measure)) -> Control {
        let pairs = points
            .iter()
            .map(|point| (simulated(point, subject), point.weight));
        let pairs = pairs.filter(|((_, control), _)| *control > 0.0);
        let mut ratios = Vec::from_iter(pairs.clone().map(|((bad, control), _)| bad / control));
        sort_numbers(&mut ratios);
        // Outages that come with the peak fail a steady multiple of the requests. Overload has no such ratio.
        let quartile = |rank: usize| ratios[rank * ratios.len() / 4];
        let is_steady = ratios.len() >= STEADY.0 && quartile(3) < STEADY.1 * quartile(1);
        let most = if is_steady { quartile(2).max(1.0) } else { 1.0 };
        let (mut explained, mut controls) = (0.0, 0.0);
        for ((bad, control), weight) in pairs {
            explained += weight * bad.min(most * control);
            controls += weight * control;
        }
        Control {
            most,
            slope: if controls > 0.0 {
                explained / controls
            } else {
                1.0
            },
        }
    }
}

impl Series {
    pub(super) fn of(points: &[Point], subject: (usize, Measure), sigmas: Vec<f64>) -> Series {
        Series {
            sigmas,
            ..Series::with_control(points, subject, Control::of(points, subject))
        }
    }

    pub(super) fn with_control(
        points: &[Point],
        (service, measure): (usize, Measure),
        control: Control,
    ) -> Series {
        let mut series = Series {
            causes: BTreeMap::new(),
            unbiased: Vec::new(),
            sigmas: Vec::new(),
            control,
        };
        let Control { most, slope } = control;
        // With two engines, each cause would seem to vanish where the other one takes over.
        let is_mixed = [false, true].into_iter().all(|is_plain| {
            let same = points
                .iter()
                .filter(|point| point.services[service].is_plain == is_plain);
            same.map(|point| point.weight).sum::<f64>() > MIXED * points.len() as f64
        });
        for (index, point) in points.iter().enumerate() {
            let shares = match measure {
                Measure::Downtime => &point.services[service].down,
                _ => &point.services[service].failed,
            };
            let (bad, control) = simulated(point, (service, measure));
            series
                .unbiased
                .push(bad + slope * (shares.values().sum::<f64>() - control));
            let scaled = shares
                .iter()
                .map(|(cause, share)| (if is_mixed { OTHER } else { *cause }, slope * share));
            for (cause, share) in
                scaled.chain(excess(bad, most * control).map(|share| (OTHER, share)))
            {
                series
                    .causes
                    .entry(cause)
                    .or_insert_with(|| vec![0.0; points.len()])[index] += share;
            }
        }
        series
    }

    /// The sum over the causes at a point.
    pub fn total(&self, point: usize) -> f64 {
        self.causes
            .values()
            .fold(0.0, |sum, values| sum + values[point])
    }
}
