//! Tables from their bytes to the cleaned history.

mod cleaning;
mod exports;
mod fuzz;
mod messages;
mod variants;
mod workbooks;

use crate::diagnostic::Diagnostic;
use crate::history::time::Zone;
use crate::history::{History, ReadOptions, files};

const CLEAN: &str = "node,start,end,cause
db1,2024-03-05 14:30,2024-03-05 17:27,disk
db2,2024-03-25 23:15,2024-03-26 00:45,power
db1,2024-11-02 00:05,2024-11-03 12:05,disk
";

fn at(text: &str) -> f64 {
    ReadOptions::default().time(text).expect("a date")
}

/// Four nodes in 2024.
fn options() -> ReadOptions {
    ReadOptions {
        nodes: Some(4),
        from_s: Some(at("2024-01-01")),
        to_s: Some(at("2025-01-01")),
        ..ReadOptions::default()
    }
}

fn with(change: impl FnOnce(&mut ReadOptions)) -> ReadOptions {
    let mut options = options();
    change(&mut options);
    options
}

fn in_zone(name: &str) -> ReadOptions {
    with(|o| (o.zone, o.has_zone) = (Zone::named(name).expect("a zone"), true))
}

fn try_read(bytes: impl AsRef<[u8]>, options: &ReadOptions) -> Result<History, Diagnostic> {
    files::history([("t.csv", bytes.as_ref())], options)
}

#[track_caller]
fn history(bytes: impl AsRef<[u8]>, options: &ReadOptions) -> History {
    match try_read(&bytes, options) {
        Ok(history) => history,
        Err(error) => panic!("{error}\n{}", String::from_utf8_lossy(bytes.as_ref())),
    }
}

/// Each outage as `db1 03-05 14:30 177 disk planned open`, with its length in minutes.
fn listed(history: &History) -> Vec<String> {
    let line = |outage: &crate::history::Outage| {
        let start = Zone::default().date_and_time(outage.start_s);
        let minutes = ((outage.end_s - outage.start_s) / 60.0).round();
        let node = &history.nodes[outage.node as usize];
        let cause = outage.cause.map(|at| history.causes[at as usize].as_str());
        let marks = [(outage.is_planned, "planned"), (outage.is_open, "open")];
        let marks = marks.iter().filter(|mark| mark.0).map(|mark| mark.1);
        let first = format!("{node} {} {minutes}", &start[5..]);
        let rest = cause.into_iter().chain(marks);
        rest.fold(first, |line, word| format!("{line} {word}"))
    };
    history.outages.iter().map(line).collect()
}

#[track_caller]
fn assert_is_clean(bytes: impl AsRef<[u8]>, options: &ReadOptions) {
    let bare = |history| History {
        diagnostics: Vec::new(),
        ..history
    };
    let (read, clean) = (history(&bytes, options), history(CLEAN, &self::options()));
    let text = String::from_utf8_lossy(bytes.as_ref());
    assert_eq!(listed(&read), listed(&clean), "{text}");
    assert_eq!(bare(read), bare(clean), "{text}");
}

#[track_caller]
fn assert_says(history: &History, code: &str) {
    let codes: Vec<&String> = history.diagnostics.iter().map(|note| &note.code).collect();
    assert!(
        codes.iter().any(|other| *other == code),
        "{code}: {codes:?}"
    );
}
