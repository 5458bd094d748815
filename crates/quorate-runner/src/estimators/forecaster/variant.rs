//! Forecasts a *variant*, a changed design, so that its difference from the unchanged *baseline* is
//! precise.
//!
//! A forecast averages the downtime over the uncertain inputs. The [`Levels`] say how each input is
//! drawn: *per model*, once for each *point* of the sample, or *per incident*, anew for each simulated
//! fault. A variant takes the first of these ways that works:
//!
//! 1. If it only scales the rates of rare faults, the baseline's incidents get other weights, and
//!    nothing is simulated.
//! 2. If it can draw at the baseline's levels, it is simulated at the baseline's first points, on
//!    common random numbers.
//! 3. Otherwise it gets a sample of its own.

use super::evaluator::PointEvaluator;
use super::levels::Levels;
use super::plan::ForecastPlan;
use super::sample::ForecastSample;
use super::sampler::Sampler;
use super::summary::ForecastSummary;
use super::{Baseline, Forecaster, Forecasts, ServiceForecast, sample};
use crate::design::Design;
use crate::execution::{ProgressObserver, RunError};
use crate::forecast::points::Measure;
use crate::forecast::{Cases, DrawLevel, Forecast, InputLevel, Mean, Response};
use crate::record::EngineKind;
use std::sync::Arc;

/// The service that is forecast comes first among those of a variant's evaluator.
const FORECAST_SERVICE: usize = 0;
/// A variant may always try incident sampling. Where that fails, its points fall back to plain simulation.
const TAKES_INCIDENTS: bool = true;

impl Forecaster {
    /// Forecasts one service of a variant. `baseline` has the unchanged design's forecasts of downtime
    /// and, if it has requests, of failed requests. None if the variant lacks the service or cannot be
    /// simulated, or if the baseline was read from a file and so has no sample.
    pub fn forecast_variant(
        &self,
        design: Design<'_>,
        service: &str,
        baseline: Baseline<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<Option<ServiceForecast>, RunError> {
        let exists = |name: &str| design.scenario.service(name).is_some();
        // The difference has to be precise in failed requests if there are any, and otherwise in
        // downtime.
        let (judged, measure) = match baseline {
            (_, Some(requests)) => (requests, Measure::FailedRequests),
            (downtime, None) => (downtime, Measure::Downtime),
        };
        let Some(mean) = judged.average().filter(|_| exists(service)) else {
            return Ok(None);
        };
        // An incident ends when all simulated services are up. So the variant keeps the baseline's
        // other services, and its incidents end at the same moments.
        let others = ForecastPlan::of(mean).services.iter();
        let others = others.filter(|name| *name != service && exists(name));
        let services = [service.to_owned()].into_iter().chain(others.cloned());
        let evaluator = self.evaluator(design, services.collect(), observer);
        let cases = self.cases(design.scenario);
        let levels = levels_like(ForecastPlan::of(mean), &evaluator, &cases);
        // Way 1 is closed to a service with a latency objective, because the baseline passes no
        // forecast of that.
        if evaluator.allowed_misses(FORECAST_SERVICE).is_none()
            && let Some(forecast) = rescaled(baseline, &levels, &cases)
        {
            return Ok(Some(forecast));
        }
        // Incidents start from states of a plain simulation. Using the baseline's makes the incidents
        // that the change does not affect cancel exactly. Way 1 simulates nothing, and so had no need
        // of this.
        let levels = levels.starting_like(&ForecastPlan::of(mean).levels);
        let VariantSample {
            sampler,
            sample,
            is_paired,
        } = match sample_variant(&evaluator, levels, &cases, mean, measure) {
            // A variant that cannot be simulated has no forecast, and does not end the analysis.
            Err(RunError::Play { .. }) => return Ok(None),
            other => other?,
        };
        let summary = ForecastSummary {
            sampler: &sampler,
            sample,
            cases: &cases,
            is_variant: true,
            baseline: is_paired.then_some(baseline),
        };
        let mut all = Forecasts::default();
        summary.add_to(&mut all)?;
        Ok(all.services.remove(service))
    }
}

/// The levels of a variant. Every input that the baseline draws per model is drawn so here too, so that
/// both can have the same points. The variant's own structure decides for the others.
fn levels_like(baseline: &ForecastPlan, evaluator: &PointEvaluator<'_>, cases: &Cases) -> Levels {
    let inputs = 0..cases.dimensions.len();
    // `reason` says why the baseline draws some inputs per model, and is none if it draws none so. At
    // `DrawLevel::Model` it draws all of them so.
    match (baseline.levels.level(), baseline.levels.reason) {
        (DrawLevel::Model, Some(reason)) => Levels::all_per_model(inputs.len(), reason),
        (_, Some(reason)) => {
            // Inputs of two designs are matched by their Sobol dimension.
            let per_model =
                inputs.filter(|input| baseline.per_model.contains(&cases.dimensions[*input]));
            Levels::by_structure(evaluator).moving(&Vec::from_iter(per_model), reason)
        }
        (_, None) => Levels::by_structure(evaluator),
    }
}

/// Way 1: the forecasts from the incidents of the baseline, with other weights. None if the variant
/// changes more than the rates of rare faults.
fn rescaled(
    (downtime, requests): Baseline<'_>,
    levels: &Levels,
    cases: &Arc<Cases>,
) -> Option<ServiceForecast> {
    let of_baseline = downtime.average()?;
    let plan = ForecastPlan::of(of_baseline);
    let factors = levels.factors_over(&plan.levels)?;
    let rescale = |forecast: &Forecast| {
        let harm = forecast.harm()?.rescaled(&factors)?;
        // The reweighted sample has all points of the baseline, so it needs no control variate.
        let mean = Mean::new(harm.values(), of_baseline.plan.clone(), None);
        Some(Forecast::new(
            mean,
            Response::of_incidents(harm, cases.clone()),
        ))
    };
    Some(ServiceForecast {
        unavailability: rescale(downtime)?,
        failed_requests: requests.and_then(rescale),
        missed_latency: None,
        expected: None,
        engine: EngineKind::Simulate,
        points: 0,
        drawn: InputLevel::default(),
    })
}

struct VariantSample<'a> {
    sampler: Sampler<'a>,
    sample: ForecastSample,
    /// Whether it has the points of the baseline.
    is_paired: bool,
}

/// Ways 2 and 3: samples a variant at the points of the `baseline`, or at its own if it needs other levels.
fn sample_variant<'a>(
    evaluator: &'a PointEvaluator<'a>,
    mut levels: Levels,
    cases: &'a Cases,
    baseline: &Mean,
    measure: Measure,
) -> Result<VariantSample<'a>, RunError> {
    let sampler = Sampler::new(
        evaluator,
        levels.clone(),
        &cases.dimensions,
        TAKES_INCIDENTS,
    )?;
    let has_same_levels = levels.level() == ForecastPlan::of(baseline).levels.level()
        && (levels.level() == DrawLevel::Model
            || sampler.per_model() == ForecastPlan::of(baseline).per_model);
    if has_same_levels {
        match sampler.follow(baseline, measure)? {
            Ok(sample) => {
                return Ok(VariantSample {
                    sampler,
                    sample,
                    is_paired: true,
                });
            }
            // The sample shows that incidents cannot draw some inputs well in the variant, for example
            // because its cluster is often unhealthy. Those inputs move to the models.
            Err(rejection) => levels = levels.after(&rejection),
        }
    }
    let (sampler, sample) = sample(evaluator, levels, cases, TAKES_INCIDENTS)?;
    Ok(VariantSample {
        sampler,
        sample,
        is_paired: false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{self, NoProgress};
    use quorate_core::automaton::Nanos;
    use quorate_core::scenario::{NoFiles, Scenario};

    const YEAR: Nanos = Nanos(31_557_600_000_000_000);

    /// A pair with a dependency whose MTBF lies between `years` and four times that.
    fn design(years: u32, repair: &str) -> Scenario {
        testing::scenario(&format!(
            "schema = 1\nname = 't'\n[[node]]\nname = 's'\ncount = 2\nmtbf = '100y'\nmttr = '1h'\n\
             [process.app]\n[maintenance.m]\nevery = '99y'\ndo = 'restart'\n\
             [dependency.db]\nmtbf = {{ between = ['{years}y', '{}y'] }}\nmttr = '{repair}'\n\
             [service.x]\nup = 'any(node.up) and any(dependency.db)'",
            4 * years
        ))
    }

    /// The downtime of a variant over that of its design, and the inputs that were drawn for it.
    fn effect(variant: &Scenario) -> (f64, usize) {
        let (base, observer) = (design(2, "1h"), NoProgress::default());
        let config = testing::effort(100, YEAR);
        let forecaster =
            Forecaster::new(&[Design::new(&base, &NoFiles)], &config).expect("it has a range");
        let central =
            crate::estimators::simulation::run(&base, &NoFiles, &config, &observer).expect("a run");
        let all = forecaster.forecast(
            Design::new(&base, &NoFiles),
            &["x".to_owned()],
            &central,
            &observer,
        );
        let before = &all.expect("a forecast").services["x"].unavailability;
        let after = forecaster.forecast_variant(
            Design::new(variant, &NoFiles),
            "x",
            (before, None),
            &observer,
        );
        let after = after.expect("no error").expect("a forecast");
        (after.unavailability.mean / before.mean, after.points)
    }

    #[test]
    fn a_halved_rare_rate_halves_its_downtime_without_simulation() {
        let (ratio, draws) = effect(&design(4, "1h"));
        assert!((ratio - 0.5).abs() < 1e-3, "{ratio}");
        assert_eq!(draws, 0);
    }

    #[test]
    fn a_halved_duration_is_simulated() {
        let (ratio, draws) = effect(&design(2, "30min"));
        assert!((ratio - 0.5).abs() < 0.01, "{ratio}");
        assert!(draws > 0);
    }
}
