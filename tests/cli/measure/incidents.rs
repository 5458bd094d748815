//! The scenarios of `scenarios/overload/`: each overload outlasts its trigger, unless remedied.

use super::model;
use super::timeline::Timeline;
use serde_json::Value;

const MINUTE: f64 = 60.0;

fn replay(scenario: &str, script: &str, set: &[(&str, &str)]) -> Value {
    let read = |name: &str| {
        let root = env!("CARGO_MANIFEST_DIR");
        std::fs::read_to_string(format!("{root}/scenarios/overload/{name}.toml")).expect(name)
    };
    model::replay(&read(scenario), set, &read(&format!("faults/{script}")))
}

/// In minutes: when the service works again, and the demand that has failed.
fn outcome(replay: &Value, service: &str) -> (f64, f64) {
    let timeline = Timeline::predicted(replay, service);
    let recovered = timeline.recovered_at().unwrap_or(f64::INFINITY);
    println!("recovers at {recovered} s, lost {} s", timeline.lost_s());
    (recovered / MINUTE, timeline.lost_s() / MINUTE)
}

/// The changes of a signal.
fn changes<'a>(replay: &'a Value, signal: &str) -> &'a [Value] {
    replay["signals"][signal].as_array().expect(signal)
}

fn is_empty(change: &Value) -> bool {
    change["nodes"].as_array().expect("nodes").is_empty()
}

fn dynamodb(set: &[(&str, &str)]) -> (f64, f64) {
    let replay = replay("dynamodb-2015", "network-disruption", set);
    outcome(&replay, "membership")
}

#[test]
fn dynamodb_stays_down_until_operators_pause_requests() {
    // The network is disrupted from minute 10 to minute 11.
    let (recovered, lost) = dynamodb(&[]);
    assert!((177.0..180.0).contains(&recovered) && lost > 165.0);
    let later = [("service.membership.demand.operator.after", "1d")];
    assert_eq!(dynamodb(&later).0, f64::INFINITY);
}

#[test]
fn dynamodb_recovers_with_the_network_under_each_remedy() {
    for remedy in [
        ("service.membership.demand.retry.budget", "10%"),
        ("service.membership.demand.shed", "90%"),
        ("service.membership.demand.cancels", "true"),
        ("service.membership.demand.queue", "100"),
        ("nodes", "15"),
    ] {
        assert!(dynamodb(&[remedy]).0 < 12.0, "{remedy:?}");
    }
}

#[test]
fn github_fails_over_and_back_long_after_the_migration() {
    // The migration lasts from minute 10 to minute 12.
    let replay = replay("github-2012", "migration", &[]);
    let (recovered, lost) = outcome(&replay, "site");
    assert!(recovered == f64::INFINITY && lost > 45.0);
    let holders = changes(&replay, "pacemaker.MySQL").iter();
    let holders: Vec<&str> = holders
        .filter_map(|holder| holder["nodes"][0].as_str())
        .collect();
    assert_eq!(holders[..2], ["db1", "db2"]);
    assert!(holders[2..].contains(&"db1") && holders.len() > 20);
}

#[test]
fn github_recovers_slowly_in_maintenance_mode() {
    let (recovered, _) = outcome(&replay("github-2012", "maintenance-mode", &[]), "site");
    assert!((45.0..60.0).contains(&recovered));
}

#[test]
fn github_recovers_with_the_migration_without_failover_or_with_warm_caches() {
    for remedy in [
        ("pacemaker.resource.Check.on_fail", "ignore"),
        ("service.site.demand.cold.factor", "1.2"),
    ] {
        let (recovered, _) = outcome(&replay("github-2012", "migration", &[remedy]), "site");
        assert!(recovered < 14.0, "{remedy:?}");
    }
}

#[test]
fn health_checks_remove_the_remaining_servers_from_the_pool() {
    // One server is stopped from minute 5 to minute 7; the operator needs 30 minutes.
    let replay = replay("health-checks", "one-server", &[]);
    let pool = changes(&replay, "balancer.pool").iter();
    let late = |change: &&Value| change["t_s"].as_f64() > Some(20.0 * MINUTE);
    assert!(pool.filter(late).any(is_empty));
    let (recovered, lost) = outcome(&replay, "api");
    assert!((35.0..38.0).contains(&recovered) && lost > 25.0);
}

#[test]
fn load_shedding_or_a_spare_server_keeps_the_pool_filled() {
    for remedy in [("service.api.demand.shed", "90%"), ("node.web.count", "4")] {
        let replay = replay("health-checks", "one-server", &[remedy]);
        assert!(!changes(&replay, "balancer.pool").iter().any(is_empty));
        assert!(outcome(&replay, "api").0 < 7.5, "{remedy:?}");
    }
}
