//! Finds *reversals*: the values of single inputs at which another design than the recommended one, the *winner*,
//! would have the lowest total cost among those that meet the goals.
//!
//! 1. For each input that a user can find out, a [`probe`] makes the choice at both ends of its *plausible* values:
//!    its stated range, or else a wide one around the assumed value.
//! 2. Where the winner loses, [`boundary`] narrows down the value at which that begins.
//! 3. [`reason`] says what changes there.
//!
//! The caller simulates, as a [`Simulator`]. The price of downtime needs no simulation. See
//! docs/contributing/algorithms.md#reversals.

mod boundary;
mod probe;
mod reason;
mod result;
mod rivals;
mod trial;

use super::{Decision, DesignFigures, PriceBoundary};
use boundary::Boundary;
use probe::Prober;
pub use probe::Simulator;
use quorate_core::automaton::special::normal_above;
use quorate_core::diagnostic::message;
use quorate_core::scenario::question::knowable::{Assumed, Knowable};
use quorate_core::scenario::question::{DOWNTIME_COST, hourly};
use quorate_core::scenario::range::{UPPER_SCORE, rounded};
use quorate_core::sort::Sort;
pub use result::{Condition, DecisiveDefault, Reason, Reversal, SearchedInput, UnsearchedInput};
pub use rivals::Trend;
pub use trial::Trial;

/// No value is written with more significant digits. Probes are rounded to as many, so that the value that is
/// simulated can be written exactly.
pub const MAX_DIGITS: usize = 3;
/// The significant digits of an assumed value, and of the ends of an interval.
const USUAL_DIGITS: usize = 2;

/// The input that is searched, and what the comparison knows of it.
pub struct Varied {
    pub input: Knowable,
    pub assumed: Assumed,
    /// For each design, how its downtime follows the input. None unless the input is a range in its scenario.
    pub trends: Vec<Option<Trend>>,
}

impl Varied {
    /// The factor by which `value` is milder than `reference`, which means that it causes fewer outages. It is
    /// below 1 if `value` is harsher.
    fn mildness(&self, value: f64, reference: f64) -> f64 {
        if self.input.is_worse_if_higher() {
            reference / value
        } else {
            value / reference
        }
    }

    /// Whether the value of a probe is milder than the assumed one. It is rounded to [`MAX_DIGITS`], so the assumed
    /// value is too: otherwise a probe at the assumed value could count as mild.
    fn is_mild(&self, value: f64) -> bool {
        let assumed = self.input.rounded(self.assumed.central, MAX_DIGITS);
        self.mildness(value, assumed) > 1.0
    }
}

/// The result of the search along one input.
pub struct Found {
    pub searched: SearchedInput,
    pub reversals: Vec<Reversal>,
}

impl Decision {
    /// The index of the recommended design, if all competing designs have a total cost. Otherwise a search cannot
    /// tell who wins.
    #[doc(hidden)]
    pub fn reversible_choice(&self) -> Option<usize> {
        let mut ranked = self.designs.iter().filter(|design| design.is_ranked);
        let has_totals = ranked.all(|design| design.total_cost_per_year.is_some());
        self.recommended_index().filter(|_| has_totals)
    }

    /// The index of the design with the lowest total among the others that are safe, have enough capacity and meet
    /// their targets.
    #[doc(hidden)]
    pub fn nearest_rival(&self, winner: usize) -> Option<usize> {
        let total = |(index, design): (usize, &DesignFigures)| {
            let would_do = design.is_ranked && design.is_sound() && design.meets_targets();
            let total = design.total_cost_per_year?;
            (index != winner && would_do).then_some((index, total))
        };
        let totals = self.designs.iter().enumerate().filter_map(total);
        let (index, _) = totals.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
        Some(index)
    }

    /// Records a search, with the likeliest reversal first.
    #[doc(hidden)]
    pub fn set_reversals(
        &mut self,
        all: Vec<Found>,
        unsearched: Vec<UnsearchedInput>,
        is_interrupted: bool,
    ) {
        let mut reversals = Vec::new();
        for found in all {
            self.searched_inputs.push(found.searched);
            reversals.extend(found.reversals);
        }
        reversals.order_by(|a, b| b.condition.probability.total_cmp(&a.condition.probability));
        self.reversals = Some(reversals);
        self.unsearched_inputs = unsearched;
        self.is_search_interrupted = is_interrupted;
    }

    #[doc(hidden)]
    pub fn set_decisive_defaults(&mut self, defaults: Vec<DecisiveDefault>) {
        self.decisive_defaults = defaults;
    }
}

/// Searches the plausible values of one input. `winner` is from [`Decision::reversible_choice`].
pub fn along<S: Simulator>(
    decision: &Decision,
    winner: usize,
    varied: &Varied,
    simulator: S,
) -> Result<Found, S::Error> {
    let (input, assumed) = (varied.input, varied.assumed);
    let mut prober = Prober {
        decision,
        winner,
        varied,
        simulator,
    };
    let text = |value| input.text(value, USUAL_DIGITS);
    let name = |design: usize| decision.designs[design].name.clone();
    let reversal = |boundary: Boundary| {
        let [lowest, highest] = assumed.plausible;
        // Only the plausible values were searched, so nothing is claimed beyond them.
        let interval = boundary.interval.map(|end| end.clamp(lowest, highest));
        let digits = supported_digits(boundary.value, interval, |digits| {
            input.rounded(boundary.value, digits)
        });
        Reversal {
            condition: Condition {
                input: input.path().to_owned(),
                value: input.text(boundary.value, digits),
                above: boundary.is_above,
                probability: probability_beyond(boundary.value, boundary.is_above, assumed),
            },
            choice: boundary.choice.map(name),
            assumed: Some(text(assumed.central)),
            assumed_range: assumed.range.map(|ends| ends.map(text)),
            // With fewer digits than the value, the ends could both lie on one side of it.
            interval: Some(interval.map(|end| input.text(end, digits.max(USUAL_DIGITS)))),
            is_interval_cut: boundary.interval.iter().any(|end| is_beyond(*end, assumed)),
            reason: boundary.reason.map(|(design, change)| Reason {
                design: name(design),
                change,
            }),
            command: None,
        }
    };
    Ok(Found {
        reversals: Vec::from_iter(boundary::all(&mut prober)?.into_iter().map(reversal)),
        searched: SearchedInput {
            input: input.path().to_owned(),
            between: assumed.plausible.map(text),
        },
    })
}

/// The reversals in the price of downtime. The decision already has the band of prices in which the winner holds,
/// so they are the ends of that band that lie among the plausible prices. None if downtime has no price.
pub fn along_price(decision: &Decision) -> Option<Found> {
    let band = decision.price_band.as_ref()?;
    let assumed = Assumed::exact(decision.prices?.downtime_per_hour);
    let [lowest, highest] = assumed.plausible;
    let text = |price: f64, digits| hourly(rounded(price, digits), &decision.currency);
    let reversal = |end: &Option<PriceBoundary>, above: bool| {
        let end = end.as_ref()?;
        let price = (end.per_hour).filter(|price| (lowest..=highest).contains(price))?;
        // If the saving is not significant, the interval has no high end, and is cut at the highest plausible
        // price.
        let interval = [end.low, end.high.unwrap_or(highest)];
        // The verdict of the comparison gives this price too, with the usual digits, and the two must agree.
        let digits = supported_digits(price, interval, |digits| rounded(price, digits));
        let digits = digits.max(USUAL_DIGITS);
        let change = if above {
            message("reversal-saving-pays")
        } else {
            message("reversal-outages-cost-less")
        };
        Some(Reversal {
            condition: Condition {
                input: DOWNTIME_COST.to_owned(),
                value: text(price, digits),
                above,
                probability: probability_beyond(price, above, assumed),
            },
            choice: Some(end.design.clone()),
            // The price is exact, so it gets all digits, and reads as the user gave it.
            assumed: Some(text(assumed.central, MAX_DIGITS)),
            assumed_range: None,
            interval: Some(interval.map(|end| text(end, digits))),
            is_interval_cut: end.high.is_none(),
            reason: Some(Reason {
                design: end.design.clone(),
                change,
            }),
            command: None,
        })
    };
    let ends = [reversal(&band.from, false), reversal(&band.to, true)];
    (assumed.central > 0.0).then(|| Found {
        reversals: ends.into_iter().flatten().collect(),
        searched: SearchedInput {
            input: DOWNTIME_COST.to_owned(),
            between: [lowest, highest].map(|end| text(end, USUAL_DIGITS)),
        },
    })
}

/// Whether a value lies outside the plausible ones. A probe at their end is rounded to three digits, which moves it
/// by less than 1%, and must not count as outside.
fn is_beyond(value: f64, assumed: Assumed) -> bool {
    const ROUNDING: f64 = 1.01;
    let [lowest, highest] = assumed.plausible;
    value * ROUNDING < lowest || value > highest * ROUNDING
}

/// The fewest significant digits with which rounding moves a value by less than its standard error. That is about
/// half of the way to an end of its 95% interval, on a logarithmic scale. `round` rounds the value to so many
/// digits.
fn supported_digits(value: f64, [low, high]: [f64; 2], round: impl Fn(usize) -> f64) -> usize {
    let allowed = (low * value).sqrt()..=(high * value).sqrt();
    let fitting = (1..MAX_DIGITS).find(|digits| allowed.contains(&round(*digits)));
    fitting.unwrap_or(MAX_DIGITS)
}

/// The probability that the input lies above `value`, or else below it. The plausible values are read as every
/// range is: as the central 90% of a lognormal distribution.
fn probability_beyond(value: f64, above: bool, assumed: Assumed) -> f64 {
    let [low, high] = assumed.plausible.map(libm::log);
    // The z-score is linear in the logarithm, and is `UPPER_SCORE`, that of the 95th percentile, at the high end.
    let score = UPPER_SCORE * (2.0 * libm::log(value) - low - high) / (high - low);
    normal_above(if above { score } else { -score })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wider_interval_gives_fewer_digits() {
        let digits = |interval| supported_digits(143.0, interval, |digits| rounded(143.0, digits));
        let intervals = [[50.0, 400.0], [130.0, 160.0], [142.0, 144.0]];
        assert_eq!(intervals.map(digits), [1, 2, 3]);
    }

    #[test]
    fn one_value_in_twenty_lies_beyond_each_plausible_end() {
        let assumed = Assumed::exact(6.0);
        let percent = |(value, above)| (100.0 * probability_beyond(value, above, assumed)).round();
        let cases = [(2.0, false), (18.0, true), (6.0, true), (2.0, true)];
        assert_eq!(cases.map(percent), [5.0, 5.0, 50.0, 95.0]);
    }
}
