//! The table of failures: the file that keeps it, and its rows in words.

use crate::report::escape::shell_word;
use crate::report::page::sheet::Words;
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_runner::experiments::failure_table::{DrilledFailure, FailureRow, FinalState};
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The replayed failures of one design. Field names are the keys of [`Self::FILE`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SavedFailures {
    /// Of the design.
    pub fingerprint: String,
    pub service: String,
    /// The `replay` command for the design, without a script.
    pub command: String,
    pub rows: Vec<FailureRow>,
}

impl SavedFailures {
    pub const FILE: &str = "failures.json";

    /// Each row with the file name of its script.
    pub fn scripts(&self) -> impl Iterator<Item = (String, &FailureRow)> {
        let named = |(number, row): (usize, &FailureRow)| {
            format!("failure-{number}-{}.toml", row.failure.id())
        };
        (1..).zip(&self.rows).map(named).zip(&self.rows)
    }
}

/// The table in one language.
#[derive(Serialize)]
pub(super) struct FailureTable {
    pub title: String,
    pub header: Vec<String>,
    /// Empty if no failures were replayed.
    pub rows: Vec<Drill>,
    pub legend: Vec<String>,
}

#[derive(Serialize)]
pub(super) struct Drill {
    pub cells: Vec<String>,
    pub command: String,
}

impl FailureTable {
    pub fn missing(title: String, words: Words) -> FailureTable {
        FailureTable {
            title,
            header: Vec::new(),
            rows: Vec::new(),
            legend: vec![words.sentence(message("report-record-no-failures"))],
        }
    }

    /// `folder` has the scripts, if they were saved.
    pub fn of(title: String, saved: &SavedFailures, folder: Option<&Path>, words: Words) -> Self {
        let has_load = saved.rows.iter().any(|row| row.utilisation.is_some());
        let header = [
            Some(message("report-record-column-failure")),
            Some(message("report-record-column-wait")),
            Some(message("report-record-column-lost")),
            has_load.then(|| message("report-record-column-load")),
            Some(message("report-record-column-actor")),
        ];
        let drill = |(file, row): (String, &FailureRow)| {
            let actor = match row.at_end {
                FinalState::Up => message("report-record-nobody"),
                FinalState::Degraded | FinalState::Down => message("report-record-operator"),
            };
            let cells = [
                Some(words.text(failure(&row.failure, words))),
                Some(wait(row, words)),
                Some(lost_writes(row, words)),
                has_load.then(|| row.utilisation.map_or("-".to_owned(), numbers::utilisation)),
                Some(words.text(actor)),
            ];
            let path = folder.unwrap_or(Path::new("")).join(file);
            let path = path.to_string_lossy();
            let prefix = if path.starts_with('-') { "./" } else { "" };
            Drill {
                cells: cells.into_iter().flatten().collect(),
                command: format!("{} {prefix}{}", saved.command, shell_word(&path)),
            }
        };
        let legend = [
            Some(message("report-record-failures-legend")),
            has_load.then(|| message("report-record-load-legend")),
            folder
                .is_none()
                .then(|| message("report-record-scripts-not-saved")),
        ];
        FailureTable {
            title,
            header: header
                .into_iter()
                .flatten()
                .map(|it| words.text(it))
                .collect(),
            rows: saved.scripts().map(drill).collect(),
            legend: legend
                .into_iter()
                .flatten()
                .map(|it| words.sentence(it))
                .collect(),
        }
    }
}

/// With two digits, because it is one sample.
fn time(seconds: f64, words: Words) -> String {
    words.language().times(&forecast::duration(seconds))
}

fn failure(failure: &DrilledFailure, words: Words) -> Diagnostic {
    let lasts = time(DrilledFailure::LASTS_S, words);
    match failure {
        DrilledFailure::Server { server, in_use } => message("report-record-server")
            .value("server", server)
            .value("in_use", in_use),
        DrilledFailure::DuringPatching { server, patched } => message("report-record-patching")
            .value("server", server)
            .value("patched", patched)
            .value("time", lasts),
        DrilledFailure::Partition { server } => message("report-record-partition")
            .value("server", server)
            .value("time", lasts),
        DrilledFailure::Site { site } => message("report-record-site").value("site", site),
        DrilledFailure::AllServers => message("report-record-all-servers").value("time", lasts),
    }
}

fn wait(row: &FailureRow, words: Words) -> String {
    let degraded = match row.at_end {
        FinalState::Down => return words.text(message("report-record-wait-for-operator")),
        FinalState::Degraded => Some(message("report-record-degraded-for-good")),
        FinalState::Up => (row.degraded_s > 0.0)
            .then(|| message("report-record-degraded").value("time", time(row.degraded_s, words))),
    };
    let outage = (row.outage_s > 0.0).then(|| time(row.outage_s, words));
    let parts = outage.into_iter().chain(degraded.map(|it| words.text(it)));
    joined_or(parts.collect(), message("report-record-no-wait"), words)
}

fn lost_writes(row: &FailureRow, words: Words) -> String {
    let losses = row.lost_writes.iter().flatten().map(|loss| {
        message("report-record-loss")
            .value("time", time(loss.lost_s, words))
            .value("store", &loss.store)
    });
    let split_brain = row
        .has_split_brain
        .then(|| message("report-record-split-brain"));
    // Writes are known to have survived only once the service is back.
    let otherwise = match (&row.lost_writes, row.at_end) {
        (None, _) => message("report-record-loss-not-modelled"),
        (Some(_), FinalState::Down) => message("report-record-loss-open"),
        (Some(_), _) => message("report-record-nothing-lost"),
    };
    let parts = losses.chain(split_brain).map(|it| words.text(it));
    joined_or(parts.collect(), otherwise, words)
}

fn joined_or(parts: Vec<String>, otherwise: Diagnostic, words: Words) -> String {
    if parts.is_empty() {
        words.text(otherwise)
    } else {
        parts.join("; ")
    }
}
