//! A forecast: the distribution of a service's expected unavailability over the uncertain inputs,
//! and the decisions that follow from it. [`forecaster`](super::forecaster) computes it.
//!
//! See docs/explanation/methods.md#forecasts.

use crate::automaton::special::normal_quantile;
use crate::estimate::Estimate;
use crate::estimate::surface::{REPLICATES, Surface};
use crate::runner::saved::{self, Word};
use crate::scenario::range::{Range, UPPER_SCORE};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, PoisonError, Weak};

/// The percentiles of a forecast.
const PERCENTILES: [f64; 3] = [0.05, 0.5, 0.95];
/// The sampling error of a percentile is that of the cases within this rank of it.
const NEIGHBOURHOOD: f64 = 0.025;
/// Inputs with a smaller share of the variance are not listed.
const MIN_SHARE: f64 = 0.005;
/// A forecast whose ends differ by less than this on the log scale has no input worth naming.
const MIN_WIDTH: f64 = 0.05;
/// A break-even value is sought up to this score, the 99th percentile of an input.
const MAX_SCORE: f64 = 2.33;
/// The steps of that search on each side of the central value.
const STEPS: usize = 1000;
/// The confidence level of [`Forecast::sampling_error`].
pub const FORECAST_CONFIDENCE: f64 = 0.95;
/// The mean of a forecast depends on its tails, where the response surface is extrapolated, so it
/// is never taken to be more precise than this factor.
const MIN_MEAN_MARGIN: f64 = 1.1;
/// The paired forecasts that each forecast keeps.
const KEPT_PAIRS: usize = 4;

/// The 5th, 50th and 95th percentile of an expected unavailability over the uncertain inputs.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(from = "SavedForecast")]
pub struct Forecast {
    /// The 5th percentile: the optimistic end.
    pub low: f64,
    /// The 50th percentile.
    pub median: f64,
    /// The 95th percentile: the pessimistic end.
    pub high: f64,
    /// The mean over the plausible cases, by which targets are judged and downtime is priced.
    pub mean: f64,
    #[serde(skip)]
    response: Arc<Response>,
}

/// A [`Forecast`] in JSON. Earlier releases did not save the mean.
#[derive(Deserialize)]
struct SavedForecast {
    low: f64,
    median: f64,
    high: f64,
    mean: Option<f64>,
}

/// It has no cases, so it pairs with no other and names no input.
impl From<SavedForecast> for Forecast {
    fn from(
        SavedForecast {
            low,
            median,
            high,
            mean,
        }: SavedForecast,
    ) -> Forecast {
        let sigma = libm::log(high / median) / UPPER_SCORE;
        let of_lognormal = (median * libm::exp(0.5 * sigma * sigma)).min(high);
        Forecast {
            low,
            median,
            high,
            mean: mean.unwrap_or(of_lognormal),
            response: Arc::default(),
        }
    }
}

/// How a forecast was computed, and which inputs make it wide.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ForecastBasis {
    /// The engine that evaluated the design at sampled inputs: `solve`, `simulate` or `rare`.
    #[serde(default, deserialize_with = "saved::word")]
    pub engine: Word,
    /// The relative error of the forecast's ends, at about 95% confidence.
    #[serde(deserialize_with = "saved::unbounded")]
    pub sampling_error: f64,
    /// The inputs that contribute to the range, the largest share first.
    pub inputs: Vec<InputShare>,
}

/// The contribution of one uncertain input to a forecast.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct InputShare {
    /// The path or name of the range.
    pub input: String,
    /// Its two ends, in the syntax of a scenario.
    pub between: [String; 2],
    /// Its share of the variance of the log of the unavailability: the first-order Sobol index.
    pub share: f64,
    /// The unavailability at each of its ends, with all other inputs at their central values.
    pub unavailability: [f64; 2],
}

/// The value of one input at which a decision flips, with all others at their central values.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BreakEven {
    /// The path or name of the range.
    pub input: String,
    /// The value, in the syntax of a scenario.
    pub value: String,
    /// Whether the decision flips above this value; otherwise below it.
    pub above: bool,
    /// The probability that the input lies beyond this value.
    pub probability: f64,
}

/// The uncertain inputs of one design, and their values in the cases that all designs share.
#[derive(Clone, Debug, Default)]
pub(super) struct Cases {
    pub ranges: Vec<Range>,
    /// For each range, its dimension in the space that the designs share.
    pub dimensions: Vec<usize>,
    /// For each case, the score of each range.
    pub scores: Vec<Vec<f64>>,
}

impl Cases {
    /// These inputs followed by those that only `other` has, and the place of each of the other's.
    fn joined(&self, other: &Cases) -> (Cases, Vec<usize>) {
        let mut all = self.clone();
        let place = |(index, dimension): (usize, &usize)| {
            let known = all.dimensions.iter().position(|own| own == dimension);
            known.unwrap_or_else(|| {
                all.dimensions.push(*dimension);
                all.ranges.push(other.ranges[index].clone());
                let cases = all.scores.iter_mut().zip(&other.scores);
                cases.for_each(|(own, other)| own.push(other[index]));
                all.dimensions.len() - 1
            })
        };
        let places = other.dimensions.iter().enumerate().map(place).collect();
        (all, places)
    }
}

#[derive(Default)]
struct Response {
    cases: Arc<Cases>,
    surface: Surface,
    /// The value in each case.
    values: Vec<f64>,
    /// The same with a draw of its sampling error, paired between designs.
    noisy: Vec<f64>,
    sampling_error: f64,
    /// The part of that error which comes from the fit, on the log scale.
    noise: f64,
    /// The last results of [`Forecast::paired_with`], by reference: a report asks for each pair often.
    paired: Mutex<Vec<(Weak<Response>, Forecast)>>,
}

impl std::fmt::Debug for Response {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.cases.ranges.fmt(f)
    }
}

impl Forecast {
    /// `bias` is the error of the evaluations themselves, as a half width on the log scale.
    pub(super) fn new(surface: Surface, bias: f64, cases: Arc<Cases>) -> Forecast {
        let count = cases.scores.len();
        // A block of consecutive Sobol points covers the space, so each replicate gets one.
        let replicate = |case: usize| case * REPLICATES / count;
        // With a known structure, only an error of the levels could tip all cases alike, so the
        // cases carry no other.
        let (values, noisy): (Vec<f64>, Vec<f64>) = (cases.scores.iter().enumerate())
            .map(|(case, scores)| surface.with_level_error(replicate(case), scores))
            .map(|(value, noisy)| (value.min(1.0), noisy.min(1.0)))
            .unzip();
        let mut order: Vec<usize> = (0..count).collect();
        order.sort_by(|a, b| values[*a].total_cmp(&values[*b]));
        let rank = |fraction: f64| (fraction * count as f64) as usize;
        let [low, median, high] = PERCENTILES.map(|fraction| values[order[rank(fraction)]]);
        let error = |fraction: f64| {
            let near = &order[rank(fraction - NEIGHBOURHOOD)..rank(fraction + NEIGHBOURHOOD)];
            // Errors far below the top of the range decide nothing.
            let floor = (1e-3 * high).max(f64::MIN_POSITIVE);
            let error = |case: &usize| {
                let noisy = surface.replicate(replicate(*case), &cases.scores[*case]);
                libm::log((noisy.min(1.0) + floor) / (values[*case] + floor))
            };
            let squares = near.iter().map(error).map(|error| error * error);
            (squares.sum::<f64>() / near.len() as f64).sqrt()
        };
        let of_ends = 2.0 * error(PERCENTILES[0]).max(error(PERCENTILES[2]));
        let sampling_error = libm::expm1(libm::hypot(of_ends, bias));
        Forecast {
            low,
            median,
            high,
            mean: noisy.iter().sum::<f64>() / count as f64,
            response: Arc::new(Response {
                cases,
                surface,
                values,
                noisy,
                sampling_error,
                noise: of_ends,
                paired: Mutex::default(),
            }),
        }
    }

    /// Both forecasts, in a form whose difference is as precise as possible. Their order does not
    /// affect it.
    #[doc(hidden)]
    pub fn pair(&self, other: &Forecast) -> [Forecast; 2] {
        match self.median <= other.median {
            true => [self.clone(), other.paired_with(self)],
            false => [self.paired_with(other), other.clone()],
        }
    }

    fn paired_with(&self, reference: &Forecast) -> Forecast {
        let (own, other) = (&*self.response, &*reference.response);
        if !(own.surface.can_be_paired() && other.surface.can_be_paired()) {
            return self.clone();
        }
        let mut kept = own.paired.lock().unwrap_or_else(PoisonError::into_inner);
        let key = Arc::downgrade(&reference.response);
        if let Some((_, paired)) = kept.iter().find(|(known, _)| known.ptr_eq(&key)) {
            return paired.clone();
        }
        let (cases, places) = own.cases.joined(&other.cases);
        let Some(surface) = own.surface.paired_with(&other.surface, &places) else {
            return self.clone();
        };
        kept.truncate(KEPT_PAIRS - 1);
        kept.insert(0, (key, Forecast::new(surface, 0.0, Arc::new(cases))));
        kept[0].1.clone()
    }

    /// The relative error of its ends, at about 95% confidence.
    #[doc(hidden)]
    pub fn sampling_error(&self) -> f64 {
        self.response.sampling_error
    }

    /// The factor by which it may be too high or too low.
    #[doc(hidden)]
    pub fn margin(&self, confidence: f64) -> f64 {
        let score = |confidence: f64| normal_quantile(0.5 + 0.5 * confidence);
        let widths = score(confidence) / score(FORECAST_CONFIDENCE);
        libm::pow(1.0 + self.sampling_error(), widths)
    }

    /// The same for its mean.
    #[doc(hidden)]
    pub fn mean_margin(&self, confidence: f64) -> f64 {
        self.margin(confidence).max(MIN_MEAN_MARGIN)
    }

    /// Its mean with an interval.
    #[doc(hidden)]
    pub fn expected(&self, confidence: f64) -> Estimate {
        let (mean, margin) = (self.mean, self.mean_margin(confidence));
        Estimate {
            low: mean / margin,
            high: (mean * margin).min(1.0),
            ..Estimate::exact(mean, confidence)
        }
    }

    /// The same, paired with the forecast of the `best` of several designs, so that the differences
    /// between them are precise.
    #[doc(hidden)]
    pub fn expected_beside(&self, best: &Forecast, confidence: f64) -> Estimate {
        match Arc::ptr_eq(&self.response, &best.response) {
            true => self.expected(confidence),
            false => best.pair(self)[1].expected(confidence),
        }
    }

    /// Whether its width is neither negligible nor within the sampling error of its ends.
    #[doc(hidden)]
    pub fn has_significant_width(&self) -> bool {
        self.high > self.low * libm::exp(MIN_WIDTH.max(2.0 * self.response.noise))
    }

    /// The unavailability in each plausible case, with a draw of its sampling error. Forecasts of
    /// one forecaster have the same inputs in the same case.
    #[doc(hidden)]
    pub fn cases(&self) -> &[f64] {
        &self.response.noisy
    }

    /// The unavailability with every input at its central value.
    #[doc(hidden)]
    pub fn central(&self) -> f64 {
        let centre = vec![0.0; self.response.cases.ranges.len()];
        self.response.surface.value(&centre).min(1.0)
    }

    /// The forecast if one input were known to have its central value.
    #[doc(hidden)]
    pub fn if_known(&self, input: &str) -> Forecast {
        let Response { cases, surface, .. } = &*self.response;
        let mut scores = cases.scores.clone();
        if let Some(known) = cases
            .ranges
            .iter()
            .position(|range| range.name == input || range.label() == input)
        {
            scores.iter_mut().for_each(|case| case[known] = 0.0);
        }
        let cases = Cases {
            ranges: cases.ranges.clone(),
            dimensions: cases.dimensions.clone(),
            scores,
        };
        Forecast::new(surface.clone(), 0.0, Arc::new(cases))
    }

    /// The probability that the expected unavailability is at most `limit`.
    #[doc(hidden)]
    pub fn probability_within(&self, limit: f64) -> f64 {
        let within = self.cases().iter().filter(|value| **value <= limit);
        within.count() as f64 / self.cases().len() as f64
    }

    /// The probability that this unavailability is lower than the other's; a tie counts as half.
    /// A difference within sampling error thus tends to 50%, not to 0% or 100%.
    #[doc(hidden)]
    pub fn probability_better(&self, other: &Forecast) -> f64 {
        let win = |(own, other): (&f64, &f64)| match (own - other).abs() <= 1e-9 * own {
            true => 0.5,
            false => f64::from(own < other),
        };
        let [own, other] = self.pair(other);
        let wins: f64 = own.cases().iter().zip(other.cases()).map(win).sum();
        wins / self.cases().len() as f64
    }

    /// For each input that has one, the value at which the unavailability crosses `limit`; the most
    /// probable first.
    #[doc(hidden)]
    pub fn break_evens(&self, limit: f64) -> Vec<BreakEven> {
        let exceeds = |dimension, score| self.along(dimension, score) > limit;
        break_evens(self.inputs(), exceeds)
    }

    /// The same for the values at which this design and the other change places.
    #[doc(hidden)]
    pub fn break_evens_with(&self, other: &Forecast) -> Vec<BreakEven> {
        let is_new =
            |(dimension, _): &(usize, &Range)| !self.response.cases.dimensions.contains(dimension);
        let inputs = self.inputs().chain(other.inputs().filter(is_new));
        // Two close designs change places by sampling error alone, so both orders must be significant.
        let inputs = inputs.filter(|(dimension, _)| {
            let orders =
                [-MAX_SCORE, 0.0, MAX_SCORE].map(|score| self.is_worse(other, *dimension, score));
            orders.contains(&Some(true)) && orders.contains(&Some(false))
        });
        break_evens(inputs, |dimension, score| {
            self.along(dimension, score) > other.along(dimension, score)
        })
    }

    /// The inputs that contribute to the range, the largest share first.
    #[doc(hidden)]
    pub fn input_shares(&self) -> Vec<InputShare> {
        let Response { cases, values, .. } = &*self.response;
        let floor = (1e-6 * self.high).max(f64::MIN_POSITIVE);
        let logs: Vec<f64> = values.iter().map(|v| libm::log(v + floor)).collect();
        let mean = |values: &mut dyn Iterator<Item = f64>| values.sum::<f64>() / logs.len() as f64;
        let centre = mean(&mut logs.iter().copied());
        let variance = mean(&mut logs.iter().map(|log| (log - centre) * (log - centre)));
        let ends = [-UPPER_SCORE, UPPER_SCORE];
        let share = |(index, (dimension, range)): (usize, (usize, &Range))| {
            // The projection on the first Hermite polynomials, which are orthonormal.
            let explained = |polynomial: fn(f64) -> f64| {
                let pairs = cases.scores.iter().zip(&logs);
                let weight = mean(&mut pairs.map(|(z, log)| polynomial(z[index]) * (log - centre)));
                weight * weight
            };
            let explained = explained(|z| z)
                + explained(|z| (z * z - 1.0) / 2f64.sqrt())
                + explained(|z| (z * z - 3.0) * z / 6f64.sqrt());
            InputShare {
                input: range.label(),
                between: ends.map(|score| range.text(score)),
                share: (explained / variance).min(1.0),
                unavailability: ends.map(|score| self.along(dimension, score)),
            }
        };
        let mut shares: Vec<InputShare> = self.inputs().enumerate().map(share).collect();
        shares.retain(|one| variance > 1e-12 && one.share >= MIN_SHARE);
        shares.sort_by(|a, b| b.share.total_cmp(&a.share));
        shares
    }

    fn inputs(&self) -> impl Iterator<Item = (usize, &Range)> {
        let cases = &self.response.cases;
        cases.dimensions.iter().copied().zip(&cases.ranges)
    }

    /// The scores with one dimension at `score` and all others at their central values.
    fn scores(&self, dimension: usize, score: f64) -> Vec<f64> {
        let dimensions = self.response.cases.dimensions.iter();
        let scores = dimensions.map(|own| if *own == dimension { score } else { 0.0 });
        scores.collect()
    }

    fn along(&self, dimension: usize, score: f64) -> f64 {
        let scores = self.scores(dimension, score);
        self.response.surface.value(&scores).min(1.0)
    }

    /// Whether this unavailability is above the other's there, if all bootstrap replicates agree.
    fn is_worse(&self, other: &Forecast, dimension: usize, score: f64) -> Option<bool> {
        let (own_scores, other_scores) = (
            self.scores(dimension, score),
            other.scores(dimension, score),
        );
        let mut orders = (0..REPLICATES).map(|replicate| {
            self.response.surface.replicate(replicate, &own_scores)
                > other.response.surface.replicate(replicate, &other_scores)
        });
        let first = orders.next()?;
        orders.all(|order| order == first).then_some(first)
    }
}

/// The scores nearest to the centre at which `decision` differs from that at the centre.
fn break_evens<'a>(
    inputs: impl Iterator<Item = (usize, &'a Range)>,
    decision: impl Fn(usize, f64) -> bool,
) -> Vec<BreakEven> {
    let break_even = |(dimension, range): (usize, &Range)| {
        let central = decision(dimension, 0.0);
        let distances = (1..=STEPS).map(|step| MAX_SCORE * step as f64 / STEPS as f64);
        let mut scores = distances.flat_map(|distance| [distance, -distance]);
        let score = scores.find(|score| decision(dimension, *score) != central)?;
        Some(BreakEven {
            input: range.label(),
            value: range.text(score),
            above: score > 0.0,
            probability: crate::automaton::special::normal_above(score.abs()),
        })
    };
    let mut all: Vec<BreakEven> = inputs.filter_map(break_even).collect();
    all.sort_by(|a, b| b.probability.total_cmp(&a.probability));
    all
}
