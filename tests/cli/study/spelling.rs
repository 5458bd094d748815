//! Rows outlive edits that change no meaning, also those that commit 3dfc9b9 wrote.

use super::program::{Ran, folder, quorate};
use super::{column, text};
use std::path::{Path, PathBuf};

const INPUTS: [&str; 5] = [
    "study.toml",
    "pair.toml",
    "base.toml",
    "machines.toml",
    "boots.csv",
];

/// A copy of `tests/data/study-2`.
fn copy(name: &str) -> PathBuf {
    let (from, to) = (Path::new("tests/data/study-2"), folder(name));
    let results = [
        "part-1/study.json",
        "part-1/sweep.csv",
        "part-2/study.json",
        "part-2/sweep.csv",
        "sweep/sweep.csv",
    ];
    for file in INPUTS.iter().chain(&results) {
        std::fs::create_dir_all(to.join(file).parent().unwrap()).unwrap();
        std::fs::copy(from.join(file), to.join(file)).unwrap();
    }
    to
}

#[track_caller]
fn run_in(place: &Path, command: &str) -> Ran {
    let words: Vec<&str> = command.split(' ').collect();
    let ran = Ran::from(quorate(&words).current_dir(place).output().unwrap());
    assert_eq!(ran.code, Some(0), "{command}: {}", ran.stderr);
    ran
}

#[track_caller]
fn says(place: &Path, command: &str, words: &str) {
    let stderr = run_in(place, command).stderr;
    assert!(stderr.contains(words), "{command}: {stderr}");
}

fn edit(place: &Path, file: &str, from: &str, to: &str) {
    super::change(place.join(file).to_str().unwrap(), from, to);
}

/// Comments, line ends, spacing, the order of fields and a unit, in every file.
fn respell(place: &Path) {
    edit(
        place,
        "base.toml",
        "name = \"server\"\ncount = 2",
        "count=2\nname='server'",
    );
    edit(place, "base.toml", "any(node.up)", "any( node.up )");
    edit(
        place,
        "machines.toml",
        "dist = \"exponential\", mean = \"1000h\"",
        "mean = '60000min', dist = 'exponential'",
    );
    for file in INPUTS {
        let comment = if file.ends_with(".toml") {
            "# reviewed\n"
        } else {
            ""
        };
        let new = format!("{comment}{}\n", text(&place.join(file)));
        std::fs::write(place.join(file), new.replace('\n', "\r\n")).unwrap();
    }
}

#[test]
fn only_a_change_of_meaning_computes_points_again() {
    let place = &copy("study-respelled");
    const STUDY: &str = "study study.toml --shard 1/1 --format csv --out out";
    let rows = run_in(place, STUDY).stdout;
    run_in(place, "study study.toml --shard 1/2 --out one");
    respell(place);
    says(place, STUDY, "4 of 4 points were already computed");
    assert_eq!(text(&place.join("out/sweep.csv")), rows);
    assert!(!place.join("out/study.previous.json").exists());
    run_in(place, "study study.toml --shard 2/2 --out two");
    assert_eq!(run_in(place, "merge one two --format csv").stdout, rows);
    edit(
        place,
        "study.toml",
        "{ dist = \"exponential\", mean = \"8h\" }",
        "{mean='8h',dist='exponential'}",
    );
    says(place, STUDY, "4 of 4 points were already computed");
    let fresh = run_in(place, "study study.toml --format csv").stdout;
    assert_eq!(text(&place.join("out/sweep.csv")), fresh);
    for (file, from, to) in [
        ("base.toml", "any(", "all("),
        ("machines.toml", "60000min", "60001min"),
        ("boots.csv", "5", "6"),
    ] {
        edit(place, file, from, to);
        says(place, STUDY, "4 of 4 rows belong to other points");
    }
    says(
        place,
        &format!("{STUDY} --replications 6"),
        "4 of 4 rows belong to other points",
    );
    for earlier in ["", "-2", "-3", "-4"] {
        says(
            place,
            &format!("reproduce out/study.previous{earlier}.json 2 --details"),
            "the same numbers",
        );
    }
}

#[test]
fn a_comment_in_a_fault_script_changes_nothing() {
    let place = &copy("study-script");
    let script = "until = '100s'\n[[fault]]\nat = '10s'\ndo = 'power_off'\nnodes = ['server1']\n";
    std::fs::write(place.join("off.toml"), script).unwrap();
    edit(
        place,
        "study.toml",
        "replications",
        "faults = ['off.toml']\nreplications",
    );
    const STUDY: &str = "study study.toml --shard 1/1 --out out";
    run_in(place, STUDY);
    edit(place, "off.toml", "\n", " # reviewed\r\n");
    says(place, STUDY, "4 of 4 points were already computed");
    edit(place, "off.toml", "'10s'", "'11s'");
    says(place, STUDY, "4 of 4 rows belong to other points");
}

#[test]
fn rows_of_a_model_that_was_corrected_since_still_merge() {
    let place = &folder("study-revised");
    let stored = std::path::absolute("tests/data/study-3").unwrap();
    let parts = ["part-1", "part-2"].map(|part| stored.join(part));
    let mut rows = Vec::new();
    for part in &parts {
        let name = part.file_name().unwrap();
        std::fs::create_dir_all(place.join(name)).unwrap();
        for file in ["study.json", "sweep.csv"] {
            std::fs::copy(part.join(file), place.join(name).join(file)).unwrap();
        }
        rows.extend(
            text(&part.join("sweep.csv"))
                .lines()
                .skip(1)
                .map(str::to_owned),
        );
    }
    for file in ["study.toml", "store.toml"] {
        std::fs::copy(stored.join(file), place.join(file)).unwrap();
    }
    const WARNING: &str = "before the model of a system in them was corrected";
    says(place, "merge part-1 part-2 --out all", WARNING);
    let merged = text(&place.join("all/sweep.csv"));
    let mut merged = Vec::from_iter(merged.lines().skip(1));
    merged.sort_unstable();
    rows.sort_unstable();
    assert_eq!(merged, rows);
    says(place, "merge all", WARNING);
    says(place, "study study.toml --out all", "are computed again");
    assert_eq!(
        text(&place.join("all/sweep.previous.csv")).lines().count(),
        rows.len() + 1
    );
    assert!(!run_in(place, "merge all").stderr.contains(WARNING));
}

#[test]
fn folders_of_3dfc9b9_continue_merge_and_reproduce() {
    let place = &copy("study-earlier");
    let mut stored = ["part-1", "part-2"]
        .map(|part| column(&text(&place.join(part).join("sweep.csv")), "events"))
        .concat();
    let merged = run_in(place, "merge part-1 part-2 --format csv");
    assert!(
        merged
            .stderr
            .contains("4 of 4 points were already computed"),
        "{}",
        merged.stderr
    );
    assert!(
        merged.stderr.contains("from an earlier build"),
        "{}",
        merged.stderr
    );
    let mut events = column(&merged.stdout, "events");
    events.sort();
    stored.sort();
    assert_eq!(events, stored);
    says(
        place,
        "reproduce part-1 --row 1 --details",
        "the same numbers",
    );
    const SWEEP: &str = "sweep pair.toml --set nodes=2,3 --replications 5 --out sweep";
    says(place, SWEEP, "2 of 2 points were already computed");
    // The first edit comes before this build has seen the study.
    respell(place);
    says(place, SWEEP, "2 of 2 points were already computed");
    says(
        place,
        "study study.toml --shard 1/1 --out part-1",
        "2 of 4 points were already computed",
    );
    says(
        place,
        "merge part-1 part-2",
        "4 of 4 points were already computed",
    );
    edit(place, "machines.toml", "60000min", "60001min");
    says(
        place,
        "study study.toml --shard 1/1 --out part-2",
        "2 of 2 rows belong to other points",
    );
}
