//! Fits the paired difference between two surfaces of known structure, cause by cause.
//!
//! Two separate fits of a large cause differ by their noise, which can exceed the effect of a small
//! change. Paired samples of the difference do not have that noise.

use super::strata::{Cause, FittedCause, Fitter, mean, positives};
use super::{MIN_POINTS, Observations, Part, Surface};

/// A cause that differs by more than this fraction keeps its own fit.
const SMALL: f64 = 0.25;
/// The same for a cause that only grows, as where the reference halves a time. Two fits would cross.
const GROWS: f64 = 1.5;
/// A relative difference below this is rounding.
const ROUNDING: f64 = 1e-9;
/// A difference has one sign if this share of its points, and of its absolute sum, does.
const ONE_SIGN: f64 = 0.8;
/// A difference of mixed signs is noise below this squared robust t statistic, and cancels if it is
/// also below this share of all downtime.
const NOISE: (f64, f64) = (4.0, 0.005);
/// A difference depends on an input from this squared robust t statistic on.
const DEPENDS: f64 = 10.0;

impl Surface {
    /// Whether it has kept the samples of its causes.
    pub fn can_be_paired(&self) -> bool {
        self.structure.is_some()
    }

    /// This surface as the `reference` plus the difference from it. None unless both have a known
    /// structure, and the points of one are the first of the other.
    ///
    /// Input `i` of the reference is input `places[i]` of the result. Those that this surface lacks
    /// follow its own, in ascending order.
    pub fn paired_with(&self, reference: &Surface, places: &[usize]) -> Option<Surface> {
        let (own, own_factor) = self.structure.as_ref()?;
        let (other, other_factor) = reference.structure.as_ref()?;
        let numbers = (own.observations.numbers.iter()).zip(&other.observations.numbers);
        if numbers.clone().any(|(own, other)| own != other) {
            return None;
        }
        let joined = |own: &Vec<f64>, other: &Vec<f64>| {
            let more = (other.iter().zip(places)).filter(|(_, place)| **place >= own.len());
            Vec::from_iter(own.iter().chain(more.map(|(value, _)| value)).copied())
        };
        let points = (own.observations.points.iter()).zip(&other.observations.points);
        let fitter = Fitter {
            observations: &Observations {
                numbers: numbers.map(|(own, _)| *own).collect(),
                points: points.map(|(own, other)| joined(own, other)).collect(),
                parts: Vec::new(),
                is_exact: false,
            },
            sigmas: &joined(&own.sigmas, &other.sigmas),
        };
        let total: f64 = other.causes.iter().map(|one| mean(&one.central)).sum();
        let mut parts = self.parts.clone();
        for (index, cause) in own.causes.iter().enumerate() {
            let Some(at) = other.causes.iter().position(|one| one.name == cause.name) else {
                continue;
            };
            let shared = (reference.parts.iter()).filter(|part| part.cause == Some(at));
            let shared = Vec::from_iter(shared.map(|part| part.renumbered(places)));
            let pair = Pair {
                sides: [(cause, *own_factor), (&other.causes[at], *other_factor)],
                frequency: other.causes[at].frequency.renumbered(places),
                fitter: &fitter,
                total: total * other_factor,
            };
            if let Some(difference) = pair.difference(&shared) {
                parts.retain(|part| part.cause != Some(index));
                parts.extend(shared.into_iter().chain(difference));
            }
        }
        Some(Surface {
            parts,
            has_known_structure: true,
            structure: None,
        })
    }
}

/// One cause in a design and in its reference, each with the factor of its surface.
struct Pair<'a> {
    sides: [(&'a FittedCause, f64); 2],
    frequency: Part,
    fitter: &'a Fitter<'a>,
    /// The downtime of the reference from all causes.
    total: f64,
}

impl Pair<'_> {
    fn values(&self, of: fn(&FittedCause) -> &[f64]) -> impl Iterator<Item = (f64, f64)> {
        let [(own, own_factor), (other, factor)] = self.sides;
        let pairs = of(own).iter().zip(of(other));
        pairs.map(move |(own, other)| (own * own_factor, other * factor))
    }

    /// What the design adds to the reference's parts `shared`. None if its own fit is better.
    fn difference(&self, shared: &[Part]) -> Option<Vec<Part>> {
        let minus = |(own, other): (f64, f64)| match (own - other).abs() > ROUNDING * other {
            true => own - other,
            false => 0.0,
        };
        let central = Vec::from_iter(self.values(|one| &one.central).map(minus));
        let at_points = Vec::from_iter(self.values(|one| &one.at_points).map(minus));
        let (reference, factor) = self.sides[1];
        let (shift, level) = (mean(&central), factor * mean(&reference.central));
        if shared.is_empty() || central.is_empty() {
            return None;
        }
        let signed = |all: &[f64]| Vec::from_iter(all.iter().map(|value| shift.signum() * value));
        let along = Vec::from_iter(signed(&at_points).iter().map(|value| value.max(0.0)));
        let size: f64 = at_points.iter().map(|value| value.abs()).sum();
        let differing = at_points.iter().filter(|value| **value != 0.0).count();
        let has_one_sign = shift != 0.0
            && positives(&along) >= MIN_POINTS
            && positives(&along) as f64 >= ONE_SIGN * differing as f64
            && along.iter().sum::<f64>() >= ONE_SIGN * size;
        let (sum, squares): (f64, f64) =
            (central.iter().sum(), central.iter().map(|d| d * d).sum());
        let is_noise = sum * sum < NOISE.0 * squares && shift.abs() < NOISE.1 * self.total;
        if is_noise && !has_one_sign && !self.depends_on_an_input() {
            return Some(Vec::new());
        }
        let most = if has_one_sign && shift > 0.0 {
            GROWS
        } else {
            SMALL
        };
        if shift.abs() >= most * level {
            return None;
        }
        let mut shape = shared.to_vec();
        if has_one_sign {
            let cause = Cause {
                mechanisms: vec![along],
                central: signed(&central),
                ..Cause::default()
            };
            shape = self.fitter.mechanisms(&cause, &self.frequency);
            if self.fitter.has_threshold(&shape, &cause, reference.ageing) {
                return None;
            }
        } else if self.depends_on_an_input() {
            return None;
        }
        if shift == 0.0 {
            return Some(Vec::new());
        }
        // Unlike a downtime, a difference can change its sign by sampling error.
        (self.fitter).set_level(&mut shape, &central, |error| 1.0 + error);
        Some(shape)
    }

    fn depends_on_an_input(&self) -> bool {
        let relative = |(own, other): (f64, f64)| match (own - other).abs() > ROUNDING * other {
            true => (own - other) / (own + other),
            false => 0.0,
        };
        let values = Vec::from_iter(self.values(|one| &one.at_points).map(relative));
        let (points, centre) = (&self.fitter.observations.points, mean(&values));
        (0..self.fitter.sigmas.len()).any(|input| {
            let scores = || (values.iter().zip(points)).map(|(v, z)| (v - centre) * z[input]);
            let (sum, squares): (f64, f64) = (scores().sum(), scores().map(|s| s * s).sum());
            sum * sum > DEPENDS * squares
        })
    }
}

impl Part {
    fn renumbered(&self, places: &[usize]) -> Part {
        Part {
            terms: self.terms.iter().map(|t| t.renumbered(places)).collect(),
            ceiling: (self.ceiling.as_ref()).map(|one| one.renumbered(places).into()),
            cause: None,
            ..self.clone()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::special::normal_quantile;
    use crate::estimate::surface::Causes;
    use rand::SeedableRng;
    use rand_distr::{Distribution, Exp1};

    /// One cause with this mean impact, whose noise is the same in every call.
    fn fitted(inputs: &[u32], impact: impl Fn(&dyn Fn(u32) -> f64) -> f64) -> Surface {
        let score = |n, input| normal_quantile(f64::from(sobol_burley::sample(n, input, 7)));
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        let mut noise = || -> f64 { Exp1.sample(&mut random) };
        let incidents = Vec::from_iter((0..64).map(|n| (0.5 * score(n, 0)).exp()));
        let downtime = |n| incidents[n as usize] * impact(&|input| score(n, input)) * noise();
        let cause = Cause {
            mechanisms: vec![(0..64).map(downtime).collect()],
            central: Vec::from_iter((0..20).map(|n| impact(&|_| 0.0) * [0.9, 1.1][n % 2])),
            incidents,
            ..Cause::default()
        };
        let point = |n| inputs.iter().map(|input| score(n, *input)).collect();
        let observations = Observations {
            numbers: (0..64).collect(),
            points: (0..64).map(point).collect(),
            parts: Vec::new(),
            is_exact: false,
        };
        let causes = Causes::from([("power".to_owned(), cause)]);
        Surface::of_causes(observations, &causes, &vec![0.8; inputs.len()])
    }

    #[test]
    fn a_small_saving_keeps_its_sign_and_its_own_inputs() {
        let design = |wait: f64| {
            fitted(&[0, 1, 2], move |z| {
                (0.8 * z(1)).exp() + wait * (0.8 * z(2)).exp()
            })
        };
        let before = design(0.04);
        let after = design(0.02).paired_with(&before, &[0, 1, 2]).unwrap();
        for z in [[0.0, 0.0, 0.0], [0.0, 2.0, -1.0], [1.0, -1.0, 1.0]] {
            let saved = before.value(&z) - after.value(&z);
            let truth = 0.02 * f64::exp(0.5 * z[0] + 0.8 * z[2]);
            assert!((saved / truth).ln().abs() < 0.4, "{z:?}: {saved} {truth}");
        }
    }

    #[test]
    fn a_difference_that_changes_its_sign_does_so_in_the_fit() {
        let before = fitted(&[0, 1], |z| z(1).exp());
        let after = fitted(&[0], |_| 0.95)
            .paired_with(&before, &[0, 1])
            .unwrap();
        assert!(after.value(&[0.0, 1.5]) < before.value(&[0.0, 1.5]));
        assert!(after.value(&[0.0, -1.5]) > before.value(&[0.0, -1.5]));
    }

    #[test]
    fn an_equal_cause_cancels_whatever_the_order_of_the_inputs() {
        let impact = |z: &dyn Fn(u32) -> f64| (0.8 * z(1)).exp();
        let before = fitted(&[2, 1, 0], impact);
        let after = fitted(&[0, 1], impact).paired_with(&before, &[2, 1, 0]);
        let (after, before) = (
            after.unwrap().value(&[1.0, 2.0, -1.0]),
            before.value(&[-1.0, 2.0, 1.0]),
        );
        assert_eq!(after, before);
    }
}
