//! Which variants `advise` makes of a design, and what becomes of those that cannot be built.

use super::{advise, change, end, written};
use crate::support::program::{folder, run, succeeds};
use serde_json::{Value, json};

const PAIR: &str = "[[node]]\nname = 'web'\ncount = 2\n\
    failure = { dist = 'exponential', mean = '990h' }\nrepair = { dist = 'exponential', mean = '10h' }\n\
    [service.site]\nup = 'any(node.up)'\n";

fn saved(report: &Value, id: &str) -> f64 {
    end(&change(report, id)["saved_minutes_per_year"], "estimate")
}

#[test]
fn names_and_file_names_may_have_any_character() {
    let file = folder("advise-names").join("it's a \"file\".toml");
    let name = format!("customer's \\\"shop\\\" \\\\ {}", "x".repeat(78));
    std::fs::write(&file, format!("schema = 1\nname = \"{name}\"\n{PAIR}")).expect("written");
    let report = advise(&[file.to_str().expect("UTF-8")]);
    let minutes = (1e-4 - 1e-6) * 525_960.0;
    assert!((saved(&report, "one-more-node") / minutes - 1.0).abs() < 0.01);
    assert_eq!(change(&report, "service-contract")["applies"], true);
}

#[test]
fn a_change_applies_on_top_of_set() {
    let path = written("set", PAIR);
    let repair = "node.web.repair={ dist = 'exponential', mean = '20h' }";
    let report = advise(&[&path, "--set", "nodes=3", "--set", repair]);
    let down = |repair_h: f64, n| (repair_h / (990.0 + repair_h)).powi(n) * 525_960.0;
    for (id, left) in [
        ("one-more-node", down(20.0, 4)),
        ("service-contract", down(4.0, 3)),
    ] {
        assert!(
            (saved(&report, id) / (down(20.0, 3) - left) - 1.0).abs() < 0.01,
            "{id}"
        );
    }
}

#[test]
fn a_variant_that_cannot_be_built_is_an_error() {
    // The second switch would take the name of the node.
    let clash = "[[node]]\nname = 'tor_second'\n[[component]]\nname = 'tor'\nkind = 'switch'\n\
        failure = '1y'\nrepair = '1h'\n[service.site]\nup = 'any(net.clients)'\n";
    let path = written("clash", clash);
    let advised = run(&[
        "advise",
        &path,
        "--change=second-switch",
        "--replications=4",
    ]);
    let planned = run(&["plan", &path, "--target=99.99999%", "--replications=4"]);
    for ran in [advised, planned] {
        assert_eq!(ran.code, Some(2));
        assert!(ran.stderr.contains("second-switch"), "{}", ran.stderr);
        assert!(ran.stdout.contains("is incomplete"), "{}", ran.stdout);
        assert!(!ran.stdout.contains("No design"), "{}", ran.stdout);
    }
    assert_eq!(
        run(&["advise", &path, "--designs=missing.toml"]).code,
        Some(2)
    );
}

#[test]
fn the_single_database_gets_a_second_node() {
    let report = advise(&["tests/data/plan/tiers.toml"]);
    assert_eq!(report["changes"][0]["set"], json!(["node.db.count=2"]));
    let down = 8.0 / 8774.0;
    let minutes = (down - down * down) * 525_960.0;
    assert!((saved(&report, "one-more-node-db") / minutes - 1.0).abs() < 0.01);
}

#[test]
fn changes_for_an_overloaded_service_are_ranked_by_failed_requests() {
    let report = advise(&["tests/data/plan/capacity.toml", "--set=nodes=2"]);
    assert_eq!(report["ranked_by"], "requests");
    let first = &report["changes"][0];
    assert_eq!(first["id"], "one-more-node");
    assert!((end(&first["saved_failed_share"], "estimate") - 0.25).abs() < 0.01);
}

/// Each design has a slow timer that no entry of the catalogue shortens.
#[test]
fn the_timer_that_explain_names_is_shortened() {
    let nodes = "[[node]]\nname = 'n'\ncount = 3\nfailure = { dist = 'exponential', mean = '1y' }\nrepair = '4h'\n";
    for (name, parts, setting) in [
        (
            "election",
            "[process.etcd]\n[protocol.etcd]\nkind = 'raft'\nelection_timeout = '40s'\n\
             [service.s]\nup = 'any(etcd.writable)'",
            "etcd.election_timeout=20s",
        ),
        (
            "ttl",
            "[process.patroni]\n[process.postgres]\n[protocol.pg]\nkind = 'patroni'\nttl = '240s'\n\
             use_pg_rewind = true\nstore = 'etcd.writable'\n[process.etcd]\n[protocol.etcd]\nkind = 'raft'\n\
             [service.s]\nup = 'any(pg.writable)'",
            "pg.ttl=60s",
        ),
        (
            "delay",
            "[process.app]\non = 'n1'\nrestart = 'always'\nrestart_delay = '20min'\n\
             failure = { dist = 'exponential', mean = '5d' }\n[service.s]\nup = 'any(proc.app)'",
            "process.app.restart_delay=300s",
        ),
    ] {
        let path = written(name, &format!("{nodes}{parts}\n"));
        let id = format!("tune-{}", setting.split('=').next().expect("a path"));
        let text = succeeds(&[
            "advise",
            &path,
            "--change",
            &id,
            "--replications=200",
            "--format=json",
        ]);
        let report: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(change(&report, &id)["set"], json!([setting]));
        let before = end(
            &report["baseline"]["s"]["downtime_minutes_per_year"],
            "estimate",
        );
        assert!(saved(&report, &id) > 0.2 * before, "{name}: {report}");
    }
}

#[test]
fn an_added_witness_fails_like_the_other_nodes() {
    let galera = "[[node]]\nname = 'db'\ncount = 3\nmtbf = '1y'\nmttr = '8h'\n[process.mariadb]\n\
        [protocol.galera]\nkind = 'galera'\n[service.write]\nup = 'any(galera.writable)'\n";
    let path = written("witness", galera);
    let report = advise(&[&path, "--change", "arbitrator"]);
    let set = change(&report, "arbitrator")["set"].to_string();
    assert!(set.contains("arbitrator"), "{set}");
    assert!(set.contains("1y") && set.contains("8h"), "{set}");
}
