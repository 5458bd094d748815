//! `quorate study submit`: the parts of a study as a job array of Slurm.

mod slurm;

use super::options::{self, EffortOptions};
use super::progress::Progress;
use super::{Ending, Failure, Invocation, Outcome, output, say};
use crate::api::{self, EngineName, Nanos, Preset, Source, StudyOptions};
use clap::{Args, ValueEnum};
use quorate_analysis::report::escape::shell_word;
use quorate_analysis::report::files::replace::prepare;
use quorate_analysis::report::text::numbers::counted;
use slurm::{SbatchOption, sbatch};
use std::ffi::OsString;
use std::fmt::Write;
use std::path::{Path, PathBuf};

/// Arguments of `quorate study submit`.
#[derive(Clone, Debug, Args)]
pub struct Jobs {
    /// Study file (TOML)
    study: PathBuf,
    /// Folder for the parts and the result, on a file system that all compute nodes share
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Number of parts (array tasks)
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    tasks: u16,
    /// CPUs for each part
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=1024))]
    cpus: u16,
    /// Run at most N parts at the same time
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    throttle: Option<u16>,
    /// The cluster's MaxArraySize [default: from scontrol, or 1001]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(2..))]
    max_array_size: Option<u32>,
    #[command(flatten)]
    effort: EffortOptions,
    /// Stop each part after this time, e.g. 8h; submitting again resumes
    #[arg(long, value_name = "TIME", value_parser = options::duration)]
    time_limit: Option<Nanos>,
    /// Submit to Slurm, which is the only scheduler and the default
    #[arg(long)]
    slurm: bool,
    /// With parquet, write sweep.parquet as well as sweep.csv
    #[arg(long, default_value = "csv", value_parser = ["csv", "parquet"])]
    format: String,
    /// Print the job scripts without submitting them
    #[arg(long)]
    dry_run: bool,
    /// Extra sbatch option, e.g. --sbatch=--partition=long (repeatable); the merge job gets
    /// all but those for the array, logs, processors and memory
    #[arg(long, value_name = "OPTION", allow_hyphen_values = true)]
    sbatch: Vec<String>,
    /// Extra sbatch option for the merge job only (repeatable)
    #[arg(long, value_name = "OPTION", allow_hyphen_values = true)]
    merge_sbatch: Vec<String>,
}

/// Submits a job array for the shards, and a dependent job that merges them.
pub(super) fn submit(jobs: &Jobs, invocation: &Invocation) -> Outcome {
    // Validate every point now, rather than after a night in the queue.
    let options = StudyOptions {
        simulation: jobs.effort.simulation(),
        parquet: jobs.format == "parquet",
        ..StudyOptions::default()
    };
    let source = Source::from_path(&jobs.study)?;
    api::study_manifest(&source, &options, &Progress::start("", true))?;
    slurm::check_array_size(jobs.tasks, jobs.max_array_size)?;
    let (array, last) = (
        jobs.array_script(invocation)?,
        jobs.merge_script(invocation)?,
    );
    if jobs.dry_run {
        output::print(&format!("{array}\n# when all parts are done:\n\n{last}"))?;
        return Ok(Ending::Ok);
    }
    prepare(&jobs.out)?;
    let number = sbatch(&array, &[])?;
    // Parts that failed are named by the merge.
    let after = format!("--dependency=afterany:{number}");
    let merge = sbatch(&last, &[&after])?;
    output::print(&format!("{number} {merge}\n"))?;
    let (parts, out) = (counted(usize::from(jobs.tasks), "part"), jobs.out.display());
    say::note(&format!(
        "submitted {parts} as job {number}; job {merge} then writes {out}/sweep.csv"
    ));
    Ok(Ending::Ok)
}

/// An absolute path: jobs may begin in another folder.
fn absolute(path: &Path) -> Result<String, Failure> {
    let whole =
        std::path::absolute(path).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(whole.to_string_lossy().into_owned())
}

/// The command that starts this program in a script.
fn program(invocation: &Invocation) -> Result<String, Failure> {
    let words = match &invocation.launcher {
        Some(words) => words.clone(),
        None => {
            let path = std::env::current_exe()
                .map_err(|error| format!("cannot find the path of this program: {error}"))?;
            vec![path.into()]
        }
    };
    let quoted = |word: &OsString| shell_word(&word.to_string_lossy()).into_owned();
    Ok(words.iter().map(quoted).collect::<Vec<_>>().join(" "))
}

/// A value as the command line spells it.
fn spelled(value: impl ValueEnum) -> Option<String> {
    Some(value.to_possible_value()?.get_name().to_owned())
}

impl Jobs {
    /// The user's options come last, and so override ours.
    fn header(&self, name: &str, defaults: &[String], given: &[SbatchOption]) -> String {
        let stem = self.study.file_stem().map(|stem| stem.to_string_lossy());
        let stem = stem
            .unwrap_or_default()
            .replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        let mut text = format!("#!/bin/bash\n#SBATCH --job-name=quorate-{stem}-{name}\n");
        let given = given.iter().map(SbatchOption::to_string);
        for option in defaults.iter().cloned().chain(given) {
            let _ = writeln!(text, "#SBATCH {option}");
        }
        text
    }

    /// The option that names a job's log file. A backslash in the name would turn off sbatch's
    /// `%a`.
    fn log(&self, name: &str) -> Result<String, Failure> {
        let folder = absolute(&self.out)?;
        if folder.contains(|sign: char| sign.is_control() || "\"\\".contains(sign)) {
            return Err(format!("Slurm cannot write into {folder:?}: choose another --out").into());
        }
        Ok(format!(
            "--output=\"{}/{name}.log\"",
            folder.replace('%', "%%")
        ))
    }

    /// The options that each part passes to `quorate study`.
    fn study_options(&self) -> String {
        let request = self.effort.simulation();
        let seconds = |time: Nanos| format!("{}s", time.seconds());
        let level = Some(request.effort).filter(|level| *level != Preset::Normal);
        let engine = Some(request.engine).filter(|engine| *engine != EngineName::Auto);
        let threads = self.effort.threads.unwrap_or(self.cpus);
        let options = [
            ("threads", Some(threads.to_string())),
            ("seed", request.seed.map(|n| n.to_string())),
            ("replications", request.replications.map(|n| n.to_string())),
            ("effort", level.and_then(spelled)),
            ("years", request.years.map(|n| n.to_string())),
            ("horizon", self.effort.horizon.map(seconds)),
            ("rel-err", request.rel_err.map(|n| n.to_string())),
            (
                "max-replications",
                request.max_replications.map(|n| n.to_string()),
            ),
            ("engine", engine.and_then(spelled)),
            ("method", request.method.and_then(spelled)),
            ("states", request.states.map(|n| n.to_string())),
            ("time-limit", self.time_limit.map(seconds)),
        ];
        let given = options.map(|(name, value)| Some(format!("--{name} {}", value?)));
        given.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    fn array_script(&self, invocation: &Invocation) -> Result<String, Failure> {
        let Jobs { tasks, cpus, .. } = self;
        let given = SbatchOption::all(&self.sbatch)?;
        if self.throttle.is_some() && given.iter().any(SbatchOption::is_array) {
            let why = "--sbatch=--array would override --throttle: leave one out";
            return Err(why.to_owned().into());
        }
        let throttle = self.throttle.map(|max| format!("%{max}"));
        let (study, out) = (absolute(&self.study)?, absolute(&self.out)?);
        let (study, out) = (shell_word(&study), shell_word(&out));
        // A preempted task is requeued and resumes from its saved rows.
        let defaults = [
            format!("--array=1-{tasks}{}", throttle.unwrap_or_default()),
            format!("--cpus-per-task={cpus}"),
            "--requeue".to_owned(),
            "--open-mode=append".to_owned(),
            self.log("part-%a")?,
        ];
        Ok(format!(
            "{}\nexec {} study {study} --shard \"$SLURM_ARRAY_TASK_ID/{tasks}\" {} \\\n  \
             --format csv --out {out}/part-\"$SLURM_ARRAY_TASK_ID\" >/dev/null\n",
            self.header("part", &defaults, &given),
            program(invocation)?,
            self.study_options(),
        ))
    }

    fn merge_script(&self, invocation: &Invocation) -> Result<String, Failure> {
        let mut given = SbatchOption::all(&self.sbatch)?;
        given.retain(|option| !option.is_for_parts());
        given.extend(SbatchOption::all(&self.merge_sbatch)?);
        if given.iter().any(SbatchOption::is_array) {
            let why = "the merge runs once: leave --array out of --merge-sbatch";
            return Err(why.to_owned().into());
        }
        let out = absolute(&self.out)?;
        let (out, tasks) = (shell_word(&out), self.tasks);
        let format = match self.format.as_str() {
            "parquet" => " --format parquet",
            _ => "",
        };
        Ok(format!(
            "{}\nexec {} merge {out}/part-{{1..{tasks}}} --out {out}{format}\n",
            self.header("merge", &[self.log("merge")?], &given),
            program(invocation)?,
        ))
    }
}
