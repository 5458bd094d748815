//! The distribution from which a forecast draws its uncertain inputs: a defensive mixture for
//! importance sampling (Hesterberg, 1995).
//!
//! Each input has a standard normal *score* z, and its own *dimension* of a Sobol sequence. A *point*
//! is one draw of them all, and a *pilot* is a first small sample of points.
//!
//! If the downtime from a cause is a power law of lognormal inputs, it is proportional to exp(b·z),
//! where b are its *slopes*. Scores that are drawn with the mean b then estimate its mean without any
//! variance. So each notable cause gets a component that is shifted by its slopes in the pilot. A poor
//! component costs precision, but the likelihood ratios keep the mean unbiased.

use super::evaluator::OverlapProxies;
use super::space::SobolPoint;
use crate::forecast::points::{Point, Series};
use quorate_engine::estimate::surface::slopes;
use std::collections::BTreeMap;

/// The share of the points that is drawn as in the pilot. It bounds each weight at four times its
/// weight there.
const DEFENSIVE: f64 = 0.25;
/// Up to this many inputs are all widened at first. With more, the weights would vary too much.
const MAX_WIDENED_INPUTS: usize = 4;
/// Their standard deviation then. A larger one reaches further into the tails, but makes the weights
/// vary more.
const INITIAL_SPREAD: f64 = 1.6;
/// A shifted input is also widened, by up to this fraction, because its slope is only estimated.
const WIDENING: f64 = 0.15;
/// Overlapping faults go with the square of the rates, and a pilot sees few of their outages. So each
/// proxy for them counts as a cause with this share of every measure.
const OVERLAPS: f64 = 0.1;
/// A cause with a smaller share gets no component, which would take points from the others for little
/// gain.
const MIN_SHARE: f64 = 0.02;

/// Slopes are trusted in full if a cause shows at more than this share of the points.
const MOSTLY_POSITIVE: f64 = 0.75;

#[derive(Clone)]
pub(super) struct Proposal {
    /// The first is the defensive one, which is not shifted.
    components: Vec<Component>,
}

#[derive(Clone)]
struct Component {
    probability: f64,
    /// The mean score of some dimensions. The others stay standard normal.
    shifts: BTreeMap<usize, f64>,
    /// The standard deviation of the shifted dimensions.
    spread: f64,
}

impl Component {
    /// The component that is shifted to where `values`, one for each point of the pilot, are large.
    ///
    /// `sigmas` has the standard deviation of each input's logarithm. It is zero for an input that does not
    /// vary between the points, and the regression gives such an input no slope.
    fn towards(
        values: &[f64],
        pilot: &[Point],
        sigmas: &[f64],
        dimensions: &[usize],
        probability: f64,
    ) -> Component {
        let (values, points) = observed(values, pilot);
        let scores = Vec::from_iter(points.iter().map(|point| point.scores.clone()));
        let slopes = slopes(&values, &scores, sigmas);
        let factor = supported_fraction(&slopes, &values, &points);
        Component {
            probability,
            shifts: slopes
                .iter()
                .map(|(input, slope)| (dimensions[*input], factor * slope))
                .collect(),
            spread: 1.0 + WIDENING * (factor * length(&slopes)).min(1.0),
        }
    }
}

impl Proposal {
    /// The proposal before any pilot. It is not shifted, but widened to reach the tails.
    pub fn wide(dimensions: &[usize]) -> Proposal {
        let widened = dimensions
            .iter()
            .filter(|_| dimensions.len() <= MAX_WIDENED_INPUTS);
        let all = Component {
            probability: 1.0,
            shifts: widened.map(|dimension| (*dimension, 0.0)).collect(),
            spread: INITIAL_SPREAD,
        };
        Proposal {
            components: vec![all],
        }
    }

    /// Fits a proposal to a pilot. Its `measures`, such as the downtime of each service, count equally.
    /// `overlaps` has the proxies for overlapping faults at each of its points.
    ///
    /// `dimensions` has the dimension of every input. `per_model` has those that a point draws for its
    /// model, which are the only ones to be shifted or widened. The other inputs are drawn later,
    /// within the simulation.
    pub fn fitted(
        dimensions: &[usize],
        per_model: &[usize],
        pilot: &[Point],
        measures: &[Series],
        overlaps: &[OverlapProxies],
    ) -> Proposal {
        let component = |values: &[f64], sigmas: &[f64], probability: f64| {
            Component::towards(values, pilot, sigmas, dimensions, probability)
        };
        let mut components = Vec::new();
        for series in measures {
            // The root mean square favours the causes that the pilot knows least well.
            let size = |values: &Vec<f64>| {
                weighted(values, pilot)
                    .map(|value| value * value)
                    .sum::<f64>()
                    .sqrt()
            };
            let total: f64 = series.causes.values().map(size).sum();
            let notable = series
                .causes
                .values()
                .filter(|values| size(values) > MIN_SHARE * total);
            components.extend(
                notable.map(|values| component(values, &series.sigmas, size(values) / total)),
            );
        }
        for values in [
            Vec::from_iter(overlaps.iter().map(|proxies| proxies.any_two_faults_s)),
            Vec::from_iter(overlaps.iter().map(|proxies| proxies.node_pairs_down)),
        ] {
            // A proxy that is the same at all points has no slopes.
            if values.iter().any(|value| *value != values[0]) {
                components.push(component(
                    &values,
                    // The first measure is a downtime, which is what the proxies stand for.
                    &measures[0].sigmas,
                    OVERLAPS * measures.len() as f64,
                ));
            }
        }
        let total: f64 = components
            .iter()
            .map(|component| component.probability)
            .sum();
        // Without any fitted component, the defensive one keeps the probability 1.
        let mut proposal = Proposal::wide(per_model);
        for mut component in components {
            proposal.components[0].probability = DEFENSIVE;
            component.probability *= (1.0 - DEFENSIVE) / total;
            proposal.components.push(component);
        }
        proposal
    }

    /// The scores of these dimensions at a point, and its likelihood ratio: the standard normal density
    /// over that of the whole mixture.
    pub fn draw(&self, point: SobolPoint, dimensions: &[usize]) -> (Vec<f64>, f64) {
        // The selector is a uniform number, which picks a component by its probability.
        let mut left = point.selector();
        let chosen = self.components.iter().find(|component| {
            left -= component.probability;
            left < 0.0
        });
        // Rounding can leave the probabilities just short of 1.
        let chosen = chosen.unwrap_or(&self.components[0]);
        let score = |dimension: &usize| match chosen.shifts.get(dimension) {
            Some(shift) => shift + chosen.spread * point.score(*dimension),
            None => point.score(*dimension),
        };
        let relative_density = |component: &Component| {
            let logs = component.shifts.iter().map(|(dimension, shift)| {
                let drawn = score(dimension);
                let z = (drawn - shift) / component.spread;
                0.5 * (drawn * drawn - z * z) - libm::log(component.spread)
            });
            component.probability * libm::exp(logs.sum())
        };
        let density: f64 = self.components.iter().map(relative_density).sum();
        (dimensions.iter().map(score).collect(), 1.0 / density)
    }
}

/// The values of a cause at the points that could show it, and those points.
///
/// Most points are evaluated by sampling incidents, whose causes have names of their own. At the worst
/// inputs the cluster is too seldom healthy for that, and plain simulation is used. A cause that only
/// incident sampling names is zero there, which would flatten its slopes, so those points are left out.
fn observed(values: &[f64], points: &[Point]) -> (Vec<f64>, Vec<Point>) {
    let pairs = || values.iter().copied().zip(points);
    let is_of_incidents = pairs().all(|(value, point)| value == 0.0 || !point.is_plain());
    pairs()
        .filter(|(_, point)| !(is_of_incidents && point.is_plain()))
        .map(|(value, point)| (value, point.clone()))
        .unzip()
}

fn weighted(values: &[f64], points: &[Point]) -> impl Iterator<Item = f64> {
    values
        .iter()
        .zip(points)
        .map(|(value, point)| value * point.weight)
}

/// The number of equal points that would be as informative as these weighted values (Kish).
pub(super) fn effective_points(values: &[f64], points: &[Point]) -> f64 {
    let sum: f64 = weighted(values, points).sum();
    let squares: f64 = weighted(values, points).map(|value| value * value).sum();
    sum * sum / squares.max(f64::MIN_POSITIVE)
}

/// The Euclidean norm of the slopes, each of which is given with its input.
fn length(slopes: &[(usize, f64)]) -> f64 {
    slopes
        .iter()
        .map(|(_, slope)| slope * slope)
        .sum::<f64>()
        .sqrt()
}

/// The fraction of the slopes by which to shift. At a threshold the fitted slopes are arbitrarily
/// steep. So where many values are zero, a shift goes no further than one standard error beyond the
/// values' centre of mass.
fn supported_fraction(slopes: &[(usize, f64)], values: &[f64], points: &[Point]) -> f64 {
    let length = length(slopes);
    let positive = values.iter().filter(|value| **value > 0.0).count();
    if length == 0.0 || positive as f64 > MOSTLY_POSITIVE * values.len() as f64 {
        return 1.0;
    }
    // The position of a point in the direction of the slopes.
    let along = |point: &Point| {
        slopes
            .iter()
            .map(|(input, slope)| slope * point.scores[*input])
            .sum::<f64>()
            / length
    };
    let moments = weighted(values, points)
        .zip(points)
        .map(|(value, point)| value * along(point));
    let centre = moments.sum::<f64>() / weighted(values, points).sum::<f64>();
    ((centre + 1.0 / effective_points(values, points).sqrt()) / length).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIMENSIONS: [usize; 2] = [0, 3];

    fn mean(response: fn(&[f64]) -> f64) -> f64 {
        let draw = |proposal: &Proposal, scrambling, count| {
            Vec::from_iter((0..count).map(|number| {
                let (scores, weight) =
                    proposal.draw(SobolPoint::new(1, scrambling, number), &DIMENSIONS);
                Point {
                    number,
                    scores,
                    weight,
                    ..Point::default()
                }
            }))
        };
        let values =
            |points: &[Point]| Vec::from_iter(points.iter().map(|point| response(&point.scores)));
        let pilot = draw(&Proposal::wide(&DIMENSIONS), 0, 64);
        let series = Series {
            causes: BTreeMap::from([((0, None), values(&pilot))]),
            totals: values(&pilot),
            floor: 0.0,
            sigmas: vec![1.0; 2],
        };
        let points = draw(
            &Proposal::fitted(&DIMENSIONS, &DIMENSIONS, &pilot, &[series], &[]),
            1,
            512,
        );
        weighted(&values(&points), &points).sum::<f64>() / 512.0
    }

    #[test]
    fn the_estimate_of_a_steep_power_law_matches_its_lognormal_mean() {
        let estimate = mean(|z| (3.0 * z[0] - 2.0 * z[1]).exp());
        assert!((estimate / 6.5f64.exp() - 1.0).abs() < 0.05, "{estimate}");
    }

    #[test]
    fn the_estimate_of_a_threshold_matches_its_tail_probability() {
        let estimate = mean(|z| f64::from(z[1] > 2.326));
        assert!((estimate / 0.01 - 1.0).abs() < 0.1, "{estimate}");
    }
}
