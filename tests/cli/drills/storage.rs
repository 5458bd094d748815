//! Ceph's zones, and the rules by which managers treat VMs.

use super::*;

const DAY_S: f64 = 86_400.0;

#[test]
fn a_zone_of_ceph_must_hold_a_whole_copy() {
    assert_agrees(replay("zones", "two-hosts", "").down_s(), DAY_S);
    assert!(replay("zones", "two-hosts", "ceph.data=5TiB").down_s() < 200.0);
    assert!(
        run("check zones.toml --set nodes=4 --set ceph.data=9TiB")
            .stderr
            .contains("smallest zone")
    );
}

#[test]
fn ceph_does_not_mark_a_whole_zone_out() {
    // The later failure blocks I/O until its own host has been marked out and rebuilt.
    assert!(replay("zones", "zone", "zones=4 nodes=8 ceph.data=2TiB").down_s() > 3600.0);
}

#[test]
fn pacemaker_stops_a_vm_of_lower_priority() {
    assert!(replay("vms", "host1", "").down_s() < 60.0);
    assert_eq!(
        replay("vms", "host1", "node.test.priority=100").down_s(),
        3540.0
    );
}

#[test]
fn both_sides_of_a_partition_start_the_vms() {
    let runs = replay(
        "vms",
        "cut",
        "node.host.memory=256GiB ha.no_quorum_policy=ignore",
    );
    assert!(runs.down_s() < 60.0);
    assert!(runs.0[0]["events"].to_string().contains("split_brain"));
}

#[test]
fn a_manager_restarts_a_dead_vm_and_migrates_off_a_standby() {
    assert_agrees(
        replay("vms", "prod1", "node.host.memory=128GiB").down_s(),
        35.0,
    );
    assert_agrees(
        replay("vms", "standby", "node.host.memory=128GiB").down_s(),
        30.0,
    );
    assert_eq!(
        replay(
            "vms",
            "standby",
            "node.host.memory=128GiB node.prod.migrate=true"
        )
        .down_s(),
        0.0
    );
}

#[test]
fn vms_wait_for_ceph() {
    assert_agrees(
        replay(&template("stall", "hyperconverged"), "osds", "").down_s(),
        70.0,
    );
}

#[test]
fn a_replicated_vm_loses_the_writes_since_its_last_copy() {
    let runs = replay("replicated", "host1", "node.vm.replicate_every=45s");
    assert_eq!([runs.down_s(), runs.lost_s()], [150.0, 15.0]);
    assert_eq!(
        replay(
            "replicated",
            "patch",
            "maintenance.patching={every='30d',do='reboot',pause='10min'}"
        )
        .lost_s(),
        0.0
    );
    let many = replay(
        "replicated",
        "host1",
        "nodes=3 node.vm.count=6 node.vm.replicate_every=45s",
    );
    assert_eq!(
        [many.lost_s(), many.total("data_loss", "data_loss_events")],
        [15.0, 1.0]
    );
    assert!(!many.0[0]["events"].to_string().contains("split_brain"));
    let found = json("run replicated.toml --set nodes=3 --set node.vm.count=6");
    assert_agrees(
        number(&found["data_loss"]["vm.placement"]["rto_s"]["p50"]),
        150.0,
    );
    // One failover a year loses half an interval.
    let found = json("run replicated.toml");
    assert_agrees(
        number(&found["data_loss"]["vm.placement"]["lost_seconds"]["estimate"]),
        450.0,
    );
}

#[test]
fn the_return_of_another_host_does_not_count_as_a_vm_replication() {
    assert_eq!(
        replay(
            "replicated",
            "return",
            "nodes=3 node.vm.count=6 node.vm.replicate_every=1h"
        )
        .lost_s(),
        44.0 * 60.0
    );
}

#[test]
fn a_replay_says_that_a_shutdown_hangs() {
    let design = template("hang", "hyperconverged");
    let hangs = |settings| {
        text(&format!("replay {design}.toml faults/stop.toml {settings}"))
            .contains("shutdown of pve1 hangs")
    };
    assert!(!hangs("") && hangs("--set node.vm.count=3 --set node.vm.anti_affinity=hard"));
}
