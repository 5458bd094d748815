//! `quorate gate`: a pass or fail check for continuous integration.

use super::interrupted::marked_json;
use super::level::LevelOptions;
use super::next::Next;
use super::options::{self, ScenarioOptions};
use super::output::{self, Output};
use super::progress::Progress;
use super::threads::ThreadOptions;
use super::{Ending, Failure, Invocation, Outcome, presentation, say};
use crate::api::{
    self, EngineName, GateCheckKind, GateInput, GateMeasure, GateOptions, GateReport, GateVerdict,
    Nanos, Severity, SimulationOptions,
};
use clap::{Args, ValueEnum};
use quorate_analysis::analysis::gate::MAX_RUNS;
use quorate_analysis::report::files::replace::probe;
use quorate_analysis::report::text::gate as text;
use quorate_analysis::report::text::summary::gate as summary;
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::gate;

/// Arguments of `quorate gate`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
#[command(
    after_help = "Exit codes: 0 all checks pass, 1 a target is missed, a regression exceeds the \
tolerance or a service is gone, 2 usage or scenario error, 3 undecided, 130 interrupted."
)]
pub struct GateArguments {
    /// The design to check: a scenario file (TOML), or a folder of configuration files
    scenario: PathBuf,
    /// The baseline to compare with: a scenario file or a folder. --profile and --set apply to both
    #[arg(long, value_name = "BASELINE")]
    against: Option<PathBuf>,
    /// Availability that every checked service must reach, e.g. 99.9%: a share of requests if it
    /// has a demand, else of time [default: the `target` of each service]
    #[arg(long, value_name = "SHARE", value_parser = options::share)]
    target: Option<f64>,
    /// Regression that is accepted: relative (5%), downtime per year (1min), or the larger of both
    /// (5%,1min) [default: 1%]
    #[arg(long, value_name = "SHARE|TIME")]
    tolerance: Option<String>,
    /// With ranges: the share of plausible cases in which each target must be met, e.g. 90%
    /// [default: targets apply to the mean over the cases]
    #[arg(long, value_name = "SHARE", value_parser = options::share)]
    probability: Option<f64>,
    /// Check only these services [default: all]
    #[arg(long, value_name = "NAME,...", value_delimiter = ',')]
    service: Vec<String>,
    #[command(flatten)]
    change: ScenarioOptions,
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    seed: Option<u64>,
    /// Simulate exactly this many runs; with --max-replications, the first of a doubling series
    /// [default: begin with the scenario's number]
    #[arg(long, value_name = "N")]
    replications: Option<u64>,
    /// Give up after this many runs of each design [default: 256 times the first number, or 200
    /// million events if that comes first]
    #[arg(long, value_name = "N")]
    max_replications: Option<u64>,
    #[command(flatten)]
    level: LevelOptions,
    /// Simulated time of one run, e.g. 10y [default: the scenario's, or 10y]
    #[arg(long, value_name = "TIME", value_parser = options::duration)]
    horizon: Option<Nanos>,
    /// How the checks are computed
    #[arg(long, value_enum, default_value = "auto")]
    engine: GateEngine,
    #[command(flatten)]
    threads: ThreadOptions,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: GateFormat,
    /// Also write a Markdown summary for a pull request to this file
    #[arg(long, value_name = "FILE")]
    markdown: Option<PathBuf>,
    /// Also write JUnit XML to this file
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Folder for gate.json, gate.md and gate.xml (created if missing)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Hide the progress bar (shown only if stderr is a terminal)
    #[arg(long)]
    no_progress: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum GateEngine {
    /// Exact where the Markov chain is small, and with rare-event sampling where outages are rare
    Auto,
    /// Discrete-event simulation only
    Simulate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum GateFormat {
    /// Text for a terminal
    Human,
    /// All results, with stable keys
    Json,
    /// A Markdown summary for a pull request
    #[value(alias = "markdown")]
    Md,
    /// JUnit XML
    Junit,
}

/// Runs the checks, writes the reports whatever the verdict, and ends with its exit code.
pub(super) fn execute(arguments: &GateArguments, invocation: &Invocation) -> Outcome {
    arguments.prepare_files()?;
    let output = Output::requested(arguments.out.as_deref(), invocation)?;
    let wording = invocation.wording();
    let report = arguments.check(invocation).inspect_err(|failure| {
        let reason = match failure {
            Failure::Scenario(error) => error.on_one_line(say::FLAGS),
            other => other.to_string(),
        };
        // The reports of an earlier gate must not pass for this one's.
        let (markdown, junit) = text::of_error(&reason, wording);
        if let Some(folder) = &arguments.out {
            let _ = std::fs::remove_file(folder.join("gate.json"));
        }
        if let Err(also) = arguments.save(output.as_ref(), &markdown, &junit) {
            say::warning(also);
        }
    })?;
    let json = marked_json(&report);
    let (markdown, junit) = (report.markdown(wording), report.junit(wording));
    output::print(&match arguments.format {
        GateFormat::Human => invocation.text(
            super::options::Format::Human,
            &[&report],
            &report.assumed,
            |wording| summary::of(&report, wording),
            arguments.next(&report, invocation),
        ),
        GateFormat::Json => json.clone(),
        GateFormat::Md => markdown.clone(),
        GateFormat::Junit => junit.clone(),
    })?;
    if let Some(output) = &output {
        // Unlike a run, a verdict always replaces the one before it, even a longer one.
        output.bytes("gate.json", json.as_bytes())?;
    }
    arguments.save(output.as_ref(), &markdown, &junit)?;
    Ok(match report.verdict {
        _ if report.interrupted => Ending::Interrupted,
        GateVerdict::Pass => Ending::Ok,
        GateVerdict::Fail => Ending::Refuted,
        GateVerdict::Undecided => Ending::Imprecise,
    })
}

impl GateArguments {
    fn check(&self, invocation: &Invocation) -> Result<GateReport, Failure> {
        let options = GateOptions {
            target: self.target,
            tolerance: self.tolerance.clone(),
            probability: self.probability,
            service: self.service.clone(),
            simulation: SimulationOptions {
                seed: self.seed,
                replications: self.replications,
                max_replications: self.max_replications,
                effort: self.level.preset(),
                horizon: self.horizon,
                engine: match self.engine {
                    GateEngine::Auto => EngineName::Auto,
                    GateEngine::Simulate => EngineName::Simulate,
                },
                ..SimulationOptions::default()
            },
        };
        options.validate()?;
        self.threads.start()?;
        let progress = Progress::start("gate", self.no_progress);
        let read = |path: &PathBuf| {
            let input = GateInput::from_path(path, &self.change.design_options(), &progress)?;
            let warnings = input.design().diagnostics().iter();
            for warning in warnings.filter(|note| note.severity != Severity::Note) {
                options::warn_of_design(warning, input.design());
            }
            Ok::<_, api::Error>(input)
        };
        let design = read(&self.scenario)?;
        let baseline = self.against.as_ref().map(read).transpose()?;
        let report = api::gate(&design, baseline.as_ref(), &options, &progress);
        progress.clear();
        let mut report = report?;
        invocation.record(&mut report.settings);
        Ok(report)
    }

    /// Refuses a report file that cannot be written or would replace an input, before a long run.
    fn prepare_files(&self) -> Result<(), Failure> {
        if self.markdown.is_some() && self.markdown == self.junit {
            return Err("--markdown and --junit need different files"
                .to_owned()
                .into());
        }
        for file in self.markdown.iter().chain(&self.junit) {
            let mut inputs = [&self.scenario].into_iter().chain(&self.against);
            let target = file.canonicalize().ok();
            let is_input =
                target.is_some() && inputs.any(|path| path.canonicalize().ok() == target);
            if is_input || file.is_dir() {
                let what = if is_input { "an input" } else { "a folder" };
                return Err(format!("{} is {what}: name another file", file.display()).into());
            }
            if !is_special(file) {
                let folder = file.parent().filter(|folder| *folder != Path::new(""));
                let folder = folder.unwrap_or(Path::new("."));
                let ready = std::fs::create_dir_all(folder).and_then(|()| probe(folder));
                ready.map_err(|error| format!("cannot write {}: {error}", file.display()))?;
            }
        }
        Ok(())
    }

    fn save(&self, output: Option<&Output>, markdown: &str, junit: &str) -> Result<(), Failure> {
        let reports = [
            ("gate.md", &self.markdown, markdown),
            ("gate.xml", &self.junit, junit),
        ];
        for (name, file, text) in reports {
            if let Some(output) = output {
                output.text(name, text)?;
            }
            if let Some(file) = file {
                if is_special(file) {
                    std::fs::write(file, text)
                        .map_err(|error| format!("cannot write {}: {error}", file.display()))?
                } else {
                    super::overwrite::write(file, text.as_bytes())?
                }
            }
        }
        Ok(())
    }

    /// The command that explains a failure, or that may decide what is open.
    fn next(&self, report: &GateReport, invocation: &Invocation) -> Option<Next> {
        let (path, change) = (&self.scenario, &self.change);
        let worst = report.checks.iter().min_by_key(|check| check.verdict)?;
        let next = match (worst.verdict, worst.kind, &self.against) {
            (GateVerdict::Pass, ..) | (_, GateCheckKind::Presence, _) => return None,
            _ if matches!(worst.measure, GateMeasure::Rpo | GateMeasure::Rto) => return None,
            _ if !path.is_dir()
                && (worst.measure == GateMeasure::Utilisation || report.is_outgrown()) =>
            {
                Next::new("capacity", invocation).scenario(path, change)
            }
            (GateVerdict::Undecided, ..) => {
                let runs = 4 * report.replications;
                if runs == 0 || runs > MAX_RUNS || report.interrupted {
                    return None;
                }
                let next = Next::new("gate", invocation).scenario(path, change);
                let kept = [
                    "against",
                    "target",
                    "tolerance",
                    "probability",
                    "seed",
                    "horizon",
                    "engine",
                    "effort",
                ];
                let next = next.options("service", &self.service);
                next.keeping(&kept).option("max-replications", runs)
            }
            _ if path.is_dir() => Next::new("audit", invocation)
                .path(path)
                .keeping(&["profile"]),
            (_, GateCheckKind::Regression, Some(baseline)) if !baseline.is_dir() => {
                Next::new("compare", invocation)
                    .path(baseline)
                    .scenario(path, change)
            }
            _ => Next::new("advise", invocation)
                .scenario(path, change)
                .option("service", &worst.service),
        };
        Some(next)
    }
}

/// Whether a path is a link, a device or a pipe, such as /dev/stdout, which renaming would replace.
fn is_special(file: &Path) -> bool {
    file.symlink_metadata().is_ok_and(|meta| !meta.is_file())
}
