//! Signals, as a terminal, Slurm, `timeout` or Kubernetes send them, and scenarios that would
//! never end by themselves.
#![cfg(target_os = "linux")]

use crate::support::program::{Ran, folder, quorate, run, succeeds};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// A signal is heeded within a second; a loaded machine may take longer to say so.
const AT_ONCE: Duration = Duration::from_secs(4);

/// Servers that fail every two seconds: one replication of 200 years is work for hours.
const BUSY: &str = r#"schema = 1
name = "busy"
[run]
horizon = "200y"
replications = 1000
max_events = 1000000000000
[[node]]
name = "s"
count = 3
failure = { dist = "weibull", shape = 1.5, mean = "2s" }
repair = "1s"
[service.web]
up = "any(node.up)"
demand = { rate = "50/s", busy = "25% of one node" }
"#;

/// The same, but a replication of an hour takes milliseconds.
const QUICK: [&str; 2] = ["--set", "run.horizon=1h"];

/// Two transitions that take no time and undo each other.
const STORM: &str = r#"schema = 1
name = "storm"
[[node]]
name = "s"
failure = "990h"
repair = "10h"
[counter.c]
limit = 5
[transition.up]
after = "0s"
changes = { c = 1 }
[transition.down]
after = "0s"
changes = { c = -1 }
[service.web]
up = "level(c) < 3"
"#;

fn file(folder: &Path, name: &str, text: &str) -> String {
    let path = folder.join(name);
    std::fs::write(&path, text).expect("written");
    path.to_str().expect("text").to_owned()
}

fn read(path: PathBuf) -> String {
    std::fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

fn start(arguments: &[&str]) -> Child {
    let mut command = quorate(arguments);
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().expect("starts")
}

fn send(signal: &str, to: &Child) {
    let sent = Command::new("kill")
        .args([signal, &to.id().to_string()])
        .status();
    assert!(sent.expect("kill").success());
}

/// Does the process catch signals by now?
fn is_ready(child: &Child) -> bool {
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id()));
    let status = status.unwrap_or_default();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    let caught = caught.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
    caught.is_some_and(|mask| mask & 0b10 != 0)
}

/// Sends a signal `after` so long at work, and sees that the program ends at once.
#[track_caller]
fn stopped(signal: &str, after: Duration, arguments: &[&str]) -> Ran {
    let child = start(arguments);
    let begun = Instant::now();
    while !is_ready(&child) && begun.elapsed() < Duration::from_secs(30) {
        std::thread::sleep(Duration::from_millis(5));
    }
    std::thread::sleep(after);
    let sent = Instant::now();
    send(signal, &child);
    let ran = Ran::from(child.wait_with_output().expect("ends"));
    assert!(
        sent.elapsed() < AT_ONCE,
        "{arguments:?}: {:?}",
        sent.elapsed()
    );
    assert_eq!(ran.code, Some(130), "{arguments:?}: {}", ran.stderr);
    assert!(!ran.stdout.contains("NaN"), "{}", ran.stdout);
    ran
}

#[test]
fn a_signal_interrupts_a_long_simulation_run_at_once() {
    let folder = folder("in-the-middle");
    let busy = file(&folder, "busy.toml", BUSY);
    let script = "name = \"a crash\"\n[[fault]]\nat = \"1h\"\ndo = \"crash\"\nnodes = [\"s1\"]\n";
    let faults = file(&folder, "faults.toml", script);
    let commands: [&[&str]; 6] = [
        &["run", &busy, "--engine", "simulate"],
        &["run", "scenarios/full-copy/4-node.toml", "--engine", "rare"],
        &["run", &busy, "--rel-err", "1%"],
        &["compare", &busy, &busy],
        &["sweep", &busy, "--set", "nodes=2..4"],
        &[
            "replay",
            &busy,
            &faults,
            "--replications",
            "1000000",
            "--set",
            "run.horizon=200y",
        ],
    ];
    for arguments in commands {
        for signal in ["-INT", "-TERM"] {
            let ran = stopped(signal, Duration::from_millis(200), arguments);
            let replays = arguments[0] == "replay";
            if !replays && arguments[0] != "sweep" {
                assert!(ran.stderr.contains("stopped before"), "{}", ran.stderr);
                assert_eq!(ran.stdout, "", "{arguments:?}");
            }
        }
    }
}

#[test]
fn an_interrupted_load_analysis_prints_no_result() {
    let design = [
        "load",
        "scenarios/full-copy/4-node.toml",
        "--set",
        "nodes=24",
    ];
    let losses = ["--how", "in-sequence", "--most", "12"];
    let all = [&design[..], &losses].concat();
    let ran = stopped("-TERM", Duration::from_millis(200), &all);
    assert_eq!(
        (ran.stdout.as_str(), ran.stderr.trim()),
        ("", "stopped before there was a result")
    );
}

#[test]
fn an_interrupted_run_does_not_overwrite_a_finished_result() {
    let folder = folder("stopped-run");
    let busy = file(&folder, "busy.toml", BUSY);
    let out = folder.join("out");
    let common = ["run", &busy, "--out", out.to_str().expect("text")];
    let with = |more: &[&str]| [&common[..], &QUICK, more].concat().join("\u{0}");
    let finished = with(&["--replications", "20"]);
    succeeds(&finished.split('\u{0}').collect::<Vec<_>>());
    let before = read(out.join("run.json"));
    let figure = read(out.join("availability.svg"));
    // Stopped in the middle of the first replication there is nothing to keep.
    stopped(
        "-INT",
        Duration::from_millis(100),
        &[&common[..], &["--engine", "simulate"]].concat(),
    );
    assert_eq!(read(out.join("run.json")), before);
    // Stopped later, what is done goes beside it.
    let long = with(&["--replications", "5000000"]);
    let long: Vec<&str> = long.split('\u{0}').collect();
    let ran = stopped("-TERM", Duration::from_millis(1500), &long);
    assert!(ran.stdout.contains("interrupted"), "{}", ran.stdout);
    assert!(
        ran.stderr.contains("run.json is a longer or finished"),
        "{}",
        ran.stderr
    );
    assert_eq!(read(out.join("run.json")), before);
    assert_eq!(read(out.join("availability.svg")), figure);
    let kept = json(&read(out.join("interrupted/run.json")));
    assert_eq!(kept["interrupted"], true);
    assert!(kept["replications"].as_u64().expect("a number") > 0);
    assert!(out.join("interrupted/availability.svg").exists());
}

#[test]
fn an_interrupted_comparison_lists_the_designs_not_run() {
    let folder = folder("stopped-comparison");
    let first = file(
        &folder,
        "first.toml",
        &BUSY.replace("busy\"\n", "first\"\n"),
    );
    let second = file(
        &folder,
        "second.toml",
        &BUSY.replace("\"busy\"", "\"second\""),
    );
    let third = file(
        &folder,
        "third.toml",
        &BUSY.replace("\"busy\"", "\"third\""),
    );
    let designs = [
        "compare",
        &first,
        &second,
        &third,
        "--replications",
        "5000000",
    ];
    let arguments = [&designs[..], &QUICK, &["--format", "json"]].concat();
    let ran = stopped("-INT", Duration::from_millis(1500), &arguments);
    let found = json(&ran.stdout);
    let last = found["designs"]
        .as_array()
        .expect("designs")
        .last()
        .expect("one");
    assert_eq!(last["interrupted"], true);
    assert!(last["replications"].as_u64().expect("a number") > 0);
    let warning = last["warnings"][0].as_str().expect("a warning");
    assert!(warning.ends_with("second, third were not run"), "{warning}");
}

#[test]
fn a_zero_delay_event_loop_is_refused_at_once() {
    let folder = folder("storm");
    let storm = file(&folder, "storm.toml", STORM);
    for engine in ["simulate", "rare"] {
        let begun = Instant::now();
        let ran = run(&["run", &storm, "--engine", engine, "--threads", "2"]);
        assert_eq!(ran.code, Some(2), "{}", ran.stderr);
        assert!(
            ran.stderr.contains("time does not advance at 0s"),
            "{}",
            ran.stderr
        );
        for timer in ["`up.happens`", "`down.happens`"] {
            assert!(ran.stderr.contains(timer), "{}", ran.stderr);
        }
        // Sixty-four replications would take minutes.
        assert!(
            begun.elapsed() < Duration::from_secs(20),
            "{:?}",
            begun.elapsed()
        );
    }
}

#[test]
fn the_first_replication_with_too_many_events_ends_the_run() {
    let folder = folder("too-many");
    let busy = file(&folder, "busy.toml", BUSY);
    let limit = ["--set", "run.max_events=300000"];
    let told = |threads: &str| {
        let more = ["run", &busy, "--engine", "simulate", "--threads", threads];
        let ran = run(&[&more[..], &limit].concat());
        assert_eq!(ran.code, Some(2), "{}", ran.stderr);
        ran.stderr
    };
    let one = told("1");
    assert!(
        one.contains("replication 0: more than 300000 events"),
        "{one}"
    );
    assert_eq!(told("2"), one, "the same message on any number of threads");
}

#[test]
fn a_command_without_a_simulation_also_reports_an_interruption() {
    // The output is more than a pipe holds, so the command cannot end before the signal.
    let folder = folder("late-signal");
    let busy = file(&folder, "busy.toml", BUSY);
    let paths = vec![busy.as_str(); 3000];
    let ran = stopped("-INT", Duration::ZERO, &[&["check"], &paths[..]].concat());
    let said = format!("{}{}", ran.stdout, ran.stderr).to_lowercase();
    assert!(
        said.contains("interrupted") || said.contains("stopped"),
        "{said}"
    );
}
