//! Turns the sample of a design into the forecasts of its services.
//!
//! A forecast describes a measure, such as downtime, over the design's uncertain inputs. It has two
//! parts:
//!
//! - The *mean* is the weighted average over the sampled *points*, each a draw of the inputs.
//! - The *response* is a regression of the measure on the inputs. Its values in the equally likely
//!   [`Cases`] give the percentiles.
//!
//! The [`DrawLevel`] says where the inputs were drawn. At `Model`, each point drew them all for a model
//! of its own. At `Incident`, each simulated incident (the period from a fault until the cluster is
//! healthy again) drew them anew. At `Both`, each did so for some.

use super::sample::ForecastSample;
use super::sampler::Sampler;
use super::tails::Tails;
use super::{Baseline, Forecasts, ServiceForecast};
use crate::execution::RunError;
use crate::forecast::points::Measure;
use crate::forecast::{
    Cases, DrawLevel, FORECAST_CONFIDENCE, Forecast, InputLevel, Mean, Response,
};
use crate::record::EngineKind;
use quorate_core::diagnostic::Diagnostic;
use std::sync::Arc;

/// A forecast whose mean or outer percentiles have a larger relative error gets a warning.
const IMPRECISE: f64 = 0.35;
/// There is no forecast if this share of the inputs cannot be evaluated.
const MAX_FAILED: f64 = 0.5;

pub(super) struct ForecastSummary<'a> {
    pub sampler: &'a Sampler<'a>,
    pub sample: ForecastSample,
    pub cases: &'a Arc<Cases>,
    /// Whether the design is a variant of another. Only its first service is then forecast, without its
    /// causes.
    pub is_variant: bool,
    /// The forecasts of the unchanged design, if this variant was sampled at the same points.
    pub baseline: Option<Baseline<'a>>,
}

impl ForecastSummary<'_> {
    /// Adds the forecast of each service, and warnings about those that are missing or imprecise.
    pub fn add_to(&self, forecasts: &mut Forecasts) -> Result<(), RunError> {
        let ForecastSummary {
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
        let breakdowns = if self.is_variant {
            Vec::new()
        } else {
            sampler.evaluator.breakdowns(&sample.mean_totals())?
        };
        let mut breakdowns = breakdowns.into_iter();
        let count = if self.is_variant { 1 } else { usize::MAX };
        for (service, name) in sampler.evaluator.services.iter().enumerate().take(count) {
            let measures = sampler.evaluator.measures(service);
            let optional = |measure| {
                measures
                    .contains(&measure)
                    .then(|| self.forecast(service, measure))
            };
            let result = ServiceForecast {
                unavailability: self.forecast(service, Measure::Downtime),
                failed_requests: optional(Measure::FailedRequests),
                missed_latency: optional(Measure::MissedLatency)
                    .zip(sampler.evaluator.allowed_misses(service)),
                expected: breakdowns.next(),
                points: sample.draws(),
                drawn: self.input_level(service),
                engine: if sample.is_solved() {
                    EngineKind::Solve
                } else {
                    EngineKind::Simulate
                },
            };
            // A sample without any outage says nothing about the downtime, whereas a solved zero is
            // exact.
            if result.unavailability.mean <= 0.0 && !sample.is_solved() {
                forecasts
                    .diagnostics
                    .push(Diagnostic::warning("forecast-without-outages").service(name));
                continue;
            }
            let warnings = imprecision_warnings(&result).map(|warning| warning.service(name));
            forecasts.diagnostics.extend(warnings);
            let beyond_ranges = (!self.is_variant).then(|| self.tails(service).warning());
            (forecasts.diagnostics).extend(beyond_ranges.flatten().map(|all| all.service(name)));

            forecasts.services.insert(name.clone(), result);
        }
        // Fitting a response evaluates some points again. After an interruption those evaluations fail
        // silently, and the percentiles would be wrong, so it is reported here.
        sampler.check_interrupted()
    }

    /// The check of whether a service's mean rests on inputs beyond the stated ends of their ranges.
    fn tails(&self, service: usize) -> Tails<'_> {
        let evaluator = self.sampler.evaluator;
        Tails {
            sample: &self.sample,
            ranges: evaluator.scenario.ranges(),
            service,
            in_model: self.sampler.service_indices[service],
            horizon_s: evaluator.config.horizon.seconds(),
        }
    }

    /// Records for the user at which level the inputs were drawn, and why.
    fn input_level(&self, service: usize) -> InputLevel {
        let (sampler, levels) = (self.sampler, &self.sampler.levels);
        let ranges = sampler.evaluator.scenario.ranges().iter().enumerate();
        // The inputs are listed only at `Both`. At the other levels, all or none are drawn per model.
        let per_model = ranges
            .filter(|(input, _)| levels.level() == DrawLevel::Both && levels.is_per_model(*input));
        InputLevel {
            level: levels.level(),
            reason: levels.reason,
            per_model: per_model.map(|(_, range)| range.label()).collect(),
            // The share of the time in which the cluster is not healthy, weighted by the downtime of
            // the incidents. Drawing per incident assumes that it is small. `Model` makes no such
            // assumption.
            unhealthy_share: (levels.level() != DrawLevel::Model).then(|| {
                let harm = sampler.harm(&self.sample, service, Measure::Downtime);
                harm.unhealthy_share()
            }),
        }
    }

    /// The mean and the response of one measure of a service.
    fn forecast(&self, service: usize, measure: Measure) -> Forecast {
        let ForecastSummary {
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
        // A variant has only the first points of its baseline, whose full sample improves the mean as a
        // control variate. The mean also keeps the sampling plan, so that later variants can use the
        // same points.
        let mean = Mean::new(sample.weighted(&series), sample.plan.clone(), baseline);
        // The sampled incidents, each with its inputs and what it adds to the measure.
        let harm = sampler.harm(sample, service, measure);
        // At this level all points have the same model, so the regression is on the incidents alone.
        if sampler.levels.level() == DrawLevel::Incident {
            return Forecast::new(mean, Response::of_incidents(harm, self.cases.clone()));
        }
        // Otherwise it is on the points. To check the fit, the points that it misses most are evaluated
        // again with other random numbers, which tells noise from a wrong shape.
        let repeat = |index: usize, repetition: usize| {
            let evaluation = sampler.repeat(&sample.points[index], repetition, &sample.plan)?;
            Some(evaluation.services[service].total(measure))
        };
        let response = Response::fit(
            &sample.points,
            &series,
            harm,
            sample.is_solved(),
            self.cases.clone(),
            &repeat,
        );
        Forecast::new(mean, response)
    }
}

/// A warning if a mean of the service is imprecise, and one if the outer percentiles of its downtime are.
fn imprecision_warnings(result: &ServiceForecast) -> impl Iterator<Item = Diagnostic> {
    let means = result
        .failed_requests
        .iter()
        .chain([&result.unavailability]);
    let error_of_means = means
        .map(|forecast| forecast.expected(FORECAST_CONFIDENCE).high / forecast.mean - 1.0)
        .fold(0.0, f64::max);
    let errors = [
        (
            Diagnostic::warning("forecast-mean-imprecise"),
            error_of_means,
        ),
        (
            Diagnostic::warning("forecast-imprecise"),
            result.unavailability.sampling_error(),
        ),
    ];
    errors
        .into_iter()
        .filter(|(_, error)| *error > IMPRECISE)
        .map(|(warning, error)| warning.value("factor", 1.0 + error))
}
