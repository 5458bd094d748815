//! The answer of `capacity`: headroom, the first shortfall, and what to buy when.

use super::{Composer, MAX_RESULTS};
use crate::diagnostic::{Diagnostic, message};
use crate::report::page::sheet::{Cell, List, Sheet, Table, Tone, quoted};
use crate::report::text::capacity as text;
use crate::report::text::forecast::DECISIVE;
use crate::runner::analysis::capacity::result::CapacityPlan;
use serde::Deserialize;

/// Purchases on the first page; the later pages have all.
const MAX_ROWS: usize = 6;

pub fn add(sheet: &mut Sheet, page: &Composer<'_>) {
    let words = page.words;
    for (index, (name, result)) in page.found.of_kind("capacity").enumerate() {
        let Ok(plan) = CapacityPlan::deserialize(result) else {
            let unreadable = message("report-capacity-unreadable").value("design", name);
            sheet.answers.push(words.answer(Tone::Open, unreadable));
            continue;
        };
        let sentences =
            |all: Vec<Diagnostic>| Vec::from_iter(all.into_iter().map(|one| words.sentence(one)));
        let title = |code: &str| words.text(message(code).value("name", quoted(&name)));
        let mut answers = sentences([text::answer(&plan), vec![text::basis(&plan)]].concat());
        if page.found.of_kind("capacity").count() > 1 || page.found.designs().len() > 1 {
            let about = message("report-about").value("designs", [&name]);
            answers[0] = words.text(about.value("text", &answers[0]));
        }
        let findings = sentences(text::findings(&plan));
        let (header, rows) = text::schedule(&plan, words.0);
        let cells = |row: Vec<String>| Vec::from_iter(row.into_iter().map(Cell::new));
        let mut table = Table {
            title: title("report-purchases"),
            header: cells(header),
            text_columns: 1,
            rows: rows.into_iter().map(cells).collect(),
            legend: sentences(text::legend(&plan)),
            ..Table::default()
        };
        if index >= MAX_RESULTS {
            table
                .legend
                .splice(0..0, answers.into_iter().chain(findings));
            sheet.appendix.push(table);
            continue;
        }
        let tones = std::iter::once(tone(&plan)).chain(std::iter::repeat(Tone::Plain));
        let answers = answers.into_iter().zip(tones);
        (sheet.answers).extend(answers.map(|(text, tone)| Cell::new(text).tone(tone)));
        sheet.lists.push(List {
            title: title("report-headroom-by-loss"),
            items: cells(findings),
            ..List::default()
        });
        if table.rows.len() > MAX_ROWS {
            sheet.appendix.push(table.clone());
            let more = message("report-more-purchases").value("count", table.rows.len() - MAX_ROWS);
            table.rows.truncate(MAX_ROWS);
            table.legend.insert(0, words.sentence(more));
        }
        if !table.rows.is_empty() {
            sheet.tables.push(table);
        }
    }
}

/// Bad if it is too late to order, and good if nothing has to be bought.
fn tone(plan: &CapacityPlan) -> Tone {
    let is_overdue = plan.purchases.iter().any(|one| one.order_days < 0.0);
    let may_fall_short = plan
        .shortfall_probability
        .is_some_and(|odds| odds > 1.0 - DECISIVE);
    match plan.first_shortfall_days {
        Some(days) if days == 0.0 || is_overdue => Tone::Bad,
        None if !may_fall_short && plan.growth_per_year.is_some() => Tone::Good,
        _ => Tone::Open,
    }
}
