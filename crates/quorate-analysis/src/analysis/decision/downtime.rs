//! The expected downtime of one service in each design, and the differences between them.

use super::{DesignFigures, FailoverTime};
use quorate_core::automaton::Nanos;
use quorate_core::data::words::Text;
use quorate_engine::estimate::{Estimate, independent_difference};
use quorate_runner::forecast::Forecast;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// Gives the paired difference between two designs in a service, by requests or by time.
pub(crate) type Paired<'a> = dyn Fn(usize, usize, &str, bool) -> Option<Estimate> + 'a;

#[derive(Clone)]
pub(super) struct Downtimes<'a> {
    /// Empty if only the shares are known.
    outcomes: &'a [RunOutcome],
    paired: &'a Paired<'a>,
    pub service: &'a str,
    /// Whether designs are judged by their failed requests.
    pub is_by_requests: bool,
    /// Whether far more of those fail in some design than its downtime explains.
    pub hides_failures: bool,
    by_time: Vec<Option<Estimate>>,
    by_requests: Option<Vec<Option<Estimate>>>,
}

/// The least available service of a design, with its unavailability.
pub(super) fn worst<'d, 'a>(
    services: &'d [Downtimes<'a>],
    design: usize,
) -> Option<(&'d Downtimes<'a>, Estimate)> {
    let shares = services
        .iter()
        .filter_map(|service| Some((service, service.judged(design)?)));
    shares.max_by(|(_, a), (_, b)| a.estimate.total_cmp(&b.estimate))
}

/// [`Downtimes::excess`] of the least available service of each design.
pub(super) fn excess_of_worst(services: &[Downtimes<'_>], a: usize, b: usize) -> Estimate {
    match (worst(services, a), worst(services, b)) {
        (Some((first, of_a)), Some((other, of_b))) if first.service != other.service => {
            independent_difference(&of_a, &of_b)
        }
        (first, _) => first
            .map_or(&services[0], |(service, _)| service)
            .excess(a, b),
    }
}

impl<'a> Downtimes<'a> {
    pub fn of(
        outcomes: &'a [RunOutcome],
        service: &'a str,
        paired: &'a Paired<'a>,
    ) -> Downtimes<'a> {
        let results = || outcomes.iter().map(|run| run.service(service));
        let expected = |by_requests: bool| {
            let is_known = |share: &Estimate| !share.estimate.is_nan();
            let of = |run: &RunOutcome| {
                let result = run.service(service)?;
                let is_unfinished = run.interrupted && result.lacks_forecast();
                Some(result.expected_share(by_requests))
                    .filter(|share| !is_unfinished && is_known(share))
            };
            Vec::from_iter(outcomes.iter().map(of))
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

    /// Uses the shares alone. Differences are then unpaired, so their intervals are too wide.
    #[cfg(feature = "studies")]
    pub fn of_shares(service: &'a str, shares: Vec<Option<Estimate>>) -> Downtimes<'a> {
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
    pub fn judged(&self, design: usize) -> Option<Estimate> {
        self.by_requests.as_ref().unwrap_or(&self.by_time)[design]
    }

    /// The expected share of time that it is down.
    pub fn by_time(&self, design: usize) -> Option<Estimate> {
        self.by_time[design]
    }

    /// The share to display: of failed requests if downtime hides them, otherwise of time.
    pub fn shown(&self, design: usize) -> Option<Estimate> {
        if self.hides_failures {
            self.judged(design)
        } else {
            self.by_time[design]
        }
    }

    /// The lowest unavailability of any ranked design.
    pub fn min_share(&self) -> f64 {
        let real = (0..self.by_time.len()).filter(|design| self.is_ranked(*design));
        let shares = real.filter_map(|design| Some(self.judged(design)?.estimate));
        shares.reduce(f64::min).unwrap_or_default()
    }

    /// [`Self::judged`] of `a` minus that of `b`.
    pub fn excess(&self, a: usize, b: usize) -> Estimate {
        let confidence = self
            .outcomes
            .get(a)
            .map_or(f64::NAN, |outcome| outcome.confidence);
        let Some((of_a, of_b)) = self.judged(a).zip(self.judged(b)) else {
            return Estimate::exact(0.0, confidence);
        };
        let paired = match (self.forecast(a), self.forecast(b)) {
            (Some(a), Some(b)) => Some(a.minus(b, confidence)),
            (None, None) => (self.paired)(a, b, self.service, self.is_by_requests),
            _ => None,
        };
        let paired = paired.unwrap_or_else(|| independent_difference(&of_a, &of_b));
        let estimate = of_a.estimate - of_b.estimate;
        let excess = Estimate {
            estimate,
            low: estimate - (paired.estimate - paired.low),
            high: estimate + (paired.high - paired.estimate),
            ..paired
        };
        excess.clamped(-1.0, 1.0)
    }

    pub fn failover_times(&self) -> Vec<Option<FailoverTime>> {
        self.outcomes
            .iter()
            .map(|outcome| outcome.service(self.service)?.failover_time())
            .collect()
    }

    pub fn forecast(&self, design: usize) -> Option<&'a Forecast> {
        self.outcomes
            .get(design)?
            .service(self.service)?
            .measured(self.is_by_requests)
            .1
    }

    /// Whether a design has the service, and is no ideal model beside real ones.
    pub fn is_ranked(&self, design: usize) -> bool {
        self.judged(design).is_some()
            && !self
                .outcomes
                .get(design)
                .is_some_and(|outcome| outcome.is_claim_among(self.outcomes))
    }

    /// The display name of the service, if any design gives one.
    pub fn label(&self) -> Option<Text> {
        let mut results = self
            .outcomes
            .iter()
            .filter_map(|outcome| outcome.service(self.service));
        results.find_map(|result| result.label.clone())
    }

    /// Sets the downtime and the failed requests of a design.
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
