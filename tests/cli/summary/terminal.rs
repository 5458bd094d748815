//! Summaries in a real terminal: its width, its height, and the figures that appear during the wait.
#![cfg(unix)]

use super::*;
use crate::support::paths::repository;
use std::process::{Command, Stdio};

const QUICK: &str = "--effort quick";

/// Runs a command line with one stream in a terminal. `stdout` of the result is what that terminal gets.
fn in_terminal(columns: usize, stream: &str, line: &str) -> Ran {
    let output = Command::new("python3")
        .args(["tests/support/terminal.py", &columns.to_string(), stream])
        .arg(env!("CARGO_BIN_EXE_quorate"))
        .args(line.split_whitespace())
        .current_dir(repository(""))
        .stdin(Stdio::null())
        .output();
    Ran::from(output.expect("python3 starts"))
}

/// The command to copy is the only line that is never wrapped.
fn widest_line(text: &str) -> usize {
    let lines = text.lines().filter(|line| !is_next_command(line));
    lines.map(UnicodeWidthStr::width).max().unwrap_or(0)
}

/// In any order, because the cells of a table wrap side by side.
fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::from_iter(text.split_whitespace());
    words.sort_unstable();
    words
}

#[test]
fn an_answer_follows_the_width_and_keeps_its_words() {
    for language in ["en", "ko"] {
        let line = format!("compare pair {QUICK} --lang {language}");
        let piped = run(&Vec::from_iter(line.split(' '))).stdout;
        for columns in [60, 80, 120] {
            let text = in_terminal(columns, "stdout", &line).stdout;
            assert!(widest_line(&text) <= columns, "{text}");
            assert_eq!(words(&text), words(&piped), "{text}");
        }
    }
}

#[test]
fn details_follow_the_width_too() {
    let line = "run scenarios/full-copy/textbook.toml --replications 20 --details";
    let [narrow, wide] = [60, 120].map(|columns| in_terminal(columns, "stdout", line).stdout);
    assert!(widest_line(&narrow) <= 60, "{narrow}");
    assert!((101..=120).contains(&widest_line(&wide)), "{wide}");
}

#[test]
fn the_usual_answers_fit_80_by_24() {
    for line in [
        format!("compare galera {QUICK}"),
        "compare pair".to_owned(),
        format!("run galera {QUICK}"),
        format!("explain pair {QUICK}"),
        format!("advise pair {QUICK}"),
        format!("plan pair --target 99.9% {QUICK}"),
        String::new(),
    ] {
        let stream = if line.is_empty() { "stderr" } else { "stdout" };
        let text = in_terminal(80, stream, &line).stdout;
        let height = text.lines().count();
        assert!((10..=24).contains(&height), "{line}:\n{text}");
        assert!(widest_line(&text) <= 80, "{line}:\n{text}");
    }
}

#[test]
fn the_wait_shows_all_sizes_and_changes_no_byte_of_the_result() {
    let line = "compare pair --no-reversals --format json";
    let watched = in_terminal(80, "stderr", line);
    assert_eq!(watched.stderr, run(&Vec::from_iter(line.split(' '))).stdout);

    let result: serde_json::Value = serde_json::from_str(&watched.stderr).unwrap();
    let sizes = result["designs"].as_array().unwrap().len();
    let count = |table: &str, sample| table.matches(sample).count();
    let tables = Vec::from_iter(watched.stdout.split("Still simulating"));
    let has = |small, full| {
        (tables.iter())
            .any(|table| count(table, " small") == small && count(table, " full") == full)
    };
    assert!(has(sizes, 0) && has(sizes - 1, 1), "{}", watched.stdout);
    assert!(has(0, sizes), "{}", watched.stdout);
}
