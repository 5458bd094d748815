//! A sweep for people: one line for each point and service.

use crate::estimate::Estimate;
use crate::report::escape::table_row;
use crate::report::files::sweep::{Columns, Row};
use crate::report::text::layout;
use crate::report::text::numbers;
use crate::scenario::study::is_time;
use comfy_table::{CellAlignment, ColumnConstraint, Width};
use std::collections::{BTreeMap, BTreeSet};

/// Longer paths are broken at their dots, longer values are cut where they are alike.
const LONGEST: usize = 24;
/// Columns after the swept values.
const FOUND: [&str; 5] = ["service", "nines", "interval", "downtime/year", "interval"];
/// The widest table that is printed.
const WIDTH: u16 = 100;

/// What was computed, and how, from one of the rows.
pub fn title(row: &Row, done: usize, of: usize) -> String {
    let number = |name: &str| row.made(name).parse::<f64>().unwrap_or(f64::NAN);
    let points = match done == of {
        true => numbers::counted(of, "point"),
        false => format!("{done} of {of} points"),
    };
    let (scenario, seed) = (row.scenario(), row.made("seed"));
    match (row.made("engine"), row.made("replications")) {
        ("solve", _) => return format!("{scenario}: {points}, each solved"),
        ("replay", times) => {
            return format!("{scenario}: {points}, each replayed {times} times, seed {seed}");
        }
        _ => {}
    }
    format!(
        "{}: {points}, each with {} of {}, seed {}, {} confidence intervals",
        row.scenario(),
        match row.made("rel_err") {
            "" => numbers::counted(number("replications") as usize, "simulation run"),
            _ => "as many runs as needed".to_owned(),
        },
        numbers::years(number("horizon_years")),
        row.made("seed"),
        numbers::percent(number("confidence")),
    )
}

/// The rows under each other.
pub fn human(title: &str, columns: &Columns, rows: &[&Row]) -> String {
    let wide = laid_out(columns, rows, false);
    let fits = wide.find('\n').is_none_or(|border| border <= WIDTH.into());
    let table = if fits {
        wide
    } else {
        laid_out(columns, rows, true)
    };
    format!("{}{table}\n", layout::folded(title))
}

/// `is_narrow` puts each interval below its figure, and lets values break after `=`.
fn laid_out(columns: &Columns, rows: &[&Row], is_narrow: bool) -> String {
    let swept = columns.paths().len();
    let arranged = |mut cells: Vec<String>| {
        if is_narrow {
            let figures = cells.split_off(swept + 1);
            cells.extend(figures.chunks(2).map(|pair| pair.join("\n")));
        }
        cells
    };
    let mut table = layout::plain_table();
    let paths = columns.paths().iter().map(|path| broken(path));
    table.set_header(arranged(paths.chain(heads(columns)).collect()));
    let shown = shown(columns, rows);
    for row in rows {
        table.add_row(arranged(cells(columns, row, |column, value| {
            let value = &shown[column][value];
            value.replace('=', if is_narrow { "= " } else { "=" })
        })));
    }
    // Numbers stay whole; values share what is left.
    let share = (52 / swept.max(1)).clamp(6, LONGEST) as u16;
    table.set_constraints(
        std::iter::repeat_n(ColumnConstraint::UpperBoundary(Width::Fixed(share)), swept)
            .chain([ColumnConstraint::UpperBoundary(Width::Fixed(20))])
            .chain([ColumnConstraint::ContentWidth; 4]),
    );
    for (index, column) in table.column_iter_mut().enumerate() {
        column.set_padding((0, 2));
        if index != swept {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    if let Some(last) = table.column_iter_mut().last() {
        last.set_padding((0, 0));
    }
    layout::fit(&mut table, WIDTH);
    table.to_string()
}

/// The rows as a Markdown table.
pub fn markdown(columns: &Columns, rows: &[&Row]) -> String {
    let mut text = String::new();
    let header: Vec<String> = columns
        .paths()
        .iter()
        .cloned()
        .chain(heads(columns))
        .collect();
    let mut line = |cells: &[String]| text += &table_row(cells);
    line(&header);
    line(&vec!["---".to_owned(); header.len()]);
    let whole = |_, value: &str| value.to_owned();
    rows.iter()
        .for_each(|row| line(&cells(columns, row, whole)));
    text
}

/// The measures that stand in place of nines and downtime, where a study has not kept these.
fn other_measures(columns: &Columns) -> Option<&[&'static str]> {
    let all = columns.measures();
    let is_usual = all.contains(&"unavailability") && all.contains(&"downtime_s_per_year");
    (!is_usual).then(|| &all[..all.len().min(2)])
}

fn heads(columns: &Columns) -> Vec<String> {
    let Some(measures) = other_measures(columns) else {
        return FOUND.map(str::to_owned).into();
    };
    let pairs = measures.iter().flat_map(|name| [*name, "interval"]);
    ["service"]
        .into_iter()
        .chain(pairs)
        .map(str::to_owned)
        .collect()
}

/// A measure of a study and its interval, as people read them.
pub fn measured(measure: &str, found: &Estimate) -> (String, String) {
    match measure {
        _ if !found.estimate.is_finite() => ("-".to_owned(), String::new()),
        "request_availability" => numbers::availability(&found.complement()),
        _ if is_time(measure) && found.estimate == 0.0 && found.high == 0.0 => {
            ("0 s".to_owned(), String::new())
        }
        _ if is_time(measure) => numbers::duration(found),
        _ => numbers::plain(found),
    }
}

/// The cells of a row; `value` says how a swept value is shown in its column.
fn cells(columns: &Columns, row: &Row, value: impl Fn(usize, &str) -> String) -> Vec<String> {
    let found = match other_measures(columns) {
        None => vec![
            numbers::nines(&row.headline("unavailability")),
            numbers::duration(&row.headline("downtime_s_per_year")),
        ],
        Some(all) => all
            .iter()
            .map(|name| measured(name, &row.headline(name)))
            .collect(),
    };
    row.values()
        .enumerate()
        .map(|(column, text)| value(column, text))
        .chain([row.service().to_owned()])
        .chain(found.into_iter().flat_map(<[String; 2]>::from))
        .collect()
}

/// For each column how its values are shown.
fn shown<'r>(columns: &Columns, rows: &[&'r Row]) -> Vec<BTreeMap<&'r str, String>> {
    let of = |column| {
        let values = rows.iter().filter_map(|row| row.values().nth(column));
        let values: BTreeSet<&str> = values.collect();
        told_apart(&values.into_iter().collect::<Vec<_>>())
    };
    (0..columns.paths().len()).map(of).collect()
}

/// A long path over several lines, each as long as it may be.
fn broken(path: &str) -> String {
    if path.chars().count() <= LONGEST / 2 {
        return path.to_owned();
    }
    let last = path.rfind('.').map_or(0, |at| at + 1);
    match last {
        0 => path.to_owned(),
        at => format!("{}\n{}", &path[..at], &path[at..]),
    }
}

/// Values as short as can be without two of them looking the same: cut at the end, or without
/// the beginning that all long ones share, or whole.
pub fn told_apart<'v>(values: &[&'v str]) -> BTreeMap<&'v str, String> {
    let is_long = |value: &&&str| value.chars().count() > LONGEST;
    let long: Vec<&str> = values.iter().filter(is_long).copied().collect();
    let shared = long
        .iter()
        .skip(1)
        .fold(long.first().copied(), |shared, value| {
            shared.map(|shared| in_common(shared, value))
        });
    let begin = shared.map_or(0, str::len);
    let shown = |of: &dyn Fn(&str) -> String| -> BTreeMap<&'v str, String> {
        let text = |value: &&'v str| match is_long(&value) {
            true => of(value),
            false => (*value).to_owned(),
        };
        values.iter().map(|value| (*value, text(value))).collect()
    };
    let differ = |shown: &BTreeMap<&str, String>| {
        let texts: BTreeSet<&String> = shown.values().collect();
        texts.len() == shown.len()
    };
    let cut = shown(&|value| clipped(value));
    if differ(&cut) {
        return cut;
    }
    let rest = shown(&|value| clipped(&format!("…{}", &value[begin..])));
    if differ(&rest) {
        return rest;
    }
    shown(&|value| value.to_owned())
}

/// What two texts begin with, up to the last space, or else the last sign between words.
fn in_common<'t>(a: &'t str, b: &str) -> &'t str {
    let pairs = a.char_indices().zip(b.chars());
    let same = pairs.take_while(|((_, x), y)| x == y);
    let ends: Vec<(usize, char)> = same.map(|((at, x), _)| (at + x.len_utf8(), x)).collect();
    let last = |between: fn(char) -> bool| ends.iter().rev().find(|(_, x)| between(*x));
    let last = last(char::is_whitespace).or_else(|| last(|x| !x.is_alphanumeric() && x != '.'));
    &a[..last.map_or(0, |(end, _)| *end)]
}

fn clipped(value: &str) -> String {
    match value.chars().count() > LONGEST {
        true => value.chars().take(LONGEST - 1).chain(['…']).collect(),
        false => value.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(values: &[&str]) -> Vec<String> {
        let shown = told_apart(values);
        values.iter().map(|value| shown[value].clone()).collect()
    }

    #[test]
    fn values_that_differ_look_different() {
        let means = [
            "{dist=\"exponential\", mean=\"500h\"}",
            "{dist=\"exponential\", mean=\"1000h\"}",
            "\"500h\"",
        ];
        assert_eq!(
            texts(&means),
            ["…mean=\"500h\"}", "…mean=\"1000h\"}", "\"500h\""]
        );
        let kinds = [
            "{dist=\"exponential\", mean=\"500h\"}",
            "{dist=\"weibull\", shape=0.7, mean=\"500h\"}",
        ];
        assert_eq!(texts(&kinds)[0], "{dist=\"exponential\", me…");
        // They differ at both ends, so neither end is enough for all.
        let both = ["a", "b"].map(|end| format!("{end}{}{end}", "x".repeat(40)));
        let three = [&*both[0], &*both[1], &format!("a{}b", "x".repeat(40))];
        assert_eq!(texts(&three), three);
    }
}
