//! `quorate backtest`: recorded outages, replayed through a design.

use super::next::Next;
use super::options::{Format, OutputOptions, ScenarioOptions, ServiceOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::record_options::{self, RecordArguments};
use super::threads::ThreadOptions;
use super::{Ending, Invocation, Outcome, say};
use crate::api::{self, Backtest, BacktestOptions};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::{backtest as text, summary};
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::backtest;

/// A shorter record is not worth splitting.
const YEARS_TO_SPLIT: f64 = 0.25;

/// Arguments of `quorate backtest`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct BacktestArguments {
    /// Scenario file (TOML), or @NAME for a built-in one
    scenario: PathBuf,
    /// Outage records, in any format that `fit` reads; - for standard input
    #[arg(required = true, value_name = "RECORD")]
    records: Vec<PathBuf>,
    /// Fit on the time before this date, and compare the forecast with a replay of the time after
    #[arg(long, value_name = "DATE")]
    split: Option<String>,
    /// The recorded name of a node of the design, e.g. db1=pg-01; db1=none if it never failed
    #[arg(long, value_name = "NODE=NAME,...", value_delimiter = ',', value_parser = pair)]
    map: Vec<(String, String)>,
    /// Draw nodes from the whole fleet even if the record has their names
    #[arg(long)]
    ignore_names: bool,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    services: ServiceOptions,
    /// Number of simulation runs [default: 100 to 4000, depending on their cost]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(BacktestOptions::REPLICATIONS))]
    replications: Option<u64>,
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    #[command(flatten)]
    threads: ThreadOptions,
    #[command(flatten)]
    output: OutputOptions,
    #[command(flatten)]
    record: RecordArguments,
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let names = text.split_once('=').map(|(a, b)| (a.trim(), b.trim()));
    let names = names.filter(|(a, b)| !a.is_empty() && !b.is_empty());
    let names = names.map(|(a, b)| (a.to_owned(), b.to_owned()));
    names.ok_or("write the node of the design, =, and its name in the record, e.g. db1=pg-01")
}

/// Replays the records and prints what each service would have done.
pub(super) fn execute(arguments: &BacktestArguments, invocation: &Invocation) -> Outcome {
    let options = BacktestOptions {
        record: arguments.record.options(),
        split: arguments.split.clone(),
        map: arguments.map.clone(),
        ignore_names: arguments.ignore_names,
        replications: arguments.replications,
        seed: arguments.seed,
        service: arguments.services.only.clone(),
    };
    options.validate()?;
    arguments.threads.start()?;
    let design = arguments.change.load_without_notes(&arguments.scenario)?;
    let records = record_options::read(&arguments.records)?;
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let progress = Progress::start(design.name(), arguments.output.no_progress);
    let mut result = api::backtest(&design, &records, &options, &progress)?;
    invocation.record(&mut result.settings);
    progress.finish(None);

    presenter.json("backtest.json", &result)?;
    let summary = |wording| summary::backtest::of(&result, design.scenario(), wording);
    let next = || Some(next(arguments, &result, invocation));
    presenter.text(&[&result], &result.assumed, summary, next)?;
    presenter.csv("backtest-outages.csv", || text::csv(&result))?;
    if arguments.output.format == Format::Csv {
        say::diagnostics_of_result(&result.diagnostics);
    }
    if let Some(output) = presenter.save()? {
        output.charts(&pictures::backtest::charts(&result, invocation.language))?;
    }
    Ok(Ending::ok_unless_interrupted(result.interrupted))
}

/// Suggests splitting the record in the middle; after that, `explain` for the causes that it lacks.
fn next(arguments: &BacktestArguments, result: &Backtest, invocation: &Invocation) -> Next {
    if arguments.split.is_some() || result.years < YEARS_TO_SPLIT {
        let explain = Next::new("explain", invocation);
        return explain.scenario(&arguments.scenario, &arguments.change);
    }
    let (from_s, to_s) = result.period_s;
    let middle = result.zone.date(from_s.midpoint(to_s));
    // Repeat the typed command, with the new option before any `--`.
    let words = invocation.words_after("backtest");
    let options_end = words.iter().position(|word| word == "--");
    let (before, after) = words.split_at(options_end.unwrap_or(words.len()));
    let next = Next::new("backtest", invocation).typed_words(before);
    next.option("split", middle).typed_words(after)
}
