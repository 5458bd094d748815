//! Estimates the downtime in single *cases*. A case is one draw of all the uncertain inputs of a
//! design.
//!
//! A sequential test that compares designs draws the cases itself, and evaluates every design in each
//! of them, which gives it a paired sample. It either solves the design's Markov chain, or samples
//! *incidents*: the periods from a fault until the cluster is healthy again.

use super::incidents::Incidents;
use super::solver;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::{Budget, applicability};
use crate::record::RunOutcome;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::incidents::{Allocation, IncidentTotals};
use quorate_engine::engine::solve::Limits;

/// The most states of a Markov chain that is solved once for a design.
pub const DESIGN_STATES: usize = Budget::ALONE.states;
/// The most states of a Markov chain that is solved again in each of many cases.
pub const CASE_STATES: usize = Budget::AMONG_MANY.states;

/// The incidents of a case get this many times the events of one ordinary Monte Carlo replication. The
/// value is a heuristic: a larger one makes each case less noisy, and a smaller one leaves time for
/// more cases.
const RELATIVE_EVENTS: f64 = 3.0;

/// The exact solution of the scenario's Markov chain. None if the caller has to sample instead: the
/// chain has more than `states` states, needs an approximation, or would omit load or maintenance.
pub fn solve(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    states: usize,
    observer: &dyn ProgressObserver,
) -> Result<Option<RunOutcome>, RunError> {
    if applicability::omission(scenario).is_some() {
        return Ok(None);
    }
    let limits = Limits::exact_within(states);
    match solver::run(scenario, files, config, &limits, observer) {
        Err(RunError::Solve(_)) => Ok(None),
        other => other.map(Some),
    }
}

/// Samples one replication of incidents for each case. The allocation is fixed, and the number of the
/// case selects the random numbers, so all designs meet the same incidents (common random numbers).
pub struct CaseIncidents<'a> {
    /// The number of incidents that each stratum (class of incidents) gets in a replication.
    allocation: Allocation,
    config: RunConfig,
    observer: &'a dyn ProgressObserver,
}

impl<'a> CaseIncidents<'a> {
    /// Whether incident sampling is the method of choice for this scenario, and so worth a pilot.
    pub fn suit(scenario: &Scenario, config: &RunConfig) -> bool {
        applicability::takes_incidents(scenario, config)
    }

    /// Allocates the incidents to the strata by a pilot run of this design. None if incident sampling
    /// fails for it, for example because an incident never ends.
    pub fn new(
        scenario: &Scenario,
        files: &dyn Files,
        config: &RunConfig,
        observer: &'a dyn ProgressObserver,
    ) -> Result<Option<Self>, RunError> {
        let plan = Incidents {
            scenario,
            files,
            config,
            observer,
        }
        .pilot()?;
        Ok(plan.ok().map(|plan| CaseIncidents {
            allocation: plan.for_events(RELATIVE_EVENTS * plan.plain_events()),
            config: *config,
            observer,
        }))
    }

    /// Samples one case; none if the method fails in it.
    pub fn sample(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
        case: u64,
    ) -> Result<Option<IncidentTotals>, RunError> {
        let incidents = Incidents {
            scenario,
            files,
            config: &self.config,
            observer: self.observer,
        };
        Ok(incidents.replicate(case, &self.allocation)?.ok())
    }
}
