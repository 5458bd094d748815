//! `quorate replay`: a fault script decides what breaks, and when.

mod measured;

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, ScenarioOptions, ServiceOptions};
use super::output::Output;
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Failure, Outcome, output, presentation, say};
use crate::api::{self, Replay, ReplayOptions, Source};
use clap::Args;
use quorate_analysis::report::files::trace;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::{replay as text, replay_load, summary};
use quorate_core::diagnostic::Diagnostic;
use std::cell::LazyCell;
use std::path::PathBuf;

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
pub fn replay(arguments: &ReplayArguments) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let script = Source::from_path(&arguments.faults)?;
    let folder = arguments.out.as_deref().map(Output::new).transpose()?;
    if let Some(log) = &arguments.drill.measured {
        return measured::compare(arguments, &design, &script, log, folder);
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
        &Progress::new(design.name(), true),
    )?;

    if let (Some(path), Some(timeline)) = (&arguments.trace, replay.timelines.first()) {
        super::overwrite::refuse_input(path)?;
        super::overwrite::write(path, &trace::encode(timeline))?;
    }
    let language = presentation::language();
    let labels = |service: &str| design.label(service, language).to_owned();
    let has_operators = !design.scenario().operators.is_empty();
    // `explore` does not model overload.
    let command = match replay.timelines.iter().any(|run| run.has_overload()) {
        true => "load",
        false => "explore",
    };
    let next = Next::new(command).scenario(&arguments.scenario, &arguments.change);
    let json = LazyCell::new(|| marked_json(&replay));
    output::print(&match arguments.format {
        // The summary shows no signals.
        Format::Human if arguments.all => presentation::in_full(Format::Human, &[&replay]),
        Format::Human | Format::Md => presentation::text(
            arguments.format,
            &[&replay],
            &replay.assumed,
            |wording| summary::replay::of(&replay, &labels, has_operators, wording),
            Some(next.keeping(&["lang"])),
        ),
        Format::Json => json.clone(),
        Format::Csv => text::csv(&replay.timelines),
    })?;
    if let Some(folder) = folder {
        write(&folder, &replay, &json)?;
    }
    say::diagnostics_of_result(&replay.diagnostics);
    Ok(Ending::ok_unless_interrupted(replay.interrupted))
}

fn write(folder: &Output, replay: &Replay, json: &str) -> Result<(), Failure> {
    folder.text("replay.json", json)?;
    folder.text("replay.csv", &text::csv(&replay.timelines))?;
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
            pictures::replay::chart(replay, service, samples, presentation::language())
                .filter(|_| is_shown)
        {
            folder.chart(&format!("replay-{service}"), &chart)?;
        }
    }
    Ok(())
}
