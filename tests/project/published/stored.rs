//! Files that earlier releases wrote can still be used. The README beside them has the commands.

use super::{data, run_line};
use crate::support::program::{Ran, folder};
use std::fs;
use std::path::{Path, PathBuf};

pub const DATA: &str = "tests/data/release-4abdff47";

/// The folder and scenario of each sweep. All sweeps and studies have two points.
const SWEEPS: [(&str, &str); 3] = [
    ("sweep-shipped", "@full-copy/3-node"),
    ("sweep-path", "scenarios/galera-3/with-operator.toml"),
    ("sweep-own", "$DATA/own.toml"),
];
const SWEEP_OPTIONS: &str =
    "--set galera.evs.suspect_timeout=5s,10s --replications 16 --horizon 1y --engine simulate";
const STUDIES: [&str; 3] = ["study-shipped", "study-own", "study-faults"];

/// Sweeps and studies without a built-in system or profile, which no correction of a model can
/// affect, with the commands that resume them.
const UNAFFECTED: [(&str, &str); 4] = [
    (
        HASHED_BYTES,
        "quorate sweep tests/data/study-2/pair.toml --set nodes=2,3 --replications 5 --out $OUT",
    ),
    (
        "release-13ca2ad4/sweep",
        "quorate sweep $13CA2AD4/web.toml --set nodes=2,3 --out $OUT",
    ),
    (
        "release-13ca2ad4/study",
        "quorate study $13CA2AD4/study.toml --out $OUT",
    ),
    (
        "release-13ca2ad4/study-faults",
        "quorate study $13CA2AD4/study-faults.toml --out $OUT",
    ),
];
/// Written by commit 3dfc9b9.
const HASHED_BYTES: &str = "study-2/sweep";

/// The folder of each sweep and study, with the command that resumes it.
fn batches() -> impl Iterator<Item = (&'static str, String)> {
    let sweeps = SWEEPS.map(|(name, scenario)| {
        (
            name,
            format!("quorate sweep {scenario} {SWEEP_OPTIONS} --out $OUT"),
        )
    });
    let studies = STUDIES.map(|name| (name, format!("quorate study $DATA/{name}.toml --out $OUT")));
    sweeps.into_iter().chain(studies)
}

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(DATA).join(name)
}

/// A copy of a stored folder that `test` may change.
pub(super) fn copy(stored: &Path, test: &str) -> PathBuf {
    let name = stored.file_name().expect("a name").display();
    let out = folder(&format!("stored-{test}-{name}"));
    for file in fs::read_dir(stored).expect("a folder") {
        let file = file.expect("a file");
        fs::copy(file.path(), out.join(file.file_name())).expect("a copy");
    }
    out
}

pub(super) fn rows(folder: &Path) -> String {
    fs::read_to_string(folder.join("sweep.csv")).expect("rows")
}

/// The cells that must survive. A sweep's hash of bytes is replaced by the hash of meaning.
fn cells(name: &str, rows: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(rows.as_bytes());
    let header = reader.headers().expect("a header").clone();
    let mut cells = Vec::new();
    for row in reader.records() {
        for (column, cell) in header.iter().zip(&row.expect("a row")) {
            // Newer optional columns are added empty.
            if !cell.is_empty() && (column != "fingerprint" || name != HASHED_BYTES) {
                cells.push(format!("{column}={cell}"));
            }
        }
    }
    cells
}

#[track_caller]
pub(super) fn succeeds(line: &str, out: &Path) -> Ran {
    let ran = run_line(line, out);
    assert_eq!(ran.code, Some(0), "{line}: {}{}", ran.stdout, ran.stderr);
    ran
}

#[test]
fn sweeps_and_studies_resume_without_computing() {
    for (name, line) in UNAFFECTED {
        let out = copy(&data(name), "complete");
        let notes = succeeds(line, &out).stderr;
        assert!(
            notes.contains("2 of 2 points were already computed"),
            "{name}: {notes}"
        );
        assert_eq!(
            cells(name, &rows(&out)),
            cells(name, &rows(&data(name))),
            "{name}"
        );
    }
}

#[test]
fn partial_sweeps_and_studies_compute_only_the_missing_point() {
    for (name, line) in UNAFFECTED {
        let out = copy(&data(name), "partial");
        let complete = rows(&out);
        let lines: Vec<&str> = complete.split_inclusive('\n').collect();
        let header_and_first_point = lines[..=lines.len() / 2].concat();
        fs::write(out.join("sweep.csv"), &header_and_first_point).expect("a writable folder");

        let notes = succeeds(line, &out).stderr;
        assert!(
            notes.contains("1 of 2 points were already computed"),
            "{name}: {notes}"
        );
        let resumed = rows(&out);
        assert!(
            cells(name, &resumed).starts_with(&cells(name, &header_and_first_point)),
            "{name}"
        );
        assert_eq!(resumed.lines().count(), lines.len(), "{name}");
    }
}

/// All of them use Galera, whose model has been corrected since.
#[test]
fn rows_of_a_corrected_model_are_kept_aside_and_computed_again() {
    for (name, line) in batches() {
        let out = copy(&stored(name), "corrected");
        succeeds(&line, &out);
        let kept = fs::read_to_string(out.join("sweep.previous.csv")).expect("the old rows");
        assert_eq!(kept, rows(&stored(name)), "{name}");
        assert_eq!(rows(&out).lines().count(), kept.lines().count(), "{name}");
    }
}

#[test]
fn studies_merge_and_report_that_their_results_have_changed() {
    for name in STUDIES {
        let out = folder("stored-merge");
        succeeds(&format!("quorate merge $DATA/{name} --out $OUT"), &out);
        assert_eq!(rows(&out), rows(&stored(name)), "{name}");
        let reproduced = run_line(&format!("quorate reproduce $DATA/{name} 2"), &out);
        assert_eq!(reproduced.code, Some(4), "{name}: {}", reproduced.stderr);
    }
}

#[test]
fn the_fitted_profile_runs() {
    let line = "quorate run $DATA/own.toml --profile $DATA/fitted.toml \
                --replications 16 --horizon 1y --engine simulate --format json";
    let ran = succeeds(line, &folder("stored-profile"));
    let result: serde_json::Value = serde_json::from_str(&ran.stdout).expect("JSON");
    assert_eq!(result["profile"], format!("{DATA}/fitted.toml"));
}

#[test]
fn report_opens_the_results() {
    for (name, design) in [("run", "own-cluster"), ("compare", "nodes=2")] {
        let out = folder("stored-report").join("report.html");
        succeeds(&format!("quorate report $DATA/{name} -o $OUT"), &out);
        let page = fs::read_to_string(out).expect("a page");
        assert!(page.contains(design), "{name}");
    }
}

#[test]
fn report_opens_every_kind_of_result_of_the_first_release() {
    for (name, says) in [
        ("run", "2 h of downtime"),
        ("load", "N+1 capacity"),
        ("slo", "in 2% of months"),
        ("advise", "Add one node"),
        ("plan", "is 2 nodes"),
        ("explain", "2 h of downtime"),
        ("explore", "no availability estimate"),
        ("outage", "no availability estimate"),
        ("claims", "1 supported"),
    ] {
        let out = folder("stored-first-report").join("report.html");
        let line = format!("quorate report tests/data/release-c0baf6f/{name} -o $OUT");
        let ran = succeeds(&line, &out);
        assert!(ran.stderr.contains(says), "{name}: {}", ran.stderr);
    }
}
