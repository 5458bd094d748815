//! Decides among saved results: for other prices, for another service, or among the results of several commands.
//!
//! Nothing is simulated. A saved record lacks the experiments on load and on losing nodes, so their figures are
//! copied from the comparison that the design is from, as far as they still apply.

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

/// Like [`super::decide`]. `candidates` and `outcomes` have an entry for each design, and `saved` is the earlier
/// decision among exactly these designs, if any. None if they have no service.
pub(crate) fn decide_again(
    candidates: &[SavedDesign<'_>],
    outcomes: &[RunOutcome],
    criteria: &Criteria<'_>,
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
            figures.copy_load_and_settings(earlier);
        }
    };
    let tolerated =
        |index: usize, service: &str| candidates[index].figures_about(service)?.failures_tolerated;
    let standings = Standings::new(&descriptions, &outcomes, criteria, paired, &complete)?;
    let mut decision = standings.choose(&tolerated);

    // The remaining figures only describe the designs, and most need the service that has decided.
    for ((figures, candidate), outcome) in
        decision.designs.iter_mut().zip(candidates).zip(&outcomes)
    {
        let result = outcome.service(&decision.service);
        figures.failover_tier = result.and_then(|result| result.crashes.as_ref()?.tier.clone());
        figures.failover_s = result
            .and_then(|service| service.failover_time())
            .unwrap_or_default();
        if figures.is_ranked {
            // A design is ranked if it competes, which needs a result for the deciding service. As in a new decision,
            // only those get the further columns of reports. These are read from the record alone, as there are no
            // experiments.
            figures.add_catalogue_figures(outcome, &decision.service, Findings::default());
        }
        // Reports call a design by its size, such as "3 nodes", if these fields are set. That is unique only among
        // the designs of its own comparison.
        if saved.is_some()
            && let Some((earlier, _)) = candidate.figures
        {
            figures.size = earlier.size;
            figures.has_witness = earlier.has_witness;
            figures.group_size.clone_from(&earlier.group_size);
        }
        if let Some(earlier) = candidate.figures_about(&decision.service) {
            figures.copy_service_experiments(earlier);
        }
    }
    Some(decision)
}

impl SavedDesign<'_> {
    /// Its earlier figures, if they are about this service.
    fn figures_about(&self, service: &str) -> Option<&DesignFigures> {
        let (figures, about) = self.figures?;
        (about == service).then_some(figures)
    }
}

impl DesignFigures {
    /// Copies the earlier figures that hold whichever service decides.
    fn copy_load_and_settings(&mut self, earlier: &DesignFigures) {
        self.utilisation = earlier.utilisation;
        self.busiest_resource.clone_from(&earlier.busiest_resource);
        self.busiest_tier.clone_from(&earlier.busiest_tier);
        self.utilisation_one_lost = earlier.utilisation_one_lost;
        self.utilisation_in_planning_year = earlier.utilisation_in_planning_year;
        self.load_factor_one_lost = earlier.load_factor_one_lost;
        // The status of the targets is ordered met, undecided, missed. The new one covers only what the record
        // shows, and the earlier one also the experiments, so the worse of the two holds.
        self.targets = self.targets.max(earlier.targets);
        (self.peak_after_loss, self.goals) = (earlier.peak_after_loss, earlier.goals);
        self.is_default = earlier.is_default;
        self.overridden.clone_from(&earlier.overridden);
        self.needed_change.clone_from(&earlier.needed_change);
    }

    /// Copies the earlier figures that hold only for the service on which the experiments were made.
    fn copy_service_experiments(&mut self, earlier: &DesignFigures) {
        self.failures_tolerated = earlier.failures_tolerated;
        self.failures_tolerated_in_sequence = earlier.failures_tolerated_in_sequence;
        self.weakest_tier.clone_from(&earlier.weakest_tier);
        self.may_tolerate_more = earlier.may_tolerate_more;
        self.survives_site_loss = earlier.survives_site_loss;
        (self.others_stopped_by_site_loss).clone_from(&earlier.others_stopped_by_site_loss);
        self.tolerates_only_crashes = earlier.tolerates_only_crashes;
        // The earlier values of the further columns rest on experiments and samples that the record lacks, so they
        // replace those just read from it.
        self.listed.extend(earlier.listed.clone());
    }
}

/// Decides again among the designs of a `decision` if an hour of downtime has this price. The result suggests no
/// changes to the winner, since those take a simulation.
///
/// None if the decision has no prices, or has several *cases*: separate decisions for different conditions, such as
/// failure rates, whose designs must not compete with each other.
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
    // No service is named, so all count, and the one that decides is found anew. The earlier decision does not
    // record whether its user had named any.
    let criteria = Criteria {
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
        &criteria,
        Some(decision),
        &paired_runs(outcomes),
    )
}

/// The record of the design with this `index`, with the mean unavailabilities by which the `saved` decision was made.
///
/// Earlier releases decided by paired means, which differ slightly from those in the records, and which only the
/// decision has stored. Restoring them keeps an old result's figures and choice as they were.
fn with_saved_means(outcome: RunOutcome, saved: &Decision, index: usize) -> RunOutcome {
    /// The stored unavailability of a service, as a share of its requests or of the time.
    struct SavedMean<'a> {
        service: &'a str,
        by_requests: bool,
        mean: Option<f64>,
    }

    let Some(figures) = saved.designs.get(index) else {
        return outcome;
    };
    let share_of_year =
        |seconds: Option<Estimate>| Some(seconds?.estimate / Nanos::SECONDS_PER_YEAR);
    let of_others = saved.other_services.iter().map(|other| SavedMean {
        service: &other.service,
        by_requests: other.is_by_requests,
        mean: share_of_year(other.downtime_s_per_year.get(index).copied().flatten()),
    });
    let of_deciding = [
        SavedMean {
            service: &saved.service,
            by_requests: false,
            mean: share_of_year(figures.downtime_s_per_year),
        },
        SavedMean {
            service: &saved.service,
            by_requests: true,
            mean: figures.failed_share.map(|failed| failed.estimate),
        },
    ];
    of_others
        .chain(of_deciding)
        .fold(outcome, |outcome, stored| match stored.mean {
            Some(mean) => outcome.with_stored_mean(stored.service, stored.by_requests, mean),
            None => outcome,
        })
}
