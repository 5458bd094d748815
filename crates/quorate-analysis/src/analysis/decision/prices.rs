//! What downtime and lost data cost, so that they can be added to the cost of the machines.

use quorate_core::automaton::Nanos;
use quorate_core::scenario::advice::OutagePrices;
use quorate_engine::estimate::{Estimate, independent_difference};
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::loss_sizes::RARE_PER_YEAR;
use serde::{Deserialize, Serialize};

const HOUR_S: f64 = 3600.0;
/// Losing all data costs as much as this many hours of downtime, unless the price list says otherwise.
const DATA_LOSS_HOURS: f64 = 200.0;

/// A design loses clearly more writes if it loses this many times as much or as often.
const LOSS_FACTOR: f64 = 2.0;
/// Smaller differences of the amount, in seconds of writes a year, are those of replication lag.
const LOSS_S: f64 = 1.0;

/// What an unavailability costs in a year, at a price for each hour.
pub(crate) fn downtime_cost(price: f64, share: f64) -> f64 {
    price * share * (Nanos::SECONDS_PER_YEAR / HOUR_S)
}

/// The prices in a total cost. Its field names are JSON keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Prices {
    /// Of an hour of downtime: the stated price or the example, or 0 if a target takes their place.
    pub downtime_per_hour: f64,
    /// Of an hour of acknowledged writes that are lost.
    pub lost_writes_per_hour: f64,
    /// Of losing all data for good.
    pub data_loss: f64,
    /// What the price list says, from which these follow.
    pub(crate) listed: OutagePrices,
}

impl Prices {
    /// An availability target says how much downtime is acceptable, so it replaces the example price of
    /// downtime. It says nothing about data.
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

    /// The example price of downtime, if it is in force for downtime or for data.
    pub(crate) fn example_beside(&self, stated_per_hour: Option<f64>) -> Option<f64> {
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

    /// What is left of them if downtime is free: the prices that the list fixes.
    pub(super) fn fixed_part(&self) -> Prices {
        Prices::new(Some(0.0), self.listed, false)
    }

    /// What they rise by if an hour of downtime costs one unit more.
    pub(super) fn slope(&self) -> Prices {
        let listed = OutagePrices {
            lost_writes_per_hour: self.listed.lost_writes_per_hour.and(Some(0.0)),
            data_loss: self.listed.data_loss.and(Some(0.0)),
            ..self.listed
        };
        Prices::new(Some(1.0), listed, false)
    }

    /// The yearly cost of an unavailability.
    pub(crate) fn of_downtime(&self, share: f64) -> f64 {
        downtime_cost(self.downtime_per_hour, share)
    }

    /// The yearly cost of lost data.
    pub(crate) fn of_data(&self, loss: &DataLoss) -> Estimate {
        self.of_more_data(loss, &DataLoss::default())
    }

    /// By how much the data that one design loses is worth more than that of another.
    pub(crate) fn of_more_data(&self, loss: &DataLoss, other: &DataLoss) -> Estimate {
        let writes = difference(loss.lost_s(), other.lost_s());
        let destroyed = difference(loss.destroyed, other.destroyed);
        sum(
            writes.scaled(self.lost_writes_per_hour / HOUR_S),
            destroyed.scaled(self.data_loss),
        )
    }
}

/// The data that a design is expected to lose in a year. None where its models follow no data.
#[derive(Clone, Copy, Debug, Default)]
pub struct DataLoss {
    pub writes: Option<LostWrites>,
    /// The share that is lost for good, summed over its data sets.
    pub destroyed: Option<Estimate>,
}

impl DataLoss {
    /// `destroyed` has the share of each data set.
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

/// Whether `lost` is clearly more than `other`. The amount must be larger in any case, so this never
/// holds both ways.
pub fn loses_clearly_more(lost: Option<LostWrites>, other: Option<LostWrites>) -> bool {
    let exceeds = |lost: Estimate, other: Estimate, margin| {
        lost.estimate > LOSS_FACTOR * other.estimate && lost.low - other.high > margin
    };
    lost.zip(other).is_some_and(|(lost, other)| {
        // The amount of rarer losses rests on a handful of them.
        lost.data_loss_events.estimate > RARE_PER_YEAR
            && lost.lost_seconds.low > other.lost_seconds.low
            && (exceeds(lost.data_loss_events, other.data_loss_events, RARE_PER_YEAR)
                || exceeds(lost.lost_seconds, other.lost_seconds, LOSS_S))
    })
}

pub(super) fn exact(value: f64) -> Estimate {
    Estimate::exact(value, 0.95)
}

/// The sum of independent estimates.
pub(super) fn sum(first: Estimate, second: Estimate) -> Estimate {
    independent_difference(&first, &second.scaled(-1.0))
}

/// Equal figures come from the same random numbers, or from none, so no longer run would part them.
fn difference(first: Option<Estimate>, second: Option<Estimate>) -> Estimate {
    let [first, second] = [first, second].map(known);
    if first.estimate == second.estimate {
        return exact(0.0);
    }
    independent_difference(&first, &second)
}

/// A figure that no sample gives counts as nothing, and such an end adds no width.
fn known(figure: Option<Estimate>) -> Estimate {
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
    fn a_listed_price_of_data_does_not_follow_that_of_downtime() {
        let listed = OutagePrices {
            data_loss: Some(7.0),
            ..LISTED
        };
        let prices = Prices::new(Some(10.0), listed, false);
        assert_eq!(figures(prices), [10.0, 10.0, 7.0]);
        assert_eq!(figures(prices.fixed_part()), [0.0, 0.0, 7.0]);
        assert_eq!(figures(prices.slope()), [1.0, 1.0, 0.0]);
    }
}
