//! The surface of the difference between two designs, from points that they share. A cause that
//! affects both alike cancels before it is fitted, and so does its noise.

use super::{MIN_SHARE, Observations, Part, REPLICATES, Surface, mean_share, sign};

/// Causes without a significant difference are dropped if the others outweigh this multiple of their variance.
const NOISE_MARGIN: f64 = 4.0;

/// Whether a sum is more than two standard errors from zero.
fn is_significant(sum: f64, variance: f64) -> bool {
    sum * sum > 4.0 * variance
}

impl Surface {
    /// Fits observations whose parts are the differences in each cause. A cause is taken to favour
    /// the same design at all inputs.
    pub fn of_differences(observations: &Observations, sigmas: &[f64]) -> Surface {
        let totals = observations.totals();
        let notable = observations
            .parts
            .iter()
            .filter(|values| mean_share(values, &totals) >= MIN_SHARE);
        // Noise that cannot change the sign of the whole would still decide the cases with the least effect.
        let net = |values: &[f64]| values.iter().sum::<f64>();
        let variance = |values: &[f64]| values.iter().map(|value| value * value).sum::<f64>();
        let (mut kept, noise): (Vec<_>, Vec<_>) =
            notable.partition(|values| is_significant(net(values), variance(values)));
        if !is_significant(
            kept.iter().map(|values| net(values)).sum(),
            noise.iter().map(|values| variance(values)).sum::<f64>() * NOISE_MARGIN,
        ) {
            kept.extend(noise);
        }
        let parts = kept
            .into_iter()
            .filter_map(|values| Part::of_difference(values, observations, sigmas));
        Surface {
            parts: parts.collect(),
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

    fn negative_replicates(difference: impl Fn(usize) -> f64) -> usize {
        let observations = Observations {
            numbers: (0..64).collect(),
            points: (0..64)
                .map(|point| vec![f64::from(point) / 16.0 - 2.0])
                .collect(),
            parts: vec![(0..64).map(difference).collect()],
            is_exact: false,
        };
        let surface = Surface::of_differences(&observations, &[1.0]);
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
