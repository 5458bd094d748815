//! Random variates for rare-event simulation, including lifetimes conditional on an age, by
//! inversion of the cumulative hazard.
//!
//! Reference: Devroye, *Non-Uniform Random Variate Generation* (1986), chapter 6.

use crate::automaton::logarithm::ln;
use crate::automaton::{Delay, Distribution, DistributionId, Nanos};
use crate::engine::streams::split_mix;
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Domain separator, so that other engines get different numbers from the same seed.
const PURPOSE: u64 = 0x7261_7265;

/// One generator for a whole replication. Its trajectories run in a fixed order, independent of
/// threads.
pub(super) struct Variates {
    generator: Xoshiro256PlusPlus,
    distributions: Vec<Distribution>,
    /// Whether each distribution has a hazard function, and so can be resampled from an age.
    continuable: Vec<bool>,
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

impl Variates {
    pub fn new(distributions: &[Distribution]) -> Variates {
        Variates {
            generator: Xoshiro256PlusPlus::seed_from_u64(0),
            continuable: distributions.iter().map(|d| d.has_hazard()).collect(),
            distributions: distributions.to_vec(),
        }
    }

    pub fn seed(&mut self, seed: u64, replication: u64) {
        let root = split_mix(split_mix(seed ^ PURPOSE) ^ replication);
        self.generator = Xoshiro256PlusPlus::seed_from_u64(root);
    }

    /// Uniform in [0, 1).
    #[inline]
    pub fn uniform(&mut self) -> f64 {
        let bits = (self.generator.next_u64() >> 11) as i64;
        bits as f64 * (1.0 / (1u64 << 53) as f64)
    }

    /// Exponential with mean 1.
    #[inline]
    pub fn exponential(&mut self) -> f64 {
        -ln(1.0 - self.uniform())
    }

    /// Draws a delay.
    #[inline]
    pub fn delay(&mut self, delay: Delay) -> Nanos {
        let (fixed, id) = match delay {
            Delay::Fixed(time) => return time,
            Delay::Uniform { low, high } => {
                let u = self.uniform();
                return Nanos(low.0 + ((high.0 - low.0) as f64 * u) as u64);
            }
            Delay::Drawn(id) => (Nanos::ZERO, id),
            Delay::FixedThenDrawn(fixed, id) => (fixed, id),
        };
        let u = self.uniform();
        fixed + Nanos::from_seconds(self.distributions[id.0 as usize].quantile(u))
    }

    /// The index of one of `weights`, with a probability in proportion to it.
    pub fn choose(&mut self, weights: &[f64]) -> usize {
        let total: f64 = weights.iter().sum();
        let mut left = self.uniform() * total;
        for (index, weight) in weights.iter().enumerate() {
            if left < *weight {
                return index;
            }
            left -= weight;
        }
        let last = weights.iter().rposition(|weight| *weight > 0.0);
        last.unwrap_or(0)
    }

    /// Whether a delay can be resampled conditional on its age.
    #[inline]
    pub fn is_continuable(&self, delay: Delay) -> bool {
        drawn(delay).is_some_and(|(_, id)| self.continuable[id.0 as usize])
    }

    /// The distribution of a [continuable](Self::is_continuable) delay.
    ///
    /// # Panics
    /// If the delay is fixed or uniform.
    #[inline]
    pub fn law(&self, delay: Delay) -> ShiftedDistribution<'_> {
        let (shift, id) = drawn(delay).expect("a delay that is drawn");
        ShiftedDistribution {
            shift_s: shift.seconds(),
            distribution: &self.distributions[id.0 as usize],
        }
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
