//! The summary of an import: what was found in the files, and what was assumed.

use crate::render::audit::ImportReport;
use quorate_analysis::report::document::{Table, Tone};
use quorate_analysis::report::text::layout::if_any;
use quorate_analysis::report::text::summary::{Shown, Summary, Topic};
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};
use quorate_core::scenario::Scenario;
use quorate_import::configuration::draft::guesses::Guesses;
use quorate_import::configuration::draft::overview::{ImportedMachine, ImportedSystem};
use serde_json::Value;
use std::collections::BTreeSet;

/// Further assumptions are counted. The scenario lists all of them.
const MAX_ASSUMPTIONS: usize = 4;
/// Further names in a list are left out.
const MAX_NAMES: usize = 8;

/// What an import produced.
pub(crate) struct Imported<'a> {
    pub report: &'a ImportReport,
    pub guesses: &'a Guesses,
    pub machines: &'a [ImportedMachine],
    pub diagnostics: &'a [Diagnostic],
    /// The scenario, unless it needs a correction.
    pub scenario: Option<&'a Scenario>,
    /// The file in which it was saved.
    pub file: Option<String>,
}

pub(crate) fn of(import: &Imported<'_>, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording);
    let (guesses, diagnostics) = (import.guesses, import.diagnostics);
    match import.scenario {
        Some(scenario) => summary.verdict(Tone::Neutral, &contents(scenario)),
        None => summary.verdict(Tone::Bad, &message("summary-import-invalid")),
    }
    summary.add_verdicts(Tone::Undecided, guess_count(diagnostics));
    let assumed = match &import.file {
        Some(file) => message("summary-import-check-file").value("file", file),
        None => message("summary-import-check"),
    };
    let count = guesses.assumptions.len();
    summary.verdict(Tone::Neutral, &assumed.value("count", count));
    summary.table(table(import, wording));
    for assumption in guesses.assumptions.iter().take(MAX_ASSUMPTIONS) {
        let text = assumption.text(wording.language());
        summary.fact(Topic::Assumed.always(message("summary-import-assumed").value("text", text)));
    }
    let hidden = count.saturating_sub(MAX_ASSUMPTIONS);
    let more = if_any(message("summary-import-more"), hidden);
    summary.add_facts(Topic::Assumed, Shown::Always, more);
    summary.add_findings(if_any(message("summary-import-values"), guesses.values));
    summary.add_cautions(unread_files(diagnostics));
    let is_caution = |note: &&Diagnostic| {
        note.is("import-no-model") || is_other_warning(note) && !note.is("import-scenario-invalid")
    };
    summary.add_cautions(diagnostics.iter().filter(is_caution));
    summary
}

fn contents(scenario: &Scenario) -> Diagnostic {
    let nodes = scenario.nodes.iter().map(|node| node.name.as_str());
    let services = scenario.services.iter().map(|spec| spec.name.as_str());
    let sentence = match scenario.services.len() {
        0 => message("summary-import-no-service"),
        count => message("summary-import-found")
            .value("service_count", count)
            .value("service_names", few(services)),
    };
    sentence
        .value("node_count", scenario.nodes.len())
        .value("node_names", few(nodes))
}

/// For each machine its name, and its systems with their roles. `?` marks a guess.
pub(crate) fn rows(machines: &[ImportedMachine], wording: Wording) -> Vec<Vec<String>> {
    let mark = |is_guessed: bool| if is_guessed { "?" } else { "" };
    let system = |system: &ImportedSystem| match &system.role {
        Some(role) => format!("{} ({role}){}", system.name, mark(system.guessed)),
        None => format!("{}{}", system.name, mark(system.guessed)),
    };
    let row = |machine: &ImportedMachine| {
        let mut name = format!("{}{}", machine.name, mark(machine.guessed));
        if let Some(host) = machine
            .runs_on
            .as_ref()
            .filter(|host| **host != machine.name)
        {
            let guest = message("summary-import-on-host").value("name", name);
            name = guest.value("host", host).text(wording);
        }
        vec![
            name,
            Vec::from_iter(machine.systems.iter().map(system)).join(", "),
        ]
    };
    machines.iter().map(row).collect()
}

fn table(import: &Imported<'_>, wording: Wording) -> Table {
    let text = |label: Diagnostic| label.text(wording);
    let mut systems = import.machines.iter().flat_map(|machine| &machine.systems);
    let marks = systems
        .any(|system| system.guessed)
        .then(|| message("summary-import-marks"));
    let settings = &import.report.values;
    let used = message("summary-import-settings")
        .value(
            "used",
            settings.iter().filter(|entry| !entry.ignored).count(),
        )
        .value("all", settings.len());
    let header = [
        message("summary-import-machine"),
        message("summary-import-systems"),
    ];
    Table {
        legend: marks.into_iter().chain([used]).map(text).collect(),
        ..Table::of_texts(header.map(text).to_vec(), rows(import.machines, wording))
    }
}

fn few<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let mut names: Vec<&str> = names.take(MAX_NAMES + 1).collect();
    if let Some(extra) = names.get_mut(MAX_NAMES) {
        *extra = "...";
    }
    names.join(", ")
}

pub(super) fn is_about_unread_file(note: &Diagnostic) -> bool {
    note.is("import-syntax-error") || skipped_files(note) > 0
}

/// Whether it is a warning that neither [`unread_files`] nor [`guess_count`] covers.
pub(super) fn is_other_warning(note: &Diagnostic) -> bool {
    note.severity == Severity::Warning && !is_about_unread_file(note) && !note.is("design-guess")
}

/// The number of guesses, if there are any. Each was reported on its own while reading.
pub(super) fn guess_count(diagnostics: &[Diagnostic]) -> Option<Diagnostic> {
    let guesses = diagnostics.iter().filter(|note| note.is("design-guess"));
    let keys = Vec::from_iter(guesses.filter_map(|note| note.values.get("key")?.as_str()));
    let sentence = message("summary-import-guesses").value("count", keys.len());
    (!keys.is_empty()).then(|| sentence.value("keys", few(BTreeSet::from_iter(keys).into_iter())))
}

fn skipped_files(note: &Diagnostic) -> u64 {
    match note.code.as_str() {
        "import-file-skipped" => 1,
        "import-more-files-skipped" => note
            .values
            .get("files")
            .and_then(Value::as_u64)
            .unwrap_or(1),
        _ => 0,
    }
}

/// Counts of syntax errors and skipped files. Each was reported on its own while reading.
pub(super) fn unread_files(diagnostics: &[Diagnostic]) -> impl Iterator<Item = Diagnostic> {
    let broken = diagnostics
        .iter()
        .filter(|note| note.is("import-syntax-error"));
    let skipped: u64 = diagnostics.iter().map(skipped_files).sum();
    let broken = if_any(message("summary-import-syntax-errors"), broken.count());
    let skipped = if_any(message("summary-import-skipped"), skipped as usize);
    broken.into_iter().chain(skipped)
}
