//! Accumulates the replications of importance splitting into estimates.
//!
//! Splitting clones a run that comes close to an outage. The total of a replication is the weighted sum
//! over its clones, and has the expectation of a plain run over the horizon, the period that is
//! measured.
//!
//! See docs/contributing/algorithms.md#importance-splitting.

use crate::estimators::cause_names::{CauseSum, Names};
use crate::execution::RunConfig;
use crate::record::method::MeanMethod;
use crate::record::{CauseShare, NodesDown, PlannedOutcome, ServiceOutcome};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::ServiceSpec;
use quorate_core::sort::Sort;
use quorate_engine::engine::rare::{ServiceTotals, Totals};
use quorate_engine::engine::record::LOST_LEVELS;
use quorate_engine::estimate::{Estimate, Moments, mean, rare_total};

/// The running sums of one service. Each [`Moments`] gets one total per replication.
#[derive(Default)]
pub struct SplittingSum {
    /// Seconds down, and likewise for the next four.
    down: Moments,
    failed: Moments,
    read_only: Moments,
    planned: Moments,
    unplanned: Moments,
    outages: Moments,
    planned_outages: Moments,
    unplanned_outages: Moments,
    /// The weighted indicator of any outage.
    first_outage: Moments,
    /// Seconds from the first outage to the end of the run; zero without an outage.
    since_first: Moments,
    /// The weighted indicator of being down at the end.
    down_at_end: Moments,
    /// Downtime by the part of the service's condition that was false. Results call this the
    /// *attribution*.
    cause_s: Vec<f64>,
    /// Downtime by the external event that began the outage. Results call these the *causes*.
    root_causes: CauseSum,
    /// Downtime by the number of nodes that were down when its outage began.
    lost_s: [f64; LOST_LEVELS],
}

/// Turns totals per replication into means with gamma intervals, which suit sums of rare events.
#[derive(Clone, Copy)]
pub struct IntervalRule {
    /// The run configuration.
    pub config: RunConfig,
    /// If no replication had an outage, the upper bound allows for one of this many seconds.
    pub unobserved_outage_s: f64,
}

/// What one unobserved event adds to a count or to an indicator.
const ONE_EVENT: f64 = 1.0;

impl IntervalRule {
    /// The share of time of a quantity in seconds per replication.
    pub fn share(&self, seconds: &Moments) -> Estimate {
        self.total(seconds, self.unobserved_outage_s)
            .scaled(1.0 / self.config.horizon.seconds())
            .clamped(0.0, 1.0)
    }

    /// Events per year of a count per replication.
    fn per_year(&self, counts: &Moments) -> Estimate {
        let years = self.config.horizon.years();
        self.total(counts, ONE_EVENT).scaled(1.0 / years)
    }

    /// The probability of an event, from its weighted indicator in each replication.
    fn probability(&self, weights: &Moments) -> Estimate {
        self.total(weights, ONE_EVENT).clamped(0.0, 1.0)
    }

    /// The mean per replication. If all totals are zero, the upper bound allows for one of the size
    /// `assumed`. If all are equal but positive, the sample variance is zero; the interval then allows
    /// for a different total that was not observed.
    fn total(&self, values: &Moments, assumed: f64) -> Estimate {
        let total = rare_total(values, assumed, self.config.confidence);
        if values.variance() > 0.0 || values.sum() <= 0.0 {
            return total;
        }
        // Poisson upper bound on the rate of an event that no replication showed.
        let margin = -(0.5 * (1.0 - self.config.confidence)).ln() / values.count() as f64;
        Estimate {
            low: total.low.min(total.estimate * (1.0 - margin).max(0.0)),
            high: total.high.max(total.estimate * (1.0 + margin)),
            ..total
        }
    }
}

impl SplittingSum {
    /// An empty sum of a service whose condition has this number of parts.
    pub fn new(causes: usize) -> SplittingSum {
        SplittingSum {
            cause_s: vec![0.0; causes],
            ..SplittingSum::default()
        }
    }

    /// Adds a replication.
    pub fn add(&mut self, totals: &ServiceTotals) {
        self.down.push(totals.down_s);
        self.failed.push(totals.failed_s);
        self.read_only.push(totals.read_only_s);
        self.planned.push(totals.planned_s);
        self.unplanned
            .push((totals.down_s - totals.planned_s).max(0.0));
        self.outages.push(totals.outages);
        self.planned_outages.push(totals.planned_outages);
        let unplanned = totals.outages - totals.planned_outages;
        self.unplanned_outages.push(unplanned.max(0.0));
        self.first_outage.push(totals.first_outage);
        self.since_first.push(totals.since_first_s);
        self.down_at_end.push(totals.down_at_end);
        self.root_causes.times.add_all(&totals.root_causes);
        for (sum, part) in self.cause_s.iter_mut().zip(&totals.cause_s) {
            *sum += part;
        }
        for (sum, part) in self.lost_s.iter_mut().zip(&totals.lost_s) {
            *sum += part;
        }
    }

    /// The share of time not up.
    pub fn unavailability(&self, rule: &IntervalRule) -> Estimate {
        rule.share(&self.down)
    }

    /// The service's figures. `causes` has the names for `cause_s`, and `names` those for the root
    /// causes. Planned downtime is reported only if the scenario is `maintained`, that is, has
    /// maintenance.
    pub fn outcome(
        &self,
        spec: &ServiceSpec,
        causes: &[String],
        names: &Names,
        maintained: bool,
        rule: &IntervalRule,
    ) -> ServiceOutcome {
        let unavailability = self.unavailability(rule);
        let any_outage = rule.probability(&self.first_outage);
        // Without traced outages, the root causes are unknown if the service was down, and an empty
        // list if it never was.
        let was_down = self.down.sum() > 0.0;
        ServiceOutcome {
            request_availability: rule.share(&self.failed).complement(),
            read_only: spec
                .read_only
                .is_some()
                .then(|| rule.share(&self.read_only)),
            outages_per_year: rule.per_year(&self.outages),
            planned: maintained.then(|| self.planned(rule)),
            up_at_end: rule.probability(&self.down_at_end).complement(),
            mttf_s: self.mttf_s(any_outage, rule),
            mttf_assumes_constant_rate: true,
            no_outage: any_outage.complement(),
            causes: self.root_causes.causes(names, was_down),
            attribution: attribution(causes, &self.cause_s),
            nodes_down: nodes_down(&self.lost_s),
            claimed: spec.claimed,
            ..ServiceOutcome::of_downtime(unavailability, MeanMethod::Rare)
        }
    }

    /// MTTF as exposure time divided by first outages, which assumes a constant failure rate. The
    /// interval conservatively combines the ends of both intervals.
    fn mttf_s(&self, any_outage: Estimate, rule: &IntervalRule) -> Estimate {
        let whole = (rule.config.warm_up + rule.config.horizon).seconds();
        let since = mean(&self.since_first, rule.config.confidence);
        // The exposure is the time until the first outage, or the whole run if there is none.
        let waited = |since: f64| (whole - since).clamp(0.0, whole);
        Estimate {
            estimate: waited(since.estimate) / any_outage.estimate,
            low: waited(since.high) / any_outage.high,
            high: waited(since.low) / any_outage.low,
            confidence: any_outage.confidence,
        }
    }

    fn planned(&self, rule: &IntervalRule) -> PlannedOutcome {
        let yearly = |seconds| rule.share(seconds).scaled(Nanos::SECONDS_PER_YEAR);
        PlannedOutcome {
            planned_downtime_s_per_year: yearly(&self.planned),
            unplanned_downtime_s_per_year: yearly(&self.unplanned),
            planned_outages_per_year: rule.per_year(&self.planned_outages),
            unplanned_outages_per_year: rule.per_year(&self.unplanned_outages),
        }
    }
}

/// Shares of the downtime by the number of nodes that were down when its outage began.
pub fn nodes_down(seconds: &[f64; LOST_LEVELS]) -> Vec<NodesDown> {
    let total: f64 = seconds.iter().sum();
    seconds
        .iter()
        .enumerate()
        .filter(|(_, seconds)| **seconds > 0.0)
        .map(|(nodes, seconds)| NodesDown {
            nodes,
            share: seconds / total,
        })
        .collect()
}

/// Shares of the downtime by cause, the largest first.
pub fn attribution(causes: &[String], seconds: &[f64]) -> Vec<CauseShare> {
    attribution_of(causes, seconds, seconds.iter().sum())
}

/// The same, as shares of a given total.
pub fn attribution_of(causes: &[String], seconds: &[f64], total: f64) -> Vec<CauseShare> {
    let mut shares: Vec<CauseShare> = causes
        .iter()
        .zip(seconds)
        .filter(|(_, seconds)| **seconds > 0.0)
        .map(|(cause, seconds)| CauseShare {
            cause: cause.clone(),
            share: seconds / total,
            text: None,
        })
        .collect();
    shares.order_by(|a, b| b.share.total_cmp(&a.share));
    shares
}

/// Seconds down, seconds of failed requests and outages of one service in one replication.
pub fn row(totals: &Totals, service: usize) -> (f64, f64, f64) {
    let service = &totals.services[service];
    (service.down_s, service.failed_s, service.outages)
}
