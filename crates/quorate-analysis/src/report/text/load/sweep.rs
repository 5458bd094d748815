//! The requests of a sweep: one line for each point and service with a demand.

use super::requests;
use crate::estimate::Estimate;
use crate::report::escape::table_row;
use crate::report::files::sweep::{Columns, Row};
use crate::report::text::layout::{folded, plain_table};
use crate::report::text::numbers::{availability, percent};
use crate::runner::outcome::ServiceOutcome;

const FOUND: [&str; 5] = [
    "service",
    "request availability",
    "interval",
    "failed",
    "utilisation",
];
const LEGEND: &str = "Nines and downtime count time; request availability counts every failed \
                      request. Utilisation is that of the busiest node at peak demand, with \
                      all nodes up.";

/// A row, and the peak utilisation at its point if that is known.
pub(crate) type Loaded<'r> = (&'r Row, Option<f64>);

/// The table for a terminal or in Markdown; nothing without rows.
pub fn table(columns: &Columns, rows: &[Loaded<'_>], markdown: bool) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let paths = columns.paths().iter().cloned();
    let header: Vec<String> = paths.chain(FOUND.map(str::to_owned)).collect();
    if markdown {
        let rule = format!("|{}\n", " --- |".repeat(header.len()));
        let body: String = rows.iter().map(cells).map(table_row).collect();
        return format!("\n{}{rule}{body}\n{LEGEND}\n", table_row(header));
    }
    let mut table = plain_table();
    table.set_header(header).add_rows(rows.iter().map(cells));
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    format!("{table}\n{}", folded(LEGEND))
}

impl Row {
    /// The share of failed requests, where it is clearly more than downtime explains.
    #[doc(hidden)]
    pub fn failures_beyond_downtime(&self) -> Option<Estimate> {
        let failed = self.headline("request_availability").complement();
        ServiceOutcome::exceeds_downtime(&failed, &self.headline("unavailability"))
            .then_some(failed)
    }
}

fn cells((row, utilisation): &Loaded<'_>) -> Vec<String> {
    let failed = row.headline("request_availability").complement();
    let ((value, interval), share) = match failed.estimate.is_nan() {
        true => (("not stored".to_owned(), String::new()), String::new()),
        false => (availability(&failed), requests::failed(&failed)),
    };
    let utilisation = utilisation.map_or("unknown".to_owned(), percent);
    let found = [
        row.service().to_owned(),
        value,
        interval,
        share,
        utilisation,
    ];
    row.values().map(str::to_owned).chain(found).collect()
}
