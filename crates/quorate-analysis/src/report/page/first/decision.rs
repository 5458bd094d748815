//! The decision of a comparison on the first page, in the words of the terminal.

use super::Composer;
use super::designs::Designs;
use crate::diagnostic::message;
use crate::report::page::sheet::{Cell, Sheet, Table, Tone};
use crate::report::text::decision::{Document, Row, Standing, Weight};
use crate::runner::analysis::decision::Decision;

/// Rows of the table that fit on the first page.
const MAX_ROWS: usize = 12;

pub fn add(sheet: &mut Sheet, page: &Composer<'_>, designs: &Designs<'_>, decision: &Decision) {
    let words = page.words;
    let document = Document::of(decision, words.0);
    let tone = match document.standing {
        Standing::Clear => Tone::Good,
        Standing::Open => Tone::Open,
        Standing::Missed => Tone::Bad,
    };
    let tones = [tone].into_iter().chain(std::iter::repeat(Tone::Plain));
    let answers = tones.zip(document.verdict.iter().cloned());
    (sheet.answers).extend(answers.map(|(tone, text)| words.answer(tone, text)));
    let shown = &designs.shown;
    let line = |title: &str, cells: &[String]| {
        let cells = shown.iter().map(|design| Cell::new(&cells[*design]));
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
    let more = [
        (
            document.rows.len().saturating_sub(MAX_ROWS),
            message("report-more-services"),
        ),
        (
            designs.all.len() - shown.len(),
            message("report-more-designs"),
        ),
    ];
    let more = more.into_iter().filter(|(count, _)| *count > 0);
    let more = more.map(|(count, text)| text.value("count", count));
    let legend = document.legend.iter().cloned().chain(more);
    sheet.tables.push(Table {
        title: words.text(message("decision-table-title")),
        header: line(&document.service, &document.designs),
        text_columns: 1,
        rows: document.rows.iter().take(MAX_ROWS).map(row).collect(),
        foot: Vec::new(),
        legend: legend.map(|text| words.sentence(text)).collect(),
    });
}
