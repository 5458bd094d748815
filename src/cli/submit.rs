//! `quorate study submit`: the parts of a study as a job array of Slurm.

use super::progress::Progress;
use super::{Ending, Failure, Outcome, output, say};
use crate::report::escape::shell_word;
use crate::report::numbers::counted;
use crate::report::replace::prepare;
use crate::runner::request::Request;
use crate::study::opened::Opened;
use crate::study::publish::NO_PARQUET;
use clap::Args;
use std::fmt::Write;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

/// Arguments of `quorate study submit`.
#[derive(Clone, Debug, Args)]
pub struct Jobs {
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
    /// Submit to Slurm, which is the only scheduler and the default
    #[arg(long)]
    slurm: bool,
    /// With parquet the result is sweep.parquet as well as sweep.csv
    #[arg(long, default_value = "csv", value_parser = ["csv", "parquet"])]
    format: String,
    /// Show the jobs, and submit nothing
    #[arg(long)]
    dry_run: bool,
    /// One more option of sbatch, e.g. --sbatch=--partition=long (repeatable)
    #[arg(long, value_name = "OPTION", allow_hyphen_values = true)]
    sbatch: Vec<String>,
}

/// Gives an array of jobs to Slurm, and one that puts their parts together.
pub fn submit(jobs: &Jobs) -> Outcome {
    // What is wrong is better known before a night in the queue.
    if let Some(why) = NO_PARQUET.filter(|_| jobs.format == "parquet") {
        return Err(why.to_owned().into());
    }
    Opened::read(&jobs.study, Request::default())?
        .batch()
        .check(&Progress::new("", true))?;
    let (array, last) = (jobs.array()?, jobs.last()?);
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

    /// Where a job writes what it says. sbatch reads quotes and `%`, and knows no escape for the rest.
    fn log(&self, name: &str) -> Result<String, Failure> {
        let folder = self.out.to_string_lossy();
        if folder.contains(|sign: char| sign.is_control() || "\"\\".contains(sign)) {
            return Err(format!("Slurm cannot write into {folder:?}: choose another --out").into());
        }
        Ok(format!(
            "--output=\"{}/{name}.log\"",
            folder.replace('%', "%%")
        ))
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
            self.log("part-%a")?,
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
        let log = self.log("merge")?;
        let (tasks, format) = (
            self.tasks,
            if self.format == "parquet" {
                " --format parquet"
            } else {
                ""
            },
        );
        Ok(format!(
            "{}\nexec {} merge {out}/part-{{1..{tasks}}} --out {out}{format}\n",
            self.header("merge", &[log]),
            self.program()?,
        ))
    }
}
