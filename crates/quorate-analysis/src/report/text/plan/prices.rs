//! The total costs in a plan whose downtime has a price.

use super::{DesignReport, Meaning, PlanReport};
use crate::analysis::decision::downtime_cost;
use crate::runner::forecast::Forecast;

impl PlanReport {
    /// Recommends the lowest expected total cost among the designs that meet the targets.
    #[doc(hidden)]
    pub fn price_downtime(&mut self, per_hour: f64) {
        self.downtime_cost_per_hour = Some(per_hour);
        self.add_total_costs();
        let eligible =
            (self.designs.iter().enumerate()).filter(|(_, one)| one.meets && one.has_effect);
        let totals = eligible.filter_map(|(place, one)| Some((place, one.total_cost_per_year?)));
        let lowest = totals.min_by(|a, b| a.1.total_cmp(&b.1));
        self.best = lowest.map(|(place, _)| place).or(self.best);
    }

    pub(super) fn add_total_costs(&mut self) {
        let Some(per_hour) = self.downtime_cost_per_hour else {
            return;
        };
        let by_requests = self.target.means == Meaning::Requests;
        let forecast =
            |one: &DesignReport| Some(one.forecast.as_ref()?.design.of(by_requests).clone());
        let all = self.designs.iter().filter_map(forecast);
        let best: Option<Forecast> = all.min_by(|a, b| a.median.total_cmp(&b.median));
        for design in &mut self.designs {
            let (Some(share), None) = (design.expected_share, design.total_cost_per_year) else {
                continue;
            };
            let paired = forecast(design).zip(best.as_ref());
            let share = paired.map_or(share, |(own, best)| {
                own.expected_beside(best, share.confidence)
            });
            let total = design.cost_per_year + downtime_cost(per_hour, share.estimate);
            (design.expected_share, design.total_cost_per_year) = (Some(share), Some(total));
        }
    }
}
