//! A table with a row for each probe of a client.

use super::cells::{Column, Kind, SAMPLE, Shape, Table, trimmed};
use super::delimited::Delimited;
use super::sample_columns::{SampleColumns, named, time_columns};
use super::samples::{SEPARATORS, head_by, instants};
use super::words;
use crate::diagnostic::Diagnostic;
use crate::history::probes::{Clock, ProbeLog, nearest_day};
use crate::history::read::excerpt;
use crate::history::read_options::UNIX_FROM_S;
use crate::history::samples::{Measured, SampleOptions, has_word, is_other_quantity};
use crate::history::time::number::{self, DecimalMark};
use crate::history::time::{Stamp, time_of_day_s};
use csv::StringRecord;

const TIME: &str = "time timestamp ts t epoch unix elapsed second seconds sec s 시각 시간 초 경과";
/// Names of the column of successes, the most telling first.
const SUCCESS: [&str; 2] = [
    "success successful succeeded ok up 성공 성공여부",
    "status result outcome state code 상태 결과",
];
/// In these columns 1 is no success.
const FAILURE: &str = "error errors err errno fail failed failure failures down timeout exit rc \
    retries 오류 실패";
const TARGET: &str = "target service client instance url system 대상 서비스";

/// The probes in a text.
pub(in crate::history) fn text_probes(
    file: &str,
    text: &str,
    options: &SampleOptions,
) -> Result<ProbeLog, Diagnostic> {
    let is_time = |cell: &str| {
        number::any(cell).is_some() || Stamp::parse(cell).is_some() || time_of_day_s(cell).is_some()
    };
    let signature =
        |row: &StringRecord| (row.len() > 1 && row.iter().map(trimmed).any(is_time)).then_some(0);
    for separator in SEPARATORS {
        // An open quote is an error only once the separator is known.
        if head_by(&mut Delimited::new(file, text, separator, false), signature)?.is_some() {
            let mut rows = Delimited::new(file, text, separator, true);
            if let Some((names, first)) = head_by(&mut rows, signature)? {
                return read(
                    &Table::whole(file, names, &first, &mut rows, &options.read)?,
                    options,
                );
            }
        }
    }
    Err(Diagnostic::error("probes-no-table").value("file", file))
}

fn read(table: &Table, options: &SampleOptions) -> Result<ProbeLog, Diagnostic> {
    let (time, time_of_day) = match &options.time_column {
        Some(name) => named(table, name, "time_column").map(|all| (all[0], all.get(1).copied()))?,
        None => find_time(table)?,
    };
    let success = match &options.value_column {
        Some(name) => named(table, name, "success_column")?[0],
        None => find_success(table, time)?,
    };
    let note = (table.about(Diagnostic::note("probes-columns")))
        .value("time", excerpt(&time.header.name))
        .value("success", excerpt(&success.header.name));
    let mut diagnostics = vec![note];
    let (times, clock) = match time.kind {
        Kind::Clock => (times_of_day(table, time)?, Clock::TimeOfDay),
        _ => times(table, (time, time_of_day), options, &mut diagnostics)?,
    };
    let mut probes = Vec::with_capacity(times.len());
    for (row, cell) in data(table, success) {
        let error = || table.at(Diagnostic::error("probes-not-an-outcome"), success, row);
        if let Some(time_s) = times[row] {
            probes.push((time_s, words::is_success(cell).ok_or_else(error)?));
        }
    }
    diagnostics.extend(several_targets(table, success));
    Ok(ProbeLog {
        file: table.file.to_owned(),
        probes,
        clock,
        diagnostics,
    })
}

/// The cells of a column with their rows, without remarks and totals.
fn data<'a>(table: &'a Table, column: &'a Column) -> impl Iterator<Item = (usize, &'a str)> {
    let rows = (0..table.lines.len()).filter(|row| table.shapes[*row] == Shape::Data);
    rows.map(|row| (row, column.cell(row)))
}

fn find_time<'a>(table: &'a Table) -> Result<(&'a Column, Option<&'a Column>), Diagnostic> {
    let of_kind = |kind| table.columns.iter().filter(move |one| one.kind == kind);
    let is_dated = of_kind(Kind::DateAndTime)
        .chain(of_kind(Kind::Date))
        .count()
        > 0;
    let by_name = of_kind(Kind::Number).filter(|one| has_word(&one.header.name, TIME));
    let first = of_kind(Kind::Number).filter(|one| one.index == 0);
    match of_kind(Kind::Clock).chain(by_name).chain(first).next() {
        Some(time) if !is_dated => Ok((time, None)),
        _ => time_columns(table),
    }
}

/// The only column with the most telling name, or else the only one that holds outcomes.
fn find_success<'a>(table: &'a Table, time: &Column) -> Result<&'a Column, Diagnostic> {
    let may_be = |one: &&Column| {
        let name = &one.header.name;
        let cells = data(table, one).take(SAMPLE);
        let outcomes =
            cells.filter(|(_, cell)| !cell.is_empty() && words::is_success(cell).is_some());
        let is_other = has_word(name, FAILURE) || is_other_quantity(name);
        let is_named = SUCCESS.iter().any(|names| has_word(name, names));
        let least = if is_named {
            0
        } else {
            data(table, one).take(SAMPLE).count() / 2
        };
        one.index != time.index && !is_other && outcomes.count() > least
    };
    let rank = |one: &Column| {
        let rank = SUCCESS
            .iter()
            .position(|names| has_word(&one.header.name, names));
        rank.unwrap_or(SUCCESS.len())
    };
    let mut columns = Vec::from_iter(table.columns.iter().filter(may_be));
    let best = columns.iter().map(|one| rank(one)).min();
    columns.retain(|one| Some(rank(one)) == best);
    match columns[..] {
        [only] => Ok(only),
        _ => Err(table.listing(Diagnostic::error("probes-no-success-column"))),
    }
}

/// The time of each row, from dates or numbers.
fn times(
    table: &Table,
    (time, clock): (&Column, Option<&Column>),
    options: &SampleOptions,
    diagnostics: &mut Vec<Diagnostic>,
) -> Result<(Vec<Option<f64>>, Clock), Diagnostic> {
    let mut options = options.clone();
    let mut elapsed = None;
    if time.kind == Kind::Number {
        // Programs that write logs do not group thousands.
        let has_comma = data(table, time).any(|(_, cell)| cell.contains(','));
        options.read.decimal = has_comma.then_some(DecimalMark::Comma);
        let first = data(table, time).find_map(|(_, cell)| number::any(cell));
        let unit_s = (options.read.time_unit_s.or(time.header.unit_s)).unwrap_or(1.0);
        elapsed = first
            .filter(|first| first * unit_s < UNIX_FROM_S)
            .map(|_| unit_s);
        options.read.time_unit_s = elapsed.or(options.read.time_unit_s);
    }
    let columns = SampleColumns {
        time,
        clock,
        values: Vec::new(),
        labels: Vec::new(),
    };
    let mut found = Measured::default();
    let times = instants(table, &columns, &options, &mut found)?;
    // Elapsed time needs no date.
    found
        .diagnostics
        .retain(|one| !one.is("record-origin-assumed"));
    diagnostics.append(&mut found.diagnostics);
    Ok((
        times,
        elapsed.map_or(Clock::Instant(found.zone), Clock::Elapsed),
    ))
}

/// The time of each row, counted on past midnight.
fn times_of_day(table: &Table, column: &Column) -> Result<Vec<Option<f64>>, Diagnostic> {
    let (mut times, mut last_s) = (vec![None; table.lines.len()], None);
    for (row, cell) in data(table, column) {
        let error = || table.at(Diagnostic::error("record-not-a-time"), column, row);
        let time_s = time_of_day_s(cell).ok_or_else(error)?;
        last_s = Some(nearest_day(time_s, last_s.unwrap_or(time_s)));
        times[row] = last_s;
    }
    Ok(times)
}

/// A warning if the rows are of several clients or services.
fn several_targets(table: &Table, success: &Column) -> Option<Diagnostic> {
    let is_target = |one: &&Column| {
        one.kind == Kind::Text && one.index != success.index && has_word(&one.header.name, TARGET)
    };
    table.columns.iter().filter(is_target).find_map(|column| {
        let mut cells = data(table, column).filter(|(_, cell)| !cell.is_empty());
        let (_, first) = cells.next()?;
        let (row, _) = cells.find(|(_, cell)| *cell != first)?;
        Some(table.at(Diagnostic::warning("probes-several-targets"), column, row))
    })
}
