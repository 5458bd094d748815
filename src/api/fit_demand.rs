//! `fit_demand`: the shape, peak and growth of demand from a measured series.

use super::{DateOrder, DecimalMark, DemandFit, Diagnostic, Error, OutageRecord};
use quorate_analysis::analysis::fit_demand;
use serde::{Deserialize, Serialize};

/// A file of measured demand: a table or a saved Prometheus query.
pub type SeriesFile = OutageRecord;

/// How a measured series is read. `docs/reference/history.md#traffic-series` describes the formats.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct DemandOptions {
    /// What the values are: a rate such as `/s` or `/min`, `count` (requests in each interval) or
    /// `counter` (cumulative). Default: what the header or the values show.
    pub unit: Option<String>,
    /// The column with the values; several joined by `+`, or `all`, are summed.
    pub value_column: Option<String>,
    /// The column with the time, or two joined by `+` for its date and time.
    pub time_column: Option<String>,
    /// The zone of times that state none, and of the fitted week. Default: the file's, or UTC.
    pub time_zone: Option<String>,
    /// Leaves out the samples before this date.
    pub from: Option<String>,
    /// Leaves out the samples from this date on.
    pub to: Option<String>,
    /// The order in dates such as `03/04/2024`. Default: the only one that fits all dates.
    pub date_order: Option<DateOrder>,
    /// The decimal mark in numbers such as `1,234`. Default: what other numbers show.
    pub decimal: Option<DecimalMark>,
    /// The unit of times that are bare numbers, counted from `from`. Unix times need none.
    pub time_unit: Option<String>,
    /// The sheet of a workbook.
    pub sheet: Option<String>,
    /// Conditions that a row has to meet, as in [`RecordOptions::select`](super::RecordOptions::select).
    pub select: Vec<String>,
}

impl DemandOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        self.for_reader().parsed().map(drop).map_err(Error::invalid)
    }

    fn for_reader(&self) -> fit_demand::DemandOptions {
        let options = self.clone();
        fit_demand::DemandOptions {
            unit: options.unit,
            value_column: options.value_column,
            time_column: options.time_column,
            time_zone: options.time_zone,
            from: options.from,
            to: options.to,
            date_order: options.date_order,
            decimal: options.decimal,
            time_unit: options.time_unit,
            sheet: options.sheet,
            select: options.select,
        }
    }
}

/// Estimates the weekly shape, mean, peak and growth of demand, with their ranges. A scenario gets
/// the same fit by naming the file, or [`DemandFit::toml`], as the `series` of a demand.
pub fn fit_demand(files: &[SeriesFile], options: &DemandOptions) -> Result<DemandFit, Error> {
    if files.is_empty() {
        return Err(Error::invalid(Diagnostic::error("series-none-given")));
    }
    let files = Vec::from_iter(files.iter().map(OutageRecord::content));
    fit_demand::fit(&files, &options.for_reader()).map_err(Error::invalid)
}

/// The error of reading files as outage records, or a better one if they are a series of demand.
pub(super) fn or_series(error: Error, files: &[OutageRecord]) -> Error {
    let contents = Vec::from_iter(files.iter().map(OutageRecord::content));
    match files.first().filter(|_| fit_demand::is_series(&contents)) {
        Some(first) => {
            Error::invalid(Diagnostic::error("series-not-outages").value("file", first.name()))
        }
        None => error,
    }
}
