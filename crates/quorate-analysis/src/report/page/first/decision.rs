//! The verdict on the designs that were run or compared, and the table of the decision among them.

use super::designs::Designs;
use super::{Composer, summaries};
use crate::analysis::decision::Decision;
use crate::report::document::{Cell, Table, Tone};
use crate::report::page::sheet::{List, Panel, Sheet};
use crate::report::text::decision::table::has_ranges;
use crate::report::text::decision::{DecisionText, Row, Weight, reversals};
use crate::report::text::layout::if_any;
use crate::report::text::summary::compare::{self, Compared};
use quorate_core::diagnostic::message;

/// Rows of the table that fit on the first page.
const MAX_ROWS: usize = 15;
/// Inputs that could change the choice.
const MAX_REVERSALS: usize = 3;

/// Adds what `run` or `compare` says of these designs.
pub fn add_verdict(sheet: &mut Sheet, page: &Composer<'_>, designs: &Designs<'_>) {
    let (words, decision) = (page.words, designs.decision.as_ref());
    if designs.all.is_empty() {
        return;
    }
    if decision.is_none() && designs.all.len() > 1 {
        return sheet
            .answers
            .push(words.answer(Tone::Undecided, message("compare-incomparable")));
    }
    let shown = compare::shown(&designs.outcomes, &designs.requested);
    let summary = compare::of(
        &Compared {
            designs: &shown,
            decision,
        },
        words.0,
    );
    sheet.answers.extend(summaries::verdict(&summary, words));
    let findings = summary.findings().into_iter();
    sheet
        .answers
        .extend(findings.map(|text| words.answer(Tone::Neutral, text)));
    sheet
        .cautions
        .extend(summary.cautions().map(|text| words.sentence(text.clone())));
    let has_several_sources = designs
        .all
        .iter()
        .any(|design| design.document != designs.all[0].document);
    if has_several_sources {
        let caution = message("report-not-paired");
        sheet.cautions.push(words.sentence(caution));
    }
}

pub fn table(page: &Composer<'_>, designs: &Designs<'_>, decision: &Decision) -> Table {
    let words = page.words;
    let document = DecisionText::of(decision, words.0);
    let shown = &designs.shown;
    let line = |title: &str, cells: &[String]| {
        let tone = |design| {
            if document.chosen == Some(design) {
                Tone::Chosen
            } else {
                Tone::Neutral
            }
        };
        let cells = shown
            .iter()
            .map(|design| Cell::new(&cells[*design]).tone(tone(*design)));
        Vec::from_iter([Cell::new(title)].into_iter().chain(cells))
    };
    let row = |row: &Row| {
        let indent = if row.weight == Weight::Detail {
            "\u{2003}"
        } else {
            ""
        };
        line(&format!("{indent}{}", row.title), &row.cells)
    };
    let (costs, figures): (Vec<&Row>, Vec<&Row>) =
        document.rows.iter().partition(|row| row.is_cost);
    let room = MAX_ROWS - costs.len();
    let more_rows = if_any(
        message("report-more-rows"),
        figures.len().saturating_sub(room),
    );
    let more_designs = if_any(
        message("report-more-designs"),
        designs.all.len() - shown.len(),
    );
    let legend = document.legend.iter().cloned();
    let legend = legend.chain(more_rows).chain(more_designs);
    Table {
        title: words.text(message("decision-table-title")),
        header: line(&document.service, &document.designs),
        rows: figures.into_iter().take(room).map(row).collect(),
        foot: costs.into_iter().map(row).collect(),
        legend: legend.map(|text| words.sentence(text)).collect(),
        ..Table::default()
    }
    .with_text_columns(1)
}

/// Downtime, failover time, load and cost as bars, with the texts of the table.
pub fn panels(page: &Composer<'_>, designs: &Designs<'_>, decision: &Decision) -> Vec<Panel> {
    let rows = DecisionText::of(decision, page.words.0).rows;
    let drawn = rows.into_iter().filter_map(|row| {
        let length = row.length?;
        let texts = if row.narrow.is_empty() {
            &row.cells
        } else {
            &row.narrow
        };
        let bars = designs
            .shown
            .iter()
            .map(|design| (texts[*design].clone(), length(&decision.designs[*design])));
        Some(Panel {
            bars: bars.collect(),
            title: row.brief,
        })
    });
    drawn.collect()
}

/// The assumptions that could change the choice.
pub fn doubts(page: &Composer<'_>, decision: &Decision) -> Option<List> {
    let (words, chosen) = (page.words, decision.design(decision.recommended.as_ref()?)?);
    let mut sentences = reversals::listed(decision, MAX_REVERSALS, words.language());
    if !has_ranges(decision) {
        sentences.push(message("report-doubt-rates"));
    }
    if decision.downtime_cost_per_hour.is_none() && decision.price_band.is_none() {
        sentences.push(message("report-doubt-downtime-cost"));
    }
    if decision.has_example_prices {
        sentences.push(message("report-doubt-prices"));
    }
    if chosen.load_factor_one_lost.is_some() {
        sentences.push(message("report-doubt-demand"));
    }
    let answer = |sentence| words.answer(Tone::Neutral, sentence);
    let items: Vec<_> = sentences.into_iter().map(answer).collect();
    (!items.is_empty()).then(|| List {
        title: words.text(message("report-doubts")),
        items,
        ..List::default()
    })
}
