//! The answer of `load`: how many servers a design can lose at its peak demand.

use super::{Composer, MAX_RESULTS, latency};
use crate::diagnostic::{Diagnostic, message};
use crate::report::page::saved::{list, loss_scope, text};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone, amount, quoted, target};
use crate::report::text::numbers::percent;
use crate::report::text::solve_for::rate;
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

/// The service of a row with the highest 99th percentile in the busiest hour.
fn slowest(row: &Value) -> Option<&Value> {
    let p99 = |one: &&Value| {
        one["peak_latency_s"]["p99"]
            .as_f64()
            .unwrap_or(f64::INFINITY)
    };
    let timed = list(&row["services"]).filter(|one| one["peak_latency_s"].is_object());
    timed.max_by(|a, b| p99(a).total_cmp(&p99(b)))
}

/// A service that misses its latency objective in a row.
fn too_slow(row: &Value) -> Option<&Value> {
    list(&row["services"]).find(|one| one["latency_objective"]["holds"] == false)
}

/// The factors on the demand up to which the latency objectives hold in a row.
fn latency_limits(row: &Value) -> impl Iterator<Item = f64> {
    list(&row["services"]).filter_map(|one| one["latency_objective"]["factor"].as_f64())
}

/// The requests per second up to which an overload ends by itself, where that is below the capacity.
fn recovery(row: &Value) -> Option<f64> {
    let limit = &row["recovers_below"];
    limit["requests_per_s"]
        .as_f64()
        .filter(|_| limit["is_metastable"] == true)
}

/// What the utilisation does not tell: a latency objective that breaks first, and retry storms.
fn further_answers(page: &Composer<'_>, result: &Value, fitting: &[&Value]) -> Vec<Cell> {
    let words = page.words;
    let service = |one: &Value| page.named(text(&one["service"]));
    let slow = fitting.iter().find_map(|row| {
        let (found, lost) = (too_slow(row)?, row["lost"].as_u64()? as usize);
        let answer = match lost {
            0 => message("report-load-slow"),
            _ => message("report-load-slow-after-loss").value("nodes", lost_servers(result, lost)),
        };
        let objective = latency::objective(&found["latency_objective"], words)?;
        Some(
            words.answer(
                Tone::Bad,
                answer
                    .value("service", service(found))
                    .value("objective", objective),
            ),
        )
    });
    let storm = recovery(result).zip(result["recovers_below"]["factor"].as_f64());
    let storm = storm.map(|(below, factor)| {
        let (tone, answer) = match factor < 1.0 {
            true => (Tone::Bad, message("report-load-storm")),
            false => (Tone::Plain, message("report-load-recovers")),
        };
        let answer = answer.value("below", rate(below));
        words.answer(tone, answer.value("peak", amount(below / factor)))
    });
    slow.into_iter().chain(storm).collect()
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
            (sheet.answers).extend(further_answers(page, result, &rows[..fitting]));
            sheet.answers.extend(untested(result, page));
        }
        let has_latency = rows.iter().any(|row| slowest(row).is_some());
        let has_storms = rows.iter().any(|row| recovery(row).is_some());
        let further = |row: &Value| {
            let dash = || Cell::new("\u{2013}");
            let p99 = match (peak(row), slowest(row)) {
                (Some(_), Some(_)) if row["cpu"]["peak_worst"].as_f64() >= Some(1.0) => {
                    words.cell(message("plan-peak-overloaded")).tone(Tone::Bad)
                }
                (Some(_), Some(one)) => {
                    Cell::new(latency::seconds(&one["peak_latency_s"]["p99"], words))
                        .tone(too_slow(row).map_or(Tone::Plain, |_| Tone::Bad))
                }
                _ => dash(),
            };
            let below =
                recovery(row).map_or_else(dash, |below| Cell::new(format!("{}/s", rate(below))));
            has_latency
                .then_some(p99)
                .into_iter()
                .chain(has_storms.then_some(below))
        };
        let row = |row: &&Value| {
            let lost = Cell::new(row["lost"].to_string());
            let Some(peak) = peak(row) else {
                let down = words.cell(message("report-service-down")).tone(Tone::Bad);
                return vec![lost, down, Cell::new("\u{2013}")];
            };
            let tone = if fits(row) { Tone::Good } else { Tone::Bad };
            let growth = row["capacity"]["factor"].as_f64();
            let growth = growth.map(|factor| latency_limits(row).fold(factor, f64::min));
            let growth = growth.map(|f| format!("{:+.0}%", (100.0 * (f - 1.0) + ROUNDING).floor()));
            let growth = growth.map_or("\u{2013}".to_owned(), |text| text.replace('-', "\u{2212}"));
            vec![lost, Cell::new(percent(peak)).tone(tone), Cell::new(growth)]
        };
        let mut header = vec![
            message("report-servers-lost"),
            message("report-peak-utilisation"),
            match rows.iter().any(|row| latency_limits(row).next().is_some()) {
                true => message("report-headroom-latency").value("limit", target(limit)),
                false => message("report-headroom").value("limit", target(limit)),
            },
        ];
        header.extend(has_latency.then(|| message("report-peak-p99")));
        header.extend(has_storms.then(|| message("report-recovers-below")));
        let table = Table {
            title: words.text(message("report-load-table").value("name", quoted(&name))),
            header: header.into_iter().map(|label| words.cell(label)).collect(),
            text_columns: 1,
            rows: (rows.iter())
                .map(|one| row(one).into_iter().chain(further(one)).collect())
                .collect(),
            legend: Vec::from_iter(
                has_storms.then(|| words.sentence(message("report-legend-recovers"))),
            ),
            ..Table::default()
        };
        match sheet.tables.len() < 2 && rows.len() <= MAX_ROWS {
            true => sheet.tables.push(table),
            false => sheet.appendix.push(table),
        }
    }
}
