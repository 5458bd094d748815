//! The casebook in `scenarios/incidents/`. Entries about one system are tested with that system.

use crate::support::cases::{repository, shipped};
use crate::support::program::succeeds;
use serde_json::Value;

fn read(path: &str) -> String {
    std::fs::read_to_string(repository(path)).expect(path)
}

/// Replays a built-in entry, with the prevention that its header names if asked.
fn replay(name: &str, is_prevented: bool) -> Value {
    let text = read(&format!("scenarios/incidents/{name}.toml"));
    let (design, script) = (
        format!("@incidents/{name}"),
        format!("@incidents/faults/{name}"),
    );
    let mut arguments = vec!["replay", &design, &script, "--format", "json"];
    if is_prevented {
        let set = text.lines().find_map(|line| line.split_once("--set "));
        arguments.extend(["--set", set.expect("a prevention").1]);
    }
    serde_json::from_str(&succeeds(&arguments)).expect("JSON")
}

/// The minutes at which a service enters a state, rounded.
fn minutes(replay: &Value, service: &str, state: &str) -> Vec<f64> {
    let changes = replay["services"][service].as_array().expect(service);
    let entered = changes.iter().filter(|change| change["state"] == state);
    entered
        .map(|change| (change["t_s"].as_f64().expect("a time") / 60.0).round())
        .collect()
}

#[test]
fn every_entry_has_its_paragraphs_a_script_and_a_row_in_the_index() {
    let index = read("scenarios/incidents/README.md");
    for path in shipped("scenarios/incidents") {
        let (folder, file) = path.rsplit_once('/').expect("a folder");
        let text = read(&path);
        for title in [
            "Source:",
            "What happened:",
            "The model gives:",
            "Prevention:",
        ] {
            assert!(text.contains(title), "{path} lacks `{title}`");
        }
        assert!(
            repository(&format!("{folder}/faults/{file}")).exists(),
            "{path}"
        );
        assert!(
            index.contains(&format!("]({file})")),
            "the index lacks {file}"
        );
    }
}

#[test]
fn dynamodb_outlasts_the_network_fault_unless_retries_have_a_budget() {
    let up = |is_prevented| minutes(&replay("dynamodb-2015", is_prevented), "membership", "up");
    // The network is back in minute 11, and operators need 167 more.
    assert_eq!(up(false), [0.0, 178.0]);
    assert_eq!(up(true), [0.0, 11.0]);
}

#[test]
fn github_fails_over_and_back_unless_the_check_is_ignored() {
    fn primaries(replay: &Value) -> Vec<&str> {
        let changes = replay["signals"]["pacemaker.MySQL"]
            .as_array()
            .expect("changes");
        changes
            .iter()
            .filter_map(|change| change["nodes"][0].as_str())
            .collect()
    }
    let reported = replay("github-2012", false);
    assert_eq!(primaries(&reported)[..4], ["db1", "db2", "db3", "db1"]);
    assert_eq!(minutes(&reported, "site", "up"), [0.0]);
    let prevented = replay("github-2012", true);
    assert_eq!(primaries(&prevented), ["db1"]);
    assert!(minutes(&prevented, "site", "down").is_empty());
}

#[test]
fn cloudflare_loses_every_location_unless_the_rollout_is_staged() {
    let reported = replay("cloudflare-2019", false);
    assert_eq!(minutes(&reported, "web", "down"), [1.0]);
    assert_eq!(minutes(&reported, "web", "up"), [0.0, 28.0]);
    let staged = replay("cloudflare-2019", true);
    assert!(minutes(&staged, "web", "down").is_empty());
    assert_eq!(minutes(&staged, "web", "degraded"), [1.0]);
    assert_eq!(minutes(&staged, "web", "up"), [0.0, 28.0]);
}

#[test]
fn a_vrrp_master_that_cannot_receive_keeps_the_vip_without_a_network_check() {
    let up = |is_prevented| minutes(&replay("bcm5709", is_prevented), "web", "up")[1];
    assert_eq!((up(false), up(true)), (301.0, 1.0));
}

#[test]
fn github_file_servers_fence_each_other_unless_the_token_outlasts_the_fault() {
    let up = |is_prevented| minutes(&replay("github-2012-fencing", is_prevented), "files", "up");
    assert!((302.0..=303.0).contains(&up(false)[1]));
    assert_eq!(up(true), [0.0, 1.0]);
}
