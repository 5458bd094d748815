//! `quorate replay`: a fault script decides what breaks, and when.

mod measured;

use super::next::Next;
use super::options::{Format, ScenarioOptions, ServiceOptions};
use super::output::Output;
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Failure, Invocation, Outcome, output, say};
use crate::api::{self, Replay, ReplayOptions, Source};
use clap::Args;
use quorate_analysis::report::files::trace;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::{replay as text, replay_load, summary};
use quorate_core::diagnostic::{Diagnostic, Language};
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::replay;

/// Arguments of `quorate replay`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ReplayArguments {
    /// The scenario file (TOML), or @NAME for a built-in one
    scenario: PathBuf,
    /// The fault script (TOML)
    faults: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    services: ServiceOptions,
    /// Number of simulation runs; each has different timing of heartbeats and health checks
    /// [default: 1; with --measured, 101]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(ReplayOptions::REPLICATIONS))]
    replications: Option<u64>,
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    /// Write the first simulation run as a trace for ui.perfetto.dev
    #[arg(long, value_name = "FILE")]
    trace: Option<PathBuf>,
    /// Folder for the result as JSON and CSV, and for figures (created if missing)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Show the full timeline with every signal, not only those that the services use
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    threads: ThreadOptions,
    #[command(flatten)]
    drill: measured::MeasuredArguments,
}

/// Replays the script and prints the timeline.
pub(super) fn execute(arguments: &ReplayArguments, invocation: &Invocation) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let script = Source::from_path(&arguments.faults)?;
    let mut presenter = Presenter::new(arguments.format, arguments.out.as_deref(), invocation)?;
    if let Some(log) = &arguments.drill.measured {
        return measured::compare(arguments, &design, &script, log, presenter, invocation);
    }
    let options = ReplayOptions {
        replications: arguments
            .replications
            .unwrap_or(ReplayOptions::default().replications),
        seed: arguments.seed,
        service: arguments.services.only.clone(),
        all: arguments.all,
    };
    let replay = api::replay(
        &design,
        &script,
        &options,
        &Progress::start(design.name(), true),
    )?;

    if let (Some(path), Some(timeline)) = (&arguments.trace, replay.timelines.first()) {
        super::overwrite::refuse_input(path, invocation)?;
        super::overwrite::write(path, &trace::encode(timeline))?;
    }
    let labels = |service: &str| design.label(service, invocation.language).to_owned();
    let has_operators = !design.scenario().operators.is_empty();
    // `explore` does not model overload.
    let command = if replay.timelines.iter().any(|run| run.has_overload()) {
        "load"
    } else {
        "explore"
    };
    let next = Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change);
    if arguments.all && arguments.format == Format::Human {
        // The summary shows no signals.
        output::print(&invocation.in_full(Format::Human, &[&replay]))?;
    } else {
        let summary = |wording| summary::replay::of(&replay, &labels, has_operators, wording);
        let next = || Some(next);
        presenter.text(&[&replay], &replay.assumed, summary, next)?;
    }
    presenter.json("replay.json", &replay)?;
    presenter.csv("replay.csv", || text::csv(&replay.timelines))?;
    if let Some(folder) = presenter.save()? {
        write_load(folder, &replay, invocation.language)?;
    }
    say::diagnostics_of_result(&replay.diagnostics);
    Ok(Ending::ok_unless_interrupted(replay.interrupted))
}

/// Writes the load over time of the first run, as CSV and as a figure for each service.
fn write_load(folder: &Output, replay: &Replay, language: Language) -> Result<(), Failure> {
    let Some(timeline) = replay
        .timelines
        .first()
        .filter(|run| !run.load().is_empty())
    else {
        say::diagnostic(&Diagnostic::note("replay-no-load-figure"));
        return Ok(());
    };
    folder.text("replay-load.csv", &replay_load::csv(timeline))?;
    for (service, samples) in timeline.load() {
        let is_shown = replay.services.is_empty() || replay.services.contains(service);
        if let Some(chart) =
            pictures::replay::chart(replay, service, samples, language).filter(|_| is_shown)
        {
            folder.chart(&format!("replay-{service}"), &chart)?;
        }
    }
    Ok(())
}
