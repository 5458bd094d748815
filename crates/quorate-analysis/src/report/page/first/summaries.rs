//! Lays out the summaries that the terminal prints: the page has no verdicts of its own.

use super::{Composer, MAX_RESULTS};
use crate::analysis::assumptions::Assumed;
use crate::analysis::plan::result::PlanReport;
use crate::report::document::{Cell, Table, Tone};
use crate::report::page::saved::{Body, Header};
use crate::report::page::sheet::{Sheet, Words, quoted};
use crate::report::text::summary::{self, Summary};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_runner::design::description::Description;

/// Tables on the first page, and the rows of each. The later pages have the others.
const MAX_TABLES: usize = 2;
const MAX_ROWS: usize = 6;

/// The sentences of a verdict. One that only continues the tone before it is plain.
pub fn verdict(summary: &Summary, words: Words) -> Vec<Cell> {
    let mut before = None;
    let answer = |(tone, sentence): &(Tone, Diagnostic)| {
        let is_new = before.replace(*tone) != Some(*tone);
        words.answer(if is_new { *tone } else { Tone::Neutral }, sentence.clone())
    };
    summary.verdict.iter().map(answer).collect()
}

/// The summary of a command that plans or checks one design, with the code of its table's title.
fn of(result: &Body, words: Words) -> Option<(Summary, &'static str)> {
    Some(match result {
        Body::Capacity(plan) => (summary::capacity::of(plan, words.0), "report-purchases"),
        Body::Plan(report) => (summary::plan::of(report, words.0), "report-plan-table"),
        Body::SolveFor(report) => (
            summary::solve_for::of(report, None, words.0),
            "report-trials",
        ),
        Body::Load(analysis) => (summary::load::of(analysis, words.0), "report-load-table"),
        Body::Slo(report) => (summary::slo::of(report, words.0), "report-slo-table"),
        Body::Advice(report) => (summary::advise::of(report, words.0), "report-advice-table"),
        _ => return None,
    })
}

/// Adds the summaries of all results of a kind.
pub fn add(sheet: &mut Sheet, page: &Composer<'_>, kind: &'static str) {
    let words = page.words;
    for (index, (name, header, result)) in page.results.of_kind(kind).enumerate() {
        let Some((summary, title)) = of(result, words) else {
            continue;
        };
        let mut answers = verdict(&summary, words);
        answers.extend(later_demand(header).map(|note| words.answer(Tone::Neutral, note)));
        if let Some(first) = answers.first_mut() {
            *first = Cell::new(page.about(&name, &first.text(words.0))).tone(first.tone);
        }
        let cautions = summary.cautions().map(|text| words.sentence(text.clone()));
        sheet
            .cautions
            .extend(cautions.map(|text| page.about(&name, &text)));
        let title = words.text(message(title).value("name", quoted(&name)));
        let mut table = table(&summary, title, words);
        if index >= MAX_RESULTS {
            table
                .legend
                .splice(0..0, answers.into_iter().map(|answer| answer.text(words.0)));
            sheet.appendix.push(table);
            continue;
        }
        sheet.answers.extend(answers);
        if table.rows.is_empty() {
            sheet
                .answers
                .extend(table.legend.into_iter().map(Cell::new));
        } else {
            place(sheet, table, summary.kept_row, words);
        }
        if let Body::Plan(report) = result
            && let Some(design) = planned(report)
        {
            let title = words.text(message("report-planned").value("design", &name));
            sheet.diagrams.push(page.diagram(title, design));
        }
    }
}

/// The table of a summary, with its findings below it.
fn table(summary: &Summary, title: String, words: Words) -> Table {
    let mut table = summary.table.clone().unwrap_or_default();
    if let Some(row) = summary.kept_row.filter(|_| summary.tone() == Tone::Good) {
        table.rows[row][0].tone = Tone::Best;
    }
    let stop = |line: &String| format!("{}.", line.trim_end_matches('.'));
    let findings = summary.findings().into_iter();
    let findings = findings.map(|text| words.sentence(text));
    table.legend = findings.chain(table.legend.iter().map(stop)).collect();
    Table { title, ..table }.with_text_columns(1)
}

/// Adds a table to the first page if it fits. A long one is cut there and repeated in the appendix.
fn place(sheet: &mut Sheet, mut table: Table, kept: Option<usize>, words: Words) {
    if sheet.tables.len() >= MAX_TABLES {
        return sheet.appendix.push(table);
    }
    if table.rows.len() > MAX_ROWS {
        sheet.appendix.push(table.clone());
        let more = message("report-more-rows").value("count", table.rows.len() - MAX_ROWS);
        table.legend.insert(0, words.sentence(more));
        table = table.first_rows(MAX_ROWS, kept);
    }
    sheet.tables.push(table);
}

/// Says that a result is for a later demand, since others on the page may be for today's.
fn later_demand(header: &Header) -> Option<Diagnostic> {
    let Assumed { assumptions, .. } = header.assumed.as_ref()?;
    let is_later = |entry: &&Diagnostic| {
        entry.is("assumed-demand-after") || entry.is("assumed-demand-series-after")
    };
    assumptions.iter().find(is_later).cloned()
}

/// The recommended design, where it differs from the scenario only in the sizes of uniform groups.
fn planned(report: &PlanReport) -> Option<Description> {
    let best = report
        .designs
        .get(report.best?)
        .filter(|best| best.changes.is_empty())?;
    let mut design = report.design.clone()?;
    let has_shared_parts_only = design.components.iter().all(|part| part.count == 1);
    if !has_shared_parts_only || design.nodes.len() != best.groups.len() {
        return None;
    }
    for nodes in &mut design.nodes {
        nodes.count = best
            .groups
            .iter()
            .find(|(group, _)| *group == nodes.group)?
            .1;
    }
    Some(design)
}
