//! The expected downtime of one service in each design, and the differences between designs. A design is known by
//! its index.
//!
//! Unavailability is measured *by time*, as the share of time that the service is down, or *by requests*, as the
//! share of requests that fail. If inputs of a scenario are uncertain ranges, the expected value is the mean over
//! those ranges, which a [`Forecast`] gives. Without ranges there is no forecast, and it is the simulated estimate.

use super::{DesignFigures, FailoverTime};
use quorate_core::automaton::Nanos;
use quorate_core::data::words::Text;
use quorate_engine::estimate::{Estimate, independent_difference};
use quorate_runner::forecast::Forecast;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// Estimates the unavailability of one design minus that of another from runs on common random numbers, so that
/// shared noise cancels. It takes the two designs, the service, and whether to measure by requests.
pub(crate) type Paired<'a> = dyn Fn(usize, usize, &str, bool) -> Option<Estimate> + 'a;

/// The unavailability of one service in each design. It is None for a design that lacks the service or a usable
/// result.
#[derive(Clone)]
pub(super) struct Downtimes<'a> {
    /// The result of each design. Empty if only the unavailabilities are known.
    outcomes: &'a [RunOutcome],
    paired: &'a Paired<'a>,
    pub service: &'a str,
    /// Whether designs are judged by their failed requests.
    pub is_by_requests: bool,
    /// Whether, in some design, far more requests fail than its downtime explains, as in an overload.
    pub hides_failures: bool,
    by_time: Vec<Option<Estimate>>,
    by_requests: Option<Vec<Option<Estimate>>>,
}

/// The least available service of a design, with its unavailability.
pub(super) fn least_available<'d, 'a>(
    services: &'d [Downtimes<'a>],
    design: usize,
) -> Option<(&'d Downtimes<'a>, Estimate)> {
    let shares = services
        .iter()
        .filter_map(|service| Some((service, service.judged_unavailability(design)?)));
    shares.max_by(|(_, a), (_, b)| a.estimate.total_cmp(&b.estimate))
}

/// The unavailability of the least available service of design `a` minus that of design `b`. `services` must not
/// be empty.
pub(super) fn difference_of_least_available(
    services: &[Downtimes<'_>],
    a: usize,
    b: usize,
) -> Estimate {
    match (least_available(services, a), least_available(services, b)) {
        // Runs can be paired only within one service.
        (Some((in_a, of_a)), Some((in_b, of_b))) if in_a.service != in_b.service => {
            independent_difference(&of_a, &of_b)
        }
        (Some((service, _)), _) => service.difference(a, b),
        // Design `a` has no figure in any service, so each gives the same neutral answer.
        (None, _) => services[0].difference(a, b),
    }
}

/// The expected unavailability of a service in a result. None if the result has no usable figure.
fn expected_unavailability(run: &RunOutcome, service: &str, by_requests: bool) -> Option<Estimate> {
    let result = run.service(service)?;
    // A run that was stopped before its forecast has only the figure at the centres of the ranges. That is lower
    // than the mean over them, and would flatter the design.
    let is_unfinished = run.interrupted && result.lacks_forecast();
    Some(result.expected_share(by_requests))
        .filter(|share| !is_unfinished && !share.estimate.is_nan())
}

impl<'a> Downtimes<'a> {
    /// Reads a service from the results of all designs. If it has a demand (a load of requests) or hidden failures
    /// in any of them, all are judged by requests, so that they share one measure.
    pub fn of(
        outcomes: &'a [RunOutcome],
        service: &'a str,
        paired: &'a Paired<'a>,
    ) -> Downtimes<'a> {
        let results = || outcomes.iter().map(|run| run.service(service));
        let expected = |by_requests: bool| {
            let runs = outcomes.iter();
            Vec::from_iter(runs.map(|run| expected_unavailability(run, service, by_requests)))
        };
        let hides_failures = results().flatten().any(ServiceOutcome::hides_failures);
        let is_by_requests =
            hides_failures || results().flatten().any(|result| result.load.is_some());
        Downtimes {
            outcomes,
            paired,
            service,
            is_by_requests,
            hides_failures,
            by_time: expected(false),
            by_requests: is_by_requests.then(|| expected(true)),
        }
    }

    /// For designs of which only the unavailability is stored. Differences are then unpaired, so their intervals
    /// are too wide.
    #[cfg(feature = "studies")]
    pub fn from_unavailabilities(service: &'a str, shares: Vec<Option<Estimate>>) -> Downtimes<'a> {
        Downtimes {
            outcomes: &[],
            paired: &|_, _, _, _| None,
            service,
            is_by_requests: false,
            hides_failures: false,
            by_time: shares,
            by_requests: None,
        }
    }

    /// The expected unavailability by which a design is judged.
    pub fn judged_unavailability(&self, design: usize) -> Option<Estimate> {
        self.by_requests.as_ref().unwrap_or(&self.by_time)[design]
    }

    /// The expected share of time that it is down.
    pub fn by_time(&self, design: usize) -> Option<Estimate> {
        self.by_time[design]
    }

    /// The unavailability to display. Users expect downtime, so it is by time unless that would hide failed
    /// requests.
    pub fn shown(&self, design: usize) -> Option<Estimate> {
        if self.hides_failures {
            self.judged_unavailability(design)
        } else {
            self.by_time[design]
        }
    }

    /// The lowest unavailability of any ranked design.
    pub fn min_unavailability(&self) -> f64 {
        let real = (0..self.by_time.len()).filter(|design| self.is_ranked(*design));
        let shares = real.filter_map(|design| Some(self.judged_unavailability(design)?.estimate));
        shares.reduce(f64::min).unwrap_or_default()
    }

    /// The judged unavailability of design `a` minus that of design `b`, with its confidence interval.
    pub fn difference(&self, a: usize, b: usize) -> Estimate {
        let confidence = self
            .outcomes
            .get(a)
            .map_or(f64::NAN, |outcome| outcome.confidence);
        let Some((of_a, of_b)) = self
            .judged_unavailability(a)
            .zip(self.judged_unavailability(b))
        else {
            // A design without a figure does not compete. Zero is a placeholder that favours neither.
            return Estimate::exact(0.0, confidence);
        };
        // The error must be that of the figures that are compared: forecasts if there are any, else runs. A
        // forecast and a run share no samples, so they cannot be paired.
        let paired = match (self.forecast(a), self.forecast(b)) {
            (Some(a), Some(b)) => Some(a.minus(b, confidence)),
            (None, None) => (self.paired)(a, b, self.service, self.is_by_requests),
            _ => None,
        };
        let sampled = paired.unwrap_or_else(|| independent_difference(&of_a, &of_b));
        // A design's figure may come from another estimator than the paired samples. The interval is shifted so
        // that the difference agrees with the two figures that users see.
        let estimate = of_a.estimate - of_b.estimate;
        let difference = Estimate {
            estimate,
            low: estimate - (sampled.estimate - sampled.low),
            high: estimate + (sampled.high - sampled.estimate),
            ..sampled
        };
        // Both are fractions, so no wider interval is possible.
        difference.clamped(-1.0, 1.0)
    }

    /// The failover time of the service in each design.
    pub fn failover_times(&self) -> Vec<Option<FailoverTime>> {
        self.outcomes
            .iter()
            .map(|outcome| outcome.service(self.service)?.failover_time())
            .collect()
    }

    /// The forecast of a design, in the measure by which it is judged. None if it has no ranges.
    pub fn forecast(&self, design: usize) -> Option<&'a Forecast> {
        let result = self.outcomes.get(design)?.service(self.service)?;
        let (_at_centres_of_ranges, forecast) = result.measured(self.is_by_requests);
        forecast
    }

    /// Whether a design competes. It needs a figure for the service, and must not be a static k-of-n model beside
    /// real designs: such a model fails over instantly and perfectly, and would win unfairly.
    pub fn is_ranked(&self, design: usize) -> bool {
        let is_static_beside_real = |outcome: &RunOutcome| outcome.is_claim_among(self.outcomes);
        self.judged_unavailability(design).is_some()
            && !self.outcomes.get(design).is_some_and(is_static_beside_real)
    }

    /// The display name of the service, if any design gives one.
    pub fn label(&self) -> Option<Text> {
        let mut results = self
            .outcomes
            .iter()
            .filter_map(|outcome| outcome.service(self.service));
        results.find_map(|result| result.label.clone())
    }

    /// Writes the yearly downtime of a design, the range that its forecast gives for that, and its share of failed
    /// requests into its `figures`.
    pub fn fill_in(&self, design: usize, figures: &mut DesignFigures) {
        let result = self
            .outcomes
            .get(design)
            .and_then(|outcome| outcome.service(self.service));
        let forecast = result.and_then(|result| result.forecast.as_ref());
        let year = Nanos::SECONDS_PER_YEAR;
        figures.downtime_s_per_year = self.by_time[design].map(|share| share.scaled(year));
        figures.downtime_range_s = forecast.map(|range| [range.low * year, range.high * year]);
        figures.failed_share = self.by_requests.as_ref().and_then(|all| all[design]);
    }
}
