//! Finished points of a sweep or study as a whole table: title, downtime and requests.

use quorate_analysis::report::files::sweep::{Columns, Row};
use quorate_analysis::report::text::{forecast_table, load, numbers, sweep};
use std::fmt;

/// The rows of some finished points.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SweepTable {
    /// The varied paths and the measures.
    pub columns: Columns,
    /// One row for each shown point and service.
    pub rows: Vec<Row>,
    /// For each row whose service has a demand: its index, and the utilisation of the busiest node
    /// at the daily peak, if that is known.
    pub demands: Vec<(usize, Option<f64>)>,
    /// The number of points that `rows` covers.
    pub shown: usize,
    /// The number of finished points.
    pub finished: usize,
    /// The number of all points.
    pub points: usize,
}

/// The text for a terminal.
pub(crate) fn human(table: &SweepTable) -> String {
    let rows: Vec<&Row> = table.rows.iter().collect();
    let title = match rows.first() {
        Some(row) => sweep::title(row, table.finished, table.points),
        None => format!("0 of {} finished", numbers::counted(table.points, "point")),
    };
    let mut text = sweep::human(&title, &table.columns, &rows) + &requests(table, false);
    text += &forecast_table::points(table.columns.paths(), &table.rows).text();
    if table.finished > table.shown {
        text += &format!("(the first {} points; sweep.csv has all)\n", table.shown);
    }
    text
}

/// The same in Markdown, without the title.
pub(crate) fn markdown(table: &SweepTable) -> String {
    let rows: Vec<&Row> = table.rows.iter().collect();
    let text = sweep::markdown(&table.columns, &rows) + &requests(table, true);
    match forecast_table::points(table.columns.paths(), &table.rows).markdown() {
        forecasts if forecasts.is_empty() => text,
        forecasts => format!("{text}\n{}\n", forecasts.trim_end()),
    }
}

fn requests(table: &SweepTable, as_markdown: bool) -> String {
    let demands = table.demands.iter();
    let rows: Vec<_> = (demands.map(|(row, peak)| (&table.rows[*row], *peak))).collect();
    load::sweep::table(&table.columns, &rows, as_markdown)
}

/// The text that the command line prints.
impl fmt::Display for SweepTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))
    }
}
