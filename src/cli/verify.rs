//! `quorate verify`: runs every applicable engine and checks that their results agree.

use super::level::LevelOptions;
use super::next::Next;
use super::options::{self, Format, ScenarioOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Invocation, Outcome};
use crate::api::options::REPLICATIONS;
use crate::api::{self, Verification, VerifyOptions};
use clap::Args;
use quorate_analysis::report::text::{summary, verify as text};
use quorate_core::diagnostic::Diagnosed;
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::verify;

/// Arguments of `quorate verify`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct VerifyArguments {
    /// Scenario file (TOML)
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Simulation runs for each sampling engine [default: the scenario's, or 1000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(REPLICATIONS))]
    replications: Option<u64>,
    #[command(flatten)]
    level: LevelOptions,
    /// Maximum number of states for the solve engine
    #[arg(long, value_name = "N", default_value_t = VerifyOptions::default().states, value_parser = options::states)]
    states: usize,
    #[command(flatten)]
    threads: ThreadOptions,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    /// Folder for the result as JSON and CSV (created if missing)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Hide the progress bar (shown only if stderr is a terminal)
    #[arg(long)]
    no_progress: bool,
}

/// Verifies one scenario.
pub(super) fn execute(arguments: &VerifyArguments, invocation: &Invocation) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let mut presenter = Presenter::new(arguments.format, arguments.out.as_deref(), invocation)?;
    let options = VerifyOptions {
        seed: arguments.seed,
        replications: arguments.replications,
        effort: arguments.level.preset(),
        states: arguments.states,
    };
    let progress = Progress::start(design.name(), arguments.no_progress);
    let mut verification = api::verify(&design, &options, &progress)?;
    invocation.record(&mut verification.settings);
    progress.clear();

    presenter.json("verify.json", &verification)?;
    for engine in &mut verification.engines {
        engine.reword(invocation.wording());
    }
    let summary = |wording| summary::verify::of(&verification, wording);
    let next = || Some(next(arguments, &verification, invocation));
    presenter.text(&[&verification], &verification.assumed, summary, next)?;
    presenter.csv("verify.csv", || text::csv(&verification))?;
    presenter.save()?;
    Ok(ending(&verification))
}

/// Another seed tells a false alarm from a defect. If the engines agree, the result can be used.
fn next(arguments: &VerifyArguments, result: &Verification, invocation: &Invocation) -> Next {
    let about =
        |command| Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change);
    if result.agrees {
        about("run")
    } else {
        about("verify")
            .option("seed", result.seed.wrapping_add(1))
            .keeping(&["replications", "effort", "states"])
    }
}

fn ending(result: &Verification) -> Ending {
    match (result.agrees, result.interrupted) {
        (false, _) => Ending::Disagree,
        (true, true) => Ending::Interrupted,
        (true, false) => Ending::Ok,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disagreement_matters_more_than_an_interruption() {
        let result = |agrees, interrupted| Verification {
            schema: 1,
            scenario: String::new(),
            fingerprint: String::new(),
            seed: 1,
            confidence: 0.999,
            agrees,
            interrupted,
            engines: Vec::new(),
            comparisons: Vec::new(),
            diagnostics: Vec::new(),
            settings: api::Settings::new(),
            assumed: api::Assumed::default(),
        };
        assert_eq!(ending(&result(false, true)), Ending::Disagree);
        assert_eq!(ending(&result(true, true)), Ending::Interrupted);
        assert_eq!(ending(&result(true, false)), Ending::Ok);
    }
}
