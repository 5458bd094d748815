//! Tables in workbooks: XLSX, which is read cell by cell, and XLS, XLSB and ODS.

use super::cells::{Likeness, Rows, Table, Top};
use super::outages;
use crate::diagnostic::Diagnostic;
use crate::history::time::{DAY_S, duration};
use crate::history::{ReadOptions, Record, planned, read};
use calamine::{Data, Reader, SheetType, SheetVisible, Sheets};
use csv::StringRecord;
use std::fmt::{self, Display, Write};
use std::io::Cursor;

const ZIP: &[u8] = b"PK\x03\x04";
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0";

type Workbook<'a> = Sheets<Cursor<&'a [u8]>>;
/// The row, the column and the value.
type Cell = (u32, u32, Data);

pub(crate) fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(ZIP) || bytes.starts_with(COMPOUND_FILE)
}

/// The record of each sheet that lists outages.
pub(crate) fn read_workbook(
    file: &str,
    bytes: &[u8],
    options: &ReadOptions,
) -> Result<Vec<Record>, Diagnostic> {
    let mut workbook = open(file, bytes)?;
    let sheets = workbook.sheets_metadata().len();
    let wanted = wanted_sheets(file, &workbook, options)?;
    let (mut records, mut used, mut skipped) = (Vec::new(), Vec::new(), Vec::new());
    // The sheet that is most like a list of outages explains best what is missing.
    let mut nearest: Option<(Likeness, Diagnostic)> = None;
    for name in wanted.iter().map(String::as_str) {
        let location = match sheets {
            1 => file.to_owned(),
            _ => format!("{file} [{}]", read::excerpt(name)),
        };
        let mut rows = Sheet::open(&location, &mut workbook, name)?;
        let top = Top::of(&mut rows, options)?;
        let (lists_outages, likeness) = (top.lists_outages, top.likeness);
        let table = Table::read(&location, top, &mut rows, options);
        match table.and_then(|table| outages::record(&table, options, true)) {
            Ok(mut record) => {
                if sheets > 1 && options.is_planned(name) {
                    record
                        .outages
                        .iter_mut()
                        .for_each(|outage| outage.is_planned = true);
                    let note = planned::note(&location, record.outages.len(), [name].into_iter());
                    record.diagnostics.extend(note);
                }
                records.push(record);
                used.push(name);
            }
            Err(error) if lists_outages => return Err(error),
            Err(error) => {
                if likeness.names > 1 {
                    skipped.push(name);
                }
                if nearest.as_ref().is_none_or(|(best, _)| likeness > *best) {
                    nearest = Some((likeness, error));
                }
            }
        }
    }
    let about = |diagnostic: Diagnostic, names: &[&str]| {
        let names = read::quoted(names.iter().copied(), 12);
        diagnostic.value("file", file).value("sheets", names)
    };
    let Some(first) = records.first_mut() else {
        return Err(nearest.map_or_else(|| no_such_sheet(file, &workbook), |(_, error)| error));
    };
    if used.len() > 1 {
        first
            .diagnostics
            .push(about(Diagnostic::warning("record-sheets-merged"), &used));
    }
    if !skipped.is_empty() {
        first
            .diagnostics
            .push(about(Diagnostic::note("record-sheets-skipped"), &skipped));
    }
    Ok(records)
}

pub(super) fn open<'a>(file: &str, bytes: &'a [u8]) -> Result<Workbook<'a>, Diagnostic> {
    if bytes.starts_with(ZIP) && unpacked_size(bytes) > read::MAX_BYTES {
        return Err(read::too_large(file));
    }
    calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(|error| damaged(file, error))
}

/// The name of the chosen sheet, or those of all visible ones.
pub(super) fn wanted_sheets(
    file: &str,
    workbook: &Workbook,
    options: &ReadOptions,
) -> Result<Vec<String>, Diagnostic> {
    let is_wanted = |sheet: &&calamine::Sheet| match &options.sheet {
        Some(name) => sheet.name.trim().to_lowercase() == name.trim().to_lowercase(),
        None => sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet,
    };
    let wanted = workbook.sheets_metadata().iter().filter(is_wanted);
    let names: Vec<String> = wanted.map(|sheet| sheet.name.clone()).collect();
    if names.is_empty() {
        Err(no_such_sheet(file, workbook))
    } else {
        Ok(names)
    }
}

fn no_such_sheet(file: &str, workbook: &Workbook) -> Diagnostic {
    let names = workbook
        .sheets_metadata()
        .iter()
        .map(|sheet| sheet.name.as_str());
    let error = Diagnostic::error("record-no-such-sheet").value("file", file);
    error.value("sheets", read::quoted(names, 12))
}

fn damaged(file: &str, error: impl Display) -> Diagnostic {
    let damaged = Diagnostic::error("record-workbook-damaged").value("file", file);
    damaged.value("reason", error.to_string())
}

/// The size of the files in a ZIP archive, from its directory. An archive in the format for more
/// than 4 GiB says `u32::MAX` there and has the size in an extra field.
fn unpacked_size(bytes: &[u8]) -> u64 {
    let number = |at: usize, length: usize| {
        let digits = bytes
            .get(at..at.saturating_add(length))
            .unwrap_or_default()
            .iter()
            .rev();
        digits.fold(0, |sum, byte| sum << 8 | u64::from(*byte))
    };
    // The "end of central directory" record, or else its ZIP64 form, has the first entry's offset.
    let end = bytes.windows(4).rposition(|mark| mark == b"PK\x05\x06");
    let mut entry = end.map_or(0, |end| number(end + 16, 4) as usize);
    if entry == u32::MAX as usize {
        let end = bytes.windows(4).rposition(|mark| mark == b"PK\x06\x06");
        entry = end.map_or(0, |end| number(end + 48, 8) as usize);
    }
    let mut total: u64 = 0;
    while bytes
        .get(entry..)
        .is_some_and(|rest| rest.starts_with(b"PK\x01\x02"))
    {
        // An entry has 46 fixed bytes, then three parts of these lengths. Extra field 1 is ZIP64.
        let [name, extra, comment] = [28, 30, 32].map(|at| number(entry + at, 2) as usize);
        let (mut size, mut field) = (number(entry + 24, 4), entry + 46 + name);
        while size == u64::from(u32::MAX) && field < entry + 46 + name + extra {
            if number(field, 2) == 1 {
                size = number(field + 4, 8);
            }
            field += 4 + number(field + 2, 2) as usize;
        }
        total = total.saturating_add(size);
        entry += 46 + name + extra + comment;
    }
    total
}

pub(super) struct Sheet<'a> {
    cells: Box<dyn Iterator<Item = Result<Cell, Diagnostic>> + 'a>,
    /// The first cell of the next row.
    ahead: Option<Cell>,
    text: String,
}

impl<'a> Sheet<'a> {
    pub fn open(
        location: &'a str,
        workbook: &'a mut Workbook,
        name: &str,
    ) -> Result<Sheet<'a>, Diagnostic> {
        let cells: Box<dyn Iterator<Item = _>> = match workbook {
            Sheets::Xlsx(workbook) => {
                let reader = workbook.worksheet_cells_reader(name);
                let mut reader = reader.map_err(|error| damaged(location, error))?;
                let cells = std::iter::from_fn(move || reader.next_cell().transpose()).fuse();
                Box::new(cells.map(move |cell| {
                    let cell = cell.map_err(|error| damaged(location, error))?;
                    let (row, column) = cell.get_position();
                    Ok((row, column, Data::from(cell.get_value().clone())))
                }))
            }
            other => {
                let range = other.worksheet_range(name);
                let range = range.map_err(|error| damaged(location, error))?;
                let (top, left) = range.start().unwrap_or_default();
                let cells = range.used_cells().map(|(row, column, value)| {
                    Ok((top + row as u32, left + column as u32, value.clone()))
                });
                Box::new(Vec::from_iter(cells).into_iter())
            }
        };
        Ok(Sheet {
            cells,
            ahead: None,
            text: String::new(),
        })
    }
}

impl Rows for Sheet<'_> {
    const IS_DELIMITED: bool = false;

    fn next_row(&mut self, row: &mut StringRecord) -> Result<Option<u32>, Diagnostic> {
        row.clear();
        let mut current = None;
        while let Some(cell) = self.ahead.take().map(Ok).or_else(|| self.cells.next()) {
            let (number, column, value) = cell?;
            if value == Data::Empty {
                continue;
            }
            if *current.get_or_insert(number) != number {
                self.ahead = Some((number, column, value));
                break;
            }
            while row.len() < usize::from(column as u16) {
                row.push_field("");
            }
            self.text.clear();
            // Writing to a string cannot fail.
            let _ = write_value(&value, &mut self.text);
            row.push_field(&self.text);
        }
        Ok(current.map(|number| number.saturating_add(1)))
    }
}

/// A value as text that has only one meaning.
fn write_value(value: &Data, text: &mut String) -> fmt::Result {
    match value {
        // A length of time that is formatted as a time of day is a date in 1900.
        Data::DateTime(time) if time.is_duration() || time.as_f64() < 1000.0 => {
            write_clock(time.as_f64() * DAY_S, text)
        }
        Data::DateTime(time) if time.as_f64() < 1e6 => {
            let (year, month, day, hour, ..) = time.to_ymd_hms_milli();
            write!(text, "{year}-{month:02}-{day:02} ")?;
            let seconds = time.as_f64().fract() * DAY_S;
            // Just before midnight, the date may have been rounded up already.
            let is_next_day = hour == 0 && seconds > DAY_S / 2.0;
            write_clock(if is_next_day { 0.0 } else { seconds }, text)
        }
        // ODS stores times of day and lengths alike: `PT02H57M00S`.
        Data::DurationIso(length) => match duration::seconds(length) {
            Some(seconds) => write_clock(seconds, text),
            None => text.write_str(length),
        },
        other => write!(text, "{other}"),
    }
}

fn write_clock(seconds: f64, text: &mut String) -> fmt::Result {
    let sign = if seconds < 0.0 { "-" } else { "" };
    let seconds = seconds.abs().round() as u64;
    let (hours, minutes) = (seconds / 3600, seconds / 60 % 60);
    write!(text, "{sign}{hours:02}:{minutes:02}:{:02}", seconds % 60)
}
