//! Requests that a load balancer sends to a server whose failure it has not detected yet.

use crate::support::program::{folder, run};
use serde_json::Value;

/// Four servers that fail 40 times a year in all, and 100 requests a second.
const POOL: &str = r#"
schema = 1
name = "pool"
node = [{ name = "server", count = 4, mtbf = "0.1y", mttr = "1h" }, { name = "lb" }]
process.app = { on = "server", restart = "always", start = "30s" }
process.haproxy = { on = "lb" }
protocol.haproxy = { kind = "haproxy", on = "lb", check = { ok = "proc.app" } }
signals.working = "haproxy.pool & proc.app"
[service.api]
up = "any(haproxy.serving)"
demand = { rate = "100/s", on = "haproxy.pool", timeout = "10s" }
"#;

/// Failures a year x 11 s until detection x rate / servers.
const BY_ARITHMETIC: f64 = 40.0 * 11.0 * 100.0 / 4.0;

/// The failed requests of a year over [`BY_ARITHMETIC`], and the warnings.
fn failed(test: &str, text: &str, set: &[&str]) -> (f64, String) {
    let path = folder(test).join("pool.toml");
    std::fs::write(&path, text).expect("written");
    let path = path.to_string_lossy();
    let mut line = vec!["run", &path, "--engine=simulate", "--format=json"];
    line.extend(["--replications=4", "--horizon=5y"]);
    line.extend(set.iter().flat_map(|setting| ["--set", setting]));
    let ran = run(&line);
    assert_eq!(ran.code, Some(0), "{set:?}: {}", ran.stderr);
    let result: Value = serde_json::from_str(&ran.stdout).expect("JSON");
    let failed = &result["services"]["api"]["load"]["failed_requests_per_year"]["estimate"];
    (
        failed.as_f64().expect("a number") / BY_ARITHMETIC,
        ran.stderr,
    )
}

fn variant(test: &str, from: &str, to: &str) -> f64 {
    assert!(POOL.contains(from));
    failed(test, &POOL.replace(from, to), &[]).0
}

#[test]
fn a_dead_server_fails_its_share_until_it_is_detected() {
    let test = "pool-dead";
    let (plain, _) = failed(test, POOL, &[]);
    assert!((plain - 1.0).abs() < 0.1, "{plain}");
    let on = "on = \"haproxy.pool\"";
    let by_hand = "success = 'share(haproxy.pool - haproxy.failing, haproxy.pool)'\ndemand =";
    for (from, to, factor) in [
        (on, "on = 'working'", 1.0),
        ("demand =", by_hand, 1.0),
        ("demand =", "success = '1'\ndemand =", 0.0),
        (on, "on = 'node.up & server'", 0.0),
        (
            on,
            "on = 'lb', tiers.app = { on = 'working', calls = 0.3 }",
            0.3,
        ),
    ] {
        let found = variant(test, from, to);
        assert!((found - factor * plain).abs() < 1e-3, "{to}: {found}");
    }
}

#[test]
fn redispatch_saves_the_requests_whose_client_still_waits() {
    let with = |settings: &str, timeout: &str| {
        let text = POOL.replace("check =", &format!("{settings}, check ="));
        failed("pool-redispatch", &text.replace("10s", timeout), &[])
    };
    let (saved, warnings) = with("redispatch = true", "10s");
    assert!(saved < 1e-3 && warnings.is_empty(), "{saved} {warnings}");
    assert!(with("redispatch = true, retries = 0", "10s").0 > 0.9);
    // Only the third retry goes elsewhere, after 15 s.
    assert!(with("redispatch = true, balance = 'source'", "10s").0 > 0.9);
    let (too_late, warnings) = with("redispatch = true", "1s");
    assert!(too_late > 0.9 && warnings.contains("timeout.connect"));
}

#[test]
fn undetected_failures_are_not_called_overload() {
    let path = folder("pool-cause").join("pool.toml");
    let text = POOL.replace("timeout =", "per_server = '33/s', queue = 500, timeout =");
    let text = text.replace("\"1h\"", "\"1min\"");
    std::fs::write(&path, text).expect("written");
    let path = path.to_string_lossy();
    let text = run(&["run", &path, "--engine=simulate", "--replications=4"]).stdout;
    assert!(!text.contains("Overload causes"), "{text}");
}

#[test]
fn a_dead_pod_fails_its_share_until_its_node_is_not_ready() {
    let design = "@kubernetes/3-control";
    let demand = "service.api={ up = 'any(k8s.web)', demand = { rate = '100/s' } }";
    let by_hand = "service.api.success=ratio(level(k8s.web.available), level(k8s.web.endpoints))";
    let text = format!("extends = '{design}'\nname = 'pods'\n");
    let (derived, _) = failed("pool-pods", &text, &[demand]);
    assert!(derived > 0.0);
    assert_eq!(derived, failed("pool-pods", &text, &[demand, by_hand]).0);
}
