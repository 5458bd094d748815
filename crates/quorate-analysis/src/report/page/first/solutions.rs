//! The answers of `solve-for`.

use super::targets::{judged, later_demand, stated, unreachable};
use super::{Composer, MAX_RESULTS, latency};
use crate::diagnostic::message;
use crate::report::page::saved::{estimate, has_ranges, list, text, texts};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone, amount, quoted};
use crate::report::settings;
use crate::report::text::{digits, solve_for};
use crate::runner::analysis::solve_for::demand::HighestDemand;
use serde::Deserialize;
use serde_json::Value;

pub fn add(sheet: &mut Sheet, page: &Composer<'_>) {
    let (words, language) = (page.words, page.words.language());
    for (index, (name, result)) in page.found.of_kind("solve-for").enumerate() {
        if let Some(reason) = unreachable(result, words) {
            sheet.answers.push(reason);
            continue;
        }
        let demand = HighestDemand::deserialize(&result["demand"]).ok();
        let varied = || list(&result["turned"]);
        let setting = |one: &Value| settings::name(text(&one["path"]), language);
        let shown = |value: &Value| words.with_unit(settings::value(text(value)));
        let change = |one: &Value| {
            // A whole distribution is no value to read out; the factor says the same.
            let factor = settings::ratio(text(&one["now"]), text(&one["then"]));
            let factor = factor.or(result["at"]["estimate"].as_f64());
            let change = match factor.filter(|_| text(&one["then"]).starts_with('{')) {
                Some(factor) => message("report-scaled").value("factor", amount(factor)),
                None => (message("report-set-to").value("then", shown(&one["then"])))
                    .value("now", shown(&one["now"])),
            };
            change.value("setting", setting(one))
        };
        let (tone, answer) = match (result["reached"] == true, &demand) {
            (true, Some(demand)) => (
                if demand.factor < 1.0 {
                    Tone::Bad
                } else {
                    Tone::Good
                },
                message("report-solved-demand").value("demand", solve_for::demand_in_words(demand)),
            ),
            (true, None) => {
                let changed = varied().filter(|one| one["then"].is_string());
                let changes: Vec<_> = changed.map(change).collect();
                (
                    Tone::Good,
                    message("report-solved").value("changes", changes),
                )
            }
            (false, _) => {
                let names: Vec<_> = varied().map(setting).collect();
                (
                    Tone::Open,
                    message("report-unsolved").value("settings", names),
                )
            }
        };
        let goal = stated(
            &result["target"],
            &result["target_means"],
            &result["latency"],
            words,
        );
        let answer = (answer.value("design", &name).value("target", goal))
            .value("service", page.named(text(&result["service"])));
        let answer = match has_ranges(result) {
            true => message("report-at-central-values").value("text", answer),
            false => answer,
        };
        let answer = match demand.and_then(|demand| demand.days) {
            Some(days) => (message("report-two-sentences").value("first", answer)).value(
                "second",
                solve_for::when_reached(days, None, result["series_end"].as_str()),
            ),
            None => answer,
        };
        let mut table = trials(page, &name, result);
        match index < MAX_RESULTS {
            true => {
                sheet.answers.push(words.answer(tone, answer));
                sheet.answers.extend(later_demand(result, words));
            }
            false => table.legend.push(words.sentence(answer)),
        }
        sheet.appendix.push(table);
    }
}

/// The values that `solve-for` tried.
fn trials(page: &Composer<'_>, name: &str, result: &Value) -> Table {
    let words = page.words;
    let row = |trial: &Value| {
        let down = estimate(&trial["unavailability"])?;
        let set = texts(&trial["set"]).join(", ");
        let missed = estimate(&trial["missed_share"]);
        let mut cells = vec![
            Cell::new(
                trial["at"]
                    .as_f64()
                    .filter(|_| set.is_empty())
                    .map_or(set, amount),
            ),
            Cell::new(digits::availability(&judged(trial)?)),
            Cell::new(words.downtime(&down)),
        ];
        cells.extend(missed.map(|missed| Cell::new(latency::in_time(&missed, &result["latency"]))));
        Some(cells)
    };
    let mut header = vec![
        message("report-setting"),
        match result["target_means"] == "requests" {
            true => message("report-request-availability"),
            false => message("report-availability"),
        },
        message("report-downtime"),
    ];
    header.extend(latency::in_time_header(&result["latency"], words));
    Table {
        title: words.text(message("report-trials").value("name", quoted(name))),
        header: header.into_iter().map(|label| words.cell(label)).collect(),
        text_columns: 1,
        rows: list(&result["tried"]).filter_map(row).collect(),
        ..Table::default()
    }
}
