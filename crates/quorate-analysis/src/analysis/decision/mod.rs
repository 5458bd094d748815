//! Chooses among compared designs by safety, downtime, targets and cost. It is a pure function of finished
//! figures: the records, and the [`Examination`] of each design. Only the searches for a [`remedy`] and for a
//! [`reversal`], which the caller starts afterwards, simulate anything.
//!
//! 1. The services that count are found, and of those the ones by which designs are judged.
//! 2. Each design that has them gets its figures and its verdict on the targets.
//! 3. The rule chooses the lowest total cost among those that are safe and meet the goals. Tolerated failures break its ties, so they are needed only for the
//!    [`deciding_service`], which is known after step 2.
//!
//! See docs/explanation/methods.md#choosing-a-design.

mod break_even;
#[cfg(feature = "studies")]
pub mod candidate;
mod cases;
mod choice;
mod downtime;
mod prices;
pub mod remedy;
mod result;
pub mod reversal;
pub(crate) mod rule;
mod saved;
pub mod screening;
mod standings;
#[cfg(feature = "studies")]
pub mod survey;
mod targets;

use super::examination::Examination;
pub use cases::by_case;
use downtime::Paired;
pub(crate) use prices::downtime_cost;
pub use prices::{DataLoss, Prices, loses_clearly_more};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::distinct;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::OutagePrices;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;
use quorate_runner::design::inventory::{Cost, Inventory};
use quorate_runner::experiments::load::state::exceeds;
use quorate_runner::record::node_losses::{Examined, Tolerance};
pub use quorate_runner::record::target::TargetStatus;
use quorate_runner::record::{RunOutcome, paired};
pub use result::{Conditions, DecisionCase, PriceBand, PriceBoundary, Remedy, ServersNeeded};
pub use result::{Decision, DecisionRule, DesignFigures, FailoverTime, OtherService, Step};
pub use saved::at_price;
pub(crate) use saved::{SavedDesign, decide_again};
use standings::Standings;
pub use targets::{availability_status, limits_status};

/// A design as it was read.
pub struct ComparedDesign<'a> {
    pub scenario: &'a Scenario,
    pub description: &'a Description,
    /// Its number of nodes, if nothing else sets it apart.
    pub size: Option<u64>,
    /// A group and its number of nodes, if nothing else sets the design apart.
    pub group_size: Option<(String, u64)>,
    pub has_witness: bool,
    pub cost: Cost,
    /// See the fields of these names in [`DesignFigures`].
    pub is_default: bool,
    pub overridden: Option<String>,
    pub needed_change: Option<Remedy>,
    /// The systems that no service which counts depends on. Their settings do not matter.
    pub unused_systems: Vec<String>,
}

/// The user's criteria for the choice.
pub struct Criteria<'a> {
    /// The services that count. Empty for all.
    pub services: &'a [String],
    /// The service by which all designs are judged.
    pub deciding: Option<&'a str>,
    pub downtime_cost_per_hour: Option<f64>,
    pub listed_prices: OutagePrices,
    pub currency: &'a str,
    pub has_example_prices: bool,
}

/// The finished figures of the designs, each list in their order.
#[derive(Clone, Copy)]
pub struct Contenders<'a> {
    pub designs: &'a [ComparedDesign<'a>],
    pub outcomes: &'a [RunOutcome],
    pub examinations: &'a [Examination],
}

impl<'a> Contenders<'a> {
    fn standings(self, query: &Criteria<'a>, paired: &'a Paired<'a>) -> Option<Standings<'a>> {
        let descriptions = Vec::from_iter(self.designs.iter().map(|each| Some(each.description)));
        let complete = |index: usize, figures: &mut DesignFigures| {
            let (design, examination) = (&self.designs[index], &self.examinations[index]);
            figures.set_cost(&design.cost);
            figures.add_settings(design, query.services);
            figures.add_load(design, &self.outcomes[index], examination);
            let year = examination.planning_year.as_ref();
            figures.targets = targets::in_planning_year(figures.targets, design.scenario, year)
                .max(examination.goals.worst());
            figures.goals = examination.goals;
        };
        Standings::new(&descriptions, self.outcomes, query, paired, &complete)
    }
}

/// The service whose tolerated failures [`decide`] reads to break ties. None if the designs have no service.
pub fn deciding_service(contenders: Contenders<'_>, query: &Criteria<'_>) -> Option<String> {
    let paired = paired_runs(contenders.outcomes);
    let standings = contenders.standings(query, &paired)?;
    Some(standings.deciding_service().to_owned())
}

/// Compares the results of these designs. None if they have no service.
pub fn decide(contenders: Contenders<'_>, query: &Criteria<'_>) -> Option<Decision> {
    let Contenders {
        designs: candidates,
        outcomes,
        examinations,
    } = contenders;
    let paired = paired_runs(outcomes);
    let tolerated =
        |index: usize, service: &str| examinations[index].findings(service).failures_tolerated();
    let mut decision = contenders.standings(query, &paired)?.choose(&tolerated);
    for (index, figures) in decision.designs.iter_mut().enumerate() {
        let candidate = &candidates[index];
        figures.set_size(candidate);
        let groups = candidate.description.nodes.iter();
        let witness = groups.clone().find(|group| group.witness);
        figures.witness_site = witness.and_then(|group| group.site.clone());
        figures.systems = distinct(groups.flat_map(|group| group.systems.clone()));
        if figures.is_ranked {
            let service = &decision.service;
            let targets = &candidate.scenario.targets;
            figures.availability_target = targets.get(outcomes[index].own_name(service)).copied();
            figures.add_failover(candidate, &outcomes[index], service);
            figures.add_tolerance(examinations[index].tolerance(service));
            if figures.survives_site_loss == Some(true) {
                figures.others_stopped_by_site_loss = examinations[index].stopped_by_site_loss();
            }
            let findings = examinations[index].findings(service);
            figures.failures_tolerated = findings.failures_tolerated();
            figures.failures_tolerated_in_sequence = findings.failures_tolerated_in_sequence();
            figures.add_listed(&outcomes[index], service, findings);
        }
    }
    // Programs read this key beside a recommendation, even if no search fills it.
    decision.reversals = decision.recommended.is_some().then(Vec::new);
    Some(decision)
}

fn paired_runs(outcomes: &[RunOutcome]) -> impl Fn(usize, usize, &str, bool) -> Option<Estimate> {
    |a: usize, b: usize, service: &str, by_requests: bool| {
        if by_requests {
            paired::failed_share(&outcomes[a], &outcomes[b], service)
        } else {
            paired::unavailability(&outcomes[a], &outcomes[b], service)
        }
    }
}

impl DesignFigures {
    /// Whether it is one size of a design, or of a group of its nodes.
    pub(crate) fn is_size(&self) -> bool {
        self.size.is_some() || self.group_size.is_some()
    }

    /// What its name is made of.
    pub(crate) fn set_size(&mut self, candidate: &ComparedDesign<'_>) {
        self.size = candidate.size;
        self.has_witness = candidate.has_witness;
        self.group_size.clone_from(&candidate.group_size);
    }

    /// What speaks for or against its settings, and only the data of the `services` that count.
    fn add_settings(&mut self, candidate: &ComparedDesign<'_>, services: &[String]) {
        self.is_default = candidate.is_default;
        self.overridden.clone_from(&candidate.overridden);
        self.needed_change.clone_from(&candidate.needed_change);
        self.data_risks
            .retain(|risk| !candidate.unused_systems.contains(&risk.system));
        let is_unused = |name: &str| {
            let mut sets = candidate.scenario.data_sets.iter();
            !services.is_empty()
                && sets.any(|data| {
                    data.name == name && !data.services.iter().any(|one| services.contains(one))
                })
        };
        self.count_data_sets(|name| !is_unused(name));
    }

    /// Sets the share that is destroyed, from the data sets whose names pass the test.
    fn count_data_sets(&mut self, counts: impl Fn(&str) -> bool) {
        let counted = self
            .disaster_recovery
            .iter()
            .filter(|data| counts(&data.data));
        let shares = counted.filter_map(|data| data.share_destroyed());
        self.share_destroyed = DataLoss::new(None, shares).destroyed;
    }

    fn add_failover(
        &mut self,
        candidate: &ComparedDesign<'_>,
        outcome: &RunOutcome,
        service: &str,
    ) {
        let crashes = outcome
            .service(service)
            .and_then(|result| result.crashes.as_ref());
        if let Some(crashes) = crashes.filter(|_| candidate.scenario.has_nodes) {
            (self.failover_s, self.failover_tier) = (crashes.failover, crashes.tier.clone());
        }
    }

    /// What qualifies the numbers of tolerated failures.
    fn add_tolerance(&mut self, examined: Option<&Examined<Tolerance>>) {
        let tolerance = match examined.cloned() {
            Some(Ok(Some(tolerance))) => tolerance,
            Some(Err(warnings)) => return self.diagnostics.extend(warnings),
            Some(Ok(None)) | None => return,
        };
        self.may_tolerate_more = tolerance.may_tolerate_more;
        self.tolerates_only_crashes = tolerance.tolerates_only_crashes;
        self.weakest_tier = tolerance.tier;
        self.survives_site_loss = tolerance.survives_site_loss;
        self.diagnostics.extend(tolerance.warning);
    }

    /// The busiest node at the peak, as `load` finds it; without a demand, the growth of its load.
    fn add_load(
        &mut self,
        candidate: &ComparedDesign<'_>,
        record: &RunOutcome,
        examination: &Examination,
    ) {
        let findings = examination.load_findings();
        self.peak_after_loss = examination.peak_after_loss;
        self.utilisation = findings.utilisation();
        self.utilisation_one_lost = findings.utilisation_one_lost();
        self.utilisation_in_planning_year = findings.utilisation_in_planning_year;
        match examination.peak.clone() {
            Ok(Some(load)) => {
                self.busiest_tier = load.tier;
                self.busiest_resource = load.resource;
                let one_lost = load.one_lost.unwrap_or_default();
                if exceeds(one_lost, 1.0) && candidate.scenario.follows_queues() {
                    self.diagnostics
                        .push(Diagnostic::warning("decision-tolerance-ignores-load"));
                }
                // The record has these only if an overload was sampled.
                let assumptions = candidate.scenario.overload_warnings(one_lost).into_iter();
                self.diagnostics
                    .extend(assumptions.filter(|warning| !record.diagnostics.contains(warning)));
            }
            Ok(None) => {
                // Containers on one host are lost together.
                let has_survivor = Inventory::from(candidate.description).servers() > 1;
                self.load_factor_one_lost =
                    examination.load_factor_one_lost.filter(|_| has_survivor);
            }
            Err(warnings) => self.diagnostics.extend(warnings),
        }
    }
}
