//! The summary of a check: whether the scenario is valid, and what deserves a look.

use crate::render::check::Check;
use quorate_analysis::report::document::{Table, Tone};
use quorate_analysis::report::text::numbers;
use quorate_analysis::report::text::summary::{Summary, Topic};
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};

/// Further findings are counted.
const MAX_FINDINGS: usize = 7;

pub(crate) fn of(check: &Check, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording);
    let is_warning = |note: &&Diagnostic| note.severity == Severity::Warning;
    let warnings = check.diagnostics.iter().filter(is_warning).count();
    let (tone, verdict) = match warnings {
        0 => (Tone::Good, message("summary-check-valid")),
        count => (
            Tone::Undecided,
            message("summary-check-warnings").value("count", count),
        ),
    };
    let mut contents = check.contents();
    for (more, count) in [
        (message("summary-check-zones"), check.zones.len()),
        (message("summary-check-regions"), check.regions.len()),
        (
            message("summary-check-dependencies"),
            check.dependencies.len(),
        ),
    ] {
        if count > 0 {
            contents = more.value("contents", contents).value("count", count);
        }
    }
    summary.verdict(
        tone,
        &verdict
            .value("name", &check.scenario)
            .value("contents", contents),
    );
    let header = [
        message("column-uncertain-input"),
        message("column-input-range"),
        message("column-central-value"),
    ];
    let rows = check.ranges.iter().map(|input| {
        let range = numbers::range(&input.between[0], &input.between[1], wording.language());
        vec![input.input.clone(), range, input.central.clone()]
    });
    summary.table(Table::of_texts(summary.texts(&header), rows.collect()));
    // Notes from reading the design were printed when it was read.
    let notes = check
        .diagnostics
        .iter()
        .filter(|note| !is_warning(note) && !note.is_about_input());
    let findings: Vec<_> = check
        .diagnostics
        .iter()
        .filter(is_warning)
        .chain(notes)
        .collect();
    for note in findings.iter().take(MAX_FINDINGS) {
        let topic = if is_warning(note) {
            Topic::Caution
        } else {
            Topic::Note
        };
        summary.fact(topic.always(Diagnostic::clone(note)));
    }
    if findings.len() > MAX_FINDINGS {
        let more = findings.len() - MAX_FINDINGS;
        summary.finding(&message("summary-check-more").value("count", more));
    }
    summary
}
