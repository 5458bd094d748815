//! A response surface: the expected value of a non-negative response as a sum of log-linear parts.
//! It smooths percentiles and ranks inputs. Its tails are extrapolated, so it never gives a mean.
//!
//! Each part is a quasi-likelihood regression with a log link, whose terms are chosen by forward
//! selection. Its sampling error comes from a multiplier bootstrap of the scores. Inputs that
//! vary within a point enter as [`PowerLaws`], by themselves or as the *shape* of a part. See
//! docs/explanation/methods.md#forecasts.
//!
//! References: McCullagh and Nelder, Generalized Linear Models, 2nd edition, 1989; Kline and
//! Santos, A score based approach to wild bootstrap inference, 2012.

mod calibration;
mod difference;
mod power_laws;
mod regression;

use calibration::Calibration;
pub use power_laws::{Contribution, Group, PowerLaws, Prior};
use regression::{Design, Fit, ScoreTest, Term};

/// Number of bootstrap replicates. It is even, because they come in opposite pairs.
pub const REPLICATES: usize = 64;
/// A part that is positive at fewer points is pooled with the rest.
const MIN_POINTS: usize = 10;
/// A part whose mean share of the response is smaller is also pooled with the rest.
const MIN_SHARE: f64 = 0.005;
/// A pooled rest with a smaller mean share is not fitted; the other parts are scaled up instead.
const SMALL_REST: f64 = 0.02;
/// Where a response may bend, in standard deviations of an input. Only 2.3% of the input's probability
/// lies beyond each outer knot, too little to place another.
const KNOTS: [f64; 9] = [-2.0, -1.5, -1.0, -0.5, 0.0, 0.5, 1.0, 1.5, 2.0];
/// A curved term in a noisy response needs this squared t statistic, and this robust one: a single
/// outlier passes the first but not the second.
const CURVED_THRESHOLD: f64 = 10.0;
const CURVED_ROBUST_THRESHOLD: f64 = 6.0;
/// A term in a response without noise needs this squared t statistic: two standard errors.
const EXACT_THRESHOLD: f64 = 4.0;
/// A residual variance below this needs no further term: about 0.1% of error.
const NEGLIGIBLE_DISPERSION: f64 = 1e-6;
/// A slope that only the residuals' ranks show needs this squared z statistic: four standard
/// errors.
const RANK_THRESHOLD: f64 = 16.0;
const MAX_TERMS: usize = 40;
/// Each slope of a noisy part after the first needs this many positive values. More slopes could
/// separate these from the zeros, and would then grow without bound.
const POSITIVE_PER_TERM: usize = 3;

/// Responses at points of the input space.
#[derive(Debug)]
pub struct Observations {
    /// The number of each point in its sequence. Surfaces with the same numbers get the same
    /// bootstrap multipliers, so their errors are paired.
    pub numbers: Vec<usize>,
    /// The standard normal scores of the inputs at each point.
    pub points: Vec<Vec<f64>>,
    /// The parts that add up to the response, each with one value for each point.
    pub parts: Vec<Vec<f64>>,
    /// Whether the values are free of sampling error.
    pub is_exact: bool,
}

impl Observations {
    /// The response at each point.
    pub fn totals(&self) -> Vec<f64> {
        let total = |point: usize| self.parts.iter().map(|part| part[point].abs()).sum();
        (0..self.points.len()).map(total).collect()
    }
}

fn mean_share(values: &[f64], totals: &[f64]) -> f64 {
    let pairs = values.iter().zip(totals).filter(|(_, total)| **total > 0.0);
    pairs
        .clone()
        .map(|(value, total)| value.abs() / total)
        .sum::<f64>()
        / pairs.count().max(1) as f64
}

/// The inputs on which the logarithm of some values significantly depends, each with its slope.
pub fn slopes(values: &[f64], points: &[Vec<f64>], sigmas: &[f64]) -> Vec<(usize, f64)> {
    let Some((design, _)) = Design::normalised(values, points, sigmas) else {
        return Vec::new();
    };
    let fit = select_terms(&design, Shape::Linear);
    let slope = |(term, slope): (Term, f64)| match term {
        Term::Linear(input) => Some((input, slope)),
        _ => None,
    };
    fit.terms
        .into_iter()
        .zip(fit.coefficients)
        .filter_map(slope)
        .collect()
}

/// Which terms a fit may have.
#[derive(Clone, Copy, PartialEq)]
enum Shape {
    Linear,
    Curved,
    /// Curved, for values without sampling error.
    Exact,
}

/// The fitted sum of parts. Without parts it is zero.
#[derive(Clone, Debug, Default)]
pub struct Surface {
    parts: Vec<Part>,
    laws: PowerLaws,
}

/// How the sum of the observations' parts with these indices depends on the inputs that vary within a
/// point. Without such inputs it is zero.
pub type Shapes<'a> = dyn Fn(&[usize]) -> PowerLaws + 'a;

impl From<PowerLaws> for Surface {
    fn from(laws: PowerLaws) -> Surface {
        Surface {
            parts: Vec::new(),
            laws,
        }
    }
}

#[derive(Clone, Debug)]
struct Part {
    scale: f64,
    terms: Vec<Term>,
    coefficients: Vec<f64>,
    /// The coefficients in each bootstrap replicate.
    replicates: Vec<Vec<f64>>,
    calibration: Option<Calibration>,
    /// In each replicate, the factor by which its level is off; empty if the fit has set the level.
    levels: Vec<f64>,
    /// A factor with a mean of 1.
    shape: Option<PowerLaws>,
}

impl Surface {
    /// Fits the observations. `sigmas` are the inputs' standard deviations on the log scale, which
    /// bound how steep a plausible response is. An input with a sigma of zero has no effect.
    pub fn fit(observations: &Observations, sigmas: &[f64], shapes: &Shapes<'_>) -> Surface {
        let totals = observations.totals();
        let mut rest = vec![0.0; observations.points.len()];
        let (mut parts, mut pooled) = (Vec::new(), Vec::new());
        let fit = |values: &[f64], indices: &[usize]| {
            Some(Part::fit(values, observations, sigmas)?.shaped(shapes(indices)))
        };
        for (index, values) in observations.parts.iter().enumerate() {
            let positive = values.iter().filter(|value| **value > 0.0).count();
            if positive >= MIN_POINTS && mean_share(values, &totals) >= MIN_SHARE {
                parts.extend(fit(values, &[index]));
            } else {
                pooled.push(index);
                rest.iter_mut().zip(values).for_each(|(sum, v)| *sum += v);
            }
        }
        // A flat fit to a small rest would be a floor under a steep response.
        match mean_share(&rest, &totals) {
            share if share < SMALL_REST => {
                parts.iter_mut().for_each(|part| part.scale /= 1.0 - share)
            }
            _ => parts.extend(fit(&rest, &pooled)),
        }
        Surface {
            parts,
            ..Surface::default()
        }
    }

    /// The expected response at these scores.
    pub fn value(&self, scores: &[f64]) -> f64 {
        let shaped =
            |part: &Part| part.value(&part.coefficients, scores) * part.shape(None, scores);
        self.sum(shaped) + self.laws.value(None, scores)
    }

    /// The expected response of a point: its mean over the inputs that vary within it.
    pub fn of_point(&self, scores: &[f64]) -> f64 {
        self.sum(|part| part.value(&part.coefficients, scores))
    }

    /// The expected response in one bootstrap replicate.
    pub fn replicate(&self, replicate: usize, scores: &[f64]) -> f64 {
        let parts = self.sum(|part| {
            part.levels.get(replicate).unwrap_or(&1.0)
                * part.value(&part.replicates[replicate], scores)
                * part.shape(Some(replicate), scores)
        });
        parts + self.laws.value(Some(replicate), scores)
    }

    fn sum(&self, value: impl Fn(&Part) -> f64) -> f64 {
        self.parts
            .iter()
            .map(value)
            .fold(0.0, |sum, value| sum + value)
    }
}

impl Part {
    /// None if all values are zero.
    fn fit(values: &[f64], observations: &Observations, sigmas: &[f64]) -> Option<Part> {
        let (design, scale) = Design::normalised(values, &observations.points, sigmas)?;
        let shape = if observations.is_exact {
            Shape::Exact
        } else {
            Shape::Curved
        };
        let fit = select_terms(&design, shape);
        Some(Part::of(fit, &design, scale, observations))
    }

    fn of(fit: Fit, design: &Design<'_>, scale: f64, observations: &Observations) -> Part {
        let signs = (0..REPLICATES).map(|replicate| {
            observations
                .numbers
                .iter()
                .map(|n| sign(replicate, *n))
                .collect()
        });
        let means = design
            .points
            .iter()
            .map(|z| regression::mean(&fit.terms, &fit.coefficients, z));
        Part {
            scale,
            calibration: Calibration::of(means, &design.values),
            replicates: fit.perturbed(signs, design),
            levels: Vec::new(),
            shape: None,
            terms: fit.terms,
            coefficients: fit.coefficients,
        }
    }

    fn shaped(self, laws: PowerLaws) -> Part {
        Part {
            shape: laws.normalised(),
            ..self
        }
    }

    fn shape(&self, replicate: Option<usize>, scores: &[f64]) -> f64 {
        let shape = self.shape.as_ref();
        shape.map_or(1.0, |shape| shape.value(replicate, scores))
    }

    fn value(&self, coefficients: &[f64], scores: &[f64]) -> f64 {
        let mean = regression::mean(&self.terms, coefficients, scores);
        let mean = self
            .calibration
            .as_ref()
            .map_or(mean, |link| link.apply(mean));
        self.scale * mean
    }
}

/// Forward selection, until no term is significant or the residual variance is negligible.
fn select_terms(design: &Design<'_>, shape: Shape) -> Fit {
    let mut fit = Fit::constant(design);
    while fit.terms.len() < max_terms(&design.values, shape == Shape::Exact)
        && fit.dispersion > NEGLIGIBLE_DISPERSION
        && let Some(term) = best_term(&fit, design, shape).or_else(|| masked_slope(&fit, design))
    {
        fit = fit.with(term, design);
    }
    fit.converged(design)
}

/// The most terms that these values can support, with the constant.
fn max_terms(values: &[f64], is_exact: bool) -> usize {
    let max = MAX_TERMS.min(values.len() / 2);
    let positive = values.iter().filter(|value| **value > 0.0).count();
    if is_exact {
        max
    } else {
        max.min(2 + positive / POSITIVE_PER_TERM)
    }
}

/// A few huge values inflate the dispersion, which hides even a steep slope from the score test. They
/// do not affect a rank test.
fn masked_slope(fit: &Fit, design: &Design<'_>) -> Option<Term> {
    let inputs = (0..design.sigmas.len()).filter(|input| design.sigmas[*input] > 0.0);
    let missing = inputs
        .map(Term::Linear)
        .filter(|term| !fit.terms.contains(term));
    let ranks = fit.residual_ranks(design);
    let tests = missing.map(|term| (term, design.rank_test(term, &ranks)));
    let (term, statistic) = tests.max_by(|a, b| a.1.total_cmp(&b.1))?;
    (statistic > RANK_THRESHOLD).then_some(term)
}

/// The significant term that improves the fit most, if there is one.
fn best_term(fit: &Fit, design: &Design<'_>, shape: Shape) -> Option<Term> {
    // The risk inflation criterion: about the largest statistic among inputs without effect.
    let inputs = (0..design.sigmas.len()).filter(|input| design.sigmas[*input] > 0.0);
    let inputs = Vec::from_iter(inputs);
    let linear_threshold = 2.0 * libm::log(inputs.len() as f64);
    let is_linear = |term: &Term| matches!(term, Term::Linear(_));
    let allowed = candidates(fit, &inputs).filter(|term| shape != Shape::Linear || is_linear(term));
    let tests = allowed.filter_map(|term| {
        let ScoreTest { plain, robust } = fit.score_test(term, design)?;
        let is_significant = match term {
            _ if shape == Shape::Exact => plain > EXACT_THRESHOLD,
            Term::Linear(_) => plain > linear_threshold,
            _ => plain > CURVED_THRESHOLD && robust > CURVED_ROBUST_THRESHOLD,
        };
        is_significant.then_some((term, plain))
    });
    let all: Vec<(Term, f64)> = tests.collect();
    // A power law is the expected shape, and curved terms can imitate one.
    let rank =
        |(term, statistic): &(Term, f64)| statistic * if is_linear(term) { 4.0 } else { 1.0 };
    let best = all.iter().max_by(|a, b| rank(a).total_cmp(&rank(b)));
    best.map(|(term, _)| *term)
}

fn candidates(fit: &Fit, inputs: &[usize]) -> impl Iterator<Item = Term> {
    let inputs = || inputs.iter().copied();
    let is_active = |input: &usize| fit.terms.iter().any(|term| term.reads(*input));
    let active: Vec<usize> = inputs().filter(is_active).collect();
    let mut all: Vec<Term> = inputs().map(Term::Linear).collect();
    all.extend(inputs().map(|input| Term::Product(input, input)));
    for (index, &input) in active.iter().enumerate() {
        all.extend(KNOTS.map(|knot| Term::Hinge(input, knot)));
        all.extend(
            active[..index]
                .iter()
                .map(|other| Term::Product(*other, input)),
        );
    }
    // The turn from one dominant cause to another depends on several inputs at once.
    for term in &fit.terms {
        if let Term::Product(first, second) = *term {
            all.extend(
                active
                    .iter()
                    .map(|third| Term::Triple(first, second, *third)),
            );
        }
    }
    all.into_iter().filter(|term| !fit.terms.contains(term))
}

/// The bootstrap multiplier of a point. Replicates come in opposite pairs, so they have no bias.
fn sign(replicate: usize, number: usize) -> f64 {
    let is_positive =
        sobol_burley::sample(0, 0, (number * REPLICATES + replicate / 2) as u32) < 0.5;
    if is_positive == replicate.is_multiple_of(2) {
        1.0
    } else {
        -1.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::special::normal_quantile;
    use rand::SeedableRng;
    use rand_distr::{Distribution, Exp1, Poisson};

    fn observed(inputs: u32, is_exact: bool, mut value: impl FnMut(&[f64]) -> f64) -> Surface {
        let score = |n, input| normal_quantile(f64::from(sobol_burley::sample(n, input, 7)));
        let points: Vec<Vec<f64>> = (0..128)
            .map(|n| (0..inputs).map(|input| score(n, input)).collect())
            .collect();
        let observations = Observations {
            numbers: (0..128).collect(),
            parts: vec![points.iter().map(|point| value(point)).collect()],
            points,
            is_exact,
        };
        Surface::fit(&observations, &vec![0.5; inputs as usize], &|_| {
            PowerLaws::default()
        })
    }

    #[test]
    fn a_sum_of_power_laws_is_reproduced_without_noise() {
        let truth = |z: &[f64]| (0.5 * z[0]).exp() + (z[0] + 0.7 * z[1]).exp();
        let surface = observed(3, true, truth);
        for z in [[0.0, 0.0, 0.0], [1.6, 0.0, 1.0], [-1.2, -1.1, 0.0]] {
            assert!((surface.value(&z) / truth(&z) - 1.0).abs() < 0.02, "{z:?}");
        }
    }

    #[test]
    fn noise_is_not_mistaken_for_a_response() {
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        let surface = observed(30, false, |z| {
            let count: f64 = Poisson::new(10.0 * (0.6 * z[4]).exp())
                .unwrap()
                .sample(&mut random);
            let lengths = (0..count as u64).map(|_| -> f64 { Exp1.sample(&mut random) });
            lengths.sum()
        });
        let mut z = [0.0; 30];
        assert!((surface.value(&z) / 10.0 - 1.0).abs() < 0.1);
        z[4] = 1.5;
        let truth = 10.0 * 0.9f64.exp();
        assert!((surface.value(&z) / truth - 1.0).abs() < 0.15);
        let errors = (0..REPLICATES).map(|r| (surface.replicate(r, &z) / surface.value(&z)).ln());
        let error = (errors.map(|e| e * e).sum::<f64>() / REPLICATES as f64).sqrt();
        assert!((0.02..0.12).contains(&error), "{error}");
    }

    #[test]
    fn a_few_outages_do_not_give_an_unbounded_response() {
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        let mut normals = |count| -> Vec<f64> {
            rand_distr::StandardNormal
                .sample_iter(&mut random)
                .take(count)
                .collect()
        };
        let cases = Vec::from_iter((0..200).map(|_| normals(25)));
        for round in 0..300 {
            let mut values = Vec::from_iter(normals(3 + round % 3).iter().map(|z| (1.4 * z).exp()));
            let total: f64 = values.iter().sum();
            values.resize(32, 0.0);
            let observations = Observations {
                numbers: (0..32).collect(),
                points: (0..32).map(|_| normals(25)).collect(),
                parts: vec![values],
                is_exact: false,
            };
            let surface = Surface::fit(&observations, &[0.8; 25], &|_| PowerLaws::default());
            let absurd = cases.iter().filter(|z| surface.value(z) > 100.0 * total);
            assert!(absurd.count() < cases.len() / 20, "round {round}");
        }
    }

    #[test]
    fn an_outlier_does_not_hide_a_slope() {
        let points = Vec::from_iter((0..200).map(|n| {
            Vec::from_iter(
                (0..8).map(|input| normal_quantile(f64::from(sobol_burley::sample(n, input, 7)))),
            )
        }));
        let mut values = Vec::from_iter(points.iter().map(|z| (2.0 * z[3]).exp()));
        values.iter_mut().step_by(3).for_each(|value| *value = 0.0);
        let outlier = points.iter().position(|z| (0.0..0.4).contains(&z[3]));
        values[outlier.unwrap()] = values.iter().sum();
        let fitted = slopes(&values, &points, &[1.0; 8]);
        assert!(
            fitted
                .iter()
                .any(|(input, slope)| *input == 3 && *slope > 0.5),
            "{fitted:?}"
        );
    }

    #[test]
    fn the_surface_fits_a_response_with_a_threshold() {
        let truth = |z: &[f64]| (1.0 - (0.3 * (0.5 - z[0])).exp()).max(0.0);
        let surface = observed(2, false, truth);
        assert!(surface.value(&[-0.5, 0.0]) < 1e-3);
        let high = [1.645, 0.0];
        assert!((surface.value(&high) / truth(&high) - 1.0).abs() < 0.03);
    }
}
