//! Gathers the figures that the rule of `compare` needs, and applies it. The rule chooses the lowest total cost
//! among the designs that are safe and meet the goals; tolerated failures break its ties.
//!
//! 1. Experiments find the load of each design, and the failures that the *deciding service* tolerates. That is the
//!    service whose figures explain the choice: the main one, or else the least available in the leading design.
//! 2. The rule decides.
//! 3. Designs whose sampling error could change that decision get sharper forecasts (estimates of their downtime
//!    from larger samples), and the rule decides again. Only a first decision can tell which designs are worth that
//!    work.
//! 4. The remedies are sought: changes that would improve the chosen design.

use super::CompareOptions;
use super::candidates::{self, Entrant};
use crate::api::Error;
use quorate_analysis::analysis::decision::remedy::RemedySearch;
use quorate_analysis::analysis::decision::{
    self, ComparedDesign, Contenders, Criteria, Decision, TargetStatus,
};
use quorate_analysis::analysis::examination::Examination;
use quorate_core::scenario::advice::Costs;
use quorate_runner::design::Design;
use quorate_runner::design::description::Description;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunError, SplitProgress};
use quorate_runner::experiments::after_losses;
use quorate_runner::record::RunOutcome;
use std::collections::BTreeMap;

/// A comparison of more designs than this leaves its close calls as they are; undecided targets are always simulated
/// further. Designs are usually one cluster at growing sizes, so a longer list has larger ones. These are often in the
/// close call, and a sharper forecast of them would take longer than all the rest. The limit is a heuristic.
const MAX_DESIGNS_WITH_REFINED_CLOSE_CALLS: usize = 4;

/// Decides among designs that have the same conditions and goals.
pub(super) struct Judge<'a> {
    pub entrants: Vec<&'a Entrant>,
    pub descriptions: Vec<&'a Description>,
    pub costs: Costs,
    pub options: &'a CompareOptions,
    pub evaluator: &'a Evaluator,
    pub progress: &'a SplitProgress<'a>,
}

/// A decision with the records that it rests on.
pub(super) struct Judged {
    pub outcomes: Vec<RunOutcome>,
    /// None if the designs have no service.
    pub decision: Option<Decision>,
}

impl Judge<'_> {
    /// Takes the four steps. `outcomes` are the simulated records of the entrants, in their order.
    pub fn decide(&self, outcomes: Vec<RunOutcome>) -> Result<Judged, Error> {
        let services = &self.options.service;
        let candidates = candidates::of(&self.entrants, &self.descriptions, services, &self.costs)?;
        let progress = self.progress.aside("decision");
        progress.about("node losses and load");
        let records = self.entrants.iter().zip(&outcomes);
        let mut examinations = Vec::from_iter(records.map(|(entrant, record)| {
            Examination::new(entrant.for_runner(), record, services, progress.stop())
        }));
        let mut decision = self.examine_and_decide(&candidates, &outcomes, &mut examinations);

        let mut sharper = BTreeMap::new();
        let in_doubt = decision
            .iter()
            .flat_map(|first| to_refine(first, self.entrants.len()));
        for index in in_doubt {
            let (design, share) = (
                self.entrants[index].for_runner(),
                self.progress.aside("close call"),
            );
            let forecasts = self
                .evaluator
                .sharper_forecast(&outcomes[index], design, &share)?;
            sharper.extend(forecasts.map(|forecasts| (index, forecasts)));
        }
        let is_sharper = !sharper.is_empty();
        let sharpened = |(index, record): (usize, RunOutcome)| match sharper.remove(&index) {
            Some(forecasts) => record.with_forecasts(forecasts),
            None => record,
        };
        let outcomes = Vec::from_iter(outcomes.into_iter().enumerate().map(sharpened));
        if is_sharper {
            decision = self.examine_and_decide(&candidates, &outcomes, &mut examinations);
        }
        if let Some(decision) = &mut decision {
            self.add_remedies(decision, &outcomes)?;
        }
        Ok(Judged { outcomes, decision })
    }

    /// Runs the experiments for the deciding service, and applies the rule. They are slow, so that service is first
    /// found from a provisional choice without them. None if the designs have no service.
    fn examine_and_decide(
        &self,
        designs: &[ComparedDesign<'_>],
        outcomes: &[RunOutcome],
        examinations: &mut [Examination],
    ) -> Option<Decision> {
        let criteria = criteria(&self.entrants, self.options, &self.costs);
        let contenders = Contenders {
            designs,
            outcomes,
            examinations,
        };
        let service = decision::deciding_service(contenders, &criteria)?;
        let mut decide_for = |service: &str| {
            self.examine(service, outcomes, examinations);
            decision::decide(
                Contenders {
                    designs,
                    outcomes,
                    examinations,
                },
                &criteria,
            )
        };
        let decision = decide_for(&service)?;
        if decision.service == service {
            return Some(decision);
        }
        // The tolerated failures broke a tie in favour of another design than the provisional one, and its least
        // available service is another. The result needs the experiments for that service too. This is repeated
        // only once, which bounds the work; the choice is valid either way, as only exact ties are at stake.
        decide_for(&decision.service)
    }

    /// Finds how many node failures `service` tolerates in each design, and how much a failure raises the load.
    fn examine(&self, service: &str, outcomes: &[RunOutcome], examinations: &mut [Examination]) {
        let progress = self.progress.aside("decision");
        let stop = progress.stop();
        for ((examination, record), entrant) in
            examinations.iter_mut().zip(outcomes).zip(&self.entrants)
        {
            examination.add_tolerance(entrant.for_runner(), record, service, stop);
            // The loss of a site can take the quorum of one service and leave another running, so all that count
            // are tried.
            if entrant.scenario.sites().len() > 1 {
                let counted = &self.options.service;
                let names = entrant.scenario.services.iter().map(|spec| &spec.name);
                for other in names.filter(|name| counted.is_empty() || counted.contains(name)) {
                    examination.add_tolerance(entrant.for_runner(), record, other, stop);
                }
            }
            // A design without a demand has no utilisation. A copy with a nominal (implied) demand still shows by
            // what factor the loss of a node raises the load of the others. The closure gives None for a design
            // with its own demand.
            examination.add_load_factor(service, || {
                // The comparison may know the service by the alias `main`, which the scenario lacks.
                let name_in_scenario = record.own_name(service);
                let loaded = entrant.design.with_implied_demand(name_in_scenario)?;
                let loaded = Design::new(loaded.scenario(), loaded.files());
                Some(after_losses::utilisation(loaded, record.seed, stop))
            });
        }
    }

    /// Step 4. An interruption leaves the decision without remedies.
    fn add_remedies(
        &self,
        decision: &mut Decision,
        outcomes: &[RunOutcome],
    ) -> Result<(), RunError> {
        let search = RemedySearch {
            variants: &Vec::from_iter(self.entrants.iter().map(|entrant| entrant.design.variant())),
            designs: &Vec::from_iter(self.entrants.iter().map(|entrant| entrant.for_runner())),
            outcomes,
            costs: &self.costs,
            evaluator: self.evaluator,
        };
        match search.complete(decision, &self.progress.aside("remedy")) {
            // The comparison itself is complete.
            Err(RunError::Interrupted) => Ok(()),
            other => other,
        }
    }
}

/// The services and prices by which these designs are judged.
pub(super) fn criteria<'a>(
    entrants: &[&Entrant],
    options: &'a CompareOptions,
    costs: &'a Costs,
) -> Criteria<'a> {
    let scenarios = || entrants.iter().map(|entrant| &entrant.scenario);
    let stated = scenarios().filter_map(|scenario| scenario.downtime_cost_per_hour);
    Criteria {
        services: &options.service,
        // No service is forced to decide.
        deciding: None,
        // All designs need one price. Different scenario files may state different ones; as with targets, the
        // strictest applies to all.
        downtime_cost_per_hour: options.downtime_cost.or(stated.reduce(f64::max)),
        // The price list has prices of lost data, and an example price of downtime for a user who states none.
        listed_prices: costs.outage_prices(),
        currency: &costs.currency,
        // The prices of machines are built-in examples, unless the user gives a price list (`cost`) or the price of a
        // server.
        has_example_prices: options.cost.is_none()
            && scenarios().all(|scenario| scenario.criteria.server_cost_per_year.is_none()),
    }
}

/// The indices of the designs that get more simulation, because it could change the decision.
fn to_refine(decision: &Decision, design_count: usize) -> Vec<usize> {
    let mut indices = decision.in_doubt();
    if design_count > MAX_DESIGNS_WITH_REFINED_CLOSE_CALLS {
        indices.retain(|&index| decision.designs[index].targets == Some(TargetStatus::Undecided));
    }
    indices
}
