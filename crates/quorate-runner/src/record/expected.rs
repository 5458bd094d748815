//! The headline figures of a service, which reports show and targets are judged by.
//!
//! An uncertain input is a *range*. If a design has ranges, the headline is the mean over them, which a
//! *forecast* gives. Otherwise it is the *central* estimate, with every input at its central value. The
//! field `expected` of a service has the causes, risks and lost writes behind the forecast's mean. The
//! forecast of a variant or of an older result may lack it.

use super::causes::Causes;
use super::crash_outages::FailoverFigures;
use super::data_loss::LostWrites;
use super::loss_sizes::StoreLosses;
use super::risks::Risk;
use super::service::ServiceOutcome;
use super::target::TargetStatus;
use crate::forecast::Forecast;
use quorate_core::automaton::Nanos;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;

impl ServiceOutcome {
    /// The unavailability at the central values, and its forecast. With `by_requests`, the share of
    /// failed requests instead, unless the engine did not compute it, which NaN marks.
    #[doc(hidden)]
    pub fn measured(&self, by_requests: bool) -> (Estimate, Option<&Forecast>) {
        let failed = self.failed_share_with_outages();
        if by_requests && !failed.estimate.is_nan() {
            // Requests get their own forecast only if the scenario describes them. Otherwise they fail
            // just while the service is down, so the forecast of the downtime is theirs too.
            let forecast = self.request_forecast.as_ref().or(self.forecast.as_ref());
            (failed, forecast)
        } else {
            (self.unavailability, self.forecast.as_ref())
        }
    }

    /// Whether it has ranges, but only its figures at the central values, which are no means.
    #[doc(hidden)]
    pub fn lacks_forecast(&self) -> bool {
        self.has_ranges && self.forecast.is_none()
    }

    /// The expected unavailability, or share of failed requests.
    #[doc(hidden)]
    pub fn expected_share(&self, by_requests: bool) -> Estimate {
        match self.measured(by_requests) {
            (central, Some(forecast)) => forecast.expected(central.confidence),
            (central, None) => central.clamped(0.0, 1.0),
        }
    }

    /// [`Self::expected_share`] for a verdict. With ranges but no forecast, its upper limit is 1.
    #[doc(hidden)]
    pub fn judged_share(&self, by_requests: bool) -> Estimate {
        self.unbounded_without_forecast(self.expected_share(by_requests))
    }

    /// Whether a bad share, such as the unavailability, meets a `target`, such as an availability of
    /// 0.999.
    #[doc(hidden)]
    pub fn status(&self, share: Estimate, target: f64) -> TargetStatus {
        TargetStatus::of(&self.unbounded_without_forecast(share), target)
    }

    /// The mean over the ranges can be far above the central value. Without a forecast, the upper limit
    /// therefore becomes 1, so that no target counts as met.
    fn unbounded_without_forecast(&self, mut share: Estimate) -> Estimate {
        if self.lacks_forecast() {
            share.high = 1.0;
        }
        share
    }
}

impl StoreLosses {
    /// The replicated systems (stores) of these services, with the most frequent losses first. Services
    /// share stores, so each is listed once.
    #[doc(hidden)]
    pub fn of_services<'a>(services: impl Iterator<Item = &'a ServiceOutcome>) -> Vec<StoreLosses> {
        let mut stores = Vec::<StoreLosses>::new();
        for store in services.flat_map(ServiceOutcome::expected_stores) {
            if stores.iter().all(|other| other.store != store.store) {
                stores.push(store.clone());
            }
        }
        // The *usual* losses are all but the rare, very large ones, so they make up nearly the whole frequency.
        let per_year = |store: &StoreLosses| store.usual.per_year.estimate;
        stores.order_by(|a, b| per_year(b).total_cmp(&per_year(a)));
        stores
    }
}

/// These figures explain the headline. They are those over the ranges if the service has `expected`, and
/// else the central ones.
impl ServiceOutcome {
    /// The yearly downtime that [`Self::expected_causes`] and [`Self::expected_risks`] divide up. It
    /// must match them, so a forecast without `expected` does not count here.
    #[doc(hidden)]
    pub fn expected_s_per_year(&self) -> Estimate {
        let forecast = self.expected.as_ref().and(self.forecast.as_ref());
        forecast.map_or(self.downtime_s_per_year, |forecast| {
            forecast
                .expected(self.unavailability.confidence)
                .scaled(Nanos::SECONDS_PER_YEAR)
        })
    }

    #[doc(hidden)]
    pub fn expected_causes(&self) -> &Causes {
        self.expected
            .as_ref()
            .map_or(&self.causes, |expected| &expected.causes)
    }

    #[doc(hidden)]
    pub fn expected_risks(&self) -> &[Risk] {
        self.expected
            .as_ref()
            .map_or(&self.risks, |expected| &expected.risks)
    }

    /// The acknowledged writes that each of its replicated systems loses; with ranges, over them.
    #[doc(hidden)]
    pub fn expected_stores(&self) -> &[StoreLosses] {
        // If the forecast did not count lost writes, its empty list would hide the central losses.
        let expected = self
            .expected
            .as_ref()
            .filter(|all| all.lost_writes.is_some());
        &expected
            .map_or(&self.loss_sizes, |all| &all.loss_sizes)
            .stores
    }

    /// The outage that clients see after a crash of the active node, and how often it needs an operator. These figures
    /// come from injected crashes, which draw the inputs from their ranges if there are any, and otherwise use the
    /// central values. None if no crashes were injected.
    #[doc(hidden)]
    pub fn expected_failovers(&self) -> Option<FailoverFigures> {
        self.crashes.as_ref()?.expected
    }

    #[doc(hidden)]
    pub fn expected_lost_writes(&self) -> Option<LostWrites> {
        self.expected
            .as_ref()
            .and_then(|expected| expected.lost_writes)
            .or(self.lost_writes)
    }
}
