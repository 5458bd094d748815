//! The pilot of a forecast: small samples that find out where a design's downtime lies, and yield the
//! plan for the main sample.
//!
//! A *point* is one draw of the uncertain inputs. It is usually evaluated by sampling *incidents*, the
//! periods from a fault until the cluster is healthy again. An input is drawn either *per model*, once
//! for a point, or anew by each incident. The pilot adapts two parts of the plan:
//!
//! - the *proposal*, the importance-sampling distribution of the per-model inputs;
//! - the *allocation*, the number of incidents in each stratum (class of incidents).

use super::{PointModels, Sampler};
use crate::estimators::forecaster::evaluator::Method;
use crate::estimators::forecaster::plan::{FIRST_PILOT, ForecastPlan};
use crate::estimators::forecaster::proposal::{Proposal, effective_points};
use crate::estimators::forecaster::sample::ForecastSample;
use crate::execution::RunError;
use crate::forecast::points::Series;
use crate::forecast::{DrawLevel, LevelReason};
use quorate_engine::engine::incidents::Allocation;
use std::sync::Arc;

/// The most rounds of a pilot. Each improves the plan, but adds nothing to the mean.
pub(super) const MAX_PILOT_ROUNDS: usize = 3;
/// A pilot continues while the effective sample size (Kish) of its last round is below this share of
/// its points. A few points then carry the mean, so the proposal is still poor.
const MIN_EFFECTIVE_SHARE: f64 = 0.125;
/// A pilot also continues until it has this many points for each per-model input. With fewer, the
/// regressions behind the proposal overlook inputs that matter.
const POINTS_PER_INPUT: usize = 2;

impl Sampler<'_> {
    /// Runs the pilot in rounds, each by the plan from those before it, and returns its points with the
    /// final plan. The first round has the same inputs and incidents in all similar designs.
    pub(super) fn pilot(&self, models: &PointModels<'_>) -> Result<ForecastSample, RunError> {
        let mut plan = ForecastPlan {
            services: self.evaluator.services.clone(),
            levels: self.levels.clone(),
            proposal: Proposal::wide(&self.per_model()),
            per_model: self.per_model(),
            work: self.initial_work.clone(),
            later_work: None,
        };
        if self.levels.reason == Some(LevelReason::Solved) {
            // The design has a small exact Markov chain, so its points are solved and not simulated.
            plan.work.method = Method::Solve;
        }
        let (mut points, size) = (Vec::new(), self.effort.pilot_points);
        let (mut totals, mut overlaps) = (Vec::new(), Vec::new());
        let mut has_plain_point = false;
        for round in 0..MAX_PILOT_ROUNDS {
            let (first, before) = (FIRST_PILOT + round * size, points.len());
            for (point, result) in self.evaluate(models, first..first + size, &plan)? {
                // A point that fails is skipped. The pilot only guides the plan, and the main sample
                // counts its own failures.
                if let Ok(mut evaluation) = result {
                    // Totals are not divided into strata if the cluster was too seldom healthy for
                    // incidents, so that plain simulation took their place.
                    has_plain_point |= evaluation.totals.is_undivided();
                    // Outages from overlapping faults are too rare for a pilot. These proxies let the
                    // proposal aim at them all the same.
                    overlaps.push(evaluation.overlaps);
                    totals.push(evaluation.totals.scaled(point.weight));
                    points.push(point.completed(&mut evaluation));
                }
            }
            // If incidents draw all inputs, there is no proposal to fit, so one round is enough. All
            // points then have the same model, and the usual Neyman allocation applies.
            if self.levels.level() == DrawLevel::Incident {
                if let Method::Incidents { allocation, .. } = &mut plan.work.method {
                    *allocation = Allocation::neyman(&totals, self.effort.events);
                }
                break;
            }
            let measures = self.all_series(&points);
            plan.proposal = Proposal::fitted(
                self.dimensions,
                &plan.per_model,
                &points,
                &measures,
                &overlaps,
            );
            if let Method::Incidents {
                allocation,
                has_trial,
                ..
            } = &mut plan.work.method
            {
                // Here the rates differ from point to point, so this form of Neyman allocation lets a
                // stratum's count follow its rate.
                *allocation = Allocation::over_ranges(&totals, self.effort.events);
                // Some points then choose between incidents and plain simulation. A choice by their own
                // result would bias it, so a separate trial simulation makes it.
                *has_trial = has_plain_point;
            }
            let has_enough_effective_points = |series: &Series| {
                effective_points(&series.totals[before..], &points[before..])
                    >= MIN_EFFECTIVE_SHARE * size as f64
            };
            // However many inputs there are, the pilot need not outgrow the first batch of the main
            // sample (`first_points`).
            let needed = (POINTS_PER_INPUT * plan.per_model.len()).min(self.effort.first_points);
            if (round + 1) * size >= needed && measures.iter().all(has_enough_effective_points) {
                break;
            }
        }
        Ok(ForecastSample::after(points, Arc::new(plan)))
    }
}
