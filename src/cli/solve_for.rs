//! `quorate solve-for`: the value of a setting that just reaches a target.

use super::next::Next;
use super::options::{EffortOptions, OutputOptions, ScenarioOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::report::date;
use super::targets::{self, Target};
use super::{Ending, Invocation, Outcome};
use crate::api::{self, SolveForOptions, SolveForReport};
use clap::Args;
use quorate_analysis::report::text::solve_for as text;
use quorate_analysis::report::text::summary::solve_for as summary;
use quorate_core::diagnostic::Diagnosed;
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::solve_for;

/// Arguments of `quorate solve-for`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct SolveForArguments {
    /// Setting to solve for: mttr (or repair), mtbf (or failure), nodes, demand, or any protocol
    /// parameter or number in the scenario, such as per_server, by name or --set path
    #[arg(value_name = "WHAT")]
    what: String,
    /// Scenario file (TOML)
    scenario: PathBuf,
    /// Availability target, e.g. 99.99%: a share of requests if the service has a demand, else
    /// of time. Or a latency objective [default: `target` of the service]
    #[arg(long, value_name = "TARGET", value_parser = Target::parse)]
    target: Option<Target>,
    /// Latency objective, e.g. "99% under 300ms"; slow and failed requests count against it
    /// [default: `latency` of the demand]
    #[arg(long, value_name = "OBJECTIVE")]
    latency: Option<String>,
    /// Service that must meet the target [default: the main one, or else the last]
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    output: OutputOptions,
}

/// Searches the value and prints it.
pub(super) fn execute(arguments: &SolveForArguments, invocation: &Invocation) -> Outcome {
    let (target, latency) = targets::split(arguments.target.as_ref(), arguments.latency.as_ref())?;
    let options = SolveForOptions {
        what: arguments.what.clone(),
        target,
        latency,
        service: arguments.service.clone(),
        simulation: arguments.effort.simulation(),
    };
    options.validate()?;
    arguments.effort.start_threads()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let progress = Progress::start(design.name(), arguments.output.no_progress);
    let mut report = api::solve_for(&design, &options, &progress)?;
    invocation.record(&mut report.settings);
    progress.finish(arguments.effort.level_in_force());
    presenter.json("solve-for.json", &report)?;
    report.reword(invocation.wording());
    let days = report.demand.and_then(|demand| demand.days);
    let date = days.and_then(|days| match &report.series_end {
        Some(end) => date::after(end, days as u64),
        None => date::in_days(days as u64).ok(),
    });
    let summary = |wording| summary::of(&report, date.as_deref(), wording);
    let next = || {
        let next = next(arguments, &report, options.latency.as_deref(), invocation);
        Some(next.without_superseded(design.scenario()))
    };
    presenter.text(&[&report], &report.assumed, summary, next)?;
    presenter.unsaved_csv(|| text::csv(&report))?;
    presenter.save()?;
    Ok(Ending::ok_unless_interrupted(report.interrupted))
}

/// `run` shows all services with the answer. Without an answer, `explain` shows what else matters.
fn next(
    arguments: &SolveForArguments,
    report: &SolveForReport,
    latency: Option<&str>,
    invocation: &Invocation,
) -> Next {
    let about =
        |command| Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change);
    if !report.reached {
        return about("explain").option("service", &report.service);
    }
    let set = report.turned.iter().filter_map(|setting| {
        let then = setting.then.as_ref().filter(|then| **then != setting.now)?;
        Some(format!("{}={then}", setting.path))
    });
    let objective = |text| format!("service.{}.demand.latency={text}", report.service);
    let set = set.chain(latency.map(objective));
    about("run").options("set", set)
}
