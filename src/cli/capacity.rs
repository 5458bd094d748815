//! `quorate capacity`: headroom, the first shortfall under growth, and a purchase schedule.

use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Invocation, Outcome};
use crate::api::{self, CapacityOptions, CapacityPlan, LossOrder, Lost, Nanos};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::capacity as text;
use quorate_analysis::report::text::summary::capacity as summary;
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::capacity;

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
pub(super) fn execute(arguments: &CapacityArguments, invocation: &Invocation) -> Outcome {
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
    let mut presenter = Presenter::new(arguments.format, arguments.out.as_deref(), invocation)?;
    let mut plan = api::capacity(&design, &options, &Progress::start(design.name(), true))?;
    invocation.record(&mut plan.settings);

    let summary = |wording| summary::of(&plan, wording);
    let next = || Some(next(arguments, &plan, invocation).without_superseded(design.scenario()));
    presenter.text(&[&plan], &plan.assumed, summary, next)?;
    presenter.json("capacity.json", &plan)?;
    presenter.csv("capacity.csv", || text::csv(&plan))?;
    if let Some(output) = presenter.save()? {
        let chart = pictures::capacity::chart(&plan, invocation.language);
        output.charts(&[("capacity", chart)])?;
    }
    Ok(Ending::Ok)
}

/// `run` gives the availability of the design after its first purchases; `explore` shows why a loss
/// takes a service down.
fn next(arguments: &CapacityArguments, plan: &CapacityPlan, invocation: &Invocation) -> Next {
    let about =
        |command| Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change);
    let is_down = plan.planned_loss().is_some_and(|row| !row.down.is_empty());
    match plan.purchases.first() {
        None if is_down => about("explore"),
        None => about("run"),
        Some(first) => plan
            .purchases
            .iter()
            .take_while(|purchase| purchase.needed_days == first.needed_days)
            .fold(about("run"), |next, purchase| {
                next.option("set", &purchase.expansion.set)
            }),
    }
}
