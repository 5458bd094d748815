//! Finds out what each uncertain input changes in a scenario, by reading the scenario again with other
//! values.
//!
//! An input is a range, and its value is given by a standard normal *score*, with 0 at its centre. A
//! *quantity* is a rate, duration or probability of the scenario. An input that only multiplies
//! quantities can be drawn anew for each simulated incident, in one shared model. Any other input needs
//! a new model for each draw.
//!
//! 1. Each input is changed alone. The factor on each quantity gives the power of the input in it.
//! 2. All inputs are changed together, to check that these powers predict the factors.

use super::evaluator::PointEvaluator;
use crate::design::part::told as canonical_text;
use crate::execution::parallel;
use quorate_core::scenario::quantities::{self, Field, Quantity, RATIO_TOLERANCE};
use quorate_core::scenario::range::{Range, UPPER_SCORE};
use quorate_engine::engine::incidents::{Base, Power};
use quorate_engine::engine::memo::{Fingerprint, digest};

/// The score at which each input is tried alone. Any score well away from zero would give the same
/// exponents.
const PROBE_SCORE: f64 = 2.0;
/// The checks give the inputs these scores in turn, and then their negatives. They lie far out, where a
/// limit or a rounding in the reader would show. They differ so that the errors of two inputs do not
/// cancel.
const CHECK_SCORES: [f64; 3] = [3.0, -2.6, 2.3];
/// The score in the checks of the inputs that do more than scale. It is not zero, so that an
/// interaction with them shows.
const OTHER_SCORE: f64 = 1.3;
/// This share of the shortest and of the longest values of a duration is too rare to count in a race
/// with a timeout.
const RARE_LENGTHS: f64 = 0.01;

/// A whole exponent has to fit well within the tolerance of the checks, whose larger scores magnify its error.
const WHOLE_EXPONENT_TOLERANCE: f64 = 0.1 * RATIO_TOLERANCE;

/// A scenario at some scores, divided into its quantities and the rest.
pub(super) struct Reading {
    pub quantities: Vec<Quantity>,
    /// A hash of everything else, which shows whether an input has changed any of it.
    pub rest: Fingerprint,
}

impl Reading {
    /// None if the scenario is invalid at these scores.
    fn at(evaluator: &PointEvaluator<'_>, scores: &[f64]) -> Option<Reading> {
        let mut part = evaluator.part_at(scores).ok()?;
        let fields = quantities::fields(&mut part, evaluator.files);
        // `take` moves each quantity out of the scenario, so that it does not enter the hash.
        let quantities = fields.into_iter().map(Field::take).collect();
        // The loss rates of data sets follow the failure rates, so they would change the hash. The
        // model sees them only as an external dependency of the service, whose rates are among the
        // quantities.
        part.data_sets.clear();
        Some(Reading {
            quantities,
            // The canonical text leaves out what no model reads, such as names and descriptions.
            rest: digest(&canonical_text(&part)),
        })
    }

    /// The factor of each quantity over that of `base`. None if they differ in anything else.
    pub fn factors_over(&self, base: &Reading) -> Option<Vec<f64>> {
        if self.rest != base.rest || self.quantities.len() != base.quantities.len() {
            return None;
        }
        let pairs = self.quantities.iter().zip(&base.quantities);
        pairs.map(|(this, base)| this.factor_over(base)).collect()
    }
}

/// How a design depends on its inputs.
pub(super) struct Dependence {
    /// The reading with all scores at zero.
    pub central: Reading,
    /// For each quantity, the powers of the inputs that multiply it.
    pub powers: Vec<Vec<Power>>,
    /// For each input, whether it does nothing but multiply quantities.
    pub only_scales: Vec<bool>,
}

impl Dependence {
    /// Runs both steps of the header. None if the scenario cannot be read again.
    pub fn of(evaluator: &PointEvaluator<'_>) -> Option<Dependence> {
        let ranges = evaluator.scenario.ranges();
        let central = Reading::at(evaluator, &vec![0.0; ranges.len()])?;
        let probes = parallel::map(&Vec::from_iter(0..ranges.len()), |input| {
            let mut scores = vec![0.0; ranges.len()];
            scores[*input] = PROBE_SCORE;
            Reading::at(evaluator, &scores)?.factors_over(&central)
        });
        let mut powers = vec![Vec::new(); central.quantities.len()];
        for (input, factors) in probes.iter().enumerate() {
            for (powers, factor) in powers.iter_mut().zip(factors.iter().flatten()) {
                powers.extend(power(input, &ranges[input], *factor));
            }
        }
        let mut dependence = Dependence {
            central,
            powers,
            only_scales: probes.iter().map(Option::is_some).collect(),
        };
        // Checks with the scores and with their negatives until both pass. That ends, because each
        // failed check rules out at least one more input.
        while [1.0, -1.0]
            .iter()
            .any(|sign| !dependence.check(evaluator, *sign))
        {}
        Some(dependence)
    }

    /// The inputs of the durations that may be shorter or longer than an uncertain timeout.
    ///
    /// The downtime then depends on the ratio of the two. The forecast models it as a function of the
    /// inputs drawn per model, times a function of those drawn per incident, and such a product cannot
    /// follow that ratio. So the caller draws these inputs per model too, like the timeout.
    pub fn racing_with_timeouts(&self, ranges: &[Range]) -> Vec<usize> {
        // Any input that is a time and does more than scale is taken for a timeout.
        let others = ranges.iter().zip(&self.only_scales);
        let others = others.filter(|(_, only_scales)| !**only_scales);
        let timeouts = Vec::from_iter(others.filter_map(|(range, _)| range.ends_s()));
        let mut inputs = Vec::new();
        for (quantity, powers) in self.central.quantities.iter().zip(&self.powers) {
            let (Quantity::Duration(time) | Quantity::Transfer(time)) = quantity else {
                continue;
            };
            // The duration's own spread is widened by the factor that its inputs give at the ends of
            // their ranges.
            let logs = powers.iter().map(|power| power.log_at(UPPER_SCORE).abs());
            let spread = libm::exp(logs.sum());
            let shortest_s = time.quantile(RARE_LENGTHS) / spread;
            let longest_s = time.quantile(1.0 - RARE_LENGTHS) * spread;
            if (timeouts.iter()).any(|[low_s, high_s]| *low_s <= longest_s && shortest_s <= *high_s)
            {
                inputs.extend(powers.iter().map(|power| power.input));
            }
        }
        inputs
    }

    /// Whether the powers predict a reading in which all inputs are changed, in the direction of
    /// `sign`. If not, it clears `only_scales` for the inputs at fault.
    fn check(&mut self, evaluator: &PointEvaluator<'_>, sign: f64) -> bool {
        if !self.only_scales.contains(&true) {
            return true;
        }
        // The scores of all inputs, given those of the inputs that only scale.
        let scores = |of_scaling: &dyn Fn(usize) -> f64| {
            let score = |(input, only_scales): (usize, &bool)| {
                sign * if *only_scales {
                    of_scaling(input)
                } else {
                    OTHER_SCORE
                }
            };
            Vec::from_iter(self.only_scales.iter().enumerate().map(score))
        };
        let drawn = scores(&|input| CHECK_SCORES[input % CHECK_SCORES.len()]);
        let factors = Reading::at(evaluator, &drawn).and_then(|reading| {
            if self.only_scales.contains(&false) {
                // The base has the other inputs at the same scores, so that only the scaling ones
                // differ.
                reading.factors_over(&Reading::at(evaluator, &scores(&|_| 0.0))?)
            } else {
                reading.factors_over(&self.central)
            }
        });
        let Some(factors) = factors.filter(|factors| factors.len() == self.powers.len()) else {
            // More than the quantities has changed, and no single input can be blamed.
            self.only_scales.fill(false);
            return false;
        };
        let mut at_fault = Vec::new();
        for (powers, factor) in self.powers.iter().zip(factors) {
            let used = || powers.iter().filter(|power| self.only_scales[power.input]);
            let predicted: f64 = used().map(|power| power.log_at(drawn[power.input])).sum();
            if (predicted - libm::log(factor)).abs() <= RATIO_TOLERANCE {
                continue;
            }
            // A quantity that has changed without any input of its own could be the fault of all.
            match used().next() {
                Some(_) => at_fault.extend(used().map(|power| power.input)),
                None => at_fault.extend(0..drawn.len()),
            }
        }
        for input in &at_fault {
            self.only_scales[*input] = false;
        }
        at_fault.is_empty()
    }
}

/// The power of an input that gives this factor at the probe's score. None if the factor is 1.
fn power(input: usize, range: &Range, factor: f64) -> Option<Power> {
    let log = libm::log(factor);
    if log.abs() <= RATIO_TOLERANCE {
        return None;
    }
    let with = |base, exponent| Power {
        input,
        sigma: range.sigma(),
        base,
        exponent,
    };
    let exponent = |base| log / with(base, 1.0).log_at(PROBE_SCORE);
    // A probability is logit-normal, and a quantity may follow it or its complement.
    let of_probability = range
        .central_logit()
        .map(|logit| [Base::Probability { logit }, Base::Complement { logit }]);
    // Nearly all exponents are 1 or -1, and only the right base gives a whole one.
    let whole = [Base::Lognormal]
        .into_iter()
        .chain(of_probability.into_iter().flatten())
        .map(|base| with(base, exponent(base).round()))
        .find(|power| (power.log_at(PROBE_SCORE) - log).abs() <= WHOLE_EXPONENT_TOLERANCE);
    Some(whole.unwrap_or_else(|| with(Base::Lognormal, exponent(Base::Lognormal))))
}
