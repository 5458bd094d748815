//! `quorate import`: a scenario from the configuration files of a cluster.

use super::cluster_facts::FactOptions;
use super::interrupted::marked_json;
use super::next::Next;
use super::progress::Progress;
use super::terminal;
use super::{Ending, Failure, Invocation, Outcome, output, presentation, say};
use crate::api::import::sources::DEFAULT_PROFILE;
use crate::api::{self, ClusterFacts, ConfigurationFiles, Import, ImportOptions};
use crate::render::import_summary::{self as summary, Imported};
use clap::{Args, ValueEnum};
use quorate_analysis::report::escape::terminal;
use quorate_analysis::report::text::numbers::counted;
use std::path::{Path, PathBuf};

/// Where configuration files are.
#[derive(Clone, Debug, Args)]
pub struct SourceOptions {
    /// Configuration files, a host's /etc, or a folder with a copy of each host's /etc
    #[arg(value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// A file or folder that belongs to one host, e.g. db1=copies/galera.cnf (repeatable)
    #[arg(long = "host", value_name = "NAME=PATH", value_parser = name_and_path)]
    pub hosts: Vec<(String, PathBuf)>,
    /// Failure profile of the scenario: a built-in name or a TOML file
    #[arg(long, value_name = "NAME|FILE", default_value = DEFAULT_PROFILE)]
    pub profile: String,
}

/// How the result is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ImportFormat {
    /// The scenario and a summary
    Human,
    /// Every setting with its location and use, the audit findings, and the scenario
    Json,
}

/// Arguments of `quorate import`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct ImportArguments {
    #[command(flatten)]
    source: SourceOptions,
    #[command(flatten)]
    facts: FactOptions,
    /// Name of the design in reports [default: the folder name]
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// Write the scenario to this file instead of stdout
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: ImportFormat,
}

fn name_and_path(text: &str) -> Result<(String, PathBuf), String> {
    match text.split_once('=') {
        Some((name, path)) if !name.is_empty() && !path.is_empty() => {
            Ok((name.to_owned(), path.into()))
        }
        _ => Err("write NAME=PATH, e.g. db1=copies/galera.cnf".to_owned()),
    }
}

impl SourceOptions {
    pub(crate) fn files(&self, facts: ClusterFacts) -> ConfigurationFiles {
        ConfigurationFiles {
            paths: self.paths.clone(),
            hosts: self.hosts.clone(),
            facts,
        }
    }

    /// Another command on the same files.
    pub(super) fn command(&self, name: &str, facts: &FactOptions, invocation: &Invocation) -> Next {
        let next = Next::new(name, invocation).paths(&self.paths);
        let mut next = self.hosts.iter().fold(next, |next, (name, path)| {
            next.option("host", format!("{name}={}", path.display()))
        });
        for (option, values) in facts.facts().arguments() {
            next = next.options(option, values);
        }
        next.keeping(&["containers", "profile"])
    }

    /// The profile, unless it was left at its default.
    pub(super) fn chosen_profile(&self, invocation: &Invocation) -> Option<String> {
        let is_chosen = self.profile != DEFAULT_PROFILE || invocation.is_typed("profile");
        is_chosen.then(|| self.profile.clone())
    }
}

/// Prints or saves the scenario, or prints everything that was read as JSON.
pub(super) fn execute(arguments: &ImportArguments, invocation: &Invocation) -> Outcome {
    let options = ImportOptions {
        profile: arguments.source.chosen_profile(invocation),
        name: arguments.name.clone(),
        output: arguments.file().map(Path::to_owned),
    };
    let progress = Progress::start("import", true);
    let mut import = api::import(
        &arguments.source.files(arguments.facts.facts()),
        &options,
        &progress,
    )?;
    invocation.record(&mut import.settings);
    if arguments.format == ImportFormat::Json {
        if arguments.file().is_some() {
            say::warning("--output has no effect: --format json includes the scenario in the JSON");
        }
        output::print(&marked_json(&import))?;
        return Ok(Ending::Ok);
    }
    let scenario = import.scenario()?;
    for warning in &import.diagnostics {
        if warning.is("import-scenario-invalid") {
            say::diagnostic(warning);
        }
    }
    match arguments.file() {
        None => output::print(&format!("{}\n", scenario.trim_end()))?,
        Some(file) => save(file, scenario)?,
    }
    if invocation.wants_details {
        print_details(&import, arguments, invocation);
    } else {
        print_summary(&import, arguments, invocation)?;
    }
    Ok(Ending::Ok)
}

impl ImportArguments {
    /// The file for the scenario, unless it goes to stdout.
    fn file(&self) -> Option<&Path> {
        self.output.as_deref().and_then(output::as_file)
    }

    fn next(&self, can_run: bool, invocation: &Invocation) -> Next {
        match self.file() {
            Some(file) => {
                let command = if can_run { "run" } else { "check" };
                Next::new(command, invocation).path(file)
            }
            None => self.source.command("audit", &self.facts, invocation),
        }
    }
}

/// The summary goes to stderr if the scenario is on stdout.
fn print_summary(
    import: &Import,
    arguments: &ImportArguments,
    invocation: &Invocation,
) -> Result<(), Failure> {
    let design = import.design().ok();
    let imported = Imported {
        report: &import.report,
        guesses: &import.assumed,
        machines: &import.cluster,
        diagnostics: &import.diagnostics,
        scenario: design.as_ref().map(|design| design.scenario()),
        file: arguments.file().map(|file| file.display().to_string()),
    };
    let can_run = imported
        .scenario
        .is_some_and(|scenario| !scenario.services.is_empty());
    let next = arguments.next(can_run, invocation).to_string();
    let summary = summary::of(&imported, invocation.wording());
    if arguments.file().is_none() {
        let text = summary.render(Some(&next), terminal::stderr());
        say::note(&format!("\n{}", text.trim_end()));
    } else if !say::is_quiet() {
        output::print(&summary.render(Some(&next), terminal::stdout()))?;
    }
    Ok(())
}

/// Every machine, every file that was read and every assumption, on stderr.
fn print_details(import: &Import, arguments: &ImportArguments, invocation: &Invocation) {
    let rows = summary::rows(&import.cluster, invocation.wording()).into_iter();
    let lines = rows.map(|row| row.join(": ")).chain(import.notes.clone());
    let assumed = import.report.assumed.iter();
    for line in lines.chain(assumed.map(|text| format!("Assumed: {text}."))) {
        say::note(&terminal(&line));
    }
    if let Some(file) = arguments.file() {
        let nodes = counted(import.machines, "node");
        let next = arguments.next(import.design().is_ok(), invocation);
        say::note(&format!("{} has {nodes}.\nNext: {next}", file.display()));
    }
}

/// Never replaces a different file: the user may have edited an earlier import.
fn save(file: &Path, scenario: &str) -> Result<(), Failure> {
    if std::fs::read(file).is_ok_and(|old| old != scenario.as_bytes()) {
        return Err(Failure::Other(format!(
            "{} already exists: choose another file, or remove it first",
            file.display()
        )));
    }
    super::overwrite::write_unchecked(file, scenario.as_bytes())
}

#[cfg(not(test))]
pub use super::compat::import::*;
