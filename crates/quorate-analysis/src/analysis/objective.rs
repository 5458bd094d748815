//! Tests an availability target by sequential sampling: the run continues until its confidence
//! interval lies on one side of the target.
//!
//! The target is a share of requests if the service has a demand, and a share of time otherwise.
//! Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015 (sequential procedures).

use super::latency_target::{self, Missed};
use crate::estimate::Estimate;
use crate::runner::outcome::ServiceOutcome;
use crate::runner::select::{self, Budget};
use crate::runner::{
    InterimAnalysis, ProgressObserver, RunConfig, RunError, RunOutcome, run_until,
};
use crate::scenario::{Files, Scenario};

/// An undecided run goes on to this many times its replications, within its budget of events.
const EXTENSION: u64 = 64;
/// The limit of such an extension.
const MAX_REPLICATIONS: u64 = 100_000;
/// A run stops before its last replication only where its interval is this narrow.
const PRECISE: f64 = 0.1;

pub fn has_demand(scenario: &Scenario, service: &str) -> bool {
    let mut services = scenario.services.iter();
    services.any(|one| one.name == service && one.demand.is_some())
}

/// The share of requests that fail, where the run followed a demand.
pub(crate) fn failed_share(service: &ServiceOutcome) -> Option<Estimate> {
    service
        .load
        .as_ref()
        .map(|_| service.failed_share_with_outages())
}

/// The scenario with only the services that have a demand, all of which compete for the nodes.
pub(crate) fn with_demands_only(scenario: &Scenario) -> Scenario {
    let mut part = scenario.clone();
    (part.counts_data_loss, part.traces_causes) = (false, false);
    part.services.retain(|service| service.demand.is_some());
    part.tallies.clear();
    part
}

/// An availability target for a service, and its latency objective if it has one.
pub(crate) struct Objective<'a> {
    pub service: &'a str,
    pub allowed: f64,
    /// Replications before the first interim analysis. With `None` the sample size is fixed.
    pub first: Option<u64>,
    pub budget: &'a Budget,
}

impl Objective<'_> {
    /// Simulates, and refines the time availability with the other engines.
    pub fn run(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
        config: &RunConfig,
        progress: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let mut run = self.simulate(scenario, files, config, progress)?;
        let asked = &|name: &str| name == self.service;
        select::refine(
            &mut run,
            scenario,
            files,
            config,
            asked,
            self.budget,
            progress,
        )?;
        Ok(run)
    }

    /// Simulates until the interval lies on one side of the target, or the budget is spent.
    pub fn simulate(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
        config: &RunConfig,
        progress: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let is_enough = &|run: &RunOutcome| {
            let Some(found) = run.service(self.service) else {
                return true;
            };
            let failed = failed_share(found).unwrap_or(found.unavailability);
            let failed = latency_target::joint(failed, self.allowed, Missed::of(found));
            let decides = failed.high <= self.allowed || failed.low > self.allowed;
            match run.replications < config.replications {
                true => decides && failed.relative_half_width() <= PRECISE,
                false => decides || run.events > self.budget.events,
            }
        };
        let looks = self.first.map(|first| InterimAnalysis {
            partial: None,
            first,
            is_enough,
        });
        let limit =
            (config.replications * self.first.map_or(1, |_| EXTENSION)).min(MAX_REPLICATIONS);
        let extended = RunConfig {
            replications: limit.max(config.replications),
            ..*config
        };
        Ok(run_until(scenario, files, &extended, looks, progress)?.finish())
    }
}
