//! The figures and the report that `compare --out` writes beside its result.

use super::output::Output;
use super::{Failure, Invocation, report};
use crate::api::{Compared, RunOutcome};
use quorate_analysis::report::pictures;

/// A comparison whose JSON has been saved.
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
        let report = report::of_comparison(self.json, folder, invocation.language)?;
        output.text("report.html", &report)
    }
}
