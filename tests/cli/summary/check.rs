//! The summary of `check`.

use super::{file, follow, korean, next_command, summary};
use crate::support::program::run;

const NODE: &str = "schema = 1\nname = 'one'\n[node]\nname = 'a'\nmtbf = '1y'\nmttr = '1h'\n";

#[test]
fn a_valid_scenario_prints_one_line_and_the_run_command() {
    let path = file(
        "check-valid.toml",
        &format!("{NODE}[service.s]\nup = 'any(node.up)'\n"),
    );
    let arguments = ["check", &path, "--set", "node.a.mtbf=2y"];
    let text = summary(&arguments, 2);
    assert!(text.starts_with("one is valid: 1 node, 0 processes, 0 protocols, 1 service.\n"));
    assert!(next_command(&text).contains(&"node.a.mtbf=2y".to_owned()));
    follow(&text, &[]);
    korean(&arguments, 2);
}

#[test]
fn warnings_are_in_the_verdict() {
    let text = summary(&["check", &file("check-bare.toml", NODE)], 30);
    assert!(text.starts_with("one is valid, with 1 warning:"), "{text}");
    assert!(
        text.contains("no service") && !text.contains("Next:"),
        "{text}"
    );
    let unrecoverable = summary(&["check", "@full-copy/2-node"], 30);
    assert_eq!(next_command(&unrecoverable)[0], "explore");
}

#[test]
fn files_are_reported_in_order_until_one_is_invalid() {
    let (good, bad) = ("@full-copy/textbook", file("check-bad.toml", "schema = 1"));
    let ran = run(&["check", good, good, &bad, good]);
    assert_eq!(ran.code, Some(2));
    assert_eq!(ran.stdout.matches("textbook is valid").count(), 2);
    assert!(!ran.stdout.contains("Next:"), "{}", ran.stdout);
}
