//! Load balancers and virtual IPs: their scripts, stated facts and limits.

use super::case::Case;
use crate::support::program::{folder, run, succeeds};

const PROXY: &str =
    "listen web\n bind :80\n server a 192.0.2.1:81 check\n server b 192.0.2.2:81 check\n";

fn router(more: &str) -> String {
    format!(
        "vrrp_instance A {{\n virtual_router_id 7\n virtual_ipaddress {{ 192.0.2.9 }}\n{more}\n}}\n"
    )
}

#[test]
fn a_lone_balancer_is_reported_once_unless_a_second_is_stated() {
    let case = Case::stored("database");
    let text = succeeds(&["audit", &case.path, "--no-cost"]);
    assert!(text.contains("Q0209") && !text.contains("Q9001"), "{text}");
    assert!(
        !case
            .with(&["--members=haproxy=2"])
            .findings()
            .contains(&"Q0209")
    );
}

#[test]
fn stated_addresses_reach_the_rules() {
    let case = Case::of("rule-addresses", &[("haproxy.cfg", PROXY)]);
    assert!(!case.findings().contains(&"Q0212"));
    let case = case.with(&["--address=a=192.0.2.1", "--address=a=192.0.2.2"]);
    assert!(case.findings().contains(&"Q0212"));
}

#[test]
fn a_script_that_stops_keepalived_needs_no_weight() {
    let text = format!(
        "vrrp_script c {{\n script /opt/c.sh\n weight 2\n}}\n{}",
        router("track_script { c }")
    );
    for (action, weight) in [("exit 1", 2), ("systemctl stop keepalived", 0)] {
        let script = format!("#!/bin/sh\npidof nginx || {action}\n");
        let case = Case::of(
            &format!("script-weight-{weight}"),
            &[("keepalived.conf", &text), ("c.sh", &script)],
        );
        assert_eq!(
            case.scenario()["protocol"]["keepalived"]["track_script"]["weight"],
            weight
        );
        assert_eq!(case.findings().contains(&"Q0104"), weight == 2);
    }
}

#[test]
fn a_firewall_mark_or_a_variable_is_reached_by_the_virtual_ip() {
    let text =
        router("") + "virtual_server fwmark 1 {\n real_server 192.0.2.5 21 {\n weight 1\n }\n}\n";
    let files = [
        ("keepalived.conf", text),
        ("haproxy.cfg", PROXY.replace(":80", "${VIP}:80")),
    ];
    assert_eq!(
        Case::of("any-address", &files)
            .text()
            .matches("any(vip & ")
            .count(),
        2
    );
}

#[test]
fn what_the_scenario_may_lack_is_a_guess() {
    for (guess, path, text) in [
        (
            "script-limit",
            "up.sh",
            "#!/bin/sh\nfor i in {1..1001}; do echo $i; done\n",
        ),
        (
            "hosts-not-modelled",
            "inventory.ini",
            "[store]\nfiles1 ansible_host=192.0.2.7\n",
        ),
        (
            "keepalived-not-among-peers",
            "keepalived.conf",
            &router("unicast_peer {\n192.0.2.5\n192.0.2.6\n}"),
        ),
    ] {
        let case = Case::of(
            &format!("lacks-{guess}"),
            &[("haproxy.cfg", PROXY), (path, text)],
        );
        assert!(case.guesses().contains(&guess), "{guess}");
    }
}

#[test]
fn too_many_hosts_are_refused() {
    let root = folder("too-many-hosts");
    for host in 0..301 {
        let etc = root.join(format!("lb{host}/etc"));
        std::fs::create_dir_all(&etc).expect("created");
        std::fs::write(etc.join("keepalived.conf"), router("")).expect("written");
    }
    assert!(
        run(&["audit", &root.to_string_lossy()])
            .stderr
            .contains("at most 300")
    );
}
