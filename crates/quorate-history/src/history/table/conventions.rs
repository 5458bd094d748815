//! How a table writes dates and numbers. Each is decided once, from all cells.

use super::cells::{Column, Kind, Shape, Table};
use super::layout::Layout;
use crate::diagnostic::{Diagnostic, message};
use crate::history::read_options::UNIX_FROM_S;
use crate::history::time::number::DecimalMark;
use crate::history::time::{self, DAY_S, DateOrder, Stamp, Zone, duration};
use crate::history::{ReadOptions, read};
use std::ops::Range;

/// The days that spreadsheets count for the years 1954 to 2119.
pub(super) const SERIAL_DAYS: Range<f64> = 20_000.0..80_000.0;
/// The wall time of their day 0.
pub(super) const SERIAL_ORIGIN_S: f64 = -25_569.0 * DAY_S;
const YEAR_S: f64 = 365.0 * DAY_S;

/// What a bare number means as a time.
#[derive(Clone, Copy, Debug)]
pub(super) enum Count {
    SpreadsheetDays,
    Since { origin_s: f64, unit_s: f64 },
}

pub(super) struct Conventions {
    pub order: DateOrder,
    mark: DecimalMark,
    pub count: Count,
}

impl Conventions {
    /// The wall time and the zone of a date. The error lacks its cell.
    pub fn of_stamp(&self, stamp: &Stamp, local: &Zone) -> Result<(f64, Zone), Diagnostic> {
        let wall_s = stamp.wall_s(self.order).ok_or_else(|| {
            Diagnostic::error("record-not-in-date-order").value("order", self.order.name())
        })?;
        let ambiguous = |word| Diagnostic::error("record-zone-ambiguous").value("zone", word);
        Ok((wall_s, stamp.zone(local, wall_s).map_err(ambiguous)?))
    }

    /// The wall time and the zone of a cell that holds a bare number.
    pub fn of_number(&self, column: &Column, row: usize, local: &Zone) -> Option<(f64, Zone)> {
        let number = self.number(column.cell(row))?;
        match self.count {
            Count::Since { origin_s, unit_s } if column.kind == Kind::Number => {
                Some((origin_s + number * unit_s, Zone::default()))
            }
            _ => SERIAL_DAYS
                .contains(&number)
                .then(|| (SERIAL_ORIGIN_S + (number * DAY_S).round(), local.clone())),
        }
    }

    pub fn of(
        table: &Table,
        layout: &Layout,
        options: &ReadOptions,
        is_point_usual: bool,
        diagnostics: &mut Vec<Diagnostic>,
    ) -> Result<Conventions, Diagnostic> {
        let times = [layout.start].into_iter().chain(layout.end);
        let times: Vec<&Column> = times.map(|when| when.main).collect();
        let numbers = times.iter().filter(|column| column.kind == Kind::Number);
        let with_numbers = numbers.copied().chain(layout.duration);
        let with_numbers: Vec<&Column> = with_numbers.chain(layout.severity).collect();
        let mark = match options.decimal {
            Some(mark) => mark,
            None => decimal_mark(table, layout, &with_numbers, is_point_usual)?,
        };
        Conventions::of_times(table, &times, mark, options, diagnostics)
    }

    /// Infers the conventions of some time columns, given the decimal mark.
    pub fn of_times(
        table: &Table,
        times: &[&Column],
        mark: DecimalMark,
        options: &ReadOptions,
        diagnostics: &mut Vec<Diagnostic>,
    ) -> Result<Conventions, Diagnostic> {
        let (numbers, dates): (Vec<&Column>, Vec<&Column>) =
            times.iter().partition(|column| column.kind == Kind::Number);
        let mut conventions = Conventions {
            order: date_order(table, &dates, options, diagnostics)?,
            mark,
            count: Count::SpreadsheetDays,
        };
        if numbers.is_empty() {
            let unused = options
                .time_unit_s
                .map(|_| read::unused(table.file, "time_unit"));
            diagnostics.extend(unused);
        } else {
            conventions.count = conventions.find_count(table, &numbers, options, diagnostics)?;
        }
        Ok(conventions)
    }

    pub fn number(&self, cell: &str) -> Option<f64> {
        self.mark
            .parse(cell)
            .or_else(|| self.mark.other().parse(cell))
    }

    pub fn duration_s(&self, cell: &str) -> Option<f64> {
        let with = |mark| duration::with_mark(cell, mark);
        with(self.mark).or_else(|| with(self.mark.other()))
    }

    fn find_count(
        &self,
        table: &Table,
        columns: &[&Column],
        options: &ReadOptions,
        diagnostics: &mut Vec<Diagnostic>,
    ) -> Result<Count, Diagnostic> {
        let cells = columns.iter().flat_map(|column| column.filled());
        let cells = cells.filter(|(row, _)| table.shapes[*row] == Shape::Data);
        let values = cells.filter_map(|(_, cell)| self.number(cell));
        let (smallest, largest) = values.fold((f64::MAX, 0.0), |(min, max), value| {
            (value.min(min), value.max(max))
        });
        let stated_s = options.time_unit_s.or(columns[0].header.unit_s);
        let are_serial = SERIAL_DAYS.contains(&smallest) && SERIAL_DAYS.contains(&largest);
        if are_serial && stated_s.is_none() {
            diagnostics.push(table.about(Diagnostic::note("record-serial-dates")));
            return Ok(Count::SpreadsheetDays);
        }
        let unknown = || {
            let error = table.about(Diagnostic::error("record-needs-time-unit"));
            error.value("column", &columns[0].header.name)
        };
        let (origin_s, unit_s) = match options.numbers_in_unit(largest, stated_s) {
            Some(count) => count,
            // As days or hours this would be more than a century.
            None if (1e6..UNIX_FROM_S).contains(&largest) => {
                diagnostics.push(table.about(Diagnostic::warning("record-seconds-assumed")));
                (options.from_s.unwrap_or(0.0), 1.0)
            }
            None => return Err(unknown()),
        };
        if origin_s + largest * unit_s < 19.0 * YEAR_S && options.from_s.is_none() {
            if options.to_s.is_some() {
                return Err(table.about(Diagnostic::error("record-needs-origin")));
            }
            diagnostics.push(table.about(Diagnostic::note("record-origin-assumed")));
        }
        Ok(Count::Since { origin_s, unit_s })
    }
}

/// Where the point is usual, as between commas, `1.234` needs no other number to confirm it.
fn decimal_mark(
    table: &Table,
    layout: &Layout,
    columns: &[&Column],
    is_point_usual: bool,
) -> Result<DecimalMark, Diagnostic> {
    let (mut has_point, mut has_comma, mut ambiguous) = (false, false, None);
    for column in columns {
        let is_duration = layout
            .duration
            .is_some_and(|duration| duration.index == column.index);
        let is_needed = |row| match layout.end {
            Some(end) if is_duration => end.main.cell(row).is_empty(),
            _ => true,
        };
        for (row, cell) in column
            .filled()
            .filter(|(_, cell)| cell.contains(['.', ',']))
        {
            let read =
                |mark: DecimalMark| mark.parse(cell).or_else(|| duration::with_mark(cell, mark));
            match (read(DecimalMark::Point), read(DecimalMark::Comma)) {
                (Some(_), None) => has_point = true,
                (None, Some(_)) => has_comma = true,
                (point, comma) if point != comma && is_needed(row) => {
                    let is_usual = is_point_usual && !cell.contains(',');
                    let is_data = table.shapes[row] == Shape::Data;
                    ambiguous = ambiguous.or((is_data && !is_usual).then_some((column, row)));
                }
                _ => {}
            }
        }
    }
    match ambiguous {
        Some((column, row)) if has_point == has_comma => {
            Err(table.at(Diagnostic::error("record-decimal-ambiguous"), column, row))
        }
        _ if has_comma && !has_point => Ok(DecimalMark::Comma),
        _ => Ok(DecimalMark::Point),
    }
}

/// What the dates of a table are in one order.
#[derive(Clone, Copy)]
struct Reading<'a> {
    order: DateOrder,
    /// The first date that does not exist in it.
    refuted_by: Option<(&'a Column, usize)>,
    first_s: f64,
    last_s: f64,
}

/// Infers the order of day, month and year by elimination. Fails if the remaining orders disagree.
fn date_order(
    table: &Table,
    columns: &[&Column],
    options: &ReadOptions,
    diagnostics: &mut Vec<Diagnostic>,
) -> Result<DateOrder, Diagnostic> {
    let in_header = columns.iter().find_map(|column| column.header.date_order);
    if let Some(order) = options.date_order.or(in_header) {
        return Ok(order);
    }
    let mut readings = DateOrder::ALL.map(|order| Reading {
        order,
        refuted_by: None,
        first_s: f64::INFINITY,
        last_s: f64::NEG_INFINITY,
    });
    // For each pair of orders, the first date on which they differ.
    let mut differs = [[None; 3]; 3];
    let (mut are_dotted, mut has_unordered) = (true, false);
    for column in columns {
        let is_iso = |cell: &str| {
            cell.as_bytes()
                .get(..4)
                .is_some_and(|year| year.iter().all(u8::is_ascii_digit))
        };
        for (row, cell) in column.filled().filter(|(_, cell)| !is_iso(cell)) {
            let Some(stamp) = Stamp::parse(cell).filter(|stamp| !stamp.is_ordered()) else {
                continue;
            };
            has_unordered = true;
            are_dotted &= stamp.is_dotted;
            for (reading, differs) in readings.iter_mut().zip(&mut differs) {
                let Some(wall_s) = stamp.wall_s(reading.order) else {
                    reading.refuted_by.get_or_insert((column, row));
                    continue;
                };
                reading.first_s = reading.first_s.min(wall_s);
                reading.last_s = reading.last_s.max(wall_s);
                for (other, differs) in DateOrder::ALL.into_iter().zip(differs) {
                    if stamp.wall_s(other) != Some(wall_s) {
                        differs.get_or_insert((*column, row));
                    }
                }
            }
        }
    }
    if !has_unordered {
        return Ok(DateOrder::Ymd);
    }
    let mut possible: Vec<&Reading> = readings
        .iter()
        .filter(|reading| reading.refuted_by.is_none())
        .collect();
    if are_dotted
        && possible
            .iter()
            .any(|reading| reading.order == DateOrder::Dmy)
    {
        possible.retain(|reading| reading.order != DateOrder::Mdy);
    }
    // `28/03/24` may be in 2028, but then the days of a month are spread over decades.
    let span_s = |reading: &Reading| reading.last_s - reading.first_s;
    let shortest_s = possible
        .iter()
        .map(|reading| span_s(reading))
        .fold(f64::MAX, f64::min);
    possible.retain(|reading| span_s(reading) <= (3.0 * shortest_s).max(8.0 * YEAR_S));
    let Some(chosen) = possible.first().map(|reading| reading.order) else {
        let mut refuted = readings.iter().filter_map(|reading| reading.refuted_by);
        let mut example = || {
            let (column, row) = refuted.next()?;
            Some((table.lines[row], read::excerpt(column.cell(row))))
        };
        let ((line, text), (other_line, other)) =
            (example().unwrap_or_default(), example().unwrap_or_default());
        let error = table.about(Diagnostic::error("record-date-orders-mixed"));
        let error = error.value("line", line).value("text", text);
        return Err(error.value("other_line", other_line).value("other", other));
    };
    let conflict = |other: &&Reading| differs[chosen as usize][other.order as usize];
    if let Some((column, row)) = possible.iter().find_map(conflict) {
        let choice = |reading: &&Reading| {
            let wall_s =
                Stamp::parse(column.cell(row)).and_then(|stamp| stamp.wall_s(reading.order));
            message("record-date-order-choice")
                .value("order", reading.order.name())
                .value("date", wall_s.map(time::date))
        };
        let error = table.at(
            Diagnostic::error("record-date-order-ambiguous"),
            column,
            row,
        );
        return Err(error.value("choices", Vec::from_iter(possible.iter().map(choice))));
    }
    let note = table.about(Diagnostic::note("record-date-order"));
    diagnostics.push(note.value("order", chosen.name()));
    Ok(chosen)
}
