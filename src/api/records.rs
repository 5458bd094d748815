//! Outage records, and the options of reading them that `fit` and `backtest` share.

use super::options::{check_range, conflict};
use super::{Diagnostic, Error};
use quorate_history::history::time::number::DecimalMark;
use quorate_history::history::time::{DateOrder, Zone};
use quorate_history::history::{ColumnNames, Condition, History, ReadOptions, files, read};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

const MAX_NODES: usize = 10_000_000;

/// A file that records outages: a table, a log or a saved query. Its content decides how it is read.
#[derive(Clone)]
pub struct OutageRecord {
    name: String,
    bytes: Arc<Vec<u8>>,
}

impl OutageRecord {
    /// Reads a file; `-` is the standard input.
    pub fn from_path(path: impl AsRef<Path>) -> Result<OutageRecord, Error> {
        let path = path.as_ref();
        let name = path.display().to_string();
        let unreadable = |error: std::io::Error| Error::File {
            path: name.clone(),
            message: format!("cannot read {name}: {error}"),
        };
        let (source, length): (Box<dyn Read>, u64) = match name.as_str() {
            "-" => (Box::new(std::io::stdin()), 0),
            _ => {
                let file = std::fs::File::open(path).map_err(unreadable)?;
                let length = file.metadata().map_err(unreadable)?.len();
                (Box::new(file), length)
            }
        };
        if length > read::MAX_BYTES {
            return Err(Error::invalid(read::too_large(&name)));
        }
        let mut bytes = Vec::with_capacity(length as usize);
        let mut source = source.take(read::MAX_BYTES + 1);
        source.read_to_end(&mut bytes).map_err(unreadable)?;
        Ok(OutageRecord::from_bytes(name, bytes))
    }

    /// The content of a file. Errors refer to it as `name`.
    pub fn from_bytes(name: impl Into<String>, bytes: impl Into<Vec<u8>>) -> OutageRecord {
        OutageRecord {
            name: name.into(),
            bytes: Arc::new(bytes.into()),
        }
    }

    /// The path, or the name that was given to the content.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The name and the bytes.
    pub(super) fn content(&self) -> (&str, &[u8]) {
        (&self.name, &self.bytes)
    }
}

impl fmt::Debug for OutageRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OutageRecord")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}

/// What a record does not say itself. `docs/reference/history.md` describes the formats.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct RecordOptions {
    /// The number of nodes in the fleet, including those that never failed.
    pub nodes: Option<usize>,
    /// When the observation began, e.g. `2023-01-01`. Default: the first event.
    pub from: Option<String>,
    /// When it ended. A date means 00:00 of that day. Default: the last event.
    pub to: Option<String>,
    /// The record is of a whole service, such as a status page, and not of its nodes.
    pub whole_service: bool,
    /// The order in dates such as `03/04/2024`. Default: the only one that fits all dates of a file.
    pub date_order: Option<DateOrder>,
    /// The zone of times that state none: `Asia/Seoul`, `KST` or `+09:00`. Default: UTC.
    pub time_zone: Option<String>,
    /// The decimal mark in numbers such as `1,234`. Default: what other numbers of the file show.
    pub decimal: Option<DecimalMark>,
    /// The unit of times that are bare numbers, counted from `from`, e.g. `d`. Unix times need none.
    pub time_unit: Option<String>,
    /// The unit of durations that are bare numbers, e.g. `min`. Default: the one in the header.
    pub duration_unit: Option<String>,
    /// The causes that are planned work, or `none`. Default: those such as `maintenance`.
    pub planned: Vec<String>,
    /// The sheet of a workbook. Default: all visible sheets that list outages.
    pub sheet: Option<String>,
    /// The column that names the node. Like all columns, it is found by its name by default.
    pub node_column: Option<String>,
    /// The column with the start, or two joined by `+` for its date and time.
    pub start_column: Option<String>,
    /// The column with the end, or two joined by `+` for its date and time.
    pub end_column: Option<String>,
    /// The column with the duration, in place of an end.
    pub duration_column: Option<String>,
    /// The column with the cause.
    pub cause_column: Option<String>,
    /// The column that says whether an outage was planned.
    pub planned_column: Option<String>,
    /// The column with the severity of an alert or the affected share of a whole service, or `none`.
    pub severity_column: Option<String>,
    /// The column that says whether a node is up or down.
    pub state_column: Option<String>,
    /// Conditions that a row has to meet, each as `COLUMN=A,B` or `COLUMN!=A,B`. `*` stands for any text.
    pub select: Vec<String>,
}

impl RecordOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        self.parsed().map(drop)
    }

    /// The instant that the value of an option names, in seconds since 1970.
    pub(crate) fn date(&self, option: &str, text: &str) -> Result<f64, Error> {
        let reading = ReadOptions {
            date_order: self.date_order,
            zone: self.zone()?,
            ..ReadOptions::default()
        };
        reading.date(option, text).map_err(Error::invalid)
    }

    /// The zone in which dates are read, and in which they should be shown.
    pub(crate) fn zone(&self) -> Result<Zone, Error> {
        ReadOptions::zone_named(self.time_zone.as_deref()).map_err(Error::invalid)
    }

    fn parsed(&self) -> Result<ReadOptions, Error> {
        check_range("nodes", self.nodes, 1..=MAX_NODES)?;
        if self.whole_service && self.nodes.is_some_and(|nodes| nodes > 1) {
            return Err(conflict("nodes", "whole_service"));
        }
        if self.whole_service && self.node_column.is_some() {
            return Err(conflict("node_column", "whole_service"));
        }
        if self.end_column.is_some() && self.duration_column.is_some() {
            return Err(conflict("end_column", "duration_column"));
        }
        let unit_s = |option, word| ReadOptions::unit_named(option, word).map_err(Error::invalid);
        let mut options = ReadOptions {
            nodes: self.nodes,
            from_s: None,
            to_s: None,
            is_service: self.whole_service,
            date_order: self.date_order,
            zone: self.zone()?,
            has_zone: self.time_zone.is_some(),
            decimal: self.decimal,
            time_unit_s: unit_s("time_unit", self.time_unit.as_deref())?,
            duration_unit_s: unit_s("duration_unit", self.duration_unit.as_deref())?,
            planned: self.planned.clone(),
            sheet: self.sheet.clone(),
            columns: ColumnNames {
                node: self.node_column.clone(),
                start: self.start_column.clone(),
                end: self.end_column.clone(),
                duration: self.duration_column.clone(),
                cause: self.cause_column.clone(),
                planned: self.planned_column.clone(),
                severity: self.severity_column.clone(),
                state: self.state_column.clone(),
            },
            select: Condition::parse_all(&self.select).map_err(Error::invalid)?,
        };
        let period = options.set_period(self.from.as_deref(), self.to.as_deref());
        period.map_err(Error::invalid)?;
        Ok(options)
    }
}

/// Reads, merges and cleans records.
pub(crate) fn history(records: &[OutageRecord], options: &RecordOptions) -> Result<History, Error> {
    let options = options.parsed()?;
    if records.is_empty() {
        return Err(Error::invalid(Diagnostic::error("record-none-given")));
    }
    files::history(records.iter().map(OutageRecord::content), &options).map_err(Error::invalid)
}
