//! The decision record of `compare`: as Markdown, and as the files that `--out` writes beside the result.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, ScenarioOptions};
use super::output::{self, Output};
use super::record_files::{FIGURES, MARKDOWN, REPORT};
use super::{Failure, Invocation, report, retention, say};
use crate::api::{Compared, Comparison, Diagnostic, RunOutcome};

use quorate_analysis::report::page::{self, FigureFiles, Results, SavedFailures};
use quorate_analysis::report::pictures;
use quorate_runner::execution::NoProgress;
use quorate_runner::experiments::failure_table;
use std::path::Path;

/// Prints the record as Markdown. `out` is the folder that will get its fault scripts.
pub(super) fn print(
    compared: &Compared,
    shown: &[RunOutcome],
    out: Option<&Path>,
    invocation: &Invocation,
) -> Result<(), Failure> {
    let record = Saved {
        compared,
        shown,
        json: &marked_json(compared),
    };
    let results = record.results(record.failures(invocation), out)?;
    output::print(&record.markdown(&results, None, invocation))
}

/// A finished comparison.
pub(super) struct Saved<'a> {
    pub compared: &'a Compared,
    /// The result of each design, with only the services that are shown.
    pub shown: &'a [RunOutcome],
    pub json: &'a str,
}

impl Saved<'_> {
    pub fn write_to(&self, output: &Output, invocation: &Invocation) -> Result<(), Failure> {
        let decision = self.compared.decision.as_ref();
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
        let failures = self.failures(invocation);
        if let Some(failures) = &failures {
            output.text(SavedFailures::FILE, &marked_json(failures))?;
            for (file, row) in failures.scripts() {
                output.text(&file, &row.script)?;
            }
        }
        let results = self.results(failures, Some(folder))?;
        let page = report::of_comparison(&results, folder, invocation.language);
        output.text(REPORT, &page)?;
        let markdown = self.markdown(&results, Some(&FIGURES), invocation);
        output.marked_text(MARKDOWN, Some(markdown))?;
        let diagram = page::diagram_of_choice(&results, invocation.wording());
        output.marked_text(FIGURES.diagram, diagram)
    }

    /// The record is composed from the JSON, so that `report` gives the same.
    fn results(
        &self,
        failures: Option<SavedFailures>,
        folder: Option<&Path>,
    ) -> Result<Results, Failure> {
        let mut results = Results::default();
        results.add("compare", self.json)?;
        if let Some(failures) = failures {
            results.add_failures(failures, folder);
        }
        Ok(results)
    }

    fn markdown(
        &self,
        results: &Results,
        files: Option<&FigureFiles<'_>>,
        invocation: &Invocation,
    ) -> String {
        let compared = self.compared;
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
        page::markdown(results, files, &details, invocation.wording()).unwrap_or(details)
    }

    /// Replays the failures of the recommended or closest design.
    fn failures(&self, invocation: &Invocation) -> Option<SavedFailures> {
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
        let command = Next::new("replay", invocation)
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
