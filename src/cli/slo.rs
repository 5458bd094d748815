//! `quorate slo`: the probability that a month or a year breaches its SLO.

use super::next::Next;
use super::options::{EffortOptions, OutputOptions, ScenarioOptions, ServiceOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::targets::{self, Target};
use super::{Ending, Invocation, Outcome};
use crate::api::{self, Nanos, SloOptions, SloReport};
use clap::Args;
use quorate_analysis::report::text::slo as text;
use quorate_analysis::report::text::summary::slo as summary;
use quorate_core::diagnostic::Diagnosed;
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::slo;

/// Arguments of `quorate slo`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct SloArguments {
    /// Scenario file (TOML)
    scenario: PathBuf,
    /// Availability SLO or SLA for each month and year, e.g. 99.9%, or a latency objective
    /// [default: `target` of the service, the availability that it claims, or 99.9%]
    #[arg(long, value_name = "TARGET", value_parser = Target::parse)]
    target: Option<Target>,
    /// Latency objective, e.g. "99% under 300ms"; slow and failed requests count against it
    /// [default: `latency` of the demand]
    #[arg(long, value_name = "OBJECTIVE")]
    latency: Option<String>,
    /// Use the demand that [load] growth gives after this time, e.g. 1y (same as --set
    /// load.after=...)
    #[arg(long, value_name = "TIME", value_parser = super::options::duration)]
    after: Option<Nanos>,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    services: ServiceOptions,
    #[command(flatten)]
    output: OutputOptions,
}

/// Simulates the scenario and prints how its months and years meet the objective.
pub(super) fn execute(arguments: &SloArguments, invocation: &Invocation) -> Outcome {
    let (target, latency) = targets::split(arguments.target.as_ref(), arguments.latency.as_ref())?;
    let options = SloOptions {
        target,
        latency,
        after: arguments.after,
        service: arguments.services.only.clone(),
        simulation: arguments.effort.simulation(),
    };
    options.validate()?;
    arguments.effort.start_threads()?;
    let design = arguments.change.load_without_notes(&arguments.scenario)?;
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let progress = Progress::start(design.name(), arguments.output.no_progress);
    let mut report = api::slo(&design, &options, &progress)?;
    invocation.record(&mut report.settings);
    progress.finish(arguments.effort.level_in_force());

    presenter.json("slo.json", &report)?;
    report.reword(invocation.wording());
    let summary = |wording| summary::of(&report, wording);
    let next = || next(arguments, &report, invocation);
    presenter.text(&[&report], &report.assumed, summary, next)?;
    presenter.unsaved_csv(|| text::csv(&report))?;
    presenter.save()?;
    Ok(Ending::ok_unless_interrupted(report.interrupted))
}

/// `plan` sizes a design for a latency objective; `advise` improves its availability.
fn next(arguments: &SloArguments, report: &SloReport, invocation: &Invocation) -> Option<Next> {
    let service = text::by_risk(report).first()?.service;
    let has_latency = report.latency(service).is_some();
    let command = if has_latency { "plan" } else { "advise" };
    let next = Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change);
    let next = next.option("service", service);
    if has_latency {
        return Some(next.keeping(&["target", "latency", "after"]));
    }
    let after = invocation.typed_text("after");
    let set = after.map(|after| format!("load.after={after}"));
    Some(next.options("set", set))
}
