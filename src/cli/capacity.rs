//! `quorate capacity`: headroom, the first shortfall under growth, and a purchase schedule.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::output::{self, Output};
use super::presentation;
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Outcome, invocation};
use crate::api::{self, CapacityOptions, CapacityPlan, LossOrder, Lost, Nanos};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::capacity as text;
use quorate_analysis::report::text::summary::capacity as summary;
use std::cell::LazyCell;
use std::path::PathBuf;

/// Arguments of `quorate capacity`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct CapacityArguments {
    /// Scenario file (TOML) in which at least one service has a demand
    scenario: PathBuf,
    /// Loss to plan for: a number of nodes (1 for N+1, 2 for N+2), zone or region
    #[arg(long, value_name = "K", default_value_t)]
    lost: Lost,
    /// Planning horizon, at most 30 [default: 3, or up to the first shortfall]
    #[arg(long, value_name = "N")]
    years: Option<f64>,
    /// Time from order to service, e.g. 8w, or db=12w for one node group (repeatable) [default: 0]
    #[arg(long, value_name = "[GROUP=]TIME")]
    lead_time: Vec<String>,
    /// Each purchase covers at least the growth of this time [default: 90d]
    #[arg(long, value_name = "TIME", value_parser = super::options::duration)]
    cover: Option<Nanos>,
    /// Your price list (TOML) [default: the assumed prices of models/common/cost.toml]
    #[arg(long, value_name = "FILE")]
    cost: Option<PathBuf>,
    /// Utilisation limit for any node, e.g. 70% [default: the scenario's, or 80%]
    #[arg(long, value_name = "SHARE", value_parser = super::load::limit)]
    limit: Option<f64>,
    /// Whether nodes fail at the same time or one after another
    #[arg(long, value_enum, default_value = "at-once")]
    how: LossOrder,
    #[command(flatten)]
    change: ScenarioOptions,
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

/// Plans the capacity and prints the schedule.
pub fn capacity(arguments: &CapacityArguments) -> Outcome {
    let options = CapacityOptions {
        lost: arguments.lost,
        how: arguments.how,
        years: arguments.years,
        limit: arguments.limit,
        lead_time: arguments.lead_time.clone(),
        cover: arguments.cover,
        cost: arguments.cost.clone(),
        seed: arguments.seed,
    };
    options.validate()?;
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let output = arguments.out.as_deref().map(Output::new).transpose()?;
    let mut plan = api::capacity(&design, &options, &Progress::new(design.name(), true))?;
    invocation::record(&mut plan.settings);

    let json = LazyCell::new(|| marked_json(&plan));
    output::print(&match arguments.format {
        Format::Human | Format::Md => presentation::text(
            arguments.format,
            &[&plan],
            &plan.assumed,
            |wording| summary::of(&plan, wording),
            Some(next(arguments, &plan).without_superseded(design.scenario())),
        ),
        Format::Json => json.clone(),
        Format::Csv => text::csv(&plan),
    })?;
    if let Some(output) = output {
        output.text("capacity.json", &json)?;
        output.text("capacity.csv", &text::csv(&plan))?;
        output.charts(&[(
            "capacity",
            pictures::capacity::chart(&plan, presentation::language()),
        )])?;
    }
    Ok(Ending::Ok)
}

/// `run` gives the availability of the design after its first purchases; `explore` shows why a loss
/// takes a service down.
fn next(arguments: &CapacityArguments, plan: &CapacityPlan) -> Next {
    let about = |command| Next::new(command).scenario(&arguments.scenario, &arguments.change);
    let is_down = plan.planned_loss().is_some_and(|row| !row.down.is_empty());
    let next = match plan.purchases.first() {
        None if is_down => about("explore"),
        None => about("run"),
        Some(first) => (plan.purchases.iter())
            .take_while(|purchase| purchase.needed_days == first.needed_days)
            .fold(about("run"), |next, purchase| {
                next.option("set", &purchase.expansion.set)
            }),
    };
    next.keeping(&["lang"])
}
