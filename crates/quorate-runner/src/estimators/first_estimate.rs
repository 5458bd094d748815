//! A quick first estimate of the downtime, for a front end that answers while its user edits.
//!
//! It leaves every uncertain input at its central value, and uses one of two methods:
//!
//! - *Incident sampling* injects each kind of fault into a healthy cluster, and simulates only until
//!   the cluster is healthy again. It is the more precise where most events are routine.
//! - Otherwise, plain Monte Carlo simulation makes as many runs as a fixed budget allows.

use super::central::{ALL_SERVICES, mostly_up};
use super::refine::Refiner;
use super::simulation;
use crate::design::Design;
use crate::design::part::without_requests;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::applicability::takes_incidents;
use crate::plan::request::Request;
use crate::record::RunOutcome;
use quorate_core::scenario::{Files, Scenario};

/// The work of a [`first_estimate`], which trades precision against the user's wait. It is counted in
/// events, so the result is the same on every machine.
const EVENT_BUDGET: u64 = 25_000;
/// The simulation runs that measure the events per run. Fewer give no confidence interval.
const PILOT_RUNS: u64 = 2;

/// Estimates the downtime. To save work it makes fewer runs and not shorter ones, because downtime can
/// depend on their length.
pub fn first_estimate(
    Design { scenario, files }: Design<'_>,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    // Only downtime is shown, so requests and lost writes need not be simulated.
    let mut scenario = without_requests(scenario);
    scenario.counts_data_loss = false;
    let config = |runs: u64| Request::default().effort(&scenario, runs);
    if let Some(record) = from_incidents(&scenario, files, &config(PILOT_RUNS), observer)? {
        return Ok(record);
    }
    let simulate = |runs: u64| simulation::run(&scenario, files, &config(runs), observer);
    let pilot = simulate(PILOT_RUNS)?;
    // The rest of the budget, divided by the events of one run.
    let runs = PILOT_RUNS * EVENT_BUDGET.saturating_sub(pilot.events) / pilot.events.max(1);
    if runs > PILOT_RUNS {
        simulate(runs)
    } else {
        Ok(pilot)
    }
}

/// A short simulation, with its means replaced by those from incident sampling. Their intervals may be
/// wide. None if incident sampling does not suit the scenario.
fn from_incidents(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<Option<RunOutcome>, RunError> {
    if !takes_incidents(scenario, config) {
        return Ok(None);
    }
    let run = simulation::run(scenario, files, config, observer)?;
    // The incidents of a service that is often down would not end, and the simulation measures it well.
    let names = mostly_up(&run, ALL_SERVICES);
    if names.is_empty() {
        return Ok(Some(run));
    }
    let sampled = Refiner::new(scenario, files, config, observer).incidents(&names)?;
    Ok(Some(run.refined_by(sampled)))
}
