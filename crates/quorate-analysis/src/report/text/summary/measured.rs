//! Predicted and measured outages side by side: the summary, and the details with every row.

use super::{Summary, Topic};
use crate::analysis::measured::{
    Agreement, ComparedOutage, MeasuredReplay, OutageComparison, TOLERANCE,
};
use crate::report::document::{Table, Tone};
use crate::report::text::layout::listed;
use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};

/// One screen, with the worst rows first. `service` is the name to show.
pub fn of(result: &MeasuredReplay, service: &str, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording);
    add_answer(&mut summary, result, service);
    let faults = |all: &[&str]| listed(all).text(wording);
    summary.table(table(
        result,
        &result.comparison.worst_first(),
        &faults,
        wording,
    ));
    warnings(result).for_each(|note| summary.grave_caution(note));
    summary
}

/// Every row in the order of time, and every warning.
pub fn details(result: &MeasuredReplay, service: &str, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording).with_max_rows(usize::MAX);
    add_answer(&mut summary, result, service);
    let rows = Vec::from_iter(&result.comparison.rows);
    summary.table(table(result, &rows, &|all| all.join(", "), wording));
    for warning in warnings(result) {
        summary.fact(Topic::Caution.always(warning.clone()));
    }
    summary
}

fn warnings(result: &MeasuredReplay) -> impl Iterator<Item = &Diagnostic> {
    let all = result.diagnostics.iter();
    all.filter(|note| note.severity != Severity::Note && !note.is_about_input())
}

fn add_answer(summary: &mut Summary, result: &MeasuredReplay, service: &str) {
    let comparison = &result.comparison;
    let count = |wanted| {
        comparison
            .rows
            .iter()
            .filter(|row| row.agreement == wanted)
            .count()
    };
    let (tone, verdict) = match comparison.verdict {
        Agreement::Agrees if comparison.rows.is_empty() => {
            (Tone::Good, message("measured-agrees-without-outage"))
        }
        Agreement::Agrees => (Tone::Good, message("measured-agrees")),
        verdict @ (Agreement::InRange | Agreement::Disagrees) if count(verdict) == 0 => {
            let is_in_range = verdict == Agreement::InRange;
            (
                if is_in_range {
                    Tone::Neutral
                } else {
                    Tone::Bad
                },
                message("measured-partial-differs").value("is_in_range", is_in_range),
            )
        }
        Agreement::InRange => (Tone::Neutral, message("measured-in-range")),
        Agreement::Disagrees => (Tone::Bad, message("measured-disagrees")),
        Agreement::Undecided => (Tone::Undecided, message("measured-undecided")),
    };
    let verdict = verdict
        .value("service", service)
        .value("why", &comparison.undecided_because)
        .value("count", count(comparison.verdict));
    summary.verdict(tone, &verdict.value("all", comparison.rows.len()));
    if comparison.from_s >= comparison.to_s {
        return;
    }
    let in_range = count(Agreement::InRange);
    if comparison.verdict == Agreement::Disagrees && in_range > 0 {
        summary.finding(&message("measured-others-in-range").value("count", in_range));
    }
    let total = message("measured-total")
        .value("measured", comparison.measured_s)
        .value("median", comparison.predicted.median_s)
        .value("low", comparison.predicted.low_s);
    summary.finding(&total.value("high", comparison.predicted.high_s));
    if let Some(partial) = &result.partial_failure {
        summary.finding(
            &message("measured-partial-failure")
                .value("count", partial.failed_probes)
                .value("measured", partial.measured_s)
                .value("median", partial.predicted.median_s)
                .value("low", partial.predicted.low_s)
                .value("high", partial.predicted.high_s),
        );
    }
    let method = message("measured-method")
        .value("runs", result.replications)
        .value("from", comparison.from_s)
        .value("to", comparison.to_s)
        .value("interval", comparison.probe_interval_s);
    summary.finding(&method.value("threshold", comparison.threshold_s));
}

fn table(
    result: &MeasuredReplay,
    rows: &[&ComparedOutage],
    list: &dyn Fn(&[&str]) -> String,
    wording: Wording,
) -> Table {
    let length = |seconds, recovered| numbers::length(seconds) + if recovered { "" } else { "+" };
    let cells = |row: &&ComparedOutage| {
        let faults = row.step.faults.iter();
        let faults = Vec::from_iter(faults.map(|fault| result.fault_in(fault, wording.language())));
        let range = message("measured-range").value("low", row.predicted.low_s);
        vec![
            format!("{:.1} s", row.step.at_s),
            if faults.is_empty() {
                message("measured-before-faults").text(wording)
            } else {
                list(&faults)
            },
            length(row.measured_s, row.measured_recovered),
            length(row.predicted.median_s, row.predicted_recovered()),
            range.value("high", row.predicted.high_s).text(wording),
            word(row).text(wording),
        ]
    };
    let header = [
        message("timeline-column-time"),
        message("measured-column-fault"),
        message("measured-column-measured"),
        message("measured-column-predicted"),
        message("measured-column-range"),
        message("measured-column-result"),
    ];
    Table {
        numeric: vec![0, 2, 3, 4],
        legend: legend(&result.comparison, wording),
        ..Table::of_texts(
            header.iter().map(|label| label.text(wording)).collect(),
            rows.iter().map(cells).collect(),
        )
    }
}

fn word(row: &ComparedOutage) -> Diagnostic {
    match row.agreement {
        Agreement::Agrees => message("measured-row-agrees"),
        Agreement::InRange => message("measured-row-in-range"),
        _ if row.predicted.median_s == 0.0 => message("measured-row-unpredicted"),
        _ if row.measured_s == 0.0 => message("measured-row-unobserved"),
        _ if row.measured_recovered != row.predicted_recovered() => message("measured-row-outcome"),
        _ if row.measured_s > row.predicted.median_s => message("measured-row-longer"),
        _ => message("measured-row-shorter"),
    }
}

fn legend(comparison: &OutageComparison, wording: Wording) -> Vec<String> {
    let rule = message("measured-legend").value("share", TOLERANCE);
    let mut lines = vec![
        rule.value("least", comparison.least_tolerance_s())
            .text(wording),
    ];
    if comparison
        .rows
        .iter()
        .any(|row| !row.measured_recovered || !row.predicted_recovered())
    {
        lines.push(message("measured-legend-open").text(wording));
    }
    lines
}
