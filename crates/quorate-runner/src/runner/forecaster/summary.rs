//! Turns the sample of a design into the forecasts of its services.

use super::points::Measure;
use super::sampler::{Sample, Sampler};
use super::{Baseline, Forecasts, ServiceForecast};
use crate::diagnostic::Diagnostic;
use crate::runner::RunError;
use crate::runner::forecast::{Cases, FORECAST_CONFIDENCE, Forecast, Mean, Response};
use crate::runner::outcome::EngineKind;
use std::sync::Arc;

/// A forecast whose mean or ends have a larger relative error gets a warning.
const IMPRECISE: f64 = 0.35;
/// There is no forecast if this share of the inputs cannot be evaluated.
const MAX_FAILED: f64 = 0.5;

pub(super) struct Summary<'a> {
    pub sampler: &'a Sampler<'a>,
    pub sample: Sample,
    pub cases: &'a Arc<Cases>,
    /// For a variant, the forecasts of the design whose plan it has followed.
    pub baseline: Option<Baseline<'a>>,
}

impl Summary<'_> {
    pub fn add_to(&self, forecasts: &mut Forecasts) -> Result<(), RunError> {
        let Summary {
            sampler, sample, ..
        } = self;
        forecasts.events += sample.events();
        if let Some((_, reason)) = sample.failures.first() {
            let share = sample.failed_share();
            let warning = if share < MAX_FAILED {
                Diagnostic::warning("forecast-cases-left-out")
            } else {
                Diagnostic::warning("forecast-impossible")
            };
            forecasts.diagnostics.push(
                warning
                    .value("share", share)
                    .value("reason", reason.to_string()),
            );
            if share >= MAX_FAILED {
                return Ok(());
            }
        }
        let breakdowns = match self.baseline {
            None => sampler.evaluator.breakdowns(&sample.mean_totals())?,
            Some(_) => Vec::new(),
        };
        let mut breakdowns = breakdowns.into_iter();
        // Only the first service of a variant is forecast.
        let count = self.baseline.map_or(usize::MAX, |_| 1);
        for (service, name) in sampler.evaluator.services.iter().enumerate().take(count) {
            let measures = sampler.measures(service);
            let optional = |measure| {
                measures
                    .contains(&measure)
                    .then(|| self.forecast(service, measure))
            };
            let result = ServiceForecast {
                unavailability: self.forecast(service, Measure::Downtime),
                failed_requests: optional(Measure::FailedRequests),
                missed_latency: optional(Measure::MissedLatency)
                    .zip(sampler.allowed_misses(service)),
                expected: breakdowns.next(),
                points: sample.drawn,
                engine: if sample.is_solved() {
                    EngineKind::Solve
                } else {
                    EngineKind::Simulate
                },
            };
            if result.unavailability.mean <= 0.0 && !sample.is_solved() {
                forecasts
                    .diagnostics
                    .push(Diagnostic::warning("forecast-without-outages").service(name));
                continue;
            }
            let means = result
                .failed_requests
                .iter()
                .chain([&result.unavailability]);
            let errors = means
                .map(|forecast| forecast.expected(FORECAST_CONFIDENCE).high / forecast.mean - 1.0);
            for (warning, error) in [
                (
                    Diagnostic::warning("forecast-mean-imprecise"),
                    errors.fold(0.0, f64::max),
                ),
                (
                    Diagnostic::warning("forecast-imprecise"),
                    result.unavailability.sampling_error(),
                ),
            ] {
                if error > IMPRECISE {
                    forecasts
                        .diagnostics
                        .push(warning.service(name).value("factor", 1.0 + error));
                }
            }

            forecasts.services.insert(name.clone(), result);
        }
        // An interruption would look like a surface that fails its check.
        sampler.check_interrupted()
    }

    fn forecast(&self, service: usize, measure: Measure) -> Forecast {
        let Summary {
            sampler, sample, ..
        } = self;
        let series = sampler.series(&sample.points, service, measure);
        let baseline = self
            .baseline
            .and_then(|(downtime, requests)| match measure {
                Measure::Downtime => Some(downtime),
                Measure::FailedRequests => requests,
                Measure::MissedLatency => None,
            });
        let mean = Mean::new(sample.weighted(&series), sample.plan.clone(), baseline);

        let repeat = |index: usize, repetition: usize| {
            let evaluation = sampler.repeat(&sample.points[index], repetition, &sample.plan)?;
            Some(evaluation.services[service].total(measure))
        };
        let response = Response::fit(
            &sample.points,
            &series,
            sample.is_solved(),
            self.cases.clone(),
            &repeat,
        );
        Forecast::new(mean, response)
    }
}
