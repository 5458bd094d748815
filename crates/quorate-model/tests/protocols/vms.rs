//! Virtual machines follow their hosts, their storage and their cluster manager.

use crate::support::{Lab, Timeline, within};

/// Three hosts with two VMs each, and room for three.
const HOSTS: &str = r#"
schema = 1
name = "hosts"
node = [
    { name = "h", count = 3, boot = "60s", memory = "24GiB" },
    { name = "vm", count = 6, hosts = "h", memory = "8GiB" },
]
component = [{ name = "san", kind = "storage", mtbf = "5y", mttr = "4h" }]
service.every.up = "not any(vm - (node.running & net.clients))"
"#;
const RESTART: (&str, &str) = ("node.vm.restart_after", "100s");
const OFF: &str = "{ at = '600s', do = 'power_off', nodes = ['h1'] }";

fn script(faults: &[&str]) -> String {
    format!("until = '3h'\nfault = [{}]", faults.join(", "))
}

fn outages(design: &str, settings: &[(&str, &str)], faults: &[&str]) -> Vec<f64> {
    let lab = Lab::with(design, settings);
    let runs = lab.replay(&script(faults), 20);
    runs.iter().map(|run| run.first_outage("every")).collect()
}

fn running(run: &Timeline<'_>, group: &str, at: f64) -> usize {
    let members = run.members("node.running", at);
    members
        .iter()
        .filter(|name| name.starts_with(group))
        .count()
}

#[test]
fn a_pinned_vm_waits_for_its_host_and_boots_after_it() {
    let back = "{ at = '1600s', do = 'start', nodes = ['h1'] }";
    within(&outages(HOSTS, &[], &[OFF, back]), 1090.0, 1090.0);
}

#[test]
fn a_restarted_vm_is_down_for_the_delay_and_its_boot() {
    within(&outages(HOSTS, &[RESTART], &[OFF]), 130.0, 130.0);
}

#[test]
fn a_vm_is_cut_off_with_its_host() {
    let cut = "{ at = '600s', do = 'cut', nodes = ['h1'] }";
    let heal = "{ at = '900s', do = 'heal' }";
    within(&outages(HOSTS, &[], &[cut, heal]), 300.0, 300.0);
}

#[test]
fn a_vm_is_migrated_off_a_host_that_shuts_down() {
    let stop = "{ at = '600s', do = 'stop', nodes = ['h1'] }";
    within(&outages(HOSTS, &[RESTART], &[stop]), 0.0, 0.0);
    let stays = [RESTART, ("node.vm.migrate", "false")];
    within(&outages(HOSTS, &stays, &[stop]), 130.0, 130.0);
}

#[test]
fn vms_hang_without_storage_and_boot_after_a_long_outage() {
    let lose = "{ at = '600s', do = 'stop', dependency = 'san' }";
    let on_san = [("node.vm.storage", "san")];
    for (until, down_s) in [(630, 30.0), (900, 330.0)] {
        let back = format!("{{ at = '{until}s', do = 'start', dependency = 'san' }}");
        within(&outages(HOSTS, &on_san, &[lose, &back]), down_s, down_s);
    }
}

#[test]
fn the_lowest_priority_vms_stay_down_when_capacity_is_short() {
    let design = HOSTS.replace(
        "{ name = \"vm\", count = 6, hosts = \"h\", memory = \"8GiB\" },",
        "{ name = 'vm', count = 6, hosts = 'h', memory = '8GiB', restart_after = '100s' },
         { name = 'db', count = 2, hosts = 'h', memory = '8GiB', restart_after = '100s' },",
    );
    for (priority, expected) in [("1", [4, 2]), ("-1", [5, 1])] {
        let lab = Lab::with(&design, &[("node.db.priority", priority)]);
        let run = &lab.replay(&script(&[OFF]), 1)[0];
        assert_eq!(
            ["vm", "db"].map(|group| running(run, group, 2000.0)),
            expected
        );
    }
}

#[test]
fn hard_anti_affinity_leaves_a_vm_down_and_soft_does_not() {
    for (rule, expected) in [("hard", 2), ("soft", 3)] {
        let settings = [
            RESTART,
            ("node.vm.count", "3"),
            ("node.vm.anti_affinity", rule),
        ];
        let lab = Lab::with(HOSTS, &settings);
        let run = &lab.replay(&script(&[OFF]), 1)[0];
        assert_eq!(running(run, "vm", 2000.0), expected, "{rule}");
    }
}

const COROSYNC: &str =
    "process.corosync.on = 'h'\nprotocol.corosync = { kind = 'corosync', on = 'h' }\n";

/// The design under each cluster manager, and the range of its outage after a crash.
fn managed() -> [(String, [f64; 2]); 4] {
    let managers = [
        (
            format!(
                "{COROSYNC}process.pve_ha_crm.on = 'h'\nprocess.pve_ha_lrm.on = 'h'\n\
                 protocol.ha = {{ kind = 'proxmox', on = 'h' }}"
            ),
            [140.0, 240.0],
        ),
        (
            format!(
                "{COROSYNC}process.pacemaker.on = 'h'\n\
                 protocol.ha = {{ kind = 'pacemaker', on = 'h', stonith_enabled = false }}"
            ),
            [30.0, 45.0],
        ),
        (
            "process.clussvc.on = 'h'\nprotocol.ha = { kind = 'wsfc', on = 'h' }".to_owned(),
            [270.0, 310.0],
        ),
        (
            "protocol.ha = { kind = 'cloudstack', on = 'h' }".to_owned(),
            [600.0, 2400.0],
        ),
    ];
    let vms = HOSTS.replace("hosts = \"h\",", "hosts = \"h\", manager = \"ha\",");
    managers.map(|(tables, range)| (format!("{vms}{tables}\n"), range))
}

#[test]
fn each_cluster_manager_restarts_vms_after_its_own_timers() {
    for (design, [low, high]) in managed() {
        within(
            &outages(&design, &[], &[&OFF.replace("power_off", "crash")]),
            low,
            high,
        );
    }
}

#[test]
fn no_cluster_manager_with_a_quorum_restarts_vms_without_it() {
    let two = "{ at = '600s', do = 'power_off', nodes = ['h1', 'h2'] }";
    for (design, _) in &managed()[..3] {
        let lab = Lab::new(design);
        let run = &lab.replay(&script(&[two]), 1)[0];
        assert_eq!(running(run, "vm", 5000.0), 0, "{design}");
    }
}

#[test]
fn proxmox_holds_up_a_shutdown_until_the_vms_have_migrated() {
    let stop = "{ at = '600s', do = 'stop', nodes = ['h1'] }";
    let force = "{ at = '3000s', do = 'operator', protocol = 'ha', action = 'force_shutdown' }";
    for (memory, hosts_up) in [("24GiB", 2), ("16GiB", 3)] {
        let lab = Lab::with(
            &managed()[0].0,
            &[("ha.shutdown_policy", "migrate"), ("node.h.memory", memory)],
        );
        let run = &lab.replay(&script(&[stop, force]), 1)[0];
        assert_eq!(
            ["h", "vm"].map(|group| running(run, group, 601.0)),
            [hosts_up, 6]
        );
        assert_eq!(running(run, "h", 3001.0), 2);
    }
}

const GUEST: (&str, &str) = ("ha.guest.single", "{ start = '30s' }");
const ROLE: (&str, &str) = (
    "ha.role.single",
    "{ start = '30s', virtual_machine = true }",
);
const SINGLE: &str = "service.single.up = 'any(ha.single & net.clients)'";

/// The mean downtime of a service in the three hours of a script.
fn mean_downtime(runs: &[Timeline<'_>], service: &str) -> f64 {
    let down = |run: &Timeline<'_>| {
        (0..10_800)
            .filter(|at| run.service(service, f64::from(*at)) != "up")
            .count()
    };
    runs.iter().map(down).sum::<usize>() as f64 / runs.len() as f64
}

#[test]
fn a_guest_or_role_is_down_as_long_as_a_vm_of_a_group() {
    let [(proxmox, _), _, (windows, _), _] = managed();
    let policies = ["conditional", "freeze", "failover", "migrate"];
    let mut cases =
        Vec::from(policies.map(|policy| (&proxmox, vec![GUEST, ("ha.shutdown_policy", policy)])));
    cases.push((&windows, vec![ROLE]));
    let mut differences = Vec::new();
    for (design, mut settings) in cases {
        settings.push(("node.vm.count", "1"));
        let lab = Lab::with(&format!("{design}{SINGLE}"), &settings);
        for (fault, end) in [
            ("power_off", "start"),
            ("stop", "start"),
            ("freeze", "thaw"),
            ("cut", "heal"),
        ] {
            for nodes in ["'h1'", "'h1', 'h2'", "'h2', 'h3'", "'h'"] {
                for end_s in [620, 2400] {
                    let begin = format!("{{ at = '600s', do = '{fault}', nodes = [{nodes}] }}");
                    let on = if end == "heal" {
                        String::new()
                    } else {
                        format!(", nodes = [{nodes}]")
                    };
                    let runs = lab.replay(
                        &script(&[&begin, &format!("{{ at = '{end_s}s', do = '{end}'{on} }}")]),
                        3,
                    );
                    let [single, group] =
                        ["single", "every"].map(|service| mean_downtime(&runs, service));
                    if (fault, nodes) == ("power_off", "'h1'") {
                        within(&[single], 60.0, 320.0);
                    }
                    // The hosts that start them have their rounds at different times.
                    if (single - group).abs() >= 10.0 {
                        differences.push(format!(
                            "{settings:?}, {begin} until {end_s}: {single} against {group}"
                        ));
                    }
                }
            }
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn a_guest_or_role_restarts_with_the_vms_of_a_group_in_every_run() {
    let [(proxmox, _), _, (windows, _), _] = managed();
    for (design, single) in [(proxmox, GUEST), (windows, ROLE)] {
        let lab = Lab::with(&format!("{design}{SINGLE}"), &[single]);
        for fault in ["power_off", "freeze", "cut"] {
            for run in lab.replay(&script(&[&OFF.replace("power_off", fault)]), 5) {
                let [alone, group] = ["single", "every"].map(|service| run.first_outage(service));
                assert!(
                    alone > 30.0 && (alone - group).abs() < 10.0,
                    "{single:?}, {fault}: {alone} against {group}"
                );
            }
        }
    }
}
