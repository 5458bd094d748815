//! Group Replication against the half of the measurements that its parameters were not fitted on
//! (`crates/quorate-model/tests/protocols/group_replication/ORIGIN.md`).

use crate::support::{Lab, agree, held_out, refusal, within};

const CSV: &str = include_str!("group-replication.csv");
const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "db", count = 3 } ]
process.mysql = {}
protocol.group = { kind = "group_replication" }
service.write.up = "any(group.writable)"
"#;

/// Gaps in the lab and in the model; neither loses a write.
fn gaps(experiment: &str, fault: &str) -> [Vec<f64>; 2] {
    let single = (!experiment.starts_with("multi")).to_string();
    let lab = Lab::with(DESIGN, &[("group.single_primary_mode", &single)]);
    let runs = lab.replay(&format!("fault = [{{ at = '60s', do = {fault} }}]"), 400);
    assert!(runs.iter().all(|run| run.losses.is_empty()));
    assert_eq!(held_out(CSV, experiment, "lost_rows"), [0.0; 10]);
    [
        held_out(CSV, experiment, "write_gap_s"),
        runs.iter().map(|run| run.first_outage("write")).collect(),
    ]
}

#[test]
fn write_gaps_after_losing_a_member_match_measurements() {
    for (experiment, fault) in [
        ("power_off", "'power_off', nodes = ['db1']"),
        (
            "primary_killed",
            "'kill', process = 'mysql', nodes = ['db1']",
        ),
        ("partition", "'partition', groups = [['db1']]"),
        ("secondary_off", "'power_off', nodes = ['db2']"),
        ("multi_primary_off", "'power_off', nodes = ['db1']"),
    ] {
        let [lab, model] = gaps(experiment, fault);
        agree(experiment, &lab, &model);
    }
}

#[test]
fn a_primary_that_leaves_is_replaced_in_about_a_second() {
    within(
        &gaps(
            "primary_stopped",
            "'stop', process = 'mysql', nodes = ['db1']",
        )
        .concat(),
        0.2,
        1.5,
    );
}

#[test]
fn ten_members_are_refused() {
    assert_eq!(
        refusal(DESIGN, "nodes", "10").unwrap(),
        "a group has at most 9 members, not 10"
    );
}
