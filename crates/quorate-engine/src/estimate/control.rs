//! Variance reduction: control variates, and strata of equal size.
//!
//! Reference: Owen and Zhou, "Safe and effective importance sampling", JASA 95 (2000).

use super::Estimate;
use super::distribution::{student_upper, tail_of};

/// A regression needs this many observations for each control. Estimating the coefficients then adds
/// only about a tenth to the variance.
const SAMPLES_PER_CONTROL: usize = 10;
/// A control adds nothing if less than this share of its length is independent of the others.
const COLLINEARITY_TOLERANCE: f64 = 1e-7;

/// Variables whose expected value is zero, observed together with those to be estimated.
pub struct Controls {
    /// Orthonormal centred combinations of them, each with the mean that was taken from it.
    basis: Vec<(Vec<f64>, f64)>,
}

impl Controls {
    /// Orthonormalises the controls by Gram-Schmidt, as many as the observations support.
    pub fn new(columns: impl Iterator<Item = Vec<f64>>) -> Controls {
        let mut controls = Controls { basis: Vec::new() };
        for column in columns {
            if column.len() < SAMPLES_PER_CONTROL * (controls.basis.len() + 1) {
                break;
            }
            let (residuals, mean) = controls.residuals(&column);
            let length = dot(&residuals, &residuals).sqrt();
            if length > COLLINEARITY_TOLERANCE * dot(&column, &column).max(1.0).sqrt() {
                let unit = residuals.iter().map(|value| value / length).collect();
                controls.basis.push((unit, mean / length));
            }
        }
        controls
    }

    /// The residuals and the intercept of a regression on the controls.
    fn residuals(&self, values: &[f64]) -> (Vec<f64>, f64) {
        let mut mean = values.iter().sum::<f64>() / values.len() as f64;
        let mut residuals: Vec<f64> = values.iter().map(|value| value - mean).collect();
        for (unit, offset) in &self.basis {
            let slope = dot(&residuals, unit);
            residuals
                .iter_mut()
                .zip(unit)
                .for_each(|(value, unit)| *value -= slope * unit);
            mean -= slope * offset;
        }
        (residuals, mean)
    }

    /// The mean of at least two values that are not negative.
    pub fn mean(&self, values: &[f64], confidence: f64) -> Estimate {
        let (residuals, mean) = self.residuals(values);
        if mean <= 0.0 && !self.basis.is_empty() {
            return Controls { basis: Vec::new() }.mean(values, confidence);
        }
        let freedom = (values.len() - self.basis.len() - 1) as f64;
        let leverage: f64 = self.basis.iter().map(|(_, mean)| mean * mean).sum();
        let variance =
            dot(&residuals, &residuals) / freedom * (1.0 / values.len() as f64 + leverage);
        interval(mean, variance, freedom, confidence)
    }
}

/// The mean of at least two rounds of values that are not negative. Each round has one value from
/// each stratum, in the same order.
pub fn stratified_mean(values: &[f64], strata: usize, confidence: f64) -> Estimate {
    let count = values.len() as f64;
    let mut squares = 0.0;
    for stratum in 0..strata {
        let sample = || values[stratum..].iter().step_by(strata);
        let mean = sample().sum::<f64>() * strata as f64 / count;
        squares += sample().map(|x| (x - mean) * (x - mean)).sum::<f64>();
    }
    let freedom = count - strata as f64;
    let mean = values.iter().sum::<f64>() / count;
    interval(mean, squares / freedom / count, freedom, confidence)
}

fn interval(mean: f64, variance: f64, freedom: f64, confidence: f64) -> Estimate {
    let half_width = student_upper(freedom, tail_of(confidence)) * variance.sqrt();
    Estimate {
        estimate: mean,
        low: (mean - half_width).max(0.0),
        high: mean + half_width,
        confidence,
    }
}

pub(super) fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}
