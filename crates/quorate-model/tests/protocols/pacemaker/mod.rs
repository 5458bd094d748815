//! Pacemaker against the laboratory: failover with and without fencing, monitors, quorum
//! policies, partitions, and what never comes back by itself.

mod simulate;
mod vms;

use crate::support::{Lab, Timeline, agree, measured, within};

const NODE_FAILURE: &str = include_str!("pacemaker-node-failure.csv");
const RESOURCE_FAILURE: &str = include_str!("pacemaker-resource-failure.csv");

const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "node", count = 2, boot = "1ms" } ]
[process.corosync]
[process.pacemaker]
[protocol.corosync]
kind = "corosync"
quorum.two_node = true
[protocol.crm]
kind = "pacemaker"
stonith_enabled = false
no_quorum_policy = "ignore"
resource_stickiness = 100
group.web.members = ["vip", "server"]
[protocol.crm.resource.vip]
[protocol.crm.resource.server]
[service.web]
up = "any(crm.vip & crm.server)"
"#;

const DEVICE: &str =
    "[protocol.crm.stonith.ipmi]\npower_off = \"1s\"\nreport = \"1s\"\n[service.web]";

fn design(nodes: usize, fencing: bool) -> String {
    let mut text = DESIGN.replace("count = 2", &format!("count = {nodes}"));
    if nodes > 2 {
        text = text.replace("quorum.two_node = true\n", "");
        text = text.replace(
            "no_quorum_policy = \"ignore\"",
            "no_quorum_policy = \"stop\"",
        );
    }
    if fencing {
        text = text.replace("stonith_enabled = false", "stonith_enabled = true");
        text = text.replace("[service.web]", DEVICE);
        text = text.replace("boot = \"1ms\"", "boot = \"60s\"");
    }
    text
}

fn script(faults: &[(&str, &str)]) -> String {
    let faults: String = faults
        .iter()
        .map(|(at, what)| format!("[[fault]]\nat = {at}\ndo = {what}\n"))
        .collect();
    format!("until = \"2h\"\n{faults}")
}

const RANDOM: &str = r#"["400s", "460s"]"#;
const OFF_1: &str = "\"power_off\"\nnodes = [\"node1\"]";
const OFF_2: &str = "\"power_off\"\nnodes = [\"node2\"]";
const CRASH_1: &str = "\"crash\"\nnodes = [\"node1\"]";
const ON_1: &str = "\"start\"\nnodes = [\"node1\"]";
const ON_2: &str = "\"start\"\nnodes = [\"node2\"]";
const CUT_1: &str = "\"cut\"\nnodes = [\"node1\"]";
const HEAL: &str = "\"heal\"";
const KILL_SERVER: &str = "\"kill\"\nprocess = \"server\"\nnodes = [\"node1\"]";
const KILL_VIP: &str = "\"kill\"\nprocess = \"vip\"\nnodes = [\"node1\"]";
const KILL_COROSYNC: &str = "\"kill\"\nprocess = \"corosync\"\nnodes = [\"node1\"]";
const KILL_PACEMAKER: &str = "\"kill\"\nprocess = \"pacemaker\"\nnodes = [\"node1\"]";
const STOP_PACEMAKER: &str = "\"stop\"\nprocess = \"pacemaker\"\nnodes = [\"node1\"]";

/// From a time until the last resource of the group works on a node, and on no other.
fn started(t: &Timeline<'_>, from: f64, node: &str) -> f64 {
    t.first("crm.server", &[node], from + 1e-6)
        .unwrap_or_else(|| panic!("the group starts on {node}"))
        - from
}

fn after_fault(lab: &Lab, script: &str, replications: u64, node: &str) -> Vec<f64> {
    lab.replay(script, replications)
        .iter()
        .map(|t| started(t, t.fault(0), node))
        .collect()
}

fn in_lab(file: &str, experiment: &str, metric: &str) -> Vec<f64> {
    let values = measured(file, "value", |cell| {
        cell("experiment") == experiment && cell("metric") == metric
    });
    assert!(!values.is_empty(), "{experiment} {metric}");
    values
}

#[test]
fn failover_time_after_a_power_off_matches_measurements() {
    let lab = Lab::new(&design(2, false));
    let model = after_fault(&lab, &script(&[(RANDOM, OFF_1)]), 400, "node2");
    within(&model, 6.2, 8.5);
    agree(
        "power-off",
        &in_lab(
            NODE_FAILURE,
            "poweroff_active_run2",
            "t_group_started_on_peer_s",
        ),
        &model,
    );
}

#[test]
fn a_returning_node_rejoins_without_failback() {
    let lab = Lab::new(&design(2, false));
    let faults = script(&[(RANDOM, OFF_1), ("[\"500s\", \"560s\"]", ON_1)]);
    let mut joined = Vec::new();
    for t in lab.replay(&faults, 200) {
        let both = t
            .first("crm.online", &["node1", "node2"], t.fault(1))
            .expect("joins");
        joined.push(both - t.fault(1));
        assert_eq!(t.members("crm.server", 1000.0), ["node2"]);
    }
    agree(
        "return",
        &in_lab(
            NODE_FAILURE,
            "poweroff_active_run2",
            "t_old_node_online_again_s",
        ),
        &joined,
    );
}

#[test]
fn a_graceful_stop_moves_everything_in_half_a_second() {
    let lab = Lab::new(&design(2, false));
    let model = after_fault(&lab, &script(&[(RANDOM, STOP_PACEMAKER)]), 200, "node2");
    within(&model, 0.3, 0.8);
    for t in lab.replay(&script(&[("\"400s\"", STOP_PACEMAKER)]), 5) {
        assert_eq!(t.members("crm.online", 500.0), ["node2"]);
    }
}

#[test]
fn a_dead_process_is_seen_by_its_monitor_and_restarted_in_place() {
    let lab = Lab::new(&design(2, false));
    let faults = script(&[(RANDOM, KILL_SERVER)]);
    let (mut detected, mut recovered) = (Vec::new(), Vec::new());
    for t in lab.replay(&faults, 400) {
        let seen = t
            .first("crm.server.failed", &["node1"], t.fault(0))
            .expect("seen");
        detected.push(seen - t.fault(0));
        recovered.push(started(&t, t.fault(0), "node1"));
    }
    agree(
        "detection",
        &in_lab(
            RESOURCE_FAILURE,
            "resource_process_failure_monitor10s",
            "t_detect_s",
        ),
        &detected,
    );
    agree(
        "recovery",
        &in_lab(
            RESOURCE_FAILURE,
            "resource_process_failure_monitor10s",
            "t_recovered_s",
        ),
        &recovered,
    );
    // Without a monitor nobody ever sees it.
    let blind = Lab::with(&design(2, false), &[("crm.resource.server.monitor", "0s")]);
    let t = &blind.replay(&script(&[("\"400s\"", KILL_SERVER)]), 1)[0];
    assert!(t.members("crm.server", 7000.0).is_empty());
    // A later member of the group is restarted with an earlier one.
    let t = &lab.replay(&script(&[("\"400s\"", KILL_VIP)]), 1)[0];
    let stops = t.first("crm.server", &[], 400.0).expect("stops");
    let back = t.first("crm.vip", &["node1"], 400.0).expect("vip is back");
    assert!(stops < back && started(t, stops, "node1") + stops > back);
}

#[test]
fn a_restart_that_fails_moves_the_group_at_once() {
    // What the server needs is gone from node 1.
    let text = design(2, false)
        .replace("[process.pacemaker]", "[process.pacemaker]\n[process.disk]")
        .replace(
            "resource.server]",
            "resource.server]\nneeds = \"proc.disk\"",
        );
    let lab = Lab::new(&text);
    let gone = "\"kill\"\nprocess = \"disk\"\nnodes = [\"node1\"]";
    let model = after_fault(&lab, &script(&[(RANDOM, gone)]), 200, "node2");
    let trials = in_lab(
        RESOURCE_FAILURE,
        "process_failure_and_restart_fails_locally",
        "t_recovered_s",
    );
    agree("restart fails", &trials, &model);
}

#[test]
fn a_failed_stop_blocks_the_resource_or_gets_the_node_fenced() {
    let set = [("crm.resource.server.stop_failure", "1")];
    let lab = Lab::with(&design(2, false), &set);
    let t = &lab.replay(&script(&[("\"400s\"", KILL_VIP)]), 1)[0];
    assert_eq!(t.members("crm.server.blocked", 7000.0), ["node1"]);
    assert!(t.members("crm.vip", 7000.0).is_empty());
    let lab = Lab::with(&design(2, true), &set);
    let mut times = Vec::new();
    for t in lab.replay(&script(&[(RANDOM, KILL_VIP)]), 101) {
        let seen = t
            .first("crm.vip.failed", &["node1"], t.fault(0))
            .expect("seen");
        times.push(started(&t, seen, "node2"));
    }
    // The shot and the membership go on at the same time: 7.3 to 8.5 s in the few trials of
    // the lab, and another second where the CIB is asked twice.
    within(&times, 7.0, 10.2);
    times.sort_by(f64::total_cmp);
    assert!((7.3..=8.6).contains(&times[50]), "{}", times[50]);
    // A stop that hangs first waits for its time-out.
    let hangs = [
        ("crm.resource.server.stop", "10h"),
        ("crm.resource.server.stop_timeout", "60s"),
    ];
    let lab = Lab::with(&design(2, true), &hangs);
    for t in lab.replay(&script(&[(RANDOM, KILL_VIP)]), 20) {
        let seen = t
            .first("crm.vip.failed", &["node1"], t.fault(0))
            .expect("seen");
        let back = started(&t, seen, "node2");
        assert!((67.0..=71.0).contains(&back), "{back}");
    }
}

#[test]
fn fencing_time_adds_to_the_failover_time() {
    let lab = Lab::new(&design(2, true));
    let model = after_fault(&lab, &script(&[(RANDOM, CRASH_1)]), 200, "node2");
    within(&model, 7.9, 11.4);
    let slow = Lab::with(&design(2, true), &[("crm.stonith.ipmi.report", "19s")]);
    let model = after_fault(&slow, &script(&[(RANDOM, CRASH_1)]), 200, "node2");
    within(&model, 26.0, 31.6);
}

#[test]
fn an_unpowered_fence_device_blocks_failover_until_an_operator_confirms() {
    let lab = Lab::new(&design(2, true));
    let confirm = "\"operator\"\naction = \"confirm\"\nnodes = [\"node1\"]";
    let faults = script(&[(RANDOM, OFF_1), ("\"3000s\"", confirm)]);
    for t in lab.replay(&faults, 20) {
        assert!(t.members("crm.server", 2999.0).is_empty());
        assert_eq!(t.members("crm.unclean", 2999.0), ["node1"]);
        let back = started(&t, 3000.0, "node2");
        assert!((0.1..=1.5).contains(&back), "{back}");
    }
    // It comes back by itself: no shot is needed any more (lab 3.3 s).
    let faults = script(&[("\"400s\"", OFF_1), ("\"3000s\"", ON_1)]);
    for t in lab.replay(&faults, 20) {
        let any = t
            .first_where("crm.server", 3000.0, |m| !m.is_empty())
            .expect("starts");
        assert!((62.0..=66.0).contains(&(any - 3000.0)), "{any}");
    }
}

#[test]
fn a_partition_without_fencing_runs_everything_twice_until_it_heals() {
    let lab = Lab::new(&design(2, false));
    for t in lab.replay(&script(&[(RANDOM, CUT_1), ("\"1000s\"", HEAL)]), 30) {
        let twice = started_twice(&t, t.fault(0));
        assert!((6.2..=8.5).contains(&twice), "{twice}");
        assert_eq!(t.members("crm.server", 999.0), ["node1", "node2"]);
        // Both copies stop and one starts again, always on node 2.
        let stopped = t.first("crm.server", &[], 1000.0).expect("both stop");
        assert_eq!(t.members("crm.server", 2000.0), ["node2"]);
        let outage = started(&t, stopped, "node2");
        assert!((0.1..=4.6).contains(&outage), "{outage}");
    }
}

fn started_twice(t: &Timeline<'_>, from: f64) -> f64 {
    t.first("crm.server", &["node1", "node2"], from)
        .expect("both run")
        - from
}

#[test]
fn two_partitioned_nodes_fence_each_other_unless_one_is_delayed() {
    let lab = Lab::with(&design(2, true), &[("crm.no_quorum_policy", "stop")]);
    let both_off = |t: &Timeline<'_>| t.first("node.up", &[], t.fault(0)).is_some();
    let cut = script(&[(RANDOM, CUT_1)]);
    let timelines = lab.replay(&cut, 200);
    let double = timelines.iter().filter(|t| both_off(t)).count();
    assert!(
        double > 150,
        "{double}: shots of 1 s from both sides at the same time"
    );
    // A delay of one of them that is longer than a shot decides the race.
    let text = design(2, true).replace(DEVICE, "[protocol.crm.stonith.one]\ntargets = \"node1\"\npower_off = \"1s\"\nreport = \"1s\"\npcmk_delay_base = \"5s\"\n[protocol.crm.stonith.two]\ntargets = \"node2\"\npower_off = \"1s\"\nreport = \"1s\"\n[service.web]");
    let fair = Lab::new(&text);
    for t in fair.replay(&cut, 50) {
        assert!(!both_off(&t));
        assert!(t.first("crm.off", &["node2"], t.fault(0)).is_some());
    }
    // Random delays of 0 to 4 whole seconds: half of the trials (5 of 10 in the lab) kill both.
    let random = Lab::with(
        &design(2, true),
        &[("crm.stonith.ipmi.pcmk_delay_max", "5s")],
    );
    let timelines = random.replay(&cut, 400);
    let share = timelines.iter().filter(|t| both_off(t)).count() as f64 / 400.0;
    assert!((0.3..=0.75).contains(&share), "{share}");
}

#[test]
fn minority_stop_and_majority_start_can_overlap_without_fencing() {
    let lab = Lab::new(&design(3, false));
    let (mut overlaps, mut gaps) = (0, 0);
    for t in lab.replay(&script(&[(RANDOM, CUT_1)]), 200) {
        let from = t.fault(0);
        let starts = t
            .first_where("crm.server", from, |m| m.iter().any(|n| n != "node1"))
            .expect("starts");
        let ends = t
            .first_where("crm.server", from, |m| !m.contains(&"node1".to_owned()))
            .expect("ends");
        assert!((7.5..=9.9).contains(&(starts - from)), "{}", starts - from);
        assert!((7.4..=9.9).contains(&(ends - from)), "{}", ends - from);
        if starts < ends {
            overlaps += 1
        } else {
            gaps += 1
        }
    }
    // 10 of 18 overlapped in the lab.
    assert!(overlaps > 40 && gaps > 40, "{overlaps} {gaps}");
    let fenced = Lab::new(&design(3, true));
    for t in fenced.replay(&script(&[(RANDOM, CUT_1)]), 100) {
        let from = t.fault(0);
        let starts = t
            .first_where("crm.server", from, |m| m.iter().any(|n| n != "node1"))
            .expect("starts");
        assert!((9.3..=12.4).contains(&(starts - from)), "{}", starts - from);
        assert!(t.first_where("crm.server", from, |m| m.len() > 1).is_none());
    }
}

#[test]
fn four_nodes_in_two_halves_stop_or_freeze() {
    let halves = "\"partition\"\ngroups = [[\"node1\", \"node2\"], [\"node3\", \"node4\"]]";
    let lab = Lab::new(&design(4, false));
    let mut heals = Vec::new();
    for t in lab.replay(&script(&[(RANDOM, halves), ("\"1000s\"", HEAL)]), 41) {
        let stops = t.first("crm.server", &[], t.fault(0)).expect("stops") - t.fault(0);
        assert!((8.7..=11.0).contains(&stops), "{stops}");
        assert!(t.members("crm.server", 999.0).is_empty());
        let back = t.first_where("crm.server", 1000.0, |m| m.len() == 1);
        heals.push(back.expect("back") - 1000.0);
    }
    // 3.8 to 6.5 s in the seven trials of the lab.
    within(&heals, 2.8, 9.0);
    heals.sort_by(f64::total_cmp);
    assert!((3.8..=6.5).contains(&heals[20]), "{}", heals[20]);
    let frozen = Lab::with(&design(4, false), &[("crm.no_quorum_policy", "freeze")]);
    for t in frozen.replay(&script(&[(RANDOM, halves)]), 20) {
        assert_eq!(t.members("crm.server", 999.0), ["node1"]);
    }
    for t in frozen.replay(&script(&[(RANDOM, OFF_1), (RANDOM, OFF_2)]), 20) {
        assert!(t.members("crm.server", 999.0).is_empty());
    }
}

#[test]
fn a_full_outage_costs_the_dc_deadtime() {
    let lab = Lab::new(&design(2, false));
    let faults = script(&[
        ("\"400s\"", OFF_1),
        ("\"400s\"", OFF_2),
        ("\"500s\"", ON_1),
        ("\"500s\"", ON_2),
    ]);
    for t in lab.replay(&faults, 50) {
        let back = t
            .first_where("crm.server", 500.0, |m| m.len() == 1)
            .expect("back")
            - 500.0;
        assert!((21.0..=25.0).contains(&back), "{back}");
    }
    // Alone it waits for ever under wait_for_all, unless quorum is ignored.
    let alone = script(&[("\"400s\"", OFF_1), ("\"400s\"", OFF_2), ("\"500s\"", ON_1)]);
    for t in lab.replay(&alone, 20) {
        let back = started(&t, 500.0, "node1");
        assert!((21.0..=26.0).contains(&back), "{back}");
    }
    let strict = Lab::with(&design(2, false), &[("crm.no_quorum_policy", "stop")]);
    for t in strict.replay(&alone, 20) {
        assert!(t.members("crm.server", 7000.0).is_empty());
    }
}

#[test]
fn a_killed_corosync_leaves_its_resources_running_and_a_killed_pacemaker_moves_nothing() {
    let lab = Lab::new(&design(2, false));
    for t in lab.replay(&script(&[(RANDOM, KILL_COROSYNC)]), 20) {
        started_twice(&t, t.fault(0));
        assert_eq!(t.members("crm.server", 7000.0), ["node1", "node2"]);
    }
    for t in lab.replay(&script(&[(RANDOM, KILL_PACEMAKER)]), 20) {
        assert_eq!(t.members("crm.server", 7000.0), ["node1"]);
        assert!(
            t.first_where("crm.server", t.fault(0), |m| m != ["node1"])
                .is_none()
        );
    }
}

#[test]
fn fencing_without_any_device_starts_nothing() {
    let text = design(2, false).replace("stonith_enabled = false", "stonith_enabled = true");
    let t =
        &Lab::new(&text).replay(&script(&[("\"400s\"", OFF_1)]), 1)[0].members("crm.server", 300.0);
    assert!(t.is_empty());
}

#[test]
fn a_resource_banned_from_node2_does_not_fail_over() {
    let text = design(2, false)
        .replace("group.web.members = [\"vip\", \"server\"]", "location = [\"server prefers node1=100\", \"server avoids node2\"]\ncolocation = [\"server with vip INFINITY\"]\norder = [\"vip then server\"]");
    let lab = Lab::new(&text);
    for t in lab.replay(&script(&[(RANDOM, OFF_1), ("\"3000s\"", ON_1)]), 20) {
        assert_eq!(t.members("crm.vip", 2999.0), ["node2"]);
        assert!(t.members("crm.server", 2999.0).is_empty());
        // It follows its node home, and draws the address along.
        assert_eq!(t.members("crm.server", 4000.0), ["node1"]);
    }
}

#[test]
fn reaching_the_migration_threshold_moves_a_resource() {
    let set = [("crm.resource.server.migration_threshold", "2")];
    let lab = Lab::with(&design(2, false), &set);
    let faults = script(&[("\"400s\"", KILL_SERVER), ("\"500s\"", KILL_SERVER)]);
    for t in lab.replay(&faults, 10) {
        assert_eq!(t.members("crm.server", 490.0), ["node1"]);
        assert_eq!(t.members("crm.server", 600.0), ["node2"]);
    }
}

#[test]
fn the_group_fails_over_with_drbd_and_a_partition_causes_split_brain() {
    let text = r#"
schema = 1
name = "mirror"
node = [ { name = "node", count = 2, boot = "30s" } ]
[process.corosync]
[process.pacemaker]
[protocol.corosync]
kind = "corosync"
quorum.two_node = true
[protocol.r0]
kind = "drbd"
alive = "crm.DRBD"
primary = "crm.DRBD.promoted"
[protocol.crm]
kind = "pacemaker"
resource_stickiness = 100
stonith_enabled = false
no_quorum_policy = "ignore"
group.WebGroup.members = ["WebFS", "VIP", "WebServer"]
colocation = ["WebGroup with DRBD-clone INFINITY with-rsc-role=Master"]
order = ["promote DRBD-clone then start WebGroup"]
[protocol.crm.resource.DRBD]
clone = true
promoted_max = 1
promotable = "r0.promotable"
[protocol.crm.resource.WebFS]
needs = "r0.primary"
[protocol.crm.resource.VIP]
[protocol.crm.resource.WebServer]
[service.web]
up = "any(crm.WebServer & crm.VIP & r0.writable)"
"#;
    let lab = Lab::new(text);
    for t in lab.replay(&script(&[(RANDOM, OFF_1), ("\"1000s\"", ON_1)]), 20) {
        assert_eq!(t.members("crm.WebServer", 300.0), ["node1"]);
        let over = t
            .first("crm.WebServer", &["node2"], t.fault(0))
            .expect("fails over")
            - t.fault(0);
        assert!((6.5..=9.5).contains(&over), "{over}");
        assert_eq!(t.members("r0.writable", 999.0), ["node2"]);
        assert!(t.members("r0.stale", 999.0).is_empty());
        assert_eq!(t.members("r0.up_to_date", 5000.0), ["node1", "node2"]);
        assert_eq!(t.members("crm.WebServer", 5000.0), ["node2"]);
    }
    // A partition: both are primary, both write, and neither gives way after the heal.
    for t in lab.replay(&script(&[(RANDOM, CUT_1), ("\"1000s\"", HEAL)]), 20) {
        assert_eq!(t.members("r0.writable", 999.0), ["node1", "node2"]);
        assert_eq!(t.members("r0.split", 5000.0), ["node1", "node2"]);
    }
}
