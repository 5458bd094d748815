//! Finished points of a sweep or study as a whole table: title, downtime and requests.

use quorate_analysis::report::document::{Details, Document, plain_text};
use quorate_analysis::report::files::sweep::{Columns, Row};
use quorate_analysis::report::text::details::sweep;
use quorate_core::diagnostic::message;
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
    /// The measures that a study asks for.
    pub(crate) asked: Vec<&'static str>,
}

impl Details for SweepTable {
    fn add_to(&self, document: &mut Document) {
        document.line(match self.rows.first() {
            Some(row) => sweep::title(row, self.finished, self.points),
            None => message("details-sweep-none").value("total", self.points),
        });
        sweep::add_measures_with(
            document,
            &self.columns,
            &self.asked,
            &Vec::from_iter(&self.rows),
        );
        let demands = self
            .demands
            .iter()
            .map(|(row, peak)| (&self.rows[*row], *peak));
        sweep::add_requests(document, &self.columns, &Vec::from_iter(demands));
        sweep::add_forecasts(document, &self.columns, &self.rows);
        if self.finished > self.shown {
            document.line(message("details-sweep-first").value("count", self.shown));
        }
    }
}

/// The text that the command line prints.
impl fmt::Display for SweepTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain_text(&[self]))
    }
}
