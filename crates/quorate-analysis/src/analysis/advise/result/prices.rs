//! What each change saves in money, and whether the design then meets its availability target.

use super::{AdviceReport, ChangeReport, MINUTES, Meaning};
use crate::analysis::decision::{Prices, TargetStatus};
use crate::analysis::latency_target::LatencyTarget;
use crate::analysis::uncertain::DesignForecast;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::{Costs, OutagePrices};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;

impl AdviceReport {
    /// Prices the changes, and judges them against the targets of the scenario.
    #[doc(hidden)]
    pub fn price(
        &mut self,
        stated_per_hour: Option<f64>,
        listed: OutagePrices,
        scenario: &Scenario,
    ) {
        self.target = scenario.targets.get(&self.service).copied();
        // A change that only saves money might break these, which `plan` checks.
        self.has_unchecked_goals = scenario
            .targets
            .keys()
            .any(|service| *service != self.service)
            || scenario.has_recovery_targets()
            || scenario.has_demand()
            || LatencyTarget::of(scenario, &self.service).is_some();
        self.set_prices(stated_per_hour, listed);
        if stated_per_hour.is_some() {
            let net =
                |change: &ChangeReport| change.net_saving_per_year.unwrap_or(f64::NEG_INFINITY);
            self.changes.order_by(|a, b| net(b).total_cmp(&net(a)));
        }
    }

    /// For a result whose price list is not known.
    pub(crate) fn price_by_examples(&mut self) {
        let listed =
            Costs::built_in().map_or_else(|_| Default::default(), |costs| costs.outage_prices());
        // Nothing says that fewer servers would do.
        self.has_unchecked_goals = true;
        self.set_prices(self.downtime_cost_per_hour, listed);
    }

    fn set_prices(&mut self, stated_per_hour: Option<f64>, listed: OutagePrices) {
        let prices = Prices::new(stated_per_hour, listed, self.target.is_some());
        self.downtime_cost_per_hour = stated_per_hour;
        self.example_downtime_cost_per_hour = prices.example_unless_stated(stated_per_hour);
        self.prices = Some(prices);
        self.renew_recommendation();
    }

    /// The price of an hour of downtime in the net savings, if they have one.
    pub(crate) fn price_of_downtime(&self) -> Option<f64> {
        Prices::in_force(self.downtime_cost_per_hour, self.prices)
    }

    /// By how much a change lowers the expected total cost. None if it is no candidate.
    pub(super) fn net_saving(&self, change: &ChangeReport) -> Option<f64> {
        let cost = change.cost_per_year.filter(|_| change.is_safe())?;
        let of_data = change.data_saving_per_year;
        let is_of_use = change.helps()
            || of_data.is_some_and(|saved| saved.low > 0.0)
            || cost < 0.0 && !self.has_unchecked_goals;
        let net = self.saving_without_data(change)? + of_data.map_or(0.0, |saved| saved.estimate);
        is_of_use.then_some(net)
    }

    /// The cost of the downtime that a change saves, less its own.
    pub(super) fn saving_without_data(&self, change: &ChangeReport) -> Option<f64> {
        let minutes = match &change.over_ranges {
            Some(effect) => effect.saved_minutes_per_year.mean,
            // Over the ranges, a harm at the central values may be far larger.
            None => {
                (change.gain)
                    .filter(|gain| self.forecast.is_none() || gain.estimate >= 0.0)?
                    .estimate
            }
        };
        // Earlier releases stored no mean.
        let share = if minutes == 0.0 {
            change.saved_share()
        } else {
            minutes / MINUTES
        };
        Some(self.prices?.of_downtime(share) - change.cost_per_year?)
    }

    /// Whether the design meets its availability target with a change, or without any.
    pub(super) fn status_with(&self, change: Option<&ChangeReport>) -> Option<TargetStatus> {
        let target = self.target?;
        let share = self.expected_share_with(change);
        Some(share.map_or(TargetStatus::Undecided, |share| {
            TargetStatus::of(&share, target)
        }))
    }

    /// None if the design has ranges, and the change got no forecast.
    pub(crate) fn expected_share_with(&self, change: Option<&ChangeReport>) -> Option<Estimate> {
        let by_requests = self.ranked_by == Meaning::Requests;
        let mean = |forecast: &DesignForecast| forecast.of(by_requests).expected(self.confidence);
        let (minutes, failed) = match (change, &self.forecast) {
            (None, Some(now)) => return Some(mean(now)),
            (Some(change), Some(_)) => return Some(mean(&change.over_ranges.as_ref()?.design)),
            (None, None) => {
                let now = self.ranked_baseline();
                (
                    now.map(|now| now.downtime_minutes_per_year),
                    self.failed_share,
                )
            }
            (Some(change), None) => (change.downtime_minutes_per_year, change.failed_share),
        };
        let of_time = minutes.map(|minutes| minutes.scaled(1.0 / MINUTES));
        failed.filter(|_| by_requests).or(of_time)
    }
}
