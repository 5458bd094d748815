//! Samples one design over its inputs: a pilot, the plan that follows from it, and the points that
//! are averaged. The pilot stays out of the mean, which it would bias.

use super::effort::Effort;
use super::evaluator::{Evaluation, Method, PointEvaluator, Work};
use super::layout::Layout;
use super::points::{Measure, Point, Series};
use super::proposal::{Proposal, effective_points};
use super::space::SobolPoint;
use crate::engine::incidents::{Allocation, IncidentTotals};
use crate::estimate::Moments;
use crate::runner::forecast::{Mean, SCRAMBLINGS};
use crate::runner::{RunError, parallel};
use crate::scenario::range::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The numbers of the pilot's points and of repeated points begin here.
const FIRST_PILOT: usize = 1 << 24;
const FIRST_REPEAT: usize = 2 << 24;
const MAX_PILOT_ROUNDS: usize = 3;
/// A pilot continues while its last round has less than this share of effective points.
const MIN_EFFECTIVE_SHARE: f64 = 0.125;
/// With fewer points for each input, its regressions overlook some that matter.
const POINTS_PER_INPUT: usize = 2;
/// The fewest incidents of each stratum at a point of its first round.
const PILOT_INCIDENTS: u32 = 2;
/// Reading and building a design takes about as long as this many events.
const POINT_EVENTS: u64 = 1_000;
/// Extreme inputs can leave software retrying until the horizon. So a point is given up at this
/// multiple of the usual events.
const RUNAWAY: u64 = 200;
/// Points are added in multiples of this, and a thread keeps the totals of no more.
const BATCH: usize = 32;

/// The error of a difference may be that of a forecast this many times its size.
const DIFFERENCE_FACTOR: f64 = 3.0;
/// It may always be this fraction of the error of the unchanged design.
const BASELINE_FRACTION: f64 = 0.4;

/// Where a design is evaluated, and how. Variants follow that of their design, which pairs them.
pub(in crate::runner) struct Plan {
    pub(super) services: Vec<String>,
    proposal: Proposal,
    work: Work,
}

pub(super) struct Sample {
    pub plan: Arc<Plan>,
    /// The pilot's points, followed from `first_averaged` by the averaged ones.
    pub points: Vec<Point>,
    pub first_averaged: usize,
    /// The points drawn after the pilot, including those that could not be evaluated.
    pub drawn: usize,
    /// The weight and the error of each point that could not be evaluated.
    pub failures: Vec<(f64, RunError)>,
    /// The weighted sum over each scrambling.
    totals: Vec<IncidentTotals>,
}

impl Sample {
    fn after(pilot: Vec<Point>, plan: Arc<Plan>) -> Sample {
        Sample {
            plan,
            first_averaged: pilot.len(),
            points: pilot,
            drawn: 0,
            failures: Vec::new(),
            totals: vec![IncidentTotals::default(); SCRAMBLINGS],
        }
    }

    pub fn is_solved(&self) -> bool {
        matches!(self.plan.work.method, Method::Solve)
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

    /// The weighted value of each drawn point. Their mean is that over the valid inputs.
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

    /// The work of all its points, in events.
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

/// A point whose `services` are still empty, and its evaluation.
type Evaluated = (Point, Result<Evaluation, RunError>);

pub(super) struct Sampler<'a> {
    pub evaluator: PointEvaluator<'a>,
    dimensions: &'a [usize],
    effort: Effort,
    /// The work of a simulated point before any pilot.
    initial_work: Work,
    /// The layout of the model at the central values.
    layout: Layout,
    done: AtomicU64,
}

impl<'a> Sampler<'a> {
    /// Measures the cost of a point at the central values.
    pub fn new(
        evaluator: PointEvaluator<'a>,
        dimensions: &'a [usize],
        takes_incidents: bool,
    ) -> Result<Sampler<'a>, RunError> {
        let method = |count, rounds| {
            if takes_incidents {
                Method::Incidents {
                    allocation: Allocation::even(count),
                    rounds,
                    has_trial: false,
                }
            } else {
                Method::Simulate
            }
        };
        let minimal = Work {
            method: method(1, 1),
            max_events: u64::MAX,
            rounds: 1,
        };
        let probe =
            evaluator.evaluate(&vec![0.0; dimensions.len()], FIRST_PILOT - 1, 1.0, &minimal)?;
        let effort = Effort::new(
            evaluator.scenario,
            evaluator.config.replications,
            probe.totals.plain_events,
        );
        let cost: u64 = probe.totals.strata.iter().map(|totals| totals.work).sum();
        let count = if cost > 0 {
            (effort.events / cost as f64) as u32
        } else {
            0
        };
        let max_events = RUNAWAY * (probe.totals.events + effort.events as u64);
        Ok(Sampler {
            initial_work: Work {
                method: method(1 << count.max(PILOT_INCIDENTS).ilog2(), effort.rounds),
                rounds: effort.plain_rounds,
                max_events,
            },
            layout: probe.layout,
            evaluator,
            dimensions,
            effort,
            done: AtomicU64::new(0),
        })
    }

    /// The measures that a service has.
    pub fn measures(&self, service: usize) -> Vec<Measure> {
        let (scenario, name) = (self.evaluator.scenario, &self.evaluator.services[service]);
        let has_requests = scenario
            .services
            .iter()
            .any(|spec| spec.name == *name && (spec.demand.is_some() || spec.success.is_some()));
        let mut measures = vec![Measure::Downtime];
        if has_requests {
            measures.push(Measure::FailedRequests);
        }
        if self.allowed_misses(service).is_some() {
            measures.push(Measure::MissedLatency);
        }
        measures
    }

    /// The share of a service's requests that may miss its latency objective.
    pub fn allowed_misses(&self, service: usize) -> Option<f64> {
        let mut demands = self.evaluator.scenario.behaviours();
        let (_, demand) = demands.find(|(name, _)| *name == self.evaluator.services[service])?;
        Some(1.0 - demand.clients.latency?.share)
    }

    pub fn series(&self, points: &[Point], service: usize, measure: Measure) -> Series {
        let scenario = self.evaluator.scenario;
        let reads_load = measure != Measure::Downtime || scenario.load_feeds_back();
        let sigma = |range: &Range| range.sigma() * f64::from(reads_load || !range.is_of_load);
        Series::of(
            points,
            service,
            measure,
            scenario.ranges().iter().map(sigma).collect(),
        )
    }

    fn all_series(&self, points: &[Point]) -> Vec<Series> {
        let of_service = |service| {
            self.measures(service)
                .into_iter()
                .map(move |measure| self.series(points, service, measure))
        };
        (0..self.evaluator.services.len())
            .flat_map(of_service)
            .collect()
    }

    /// Samples until every measure is precise, or the effort is spent.
    pub fn sample(&self) -> Result<Sample, RunError> {
        let mut sample = self.pilot()?;
        self.extend(&mut sample, self.effort.first_points)?;
        while sample.drawn < self.effort.max_points && !self.is_precise(&sample) {
            let more = (sample.drawn / 8).next_multiple_of(BATCH);
            self.extend(&mut sample, more)?;
        }
        Ok(sample)
    }

    /// Evaluates the points of another design, until their difference in this measure is precise.
    pub fn follow(&self, baseline: &Mean, measure: Measure) -> Result<Sample, RunError> {
        let other = &baseline.plan;
        let suits = match other.work.method {
            Method::Solve => self.evaluator.is_solvable(),
            Method::Incidents { .. } => {
                matches!(self.initial_work.method, Method::Incidents { .. })
            }
            Method::Simulate => true,
        };
        let mut sample = Sample::after(
            Vec::new(),
            if suits {
                other.clone()
            } else {
                self.simulated(other)
            },
        );
        while sample.drawn == 0
            || sample.drawn < baseline.values.len()
                && !self.resolves_difference(&sample, baseline, measure)
        {
            self.extend(&mut sample, BATCH)?;
        }
        Ok(sample)
    }

    fn resolves_difference(&self, sample: &Sample, baseline: &Mean, measure: Measure) -> bool {
        let (mut differences, mut others) = (Moments::new(), Moments::new());
        for (value, other) in sample
            .weighted(&self.series(&sample.points, 0, measure))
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

    fn simulated(&self, plan: &Plan) -> Arc<Plan> {
        Arc::new(Plan {
            services: plan.services.clone(),
            proposal: plan.proposal.clone(),
            work: self.initial_work.clone(),
        })
    }

    /// Evaluates a point again with other random numbers. None if that fails.
    pub fn repeat(&self, point: &Point, repetition: usize, plan: &Plan) -> Option<Evaluation> {
        let number = (repetition + 1) * FIRST_REPEAT + point.number;
        self.evaluator
            .evaluate(&point.scores, number, point.weight, &plan.work)
            .ok()
    }

    pub fn check_interrupted(&self) -> Result<(), RunError> {
        if self.evaluator.observer.stop().load(Ordering::Relaxed) {
            Err(RunError::Interrupted)
        } else {
            Ok(())
        }
    }

    /// Runs the pilot. Its first round has the same inputs and incidents in all similar designs.
    fn pilot(&self) -> Result<Sample, RunError> {
        let mut plan = Plan {
            services: self.evaluator.services.clone(),
            proposal: Proposal::wide(self.dimensions),
            work: self.initial_work.clone(),
        };
        if self.evaluator.is_solvable() {
            plan.work.method = Method::Solve;
        }
        let (mut points, size) = (Vec::new(), self.effort.pilot_points);
        let (mut totals, mut overlaps, mut undivided) = (Vec::new(), Vec::new(), false);
        for round in 0..MAX_PILOT_ROUNDS {
            let (first, before) = (FIRST_PILOT + round * size, points.len());
            for (point, result) in self.evaluate(first..first + size, &plan)? {
                if let Ok(evaluation) = result {
                    undivided |= evaluation.totals.is_undivided();
                    overlaps.push(evaluation.overlaps);
                    totals.push(evaluation.totals.scaled(point.weight));
                    points.push(Point {
                        services: evaluation.services,
                        ..point
                    });
                }
            }
            let measures = self.all_series(&points);
            plan.proposal = Proposal::fitted(self.dimensions, &points, &measures, &overlaps);
            if let Method::Incidents {
                allocation,
                has_trial,
                ..
            } = &mut plan.work.method
            {
                *allocation = Allocation::over_ranges(&totals, self.effort.events);
                *has_trial = undivided;
            }
            let is_covered = |series: &Series| {
                effective_points(&series.totals[before..], &points[before..])
                    >= MIN_EFFECTIVE_SHARE * size as f64
            };
            let needed = (POINTS_PER_INPUT * self.dimensions.len()).min(self.effort.first_points);
            if (round + 1) * size >= needed && measures.iter().all(is_covered) {
                break;
            }
        }
        Ok(Sample::after(points, Arc::new(plan)))
    }

    fn extend(&self, sample: &mut Sample, count: usize) -> Result<(), RunError> {
        let end = sample.drawn + count;
        let size = BATCH * parallel::current_num_threads();
        for first in (sample.drawn..end).step_by(size) {
            for (point, result) in self.evaluate(first..end.min(first + size), &sample.plan)? {
                match result {
                    Ok(mut evaluation) => {
                        evaluation
                            .layout
                            .translate(&mut evaluation.totals, &self.layout);
                        sample.totals[point.number % SCRAMBLINGS]
                            .add(&evaluation.totals, point.weight);
                        sample.points.push(Point {
                            services: evaluation.services,
                            ..point
                        });
                    }
                    Err(error) => sample.failures.push((point.weight, error)),
                }
            }
        }
        sample.drawn = end;
        Ok(())
    }

    /// Judged as if the points were independent. The few scramblings would agree by chance, and
    /// stopping then would make their interval too narrow.
    fn is_precise(&self, sample: &Sample) -> bool {
        self.all_series(&sample.points).iter().all(|series| {
            let values = Moments::from_iter(sample.weighted(series));
            values.standard_error() < self.effort.error * values.mean()
        })
    }

    fn evaluate(
        &self,
        numbers: std::ops::Range<usize>,
        plan: &Plan,
    ) -> Result<Vec<Evaluated>, RunError> {
        let PointEvaluator {
            observer, config, ..
        } = &self.evaluator;
        let total = (MAX_PILOT_ROUNDS * self.effort.pilot_points + self.effort.max_points) as u64;
        parallel::try_count(numbers.len(), &|index| {
            let number = numbers.start + index;
            let (scores, weight) = plan.draw(config.seed, number, self.dimensions);
            let result = self.evaluator.evaluate(&scores, number, weight, &plan.work);
            self.check_interrupted()?;
            let done = self.done.fetch_add(1, Ordering::Relaxed) + 1;
            observer.progress(done.min(total), total);
            let point = Point {
                number,
                scores,
                weight,
                services: Vec::new(),
            };
            Ok((point, result))
        })
    }
}

impl Plan {
    /// The scores of a point and its weight. The scramblings take turns; the pilot has its own.
    pub(super) fn draw(&self, seed: u64, number: usize, dimensions: &[usize]) -> (Vec<f64>, f64) {
        let point = match number.checked_sub(FIRST_PILOT) {
            Some(index) => SobolPoint::new(seed, SCRAMBLINGS, index),
            None => SobolPoint::new(seed, number % SCRAMBLINGS, number / SCRAMBLINGS),
        };
        self.proposal.draw(point, dimensions)
    }
}
