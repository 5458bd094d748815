//! `quorate explore`: which node losses a design survives, and which faults do harm.

use super::next::Next;
use super::options::{Format, OutputOptions, ScenarioOptions};
use super::output::Output;
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Failure, Invocation, Outcome, say};
use crate::api::{self, Exploration, ExploreOptions, FullExploration, HarmKind};
use clap::Args;
use quorate_analysis::report::text::{explore as report, harm, summary};
use quorate_core::diagnostic::Diagnosed;
use std::path::PathBuf;

#[cfg(not(test))]
pub use super::compat::commands::explore;

/// Arguments of `quorate explore`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ExploreArguments {
    /// The scenario file (TOML), or @NAME for a built-in one
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    /// Maximum number of nodes lost together [default: 3, fewer in a large cluster]
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u64).range(ExploreOptions::LOST))]
    lost: Option<u64>,
    /// Maximum number of faults in a cut sequence; 0 tries only node losses
    #[arg(long, value_name = "N", default_value_t = ExploreOptions::default().order, value_parser = clap::value_parser!(u64).range(ExploreOptions::ORDER))]
    order: u64,
    /// Timings of heartbeats and health checks to sample if there are too many to try all
    #[arg(long, value_name = "N", default_value_t = ExploreOptions::default().draws, value_parser = clap::value_parser!(u64).range(ExploreOptions::DRAWS))]
    draws: u64,
    /// Multiply the work budget; whatever exceeds it is skipped and reported
    #[arg(long, value_name = "FACTOR", default_value_t = ExploreOptions::default().budget, value_parser = factor)]
    budget: f64,
    /// Random seed for the sampled timings [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Explore only these services and the parts that they depend on
    #[arg(long = "service", value_name = "NAME,...", value_delimiter = ',')]
    services: Vec<String>,
    #[command(flatten)]
    output: OutputOptions,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Explores one scenario and prints what was found.
pub(super) fn execute(arguments: &ExploreArguments, invocation: &Invocation) -> Outcome {
    arguments.threads.start()?;
    let design = arguments.change.load(&arguments.scenario)?;
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let options = ExploreOptions {
        lost: arguments.lost,
        order: arguments.order,
        draws: arguments.draws,
        budget: arguments.budget,
        seed: arguments.seed,
        service: arguments.services.clone(),
    };
    let progress = Progress::start(design.name(), arguments.output.no_progress);
    let mut result = api::explore_with_harm(&design, &options, &progress)?;
    invocation.record(&mut result.exploration.settings);
    progress.clear();

    presenter.json("explore.json", &result)?;
    result.exploration.reword(invocation.wording());
    let exploration = &result.exploration;
    let labels = |service: &str| design.label(service, invocation.language).to_owned();
    let summary =
        |wording| summary::explore::of(exploration, result.harm.as_ref(), &labels, wording);
    let next = || Some(next(&result, arguments, invocation));
    presenter.text(&[&result], &exploration.assumed, summary, next)?;
    presenter.csv("survivability.csv", || report::csv(exploration))?;
    if let Some(output) = presenter.save()? {
        for (name, finding) in harm::scripts(&result) {
            output.text(&name, &finding.script)?;
        }
        scripts(output, exploration, arguments, invocation)?;
    }
    Ok(Ending::ok_unless_interrupted(exploration.interrupted))
}

/// A replay of the smallest cut or the worst harm if scripts are written, or else the overload or
/// the downtime that results.
fn next(result: &FullExploration, arguments: &ExploreArguments, invocation: &Invocation) -> Next {
    let exploration = &result.exploration;
    let command = if summary::explore::misses_outages(exploration) {
        "load"
    } else {
        "run"
    };
    replay_of_harm(result, arguments, invocation)
        .or_else(|| replay_of_smallest_cut(exploration, arguments, invocation))
        .unwrap_or_else(|| {
            Next::new(command, invocation).scenario(&arguments.scenario, &arguments.change)
        })
}

/// The command that replays a script; `None` unless scripts are written.
fn replay_of(file: &str, arguments: &ExploreArguments, invocation: &Invocation) -> Option<Next> {
    let next = Next::new("replay", invocation).scenario(&arguments.scenario, &arguments.change);
    let next = next.path(&arguments.output.out.as_ref()?.join(file));
    Some(next.options("seed", arguments.seed))
}

/// The replay of the worst harm to data, which takes precedence over any cut sequence.
fn replay_of_harm(
    result: &FullExploration,
    arguments: &ExploreArguments,
    invocation: &Invocation,
) -> Option<Next> {
    let (file, worst) = harm::scripts(result)
        .find(|(_, finding)| finding.harm != HarmKind::Outage && finding.not_modelled.is_empty())?;
    let next = replay_of(&file, arguments, invocation)?;
    Some(match worst.replication {
        0 => next,
        last => next.option("replications", last + 1),
    })
}

fn replay_of_smallest_cut(
    exploration: &Exploration,
    arguments: &ExploreArguments,
    invocation: &Invocation,
) -> Option<Next> {
    let services = exploration.start.iter();
    let cuts = services.filter_map(|(name, _)| summary::explore::smallest_cut(exploration, name));
    let smallest = cuts.map(|(_, cut)| cut).min_by_key(|cut| cut.order);
    let is_meant = |(_, script): &(String, &str)| smallest.is_none_or(|cut| cut.script == *script);
    let (file, _) = report::scripts(exploration).find(is_meant)?;
    let next = replay_of(&file, arguments, invocation)?;
    // A cut that depends on chance may not stop the service in the first run.
    Some(if smallest.is_some_and(|cut| cut.depends_on_chance()) {
        next.option("replications", 20)
    } else {
        next
    })
}

/// Writes a fault script for each cut sequence, and says how to replay one unless the summary has.
fn scripts(
    output: &Output,
    exploration: &Exploration,
    arguments: &ExploreArguments,
    invocation: &Invocation,
) -> Result<(), Failure> {
    for (name, script) in report::scripts(exploration) {
        output.text(&name, script)?;
    }
    let has_summary = arguments.output.format == Format::Human && !invocation.wants_details;
    if let Some(replay) =
        replay_of_smallest_cut(exploration, arguments, invocation).filter(|_| !has_summary)
    {
        let replay = replay.without_language();
        say::note(&format!("each cut sequence is a fault script: {replay}"));
    }
    Ok(())
}

fn factor(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(factor) if ExploreOptions::is_budget(factor) => Ok(factor),
        _ => Err(format!(
            "expected a factor above 0 and at most {}, e.g. 10",
            ExploreOptions::MAX_BUDGET
        )),
    }
}
