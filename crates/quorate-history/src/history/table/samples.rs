//! Tables of measured values over time, with a column or a label for each series.

use super::cells::{Column, Kind, Rows, Shape, TOP_ROWS, Table, is_rule, trimmed};
use super::conventions::Conventions;
use super::delimited::Delimited;
use super::sample_columns::{
    FormattedValue, SampleColumns, is_gap, is_value, measure, split_value,
};
use super::times::PLAUSIBLE_S;
use super::{words, workbook};
use crate::diagnostic::Diagnostic;
use crate::history::read::{Names, excerpt, quoted};
use crate::history::read_options::UNIX_FROM_S;
use crate::history::samples::{self, MAX_SERIES, Measured, SampleOptions, Samples};
use crate::history::time::number::{self, DecimalMark};
use crate::history::time::{Stamp, Zone};
use crate::sort::sort_numbers;
use csv::StringRecord;

/// The comma comes last, because it also occurs in numbers and dates.
pub(super) const SEPARATORS: [u8; 4] = *b"\t;|,";
/// A label column with such a name says what is measured, not where.
const QUANTITY: &str = "metric measurement field statistic stat quantile le";

/// The series in a text.
pub(in crate::history) fn text_samples(
    file: &str,
    text: &str,
    options: &SampleOptions,
) -> Result<Measured, Diagnostic> {
    for separator in SEPARATORS {
        if head(&mut Delimited::new(file, text, separator, false))?.is_some() {
            let mut rows = Delimited::new(file, text, separator, true);
            if let Some(measured) = read(file, &mut rows, options, separator == b',')? {
                return Ok(measured);
            }
        }
    }
    Err(no_table(file))
}

/// The series in the only sheet that has any, or in the chosen one.
pub(in crate::history) fn workbook_samples(
    file: &str,
    bytes: &[u8],
    options: &SampleOptions,
) -> Result<Measured, Diagnostic> {
    let mut book = workbook::open(file, bytes)?;
    let mut usable = Vec::new();
    for name in workbook::wanted_sheets(file, &book, &options.read)? {
        if head(&mut workbook::Sheet::open(file, &mut book, &name)?)?.is_some() {
            usable.push(name);
        }
    }
    if usable.len() > 1 {
        let error = Diagnostic::error("series-sheets-ambiguous").value("file", file);
        return Err(error.value("sheets", quoted(usable.iter().map(String::as_str), 12)));
    }
    let name = usable.first().ok_or_else(|| no_table(file))?;
    let mut rows = workbook::Sheet::open(file, &mut book, name)?;
    read(file, &mut rows, options, true)?.ok_or_else(|| no_table(file))
}

fn no_table(file: &str) -> Diagnostic {
    Diagnostic::error("series-no-table").value("file", file)
}

/// The names of the columns, and the rows of data that were read to find them.
type Head = (Vec<String>, Vec<(u32, StringRecord)>);

/// Data begin where three rows in a row have their first time or number in the same column.
fn head(source: &mut impl Rows) -> Result<Option<Head>, Diagnostic> {
    let signature = |row: &StringRecord| {
        let is_stamp = |cell: &str| Stamp::parse(trimmed(cell)).is_some();
        let first = row
            .iter()
            .position(|cell| is_stamp(cell) || is_value(trimmed(cell)))?;
        let is_dated = row.iter().any(is_stamp);
        let is_large = number::any(trimmed(&row[first])).is_some_and(|value| value > UNIX_FROM_S);
        let values = row.iter().filter(|cell| is_value(trimmed(cell))).count();
        (row.len() > 1 && (is_dated || is_large || values > 1)).then_some(first)
    };
    head_by(source, signature)
}

/// Data begin where three rows in a row have the same `signature`.
pub(super) fn head_by(
    source: &mut impl Rows,
    signature: impl Fn(&StringRecord) -> Option<usize>,
) -> Result<Option<Head>, Diagnostic> {
    let (mut rows, mut row) = (Vec::new(), StringRecord::new());
    while rows.len() < TOP_ROWS
        && let Some(line) = source.next_row(&mut row)?
    {
        if !row.iter().map(trimmed).all(is_rule) {
            rows.push((line, row.clone()));
        }
    }
    let signatures: Vec<Option<usize>> = rows.iter().map(|(_, row)| signature(row)).collect();
    let is_data = |three: &[Option<usize>]| {
        three
            .iter()
            .all(|signature| signature.is_some() && *signature == three[0])
    };
    let Some(start) = signatures.windows(3).position(is_data) else {
        return Ok(None);
    };
    let width = rows[start].1.len();
    let header = rows[..start].last().map(|(_, row)| row);
    let is_header = |row: &&StringRecord| {
        let filled = row.iter().filter(|cell| !trimmed(cell).is_empty()).count();
        row.len() > 1 && (filled > 1 || row.get(0).is_some_and(str::is_empty))
    };
    let names = match header.filter(is_header) {
        Some(header) => header.iter().map(|name| trimmed(name).to_owned()).collect(),
        None => (1..=width).map(|number| number.to_string()).collect(),
    };
    Ok(Some((names, rows.split_off(start))))
}

fn read(
    file: &str,
    source: &mut impl Rows,
    options: &SampleOptions,
    is_point_usual: bool,
) -> Result<Option<Measured>, Diagnostic> {
    let Some((names, first)) = head(source)? else {
        return Ok(None);
    };
    let table = Table::whole(file, names, &first, source, &options.read)?;
    let unselected = table.selection.report(file)?;
    let columns = SampleColumns::of(&table, options)?;
    let mut measured = Measured::default();
    measured.diagnostics.push(columns.note(&table));
    measured.diagnostics.extend(unselected);
    let times = instants(&table, &columns, options, &mut measured)?;
    let mark = match options.read.decimal {
        Some(mark) => mark,
        None => decimal_mark(&table, &columns.values, is_point_usual)?,
    };
    let (labels, of_row) = labels(&table, &columns, &times)?;
    if labels.len() * columns.values.len() > MAX_SERIES {
        return Err(samples::too_many_series(file));
    }
    // A row of totals already holds the others.
    let total = labels.iter().position(|label| {
        ["total", "all", "합계", "전체"].contains(&label.to_lowercase().as_str())
    });
    for column in &columns.values {
        let mut points = vec![Vec::new(); labels.len()];
        let scale = samples::multiplier(&column.header.name);
        if scale != 1.0 {
            let note = table
                .about(Diagnostic::note("series-multiplied"))
                .value("factor", scale);
            measured
                .diagnostics
                .push(note.value("column", excerpt(&column.header.name)));
        }
        for (row, time_s) in times.iter().enumerate() {
            let (Some(time_s), cell) = (*time_s, column.cell(row)) else {
                continue;
            };
            if is_gap(cell) {
                measured.missing += 1;
                continue;
            }
            let FormattedValue {
                digits,
                factor,
                unit,
            } = split_value(cell);
            let value = mark
                .parse(digits)
                .filter(|value| *value >= 0.0 && (unit.is_empty() || is_value(cell)));
            let error = || table.at(Diagnostic::error("series-not-a-value"), column, row);
            // A unit in the cell replaces that of the header.
            let factor = match (factor, unit) {
                (1.0, "") => scale,
                _ => factor * samples::multiplier(unit),
            };
            let label = of_row.get(row).map_or(0, |label| *label as usize);
            if total.is_none_or(|total| total == label) {
                points[label].push((time_s, factor * value.ok_or_else(error)?));
            }
        }
        let measure = measure(&table, column);
        let series = labels.iter().zip(points).map(|(label, points)| Samples {
            name: format!("{} {label}", column.header.name).trim().to_owned(),
            measure,
            points,
        });
        measured.series.extend(series);
    }
    Ok(Some(measured))
}

/// The instant of each row; none for titles, totals, and times that the clocks showed twice.
pub(super) fn instants(
    table: &Table,
    columns: &SampleColumns,
    options: &SampleOptions,
    measured: &mut Measured,
) -> Result<Vec<Option<f64>>, Diagnostic> {
    let (column, read) = (columns.time, &options.read);
    let mark = read.decimal.unwrap_or(DecimalMark::Point);
    let diagnostics = &mut measured.diagnostics;
    let conventions = Conventions::of_times(table, &[column], mark, read, diagnostics)?;
    let stated = column
        .header
        .zone
        .as_ref()
        .or(columns.clock.and_then(|clock| clock.header.zone.as_ref()));
    measured.zone = stated.cloned();
    let local = stated.unwrap_or(&read.zone);
    let mut moment = |row: usize| -> Result<(f64, Zone), Diagnostic> {
        let cell = column.cell(row);
        let error = |code: &str| table.at(Diagnostic::error(code), column, row);
        if cell.is_empty() {
            return Err(error("record-cell-empty"));
        }
        if column.kind == Kind::Number {
            let moment = conventions.of_number(column, row, local);
            return moment.ok_or_else(|| error("record-not-a-date"));
        }
        let joined = columns.clock.map(|clock| {
            let date = cell.split_once("00:00").map_or(cell, |(date, _)| date);
            format!("{date} {}", clock.cell(row))
        });
        let stamp = Stamp::parse(joined.as_deref().unwrap_or(cell));
        let stamp = stamp.ok_or_else(|| error("record-not-a-date"))?;
        let moment = conventions.of_stamp(&stamp, local);
        let (wall_s, zone) = moment.map_err(|error| table.at(error, column, row))?;
        if stamp.states_zone() {
            measured.zone = Some(zone.clone());
        }
        Ok((wall_s, zone))
    };
    let instant = |row: usize| match moment(row) {
        Ok((wall_s, zone)) if PLAUSIBLE_S.contains(&wall_s) => {
            let (first_s, second_s) = zone.instants(wall_s);
            Ok((first_s == second_s).then_some(first_s))
        }
        _ if table.shapes[row] != Shape::Data => Ok(None),
        Ok(_) => Err(table.at(Diagnostic::error("record-not-a-date"), column, row)),
        Err(error) => Err(error),
    };
    (0..table.lines.len()).map(instant).collect()
}

/// The names of the series in one column of values, and the series of each row. Labels count
/// only if times repeat: otherwise they are remarks, such as the day of the week.
fn labels(
    table: &Table,
    columns: &SampleColumns,
    times: &[Option<f64>],
) -> Result<(Vec<String>, Vec<u32>), Diagnostic> {
    let mut sorted: Vec<f64> = times.iter().flatten().copied().collect();
    sort_numbers(&mut sorted);
    let repeats = sorted.windows(2).filter(|pair| pair[0] == pair[1]).count();
    let is_source = |column: &&Column| {
        let sources =
            "host hostname instance server node pod name series target service 호스트 서버";
        samples::has_word(&column.header.name, sources)
    };
    let used = columns.labels.iter().copied();
    let used =
        Vec::from_iter(used.filter(|column| 10 * repeats > sorted.len() || is_source(column)));
    for column in &used {
        let is_quantity = |name: &str| {
            QUANTITY
                .split(' ')
                .any(|word| word.eq_ignore_ascii_case(name))
        };
        let mut cells = column.filled().filter(|(row, _)| times[*row].is_some());
        let first = cells.next().map(|(_, cell)| cell);
        let name = column.header.name.trim_matches('_');
        if (is_quantity(name) || column.header.name == "__name__")
            && let Some((row, _)) = cells.find(|(_, cell)| Some(*cell) != first)
        {
            return Err(table.at(Diagnostic::error("series-several-quantities"), column, row));
        }
    }
    if used.is_empty() {
        return Ok((vec![String::new()], Vec::new()));
    }
    let (mut names, mut label) = (Names::default(), String::new());
    let of_row = (0..times.len()).map(|row| {
        label.clear();
        for column in used
            .iter()
            .filter(|column| !words::is_missing(column.cell(row)))
        {
            label.extend([column.cell(row), " "]);
        }
        times[row].map_or(0, |_| names.index(label.trim_end()))
    });
    let of_row = of_row.collect();
    Ok((names.into_vec(), of_row))
}

/// In `1,234` the comma groups thousands if other cells have three digits and no comma.
fn decimal_mark(
    table: &Table,
    columns: &[&Column],
    is_point_usual: bool,
) -> Result<DecimalMark, Diagnostic> {
    let (mut ambiguous, mut has_hundreds) = (None, false);
    for column in columns {
        for (row, cell) in column.filled() {
            let FormattedValue { digits, factor, .. } = split_value(cell);
            match (
                DecimalMark::Point.parse(digits),
                DecimalMark::Comma.parse(digits),
            ) {
                (Some(_), None) => return Ok(DecimalMark::Point),
                (None, Some(_)) => return Ok(DecimalMark::Comma),
                (Some(point), Some(comma)) if point != comma => {
                    ambiguous = ambiguous.or(Some((*column, row, digits.contains(','))));
                }
                (plain, _) => {
                    has_hundreds |= factor == 1.0 && plain.is_some_and(|value| value >= 100.0)
                }
            }
        }
    }
    match ambiguous {
        None => Ok(DecimalMark::Point),
        Some(_) if is_point_usual => Ok(DecimalMark::Point),
        Some((.., true)) if has_hundreds => Ok(DecimalMark::Point),
        Some(_) if has_hundreds => Ok(DecimalMark::Comma),
        Some((column, row, _)) => {
            Err(table.at(Diagnostic::error("record-decimal-ambiguous"), column, row))
        }
    }
}
