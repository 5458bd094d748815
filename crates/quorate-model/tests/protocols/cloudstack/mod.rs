//! CloudStack's management of hosts and machines against its source and documentation
//! (nothing was measured): how long a host takes to be given up, and what never comes back.

use crate::support::{Lab, Timeline};

const DESIGN: &str = r#"
schema = 1
name = "zone"
node = [ { name = "host", count = 4, boot = "60s" }, { name = "mgmt", count = 2, boot = "60s" } ]
[process.management]
on = "mgmt"
[protocol.cloud]
kind = "cloudstack"
on = "host"
management = "proc.management"
vms_per_host = 30
ha_vms_per_host = 20
capacity = 45
[service.all_vms]
up = "level(cloud.running) >= 120"
[service.ha_vms]
up = "level(cloud.running) >= 110"
"#;

fn script(faults: &[(&str, &str)]) -> String {
    let faults: String = faults
        .iter()
        .map(|(at, what)| format!("[[fault]]\nat = {at}\ndo = {what}\n"))
        .collect();
    format!("until = \"12h\"\n{faults}")
}

const RANDOM: &str = r#"["400s", "460s"]"#;
const CRASH_1: &str = "\"crash\"\nnodes = [\"host1\"]";
const OFF_1: &str = "\"power_off\"\nnodes = [\"host1\"]";
const ON_1: &str = "\"start\"\nnodes = [\"host1\"]";
const CUT_1: &str = "\"cut\"\nnodes = [\"host1\"]";
const MGMT_OFF: &str = "\"power_off\"\nnodes = [\"mgmt1\", \"mgmt2\"]";
const MGMT_ON: &str = "\"start\"\nnodes = [\"mgmt1\", \"mgmt2\"]";

/// From the fault until the machines with HA of the lost host run elsewhere.
fn restarted(t: &Timeline<'_>) -> f64 {
    let changes: Vec<f64> = t.service_changes("ha_vms", "up", t.fault(0));
    changes.first().copied().expect("restarted") - t.fault(0)
}

#[test]
fn a_crashed_host_is_reset_after_ten_checks_and_its_vms_restart_later() {
    let lab = Lab::new(DESIGN);
    for t in lab.replay(&script(&[(RANDOM, CRASH_1)]), 100) {
        let reset = t
            .first("cloud.recovered", &["host1"], t.fault(0))
            .expect("reset")
            - t.fault(0);
        // 10 to 14 s, nine gaps of 60 to 64 s, and the answer of the BMC.
        assert!((552.0..=650.0).contains(&reset), "{reset}");
        // It does not come back: ten minutes, ten more checks, and then it is fenced.
        let back = restarted(&t);
        assert!((1730.0..=2030.0).contains(&back), "{back}");
    }
}

#[test]
fn without_host_ha_vms_restart_after_a_crash_but_not_a_network_cut() {
    let lab = Lab::with(DESIGN, &[("cloud.host_ha", "false")]);
    for t in lab.replay(&script(&[(RANDOM, CRASH_1)]), 100) {
        let back = restarted(&t);
        // 150 to 210 s, 100 to 120 s, 30 to 120 s.
        assert!((280.0..=450.0).contains(&back), "{back}");
    }
    // Cut off but alive for its storage: an alert and nothing else.
    for t in lab.replay(&script(&[(RANDOM, CUT_1)]), 20) {
        assert_eq!(t.members("cloud.alert", 4000.0), ["host1"]);
        assert!(t.service_changes("ha_vms", "down", 1.0).is_empty());
    }
}

#[test]
fn fencing_blocks_on_an_unpowered_bmc_then_kills_the_recovered_host() {
    let lab = Lab::new(DESIGN);
    for t in lab.replay(&script(&[(RANDOM, OFF_1), ("\"6h\"", ON_1)]), 20) {
        assert_eq!(t.members("cloud.fencing", 21000.0), ["host1"]);
        assert_eq!(t.service("ha_vms", 21000.0), "down");
        // Power is back, the BMC answers, and OFF succeeds.
        let off = t
            .first("cloud.fenced", &["host1"], 21600.0)
            .expect("fenced");
        assert!(off - 21600.0 < 61.0);
        assert_eq!(t.service("ha_vms", 23000.0), "up");
        assert!(!t.members("node.up", 40000.0).contains(&"host1".to_owned()));
    }
}

#[test]
fn vms_of_an_unpowered_host_restart_once_an_operator_marks_it_down() {
    let lab = Lab::new(DESIGN);
    let down = "\"operator\"\naction = \"down\"\nnodes = [\"host1\"]";
    for t in lab.replay(&script(&[(RANDOM, OFF_1), ("\"2h\"", down)]), 10) {
        assert_eq!(t.service("ha_vms", 7199.0), "down");
        assert_eq!(t.service("ha_vms", 7400.0), "up");
    }
}

#[test]
fn without_management_servers_vms_keep_running_but_do_not_restart() {
    let lab = Lab::new(DESIGN);
    let faults = [
        ("\"100s\"", MGMT_OFF),
        ("\"400s\"", CRASH_1),
        ("\"3h\"", MGMT_ON),
    ];
    for t in lab.replay(&script(&faults), 10) {
        assert_eq!(t.service("all_vms", 399.0), "up");
        assert_eq!(t.service("ha_vms", 10700.0), "down");
        assert_eq!(t.service("ha_vms", 13000.0), "up");
    }
}

#[test]
fn an_ha_tag_that_no_host_has_prevents_vm_restarts() {
    let lab = Lab::with(DESIGN, &[("cloud.ha_tag", "true")]);
    for t in lab.replay(&script(&[(RANDOM, CRASH_1)]), 10) {
        assert_eq!(t.service("ha_vms", 40000.0), "down");
    }
}

#[test]
fn a_host_with_the_ha_tag_stays_empty_until_it_takes_the_restarted_vms() {
    // Three hosts have 90 VMs. After the loss of one, 60 run, and 80 once those with HA restart.
    let design = DESIGN.replace(">= 120", "> 90").replace(">= 110", ">= 80");
    let tagged = [("cloud.ha_tag", "true"), ("cloud.ha_tag_hosts", "host4")];
    let lab = Lab::with(&design, &tagged);
    for t in lab.replay(&script(&[(RANDOM, CRASH_1)]), 10) {
        assert_eq!(t.service("all_vms", 300.0), "down");
        assert_eq!(t.service("ha_vms", 500.0), "down");
        assert_eq!(t.service("ha_vms", 40000.0), "up");
    }
}

#[test]
fn local_storage_has_no_high_availability() {
    let lab = Lab::with(DESIGN, &[("cloud.storage_kind", "local")]);
    for t in lab.replay(&script(&[(RANDOM, CRASH_1), ("\"2h\"", ON_1)]), 10) {
        assert_eq!(t.service("ha_vms", 7199.0), "down");
    }
}

#[test]
fn vms_resume_after_a_short_storage_outage_and_reboot_after_a_long_one() {
    let text = DESIGN
        .replace(
            "[protocol.cloud]",
            "[process.path]\non = \"host\"\n[protocol.cloud]",
        )
        .replace("management = ", "storage = \"proc.path\"\nmanagement = ");
    let gone = "\"stop\"\nprocess = \"path\"\nnodes = [\"host1\", \"host2\", \"host3\", \"host4\"]";
    let back =
        "\"start\"\nprocess = \"path\"\nnodes = [\"host1\", \"host2\", \"host3\", \"host4\"]";
    let nfs = Lab::new(&text);
    let short = script(&[("\"400s\"", gone), ("\"600s\"", back)]);
    for t in nfs.replay(&short, 5) {
        assert_eq!(t.service("all_vms", 599.0), "down");
        assert_eq!(t.service("all_vms", 600.1), "up");
    }
    // After five to six minutes the agents reboot their hosts.
    let faults = script(&[("\"400s\"", gone), ("\"1000s\"", back)]);
    for t in nfs.replay(&faults, 5) {
        assert_eq!(t.service("all_vms", 1000.1), "down");
        assert_eq!(t.service("all_vms", 43_000.0), "up");
    }
    let iscsi = Lab::with(&text, &[("cloud.storage_kind", "iscsi")]);
    for t in iscsi.replay(&faults, 5) {
        assert_eq!(t.service("all_vms", 1000.1), "down");
        let again = t.service_changes("all_vms", "up", 1000.0);
        assert!(again.first().is_some_and(|at| *at > 1030.0), "{again:?}");
    }
}
