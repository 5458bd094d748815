//! Chooses the engine for a whole run. It takes the first of these that applies, because each is more
//! precise for its cost than the next:
//!
//! 1. the exact solution of a small continuous-time Markov chain;
//! 2. importance splitting, if a pilot run shows that simulation cannot reach the requested
//!    precision in reasonable time;
//! 3. plain discrete-event simulation.

use super::CentralEstimator;
use crate::estimators::simulation;
use crate::estimators::solver::{self, SolveError};
use crate::execution::{RunConfig, RunError};
use crate::plan::{VarianceReduction, applicability};
use crate::record::RunOutcome;
use crate::record::refinement::with_exact_means;
use quorate_core::diagnostic::Diagnostic;
use quorate_engine::engine::solve::Limits;
use quorate_model::model::with_width;

/// Largest state space that the automatic choice solves; it takes about a second.
const AUTO_STATES: usize = 20_000;
/// Memory limit of that state space, in bytes.
const AUTO_BYTES: usize = 256 << 20;
/// A cluster whose node sets need more than one word has large states, whereas simulating it needs a few
/// megabytes. So the solver gives up on it early.
const AUTO_BYTES_IF_LARGE: usize = AUTO_BYTES / 64;
/// Replications of the pilot run that measures how rare outages are. It sees an outage that occurs in 1%
/// of them with a probability of 92%.
const PILOT_REPLICATIONS: u64 = 256;
/// Splitting is chosen if simulation would need this many times the replications of the pilot run. The
/// pilot's error is then 14 times the requested one.
const MAX_PILOT_MULTIPLE: f64 = 200.0;

impl CentralEstimator<'_> {
    /// The run of the engine that suits the scenario, with a note that says which and why.
    pub fn automatic(&self) -> Result<RunOutcome, RunError> {
        let not_solved = match self.solve_exactly() {
            Ok(exact) => return self.with_simulated_lengths(exact),
            Err(SolveError::Refused(refusal)) => refusal.reason,
            Err(SolveError::Failed(error)) => return Err(error),
        };
        let too_slow = match self.pilot_run()? {
            Some(pilot) if pilot.interrupted => return Ok(pilot),
            pilot => pilot.and_then(|pilot| why_simulation_is_too_slow(&pilot, self.config)),
        };
        // Splitting is only an attempt to save time. If it fails for any reason, simulation takes over,
        // and reports an error of the scenario or an interruption itself.
        if let Some(too_slow) = too_slow
            && let Ok(split) = self.by_rare_events(VarianceReduction::Splitting)
        {
            let note = Diagnostic::note("auto-took-rare")
                .value("reason", not_solved)
                .value("simulation", too_slow);
            // Splitting does not model load, so a simulation adds the figures of the clients' requests.
            return self.with_simulated_requests(split.with_first_diagnostics([note]));
        }
        let note = Diagnostic::note("auto-took-simulate").value("reason", not_solved);
        Ok(self.simulate()?.with_first_diagnostics([note]))
    }

    /// The exact solution, if the chain is small and omits nothing that the scenario has, such as load
    /// or maintenance.
    fn solve_exactly(&self) -> Result<RunOutcome, SolveError> {
        if let Some(omission) = applicability::omission(self.scenario) {
            return Err(SolveError::refused(omission));
        }
        let limits = Limits {
            states: AUTO_STATES,
            bytes: with_width!(self.scenario, narrow => AUTO_BYTES, wide => AUTO_BYTES_IF_LARGE),
            // Refuse a chain that would need any approximation.
            exact: true,
            // Also compute the distribution of one year's downtime, which a simulation would report
            // too.
            years: true,
            ..Limits::default()
        };
        solver::try_run(
            self.scenario,
            self.files,
            self.config,
            &limits,
            self.observer,
        )
    }

    /// Adds the distribution of outage lengths from a simulation, because a chain has no individual
    /// outages. A user who asks for a precision wants just the means.
    fn with_simulated_lengths(&self, exact: RunOutcome) -> Result<RunOutcome, RunError> {
        let simulates = self.config.relative_error.is_none();
        let run = if simulates {
            with_exact_means(self.simulate()?, exact)
        } else {
            exact
        };
        let note = Diagnostic::note("auto-took-solve").value("lengths_simulated", simulates);
        Ok(run.with_first_diagnostics([note]))
    }

    /// A short simulation, if a precision is requested and splitting might reach it sooner.
    fn pilot_run(&self) -> Result<Option<RunOutcome>, RunError> {
        if self.config.relative_error.is_none() || !applicability::can_split(self.scenario) {
            return Ok(None);
        }
        let short = RunConfig {
            replications: self.config.replications.min(PILOT_REPLICATIONS),
            relative_error: None,
            ..*self.config
        };
        simulation::run(self.scenario, self.files, &short, self.observer).map(Some)
    }
}

/// A note that says why simulation cannot reach the requested precision within its limit; none if it
/// can.
fn why_simulation_is_too_slow(pilot: &RunOutcome, config: &RunConfig) -> Option<Diagnostic> {
    let (done, error) = (pilot.replications as f64, pilot.worst_relative_error());
    // The error falls with the square root of the replications. It is infinite if the pilot saw no
    // outage.
    let needed = done * (error / config.relative_error?).powi(2);
    let too_many = needed > (config.limit as f64).min(MAX_PILOT_MULTIPLE * done);
    too_many.then(|| {
        if error.is_finite() {
            Diagnostic::note("pilot-too-imprecise").value("replications", needed.round())
        } else {
            Diagnostic::note("pilot-saw-no-outage").value("replications", pilot.replications)
        }
    })
}
