//! The outages after a sample of crashes, their figures, and whether they meet a limit.
//!
//! A crash ends in an *automatic* failover, or is *manual*: it needs an operator or a repair. A limit
//! is a number of seconds, optionally with the share of all crashes that must stay within it.

use super::target::TargetStatus;
use quorate_core::scenario::question::FailoverLimit;
use quorate_core::sort::sort_numbers;
use quorate_engine::estimate::{
    Estimate, Moments, proportion, rare_total, sample_quantile, supports,
};
use serde::{Deserialize, Serialize};

/// A bare limit, one without a share, applies to this share of the automatic failovers.
const BARE_SHARE: f64 = 0.99;
/// A bare limit is also missed if more than this share of the crashes is manual, because it says
/// nothing about those.
pub const MAX_MANUAL_SHARE: f64 = 0.1;
/// A sample doubles until its verdict is certain, and each look can err. At this confidence, all looks
/// together call a missed limit met in under 1% of the cases.
const VERDICT_CONFIDENCE: f64 = 0.998;

/// What all crashes of the active node come to, whether or not they end in a failover. If inputs are uncertain,
/// each figure is taken over their plausible values. Times are in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailoverFigures {
    /// The simulated crashes.
    pub crashes: u64,
    /// The median time until the cluster has failed over, so that only clients and proxies still have to notice.
    pub cluster_s: Option<Estimate>,
    /// The median outage that clients see in an automatic failover.
    pub clients_s: Option<Estimate>,
    /// The 99th percentile of that outage, if enough failovers were simulated.
    pub clients_p99_s: Option<Estimate>,
    /// The share of the crashes that need an operator or a repair; 1 if the design does not fail over.
    pub manual_share: Estimate,
    /// The mean outage after those. None if there was none, or some never end.
    pub manual_s: Option<Estimate>,
    /// The 99th percentile of the outage after any crash. None if it is unknown or endless.
    pub all_p99_s: Option<Estimate>,
}

/// Why failovers miss a limit.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailoverObstacle {
    /// This share of the crashes needs an operator or a repair, which is too much.
    Manual { share: f64 },
    /// The limit would have to be `outage_s`.
    Slow {
        outage_s: f64,
        /// The cluster's own time, if that is within the limit, so that the clients are the cause.
        cluster_s: Option<f64>,
    },
}

/// Seconds of outage, in the order of the crashes.
#[derive(Clone, Debug, Default)]
pub struct CrashOutages {
    /// After those that end in a failover.
    pub(crate) automatic_s: Vec<f64>,
    /// The cluster's own time in some of those. Empty if clients never took longer.
    pub(crate) cluster_s: Vec<f64>,
    /// After the others; infinite if it never ends.
    pub(crate) manual_s: Vec<f64>,
    /// For those that waited for the repair of the node: the outage if the repair had taken its mean time.
    pub(crate) with_mean_repair_s: Vec<f64>,
    /// Whether the design has no failover, so that the share of manual ones is exact.
    pub(crate) is_always_manual: bool,
}

fn ascending(times_s: &[f64]) -> Vec<f64> {
    let mut sorted = times_s.to_vec();
    sort_numbers(&mut sorted);
    sorted
}

/// The quantile with this `rank`, from 0 to 1. None if it is infinite, or if the sample is too small to
/// bound it. A median is given for any sample.
fn quantile(times_s: &[f64], rank: f64, confidence: f64) -> Option<Estimate> {
    let is_known = rank == 0.5 || supports(times_s.len() as u64, rank);
    let quantile = sample_quantile(&ascending(times_s), rank, confidence);
    (is_known && quantile.estimate.is_finite()).then_some(quantile)
}

impl CrashOutages {
    pub(crate) fn crashes(&self) -> u64 {
        (self.automatic_s.len() + self.manual_s.len()) as u64
    }

    /// The outages after all crashes, ascending.
    pub fn all_s(&self) -> Vec<f64> {
        ascending(&[&self.automatic_s[..], &self.manual_s].concat())
    }

    /// None without any crash.
    pub fn figures(&self, confidence: f64) -> Option<FailoverFigures> {
        let clients_s = quantile(&self.automatic_s, 0.5, confidence);
        let cluster_s = quantile(&self.cluster_s, 0.5, confidence);
        let is_shorter = |own: &Estimate| clients_s.is_some_and(|all| own.estimate < all.estimate);
        (self.crashes() > 0).then(|| FailoverFigures {
            crashes: self.crashes(),
            // Its sample is smaller, so chance could put it above the outage of which it is a part.
            cluster_s: cluster_s.filter(is_shorter).or(clients_s),
            clients_s,
            clients_p99_s: quantile(&self.automatic_s, 0.99, confidence),
            manual_share: self.manual_share(confidence),
            manual_s: self.mean_manual_s(confidence),
            all_p99_s: quantile(&self.all_s(), 0.99, confidence),
        })
    }

    fn manual_share(&self, confidence: f64) -> Estimate {
        if self.is_always_manual {
            return Estimate::exact(1.0, confidence);
        }
        proportion(self.manual_s.len() as u64, self.crashes(), confidence)
    }

    /// Repair times have a long tail, for which a gamma interval allows. If every outage includes a whole
    /// repair, the known mean of that replaces its draws (a control variate).
    fn mean_manual_s(&self, confidence: f64) -> Option<Estimate> {
        let times_s = if self.with_mean_repair_s.len() == self.manual_s.len() {
            &self.with_mean_repair_s
        } else {
            &self.manual_s
        };
        let is_known = !times_s.is_empty() && times_s.iter().all(|time_s| time_s.is_finite());
        // `rare_total` gives the mean with a gamma interval. It needs an assumed size only to bound a
        // sample that is all zeros, and these are the lengths of real outages.
        let assumed_largest_s = 0.0;
        let times_s = Moments::from_iter(times_s.iter().copied());
        is_known.then(|| rare_total(&times_s, assumed_largest_s, confidence))
    }

    /// The share of all crashes whose outage lasts at most this long.
    pub fn share_within(&self, seconds: f64, confidence: f64) -> Estimate {
        share_beyond(&self.all_s(), seconds, confidence).complement()
    }

    /// Whether the outages meet the limit. A bare limit has two conditions, and `max` takes the worse
    /// verdict.
    pub fn status(&self, limit: FailoverLimit) -> TargetStatus {
        // `TargetStatus::of` takes a bad share and a target for the good share, like an unavailability and an SLO.
        let status = |times_s: &[f64], required: f64| {
            TargetStatus::of(
                &share_beyond(times_s, limit.seconds, VERDICT_CONFIDENCE),
                required,
            )
        };
        match limit.share {
            _ if self.crashes() == 0 => TargetStatus::Undecided,
            Some(share) => status(&self.all_s(), share),
            None => TargetStatus::at_most(&self.manual_share(VERDICT_CONFIDENCE), MAX_MANUAL_SHARE)
                .max(status(&self.automatic_s, BARE_SHARE)),
        }
    }

    /// None unless the limit is missed.
    pub fn obstacle(&self, limit: FailoverLimit) -> Option<FailoverObstacle> {
        if self.status(limit) != TargetStatus::Missed {
            return None;
        }
        let at = |times_s: &[f64], rank: f64| {
            let quantile = || sample_quantile(&ascending(times_s), rank, VERDICT_CONFIDENCE);
            (!times_s.is_empty()).then(|| quantile().estimate)
        };
        let manual = self.manual_share(VERDICT_CONFIDENCE).estimate;
        // The share of the automatic failovers that has to be within the limit.
        let rank = match limit.share {
            Some(share) if manual <= 1.0 - share => share / (1.0 - manual),
            None if manual <= MAX_MANUAL_SHARE => BARE_SHARE,
            _ => return Some(FailoverObstacle::Manual { share: manual }),
        };
        Some(FailoverObstacle::Slow {
            outage_s: at(&self.automatic_s, rank.min(1.0))?,
            cluster_s: at(&self.cluster_s, rank.min(1.0)).filter(|own_s| *own_s <= limit.seconds),
        })
    }
}

fn share_beyond(times_s: &[f64], limit_s: f64, confidence: f64) -> Estimate {
    let beyond = times_s.iter().filter(|time_s| **time_s > limit_s);
    proportion(beyond.count() as u64, times_s.len() as u64, confidence)
}

#[cfg(test)]
mod tests {
    use super::*;
    use TargetStatus::{Met, Missed, Undecided};

    /// Failovers take 10 s, and an operator two hours.
    fn outages(automatic: usize, manual: usize) -> CrashOutages {
        CrashOutages {
            automatic_s: vec![10.0; automatic],
            manual_s: vec![7200.0; manual],
            ..CrashOutages::default()
        }
    }

    #[test]
    fn a_limit_counts_the_failovers_that_fail() {
        for (automatic, manual, seconds, share, status) in [
            (1000, 30, 30.0, None, Met),
            (1000, 30, 5.0, None, Missed),
            (20, 0, 30.0, None, Undecided),
            (800, 200, 30.0, None, Missed),
            (0, 400, 30.0, None, Missed),
            (900, 100, 30.0, None, Undecided),
            (800, 200, 30.0, Some(0.7), Met),
            (800, 200, 30.0, Some(0.95), Missed),
            (800, 200, 10_000.0, Some(0.95), Met),
            (0, 0, 30.0, Some(0.95), Undecided),
        ] {
            let limit = FailoverLimit { seconds, share };
            let found = outages(automatic, manual).status(limit);
            assert_eq!(found, status, "{automatic} and {manual} against {limit:?}");
        }
    }

    #[test]
    fn a_missed_limit_has_an_obstacle() {
        let limit = |seconds, share| FailoverLimit { seconds, share };
        let slow = |cluster_s| FailoverObstacle::Slow {
            outage_s: 10.0,
            cluster_s,
        };
        let manual = FailoverObstacle::Manual { share: 0.2 };
        let with_clients = CrashOutages {
            cluster_s: vec![3.0; 100],
            ..outages(1000, 30)
        };
        for (outages, limit, obstacle) in [
            (&outages(1000, 30), limit(30.0, None), None),
            (&outages(1000, 30), limit(5.0, None), Some(slow(None))),
            (&outages(800, 200), limit(5.0, Some(0.7)), Some(slow(None))),
            (&outages(800, 200), limit(30.0, None), Some(manual)),
            (&outages(800, 200), limit(30.0, Some(0.95)), Some(manual)),
            (&with_clients, limit(5.0, None), Some(slow(Some(3.0)))),
            (&with_clients, limit(2.0, None), Some(slow(None))),
        ] {
            assert_eq!(outages.obstacle(limit), obstacle, "{limit:?}");
        }
    }

    #[test]
    fn the_percentile_of_all_crashes_includes_the_operator() {
        let figures = outages(800, 200).figures(0.95).unwrap();
        let estimates = [figures.clients_p99_s, figures.all_p99_s, figures.manual_s];
        assert_eq!(
            estimates.map(|time| time.unwrap().estimate),
            [10.0, 7200.0, 7200.0]
        );
    }
}
