//! `quorate run`: simulate one scenario.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{EffortOptions, Format, OutputOptions, ScenarioOptions, ServiceOptions};
use super::output::{self, Output};
use super::progress::Progress;
use super::{Ending, Failure, Outcome, invocation, presentation, say};
use crate::api::{self, RunOptions};
use clap::Args;
use quorate_analysis::report::files::csv;
use quorate_analysis::report::text::summary::{self, claim};
use quorate_runner::runner::RunOutcome;
use std::cell::LazyCell;
use std::path::{Path, PathBuf};
use std::slice;

#[cfg(not(test))]
pub use super::compat::run::*;

/// Arguments of `quorate run`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct RunArguments {
    /// Scenario file (TOML)
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    services: ServiceOptions,
    #[command(flatten)]
    output: OutputOptions,
}

/// Runs one scenario and prints what was found.
pub fn run(arguments: &RunArguments) -> Outcome {
    arguments.effort.start_threads()?;
    let design = load(&arguments.scenario, &arguments.change)?;
    arguments.services.check_designs(&[&design])?;
    arguments.effort.describe(&design);
    let format = arguments.output.format;
    let output = Output::requested(&arguments.output)?;
    let progress = Progress::new(design.name(), arguments.output.no_progress)
        .reading_rows(output.is_some() || format == Format::Csv);
    let options = RunOptions {
        simulation: arguments.effort.simulation(),
    };
    let run = api::run(&design, &options, &progress);
    let simulated = run
        .as_ref()
        .is_ok_and(|run| run.outcome.engine == "simulate");
    progress.finish(arguments.effort.level_in_force().filter(|_| simulated));
    let mut run = run?;
    invocation::record(&mut run.settings);
    let shown = arguments.services.shown(&run.outcome);
    let rows = || csv::replications(slice::from_ref(&run.outcome));
    let json = LazyCell::new(|| marked_json(&run));
    output::print(&match format {
        Format::Human | Format::Md => presentation::text(
            format,
            &[&shown],
            &run.assumed,
            |wording| summary::run::of(&shown, wording),
            next(arguments, &shown),
        ),
        Format::Json => json.clone(),
        Format::Csv => rows(),
    })?;
    if let Some(output) = output {
        output.text("run.json", &json)?;
        output.text("replications.csv", &rows())?;
        output.plots(slice::from_ref(&shown))?;
    }
    Ok(ending_of(run.outcome.interrupted, run.is_imprecise()))
}

/// Reads a design. If an override that looks like a list or a range is refused, points to `sweep`.
pub(super) fn load(path: &Path, change: &ScenarioOptions) -> Result<api::Design, Failure> {
    change.load_without_notes(path).inspect_err(|_| {
        let is_swept = |(_, value): &(String, String)| {
            value.contains("..") || value.contains(',') && !value.contains(['[', '{', '(', '"'])
        };
        if change.set.iter().any(is_swept) {
            let sweep = Next::new("sweep").scenario(path, change).to_string();
            say::diagnostic(&api::Diagnostic::note("set-takes-one-value").value("command", sweep));
        }
    })
}

/// The command that looks into the least available service.
fn next(arguments: &RunArguments, outcome: &RunOutcome) -> Option<Next> {
    let (name, worst) = claim::to_explain(outcome, &claim::worst_first(outcome))?;
    let about = |command| Next::new(command).scenario(&arguments.scenario, &arguments.change);
    let next = if worst.failures_beyond_downtime().is_some() {
        about("load")
    } else if worst.unavailability.estimate > 0.0 {
        about("explain")
            .option("service", name)
            .keeping(&["effort"])
    } else {
        // There is no outage to explain, but a search finds the failures that would cause one.
        about("explore")
    };
    Some(next.keeping(&["lang"]))
}

/// The ending of a run or a comparison. Warns if the precision was missed.
pub(crate) fn ending_of(is_interrupted: bool, is_imprecise: bool) -> Ending {
    if is_interrupted {
        Ending::Interrupted
    } else if is_imprecise {
        say::diagnostic(&api::precision_not_reached());
        Ending::Imprecise
    } else {
        Ending::Ok
    }
}
