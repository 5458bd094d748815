//! How a rate, duration or probability depends on the scores of the inputs: a product of powers.

use crate::scenario::quantities::Role;

/// Means are integrated over the scores within this distance of zero, in steps of this size. The
/// trapezoidal rule is exact to many digits for such smooth functions.
const MAX_SCORE: f64 = 12.0;
const STEP: f64 = 0.25;

/// The index of a [`Scaling`] among those of a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ScalingId(pub u16);

impl ScalingId {
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// The function of an input that is raised to a power.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Base {
    /// A lognormal value, or the odds of a logit-normal probability.
    Lognormal,
    /// A logit-normal probability with this central logit.
    Probability { logit: f64 },
    /// One minus such a probability.
    Complement { logit: f64 },
}

/// A power of one input, relative to its central value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Power {
    pub input: usize,
    /// The standard deviation of the input's logarithm or logit.
    pub sigma: f64,
    pub base: Base,
    pub exponent: f64,
}

fn softplus(x: f64) -> f64 {
    libm::log1p(libm::exp(x))
}

impl Power {
    /// The logarithm of its factor at a score.
    #[inline]
    pub fn log_at(&self, score: f64) -> f64 {
        let change = self.sigma * score;
        let log_base = match self.base {
            Base::Lognormal => change,
            Base::Probability { logit } => softplus(-logit) - softplus(-logit - change),
            Base::Complement { logit } => softplus(logit) - softplus(logit + change),
        };
        self.exponent * log_base
    }

    /// Its mean factor, and the mean score when weighted by the factor.
    fn moments(&self) -> (f64, f64) {
        let (mut mass, mut mean, mut weighted_score) = (0.0, 0.0, 0.0);
        let steps = (MAX_SCORE / STEP) as i32;
        for score in (-steps..=steps).map(|step| f64::from(step) * STEP) {
            let log_density = -0.5 * score * score;
            let weighted = libm::exp(log_density + self.log_at(score));
            mass += libm::exp(log_density);
            mean += weighted;
            weighted_score += weighted * score;
        }
        (mean / mass, weighted_score / mean)
    }
}

/// The factor on some quantities, which is 1 at the central values.
#[derive(Clone, Debug, PartialEq)]
pub struct Scaling {
    pub role: Role,
    pub powers: Vec<Power>,
    /// The mean factor over the inputs.
    pub mean: f64,
    /// The factor at which the start states are simulated. Weights make up for any difference from `mean`.
    pub start: f64,
    /// Each input with the slope of the factor's logarithm. Scores that are shifted by these slopes
    /// are drawn in proportion to the factor.
    pub slopes: Vec<(usize, f64)>,
}

impl Scaling {
    pub fn new(role: Role, powers: Vec<Power>) -> Scaling {
        let (mut mean, mut slopes) = (1.0, Vec::new());
        for power in &powers {
            let (factor, slope) = power.moments();
            mean *= factor;
            slopes.push((power.input, slope));
        }
        Scaling {
            role,
            powers,
            mean,
            start: mean,
            slopes,
        }
    }

    #[inline]
    pub fn at(&self, scores: &[f64]) -> f64 {
        let logs = self.powers.iter();
        libm::exp(logs.map(|power| power.log_at(scores[power.input])).sum())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scaling(base: Base, exponent: f64) -> Scaling {
        let power = Power {
            input: 0,
            sigma: 1.5,
            base,
            exponent,
        };
        Scaling::new(Role::Rate, vec![power])
    }

    #[test]
    fn the_inverse_of_a_lognormal_input_has_the_lognormal_mean() {
        let rate = scaling(Base::Lognormal, -1.0);
        assert!((rate.mean / 1.125f64.exp() - 1.0).abs() < 1e-9);
        assert!((rate.slopes[0].1 + 1.5).abs() < 1e-9);
    }

    #[test]
    fn a_probability_and_its_complement_add_up_to_one() {
        let logit = (0.2f64 / 0.8).ln();
        let probability = scaling(Base::Probability { logit }, 1.0);
        let complement = scaling(Base::Complement { logit }, 1.0);
        for score in [-3.0, 0.0, 2.0] {
            let sum = 0.2 * probability.at(&[score]) + 0.8 * complement.at(&[score]);
            assert!((sum - 1.0).abs() < 1e-12);
        }
    }
}
