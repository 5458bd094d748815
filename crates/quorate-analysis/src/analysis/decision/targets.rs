//! Whether a design meets the targets and limits that its scenario states.
//!
//! A [`TargetStatus`] is ordered from best to worst: met, undecided, missed. None means that nothing is asked for,
//! and comes before them all. So `max` combines statuses into the worst. What could not be measured is undecided.

use super::TargetStatus;
use crate::analysis::latency_target::Missed;
use crate::analysis::load::year::YearLoad;
use crate::analysis::planning_year;
use quorate_core::scenario::Scenario;
use quorate_runner::design::description::Description;
use quorate_runner::experiments::disaster;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// What any of the designs asks of one service. It also binds those that state nothing.
pub(super) struct Required<'a> {
    service: &'a str,
    /// The strictest availability target.
    target: Option<f64>,
    has_latency_objective: bool,
}

impl<'a> Required<'a> {
    /// Collects the requirements on `service`. `designs` and `outcomes` have an entry for each design.
    pub fn of(
        service: &'a str,
        designs: &[Option<&Description>],
        outcomes: &[RunOutcome],
    ) -> Required<'a> {
        let all = designs.iter().zip(outcomes);
        let targets = all.filter_map(|(design, outcome)| own_target(*design, outcome, service));
        let mut results = outcomes.iter().filter_map(|run| run.service(service));
        Required {
            service,
            target: targets.reduce(f64::max),
            // `Missed` has the requests that miss a latency objective, and exists only if there is one.
            has_latency_objective: results.any(|result| Missed::of(result).is_some()),
        }
    }

    /// Whether it says how much downtime is acceptable. A latency objective does not: 99% of the
    /// requests are in time even with three days of it a year.
    pub fn limits_downtime(&self) -> bool {
        self.target.is_some()
    }

    /// The status of one design. Its own availability target goes before the strictest one of the others.
    fn status(&self, design: Option<&Description>, outcome: &RunOutcome) -> Option<TargetStatus> {
        let stated = own_target(design, outcome, self.service);
        let service = outcome.service(self.service);
        let availability = match service {
            Some(service) => availability_status(service, stated.or(self.target)),
            None => self.target.map(|_| TargetStatus::Undecided),
        };
        let latency = service.and_then(latency_status);
        let unmeasured = self
            .has_latency_objective
            .then_some(TargetStatus::Undecided);
        availability.max(latency.or(unmeasured))
    }
}

/// The availability target that this design states for a service. A comparison may know the service by an alias,
/// which `own_name` resolves.
fn own_target(design: Option<&Description>, outcome: &RunOutcome, service: &str) -> Option<f64> {
    design?.targets.get(outcome.own_name(service)).copied()
}

/// The status of all that is `required` of the services of a design, if anything is.
pub(super) fn of_services(
    required: &[Required<'_>],
    design: Option<&Description>,
    outcome: &RunOutcome,
) -> Option<TargetStatus> {
    required
        .iter()
        .filter_map(|service| service.status(design, outcome))
        .max()
}

/// The status of one design's `outcome` for every RPO and RTO that any of `all` designs asks for. Its own limit
/// goes before that of another design, and a data set that it lacks is undecided.
pub(super) fn of_data_sets(outcome: &RunOutcome, all: &[RunOutcome]) -> Option<TargetStatus> {
    let data_sets = all.iter().flat_map(|run| &run.disaster_recovery);
    let statuses = data_sets.flat_map(|wanted| {
        let recovery = outcome
            .disaster_recovery
            .iter()
            .find(|data| data.data == wanted.data);
        wanted.targets().map(move |(objective, limit_s, _)| {
            recovery.map_or(TargetStatus::Undecided, |data| {
                data.status(objective, data.target_s(objective).unwrap_or(limit_s))
            })
        })
    });
    statuses.max()
}

/// Combines `status` with the load of the planning year, which includes the growth of the demand.
pub(super) fn in_planning_year(
    status: Option<TargetStatus>,
    scenario: &Scenario,
    year: Option<&YearLoad>,
) -> Option<TargetStatus> {
    let of_utilisation = planning_year::stated_limit(scenario)
        .map(|limit| year.map_or(TargetStatus::Undecided, |year| year.status(limit)));
    // Simulations keep the demand of the first day. If growth alone overloads the design, they cannot show that
    // a target is met, so any target is at best undecided.
    let is_outgrown = year.is_some_and(|year| year.outgrown.is_some());
    let of_growth = (is_outgrown && status.is_some()).then_some(TargetStatus::Undecided);
    status.max(of_utilisation).max(of_growth)
}

/// The status of all that a scenario asks for besides availability: latency, RPO, RTO and utilisation.
///
/// A sweep stores this status, and reuses a simulation for points that differ only in their availability target or
/// their *common RPO*: one RPO for all data, with no other RPO or RTO stated. The sweep judges those two itself, so
/// they are left out here.
pub fn limits_status(
    scenario: &Scenario,
    outcome: &RunOutcome,
    year: Option<&YearLoad>,
) -> Option<TargetStatus> {
    let latency = outcome
        .services
        .iter()
        .filter_map(|(_, service)| latency_status(service))
        .max();
    // Growth makes even the targets that are left out undecided. `in_planning_year` does that only to an existing
    // status, so they enter with the neutral `Met`.
    let has_targets = !scenario.targets.is_empty() || scenario.has_recovery_targets();
    let placeholder = (has_targets && year.is_some()).then_some(TargetStatus::Met);
    let recovery = of_data_sets(outcome, std::slice::from_ref(outcome))
        .filter(|_| disaster::common_rpo_s(scenario).is_none());
    in_planning_year(latency.max(recovery).max(placeholder), scenario, year)
}

/// Whether a service meets an availability target.
pub fn availability_status(service: &ServiceOutcome, target: Option<f64>) -> Option<TargetStatus> {
    // A service with a load of requests is judged by the share that fails, and any other by the share of time down.
    let by_requests = service.load.is_some();
    let expected = service.expected_share(by_requests);
    target.map(|target| service.status(expected, target))
}

/// Whether enough requests are answered in time. None without a latency objective.
fn latency_status(service: &ServiceOutcome) -> Option<TargetStatus> {
    Missed::of(service).map(|late| service.status(late.share, late.target.share))
}
