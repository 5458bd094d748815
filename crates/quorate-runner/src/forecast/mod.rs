//! A forecast: the distribution of a service's expected unavailability over the uncertain inputs,
//! and the decisions that follow from it. The [`forecaster`](crate::estimators::forecaster) computes it.
//!
//! A forecast has two parts:
//!
//! - Its [`Mean`] is a weighted average of simulations at drawn inputs, the *points*.
//! - Its [`Response`] is a regression of the unavailability on the inputs. It is evaluated at a fixed set
//!   of equally likely draws, the *plausible cases*, which give the percentiles and probabilities. It takes
//!   each input as a standard normal *score*, which is 0 at the central value.
//!
//! A forecast that was read from a file has neither part, only the figures that they gave.
//!
//! See docs/explanation/methods.md#forecasts.

mod harm;
mod input_share;
mod inputs;
mod level;
mod mean;
mod observed;
pub(crate) mod points;
mod response;

use crate::serde_adapters::{self, Word};
pub(crate) use harm::{HarmSample, Replication};
pub use input_share::InputShare;
pub use inputs::BreakEven;
pub use level::{DrawLevel, InputLevel, LevelReason};
pub(crate) use mean::{Mean, SCRAMBLINGS};
use quorate_core::automaton::special::normal_quantile;
use quorate_core::scenario::range::UPPER_SCORE;
use quorate_engine::estimate::{Estimate, independent_difference};
pub(crate) use response::{Cases, Response};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A forecast whose ends differ by less than this on the log scale, about 5%, has no input worth
/// naming.
const MIN_WIDTH: f64 = 0.05;
/// Earlier releases stored no interval of the mean, and assumed one of this factor to each side when
/// they read a result. Keeping it keeps the verdicts on their results.
const EARLIER_MARGIN: f64 = 1.1;
/// The confidence level of [`Forecast::sampling_error`].
pub const FORECAST_CONFIDENCE: f64 = 0.95;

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
    /// The 95% confidence interval of `mean`. Results of earlier releases have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mean_interval: Option<[f64; 2]>,
    /// The sample behind the mean.
    #[serde(skip)]
    average: Option<Arc<Mean>>,
    /// The regression behind the percentiles.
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
    mean_interval: Option<[f64; 2]>,
}

/// A saved forecast has no cases, so it cannot be paired and names no input.
impl From<SavedForecast> for Forecast {
    fn from(
        SavedForecast {
            low,
            median,
            high,
            mean,
            mean_interval,
        }: SavedForecast,
    ) -> Forecast {
        // A missing mean is that of the lognormal distribution with this median and 95th percentile,
        // whose score is `UPPER_SCORE`. The cap keeps a very wide range from giving a mean beyond its
        // end.
        let sigma = libm::log(high / median) / UPPER_SCORE;
        let of_lognormal = (median * libm::exp(0.5 * sigma * sigma)).min(high);
        Forecast {
            low,
            median,
            high,
            mean: mean.unwrap_or(of_lognormal),
            mean_interval,
            average: None,
            response: Arc::default(),
        }
    }
}

/// How a forecast was computed, and which inputs make it wide.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ForecastBasis {
    /// The engine that evaluated the design at sampled inputs: `solve` or `simulate`; in earlier
    /// releases also `rare`.
    #[serde(default, deserialize_with = "serde_adapters::word")]
    pub engine: Word,
    /// The drawn inputs over which the mean was taken; zero in results of earlier releases.
    #[serde(default)]
    pub points: usize,
    /// The relative error of the forecast's ends, at about 95% confidence.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub sampling_error: f64,
    /// The inputs that contribute to the range, the largest share first.
    pub inputs: Vec<InputShare>,
    /// Whether the inputs were drawn per incident or per model.
    #[serde(default)]
    pub drawn: InputLevel,
}

impl Forecast {
    pub(crate) fn new(average: Mean, response: Response) -> Forecast {
        let ([low, median, high], mean) =
            (response.percentiles, average.estimate(FORECAST_CONFIDENCE));
        Forecast {
            low,
            median,
            high,
            mean: mean.estimate,
            mean_interval: Some([mean.low, mean.high]),
            average: Some(Arc::new(average)),
            response: Arc::new(response),
        }
    }

    /// This forecast with the cases and percentiles of another response. The mean stays.
    fn with_response(&self, response: Arc<Response>) -> Forecast {
        let [low, median, high] = response.percentiles;
        Forecast {
            low,
            median,
            high,
            response,
            ..self.clone()
        }
    }

    /// The sample behind the mean; none for a forecast that was read from a file.
    pub(crate) fn average(&self) -> Option<&Mean> {
        self.average.as_deref()
    }

    /// The incidents behind it; none for a forecast that was read from a file.
    pub(crate) fn harm(&self) -> Option<&HarmSample> {
        self.response.harm.as_ref()
    }

    /// Both forecasts, with cases whose differences are as precise as possible: one is expressed as the
    /// other plus their fitted difference, so that their common errors cancel. The means stay as they
    /// are.
    #[doc(hidden)]
    pub fn pair(&self, other: &Forecast) -> [Forecast; 2] {
        let beside = |this: &Forecast, reference: &Forecast| match this
            .response
            .paired_with(&reference.response)
        {
            Some(response) => this.with_response(response),
            None => this.clone(),
        };
        // The lower median picks the reference, so the order of the arguments does not matter.
        if self.median <= other.median {
            [self.clone(), beside(other, self)]
        } else {
            [beside(self, other), other.clone()]
        }
    }

    /// The relative error of its ends, at about 95% confidence.
    #[doc(hidden)]
    pub fn sampling_error(&self) -> f64 {
        // `noise` is that error on the log scale.
        libm::expm1(self.response.noise)
    }

    /// The factor by which its percentiles may be too high or too low.
    #[doc(hidden)]
    pub fn margin(&self, confidence: f64) -> f64 {
        // The error is normal on the log scale, so it grows with the normal quantile of the confidence.
        let score = |confidence: f64| normal_quantile(0.5 + 0.5 * confidence);
        let widths = score(confidence) / score(FORECAST_CONFIDENCE);
        libm::pow(1.0 + self.sampling_error(), widths)
    }

    /// Its mean with an interval. One that was read from a file keeps its stored interval.
    #[doc(hidden)]
    pub fn expected(&self, confidence: f64) -> Estimate {
        if let Some(average) = &self.average {
            return average.estimate(confidence);
        }
        let [low, high] = self
            .mean_interval
            .unwrap_or([self.mean / EARLIER_MARGIN, self.mean * EARLIER_MARGIN]);
        Estimate {
            low,
            high,
            ..Estimate::exact(self.mean, FORECAST_CONFIDENCE)
        }
    }

    /// Independent estimates of its mean, which pair with those of another forecast of the same seed.
    #[doc(hidden)]
    pub fn replicates(&self) -> &[f64] {
        self.average
            .as_ref()
            .map_or(&[], |average| &average.estimates)
    }

    /// Its mean minus the other's.
    #[doc(hidden)]
    pub fn minus(&self, other: &Forecast, confidence: f64) -> Estimate {
        match self.average.as_ref().zip(other.average.as_ref()) {
            Some((this, other)) => this.minus(other, confidence),
            None => independent_difference(&self.expected(confidence), &other.expected(confidence)),
        }
    }

    /// The logarithm of its mean over the other's, if both were just computed and are above zero.
    #[doc(hidden)]
    pub fn log_ratio(&self, other: &Forecast, confidence: f64) -> Option<Estimate> {
        let (this, other_mean) = self.average.as_ref().zip(other.average.as_ref())?;
        (self.mean > 0.0 && other.mean > 0.0).then(|| this.log_ratio(other_mean, confidence))
    }

    /// Whether its width is neither negligible nor within the sampling error of its ends.
    #[doc(hidden)]
    pub fn has_significant_width(&self) -> bool {
        // Each of the two ends may be off by `noise`, on the log scale.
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
        self.response.value(&centre)
    }

    /// The forecast if one input were known to have its central value. Its mean has no sampled
    /// interval.
    #[doc(hidden)]
    pub fn if_known(&self, input: &str) -> Forecast {
        let fixed = self.response.if_known(input);
        // No point has that value, so the cases tell by which factor the mean would change.
        let [before, after] =
            [&*self.response, &fixed].map(|response| response.values.iter().sum::<f64>());
        Forecast {
            mean: self.mean * after / before.max(f64::MIN_POSITIVE),
            mean_interval: None,
            average: None,
            ..self.with_response(Arc::new(fixed))
        }
    }

    /// The probability that the expected unavailability is at most `limit`. NaN without cases.
    #[doc(hidden)]
    pub fn probability_within(&self, limit: f64) -> f64 {
        let within = self.cases().iter().filter(|value| **value <= limit);
        within.count() as f64 / self.cases().len() as f64
    }

    /// The probability that this unavailability is lower than the other's; a tie counts as half.
    /// A difference within sampling error thus tends to 50%, not to 0% or 100%.
    #[doc(hidden)]
    pub fn probability_better(&self, other: &Forecast) -> f64 {
        let win = |(this, other): (&f64, &f64)| {
            // Values that differ only by rounding are a tie.
            if (this - other).abs() <= 1e-9 * this {
                0.5
            } else {
                f64::from(this < other)
            }
        };
        let [this, other] = self.pair(other);
        let wins: f64 = this.cases().iter().zip(other.cases()).map(win).sum();
        wins / self.cases().len() as f64
    }
}
