//! Samples one design over its uncertain inputs, for a forecast of its downtime and other measures.
//!
//! A *point* is one draw of the inputs by importance sampling, as standard normal *scores*, with 0 at
//! the centre of each range. It is usually evaluated by sampling *incidents*, the periods from a fault
//! until the cluster is healthy again, in *strata* (classes). The [`Levels`] say how each input is
//! drawn:
//!
//! - *per model*: once for a point, which gets a model of its own;
//! - *per incident*: anew by each incident. This shortcut assumes a cluster that is usually healthy.
//!
//! The [`DrawLevel`] sums that up as `Model`, `Incident` or `Both`. Sampling has three steps:
//!
//! 1. A pilot finds where the downtime lies, and yields a plan. It stays out of the mean, which it
//!    would bias.
//! 2. Points are added until every measure is precise. They belong in turn to independent scramblings
//!    of a Sobol sequence.
//! 3. Along the way, the sample tests the assumptions of the shortcut. If they fail, it is rejected,
//!    and the caller starts again with more inputs per model.

mod follow;
mod pilot;

use super::effort::Effort;
use super::evaluator::{Evaluate, Method, PointEvaluator, PointResult, Work};
use super::layout::Layout;
use super::level_test::{self, Rejection};
use super::levels::Levels;
use super::plan::{FIRST_PILOT, FIRST_REPEAT, ForecastPlan};
use super::sample::ForecastSample;
use crate::execution::{RunError, parallel};
use crate::forecast::points::{Measure, Point, Series};
use crate::forecast::{DrawLevel, HarmSample, LevelReason, Replication, SCRAMBLINGS};
use pilot::MAX_PILOT_ROUNDS;
use quorate_core::scenario::range::Range;
use quorate_engine::engine::incidents::{Allocation, IncidentTotals};
use quorate_engine::estimate::Moments;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The fewest incidents of each stratum at a point, before a pilot has allocated them. Fewer would show
/// no variance.
const PILOT_INCIDENTS: u32 = 2;
/// Extreme inputs can leave software retrying until the horizon. So a point is given up at this
/// multiple of the usual events.
const RUNAWAY: u64 = 200;

/// The number of the point that measures the cost. No other point has it, and so its random numbers.
const PROBE_NUMBER: usize = FIRST_PILOT - 1;
/// An imprecise sample grows by its size divided by this. Small steps overshoot the needed size by little.
const GROWTH_DIVISOR: usize = 8;

/// A point with only its number, scores and weight, and its evaluation.
type Evaluated = (Point, Result<PointResult, RunError>);

/// Evaluates a point.
type PointModels<'a> = dyn Fn(&Point, &Work) -> Result<PointResult, RunError> + Sync + 'a;

/// A sample, or in the inner error the inputs that incidents must not draw. The outer error ends the
/// run.
pub(super) type Tested = Result<Result<ForecastSample, Rejection>, RunError>;

impl Point {
    /// Moves the results that a point keeps out of its evaluation.
    fn completed(self, evaluation: &mut PointResult) -> Point {
        Point {
            services: std::mem::take(&mut evaluation.services),
            incidents: std::mem::take(&mut evaluation.totals.incidents).into(),
            degraded_share: evaluation.totals.degraded_share,
            ..self
        }
    }
}

pub(super) struct Sampler<'a> {
    pub evaluator: &'a PointEvaluator<'a>,
    pub levels: Levels,
    /// For each input, its dimension of the Sobol sequence.
    dimensions: &'a [usize],
    /// The index of each service in the model.
    pub service_indices: Vec<usize>,
    effort: Effort,
    /// A point with more events is given up.
    max_events: u64,
    /// The work of a simulated point before any pilot.
    initial_work: Work,
    /// What the indices of causes stand for in the model at the central values. All totals are
    /// converted to these.
    layout: Layout,
    /// The points evaluated so far, for progress reports.
    done: AtomicU64,
}

impl<'a> Sampler<'a> {
    /// Measures the cost of a point at the central values, and sizes the work by it. Without
    /// `takes_incidents`, the points get plain simulation.
    pub fn new(
        evaluator: &'a PointEvaluator<'a>,
        levels: Levels,
        dimensions: &'a [usize],
        takes_incidents: bool,
    ) -> Result<Sampler<'a>, RunError> {
        // Incidents are sampled in `rounds`, each with start states from a plain simulation of its own.
        let method = |per_stratum, rounds| {
            if takes_incidents {
                Method::Incidents {
                    allocation: Allocation::even(per_stratum),
                    rounds,
                    // A trial run that chooses between incidents and plain simulation is added by the
                    // pilot, if it finds that the choice is open.
                    has_trial: false,
                }
            } else {
                Method::Simulate
            }
        };
        // The least possible work: one round, with one incident of each stratum.
        let minimal = Work {
            method: method(1, 1),
            plain_rounds: 1,
        };
        let (centre, no_event_limit) = (vec![0.0; dimensions.len()], u64::MAX);
        let probe = evaluator.with_model(&centre, &levels, no_event_limit, |evaluate| {
            let weight = 1.0;
            evaluate(PROBE_NUMBER, weight, &minimal)
        })?;
        let effort = Effort::new(
            levels.level(),
            evaluator.scenario,
            evaluator.config.replications,
            probe.totals.plain_events,
        );
        // The events that one incident of each stratum takes, and so how many of each a round can
        // afford.
        let cost: u64 = probe.totals.strata.iter().map(|totals| totals.work).sum();
        let count = if cost > 0 {
            (effort.events / cost as f64) as u32
        } else {
            0
        };
        // Rounded down to a power of two. The incidents' Sobol sequences are balanced there, and similar
        // designs get the same count, which keeps their incidents paired.
        let per_stratum = 1 << count.max(PILOT_INCIDENTS).ilog2();
        let max_events = RUNAWAY * (probe.totals.events + effort.events as u64);
        Ok(Sampler {
            initial_work: Work {
                method: method(per_stratum, effort.rounds),
                plain_rounds: effort.plain_rounds,
            },
            max_events,
            service_indices: evaluator.service_indices(),
            levels,
            layout: evaluator.layout()?,
            evaluator,
            dimensions,
            effort,
            done: AtomicU64::new(0),
        })
    }

    /// One measure of a service at each of these points, for regressions on the inputs.
    ///
    /// It includes each input's sigma, the standard deviation of its logarithm. A sigma of zero keeps
    /// the input out of the regressions, where it could only fit noise.
    pub fn series(&self, points: &[Point], service: usize, measure: Measure) -> Series {
        let scenario = self.evaluator.scenario;
        let reads_load = measure != Measure::Downtime || scenario.load_feeds_back();
        let sigma = |(input, range): (usize, &Range)| {
            // An input matters only if it differs between the points. An input of the load cannot
            // affect the downtime, unless load feeds back into failures.
            let varies = self.levels.is_per_model(input) && (reads_load || !range.is_of_load);
            range.sigma() * f64::from(varies)
        };
        Series::of(
            points,
            service,
            measure,
            scenario.ranges().iter().enumerate().map(sigma).collect(),
        )
    }

    /// The series of every measure of every service.
    fn all_series(&self, points: &[Point]) -> Vec<Series> {
        let of_service = |service| {
            self.evaluator
                .measures(service)
                .into_iter()
                .map(move |measure| self.series(points, service, measure))
        };
        (0..self.evaluator.services.len())
            .flat_map(of_service)
            .collect()
    }

    /// The incidents of the averaged points, with what each adds to one measure of a service (its
    /// *harm*). Regressions on the inputs that incidents draw are made from these.
    pub fn harm(&self, sample: &ForecastSample, service: usize, measure: Measure) -> HarmSample {
        // Dividing by the probability of the inputs that could be evaluated gives the mean over those.
        let valid = 1.0 - sample.failed_share();
        let horizon_s = self.evaluator.config.horizon.seconds();
        let mut replications = vec![Replication::default(); sample.drawn];
        for point in &sample.points[sample.first_averaged..] {
            let weight = point.weight / valid;
            replications[point.number] = Replication {
                // An incident's harm is in seconds, and this turns it into a share of the simulated
                // time.
                weight: weight / horizon_s,
                incidents: point.incidents.clone(),
                // The requests that fail outside incidents, as in a daily overload. That is a share
                // already.
                outside: weight * point.services[service].outside(measure),
            };
        }
        HarmSample {
            replications,
            // A *scaling* is the factor that the inputs put on some rates or durations. A variant of
            // the design can reuse these incidents with a further factor on each; the design itself has
            // none.
            factors: vec![1.0; self.levels.scalings.len()],
            scalings: self.levels.scalings.clone(),
            // The scalings that allow such reuse: rates whose faults so seldom overlap that their
            // downtime is proportional to them.
            rare_rates: sample.rare_rates.clone(),
            service: self.service_indices[service],
            measure,
        }
    }

    fn all_harm(&self, sample: &ForecastSample) -> Vec<HarmSample> {
        let mut all = Vec::new();
        for service in 0..self.evaluator.services.len() {
            let measures = self.evaluator.measures(service).into_iter();
            all.extend(measures.map(|measure| self.harm(sample, service, measure)));
        }
        all
    }

    /// The Sobol dimensions of the inputs that are drawn per model. A plan shifts only these, and two
    /// designs can share points if they agree in them.
    pub fn per_model(&self) -> Vec<usize> {
        let all = self.dimensions.iter().enumerate();
        let per_model = all.filter(|(input, _)| self.levels.is_per_model(*input));
        per_model.map(|(_, dimension)| *dimension).collect()
    }

    /// Runs `body` with the models of the points. If incidents draw all inputs, one serves them all.
    fn with_models(&self, body: &dyn Fn(&PointModels<'_>) -> Tested) -> Tested {
        if self.levels.level() != DrawLevel::Incident {
            return body(&|point, work| self.in_own_model(point, point.number, work));
        }
        let centre = vec![0.0; self.dimensions.len()];
        let in_one_model = |evaluate: &Evaluate<'_>| {
            body(&|point, work| evaluate(point.number, point.weight, work))
        };
        self.evaluator
            .with_model(&centre, &self.levels, self.max_events, in_one_model)
    }

    /// Evaluates a point in a model that is built for it. `number` selects the random numbers.
    fn in_own_model(
        &self,
        point: &Point,
        number: usize,
        work: &Work,
    ) -> Result<PointResult, RunError> {
        let evaluate = |evaluate: &Evaluate<'_>| evaluate(number, point.weight, work);
        let (evaluator, max_events) = (self.evaluator, self.max_events);
        let evaluation = evaluator.with_model(&point.scores, &self.levels, max_events, evaluate)?;
        // The totals are not divided into strata if plain simulation has taken the place of incidents.
        let has_incidents = !evaluation.totals.is_undivided();
        if self.levels.level() == DrawLevel::Model || has_incidents {
            return Ok(evaluation);
        }
        // The cluster is seldom healthy here, so no incidents have drawn their inputs, which are zero
        // in `scores`. The point is simulated again with `all_scores`, which has a draw for those too.
        let levels = Levels::all_per_model(point.scores.len(), LevelReason::OftenUnhealthy);
        let plainly = Work {
            method: Method::Simulate,
            ..*work
        };
        let simulate = |evaluate: &Evaluate<'_>| evaluate(number, point.weight, &plainly);
        evaluator.with_model(&point.all_scores, &levels, max_events, simulate)
    }

    /// Rejects drawing per incident if the cluster is too often unhealthy, keeps unrepaired faults, or
    /// fails to simulate at some inputs. This needs no incidents, so even the pilot can fail it. With
    /// all inputs per model there is nothing to test.
    fn test_health(&self, sample: &ForecastSample) -> Option<Rejection> {
        if self.levels.level() == DrawLevel::Model {
            return None;
        }
        let (level, has_failures) = (self.levels.level(), !sample.failures.is_empty());
        level_test::check_states(&sample.points, level, has_failures)
    }

    /// [`Self::test_health`], and a test of the incidents too. They reject drawing per incident if they
    /// do not end, or if their harm is too skewed or too far from a power law of the inputs to give
    /// percentiles.
    fn test_levels(&self, sample: &ForecastSample) -> Option<Rejection> {
        if self.levels.level() == DrawLevel::Model {
            return None;
        }
        let horizon = self.evaluator.config.horizon;
        self.test_health(sample)
            .or_else(|| level_test::check_incidents(&self.all_harm(sample), horizon))
    }

    /// Samples until every measure is precise, or the effort is spent.
    pub fn sample(&self) -> Tested {
        self.with_models(&|models| {
            let mut sample = self.pilot(models)?;
            if let Some(rejection) = self.test_health(&sample) {
                return Ok(Err(rejection));
            }
            self.extend(models, &mut sample, self.effort.first_points)?;
            if let Some(rejection) = self.test_levels(&sample) {
                return Ok(Err(rejection));
            }
            while sample.drawn < self.effort.max_points && !self.is_precise(&sample) {
                self.reallocate(&mut sample);
                let more = (sample.drawn / GROWTH_DIVISOR).next_multiple_of(self.effort.batch);
                self.extend(models, &mut sample, more)?;
            }
            // Later points can still meet a cluster that is seldom healthy.
            Ok(self.test_health(&sample).map_or(Ok(sample), Err))
        })
    }

    /// If incidents draw all inputs, each point is a large replication. The first of these show the
    /// strata's variances better than the small pilot did, so the later ones get a new Neyman
    /// allocation, once.
    fn reallocate(&self, sample: &mut ForecastSample) {
        if self.levels.level() == DrawLevel::Incident && sample.plan.later_work.is_none() {
            let mut work = sample.plan.work.clone();
            if let Method::Incidents { allocation, .. } = &mut work.method {
                *allocation = Allocation::neyman(&sample.totals, self.effort.events);
            }
            Arc::make_mut(&mut sample.plan).later_work = Some(work);
        }
    }

    /// Evaluates a point again with other random numbers. The caller uses that to tell noise from a poor fit of its
    /// regression, and does without it if it fails (None). Only points with a model of their own are repeated, and
    /// those all have the plan's first `work`.
    pub fn repeat(
        &self,
        point: &Point,
        repetition: usize,
        plan: &ForecastPlan,
    ) -> Option<PointResult> {
        let number = (repetition + 1) * FIRST_REPEAT + point.number;
        self.in_own_model(point, number, &plan.work).ok()
    }

    pub fn check_interrupted(&self) -> Result<(), RunError> {
        if self.evaluator.observer.stop().load(Ordering::Relaxed) {
            Err(RunError::Interrupted)
        } else {
            Ok(())
        }
    }

    /// Evaluates `count` more points and adds them to the sample, in their order.
    fn extend(
        &self,
        models: &PointModels<'_>,
        sample: &mut ForecastSample,
        count: usize,
    ) -> Result<(), RunError> {
        let end = sample.drawn + count;
        // The results of only this many points are held in memory at once.
        let size = self.effort.batch * parallel::current_num_threads();
        for first in (sample.drawn..end).step_by(size) {
            for (point, result) in
                self.evaluate(models, first..end.min(first + size), &sample.plan)?
            {
                match result {
                    Ok(mut evaluation) => {
                        // An input can add or remove parts of a model, which shifts the indices of its causes.
                        evaluation
                            .layout
                            .translate(&mut evaluation.totals, &self.layout);
                        sample.totals[point.number % SCRAMBLINGS]
                            .add(&evaluation.totals, point.weight);
                        sample.points.push(point.completed(&mut evaluation));
                        // A list of rates cannot be averaged. It is used only if all points share one
                        // model, so the last stands for all.
                        sample.rare_rates = evaluation.totals.rare_rates;
                    }
                    Err(error) => sample.failures.push((point.weight, error)),
                }
            }
        }
        sample.drawn = end;
        Ok(())
    }

    /// Whether every measure has reached the target error. That is judged as if the points were
    /// independent. The few scramblings could agree by chance, and stopping then would make their
    /// interval too narrow.
    fn is_precise(&self, sample: &ForecastSample) -> bool {
        let is_narrow = |series: &Series| {
            let values = Moments::from_iter(sample.weighted(series));
            values.standard_error() < self.effort.error * values.mean()
        };
        self.all_series(&sample.points).iter().all(is_narrow)
            && self.has_enough_second_faults(sample)
    }

    /// Whether enough incidents with a second fault were sampled. Their long outages are rare, and a
    /// sample that lacks them looks precise but is too low. So `least_error` computes a floor on the
    /// relative error from their number alone, and that has to meet the target too.
    fn has_enough_second_faults(&self, sample: &ForecastSample) -> bool {
        let mut all = IncidentTotals::default();
        sample.totals.iter().for_each(|totals| all.add(totals, 1.0));
        let mut services = self.service_indices.iter();
        services.all(|service| all.least_error(*service) < self.effort.error)
    }

    /// Evaluates the points with these numbers in parallel. A point that fails keeps its error; only an
    /// interruption ends the run.
    fn evaluate(
        &self,
        models: &PointModels<'_>,
        numbers: std::ops::Range<usize>,
        plan: &ForecastPlan,
    ) -> Result<Vec<Evaluated>, RunError> {
        let PointEvaluator {
            observer, config, ..
        } = self.evaluator;
        let total = (MAX_PILOT_ROUNDS * self.effort.pilot_points + self.effort.max_points) as u64;
        parallel::try_count(numbers.len(), &|index| {
            let point = plan.point(config.seed, numbers.start + index, self.dimensions);
            let result = models(&point, plan.work_at(point.number));
            self.check_interrupted()?;
            let done = self.done.fetch_add(1, Ordering::Relaxed) + 1;
            observer.progress(done.min(total), total);
            Ok((point, result))
        })
    }
}
