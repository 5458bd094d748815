//! Lazily computed and cached runs and capacity analyses of each design, with two-stage sampling: a
//! claim that the first run leaves undecided gets one larger run. See `docs/explanation/methods.md` for the
//! engines.

use super::{Design, Settings};
use crate::analysis::load::CapacityAnalysis;
use crate::analysis::load::survey_unless;
use crate::engine::loss::Loss;
use crate::engine::solve::Limits;
use crate::experiment::load;
use crate::experiment::part::Read;
use crate::runner::outcome::ServiceOutcome;
use crate::runner::{self, ProgressObserver, RunConfig, RunError, RunOutcome, select, solve};
use crate::scenario::{Files, Scenario};

/// The second stage has this many times the replications of the first.
const EXTENSION: u64 = 8;

/// A Markov chain of up to this many states is solved at once. Larger ones are solved only if
/// simulation leaves a claim undecided, because most bounds are far from the measured value.
const SMALL_CHAIN: usize = 1_000;

/// Runs and surveys, one of each for each design.
pub struct Evidence<'a> {
    settings: Settings,
    progress: &'a dyn ProgressObserver,
    read: Vec<Read>,
    runs: Vec<Option<RunOutcome>>,
    /// For each design, whether its run can no longer be refined.
    is_final: Vec<bool>,
    surveys: Vec<Option<CapacityAnalysis>>,
}

impl<'a> Evidence<'a> {
    /// An empty cache. `read` lists the measures needed from each design.
    pub fn new(
        settings: Settings,
        read: Vec<Read>,
        progress: &'a dyn ProgressObserver,
    ) -> Evidence<'a> {
        let designs = read.len();
        Evidence {
            settings,
            progress,
            read,
            runs: vec![None; designs],
            is_final: vec![false; designs],
            surveys: vec![None; designs],
        }
    }

    /// The run of a design.
    pub fn run(&mut self, index: usize, design: &Design<'_>) -> Result<&RunOutcome, RunError> {
        if self.runs[index].is_none() {
            let config = self.config(design, 1);
            let scenario = self.read[index].of(&design.scenario, design.files);
            let is_small = is_small(&scenario, design.files, &config, self.progress)?;
            self.is_final[index] = is_small;
            let outcome = match is_small {
                true => select::auto(&scenario, design.files, &config, false, self.progress)?,
                false => runner::run(&scenario, design.files, &config, self.progress)?,
            };
            self.keep(index, outcome)?;
        }
        self.runs[index].as_ref().ok_or_else(stopped)
    }

    /// Replaces the run of a design by a second stage: more replications unless the user fixed
    /// their number, and with `thorough` the automatic choice of engine. Returns `false` if already
    /// refined.
    pub fn refine(
        &mut self,
        index: usize,
        design: &Design<'_>,
        thorough: bool,
    ) -> Result<bool, RunError> {
        if self.runs[index].is_none() || self.is_final[index] {
            return Ok(false);
        }
        self.is_final[index] = true;
        let more = match self.settings.replications {
            None => EXTENSION,
            Some(_) => 1,
        };
        let config = self.config(design, more);
        let scenario = self.read[index].of(&design.scenario, design.files);
        let outcome = match thorough {
            true => select::auto(&scenario, design.files, &config, false, self.progress)?,
            false => runner::run(&scenario, design.files, &config, self.progress)?,
        };
        self.keep(index, outcome)?;
        Ok(true)
    }

    fn keep(&mut self, index: usize, outcome: RunOutcome) -> Result<(), RunError> {
        if outcome.interrupted {
            return Err(stopped());
        }
        self.runs[index] = Some(outcome);
        Ok(())
    }

    fn config(&self, design: &Design<'_>, times: u64) -> RunConfig {
        let run = &design.scenario.run;
        let replications = self.settings.replications.unwrap_or(run.replications);
        RunConfig {
            replications: replications.saturating_mul(times),
            relative_error: None,
            limit: replications.saturating_mul(times),
            horizon: run.horizon,
            warm_up: run.warm_up,
            seed: self.settings.seed.unwrap_or(run.seed),
            confidence: run.confidence,
            max_events: run.max_events,
        }
    }

    /// How busy the nodes of a design are after the loss of some of them at once.
    pub fn survey(
        &mut self,
        index: usize,
        design: &Design<'_>,
    ) -> Result<&CapacityAnalysis, RunError> {
        if self.surveys[index].is_none() {
            let question = load::Question {
                most: design.scenario.nodes.len(),
                how: Loss::AtOnce,
                limit: None,
                seed: self.settings.seed.unwrap_or(design.scenario.run.seed),
            };
            let stop = self.progress.stop();
            let found = survey_unless(&design.scenario, design.files, &question, stop)?;
            self.surveys[index] = Some(found);
        }
        self.surveys[index].as_ref().ok_or_else(stopped)
    }
}

/// Whether the scenario has an exact solution of at most `SMALL_CHAIN` states.
fn is_small(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<bool, RunError> {
    if solve::omission(scenario).is_some() {
        return Ok(false);
    }
    let limits = Limits {
        states: SMALL_CHAIN,
        exact: true,
        ..Limits::default()
    };
    match solve::run(scenario, files, config, &limits, progress) {
        Ok(_) => Ok(true),
        Err(RunError::Solve(_)) => Ok(false),
        Err(other) => Err(other),
    }
}

/// The outcome of a service by its name.
pub fn service<'o>(outcome: &'o RunOutcome, name: &str) -> Option<&'o ServiceOutcome> {
    let mut found = outcome.services.iter().filter(|(known, _)| known == name);
    found.next().map(|(_, service)| service)
}

fn stopped() -> RunError {
    RunError::Interrupted
}
