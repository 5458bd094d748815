//! One seed gives one output, whatever the number of threads.

use crate::support::program::succeeds;
use std::sync::LazyLock;

const TWO: &str = "scenarios/full-copy/2-node.toml";
const FOUR: &str = "scenarios/full-copy/4-node.toml";

static CSV: LazyLock<String> = LazyLock::new(|| run(&["--format", "csv"]));

fn run(more: &[&str]) -> String {
    replications(FOUR, "50", more)
}

fn replications(design: &str, number: &str, more: &[&str]) -> String {
    let mut arguments = vec!["run", design, "--replications", number, "--horizon", "2y"];
    arguments.extend(more);
    succeeds(&arguments)
}

#[test]
fn output_does_not_depend_on_the_thread_count() {
    // JSON and CSV hold every number, so a smaller design is enough for the summaries.
    for (design, format) in [(FOUR, "json"), (FOUR, "csv"), (TWO, "human"), (TWO, "md")] {
        let on = |threads| replications(design, "50", &["--format", format, "--threads", threads]);
        let one = on("1");
        for threads in ["2", "3"] {
            assert_eq!(one, on(threads), "{format} with {threads} threads");
        }
    }
}

#[test]
fn the_stopping_rule_does_not_depend_on_the_thread_count() {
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
fn a_different_seed_gives_different_results() {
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
    let few = CSV.as_str();
    let many = replications(FOUR, "70", &["--format", "csv"]);
    assert!(many.starts_with(few) && many.len() > few.len());
}

#[test]
fn set_overrides_the_node_count_and_a_protocol_parameter() {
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
    assert_ne!(slower, *CSV);
}
