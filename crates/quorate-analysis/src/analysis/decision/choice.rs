//! Applies the rule to each service, and prices the steps between the designs.

use super::downtime::Downtimes;
use super::rule::{Offer, Rule, is_materially_worse};
use super::{Decision, DecisionRule, DesignFigures, OtherService, Step, TargetStatus};
use crate::automaton::Nanos;

const HOURS_PER_YEAR: f64 = Nanos::SECONDS_PER_YEAR / 3600.0;

/// Stands for an unknown price at its highest.
const PROHIBITIVE: f64 = 1e15;

/// What an unavailability costs in a year, at a price for each hour.
pub(crate) fn downtime_cost(price: f64, share: f64) -> f64 {
    price * share * HOURS_PER_YEAR
}

impl Decision {
    /// The designs whose sampling error could change the choice, by index.
    #[doc(hidden)]
    pub fn in_doubt(&self) -> Vec<usize> {
        let close = Vec::from_iter(
            self.close_rival
                .iter()
                .chain(self.close_rival.as_ref().and(self.recommended.as_ref())),
        );
        let chosen = self.recommended.as_ref().and_then(|name| self.design(name));
        let is_in_doubt = |index: &usize| {
            let design = &self.designs[*index];
            close.contains(&&design.name)
                || design.targets == Some(TargetStatus::Undecided)
                    && chosen.is_none_or(|chosen| design.cost_per_year < chosen.cost_per_year)
        };
        (0..self.designs.len()).filter(is_in_doubt).collect()
    }

    /// Unpriced parts that all designs have do not affect the choice. Any other makes a cost unknown.
    pub(super) fn mark_unknown_costs(&mut self) {
        let ranked = self.designs.iter().filter(|design| design.is_ranked);
        let lists = Vec::from_iter(ranked.map(|design| design.unpriced.clone()));
        for design in &mut self.designs {
            let matters = |part| {
                design.cost_per_year == Some(0.0) || lists.iter().any(|list| !list.contains(part))
            };
            if design.unpriced.iter().any(matters) {
                design.cost_at_least_per_year = design.cost_per_year.take();
            }
        }
    }

    /// Whether some price for an unpriced part of the `chosen` design would change the choice.
    fn depends_on_price(&self, downtimes: &Downtimes<'_>, chosen: usize) -> bool {
        self.designs[chosen].unpriced.iter().any(|part| {
            let has_part = |design: usize| self.designs[design].unpriced.contains(part);
            let mut offers = self.offers(downtimes);
            offers
                .iter_mut()
                .filter(|offer| has_part(offer.design))
                .for_each(|offer| offer.cost += PROHIBITIVE);
            !self.rule().choose(&offers).is_some_and(has_part)
        })
    }

    fn rule(&self) -> Rule {
        match (self.downtime_cost_per_hour, self.rule) {
            (Some(price), _) => Rule::TotalCost(downtime_cost(price, 1.0)),
            (None, DecisionRule::Targets) => Rule::Cheapest,
            (None, _) => Rule::NotMateriallyWorse,
        }
    }

    /// The designs that may be chosen. An overloaded one may only if all are overloaded.
    fn offers(&self, downtimes: &Downtimes<'_>) -> Vec<Offer> {
        let meets = |one: &DesignFigures| one.targets.is_none_or(|is| is == TargetStatus::Met);
        let mut offers = self.ranked(downtimes);
        offers.retain(|offer| meets(&self.designs[offer.design]));
        let copes = |offer: &Offer| !self.designs[offer.design].is_overloaded();
        if offers.iter().any(copes) {
            offers.retain(copes);
        }
        offers
    }

    fn ranked(&self, downtimes: &Downtimes<'_>) -> Vec<Offer> {
        let offer = |(design, figures): (usize, &DesignFigures)| {
            Some(Offer {
                design,
                cost: figures.cost()?.per_year,
                share: downtimes.judged(design)?.estimate,
            })
        };
        self.designs.iter().enumerate().filter_map(offer).collect()
    }

    /// The design that the rule chooses for one service.
    fn best_for(&self, downtimes: &Downtimes<'_>) -> Option<usize> {
        let ranked = self.designs.iter().filter(|one| one.is_ranked).count();
        let chosen = self.rule().choose(&self.offers(downtimes));
        chosen.filter(|_| ranked > 1 && !self.interrupted)
    }

    /// The better design for a service that `design` does not suit.
    fn objection(&self, downtimes: &Downtimes<'_>, design: usize) -> Option<usize> {
        let best = self.best_for(downtimes)?;
        let [own, other] = [design, best].map(|one| Some(downtimes.judged(one)?.estimate));
        is_materially_worse(own?, other?).then_some(best)
    }

    /// Unless the first service `is_named`, the first one decides whose choice suits all; and if
    /// there is none, nothing is recommended.
    pub(super) fn choose(&mut self, mut all: Vec<Downtimes<'_>>, is_named: bool) {
        let suits_all = |deciding: &Downtimes<'_>| {
            let suits = |best| all.iter().all(|one| self.objection(one, best).is_none());
            self.best_for(deciding).is_some_and(suits)
        };
        let place = if is_named {
            Some(0)
        } else {
            all.iter().position(suits_all)
        };
        let deciding = all.remove(place.unwrap_or_default());
        (self.service, self.label) = (deciding.service.to_owned(), deciding.label());
        self.is_by_requests = deciding.is_by_requests;
        for (design, figures) in self.designs.iter_mut().enumerate() {
            deciding.fill_in(design, figures);
        }
        self.add_prices(&deciding);
        let mut best = self.best_for(&deciding);
        self.needs_price = self.name(best.take_if(|best| self.depends_on_price(&deciding, *best)));
        self.other_services = all
            .iter()
            .map(|other| self.other_service(other, best))
            .collect();
        self.best_for_service = self.name(best);
        if let Some(chosen) = best.filter(|_| place.is_some()) {
            let excess = |other| deciding.excess(other, chosen);
            self.close_rival = self.name(self.rule().close_rival(&self.offers(&deciding), excess));
            self.recommended = self.name(best);
        }
    }

    fn name(&self, design: Option<usize>) -> Option<String> {
        Some(self.designs[design?].name.clone())
    }

    /// Total costs, and the step to each design from the best one that is cheaper.
    fn add_prices(&mut self, downtimes: &Downtimes<'_>) {
        let mut offers = self.ranked(downtimes);
        offers.retain(|offer| self.designs[offer.design].cost_per_year.is_some());
        for offer in &offers {
            let cheaper = offers.iter().filter(|other| other.cost < offer.cost);
            let step = cheaper
                .min_by(|a, b| a.share.total_cmp(&b.share))
                .map(|from| {
                    let saved = downtimes.excess(from.design, offer.design);
                    let hours = saved.estimate * HOURS_PER_YEAR;
                    Step {
                        from: self.designs[from.design].name.clone(),
                        saved_s_per_year: saved.scaled(Nanos::SECONDS_PER_YEAR),
                        break_even_per_hour: (saved.low > 0.0)
                            .then(|| (offer.cost - from.cost) / hours),
                    }
                });
            let total = |price| offer.cost + downtime_cost(price, offer.share);
            let figures = &mut self.designs[offer.design];
            figures.total_cost_per_year = self.downtime_cost_per_hour.map(total);
            figures.step = step;
        }
    }

    fn other_service(&self, downtimes: &Downtimes<'_>, chosen: Option<usize>) -> OtherService {
        let yearly = |design| Some(downtimes.shown(design)?.scaled(Nanos::SECONDS_PER_YEAR));
        OtherService {
            service: downtimes.service.to_owned(),
            label: downtimes.label(),
            prefers: self.name(chosen.and_then(|chosen| self.objection(downtimes, chosen))),
            is_by_requests: downtimes.hides_failures,
            downtime_s_per_year: (0..self.designs.len()).map(yearly).collect(),
        }
    }
}
