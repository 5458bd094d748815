//! Chooses among compared designs by downtime, targets and cost, and gathers the figures on which
//! that choice rests. See docs/explanation/methods.md#choosing-a-design.

mod choice;
mod downtime;
mod result;
mod rule;
mod saved;
mod targets;

use crate::analysis::load::year::YearLoad;
use crate::diagnostic::Diagnostic;
use crate::runner::description::Description;
use crate::runner::inventory::{Cost, Inventory};
use crate::runner::main_service::{MAIN, least_available};
pub use crate::runner::target::TargetStatus;
use crate::runner::{RunOutcome, paired};
use crate::scenario::advice::Costs;
use crate::scenario::{Files, Scenario};
pub(crate) use choice::downtime_cost;
use downtime::{Downtimes, Paired};
pub use result::{Decision, DecisionRule, DesignFigures, FailoverTime, OtherService, Step};
pub(crate) use rule::{MATERIAL_S, MATERIAL_SHARE};
pub(crate) use saved::{SavedEntrant, decide_again};
use std::sync::atomic::AtomicBool;
use targets::Required;
pub use targets::availability_status;

/// A design as it was read.
pub struct Entrant<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a dyn Files,
    pub description: &'a Description,
    /// Its number of nodes, if nothing else sets it apart.
    pub size: Option<u64>,
    /// The same for the nodes of one named group.
    pub group_size: Option<(String, u64)>,
    pub cost: Cost,
}

/// What the user wants the choice to follow.
pub struct Question<'a> {
    /// The services that count, the deciding one first. Empty for all.
    pub services: &'a [String],
    pub downtime_cost_per_hour: Option<f64>,
    pub costs: &'a Costs,
    pub has_example_prices: bool,
}

/// Compares the results of these entrants. None if they have no service.
pub fn decide(
    entrants: &[Entrant<'_>],
    outcomes: &[RunOutcome],
    question: &Question<'_>,
    stop: &AtomicBool,
) -> Option<Decision> {
    let descriptions = Vec::from_iter(entrants.iter().map(|one| Some(one.description)));
    let paired = |a: usize, b: usize, service: &str, by_requests: bool| match by_requests {
        true => paired::failed_share(&outcomes[a], &outcomes[b], service),
        false => paired::unavailability(&outcomes[a], &outcomes[b], service),
    };
    let complete = |index: usize, figures: &mut DesignFigures| {
        let (entrant, seed) = (&entrants[index], outcomes[index].seed);
        figures.set_cost(&entrant.cost);
        figures.add_load(entrant, &outcomes[index], stop);
        let year = YearLoad::of((entrant.scenario, entrant.files), seed, stop);
        figures.utilisation_in_planning_year = year.as_ref().and_then(|year| year.utilisation);
        figures.targets =
            targets::in_planning_year(figures.targets, entrant.scenario, year.as_ref());
    };
    let mut decision = among((&descriptions, outcomes), question, &paired, &complete)?;
    for ((figures, entrant), outcome) in decision.designs.iter_mut().zip(entrants).zip(outcomes) {
        figures.size = entrant.size;
        figures.group_size.clone_from(&entrant.group_size);
        if figures.is_ranked {
            figures.add_node_loss(entrant, (outcome, &decision.service), stop);
        }
    }
    Some(decision)
}

/// The decision from what the results say. `complete` adds the other figures of each ranked design.
fn among(
    (descriptions, outcomes): (&[Option<&Description>], &[RunOutcome]),
    question: &Question<'_>,
    paired: &Paired<'_>,
    complete: &dyn Fn(usize, &mut DesignFigures),
) -> Option<Decision> {
    let (services, is_named) = services(descriptions, outcomes, question.services);
    let mut all = Vec::from_iter(
        services
            .iter()
            .map(|name| Downtimes::of(outcomes, name, paired)),
    );
    if !is_named && let Some(worst) = least_available(all.iter().map(Downtimes::least)) {
        all[..=worst].rotate_right(1);
    }
    let first = all.first()?;
    let required = Vec::from_iter(
        services
            .iter()
            .map(|name| Required::of(name, descriptions, outcomes)),
    );
    let rule = match question.downtime_cost_per_hour {
        Some(_) => DecisionRule::TotalCost,
        None if required.iter().any(Required::limits_downtime) => DecisionRule::Targets,
        None => DecisionRule::Value,
    };
    let figures = |(index, outcome): (usize, &RunOutcome)| {
        let mut figures = DesignFigures {
            name: outcome.scenario.clone(),
            is_ranked: first.is_ranked(index),
            ..DesignFigures::default()
        };
        if figures.is_ranked {
            figures.add_lost_writes(outcome, &services);
            figures.disaster_recovery = outcome.disaster_recovery.clone();
            figures.targets = targets::of_services(&required, descriptions[index], outcome)
                .max(targets::of_data_sets(outcome, outcomes));
            complete(index, &mut figures);
        }
        figures
    };
    let mut decision = Decision {
        recommended: None,
        best_for_service: None,
        needs_price: None,
        rule,
        close_rival: None,
        service: String::new(),
        label: None,
        is_by_requests: false,
        interrupted: outcomes.iter().any(|one| one.interrupted),
        currency: question.costs.currency.clone(),
        has_example_prices: question.has_example_prices,
        downtime_cost_per_hour: question.downtime_cost_per_hour,
        designs: outcomes.iter().enumerate().map(figures).collect(),
        other_services: Vec::new(),
    };
    decision.mark_unknown_costs();
    // A price is that of one service, so it must not move to another.
    decision.choose(all, is_named || rule == DecisionRule::TotalCost);
    Some(decision)
}

/// The services that count, and whether the user has named the first as the one that decides.
fn services<'a>(
    designs: &[Option<&Description>],
    outcomes: &'a [RunOutcome],
    asked: &'a [String],
) -> (Vec<&'a str>, bool) {
    if !asked.is_empty() {
        return (asked.iter().map(String::as_str).collect(), true);
    }
    if outcomes.iter().any(|one| one.repeated_service().is_some()) {
        return (vec![MAIN], true);
    }
    let names = outcomes.iter().take(1).flat_map(|one| &one.services);
    let mut shared = Vec::from_iter(names.map(|(name, _)| &**name));
    shared.retain(|name| outcomes.iter().all(|one| one.service(name).is_some()));
    let mut mains = designs
        .iter()
        .flatten()
        .filter_map(|one| one.main_service.as_ref());
    let main = mains.find_map(|main| shared.iter().position(|name| name == main));
    if let Some(main) = main {
        shared[..=main].rotate_right(1);
    }
    (shared, main.is_some())
}

impl DesignFigures {
    fn add_node_loss(
        &mut self,
        entrant: &Entrant<'_>,
        (outcome, service): (&RunOutcome, &str),
        stop: &AtomicBool,
    ) {
        let scenario = entrant.scenario;
        let crashes = outcome
            .service(service)
            .and_then(|found| found.crashes.as_ref());
        if let Some(crashes) = crashes.filter(|_| scenario.has_nodes) {
            (self.failover_s, self.failover_tier) = (crashes.failover, crashes.tier.clone());
        }
        let found = match outcome.tolerance(service, (scenario, entrant.files), stop) {
            Ok(Some(found)) => found,
            Ok(None) => return,
            Err(warnings) => return self.diagnostics.extend(warnings),
        };
        self.failures_tolerated = Some(found.at_once);
        self.failures_tolerated_in_sequence = Some(found.in_sequence);
        self.may_tolerate_more = found.may_tolerate_more;
        self.tolerates_only_crashes = found.tolerates_only_crashes;
        self.weakest_tier = found.tier;
        self.diagnostics.extend(found.warning);
    }

    /// The busiest node at the peak, as `load` finds it; without a demand, the growth of its share.
    fn add_load(&mut self, entrant: &Entrant<'_>, record: &RunOutcome, stop: &AtomicBool) {
        match record.utilisation((entrant.scenario, entrant.files), stop) {
            Ok(Some(found)) => {
                (self.utilisation, self.utilisation_one_lost) = (found.intact, found.one_lost);
                self.busiest_tier = found.tier;
                if found.one_lost > Some(1.0) && entrant.scenario.follows_queues() {
                    self.diagnostics
                        .push(Diagnostic::warning("decision-tolerance-ignores-load"));
                }
            }
            Ok(None) => {
                let servers = Inventory::from(entrant.description).servers() as f64;
                self.load_factor_one_lost = (servers > 1.0).then(|| servers / (servers - 1.0));
            }
            Err(warnings) => self.diagnostics.extend(warnings),
        }
    }

    /// Services share replicated systems, so their losses do not add up.
    fn add_lost_writes(&mut self, outcome: &RunOutcome, services: &[&str]) {
        let lost = |name: &&str| {
            Some(
                outcome
                    .service(name)?
                    .expected_lost_writes()?
                    .data_loss_events,
            )
        };
        let all = services.iter().filter_map(lost);
        self.lost_writes_per_year = (all.filter(|one| one.high.is_finite()))
            .max_by(|a, b| a.estimate.total_cmp(&b.estimate));
    }
}
