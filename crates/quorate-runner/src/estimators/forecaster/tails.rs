//! Tells whether a mean rests on uncertain inputs beyond the stated ends of their ranges. The user has
//! said nothing about those values: their probability follows from the lognormal shape alone.
//!
//! An input's value is given by a standard normal *score*, and the ends are its 5th and 95th
//! percentile. A forecast draws some inputs once for each *point* of its sample. It leaves the others
//! to the point's simulated *incidents*, each of which draws them anew.

use super::sample::ForecastSample;
use crate::forecast::points::{Measure, Point};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::range::{Range, UPPER_SCORE};

/// An input without effect has a tenth of the mean beyond its ends. One with this share drives the mean.
const DRIVING_SHARE: f64 = 1.0 / 3.0;
/// The warning is for a mean that has more than this share beyond the ends of such inputs.
const MAX_SHARE: f64 = 0.5;

/// One term of a mean.
pub(crate) struct Contribution {
    /// For each input, whether it lies beyond its ends.
    is_beyond: Vec<bool>,
    /// Its weighted value.
    value: f64,
}

impl Contribution {
    pub fn new(scores: impl Iterator<Item = f64>, value: f64) -> Contribution {
        let is_beyond = scores.map(|score| score.abs() > UPPER_SCORE).collect();
        Contribution { is_beyond, value }
    }
}

/// The `warning` with its share and its inputs, if most of the sum of `all` lies beyond their ends.
pub(crate) fn if_beyond_ends(
    warning: Diagnostic,
    all: &[Contribution],
    ranges: &[Range],
) -> Option<Diagnostic> {
    let total: f64 = all.iter().map(|part| part.value).sum();
    let share_beyond = |inputs: &[usize]| {
        let is_counted = |part: &&Contribution| inputs.iter().any(|input| part.is_beyond[*input]);
        all.iter()
            .filter(is_counted)
            .map(|part| part.value)
            .sum::<f64>()
            / total
    };
    let inputs = 0..ranges.len();
    let driving = Vec::from_iter(inputs.filter(|input| share_beyond(&[*input]) > DRIVING_SHARE));
    let share = share_beyond(&driving);
    let labels = Vec::from_iter(driving.iter().map(|input| ranges[*input].label()));
    (share > MAX_SHARE).then(|| warning.value("share", share).value("inputs", labels))
}

/// Where the downtime of one service is in a sample.
pub(super) struct Tails<'a> {
    pub sample: &'a ForecastSample,
    pub ranges: &'a [Range],
    /// The index of the service among those of the sample.
    pub service: usize,
    /// Its index in the model, by which incidents list their harm.
    pub in_model: usize,
    pub horizon_s: f64,
}

impl Tails<'_> {
    /// The warning for the service's downtime, if it needs one. The pilot's points come before
    /// `first_averaged`, and are no part of the mean.
    pub fn warning(&self) -> Option<Diagnostic> {
        let points = &self.sample.points[self.sample.first_averaged..];
        let all = Vec::from_iter(points.iter().flat_map(|point| self.contributions(point)));
        if_beyond_ends(
            Diagnostic::warning("forecast-beyond-ranges"),
            &all,
            self.ranges,
        )
    }

    /// The terms that a point adds to the mean, as shares of the time: one for each incident with
    /// downtime, or a single one if the point was evaluated without incidents (`is_plain`).
    fn contributions(&self, point: &Point) -> Vec<Contribution> {
        if point.is_plain() {
            // Without incidents, the point has drawn every input itself. `all_scores` has these draws,
            // whereas `scores` is zero for the inputs that it would have left to incidents.
            let downtime = point.weight * point.services[self.service].total(Measure::Downtime);
            return vec![Contribution::new(
                point.all_scores.iter().copied(),
                downtime,
            )];
        }
        let of_incident = point.incidents.iter().map(|incident| {
            // Either the point or the incident has drawn an input, and the other has the score 0. So
            // their sum is the score that applied.
            let own = |input: usize| incident.inputs.scores.get(input).copied().unwrap_or(0.0);
            let scores = point.scores.iter().enumerate();
            let down_s = incident.harm[self.in_model].down_s;
            Contribution::new(
                scores.map(|(input, score)| score + f64::from(own(input))),
                point.weight * incident.weight * down_s / self.horizon_s,
            )
        });
        of_incident.filter(|part| part.value > 0.0).collect()
    }
}
