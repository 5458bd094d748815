//! The summary of `fit`: the MTBF and MTTR with their ranges, and how well the model fits.

use super::Summary;
use super::design::shortened;
use crate::analysis::fit::Fit;
use crate::report::document::{Table, Tone};
use crate::report::text::fit as text;
use crate::report::text::fit::{hours, hours_range};
use crate::report::text::forecast::{number, percent};
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};

const NAMED_CAUSES: usize = 3;
/// The codes of the notes that describe how an input file was interpreted.
const LAYOUTS: [&str; 3] = ["record-columns", "json-events", "nagios-read"];

pub fn of(fit: &Fit, wording: Wording) -> Summary {
    let language = wording.language();
    let mut summary = Summary::new(wording);
    summary.verdict(Tone::Neutral, &text::subject(fit));
    let expected = message("fit-expect")
        .value("mtbf", hours(fit.mtbf_hours.estimate))
        .value("mtbf_range", hours_range(fit.mtbf_hours.future, language))
        .value("mttr", hours(fit.mttr_hours.estimate))
        .value("mttr_range", hours_range(fit.mttr_hours.future, language));
    summary.verdict(Tone::Neutral, &expected);
    let row = |(label, cells): (Diagnostic, [String; 4])| {
        std::iter::once(summary.text(&label)).chain(cells).collect()
    };
    let legend = [
        Some(message("fit-legend")),
        fit.is_service.then(|| {
            if fit
                .diagnostics
                .iter()
                .any(|note| note.is("record-no-severity"))
            {
                message("fit-legend-service-unweighted")
            } else {
                message("fit-legend-service")
            }
        }),
    ];
    let table = Table {
        numeric: vec![1, 2, 3, 4],
        legend: summary.texts(legend.iter().flatten()),
        ..Table::of_texts(
            text::header().map(|label| summary.text(&label)).into(),
            text::rows(fit, language).map(row).into(),
        )
    };
    summary.table(table);
    summary.add_findings(reading(fit));
    summary.add_findings(tail(fit).into_iter().chain(overlap(fit)));
    summary.add_findings(text::apart(fit));
    summary.add_findings(causes(fit));
    summary.finding(&text::goodness(fit));
    let base = fit
        .diagnostics
        .iter()
        .filter(|note| note.is("fit-base-profile"));
    base.for_each(|note| summary.finding(&message("fit-base").value("text", note)));
    let is_warning = |note: &&Diagnostic| note.severity == Severity::Warning;
    for warning in fit.diagnostics.iter().filter(is_warning) {
        if warning.is("record-often-down") {
            summary.grave_caution(warning);
        } else {
            summary.caution(warning);
        }
    }
    let is_from_reading = |note: &&Diagnostic| {
        !is_warning(note) && !note.is("fit-rate-varies") && !note.is("fit-base-profile")
    };
    let notes = fit.diagnostics.iter().filter(is_from_reading).count();
    if notes > 0 {
        summary.finding(&message("fit-notes").value("count", notes));
    }
    summary
}

/// How the first file was read, and the rows skipped in all files.
fn reading(fit: &Fit) -> Vec<Diagnostic> {
    let is_layout = |note: &&Diagnostic| LAYOUTS.iter().any(|code| note.is(code));
    let Some(layout) = fit.diagnostics.iter().find(is_layout) else {
        return Vec::new();
    };
    let reasons = [
        (&["record-unselected"][..], message("fit-left-unselected")),
        (&["record-up-rows"], message("fit-left-up")),
        (
            &["record-other-states", "json-events-ignored"],
            message("fit-left-state"),
        ),
        (
            &[
                "record-severities-left-out",
                "record-severities-left-out-and-count",
                "record-no-impact",
            ],
            message("fit-left-severity"),
        ),
        (&["record-cancelled"], message("fit-left-cancelled")),
        (
            &["record-before-period", "record-after-period"],
            message("fit-left-period"),
        ),
        (
            &[
                "record-totals",
                "record-rows-without-times",
                "record-end-before-start",
                "record-zero-length",
                "json-ends-alone",
            ],
            message("fit-left-times"),
        ),
    ];
    let counted = |(codes, reason): (&[&str], Diagnostic)| {
        let notes = fit
            .diagnostics
            .iter()
            .filter(|note| codes.contains(&&*note.code));
        let count: u64 = notes
            .filter_map(|note| note.values.get("count")?.as_u64())
            .sum();
        (count > 0).then(|| reason.value("count", count))
    };
    let reasons = Vec::from_iter(reasons.into_iter().filter_map(counted));
    let left_out = if reasons.is_empty() {
        message("fit-left-none")
    } else {
        message("fit-left-out").value("reasons", reasons)
    };
    vec![message("fit-read").value("text", layout), left_out]
}

fn tail(fit: &Fit) -> Option<Diagnostic> {
    let median = message("fit-tail").value("median", hours(fit.repair.median_hours));
    let tail = median.value("p99", hours(fit.repair.p99_hours));
    fit.checks.repair_fits.map(|_| tail)
}

fn overlap(fit: &Fit) -> Option<Diagnostic> {
    if fit.is_service {
        return None;
    }
    let is_seen = fit.fleet_wide.is_some() || fit.correlated.iter().any(|entry| entry.is_recorded);
    let pair = fit.together.iter().find(|entry| entry.group == 2);
    Some(match pair.filter(|pair| is_seen && pair.recorded > 0.0) {
        Some(pair) => message("fit-overlap")
            .value("time", hours(pair.recorded / 60.0))
            .value("factor", number(pair.recorded / pair.independent)),
        None if is_seen => message("fit-overlap-untimed"),
        None => message("fit-overlap-none"),
    })
}

fn causes(fit: &Fit) -> Option<Diagnostic> {
    let named = fit.causes.iter().filter_map(|cause| {
        let (name, share) = (cause.name.as_deref()?, cause.downtime_share.estimate);
        (share > 0.0).then(|| format!("{} {}", shortened(name), percent(share)))
    });
    let causes: Vec<String> = named.take(NAMED_CAUSES).collect();
    (!causes.is_empty()).then(|| message("fit-causes").value("causes", causes))
}
