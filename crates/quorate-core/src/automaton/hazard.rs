//! The cumulative hazard of a distribution and its inverse, for sampling from a given age.
//!
//! The cumulative hazard `H(t) = -ln P(life > t)` is precise in both tails. A lifetime that has
//! reached age `a` ends where `H` reaches `H(a)` plus an exponential variate with mean 1.

use super::Distribution;
use super::special::{
    exp, expm1, gamma_above, gamma_below, log, log1p, normal_above, normal_below, normal_quantile,
    pow,
};

/// Iteration limit for inverting a hazard that has no closed-form inverse.
const MAX_BISECTIONS: usize = 200;

impl Distribution {
    /// Whether it can be sampled from any age, which excludes atoms and mixtures. A residual
    /// lifetime qualifies only if the full one does: forcing the first failures but not the later
    /// ones would make an estimate overconfident.
    pub fn has_hazard(&self) -> bool {
        match self {
            Distribution::Exponential { .. }
            | Distribution::Weibull { .. }
            | Distribution::Lognormal { .. }
            | Distribution::Gamma { .. } => true,
            // A uniform lifetime becomes `Delay::Uniform`, not a registered distribution.
            Distribution::Residual(residual) => match residual.life() {
                Distribution::Uniform { .. } => false,
                life => life.has_hazard(),
            },
            Distribution::Uniform { low, high } => low < high,
            Distribution::Scaled { base, .. } => base.has_hazard(),
            Distribution::Never
            | Distribution::Deterministic { .. }
            | Distribution::Empirical { .. }
            | Distribution::Mixture { .. } => false,
        }
    }

    /// The cumulative hazard at an age in seconds; infinite where no life is so long.
    /// Only where it [has one](Self::has_hazard).
    #[inline]
    pub fn cumulative_hazard(&self, age_s: f64) -> f64 {
        match self {
            Distribution::Exponential { mean } => age_s.max(0.0) / mean,
            other => other.slow_hazard(age_s.max(0.0)),
        }
    }

    fn slow_hazard(&self, age_s: f64) -> f64 {
        match self {
            Distribution::Weibull { shape, scale } => pow(age_s / scale, *shape),
            Distribution::Uniform { low, high } => {
                let share = ((age_s - low) / (high - low)).clamp(0.0, 1.0);
                -log1p(-share)
            }
            Distribution::Lognormal { median, sigma } => {
                let z = log(age_s / median) / sigma;
                if z < 0.0 {
                    -log1p(-normal_below(z))
                } else {
                    -log(normal_above(z))
                }
            }
            Distribution::Gamma { shape, mean } => {
                let x = age_s * shape / mean;
                if age_s < *mean {
                    -log1p(-gamma_below(*shape, x))
                } else {
                    -log(gamma_above(*shape, x))
                }
            }
            Distribution::Scaled { factor, base } => base.cumulative_hazard(age_s / factor),
            Distribution::Residual(residual) => residual.cumulative_hazard(age_s),
            Distribution::Exponential { mean } => age_s / mean,
            Distribution::Never
            | Distribution::Deterministic { .. }
            | Distribution::Empirical { .. }
            | Distribution::Mixture { .. } => 0.0,
        }
    }

    /// The age in seconds at which the cumulative hazard reaches `hazard`.
    #[inline]
    pub fn age_at_hazard(&self, hazard: f64) -> f64 {
        match self {
            Distribution::Exponential { mean } => mean * hazard,
            other => other.slow_age(hazard),
        }
    }

    fn slow_age(&self, hazard: f64) -> f64 {
        match self {
            Distribution::Weibull { shape, scale } => scale * pow(hazard, 1.0 / shape),
            Distribution::Uniform { low, high } => low - (high - low) * expm1(-hazard),
            Distribution::Lognormal { median, sigma } => {
                let z = if hazard < std::f64::consts::LN_2 {
                    normal_quantile(-expm1(-hazard))
                } else {
                    -normal_quantile(exp(-hazard))
                };
                median * exp(sigma * z)
            }
            Distribution::Gamma { mean, .. } => self.bisect(hazard, *mean),
            Distribution::Scaled { factor, base } => factor * base.age_at_hazard(hazard),
            Distribution::Residual(residual) => residual.age_at_hazard(hazard),
            Distribution::Exponential { mean } => mean * hazard,
            Distribution::Never
            | Distribution::Deterministic { .. }
            | Distribution::Empirical { .. }
            | Distribution::Mixture { .. } => f64::INFINITY,
        }
    }

    /// Inverts the hazard by bisection, from an age of the right order of magnitude.
    fn bisect(&self, hazard: f64, about_s: f64) -> f64 {
        let (mut low, mut high) = (0.0, about_s);
        while self.cumulative_hazard(high) < hazard && high < 1e300 {
            low = high;
            high *= 2.0;
        }
        for _ in 0..MAX_BISECTIONS {
            let middle = 0.5 * (low + high);
            if middle <= low || middle >= high {
                break;
            }
            if self.cumulative_hazard(middle) < hazard {
                low = middle;
            } else {
                high = middle;
            }
        }
        high
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hazards_and_ages_are_inverse_and_agree_with_quantiles() {
        for distribution in [
            Distribution::Exponential { mean: 990.0 },
            Distribution::weibull_with_mean(0.7, 3140.0),
            Distribution::lognormal_with_mean(10.0, 1.0),
            Distribution::Gamma {
                shape: 2.5,
                mean: 4.0,
            },
            Distribution::Uniform {
                low: 2.0,
                high: 3.0,
            },
            Distribution::Scaled {
                factor: 3.0,
                base: Box::new(Distribution::lognormal_with_mean(1.0, 0.5)),
            },
        ] {
            assert!(distribution.has_hazard());
            for hazard in [1e-9, 1e-4, 0.1, 0.69, 0.7, 3.0, 20.0] {
                let age = distribution.age_at_hazard(hazard);
                let back = distribution.cumulative_hazard(age);
                assert!(
                    (back / hazard - 1.0).abs() < 1e-6,
                    "{distribution:?} {hazard}: {back}"
                );
                if hazard < 10.0 {
                    let quantile = distribution.quantile(-(-hazard).exp_m1());
                    assert!(
                        (age / quantile - 1.0).abs() < 1e-6,
                        "{distribution:?} {hazard}"
                    );
                }
            }
        }
    }
}
