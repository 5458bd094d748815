//! The start and the end of a row.

use super::cells::{Column, Kind, Shape, Table};
use super::conventions::Conventions;
use super::layout::{Layout, TimeColumns};
use super::words;
use crate::diagnostic::Diagnostic;
use crate::history::time::{DAY_S, Stamp, Zone, time_of_day_s};
use crate::history::{ReadOptions, read};
use std::ops::Range;

/// From 1900 to 2200.
pub(super) const PLAUSIBLE_S: Range<f64> = -2.3e9..7.3e9;

/// The rows that a diagnostic is about: their count and first line numbers.
#[derive(Default)]
pub(super) struct Lines {
    pub count: usize,
    first: Vec<u32>,
}

impl Lines {
    pub fn add(&mut self, line: u32) {
        self.count += 1;
        if self.first.len() < 5 {
            self.first.push(line);
        }
    }

    /// The diagnostic about them, if there are any.
    pub fn report(&self, table: &Table, diagnostic: Diagnostic) -> Option<Diagnostic> {
        let more = (self.count > self.first.len()).then(|| "...".to_owned());
        let lines: Vec<String> = self.first.iter().map(u32::to_string).chain(more).collect();
        let diagnostic = table.about(diagnostic).value("count", self.count);
        (self.count > 0).then(|| diagnostic.value("lines", lines))
    }
}

/// A wall time and its zone.
pub(super) struct Moment {
    wall_s: f64,
    zone: Zone,
}

pub(super) struct Times<'a> {
    table: &'a Table<'a>,
    layout: &'a Layout<'a>,
    conventions: &'a Conventions,
    options: &'a ReadOptions,
    has_stated_zones: bool,
    in_assumed_zone: usize,
    has_bare_durations: bool,
    /// Whether a duration such as `2:57` was taken as hours and minutes.
    has_short_clocks: bool,
    at_clock_change: Lines,
    ended_by_duration: Lines,
    /// Rows whose duration contradicts their start and end.
    unlike_duration: Lines,
}

impl<'a> Times<'a> {
    pub fn new(
        table: &'a Table<'a>,
        layout: &'a Layout<'a>,
        conventions: &'a Conventions,
        options: &'a ReadOptions,
    ) -> Times<'a> {
        Times {
            table,
            layout,
            conventions,
            options,
            has_stated_zones: false,
            in_assumed_zone: 0,
            has_bare_durations: false,
            has_short_clocks: false,
            at_clock_change: Lines::default(),
            ended_by_duration: Lines::default(),
            unlike_duration: Lines::default(),
        }
    }

    /// The start of a row; none if the row is not an outage.
    pub fn start(&mut self, row: usize) -> Result<Option<Moment>, Diagnostic> {
        let (layout, shape) = (self.layout, self.table.shapes[row]);
        let is_empty =
            |column: Option<&Column>| column.is_none_or(|column| column.cell(row).is_empty());
        let is_blank = is_empty(Some(layout.start.main))
            && is_empty(layout.end.map(|end| end.main))
            && (is_empty(layout.node) || is_empty(layout.duration));
        // Totals may have the first and last time, and a subtitle may be a date.
        let has_no_node =
            |column: &Column| column.cell(row).is_empty() || words::is_total(column.cell(row));
        let is_sum = shape == Shape::Total && layout.start.main.kind == Kind::Number;
        if is_blank || is_sum || (shape != Shape::Data && layout.node.is_some_and(has_no_node)) {
            return Ok(None);
        }
        let has_end = |end: TimeColumns| Stamp::parse(end.main.cell(row)).is_some();
        match self.moment(layout.start, row) {
            Err(_) if shape != Shape::Data && !layout.end.is_some_and(has_end) => Ok(None),
            start => start.map(Some),
        }
    }

    /// The instants of the start and of the end, if the row has one.
    pub fn span(
        &mut self,
        start: &Moment,
        row: usize,
        is_open: bool,
    ) -> Result<(f64, Option<f64>), Diagnostic> {
        let line = self.table.lines[row];
        let (start_s, other_start_s) = start.zone.instants(start.wall_s);
        let is_given = |column: &Column| {
            let cell = column.cell(row);
            // Monitoring systems write 0 for the end of a problem that goes on.
            let is_zero = cell == "0"
                && self
                    .layout
                    .end
                    .is_some_and(|end| end.main.index == column.index);
            !words::is_missing(cell) && !words::is_open(cell) && !is_zero
        };
        let duration = self.layout.duration.filter(|column| is_given(column));
        let end = self.layout.end.filter(|end| is_given(end.main));
        let mut is_at_change = start_s != other_start_s;
        let end_s = match (end, duration) {
            (Some(end), _) => {
                let end = self.end(end, start, row)?;
                let (first_s, second_s) = end.zone.instants(end.wall_s);
                is_at_change |= first_s != second_s;
                // In a repeated hour, take the second occurrence if the first is not after the start.
                let end_s = if first_s <= start_s {
                    first_s.max(second_s)
                } else {
                    first_s
                };
                let length_s = duration.and_then(|column| self.length_s(column, row).ok());
                let tolerance_s = 0.1 * (end_s - start_s).abs() + 360.0;
                if length_s.is_some_and(|length_s| (end_s - start_s - length_s).abs() > tolerance_s)
                {
                    self.unlike_duration.add(line);
                }
                Some(end_s)
            }
            (None, Some(column)) if self.layout.end.is_none() => {
                Some(start_s + self.duration_s(column, row)?)
            }
            // The duration of an open ticket is its age.
            (None, Some(column)) if !is_open => {
                let length_s = self.duration_s(column, row)?;
                (length_s > 0.0).then(|| {
                    self.ended_by_duration.add(line);
                    start_s + length_s
                })
            }
            (None, _) => None,
        };
        if is_at_change {
            self.at_clock_change.add(line);
        }
        Ok((start_s, end_s))
    }

    /// Whether the durations of the rows fill most of their period. Otherwise they are something else,
    /// such as the response times of probes.
    pub fn durations_fill_period(mut self) -> bool {
        let (mut first_s, mut last_s, mut total_s) = (f64::INFINITY, f64::NEG_INFINITY, 0.0);
        for row in 0..self.table.lines.len() {
            let Ok(Some(start)) = self.start(row) else {
                continue;
            };
            if let Ok((start_s, end_s)) = self.span(&start, row, false) {
                (first_s, last_s) = (first_s.min(start_s), last_s.max(start_s));
                total_s += end_s.map_or(0.0, |end_s| end_s - start_s);
            }
        }
        total_s > 0.0 && total_s > 0.5 * (last_s - first_s)
    }

    fn end(&mut self, when: TimeColumns, start: &Moment, row: usize) -> Result<Moment, Diagnostic> {
        if when.main.kind != Kind::Clock {
            return self.moment(when, row);
        }
        // A time of day before that of the start is on the next day.
        let after_s = (self.time_of_day_s(when.main, row)? - start.wall_s).rem_euclid(DAY_S);
        Ok(Moment {
            wall_s: start.wall_s + after_s,
            zone: start.zone.clone(),
        })
    }

    fn time_of_day_s(&self, column: &Column, row: usize) -> Result<f64, Diagnostic> {
        let error = || {
            self.table
                .at(Diagnostic::error("record-not-a-time"), column, row)
        };
        time_of_day_s(column.cell(row)).ok_or_else(error)
    }

    fn moment(&mut self, when: TimeColumns, row: usize) -> Result<Moment, Diagnostic> {
        let (table, column) = (self.table, when.main);
        let cell = column.cell(row);
        let unreadable = || {
            if cell.is_empty() {
                table.at(Diagnostic::error("record-cell-empty"), column, row)
            } else {
                table.at(Diagnostic::error("record-not-a-date"), column, row)
            }
        };
        let header_zone = column
            .header
            .zone
            .as_ref()
            .or(when.clock.and_then(|clock| clock.header.zone.as_ref()));
        let local = header_zone.unwrap_or(&self.options.zone);
        let joined;
        let text = match when.clock {
            Some(clock) if !cell.is_empty() => {
                self.time_of_day_s(clock, row)?;
                let date = cell.split_once("00:00").map_or(cell, |(date, _)| date);
                joined = format!("{date} {}", clock.cell(row));
                &joined
            }
            _ => cell,
        };
        let stamp = (column.kind != Kind::Number)
            .then(|| Stamp::parse(text))
            .flatten();
        let Some(stamp) = stamp else {
            let moment = self.conventions.of_number(column, row, local);
            let moment =
                moment.filter(|(wall_s, _)| when.clock.is_none() && PLAUSIBLE_S.contains(wall_s));
            return moment
                .map(|(wall_s, zone)| Moment { wall_s, zone })
                .ok_or_else(unreadable);
        };
        let moment = self.conventions.of_stamp(&stamp, local);
        let (wall_s, zone) = moment.map_err(|error| table.at(error, column, row))?;
        let is_stated = stamp.states_zone() || header_zone.is_some();
        self.has_stated_zones |= is_stated;
        self.in_assumed_zone += usize::from(!is_stated && !self.options.has_zone);
        Ok(Moment { wall_s, zone })
    }

    fn duration_s(&mut self, column: &Column, row: usize) -> Result<f64, Diagnostic> {
        let seconds = self.length_s(column, row);
        seconds.map_err(|code| self.table.at(Diagnostic::error(code), column, row))
    }

    /// The error is only a code, as it is ignored for each row of a column that checks the ends.
    fn length_s(&mut self, column: &Column, row: usize) -> Result<f64, &'static str> {
        let (cell, header) = (column.cell(row), &column.header);
        let seconds = match self.conventions.number(cell) {
            Some(number) => {
                self.has_bare_durations = true;
                let unit_s = self.options.duration_unit_s.or(header.unit_s);
                let unit_s = unit_s.or((number == 0.0).then_some(1.0));
                unit_s
                    .map(|unit_s| number * unit_s)
                    .ok_or("record-needs-duration-unit")
            }
            None => {
                let is_short = cell.matches(':').count() == 1;
                self.has_short_clocks |= is_short && !header.name.contains(':');
                let scale = if is_short && header.is_minutes_and_seconds {
                    60.0
                } else {
                    1.0
                };
                let seconds = self
                    .conventions
                    .duration_s(cell)
                    .map(|seconds| seconds / scale);
                seconds.ok_or("record-not-a-duration")
            }
        };
        let is_plausible = |seconds: f64| seconds.abs() < PLAUSIBLE_S.end;
        seconds.and_then(|s| is_plausible(s).then_some(s).ok_or("record-not-a-duration"))
    }

    /// What was assumed about the times.
    pub fn diagnostics(&self) -> Vec<Diagnostic> {
        let (table, layout) = (self.table, self.layout);
        let duration = layout
            .duration
            .map(|column| read::excerpt(&column.header.name));
        let is_in_days = layout.end.is_some_and(|end| !end.has_time_of_day());
        let is_mixed = self.has_stated_zones && self.in_assumed_zone > 0;
        let is_unit_unused = self.options.duration_unit_s.is_some() && !self.has_bare_durations;
        let unlike = Diagnostic::warning("record-unlike-duration").value("column", &duration);
        let by_duration = Diagnostic::note("record-ended-by-duration").value("column", &duration);
        let is_often_unlike = 10 * self.unlike_duration.count > table.lines.len();
        [
            is_in_days.then(|| table.about(Diagnostic::warning("record-whole-days"))),
            is_mixed.then(|| table.about(Diagnostic::warning("record-zones-mixed"))),
            (self.has_short_clocks && layout.end.is_none())
                .then(|| table.about(Diagnostic::note("record-hours-and-minutes"))),
            is_unit_unused.then(|| read::unused(table.file, "duration_unit")),
            self.at_clock_change
                .report(table, Diagnostic::note("record-clock-change")),
            self.ended_by_duration.report(table, by_duration),
            self.unlike_duration
                .report(table, unlike)
                .filter(|_| is_often_unlike),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}
