//! The designs with their figures and the status of their targets, before the rule of the lowest total cost has
//! chosen. Decisions on new and on saved results share this step.
//!
//! The services that *count* are those that the user names, or else all that the designs share. A design is
//! *ranked* in a service if it competes there: it has a figure for it, and is no static k-of-n model beside real
//! designs.

use super::Criteria;
use super::downtime::{Downtimes, Paired};
use super::result::{Decision, DesignFigures};
use super::targets::{self, Required};
use quorate_core::sort::Sort;
use quorate_runner::design::description::Description;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::data_loss::LostWrites;
use quorate_runner::record::loss_sizes::StoreLosses;
use quorate_runner::record::main_service::MAIN;

pub(super) struct Standings<'a> {
    /// The services that count.
    all: Vec<Downtimes<'a>>,
    /// Those of them by which the designs are judged.
    judged: Vec<Downtimes<'a>>,
    /// A decision in which no design is chosen yet.
    decision: Decision,
}

impl<'a> Standings<'a> {
    /// Finds the services that count and those by which designs are judged, and collects the figures of each design
    /// that is ranked in all of the latter. None without a service.
    ///
    /// `descriptions` and `outcomes` have an entry for each design. `complete` adds the figures that a record
    /// lacks, such as the cost, to the ranked design with the given index.
    pub fn new(
        descriptions: &[Option<&Description>],
        outcomes: &'a [RunOutcome],
        criteria: &Criteria<'a>,
        paired: &'a Paired<'a>,
        complete: &dyn Fn(usize, &mut DesignFigures),
    ) -> Option<Standings<'a>> {
        let services = counted_services(outcomes, criteria.services);
        let all = Vec::from_iter(
            services
                .iter()
                .map(|name| Downtimes::of(outcomes, name, paired)),
        );
        if all.is_empty() {
            return None;
        }
        // If the user names the service that decides, no other is considered.
        let named = all
            .iter()
            .find(|service| Some(service.service) == criteria.deciding);
        let judged = judged_services(
            named.map_or(&all, std::slice::from_ref),
            descriptions,
            outcomes,
        );
        // A target that any design states for a service applies to all, so that they face the same test.
        let required = Vec::from_iter(
            services
                .iter()
                .map(|name| Required::of(name, descriptions, outcomes)),
        );
        let figures = |(index, outcome): (usize, &RunOutcome)| {
            let mut figures = DesignFigures {
                name: outcome.scenario.clone(),
                is_ranked: judged.iter().all(|service| service.is_ranked(index)),
                ..DesignFigures::default()
            };
            if figures.is_ranked {
                figures.add_lost_writes(outcome, &services);
                figures.data_risks =
                    descriptions[index].map_or(Vec::new(), |design| design.data_risks.clone());
                figures.disaster_recovery = outcome.disaster_recovery.clone();
                // Sums the expected permanent loss over all data sets. `complete` may narrow it to the relevant
                // ones.
                figures.set_share_destroyed(|_data_set| true);
                // Statuses are ordered met, undecided, missed, so the maximum is the worse of the two.
                figures.targets = targets::of_services(&required, descriptions[index], outcome)
                    .max(targets::of_data_sets(outcome, outcomes));
                complete(index, &mut figures);
            }
            figures
        };
        let designs = outcomes.iter().enumerate().map(figures).collect();
        let decision = Decision {
            interrupted: outcomes.iter().any(|run| run.interrupted),
            currency: criteria.currency.to_owned(),
            has_example_prices: criteria.has_example_prices,
            ..Decision::before_choice(
                designs,
                criteria.downtime_cost_per_hour,
                criteria.listed_prices,
                required.iter().any(Required::limits_downtime),
            )
        };
        Some(Standings {
            all,
            judged,
            decision,
        })
    }

    /// The service whose figures explain the choice. A design is judged by its least available service, and that
    /// can differ between designs, so a provisional choice without tie-breaks has to come first.
    pub fn deciding_service(&self) -> &'a str {
        let best = self.decision.best_for(&self.judged);
        self.decision.deciding_service(&self.judged, best).service
    }

    /// Applies the rule. `tolerated` gives the number of node failures that a design tolerates in a service. It
    /// breaks ties, and is read for the deciding service only.
    pub fn choose(self, tolerated: &dyn Fn(usize, &str) -> Option<u64>) -> Decision {
        let service = self.deciding_service();
        let mut decision = self.decision;
        for (index, figures) in decision.designs.iter_mut().enumerate() {
            if figures.is_ranked {
                figures.failures_tolerated = tolerated(index, service);
            }
        }
        decision.choose(&self.all, &self.judged);
        decision
    }
}

/// The services that count, in the order of the scenarios. `selected` has those that the user names, if any.
fn counted_services<'a>(outcomes: &'a [RunOutcome], selected: &'a [String]) -> Vec<&'a str> {
    let names_in = |outcome: &'a RunOutcome| outcome.services.iter().map(|(name, _)| name.as_str());
    if !selected.is_empty() {
        let mut selected = Vec::from_iter(selected.iter().map(String::as_str));
        selected.order_by_key(|service| {
            outcomes
                .iter()
                .flat_map(names_in)
                .position(|name| name == *service)
        });
        return selected;
    }
    // If the designs have no service name in common, each record repeats its main service under the alias `MAIN`.
    // That is then the only service in which they can be compared.
    if outcomes.iter().any(|run| run.repeated_service().is_some()) {
        return vec![MAIN];
    }
    let is_in_all = |name: &&str| {
        outcomes
            .iter()
            .all(|outcome| outcome.service(name).is_some())
    };
    let of_first = outcomes.first().into_iter().flat_map(names_in);
    of_first.filter(is_in_all).collect()
}

/// The services by which designs are judged. As many designs as possible should compete, so it takes the service
/// that ranks the most, and all others that rank the same ones. If a scenario marks any of these as its main
/// service, only the main ones remain.
fn judged_services<'a>(
    all: &[Downtimes<'a>],
    designs: &[Option<&Description>],
    outcomes: &[RunOutcome],
) -> Vec<Downtimes<'a>> {
    let ranked_designs = |service: &Downtimes<'_>| {
        Vec::from_iter((0..outcomes.len()).filter(|design| service.is_ranked(*design)))
    };
    // `max_by_key` takes the last of equals, so the reversal gives a tie to the first service.
    let widest = all
        .iter()
        .rev()
        .map(ranked_designs)
        .max_by_key(Vec::len)
        .unwrap_or_default();
    let mut judged = Vec::from_iter(
        all.iter()
            .filter(|service| ranked_designs(service) == widest)
            .cloned(),
    );
    let mains = Vec::from_iter(
        widest
            .iter()
            .filter_map(|design| designs[*design]?.main_service.as_deref()),
    );
    if judged
        .iter()
        .any(|service| mains.contains(&service.service))
    {
        judged.retain(|service| mains.contains(&service.service));
    }
    judged
}

impl DesignFigures {
    /// Sets the lost writes of the design to those of the service that loses writes most often. Services share
    /// their stores, so a sum would count losses twice.
    fn add_lost_writes(&mut self, outcome: &RunOutcome, services: &[&str]) {
        let all = services
            .iter()
            .filter_map(|name| outcome.service(name)?.expected_lost_writes());
        let worst = LostWrites::most_frequent(all);
        self.lost_writes_per_year = worst.map(|lost| lost.data_loss_events);
        self.lost_seconds_per_year = worst.map(|lost| lost.lost_seconds);
        let services = services.iter().filter_map(|name| outcome.service(name));
        self.lost_writes_by_store = StoreLosses::of_services(services);
    }
}
