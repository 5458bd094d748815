//! The columns of a time series: which holds the time, which the values, and which the labels.

use super::cells::{Column, Kind, SAMPLE, Shape, Table};
use super::conventions::SERIAL_DAYS;
use super::header::Role;
use super::words;
use crate::diagnostic::Diagnostic;
use crate::history::read::{excerpt, quoted};
use crate::history::read_options::UNIX_FROM_S;
use crate::history::samples::{Measure, STATISTICS, SampleOptions, has_word, is_other_quantity};
use crate::history::time::number;

/// Columns of numbers that name a row and measure nothing.
const LABELS: &str = "id index status code port shard year month week weekday dow unnamed";
/// Columns that count a part of the requests, or something beside them.
const SECONDARY: &str = "error errors failed failures timeouts retries users sessions connections \
    servers instances pods replicas 오류 에러";
const REQUESTS: &str = "request requests req reqs queries calls transactions traffic throughput \
    rate value anfragen requetes 요청 트래픽";
pub(super) struct SampleColumns<'a> {
    pub time: &'a Column,
    /// The time of day, if it has its own column.
    pub clock: Option<&'a Column>,
    pub values: Vec<&'a Column>,
    pub labels: Vec<&'a Column>,
}

/// A cell as a dashboard formats it, such as `1.2 K req/s`.
pub(super) struct FormattedValue<'a> {
    pub digits: &'a str,
    pub factor: f64,
    pub unit: &'a str,
}

pub(super) fn split_value(cell: &str) -> FormattedValue<'_> {
    let end = cell.find(|c: char| c.is_alphabetic() && !"eE".contains(c) || c == '/');
    let (digits, rest) = cell.split_at(end.unwrap_or(cell.len()));
    let (word, after) = rest.split_once([' ', '/']).unwrap_or((rest, ""));
    let unit = if after.is_empty() {
        ""
    } else {
        &rest[word.len()..]
    };
    let (factor, unit) = match word {
        "k" | "K" => (1e3, unit),
        "M" | "Mil" => (1e6, unit),
        "Bil" => (1e9, unit),
        _ => (1.0, rest),
    };
    FormattedValue {
        digits: digits.trim_end(),
        factor,
        unit: unit.trim(),
    }
}

/// Whether a cell holds a number of requests, with or without a unit.
pub(super) fn is_value(cell: &str) -> bool {
    let FormattedValue { digits, unit, .. } = split_value(cell);
    number::any(digits).is_some() && (unit.is_empty() || Measure::in_name(unit).is_some())
}

/// The first cells with data.
fn first_cells<'a>(table: &'a Table, column: &'a Column) -> impl Iterator<Item = &'a str> {
    let cells = column.filled();
    let cells = cells.filter(|(row, cell)| table.shapes[*row] == Shape::Data && !is_gap(cell));
    cells.map(|(_, cell)| cell).take(SAMPLE)
}

/// Whether a cell says that nothing was measured.
pub(super) fn is_gap(cell: &str) -> bool {
    const GAPS: [&str; 7] = [
        "undefined",
        "no data",
        "inf",
        "+inf",
        "-inf",
        "#div/0!",
        "∞",
    ];
    !cell.starts_with(|c: char| c.is_ascii_digit())
        && (words::is_missing(cell) || GAPS.iter().any(|gap| gap.eq_ignore_ascii_case(cell)))
}

/// The unit that the cells or the name of a column state.
pub(super) fn measure(table: &Table, column: &Column) -> Option<Measure> {
    let in_cells =
        first_cells(table, column).find_map(|cell| Measure::in_name(split_value(cell).unit));
    in_cells.or_else(|| Measure::in_name(&column.header.name))
}

fn names(columns: &[&Column]) -> Vec<String> {
    quoted(columns.iter().map(|column| column.header.name.as_str()), 12)
}

impl<'a> SampleColumns<'a> {
    pub fn of(table: &'a Table, options: &SampleOptions) -> Result<Self, Diagnostic> {
        let (time, clock) = match &options.time_column {
            Some(name) => {
                let columns = named(table, name, "time_column")?;
                (columns[0], columns.get(1).copied())
            }
            None => time_columns(table)?,
        };
        let is_time = |column: &Column| {
            let is_clock = clock.is_some_and(|clock| clock.index == column.index);
            let is_dated = matches!(column.kind, Kind::Date | Kind::DateAndTime | Kind::Clock);
            column.index == time.index || is_clock || is_dated || is_numeric_time(table, column)
        };
        let others = table.columns.iter().filter(|column| !is_time(column));
        let (numbers, labels): (Vec<&Column>, Vec<&Column>) = others.partition(|column| {
            let values = first_cells(table, column)
                .filter(|cell| is_value(cell))
                .count();
            let name = &column.header.name;
            let is_label = name.is_empty() || has_word(name, LABELS) && name.len() < 16;
            let is_label = is_label && !name.contains(|c: char| c.is_ascii_digit() || c == '=');
            let is_label = is_label && measure(table, column).is_none();
            2 * values > first_cells(table, column).count() && !is_label
        });
        let values = match options.value_column.as_deref() {
            Some("all") if !table.names.iter().any(|name| name == "all") => numbers,
            Some(name) => named(table, name, "value_column")?,
            None => value_columns(table, numbers)?,
        };
        if values.is_empty() {
            return Err(table.listing(Diagnostic::error("series-no-value-column")));
        }
        let is_label = |column: &&Column| {
            let name = &column.header.name;
            let is_value = values.iter().any(|value| value.index == column.index);
            !is_value && !name.is_empty() && !is_other_quantity(name) && column.kind != Kind::Length
        };
        Ok(SampleColumns {
            time,
            clock,
            labels: labels.into_iter().filter(is_label).collect(),
            values,
        })
    }

    pub fn note(&self, table: &Table) -> Diagnostic {
        let time = Vec::from_iter([self.time].into_iter().chain(self.clock));
        let note = table.about(Diagnostic::note("series-columns"));
        note.value("time", names(&time))
            .value("values", names(&self.values))
    }
}

/// The column of this name, or several that are joined by `+`.
pub(super) fn named<'a>(
    table: &'a Table,
    name: &str,
    option: &str,
) -> Result<Vec<&'a Column>, Diagnostic> {
    let find = |name: &str| {
        table
            .columns
            .iter()
            .find(|column| column.header.is_named(name))
    };
    let exact = find(name).map(|column| vec![column]);
    exact
        .or_else(|| name.split('+').map(find).collect())
        .ok_or_else(|| {
            let error = Diagnostic::error("record-no-such-column").value("name", excerpt(name));
            table.listing(error.value("option", option))
        })
}

/// Numbers are times by their column's name, or by their size in the first column.
fn is_numeric_time(table: &Table, column: &Column) -> bool {
    let header = &column.header;
    let is_unit = header.unit_s.is_some() && !header.name.contains(['/', ' ', '_']);
    let is_named = header.rank(Role::Start).is_some() || header.rank(Role::End).is_some();
    let is_instant = |value: f64| {
        let is_unix = |unit_s: &f64| (UNIX_FROM_S..10.0 * UNIX_FROM_S).contains(&(value * unit_s));
        SERIAL_DAYS.contains(&value) || [1.0, 1e-3, 1e-6, 1e-9].iter().any(is_unix)
    };
    let first = || first_cells(table, column).find_map(number::any);
    let is_first = column.index == 0 && (header.name == "t" || first().is_some_and(is_instant));
    let has_dates = || {
        table
            .columns
            .iter()
            .any(|column| matches!(column.kind, Kind::Date | Kind::DateAndTime))
    };
    column.kind == Kind::Number && (is_named || is_unit || (is_first && !has_dates()))
}

pub(super) fn time_columns<'a>(
    table: &'a Table,
) -> Result<(&'a Column, Option<&'a Column>), Diagnostic> {
    let of_kind = |kind| table.columns.iter().find(|column| column.kind == kind);
    let dated = || Some((of_kind(Kind::Date)?, of_kind(Kind::Clock)));
    let numeric = || {
        table
            .columns
            .iter()
            .find(|column| is_numeric_time(table, column))
    };
    let whole = of_kind(Kind::DateAndTime).map(|time| (time, None));
    whole
        .or_else(dated)
        .or_else(|| Some((numeric()?, None)))
        .ok_or_else(|| table.listing(Diagnostic::error("series-no-time-column")))
}

fn value_columns<'a>(
    table: &Table,
    mut numbers: Vec<&'a Column>,
) -> Result<Vec<&'a Column>, Diagnostic> {
    numbers.retain(|column| {
        let name = &column.header.name;
        !is_other_quantity(name) || name.contains("_count")
    });
    let mut narrow = |keeps: &dyn Fn(&Column) -> bool| {
        if !are_parts(&numbers) && numbers.iter().any(|column| keeps(column)) {
            numbers.retain(|column| keeps(column));
        }
    };
    narrow(&|column| !has_word(&column.header.name, SECONDARY));
    narrow(&|column| {
        ["total", "all", "합계", "전체"]
            .iter()
            .any(|name| column.header.is_named(name))
    });
    narrow(&|column| measure(table, column).is_some() || has_word(&column.header.name, REQUESTS));
    if numbers.len() > 1 && !are_parts(&numbers) {
        let error = table.about(Diagnostic::error("series-value-ambiguous"));
        return Err(error.value("columns", names(&numbers)));
    }
    Ok(numbers)
}

/// Whether columns are parts of one quantity, such as `web-1` and `web-2`.
fn are_parts(columns: &[&Column]) -> bool {
    let name = |column: &&Column| column.header.name.to_lowercase();
    let names: Vec<String> = columns.iter().map(name).collect();
    let Some(first) = names.first() else {
        return true;
    };
    let stem = |name: &str| name.replace(|c: char| c.is_ascii_digit(), "");
    // Without a header, the columns are named by their numbers.
    if !stem(first).is_empty() && names.iter().all(|name| stem(name) == stem(first)) {
        return true;
    }
    let is_label_set = |name: &String| name.ends_with('}');
    let metric = |name: &String| name.split('{').next().map(str::to_owned);
    if names
        .iter()
        .all(|name| is_label_set(name) && metric(name) == metric(first))
    {
        return true;
    }
    let prefix = |name: &String| Some(name.split_once('-')?.0.to_owned());
    let is_part = |name: &String| !has_word(name, STATISTICS) && !has_word(name, SECONDARY);
    prefix(first).is_some()
        && names
            .iter()
            .all(|name| prefix(name) == prefix(first) && is_part(name))
}
