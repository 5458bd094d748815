//! Failures destroy copies: every template reports its permanent loss, and the RPO covers a destroyed server.

use crate::{ask, json, template, unwrapped};
use rand::SeedableRng;
use rand::seq::index::sample;
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::Value;

const YEAR_S: f64 = 365.25 * 86_400.0;
const HOUR_S: f64 = 3600.0;
/// The share that the templates state.
const DESTROYED: f64 = 0.05;
const FAILURES: [&str; 2] = ["--mtbf=1y", "--mttr=8h"];

fn recovery(scenario: &str, more: &[&str]) -> Value {
    json("run", scenario, &[more, &["--replications=10"]].concat())["disaster_recovery"][0].take()
}

fn cause(recovery: &Value, kind: &str) -> Value {
    let mut causes = recovery["causes"].as_array().expect("a list").iter();
    let found = causes.find(|cause| cause["cause"] == kind);
    found
        .unwrap_or_else(|| panic!("no {kind} in {recovery}"))
        .clone()
}

#[track_caller]
fn assert_within(found: &Value, expected: f64, tolerance: f64) {
    let ratio = found.as_f64().expect("a number") / expected;
    assert!((ratio - 1.0).abs() <= tolerance, "{found}, not {expected}");
}

/// The yearly rate at which the last of some `copies` is destroyed while the others are missing.
fn overlaps_per_year(copy_sets: f64, copies: i32, rebuild_s: f64) -> f64 {
    let missing = DESTROYED * (8.0 * HOUR_S + rebuild_s) / YEAR_S;
    copy_sets * f64::from(copies) * DESTROYED * missing.powi(copies - 1)
}

#[test]
fn every_template_with_data_loses_it_at_the_rate_of_its_copies_and_its_size() {
    // The template, its nodes, its copy sets, the copies in each, and the bytes copied in a second.
    let all = [
        ("galera", 2, 1.0, 2, 125e6),
        ("patroni", 2, 1.0, 2, 100e6),
        ("mongodb", 3, 1.0, 3, 100e6),
        ("group-replication", 3, 1.0, 3, 100e6),
        ("pacemaker-drbd", 2, 1.0, 2, 104_857_600.0),
        ("redis-sentinel", 3, 1.0, 3, 100e6),
        ("redis-cluster", 5, 5.0, 2, 100e6),
        ("etcd", 3, 1.0, 3, 100e6),
        ("kubernetes", 3, 1.0, 3, 100e6),
        ("kafka", 5, 1.0, 3, 100e6),
        ("proxmox-zfs", 2, 1.0, 2, 100e6),
        ("small-stack", 2, 1.0, 2, 100e6),
        ("three-tier", 2, 1.0, 3, 100e6),
        ("app+redis+galera", 3, 1.0, 3, 125e6),
    ];
    for (name, nodes, copy_sets, copies, rate) in all {
        let scenario = template(
            name,
            &[&format!("--nodes={nodes}"), FAILURES[0], FAILURES[1]],
        );
        let found = recovery(&scenario, &["--data-size=4TB", "--horizon=30d"]);
        assert_eq!(found["inputs"]["copies"], copies, "{name}");
        assert_within(&found["inputs"]["rebuild_s"], 4e12 / rate, 1e-6);
        let expected = overlaps_per_year(copy_sets, copies, 4e12 / rate);
        assert_within(&found["permanent_loss_per_year"], expected, 0.01);
    }
}

#[test]
fn a_witness_holds_no_copy() {
    for name in ["galera", "patroni", "mongodb", "redis-sentinel"] {
        let found = recovery(&template(name, &FAILURES), &["--nodes=2+witness"]);
        assert_eq!(found["inputs"]["copies"], 2, "{name}");
    }
}

#[test]
fn one_server_is_the_least_safe_and_the_result_says_what_needs_backups() {
    let scenario = template("galera", &FAILURES);
    let said = unwrapped(&ask("compare", &scenario, &["--nodes=1,3", "--replications=10"]).stdout);
    // 1 - exp(-0.05)
    assert!(
        said.contains("All copies lost, chance a year 4.9%"),
        "{said}"
    );
    assert!(said.contains("Keep backups: losses by fire"), "{said}");
    let gate = ask("gate", &scenario, &["--nodes=1", "--rpo=1d"]);
    assert_eq!(gate.code, Some(1));
    assert!(
        unwrapped(&gate.stdout).contains("a single copy and no backup"),
        "{}",
        gate.stdout
    );
}

#[test]
fn destroyed_copies_leave_the_downtime_of_a_template_as_it_is() {
    let downtime = |destroyed: &str| {
        let set = format!("--set=data.tables.destroyed={destroyed}");
        let found = json(
            "run",
            &template("galera", &["--nodes=1"]),
            &[&set, "--replications=10"],
        );
        found["services"]["write"]["unavailability"]["estimate"]
            .as_f64()
            .expect("a number")
    };
    assert_eq!(downtime("0%"), downtime("50%"));
}

/// Without a majority of etcd, it never fails over, and so no failover loses a write.
const PAIR: &str = r#"
schema = 1
name = "pair"
node = [{ name = "db", count = 2, mtbf = "2y", mttr = "1h" }]
process = { etcd = {}, patroni = {}, postgres = {} }
protocol.etcd.kind = "raft"
protocol.pg = { kind = "patroni", store = "etcd.writable", lag = "40s" }
service.write = { up = "any(pg.writable)", rpo = "10s" }
"#;

#[test]
fn a_destroyed_primary_loses_the_lag_even_if_it_never_fails_over() {
    let found = recovery(PAIR, &[]);
    let server = cause(&found, "server_loss");
    assert_eq!(server["rpo_s"], 40.0);
    assert_within(&server["per_year"], DESTROYED / 2.0, 1e-9);
    assert_eq!(ask("gate", PAIR, &[]).code, Some(1));
    let synchronous = recovery(PAIR, &["--set=pg.synchronous_mode=true"]);
    assert_eq!(cause(&synchronous, "server_loss")["rpo_s"], 0.0);
}

#[test]
fn an_uncertain_lag_counts_with_its_ninetieth_percentile() {
    let uncertain = PAIR.replace("\"40s\"", "{ between = [\"1s\", \"100s\"] }");
    let server = cause(&recovery(&uncertain, &[])["expected"], "server_loss");
    // The ends are 1.645 standard deviations from the median of 10 s, and that percentile is 1.282.
    assert_within(&server["rpo_s"], 10.0 * 10.0_f64.powf(1.282 / 1.645), 0.1);
}

#[test]
fn two_hosts_that_replicate_periodically_lose_a_period() {
    let found = recovery(
        &template("proxmox-zfs", &["--nodes=2"]),
        &["--set=witness=false"],
    );
    assert_eq!(cause(&found, "server_loss")["rpo_s"], 900.0);
}

#[test]
fn shards_without_replicas_have_a_single_copy() {
    let shards = r#"
        schema = 1
        name = "shards"
        node = [{ name = "redis", count = 3, mtbf = "2y", mttr = "1h" }]
        process.redis_server = {}
        protocol.shards = { kind = "redis_cluster", appendonly = true }
        service.write = { up = "any(shards.whole)", rpo = "1y" }
    "#;
    assert_eq!(
        cause(&recovery(shards, &[]), "only_copy")["permanent_loss"],
        1.0
    );
}

/// The hosts of each placement group as bits: 100 groups for each of a host's four OSDs, with three copies.
fn placement_groups(hosts: usize, is_allowed: &dyn Fn(u32) -> bool) -> Vec<u32> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let draw = || {
        sample(&mut random, hosts, 3)
            .iter()
            .map(|host| 1_u32 << host)
            .sum::<u32>()
    };
    let allowed = std::iter::repeat_with(draw).filter(|group| is_allowed(*group));
    allowed.take(hosts * 400 / 3).collect()
}

/// The probability that some group has lost all copies after `size` random hosts have failed, by enumeration.
fn loss_in_a_burst(groups: &[u32], hosts: usize, size: usize, destroyed: f64) -> f64 {
    let size = size.min(hosts) as u32;
    let all_sets = || 0..1_u32 << hosts;
    let bursts = Vec::from_iter(all_sets().filter(|set| set.count_ones() == size));
    let is_fatal = |dead: &u32| groups.iter().any(|group| group & dead == *group);
    let probability = |dead: u32| {
        let containing = bursts.iter().filter(|burst| *burst & dead == dead).count();
        let (died, survived) = (
            dead.count_ones() as i32,
            size as i32 - dead.count_ones() as i32,
        );
        containing as f64 / bursts.len() as f64
            * destroyed.powi(died)
            * (1.0 - destroyed).powi(survived)
    };
    all_sets().filter(is_fatal).map(probability).sum()
}

/// Hosts that fail only in a yearly burst of three or of six.
fn pool(hosts: usize, more: &str) -> String {
    format!(
        r#"
        schema = 1
        name = "pool"
        {more}
        node = [{{ name = "host", count = {hosts}, mtbf = "100000y", mttr = "1h" }}]
        process = {{ ceph_osd = {{}}, ceph_mon = {{}} }}
        protocol.ceph.kind = "ceph"
        service.io.up = "any(ceph.available)"
        shock = [{{ name = "burst", every = "1y", sizes = [{{ nodes = 3, weight = 1 }}, {{ nodes = 6, weight = 1 }}] }}]
        data.objects = {{ on = "host", destroyed = "10%", mistakes = "never", site_loss = "never" }}
        "#
    )
}

fn by_placement_groups(hosts: usize, is_allowed: &dyn Fn(u32) -> bool) -> f64 {
    let groups = placement_groups(hosts, is_allowed);
    [3, 6]
        .iter()
        .map(|size| loss_in_a_burst(&groups, hosts, *size, 0.1) / 2.0)
        .sum()
}

#[test]
fn ceph_loses_data_as_often_as_its_placement_groups_do() {
    for hosts in [3, 4, 5, 8] {
        let found = cause(&recovery(&pool(hosts, ""), &[]), "node_failures");
        assert_within(
            &found["per_year"],
            by_placement_groups(hosts, &|_| true),
            1e-3,
        );
    }
    // Five hosts lose data more often than three, but only the groups of one of their ten triples.
    let five = cause(&recovery(&pool(5, ""), &[]), "node_failures");
    assert_within(&five["share_lost"], 0.1, 1e-9);
}

#[test]
fn ceph_follows_its_failure_domain() {
    // Hosts are dealt to the three zones in turn.
    let is_in_each_zone = |group: u32| (0..3).all(|zone| group & 0b1001 << zone != 0);
    let by_zone = recovery(&pool(6, "zones = 3"), &["--set=ceph.failure_domain=zone"]);
    let expected = by_placement_groups(6, &is_in_each_zone);
    assert_within(
        &cause(&by_zone, "node_failures")["per_year"],
        expected,
        0.03,
    );
    // Some group has all its copies on the OSDs of one host.
    let by_osd = recovery(&pool(3, ""), &["--set=ceph.failure_domain=osd"]);
    assert_within(
        &cause(&by_osd, "node_failures")["per_year"],
        1.0 - 0.9_f64.powi(3),
        1e-3,
    );
}

#[test]
fn a_server_is_destroyed_at_the_mean_rate_over_the_ranges() {
    let uncertain = PAIR.replace("\"2y\"", "{ between = [\"0.5y\", \"8y\"] }");
    let with_data =
        uncertain.clone() + "data.rows = { on = 'db', mistakes = 'never', site_loss = 'never' }";
    let sigma = 4.0_f64.ln() / 1.645;
    for scenario in [uncertain, with_data] {
        let server = cause(&recovery(&scenario, &[])["expected"], "server_loss");
        assert_within(
            &server["per_year"],
            DESTROYED / 2.0 * (sigma * sigma / 2.0).exp(),
            0.1,
        );
    }
}

#[test]
fn a_data_set_of_the_user_replaces_that_of_the_template() {
    let own = "[data.orders]\non = 'db'\nrpo = '1d'\n\
               backup.nightly = { every = '24h', at = 'offsite', restore = '4h', works = '95%' }";
    let scenario = template("galera", &["--nodes=1"]) + own;
    let found = json("gate", &scenario, &["--rpo=1d"]);
    let checks = found["checks"].as_array().expect("a list");
    assert_eq!(
        Vec::from_iter(checks.iter().map(|check| &check["service"])),
        ["orders"]
    );
}

#[test]
fn a_tiebreaker_carries_no_load() {
    let with_witness = pool(4, "")
        .replace(
            "\"1h\" }]",
            "\"1h\" }, { name = \"witness\", mtbf = \"2y\", mttr = \"1h\" }]",
        )
        .replace("ceph_osd = {}", "ceph_osd = { on = \"host\" }")
        .replace(
            ".kind = \"ceph\"",
            " = { kind = \"ceph\", on = \"host\", tiebreaker = \"witness\" }",
        );
    let options = ["--set=ceph.size=2,3", "--replications=10"];
    let found = json("compare", &with_witness, &options);
    assert_within(
        &found["decision"]["designs"][0]["load_factor_one_lost"],
        4.0 / 3.0,
        1e-9,
    );
}

const NIGHTLY: &str = "--set=data.tables.backup.nightly={ every = '24h', at = 'offsite', restore = '4h', works = '95%' }";

#[test]
fn a_backup_never_makes_a_template_worse() {
    let scenario = template("galera", &["--nodes=1"]);
    let run = |more: &[&str]| json("run", &scenario, &[more, &["--replications=10"]].concat());
    let [without, with] = [run(&[]), run(&[NIGHTLY])];
    let downtime = |run: &Value| run["services"]["write"]["unavailability"].clone();
    assert_eq!(downtime(&without), downtime(&with));
    let loss = |run: &Value| run["disaster_recovery"][0]["permanent_loss_per_year"].clone();
    assert_within(
        &loss(&with),
        0.05 * loss(&without).as_f64().expect("a number"),
        0.03,
    );
    let gate = ask("gate", &scenario, &[NIGHTLY, "--rpo=1h"]).stdout;
    assert!(
        unwrapped(&gate).contains("misses its RPO after failures of all copies"),
        "{gate}"
    );
}

#[test]
fn two_copies_of_a_template_meet_an_rpo_until_disasters_are_counted() {
    // Both are destroyed about once in 5,000 years.
    let scenario = template("pacemaker-drbd", &["--mtbf=1y", "--mttr=14d"]);
    let status = |more: &[&str]| {
        let found = recovery(&scenario, &[more, &["--rpo=1y"]].concat());
        found["rpo_s"].is_number()
    };
    assert!(status(&[]));
    assert!(!status(&["--set=data.volume.fallback=false"]));
}

#[test]
fn technologies_share_one_row_of_permanent_loss() {
    let options = [
        "compare",
        "kafka",
        "mongodb",
        "--nodes=3",
        "--profile=none",
        "--replications=8",
    ];
    let said = crate::program::succeeds(&options);
    let rows = said
        .lines()
        .filter(|line| line.starts_with("All copies lost") && line.contains('%'));
    assert_eq!(rows.count(), 1, "{said}");
}

#[test]
fn a_sweep_of_a_template_has_its_permanent_loss_after_the_earlier_columns() {
    let options = [
        "sweep",
        "etcd",
        "--nodes=1,3",
        "--profile=none",
        "--replications=8",
        "--format=csv",
    ];
    let table = crate::program::succeeds(&options);
    let header = Vec::from_iter(table.lines().next().expect("a header").split(','));
    let at = |column| {
        header
            .iter()
            .position(|name| *name == column)
            .expect(column)
    };
    assert!(at("close_call") < at("expected_permanent_loss_per_year"));
    assert_eq!(
        at("expected_permanent_loss_per_year_high") + 1,
        at("data_destroyed_per_year")
    );
    assert!(!header.contains(&"rto_s"), "{header:?}");
}

#[test]
fn a_missed_rpo_names_the_store_that_has_a_single_copy() {
    let single_cache = ["--set=node.cache.count=1", "--rpo=1h", "--replications=10"];
    let result = json("run", &template("three-tier", &[]), &single_cache);
    assert_eq!(
        cause(&result["disaster_recovery"][0], "only_copy")["store"],
        "redis"
    );
    let text = unwrapped(&ask("run", &template("three-tier", &[]), &single_cache).stdout);
    assert!(text.contains("redis has no RPO"), "{text}");
}
