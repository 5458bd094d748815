//! The names of the files of a decision record.

use super::retention;
use quorate_analysis::report::page::{FigureFiles, SavedFailures};
use std::path::Path;

pub(super) const MARKDOWN: &str = "decision.md";
pub(super) const REPORT: &str = "report.html";
pub(super) const FIGURES: FigureFiles<'_> = FigureFiles {
    causes: "attribution.svg",
    claim: "claim.svg",
    diagram: "diagram.svg",
};

/// The files of the record in a folder, except figures of the result itself.
pub(super) fn all_in(folder: &Path) -> Vec<String> {
    let saved = retention::read(&folder.join(SavedFailures::FILE));
    let saved = saved.and_then(|saved| serde_json::from_value::<SavedFailures>(saved).ok());
    let scripts = saved.iter().flat_map(SavedFailures::scripts);
    let fixed = [MARKDOWN, REPORT, FIGURES.diagram, SavedFailures::FILE].map(str::to_owned);
    scripts.map(|(file, _)| file).chain(fixed).collect()
}
