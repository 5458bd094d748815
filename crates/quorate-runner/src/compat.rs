//! Released functions and methods that the program itself no longer uses. Each is a thin wrapper.
//!
//! To *refine* a simulated mean is to replace it by a more precise one, from a Markov solver,
//! importance splitting or more replications. *Central values* are the best guesses of uncertain inputs.

use crate::estimators::central::CentralEstimator;
use crate::estimators::simulation;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::plan::{Budget, Engine, EngineChoice, Plan, Purpose, Task};
use crate::record::RunOutcome;
use quorate_core::diagnostic::Diagnosed;
use quorate_core::scenario::{Files, Scenario};

fn estimator<'a>(
    scenario: &'a Scenario,
    files: &'a dyn Files,
    config: &'a RunConfig,
    observer: &'a dyn ProgressObserver,
) -> CentralEstimator<'a> {
    CentralEstimator {
        scenario,
        files,
        config,
        observer,
    }
}

fn plan(choice: EngineChoice, purpose: Purpose, scenario: &Scenario, config: &RunConfig) -> Plan {
    let task = Task {
        choice,
        purpose,
        ..Task::of_baseline(config)
    };
    Plan::new(&task, scenario)
}

/// Runs a scenario with the engine that suits it, and adds a note that says which and why.
pub fn auto(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    fixed_sample_size: bool,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let estimator = estimator(scenario, files, config, observer);
    if fixed_sample_size {
        estimator.simulate()
    } else {
        estimator.automatic()
    }
}

/// [`auto`], followed by [`refine`] unless the user fixed the sample size or the precision.
pub fn auto_refined(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    fixed_sample_size: bool,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let choice = EngineChoice {
        engine: Engine::Auto,
        // `counted` means that the number of replications is fixed.
        counted: fixed_sample_size,
    };
    let plan = plan(choice, Purpose::Alone, scenario, config);
    estimator(scenario, files, config, observer).estimate(&plan)
}

/// Simulates a scenario and [refines](refine) the means of the `wanted` services. Unlike
/// [`refine`], it returns a result that is ready to show, with service labels and causes as text.
pub fn simulate_refined(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    wanted: &dyn Fn(&str) -> bool,
    budget: &Budget,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let estimator = estimator(scenario, files, config, observer);
    let run = estimator.simulate()?;
    if run.replications == 0 {
        return Err(RunError::Interrupted);
    }
    // `in_words` adds those texts. It comes last, because the main causes depend on the final means.
    Ok(estimator.refined(run, wanted, budget)?.in_words(scenario))
}

/// Replaces the simulated means of the `wanted` services by the best estimates within the budget.
/// Outage lengths, months, load and the rows of replications remain those of the simulation. If it
/// is interrupted, it keeps what it has and marks the outcome.
pub fn refine(
    outcome: &mut RunOutcome,
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    wanted: &dyn Fn(&str) -> bool,
    budget: &Budget,
    observer: &dyn ProgressObserver,
) -> Result<(), RunError> {
    let estimator = estimator(scenario, files, config, observer);
    *outcome = estimator.refined(outcome.clone(), wanted, budget)?;
    Ok(())
}

impl EngineChoice {
    /// Runs a single design at its central values.
    pub fn alone(
        self,
        scenario: &Scenario,
        files: &dyn Files,
        config: &RunConfig,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        self.run_for(Purpose::Alone, estimator(scenario, files, config, observer))
    }

    /// Runs one of several designs, which share common random numbers.
    pub fn among_many(
        self,
        scenario: &Scenario,
        files: &dyn Files,
        config: &RunConfig,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        self.run_for(Purpose::Point, estimator(scenario, files, config, observer))
    }

    /// Plans and estimates a run. `Purpose::Point` is one point of a sweep, which gets all the
    /// configured replications so that it pairs with the other points.
    fn run_for(
        self,
        purpose: Purpose,
        estimator: CentralEstimator<'_>,
    ) -> Result<RunOutcome, RunError> {
        let plan = plan(self, purpose, estimator.scenario, estimator.config);
        let run = estimator.estimate(&plan)?;
        // `described` adds the labels and causes as text, and the scenario's own warnings if the plan wants them.
        Ok(run.described(estimator.scenario, plan.warnings))
    }
}

impl RunOutcome {
    /// For a result that was computed without load: adds a warning if a short simulation with
    /// load shows that many more requests of `service` fail than its downtime explains.
    pub fn warn_of_failed_requests(
        &mut self,
        scenario: &Scenario,
        files: &dyn Files,
        service: &str,
        config: &RunConfig,
        observer: &dyn ProgressObserver,
    ) -> Result<(), RunError> {
        /// Enough to detect an overload that matters, and cheap compared with the caller's own run.
        const REPLICATIONS: u64 = 16;
        let mut specs = scenario.services.iter();
        if !self.interrupted && specs.any(|spec| spec.name == service && spec.demand.is_some()) {
            let config = RunConfig {
                replications: config.replications.min(REPLICATIONS),
                relative_error: None,
                ..*config
            };
            match simulation::run(scenario, files, &config, observer) {
                // The caller keeps what it has.
                Err(RunError::Interrupted) => {}
                run => self.diagnose(run?.failed_requests_warning(service)),
            }
        }
        Ok(())
    }
}
