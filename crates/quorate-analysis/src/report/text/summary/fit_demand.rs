//! The summary of a fitted series: today's mean and peak, the growth, and how to use them.

use super::Summary;
use crate::analysis::fit_demand::DemandFit;
use crate::report::document::{Table, Tone};
use crate::report::text::fit_demand as text;
use crate::report::text::fit_demand::{growth, growth_range, rate};
use quorate_core::diagnostic::{Severity, Wording, message};

/// `series` is what a scenario writes to use the fit.
pub fn of(fit: &DemandFit, series: Option<&str>, wording: Wording) -> Summary {
    let language = wording.language();
    let mut summary = Summary::new(wording);
    let today = message("demand-today")
        .value("date", text::last_day(fit))
        .value("mean", rate(fit.mean_per_s.estimate))
        .value("peak", rate(fit.peak_per_s.estimate));
    summary.verdict(Tone::Neutral, &today);
    let trend = fit
        .growth
        .map_or(message("demand-growth-unknown"), |fitted| {
            let trend = match fitted.recorded {
                range if range.low > 0.0 => message("demand-grows"),
                range if range.high < 0.0 => message("demand-falls"),
                _ => message("demand-flat"),
            };
            trend
                .value("growth", growth(fitted.estimate))
                .value("range", growth_range(fitted.future, language))
        });
    summary.verdict(Tone::Neutral, &trend);
    let table = Table {
        numeric: vec![1, 2],
        legend: vec![summary.text(&message("demand-legend"))],
        ..Table::of_texts(
            text::header().map(|label| summary.text(&label)).into(),
            text::rows(fit, wording),
        )
    };
    summary.table(table);
    let shown = |code: &str| fit.diagnostics.iter().find(|note| note.is(code));
    summary.finding(&text::source(fit));
    summary.add_findings(shown("series-summed"));
    summary.add_findings(text::shape(fit));
    let (warnings, notes): (Vec<_>, Vec<_>) = fit
        .diagnostics
        .iter()
        .partition(|note| note.severity == Severity::Warning);
    if !notes.is_empty() {
        summary.finding(&message("demand-notes").value("count", notes.len()));
    }
    if let Some(series) = series {
        summary.finding(&message("demand-use").value("series", series));
    }
    summary.add_cautions(warnings);
    summary
}
