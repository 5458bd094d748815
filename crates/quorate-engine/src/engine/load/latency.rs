//! The distribution of the response time of a demand in a steady state. See docs/contributing/load-model.md#latency.

use super::steady::{Steady, SteadyDemand, in_any_call};
use super::tier::{Group, SteadyTier};
use crate::automaton::survival::zero_of;
use crate::estimate::response::{Pool, Response, Retried, exceeded_by};
use crate::scenario::traffic::Retry;
use serde::Serialize;
use std::hash::{Hash, Hasher};

/// A smaller share of retried requests is left out.
const NEGLIGIBLE: f64 = 1e-10;

/// Percentiles of the response time of served requests, in seconds. One that is unbounded is
/// infinite, and `null` in JSON.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, serde::Deserialize)]
#[serde(from = "SavedPercentiles")]
#[non_exhaustive]
pub struct Percentiles {
    /// The median.
    pub p50: f64,
    /// The 95th percentile.
    pub p95: f64,
    /// The 99th percentile.
    pub p99: f64,
}

#[derive(serde::Deserialize)]
struct SavedPercentiles {
    p50: Option<f64>,
    p95: Option<f64>,
    p99: Option<f64>,
}

impl From<SavedPercentiles> for Percentiles {
    fn from(SavedPercentiles { p50, p95, p99 }: SavedPercentiles) -> Percentiles {
        let [p50, p95, p99] = [p50, p95, p99].map(|time| time.unwrap_or(f64::INFINITY));
        Percentiles { p50, p95, p99 }
    }
}

impl Percentiles {
    /// The element-wise maximum.
    #[doc(hidden)]
    pub fn max(self, other: Percentiles) -> Percentiles {
        Percentiles {
            p50: self.p50.max(other.p50),
            p95: self.p95.max(other.p95),
            p99: self.p99.max(other.p99),
        }
    }
}

/// All that the response time of a demand depends on. It is cheap to make, unlike a [`Latency`].
#[derive(Clone, Debug)]
pub struct Route {
    pools: Vec<Pool>,
    retried: Vec<Retried>,
    /// The timeout, where it also covers the wait before a redispatch.
    deadline_s: Option<f64>,
    /// The share of all requests that fail.
    pub failed: f64,
    /// The share of the others that meet a queue which grows without bound.
    pub unbounded: f64,
    /// The mean service time of a request in all tiers, in seconds.
    pub service_s: f64,
    /// The mean time that it spends otherwise, in seconds.
    pub delay_s: f64,
}

impl Route {
    pub fn of(steady: &Steady<'_>, demand: usize) -> Route {
        let demand = &steady.demands[demand];
        let (mut bounded, mut service_s) = (1.0, 0.0);
        let pool = |tier: &SteadyTier<'_>| {
            let calls = tier.stage.serving.calls;
            let served = |group: &Group<'_>| group.share * (1.0 - group.waiting.lost).max(0.0);
            let is_bounded = |group: &&Group<'_>| group.waiting.mean_s.is_finite();
            let groups = || tier.groups.iter().filter(is_bounded);
            let all: f64 = tier.groups.iter().map(served).sum();
            bounded *= if groups().count() < tier.groups.len() {
                1.0 - in_any_call(1.0 - groups().map(served).sum::<f64>() / all, calls)
            } else {
                // Only the nodes that repeat its work can be overloaded.
                f64::from(!tier.flow.is_endless)
            };
            let times = tier
                .groups
                .iter()
                .map(|group| group.share * group.queue.service_s);
            service_s += calls * times.sum::<f64>();
            let queues: Vec<_> = groups().map(|group| (served(group), group.queue)).collect();
            Pool::new(calls, demand.stream.timeout_s, &queues)
        };
        let pools = demand.tiers.iter().map(pool).collect();
        let retried = retried(demand);
        let deadline_s = demand
            .stream
            .timeout_s
            .filter(|_| retried.is_empty() && !demand.redispatches.is_empty());
        let retried = demand
            .redispatches
            .iter()
            .copied()
            .fold(retried, with_redispatch);
        let spent_s =
            |class: &Retried| 0.5 * class.share * (class.between_s[0] + class.between_s[1]);
        Route {
            pools,
            deadline_s,
            failed: (1.0 - demand.success * (1.0 - demand.flow.lost)).clamp(0.0, 1.0),
            unbounded: 1.0 - bounded,
            service_s,
            delay_s: demand.flow.wait_s + retried.iter().map(spent_s).sum::<f64>(),
            retried,
        }
    }

    /// The response time of the requests that are neither failed nor unbounded.
    pub fn response(&self) -> Response {
        Response::new(&self.pools, &self.retried).within(self.deadline_s)
    }

    pub fn latency(&self) -> Latency {
        Latency {
            response: self.response(),
            failed: self.failed,
            unbounded: if self.failed < 1.0 {
                self.unbounded
            } else {
                1.0
            },
        }
    }
}

impl Hash for Route {
    /// Equal for equal routes of one demand.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.pools.hash(state);
        let numbers = [self.failed, self.unbounded, self.delay_s];
        numbers.map(f64::to_bits).hash(state);
    }
}

/// The response time of a demand: waiting, service and retries, in all tiers.
#[derive(Clone, Debug)]
pub struct Latency {
    response: Response,
    failed: f64,
    unbounded: f64,
}

impl Latency {
    pub fn of(steady: &Steady<'_>, demand: usize) -> Latency {
        Route::of(steady, demand).latency()
    }

    /// The share of the served requests that take longer than `seconds`.
    pub fn share_slower_than(&self, seconds: f64) -> f64 {
        self.unbounded + (1.0 - self.unbounded) * self.response.above(seconds)
    }

    /// The share of all requests that fail or take longer than `seconds`.
    pub fn share_missing(&self, seconds: f64) -> f64 {
        self.failed + (1.0 - self.failed) * self.share_slower_than(seconds)
    }

    /// The time within which this share of the served requests is answered, in seconds; infinite
    /// if it is unbounded or none is served.
    pub fn percentile(&self, share: f64) -> f64 {
        if self.unbounded >= 1.0 - share {
            return f64::INFINITY;
        }
        let slower = |seconds| self.share_slower_than(seconds);
        exceeded_by(1.0 - share, self.response.usual_s, slower)
    }

    pub fn percentiles(&self) -> Percentiles {
        let [p50, p95, p99] = [0.5, 0.95, 0.99].map(|share| self.percentile(share));
        Percentiles { p50, p95, p99 }
    }
}

/// The share of the failed attempts that took the whole timeout. The others were refused at once.
fn timed_out(demand: &SteadyDemand<'_>) -> f64 {
    let Some(timeout_s) = demand.stream.timeout_s else {
        return 0.0;
    };
    let in_time = |tier: &SteadyTier<'_>| {
        let late = |group: &Group<'_>| {
            if group.server.full_s(tier.stage) > timeout_s {
                group.waiting.lost
            } else {
                (group.waiting.lost - group.queue.waiting(0.0).lost).max(0.0)
            }
        };
        let late: f64 = tier
            .groups
            .iter()
            .map(|group| group.share * late(group))
            .sum();
        1.0 - in_any_call(late, tier.stage.serving.calls)
    };
    let admitted = (demand.admissible / demand.attempts).min(1.0);
    let late = 1.0 - demand.tiers.iter().map(in_time).product::<f64>();
    (admitted * late / demand.attempt_failure).min(1.0)
}

/// Delays a share of all requests by a fixed time.
fn with_redispatch(mut retried: Vec<Retried>, (share, wait_s): (f64, f64)) -> Vec<Retried> {
    let at_once = Retried {
        share: 1.0 - retried.iter().map(|class| class.share).sum::<f64>(),
        between_s: [0.0; 2],
    };
    let delayed = Vec::from_iter(retried.iter().chain([&at_once]).map(|class| Retried {
        share: class.share * share,
        between_s: class.between_s.map(|spent_s| spent_s + wait_s),
    }));
    retried
        .iter_mut()
        .for_each(|class| class.share *= 1.0 - share);
    [retried, delayed].concat()
}

/// The served requests by the number of their failed attempts and timeouts.
fn retried(demand: &SteadyDemand<'_>) -> Vec<Retried> {
    let retry = &demand.stream.clients.retry;
    if demand.attempts - 1.0 < NEGLIGIBLE {
        return Vec::new();
    }
    // A budget makes clients retry only some of their failures.
    let unlimited = Retry {
        budget: f64::INFINITY,
        ..*retry
    };
    let missing = |again| demand.attempts - unlimited.amplification(again);
    let again = if missing(demand.attempt_failure) < 0.0 {
        zero_of(missing, 0.0, demand.attempt_failure, 1e-9)
    } else {
        demand.attempt_failure
    };
    let (late, timeout_s) = (timed_out(demand), demand.stream.timeout_s.unwrap_or(0.0));
    let (mut mean_s, mut squares) = (0.0, 0.0);
    let mut by_timeouts = vec![1.0 / demand.attempts];
    let mut all = Vec::new();
    for [shortest_s, longest_s] in retry.intervals(0.0) {
        mean_s += 0.5 * (shortest_s + longest_s);
        squares += (longest_s - shortest_s) * (longest_s - shortest_s);
        by_timeouts.push(0.0);
        let mut fewer = 0.0;
        for (count, share) in by_timeouts.iter_mut().enumerate() {
            (fewer, *share) = (*share, again * (*share * (1.0 - late) + fewer * late));
            // The sum of the jitters is taken as uniform, with its mean and variance.
            let spent_s = |side: f64| count as f64 * timeout_s + mean_s + side * squares.sqrt();
            all.push(Retried {
                share: *share,
                between_s: [-0.5, 0.5].map(spent_s),
            });
        }
    }
    all.retain(|class| class.share >= NEGLIGIBLE);
    all
}
