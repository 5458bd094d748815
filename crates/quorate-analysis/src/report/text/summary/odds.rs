//! The sentences of `compare` on how often, and by how much, one design beats another.

use super::design::listed;
use crate::diagnostic::{Diagnostic, Language, message};
use crate::report::ranking::{Ranking, ServiceRanking};
use crate::report::text::comparison::{Odds, contested, is_by_requests};
use crate::report::text::forecast;
use crate::runner::RunOutcome;
use crate::runner::forecast::Forecast;

/// A design that wins less often than this has no lead worth the name.
const TOSS_UP: f64 = 0.65;
/// A saving below this share of the downtime is called small.
const SMALL: f64 = 0.05;

/// The two best designs for a service, and the others.
pub(super) struct Duel<'a> {
    pub service: &'a str,
    /// The likelier winner, its closest rival, and the rest.
    entrants: Vec<(&'a str, &'a Forecast)>,
    odds: Odds,
    is_by_requests: bool,
}

impl<'a> Duel<'a> {
    /// The duel that says most, and one that another design clearly wins, if there is any.
    pub fn all(designs: &'a [RunOutcome], ranking: &'a Ranking) -> Vec<Duel<'a>> {
        let has_winner = |one: &ServiceRanking| one.is_decided() && one.best.len() == 1;
        let downtime = |one: &ServiceRanking| {
            let best = contested(&designs[*one.best.first()?], &one.service, false);
            best.map(|forecast| forecast.median)
        };
        let mut services = Vec::from_iter(&ranking.services);
        services.sort_by(|a, b| {
            let [of_a, of_b] = [a, b].map(|one| downtime(one).unwrap_or(0.0));
            let clarity = |one: &ServiceRanking| (has_winner(one), one.is_decided());
            clarity(b).cmp(&clarity(a)).then(of_b.total_cmp(&of_a))
        });
        let duel = |one: &&'a ServiceRanking| Some((*one, Duel::of(designs, one)?));
        let Some((main, first)) = services.iter().find_map(duel) else {
            return Vec::new();
        };
        services.retain(|one| has_winner(one) && one.best != main.best);
        let second = services.iter().find_map(duel).map(|(_, duel)| duel);
        [first].into_iter().chain(second).collect()
    }

    fn of(designs: &'a [RunOutcome], ranked: &'a ServiceRanking) -> Option<Duel<'a>> {
        let service = ranked.service.as_str();
        let is_by_requests = is_by_requests(designs, service);
        let entrant = |index: &usize| {
            let design = &designs[*index];
            let forecast = contested(design, service, is_by_requests)?;
            Some((design.scenario.as_str(), forecast))
        };
        // Without the best design, a duel would name another one as the winner.
        entrant(ranked.best.first()?)?;
        let order = ranked.best.iter().chain(&ranked.worse);
        let mut entrants: Vec<_> = order.filter_map(entrant).collect();
        let leader = entrants[0].1;
        let lead = |rival: &(&str, &Forecast)| leader.probability_better(rival.1);
        entrants[1..].sort_by(|a, b| lead(a).total_cmp(&lead(b)));
        if lead(entrants.get(1)?) < 0.5 {
            entrants.swap(0, 1);
        }
        Some(Duel {
            service,
            odds: Odds::of(entrants[0].1, entrants[1].1),
            entrants,
            is_by_requests,
        })
    }

    fn named(&self, sentence: Diagnostic) -> Diagnostic {
        (sentence.value("design", self.entrants[0].0)).value("other_design", self.entrants[1].0)
    }

    /// How often the winner wins. `label` is the service, if there are several.
    pub fn outcome(&self, label: Option<&str>) -> Diagnostic {
        let probability = self.odds.probability_a_better;
        let sentence = match probability {
            _ if self.is_dead_heat() => message("compare-same"),
            p if p < TOSS_UP => message("compare-toss-up"),
            _ => message("compare-beats"),
        };
        let sentence =
            (self.named(sentence)).value("probability", forecast::probability(probability));
        match label {
            Some(label) => {
                (message("compare-for-service").value("text", sentence)).value("service", label)
            }
            None => sentence,
        }
    }

    fn is_dead_heat(&self) -> bool {
        self.odds.forecast.low == 0.0 && self.odds.forecast.high == 0.0
    }

    /// By how much it wins, what would flip the ranking, and how it fares against the others.
    pub fn findings(&self, language: Language) -> Vec<Diagnostic> {
        let saving = (!self.is_dead_heat()).then(|| self.saving(language));
        let findings = [saving, self.flip(), self.others()];
        findings.into_iter().flatten().collect()
    }

    fn saving(&self, language: Language) -> Diagnostic {
        let (median, range) = self.odds.saving(self.is_by_requests, language);
        let amount = match self.is_by_requests {
            true => message("compare-saves-requests"),
            false => message("compare-saves-downtime"),
        };
        let amount = (self.named(amount).value("median", median)).value("range", range);
        let relative = match self.odds.ratio_forecast.map(|ratio| ratio.median) {
            Some(ratio) if ratio > 0.0 && ratio <= 0.5 => {
                message("compare-saving-factor").value("factor", forecast::number(1.0 / ratio))
            }
            Some(ratio) if ratio > 0.0 && ratio <= 1.0 - SMALL => {
                message("compare-saving-share").value("share", forecast::percent(1.0 - ratio))
            }
            Some(ratio) if ratio > 0.0 => message("compare-saving-small").value("share", SMALL),
            _ => return amount,
        };
        relative.value("amount", amount)
    }

    /// None where sampling error alone could make the two forecasts cross.
    fn flip(&self) -> Option<Diagnostic> {
        let noise = 1.0
            + self.entrants[0]
                .1
                .sampling_error()
                .max(self.entrants[1].1.sampling_error());
        let is_noise =
            (self.odds.ratio_forecast).is_some_and(|ratio| ratio.high <= noise * noise * ratio.low);
        let found = self.odds.break_evens.first().filter(|_| !is_noise)?;
        Some(message("compare-flips").value("condition", forecast::break_even(found)))
    }

    fn others(&self) -> Option<Diagnostic> {
        let (winner, own) = self.entrants[0];
        let against = |(name, other): &(&str, &Forecast)| {
            let probability = forecast::probability(own.probability_better(other));
            (message("compare-against").value("design", name)).value("probability", probability)
        };
        let others = Vec::from_iter(self.entrants[2..].iter().map(against));
        let sentence = message("compare-beats-others").value("design", winner);
        (!others.is_empty()).then(|| sentence.value("list", listed(&others)))
    }
}
