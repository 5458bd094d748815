//! Importance sampling of the nodes that a correlated failure hits. If it hits each with 1%, it takes
//! all of four once in 1e8, and may still be their main cause of downtime.
//!
//! Half of the events choose as the model does. In the others every number of victims is equally
//! likely, as from a Polya urn. So no likelihood ratio exceeds 2, however many nodes there are.

use crate::engine::delays::pick;

/// The choices of one event so far.
pub(super) struct Victims {
    /// The probability that they were made as the model does.
    natural: f64,
    /// The balls in the urn for each of two branches.
    balls: [f64; 2],
}

impl Victims {
    pub const NONE: Victims = Victims {
        natural: 0.5,
        balls: [1.0; 2],
    };

    /// The branch for a uniform number, and its likelihood ratio.
    pub fn choose(&mut self, weights: &[f64], uniform: f64) -> (usize, f64) {
        let is_binary = weights.len() == 2;
        let balls = |branch: usize| {
            f64::from(weights[branch] > 0.0) * if is_binary { self.balls[branch] } else { 1.0 }
        };
        let (total, urn): (f64, f64) = (weights.iter().sum(), (0..weights.len()).map(balls).sum());
        let mixed = Vec::from_iter(weights.iter().enumerate().map(|(branch, weight)| {
            self.natural * weight / total + (1.0 - self.natural) * balls(branch) / urn
        }));
        let chosen = pick(&mixed, uniform);
        let ratio = weights[chosen] / total / mixed[chosen];
        self.natural = (self.natural * ratio).min(1.0);
        if is_binary {
            self.balls[chosen] += 1.0;
        }
        (chosen, ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng};

    #[test]
    fn every_number_of_victims_has_its_binomial_probability() {
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        let mut masses = [0.0; 5];
        for _ in 0..40_000 {
            let (mut victims, mut spared, mut weight) = (Victims::NONE, 0, 1.0);
            for _ in 0..4 {
                let (branch, ratio) = victims.choose(&[0.01, 0.99], random.random());
                (spared, weight) = (spared + branch, weight * ratio);
            }
            assert!(weight <= 2.0);
            masses[spared] += weight / 40_000.0;
        }
        for (mass, truth) in masses
            .into_iter()
            .zip([1e-8, 3.96e-6, 5.88e-4, 0.0388, 0.9606])
        {
            assert!((mass / truth - 1.0).abs() < 0.05, "{mass} for {truth}");
        }
    }
}
