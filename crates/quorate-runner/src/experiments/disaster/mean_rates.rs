//! The rates of a data set's hazards (kinds of disaster), as means over the ranges of the uncertain inputs, and the
//! restores at the same draws.
//!
//! Each input is drawn as a standard normal *score*, where 0 is its central value. The loss of three copies grows
//! with the cube of the failure rate, so most of its mean lies at scores that plain draws seldom reach. The method
//! is therefore importance sampling:
//!
//! 1. Measure the slope of the logarithm of the rates in each score. A rate is nearly a power law in a few inputs,
//!    and for a power law the best shift of the draws equals these slopes.
//! 2. Draw around the central values and around two such shifts.
//! 3. Weight each draw by its likelihood ratio, which undoes the shifts.

use super::restores::{self, RestoreObjectives, RestoreSample};
use crate::estimators::forecaster::PlausibleInputs;
use crate::estimators::forecaster::tails::{Contribution, if_beyond_ends};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::data_set::DataSet;
use quorate_engine::estimate::{Estimate, Moments, mean};

/// Independent Sobol sequences, whose spread gives the interval.
const SEQUENCES: usize = 8;
/// The draws of one sequence around each shift. Each reads the scenario again, and the shifts leave little
/// variance, so few suffice.
const DRAWS: usize = 4;
/// The change of a score by which a slope is measured.
const STEP: f64 = 0.5;
/// The level of all intervals.
const CONFIDENCE: f64 = 0.95;

pub(super) struct MeanRates {
    /// In the order of the data set's hazards.
    pub hazards: Vec<MeanHazard>,
    /// How often its least reliable node is destroyed.
    pub destroyed_per_year: Estimate,
    /// The yearly probability that the data is lost for good.
    pub permanent_loss: Estimate,
    /// The warning that most of that comes from inputs beyond their stated ends.
    pub beyond_ranges: Option<Diagnostic>,
}

pub(super) struct MeanHazard {
    pub per_year: Estimate,
    /// None if it leaves a replica.
    pub restore: Option<RestoreObjectives>,
}

/// The means of each data set; None without ranges.
pub(super) fn of_each(inputs: PlausibleInputs<'_>) -> Vec<Option<MeanRates>> {
    let (data_sets, count) = (&inputs.scenario.data_sets, inputs.scenario.ranges().len());
    if count == 0 || data_sets.is_empty() {
        return data_sets.iter().map(|_| None).collect();
    }
    // Each probe reads the scenario with one input a step above its central value. It serves all data sets.
    let probe = |input| inputs.at(&stepped(&vec![0.0; count], input)).ok();
    let probes = Vec::from_iter((0..count).map(|input| Some(probe(input)?.data_sets)));
    let means = |(index, central): (usize, &DataSet)| {
        let slope =
            |probe: &Option<Vec<DataSet>>| slope(central, probe.as_ref().map(|all| &all[index]));
        let sampler = DataSampler { inputs, index };
        Some(sampler.means(&sampler.shifts(probes.iter().map(slope).collect())))
    };
    data_sets.iter().enumerate().map(means).collect()
}

/// A data set at drawn inputs.
struct Draw {
    scores: Vec<f64>,
    weight: f64,
    data: DataSet,
}

/// Draws the data set with this index.
struct DataSampler<'a> {
    inputs: PlausibleInputs<'a>,
    index: usize,
}

impl DataSampler<'_> {
    /// The data set with the inputs at these scores. None if they give an invalid scenario.
    fn at(&self, scores: &[f64]) -> Option<DataSet> {
        Some(
            self.inputs
                .at(scores)
                .ok()?
                .data_sets
                .swap_remove(self.index),
        )
    }

    /// The scores around which draws are made: zero, `central_slopes` taken as a shift, and a second shift.
    ///
    /// Copies are lost by overlapping failures or by one correlated failure, which depend on different inputs.
    /// At the first shift the other mechanism may dominate, so the slopes there give the second shift.
    fn shifts(&self, central_slopes: Vec<f64>) -> Vec<Vec<f64>> {
        let first = central_slopes;
        let at_first = self.at(&first);
        let slope_at_first = |(input, central_slope): (usize, &f64)| match &at_first {
            // An input with a slope of exactly zero enters no rate at all, which saves reading the scenario.
            Some(at_first) if *central_slope != 0.0 => {
                slope(at_first, self.at(&stepped(&first, input)).as_ref())
            }
            _ => *central_slope,
        };
        let second = first.iter().enumerate().map(slope_at_first).collect();
        vec![vec![0.0; first.len()], first, second]
    }

    /// One sequence of draws around each of the shifts.
    fn draws(&self, sequence: usize, shifts: &[Vec<f64>]) -> Vec<Draw> {
        let draw = |number: usize| {
            let (shift, case) = (number / DRAWS, number % DRAWS);
            // Each pair of a sequence and a shift has its own independent Sobol points.
            let unshifted = self.inputs.scores(sequence * shifts.len() + shift, case);
            let scores = Vec::from_iter(
                unshifted
                    .iter()
                    .zip(&shifts[shift])
                    .map(|(score, by)| score + by),
            );
            // Inputs far beyond their ends can round a rate to zero, which removes its hazard and moves the indices
            // of the others. Such a draw is dropped, like an invalid one, and counts as zero in the means.
            let hazards = self.inputs.scenario.data_sets[self.index].hazards.len();
            Some(Draw {
                data: self
                    .at(&scores)
                    .filter(|data| data.hazards.len() == hazards)?,
                weight: likelihood_ratio(&scores, shifts),
                scores,
            })
        };
        (0..shifts.len() * DRAWS).filter_map(draw).collect()
    }

    /// Draws all sequences around these shifts, and averages each figure over them.
    fn means(&self, shifts: &[Vec<f64>]) -> MeanRates {
        let sequences = Vec::from_iter((0..SEQUENCES).map(|sequence| self.draws(sequence, shifts)));
        let mean_of = |figure: &dyn Fn(&DataSet) -> f64| {
            weighted_mean(&sequences, DRAWS * shifts.len(), figure)
        };
        let hazard = |index: usize| MeanHazard {
            per_year: mean_of(&|data| data.hazards[index].rate_per_s * Nanos::SECONDS_PER_YEAR),
            restore: restore_objectives(&sequences, index),
        };
        let central = &self.inputs.scenario.data_sets[self.index];
        // What each draw adds to the permanent loss shows whether that comes from beyond the stated ranges.
        let losses = Vec::from_iter(sequences.iter().flatten().map(|draw| {
            Contribution::new(
                draw.scores.iter().copied(),
                draw.weight * draw.data.permanent_loss_per_year(),
            )
        }));
        let warning = Diagnostic::warning("recovery-beyond-ranges").value("data", &central.name);
        MeanRates {
            hazards: (0..central.hazards.len()).map(hazard).collect(),
            destroyed_per_year: mean_of(&|data| data.destroyed_per_year),
            permanent_loss: mean_of(&DataSet::permanent_loss_per_year).clamped(0.0, 1.0),
            beyond_ranges: if_beyond_ends(warning, &losses, self.inputs.scenario.ranges()),
        }
    }
}

/// The mean of a figure, with an interval from the spread of the sequences. `attempted` is the number of draws
/// in each, including the dropped ones.
fn weighted_mean(
    sequences: &[Vec<Draw>],
    attempted: usize,
    figure: &dyn Fn(&DataSet) -> f64,
) -> Estimate {
    let values = || sequences.iter().flatten().map(|draw| figure(&draw.data));
    let first = values().next().unwrap_or(f64::NAN);
    // The weights would only add noise to a figure that no input affects.
    if values().all(|value| value == first) {
        return Estimate::exact(first, CONFIDENCE);
    }
    let means = sequences.iter().map(|draws| {
        let weighted = draws.iter().map(|draw| draw.weight * figure(&draw.data));
        weighted.sum::<f64>() / attempted as f64
    });
    mean(&Moments::from_iter(means), CONFIDENCE).clamped(0.0, f64::INFINITY)
}

/// The RPO and RTO of the restore after the hazard with this index, over all draws.
fn restore_objectives(sequences: &[Vec<Draw>], hazard: usize) -> Option<RestoreObjectives> {
    let samples = sequences.iter().map(|draws| {
        let mut sample = RestoreSample::default();
        for draw in draws {
            sample.add(&draw.data.hazards[hazard], draw.weight);
        }
        sample
    });
    restores::objectives(&Vec::from_iter(samples))
}

/// These scores, with that of one input a step higher.
fn stepped(scores: &[f64], input: usize) -> Vec<f64> {
    let mut scores = scores.to_vec();
    scores[input] += STEP;
    scores
}

/// The steepest slope of the logarithm of any figure, from `here` to one [`STEP`] further. One shift serves all
/// figures, and the steepest needs it most.
fn slope(here: &DataSet, there: Option<&DataSet>) -> f64 {
    let figures = |data: &DataSet| {
        let rates = data.hazards.iter().map(|hazard| hazard.rate_per_s);
        Vec::from_iter([data.permanent_loss_per_year()].into_iter().chain(rates))
    };
    let pairs = figures(here)
        .into_iter()
        .zip(there.into_iter().flat_map(figures));
    let all = pairs.map(|(here, there)| libm::log(there / here) / STEP);
    let steepest = all
        .filter(|slope| slope.is_finite())
        .max_by(|a, b| a.abs().total_cmp(&b.abs()));
    steepest.unwrap_or(0.0)
}

/// The density of standard normal scores over that of an equal mixture of the shifted ones.
fn likelihood_ratio(scores: &[f64], shifts: &[Vec<f64>]) -> f64 {
    let relative_density = |shift: &Vec<f64>| {
        let terms = scores.iter().zip(shift);
        libm::exp(terms.map(|(score, by)| by * (score - 0.5 * by)).sum())
    };
    shifts.len() as f64 / shifts.iter().map(relative_density).sum::<f64>()
}
