//! Gray failures in `[environment]` and in profiles, and what results say about them.

use super::environment::{assert_downtime, nodes, read};
use crate::support::program::{folder, run, succeeds};
use serde_json::Value;

const SERVICE: &str = "[service.s]\nup = 'any(node.running & net.clients)'\n";

fn written(name: &str, text: &str) -> String {
    let path = folder(&format!("gray-environment-{name}")).join("file.toml");
    std::fs::write(&path, text).expect("written");
    path.to_string_lossy().into_owned()
}

fn result(path: &str, options: &[&str]) -> Value {
    let command = [
        "run",
        path,
        "--engine=simulate",
        "--replications=2",
        "--horizon=1d",
        "--format=json",
    ];
    serde_json::from_str(&succeeds(&[&command[..], options].concat())).expect("JSON")
}

fn values<'a>(list: &'a Value, code: &str, key: &str) -> Vec<&'a Value> {
    let entries = list.as_array().expect("a list").iter();
    let chosen = entries.filter(|entry| entry["code"] == code);
    chosen.map(|entry| &entry["values"][key]).collect()
}

fn omits(result: &Value, cause: &str) -> bool {
    !values(
        &result["not_modelled"],
        &format!("not-modelled-{cause}"),
        "",
    )
    .is_empty()
}

#[test]
fn a_single_node_is_down_while_its_fault_is_in_effect() {
    let service = "[service.s]\nup = 'any(node.running & net.clients & node.disk_ok)'";
    for (section, keys, share) in [
        ("pauses", "length = '10min'", 1.0),
        ("packet_loss", "mttr = '10min', loss = '90%'", 1.0),
        ("one_way_cuts", "mttr = '10min'", 1.0),
        (
            "flapping_links",
            "mttr = '10min', up = '30s', down = '10s'",
            0.25,
        ),
        ("slow_disks", "mttr = '10min', latency = '9s'", 1.0),
        ("stalled_disks", "mttr = '10min'", 1.0),
        ("full_disks", "mttr = '10min'", 1.0),
    ] {
        let rest = format!("{service}\n[environment]\n{section} = {{ mtbf = '0.1y', {keys} }}");
        assert_downtime(&nodes(1, &rest), 10.0 * 10.0 * share, "gray_failure");
    }
}

#[test]
fn only_a_cluster_wide_node_pause_overrides_the_environment_pauses() {
    let section = "[environment.pauses]\nmtbf = '9d'\nlength = '2s'\n[process.app]";
    let own = "[gray_failure.pauses]\ndo = 'pause'\nmtbf = '1d'\nlength = '1s'";
    for (key, yields) in [
        ("", true),
        ("process = 'app'", false),
        ("nodes = 'n1'", false),
    ] {
        let scenario = read(
            &nodes(2, &format!("{SERVICE}{section}\n{own}\n{key}")),
            None,
            &[],
        );
        let mut warnings = scenario.diagnostics.iter();
        assert_eq!(
            warnings.any(|diagnostic| diagnostic.is("design-environment-unused")),
            yields,
            "{key}"
        );
    }
}

#[test]
fn network_sections_are_listed_as_not_modelled_above_64_nodes() {
    let sections = "[environment]\npauses = { mtbf = '9d', length = '2s' }\n\
                    packet_loss = { mtbf = '1y', mttr = '1h', loss = '9%' }";
    for count in [64, 65] {
        let found = result(
            &written("large", &nodes(count, &format!("{SERVICE}{sections}"))),
            &[],
        );
        assert_eq!(omits(&found, "packet-loss"), count > 64);
        assert!(omits(&found, "full-disks"));
        assert!(!omits(&found, "pauses") && !omits(&found, "gray-failures"));
    }
}

#[test]
fn overrides_reach_the_gray_failures_of_a_profile() {
    let profile = "name = 'p'\n[gray_failure.gc]\ndo = 'pause'\nmtbf = '1h'\nlength = '2s'";
    let (profile, design) = (
        written("profile", profile),
        written("plain", &nodes(2, SERVICE)),
    );
    for (set, lengths) in [
        ("gray_failure.gc.mtbf=2h", &[2.0][..]),
        ("gray_failure.gc.length=7s", &[7.0]),
        ("gray_failure.gc={do='cut',mtbf='1h',lasts='9s'}", &[9.0]),
        ("gray_failure.gc.mtbf=never", &[]),
    ] {
        let found = result(&design, &["--profile", &profile, "--set", set]);
        assert_eq!(
            values(&found["assumptions"], "assumed-gray-failure", "lasts_s"),
            lengths
        );
        assert_eq!(omits(&found, "gray-failures"), lengths.is_empty());
    }
}

#[test]
fn the_summary_names_a_system_without_a_rule_for_a_fault() {
    let rest = "[protocol.copies]\nkind = 'dynamic_voting'\n[service.s]\nup = 'any(copies.primary)'\n\
                [environment]\nfull_disks = { mtbf = '1y', mttr = '1h' }";
    let path = written("reaction", &nodes(3, rest));
    let summary = succeeds(&["run", &path, "--engine=simulate", "--replications=2"]);
    assert!(
        summary.contains("Not modelled: reactions to some gray failures (copies)"),
        "{summary}"
    );
}

#[test]
fn a_client_timeout_needs_a_fault_that_delays_requests() {
    let loss = "[environment]\npacket_loss = { mtbf = '1y', mttr = '1h', loss = '9%' }";
    for section in ["", loss] {
        let text = format!(
            "client_timeout = '1s'\n{}",
            nodes(1, &format!("{SERVICE}{section}"))
        );
        let found = result(&written("timeout", &text), &[]);
        let warnings = values(&found["diagnostics"], "design-client-timeout-unused", "");
        assert_eq!(warnings.len(), usize::from(section.is_empty()));
    }
}

#[test]
fn a_study_under_an_earlier_profile_still_merges() {
    let out = folder("gray-environment-study");
    let merged = run(&[
        "merge",
        "tests/data/study-4",
        "--out",
        &out.to_string_lossy(),
    ]);
    assert_eq!(merged.code, Some(0), "{}", merged.stderr);
    assert!(merged.stderr.contains("failure profile was revised"));
    let rows = |path: &std::path::Path| std::fs::read_to_string(path.join("sweep.csv")).unwrap();
    assert_eq!(rows(&out), rows("tests/data/study-4".as_ref()));
}
