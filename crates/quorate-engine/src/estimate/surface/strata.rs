//! A response surface of known structure: a sum over causes of frequency times impact.
//!
//! Frequencies are products of rates and probabilities, which incident sampling computes almost
//! without noise. Only the impact of an incident needs a statistical fit, and the level of each
//! cause comes from the far larger sample at the central values.

use super::regression::{self, Design, Fit, Term};
use super::{MIN_POINTS, Observations, Part, REPLICATES, Surface, select_terms, sign};
use crate::sort::Sort;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A cause with a smaller share of the downtime, at the centre and at the points, is taken to follow
/// its frequency.
const MIN_SHARE: f64 = 0.003;
/// A cause without downtime at the centre needs this many points with some. Fewer are rare outages
/// that the larger central sample happens to lack.
const MIN_OFF_CENTRE: usize = 5;
/// A point counts up to this multiple of the fourth largest, so that one outage cannot set a slope.
const OUTLIER: f64 = 3.0;
/// A fit relative to a frequency stays below this multiple of its largest value at a point. A steep
/// one is a threshold or noise, and its extrapolation would dominate the mean.
const EXTRAPOLATION: f64 = 3.0;
/// An impact is steep if its mean over the points is this multiple of its central value.
const STEEP: f64 = 5.0;
/// The prior scale of an impact's elasticity, relative to that of a whole response.
const IMPACT_PRIOR: f64 = 0.35;
/// A fit misses the central value if it is this far off on the log scale, and this many standard errors.
const MISS: (f64, f64) = (0.4, 3.0);
/// A mechanism with a smaller share of its cause is pooled with the others.
const MIN_MECHANISM: f64 = 0.03;
/// A residual variance below this needs no further term: about 3% of error at a point.
const NEGLIGIBLE_DISPERSION: f64 = 1e-3;
/// A slope that is not significant counts in part: by half at this squared t statistic.
const HALF_WEIGHT: f64 = 6.0;
/// The typical size of such a slope, per standard deviation of its input.
const SLIGHT_SLOPE: f64 = 0.1;

/// One cause of downtime at all points of the input space.
#[derive(Clone, Default)]
pub struct Cause {
    /// The name of the cause whose incidents this one's are a part of.
    pub parent: Option<String>,
    /// Expected incidents per second at each point, and at the central values.
    pub incidents: Vec<f64>,
    pub central_incidents: f64,
    /// For each mechanism, the downtime at each point.
    pub mechanisms: Vec<Vec<f64>>,
    /// Independent estimates of its downtime at the central values, paired between designs.
    pub central: Vec<f64>,
}

impl Cause {
    fn at_centre(&self) -> f64 {
        mean(&self.central)
    }

    fn at_points(&self) -> f64 {
        self.mechanisms.iter().flatten().sum()
    }
}

/// The causes of one service by name.
pub type Causes = BTreeMap<String, Cause>;

/// What a surface of known structure was fitted to.
#[derive(Debug)]
pub(super) struct Structure {
    pub observations: Observations,
    pub sigmas: Vec<f64>,
    /// [`Part::cause`] is an index into these.
    pub causes: Vec<FittedCause>,
}

#[derive(Debug)]
pub(super) struct FittedCause {
    pub name: String,
    /// The downtime at each point, and in each replication at the central values.
    pub at_points: Vec<f64>,
    pub central: Vec<f64>,
    pub frequency: Part,
    /// The frequency over the whole horizon, relative to that over the shorter one of the points.
    pub ageing: f64,
}

/// Fits functions of the inputs at fixed points.
pub(super) struct Fitter<'a> {
    pub observations: &'a Observations,
    pub sigmas: &'a [f64],
}

impl Surface {
    /// Fits the sum of these causes. `observations` gives the points; its parts are ignored.
    pub fn of_causes(observations: Observations, causes: &Causes, sigmas: &[f64]) -> Surface {
        let fitter = Fitter {
            observations: &observations,
            sigmas,
        };
        let at_centre: f64 = causes.values().map(Cause::at_centre).sum();
        let at_points: f64 = causes.values().map(Cause::at_points).sum();
        let (mut parts, mut fitted) = (Vec::new(), Vec::new());
        for (name, cause) in causes {
            let mut totals = sum(cause.mechanisms.iter());
            totals.resize(observations.points.len(), 0.0);
            let is_off_centre = positives(&totals) >= MIN_OFF_CENTRE;
            if cause.at_centre() <= 0.0 && !is_off_centre {
                continue;
            }
            let is_major = cause.at_centre() > MIN_SHARE * at_centre
                || is_off_centre && cause.at_points() > MIN_SHARE * at_points;
            let parent = cause.parent.as_ref().and_then(|name| causes.get(name));
            let initiator = fitter.relative_to(&parent.unwrap_or(cause).incidents, None, 1.0);
            let deviated =
                parent.and_then(|_| fitter.relative_to(&cause.incidents, initiator.as_ref(), 1.0));
            let frequency = deviated.or(initiator).unwrap_or_else(Part::one);
            let mut shape = match is_major {
                true => fitter.mechanisms(cause, &frequency),
                false => Vec::new(),
            };
            let ageing = match cause.central_incidents > 0.0 {
                true => {
                    cause.central_incidents / fitter.at_centre(std::slice::from_ref(&frequency))
                }
                false => 1.0,
            };
            if fitter.has_threshold(&shape, cause, ageing) {
                shape = Vec::from_iter(fitter.general(&totals, &frequency));
                shape.iter_mut().for_each(|part| part.scale *= ageing);
            } else if cause.at_centre() > 0.0 {
                shape.extend(shape.is_empty().then(|| frequency.clone()));
                fitter.set_level(&mut shape, &cause.central, libm::exp);
            }
            (shape.iter_mut()).for_each(|part| part.cause = Some(fitted.len()));
            parts.extend(shape);
            fitted.push(FittedCause {
                name: name.clone(),
                at_points: totals,
                central: cause.central.clone(),
                frequency,
                ageing,
            });
        }
        let structure = Structure {
            observations,
            sigmas: sigmas.to_vec(),
            causes: fitted,
        };
        Surface {
            parts,
            has_known_structure: true,
            structure: Some((Arc::new(structure), 1.0)),
        }
    }
}

impl Fitter<'_> {
    /// One part for each mechanism of a cause.
    pub fn mechanisms(&self, cause: &Cause, frequency: &Part) -> Vec<Part> {
        let impacts = self.impacts(&sum(cause.mechanisms.iter()), frequency);
        let mut sorted = impacts.clone();
        sorted.order_by(|a, b| b.total_cmp(a));
        let limit = sorted
            .get(3)
            .filter(|fourth| **fourth > 0.0)
            .map_or(f64::INFINITY, |fourth| OUTLIER * fourth);
        let limited = |values: &Vec<f64>| {
            let pairs = values.iter().zip(&impacts);
            Vec::from_iter(pairs.map(|(value, impact)| value * (limit / impact).min(1.0)))
        };
        let all = Vec::from_iter(cause.mechanisms.iter().map(limited));
        let least = MIN_MECHANISM * all.iter().flatten().sum::<f64>();
        let is_major = |values: &&Vec<f64>| {
            positives(values) >= MIN_POINTS && values.iter().sum::<f64>() >= least
        };
        let (major, minor): (Vec<_>, Vec<_>) = all.iter().partition(is_major);
        let rest = sum(minor.into_iter());
        let fit = |values: &Vec<f64>| self.relative_to(values, Some(frequency), IMPACT_PRIOR);
        let parts = Vec::from_iter(major.into_iter().chain([&rest]).filter_map(fit));
        if !parts.iter().any(|part| self.is_steep(part, frequency)) {
            return parts;
        }
        // Where one mechanism takes over from another, their sum is a power law and neither is.
        let total = sum(all.iter());
        let whole = Vec::from_iter(fit(&total));
        let error = |parts: &[Part]| -> f64 {
            let pairs = total.iter().zip(&self.observations.points);
            let errors = pairs.map(|(value, point)| {
                (value - value_of(parts, point)) / frequency.value(&frequency.coefficients, point)
            });
            errors.map(|error| error * error).sum()
        };
        match error(&whole) < error(&parts) {
            true => whole,
            false => parts,
        }
    }

    /// The fit of a cause of any shape, below the same ceiling as the others.
    fn general(&self, totals: &[f64], frequency: &Part) -> Option<Part> {
        let mut part = Part::fit(totals, self.observations, self.sigmas)?;
        let largest = self
            .impacts(totals, frequency)
            .into_iter()
            .fold(0.0, f64::max);
        part.ceiling = Some(frequency.ceiling_above(largest * frequency.scale / part.scale));
        Some(part)
    }

    /// The downtime of one incident at each point.
    fn impacts(&self, totals: &[f64], frequency: &Part) -> Vec<f64> {
        let pairs = totals.iter().zip(&self.observations.points);
        Vec::from_iter(
            pairs.map(|(total, point)| total / frequency.value(&frequency.coefficients, point)),
        )
    }

    fn is_steep(&self, part: &Part, frequency: &Part) -> bool {
        let impact = |point: &Vec<f64>| {
            part.value(&part.coefficients, point) / frequency.value(&frequency.coefficients, point)
        };
        let at_points = Vec::from_iter(self.observations.points.iter().map(impact));
        mean(&at_points) > STEEP * impact(&vec![0.0; self.sigmas.len()])
    }

    fn at_centre(&self, parts: &[Part]) -> f64 {
        value_of(parts, &vec![0.0; self.sigmas.len()])
    }

    /// Whether the fitted impact misses the central one by far more than noise, as where a battery
    /// runs out. Scaling to that value would shift the whole response.
    pub fn has_threshold(&self, parts: &[Part], cause: &Cause, ageing: f64) -> bool {
        let totals = sum(cause.mechanisms.iter());
        if parts.is_empty() || positives(&totals) < 2 * MIN_POINTS {
            return false;
        }
        let residuals = totals.iter().zip(&self.observations.points);
        let residuals = residuals.map(|(total, point)| total - value_of(parts, point));
        let of_points = residuals.map(|one| one * one).sum::<f64>() / cause.at_points().powi(2);
        let of_centre = (0..REPLICATES).map(|r| relative_error(&cause.central, r).powi(2));
        let of_centre = of_centre.sum::<f64>() / REPLICATES as f64;
        let miss = libm::log(ageing * self.at_centre(parts) / cause.at_centre()).abs();
        cause.at_centre() <= 0.0 || miss > MISS.0.max(MISS.1 * (of_points + of_centre).sqrt())
    }

    /// Scales parts to the mean of `central`, whose relative errors `factor` applies.
    pub fn set_level(&self, parts: &mut [Part], central: &[f64], factor: fn(f64) -> f64) {
        let (fitted, centre) = (self.at_centre(parts), vec![0.0; self.sigmas.len()]);
        let shifts = Vec::from_iter((0..REPLICATES).map(|replicate| {
            let own = (parts.iter()).map(|p| p.value(&p.replicates[replicate], &centre));
            libm::log(fitted / own.sum::<f64>())
        }));
        let levels = Vec::from_iter((0..REPLICATES).map(|r| factor(relative_error(central, r))));
        for part in parts {
            part.scale *= mean(central) / fitted;
            part.levels.clone_from(&levels);
            (part.replicates.iter_mut().zip(&shifts)).for_each(|(own, shift)| own[0] += shift);
        }
    }

    /// Fits `values` as a multiple of a known function, with the prior of its slopes scaled by
    /// `prior`. None if all are zero.
    fn relative_to(&self, values: &[f64], offset: Option<&Part>, prior: f64) -> Option<Part> {
        let points = &self.observations.points;
        let known = |point: &Vec<f64>| offset.map_or(1.0, |p| p.value(&p.coefficients, point));
        let ratios = Vec::from_iter(values.iter().zip(points).map(|(v, point)| v / known(point)));
        let scale = ratios.iter().sum::<f64>() / ratios.len() as f64;
        if !(scale > 0.0 && scale.is_finite()) {
            return None;
        }
        let design = Design {
            points,
            values: ratios.iter().map(|ratio| ratio / scale).collect(),
            sigmas: &Vec::from_iter(self.sigmas.iter().map(|sigma| prior * sigma)),
            has_constant_error: positives(values) == values.len(),
        };
        let is_sparse = positives(values) < MIN_OFF_CENTRE;
        let fit = match is_sparse {
            true => Fit::constant(&design),
            false => select_terms(&design, false, NEGLIGIBLE_DISPERSION),
        };
        let slight = match positives(values) < MIN_POINTS || fit.dispersion <= NEGLIGIBLE_DISPERSION
        {
            true => Vec::new(),
            false => self.slight_slopes(&fit, &design),
        };
        let mut part = Part::of(fit, &design, scale, self.observations);
        part.calibration = None;
        part.include(slight.iter().map(|(term, _)| *term), |_| {
            slight.iter().map(|(_, slope)| *slope).collect()
        });
        if let Some(offset) = offset {
            let largest = design.values.iter().copied().fold(0.0, f64::max);
            part.ceiling = Some(offset.ceiling_above(largest));
            part.scale *= offset.scale;
            part.include(offset.terms.iter().copied(), |replicate| match replicate {
                Some(replicate) => offset.replicates[replicate].clone(),
                None => offset.coefficients.clone(),
            });
        }
        Some(part)
    }

    /// The slopes of the inputs that selection has left out, shrunk by how uncertain they are.
    fn slight_slopes(&self, fit: &Fit, design: &Design<'_>) -> Vec<(Term, f64)> {
        let inputs = (0..self.sigmas.len()).filter(|input| self.sigmas[*input] > 0.0);
        let terms = inputs
            .map(Term::Linear)
            .filter(|term| !fit.terms.contains(term));
        let shrunk = |term| {
            let test = fit.score_test(term, design)?;
            // The second factor is the prior's, which matters where the values are mostly noise.
            let variance = test.slope * test.slope / test.plain.max(f64::MIN_POSITIVE);
            let trust = SLIGHT_SLOPE.powi(2) / (SLIGHT_SLOPE.powi(2) + variance);
            Some((
                term,
                test.slope * trust * test.plain / (test.plain + HALF_WEIGHT),
            ))
        };
        terms.filter_map(shrunk).collect()
    }
}

impl Part {
    fn one() -> Part {
        Part {
            scale: 1.0,
            terms: vec![Term::Constant],
            coefficients: vec![0.0],
            replicates: vec![vec![0.0]; REPLICATES],
            calibration: None,
            ceiling: None,
            levels: Vec::new(),
            cause: None,
        }
    }

    /// A ceiling of this shape, for values that are at most `largest` times the shape.
    fn ceiling_above(&self, largest: f64) -> Arc<Part> {
        Arc::new(Part {
            scale: EXTRAPOLATION * largest,
            replicates: Vec::new(),
            ..self.clone()
        })
    }

    /// Multiplies it by a log-linear function, given by its coefficients in the estimate and in
    /// each replicate.
    fn include(
        &mut self,
        terms: impl Iterator<Item = Term>,
        coefficients: impl Fn(Option<usize>) -> Vec<f64>,
    ) {
        let places = Vec::from_iter(terms.map(|term| regression::place_of(term, &mut self.terms)));
        let all = (self.replicates.iter_mut().enumerate()).map(|(at, own)| (Some(at), own));
        for (replicate, own) in all.chain([(None, &mut self.coefficients)]) {
            own.resize(self.terms.len(), 0.0);
            for (place, coefficient) in places.iter().zip(coefficients(replicate)) {
                own[*place] += coefficient;
            }
        }
    }
}

fn value_of(parts: &[Part], point: &[f64]) -> f64 {
    parts.iter().map(|p| p.value(&p.coefficients, point)).sum()
}

/// The relative error of a mean in one bootstrap replicate.
fn relative_error(values: &[f64], replicate: usize) -> f64 {
    let total: f64 = values.iter().sum();
    let mean = mean(values);
    // These multipliers must not be those of the points.
    let signs = (1 << 16..).map(|number| sign(replicate, number));
    let errors = values.iter().zip(signs).map(|(v, sign)| sign * (v - mean));
    errors.sum::<f64>() / total
}

pub(super) fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len().max(1) as f64
}

pub(super) fn positives(values: &[f64]) -> usize {
    values.iter().filter(|value| **value > 0.0).count()
}

/// The sum of vectors, of which some may be empty.
fn sum<'a>(all: impl Iterator<Item = &'a Vec<f64>>) -> Vec<f64> {
    all.fold(Vec::new(), |mut sum, values| {
        sum.resize(sum.len().max(values.len()), 0.0);
        sum.iter_mut().zip(values).for_each(|(sum, v)| *sum += v);
        sum
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::special::normal_quantile;

    fn points(count: u32, seed: u32) -> Vec<Vec<f64>> {
        let score = |n, input| normal_quantile(f64::from(sobol_burley::sample(n, input, seed)));
        Vec::from_iter((0..count).map(|n| Vec::from_iter((0..3).map(|input| score(n, input)))))
    }

    #[test]
    fn a_mechanism_that_takes_over_does_not_inflate_the_mean() {
        let frequency = |z: &Vec<f64>| libm::exp(z[0]);
        // Every incident costs the same; two inputs only decide what it is attributed to.
        let share = |z: &Vec<f64>| 1.0 / (1.0 + libm::exp(12.0 - 4.0 * (z[1] - z[2])));
        let expected = libm::exp(0.5);
        for seed in 0..20 {
            let at = points(64, seed);
            let cause = Cause {
                incidents: at.iter().map(frequency).collect(),
                central_incidents: 1.0,
                mechanisms: vec![
                    at.iter().map(|z| frequency(z) * share(z)).collect(),
                    at.iter().map(|z| frequency(z) * (1.0 - share(z))).collect(),
                ],
                central: vec![1.0; 8],
                parent: None,
            };
            let observations = Observations {
                numbers: (0..64).collect(),
                points: at,
                parts: Vec::new(),
                is_exact: false,
            };
            let causes = Causes::from([("crash".to_owned(), cause)]);
            let surface = Surface::of_causes(observations, &causes, &[1.0; 3]);
            let found = mean(&Vec::from_iter(
                points(4096, 99).iter().map(|z| surface.value(z)),
            ));
            assert!(
                (found / expected - 1.0).abs() < 0.02,
                "seed {seed}: {found}"
            );
        }
    }
}
