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
use std::collections::BTreeSet;

const TIME: &str = "time timestamp ts t epoch unix elapsed second seconds sec s 시각 시간 초 경과";
/// Names of the column of successes, the most telling first.
const SUCCESS: [&str; 2] = [
    "success successful succeeded ok up 성공 성공여부",
    "status result outcome state code 상태 결과",
];
/// In these columns 1 is no success.
const FAILURE: &str = "error errors err errno fail failed failure failures down timeout exit rc \
    retries 오류 실패";
const TARGET: &str = "target service client instance url system label 대상 서비스";
/// In these columns any number above 0 is a success.
const RATE: &str = "tps qps rps throughput 처리량";
const DURATION: &str = "elapsed duration latency rtt 응답시간";

/// The probes in a text. One that took longer than `timeout_s` has failed.
pub(in crate::history) fn text_probes(
    file: &str,
    text: &str,
    options: &SampleOptions,
    timeout_s: f64,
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
                    timeout_s,
                );
            }
        }
    }
    Err(Diagnostic::error("probes-no-table").value("file", file))
}

fn read(table: &Table, options: &SampleOptions, timeout_s: f64) -> Result<ProbeLog, Diagnostic> {
    let (time, time_of_day) = match &options.time_column {
        Some(name) => named(table, name, "time_column").map(|all| (all[0], all.get(1).copied()))?,
        None => find_time(table)?,
    };
    let success = match &options.value_column {
        Some(name) => named(table, name, "success_column")?[0],
        None => find_success(table, time)?,
    };
    let note = table
        .about(Diagnostic::note("probes-columns"))
        .value("time", excerpt(&time.header.name))
        .value("success", excerpt(&success.header.name));
    let mut diagnostics = vec![note];
    let (times, clock) = match time.kind {
        Kind::Clock => (times_of_day(table, time)?, Clock::TimeOfDay),
        _ => times(table, time, time_of_day, options, &mut diagnostics)?,
    };
    let (mut rows, outcome) = (Vec::with_capacity(times.len()), outcome_reader(success));
    // JMeter logs the start of a request, and milliseconds.
    let is_jmeter = time.header.name == "timeStamp";
    let is_start = is_jmeter || has_word(&time.header.name, "start started sent 시작");
    let durations = table.columns.iter().find(|column| {
        column.index != time.index
            && column.kind == Kind::Number
            && has_word(&column.header.name, DURATION)
    });
    let duration_s = |row| {
        let column = durations?;
        let unit_s = column.header.unit_s.or(is_jmeter.then_some(1e-3))?;
        Some(number::any(column.cell(row))? * unit_s)
    };
    for (row, cell) in data(table, success) {
        let error = || table.at(Diagnostic::error("probes-not-an-outcome"), success, row);
        if let Some(mut time_s) = times[row] {
            let took_s: f64 = duration_s(row).unwrap_or_default();
            let is_success = outcome(cell).ok_or_else(error)? && took_s <= timeout_s;
            if is_start && is_success {
                time_s += took_s;
            }
            rows.push((row, (time_s, is_success)));
        }
    }
    if let Some((targets, row)) = several_targets(table, success) {
        let failing = BTreeSet::from_iter(
            rows.iter()
                .filter(|(_, (_, is_success))| !is_success)
                .map(|(row, _)| targets.cell(*row)),
        );
        rows.retain(|(row, _)| failing.is_empty() || failing.contains(targets.cell(*row)));
        diagnostics.push(table.at(Diagnostic::warning("probes-several-targets"), targets, row));
    }
    let probes = rows.into_iter().map(|(_, probe)| probe).collect();
    Ok(ProbeLog {
        file: table.file.to_owned(),
        probes,
        clock,
        diagnostics,
    })
}

fn outcome_reader(column: &Column) -> fn(&str) -> Option<bool> {
    if has_word(&column.header.name, RATE) {
        |cell| number::any(cell).map(|rate| rate > 0.0)
    } else {
        words::is_success
    }
}

/// The cells of a column with their rows, without remarks and totals.
fn data<'a>(table: &'a Table, column: &'a Column) -> impl Iterator<Item = (usize, &'a str)> {
    let rows = (0..table.lines.len()).filter(|row| table.shapes[*row] == Shape::Data);
    rows.map(|row| (row, column.cell(row)))
}

fn find_time<'a>(table: &'a Table) -> Result<(&'a Column, Option<&'a Column>), Diagnostic> {
    let of_kind = |kind| {
        table
            .columns
            .iter()
            .filter(move |column| column.kind == kind)
    };
    let is_dated = of_kind(Kind::DateAndTime)
        .chain(of_kind(Kind::Date))
        .count()
        > 0;
    let by_name = of_kind(Kind::Number).filter(|column| has_word(&column.header.name, TIME));
    let first = of_kind(Kind::Number).filter(|column| column.index == 0);
    match of_kind(Kind::Clock).chain(by_name).chain(first).next() {
        Some(time) if !is_dated => Ok((time, None)),
        _ => time_columns(table),
    }
}

/// The only column with the most telling name, or else the only one that holds outcomes.
fn find_success<'a>(table: &'a Table, time: &Column) -> Result<&'a Column, Diagnostic> {
    let is_candidate = |column: &&Column| {
        let name = &column.header.name;
        let cells = data(table, column).take(SAMPLE);
        let outcome = outcome_reader(column);
        let outcomes = cells.filter(|(_, cell)| !cell.is_empty() && outcome(cell).is_some());
        let is_other = has_word(name, FAILURE) || is_other_quantity(name);
        let is_named = SUCCESS.iter().any(|names| has_word(name, names));
        let threshold = if is_named {
            0
        } else {
            data(table, column).take(SAMPLE).count() / 2
        };
        column.index != time.index && !is_other && outcomes.count() > threshold
    };
    let rank = |column: &Column| {
        let rank = SUCCESS
            .iter()
            .position(|names| has_word(&column.header.name, names));
        rank.unwrap_or(SUCCESS.len())
    };
    let mut columns = Vec::from_iter(table.columns.iter().filter(is_candidate));
    let best = columns.iter().map(|column| rank(column)).min();
    columns.retain(|column| Some(rank(column)) == best);
    match columns[..] {
        [only] => Ok(only),
        _ => Err(table.listing(Diagnostic::error("probes-no-success-column"))),
    }
}

/// The time of each row, from dates or numbers.
fn times(
    table: &Table,
    time: &Column,
    clock: Option<&Column>,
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
        let unit_s = options
            .read
            .time_unit_s
            .or(time.header.unit_s)
            .unwrap_or(1.0);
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
    let mut measured = Measured::default();
    let times = instants(table, &columns, &options, &mut measured)?;
    // Elapsed time needs no date.
    measured
        .diagnostics
        .retain(|note| !note.is("record-origin-assumed"));
    diagnostics.append(&mut measured.diagnostics);
    Ok((
        times,
        elapsed.map_or(Clock::Instant(measured.zone), Clock::Elapsed),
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

/// The column that tells several clients or services apart, and the first row of the second.
fn several_targets<'a>(table: &'a Table, success: &Column) -> Option<(&'a Column, usize)> {
    let is_target = |column: &&Column| {
        column.kind == Kind::Text
            && column.index != success.index
            && has_word(&column.header.name, TARGET)
    };
    table.columns.iter().filter(is_target).find_map(|column| {
        let mut cells = data(table, column).filter(|(_, cell)| !cell.is_empty());
        let (_, first) = cells.next()?;
        let (row, _) = cells.find(|(_, cell)| *cell != first)?;
        Some((column, row))
    })
}
