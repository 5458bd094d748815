//! Quasi-likelihood regression with a log link, by Newton's method.
//!
//! The variance is proportional to the mean to the power 1.5, between that of a changing number of
//! outages (1) and that of a changing length (2). A weak Cauchy prior keeps a few outliers from
//! producing a steep slope.

use crate::estimate::control::dot;
use crate::sort::sort_numbers;

/// Curved terms are constant beyond this score, for lack of observations: 99% of normal scores lie
/// within it.
const EDGE: f64 = 2.6;
/// The prior scale of an elasticity. Downtime from two overlapping faults goes with the square of a
/// rate.
const ELASTICITY: f64 = 2.0;
/// Bound on the logarithm of a mean. Even its square stays below the overflow of `exp`, at 709.
const MAX_LOG: f64 = 200.0;
const MAX_ITERATIONS: usize = 50;
const TOLERANCE: f64 = 1e-6;

/// A function of the inputs' scores.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Term {
    Constant,
    Linear(usize),
    Product(usize, usize),
    Triple(usize, usize, usize),
    /// How far an input is below a knot.
    Hinge(usize, f64),
}

impl Term {
    fn at(self, scores: &[f64]) -> f64 {
        let bounded = |input: usize| scores[input].clamp(-EDGE, EDGE);
        match self {
            Term::Constant => 1.0,
            Term::Linear(input) => scores[input],
            Term::Product(first, second) => bounded(first) * bounded(second),
            Term::Triple(a, b, c) => bounded(a) * bounded(b) * bounded(c),
            Term::Hinge(input, knot) => (knot - bounded(input)).max(0.0),
        }
    }

    pub fn reads(self, input: usize) -> bool {
        match self {
            Term::Constant => false,
            Term::Linear(index) | Term::Hinge(index, _) => index == input,
            Term::Product(first, second) => first == input || second == input,
            Term::Triple(a, b, c) => [a, b, c].contains(&input),
        }
    }

    /// The weight of the prior near this coefficient.
    fn prior_precision(self, coefficient: f64, sigmas: &[f64]) -> f64 {
        let scale = match self {
            Term::Constant => return 0.0,
            Term::Linear(input) => ELASTICITY * sigmas[input],
            _ => 1.0,
        };
        2.0 / (scale * scale + coefficient * coefficient)
    }
}

pub(super) fn mean(terms: &[Term], coefficients: &[f64], scores: &[f64]) -> f64 {
    let products = terms.iter().zip(coefficients);
    let log: f64 = products.map(|(term, c)| c * term.at(scores)).sum();
    libm::exp(log.clamp(-MAX_LOG, MAX_LOG))
}

/// The data of one regression.
pub(super) struct Design<'a> {
    pub points: &'a [Vec<f64>],
    pub values: Vec<f64>,
    pub sigmas: &'a [f64],
    /// Whether the relative error is the same at all points: the power of the variance is then 2.
    pub has_constant_error: bool,
}

/// What one point contributes.
#[derive(Clone, Copy)]
struct Contribution {
    loss: f64,
    /// The negative first and the second derivative of the loss by the log of the mean.
    score: f64,
    curvature: f64,
    /// The expected value of `curvature`.
    weight: f64,
}

impl<'a> Design<'a> {
    /// The values divided by their mean, and that mean; none if it is zero.
    pub fn normalised(
        values: &[f64],
        points: &'a [Vec<f64>],
        sigmas: &'a [f64],
    ) -> Option<(Design<'a>, f64)> {
        let scale = values.iter().sum::<f64>() / values.len() as f64;
        let design = Design {
            points,
            values: values.iter().map(|value| value / scale).collect(),
            sigmas,
            has_constant_error: values.iter().all(|value| *value > 0.0),
        };
        (scale > 0.0 && scale.is_finite()).then_some((design, scale))
    }

    fn contributions(&self, terms: &[Term], coefficients: &[f64]) -> Vec<Contribution> {
        let at_point = |(point, value): (&Vec<f64>, &f64)| {
            let mean = mean(terms, coefficients, point);
            if self.has_constant_error {
                let ratio = value / mean;
                return Contribution {
                    loss: ratio + libm::log(mean),
                    score: ratio - 1.0,
                    curvature: 0.5 * (ratio + 1.0),
                    weight: 1.0,
                };
            }
            let root = mean.sqrt();
            Contribution {
                loss: 2.0 * (value / root + root),
                score: value / root - root,
                curvature: 0.5 * (value / root + root),
                weight: root,
            }
        };
        self.points.iter().zip(&self.values).map(at_point).collect()
    }

    /// The squared z statistic of the correlation between a term and these centred ranks.
    pub fn rank_test(&self, term: Term, ranks: &[f64]) -> f64 {
        let (column, count) = (self.column(term), ranks.len() as f64);
        let (sum, covariance) = (column.iter().sum::<f64>(), dot(&column, ranks));
        let variances = (dot(&column, &column) - sum * sum / count) * dot(ranks, ranks);
        count * covariance * covariance / variances.max(f64::MIN_POSITIVE)
    }

    fn column(&self, term: Term) -> Vec<f64> {
        self.points.iter().map(|point| term.at(point)).collect()
    }
}

/// The test of one more term.
pub(super) struct ScoreTest {
    /// Its squared t statistic, with the model's variance and with the sandwich estimate.
    pub plain: f64,
    pub robust: f64,
}

/// A fitted regression.
pub(super) struct Fit {
    pub terms: Vec<Term>,
    pub coefficients: Vec<f64>,
    /// Pearson's estimate of the factor on the variance.
    pub dispersion: f64,
    columns: Vec<Vec<f64>>,
    contributions: Vec<Contribution>,
    information: Cholesky,
}

impl Fit {
    /// The mean alone; the values of a design have a mean of 1.
    pub fn constant(design: &Design<'_>) -> Fit {
        Fit::at(vec![Term::Constant], vec![0.0], design)
    }

    fn at(terms: Vec<Term>, coefficients: Vec<f64>, design: &Design<'_>) -> Fit {
        let contributions = design.contributions(&terms, &coefficients);
        let pearson = contributions.iter().map(|c| c.score * c.score / c.weight);
        let freedom = design.values.len().saturating_sub(terms.len()).max(1);
        let mut fit = Fit {
            dispersion: pearson.sum::<f64>() / freedom as f64,
            columns: terms.iter().map(|term| design.column(*term)).collect(),
            information: Cholesky::default(),
            terms,
            coefficients,
            contributions,
        };
        fit.information = fit.hessian(|c| c.weight, &fit.penalties(design));
        fit
    }

    pub fn with(mut self, term: Term, design: &Design<'_>) -> Fit {
        self.terms.push(term);
        self.coefficients.push(0.0);
        Fit::at(self.terms, self.coefficients, design).minimised(design)
    }

    /// The prior's weight depends on the dispersion and the coefficients, so they are alternated.
    pub fn converged(self, design: &Design<'_>) -> Fit {
        (0..3).fold(self, |fit, _| fit.minimised(design))
    }

    fn penalties(&self, design: &Design<'_>) -> Vec<f64> {
        let terms = self.terms.iter().zip(&self.coefficients);
        let precision = |(term, c): (&Term, &f64)| term.prior_precision(*c, design.sigmas);
        terms
            .map(|pair| self.dispersion * precision(pair))
            .collect()
    }

    fn hessian(&self, weight: impl Fn(&Contribution) -> f64, penalties: &[f64]) -> Cholesky {
        let weights: Vec<f64> = self.contributions.iter().map(weight).collect();
        let rows = self.columns.iter().enumerate().map(|(index, column)| {
            let mut row = products(
                &self.columns[..=index],
                &elementwise_product(column, &weights),
            );
            row[index] += penalties[index];
            row
        });
        Cholesky::of(rows.collect())
    }

    fn scores(&self) -> Vec<f64> {
        self.contributions.iter().map(|c| c.score).collect()
    }

    /// Newton's method on the penalised loss. A step is halved until it lowers the loss.
    fn minimised(mut self, design: &Design<'_>) -> Fit {
        let penalties = self.penalties(design);
        let loss = |contributions: &[Contribution], coefficients: &[f64]| {
            let prior = 0.5 * dot(&elementwise_product(coefficients, coefficients), &penalties);
            prior + contributions.iter().map(|c| c.loss).sum::<f64>()
        };
        for _ in 0..MAX_ITERATIONS {
            let data = products(&self.columns, &self.scores());
            let gradient = add_scaled(
                &data,
                -1.0,
                &elementwise_product(&penalties, &self.coefficients),
            );
            let step = self.hessian(|c| c.curvature, &penalties).solve(gradient);
            if step.iter().all(|change| change.abs() < TOLERANCE) {
                break;
            }
            let before = loss(&self.contributions, &self.coefficients);
            let lengths = std::iter::successors(Some(1.0), |length| Some(0.5 * length));
            let better = lengths.take(20).find_map(|length| {
                let coefficients = add_scaled(&self.coefficients, length, &step);
                let contributions = design.contributions(&self.terms, &coefficients);
                (loss(&contributions, &coefficients) < before)
                    .then_some((coefficients, contributions))
            });
            let Some(better) = better else { break };
            (self.coefficients, self.contributions) = better;
        }
        Fit::at(self.terms, self.coefficients, design)
    }

    /// For each value over its fitted mean, the number of smaller ones minus that of larger ones.
    pub fn residual_ranks(&self, design: &Design<'_>) -> Vec<f64> {
        let points = design.points.iter().zip(&design.values);
        let ratios = Vec::from_iter(
            points.map(|(point, value)| value / mean(&self.terms, &self.coefficients, point)),
        );
        let mut sorted = ratios.clone();
        sort_numbers(&mut sorted);
        let rank = |ratio: &f64| {
            let larger = sorted.len() - sorted.partition_point(|other| other <= ratio);
            sorted.partition_point(|other| other < ratio) as f64 - larger as f64
        };
        ratios.iter().map(rank).collect()
    }

    /// None if the term adds nothing to those that are there.
    pub fn score_test(&self, term: Term, design: &Design<'_>) -> Option<ScoreTest> {
        let weights: Vec<f64> = self.contributions.iter().map(|c| c.weight).collect();
        let column = design.column(term);
        let weighted = elementwise_product(&column, &weights);
        // Only the part of the new column that the present terms do not explain is tested.
        let explained = self.information.solve(products(&self.columns, &weighted));
        let mut residual = column.clone();
        for (basis, coefficient) in self.columns.iter().zip(explained) {
            residual = add_scaled(&residual, -coefficient, basis);
        }
        let information = dot(&elementwise_product(&residual, &residual), &weights);
        let scores = elementwise_product(&residual, &self.scores());
        let score: f64 = scores.iter().sum();
        (information > 1e-6 * dot(&column, &weighted)).then(|| {
            let square = score * score;
            ScoreTest {
                plain: square / (self.dispersion * information),
                robust: square / dot(&scores, &scores),
            }
        })
    }

    /// For each list of signs, the coefficients after one Newton step on scores with those signs.
    pub fn perturbed(
        &self,
        signs: impl Iterator<Item = Vec<f64>>,
        design: &Design<'_>,
    ) -> Vec<Vec<f64>> {
        // With the expected curvature, the step of an outlier would overshoot without bound.
        let hessian = self.hessian(|c| c.curvature, &self.penalties(design));
        let scores = self.scores();
        let steps = signs.map(|signs| {
            hessian.solve(products(
                &self.columns,
                &elementwise_product(&scores, &signs),
            ))
        });
        // Residuals are smaller than errors by the degrees of freedom that the fit has used.
        let count = design.values.len();
        let correction = count as f64 / count.saturating_sub(self.terms.len()).max(1) as f64;
        steps
            .map(|step| add_scaled(&self.coefficients, correction.sqrt(), &step))
            .collect()
    }
}

fn elementwise_product(a: &[f64], b: &[f64]) -> Vec<f64> {
    a.iter().zip(b).map(|(a, b)| a * b).collect()
}

fn add_scaled(a: &[f64], factor: f64, b: &[f64]) -> Vec<f64> {
    a.iter().zip(b).map(|(a, b)| a + factor * b).collect()
}

/// The dot product of each column with `vector`.
fn products(columns: &[Vec<f64>], vector: &[f64]) -> Vec<f64> {
    columns.iter().map(|column| dot(column, vector)).collect()
}

/// The lower triangular factor of a positive definite matrix. Linear algebra libraries choose their
/// order of summation by processor, which would change the last digits of a result.
#[derive(Default)]
struct Cholesky(Vec<Vec<f64>>);

impl Cholesky {
    /// Factors the matrix whose lower triangle is given by rows.
    fn of(mut rows: Vec<Vec<f64>>) -> Cholesky {
        for index in 0..rows.len() {
            let (above, rest) = rows.split_at_mut(index);
            let row = &mut rest[0];
            for (j, other) in above.iter().enumerate() {
                row[j] = (row[j] - dot(&row[..j], other)) / other[j];
            }
            let pivot = row[index] - dot(&row[..index], &row[..index]);
            row[index] = pivot.max(1e-12 * row[index]).max(f64::MIN_POSITIVE).sqrt();
        }
        Cholesky(rows)
    }

    fn solve(&self, mut vector: Vec<f64>) -> Vec<f64> {
        for (index, row) in self.0.iter().enumerate() {
            vector[index] = (vector[index] - dot(&vector[..index], row)) / row[index];
        }
        for (index, row) in self.0.iter().enumerate().rev() {
            vector[index] /= row[index];
            let solved = vector[index];
            for (value, factor) in vector[..index].iter_mut().zip(row) {
                *value -= solved * factor;
            }
        }
        vector
    }
}
