//! `quorate study`, `merge` and `reproduce`: many designs out of one file, on one machine or many.
//!
//! Beside the rows lies `study.json` with everything that was read: the study, its scenarios and their
//! files, and the command. So parts can be put together, and any row computed again, on a machine that
//! has none of these files.

use super::options::{self, EffortOptions, Format, OutputOptions};
use super::study_inputs::{Inputs, Opened};
use super::sweep::{Sweep, shard};
use super::{Arguments, Command, Ending, Failure, Outcome, output, progress, say};
use crate::automaton::Nanos;
use crate::report::escape::shell_word;
use crate::report::numbers::{counted, grouped, length};
use crate::runner::parallel;
use crate::runner::{self, Alone, Effort, RunError};
use crate::sort::OrderBy;
use clap::{Args, Parser, Subcommand};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fmt::Write;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Instant;

/// Points that `study plan` looks at to say how long all take.
const LOOKS: usize = 24;
/// Bytes of a row in the file, about.
const ROW: f64 = 500.0;

/// Arguments of `quorate study`.
#[derive(Clone, Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct StudyArguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// The study (TOML, docs/studies.md)
    study: Option<PathBuf>,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    output: OutputOptions,
    /// Compute only part K of N; parts take about the same time. `quorate merge` puts them together
    #[arg(long, value_name = "K/N", value_parser = shard)]
    shard: Option<(usize, usize)>,
    /// Stop after so long, e.g. 8h; with --out the same command goes on from there
    #[arg(long, value_name = "TIME", value_parser = options::duration)]
    time_limit: Option<Nanos>,
}

/// What else can be done with a study.
#[derive(Clone, Debug, Subcommand)]
enum Action {
    /// Say how many points there are, how long they take and how large the file gets
    Plan {
        /// The study (TOML)
        study: PathBuf,
    },
    /// Give the parts of a study to a Slurm cluster, as a job array
    Submit(Jobs),
}

/// Arguments of `quorate study submit`.
#[derive(Clone, Debug, Args)]
struct Jobs {
    /// The study (TOML)
    study: PathBuf,
    /// Folder for the parts and the result, on a disk that all machines share
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Into how many parts it is cut
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    tasks: u16,
    /// Processors for each part
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=1024))]
    cpus: u16,
    /// Show the jobs, and submit nothing
    #[arg(long)]
    dry_run: bool,
    /// One more option of sbatch, e.g. --sbatch=--partition=long (repeatable)
    #[arg(long, value_name = "OPTION", allow_hyphen_values = true)]
    sbatch: Vec<String>,
}

/// Arguments of `quorate merge`.
#[derive(Clone, Debug, Args)]
pub struct MergeArguments {
    /// Folders of the parts, as `quorate study --shard K/N --out DIR` has left them
    #[arg(required = true)]
    parts: Vec<PathBuf>,
    #[command(flatten)]
    output: OutputOptions,
}

/// Arguments of `quorate reproduce`.
#[derive(Clone, Debug, Args)]
pub struct ReproduceArguments {
    /// The folder of a study's results
    folder: PathBuf,
    /// The point, counted from 1 in the order of the file
    point: usize,
    /// What is printed: a table, or with json the run
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
}

/// Computes a study, or says or does something with it.
pub fn study(arguments: &StudyArguments) -> Outcome {
    progress::catch_interrupt();
    match (&arguments.action, &arguments.study) {
        (Some(Action::Plan { study }), _) => plan(study, &arguments.effort),
        (Some(Action::Submit(jobs)), _) => submit(jobs),
        (None, Some(path)) => compute(path, arguments),
        (None, None) => Err("name a study, e.g. quorate study timers.toml"
            .to_owned()
            .into()),
    }
}

fn compute(path: &Path, arguments: &StudyArguments) -> Outcome {
    progress::stop_after(arguments.time_limit);
    arguments.effort.start_threads()?;
    let opened = Opened::read(path)?;
    let effort = opened.effort(&arguments.effort);
    let sweep = sweep(&opened, &effort, &arguments.output);
    let plans = sweep.check()?;
    let chosen: Vec<usize> = match arguments.shard {
        None => (0..plans.len()).collect(),
        Some((part, parts)) => {
            let all: Vec<usize> = (0..plans.len()).collect();
            part_of(&costs(&sweep, &all)?, part, parts)
        }
    };
    if let Some(folder) = &arguments.output.out {
        output::prepare(folder)?;
        // Every file has been read by now.
        opened.inputs().put(folder)?;
    }
    sweep.go(&chosen, &plans, &opened.study.figures)
}

fn sweep<'a>(
    opened: &'a Opened,
    effort: &'a EffortOptions,
    output: &'a OutputOptions,
) -> Sweep<'a> {
    Sweep {
        points: &opened.study,
        sources: &opened.sources,
        profile: None,
        effort,
        output,
        services: &opened.study.services,
    }
}

/// The events that each of these points takes, from its first replication.
fn costs(sweep: &Sweep<'_>, points: &[usize]) -> Result<Vec<u64>, Failure> {
    let cost = |index: &usize| {
        let scenario = sweep.scenario(*index)?;
        let effort = sweep.effort.effort(&scenario);
        let one = Effort {
            replications: 1,
            relative_error: None,
            limit: 1,
            ..effort
        };
        match runner::run(&scenario, sweep.files(*index), &one, &Alone::default()) {
            Ok(run) => Ok(run.events.max(1) * effort.replications),
            Err(RunError::Interrupted) => Err(Failure::Interrupted),
            Err(error) => Err(error.into()),
        }
    };
    parallel::try_map(points, cost)
}

/// The points of one of several parts that take about the same time: the longest first, each to
/// whoever has least.
fn part_of(costs: &[u64], part: usize, parts: usize) -> Vec<usize> {
    let mut order: Vec<usize> = (0..costs.len()).collect();
    order.order_by_key(|index| (Reverse(costs[*index]), *index));
    let mut loads: BinaryHeap<Reverse<(u64, usize)>> =
        (1..=parts).map(|part| Reverse((0, part))).collect();
    let mut mine = Vec::new();
    for index in order {
        let Some(Reverse((load, owner))) = loads.pop() else {
            break;
        };
        if owner == part {
            mine.push(index);
        }
        loads.push(Reverse((load + costs[index], owner)));
    }
    mine.sort_unstable();
    mine
}

fn plan(path: &Path, given: &EffortOptions) -> Outcome {
    let opened = Opened::read(path)?;
    let effort = opened.effort(given);
    let output = OutputOptions::silent();
    let sweep = sweep(&opened, &effort, &output);
    let plans = sweep.check()?;
    let count = plans.len();
    let looks: Vec<usize> = (0..LOOKS.min(count))
        .map(|look| look * count / LOOKS.min(count))
        .collect();
    let began = Instant::now();
    let costs = costs(&sweep, &looks)?;
    let took_s = began.elapsed().as_secs_f64();
    // Their first replications took so long; each has so many.
    let times = looks
        .iter()
        .map(|index| plans[*index].making.replications as f64);
    let each_s = took_s * times.sum::<f64>() / (looks.len() as f64).powi(2);
    let rows: usize = plans.iter().map(|plan| plan.services.len()).sum();
    let (least, most) = (costs.iter().min(), costs.iter().max());
    let spread = most.copied().unwrap_or(1) as f64 / least.copied().unwrap_or(1) as f64;
    let mut text = format!(
        "{}: {}, {} rows",
        opened.study.name,
        counted(count, "point"),
        grouped(rows as u64)
    );
    for (path, values) in opened.study.paths().zip(opened.study.values()) {
        let _ = write!(text, "\n  {path}: {}", counted(values.len(), "value"));
    }
    let _ = writeln!(
        text,
        "\nabout {} on {}, and {:.1} MB (from {}; the longest takes {spread:.0} times the shortest)",
        length(each_s * count as f64),
        counted(rayon::current_num_threads(), "thread"),
        rows as f64 * ROW / 1e6,
        counted(looks.len(), "point"),
    );
    output::print(&text)?;
    Ok(Ending::Ok)
}

/// Puts parts together: the file of a single run, byte for byte.
pub fn merge(arguments: &MergeArguments) -> Outcome {
    let mut parts = arguments.parts.iter();
    let first = parts.next().expect("at least one is required");
    let inputs = Inputs::read(first)?;
    for folder in parts {
        let other = Inputs::read(folder)?;
        inputs.is_part_with(&other).map_err(|what| {
            format!(
                "{} and {} are no parts of one study: {what}",
                first.display(),
                folder.display()
            )
        })?;
    }
    let opened = Opened::again(&inputs)?;
    let effort = opened.effort(&told(&inputs)?);
    let sweep = sweep(&opened, &effort, &arguments.output);
    let plans = sweep.check()?;
    if let Some(folder) = &arguments.output.out {
        output::prepare(folder)?;
        inputs.put(folder)?;
    }
    let missing = sweep.gather(&plans, &arguments.parts, &opened.study.figures)?;
    if missing.is_empty() {
        return Ok(Ending::Ok);
    }
    const NAMED: usize = 5;
    eprintln!(
        "warning: {} of {} are missing:",
        missing.len(),
        counted(plans.len(), "point")
    );
    for name in missing.iter().take(NAMED) {
        eprintln!("  {name}");
    }
    if missing.len() > NAMED {
        eprintln!("  and {} more", missing.len() - NAMED);
    }
    Ok(Ending::Imprecise)
}

/// Computes a point again.
pub fn reproduce(arguments: &ReproduceArguments) -> Outcome {
    progress::catch_interrupt();
    let inputs = Inputs::read(&arguments.folder)?;
    let opened = Opened::again(&inputs)?;
    let effort = opened.effort(&told(&inputs)?);
    let output = OutputOptions {
        format: arguments.format,
        ..OutputOptions::silent()
    };
    let sweep = sweep(&opened, &effort, &output);
    let plans = sweep.check()?;
    let Some(index) = arguments
        .point
        .checked_sub(1)
        .filter(|index| *index < plans.len())
    else {
        return Err(format!("the study has the points 1 to {}", plans.len()).into());
    };
    match sweep.again(index, &plans, &arguments.folder)? {
        None => {
            say::note("this point is not in the folder yet");
            Ok(Ending::Ok)
        }
        Some(true) => {
            say::note("the same numbers as in the folder");
            Ok(Ending::Ok)
        }
        Some(false) => {
            eprintln!("warning: the folder has other numbers for this point");
            Ok(Ending::Disagree)
        }
    }
}

/// What the command that computed a study was told.
fn told(inputs: &Inputs) -> Result<EffortOptions, Failure> {
    match Arguments::try_parse_from(&inputs.command).map(|arguments| arguments.command) {
        Ok(Command::Study(arguments)) => Ok(arguments.effort),
        _ => Err("the command in study.json cannot be read".to_owned().into()),
    }
}

/// Gives an array of jobs to Slurm, and one that puts their parts together.
fn submit(jobs: &Jobs) -> Outcome {
    // What is wrong is better known before a night in the queue.
    Opened::read(&jobs.study)?;
    let (array, last) = (jobs.array()?, jobs.last()?);
    if jobs.dry_run {
        output::print(&format!("{array}\n# when all parts are done:\n\n{last}"))?;
        return Ok(Ending::Ok);
    }
    output::prepare(&jobs.out)?;
    let number = sbatch(&array, &[])?;
    // Parts that failed are named by the merge.
    let after = format!("--dependency=afterany:{number}");
    let merge = sbatch(&last, &[&after])?;
    output::print(&format!("{number} {merge}\n"))?;
    let (parts, out) = (counted(usize::from(jobs.tasks), "part"), jobs.out.display());
    say::note(&format!(
        "{parts} wait in job {number}; job {merge} then writes {out}/sweep.csv"
    ));
    Ok(Ending::Ok)
}

/// Hands a script to sbatch; the number of the job.
fn sbatch(script: &str, options: &[&str]) -> Result<String, Failure> {
    let failed =
        |error: std::io::Error| format!("sbatch cannot be run: {error}; --dry-run shows the jobs");
    let mut child = std::process::Command::new("sbatch")
        .arg("--parsable")
        .args(options)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    if let Some(mut stdin) = child.stdin.take() {
        stdin.write_all(script.as_bytes()).map_err(failed)?;
    }
    let done = child.wait_with_output().map_err(failed)?;
    let said = String::from_utf8_lossy(&done.stdout);
    match done.status.success() {
        // `NUMBER;CLUSTER` where there are several.
        true => Ok(said.trim().split(';').next().unwrap_or_default().to_owned()),
        false => Err("sbatch has refused the job".to_owned().into()),
    }
}

impl Jobs {
    fn header(&self, name: &str, more: &[String]) -> String {
        let mut text = "#!/bin/bash\n".to_owned();
        let stem = self.study.file_stem().map(|stem| stem.to_string_lossy());
        let stem = stem
            .unwrap_or_default()
            .replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        let own = [format!("--job-name=quorate-{stem}-{name}")];
        for option in own.iter().chain(more).chain(&self.sbatch) {
            let _ = writeln!(text, "#SBATCH {option}");
        }
        text
    }

    /// The command of this program, with whole paths: jobs begin elsewhere.
    fn program(&self) -> Result<String, Failure> {
        let program = std::env::current_exe();
        let program = program.map_err(|error| format!("where is this program? {error}"))?;
        Ok(shell_word(&program.to_string_lossy()).into_owned())
    }

    fn array(&self) -> Result<String, Failure> {
        let Jobs { tasks, cpus, .. } = self;
        let whole = |path: &Path| -> Result<String, Failure> {
            let path = std::path::absolute(path).map_err(|error| error.to_string())?;
            Ok(shell_word(&path.to_string_lossy()).into_owned())
        };
        let (study, out) = (whole(&self.study)?, whole(&self.out)?);
        // A task that is stopped to make room comes again and goes on where it was.
        let options = [
            format!("--array=1-{tasks}"),
            format!("--cpus-per-task={cpus}"),
            "--requeue".to_owned(),
            "--open-mode=append".to_owned(),
            format!("--output={}/part-%a.log", self.out.display()),
        ];
        Ok(format!(
            "{}\nexec {} study {study} --shard \"$SLURM_ARRAY_TASK_ID/{tasks}\" --threads {cpus} \\\n  \
             --format csv --out {out}/part-\"$SLURM_ARRAY_TASK_ID\" >/dev/null\n",
            self.header("part", &options),
            self.program()?,
        ))
    }

    fn last(&self) -> Result<String, Failure> {
        let out = std::path::absolute(&self.out).map_err(|error| error.to_string())?;
        let out = shell_word(&out.to_string_lossy()).into_owned();
        let log = format!("--output={}/merge.log", self.out.display());
        Ok(format!(
            "{}\nexec {} merge {out}/part-*/ --out {out}\n",
            self.header("merge", &[log]),
            self.program()?,
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_have_all_points_once_and_take_about_the_same_time() {
        let costs: Vec<u64> = (0..100).map(|index| 1 + index * index).collect();
        let parts: Vec<Vec<usize>> = (1..=7).map(|part| part_of(&costs, part, 7)).collect();
        let mut all: Vec<usize> = parts.concat();
        all.sort_unstable();
        assert_eq!(all, (0..100).collect::<Vec<_>>());
        let loads = parts
            .iter()
            .map(|part| part.iter().map(|index| costs[*index]).sum::<u64>());
        let (least, most) = (loads.clone().min(), loads.max());
        assert!(
            most.expect("parts") < least.expect("parts") * 21 / 20,
            "{most:?} {least:?}"
        );
    }
}
