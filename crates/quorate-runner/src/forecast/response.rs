//! The *response* of a design: its unavailability, or a share of bad requests, as a function of the
//! uncertain inputs. Its values at a fixed set of equally likely draws, the *plausible cases*, give the
//! percentiles of a forecast. An input is given as a *score* on the standard normal scale, where 0 is
//! its central value.
//!
//! The inputs were sampled at two levels. A *point* is a draw of some inputs that gets a model of its
//! own. Within that model, each simulated *incident* (from a fault until the cluster is healthy again)
//! draws the other inputs. The result of a point is therefore a mean over the inputs that incidents
//! draw.
//!
//! 1. The noise of single points would widen the distribution, so a regression *surface* smooths them.
//! 2. Each cause's part of the surface is multiplied by its *shape*: power laws with a mean of 1,
//!    fitted to the incidents, that give the dependence on the inputs which incidents draw.
//! 3. If the surface fails its check, it only orders the cases, and their values are the quantiles of
//!    the points.
//!
//! If incidents draw all inputs, there are no points to fit, and the response is the sum of their power
//! laws. Every fit has bootstrap *replicates*, which give its sampling error.

use super::observed::{self, Differences, Observed, Repeat};
use super::points::{Point, Series};
use super::{HarmSample, InputShare};
use crate::execution::parallel;
use quorate_core::scenario::range::Range;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Moments;
use quorate_engine::estimate::surface::{PowerLaws, REPLICATES, Surface};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

const PERCENTILES: [f64; 3] = [0.05, 0.5, 0.95];
/// The sampling error of a percentile is the mean error of the cases within this rank of it. That
/// averages about 200 of the 4,096 cases.
const NEIGHBOURHOOD: f64 = 0.025;
/// That error needs little precision, so it takes only every fourth replicate and every second of those
/// cases, to save evaluations.
const REPLICATE_STRIDE: usize = 4;
const CASE_STRIDE: usize = 2;
/// The size of each response's cache of paired responses. Each entry holds values for all cases.
const KEPT_PAIRS: usize = 4;

/// The uncertain inputs of one design, and their values in the cases that all designs share.
#[derive(Clone, Debug, Default)]
pub(crate) struct Cases {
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

    /// The [joined](Self::joined) inputs that only one design has, or whose ranges differ in width. The
    /// same score has another effect in each design there. `positions` is as `joined` returns it.
    fn changed_in(&self, other: &Cases, positions: &[usize]) -> Vec<usize> {
        let sigma_in_other = |input: usize| {
            let index = positions.iter().position(|position| *position == input)?;
            Some(other.ranges[index].sigma())
        };
        let inputs = BTreeSet::from_iter((0..self.ranges.len()).chain(positions.iter().copied()));
        inputs
            .into_iter()
            .filter(|input| self.ranges.get(*input).map(Range::sigma) != sigma_in_other(*input))
            .collect()
    }
}

/// Maps the scores of the inputs to a share of the time or of the requests.
#[derive(Clone, Default)]
struct Function {
    surface: Surface,
    /// Empty unless the surface only orders the cases. Then it has one entry for each case, ascending.
    quantiles: Vec<RankedValue>,
    /// Zero, except in a paired response. There `surface` is that of a reference design, and this is
    /// the difference from it.
    offset: Surface,
}

/// A value of a surface, and the quantile of the points that has the same rank.
#[derive(Clone)]
struct RankedValue {
    of_surface: f64,
    of_points: f64,
}

/// A factor that changes a value far less than any real difference, but enough to order the cases in
/// which a surface is flat.
fn tie_break(scores: &[f64]) -> f64 {
    1.0 + 1e-9 * scores.first().unwrap_or(&0.0)
}

impl Function {
    /// The share at these scores, by the fit itself or by one of its bootstrap replicates.
    fn at(&self, replicate: Option<usize>, scores: &[f64]) -> f64 {
        let [mut value, offset] = [&self.surface, &self.offset].map(|surface| match replicate {
            Some(replicate) => surface.replicate(replicate, scores),
            None => surface.value(scores),
        });
        if !self.quantiles.is_empty() {
            // The quantiles are those of points, which average over the shape. So the shape is divided
            // out before the look-up, and multiplied in again after it.
            let (shaped, of_point) = (self.surface.value(scores), self.surface.of_point(scores));
            let shape = if shaped > 0.0 { shaped / of_point } else { 1.0 };
            value = shape * self.quantile(value / shape, scores);
        }
        (value + offset).clamp(0.0, 1.0)
    }

    /// The result that a point with these scores should have: the mean over the inputs that incidents
    /// draw. It leaves out the offset.
    fn of_point(&self, scores: &[f64]) -> f64 {
        self.quantile(self.surface.of_point(scores), scores)
            .min(1.0)
    }

    /// The quantile of the points that has the rank of this value of the surface. Without quantiles,
    /// the value itself.
    fn quantile(&self, value: f64, scores: &[f64]) -> f64 {
        let Some((_, below_last)) = self.quantiles.split_last() else {
            return value;
        };
        let key = value * tie_break(scores);
        // The search leaves out the last entry, so that a value beyond all entries gets that one.
        self.quantiles[below_last.partition_point(|ranked| ranked.of_surface < key)].of_points
    }
}

/// A reference, and the result of [`Response::paired_with`] for it.
type Pair = (Weak<Response>, Option<Arc<Response>>);

#[derive(Default)]
pub(crate) struct Response {
    pub(super) cases: Arc<Cases>,
    function: Function,
    /// None if incidents drew all inputs.
    observed: Option<Observed>,
    pub(super) harm: Option<HarmSample>,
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

/// The shape of the parts of a surface that have these `indices`. `causes` has the identifier of each
/// part's cause, which is also that of the stratum in which its incidents were sampled.
fn shape_of(harm: Option<&HarmSample>, causes: &[u64], indices: &[usize]) -> PowerLaws {
    let strata = BTreeSet::from_iter(indices.iter().map(|index| causes[*index]));
    // `scalings` lists the rates and durations that incidents draw. Without any, there is no shape.
    let harm = harm.filter(|harm| !harm.scalings.is_empty());
    harm.map_or_else(PowerLaws::default, |harm| harm.response_of(&strata))
}

impl Response {
    /// For a design whose incidents drew all inputs.
    pub fn of_incidents(harm: HarmSample, cases: Arc<Cases>) -> Response {
        let function = Function {
            surface: harm.response().into(),
            ..Function::default()
        };
        Response {
            harm: Some(harm),
            ..Response::new(function, cases, None)
        }
    }

    /// For a design with inputs that were drawn per point.
    ///
    /// `series` has the result of each point, and `harm` their incidents. `is_exact` says that the
    /// results were solved, and so have no noise to smooth. `repeat` evaluates a point again, which
    /// tells whether the surface misses it by noise or by a wrong form.
    pub fn fit(
        points: &[Point],
        series: &Series,
        harm: HarmSample,
        is_exact: bool,
        cases: Arc<Cases>,
        repeat: &Repeat<'_>,
    ) -> Response {
        let observed = Observed::new(points, series, is_exact);
        let shapes = |indices: &[usize]| shape_of(Some(&harm), &observed.causes, indices);
        let mut function = Function {
            surface: Surface::fit(&observed.fitted, &series.sigmas, &shapes),
            ..Function::default()
        };
        let mut effective_points = None;
        if !observed.confirms(&function.surface, repeat) {
            let mut keys = Vec::from_iter(
                cases
                    .scores
                    .iter()
                    .map(|scores| function.surface.of_point(scores) * tie_break(scores)),
            );
            keys.order_by(f64::total_cmp);
            let (values, effective) = observed::quantiles(points, series, keys.len());
            function.quantiles = keys
                .into_iter()
                .zip(values)
                .map(|(of_surface, of_points)| RankedValue {
                    of_surface,
                    of_points,
                })
                .collect();
            effective_points = Some(effective);
        }
        Response {
            observed: Some(observed),
            harm: Some(harm),
            ..Response::new(function, cases, effective_points)
        }
    }

    /// Evaluates the function in all cases, and finds the percentiles and their sampling error. If the
    /// values are quantiles of the points, `effective_points` is their effective sample size.
    fn new(function: Function, cases: Arc<Cases>, effective_points: Option<f64>) -> Response {
        let count = cases.scores.len();
        // A block of consecutive Sobol points covers the space, so each replicate gets one.
        let at_case = |case: &usize| {
            let (replicate, scores) = (case * REPLICATES / count, &cases.scores[*case]);
            (
                function.at(None, scores),
                function.at(Some(replicate), scores),
            )
        };
        let evaluated = parallel::map(&Vec::from_iter(0..count), at_case);
        let (values, noisy): (Vec<f64>, Vec<f64>) = evaluated.into_iter().unzip();
        let mut order = Vec::from_iter(0..count);
        order.order_by(|a, b| values[*a].total_cmp(&values[*b]));
        let rank = |fraction: f64| ((fraction * count as f64) as usize).min(count - 1);
        let quantile = |fraction: f64| values[order[rank(fraction)]];
        let percentiles = PERCENTILES.map(quantile);
        // Errors far below the top of the range decide nothing.
        let negligible = (1e-3 * percentiles[2]).max(f64::MIN_POSITIVE);
        let log_ratio = |a: f64, b: f64| libm::log((a + negligible) / (b + negligible));
        let error = |fraction: f64| {
            // The standard error of a sample quantile: half the distance between the quantiles that lie
            // one binomial standard error to each side.
            if let Some(points) = effective_points {
                let error = (fraction * (1.0 - fraction) / points).sqrt();
                return 0.5 * log_ratio(quantile(fraction + error), quantile(fraction - error));
            }
            let near = &order[rank(fraction - NEIGHBOURHOOD)..rank(fraction + NEIGHBOURHOOD)];
            // The errors of single cases mostly cancel; only what they share moves a percentile.
            let shifts =
                Moments::from_iter((0..REPLICATES).step_by(REPLICATE_STRIDE).map(|replicate| {
                    let errors = near.iter().step_by(CASE_STRIDE).map(|case| {
                        log_ratio(
                            function.at(Some(replicate), &cases.scores[*case]),
                            values[*case],
                        )
                    });
                    Moments::from_iter(errors).mean()
                }));
            // The root mean square about zero, since each shift is already a deviation from the fit.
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

    /// The fitted value at these scores.
    pub(super) fn value(&self, scores: &[f64]) -> f64 {
        self.function.at(None, scores)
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

    /// This response as the `reference` plus the fitted difference from it, so that the errors which
    /// both share cancel in a comparison. None if they cannot be paired, or the separate fits are
    /// closer to the observed differences.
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

    /// The uncached result of [`Self::paired_with`].
    fn fit_difference(&self, reference: &Response) -> Option<Response> {
        let (cases, positions) = reference.cases.joined(&self.cases);
        let offset = match (&self.observed, &reference.observed) {
            // Neither design has points, so the difference comes from their incidents.
            (None, None) => {
                let (this, other) = self.harm.as_ref().zip(reference.harm.as_ref())?;
                let changed = reference.cases.changed_in(&self.cases, &positions);
                this.minus(other, &positions, &changed).into()
            }
            _ => self.difference_at_points(reference, &cases, &positions)?,
        };
        let function = Function {
            offset,
            ..reference.function.clone()
        };
        Some(Response::new(function, Arc::new(cases), None))
    }

    /// Fits a surface to the differences at the points that both designs share. It counts only if it
    /// predicts them at least as well as the two separate fits do. `cases` has the inputs of both
    /// designs, and `positions` locates this design's among them.
    fn difference_at_points(
        &self,
        reference: &Response,
        cases: &Cases,
        positions: &[usize],
    ) -> Option<Surface> {
        let (this, other) = self.observed.as_ref().zip(reference.observed.as_ref())?;
        let Differences {
            by_cause: differences,
            causes,
            sums: sums_of_both,
        } = this.minus(other, positions)?;
        // A difference has the shape of its cause in the design that has more of it. Differences are
        // fitted cause by cause, so `indices` has just one entry.
        let shapes = |indices: &[usize]| {
            if differences.parts[indices[0]].iter().sum::<f64>() > 0.0 {
                shape_of(self.harm.as_ref(), &causes, indices).at_positions(positions)
            } else {
                shape_of(reference.harm.as_ref(), &causes, indices)
            }
        };
        let sigmas = Vec::from_iter(cases.ranges.iter().map(Range::sigma));
        let offset = Surface::of_differences(&differences, &sigmas, &shapes);
        // Each error is relative to the size of both designs at its point, so that the points with the
        // most downtime do not decide alone.
        let error = |predict: &dyn Fn(&[f64]) -> f64| -> f64 {
            let errors = differences.points.iter().enumerate().map(|(at, scores)| {
                let observed: f64 = differences.parts.iter().map(|part| part[at]).sum();
                let predicted = predict(scores);
                (observed - predicted).abs()
                    / (sums_of_both[at] + predicted.abs()).max(f64::MIN_POSITIVE)
            });
            errors.sum()
        };
        let separately = |scores: &[f64]| {
            let selected = Vec::from_iter(positions.iter().map(|at| scores[*at]));
            self.function.of_point(&selected) - reference.function.of_point(scores)
        };
        (error(&|scores| offset.of_point(scores)) <= error(&separately)).then_some(offset)
    }
}
