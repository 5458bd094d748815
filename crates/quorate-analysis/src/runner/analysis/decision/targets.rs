//! Whether a design meets the targets and limits that its scenario states.

use super::downtime::measured;
use super::{DesignFigures, Entrant, TargetStatus};
use crate::estimate::Estimate;
use crate::runner::RunOutcome;
use crate::runner::analysis::latency_target::{LatencyTarget, Missed};
use crate::runner::analysis::planning_year::{self, YearLoad};
use crate::runner::outcome::ServiceOutcome;
use crate::scenario::Scenario;

/// What any of the designs asks of one service. It also binds those that state nothing.
pub(super) struct Required<'a> {
    service: &'a str,
    /// The strictest availability target.
    target: Option<f64>,
    has_latency_objective: bool,
}

impl<'a> Required<'a> {
    pub fn of(service: &'a str, entrants: &[Entrant<'_>], outcomes: &[RunOutcome]) -> Required<'a> {
        let all = entrants.iter().zip(outcomes);
        let mut all = all.map(|(entrant, outcome)| (entrant.scenario, outcome.own_name(service)));
        let targets = all
            .clone()
            .filter_map(|(one, name)| one.targets.get(name).copied());
        Required {
            service,
            target: targets.reduce(f64::max),
            has_latency_objective: all.any(|(one, name)| LatencyTarget::of(one, name).is_some()),
        }
    }

    /// Whether it says how much downtime is acceptable. A latency objective does not: 99% of the
    /// requests are in time even with three days of it a year.
    pub fn limits_downtime(&self) -> bool {
        self.target.is_some()
    }

    fn status(&self, scenario: &Scenario, outcome: &RunOutcome) -> Option<TargetStatus> {
        let own = scenario
            .targets
            .get(outcome.own_name(self.service))
            .copied();
        let [availability, latency] = match outcome.service(self.service) {
            Some(service) => statuses(service, own.or(self.target)),
            None => [self.target.map(|_| TargetStatus::Undecided), None],
        };
        let unmeasured = self
            .has_latency_objective
            .then_some(TargetStatus::Undecided);
        availability.max(latency.or(unmeasured))
    }
}

impl DesignFigures {
    pub(super) fn add_targets(
        &mut self,
        (scenario, year): (&Scenario, Option<&YearLoad>),
        outcome: &RunOutcome,
        required: &[Required<'_>],
    ) {
        let limit = planning_year::stated_limit(scenario)
            .map(|limit| year.map_or(TargetStatus::Undecided, |year| year.status(limit)));
        let least = match year.and_then(|year| year.outgrown.as_ref()) {
            Some(_) => TargetStatus::Undecided,
            None => TargetStatus::Met,
        };
        let statuses = required
            .iter()
            .filter_map(|one| one.status(scenario, outcome));
        self.targets = statuses.map(|status| status.max(least)).chain(limit).max();
    }
}

/// The status of the availability target and of the latency objective.
fn statuses(service: &ServiceOutcome, target: Option<f64>) -> [Option<TargetStatus>; 2] {
    let (central, forecast) = measured(service, service.load.is_some());
    let expected = forecast.map_or(central, |one| one.expected(central.confidence));
    let status = |share: &Estimate, target: f64| match TargetStatus::of(share, target) {
        // The central values alone do not tell the mean over the ranges.
        TargetStatus::Met if service.has_ranges && forecast.is_none() => TargetStatus::Undecided,
        status => status,
    };
    // A failed request is also late, and more of them fail in the mean than at the central values.
    let more = |end: f64| (end - central.estimate).max(0.0) * f64::from(forecast.is_some());
    let latency = Missed::of(service).map(|Missed { share, target }| {
        let share = Estimate {
            low: share.low + more(expected.low),
            high: share.high + more(expected.high),
            ..share
        };
        status(&share, target.share)
    });
    [target.map(|target| status(&expected, target)), latency]
}
