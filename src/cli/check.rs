//! `quorate check`: validates scenarios and exercises. Only exercises are simulated.

use super::exercise::{self, file::ExerciseFile};
use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::progress::{self, Progress};
use super::threads::ThreadOptions;
use super::{Ending, Invocation, Outcome, output, presentation, say};
use crate::api::{self, Check, CheckOptions, Diagnostic, Source};
use crate::render::check_summary;
use clap::Args;
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::check;

/// Arguments of `quorate check`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct CheckArguments {
    /// Scenario or exercise files (TOML)
    #[arg(required = true)]
    scenarios: Vec<PathBuf>,
    #[command(flatten)]
    change: ScenarioOptions,
    /// List the signals that expressions can use, and the model's timers
    #[arg(long)]
    signals: bool,
    /// List the parameters of all protocols with their values and sources
    #[arg(long)]
    parameters: bool,
    /// Fail, instead of warning, on a value that the real software would reject
    #[arg(long)]
    strict: bool,
    /// Output format; csv is the text of --details
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Reads the scenarios, builds their models, and says what they contain.
pub(super) fn execute(arguments: &CheckArguments, invocation: &Invocation) -> Outcome {
    arguments.threads.start()?;
    let options = CheckOptions {
        signals: arguments.signals,
        parameters: arguments.parameters,
        strict: arguments.strict,
    };
    let (mut checks, mut exercises) = (Vec::new(), Vec::new());
    for path in &arguments.scenarios {
        if progress::is_stopped() {
            break;
        }
        let source = Source::from_path(path)?;
        if let Some(file) = ExerciseFile::detect(source.name(), source.text())? {
            if arguments.change.profile.is_some() || !arguments.change.set.is_empty() {
                let unused = Diagnostic::warning("teaching-unused-overrides");
                say::diagnostic(&unused.value("file", source.name()));
            }
            let checked = exercise::check::check(&file, &options, invocation.language)?;
            match arguments.format {
                Format::Json => exercises.push(checked),
                format => output::print(&invocation.in_full(format, &[&checked]))?,
            }
            continue;
        }
        let design = arguments.change.load_source(source)?;
        let check = api::check(&design, &options, &Progress::start(design.name(), true))?;
        match arguments.format {
            Format::Json => checks.push(check),
            Format::Human if !options.signals && !options.parameters => {
                let text = invocation.text(
                    arguments.format,
                    &[&check],
                    &api::Assumed::default(),
                    |wording| check_summary::of(&check, wording),
                    arguments.next(path, &check, invocation),
                );
                // Without blank lines, the findings stay with their file in a list of many.
                output::print(&text.replace("\n\n", "\n"))?;
            }
            format => output::print(&invocation.in_full(format, &[&check]))?,
        }
    }
    if arguments.format == Format::Json {
        output::print(&marked_json(&Checks {
            scenarios: checks,
            exercises,
        }))?;
    }
    Ok(Ending::Ok)
}

/// The JSON result.
#[derive(serde::Serialize)]
struct Checks {
    scenarios: Vec<Check>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    exercises: Vec<exercise::check::Checked>,
}

impl CheckArguments {
    /// Suggests a command for a single scenario that can be simulated.
    fn next(&self, path: &Path, check: &Check, invocation: &Invocation) -> Option<Next> {
        let has = |code: &str| check.diagnostics.iter().any(|note| note.is(code));
        if self.scenarios.len() > 1 || has("check-no-service") {
            return None;
        }
        let command = if has("check-dead-end") {
            "explore"
        } else {
            "run"
        };
        Some(Next::new(command, invocation).scenario(path, &self.change))
    }
}
