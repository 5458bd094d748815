//! The remedies for overload.

use crate::support::program::{folder, succeeds};
use serde_json::Value;

/// Losing one of three servers starts a retry storm, which lasts until an operator ends it.
const STORM: &str = r#"
schema = 1
name = "storm"
node = [{ name = "web", count = 3, mtbf = "60d", mttr = "2min" }]
run = { replications = 8, horizon = "1y" }
[service.api]
up = "any(node.up)"
[service.api.demand]
rate = "240/s"
per_server = "100/s"
time = "40ms"
timeout = "1s"
retry = { attempts = 3, backoff = "100ms" }
cancels = false
operator = { after = "2h" }
"#;

fn written(test: &str, text: &str) -> String {
    let path = folder(test).join("design.toml");
    std::fs::write(&path, text).expect("written");
    path.to_string_lossy().into_owned()
}

fn result(line: &[&str]) -> Value {
    serde_json::from_str(&succeeds(&[line, &["--format=json"]].concat())).expect("JSON")
}

fn change<'a>(advice: &'a Value, id: &str) -> Option<&'a Value> {
    let mut changes = advice["changes"].as_array().expect("changes").iter();
    changes.find(|change| change["id"] == id)
}

#[test]
fn remedies_end_a_retry_storm_and_run_as_printed() {
    let path = written("advise-storm", STORM);
    let advice = result(&["advise", &path]);
    assert_eq!(advice["ranked_by"], "requests");
    for id in [
        "retry-budget",
        "fewer-attempts",
        "retry-backoff",
        "autoscaling",
    ] {
        assert_eq!(change(&advice, id).expect(id)["applies"], true, "{id}");
    }
    for id in [
        "cancel-abandoned",
        "bounded-queue",
        "load-shedding",
        "operator-sheds-load",
    ] {
        let saved = &change(&advice, id).expect(id)["saved_failed_share"];
        assert!(saved["low"].as_f64() > Some(0.0), "{id}: {saved}");
    }
    for id in ["warm-standby", "longer-check-timeout", "autoscaling-limit"] {
        assert!(change(&advice, id).is_none(), "{id}");
    }
    let shedding = change(&advice, "load-shedding").expect("tried");
    let set = shedding["set"][0].as_str().expect("an override");
    let run = result(&["run", &path, "--set", set]);
    let failed = &run["services"]["api"]["load"]["failed_share"];
    assert_eq!(failed["estimate"], shedding["failed_share"]["estimate"]);
}

#[test]
fn nothing_is_remedied_without_overload() {
    let path = written("advise-calm", &STORM.replace("240/s", "20/s"));
    assert!(change(&result(&["advise", &path]), "retry-budget").is_none());
}

#[test]
fn a_tier_gets_the_remedies_that_fit_it() {
    let tiers = "tiers.db = { on = 'node.up & db', per_server = '150/s', time = '20ms', \
                 writes = '10%', cold = { factor = 5, for = '10min' }, \
                 autoscale = { max = 4, delay = '10min' } }\n[load]\nunresponsive = '2s'";
    let group = "node = [{ name = 'db', count = 3, mtbf = '60d', mttr = '2min' }, ";
    let text = STORM
        .replace("node = [", group)
        .replace("rate =", "on = 'node.up & web'\nrate =");
    let path = written("advise-tiers", &format!("{text}{tiers}"));
    let ids = [
        "warm-standby-db",
        "autoscaling-limit-db",
        "autoscaling-sooner-db",
        "bounded-queue-db",
        "longer-check-timeout",
    ];
    let only = ids.map(|id| ["--change", id]).concat();
    let advice = result(&[&["advise", &path, "--replications=2"], &only[..]].concat());
    for id in ids {
        assert_eq!(change(&advice, id).expect(id)["applies"], true, "{id}");
    }
}

#[test]
fn redispatch_comes_with_a_connect_timeout_that_clients_wait_for() {
    let text = r#"
        schema = 1
        name = "pool"
        node = [{ name = "server", count = 4, mtbf = "0.1y", mttr = "1h" }, { name = "lb" }]
        run = { replications = 8, horizon = "1y" }
        process.haproxy = { on = "lb" }
        protocol.haproxy = { kind = "haproxy", on = "lb" }
        [service.api]
        up = "any(haproxy.serving)"
        demand = { rate = "100/s", on = "haproxy.pool", timeout = "1s" }
    "#;
    let advice = result(&[
        "advise",
        &written("advise-pool", text),
        "--change=redispatch",
    ]);
    let redispatch = change(&advice, "redispatch").expect("tried");
    assert!(
        redispatch["set"].to_string().contains("500ms"),
        "{redispatch}"
    );
    let [saved, left] = ["saved_failed_share", "failed_share"]
        .map(|key| redispatch[key]["estimate"].as_f64().expect("a number"));
    assert!(saved > 10.0 * left, "{redispatch}");
}
