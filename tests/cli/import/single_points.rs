//! The findings of `audit` that come from the model.

use super::case::Case;
use crate::support::program::{folder, succeeds};
use serde_json::Value;

fn audit(path: &str, option: &str) -> Vec<Value> {
    let json = succeeds(&["audit", path, option, "--format=json"]);
    let json: Value = serde_json::from_str(&json).expect("JSON");
    json["findings"].as_array().expect("a list").clone()
}

fn with_code<'a>(findings: &'a [Value], code: &str) -> Vec<&'a Value> {
    findings
        .iter()
        .filter(|finding| finding["code"] == code)
        .collect()
}

fn scenario(name: &str, tables: &str) -> String {
    let file = folder(name).join("design.toml");
    std::fs::write(&file, format!("schema = 1\nname = \"{name}\"\n{tables}")).expect("written");
    file.display().to_string()
}

fn etcd(members: &[&str]) -> Vec<Value> {
    let list = Vec::from_iter(
        members
            .iter()
            .map(|member| format!("{member}=http://{member}:2380")),
    );
    let file = |member| {
        let text = format!(
            "ETCD_NAME={member}\nETCD_INITIAL_CLUSTER={}\n",
            list.join(",")
        );
        (format!("{member}/etc/default/etcd"), text)
    };
    let files = Vec::from_iter(members.iter().map(file));
    audit(&Case::of(&members.concat(), &files).path, "--no-cost")
}

#[test]
fn each_of_two_voters_is_a_single_point_of_failure_and_none_of_three() {
    let two = etcd(&["ash", "elm"]);
    let [finding] = with_code(&two, "Q9001")[..] else {
        panic!("{two:?}");
    };
    assert!(finding["message"].to_string().contains("ash or elm"));
    assert_eq!(finding["line"], 2);
    assert!(with_code(&two, "Q9002").is_empty() && with_code(&two, "Q9003").is_empty());
    assert!(with_code(&etcd(&["ash", "elm", "oak"]), "Q9001").is_empty());
}

#[test]
fn a_process_and_a_path_that_keepalived_does_not_track_are_found() {
    let tables = r#"
node = [{ name = "lb", count = 2 }]
process.keepalived.restart = "always"
process.nginx.restart = "always"
protocol.vrrp = { kind = "keepalived", on = ["lb"] }
service.web.up = "any(vip & proc.nginx & net.clients)"
"#;
    let found = audit(&scenario("untracked", tables), "--no-cost");
    assert!(with_code(&found, "Q9001").is_empty(), "{found:?}");
    for (code, culprit) in [("Q9002", "nginx on lb"), ("Q9003", "–clients")] {
        assert!(
            format!("{:?}", with_code(&found, code)).contains(culprit),
            "{found:?}"
        );
    }
}

#[test]
fn costs_match_the_closed_form_and_set_the_order() {
    let tables = r#"
node = [{ name = "good", mtbf = "995h", mttr = "5h" }, { name = "bad", mtbf = "95h", mttr = "5h" }]
service.fine.up = "any(node.up & {good})"
service.poor.up = "any(node.up & {bad})"
"#;
    let found = audit(&scenario("closed-form", tables), "--replications=200");
    assert_eq!(
        (found.len(), with_code(&found, "Q9004").len()),
        (3, 1),
        "{found:?}"
    );
    for (finding, share) in found.iter().zip([0.05, 0.05, 0.005]) {
        let minutes = finding["cost"]["minutes_per_year"]["estimate"].as_f64();
        let ratio = minutes.expect("a cost") / (share * 525_960.0);
        assert!((ratio - 1.0).abs() < 0.1, "{finding}");
    }
}

#[test]
fn a_shared_host_is_reported_once_at_a_member() {
    let compose = "services:
  a: { image: consul, command: agent -retry-join b }
  b: { image: consul, command: agent -server -bootstrap-expect 3 -retry-join c }
  c: { image: consul, command: agent -server -bootstrap-expect 3 -retry-join b }
  d: { image: consul, command: agent -server -bootstrap-expect 3 -retry-join b }
";
    let case = Case::of("shared-host-once", &[("compose.yml", compose)]);
    let found = audit(&case.path, "--no-cost");
    assert_eq!(with_code(&found, "Q9001")[0]["line"], 3);
    assert!(with_code(&found, "Q1202").is_empty());
}
