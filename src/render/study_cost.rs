//! The estimated size and run time of a study, and its text for a terminal.

use quorate_analysis::report::document::{Details, Document, plain_text};
use quorate_core::diagnostic::message;
use serde::Serialize;
use std::fmt;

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

impl Details for StudyCost {
    fn add_to(&self, document: &mut Document) {
        document.heading(
            message("study-cost-title")
                .value("study", &self.study)
                .value("points", self.points)
                .value("rows", self.rows),
        );
        for (path, count) in &self.paths {
            document.indented(
                1,
                message("study-cost-path")
                    .value("path", path)
                    .value("count", count),
            );
        }
        document.line(
            message("study-cost-estimate")
                .value("cpu", self.cpu_s)
                .value("elapsed", self.cpu_s / self.threads as f64)
                .value("threads", self.threads)
                .value("size", size(self.csv_bytes))
                .value("trials", self.points_tried),
        );
        document.sentence(message("study-cost-drawing"));
    }
}

fn size(bytes: f64) -> String {
    if bytes < 1e6 {
        format!("{} kB", (bytes / 1e3).ceil())
    } else {
        format!("{:.1} MB", bytes / 1e6)
    }
}

/// The text that the command line prints.
impl fmt::Display for StudyCost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain_text(&[self]))
    }
}
