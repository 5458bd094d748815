//! Compares the winner of a template with its nearest rival, at other values of their defaults.

use super::defaults::{self, AssumedDefault, Extreme, FACTORS};
use crate::api::compare::candidates::Entrant;
use crate::api::compare::reversals::ReversalSearch;
use crate::api::compare::reversals::changed::ChangedDesigns;
use crate::api::compare::{CompareOptions, compare_before_search};
use crate::api::{Design, Error, NoProgress};
use quorate_analysis::analysis::decision::Prices;
use quorate_analysis::analysis::decision::reversal::Trial;
use quorate_core::data::decisive::{PRICE_PREFIX, ReversingValue};
use quorate_core::scenario::advice::{Costs, DATA_LOSS, LOST_WRITES_HOUR, Price, WITNESS};
use quorate_core::scenario::question::NODES;
use quorate_core::scenario::question::knowable::Knowable;
use quorate_core::scenario::template::Template;

/// The indices of the two designs in a [`Duel`].
const WINNER: usize = 0;
const RIVAL: usize = 1;
/// A range with this share of the variance of a forecast would fail the test of any group, so it is tried alone.
const INFLUENTIAL_SHARE: f64 = 0.01;
const GROUP_SIZE: usize = 16;
/// A group is harmless if it moves both totals together by less than this share of the gap between them.
const HARMLESS_SHARE: f64 = 0.75;

pub struct Duel {
    /// It has only the winner and the rival.
    search: ReversalSearch,
    prices: Prices,
    /// Those of each design. A witness, for example, has some that the other lacks.
    defaults: [Vec<AssumedDefault>; 2],
    /// The labels of the ranges that are tried alone.
    influential: Vec<String>,
    progress: NoProgress,
}

impl Duel {
    pub fn of(template: &Template) -> Duel {
        let designs = Design::to_compare(vec![Design::from_path(template.name).unwrap()]);
        let progress = NoProgress::default();
        let (compared, search) =
            compare_before_search(&designs, &CompareOptions::default(), &progress, None).unwrap();
        let decision = compared.decision.unwrap();
        let winner = decision.reversible_choice().unwrap();
        let pair = [winner, decision.nearest_rival(winner).unwrap()];
        let mut searched = Knowable::ALL.to_vec();
        searched.retain(|input| search.assumed(*input, winner).is_ok());
        let shares = pair.iter().flat_map(|design| {
            let service = compared.comparison.designs[*design].service(&decision.service);
            let (_, forecast) = service.unwrap().measured(decision.is_by_requests);
            forecast.unwrap().input_shares()
        });
        let influential = shares.filter(|one| one.share >= INFLUENTIAL_SHARE);
        let entrants = pair.map(|design| search.entrants[design].clone());
        Duel {
            prices: decision.prices.unwrap(),
            defaults: entrants.each_ref().map(|one| defaults::of(one, &searched)),
            influential: influential.map(|one| one.input).collect(),
            search: ReversalSearch {
                entrants: entrants.into(),
                ..search
            },
            progress,
        }
    }

    /// Those of the winner and of the rival, as `--nodes` takes them.
    pub fn sizes(&self) -> [&str; 2] {
        [WINNER, RIVAL].map(|design| {
            let mut varied = self.search.entrants[design].design.varied().iter();
            let (_, size) = varied.find(|(path, _)| path == NODES).unwrap();
            size.as_str()
        })
    }

    pub fn reversing_defaults(&self) -> Vec<ReversingValue> {
        let mut unchanged = self.changed(&[], Extreme::Low).unwrap();
        let before = self.trial(&mut unchanged).unwrap();
        let [of_winner, of_rival] = &self.defaults;
        let is_new =
            |default: &&AssumedDefault| of_winner.iter().all(|one| one.path != default.path);
        let all = of_winner.iter().chain(of_rival.iter().filter(is_new));
        let (alone, others): (Vec<_>, Vec<_>) = all.partition(|default| {
            (default.range.as_ref()).is_some_and(|label| self.influential.contains(label))
        });
        let groups = alone.chunks(1).chain(others.chunks(GROUP_SIZE));
        let mut found =
            Vec::from_iter(groups.flat_map(|group| self.reversing_among(group, &before)));
        found.extend(self.reversing_prices(&mut unchanged));
        found
    }

    /// Halves a group until it is harmless, or a single default.
    fn reversing_among(&self, group: &[&AssumedDefault], before: &Trial) -> Vec<ReversingValue> {
        if let [default] = group {
            let ends = Extreme::BOTH.into_iter();
            return ends
                .filter_map(|end| self.reversing_at(default, end))
                .collect();
        }
        // Two defaults with opposite effects can cancel at one end, but then add up at the other.
        if Extreme::BOTH
            .iter()
            .all(|end| self.is_harmless(group, *end, before))
        {
            return Vec::new();
        }
        let halves = group.chunks(group.len().div_ceil(2));
        halves
            .flat_map(|half| self.reversing_among(half, before))
            .collect()
    }

    fn is_harmless(&self, group: &[&AssumedDefault], end: Extreme, before: &Trial) -> bool {
        // Values that are accepted one by one may be refused together.
        let after = self
            .changed(group, end)
            .and_then(|mut designs| self.trial(&mut designs));
        let moved =
            |design| Some((after.as_ref().ok()?.total(design)? - before.total(design)?).abs());
        let gap = before.total(RIVAL).unwrap() - before.total(WINNER).unwrap();
        let moves = moved(WINNER).zip(moved(RIVAL));
        println!(
            "{} from {}, {end:?}: {moves:.0?} of {gap:.0}",
            group.len(),
            group[0].path
        );
        moves.is_some_and(|(winner, rival)| winner + rival < HARMLESS_SHARE * gap)
    }

    fn reversing_at(&self, default: &AssumedDefault, end: Extreme) -> Option<ReversingValue> {
        let value = default.at(end)?;
        let mut designs = self.changed(&[default], end).unwrap();
        let trial = self.trial(&mut designs).unwrap();
        let totals = [WINNER, RIVAL].map(|design| trial.total(design));
        println!("{}={value}: {totals:.0?}", default.path);
        if trial.choice() == Some(WINNER) {
            return None;
        }
        let is_reversed = self.is_rival_chosen(&designs.entrants, &default.path);
        is_reversed.then(|| ReversingValue {
            input: default.path.clone(),
            assumed: default.assumed.clone(),
            value: value.clone(),
        })
    }

    /// Asks `compare`, which refines a close call.
    fn is_rival_chosen(&self, entrants: &[Entrant], changed: &str) -> bool {
        let designs = Vec::from_iter(entrants.iter().map(|entrant| entrant.design.clone()));
        let (compared, _) =
            compare_before_search(&designs, &self.search.options, &self.progress, None).unwrap();
        // A record can only say that the rival wins.
        let choice = compared.decision.unwrap().reversible_choice();
        choice.unwrap_or_else(|| panic!("neither design will do at another {changed}")) == RIVAL
    }

    /// Prices take no simulation. That of a server only scales the price of downtime, which `compare` searches.
    fn reversing_prices(&self, unchanged: &mut ChangedDesigns<'_>) -> Vec<ReversingValue> {
        let costs = &self.search.costs;
        let items = [
            (WITNESS, costs.of_witness().unwrap()),
            (LOST_WRITES_HOUR, self.prices.lost_writes_per_hour),
            (DATA_LOSS, self.prices.data_loss),
        ];
        let mut found = Vec::new();
        for (item, assumed) in items {
            for price in Extreme::BOTH.map(|end| assumed * end.factor(FACTORS[0])) {
                let trial = unchanged.trial(&[WINNER, RIVAL], WINNER, &priced(costs, item, price));
                if trial.unwrap().choice() == Some(RIVAL) {
                    found.push(ReversingValue {
                        input: format!("{PRICE_PREFIX}{item}"),
                        assumed: format!("{assumed:.0}"),
                        value: format!("{price:.0}"),
                    });
                }
            }
        }
        found
    }

    /// Both designs with those defaults of a group that each has, at one end.
    fn changed(
        &self,
        group: &[&AssumedDefault],
        end: Extreme,
    ) -> Result<ChangedDesigns<'_>, Error> {
        let overrides = |entrant: &Entrant| {
            let is_winner = entrant.scenario.name == self.search.entrants[WINNER].scenario.name;
            let own = &self.defaults[if is_winner { WINNER } else { RIVAL }];
            let shared =
                (group.iter()).filter(|default| own.iter().any(|one| one.path == default.path));
            let mut set = entrant.design.options().set.clone();
            set.extend(shared.filter_map(|one| Some((one.path.clone(), one.at(end)?.clone()))));
            set
        };
        ChangedDesigns::new(&self.search, String::new(), &overrides, &self.progress)
    }

    fn trial(&self, designs: &mut ChangedDesigns<'_>) -> Result<Trial, Error> {
        designs.trial(&[WINNER, RIVAL], WINNER, &self.search.costs)
    }
}

/// The price list with another price of one item: yearly for a machine, and each time for a loss.
fn priced(costs: &Costs, item: &str, amount: f64) -> Costs {
    let is_machine = costs.has(item);
    let price = Price {
        text: item.to_owned(),
        once: if is_machine { 0.0 } else { amount },
        per_year: if is_machine { amount } else { 0.0 },
    };
    let mut costs = costs.clone();
    costs.prices.retain(|(other, _)| other != item);
    costs.prices.push((item.to_owned(), price));
    costs
}
