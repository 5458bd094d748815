//! `quorate load`: utilisation and headroom after the loss of nodes (N+1, N+2).

use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::output::{self, Output};
use super::presentation;
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Outcome};
use crate::api::{self, CapacityAnalysis, LoadOptions};
use crate::report::pictures;
use crate::report::text::load as text;
use crate::report::text::numbers::trimmed_percent;
use crate::report::text::summary::load::{self as summary, State};
use crate::scenario::units;
use clap::Args;
use std::path::PathBuf;

pub use crate::api::LossOrder;

crate::compat::old_names!(cli_load);

/// Arguments of `quorate load`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct LoadArguments {
    /// Scenario file (TOML) in which at least one service has a demand
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    /// Whether nodes fail at the same time or one after another
    #[arg(long, value_enum, default_value = "at-once")]
    how: LossOrder,
    /// Maximum number of lost nodes [default: all but one, or 7 in a cluster of more than 10]
    #[arg(long, value_name = "K")]
    most: Option<u16>,
    /// Utilisation limit for any node, e.g. 70% [default: the scenario's, or 80%]
    #[arg(long, value_name = "SHARE", value_parser = limit)]
    limit: Option<f64>,
    /// Random seed for the timing of heartbeats and health checks [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    /// Folder for the result as JSON and CSV, and for the figure (created if missing)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Simulates the losses and prints the utilisation after each.
pub fn load(arguments: &LoadArguments) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let output = arguments.out.as_deref().map(Output::new).transpose()?;
    let options = LoadOptions {
        how: arguments.how,
        most: arguments.most.map(usize::from),
        limit: arguments.limit,
        seed: arguments.seed,
    };
    let capacity = api::load(&design, &options, &Progress::new(design.name(), true))?;

    output::print(&match arguments.format {
        Format::Human => presentation::human(
            |wording| summary::of(&capacity, design.scenario(), wording),
            Some(next(arguments, &capacity)),
            |_| text::human(&capacity),
        ),
        Format::Json => output::json(&capacity),
        Format::Csv => text::csv(&capacity),
        Format::Md => text::markdown(&capacity),
    })?;
    if let Some(output) = output {
        output.text("load.json", &output::json(&capacity))?;
        output.text("load.csv", &text::csv(&capacity))?;
        if let Some(chart) = pictures::load::chart(&capacity) {
            output.chart("load", &chart)?;
        }
    }
    Ok(Ending::Ok)
}

/// Without N+1 capacity, `plan` looks for a size that has it, and `explore` shows why a service stops.
fn next(arguments: &LoadArguments, analysis: &CapacityAnalysis) -> Next {
    let about = |command| Next::new(command).scenario(&arguments.scenario, &arguments.change);
    let problem = summary::first_problem(analysis).filter(|(row, _)| row.lost <= 1);
    let next = match problem {
        Some((_, State::ServiceDown)) => about("explore"),
        Some((row, State::AboveLimit | State::Overloaded)) => {
            let services = row.services.iter().take(1);
            (services.fold(about("plan"), |next, one| {
                next.option("service", &one.service)
            }))
            .option("target", "99.9%")
            .option(
                "utilisation",
                format!("{}%", trimmed_percent(analysis.limit)),
            )
        }
        _ => about("run"),
    };
    next.keeping(&["lang"])
}

fn limit(text: &str) -> Result<f64, String> {
    match units::share(text) {
        Ok(value) if LoadOptions::is_limit(value) => Ok(value),
        _ => Err("expected a share above 0 and at most 1, e.g. 80%".to_owned()),
    }
}
