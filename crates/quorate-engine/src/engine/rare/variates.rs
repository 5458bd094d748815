//! Random variates for rare-event simulation.

use crate::automaton::logarithm::ln;
use crate::automaton::{Delay, Distribution, Nanos};
use crate::engine::delays::{Delays, pick};
use crate::engine::streams::{next_uniform, split_mix};
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;

/// Domain separator, so that other engines get different numbers from the same seed.
const PURPOSE: u64 = 0x7261_7265;

/// One generator for a whole replication. Its trajectories run in a fixed order, independent of
/// threads.
pub(super) struct Variates {
    generator: Xoshiro256PlusPlus,
    pub delays: Delays,
}

impl Variates {
    pub fn new(distributions: &[Distribution]) -> Variates {
        Variates {
            generator: Xoshiro256PlusPlus::seed_from_u64(0),
            delays: Delays::new(distributions),
        }
    }

    pub fn seed(&mut self, seed: u64, replication: u64) {
        let root = split_mix(split_mix(seed ^ PURPOSE) ^ replication);
        self.generator = Xoshiro256PlusPlus::seed_from_u64(root);
    }

    /// Uniform in [0, 1).
    #[inline]
    pub fn uniform(&mut self) -> f64 {
        next_uniform(&mut self.generator)
    }

    /// Exponential with mean 1.
    #[inline]
    pub fn exponential(&mut self) -> f64 {
        -ln(1.0 - self.uniform())
    }

    /// Draws a delay.
    #[inline]
    pub fn delay(&mut self, delay: Delay) -> Nanos {
        self.delays
            .draw(delay, || next_uniform(&mut self.generator))
    }

    /// The index of one of `weights`, with a probability in proportion to it.
    pub fn choose(&mut self, weights: &[f64]) -> usize {
        pick(weights, self.uniform())
    }
}
