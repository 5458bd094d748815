//! What downtime and lost data cost, so that they can be added to the cost of the machines.
//!
//! The price of an hour of downtime is *stated* by the user, or else is the *example* in the price list. The two
//! prices of lost data are multiples of it, unless the price list fixes them.

use quorate_core::automaton::Nanos;
use quorate_core::scenario::advice::OutagePrices;
use quorate_engine::estimate::{Estimate, independent_difference};
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::loss_sizes::RARE_PER_YEAR;
use serde::{Deserialize, Serialize};

const HOUR_S: f64 = 3600.0;
/// Losing all data costs as much as this many hours of downtime, unless the price list says otherwise. The value is
/// an assumption: a larger one favours designs with more copies and backups.
const DATA_LOSS_HOURS: f64 = 200.0;

/// A design loses clearly more writes if it loses this many times as much or as often. The value is a heuristic: a
/// smaller one would let minor differences decide between designs.
const LOSS_FACTOR: f64 = 2.0;
/// Differences of up to this many seconds of writes a year are mere replication lag, and are ignored.
const LOSS_S: f64 = 1.0;

/// What an unavailability costs in a year, at a price for each hour.
pub(crate) fn downtime_cost(price: f64, unavailability: f64) -> f64 {
    price * unavailability * (Nanos::SECONDS_PER_YEAR / HOUR_S)
}

/// The prices in a total cost. Its field names are JSON keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Prices {
    /// The price of an hour of downtime: the stated one or the example, or 0 if a target takes their place.
    pub downtime_per_hour: f64,
    /// The price of losing an hour of acknowledged writes.
    pub lost_writes_per_hour: f64,
    /// The price of losing all data of one data set for good.
    pub data_loss: f64,
    /// The entries of the price list from which these prices were derived.
    pub(crate) listed: OutagePrices,
}

impl Prices {
    /// Derives the prices from the stated price of downtime and the price list.
    ///
    /// An availability target (`has_target`) says how much downtime is acceptable, so it replaces the example price
    /// of downtime by 0. It says nothing about data, whose prices still follow the example.
    #[doc(hidden)]
    pub fn new(stated_per_hour: Option<f64>, listed: OutagePrices, has_target: bool) -> Prices {
        let per_hour = stated_per_hour.unwrap_or(listed.downtime_per_hour);
        let is_replaced = has_target && stated_per_hour.is_none();
        Prices {
            downtime_per_hour: if is_replaced { 0.0 } else { per_hour },
            lost_writes_per_hour: listed.lost_writes_per_hour.unwrap_or(per_hour),
            data_loss: listed.data_loss.unwrap_or(DATA_LOSS_HOURS * per_hour),
            listed,
        }
    }

    /// The prices if an hour of downtime is stated to cost `per_hour`.
    pub(super) fn at_downtime_price(per_hour: f64, listed: OutagePrices) -> Prices {
        // A target never replaces a stated price, so this has no effect.
        let has_target = false;
        Prices::new(Some(per_hour), listed, has_target)
    }

    /// The example price of downtime, so that a result can disclose it. None if the user stated a price. It is
    /// given even with a target, because the prices of data may still follow it.
    pub(crate) fn example_unless_stated(&self, stated_per_hour: Option<f64>) -> Option<f64> {
        stated_per_hour
            .is_none()
            .then_some(self.listed.downtime_per_hour)
    }

    /// The price of an hour of downtime in a total: the stated one, or else the example. None if a target takes
    /// its place, or if an earlier release stored no `prices`.
    pub(crate) fn in_force(stated_per_hour: Option<f64>, prices: Option<Prices>) -> Option<f64> {
        let example = prices.map(|prices| prices.downtime_per_hour);
        stated_per_hour.or(example.filter(|price| *price > 0.0))
    }

    /// The hours of downtime that cost as much as losing all data, if all prices follow that of downtime.
    pub(crate) fn data_loss_hours(&self) -> Option<f64> {
        let is_listed =
            self.listed.lost_writes_per_hour.is_some() || self.listed.data_loss.is_some();
        (!is_listed && self.downtime_per_hour > 0.0).then_some(DATA_LOSS_HOURS)
    }

    /// The intercept of the prices as linear functions of the price of downtime: only those that the list fixes
    /// remain.
    pub(super) fn at_free_downtime(&self) -> Prices {
        Prices::at_downtime_price(0.0, self.listed)
    }

    /// The slope of these functions: how much each price rises if an hour of downtime costs one unit more. A price
    /// that the list fixes does not rise.
    pub(super) fn rise_per_unit_of_downtime_price(&self) -> Prices {
        let listed = OutagePrices {
            lost_writes_per_hour: self.listed.lost_writes_per_hour.and(Some(0.0)),
            data_loss: self.listed.data_loss.and(Some(0.0)),
            ..self.listed
        };
        Prices::at_downtime_price(1.0, listed)
    }

    /// The yearly cost of an unavailability.
    pub(crate) fn of_downtime(&self, unavailability: f64) -> f64 {
        downtime_cost(self.downtime_per_hour, unavailability)
    }

    /// The cost of a whole year of downtime, which is the factor from an unavailability to its yearly cost.
    pub(super) fn of_year_down(&self) -> f64 {
        self.of_downtime(1.0)
    }

    /// The yearly cost of lost data. If no loss was seen, its interval still allows for those that the sample lacks.
    pub(crate) fn of_data(&self, loss: &DataLoss) -> Estimate {
        self.of_amounts(
            finite_or_zero(loss.lost_s()),
            finite_or_zero(loss.destroyed),
        )
    }

    /// The yearly cost of the data in `loss` minus that of the data in `other`.
    pub(crate) fn of_more_data(&self, loss: &DataLoss, other: &DataLoss) -> Estimate {
        let lost_s = difference(loss.lost_s(), other.lost_s());
        let destroyed = difference(loss.destroyed, other.destroyed);
        self.of_amounts(lost_s, destroyed)
    }

    /// The cost of these seconds of lost writes, and of this many data sets that are destroyed.
    fn of_amounts(&self, lost_s: Estimate, destroyed: Estimate) -> Estimate {
        sum(
            lost_s.scaled(self.lost_writes_per_hour / HOUR_S),
            destroyed.scaled(self.data_loss),
        )
    }
}

/// The data that a design is expected to lose in a year. A field is None if its models do not track that loss.
#[derive(Clone, Copy, Debug, Default)]
pub struct DataLoss {
    pub writes: Option<LostWrites>,
    /// The expected fraction of a data set that is lost for good, summed over the data sets.
    pub destroyed: Option<Estimate>,
}

impl DataLoss {
    /// Adds up `destroyed`, which has the fraction that is lost for good of each data set.
    pub fn new(
        writes: Option<LostWrites>,
        destroyed: impl IntoIterator<Item = Estimate>,
    ) -> DataLoss {
        DataLoss {
            writes,
            destroyed: destroyed.into_iter().reduce(sum),
        }
    }

    fn lost_s(&self) -> Option<Estimate> {
        Some(self.writes?.lost_seconds)
    }
}

/// Whether `lost` is clearly worse than `other`: over twice as frequent or as large, with confidence
/// intervals that lie apart by a margin. False if either is unknown.
pub fn loses_clearly_more(lost: Option<LostWrites>, other: Option<LostWrites>) -> bool {
    let exceeds = |lost: Estimate, other: Estimate, margin| {
        lost.estimate > LOSS_FACTOR * other.estimate && lost.low - other.high > margin
    };
    lost.zip(other).is_some_and(|(lost, other)| {
        // Losses rarer than `RARE_PER_YEAR` (once a century) rest on a handful of samples, and decide nothing. The
        // amount must be larger in any case, so that the test never holds both ways.
        lost.data_loss_events.estimate > RARE_PER_YEAR
            && lost.lost_seconds.low > other.lost_seconds.low
            && (exceeds(lost.data_loss_events, other.data_loss_events, RARE_PER_YEAR)
                || exceeds(lost.lost_seconds, other.lost_seconds, LOSS_S))
    })
}

/// An estimate without sampling error. Its interval has no width, so the usual confidence level is only a label.
pub(super) fn exact(value: f64) -> Estimate {
    let confidence = 0.95;
    Estimate::exact(value, confidence)
}

/// The sum of independent estimates.
pub(super) fn sum(first: Estimate, second: Estimate) -> Estimate {
    independent_difference(&first, &second.scaled(-1.0))
}

/// `first` minus `second`, taken as independent estimates.
fn difference(first: Option<Estimate>, second: Option<Estimate>) -> Estimate {
    let [first, second] = [first, second].map(finite_or_zero);
    // Equal figures come from the same random numbers, or from none, so no longer run would tell them apart.
    if first.estimate == second.estimate {
        return exact(0.0);
    }
    independent_difference(&first, &second)
}

/// Makes a figure safe to calculate with: a missing or non-finite one becomes 0, and a non-finite end of its
/// interval becomes the estimate itself.
fn finite_or_zero(figure: Option<Estimate>) -> Estimate {
    let Some(figure) = figure.filter(|figure| figure.estimate.is_finite()) else {
        return exact(0.0);
    };
    let end = |end: f64| {
        if end.is_finite() {
            end
        } else {
            figure.estimate
        }
    };
    Estimate {
        low: end(figure.low),
        high: end(figure.high),
        ..figure
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LISTED: OutagePrices = OutagePrices {
        downtime_per_hour: 5000.0,
        lost_writes_per_hour: None,
        data_loss: None,
    };

    fn figures(prices: Prices) -> [f64; 3] {
        [
            prices.downtime_per_hour,
            prices.lost_writes_per_hour,
            prices.data_loss,
        ]
    }

    #[test]
    fn a_target_removes_only_the_example_price_of_downtime() {
        assert_eq!(figures(Prices::new(None, LISTED, false)), [5e3, 5e3, 1e6]);
        assert_eq!(figures(Prices::new(None, LISTED, true)), [0.0, 5e3, 1e6]);
        assert_eq!(
            figures(Prices::new(Some(10.0), LISTED, true)),
            [10.0, 10.0, 2e3]
        );
    }

    #[test]
    fn the_cost_of_losses_that_were_not_seen_has_an_upper_bound() {
        let up_to = |high| Estimate { high, ..exact(0.0) };
        let writes = LostWrites {
            data_loss_events: up_to(0.5),
            lost_seconds: up_to(2.0 * HOUR_S),
        };
        let cost = Prices::new(None, LISTED, false).of_data(&DataLoss::new(Some(writes), None));
        assert_eq!([cost.low, cost.estimate], [0.0, 0.0]);
        assert!((cost.high - 10_000.0).abs() < 1e-6, "{cost:?}");
    }

    #[test]
    fn a_listed_price_of_data_does_not_follow_that_of_downtime() {
        let listed = OutagePrices {
            data_loss: Some(7.0),
            ..LISTED
        };
        let prices = Prices::new(Some(10.0), listed, false);
        assert_eq!(figures(prices), [10.0, 10.0, 7.0]);
        assert_eq!(figures(prices.at_free_downtime()), [0.0, 0.0, 7.0]);
        assert_eq!(
            figures(prices.rise_per_unit_of_downtime_price()),
            [1.0, 1.0, 0.0]
        );
    }
}
