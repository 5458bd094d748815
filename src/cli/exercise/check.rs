//! `quorate check` for an exercise file: every variation must have an answer.

use super::file::ExerciseFile;
use crate::api::{self, CheckOptions};
use crate::cli::progress::Progress;
use crate::cli::{Failure, say};
use crate::lab::answer;
use crate::lab::key::Key;
use quorate_analysis::report::document::{Details, Document};
use quorate_core::diagnostic::{Diagnostic, Language, Severity, message};
use quorate_core::scenario::disk::DiskFiles;
use quorate_core::scenario::document::Value;
use quorate_core::scenario::refused;
use serde::Serialize;
use std::path::Path;

/// A valid exercise.
#[derive(Serialize)]
pub(in crate::cli) struct Checked {
    exercise: String,
    /// The right answer to each variation.
    answers: Vec<String>,
    /// The signals or parameters of the first variation, if they were asked for.
    remarks: Vec<String>,
    diagnostics: Vec<Diagnostic>,
}

/// Simulates every variation, and prints the warnings.
pub(in crate::cli) fn check(
    file: &ExerciseFile,
    options: &CheckOptions,
    language: Language,
) -> Result<Checked, Failure> {
    let files = DiskFiles::around(Path::new(file.path()));
    let keys = file.keys(&files, language)?;
    let mut remarks = Vec::new();
    let mut warnings = unused_numbers(file);
    for (variation, key) in file.variations().zip(&keys) {
        let design = answer::design(&key.task, &files)?;
        if options.strict
            && let Some(first) = refused::all(design.scenario()).first()
        {
            return Err(file.locate(first.error().into(), variation));
        }
        if variation == 1 && (options.signals || options.parameters) {
            remarks = api::check(&design, options, &Progress::start(file.name(), true))?.remarks;
        }
        if key.accepts_every_state() {
            warnings.push(
                Diagnostic::warning("teaching-no-wrong-answer").value("variation", variation),
            );
        }
        for warning in design.diagnostics().iter().chain(&key.warnings) {
            if warning.severity == Severity::Warning && !warnings.contains(warning) {
                warnings.push(warning.clone());
            }
        }
    }
    for warning in &warnings {
        let in_file = Diagnostic::warning("teaching-in-file").value("file", file.path());
        say::diagnostic(&in_file.value("finding", warning));
    }
    Ok(Checked {
        exercise: file.path().to_owned(),
        answers: keys.iter().map(Key::answer_text).collect(),
        remarks,
        diagnostics: warnings,
    })
}

fn unused_numbers(file: &ExerciseFile) -> Vec<Diagnostic> {
    let Some(Value::Table(numbers)) = file.document.child("numbers").map(|item| &item.value) else {
        return Vec::new();
    };
    let environment = minijinja::Environment::new();
    let templates = file
        .templates()
        .filter_map(|(_, text)| environment.template_from_str(text).ok());
    let used: Vec<String> = templates
        .flat_map(|template| template.undeclared_variables(false))
        .collect();
    let unused = numbers
        .entries
        .iter()
        .filter(|entry| !used.contains(&entry.key));
    unused
        .map(|entry| Diagnostic::warning("teaching-unused-number").value("name", &entry.key))
        .collect()
}

impl Details for Checked {
    fn add_to(&self, document: &mut Document) {
        document.line(
            message("teaching-valid")
                .value("file", &self.exercise)
                .value("count", self.answers.len()),
        );
        for (index, answer) in self.answers.iter().enumerate() {
            document.indented(1, format!("{}. {answer}", index + 1));
        }
        document.verbatim(self.remarks.join("\n"));
    }
}
