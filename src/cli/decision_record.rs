//! The decision record of `compare`: as Markdown, and as the files that `--out` writes beside the result.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::output::{self, Output};
use super::record_files::{FIGURES, MARKDOWN, REPORT};
use super::{Failure, Invocation, report, retention, say};
use crate::api::{Compared, Comparison, Diagnostic, RunOutcome};

use quorate_analysis::report::page::{self, FigureFiles, Record, Results, SavedFailures};
use quorate_analysis::report::pictures;
use quorate_runner::execution::NoProgress;
use quorate_runner::experiments::failure_table;
use std::cell::OnceCell;
use std::path::Path;

/// A finished comparison.
pub(super) struct Finished<'a> {
    compared: &'a Compared,
    /// The result of each design, with only the services that are shown.
    shown: &'a [RunOutcome],
    invocation: &'a Invocation,
    /// They are replayed when the record is first printed or saved.
    failures: OnceCell<Option<SavedFailures>>,
}

impl<'a> Finished<'a> {
    pub fn new(
        compared: &'a Compared,
        shown: &'a [RunOutcome],
        invocation: &'a Invocation,
    ) -> Finished<'a> {
        Finished {
            compared,
            shown,
            invocation,
            failures: OnceCell::new(),
        }
    }

    /// Prints the record as Markdown. `out` is the folder that will get its fault scripts.
    pub fn print(&self, out: Option<&Path>) -> Result<(), Failure> {
        let results = self.results(&marked_json(self.compared), out)?;
        let record = page::saved_record(&results, self.invocation.wording());
        output::print(&self.markdown(record.as_ref(), None))
    }

    /// `json` is the result as it was saved.
    pub fn write_to(&self, output: &Output, json: &str) -> Result<(), Failure> {
        let (decision, invocation) = (self.compared.decision.as_ref(), self.invocation);
        let chart =
            decision.and_then(|choice| pictures::decision::chart(choice, invocation.language));
        output.figure(pictures::decision::NAME, chart.as_ref())?;
        output.plots_of(self.shown, decision)?;

        let folder = output.written_folder()?;
        let earlier = retention::read(&folder.join(SavedFailures::FILE));
        if let Some(earlier) = earlier.filter(|it| it.get("rows").is_some()) {
            retention::remove_scripts(folder, &earlier);
            output::forget(&folder.join(SavedFailures::FILE))?;
        }
        if let Some(failures) = self.failures() {
            output.text(SavedFailures::FILE, &marked_json(failures))?;
            for (file, row) in failures.scripts() {
                output.text(&file, &row.script)?;
            }
        }
        let results = self.results(json, Some(folder))?;
        let page = report::of_comparison(&results, folder, invocation.language);
        output.text(REPORT, &page)?;
        let record = page::saved_record(&results, invocation.wording());
        let markdown = self.markdown(record.as_ref(), Some(&FIGURES));
        output.marked_text(MARKDOWN, Some(markdown))?;
        let diagram = record.as_ref().and_then(Record::diagram);
        output.marked_text(FIGURES.diagram, diagram.map(str::to_owned))
    }

    /// The record is composed from the JSON, so that `report` gives the same.
    fn results(&self, json: &str, folder: Option<&Path>) -> Result<Results, Failure> {
        let mut results = Results::default();
        results.add("compare", json)?;
        if let Some(failures) = self.failures() {
            results.add_failures(failures.clone(), folder);
        }
        Ok(results)
    }

    /// Without a record, only the details.
    fn markdown(&self, record: Option<&Record>, files: Option<&FigureFiles<'_>>) -> String {
        let (compared, invocation) = (self.compared, self.invocation);
        let comparison = Comparison {
            designs: self.shown.to_vec(),
            ..compared.comparison.clone()
        };
        let cautions = compared.summary(invocation.wording()).parts().cautions;
        let details = invocation.in_full(
            Format::Md,
            &[
                &compared.decision,
                &cautions,
                &comparison,
                &compared.assumed,
            ],
        );
        match record {
            Some(record) => record.markdown(files, &details, invocation.wording()),
            None => details,
        }
    }

    fn failures(&self) -> Option<&SavedFailures> {
        self.failures.get_or_init(|| self.replay()).as_ref()
    }

    /// Replays the failures of the recommended or closest design.
    fn replay(&self) -> Option<SavedFailures> {
        let decision = self.compared.decision.as_ref()?;
        let (index, _) = decision.featured()?;
        let (design, run) = (
            &self.compared.designs[index],
            &self.compared.comparison.designs[index],
        );
        let service = run.own_name(&decision.service);
        let rows = failure_table::of(
            design.scenario(),
            design.files(),
            service,
            &NoProgress::default(),
        );
        // The comparison is worth saving without them.
        let rows = rows.inspect_err(|error| {
            let warning = Diagnostic::warning("report-record-failures-not-replayed");
            say::diagnostic(&warning.value("reason", error.to_string()));
        });
        let options = ScenarioOptions {
            profile: design.options().profile.clone(),
            set: design.options().set.clone(),
        };
        let command = Next::new("replay", self.invocation)
            .scenario(Path::new(design.source().name()), &options)
            .options("service", (design.services().len() > 1).then_some(service))
            .without_language();
        Some(SavedFailures {
            fingerprint: run.fingerprint.clone(),
            service: service.to_owned(),
            command: command.to_string(),
            rows: rows.ok().filter(|rows| !rows.is_empty())?,
        })
    }
}
