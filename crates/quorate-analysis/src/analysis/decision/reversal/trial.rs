//! The choice among some of the compared designs at one value of an input, by the rule of the lowest total cost.
//!
//! The *winner* is always the design that the original comparison recommends, whichever is chosen here.

use crate::analysis::decision::downtime::Downtimes;
use crate::analysis::decision::rule::Offer;
use crate::analysis::decision::{Contenders, Criteria, DataLoss, Prices, paired_runs};
use quorate_core::data::words::Text;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::ServiceOutcome;
use std::slice;

/// A part of what the outages of a design cost.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Loss {
    /// Downtime that is spent waiting for the thing that the text names, such as a repair.
    Wait(Text),
    /// Requests that fail while the service is up.
    Requests,
    /// Writes and data that are lost.
    Data,
}

/// One design in a [`Trial`].
#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// Its index in the comparison.
    pub design: usize,
    /// Whether it is safe, carries its peak and is shown to meet the goals.
    pub is_eligible: bool,
    /// The yearly cost of its machines.
    pub machine_cost: f64,
    /// The yearly cost of its machines, its downtime and its lost data.
    pub total: f64,
    /// By how much its total is below that of the winner. None if the winner takes no part.
    pub lead: Option<Estimate>,
    /// The yearly cost of each part of its outages, from which a reversal is explained.
    pub losses: Vec<(Loss, f64)>,
}

/// The figures of the designs that take part, and the choice among them.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    pub(super) entries: Vec<Entry>,
    pub(super) choice: Option<usize>,
}

impl Trial {
    /// Applies the rule to the `contenders`. `indices` has the index of each in the original comparison, and `winner`
    /// is such an index too. None if they have no service.
    pub fn of(
        contenders: Contenders<'_>,
        criteria: &Criteria<'_>,
        indices: &[usize],
        winner: usize,
    ) -> Option<Trial> {
        let paired = paired_runs(contenders.outcomes);
        // Tolerated failures break only exact ties, and are slow to find.
        let unknown_tolerance = |_design: usize, _service: &str| None;
        let decision = (contenders.standings(criteria, &paired)?).choose(&unknown_tolerance);
        let downtimes = Downtimes::of(contenders.outcomes, &decision.service, &paired);
        let service = slice::from_ref(&downtimes);
        // An offer is a design as the rule sees it. Its `design` is a position among the contenders.
        let (offers, rule) = (decision.all_offers(service), decision.rule_without_error());
        let of_winner = offers.iter().find(|offer| indices[offer.design] == winner);
        let entry = |offer: &Offer| {
            let figures = &decision.designs[offer.design];
            let result = contenders.outcomes[offer.design].service(&decision.service)?;
            let unavailability = downtimes.judged_unavailability(offer.design)?;
            Some(Entry {
                design: indices[offer.design],
                is_eligible: figures.is_sound() && figures.meets_targets(),
                machine_cost: offer.cost,
                total: rule.total(offer),
                // The interval of the lead needs the paired differences of the runs.
                lead: of_winner.map(|winner| {
                    decision.with_paired_rule(service, |rule| rule.total_difference(winner, offer))
                }),
                losses: priced_losses(result, unavailability, &offer.data, rule.prices),
            })
        };
        let entries = Vec::from_iter(offers.iter().filter_map(entry));
        let choice = match &entries[..] {
            // A decision recommends nothing without a second design, but here a lone one wins if it is eligible.
            [only] => only.is_eligible.then_some(only.design),
            _ => decision
                .recommended_index()
                .map(|position| indices[position]),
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

    /// The indices of the winner, and of the designs that beat it or may do so within sampling error.
    pub(super) fn winner_and_challengers(&self, winner: usize) -> Vec<usize> {
        let is_included = |entry: &&Entry| {
            let may_lead = entry.lead.is_some_and(|lead| lead.high > 0.0);
            entry.design == winner
                || Some(entry.design) == self.choice
                || may_lead && entry.is_eligible
        };
        let entries = self.entries.iter().filter(is_included);
        entries.map(|entry| entry.design).collect()
    }
}

/// Splits the yearly cost of a design's outages into its parts. `unavailability` is the figure by which it is judged:
/// the share of failed requests if it has a demand, and otherwise the share of time down.
fn priced_losses(
    result: &ServiceOutcome,
    unavailability: Estimate,
    data: &DataLoss,
    prices: Prices,
) -> Vec<(Loss, f64)> {
    let by_requests = false;
    let time_down = result.expected_share(by_requests).estimate;
    let cost_of_time_down = prices.of_downtime(time_down);
    // Each mechanism is a wait, with its share of the time down.
    let waits = result.expected_causes().mechanisms.iter();
    let waits = waits.map(|wait| (Loss::Wait(wait.text()), wait.share * cost_of_time_down));
    // Failed requests include those during the time down, so the rest failed while the service was up.
    let cost_of_unavailability = unavailability.scaled(prices.of_year_down()).estimate;
    let others = [
        (Loss::Requests, cost_of_unavailability - cost_of_time_down),
        (Loss::Data, prices.of_data(data).estimate),
    ];
    waits.chain(others).collect()
}
