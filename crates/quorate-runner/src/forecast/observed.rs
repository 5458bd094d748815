//! The evaluated points behind a forecast's regression: what it is fitted to, checked against and
//! paired by.
//!
//! A *point* is one draw of the uncertain inputs, given as standard normal *scores*, at which the
//! design was simulated or solved. Its weight is its likelihood ratio, which is small where draws are
//! far more frequent than such inputs are likely. The *surface* is the regression of the results on the
//! scores, with one part for each cause of downtime.

use super::points::{Point, Series};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Moments;
use quorate_engine::estimate::surface::{Observations, Surface};
use std::collections::BTreeMap;

/// Points with a smaller weight lie so far out that they matter to the mean alone.
const MIN_WEIGHT: f64 = 0.02;
/// The number of worst misses that are evaluated again, above the surface and again below it. This and
/// the following values are heuristics: a stricter check costs more simulation, and rejects good surfaces.
const CHECKED_POINTS: usize = 6;
/// A side passes if so many of its misses turn out to be noise.
const MIN_NOISY: usize = 2;
/// Points with rare outages mostly lie below their mean, also when repeated. So a failed check is
/// made again with this many repetitions.
const RECHECK_REPETITIONS: usize = 12;
/// If the mean of those repetitions differs from the first value by more than this fraction, the first
/// value cannot be reproduced, and its miss counts as noise.
const RECHECK_TOLERANCE: f64 = 0.5;
/// Worst misses within this fraction move a percentile less than the error of a sample quantile.
const CLOSE_ENOUGH: f64 = 0.25;
/// Two designs are paired if they share this many points. Fewer are too few to fit a difference.
const MIN_SHARED: usize = 16;

/// `repeat(index, repetition)` evaluates the point with this index again, with the new random numbers
/// of this repetition. It gives none if the evaluation fails.
pub(crate) type Repeat<'a> = dyn Fn(usize, usize) -> Option<f64> + 'a;

/// The points of one design that its surface is fitted to.
pub(super) struct Observed {
    pub fitted: Observations,
    /// For each of its parts, the name of the cause.
    pub causes: Vec<u64>,
    /// The origin of each of its points.
    origins: Vec<PointOrigin>,
}

struct PointOrigin {
    /// The index among all points, including those that are too light to be fitted.
    index: usize,
    weight: f64,
}

/// One design minus another, at the points that they share.
pub(super) struct Differences {
    pub by_cause: Observations,
    /// For each of its parts, the name of the cause.
    pub causes: Vec<u64>,
    /// For each point, the sum of both designs.
    pub sums: Vec<f64>,
}

/// The difference of two non-negative values as a fraction of the larger.
fn relative(a: f64, b: f64) -> f64 {
    (a - b) / a.max(b).max(f64::MIN_POSITIVE)
}

impl Observed {
    /// `series` has the result at each point, by cause. `is_exact` says that the results were solved,
    /// and so have no sampling error.
    pub fn new(points: &[Point], series: &Series, is_exact: bool) -> Observed {
        let origins = points.iter().enumerate().map(|(index, point)| PointOrigin {
            index,
            weight: point.weight,
        });
        let origins = Vec::from_iter(origins.filter(|origin| origin.weight >= MIN_WEIGHT));
        let kept = || origins.iter().map(|origin| origin.index);
        Observed {
            fitted: Observations {
                numbers: kept().map(|index| points[index].number).collect(),
                points: kept().map(|index| points[index].scores.clone()).collect(),
                parts: series
                    .causes
                    .values()
                    .map(|values| kept().map(|index| values[index]).collect())
                    .collect(),
                is_exact,
            },
            causes: series.causes.keys().map(|(name, _)| *name).collect(),
            origins,
        }
    }

    /// Whether the misses of a surface are noise. The points that it misses most are evaluated again:
    /// if their first values predict the new ones better than it does, its shape is wrong.
    pub fn confirms(&self, surface: &Surface, repeat: &Repeat<'_>) -> bool {
        let totals = self.fitted.totals();
        let predicted = Vec::from_iter(
            self.fitted
                .points
                .iter()
                .map(|scores| surface.of_point(scores)),
        );
        // A miss at unlikely inputs hardly moves a percentile, so a light point counts less. The cap
        // keeps a heavy point from ranking as a worse miss than it is.
        let miss =
            |at: usize| relative(totals[at], predicted[at]) * self.origins[at].weight.min(1.0);
        let mut order = Vec::from_iter(0..totals.len());
        order.order_by(|a, b| miss(*a).total_cmp(&miss(*b)));
        let is_noise = |at: usize, repetitions: usize| {
            let (first, predicted) = (totals[at], predicted[at]);
            let values = (0..repetitions)
                .filter_map(|repetition| repeat(self.origins[at].index, repetition));
            let new = Moments::from_iter(values).mean();
            // Zeros are no evidence against the surface: the outage may be too rare to be sampled.
            let saw_nothing = new + first == 0.0;
            let surface_predicts =
                (new - predicted).abs() <= (new - first).abs().max(CLOSE_ENOUGH * new);
            let is_not_reproduced =
                repetitions > 1 && relative(new, first).abs() > RECHECK_TOLERANCE;
            saw_nothing || surface_predicts || is_not_reproduced
        };
        // Evaluations are costly, so one repetition is tried first, and `nth` stops as soon as enough
        // points have passed.
        let passes = |worst: Vec<&usize>| {
            [1, RECHECK_REPETITIONS].into_iter().any(|repetitions| {
                worst
                    .iter()
                    .filter(|at| is_noise(***at, repetitions))
                    .nth(MIN_NOISY - 1)
                    .is_some()
            })
        };
        // The points furthest below the surface, and then those furthest above it.
        passes(order.iter().take(CHECKED_POINTS).collect())
            && passes(order.iter().rev().take(CHECKED_POINTS).collect())
    }

    /// The values by cause at a point.
    fn by_cause(&self, at: usize) -> impl Iterator<Item = (u64, f64)> {
        self.causes
            .iter()
            .zip(&self.fitted.parts)
            .map(move |(cause, values)| (*cause, values[at]))
    }

    /// This design minus the `reference`, cause by cause, at the points where both had the same inputs.
    /// None if there are too few.
    ///
    /// The joint list of inputs has the reference's first, and then those that only this design has.
    /// `positions` has the index in that list of each of this design's inputs.
    pub fn minus(&self, reference: &Observed, positions: &[usize]) -> Option<Differences> {
        let others = BTreeMap::from_iter(reference.fitted.numbers.iter().zip(0usize..));
        let shared = self
            .fitted
            .numbers
            .iter()
            .enumerate()
            .filter_map(|(index, number)| {
                let other = *others.get(number)?;
                let mut scores = reference.fitted.points[other].clone();
                for (score, position) in self.fitted.points[index].iter().zip(positions) {
                    // Each design shifts its draws for its own causes, so points with the same number
                    // may still differ in an input. An input that the reference lacks is appended.
                    match scores.get(*position) {
                        Some(existing) if existing != score => return None,
                        Some(_) => {}
                        None => scores.push(*score),
                    }
                }
                Some((index, other, scores))
            });
        let shared = Some(Vec::from_iter(shared)).filter(|shared| shared.len() >= MIN_SHARED)?;
        let (mut parts, mut sums) = (BTreeMap::new(), vec![0.0; shared.len()]);
        for (at, (index, other, _)) in shared.iter().enumerate() {
            let subtracted = reference
                .by_cause(*other)
                .map(|(cause, value)| (cause, -value));
            for (cause, value) in self.by_cause(*index).chain(subtracted) {
                parts
                    .entry(cause)
                    .or_insert_with(|| vec![0.0; shared.len()])[at] += value;
                sums[at] += value.abs();
            }
        }
        let causes = parts.keys().copied().collect();
        let by_cause = Observations {
            numbers: shared
                .iter()
                .map(|(index, ..)| self.fitted.numbers[*index])
                .collect(),
            points: shared.into_iter().map(|(.., scores)| scores).collect(),
            parts: parts.into_values().collect(),
            is_exact: self.fitted.is_exact && reference.fitted.is_exact,
        };
        Some(Differences {
            by_cause,
            causes,
            sums,
        })
    }
}

/// `count` equally spaced quantiles of the weighted points, and their effective sample size (Kish).
/// They replace the values of a surface that fails its check.
pub(super) fn quantiles(points: &[Point], series: &Series, count: usize) -> (Vec<f64>, f64) {
    let mut pairs = Vec::from_iter(
        points
            .iter()
            .zip(&series.totals)
            .map(|(point, total)| (*total, point.weight)),
    );
    pairs.order_by(|a, b| a.0.total_cmp(&b.0));
    let total: f64 = pairs.iter().map(|(_, weight)| weight).sum();
    let (mut all, mut below, mut squares) = (Vec::new(), 0.0, 0.0);
    for (value, weight) in pairs {
        below += weight;
        squares += weight * weight;
        // Each value fills as many quantiles as its share of the weight.
        all.resize((count as f64 * below / total).round() as usize, value);
    }
    (all, total * total / squares)
}
