//! The estimated size and run time of a study, and its text for a terminal.

use quorate_analysis::report::text::numbers::{counted, length};
use serde::Serialize;
use std::fmt;
use std::fmt::Write;

/// The size of a study, and an estimate of its cost.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct StudyCost {
    /// The version of the JSON format.
    pub schema: u32,
    /// The name of the study.
    pub study: String,
    /// The number of points.
    pub points: usize,
    /// The number of rows: one for each point and service.
    pub rows: usize,
    /// Estimated CPU time in seconds, without drawing.
    pub cpu_s: f64,
    /// Estimated size of `sweep.csv`.
    pub csv_bytes: f64,
    /// The number of points on which the estimates rest.
    pub points_tried: usize,
    /// Each varied path with its number of values.
    #[serde(skip)]
    pub paths: Vec<(String, usize)>,
    /// The worker threads of this process.
    #[serde(skip)]
    pub threads: usize,
}

/// The text for a terminal.
pub(crate) fn human(cost: &StudyCost) -> String {
    let mut text = format!(
        "{}: {}, {}",
        cost.study,
        counted(cost.points, "point"),
        counted(cost.rows, "row")
    );
    for (path, values) in &cost.paths {
        let _ = write!(text, "\n  {path}: {}", counted(*values, "value"));
    }
    let _ = writeln!(
        text,
        "\nabout {} of CPU time, {} on {}, and {} of CSV (estimated from {})\n\
         Drawing is not included: each figure takes one to a few seconds.",
        length(cost.cpu_s),
        length(cost.cpu_s / cost.threads as f64),
        counted(cost.threads, "thread"),
        size(cost.csv_bytes),
        counted(cost.points_tried, "trial point")
    );
    text
}

fn size(bytes: f64) -> String {
    match bytes < 1e6 {
        true => format!("{} kB", (bytes / 1e3).ceil()),
        false => format!("{:.1} MB", bytes / 1e6),
    }
}

/// The text that the command line prints.
impl fmt::Display for StudyCost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))
    }
}
