//! `quorate claims`: checks the claims that a document makes about a design.

use super::level::LevelOptions;
use super::next::Next;
use super::options::{Format, OutputOptions};
use super::presentation::{self, Presenter};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Invocation, Outcome, output, say};
use crate::api::options::REPLICATIONS;
use crate::api::{self, ClaimReport, ClaimVerdict, ClaimsOptions, ClaimsReport};
use clap::Args;
use quorate_analysis::report::command_line::CommandLine;
use quorate_analysis::report::text::claims as text;
use quorate_analysis::report::text::details::WithTimelines;
use quorate_analysis::report::text::summary::claims as summary;
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::claims;

/// The name of the result in the output folder.
const RESULT: &str = "claims.json";

/// Arguments of `quorate claims`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ClaimsArguments {
    /// Claims files, or folders that contain a claims.toml directly or in a subfolder
    #[arg(required = true, num_args = 1..=64)]
    places: Vec<PathBuf>,
    /// Check only these claims
    #[arg(long = "claim", value_name = "ID,...", value_delimiter = ',')]
    only: Vec<String>,
    /// Random seed [default: each scenario's own, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Number of simulation runs for each design [default: the scenario's own, and more if a claim
    /// stays undecided]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(REPLICATIONS))]
    replications: Option<u64>,
    #[command(flatten)]
    level: LevelOptions,
    /// Number of simulation runs for each fault script and each loss of nodes
    #[arg(long, value_name = "N", default_value_t = ClaimsOptions::default().plays, value_parser = clap::value_parser!(u64).range(ClaimsOptions::PLAYS))]
    plays: u64,
    /// Print the details, with the timeline of each counter-example
    #[arg(long)]
    timelines: bool,
    #[command(flatten)]
    output: OutputOptions,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Checks claims and prints the verdicts.
pub(super) fn execute(arguments: &ClaimsArguments, invocation: &Invocation) -> Outcome {
    arguments.threads.start()?;
    let options = ClaimsOptions {
        claim: arguments.only.clone(),
        seed: arguments.seed,
        replications: arguments.replications,
        effort: arguments.level.preset(),
        plays: arguments.plays,
    };
    let mut presenter = Presenter::of(&arguments.output, invocation)?;
    let progress = Progress::start("claims", arguments.output.no_progress);
    let mut report = api::claims(&arguments.places, &options, &progress)?;
    invocation.record(&mut report.settings);
    progress.finish(options.replications.is_none().then_some(arguments.level));
    for claim in &mut report.claims {
        add_commands(claim, arguments.output.out.as_deref());
    }
    if arguments.timelines && arguments.output.format == Format::Human {
        output::print(&invocation.in_full(Format::Human, &[&WithTimelines(&report)]))?;
    } else {
        let summary = |wording| summary::of(&report, wording);
        let next = || next(arguments, &report, invocation);
        presenter.text(&[&report], &report.assumed, summary, next)?;
    }
    presenter.json(RESULT, &report)?;
    presenter.unsaved_csv(|| text::csv(&report))?;
    let earlier = arguments.output.out.as_ref().map(|out| out.join(RESULT));
    if let Some(earlier) = earlier.filter(|earlier| report.interrupted && earlier.exists()) {
        say::note(&format!(
            "{} was not overwritten, because this check was interrupted",
            earlier.display()
        ));
    } else if let Some(output) = presenter.save()? {
        for claim in &report.claims {
            for (kind, example) in claim.examples() {
                output.text(&script_name(kind, &claim.id), &example.script)?;
            }
        }
    }
    let refuted = report
        .claims
        .iter()
        .any(|claim| claim.verdict == ClaimVerdict::Refuted);
    Ok(if report.interrupted {
        Ending::Interrupted
    } else if refuted {
        Ending::Refuted
    } else {
        Ending::Ok
    })
}

/// The counter-example of the most urgent claim, or else the evidence for all of them.
fn next(
    arguments: &ClaimsArguments,
    report: &ClaimsReport,
    invocation: &Invocation,
) -> Option<Next> {
    let first = *summary::by_urgency(report).first()?;
    let next = Next::new("claims", invocation).paths(&arguments.places);
    let next = match (&first.counterexample, &arguments.only[..]) {
        // `--claim` splits its value at commas.
        (Some(_), _) if !first.id.contains(',') => {
            next.option("claim", &first.id).word("--timelines")
        }
        (_, []) => next.word("--details"),
        (_, only) => next.option("claim", only.join(",")).word("--details"),
    };
    Some(next.keeping(&["seed", "replications", "plays", "effort"]))
}

fn script_name(kind: &str, id: &str) -> String {
    format!("{kind}-{id}.toml")
}

/// Adds the commands that reproduce the evidence. Scripts can be replayed only from an output folder.
fn add_commands(claim: &mut ClaimReport, folder: Option<&Path>) {
    if let Some(nearest) = &mut claim.nearest_change {
        nearest.command = nearest.variant.as_ref().map(|variant| {
            let line = CommandLine::new("run", &[&variant.scenario]);
            with_design(line, variant.profile.as_ref(), &variant.set)
        });
    }
    let Some(folder) = folder else {
        return;
    };
    let id = claim.id.clone();
    for (kind, example) in claim.examples_mut() {
        let script = folder.join(script_name(kind, &id)).display().to_string();
        let mut line = CommandLine::new("replay", &[&example.scenario, &script]);
        line.add_option("seed", example.seed);
        line.add_option("replications", example.replication + 1);
        example.command = Some(with_design(line, example.profile.as_ref(), &example.set));
    }
}

/// The command with the profile and the overrides of its design.
fn with_design(mut line: CommandLine, profile: Option<&String>, set: &[String]) -> String {
    line.add_options("profile", profile);
    line.add_options("set", set);
    line.to_string()
}
