//! What the rule makes of some of the designs at one value of an input.

use crate::analysis::decision::downtime::Downtimes;
use crate::analysis::decision::rule::Offer;
use crate::analysis::decision::{Contenders, Criteria, paired_runs};
use quorate_core::data::words::Text;
use quorate_engine::estimate::Estimate;
use std::slice;

/// A part of what the outages of a design cost.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Loss {
    /// Downtime that is spent waiting for this.
    Wait(Text),
    /// Requests that fail while the service is up.
    Requests,
    Data,
}

/// One design in a [`Trial`].
#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// Its index in the comparison.
    pub design: usize,
    /// Whether it is safe, carries its peak and is shown to meet the goals.
    pub is_eligible: bool,
    /// The yearly cost of its machines, and its total.
    pub machines: f64,
    pub total: f64,
    /// By how much its total is below that of the winner. None if the winner takes no part.
    pub lead: Option<Estimate>,
    pub losses: Vec<(Loss, f64)>,
}

/// The *winner* is the design that the comparison has recommended, whatever wins here.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    pub(super) entries: Vec<Entry>,
    pub(super) choice: Option<usize>,
}

impl Trial {
    /// Applies the rule. `indices` are those of the contenders in the comparison. None without a service.
    pub fn of(
        contenders: Contenders<'_>,
        criteria: &Criteria<'_>,
        indices: &[usize],
        winner: usize,
    ) -> Option<Trial> {
        let paired = paired_runs(contenders.outcomes);
        // Tolerated failures break only exact ties, and are slow to find.
        let decision = (contenders.standings(criteria, &paired)?).choose(&|_, _| None);
        let downtimes = Downtimes::of(contenders.outcomes, &decision.service, &paired);
        let service = slice::from_ref(&downtimes);
        let (offers, prices) = (decision.ranked(service), decision.exact_rule().prices);
        let of_winner = offers.iter().find(|offer| indices[offer.design] == winner);
        let entry = |offer: &Offer| {
            let figures = &decision.designs[offer.design];
            let result = contenders.outcomes[offer.design].service(&decision.service)?;
            let of_time = prices.of_downtime(result.expected_share(false).estimate);
            let of_share = (downtimes.judged(offer.design)?).scaled(prices.of_downtime(1.0));
            let of_data = prices.of_data(&offer.data);
            let waits = result.expected_causes().mechanisms.iter();
            let waits = waits.map(|wait| (Loss::Wait(wait.text()), wait.share * of_time));
            let others = [
                (Loss::Requests, of_share.estimate - of_time),
                (Loss::Data, of_data.estimate),
            ];
            Some(Entry {
                design: indices[offer.design],
                is_eligible: figures.is_sound() && figures.meets_targets(),
                machines: offer.cost,
                total: decision.exact_rule().total(offer),
                lead: of_winner
                    .map(|winner| decision.with_rule(service, |rule| rule.gap(winner, offer))),
                losses: waits.chain(others).collect(),
            })
        };
        let entries = Vec::from_iter(offers.iter().filter_map(entry));
        let choice = match &entries[..] {
            // The rule recommends nothing without a second design.
            [only] => only.is_eligible.then_some(only.design),
            _ => (decision.recommended.as_ref())
                .and(decision.featured())
                .map(|(index, _)| indices[index]),
        };
        Some(Trial { entries, choice })
    }

    /// The index of the chosen design in the comparison. None if none of its designs will do.
    pub fn choice(&self) -> Option<usize> {
        self.choice
    }

    /// The yearly total of a design. None if that is ruled out, or takes no part.
    pub fn total(&self, design: usize) -> Option<f64> {
        let entry = self.entry(design)?;
        entry.is_eligible.then_some(entry.total)
    }

    pub(super) fn entry(&self, design: usize) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.design == design)
    }

    /// The winner, and the designs that beat it or may do so.
    pub(super) fn in_play(&self, winner: usize) -> Vec<usize> {
        let is_in_play = |entry: &&Entry| {
            let may_lead = entry.lead.is_some_and(|lead| lead.high > 0.0);
            entry.design == winner
                || Some(entry.design) == self.choice
                || may_lead && entry.is_eligible
        };
        let entries = self.entries.iter().filter(is_in_play);
        entries.map(|entry| entry.design).collect()
    }
}
