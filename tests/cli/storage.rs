//! What lies in folders: nothing that took hours is lost, whatever is started there next, and no
//! file is read in place of another one.

use crate::study::without_choice;
use crate::support::program::{Ran, folder, quorate, run, succeeds};
use quorate::cli::output::Output;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

const SWEPT: &str = "tests/data/sweep.toml";

fn read(path: PathBuf) -> String {
    fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

fn text(path: &Path) -> &str {
    path.to_str().expect("text")
}

fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).expect("a folder");
    let mut names: Vec<String> = entries
        .map(|entry| {
            entry
                .expect("an entry")
                .file_name()
                .into_string()
                .expect("text")
        })
        .collect();
    names.sort();
    names
}

fn sweep<'a>(out: &'a Path, replications: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    let fixed = [
        "sweep",
        SWEPT,
        "--set",
        "nodes=1..6",
        "--set",
        "run.horizon=1y",
    ];
    let effort = [
        "--threads",
        "1",
        "--replications",
        replications,
        "--out",
        text(out),
    ];
    [&fixed, &effort, more].concat()
}

#[test]
fn a_sweep_resumes_after_other_sweeps_used_its_folder() {
    let out = folder("slip");
    succeeds(&sweep(&out, "40", &[]));
    let long = read(out.join("sweep.csv"));
    let figure = read(out.join("sweep.svg"));
    for (slip, more) in [("4", &[][..]), ("5", &[]), ("40", &["--seed", "3"])] {
        succeeds(&sweep(&out, slip, more));
        assert_ne!(read(out.join("sweep.csv")), long);
    }
    // As many as there are sweeps beside the last one.
    let kept = || {
        names(&out)
            .iter()
            .filter(|name| name.starts_with("sweep.previous"))
            .count()
    };
    assert_eq!(kept(), 3);
    let again = run(&sweep(&out, "40", &[]));
    assert!(
        again.stderr.contains("6 of 6 points were already computed"),
        "{}",
        again.stderr
    );
    assert_eq!(read(out.join("sweep.csv")), long);
    assert_eq!(read(out.join("sweep.svg")), figure);
    assert_eq!(kept(), 3, "each sweep is there once");
    let slip = run(&sweep(&out, "5", &[]));
    assert!(
        slip.stderr.contains("6 of 6 points were already computed"),
        "{}",
        slip.stderr
    );
    // A part of a sweep takes nothing away from the whole.
    succeeds(&sweep(&out, "40", &["--points", "2"]));
    let part = [
        "sweep",
        SWEPT,
        "--set",
        "nodes=2,4",
        "--set",
        "run.horizon=1y",
    ];
    let part = [&part[..], &["--replications", "40", "--out", text(&out)]].concat();
    assert!(
        run(&part)
            .stderr
            .contains("2 of 2 points were already computed")
    );
    let whole = run(&sweep(&out, "40", &[]));
    assert!(
        whole.stderr.contains("6 of 6 points were already computed"),
        "{}",
        whole.stderr
    );
    assert_eq!(read(out.join("sweep.csv")), long);
}

#[test]
fn a_sweep_resumes_from_a_very_large_csv_file() {
    let out = folder("large");
    succeeds(&sweep(&out, "4", &["--points", "1..3"]));
    let file = out.join("sweep.csv");
    let small = read(file.clone());
    // As if the points of many other sweeps had been put together.
    let row = small.lines().nth(1).expect("a row").to_owned() + "\n";
    let mark = row
        .split(',')
        .find(|cell| cell.len() == 16)
        .expect("a fingerprint");
    let mut large = small.clone();
    let mut number = 0u64;
    while large.len() < 33 << 20 {
        number += 1;
        large.push_str(&row.replace(mark, &format!("{number:016x}")));
    }
    fs::write(&file, &large).expect("written");
    let ran = run(&sweep(&out, "4", &[]));
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(
        ran.stderr.contains("3 of 6 points were already computed"),
        "{}",
        ran.stderr
    );
    assert!(without_choice(&read(file)).starts_with(&without_choice(&small)));
    assert_eq!(read(out.join("sweep.previous.csv")).len(), large.len());
}

#[test]
fn two_shards_in_one_folder_lose_no_row() {
    let (out, alone) = (folder("two-at-once"), folder("two-at-once-alone"));
    succeeds(&sweep(&alone, "3000", &[]));
    let shards = ["1/2", "2/2"].map(|shard| {
        let mut command = quorate(&sweep(&out, "3000", &["--shard", shard]));
        command.stdout(Stdio::null()).stderr(Stdio::piped());
        command.spawn().expect("starts")
    });
    let told = shards.map(|shard| {
        let ran = Ran::from(shard.wait_with_output().expect("ends"));
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        ran.stderr
    });
    assert!(
        told.iter()
            .any(|told| told.contains("waiting for it to finish")),
        "{told:?}"
    );
    assert_eq!(read(out.join("sweep.csv")), read(alone.join("sweep.csv")));
    assert!(
        !names(&out).iter().any(|name| name.starts_with('.')),
        "{:?}",
        names(&out)
    );
}

#[cfg(unix)]
#[test]
fn a_killed_sweep_does_not_block_the_next_one() {
    let out = folder("killed");
    let endless = sweep(&out, "1000000", &[]);
    let mut killed = quorate(&endless)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("starts");
    let begun = Instant::now();
    while !out.join(".sweep.lock").exists() && begun.elapsed() < Duration::from_secs(30) {
        std::thread::sleep(Duration::from_millis(5));
    }
    killed.kill().expect("killed");
    killed.wait().expect("gone");
    // What a write leaves behind that was cut off.
    fs::write(out.join(".sweep.csv.123-4.part"), "half").expect("written");
    let ran = run(&sweep(&out, "4", &[]));
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(
        !ran.stderr.contains("waiting for it to finish"),
        "{}",
        ran.stderr
    );
    assert!(
        !names(&out).iter().any(|name| name.starts_with('.')),
        "{:?}",
        names(&out)
    );
}

#[test]
fn concurrent_commands_can_open_the_same_output_folder() {
    let out = folder("together");
    std::thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(|| {
                for _ in 0..100 {
                    if let Err(failure) = Output::new(&out) {
                        panic!("{failure}");
                    }
                }
            });
        }
    });
    assert!(names(&out).is_empty());
}

#[test]
fn a_run_removes_stale_figures_but_keeps_user_files() {
    let out = folder("figures");
    let with = |scenario| {
        let effort = [
            "--replications",
            "20",
            "--horizon",
            "1y",
            "--out",
            text(&out),
        ];
        succeeds(&[&["run", scenario][..], &effort].concat());
        names(&out)
    };
    let first = with("scenarios/full-copy/3-node.toml");
    assert!(first.contains(&"failover.png".to_owned()), "{first:?}");
    fs::write(out.join("mine.png"), "a picture").expect("written");
    let second = with("scenarios/textbook/two-of-three.toml");
    assert!(
        !second.iter().any(|name| name.starts_with("failover")),
        "{second:?}"
    );
    assert!(second.contains(&"mine.png".to_owned()) && second.contains(&"run.json".to_owned()));
}

/// A scenario that takes repairs from a file, in a folder of its own.
fn with_csv(folder: &Path) -> PathBuf {
    let scenario = folder.join("a/with-csv.toml");
    fs::create_dir_all(folder.join("a")).expect("a folder");
    fs::create_dir_all(folder.join("b")).expect("a folder");
    let text = r#"schema = 1
name = "recorded repairs"
[run]
horizon = "10y"
replications = 50
[[node]]
name = "server"
count = 2
failure = { dist = "exponential", mean = "990h" }
repair = { dist = "empirical", file = "repairs.csv", column = "hours", unit = "h" }
[service.web]
up = "any(node.up)"
"#;
    fs::write(&scenario, text).expect("written");
    scenario
}

#[test]
fn a_wrong_file_is_never_read_in_place_of_a_missing_one() {
    let folder = folder("wrong-file");
    with_csv(&folder);
    fs::write(folder.join("b/repairs.csv"), "hours\n5000\n").expect("written");
    let from_b = |arguments: &[&str]| {
        let mut command = quorate(arguments);
        Ran::from(
            command
                .current_dir(folder.join("b"))
                .output()
                .expect("starts"),
        )
    };
    let ran = from_b(&["run", "../a/with-csv.toml"]);
    assert_eq!(
        (ran.code, ran.stdout.as_str()),
        (Some(2), ""),
        "{}",
        ran.stderr
    );
    assert!(ran.stderr.contains("working folder"), "{}", ran.stderr);
    fs::write(folder.join("a/repairs.csv"), "hours\n5\n").expect("written");
    let ran = from_b(&["run", "../a/with-csv.toml", "--format", "json"]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let found: serde_json::Value = serde_json::from_str(&ran.stdout).expect("JSON");
    let down = found["services"]["web"]["unavailability"]["estimate"].as_f64();
    assert!(down.expect("a number") < 1e-3, "{down:?}");
    // What is typed is seen from where it is typed.
    let profile = "name = \"mine\"\n[node]\nfailure = \"100h\"\nrepair = \"1h\"\n";
    fs::write(folder.join("b/mine.toml"), profile).expect("written");
    for profile in [
        &["--profile", "mine.toml"][..],
        &["--set", "profile=mine.toml"],
    ] {
        let ran = from_b(&[&["check", "../a/with-csv.toml"][..], profile].concat());
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    }
}

#[test]
fn a_refused_command_leaves_no_folder_of_its_own() {
    let existing = folder("refused-out");
    for (out, stays) in [(existing.join("new"), false), (existing, true)] {
        let arguments = ["explain", "@full-copy/textbook", "--service", "absent"];
        let ran = run(&[&arguments[..], &["--out", text(&out)]].concat());
        assert_eq!(ran.code, Some(2), "{}", ran.stderr);
        assert_eq!(out.exists(), stays);
    }
}
