//! The percentiles of the response time over all served requests of all simulation runs.
//!
//! A request is served in one of two ways:
//!
//! - In a *steady state* of the queues. A *profile* is one state of the cluster, with a steady state for
//!   each level of the daily demand. The *route* of a steady state gives its distribution of response
//!   times. A share of its requests may be *unbounded*: they meet an overloaded queue, and count as
//!   infinitely slow.
//! - After waiting out an outage or a backlog. The *waits* hold the response times of these requests.
//!
//! The overall distribution is the mixture of all these.
//!
//! The runs are dealt into batches. The share of requests that are slower than a time has a
//! confidence interval from the batch means, and that of a percentile is where the ends of this
//! interval cross its level (Woodruff 1952).

use super::months::Months;
use quorate_core::sort::Sort;
use quorate_engine::engine::load::latency::{Percentiles, Route};
use quorate_engine::engine::load::served::{Profile, Served, Waits};
use quorate_engine::engine::memo::Fingerprint;
use quorate_engine::estimate::response::{Response, exceeded_by};
use quorate_engine::estimate::{Estimate, Moments, mean};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// Runs are dealt into this many batches, whose spread gives the confidence intervals. Student's 95%
/// quantile is then within 9% of the normal one; more batches would enlarge every profile's sums.
const BATCHES: usize = 16;
/// Bounds the memory. Requests in further profiles, which are the rarest, only widen the intervals.
const MAX_PROFILES: usize = 2048;
/// Steady states with similar means count as one while they hold at most this share of requests, which
/// is far too little to move the 99th percentile.
const MINOR: f64 = 2e-5;
/// That share is raised until about so many distributions remain, because each is costly to evaluate.
const MAX_DISTRIBUTIONS: f64 = 500.0;

/// A number of requests in each batch.
type Batches = [f64; BATCHES];

/// Percentiles of the response time of served requests, in seconds. One that is unbounded is
/// infinite, and `null` in JSON.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct LatencyQuantiles {
    /// The median.
    pub p50: f64,
    /// The 95th percentile.
    pub p95: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// Their sampling error.
    pub intervals: LatencyIntervals,
}

impl LatencyQuantiles {
    /// The three percentiles, each with its interval.
    #[doc(hidden)]
    pub fn with_intervals(&self) -> [(f64, [f64; 2]); 3] {
        let ends = &self.intervals;
        [
            (self.p50, ends.p50),
            (self.p95, ends.p95),
            (self.p99, ends.p99),
        ]
    }
}

/// Confidence intervals `[low, high]` of [`LatencyQuantiles`], in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct LatencyIntervals {
    /// The interval of the median.
    pub p50: [f64; 2],
    /// The interval of the 95th percentile.
    pub p95: [f64; 2],
    /// The interval of the 99th percentile.
    pub p99: [f64; 2],
}

/// A latency objective, and the requests that miss it because they fail or are slow.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LatencyObjectiveOutcome {
    /// The time within which a request should be answered, in seconds.
    pub under_s: f64,
    /// The required share of requests that are answered in time.
    pub share: f64,
    /// The share of all requests that fail or are slower.
    pub missed_share: Estimate,
    /// If inputs are uncertain, its mean over them; `missed_share` is then that at their central
    /// values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expected_missed_share: Option<Estimate>,
    /// The misses of each simulated month, as seconds of full outage.
    #[serde(skip)]
    pub months: Months,
}

impl LatencyObjectiveOutcome {
    /// The share by which the objective is judged.
    #[doc(hidden)]
    pub fn judged_share(&self) -> Estimate {
        self.expected_missed_share.unwrap_or(self.missed_share)
    }
}

/// The served requests of a demand in all runs so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServedSum {
    runs: usize,
    /// Each steady-state profile, with its requests at each level of demand.
    steady: BTreeMap<Fingerprint, (Arc<Profile>, Vec<Batches>)>,
    /// The requests that waited out an outage or a backlog.
    waits: [Waits; BATCHES],
    /// Requests whose profile was dropped at [`MAX_PROFILES`].
    unknown: f64,
}

impl ServedSum {
    /// Adds the requests of one run to the next batch in turn.
    pub fn add(&mut self, served: &Served) {
        let batch = self.runs % BATCHES;
        self.runs += 1;
        self.waits[batch].add(&served.waits, 1.0);
        for (profile, requests) in &served.steady {
            if self.steady.len() == MAX_PROFILES && !self.steady.contains_key(&profile.id) {
                self.unknown += requests.iter().sum::<f64>();
                continue;
            }
            let new = || (Arc::clone(profile), vec![[0.0; BATCHES]; requests.len()]);
            let (_, sums) = self.steady.entry(profile.id).or_insert_with(new);
            for (sum, count) in sums.iter_mut().zip(requests) {
                sum[batch] += count;
            }
        }
    }

    /// The distribution of the requests so far. `unobserved` is the number of requests in one
    /// disruption that all runs may have missed; the upper bounds allow for them to be slow.
    pub fn distribution(&self, unobserved: f64, confidence: f64) -> LatencyDistribution {
        LatencyDistribution(Arc::new(Deferred {
            served: self.clone(),
            unobserved,
            confidence,
            quantiles: OnceLock::new(),
        }))
    }

    /// Each steady state that has served requests.
    fn states(&self) -> impl Iterator<Item = (&Route, &Batches)> {
        let profiles = self.steady.values();
        let levels = profiles.flat_map(|(profile, sums)| profile.levels.iter().zip(sums));
        let states = levels.map(|(level, sums)| (&level.route, sums));
        states.filter(|(_, sums)| total(sums) > 0.0)
    }
}

/// The response times of a run. Most analyses never ask for their percentiles, which are
/// therefore computed at the first use. Serialises as [`LatencyQuantiles`].
#[derive(Clone, Debug)]
pub struct LatencyDistribution(Arc<Deferred>);

#[derive(Debug)]
struct Deferred {
    served: ServedSum,
    unobserved: f64,
    confidence: f64,
    quantiles: OnceLock<Option<LatencyQuantiles>>,
}

impl LatencyDistribution {
    pub(crate) fn quantiles(&self) -> Option<&LatencyQuantiles> {
        self.0.quantiles.get_or_init(|| self.0.evaluate()).as_ref()
    }
}

impl Serialize for LatencyDistribution {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.quantiles().serialize(serializer)
    }
}

/// Reads only the percentiles. Their intervals are dropped, because the reports of a saved result do not show them.
impl<'de> Deserialize<'de> for LatencyDistribution {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let quantiles = |Percentiles { p50, p95, p99, .. }| LatencyQuantiles {
            p50,
            p95,
            p99,
            intervals: LatencyIntervals {
                p50: [p50; 2],
                p95: [p95; 2],
                p99: [p99; 2],
            },
        };
        // The percentiles are filled in at once, so these empty sums are never evaluated.
        let saved = ServedSum::default().distribution(0.0, f64::NAN);
        let parsed = Option::deserialize(from)?.map(quantiles);
        saved.0.quantiles.get_or_init(|| parsed);
        Ok(saved)
    }
}

fn total(batches: &Batches) -> f64 {
    batches.iter().sum()
}

fn add(sums: &mut Batches, more: &Batches, share: f64) {
    for (sum, count) in sums.iter_mut().zip(more) {
        *sum += share * count;
    }
}

/// Steady states with similar means. The one with the most requests stands for them all.
struct StateCluster<'a> {
    largest_route: &'a Route,
    largest_size: f64,
    requests: Batches,
}

/// The response time distributions of the steady states, each with its number of requests that are not
/// unbounded. To save work, small states with neighbouring means are merged into clusters. `requests`
/// is the number of all served requests.
fn distributions(served: &ServedSum, requests: f64) -> Vec<(Response, Batches)> {
    let mut states: Vec<(&Route, &Batches)> = served.states().collect();
    let mean_s = |route: &Route| route.service_s + route.delay_s;
    states.order_by(|a, b| mean_s(a.0).total_cmp(&mean_s(b.0)));
    let mut minor = MINOR * requests;
    // Estimates the number of clusters: a large state is one, and small ones fill a part of one.
    let count = |minor: f64| -> f64 {
        let parts = states.iter().map(|(_, sums)| total(sums) / minor);
        parts.map(|part| part.min(1.0)).sum()
    };
    while count(minor) > MAX_DISTRIBUTIONS {
        minor *= 2.0;
    }
    let mut clusters: Vec<StateCluster<'_>> = Vec::new();
    for (route, sums) in states {
        let size = total(sums) * (1.0 - route.unbounded);
        let is_full = |cluster: &StateCluster<'_>| total(&cluster.requests) + size > minor;
        if clusters.last().is_none_or(is_full) {
            clusters.push(StateCluster {
                largest_route: route,
                largest_size: size,
                requests: [0.0; BATCHES],
            });
        }
        if let Some(cluster) = clusters.last_mut() {
            add(&mut cluster.requests, sums, 1.0 - route.unbounded);
            if size > cluster.largest_size {
                (cluster.largest_route, cluster.largest_size) = (route, size);
            }
        }
    }
    let evaluate = |cluster: StateCluster<'_>| (cluster.largest_route.response(), cluster.requests);
    clusters.into_iter().map(evaluate).collect()
}

impl Deferred {
    /// Finds each percentile, and the ends of its interval, as the time at which the share of slower
    /// requests falls to its level. `None` if no request was served, or if response times are unknown.
    fn evaluate(&self) -> Option<LatencyQuantiles> {
        let served = &self.served;
        let mut all: Batches = served.waits.each_ref().map(|waits| waits.requests);
        let waited = total(&all);
        let (mut unbounded, mut longest_service_s) = ([0.0; BATCHES], 0f64);
        for (route, sums) in served.states() {
            add(&mut all, sums, 1.0);
            add(&mut unbounded, sums, route.unbounded);
            longest_service_s = longest_service_s.max(route.service_s);
        }
        let requests = total(&all);
        // Without any service time, the scenario does not say how long a request takes in a steady
        // state. Percentiles then exist only if every request waited instead.
        if requests <= 0.0 || (longest_service_s == 0.0 && waited < requests) {
            return None;
        }
        let parts = distributions(served, requests);
        // The requests in each batch that take longer than `seconds`.
        let slower = |seconds: f64| -> Batches {
            let mut slow = served.waits.each_ref().map(|waits| waits.above(seconds));
            add(&mut slow, &unbounded, 1.0);
            for (response, sums) in &parts {
                add(&mut slow, sums, response.above(seconds));
            }
            slow
        };
        let batches = served.runs.min(BATCHES);
        // The share of slow requests is a ratio of two sums, so its error comes from the residuals of
        // the batches (the delta method).
        let half_width = |slow: &Batches| {
            let (share, mut residuals) = (total(slow) / requests, Moments::new());
            for (slow, all) in slow.iter().zip(&all).take(batches) {
                residuals.push((slow - share * all) * batches as f64 / requests);
            }
            mean(&residuals, self.confidence).half_width()
        };
        let unobserved = (self.unobserved + served.unknown) / requests;
        // A level is the share of requests beyond the percentile. `exceeded_by` searches for the time
        // at which a falling function reaches it, and takes a time of about that size to start from.
        let [p50, p95, p99] = [0.5, 0.05, 0.01].map(|level: f64| {
            let at = exceeded_by(level, longest_service_s, |time| {
                total(&slower(time)) / requests
            });
            // An end of the interval: the share is moved by its half width, down (-1) or up (1), and by
            // `more`.
            let end = |side: f64, more: f64| {
                let near_s = if at.is_finite() {
                    at
                } else {
                    longest_service_s
                };
                exceeded_by(level, near_s, |time| {
                    let slow = slower(time);
                    total(&slow) / requests + side * half_width(&slow) + more
                })
            };
            // Requests of dropped profiles may be fast or slow. Those of an unobserved disruption are
            // slow.
            let low = end(-1.0, -served.unknown / requests);
            (at, [low.min(at), end(1.0, unobserved).max(at)])
        });
        Some(LatencyQuantiles {
            p50: p50.0,
            p95: p95.0,
            p99: p99.0,
            intervals: LatencyIntervals {
                p50: p50.1,
                p95: p95.1,
                p99: p99.1,
            },
        })
    }
}
