//! The forecasts on which `plan`, `advise` and `explain` decide: those of one service, in several
//! variants of a design and on the same draws. See docs/explanation/methods.md#decisions-over-ranges.

use super::objective;
use crate::diagnostic::Diagnostic;
use crate::runner::forecast::Forecast;
use crate::runner::forecaster::{Design, Forecaster, Forecasts};
use crate::runner::incidents::Breakdown;
use crate::runner::{ProgressObserver, RunConfig, RunError, RunOutcome};
use crate::scenario::{Files, Scenario};
use serde::{Deserialize, Serialize};

/// The forecasts of one service of one design.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DesignForecast {
    /// The share of time in which the service is not up.
    pub forecast: Forecast,
    /// The share of requests that fail, if the service has a demand or a `success` share.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_forecast: Option<Forecast>,
    /// The requests that miss the latency objective, if the service has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latency_forecast: Option<LatencyForecast>,
    /// The causes, risks and lost writes behind the mean of `forecast`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) expected: Option<Breakdown>,
}

/// The forecast of the share of requests that miss a latency objective.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LatencyForecast {
    /// Its percentiles.
    #[serde(flatten)]
    pub missed_share: Forecast,
    /// The probability that the expected share meets the objective.
    pub probability: f64,
    #[serde(skip)]
    allowed: f64,
}

/// A forecast measured against an availability target.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TargetForecast {
    /// The forecasts of time and of requests.
    #[serde(flatten)]
    pub design: DesignForecast,
    /// The probability that the expected availability meets the target. In a plan, the latency
    /// objective has to hold as well.
    pub target_probability: f64,
}

impl DesignForecast {
    /// Takes one service out of the forecasts of a design.
    pub(crate) fn take(all: &mut Forecasts, service: &str) -> Option<DesignForecast> {
        all.services.remove(service).map(|found| DesignForecast {
            forecast: found.unavailability,
            expected: found.expected,
            request_forecast: found.failed_requests,
            latency_forecast: (found.missed_latency).map(|(missed_share, allowed)| {
                LatencyForecast {
                    probability: missed_share.probability_within(allowed),
                    missed_share,
                    allowed,
                }
            }),
        })
    }

    /// The forecast of failed requests or of downtime.
    pub(crate) fn of(&self, by_requests: bool) -> &Forecast {
        let requests = self.request_forecast.as_ref().filter(|_| by_requests);
        requests.unwrap_or(&self.forecast)
    }

    pub(crate) fn against(self, target: f64, by_requests: bool) -> TargetForecast {
        TargetForecast {
            target_probability: self.of(by_requests).probability_within(1.0 - target),
            design: self,
        }
    }

    /// Like [`Self::against`], but a case must meet the latency objective too.
    fn against_both(self, target: f64, by_requests: bool) -> TargetForecast {
        let Some(latency) = &self.latency_forecast else {
            return self.against(target, by_requests);
        };
        let (down, missed) = (self.of(by_requests).cases(), latency.missed_share.cases());
        let meets =
            |(down, missed): &(&f64, &f64)| **down <= 1.0 - target && **missed <= latency.allowed;
        TargetForecast {
            target_probability: down.iter().zip(missed).filter(meets).count() as f64
                / down.len() as f64,
            design: self,
        }
    }
}

/// A forecast if there is one, and the warnings about it or about its absence.
pub(crate) type Forecasted<T = DesignForecast> = (Option<T>, Vec<Diagnostic>);

/// Forecasts one service of a design and of its variants.
pub struct ServiceForecaster<'a> {
    forecaster: Forecaster,
    files: &'a (dyn Files + Sync),
    service: String,
}

impl<'a> ServiceForecaster<'a> {
    /// For about `count` forecasts; none if no design has a range.
    pub fn new(
        designs: &[Design<'a>],
        service: &str,
        config: &RunConfig,
        count: usize,
    ) -> Option<ServiceForecaster<'a>> {
        Some(ServiceForecaster {
            forecaster: Forecaster::new(designs, config)?.among(count),
            files: designs.first()?.1,
            service: service.to_owned(),
        })
    }

    /// The forecast of one design, given its run at the central values.
    pub fn alone(
        &self,
        scenario: &Scenario,
        central: &RunOutcome,
        progress: &dyn ProgressObserver,
    ) -> Result<Forecasted, RunError> {
        let (design, services) = ((scenario, self.files), [self.service.clone()]);
        let mut all = (self.forecaster).forecast(design, &services, central, progress)?;
        let found = DesignForecast::take(&mut all, &self.service);
        Ok((found, all.diagnostics))
    }

    /// [`Self::alone`], measured against a target and the latency objective.
    pub fn against(
        &self,
        target: f64,
        (scenario, central): (&Scenario, &RunOutcome),
        progress: &dyn ProgressObserver,
    ) -> Result<Forecasted<TargetForecast>, RunError> {
        let (found, diagnostics) = self.alone(scenario, central, progress)?;
        let by_requests = objective::has_demand(scenario, &self.service);
        let found = found.map(|found| found.against_both(target, by_requests));
        Ok((found, diagnostics))
    }

    /// The forecast of a variant, which shares its sampling error with that of the unchanged design.
    pub(crate) fn paired(
        &self,
        scenario: &Scenario,
        baseline: &DesignForecast,
        progress: &dyn ProgressObserver,
    ) -> Result<Forecasted, RunError> {
        let (design, service) = ((scenario, self.files), &self.service);
        let mut all = (self.forecaster).forecast_variant(
            design,
            service,
            (&baseline.forecast, baseline.request_forecast.as_ref()),
            progress,
        )?;
        Ok((DesignForecast::take(&mut all, service), all.diagnostics))
    }
}

/// The result of a forecast that only adds to an answer; none if it was interrupted.
pub fn unless_interrupted<T>(result: Result<T, RunError>) -> Result<Option<T>, RunError> {
    match result {
        Err(RunError::Interrupted) => Ok(None),
        other => other.map(Some),
    }
}
