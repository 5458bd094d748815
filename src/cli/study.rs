//! `quorate study`, `merge` and `reproduce`: many designs out of one file, on one machine or many.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{self, EffortOptions, Format};
use super::progress::{self, Progress};
use super::rows::{BestPoint, RowOptions};
use super::submit::{Jobs, submit};
use super::sweep::shard;
use super::threads::ThreadOptions;
use super::{
    Arguments, Command, Ending, Invocation, Outcome, output, presentation, say, study_plan,
};
use crate::api::{
    self, MergeOptions, Nanos, ReproduceOptions, SimulationOptions, Source, StudyOptions,
};
use crate::render::sweep_summary;
use clap::{Args, Parser, Subcommand};
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::{merge, reproduce, study};

/// The most points in the terminal's table, if a folder holds all of them.
const MAX_SHOWN: usize = 50;

/// Arguments of `quorate study`.
#[derive(Clone, Debug, Args)]
#[command(args_conflicts_with_subcommands = true, args = presentation::options())]
pub struct StudyArguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// Study file (TOML)
    study: Option<PathBuf>,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    output: RowOptions,
    /// Compute only part K of N (parts take about equal time); `quorate merge` combines them
    #[arg(long, value_name = "K/N", value_parser = shard)]
    shard: Option<(usize, usize)>,
    /// Stop after this time, e.g. 8h; with --out, the same command resumes
    #[arg(long, value_name = "TIME", value_parser = options::duration)]
    time_limit: Option<Nanos>,
}

/// What else can be done with a study.
#[derive(Clone, Debug, Subcommand)]
enum Action {
    /// Estimate the number of points, the run time and the size of the output
    Plan(study_plan::PlanArguments),
    /// Submit a study to Slurm as a job array
    Submit(Jobs),
}

/// Arguments of `quorate merge`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct MergeArguments {
    /// Folders of the parts, written by `quorate study --shard K/N --out DIR`
    #[arg(required = true)]
    parts: Vec<PathBuf>,
    #[command(flatten)]
    output: RowOptions,
}

/// Arguments of `quorate reproduce`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ReproduceArguments {
    /// The folder of a study's results, or an earlier manifest in it such as study.previous.json
    folder: PathBuf,
    /// The point, counted from 1 in the order of the file
    point: usize,
    /// Read POINT as a row of sweep.csv, counted from 1 below the header
    #[arg(long)]
    row: bool,
    /// Output format; json has the whole run
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Computes a study, or runs `study plan` or `study submit`.
pub(super) fn execute(arguments: &StudyArguments, invocation: &Invocation) -> Outcome {
    progress::catch_interrupt();
    match (&arguments.action, &arguments.study) {
        (Some(Action::Plan(arguments)), _) => study_plan::plan(arguments),
        (Some(Action::Submit(jobs)), _) => submit(jobs, invocation),
        (None, Some(path)) => compute(path, arguments, invocation),
        (None, None) => Err("name a study, e.g. quorate study timers.toml"
            .to_owned()
            .into()),
    }
}

fn compute(path: &Path, arguments: &StudyArguments, invocation: &Invocation) -> Outcome {
    progress::stop_after(arguments.time_limit);
    arguments.effort.start_threads()?;
    let output = &arguments.output;
    let options = StudyOptions {
        simulation: arguments.effort.simulation(),
        shard: arguments.shard,
        out: output.out.clone(),
        parquet: output.is_parquet(),
        command: invocation.words.clone(),
    };
    let next = |best: &BestPoint| match &output.out {
        Some(folder) if best.is_complete || arguments.shard.is_some() => {
            Some(check(folder, best, invocation))
        }
        Some(_) => Some(same_command(invocation)),
        // Only a folder gets the page and the figures.
        None => Some(same_command(invocation).option(
            "out",
            Path::new("outputs").join(path.file_stem()?).display(),
        )),
    };
    output.show("study", MAX_SHOWN, &next, invocation, |sink, progress| {
        api::study_into(&Source::from_path(path)?, &options, sink, progress)
    })
}

/// This command again, which resumes a study.
fn same_command(invocation: &Invocation) -> Next {
    Next::new("study", invocation).typed_words(invocation.words_after("study"))
}

/// Computes the best point again, which also shows all its services.
fn check(folder: &Path, best: &BestPoint, invocation: &Invocation) -> Next {
    Next::new("reproduce", invocation)
        .path(folder)
        .word(best.point.to_string())
}

/// Merges parts into the same file that a single run would write.
pub(super) fn execute_merge(arguments: &MergeArguments, invocation: &Invocation) -> Outcome {
    let output = &arguments.output;
    let options = MergeOptions {
        out: output.out.clone(),
        parquet: output.is_parquet(),
        complete: false,
        command_reader: Some(options_in),
    };
    let next = |best: &BestPoint| match &output.out {
        Some(folder) => Some(check(folder, best, invocation)),
        None => {
            let again = Next::new("merge", invocation).paths(&arguments.parts);
            Some(again.option("out", "outputs/merged"))
        }
    };
    output.show("merge", MAX_SHOWN, &next, invocation, |sink, progress| {
        api::merge_into(&arguments.parts, &options, sink, progress)
    })
}

/// Computes a point again.
pub(super) fn execute_reproduce(
    arguments: &ReproduceArguments,
    invocation: &Invocation,
) -> Outcome {
    arguments.threads.start()?;
    let options = ReproduceOptions {
        point: arguments.point,
        row: arguments.row,
        command_reader: Some(options_in),
    };
    let progress = Progress::start("reproduce", false);
    let result = api::reproduce(&arguments.folder, &options, &progress);
    progress.clear();
    let result = result?;
    let table = &result.table;
    let labels = |service: &str| match &result.point.run {
        Some(run) => run.label(service, invocation.language).to_owned(),
        None => service.to_owned(),
    };
    output::print(&match arguments.format {
        Format::Human | Format::Md => invocation.text(
            arguments.format,
            &[table],
            &result.assumed,
            |wording| {
                sweep_summary::reproduced(
                    result.point.point,
                    result.agrees,
                    table,
                    &labels,
                    wording,
                )
            },
            None,
        ),
        Format::Json => marked_json(&result),
        Format::Csv => table.columns.csv(table.rows.iter()),
    })?;
    // The diagnostics before the verdict were printed as they arose.
    let is_summarised = arguments.format == Format::Human && !invocation.wants_details;
    if let Some(verdict) = result.diagnostics.last().filter(|_| !is_summarised) {
        say::diagnostic(verdict);
    }
    Ok(match result.agrees {
        Some(false) => Ending::Disagree,
        Some(true) | None => Ending::Ok,
    })
}

/// The options in the command that a `study.json` of version 1 has recorded.
fn options_in(command: &[String]) -> Option<SimulationOptions> {
    match Arguments::try_parse_from(command).ok()?.command {
        Command::Study(arguments) => Some(arguments.effort.simulation()),
        _ => None,
    }
}
