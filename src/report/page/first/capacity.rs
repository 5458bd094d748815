//! The answer of `load`: how many servers a design can lose at its peak demand.

use super::{Composer, MAX_RESULTS};
use crate::diagnostic::{Diagnostic, message};
use crate::report::page::saved::{list, loss_scope};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone, quoted, target};
use crate::report::text::numbers::percent;
use serde_json::Value;

/// A longer table goes to the later pages.
const MAX_ROWS: usize = 6;
/// A factor this close to 1 is exactly at the limit.
const ROUNDING: f64 = 1e-9;

/// The utilisation of the busiest node in the peak hour; none if requests go unserved.
fn peak(row: &Value) -> Option<f64> {
    let of = |resource: &str| row[resource]["peak_worst"].as_f64();
    let capacity = &row["capacity"];
    let is_down = list(&row["unserved"])
        .chain(list(&capacity["not_up"]))
        .count()
        > 0;
    Some(of("cpu")?.max(of("memory")?)).filter(|_| !is_down)
}

fn is_sampled(row: &Value) -> bool {
    row["choices"].as_f64() < row["of_choices"].as_f64()
}

/// A number of lost servers, with their groups where only some servers were lost.
pub fn lost_servers(result: &Value, lost: usize) -> Diagnostic {
    match loss_scope(result) {
        Some(scope) => scope.nodes(lost),
        None => message("report-lost-servers").value("lost", lost),
    }
}

/// Says which servers were never lost, if there are any.
pub fn untested(result: &Value, page: &Composer<'_>) -> Option<Cell> {
    let caution = message("summary-caution").value("text", loss_scope(result)?.caution());
    Some(page.words.answer(Tone::Open, caution))
}

pub fn add(sheet: &mut Sheet, page: &Composer<'_>) {
    let words = page.words;
    for (index, (name, result)) in page.found.of_kind("load").enumerate() {
        let limit = result["limit"].as_f64().unwrap_or(f64::NAN);
        let fits = |row: &Value| peak(row).is_some_and(|peak| peak <= limit + ROUNDING);
        let rows: Vec<&Value> = list(&result["rows"]).collect();
        let fitting = rows.iter().take_while(|row| fits(row)).count();
        let (tone, answer) = match (fitting, rows.get(fitting)) {
            (0, None) => continue,
            (1, None) => (Tone::Plain, message("report-load-fits")),
            (0 | 1, Some(row)) => {
                let state = match peak(row) {
                    Some(peak) => message("report-load-reaches").value("peak", percent(peak)),
                    None => message("report-load-stops"),
                };
                let answer = match fitting {
                    0 => message("report-load-too-high"),
                    _ => message("report-load-no-spare"),
                };
                (Tone::Bad, answer.value("state", state))
            }
            _ => {
                let lost = &rows[fitting - 1]["lost"];
                match rows[..fitting].iter().any(|row| is_sampled(row)) {
                    true => (Tone::Open, message("report-load-sampled")),
                    false => (Tone::Good, message("report-load-spare").value("lost", lost)),
                }
            }
        };
        if index < MAX_RESULTS {
            let answer = answer.value("design", &name).value("limit", target(limit));
            let nodes = lost_servers(result, fitting.saturating_sub(1).max(1));
            sheet
                .answers
                .push(words.answer(tone, answer.value("nodes", nodes)));
            sheet.answers.extend(untested(result, page));
        }
        let row = |row: &&Value| {
            let lost = Cell::new(row["lost"].to_string());
            let Some(peak) = peak(row) else {
                let down = words.cell(message("report-service-down")).tone(Tone::Bad);
                return vec![lost, down, Cell::new("\u{2013}")];
            };
            let tone = if fits(row) { Tone::Good } else { Tone::Bad };
            let growth = row["capacity"]["factor"].as_f64();
            let growth = growth.map(|f| format!("{:+.0}%", (100.0 * (f - 1.0) + ROUNDING).floor()));
            let growth = growth.map_or("\u{2013}".to_owned(), |text| text.replace('-', "\u{2212}"));
            vec![lost, Cell::new(percent(peak)).tone(tone), Cell::new(growth)]
        };
        let header = [
            message("report-servers-lost"),
            message("report-peak-utilisation"),
            message("report-headroom").value("limit", target(limit)),
        ];
        let table = Table {
            title: words.text(message("report-load-table").value("name", quoted(&name))),
            header: header.map(|label| words.cell(label)).to_vec(),
            text_columns: 1,
            rows: rows.iter().map(row).collect(),
            ..Table::default()
        };
        match sheet.tables.len() < 2 && rows.len() <= MAX_ROWS {
            true => sheet.tables.push(table),
            false => sheet.appendix.push(table),
        }
    }
}
