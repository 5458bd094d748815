//! Selects the designs that the rule of the lowest total cost may choose from, and records its choice.
//!
//! A design is recommended only if it meets its targets and is *sound*:
//!
//! - it has no `data_risks`, which are settings that put data at risk;
//! - no setting is `overridden`, which means that the real software would refuse or replace its value;
//! - it does not *lack capacity*: it carries its peak demand after the planned loss of servers, usually one. An
//!   *overloaded* design does not even with all servers up.
//!
//! If no design will do, the least flawed one is named as the closest. A design is *ranked* if it has comparable
//! figures, and counts with the least available of the `judged` services.

use super::downtime::{self, Downtimes, difference_of_least_available};
use super::prices::{DataLoss, Prices};
use super::rule::{Offer, Rule};
use super::{Decision, DecisionRule, DesignFigures, OtherService, TargetStatus};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::advice::OutagePrices;
use quorate_core::sort::Sort;
use quorate_runner::record::main_service::least_available;
use quorate_runner::record::recovery::{DisasterCause, Objective};
use std::cmp::Reverse;
use std::slice;

/// A yearly price above any real total. It stands for an unknown price at its highest.
const PROHIBITIVE: f64 = 1e15;
/// Overloaded designs whose failed requests differ by less than this factor are equally bad. The value is a
/// heuristic: with a smaller one, sampling error would pick the closest design.
const SAME_FAILURES: f64 = 1.01;

/// What the rule needs to know of a design. None without a cost.
fn offer(design: usize, figures: &DesignFigures, unavailability: f64) -> Option<Offer> {
    Some(Offer {
        design,
        cost: figures.cost()?.per_year,
        unavailability,
        data: figures.data_loss(),
        is_default: figures.is_default,
    })
}

pub(super) fn offer_of(offers: &[Offer], design: usize) -> Option<&Offer> {
    offers.iter().find(|offer| offer.design == design)
}

/// What keeps a design from being recommended. Flaws compare field by field, the gravest first, and less is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Flaws {
    /// The design would not even run as it was simulated.
    is_overridden: bool,
    /// A rival has fewer data risks.
    is_riskier: bool,
    /// The worst status of its targets, in the order met, undecided, missed.
    targets: TargetStatus,
    /// The number of RPOs and RTOs that it is not shown to meet.
    unmet_recovery_targets: usize,
    /// Data with an RPO has no backup that restores it. Of two designs that miss an RPO, one with a backup is closer.
    is_unprotected: bool,
    /// The planned loss of servers stops a service, whatever the demand.
    is_stopped_by_server_loss: bool,
    lacks_capacity: bool,
}

impl Decision {
    /// A decision without designs or prices, whose fields the caller fills in.
    pub(super) fn blank() -> Decision {
        let has_target = false;
        Decision::before_choice(Vec::new(), None, OutagePrices::default(), has_target)
    }

    /// A decision in which no design is chosen yet. `listed` comes from the price list. An availability target
    /// (`has_target`) takes the place of a price of downtime, unless the user states one.
    pub(super) fn before_choice(
        designs: Vec<DesignFigures>,
        downtime_cost_per_hour: Option<f64>,
        listed: OutagePrices,
        has_target: bool,
    ) -> Decision {
        let prices = Prices::new(downtime_cost_per_hour, listed, has_target);
        let mut decision = Decision {
            recommended: None,
            closest: None,
            adds_commit_latency: false,
            remedy: None,
            lost_writes_remedy: None,
            servers_needed: None,
            best_for_service: None,
            needs_price: None,
            rule: match downtime_cost_per_hour {
                None if has_target => DecisionRule::Targets,
                _ => DecisionRule::TotalCost,
            },
            close_rival: None,
            price_band: None,
            reversals: None,
            searched_inputs: Vec::new(),
            unsearched_inputs: Vec::new(),
            decisive_defaults: Vec::new(),
            is_search_interrupted: false,
            service: String::new(),
            label: None,
            is_by_requests: false,
            interrupted: false,
            currency: String::new(),
            has_example_prices: true,
            downtime_cost_per_hour,
            example_downtime_cost_per_hour: prices.example_unless_stated(downtime_cost_per_hour),
            prices: Some(prices),
            has_target,
            designs,
            other_services: Vec::new(),
            cases: Vec::new(),
        };
        decision.mark_unknown_costs();
        decision
    }

    /// The indices of the designs whose sampling error could change the choice: both sides of a close call, and
    /// those that might win once their targets are decided.
    #[doc(hidden)]
    pub fn in_doubt(&self) -> Vec<usize> {
        let close = Vec::from_iter(
            self.close_rival
                .iter()
                .chain(self.close_rival.as_ref().and(self.recommended.as_ref())),
        );
        let is_in_doubt = |index: &usize| {
            let design = &self.designs[*index];
            close.contains(&&design.name) || self.wins_if_targets_are_met(design)
        };
        (0..self.designs.len()).filter(is_in_doubt).collect()
    }

    /// Whether only its undecided targets may keep a design from being recommended. A target is undecided if it lies
    /// within the confidence interval of the design's figure. To replace a recommended design, it must also be sound
    /// and be preferred by the rule. Without a recommendation it is enough that it has the capacity, which more
    /// simulation cannot give it: with an unsafe setting, it may still become the closest design.
    pub(crate) fn wins_if_targets_are_met(&self, design: &DesignFigures) -> bool {
        let chosen = self.recommended.as_ref().and_then(|name| self.design(name));
        design.targets == Some(TargetStatus::Undecided)
            && !design.lacks_capacity()
            && chosen.is_none_or(|chosen| design.is_sound() && self.prefers(design, chosen))
    }

    /// Whether the rule chooses `challenger` if only these two are offered.
    fn prefers(&self, challenger: &DesignFigures, chosen: &DesignFigures) -> bool {
        const CHOSEN: usize = 0;
        const CHALLENGER: usize = 1;
        let both = [(CHOSEN, chosen), (CHALLENGER, challenger)];
        let offers = both.into_iter().filter_map(|(index, figures)| {
            offer(index, figures, figures.judged_s() / Nanos::SECONDS_PER_YEAR)
        });
        self.rule_without_error().choose(&Vec::from_iter(offers)) == Some(CHALLENGER)
    }

    /// Turns the cost of a design into a lower bound if it leaves out a part without a price. A part that all
    /// ranked designs have adds the same to each, and so is ignored.
    fn mark_unknown_costs(&mut self) {
        let ranked = self.designs.iter().filter(|design| design.is_ranked);
        let unpriced_by_design = Vec::from_iter(ranked.map(|design| design.unpriced.clone()));
        let is_in_all = |part: &String| unpriced_by_design.iter().all(|parts| parts.contains(part));
        for design in &mut self.designs {
            // If no part at all has a price, a cost of 0 would present the design as free.
            let has_no_price = design.cost_per_year == Some(0.0);
            if design
                .unpriced
                .iter()
                .any(|part| has_no_price || !is_in_all(part))
            {
                design.cost_at_least_per_year = design.cost_per_year.take();
            }
        }
    }

    /// Whether some price for an unpriced part of the `chosen` design would change the choice. The design wins if
    /// the part is free, so it is enough to try the other extreme.
    fn depends_on_price(&self, judged: &[Downtimes<'_>], chosen: usize) -> bool {
        self.designs[chosen].unpriced.iter().any(|part| {
            let has_part = |design: usize| self.designs[design].unpriced.contains(part);
            let mut offers = self.least_flawed_offers(judged);
            offers
                .iter_mut()
                .filter(|offer| has_part(offer.design))
                .for_each(|offer| offer.cost += PROHIBITIVE);
            !self
                .rule_without_error()
                .choose(&offers)
                .is_some_and(has_part)
        })
    }

    /// The rule without the sampling error of the downtimes.
    pub(super) fn rule_without_error(&self) -> Rule<'static> {
        // A stored decision of an earlier release has only its stated price, and no price list.
        let (listed, has_target) = (OutagePrices::default(), false);
        let stated = || Prices::new(self.downtime_cost_per_hour, listed, has_target);
        Rule::new(self.prices.unwrap_or_else(stated))
    }

    /// Runs `apply` with a rule that knows the sampling error, from the paired differences in the `judged`
    /// services. The rule borrows a local closure, so it cannot be returned.
    pub(super) fn with_paired_rule<T>(
        &self,
        judged: &[Downtimes<'_>],
        apply: impl FnOnce(Rule<'_>) -> T,
    ) -> T {
        apply(Rule {
            prices: self.rule_without_error().prices,
            sampled_difference: &|a, b| difference_of_least_available(judged, a, b),
        })
    }

    /// The offers with the least [`Flaws`]. If any design is sound and meets its targets, these are all that do.
    pub(super) fn least_flawed_offers(&self, judged: &[Downtimes<'_>]) -> Vec<Offer> {
        let all = self.all_offers(judged);
        let least = all.iter().map(|offer| self.flaws(offer, &all)).min();
        let kept = all
            .iter()
            .filter(|offer| Some(self.flaws(offer, &all)) == least);
        kept.copied().collect()
    }

    /// The flaws of one of `all` offers.
    fn flaws(&self, offer: &Offer, all: &[Offer]) -> Flaws {
        let figures = |offer: &Offer| &self.designs[offer.design];
        let design = figures(offer);
        // If no design is sound, each needs a change anyway, and the total cost finds the best one to start from.
        // A lack of capacity then rules out none, and a data risk counts only against a rival of the same cost.
        let is_any_sound = all.iter().any(|other| figures(other).is_sound());
        let is_safer_rival = |other: &Offer| {
            figures(other).data_risks.len() < design.data_risks.len()
                && (is_any_sound || other.cost == offer.cost)
        };
        // If all are overloaded before any loss, the overload decides in `best_for`, and not what a loss would do.
        let are_all_overloaded = all.iter().all(|other| figures(other).is_overloaded());
        let data_sets = design.disaster_recovery.iter();
        let recovery_targets = data_sets.clone().flat_map(|data| data.targets());
        Flaws {
            is_overridden: design.overridden.is_some(),
            is_riskier: all.iter().any(is_safer_rival),
            targets: design.targets.unwrap_or(TargetStatus::Met),
            unmet_recovery_targets: recovery_targets
                .filter(|(.., status)| *status != TargetStatus::Met)
                .count(),
            is_unprotected: data_sets.clone().any(|data| {
                let worst = data.rpo_target_s.and(data.worst(Objective::Rpo));
                worst.is_some_and(DisasterCause::is_unprotected)
            }),
            is_stopped_by_server_loss: !are_all_overloaded
                && design.peak_after_loss.is_some_and(|peak| peak.is_down()),
            lacks_capacity: is_any_sound && design.lacks_capacity(),
        }
    }

    /// The offers of all designs that have a cost and a downtime. The rule gives an exact tie to the first offer,
    /// so they are ordered by most tolerated failures, and then by name.
    pub(super) fn all_offers(&self, judged: &[Downtimes<'_>]) -> Vec<Offer> {
        let offers = self
            .designs
            .iter()
            .enumerate()
            .filter_map(|(design, figures)| {
                let (_, unavailability) = downtime::least_available(judged, design)?;
                offer(design, figures, unavailability.estimate)
            });
        let mut offers = Vec::from_iter(offers);
        offers.order_by_key(|offer| {
            let design = &self.designs[offer.design];
            (Reverse(design.failures_tolerated), &design.name)
        });
        offers
    }

    /// The index of the best design, even if it cannot be recommended. None if fewer than two compete, or if the
    /// comparison was interrupted.
    pub(super) fn best_for(&self, judged: &[Downtimes<'_>]) -> Option<usize> {
        let ranked = self.designs.iter().filter(|design| design.is_ranked);
        if ranked.count() < 2 || self.interrupted {
            return None;
        }
        let offers = self.least_flawed_offers(judged);
        // These have equal flaws, so the first speaks for all. The most available is the closest to a missed target.
        if self.has_target && !self.designs[offers.first()?.design].meets_targets() {
            let most_available = offers.iter().min_by(|a, b| {
                let by_unavailability = a.unavailability.total_cmp(&b.unavailability);
                by_unavailability.then(a.cost.total_cmp(&b.cost))
            });
            return Some(most_available?.design);
        }
        if offers
            .iter()
            .all(|offer| self.designs[offer.design].is_overloaded())
        {
            return self.least_overloaded(offers, judged);
        }
        self.with_paired_rule(judged, |rule| rule.choose(&offers))
    }

    /// The best of overloaded designs: by the lowest utilisation in whole percent, as reports show it, then by
    /// the fewest failed requests, and then by the rule.
    fn least_overloaded(&self, mut offers: Vec<Offer>, judged: &[Downtimes<'_>]) -> Option<usize> {
        let percent =
            |offer: &Offer| Some((100.0 * self.designs[offer.design].utilisation?).round() as u64);
        let least = offers.iter().map(percent).min();
        offers.retain(|offer| Some(percent(offer)) == least);
        // With a demand, the unavailability of an offer is its share of failed requests.
        let fewest_failed = offers
            .iter()
            .map(|offer| offer.unavailability)
            .fold(1.0, f64::min);
        offers.retain(|offer| offer.unavailability <= SAME_FAILURES * fewest_failed);
        // The rest fail about the same large share, whose sampling error would outweigh the cost of any server.
        // So the rule gets their downtime instead.
        for offer in &mut offers {
            let by_time = judged
                .iter()
                .filter_map(|service| service.by_time(offer.design));
            offer.unavailability = by_time.map(|share| share.estimate).fold(0.0, f64::max);
        }
        self.rule_without_error().choose(&offers)
    }

    /// The service whose figures are shown to explain why `best` was chosen. Of the services that would lead to
    /// that choice by themselves, or else of all, it is the least available in that design.
    pub(super) fn deciding_service<'d, 'a>(
        &self,
        judged: &'d [Downtimes<'a>],
        best: Option<usize>,
    ) -> &'d Downtimes<'a> {
        let mut services = Vec::from_iter(
            judged
                .iter()
                .filter(|service| self.best_for(slice::from_ref(service)) == best),
        );
        if services.is_empty() {
            services.extend(judged);
        }
        // Without a best design, each service counts with the lowest unavailability that any design reaches.
        let unavailability = |service: &&Downtimes<'_>| {
            best.and_then(|best| service.judged_unavailability(best))
                .map_or_else(|| service.min_unavailability(), |share| share.estimate)
        };
        services[least_available(services.iter().map(unavailability)).unwrap_or_default()]
    }

    /// Makes the choice by the `judged` services, and records it with the figures behind it. `all` has every
    /// service to report on, including those.
    pub(super) fn choose(&mut self, all: &[Downtimes<'_>], judged: &[Downtimes<'_>]) {
        let best = self.best_for(judged);
        let deciding = self.deciding_service(judged, best);
        (self.service, self.label) = (deciding.service.to_owned(), deciding.label());
        self.is_by_requests = deciding.is_by_requests;
        for (design, figures) in self.designs.iter_mut().enumerate() {
            deciding.fill_in(design, figures);
        }
        let meeting_targets = best.filter(|best| self.designs[*best].meets_targets());
        match meeting_targets.filter(|best| self.designs[*best].is_sound()) {
            None => self.closest = self.name(best),
            Some(chosen) if self.depends_on_price(judged, chosen) => {
                self.needs_price = self.name(best)
            }
            Some(chosen) => self.recommend(judged, chosen),
        }
        // `best_for_service` reports the choice of the rule even if that design is not sound, unlike `recommended`.
        let best = meeting_targets.filter(|_| self.needs_price.is_none());
        let others = all.iter().filter(|other| other.service != deciding.service);
        self.other_services = others
            .map(|other| self.other_service(other, best))
            .collect();
        self.best_for_service = self.name(best);
        // A step is what a design gains over the best cheaper one.
        self.add_totals_and_steps(deciding);
    }

    /// Records the recommendation and how firm it is: a rival within sampling error, the band of prices of downtime
    /// in which it holds, and the design that would win if lost data were free.
    fn recommend(&mut self, judged: &[Downtimes<'_>], chosen: usize) {
        self.recommended = self.name(Some(chosen));
        let offers = self.least_flawed_offers(judged);
        let Some(chosen) = offer_of(&offers, chosen) else {
            return;
        };
        let (rival, band, but_for_data) = self.with_paired_rule(judged, |rule| {
            (
                rule.close_rival(&offers, chosen),
                self.band(rule, &offers, chosen),
                winner_but_for_data(rule, &offers, chosen),
            )
        });
        (self.close_rival, self.price_band) = (self.name(rival), band);
        if let Some(other) = but_for_data {
            self.designs[other].loses_by_lost_writes = true;
        }
    }

    pub(super) fn name(&self, design: Option<usize>) -> Option<String> {
        Some(self.designs[design?].name.clone())
    }

    /// The figures of a service that does not decide, and the design that it would prefer to the `chosen` one.
    fn other_service(&self, downtimes: &Downtimes<'_>, chosen: Option<usize>) -> OtherService {
        // These figures are only displayed. `shown` gives the time down, unless that hides many failed requests, as in
        // an overload (`hides_failures`). Then it gives their share, and `is_by_requests` labels it so.
        let yearly = |design| Some(downtimes.shown(design)?.scaled(Nanos::SECONDS_PER_YEAR));
        OtherService {
            service: downtimes.service.to_owned(),
            label: downtimes.label(),
            prefers: self.name(chosen.and_then(|chosen| self.objection(downtimes, chosen))),
            is_by_requests: downtimes.hides_failures,
            failover_s: downtimes.failover_times(),
            downtime_s_per_year: (0..self.designs.len()).map(yearly).collect(),
        }
    }

    /// The design that a service would get by itself, if the `chosen` one has significantly more downtime
    /// for it, and costs more in total. A service that could do with less has no objection.
    fn objection(&self, service: &Downtimes<'_>, chosen: usize) -> Option<usize> {
        let alone = slice::from_ref(service);
        let (offers, best) = (self.least_flawed_offers(alone), self.best_for(alone)?);
        let [of_chosen, of_best] = [offer_of(&offers, chosen)?, offer_of(&offers, best)?];
        let extra_total =
            self.with_paired_rule(alone, |rule| rule.total_difference(of_chosen, of_best));
        (extra_total.low > 0.0 && service.difference(chosen, best).low > 0.0).then_some(best)
    }
}

/// The design that would win if lost data were free, if it does lose more than the chosen one.
fn winner_but_for_data(rule: Rule<'_>, offers: &[Offer], chosen: &Offer) -> Option<usize> {
    let lossless = Vec::from_iter(offers.iter().map(|offer| Offer {
        data: DataLoss::default(),
        ..*offer
    }));
    let other = offer_of(offers, rule.choose(&lossless)?)?;
    // The difference must be significant in money or clear in lost writes, or noise would be blamed on lost data.
    let loses_more = rule.prices.of_more_data(&other.data, &chosen.data).low > 0.0
        || super::loses_clearly_more(other.data.writes, chosen.data.writes);
    loses_more.then_some(other.design)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_overloaded_design_with_undecided_targets_cannot_change_the_choice() {
        let in_doubt = |utilisation| {
            let design = |name: &str, cost, targets, utilisation| DesignFigures {
                name: name.to_owned(),
                cost_per_year: Some(cost),
                downtime_s_per_year: Some(super::super::prices::exact(60.0)),
                targets: Some(targets),
                utilisation: Some(utilisation),
                ..DesignFigures::default()
            };
            let designs = vec![
                design("small", 1.0, TargetStatus::Undecided, utilisation),
                design("large", 2.0, TargetStatus::Met, 0.5),
            ];
            let mut decision =
                Decision::before_choice(designs, None, OutagePrices::default(), true);
            decision.recommended = Some("large".to_owned());
            decision.in_doubt()
        };
        assert_eq!([0.9, 1.1].map(in_doubt), [vec![0], vec![]]);
    }
}
