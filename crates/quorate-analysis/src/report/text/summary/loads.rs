//! The summary of `load` for several designs: the busiest node of each after each loss.

use super::design::{fitting_columns, listed, shortened};
use super::targets;
use super::{Summary, load};
use crate::analysis::load::CapacityAnalysis;
use crate::report::document::{Table, Tone};
use crate::report::text::layout::NONE;
use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_runner::experiments::load::Row;
use quorate_runner::experiments::load::state::State;

pub fn of(analyses: &[CapacityAnalysis], wording: Wording) -> Summary {
    let mut summary = Summary::new(wording);
    let (tone, verdict) = verdict(analyses);
    summary.verdict(tone, &verdict);
    summary.table(table(analyses, &summary));
    if let Some(year) = analyses
        .iter()
        .find_map(|design| design.planning_year.as_ref())
    {
        summary.finding(&targets::busiest_day(year.busiest));
    }
    for analysis in analyses {
        let design = &analysis.design.clone().unwrap_or_default();
        targets::caution_if_demand_unplaced(&mut summary, &analysis.diagnostics);

        summary.add_cautions(analysis.loss_scope.as_ref().map(|scope| scope.caution()));
        summary.add_cautions(&analysis.latency_cautions);
        targets::add_warnings(&mut summary, &analysis.diagnostics, design);
    }
    summary
}

fn verdict(analyses: &[CapacityAnalysis]) -> (Tone, Diagnostic) {
    let with_spare = analyses.iter().filter(|design| design.spares >= Some(1));
    let names = Vec::from_iter(with_spare.map(|design| design.scenario.as_str()));
    match names.len() {
        0 => (Tone::Bad, message("loads-none")),
        count => (
            Tone::Good,
            message("loads-with-spare")
                .value("designs", listed(&names))
                .value("count", count),
        ),
    }
}

/// A row for each design, with as many losses as fit.
fn table(analyses: &[CapacityAnalysis], summary: &Summary) -> Table {
    let losses = analyses
        .iter()
        .map(|design| design.rows.len())
        .max()
        .unwrap_or_default();
    let has_year = analyses.iter().any(|design| design.planning_year.is_some());
    let first = [
        Some(message("column-design")),
        Some(message("plan-column-spares")),
        has_year.then(|| message("loads-column-year")),
    ];
    let titles = (0..losses).map(|lost| message("loads-column-lost").value("lost", lost));
    let titles = first.into_iter().flatten().chain(titles);
    let line = |analysis: &CapacityAnalysis| {
        let cell = |row: Option<&Row>| {
            row.map_or(NONE.to_owned(), |row| cell(row, analysis.limit, summary))
        };
        let year = analysis
            .planning_year
            .as_ref()
            .map_or(&analysis.rows, |year| &year.rows);
        let spares = analysis.spares.map(|spares| {
            match year.get(spares + 1).map(|row| row.state(analysis.limit)) {
                None | Some(State::Sampled) => format!("≥ N+{spares}"),
                Some(_) => format!("N+{spares}"),
            }
        });
        let first = [
            Some(shortened(&analysis.scenario)),
            Some(spares.unwrap_or_else(|| summary.text(&message("plan-no-spares")))),
            has_year.then(|| cell(year.get(1))),
        ];
        let after = (0..losses).map(|lost| cell(analysis.rows.get(lost)));
        Vec::from_iter(first.into_iter().flatten().chain(after))
    };
    let mut rows = vec![Vec::from_iter(titles.map(|title| summary.text(&title)))];
    rows.extend(analyses.iter().map(line));
    let fitting = fitting_columns(&rows).max(2);
    rows.iter_mut().for_each(|row| row.truncate(fitting));
    let legend = message("loads-legend").value("has_year", has_year);
    Table {
        legend: vec![summary.text(&legend)],
        ..Table::of_texts(rows.remove(0), rows)
    }
}

/// The utilisation, and what is wrong if anything is.
fn cell(row: &Row, limit: f64, summary: &Summary) -> String {
    let (state, share) = (row.state(limit), numbers::utilisation(row.busiest()));
    let label = summary.text(&load::label(state));
    match state {
        State::WithinLimit => share,
        State::ServiceDown | State::NoWork => label,
        _ => format!("{share} ({label})"),
    }
}
