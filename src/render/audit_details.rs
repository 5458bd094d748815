//! Every finding of an audit: in the style of compiler messages, and as a Markdown table.

use super::audit::{AuditReport, Cost, FindingReport, grouped, severity_counts};
use quorate_analysis::report::document::{Details, Document, headings};
use quorate_analysis::report::escape::terminal;
use quorate_analysis::report::text::layout::first_items;
use quorate_analysis::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::grouping::group_entry;

/// Further locations of one finding that are listed; the others are counted.
const MAX_LOCATIONS: usize = 4;

impl Details for AuditReport {
    fn add_to(&self, document: &mut Document) {
        let groups = grouped(self);
        for group in &groups {
            add_finding(document, group[0]);
            add_repeats(document, group[0], &group[1..]);
        }
        let [errors, warnings, notes] = severity_counts(&groups);
        document.heading(
            message("details-audit-counts")
                .value("errors", errors)
                .value("warnings", warnings)
                .value("notes", notes),
        );
        self.notes.add_to(document);
    }
}

fn add_finding(document: &mut Document, finding: &FindingReport) {
    let [problem, fix] = finding.texts(document.language());
    let severity = finding.severity_label().text(document.wording());
    document.heading(format!("{severity}[{}]: {problem}", finding.code));
    document.verbatim(excerpt(finding));
    match &finding.cost {
        Some(cost) if cost.is_significant() || !finding.about_data => {
            document.indented(1, cost_text(cost))
        }
        _ if finding.about_data => document.indented(1, message("details-audit-data-risk")),
        _ => {}
    }
    if !fix.is_empty() {
        document.indented(1, message("details-audit-fix").value("fix", fix));
    }
    if let Some(basis) = &finding.basis {
        document.indented(1, message("details-audit-evidence").value("basis", basis));
    }
}

/// The location, and its line with carets below the setting.
fn excerpt(finding: &FindingReport) -> String {
    let FindingReport {
        line,
        column,
        written,
        ..
    } = finding;
    let margin = " ".repeat(line.to_string().len());
    let location = format!("{margin}--> {}:{line}:{column}", terminal(&finding.file));
    if written.is_empty() {
        return location;
    }
    let remaining = written.chars().count().saturating_sub(column - 1).max(1);
    let carets = " ".repeat(column - 1) + &"^".repeat(finding.width.min(remaining));
    format!("{location}\n{line} | {written}\n{margin} | {carets}")
}

fn add_repeats(document: &mut Document, first: &FindingReport, repeats: &[&FindingReport]) {
    let location = |repeat: &&FindingReport| {
        if repeat.file == first.file {
            message("details-audit-line")
                .value("line", repeat.line)
                .text(document.wording())
        } else {
            format!("{}:{}", repeat.file, repeat.line)
        }
    };
    if !repeats.is_empty() {
        let locations = Vec::from_iter(repeats.iter().map(location));
        let list = first_items(&locations, MAX_LOCATIONS);
        document.indented(1, message("details-audit-repeats").value("list", list));
    }
}

/// What a finding costs, in words.
pub(super) fn cost_text(cost: &Cost) -> Diagnostic {
    let seconds = cost.minutes_per_year.scaled(60.0);
    let sentence = if cost.is_significant() {
        message("details-audit-cost")
    } else if seconds.high < 0.0 {
        message("details-audit-cost-negative")
    } else {
        message("details-audit-cost-insignificant")
    };
    sentence
        .value("service", terminal(&cost.service))
        .value("time", seconds.estimate)
        .value("low", seconds.low)
        .value("high", seconds.high)
}

/// A table in Markdown.
pub fn markdown(report: &AuditReport) -> String {
    let mut groups = Vec::new();
    for finding in &report.findings {
        group_entry(&mut groups, (&finding.code, &finding.message)).push(finding);
    }
    let mut rows = Vec::new();
    for (_, repeats) in groups {
        let finding = repeats[0];
        let minutes = finding.cost.as_ref().map_or(String::new(), |cost| {
            numbers::significant(cost.minutes_per_year.estimate, 3)
        });
        let locations = repeats
            .iter()
            .map(|copy| format!("{}:{}", copy.file, copy.line));
        rows.push(vec![
            finding.code.clone(),
            finding.severity.to_owned(),
            Vec::from_iter(locations).join(", "),
            finding.message.clone(),
            minutes,
        ]);
    }
    let mut document = Document::new(Wording::NEUTRAL);
    if rows.is_empty() {
        document.sentence(message("details-audit-no-findings"));
    }
    let header = headings([
        "heading-code",
        "heading-severity",
        "heading-location",
        "heading-finding",
        "heading-downtime-minutes-per-year",
    ]);
    document.table(header, rows);
    document.markdown()
}
