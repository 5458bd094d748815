//! `quorate explain`: why a service is down, or the timeline of one outage.

use super::interrupted::marked_json;
use super::level::LevelOptions;
use super::next::Next;
use super::options::{self, Format, OutputOptions, ScenarioOptions};
use super::output::{self, Output};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Outcome, invocation, presentation, say};
use crate::api::{self, Design, ExplainOptions, Explanation, Nanos, OutageOptions};
use clap::Args;
use quorate_analysis::report::files::trace;
use quorate_analysis::report::text::{self, summary};
use quorate_core::diagnostic::Diagnosed;
use std::cell::LazyCell;
use std::path::PathBuf;

/// Arguments of `quorate explain`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ExplainArguments {
    /// The scenario (TOML)
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    /// The service to explain [default: the first in the scenario]
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// With ranges: find the input values at which this availability, e.g. 99.99%, is just met
    /// [default: the availability that the service claims]
    #[arg(long, value_name = "SHARE", conflicts_with = "timeline", value_parser = options::share)]
    target: Option<f64>,
    /// Show the timeline of the Nth outage, counted across all simulation runs, instead of the
    /// causes of all downtime
    #[arg(long, value_name = "N", group = "timeline", value_parser = clap::value_parser!(u64).range(OutageOptions::OUTAGE))]
    outage: Option<u64>,
    /// Show the timeline of a typical outage of the Nth row of the risk table
    #[arg(long, value_name = "N", group = "timeline", value_parser = clap::value_parser!(u64).range(OutageOptions::OUTAGE))]
    risk: Option<u64>,
    /// With --outage: skip outages shorter than this, e.g. 1min
    #[arg(long, value_name = "TIME", requires = "outage", value_parser = options::duration)]
    at_least: Option<Nanos>,
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Number of simulation runs for each variant of the design [default: the scenario's, at most 100]
    #[arg(long, value_name = "N", conflicts_with = "timeline", value_parser = clap::value_parser!(u64).range(ExplainOptions::REPLICATIONS))]
    replications: Option<u64>,
    #[command(flatten)]
    level: LevelOptions,
    /// With --outage or --risk: show every signal, not only those that the service uses
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    output: OutputOptions,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Explains all downtime of a service, or with `--outage` one outage.
pub fn explain(arguments: &ExplainArguments) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let output = Output::requested(&arguments.output)?;
    match (arguments.outage, arguments.risk) {
        (None, None) => all_downtime(arguments, &design, output),
        (number, _) => one_outage(arguments, number.unwrap_or(1), &design, output),
    }
}

fn all_downtime(arguments: &ExplainArguments, design: &Design, output: Option<Output>) -> Outcome {
    let options = ExplainOptions {
        service: arguments.service.clone(),
        target: arguments.target,
        replications: arguments.replications,
        effort: arguments.level.preset(),
        seed: arguments.seed,
    };
    let progress = Progress::new(design.name(), arguments.output.no_progress);
    let mut explanation = api::explain(design, &options, &progress)?;
    invocation::record(&mut explanation.settings);
    progress.finish(arguments.replications.is_none().then_some(arguments.level));

    let json = marked_json(&explanation);
    explanation.reword(presentation::wording());
    output::print(&match arguments.output.format {
        Format::Human | Format::Md => presentation::text(
            arguments.output.format,
            &[&explanation],
            &explanation.assumed,
            |wording| summary::explain::of(&explanation, wording),
            Some(next(arguments, &explanation)),
        ),
        Format::Json => json.clone(),
        Format::Csv => text::explain::csv(&explanation),
    })?;
    if let Some(output) = output {
        output.text("reasons.json", &json)?;
    }
    Ok(Ending::ok_unless_interrupted(explanation.interrupted))
}

/// `advise` for a service with downtime; else `explore`, which finds the faults that would stop it.
fn next(arguments: &ExplainArguments, explanation: &Explanation) -> Next {
    let is_down = (explanation.downtime_s_per_year).is_some_and(|downtime| downtime.estimate > 0.0);
    Next::new(if is_down { "advise" } else { "explore" })
        .scenario(&arguments.scenario, &arguments.change)
        .option("service", &explanation.service)
        .keeping(&["lang"])
}

fn one_outage(
    arguments: &ExplainArguments,
    number: u64,
    design: &Design,
    output: Option<Output>,
) -> Outcome {
    let options = OutageOptions {
        service: arguments.service.clone(),
        outage: number,
        risk: arguments.risk,
        at_least: arguments.at_least,
        seed: arguments.seed,
        all: arguments.all,
    };
    let mut report = api::outage(design, &options, &Progress::new(design.name(), true))?;
    invocation::record(&mut report.settings);

    say::diagnostics_of_result(&report.diagnostics);
    let language = presentation::language();
    let labels = |service: &str| design.label(service, language).to_owned();
    let next = Next::new("explain").scenario(&arguments.scenario, &arguments.change);
    let json = LazyCell::new(|| marked_json(&report));
    output::print(&match arguments.output.format {
        // The summary shows no signals.
        Format::Human if arguments.all => presentation::in_full(Format::Human, &[&report]),
        Format::Human | Format::Md => presentation::text(
            arguments.output.format,
            &[&report],
            &report.assumed,
            |wording| summary::outage::of(&report, &labels, wording),
            Some(next.option("service", &report.service).keeping(&["lang"])),
        ),
        Format::Json => json.clone(),
        Format::Csv => text::replay::csv(std::slice::from_ref(&report.timeline)),
    })?;
    if let Some(output) = output {
        output.text("explain.json", &json)?;
        output.bytes("outage.perfetto-trace", &trace::encode(&report.timeline))?;
        say::note("open outage.perfetto-trace in ui.perfetto.dev");
    }
    Ok(Ending::Ok)
}
