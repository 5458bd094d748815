//! Chooses among compared designs by safety, downtime, targets and cost. It is a pure function of finished figures:
//! the record of each design's simulation, and its [`Examination`], which has the results of experiments on its
//! load and on losing nodes. Only the searches for a [`remedy`] and for a [`reversal`], which the caller starts
//! afterwards, simulate anything.
//!
//! 1. The services that count are found: those that the user names, or else all. Designs are judged by the main one
//!    among them, or else by their least available one.
//! 2. Each design that has those services is *ranked*. It gets its figures and the status of its targets.
//! 3. The rule chooses the lowest total cost among the designs that are safe and meet the goals. The number of
//!    tolerated failures breaks ties. It is slow to find, so it is needed only for the [`deciding_service`], which
//!    is known after step 2.
//!
//! See docs/contributing/algorithms.md#choosing-a-design.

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

/// What is known of a design without simulating it.
pub struct ComparedDesign<'a> {
    pub scenario: &'a Scenario,
    pub description: &'a Description,
    /// Its number of nodes, if nothing else sets it apart.
    pub size: Option<u64>,
    /// A group and its number of nodes, if nothing else sets the design apart.
    pub group_size: Option<(String, u64)>,
    pub has_witness: bool,
    pub cost: Cost,
    /// Whether the compared settings have the values that the scenario has without them. Such a design wins a tie.
    pub is_default: bool,
    /// Why the real software would refuse or replace a compared setting. Such a design is not recommended.
    pub overridden: Option<String>,
    /// The change, such as synchronous commits, that the comparison made so that the design meets its RPO.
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
    /// The price of an hour of downtime, if the user states one.
    pub downtime_cost_per_hour: Option<f64>,
    /// The prices of downtime and lost data in the price list.
    pub listed_prices: OutagePrices,
    pub currency: &'a str,
    /// Whether the price list is the built-in one.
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
    /// Steps 1 and 2. None if the designs have no service.
    fn standings(self, criteria: &Criteria<'a>, paired: &'a Paired<'a>) -> Option<Standings<'a>> {
        let descriptions = Vec::from_iter(self.designs.iter().map(|each| Some(each.description)));
        let complete = |index: usize, figures: &mut DesignFigures| {
            let (design, examination) = (&self.designs[index], &self.examinations[index]);
            figures.set_cost(&design.cost);
            figures.add_settings(design, criteria.services);
            figures.add_load(design, &self.outcomes[index], examination);
            // A design has the worst status (the maximum) of its simulated targets, its load over the coming year
            // with growth, and its goals for failover time and lost servers.
            let year = examination.planning_year.as_ref();
            figures.targets = targets::in_planning_year(figures.targets, design.scenario, year)
                .max(examination.goals.worst());
            figures.goals = examination.goals;
        };
        Standings::new(&descriptions, self.outcomes, criteria, paired, &complete)
    }
}

/// The service whose tolerated failures [`decide`] reads to break ties. None if the designs have no service.
pub fn deciding_service(contenders: Contenders<'_>, criteria: &Criteria<'_>) -> Option<String> {
    let paired = paired_runs(contenders.outcomes);
    let standings = contenders.standings(criteria, &paired)?;
    Some(standings.deciding_service().to_owned())
}

/// Compares the results of these designs. None if they have no service.
pub fn decide(contenders: Contenders<'_>, criteria: &Criteria<'_>) -> Option<Decision> {
    let Contenders {
        designs,
        outcomes,
        examinations,
    } = contenders;
    let paired = paired_runs(outcomes);
    let tolerated =
        |index: usize, service: &str| examinations[index].findings(service).failures_tolerated();
    let mut decision = contenders.standings(criteria, &paired)?.choose(&tolerated);
    // The remaining figures only describe the designs, and most need the service that has decided.
    for (index, figures) in decision.designs.iter_mut().enumerate() {
        let design = &designs[index];
        figures.set_size(design);
        let groups = design.description.nodes.iter();
        let witness = groups.clone().find(|group| group.witness);
        figures.witness_site = witness.and_then(|group| group.site.clone());
        figures.systems = distinct(groups.flat_map(|group| group.systems.clone()));
        if figures.is_ranked {
            figures.add_service_figures(
                &decision.service,
                design,
                &outcomes[index],
                &examinations[index],
            );
        }
    }
    // Programs read this key beside a recommendation, even if no search fills it.
    decision.reversals = decision.recommended.is_some().then(Vec::new);
    Some(decision)
}

/// A function that estimates the unavailability of design `a` minus that of design `b` in a service, by failed
/// requests or by time. It pairs their runs, which share random numbers, so that common noise cancels.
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

    /// Copies the numbers of nodes by which reports name the design.
    pub(crate) fn set_size(&mut self, design: &ComparedDesign<'_>) {
        self.size = design.size;
        self.has_witness = design.has_witness;
        self.group_size.clone_from(&design.group_size);
    }

    /// Copies what is known of the design's settings. Risks and data that none of the `services` depends on are
    /// left out, so that they do not sway the choice. An empty list stands for all services.
    fn add_settings(&mut self, design: &ComparedDesign<'_>, services: &[String]) {
        self.is_default = design.is_default;
        self.overridden.clone_from(&design.overridden);
        self.needed_change.clone_from(&design.needed_change);
        self.data_risks
            .retain(|risk| !design.unused_systems.contains(&risk.system));
        let is_unused = |name: &str| {
            let mut sets = design.scenario.data_sets.iter();
            !services.is_empty()
                && sets.any(|data| {
                    data.name == name && !data.services.iter().any(|one| services.contains(one))
                })
        };
        self.set_share_destroyed(|name| !is_unused(name));
    }

    /// Sets the expected fraction of data that is lost for good in a year: the sum over the data sets whose names
    /// pass the test.
    fn set_share_destroyed(&mut self, counts: impl Fn(&str) -> bool) {
        let counted = self
            .disaster_recovery
            .iter()
            .filter(|data| counts(&data.data));
        let shares = counted.filter_map(|data| data.share_destroyed());
        self.share_destroyed = shares.reduce(prices::sum);
    }

    /// Adds the target, the failover time and the tolerated failures of the deciding `service`.
    fn add_service_figures(
        &mut self,
        service: &str,
        design: &ComparedDesign<'_>,
        outcome: &RunOutcome,
        examination: &Examination,
    ) {
        // Designs without a common service are compared under the alias `main`, which scenarios do not know.
        let name_in_scenario = outcome.own_name(service);
        self.availability_target = design.scenario.targets.get(name_in_scenario).copied();
        self.add_failover(design, outcome, service);
        self.add_tolerance(examination.tolerance(service));
        if self.survives_site_loss == Some(true) {
            // That holds for this service only, so the report must name those that stop.
            self.others_stopped_by_site_loss = examination.stopped_by_site_loss();
        }
        let findings = examination.findings(service);
        self.failures_tolerated = findings.failures_tolerated();
        self.failures_tolerated_in_sequence = findings.failures_tolerated_in_sequence();
        // The catalogue of figures declares further columns for reports, which have no field of their own.
        self.add_catalogue_figures(outcome, service, findings);
    }

    /// Copies how long the service is down after the crash of a node, and the tier of that node.
    fn add_failover(&mut self, design: &ComparedDesign<'_>, outcome: &RunOutcome, service: &str) {
        let crashes = outcome
            .service(service)
            .and_then(|result| result.crashes.as_ref());
        // A scenario without nodes consists of providers' services. Its one simulated node stands for the clients,
        // so its crash is no failover.
        if let Some(crashes) = crashes.filter(|_| design.scenario.has_nodes) {
            (self.failover_s, self.failover_tier) = (crashes.failover, crashes.tier.clone());
        }
    }

    /// Copies what qualifies the numbers of tolerated failures, or the warnings if the experiment failed.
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

    /// Copies the utilisation of the busiest node at the peak, before and after the loss of a node. A design
    /// without a demand (a stated load of requests) gets only the factor by which that loss raises the load.
    fn add_load(
        &mut self,
        design: &ComparedDesign<'_>,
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
                // If the scenario simulates request queues over time, an overload counts as downtime. The tolerated
                // failures and the failover time ignore it, and would seem to contradict that downtime.
                if exceeds(one_lost, 1.0) && design.scenario.follows_queues() {
                    self.diagnostics
                        .push(Diagnostic::warning("decision-tolerance-ignores-load"));
                }
                // These say how overloaded servers are assumed to behave. The record has them only if an overload
                // was sampled.
                let assumptions = design.scenario.overload_warnings(one_lost).into_iter();
                self.diagnostics
                    .extend(assumptions.filter(|warning| !record.diagnostics.contains(warning)));
            }
            Ok(None) => {
                // Without a demand. Containers on one host are lost together, so one server leaves no node to take
                // the load.
                let has_survivor = Inventory::from(design.description).servers() > 1;
                self.load_factor_one_lost =
                    examination.load_factor_one_lost.filter(|_| has_survivor);
            }
            Err(warnings) => self.diagnostics.extend(warnings),
        }
    }
}
