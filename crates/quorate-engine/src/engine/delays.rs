//! The distributions behind the delays of a model, for engines that choose their own uniform
//! numbers or sample a lifetime conditional on its age.
//!
//! Reference: Devroye, *Non-Uniform Random Variate Generation* (1986), chapter 6.

use crate::automaton::{Delay, Distribution, DistributionId, Nanos};

pub(super) struct Delays {
    distributions: Vec<Distribution>,
    means_s: Vec<f64>,
    has_hazard: Vec<bool>,
}

/// A shifted distribution, accessed through its cumulative hazard.
#[derive(Clone, Copy)]
pub(super) struct ShiftedDistribution<'d> {
    shift_s: f64,
    distribution: &'d Distribution,
}

impl ShiftedDistribution<'_> {
    /// See [`Distribution::cumulative_hazard`].
    #[inline]
    pub fn hazard(self, age_s: f64) -> f64 {
        self.distribution.cumulative_hazard(age_s - self.shift_s)
    }

    /// See [`Distribution::age_at_hazard`].
    #[inline]
    pub fn age_at(self, hazard: f64) -> f64 {
        self.shift_s + self.distribution.age_at_hazard(hazard)
    }
}

impl Delays {
    pub fn new(distributions: &[Distribution]) -> Delays {
        Delays {
            means_s: distributions.iter().map(Distribution::mean).collect(),
            has_hazard: distributions.iter().map(Distribution::has_hazard).collect(),
            distributions: distributions.to_vec(),
        }
    }

    /// Draws a delay by inversion. A fixed one takes no uniform number.
    #[inline]
    pub fn draw(&self, delay: Delay, uniform: impl FnOnce() -> f64) -> Nanos {
        let (fixed, id) = match delay {
            Delay::Fixed(time) => return time,
            Delay::Uniform { low, high } => {
                return Nanos(low.0 + ((high.0 - low.0) as f64 * uniform()) as u64);
            }
            Delay::Drawn(id) => (Nanos::ZERO, id),
            Delay::FixedThenDrawn(fixed, id) => (fixed, id),
        };
        fixed + Nanos::from_seconds(self.distributions[id.0 as usize].quantile(uniform()))
    }

    #[inline]
    pub fn mean_s(&self, delay: Delay) -> f64 {
        mean_of(delay, |id| self.means_s[id.0 as usize])
    }

    /// Whether a delay can be resampled conditional on its age.
    #[inline]
    pub fn has_hazard(&self, delay: Delay) -> bool {
        drawn(delay).is_some_and(|(_, id)| self.has_hazard[id.0 as usize])
    }

    /// The distribution of a delay that [has a hazard](Self::has_hazard).
    ///
    /// # Panics
    /// If the delay is fixed or uniform.
    #[inline]
    pub fn distribution(&self, delay: Delay) -> ShiftedDistribution<'_> {
        let (shift, id) = drawn(delay).expect("a delay that is drawn");
        ShiftedDistribution {
            shift_s: shift.seconds(),
            distribution: &self.distributions[id.0 as usize],
        }
    }
}

/// The mean of a delay in seconds, given those of the distributions. Engines identify an event by
/// this value, so all must compute it alike.
#[inline]
pub(super) fn mean_of(delay: Delay, mean_s: impl FnOnce(DistributionId) -> f64) -> f64 {
    match delay {
        Delay::Fixed(time) => time.seconds(),
        Delay::Uniform { low, high } => 0.5 * (low.seconds() + high.seconds()),
        Delay::Drawn(id) => mean_s(id),
        Delay::FixedThenDrawn(time, id) => time.seconds() + mean_s(id),
    }
}

#[inline]
fn drawn(delay: Delay) -> Option<(Nanos, DistributionId)> {
    match delay {
        Delay::Drawn(id) => Some((Nanos::ZERO, id)),
        Delay::FixedThenDrawn(fixed, id) => Some((fixed, id)),
        Delay::Fixed(_) | Delay::Uniform { .. } => None,
    }
}

/// The index of one of `weights`, with a probability in proportion to it, by inversion.
pub(super) fn pick(weights: &[f64], uniform: f64) -> usize {
    let mut left = uniform * weights.iter().sum::<f64>();
    for (index, weight) in weights.iter().enumerate() {
        if left < *weight {
            return index;
        }
        left -= weight;
    }
    // Rounding may leave a remainder beyond the last weight.
    let last = weights.iter().rposition(|weight| *weight > 0.0);
    last.unwrap_or(0)
}
