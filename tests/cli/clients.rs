//! What results say about the clients of a path.

use crate::support::program::{folder, run};

const PAIR: &str = "schema = 1\nname = 'pair'\nnode = [{ name = 'web', count = 2 }]\n\
    process.app = {}\nservice.site.path = ['hosts', 'proc.app']\n";
const POWER_OFF: &str = "fault = [{ at = '60s', do = 'power_off', nodes = ['web1'] }]";
const DNS: &str = "--set=service.site.path=['dns', 'proc.app']";

/// All output of a replay in which the first host loses power, on one line.
fn replay(name: &str, options: &[&str]) -> String {
    let folder = folder(&format!("clients-{name}"));
    let [scenario, script] = [("pair.toml", PAIR), ("off.toml", POWER_OFF)].map(|(file, text)| {
        std::fs::write(folder.join(file), text).expect("written");
        folder.join(file).display().to_string()
    });
    let ran = run(&[&["replay", &scenario, &script], options].concat());
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    Vec::from_iter((ran.stdout + &ran.stderr).split_whitespace()).join(" ")
}

#[test]
fn a_connect_timeout_that_outlasts_the_request_is_named() {
    let late = replay("late", &[]);
    let early = replay("early", &["--set=clients.connect_timeout=2s"]);
    for part in ["does not fail over", "time out on unresponsive hosts"] {
        assert!(late.contains(part), "{late}");
        assert!(!early.contains(part), "{early}");
    }
}

#[test]
fn a_pool_that_waits_for_a_dead_host_is_the_reason() {
    let text = replay("pool", &["--set=clients.connections=pooled"]);
    assert!(text.contains("still retransmit"), "{text}");
}

#[test]
fn the_timers_of_dns_are_stated_or_said_to_have_no_effect() {
    let (ttl, unused) = ("--set=clients.dns.ttl=5s", "`clients.dns` has no effect");
    assert!(replay("no-dns", &[ttl]).contains(unused));
    let text = replay("dns", &[DNS, ttl, "--details"]);
    assert!(!text.contains(unused), "{text}");
    assert!(text.contains("30.0 s after a failure"), "{text}");
}

#[test]
fn clients_are_not_listed_as_a_system_of_the_design() {
    let ran = run(&[
        "run",
        "@galera-3/with-haproxy",
        "--replications=2",
        "--format=json",
    ]);
    let result: serde_json::Value = serde_json::from_str(&ran.stdout).expect("JSON");
    let design = result["design"].to_string();
    assert!(
        design.contains("HAProxy") && !design.contains("_clients"),
        "{design}"
    );
}
