//! The summary of `audit`.

use super::{assert_colour, follow, korean, next_command, summary, unwrapped};
use crate::support::program::{folder, run, succeeds};

const DATABASE: &str = "tests/data/clusters/database";

#[test]
fn the_finding_with_the_most_downtime_comes_first() {
    let arguments = [
        "audit",
        DATABASE,
        "--replications=20",
        "--horizon=1y",
        "--profile=commodity-server",
    ];
    let text = summary(&arguments, 30);
    assert!(text.starts_with(
        "The audit found 0 errors, 2 warnings and 1 note.\nThe most effective fix saves"
    ));
    assert!(text.contains("saves the orders service"), "{text}");
    let place = |words: &str| text.find(words).unwrap_or_else(|| panic!("{text}"));
    assert!(place("haproxy.cfg:8:") < place("haproxy.cfg:7:"));
    assert!(
        follow(&text, &[])
            .stdout
            .contains("single point of failure")
    );
    assert!(korean(&arguments, 30).contains("경고 2건"));
    let details = succeeds(&[&arguments[..], &["--details"]].concat());
    assert!(details.contains("warning[Q0209]") && details.contains("8 |     bind"));
}

#[test]
fn a_downtime_that_was_not_simulated_is_not_called_small() {
    let arguments = ["audit", DATABASE, "--no-cost"];
    let text = summary(&arguments, 30);
    assert!(text.contains("?: not simulated"), "{text}");
    assert!(!text.contains("significant") && !text.contains("largest"));
    assert_colour(&arguments);
    assert_eq!(
        run(&[&arguments[..], &["--fail-on=warning"]].concat()).code,
        Some(1)
    );
}

#[test]
fn a_clean_audit_suggests_import_as_the_next_command() {
    let place = folder("audit-clean");
    for host in ["a", "b", "c"] {
        let members = "a=http://a:2380,b=http://b:2380,c=http://c:2380";
        let text = format!(
            "name: {host}\ndata-dir: /var/lib/etcd\npre-vote: true\ninitial-cluster: {members}\ninitial-cluster-state: existing\nauto-compaction-retention: '1'\n"
        );
        std::fs::write(place.join(format!("{host}.yml")), text).expect("written");
    }
    let text = summary(&["audit", &place.to_string_lossy(), "--replications=2"], 30);
    assert!(
        text.starts_with("No audit rule found a problem.\n"),
        "{text}"
    );
    assert_eq!(next_command(&text)[0], "import");
    assert!(follow(&text, &[]).stdout.contains("[[node]]"));
}

#[test]
fn errors_come_first_with_one_row_per_rule_and_unread_files_are_cautions() {
    let place = folder("audit-screen");
    for host in 0..30 {
        let etc = place.join(format!("lb{host}/etc"));
        std::fs::create_dir_all(&etc).expect("a folder");
        let closed = if host == 29 { "" } else { "}\n" };
        let text = format!("vrrp_instance A{host} {{\n  state MASTER\n  priority 5\n{closed}");
        std::fs::write(etc.join("keepalived.conf"), text).expect("written");
    }
    let refused = "listen web\n  bind :80\n  timeout connect soon\n  server a web1:80\n";
    std::fs::write(place.join("lb9/etc/haproxy.cfg"), refused).expect("written");
    std::fs::write(place.join("image.bin"), [0, 1, 2, 255, 254, 0, 7]).expect("written");
    let text = summary(&["audit", &place.to_string_lossy(), "--no-cost"], 30);
    let table = text
        .lines()
        .skip_while(|line| !line.starts_with("Severity"));
    assert!(
        table.take(2).any(|line| line.starts_with("error")),
        "{text}"
    );
    let text = unwrapped(&text);
    for words in ["and 28 more:", "1 syntax error", "1 file was skipped"] {
        assert!(text.contains(words), "{text}");
    }
}
