//! The surface of the difference between two designs, from points that they share. A cause that
//! affects both alike cancels before it is fitted, and so does its noise.

use super::{
    MIN_SHARE, Observations, Part, PowerLaws, REPLICATES, Shapes, Surface, mean_share, sign,
};
use crate::estimate::Moments;

/// Causes without a significant difference are dropped if the others outweigh this multiple of their variance.
const NOISE_MARGIN: f64 = 4.0;

/// A cause with a smaller share of all differences is left out.
const NEGLIGIBLE: f64 = 1e-3;

/// The difference in one cause.
struct Net {
    sum: f64,
    variance: f64,
}

impl Net {
    /// Whether it is more than two standard errors from zero.
    fn is_significant(&self) -> bool {
        self.sum * self.sum > 4.0 * self.variance
    }
}

/// Leaves out the causes whose differences are noise, if together they cannot change the sign of the
/// whole. They would still decide the cases with the least effect.
fn without_harmless_noise<T>(causes: impl Iterator<Item = T>, net: impl Fn(&T) -> Net) -> Vec<T> {
    let (mut kept, noise): (Vec<T>, Vec<T>) = causes.partition(|cause| net(cause).is_significant());
    let whole = Net {
        sum: kept.iter().map(|cause| net(cause).sum).sum(),
        variance: NOISE_MARGIN * noise.iter().map(|cause| net(cause).variance).sum::<f64>(),
    };
    if !whole.is_significant() {
        kept.extend(noise);
    }
    kept
}

impl PowerLaws {
    /// The difference between two designs, from what each replication adds to the difference in each
    /// cause. A cause is taken to favour the same design at all inputs, and has the `shape` for its index.
    pub fn of_differences(causes: &[Vec<f64>], shape: &dyn Fn(usize) -> PowerLaws) -> PowerLaws {
        let size = |values: &Vec<f64>| values.iter().map(|value| value.abs()).sum::<f64>();
        let least = NEGLIGIBLE * causes.iter().map(size).sum::<f64>();
        let notable = (causes.iter().enumerate()).filter(|(_, values)| size(values) > least);
        let kept = without_harmless_noise(notable, |(_, values)| Net {
            sum: values.iter().sum(),
            variance: Moments::from_iter(values.iter().copied()).variance() * values.len() as f64,
        });
        let terms = kept.into_iter();
        PowerLaws::sum(terms.map(|(index, values)| shape(index).with_mean(values)))
    }
}

impl Surface {
    /// Fits observations whose parts are the differences in each cause. A cause is taken to favour
    /// the same design at all inputs.
    pub fn of_differences(
        observations: &Observations,
        sigmas: &[f64],
        shapes: &Shapes<'_>,
    ) -> Surface {
        let totals = observations.totals();
        let notable = observations
            .parts
            .iter()
            .enumerate()
            .filter(|(_, values)| mean_share(values, &totals) >= MIN_SHARE);
        let kept = without_harmless_noise(notable, |(_, values)| Net {
            sum: values.iter().sum(),
            variance: values.iter().map(|value| value * value).sum(),
        });
        let parts = kept.into_iter().filter_map(|(index, values)| {
            Some(Part::of_difference(values, observations, sigmas)?.shaped(shapes(&[index])))
        });
        Surface {
            parts: parts.collect(),
            ..Surface::default()
        }
    }
}

impl Part {
    /// The sizes of the differences give the shape, and their net sum the level. If their signs are
    /// mixed, so are those of the replicates.
    fn of_difference(values: &[f64], observations: &Observations, sigmas: &[f64]) -> Option<Part> {
        let sizes = Vec::from_iter(values.iter().map(|value| value.abs()));
        let (net, gross): (f64, f64) = (values.iter().sum(), sizes.iter().sum());
        let mut part = Part::fit(&sizes, observations, sigmas).filter(|_| net != 0.0)?;
        part.scale *= net / gross;
        let level = |replicate: usize| {
            let errors = values
                .iter()
                .zip(&observations.numbers)
                .map(|(value, number)| {
                    sign(replicate, *number) * (value - value.abs() * net / gross)
                });
            1.0 + errors.sum::<f64>() / net
        };
        part.levels = (0..REPLICATES).map(level).collect();
        Some(part)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::estimate::surface::{Contribution, Group};

    /// The replicates in which a difference with these constant causes is negative.
    fn negative_sums(causes: &[Vec<f64>]) -> usize {
        let constant = |_| {
            let group = Group {
                priors: Vec::new(),
                contributions: vec![Contribution {
                    replication: 0,
                    value: 1.0,
                    scores: &[],
                }],
            };
            PowerLaws::fit(&[group], 8)
        };
        let laws = PowerLaws::of_differences(causes, &constant);
        (0..REPLICATES)
            .filter(|replicate| laws.value(Some(*replicate), &[]) < 0.0)
            .count()
    }

    #[test]
    fn noise_counts_only_if_it_could_reverse_a_clear_difference() {
        let noise = vec![3.0, -2.0, 1.0, -4.0, 2.5, -1.5, 4.0, -3.0];
        assert_eq!(negative_sums(&[vec![5.0; 8], noise.clone()]), 0);
        assert!(negative_sums(&[vec![0.1; 8], noise]) > REPLICATES / 4);
    }

    fn negative_replicates(difference: impl Fn(usize) -> f64) -> usize {
        let observations = Observations {
            numbers: (0..64).collect(),
            points: (0..64)
                .map(|point| vec![f64::from(point) / 16.0 - 2.0])
                .collect(),
            parts: vec![(0..64).map(difference).collect()],
            is_exact: false,
        };
        let surface = Surface::of_differences(&observations, &[1.0], &|_| Default::default());
        (0..REPLICATES)
            .filter(|replicate| surface.replicate(*replicate, &[0.0]) < 0.0)
            .count()
    }

    #[test]
    fn only_a_consistent_difference_has_a_certain_sign() {
        assert_eq!(
            negative_replicates(|point| [-1.0, -3.0][point % 2]),
            REPLICATES
        );
        let mixed = negative_replicates(|point| [-1.0, 1.01][point % 2]);
        assert!((24..=40).contains(&mixed), "{mixed}");
    }
}
