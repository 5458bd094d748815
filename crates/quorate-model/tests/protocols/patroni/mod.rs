//! Patroni against the half of the measurements that its parameters were not fitted on
//! (`crates/quorate-model/tests/protocols/patroni/ORIGIN.md`). Rules that were not measured are in `cases.toml`.

mod gray;

use crate::support::{Lab, Timeline, agree, held_out, within};

const CSV: &str = include_str!("patroni.csv");
const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "db", count = 3 }, { name = "client" } ]
process = { etcd.on = "db", patroni.on = "db", postgres.on = "db", haproxy.on = "client" }
protocol.etcd = { kind = "raft", on = "db" }
# etcd is led from db1.
protocol.pg = { kind = "patroni", on = ["db2", "db1", "db3"], store = "etcd.writable", use_pg_rewind = true }
protocol.lb = { kind = "haproxy", on = "client", servers = "db", timeout.connect = "4s", check = { ok = "pg.leader", inter = "3s", timeout = "5s" } }
service.direct.up = "any(pg.writable)"
service.balanced.up = "any(lb.pool & pg.writable)"
service.only_primary.up = "any(lb.pool) and not any(lb.pool - pg.writable)"
"#;
const WITH_STORE_LEADER: (&str, &str) = ("pg.on", "db");
const SYNCHRONOUS: (&str, &str) = ("pg.synchronous_mode", "true");
const PARTITION: &str =
    "do = 'cut', link = ['db2', 'db1'] }, { at = '60s', do = 'cut', link = ['db2', 'db3']";
const NO_QUORUM: &str = "do = 'kill', process = 'etcd', nodes = ['db1', 'db3'] }, { at = '105s', do = 'start', process = 'etcd', nodes = ['db']";

type Metric = (&'static str, fn(&Timeline<'_>) -> f64);

const GAP: Metric = ("write_gap_s", |run| run.first_outage("direct"));
const BALANCED: Metric = ("haproxy_gap_s", |run| run.first_outage("balanced"));
const LAST_WRITE: Metric = ("old_last_write_s", |run| {
    run.service_changes("direct", "down", 0.0)[0] - 60.0
});
const NEW_PRIMARY: Metric = ("new_first_write_s", |run| {
    run.first_where("pg.writable", 60.0, |now| !now.is_empty() && now != ["db2"])
        .unwrap()
        - 60.0
});
const LOST: Metric = ("lost_rows", |run| {
    (5.0 * run.losses.iter().sum::<f64>()).round()
});

fn played(set: &[(&str, &str)], fault: &str, (_, of): Metric) -> Vec<f64> {
    let script = format!("until = '5min'\nfault = [{{ at = '60s', {fault} }}]");
    Lab::with(DESIGN, set)
        .replay(&script, 400)
        .iter()
        .map(of)
        .collect()
}

fn compare(experiment: &str, set: &[(&str, &str)], fault: &str, metrics: &[Metric]) {
    for metric in metrics {
        let lab = held_out(CSV, experiment, metric.0);
        assert_eq!(lab.len(), 16);
        agree(
            &format!("{experiment} {}", metric.0),
            &lab,
            &played(set, fault, *metric),
        );
    }
}

#[test]
fn a_killed_primary_is_started_again_at_the_next_loop() {
    compare(
        "primary_killed",
        &[],
        "do = 'kill', process = 'postgres', nodes = ['db2']",
        &[GAP, BALANCED, LOST],
    );
}

#[test]
fn postgres_keeps_accepting_writes_after_its_patroni_is_killed() {
    let fault = "do = 'kill', process = 'patroni', nodes = ['db2'] }, { at = '106s', do = 'start', process = 'patroni', nodes = ['db2']";
    compare("patroni_killed", &[], fault, &[NEW_PRIMARY, BALANCED, LOST]);
}

#[test]
fn a_frozen_primary_is_replaced_and_may_retake_the_leader_lock() {
    let both = |verb, at| {
        format!(
            "do = '{verb}', process = 'patroni', nodes = ['db2'] }}, {{ at = '{at}s', do = '{verb}', process = 'postgres', nodes = ['db2']"
        )
    };
    let fault = format!(
        "{} }}, {{ at = '105s', {}",
        both("freeze", 60),
        both("thaw", 105)
    );
    compare("primary_frozen", &[], &fault, &[GAP, BALANCED]);
    // A row or two of a moment as a second primary are below what the lab resolves.
    let coarse =
        |rows: Vec<f64>| -> Vec<f64> { rows.iter().map(|rows| (rows / 10.0).floor()).collect() };
    let (lab, model) = (
        coarse(held_out(CSV, "primary_frozen", LOST.0)),
        coarse(played(&[], &fault, LOST)),
    );
    assert!(
        [&lab, &model]
            .iter()
            .all(|lost| lost.iter().any(|tens| *tens > 5.0))
    );
    agree("primary_frozen lost_rows", &lab, &model);
}

#[test]
fn failover_after_primary_power_loss_matches_measurements() {
    compare(
        "power_off",
        &[],
        "do = 'power_off', nodes = ['db2']",
        &[GAP, BALANCED, LOST],
    );
}

#[test]
fn failover_after_losing_primary_and_etcd_leader_matches_measurements() {
    compare(
        "power_off_store_leader",
        &[WITH_STORE_LEADER],
        "do = 'power_off', nodes = ['db1']",
        &[GAP, BALANCED, LOST],
    );
}

#[test]
fn the_primary_steps_down_when_etcd_loses_quorum() {
    compare(
        "store_without_quorum",
        &[],
        NO_QUORUM,
        &[LAST_WRITE, GAP, BALANCED, LOST],
    );
}

#[test]
fn failsafe_mode_keeps_the_primary_when_etcd_loses_quorum() {
    within(
        &held_out(CSV, "failsafe_store_without_quorum", GAP.0),
        0.0,
        0.5,
    );
    within(
        &played(&[("pg.failsafe_mode", "true")], NO_QUORUM, BALANCED),
        0.0,
        0.0,
    );
}

#[test]
fn an_isolated_primary_loses_the_writes_accepted_before_it_steps_down() {
    compare(
        "partition",
        &[],
        PARTITION,
        &[LAST_WRITE, NEW_PRIMARY, GAP, BALANCED, LOST],
    );
}

#[test]
fn a_partition_in_synchronous_mode_matches_measurements() {
    compare(
        "synchronous_partition",
        &[SYNCHRONOUS],
        PARTITION,
        &[GAP, BALANCED, LOST],
    );
}

#[test]
fn commit_stall_after_losing_the_synchronous_standby_matches_measurements() {
    compare(
        "synchronous_standby_off",
        &[SYNCHRONOUS, WITH_STORE_LEADER],
        "do = 'power_off', nodes = ['db2']",
        &[GAP, LOST],
    );
}

#[test]
fn a_switchover_is_quicker_than_the_checks_of_haproxy() {
    // The client's connection stays with the old primary until that is marked down.
    let kept: Metric = (BALANCED.0, |run| run.first_outage("only_primary"));
    compare(
        "switchover",
        &[],
        "do = 'operator', action = 'switchover', nodes = ['db3']",
        &[GAP, kept, LOST],
    );
}

#[test]
fn the_primary_takes_the_key_again_after_etcd_has_revoked_its_leases() {
    let script = "until = '5min'\nfault = [{ at = '60s', do = 'disk', nodes = ['db1'], state = 'stalled', lasts = '2min' }]";
    for run in Lab::with(DESIGN, &[("etcd.release", "3.4.23")]).replay(script, 8) {
        let revoked = run.first("etcd.leases", &[], 60.0).expect("a revocation");
        assert_eq!(run.first("pg.key", &[], 60.0), Some(revoked));
        assert_eq!(run.members("pg.key", revoked + 1.0), ["db2"]);
        assert!(run.service_changes("direct", "down", 0.0).is_empty());
    }
}
