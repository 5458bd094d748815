//! A measure as a function of the inputs, and its distribution over the plausible cases.
//!
//! The noise of single points would widen that distribution, so a surface smooths them. If it fails
//! its check, it only orders the cases, and their values are the quantiles of the points.

use super::InputShare;
use super::observed::{self, Observed, Repeat};
use crate::estimate::Moments;
use crate::estimate::surface::{REPLICATES, Surface};
use crate::runner::forecaster::{Point, Series};
use crate::scenario::range::Range;
use crate::sort::Sort;
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

const PERCENTILES: [f64; 3] = [0.05, 0.5, 0.95];
/// The sampling error of a percentile is the mean error of the cases within this rank of it. That
/// averages about 200 of the 4,096 cases.
const NEIGHBOURHOOD: f64 = 0.025;
/// The paired responses that each response keeps.
const KEPT_PAIRS: usize = 4;

/// The uncertain inputs of one design, and their values in the cases that all designs share.
#[derive(Clone, Debug, Default)]
pub(in crate::runner) struct Cases {
    pub ranges: Vec<Range>,
    /// For each range, its dimension in the space that the designs share.
    pub dimensions: Vec<usize>,
    /// For each case, the score of each range.
    pub scores: Vec<Vec<f64>>,
}

impl Cases {
    /// These inputs followed by those that only `other` has, and the index of each of the other's.
    fn joined(&self, other: &Cases) -> (Cases, Vec<usize>) {
        let mut all = self.clone();
        let position = |(index, dimension): (usize, &usize)| {
            let existing = all.dimensions.iter().position(|axis| axis == dimension);
            existing.unwrap_or_else(|| {
                all.dimensions.push(*dimension);
                all.ranges.push(other.ranges[index].clone());
                let cases = all.scores.iter_mut().zip(&other.scores);
                cases.for_each(|(scores, other)| scores.push(other[index]));
                all.dimensions.len() - 1
            })
        };
        let positions = other.dimensions.iter().enumerate().map(position).collect();
        (all, positions)
    }
}

#[derive(Clone, Default)]
struct Function {
    surface: Surface,
    /// If the surface only orders the cases: its values in them, ascending, and what each stands for.
    quantiles: Vec<(f64, f64)>,
    /// The difference from the design to which `surface` belongs, if that is another one.
    offset: Surface,
}

/// Far less than any real difference, but enough to order the cases in which a surface is flat.
fn tie_break(scores: &[f64]) -> f64 {
    1.0 + 1e-9 * scores.first().unwrap_or(&0.0)
}

impl Function {
    fn at(&self, replicate: Option<usize>, scores: &[f64]) -> f64 {
        let [mut value, offset] = [&self.surface, &self.offset].map(|surface| match replicate {
            Some(replicate) => surface.replicate(replicate, scores),
            None => surface.value(scores),
        });
        if let Some((_, below_last)) = self.quantiles.split_last() {
            let key = value * tie_break(scores);
            value = self.quantiles[below_last.partition_point(|(bound, _)| *bound < key)].1;
        }
        (value + offset).clamp(0.0, 1.0)
    }
}

/// A reference, and the result of [`Response::paired_with`] for it.
type Pair = (Weak<Response>, Option<Arc<Response>>);

#[derive(Default)]
pub(in crate::runner) struct Response {
    pub(super) cases: Arc<Cases>,
    function: Function,
    observed: Option<Observed>,
    /// The value in each case.
    pub(super) values: Vec<f64>,
    /// `values` with a draw of their sampling error, paired between designs.
    pub(super) noisy: Vec<f64>,
    pub(super) percentiles: [f64; 3],
    /// Two standard errors of the outer percentiles, on the log scale.
    pub(super) noise: f64,
    pub(super) input_shares: OnceLock<Vec<InputShare>>,
    /// A cache of the latest pairs, which a report requests repeatedly.
    paired: Mutex<Vec<Pair>>,
}

impl std::fmt::Debug for Response {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.cases.ranges.fmt(f)
    }
}

impl Response {
    pub fn fit(
        points: &[Point],
        series: &Series,
        is_exact: bool,
        cases: Arc<Cases>,
        repeat: &Repeat<'_>,
    ) -> Response {
        let observed = Observed::new(points, series, is_exact);
        let mut function = Function {
            surface: Surface::fit(&observed.fitted, &series.sigmas),
            ..Function::default()
        };
        let mut effective_points = None;
        if !observed.confirms(&function.surface, repeat) {
            let mut keys = Vec::from_iter(
                cases
                    .scores
                    .iter()
                    .map(|scores| function.surface.value(scores) * tie_break(scores)),
            );
            keys.order_by(f64::total_cmp);
            let (values, effective) = observed::quantiles(points, series, keys.len());
            function.quantiles = keys.into_iter().zip(values).collect();
            effective_points = Some(effective);
        }
        Response {
            observed: Some(observed),
            ..Response::new(function, cases, effective_points)
        }
    }

    /// With `effective_points`, the error is that of a quantile of so many; otherwise that of the fit.
    fn new(function: Function, cases: Arc<Cases>, effective_points: Option<f64>) -> Response {
        let count = cases.scores.len();
        // A block of consecutive Sobol points covers the space, so each replicate gets one.
        let (values, noisy): (Vec<f64>, Vec<f64>) = cases
            .scores
            .iter()
            .enumerate()
            .map(|(case, scores)| {
                (
                    function.at(None, scores),
                    function.at(Some(case * REPLICATES / count), scores),
                )
            })
            .unzip();
        let mut order = Vec::from_iter(0..count);
        order.order_by(|a, b| values[*a].total_cmp(&values[*b]));
        let rank = |fraction: f64| ((fraction * count as f64) as usize).min(count - 1);
        let quantile = |fraction: f64| values[order[rank(fraction)]];
        let percentiles = PERCENTILES.map(quantile);
        // Errors far below the top of the range decide nothing.
        let negligible = (1e-3 * percentiles[2]).max(f64::MIN_POSITIVE);
        let log_ratio = |a: f64, b: f64| libm::log((a + negligible) / (b + negligible));
        let error = |fraction: f64| {
            if let Some(points) = effective_points {
                let error = (fraction * (1.0 - fraction) / points).sqrt();
                return 0.5 * log_ratio(quantile(fraction + error), quantile(fraction - error));
            }
            let near = &order[rank(fraction - NEIGHBOURHOOD)..rank(fraction + NEIGHBOURHOOD)];
            // The errors of single cases mostly cancel; only what they share moves a percentile.
            let shifts = Moments::from_iter((0..REPLICATES).step_by(4).map(|replicate| {
                let errors = near.iter().step_by(2).map(|case| {
                    log_ratio(
                        function.at(Some(replicate), &cases.scores[*case]),
                        values[*case],
                    )
                });
                Moments::from_iter(errors).mean()
            }));
            (shifts.sum_of_squares() / shifts.count() as f64).sqrt()
        };
        let noise = 2.0 * error(PERCENTILES[0]).max(error(PERCENTILES[2]));
        Response {
            cases,
            function,
            values,
            noisy,
            percentiles,
            noise,
            ..Response::default()
        }
    }

    /// The value at these scores, or that of a bootstrap replicate.
    pub(super) fn at(&self, replicate: Option<usize>, scores: &[f64]) -> f64 {
        self.function.at(replicate, scores)
    }

    /// The response with one input fixed at its central value.
    pub(super) fn if_known(&self, input: &str) -> Response {
        let mut cases = Cases::clone(&self.cases);
        if let Some(index) = cases
            .ranges
            .iter()
            .position(|range| range.name == input || range.label() == input)
        {
            cases.scores.iter_mut().for_each(|case| case[index] = 0.0);
        }
        Response::new(self.function.clone(), Arc::new(cases), None)
    }

    /// The `reference` plus the fitted difference from it. None if the separate fits are closer to
    /// the observed differences.
    pub(super) fn paired_with(&self, reference: &Arc<Response>) -> Option<Arc<Response>> {
        let mut kept = self.paired.lock().unwrap_or_else(PoisonError::into_inner);
        let key = Arc::downgrade(reference);
        if let Some((_, paired)) = kept.iter().find(|(cached, _)| cached.ptr_eq(&key)) {
            return paired.clone();
        }
        kept.truncate(KEPT_PAIRS - 1);
        kept.insert(0, (key, self.fit_difference(reference).map(Arc::new)));
        kept[0].1.clone()
    }

    fn fit_difference(&self, reference: &Response) -> Option<Response> {
        let (this, other) = self.observed.as_ref().zip(reference.observed.as_ref())?;
        let (cases, positions) = reference.cases.joined(&self.cases);
        let (differences, sums) = this.minus(other, &positions)?;
        let offset = Surface::of_differences(
            &differences,
            &Vec::from_iter(cases.ranges.iter().map(Range::sigma)),
        );
        let error = |predict: &dyn Fn(&[f64]) -> f64| -> f64 {
            let errors = differences.points.iter().enumerate().map(|(at, scores)| {
                let observed: f64 = differences.parts.iter().map(|part| part[at]).sum();
                let predicted = predict(scores);
                (observed - predicted).abs() / (sums[at] + predicted.abs()).max(f64::MIN_POSITIVE)
            });
            errors.sum()
        };
        let separately = |scores: &[f64]| {
            let selected = Vec::from_iter(positions.iter().map(|at| scores[*at]));
            self.at(None, &selected) - reference.at(None, scores)
        };
        (error(&|scores| offset.value(scores)) <= error(&separately)).then(|| {
            let function = Function {
                offset,
                ..reference.function.clone()
            };
            Response::new(function, Arc::new(cases), None)
        })
    }
}
