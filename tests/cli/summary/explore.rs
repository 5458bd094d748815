//! The summary of `explore`, and its reasons, which are those of `replay`.

use super::replay::assert_no_english;
use super::{assert_colour, file, follow, korean, summary, unwrapped};
use crate::support::program::{folder, succeeds};
use serde_json::Value;

const CLUSTER: &str = r#"
schema = 1
name = "cluster"
node = [{ name = "n", count = 3, mtbf = "1y", mttr = "4h" }]
process.etcd = {}
protocol.raft.kind = "raft"
service.store = { up = "any(raft.writable)", label = "Config" }
"#;

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&succeeds(&[arguments, &["--format", "json"]].concat())).expect("JSON")
}

#[test]
fn the_verdict_is_the_number_of_tolerated_failures() {
    let design = file("explored.toml", CLUSTER);
    let text = summary(&["explore", &design], 30);
    assert!(
        text.starts_with("The Config service tolerates 1 node failure.\nNo single point"),
        "{text}"
    );
    assert!(
        unwrapped(&text).contains("Config 1 n1 + n2 raft: 1 of 3 members"),
        "{text}"
    );
    follow(&text, &["--replications", "2"]);
    assert_colour(&["explore", &design, "--order", "0"]);
    assert_no_english(&korean(&["explore", &design], 30), &["Config", "n", "raft"]);

    let details = unwrapped(&succeeds(&["explore", &design, "--details"]));
    assert!(
        details.contains("store: survives every loss of 1 node"),
        "{details}"
    );
    assert!(details.contains("[1] raft: 1 of 3 members"), "{details}");
}

#[test]
fn explore_claims_no_tolerance_of_faults_that_it_did_not_try() {
    let design = file("barely-explored.toml", CLUSTER);
    let five = [
        "explore", &design, "--set", "nodes=5", "--lost", "1", "--order", "0",
    ];
    let text = summary(&five, 30);
    assert!(
        text.contains("tolerates at least 1 node failure."),
        "{text}"
    );
    assert!(text.contains("Only the loss of nodes was tried"), "{text}");
    assert!(!text.contains("No single point"), "{text}");
}

#[test]
fn single_points_of_failure_are_named_and_can_be_replayed() {
    let more = "service.whole.up = 'all(node.up)'\n";
    let design = file("fragile.toml", &format!("{CLUSTER}{more}"));
    let out = folder("explore-summary");
    let text = summary(
        &["explore", &design, "--out", out.to_str().expect("a path")],
        30,
    );
    let verdict = "Node failures tolerated: 0 for whole; 1 for Config.\nSingle points of failure: n1, n2, n3.";
    assert!(text.starts_with(verdict), "{text}");
    let replayed = follow(&text, &[]).stdout;
    assert!(replayed.contains("Still down (whole)"), "{replayed}");
}

#[test]
fn every_cut_has_the_reason_that_its_replay_gives() {
    for (number, design) in [
        "@galera-3/as-printed",
        "@patroni/three-nodes",
        "@pacemaker-drbd/with-fencing",
        "@stores/kafka",
    ]
    .into_iter()
    .enumerate()
    {
        let found = json(&[
            "explore", design, "--lost", "1", "--order", "2", "--budget", "0.1",
        ]);
        let cuts =
            ["minimal_cut_sequences", "further_cut_sequences"].map(|key| found[key].as_array());
        let mut compared = 0;
        for cut in cuts.into_iter().flatten().flatten().take(6) {
            let Some(run) = cut["reason"]["replication"].as_u64() else {
                assert!(
                    cut["probability"].as_f64() < Some(0.999),
                    "no reason: {cut}"
                );
                continue;
            };
            let script = file(
                &format!("cut-{number}.toml"),
                cut["script"].as_str().expect("text"),
            );
            let runs = (run + 2).to_string();
            let replayed = json(&["replay", design, &script, "--replications", &runs]);
            let reasons = replayed["replications"][run as usize]["reasons"].as_array();
            let is_final = |reason: &&Value| {
                reason["at_end"] == true
                    && reason["services"]
                        .as_array()
                        .expect("a list")
                        .contains(&cut["service"])
            };
            let told = reasons
                .expect("a list")
                .iter()
                .find(is_final)
                .expect("a reason");
            let own = &cut["reason"];
            assert_eq!(
                [&own["part"], &own["text"]["en"], &own["nodes"]],
                [&told["part"], &told["says"], &told["nodes"]],
                "{design}"
            );
            compared += 1;
        }
        assert!(compared > 0, "{design}");
    }
}
