//! Offers the rule the designs that are safe and meet the goals, and records what it makes of them.

use super::downtime::{Downtimes, excess_of_worst, worst};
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

/// Stands for an unknown price at its highest.
const PROHIBITIVE: f64 = 1e15;
/// Overloaded designs whose failed requests differ by less than this factor are equally bad.
const SAME_FAILURES: f64 = 1.01;

/// What the rule needs of a design with the unavailability `share`; none without a cost.
fn offer(design: usize, figures: &DesignFigures, share: f64) -> Option<Offer> {
    Some(Offer {
        design,
        cost: figures.cost()?.per_year,
        share,
        data: figures.data_loss(),
        is_default: figures.is_default,
    })
}

pub(super) fn offer_of(offers: &[Offer], design: usize) -> Option<&Offer> {
    offers.iter().find(|offer| offer.design == design)
}

/// What keeps a design from being chosen, the gravest first. Of designs that all have faults, those with
/// the least are the closest to an answer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Faults {
    is_overridden: bool,
    is_riskier: bool,
    targets: TargetStatus,
    unmet_recovery_targets: usize,
    /// Of two designs that miss an RPO, the one with a backup is closer to it.
    is_unprotected: bool,
    is_stopped_by_loss: bool,
    lacks_capacity: bool,
}

impl Decision {
    /// A decision in which no design is chosen yet. `has_target` refers to availability targets.
    pub(super) fn open(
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
            example_downtime_cost_per_hour: prices.example_beside(downtime_cost_per_hour),
            prices: Some(prices),
            has_target,
            designs,
            other_services: Vec::new(),
            cases: Vec::new(),
        };
        decision.mark_unknown_costs();
        decision
    }

    /// The designs whose sampling error could change the choice, by index.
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

    /// Whether only its undecided targets may keep a design from being recommended.
    pub(crate) fn wins_if_targets_are_met(&self, design: &DesignFigures) -> bool {
        let is_preferred_to = |chosen: &DesignFigures| {
            let offers = [chosen, design]
                .into_iter()
                .enumerate()
                .filter_map(|(index, figures)| {
                    offer(index, figures, figures.judged_s() / Nanos::SECONDS_PER_YEAR)
                });
            self.exact_rule().choose(&Vec::from_iter(offers)) == Some(1)
        };
        let chosen = self.recommended.as_ref().and_then(|name| self.design(name));
        design.targets == Some(TargetStatus::Undecided)
            && !design.lacks_capacity()
            && chosen.is_none_or(|chosen| design.is_sound() && is_preferred_to(chosen))
    }

    /// Unpriced parts that all designs have do not affect the choice. Any other makes a cost unknown.
    fn mark_unknown_costs(&mut self) {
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
    fn depends_on_price(&self, judged: &[Downtimes<'_>], chosen: usize) -> bool {
        self.designs[chosen].unpriced.iter().any(|part| {
            let has_part = |design: usize| self.designs[design].unpriced.contains(part);
            let mut offers = self.offers(judged);
            offers
                .iter_mut()
                .filter(|offer| has_part(offer.design))
                .for_each(|offer| offer.cost += PROHIBITIVE);
            !self.exact_rule().choose(&offers).is_some_and(has_part)
        })
    }

    /// The rule without the sampling error of the downtimes.
    pub(super) fn exact_rule(&self) -> Rule<'static> {
        // A stored decision of an earlier release has only its stated price.
        let stated = || Prices::new(self.downtime_cost_per_hour, OutagePrices::default(), false);
        Rule::new(self.prices.unwrap_or_else(stated))
    }

    /// Runs `apply` with the rule for these services, which knows their paired differences.
    pub(super) fn with_rule<T>(
        &self,
        judged: &[Downtimes<'_>],
        apply: impl FnOnce(Rule<'_>) -> T,
    ) -> T {
        apply(Rule {
            prices: self.exact_rule().prices,
            excess: &|a, b| excess_of_worst(judged, a, b),
        })
    }

    /// The designs with the fewest faults. If any is safe and meets the goals, these are all that do.
    pub(super) fn offers(&self, judged: &[Downtimes<'_>]) -> Vec<Offer> {
        let mut offers = self.ranked(judged);
        let all = offers.clone();
        let has_sound = all
            .iter()
            .any(|offer| self.designs[offer.design].is_sound());
        let has_room = (all.iter()).any(|offer| !self.designs[offer.design].is_overloaded());
        let risks = |offer: &Offer| self.designs[offer.design].data_risks.len();
        // If every design needs a change, the rule finds the best start. A risk then counts only at the same price.
        let is_riskier = |offer: &Offer| {
            all.iter()
                .any(|other| risks(other) < risks(offer) && (has_sound || other.cost == offer.cost))
        };
        let faults = |offer: &Offer| {
            let design = &self.designs[offer.design];
            let recovery = design.disaster_recovery.iter();
            let statuses = recovery.clone().flat_map(|data| data.targets());
            Faults {
                is_overridden: design.overridden.is_some(),
                is_riskier: is_riskier(offer),
                targets: design.targets.unwrap_or(TargetStatus::Met),
                unmet_recovery_targets: statuses
                    .filter(|(.., status)| *status != TargetStatus::Met)
                    .count(),
                is_unprotected: recovery.clone().any(|data| {
                    let worst = data.rpo_target_s.and(data.worst(Objective::Rpo));
                    worst.is_some_and(DisasterCause::is_unprotected)
                }),
                is_stopped_by_loss: has_room
                    && design.peak_after_loss.is_some_and(|peak| peak.is_down()),
                lacks_capacity: has_sound && design.lacks_capacity(),
            }
        };
        let min_faults = offers.iter().map(faults).min();
        offers.retain(|offer| Some(faults(offer)) == min_faults);
        offers
    }

    /// The offers in the order that breaks exact ties: most tolerated failures first, then by name.
    pub(super) fn ranked(&self, judged: &[Downtimes<'_>]) -> Vec<Offer> {
        let offers = self
            .designs
            .iter()
            .enumerate()
            .filter_map(|(design, figures)| {
                offer(design, figures, worst(judged, design)?.1.estimate)
            });
        let mut offers = Vec::from_iter(offers);
        offers.order_by_key(|offer| {
            let design = &self.designs[offer.design];
            (Reverse(design.failures_tolerated), &design.name)
        });
        offers
    }

    /// The design that the rule chooses. Of designs that miss an availability target, it is the most available,
    /// and of overloaded ones the least so.
    pub(super) fn best_for(&self, judged: &[Downtimes<'_>]) -> Option<usize> {
        let ranked = self.designs.iter().filter(|design| design.is_ranked);
        if ranked.count() < 2 || self.interrupted {
            return None;
        }
        let mut offers = self.offers(judged);
        if self.has_target && !self.designs[offers.first()?.design].meets_targets() {
            let most_available = offers.iter().min_by(|a, b| {
                let by_share = a.share.total_cmp(&b.share);
                by_share.then(a.cost.total_cmp(&b.cost))
            });
            return Some(most_available?.design);
        }
        let figures = |offer: &Offer| &self.designs[offer.design];
        if offers.iter().all(|offer| figures(offer).is_overloaded()) {
            let percent =
                |offer: &Offer| Some((100.0 * figures(offer).utilisation?).round() as u64);
            let least = offers.iter().map(percent).min();
            offers.retain(|offer| Some(percent(offer)) == least);
            let fewest_failed = offers.iter().map(|offer| offer.share).fold(1.0, f64::min);
            offers.retain(|offer| offer.share <= SAME_FAILURES * fewest_failed);
            // These fail the same share of requests, whose sampling error would outweigh any server.
            for offer in &mut offers {
                let by_time = judged.iter().filter_map(|it| it.by_time(offer.design));
                offer.share = by_time.map(|share| share.estimate).fold(0.0, f64::max);
            }
            return self.exact_rule().choose(&offers);
        }
        self.with_rule(judged, |rule| rule.choose(&offers))
    }

    /// The service whose figures explain the choice: the least available of those that alone lead to it.
    pub(super) fn deciding<'d, 'a>(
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
        let share = |service: &&Downtimes<'_>| {
            best.and_then(|best| service.judged(best))
                .map_or_else(|| service.min_share(), |share| share.estimate)
        };
        services[least_available(services.iter().map(share)).unwrap_or_default()]
    }

    /// Judges each design by the least available of the `judged` services, which are among `all`.
    pub(super) fn choose(&mut self, all: &[Downtimes<'_>], judged: &[Downtimes<'_>]) {
        let best = self.best_for(judged);
        let deciding = self.deciding(judged, best);
        (self.service, self.label) = (deciding.service.to_owned(), deciding.label());
        self.is_by_requests = deciding.is_by_requests;
        for (design, figures) in self.designs.iter_mut().enumerate() {
            deciding.fill_in(design, figures);
        }
        let meeting = best.filter(|best| self.designs[*best].meets_targets());
        let sound = meeting.filter(|best| self.designs[*best].is_sound());
        match sound {
            None => self.closest = self.name(best),
            Some(chosen) if self.depends_on_price(judged, chosen) => {
                self.needs_price = self.name(best)
            }
            Some(chosen) => self.recommend(judged, chosen),
        }
        let best = meeting.filter(|_| self.needs_price.is_none());
        let others = all.iter().filter(|other| other.service != deciding.service);
        self.other_services = others
            .map(|other| self.other_service(other, best))
            .collect();
        self.best_for_service = self.name(best);
        self.add_totals_and_steps(deciding);
    }

    fn recommend(&mut self, judged: &[Downtimes<'_>], chosen: usize) {
        self.recommended = self.name(Some(chosen));
        let offers = self.offers(judged);
        let Some(chosen) = offer_of(&offers, chosen) else {
            return;
        };
        let (rival, band, but_for_data) = self.with_rule(judged, |rule| {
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

    fn other_service(&self, downtimes: &Downtimes<'_>, chosen: Option<usize>) -> OtherService {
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
        let (offers, best) = (self.offers(alone), self.best_for(alone)?);
        let [of_chosen, of_best] = [offer_of(&offers, chosen)?, offer_of(&offers, best)?];
        let gap = self.with_rule(alone, |rule| rule.gap(of_chosen, of_best));
        (gap.low > 0.0 && service.excess(chosen, best).low > 0.0).then_some(best)
    }
}

/// The design that would win if lost data were free, if it does lose more than the chosen one.
fn winner_but_for_data(rule: Rule<'_>, offers: &[Offer], chosen: &Offer) -> Option<usize> {
    let lossless = Vec::from_iter(offers.iter().map(|offer| Offer {
        data: DataLoss::default(),
        ..*offer
    }));
    let other = offer_of(offers, rule.choose(&lossless)?)?;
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
            let mut decision = Decision::open(designs, None, OutagePrices::default(), true);
            decision.recommended = Some("large".to_owned());
            decision.in_doubt()
        };
        assert_eq!([0.9, 1.1].map(in_doubt), [vec![0], vec![]]);
    }
}
