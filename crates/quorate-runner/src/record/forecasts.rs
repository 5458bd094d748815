//! The forecasts of a design, and how they enter the record of its run at the central values.
//!
//! An uncertain input is a *range*. A *forecast* is the distribution of a figure over the ranges,
//! whereas the run has each range at its centre. A *variant* is a changed design that is only compared
//! with the original.

use super::breakdown::Breakdown;
use super::run::{EngineKind, RunOutcome};
use super::service::ServiceOutcome;
use crate::forecast::{Forecast, ForecastBasis, InputLevel};
use quorate_core::diagnostic::{Diagnosed, Diagnostic};
use std::collections::BTreeMap;

/// What became of the forecast of a design that has ranges.
pub enum ForecastResult {
    Complete(Forecasts),
    Interrupted,
    /// It was not begun. The warning says why, unless the run before it was interrupted.
    LeftOut(Option<Diagnostic>),
}

/// The forecasts of one design. A service that was never seen down has none, and a warning.
#[derive(Clone, Debug, Default)]
pub struct Forecasts {
    pub services: BTreeMap<String, ServiceForecast>,
    pub diagnostics: Vec<Diagnostic>,
    /// The work that they took.
    pub events: u64,
}

/// The forecasts of one service.
#[derive(Clone, Debug)]
pub struct ServiceForecast {
    pub unavailability: Forecast,
    /// The share of requests that fail, if the service has a demand or a `success` share.
    pub failed_requests: Option<Forecast>,
    /// The share of requests that miss the latency objective, and the share that may.
    pub missed_latency: Option<(Forecast, f64)>,
    /// What the mean of `unavailability` consists of; none for a variant.
    pub expected: Option<Breakdown>,
    pub(crate) engine: EngineKind,
    /// The number of draws of the inputs behind the mean.
    pub(crate) points: usize,
    /// Whether each simulated incident drew its own inputs, or each draw got a model.
    pub(crate) drawn: InputLevel,
}

impl ServiceForecast {
    fn basis(&self) -> ForecastBasis {
        ForecastBasis {
            engine: self.engine.name(),
            points: self.points,
            sampling_error: self.unavailability.sampling_error(),
            inputs: self.unavailability.input_shares(),
            drawn: self.drawn.clone(),
        }
    }
}

impl RunOutcome {
    /// This record with these forecasts. Complete ones replace any earlier ones of their services;
    /// otherwise only a warning is added.
    #[doc(hidden)]
    #[must_use]
    pub fn with_forecasts(mut self, result: ForecastResult) -> RunOutcome {
        // Even without a forecast, readers must know that the central figures are not the means.
        for (_, service) in &mut self.services {
            service.has_ranges = true;
        }
        let record = match result {
            ForecastResult::Complete(forecasts) => self.with_complete_forecasts(forecasts),
            ForecastResult::Interrupted => {
                self.cut_short(Some(Diagnostic::warning("forecast-interrupted")))
            }
            ForecastResult::LeftOut(warning) => self.with_first_diagnostics(warning),
        };
        // A comparison may have copied one service under the name `main`. That copy needs the forecast
        // too.
        record.with_main_renewed()
    }

    fn with_complete_forecasts(mut self, mut forecasts: Forecasts) -> RunOutcome {
        for (name, service) in &mut self.services {
            if let Some(result) = forecasts.services.remove(name) {
                add_to_service(service, result, self.confidence);
            }
        }
        // The warnings about earlier forecasts no longer apply.
        self.edit_diagnostics(|all| all.retain(|earlier| !is_about_forecast(earlier)));
        self.further_events += forecasts.events;
        self.with_diagnostics(forecasts.diagnostics)
    }

    /// The warnings about its forecasts, or about their absence.
    #[doc(hidden)]
    pub fn forecast_warnings(&self) -> Vec<Diagnostic> {
        let all = self.diagnostics.iter().cloned();
        all.filter(is_about_forecast).collect()
    }
}

fn is_about_forecast(diagnostic: &Diagnostic) -> bool {
    diagnostic.code.starts_with("forecast-")
}

fn add_to_service(service: &mut ServiceOutcome, result: ServiceForecast, confidence: f64) {
    service.forecast_basis = Some(result.basis());
    service.expected = result.expected;
    service.forecast = Some(result.unavailability);
    service.request_forecast = result.failed_requests;
    let load = service.load.as_mut();
    if let Some(objective) = load.and_then(|load| load.latency_objective.as_mut()) {
        let missed = result.missed_latency.as_ref();
        objective.expected_missed_share = missed.map(|(share, _)| share.expected(confidence));
    }
    service.latency_forecast = result.missed_latency;
    // `claimed` is the availability that the scenario states. It is judged by what users experience:
    // the failed requests if they clearly exceed the downtime, and else the downtime.
    let judged = service.experienced_forecast().zip(service.claimed);
    // `1 - claimed` has lost digits, so a little slack lets an exact result meet its own value.
    service.claim_probability = judged.map(|(forecast, claimed)| {
        forecast.probability_within((1.0 - claimed) * (1.0 + 1e-6) + f64::EPSILON)
    });
}
