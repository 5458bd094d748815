//! Records the total cost of each design, and the prices of downtime at which the choice changes.
//!
//! An *offer* is a design as the rule of the lowest total cost sees it: its cost, unavailability and lost data. A
//! dearer design that saves downtime has the lower total above some price of an hour of downtime, the *crossing*.

use super::downtime::Downtimes;
use super::result::{PriceBand, PriceBoundary};
use super::rule::{Crossing, Offer, Rule};
use super::{Decision, DecisionRule, Step};
use quorate_core::automaton::Nanos;
use std::slice;

impl Decision {
    /// The prices of downtime between which the `chosen` offer wins: from its highest crossing with a cheaper offer
    /// to its lowest with a dearer one. None if downtime has no price, or nothing competes.
    pub(super) fn band(
        &self,
        rule: Rule<'_>,
        offers: &[Offer],
        chosen: &Offer,
    ) -> Option<PriceBand> {
        if self.rule != DecisionRule::TotalCost || offers.len() < 2 {
            return None;
        }
        let boundary = |other: &Offer, crossing: Crossing| PriceBoundary {
            design: self.designs[other.design].name.clone(),
            per_hour: crossing.per_hour,
            low: crossing.low,
            high: crossing.high,
        };
        // A crossing has no `per_hour` if the dearer design is not estimated to save anything, though sampling
        // error leaves that possible. Such a crossing gives no price from which the chosen offer wins.
        let with_cheaper = offers.iter().filter_map(|other| {
            let crossing = rule.crossing(other, chosen)?;
            Some((crossing.per_hour?, boundary(other, crossing)))
        });
        // It does limit the band from above, since the dearer design may win from the low end of its interval on.
        // `known_per_hour` gives that end if the saving is not significant, and otherwise the crossing itself.
        let with_dearer = (offers.iter())
            .filter_map(|other| Some(boundary(other, rule.crossing(chosen, other)?)));
        Some(PriceBand {
            from: with_cheaper
                .max_by(|(a_per_hour, _), (b_per_hour, _)| a_per_hour.total_cmp(b_per_hour))
                .map(|(_, boundary)| boundary),
            to: with_dearer.min_by(|a, b| a.known_per_hour().total_cmp(&b.known_per_hour())),
        })
    }

    /// Gives each design whose cost is fully known its total cost and its [`Step`]. `downtimes` are those of the
    /// one service that decides the comparison.
    pub(super) fn add_totals_and_steps(&mut self, downtimes: &Downtimes<'_>) {
        let services = slice::from_ref(downtimes);
        let mut offers = self.all_offers(services);
        offers.retain(|offer| self.designs[offer.design].cost_per_year.is_some());
        for offer in &offers {
            // A step has a confidence interval, so it needs the paired differences. A total is a point estimate.
            let step =
                self.with_paired_rule(services, |rule| self.step(rule, &offers, offer, downtimes));
            let rule = self.rule_without_error();
            let figures = &mut self.designs[offer.design];
            let has_data = offer.data.writes.is_some() || offer.data.destroyed.is_some();
            figures.data_cost_per_year = has_data.then(|| rule.prices.of_data(&offer.data));
            figures.total_cost_per_year = Some(rule.total(offer));
            figures.step = step;
        }
    }

    /// The upgrade to `to` from the most available of the cheaper offers: the downtime that it saves, and the price
    /// from which it pays. None if there is no such offer.
    fn step(
        &self,
        rule: Rule<'_>,
        offers: &[Offer],
        to: &Offer,
        downtimes: &Downtimes<'_>,
    ) -> Option<Step> {
        // Safety is not traded for money, so only designs with equally many unsafe settings are compared.
        let risks = |offer: &Offer| self.designs[offer.design].data_risks.len();
        let cheaper = offers
            .iter()
            .filter(|other| other.cost < to.cost && risks(other) == risks(to));
        // A design that the targets rule out is no alternative to one that meets them, unless there is no other.
        let meets = |offer: &Offer| self.designs[offer.design].meets_targets();
        let is_ruled_out = |offer: &Offer| meets(to) && !meets(offer);
        let from = cheaper.min_by(|a, b| {
            (is_ruled_out(a).cmp(&is_ruled_out(b)))
                .then(a.unavailability.total_cmp(&b.unavailability))
        })?;
        let crossing = rule.crossing(from, to);
        // Without a significant saving the interval has no high end, and a single price would mislead.
        let interval = crossing.and_then(|crossing| Some([crossing.low, crossing.high?]));
        Some(Step {
            from: self.designs[from.design].name.clone(),
            saved_s_per_year: (downtimes.difference(from.design, to.design))
                .scaled(Nanos::SECONDS_PER_YEAR),
            break_even_per_hour: interval
                .and(crossing)
                .and_then(|crossing| crossing.per_hour),
            break_even_interval: interval,
        })
    }
}
