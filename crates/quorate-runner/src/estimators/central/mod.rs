//! Estimates the means of a design with every uncertain input at its central value, by the methods of a
//! [`Plan`].
//!
//! 1. One engine makes the first run: the one that the plan names, or the `automatic` choice.
//! 2. A simulated mean often rests on a few long outages, so `refinement` tries other engines on the
//!    services whose means are imprecise. It comes second because only a run shows which those are.
//!
//! *Incident sampling* simulates only the periods from a fault until the cluster is healthy again.
//! Where the plan knows that it will give the means, `by_incidents` cuts the first run short.
//!
//! See docs/contributing/algorithms.md#engine-selection.

mod automatic;
mod by_incidents;
mod refinement;

pub(crate) use by_incidents::IncidentEffort;

use super::refine::Refiner;
use super::{cases, rare, simulation, solver};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::{Budget, CentralMethod, Plan, SingleEngine, VarianceReduction};
use crate::record::precision::MOSTLY_UP;
use crate::record::{RunOutcome, ServiceOutcome};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::solve::Limits;
use std::sync::atomic::Ordering;

/// Tells by its name whether the caller needs the mean of a service.
pub(crate) type Wanted<'a> = &'a dyn Fn(&str) -> bool;

pub(super) const ALL_SERVICES: Wanted<'static> = &|_| true;

#[derive(Clone, Copy)]
pub(crate) struct CentralEstimator<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a dyn Files,
    pub config: &'a RunConfig,
    pub observer: &'a dyn ProgressObserver,
}

impl CentralEstimator<'_> {
    /// Makes the first run, and refines it if the plan has a budget for that.
    pub fn estimate(&self, plan: &Plan) -> Result<RunOutcome, RunError> {
        let first = match plan.central {
            CentralMethod::Incidents(precision) => {
                // This method includes the refinement, so it always needs a budget. The default is that
                // of a design which is evaluated alone.
                let effort = IncidentEffort {
                    precision,
                    ..IncidentEffort::new(plan.refinement.unwrap_or(Budget::ALONE))
                };
                return self.by_incidents(ALL_SERVICES, effort);
            }
            CentralMethod::Automatic => self.automatic()?,
            CentralMethod::AutomaticIfSolvable { states, otherwise } => {
                if self.is_solvable(states)? {
                    self.automatic()?
                } else {
                    self.by_engine(otherwise)?
                }
            }
            CentralMethod::Single(engine) => self.by_engine(engine)?,
        };
        match plan.refinement {
            Some(budget) => self.refined(first, ALL_SERVICES, &budget),
            None => Ok(first),
        }
    }

    pub fn simulate(&self) -> Result<RunOutcome, RunError> {
        simulation::run(self.scenario, self.files, self.config, self.observer)
    }

    /// The run of the engine that the plan names.
    fn by_engine(&self, engine: SingleEngine) -> Result<RunOutcome, RunError> {
        let without_load = match engine {
            SingleEngine::Simulate => return self.simulate(),
            SingleEngine::Rare(method) => {
                // Rare-event methods make random failures more likely, which they cannot do for a
                // component that fails at fixed intervals. An answer with a warning is more useful than
                // a refusal.
                if let Some(component) = self.scenario.fails_by_calendar().next() {
                    let warning = Diagnostic::warning("simulated-instead-of-rare")
                        .value("component", component);
                    return Ok(self.simulate()?.with_first_diagnostics([warning]));
                }
                self.by_rare_events(method)?
            }
            SingleEngine::Solve {
                states,
                with_yearly_downtime,
            } => {
                let limits = Limits {
                    states,
                    years: with_yearly_downtime,
                    ..Limits::default()
                };
                solver::run(
                    self.scenario,
                    self.files,
                    self.config,
                    &limits,
                    self.observer,
                )?
            }
        };
        self.with_simulated_requests(without_load)
    }

    /// The run of importance splitting or of failure biasing.
    fn by_rare_events(&self, method: VarianceReduction) -> Result<RunOutcome, RunError> {
        let run = rare::run(
            self.scenario,
            self.files,
            self.config,
            method,
            self.observer,
        )?;
        if method != VarianceReduction::Splitting {
            return Ok(run);
        }
        // Splitting steers runs towards the sets of failures that are known to stop a service. It can
        // miss faults that stop cluster software only in quick succession. Incident sampling needs no
        // such sets, so it checks the downtime, and corrects it if it finds more.
        let refiner = self.refiner().sized(run.replications);
        let check = refiner.check_of_splitting(&run, &service_names(&run, |_, _| true))?;
        Ok(run.refined_by(check))
    }

    /// Adds the figures of the clients' requests, such as failures and latency, from a plain
    /// simulation. The solver and the rare-event methods do not model load.
    fn with_simulated_requests(&self, run: RunOutcome) -> Result<RunOutcome, RunError> {
        if run.interrupted || !self.scenario.has_demand() {
            return Ok(run);
        }
        // A requested precision, and any further replications for it, apply to the downtime only.
        let config = RunConfig {
            replications: self.config.replications.min(self.scenario.run.replications),
            relative_error: None,
            ..*self.config
        };
        match simulation::run(self.scenario, self.files, &config, self.observer) {
            Err(RunError::Interrupted) => {
                // The downtime is complete, so the run is only marked as interrupted.
                let warning = None;
                Ok(run.cut_short(warning))
            }
            simulated => Ok(run.with_requests_of(simulated?)),
        }
    }

    /// Whether the design has an exact Markov chain of at most this many states.
    fn is_solvable(&self, states: usize) -> Result<bool, RunError> {
        let exact = cases::solve(
            self.scenario,
            self.files,
            self.config,
            states,
            self.observer,
        )?;
        Ok(exact.is_some())
    }

    fn refiner(&self) -> Refiner<'_> {
        Refiner::new(self.scenario, self.files, self.config, self.observer)
    }

    fn is_stopped(&self) -> bool {
        self.observer.stop().load(Ordering::Relaxed)
    }
}

/// The `wanted` services whose incidents can be sampled. One that is often down would keep incidents
/// from ending, and plain simulation measures it well.
pub(super) fn mostly_up(run: &RunOutcome, wanted: Wanted<'_>) -> Vec<String> {
    service_names(run, |name, service| {
        wanted(name) && service.unavailability.estimate < MOSTLY_UP
    })
}

fn service_names(run: &RunOutcome, keep: impl Fn(&str, &ServiceOutcome) -> bool) -> Vec<String> {
    let kept = run
        .services
        .iter()
        .filter(|(name, service)| keep(name, service));
    kept.map(|(name, _)| name.clone()).collect()
}
