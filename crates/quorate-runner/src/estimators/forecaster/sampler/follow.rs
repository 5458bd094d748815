//! Samples a *variant*, a changed design, at the points of its unchanged *baseline*. A point is one
//! draw of the uncertain inputs with its random numbers, so the noise that both designs share cancels
//! in their paired difference.
//!
//! A design's *levels* say which inputs are drawn once for a point's model, and which are drawn anew by
//! each simulated incident.

use super::{Sampler, Tested};
use crate::estimators::forecaster::evaluator::Method;
use crate::estimators::forecaster::plan::ForecastPlan;
use crate::estimators::forecaster::sample::ForecastSample;
use crate::forecast::Mean;
use crate::forecast::points::Measure;
use quorate_engine::estimate::Moments;
use std::sync::Arc;

/// A difference may have this many times the relative error that a forecast aims at. It is much smaller
/// than the forecast, so the same precision would cost far more.
const DIFFERENCE_FACTOR: f64 = 3.0;
/// A standard error of this fraction of the one allowed for the baseline always suffices. Otherwise a
/// difference near zero would never count as precise.
const BASELINE_FRACTION: f64 = 0.4;

/// Only the first service of a variant is forecast.
const FORECAST_SERVICE: usize = 0;

impl Sampler<'_> {
    /// Evaluates the points of the `baseline` in batches, until the difference in this measure is
    /// precise or the points run out. The caller has checked that both designs draw the same inputs per
    /// model.
    ///
    /// The outer error ends the run. The inner one rejects the levels: the sample shows that incidents
    /// cannot draw some of the variant's inputs well.
    pub fn follow(&self, baseline: &Mean, measure: Measure) -> Tested {
        let mut plan = ForecastPlan::of(baseline).clone();
        // The levels also say how the inputs scale a design's rates and durations, and that is the
        // variant's own.
        plan.levels = self.levels.clone();
        // The variant keeps the baseline's method if it can use it, and otherwise takes its own initial
        // one.
        let suits = match plan.work.method {
            Method::Solve => self.evaluator.is_solvable(),
            // A sampler starts with incidents whenever its design allows them.
            Method::Incidents { .. } => {
                matches!(self.initial_work.method, Method::Incidents { .. })
            }
            Method::Simulate => true,
        };
        if !suits {
            plan.work = self.initial_work.clone();
        }
        let plan = Arc::new(plan);
        self.with_models(&|models| {
            // The plan is given, so no pilot is needed to make one.
            let pilot = Vec::new();
            let mut sample = ForecastSample::after(pilot, plan.clone());
            while sample.drawn == 0
                || sample.drawn < baseline.values.len()
                    && !self.resolves_difference(&sample, baseline, measure)
            {
                self.extend(models, &mut sample, self.effort.batch)?;
            }
            Ok(match self.test_levels(&sample) {
                Some(rejection) => Err(rejection),
                None => Ok(sample),
            })
        })
    }

    /// Whether the standard error of the paired differences is small enough, by either constant above.
    fn resolves_difference(
        &self,
        sample: &ForecastSample,
        baseline: &Mean,
        measure: Measure,
    ) -> bool {
        let (mut differences, mut others) = (Moments::new(), Moments::new());
        // Points are drawn by importance sampling, so each value is multiplied by its likelihood
        // ratio. The baseline's values already are.
        for (value, other) in sample
            .weighted(&self.series(&sample.points, FORECAST_SERVICE, measure))
            .into_iter()
            .zip(&baseline.values)
        {
            differences.push(value - other);
            others.push(*other);
        }
        let size =
            (DIFFERENCE_FACTOR * differences.mean().abs()).max(BASELINE_FRACTION * others.mean());
        differences.standard_error() <= self.effort.error * size
    }
}
