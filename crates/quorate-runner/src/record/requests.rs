//! Request availability of services with a *demand*, a stated stream of requests. Only simulation and
//! incident sampling model load, so the results of other engines are completed from a simulation.
//!
//! A *forecast* is the distribution of a figure over the uncertain inputs; its `high` end is the 95th
//! percentile. The other figures hold at the central values of those inputs.
//!
//! See docs/contributing/algorithms.md#load.

use super::run::RunOutcome;
use super::service::{ServiceOutcome, unknown_share};
use crate::forecast::{FORECAST_CONFIDENCE, Forecast};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_engine::estimate::Estimate;

/// Marks the request availability of every service with a demand as unknown. This is for the result of
/// an engine that has no queues, whose figure would ignore overload.
pub(crate) fn withdrawn(mut outcome: RunOutcome, scenario: &Scenario) -> RunOutcome {
    for (name, service) in &mut outcome.services {
        let mut specs = scenario.services.iter();
        if specs.any(|spec| spec.name == *name && spec.demand.is_some()) {
            service.request_availability = unknown_share(outcome.confidence);
        }
    }
    outcome
}

impl ServiceOutcome {
    /// The share of requests that fail. The downtime may come from a better engine, which has found
    /// outages that the simulation of the requests missed. The share is then raised to the downtime.
    #[doc(hidden)]
    pub fn failed_share_with_outages(&self) -> Estimate {
        let failed = self.load.as_ref().map(|load| load.failed_share);
        let failed = failed.unwrap_or(self.request_availability.complement());
        let down = self.unavailability;
        // A share may truly lie below the downtime, since requests can wait out an outage. So it is
        // taken to lack outages only if its error is larger than itself. NaN means not computed.
        let is_measured = failed.relative_half_width() <= 1.0;
        if failed.estimate >= down.estimate || is_measured || failed.estimate.is_nan() {
            return failed;
        }
        Estimate {
            estimate: down.estimate,
            high: failed.high.max(down.high),
            ..failed
        }
    }
}

/// The failed requests of a service that its downtime does not explain.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ExcessFailures {
    /// Their share of all its failed requests.
    pub share: f64,
    /// Whether overload accounts for them.
    pub is_overload: bool,
}

impl RunOutcome {
    /// This result of an engine without load, with the requests and the utilisation of a simulation.
    #[must_use]
    pub(crate) fn with_requests_of(mut self, simulated: RunOutcome) -> RunOutcome {
        for (name, service) in &mut self.services {
            if let Some(seen) = simulated.service(name).filter(|seen| seen.load.is_some()) {
                service.request_availability = seen.request_availability;
                service.load.clone_from(&seen.load);
            }
        }
        let note = Diagnostic::note("requests-simulated")
            .value("replications", simulated.replications)
            .value("engine", self.engine);
        self.load = simulated.load;
        self.interrupted = simulated.interrupted;
        self.with_diagnostics([note])
    }

    /// `None` unless clearly more requests of `service` fail than its downtime explains. Overload is
    /// recognised only in a finished result, because `fails_only_by_load` is copied from the scenario
    /// at the end.
    #[doc(hidden)]
    pub fn excess_failures(&self, service: &str) -> Option<ExcessFailures> {
        let service = self.service(service)?;
        let failed = service.failures_beyond_downtime()?.estimate;
        let excess = failed - service.unavailability.estimate;
        let overloaded = self
            .load
            .as_ref()
            .map_or(0.0, |nodes| nodes.overload.estimate);
        // Servers in a load balancer's pool also fail requests until they are detected.
        // `failed_while_up` counts the failures that follow from the state of the servers, such as
        // these, and none from queues or overload.
        let undetected = service.load.as_ref()?.failed_while_up;
        Some(ExcessFailures {
            share: excess / failed,
            // Overload is blamed if all of these hold:
            // - The scenario has no rule that fails requests at any load.
            // - The share of the time above capacity is at least the excess, as it must be even if
            // all requests fail then.
            // - Undetected servers explain less than a tenth of the excess.
            is_overload: service.fails_only_by_load
                && overloaded >= excess
                && undetected < 0.1 * excess,
        })
    }

    /// The warning for a service whose downtime does not explain its failed requests.
    #[doc(hidden)]
    pub fn failed_requests_warning(&self, service: &str) -> Option<Diagnostic> {
        let finding = self.service(service)?.failed_requests_diagnostic()?;
        Some(
            Diagnostic::warning("requests-fail-beyond-downtime")
                .service(service)
                .value("finding", finding),
        )
    }
}

impl ServiceOutcome {
    /// Whether the share of failed requests is significantly above the unavailability, and over twice
    /// as large. The factor is a heuristic that keeps small differences out of reports.
    #[doc(hidden)]
    pub fn exceeds_downtime(failed: &Estimate, down: &Estimate) -> bool {
        // Rounding error of a share that was stored as its complement: a few times `f64::EPSILON`.
        const ROUNDING: f64 = 1e-15;
        // A run in which nothing fails has no bound on its downtime below 1, which nothing could
        // exceed.
        let bound = if down.high < 1.0 {
            down.high
        } else {
            down.estimate
        };
        failed.low > bound + ROUNDING && failed.estimate > 2.0 * down.estimate
    }

    /// The forecast of failed requests, if more of them may fail than downtime explains.
    #[doc(hidden)]
    pub fn forecast_beyond_downtime(&self) -> Option<&Forecast> {
        let (failed, down) = (self.request_forecast.as_ref()?, self.forecast.as_ref()?);
        let ends = [failed.high, down.high].map(|end| Estimate::exact(end, FORECAST_CONFIDENCE));
        // An overload in under 5% of the cases shows in the mean alone.
        let means = [failed, down].map(|forecast| forecast.expected(FORECAST_CONFIDENCE));
        let exceeds = [ends, means]
            .iter()
            .any(|[failed, down]| ServiceOutcome::exceeds_downtime(failed, down));
        (exceeds || self.failures_beyond_downtime().is_some()).then_some(failed)
    }

    /// Whether downtime alone would mislead, at the central values or in the forecast.
    #[doc(hidden)]
    pub fn hides_failures(&self) -> bool {
        self.failures_beyond_downtime().is_some() || self.forecast_beyond_downtime().is_some()
    }

    /// The forecast of what users see: failed requests if they exceed the downtime, and else the
    /// downtime. A stated availability is judged by it.
    #[doc(hidden)]
    pub fn experienced_forecast(&self) -> Option<&Forecast> {
        self.forecast_beyond_downtime().or(self.forecast.as_ref())
    }

    /// A note if many more requests fail than the downtime explains.
    #[doc(hidden)]
    pub fn failed_requests_diagnostic(&self) -> Option<Diagnostic> {
        let failed = self.failures_beyond_downtime()?.estimate;
        Some(Diagnostic::note("requests-fail").value("failed_percent", 100.0 * failed))
    }

    /// The share of failed requests, where it is clearly more than downtime explains: the time
    /// availability alone would then mislead.
    #[doc(hidden)]
    pub fn failures_beyond_downtime(&self) -> Option<Estimate> {
        let failed = self.load.as_ref()?.failed_share;
        ServiceOutcome::exceeds_downtime(&failed, &self.unavailability).then_some(failed)
    }
}
