//! Decides among saved results: for other prices, for another service, or among the results of
//! several commands.

use super::downtime::Paired;
use super::standings::Standings;
use super::{Criteria, Decision, DesignFigures, paired_runs};
use crate::analysis::figures::Findings;
use quorate_core::automaton::Nanos;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;
use quorate_runner::design::inventory::Cost;
use quorate_runner::record::RunOutcome;

/// What is known of a design besides its result.
pub(crate) struct SavedDesign<'a> {
    pub description: Option<&'a Description>,
    /// Its figures in the comparison that it is from, and the service that they are about.
    pub figures: Option<(&'a DesignFigures, &'a str)>,
    pub cost: Option<Cost>,
}

/// Like [`super::decide`]. `saved` is the earlier decision among exactly these designs, if any.
pub(crate) fn decide_again(
    candidates: &[SavedDesign<'_>],
    outcomes: &[RunOutcome],
    query: &Criteria<'_>,
    saved: Option<&Decision>,
    paired: &Paired<'_>,
) -> Option<Decision> {
    let restored = |(index, outcome): (usize, &RunOutcome)| match saved {
        Some(saved) => with_saved_means(outcome.clone(), saved, index),
        None => outcome.clone(),
    };
    let outcomes = Vec::from_iter(outcomes.iter().enumerate().map(restored));
    let descriptions = Vec::from_iter(candidates.iter().map(|candidate| candidate.description));
    let complete = |index: usize, figures: &mut DesignFigures| {
        if let Some(cost) = &candidates[index].cost {
            figures.set_cost(cost);
        }
        if let Some((earlier, _)) = candidates[index].figures {
            figures.utilisation = earlier.utilisation;
            figures
                .busiest_resource
                .clone_from(&earlier.busiest_resource);
            figures.busiest_tier.clone_from(&earlier.busiest_tier);
            figures.utilisation_one_lost = earlier.utilisation_one_lost;
            figures.utilisation_in_planning_year = earlier.utilisation_in_planning_year;
            figures.load_factor_one_lost = earlier.load_factor_one_lost;
            figures.targets = figures.targets.max(earlier.targets);
            (figures.peak_after_loss, figures.goals) = (earlier.peak_after_loss, earlier.goals);
            figures.is_default = earlier.is_default;
            figures.overridden.clone_from(&earlier.overridden);
            figures.needed_change.clone_from(&earlier.needed_change);
        }
    };
    let tolerated = |index: usize, service: &str| {
        let (earlier, _) = candidates[index].figures.filter(|(_, of)| *of == service)?;
        earlier.failures_tolerated
    };
    let standings = Standings::new(&descriptions, &outcomes, query, paired, &complete)?;
    let mut decision = standings.choose(&tolerated);
    for ((figures, candidate), outcome) in
        decision.designs.iter_mut().zip(candidates).zip(&outcomes)
    {
        let result = outcome.service(&decision.service);
        figures.failover_tier = result.and_then(|result| result.crashes.as_ref()?.tier.clone());
        figures.failover_s = result
            .and_then(|service| service.failover_time())
            .unwrap_or_default();
        if figures.is_ranked {
            figures.add_listed(outcome, &decision.service, Findings::default());
        }
        if let Some((earlier, _)) = saved.and(candidate.figures) {
            figures.size = earlier.size;
            figures.has_witness = earlier.has_witness;
            figures.group_size.clone_from(&earlier.group_size);
        }
        if let Some((earlier, _)) = candidate.figures.filter(|(_, of)| *of == decision.service) {
            figures.failures_tolerated = earlier.failures_tolerated;
            figures.failures_tolerated_in_sequence = earlier.failures_tolerated_in_sequence;
            figures.weakest_tier.clone_from(&earlier.weakest_tier);
            figures.may_tolerate_more = earlier.may_tolerate_more;
            figures.survives_site_loss = earlier.survives_site_loss;
            (figures.others_stopped_by_site_loss).clone_from(&earlier.others_stopped_by_site_loss);
            figures.tolerates_only_crashes = earlier.tolerates_only_crashes;
            // A stored record lacks the experiments and samples from which these were read.
            figures.listed.extend(earlier.listed.clone());
        }
    }
    Some(decision)
}

/// What the rule makes of the figures of a `decision` if an hour of downtime has this price. It
/// simulates nothing, so it has no remedy. None for a decision with several cases.
pub fn at_price(
    decision: &Decision,
    descriptions: &[Description],
    outcomes: &[RunOutcome],
    per_hour: f64,
) -> Option<Decision> {
    let prices = decision.prices.filter(|_| decision.cases.is_empty())?;
    let designs = decision.designs.iter().zip(descriptions);
    let candidates = Vec::from_iter(designs.map(|(figures, description)| SavedDesign {
        description: Some(description),
        figures: Some((figures, decision.service.as_str())),
        cost: figures.cost(),
    }));
    let query = Criteria {
        services: &[],
        deciding: None,
        downtime_cost_per_hour: Some(per_hour),
        listed_prices: prices.listed,
        currency: &decision.currency,
        has_example_prices: decision.has_example_prices,
    };
    decide_again(
        &candidates,
        outcomes,
        &query,
        Some(decision),
        &paired_runs(outcomes),
    )
}

/// The record of the design with this `index`, with the means by which the `saved` decision was made.
fn with_saved_means(outcome: RunOutcome, saved: &Decision, index: usize) -> RunOutcome {
    let Some(figures) = saved.designs.get(index) else {
        return outcome;
    };
    let share = |yearly: Option<Estimate>| Some(yearly?.estimate / Nanos::SECONDS_PER_YEAR);
    let others = saved.other_services.iter().map(|other| {
        let mean = share(other.downtime_s_per_year.get(index).copied().flatten());
        (&other.service, other.is_by_requests, mean)
    });
    let failed = figures.failed_share.map(|failed| failed.estimate);
    let deciding = [
        (&saved.service, false, share(figures.downtime_s_per_year)),
        (&saved.service, true, failed),
    ];
    let all = others.chain(deciding);
    all.fold(
        outcome,
        |outcome, (service, by_requests, mean)| match mean {
            Some(mean) => outcome.with_stored_mean(service, by_requests, mean),
            None => outcome,
        },
    )
}
