//! The summary of `verify`: whether the engines agree, and the figure of each.

use super::Summary;
use super::design::{self, listed, shortened};
use crate::analysis::verify::{Comparison, EngineReport, Verification};
use crate::report::document::{Table, Tone};
use crate::report::text::numbers::{self, trimmed_percent};
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};
use quorate_core::sort::Sort;

const MAX_ROWS: usize = 18;

pub fn of(result: &Verification, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording).with_max_rows(MAX_ROWS);
    let (answering, silent): (Vec<&EngineReport>, Vec<_>) = result
        .engines
        .iter()
        .partition(|report| report.method.is_some());
    let names =
        |reports: &[&EngineReport]| Vec::from_iter(reports.iter().map(|report| report.engine));
    let disputed = result
        .comparisons
        .iter()
        .filter(|check| !check.disagree.is_empty());
    let (tone, verdict) = if !result.agrees {
        (
            Tone::Bad,
            message("verify-disagree").value("count", disputed.count()),
        )
    } else if result.comparisons.is_empty() {
        (Tone::Undecided, message("verify-nothing"))
    } else if result.interrupted {
        (Tone::Undecided, message("verify-agree"))
    } else {
        (Tone::Good, message("verify-agree"))
    };
    let verdict = verdict
        .value("design", &result.scenario)
        .value("engines", names(&answering));
    summary.verdict(tone, &verdict.value("total", result.comparisons.len()));
    if result.interrupted {
        summary.verdict(Tone::Undecided, &message("verify-partial"));
    }
    summary.table(table(&summary, result, &names(&answering)));
    if !result.agrees {
        summary.finding(&message("verify-report-it"));
    }
    if !silent.is_empty() {
        summary.finding(&message("verify-not-applicable").value("engines", names(&silent)));
    }
    if answering.len() < 2 {
        summary.finding(&message("verify-try-smaller"));
    }
    for report in answering {
        let matters =
            |note: &&Diagnostic| note.severity != Severity::Note || note.is("chain-approximate");
        for warning in report.diagnostics.iter().filter(matters) {
            let short = design::short_form(warning).filter(|_| !warning.services.is_empty());
            let short = short.map(|short| short.value("subject", listed(&warning.services)));
            let caution = message("verify-caution").value("engine", report.engine);
            summary.caution(&caution.value("text", short.as_ref().unwrap_or(warning)));
        }
    }
    summary
}

fn table(summary: &Summary, result: &Verification, engines: &[&str]) -> Table {
    let mut comparisons: Vec<&Comparison> = result.comparisons.iter().collect();
    comparisons.order_by_key(|check| check.disagree.is_empty());
    let row = |comparison: &Comparison| {
        let is_downtime = comparison.quantity == "unavailability";
        let quantity = match comparison.quantity {
            "unavailability" => message("column-downtime"),
            "outages_per_year" => message("column-outages"),
            _ => message("column-mean"),
        };
        let cell = |engine: &&str| {
            let finding = comparison
                .found
                .iter()
                .find(|entry| entry.engine == *engine);
            finding.map_or("-".to_owned(), |finding| {
                if is_downtime {
                    numbers::duration(&design::yearly(finding.value))
                } else {
                    numbers::number(&finding.value)
                }
            })
        };
        let status = if comparison.disagree.is_empty() {
            message("verify-cell-agree")
        } else {
            message("verify-cell-disagree")
        };
        let mut row = vec![shortened(&comparison.of), summary.text(&quantity)];
        row.extend(engines.iter().map(cell).chain([summary.text(&status)]));
        row
    };
    let mut header = vec![
        summary.text(&message("verify-column-of")),
        summary.text(&message("verify-column-quantity")),
    ];
    header.extend(
        engines
            .iter()
            .map(|&engine| engine.to_owned())
            .chain([String::new()]),
    );
    let level = trimmed_percent((result.confidence * 1e4).floor() / 1e4);
    Table {
        legend: vec![format!(
            "{}.",
            summary.text(&message("verify-legend").value("level", level))
        )],
        ..Table::of_texts(header, comparisons.into_iter().map(row).collect())
    }
}
