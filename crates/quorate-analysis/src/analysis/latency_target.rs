//! A latency objective as a target: the share of requests that may be slow or fail, judged together
//! with an availability target. See docs/reference/commands.md#plan.

use quorate_core::scenario::Scenario;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::ServiceOutcome;
use serde::{Deserialize, Serialize};

/// A latency objective, such as "99% under 300 ms".
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LatencyTarget {
    /// The share of all requests that have to succeed in time.
    pub share: f64,
    /// The limit on their response time, in seconds.
    pub under_s: f64,
}

/// The latency objective among the targets of a search.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LatencyGoal {
    /// The objective.
    #[serde(flatten)]
    pub objective: LatencyTarget,
    /// No availability target was given: the one in the result is what the objective implies.
    pub is_only_target: bool,
}

impl LatencyGoal {
    #[doc(hidden)]
    pub fn new(objective: LatencyTarget, is_only_target: bool) -> Self {
        LatencyGoal {
            objective,
            is_only_target,
        }
    }
}

impl LatencyTarget {
    #[doc(hidden)]
    pub fn of(scenario: &Scenario, service: &str) -> Option<LatencyTarget> {
        let (_, demand) = scenario.behaviours().find(|(name, _)| *name == service)?;
        demand.clients.latency.map(|objective| LatencyTarget {
            share: objective.share,
            under_s: objective.under_s,
        })
    }

    /// The share of requests that may be slow or fail.
    pub(crate) fn allowed(&self) -> f64 {
        1.0 - self.share
    }
}

/// The requests of a run that miss a latency objective.
#[derive(Clone, Copy, Debug)]
pub struct Missed {
    pub target: LatencyTarget,
    pub share: Estimate,
}

impl Missed {
    pub fn of(service: &ServiceOutcome) -> Option<Missed> {
        let objective = service.load.as_ref()?.latency_objective.as_ref()?;
        Some(Missed {
            target: LatencyTarget {
                share: objective.share,
                under_s: objective.under_s,
            },
            share: objective.judged_share(),
        })
    }

    /// The unavailability that would use as much of the error budget `allowed`.
    fn equivalent(&self, allowed: f64) -> Estimate {
        self.share.scaled(allowed / self.target.allowed())
    }

    /// Whether it uses at least as much of its error budget as `down` does of `allowed`.
    pub fn binds(&self, down: &Estimate, allowed: f64) -> bool {
        self.equivalent(allowed).estimate >= down.estimate
    }
}

/// One unavailability for both targets: it is within `allowed` if and only if both are met.
pub(crate) fn joint(down: Estimate, allowed: f64, missed: Option<Missed>) -> Estimate {
    missed.map_or(down, |missed| larger(down, missed.equivalent(allowed)))
}

/// The maximum of two intervals, end by end, at the confidence level of the first.
pub(crate) fn larger(a: Estimate, b: Estimate) -> Estimate {
    Estimate {
        estimate: a.estimate.max(b.estimate),
        low: a.low.max(b.low),
        high: a.high.max(b.high),
        ..a
    }
}

/// The 99th percentile of the latency of the requests that a run served, in seconds.
pub(crate) fn p99_s(service: &ServiceOutcome) -> Option<f64> {
    Some(service.load.as_ref()?.latency_s()?.p99)
}
