//! The forecasts on which `plan`, `advise` and `explain` decide: those of one service, in several
//! variants of a design and on the same draws. See docs/contributing/algorithms.md#decisions-over-ranges.

use super::objective;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_runner::design::Design;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::experiments::inspect;
use quorate_runner::forecast::Forecast;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::breakdown::Breakdown;
use quorate_runner::record::data_loss::LostWrites;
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

impl LatencyForecast {
    fn new((missed_share, allowed): (Forecast, f64)) -> LatencyForecast {
        LatencyForecast {
            probability: missed_share.probability_within(allowed),
            missed_share,
            allowed,
        }
    }
}

impl DesignForecast {
    pub(crate) fn in_record(record: &RunOutcome, service: &str) -> Option<DesignForecast> {
        let outcome = record.service(service)?;
        Some(DesignForecast {
            forecast: outcome.forecast.clone()?,
            expected: outcome.expected.clone(),
            request_forecast: outcome.request_forecast.clone(),
            latency_forecast: outcome.latency_forecast.clone().map(LatencyForecast::new),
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
    pub(crate) fn against_both(self, target: f64, by_requests: bool) -> TargetForecast {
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
    pub evaluator: Evaluator,
    pub files: &'a (dyn Files + Sync),
    pub service: &'a str,
}

impl ServiceForecaster<'_> {
    /// The writes that the service is expected to lose in a design, from its record. None if it has no software
    /// that could lose any.
    pub fn lost_writes(
        &self,
        design: Design<'_>,
        progress: &dyn ProgressObserver,
    ) -> Result<Option<LostWrites>, RunError> {
        if !inspect::follows_writes(design.scenario, design.files) {
            return Ok(None);
        }
        let record = self
            .evaluator
            .of_variant(design)
            .availability(design, progress)?;
        if record.interrupted {
            return Err(RunError::Interrupted);
        }
        Ok(record
            .service(self.service)
            .and_then(|service| service.expected_lost_writes()))
    }

    /// A variant's run at the central values, reduced to the service and with its forecast.
    pub(crate) fn complete(
        &self,
        (scenario, central): (&Scenario, &RunOutcome),
        progress: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let run = central.clone().with_services(|name| name == self.service);
        let design = Design::new(scenario, self.files);
        let run = self.evaluator.forecasted(run, design, progress)?;
        if run.interrupted {
            Err(RunError::Interrupted)
        } else {
            Ok(run)
        }
    }

    /// The forecast of a variant, measured against a target and the latency objective.
    pub fn against(
        &self,
        target: f64,
        (scenario, central): (&Scenario, &RunOutcome),
        progress: &dyn ProgressObserver,
    ) -> Result<Forecasted<TargetForecast>, RunError> {
        let run = self.complete((scenario, central), progress)?;
        let by_requests = objective::has_demand(scenario, self.service);
        let result = DesignForecast::in_record(&run, self.service);
        Ok((
            result.map(|result| result.against_both(target, by_requests)),
            run.forecast_warnings(),
        ))
    }

    /// The forecast of a variant, which shares its sampling error with that of the unchanged design.
    pub(crate) fn paired(
        &self,
        scenario: &Scenario,
        baseline: &DesignForecast,
        progress: &dyn ProgressObserver,
    ) -> Result<Option<DesignForecast>, RunError> {
        let baseline = (&baseline.forecast, baseline.request_forecast.as_ref());
        let result = self.evaluator.forecast_variant(
            Design::new(scenario, self.files),
            self.service,
            baseline,
            progress,
        )?;
        Ok(result.map(|result| DesignForecast {
            forecast: result.unavailability,
            expected: None,
            request_forecast: result.failed_requests,
            latency_forecast: result.missed_latency.map(LatencyForecast::new),
        }))
    }
}

/// The result of a forecast that only adds to an answer; none if it was interrupted.
pub fn unless_interrupted<T>(result: Result<T, RunError>) -> Result<Option<T>, RunError> {
    match result {
        Err(RunError::Interrupted) => Ok(None),
        other => other.map(Some),
    }
}
