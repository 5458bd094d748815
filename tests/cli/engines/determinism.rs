//! One seed gives one output, whatever the number of threads.

use crate::support::program::succeeds;

const FOUR: &str = "scenarios/full-copy/4-node.toml";

fn run(more: &[&str]) -> String {
    replications("50", more)
}

fn replications(number: &str, more: &[&str]) -> String {
    let mut arguments = vec!["run", FOUR, "--replications", number, "--horizon", "2y"];
    arguments.extend(more);
    succeeds(&arguments)
}

#[test]
fn threads_change_nothing() {
    for format in ["json", "csv", "human", "md"] {
        let one = run(&["--format", format, "--threads", "1"]);
        for threads in ["2", "3"] {
            let many = run(&["--format", format, "--threads", threads]);
            assert_eq!(one, many, "{format} with {threads} threads");
        }
    }
}

#[test]
fn threads_do_not_change_when_a_run_is_precise_enough() {
    let until = |threads| {
        succeeds(&[
            "run",
            "scenarios/textbook/two-of-three.toml",
            "--rel-err",
            "10%",
            "--replications",
            "10",
            "--threads",
            threads,
            "--format",
            "json",
        ])
    };
    let one = until("1");
    assert_eq!(one, until("2"));
    assert_eq!(one, until("3"));
}

#[test]
fn another_seed_is_another_run() {
    let csv = |seed| run(&["--format", "csv", "--seed", seed]);
    let (one, other) = (csv("7"), csv("8"));
    assert_eq!(one, csv("7"));
    let downtimes = |text: &str| -> Vec<String> {
        text.lines()
            .skip(1)
            .map(|line| line.split(',').nth(7).expect("column").to_owned())
            .collect()
    };
    let (one, other) = (downtimes(&one), downtimes(&other));
    assert_eq!(one.len(), other.len());
    let same = one.iter().zip(&other).filter(|(a, b)| a == b).count();
    assert!(
        same < one.len() / 10,
        "{same} of {} are the same",
        one.len()
    );
}

#[test]
fn more_replications_begin_with_the_same_ones() {
    let few = run(&["--format", "csv"]);
    let many = replications("70", &["--format", "csv"]);
    assert!(many.starts_with(&few) && many.len() > few.len());
}

#[test]
fn set_changes_one_thing() {
    let nodes = |count: &str| {
        let set = format!("nodes={count}");
        let text = succeeds(&[
            "check",
            "scenarios/full-copy/textbook.toml",
            "--set",
            &set,
            "--details",
        ]);
        text.split("; ")
            .nth(1)
            .and_then(|t| t.split(" node").next().map(str::to_owned))
    };
    assert_eq!(nodes("3").as_deref(), Some("3"));
    assert_eq!(nodes("1").as_deref(), Some("1"));
    let slower = run(&["--format", "csv", "--set", "galera.evs.suspect_timeout=8s"]);
    assert_ne!(slower, run(&["--format", "csv"]));
}
