//! The total costs in a plan, and the choice by them.

use super::{DesignReport, PlanReport};
use crate::analysis::decision::Prices;
use crate::analysis::decision::rule::{Offer, Rule};
use crate::analysis::modification::changes_lost_writes;

impl PlanReport {
    /// Recommends the lowest expected total cost among the designs that meet the targets.
    #[doc(hidden)]
    pub fn choose(&mut self, prices: Prices, stated_per_hour: Option<f64>) {
        self.downtime_cost_per_hour = stated_per_hour;
        self.example_downtime_cost_per_hour = prices.example_unless_stated(stated_per_hour);
        self.prices = Some(prices);
        self.add_total_costs();
        let offer = |(index, design): (usize, &DesignReport)| {
            // A change can be worth its price by the writes that it keeps alone.
            let is_of_use =
                design.has_effect || design.changes.iter().any(|id| changes_lost_writes(id));
            Some(Offer {
                design: index,
                ..design
                    .offer(&prices)
                    .filter(|_| design.meets && is_of_use)?
            })
        };
        let offers = Vec::from_iter(self.designs.iter().enumerate().filter_map(offer));
        self.best = Rule::new(prices).choose(&offers).or(self.best);
    }

    /// The price of an hour of downtime in the total costs, if they have one.
    pub(crate) fn price_of_downtime(&self) -> Option<f64> {
        Prices::in_force(self.downtime_cost_per_hour, self.prices)
    }

    pub(super) fn add_total_costs(&mut self) {
        let Some(prices) = self.prices else {
            return;
        };
        let has_totals = self.price_of_downtime().is_some();
        for design in &mut self.designs {
            let of_data = prices.of_data(&design.data).estimate;
            design.data_cost_per_year = (of_data > 0.0).then_some(of_data);
            // A later forecast must not change a total by which the choice was made.
            if has_totals && design.expected_share.is_some() && design.total_cost_per_year.is_none()
            {
                let offer = design.offer(&prices);
                design.total_cost_per_year = offer.map(|offer| Rule::new(prices).total(&offer));
            }
        }
    }
}

impl DesignReport {
    /// None if its downtime has a price, and its mean is unknown.
    fn offer(&self, prices: &Prices) -> Option<Offer> {
        let share = if prices.downtime_per_hour > 0.0 {
            self.expected_share?
        } else {
            self.judged()?
        };
        Some(Offer {
            cost: self.cost_per_year,
            unavailability: share.estimate,
            data: self.data,
            ..Offer::default()
        })
    }
}
