//! The recorded assumptions of results: rows for the first page, and the full lists.

use super::sheet::{List, Sheet, Words};
use super::uncertain::{input_name, input_value};
use crate::analysis::assumptions::{Assumed, DESIGNS, readable};
use crate::report::document::{Cell, Table};
use crate::report::text::assumptions::{effects, grouped};
use crate::report::text::layout::if_any;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::grouping::group_entry;
use serde_json::{Value, json};

/// Entries in one row of the first page; a count stands for the rest.
const MAX_IN_ROW: usize = 3;
/// Entries in the full list.
const MAX_IN_LIST: usize = 200;

/// An entry with its times and distributions in the words of the page.
fn worded(entry: &Diagnostic, words: Words) -> Diagnostic {
    let mut entry = entry.clone();
    for (key, value) in &mut entry.values {
        if let Some(seconds) = value.as_f64().filter(|_| key.ends_with("_s")) {
            *value = words.time(seconds).into();
        } else if let Some(name) = value.as_str().filter(|_| key.ends_with("_distribution")) {
            *value = distribution(name).map_or(json!(name), |name| json!(name));
        } else if let (true, Ok(example)) = (
            ["first", "last"].contains(&key.as_str()),
            serde_json::from_value(value.clone()),
        ) {
            *value = json!(worded(&example, words));
        }
    }
    readable(&entry)
}

fn distribution(name: &str) -> Option<Diagnostic> {
    Some(match name {
        "deterministic" => message("report-deterministic"),
        "uniform" => message("report-uniform"),
        "exponential" => message("report-exponential"),
        "weibull" => message("report-weibull"),
        "lognormal" => message("report-lognormal"),
        "gamma" => message("report-gamma"),
        "empirical" => message("report-empirical"),
        "mixture" => message("report-mixture"),
        _ => return None,
    })
}

pub fn row(term: Diagnostic, text: Diagnostic, words: Words) -> (String, String) {
    (words.text(term), words.capitalised(words.sentence(text)))
}

/// The source of the failure rates, and those of the nodes.
pub fn rates(assumed: &Assumed, words: Words) -> Option<(String, String)> {
    let is_about = |entry: &Diagnostic, code: &str| {
        entry.is(code)
            || entry
                .values
                .get("first")
                .is_some_and(|first| first["code"] == code)
    };
    let codes = [
        "assumed-scripted-faults",
        "assumed-profile-rates",
        "assumed-mixed-rates",
        "assumed-node",
    ];
    let mut entries = grouped(&assumed.assumptions);
    entries.retain(|entry| codes.iter().any(|code| is_about(entry, code)));
    let mut parts = Vec::from_iter(
        entries
            .iter()
            .take(MAX_IN_ROW)
            .map(|entry| worded(entry, words)),
    );
    let hidden = entries.len().saturating_sub(MAX_IN_ROW);
    parts.extend(if_any(message("report-others"), hidden));
    let text = (!parts.is_empty()).then(|| message("report-parts").value("parts", parts))?;
    Some(row(message("report-term-servers"), text, words))
}

/// The causes that all designs leave out, then those that only some do.
pub fn omitted(assumed: &Assumed, words: Words) -> Option<(String, String)> {
    let mut groups: Vec<(Option<&Value>, Vec<Diagnostic>)> = vec![(None, Vec::new())];
    for entry in &assumed.not_modelled {
        let (designs, mut cause) = (entry.values.get(DESIGNS), entry.clone());
        cause.values.remove(DESIGNS);
        group_entry(&mut groups, designs).push(cause);
    }
    groups.retain(|(_, causes)| !causes.is_empty());
    let part = |(designs, causes): (Option<&Value>, Vec<Diagnostic>)| {
        let mut list = message("report-list").value("parts", causes);
        list.values
            .extend(designs.map(|names| (DESIGNS.to_owned(), names.clone())));
        readable(&list)
    };
    let parts = Vec::from_iter(groups.into_iter().map(part));
    let text = (!parts.is_empty()).then(|| message("report-parts").value("parts", parts))?;
    Some(row(message("report-term-excluded"), text, words))
}

/// How many inputs are ranges, and what the figures then mean.
pub fn ranges(assumed: &Assumed, has_forecast: bool, words: Words) -> Option<(String, String)> {
    let ranges = assumed
        .assumptions
        .iter()
        .filter(|entry| entry.is("assumed-range"));
    let mut names = Vec::from_iter(ranges.map(|entry| entry.values.get("name")));
    names.dedup();
    let text = if has_forecast {
        message("report-ranges-forecast")
    } else {
        message("report-ranges-central")
    };
    let text = text.value("count", names.len());
    (!names.is_empty()).then(|| row(message("report-term-ranges"), text, words))
}

/// Adds everything to the pages after the first.
pub fn add_details(sheet: &mut Sheet, assumed: &Assumed, words: Words) {
    let all = assumed.assumptions.iter().cloned();
    let (ranges, others): (Vec<_>, Vec<_>) = all.partition(|entry| entry.is("assumed-range"));
    let list = |title: Diagnostic, entries: &[Diagnostic]| {
        let hidden = entries.len().saturating_sub(MAX_IN_LIST);
        let more = if_any(message("report-others"), hidden);
        let shown = entries.iter().take(MAX_IN_LIST);
        let items = shown.map(|entry| worded(entry, words)).chain(more);
        List {
            title: words.text(title),
            items: items.map(|item| words.cell(item)).collect(),
            ..List::default()
        }
    };
    sheet.all_assumptions = vec![
        list(message("report-all-assumptions"), &grouped(&others)),
        List {
            remark: words.sentence(message("report-omitted-remark")),
            ..list(message("report-term-excluded"), &assumed.not_modelled)
        },
        list(message("report-model-limits"), &effects(assumed, None)),
    ];
    sheet.all_assumptions.retain(|list| !list.items.is_empty());
    if !ranges.is_empty() {
        sheet.appendix.push(table_of_ranges(&ranges, words));
    }
}

fn table_of_ranges(ranges: &[Diagnostic], words: Words) -> Table {
    let row = |range: &Diagnostic| {
        let text = |key| range.values.get(key).and_then(Value::as_str);
        let designs = range.values.get(DESIGNS);
        let designs = designs.map(|names| words.text(message("report-list").value("parts", names)));
        let mut cells =
            vec![Cell::new(input_name(text("name")?, words)).note(designs.unwrap_or_default())];
        for key in ["low", "central", "high"] {
            cells.push(Cell::new(input_value(text(key)?, words)));
        }
        Some(cells)
    };
    let header = [
        message("report-input"),
        message("report-range-low"),
        message("report-range-central"),
        message("report-range-high"),
    ];
    let rows = ranges.iter().filter_map(row).collect();
    words.table(message("report-all-ranges"), &header, rows)
}
