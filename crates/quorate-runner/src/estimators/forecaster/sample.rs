//! The evaluated points of one design, and their weighted sums.
//!
//! A *point* is one draw of the uncertain inputs by importance sampling, and its weight is its
//! likelihood ratio. The points belong in turn to several independent scramblings of a Sobol sequence.
//! Those of the *pilot* only shaped the plan, and stay out of the mean.

use super::evaluator::Method;
use super::plan::ForecastPlan;
use crate::execution::RunError;
use crate::forecast::points::{Point, Series};
use crate::forecast::{DrawLevel, SCRAMBLINGS};
use quorate_engine::engine::incidents::{IncidentTotals, ScalingId};
use std::sync::Arc;

/// Reading and building a design takes about as long as this many events.
const POINT_EVENTS: u64 = 1_000;

pub(super) struct ForecastSample {
    pub plan: Arc<ForecastPlan>,
    /// The pilot's points, followed from `first_averaged` by the averaged ones.
    pub points: Vec<Point>,
    pub first_averaged: usize,
    /// The points drawn after the pilot, including those that could not be evaluated.
    pub drawn: usize,
    /// The weight and the error of each point that could not be evaluated.
    pub failures: Vec<(f64, RunError)>,
    /// The weighted sum over each scrambling.
    pub totals: Vec<IncidentTotals>,
    /// The uncertain rates whose faults so seldom overlap that their downtime is proportional to them.
    pub rare_rates: Vec<ScalingId>,
}

impl ForecastSample {
    /// A sample without any averaged point yet.
    pub fn after(pilot: Vec<Point>, plan: Arc<ForecastPlan>) -> ForecastSample {
        ForecastSample {
            plan,
            first_averaged: pilot.len(),
            points: pilot,
            drawn: 0,
            failures: Vec::new(),
            totals: vec![IncidentTotals::default(); SCRAMBLINGS],
            rare_rates: Vec::new(),
        }
    }

    pub fn is_solved(&self) -> bool {
        matches!(self.plan.work.method, Method::Solve)
    }

    /// The number of times that the inputs were drawn, for reports.
    ///
    /// At the level `Model`, each point draws all inputs once. At the other levels, every simulated
    /// incident draws some or all of them anew, so the incidents of all strata are counted.
    pub fn draws(&self) -> usize {
        if self.plan.levels.level() == DrawLevel::Model {
            return self.drawn;
        }
        let strata = self.totals.iter().flat_map(|totals| &totals.strata);
        strata.map(|totals| totals.samples as usize).sum()
    }

    /// The probability of the inputs that could not be evaluated.
    pub fn failed_share(&self) -> f64 {
        let failed: f64 = self.failures.iter().map(|(weight, _)| weight).sum();
        let others: f64 = self.points[self.first_averaged..]
            .iter()
            .map(|point| point.weight)
            .sum();
        failed / (failed + others)
    }

    /// The term of each drawn point in the mean of a measure, whose values are the `series`. Dividing
    /// by the probability of the valid inputs makes it the mean over those alone.
    ///
    /// The series' `floor` is a part that all points have, as under a permanent overload. It is known
    /// exactly, and weighting it would only add the noise of the weights. So only the excess over it is
    /// weighted, and a point that failed has no excess.
    pub fn weighted(&self, series: &Series) -> Vec<f64> {
        let (mut values, valid) = (vec![series.floor; self.drawn], 1.0 - self.failed_share());
        for (point, value) in self
            .points
            .iter()
            .zip(&series.totals)
            .skip(self.first_averaged)
        {
            values[point.number] += point.weight * (value - series.floor) / valid;
        }
        values
    }

    /// The work of all its points, in events. The pilot's points are taken to cost as much as the
    /// others, of which there must be some.
    pub fn events(&self) -> u64 {
        let simulated: u64 = self.totals.iter().map(|totals| totals.events).sum();
        self.points.len() as u64 * (POINT_EVENTS + simulated / self.drawn as u64)
    }

    /// The mean of each scrambling, by cause.
    pub fn mean_totals(&self) -> Vec<IncidentTotals> {
        let points = (self.drawn / SCRAMBLINGS) as f64 * (1.0 - self.failed_share());
        self.totals
            .iter()
            .map(|totals| totals.scaled(1.0 / points))
            .collect()
    }
}
