//! The flags of reading outage records, which `fit` and `backtest` share.

use crate::api::{self, DateOrder, DecimalMark, OutageRecord, RecordOptions};
use clap::Args;
use std::path::PathBuf;

const HEADING: &str = "Reading the record";

/// What a record does not say itself.
#[derive(Clone, Debug, Args)]
pub struct RecordArguments {
    /// Number of nodes in the recorded fleet, including those that never failed
    #[arg(long, value_name = "N")]
    pub nodes: Option<usize>,
    /// When the observation began, e.g. 2023-01-01 [default: the first event]
    #[arg(long, value_name = "DATE")]
    pub from: Option<String>,
    /// When the observation ended; a date means 00:00 of that day [default: the last event]
    #[arg(long, value_name = "DATE")]
    pub to: Option<String>,
    /// The record is of a whole service, such as a status page, not of its nodes
    #[arg(long, help_heading = HEADING)]
    whole_service: bool,
    /// Order in dates such as 03/04/2024 [default: the only one that fits the file]
    #[arg(long, value_name = "dmy|mdy|ymd", value_parser = date_order, help_heading = HEADING)]
    date_order: Option<DateOrder>,
    /// Zone of times that state none, e.g. Asia/Seoul or +09:00 [default: UTC]
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true, help_heading = HEADING)]
    time_zone: Option<String>,
    /// Decimal mark in numbers such as 1,234 [default: as in the file's other numbers]
    #[arg(long, value_name = "point|comma", value_parser = decimal, help_heading = HEADING)]
    decimal: Option<DecimalMark>,
    /// Unit of times that are bare numbers counted from --from, e.g. s, h or d
    #[arg(long, value_name = "UNIT", help_heading = HEADING)]
    time_unit: Option<String>,
    /// Unit of durations that are bare numbers, e.g. min [default: the one in the header]
    #[arg(long, value_name = "UNIT", help_heading = HEADING)]
    duration_unit: Option<String>,
    /// Causes that are planned work, or none [default: those such as "maintenance"]
    #[arg(long, value_name = "CAUSE,...", value_delimiter = ',', help_heading = HEADING)]
    planned: Vec<String>,
    /// Sheet of a workbook [default: all visible sheets that list outages]
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    sheet: Option<String>,
    /// Column that names the node [default for all columns: found by name]
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    node_column: Option<String>,
    /// Column with the start; DATE+TIME for two columns
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    start_column: Option<String>,
    /// Column with the end; DATE+TIME for two columns
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    end_column: Option<String>,
    /// Column with the duration, in place of an end
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    duration_column: Option<String>,
    /// Column with the cause
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    cause_column: Option<String>,
    /// Column that says whether an outage was planned
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    planned_column: Option<String>,
    /// Column with an alert's severity or a service's affected share, or `none`
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    severity_column: Option<String>,
    /// Column that says whether a node is up or down
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    state_column: Option<String>,
    /// Read only rows with one of these values, or with != none of them; * is any text (repeatable)
    #[arg(long, value_name = "COLUMN=A,B", help_heading = HEADING)]
    select: Vec<String>,
}

impl RecordArguments {
    /// Converts the flags to the library's options.
    pub fn options(&self) -> RecordOptions {
        let flags = self.clone();
        RecordOptions {
            nodes: flags.nodes,
            from: flags.from,
            to: flags.to,
            whole_service: flags.whole_service,
            date_order: flags.date_order,
            time_zone: flags.time_zone,
            decimal: flags.decimal,
            time_unit: flags.time_unit,
            duration_unit: flags.duration_unit,
            planned: flags.planned,
            sheet: flags.sheet,
            node_column: flags.node_column,
            start_column: flags.start_column,
            end_column: flags.end_column,
            duration_column: flags.duration_column,
            cause_column: flags.cause_column,
            planned_column: flags.planned_column,
            severity_column: flags.severity_column,
            state_column: flags.state_column,
            select: flags.select,
        }
    }
}

/// Reads the files of records.
pub fn read(paths: &[PathBuf]) -> Result<Vec<OutageRecord>, api::Error> {
    paths.iter().map(OutageRecord::from_path).collect()
}

pub(super) fn date_order(text: &str) -> Result<DateOrder, &'static str> {
    let mut orders = DateOrder::ALL.into_iter();
    let order = orders.find(|order| order.name().eq_ignore_ascii_case(text));
    order.ok_or("write dmy (day first), mdy (month first) or ymd (year first)")
}

fn decimal(text: &str) -> Result<DecimalMark, &'static str> {
    match text {
        "point" | "." => Ok(DecimalMark::Point),
        "comma" | "," => Ok(DecimalMark::Comma),
        _ => Err("write point or comma"),
    }
}
