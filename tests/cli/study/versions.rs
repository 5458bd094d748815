//! Stored studies of other versions of the program. The folders in `tests/data` are of 0.1.0 too.

use super::{change, column, inside, study, text};
use crate::support::program::{run, succeeds};
use std::path::Path;

const CURRENT: &str = env!("CARGO_PKG_VERSION");

/// Computes one of two shards, as if this version had done it.
fn shard_of_version(place: &Path, study: &str, shard: &str, version: &str) -> String {
    let out = inside(place, &format!("part-{}", &shard[..1]));
    succeeds(&["study", study, "--shard", shard, "--out", &out]);
    for file in ["study.json", "sweep.csv"] {
        change(&inside(Path::new(&out), file), CURRENT, version);
    }
    out
}

#[test]
fn a_study_of_0_1_0_merges_with_this_version_resumes_and_reproduces() {
    let (place, study) = study("study-earlier-version");
    let old = shard_of_version(&place, &study, "1/2", "0.1.0");
    let new = shard_of_version(&place, &study, "2/2", CURRENT);
    let whole = succeeds(&["study", &study, "--format", "csv"]);

    let merged = succeeds(&["merge", &old, &new, "--format", "csv"]);
    let versions = column(&merged, "version");
    assert!(
        ["0.1.0", CURRENT]
            .iter()
            .all(|one| versions.iter().any(|other| other == one))
    );
    assert_eq!(merged.replace("0.1.0", CURRENT), whole);

    let point = versions
        .iter()
        .position(|version| version == "0.1.0")
        .unwrap()
        + 1;
    let again = run(&["reproduce", &old, &point.to_string(), "--details"]);
    assert!(
        again.stderr.contains("the same numbers"),
        "{}",
        again.stderr
    );

    // A row that was computed again would have the current version.
    succeeds(&["study", &study, "--shard", "1/1", "--out", &old]);
    let resumed = text(&Path::new(&old).join("sweep.csv"));
    assert_eq!(resumed, merged);
}

#[test]
fn a_study_of_a_later_version_is_refused_and_left_alone() {
    let (place, study) = study("study-later-version");
    let later = shard_of_version(&place, &study, "1/1", "0.1.999");
    let kept = text(&Path::new(&later).join("sweep.csv"));
    for command in [&["reproduce", &later, "1"][..], &["merge", &later]] {
        let ran = run(command);
        assert_eq!(ran.code, Some(2));
        assert!(
            ran.stderr.contains("computed by version 0.1.999"),
            "{}",
            ran.stderr
        );
    }
    assert_eq!(text(&Path::new(&later).join("sweep.csv")), kept);
}
