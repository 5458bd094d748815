//! The summary of `import`.

use super::{file, follow, korean, summary, unwrapped};
use crate::support::program::{folder, run, succeeds};

#[test]
fn every_assumption_is_shown_in_both_languages() {
    let output = folder("import-screen").join("my cluster.toml");
    let output = output.to_string_lossy();
    let cluster = "tests/data/clusters/kubeadm";
    let arguments = ["import", cluster, "-o", &output];
    let text = summary(&arguments, 30);
    assert!(text.starts_with("Imported 4 nodes ("), "{text}");
    let json = succeeds(&["import", cluster, "--format", "json"]);
    let json: serde_json::Value = serde_json::from_str(&json).expect("JSON");
    let assumed = json["assumed"].as_array().expect("a list");
    assert!(assumed.len() > 2);
    let guesses = json["guesses"].as_array().expect("a list").len();
    let shown = unwrapped(&text) + &run(&arguments).stderr;
    let details = run(&[&arguments[..], &["--details"]].concat()).stderr;
    for assumption in assumed.iter().filter_map(|assumption| assumption.as_str()) {
        assert!(
            shown.contains(assumption) && details.contains(assumption),
            "{assumption}"
        );
    }
    let in_korean = korean(&arguments, 30);
    let (_, listed) = in_korean.split_once("\n가정: ").expect("assumptions");
    let listed = listed.lines().take_while(|line| !line.starts_with("다음:"));
    let sentences = listed.filter(|line| line.ends_with('.'));
    assert_eq!(sentences.count(), assumed.len() - guesses, "{in_korean}");
    let in_korean = run(&[&arguments[..], &["--lang=ko"]].concat()).stderr;
    assert_eq!(in_korean.matches("추정: ").count(), guesses);
    follow(&text, &["--replications=2", "--horizon=30d"]);
}

#[test]
fn a_scenario_on_stdout_has_its_summary_on_stderr() {
    let cluster = "tests/data/clusters/database";
    let ran = run(&["import", cluster]);
    assert!(ran.stdout.parse::<toml::Table>().is_ok(), "{}", ran.stdout);
    assert!(ran.stderr.contains("Imported 4 nodes"), "{}", ran.stderr);
    follow(&ran.stderr, &["--no-cost"]);
    let quiet = run(&["import", cluster, "-q"]);
    assert_eq!((quiet.stdout, quiet.stderr), (ran.stdout, String::new()));
}

#[test]
fn a_value_that_cannot_be_interpreted_is_a_caution() {
    let conf = "totem {\n  token: $TOKEN\n}\nnodelist {\n  node {\n    ring0_addr: a\n  }\n}\n";
    let ran = run(&["import", &file("corosync.conf", conf)]);
    let text = unwrapped(&ran.stderr);
    assert!(
        text.contains("could not be interpreted, at corosync.conf:2"),
        "{text}"
    );
    assert!(
        text.contains("--accept default-for-unknown-value"),
        "{text}"
    );
}
