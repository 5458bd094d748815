//! Estimates the means of some services again, with one engine on the part of the scenario that they
//! need. Each attempt returns what it found as a [`Refinement`], and nothing if the engine has no
//! answer. [`central`](super::central) decides which attempts are made.
//!
//! Two of the engines are for rare outages:
//!
//! - *Importance splitting* clones a run that comes close to a *cut set*, a set of failures that
//!   together stop the service. The *order* of a cut set is the number of its failures.
//! - *Incident sampling* injects each kind of fault into a healthy cluster, and simulates until the
//!   cluster is healthy again.

use super::incidents::Incidents;
use super::{rare, simulation, solver};
use crate::design::absorbing::LastingLosses;
use crate::design::part::{for_incidents, restricted_to};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::{VarianceReduction, applicability};
use crate::record::incident_means::IncidentEstimates;
use crate::record::incident_sample::IncidentPlan;
use crate::record::refinement::{IncidentRole, Refinement};
use crate::record::{EngineKind, RunOutcome};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::branch::{CutLimits, cuts, searcher};
use quorate_engine::engine::solve::Limits;
use quorate_model::model::measure::Condition;
use quorate_model::model::{Model, build, with_width};
use std::sync::Arc;

/// Largest order of the cut sets that are searched. Order 1 tells whether splitting can help. Order 2 is cheap, and
/// gives a closer estimate of the shortest cut set.
const CUT_ORDER: usize = 2;
/// Splitting is checked only below this unavailability (six nines). The faults in quick succession that
/// it can miss are too rare to matter above it.
const CHECKED_BELOW: f64 = 1e-6;

/// Runs engines on parts of a scenario.
pub(super) struct Refiner<'a> {
    scenario: &'a Scenario,
    files: &'a dyn Files,
    config: RunConfig,
    observer: &'a dyn ProgressObserver,
}

/// The result of the cut-set search for one service.
pub(super) struct ShortestCut {
    pub service: String,
    /// Lower bound on the number of events that take the service down; 1 if nothing is known.
    pub order: usize,
    /// An upper bound on the unavailability from an absorbing failure: the loss of a whole cluster that
    /// no operator restarts.
    absorbing_bound: f64,
    /// Whether the work budget ended the search.
    over_budget: bool,
}

impl ShortestCut {
    /// The note that the search was incomplete.
    pub fn note(&self) -> Option<Refinement> {
        let note = Diagnostic::note("cut-search-over-budget").service(&self.service);
        self.over_budget.then_some(Refinement::Note(note))
    }

    /// Raises the upper end of the service's interval by the bound on absorbing failures. They are too
    /// rare for any sample, but last to the end of a run.
    pub fn absorbing_failure(&self) -> Refinement {
        Refinement::AbsorbingFailure {
            service: self.service.clone(),
            bound: self.absorbing_bound,
        }
    }
}

impl<'a> Refiner<'a> {
    pub fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        config: &RunConfig,
        observer: &'a dyn ProgressObserver,
    ) -> Refiner<'a> {
        Refiner {
            scenario,
            files,
            config: RunConfig {
                // An attempt has a fixed size, so it ignores any requested precision.
                relative_error: None,
                ..*config
            },
            observer,
        }
    }

    /// The same refiner with the effort of this many replications.
    #[must_use]
    pub fn sized(&self, replications: u64) -> Refiner<'a> {
        Refiner {
            config: RunConfig {
                replications,
                ..self.config
            },
            ..*self
        }
    }

    /// The exact solution, if there is one with at most `states` states.
    pub fn solve(
        &self,
        services: &[String],
        states: usize,
    ) -> Result<Option<Refinement>, RunError> {
        let limits = Limits::exact_within(states);
        let part = restricted_to(self.scenario, services);
        let result = solver::run(&part, self.files, &self.config, &limits, self.observer);
        self.answer(result, EngineKind::Solve, services)
    }

    /// A longer simulation of these services alone.
    pub fn simulate(&self, services: &[String]) -> Result<Option<Refinement>, RunError> {
        let part = restricted_to(self.scenario, services);
        let result = simulation::run(&part, self.files, &self.config, self.observer);
        self.answer(result, EngineKind::Simulate, services)
    }

    /// Importance splitting, if its replications fit into the events.
    pub fn split(&self, services: &[String], events: u64) -> Result<Option<Refinement>, RunError> {
        let result = rare::run_within(
            &restricted_to(self.scenario, services),
            self.files,
            &self.config,
            Some(events),
            VarianceReduction::Splitting,
            self.observer,
        );
        self.answer(result, EngineKind::Rare, services)
    }

    /// Incident sampling as the first choice, or a note that says why it does not apply.
    pub fn incidents(&self, services: &[String]) -> Result<Option<Refinement>, RunError> {
        self.incidents_by_plan(services, None)
    }

    /// Like [`Self::incidents`]. With the `plan` of another design it samples the same incidents as that
    /// design, so that their difference is precise. Without one, a pilot run makes a plan.
    pub fn incidents_by_plan(
        &self,
        services: &[String],
        plan: Option<&Arc<IncidentPlan>>,
    ) -> Result<Option<Refinement>, RunError> {
        let part = for_incidents(self.scenario, services);
        match self.sample(&part, services, plan) {
            Ok(Ok(means)) => Ok(Some(Refinement::Incidents(
                means,
                IncidentRole::FirstChoice,
            ))),
            Ok(Err(reason)) => {
                let note = Diagnostic::note("incidents-not-used").value("reason", reason);
                Ok(Some(Refinement::Note(note)))
            }
            // The caller sees the observer's stop flag too, and says what is missing.
            Err(RunError::Interrupted) => Ok(None),
            Err(other) => Err(other),
        }
    }

    /// Incident sampling as the last resort. It is skipped if it cannot be used (`applies`), or if it
    /// is this scenario's first choice (`suits`) and so has been tried already.
    pub fn incidents_last(&self, services: &[String]) -> Result<Option<Refinement>, RunError> {
        if applicability::suits(self.scenario, &self.config)
            || !applicability::applies(self.scenario, &self.config)
        {
            return Ok(None);
        }
        let part = for_incidents(self.scenario, services);
        self.second_opinion(&part, services, IncidentRole::LastResort)
    }

    /// Splitting follows cut sets, and can miss faults that stop cluster software only in quick
    /// succession. Incident sampling needs no cut sets, so it checks the `services` of a `split` run.
    pub fn check_of_splitting(
        &self,
        split: &RunOutcome,
        services: &[String],
    ) -> Result<Option<Refinement>, RunError> {
        let mut rare = services.to_vec();
        rare.retain(|name| {
            split
                .service(name)
                .is_some_and(|service| service.unavailability.estimate < CHECKED_BELOW)
        });
        if self.scenario.protocols.is_empty() || rare.is_empty() || split.interrupted {
            return Ok(None);
        }
        // Only the downtime is checked, so this part has no requests and lost writes, unlike that of `for_incidents`.
        let part = restricted_to(self.scenario, &rare);
        self.second_opinion(&part, &rare, IncidentRole::CheckOfSplitting)
    }

    /// Searches the smallest cut sets of these services, and of those that they depend on.
    pub fn shortest_cuts(&self, services: &[String]) -> Result<Vec<ShortestCut>, RunError> {
        let part = restricted_to(self.scenario, services);
        with_width!(&part, W => self.search_cuts::<W>(&part))
    }

    /// Searches the cut sets of each service up to [`CUT_ORDER`], in a model of only what that service
    /// needs. `W` is the number of words in a set of nodes.
    fn search_cuts<const W: usize>(&self, part: &Scenario) -> Result<Vec<ShortestCut>, RunError> {
        let build = || build::model::<W>(part, self.files).map_err(RunError::Scenario);
        let whole = build()?;
        let lasting_losses = LastingLosses::of(part, &whole, &self.config);
        let limits = CutLimits {
            order: CUT_ORDER,
            ..CutLimits::default()
        };
        let search = |index: usize| {
            let model: Model<W> = build()?.restricted_to(whole.needed_by(index));
            let service = &model.services()[index];
            let is_down = |state: &_| service.read(state).condition >= Condition::ReadOnly;
            let result = cuts(
                &mut searcher(&model),
                &is_down,
                limits,
                self.observer.stop(),
            )
            .ok();
            // A search that fails, or a service that is down from the start, tells nothing. Both give
            // the order 1.
            let result = result.filter(|result| !result.down_at_start);
            // If no cut set was found, the shortest is longer than all orders searched in full.
            let order = result.as_ref().map_or(1, |result| {
                let shortest = result.cuts.first();
                shortest.map_or(result.complete_to + 1, Vec::len)
            });
            Ok(ShortestCut {
                service: part.services[index].name.clone(),
                order,
                // Splitting finds the loss of a cluster of up to `order` members by itself, so the bound covers only
                // larger clusters.
                absorbing_bound: lasting_losses.unavailability_bound(index, order),
                over_budget: result.is_some_and(|result| result.over_budget),
            })
        };
        (0..whole.services().len()).map(search).collect()
    }

    /// Incident sampling as a check or a last resort. The user does not expect it, so there is no note
    /// if it does not apply.
    fn second_opinion(
        &self,
        part: &Scenario,
        services: &[String],
        role: IncidentRole,
    ) -> Result<Option<Refinement>, RunError> {
        let shared_plan = None;
        match self.sample(part, services, shared_plan) {
            Ok(sampled) => Ok(sampled.ok().map(|means| Refinement::Incidents(means, role))),
            // A result that has missed its check or its last refinement must not pass for complete, so it is marked.
            Err(RunError::Interrupted) => Ok(Some(Refinement::Interrupted)),
            Err(other) => Err(other),
        }
    }

    /// Samples the incidents of a part of the scenario. The inner error says why the method does not
    /// apply.
    fn sample(
        &self,
        part: &Scenario,
        services: &[String],
        plan: Option<&Arc<IncidentPlan>>,
    ) -> Result<Result<IncidentEstimates, Diagnostic>, RunError> {
        let incidents = Incidents {
            scenario: part,
            files: self.files,
            config: &self.config,
            observer: self.observer,
        };
        incidents.estimate_of(services, plan)
    }

    /// Turns the complete run of an engine into a refinement. An interrupted run is dropped, because it
    /// may be less precise than the estimate that it would replace. A refusal is no error, since the
    /// next engine may have an answer.
    fn answer(
        &self,
        result: Result<RunOutcome, RunError>,
        engine: EngineKind,
        services: &[String],
    ) -> Result<Option<Refinement>, RunError> {
        match result {
            Ok(better) if better.interrupted => Ok(None),
            Ok(better) => Ok(Some(Refinement::Engine {
                better: Box::new(better),
                services: services.to_vec(),
                horizon: self.config.horizon,
            })),
            Err(
                RunError::Solve(_)
                | RunError::Rare(_)
                | RunError::Effort(_)
                | RunError::Interrupted,
            ) => Ok(None),
            // `Play` means that a replication could not go on, as when it exceeds the limit on events.
            // Another engine may have driven the model there itself. In plain simulation it is an error
            // of the scenario, which the user has to see.
            Err(RunError::Play { .. }) if engine != EngineKind::Simulate => Ok(None),
            Err(other) => Err(other),
        }
    }
}
