//! Lost writes as the program reports them.

use crate::support::{self, catalogue, program};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::Value;

const YEAR_S: f64 = 8766.0 * 3600.0;

#[test]
fn a_primary_loses_its_lag_as_often_as_it_fails() {
    let folder = program::folder("data-loss");
    let path = |name: &str| folder.join(name).to_string_lossy().into_owned();
    let scenario = r#"
        schema = 1
        name = "pair"
        node = [ { name = "db", count = 2, failure = { dist = "exponential", rate = "2/y" }, repair = "2min" } ]
        process.postgres = {}
        protocol.pg = { kind = "cloudnativepg", managers = "node.running", lag = "3s" }
        service.write.up = "any(pg.writable)"
        service.power.up = "any(node.up)"
    "#;
    std::fs::write(path("pair.toml"), scenario).unwrap();
    let told = program::succeeds(&["run", &path("pair.toml"), "--format", "json"]);
    let told: Value = serde_json::from_str(&told).unwrap();
    let system = &told["data_loss"]["pg"];
    for (key, exact) in [("data_loss_events", 2.0), ("lost_seconds", 6.0)] {
        let [low, high] = ["low", "high"].map(|end| system[key][end].as_f64().unwrap());
        assert!(
            (low..high).contains(&exact) && high < 1.1 * low,
            "{key}: {low}..{high}"
        );
        assert_eq!(told["services"]["write"][key], system[key]);
        assert!(told["services"]["power"][key].is_null());
    }
    support::within(&[system["rpo_s"]["p50"].as_f64().unwrap()], 2.99, 3.01);
    // 40 s, half a period of 10 s, and 2 s for the promotion.
    support::within(&[system["rto_s"]["p50"].as_f64().unwrap()], 46.5, 47.5);

    let page = program::succeeds(&["run", &path("pair.toml"), "--format", "md"]);
    assert!(page.contains("| pg | 1.99 "), "{page}");

    let study = "schema = 1\nscenarios = [\"pair.toml\"]\nservices = [\"write\"]\nmeasures = [\"lost_seconds\"]\n";
    std::fs::write(path("study.toml"), study).unwrap();
    let rows = program::succeeds(&["study", &path("study.toml"), "--format", "csv"]);
    let lost = support::measured(&rows, "lost_seconds", |_| true);
    assert_eq!(lost.len(), 1);
    support::within(&lost, 5.8, 6.2);
}

/// The share of the elapsed time whose writes each system loses.
fn lost_shares(path: &str, more: &[&str]) -> Vec<f64> {
    let run = [
        "run",
        path,
        "--format",
        "json",
        "--replications",
        "2",
        "--threads",
        "1",
    ];
    let told: Value = serde_json::from_str(&program::succeeds(&[&run, more].concat())).unwrap();
    let horizon_s = told["horizon_years"].as_f64().unwrap() * YEAR_S;
    let systems = told["data_loss"].as_object().expect("a replicated system");
    let of_system = |system: &Value| {
        // Sums are capped at the horizon; single events show a ledger that counts twice.
        let events = system["rpo_s"]["count"].as_f64().unwrap_or(0.0);
        let lost_s = events * system["rpo_s"]["mean"].as_f64().unwrap_or(0.0);
        assert!(system["lost_seconds"]["high"].as_f64().unwrap() <= YEAR_S);
        lost_s / 2.0 / horizon_s
    };
    systems.values().map(of_system).collect()
}

#[test]
fn lost_seconds_never_exceed_the_elapsed_time() {
    // Clusters of a `cases.toml`, their nodes, and settings that risk several primaries.
    let clusters = [
        ("patroni", "db", "pg.use_pg_rewind=false"),
        ("failover_manager", "db", "sql.kind=orchestrator"),
        ("failover_manager", "db", "sql.kind=maxscale"),
        ("group_replication", "db", ""),
        ("kafka", "broker", ""),
        ("mongodb", "db", "set.w=1"),
        ("rabbitmq", "mq", "rabbit.cluster_partition_handling=ignore"),
        ("router", "db", ""),
        ("repmgr", "db", ""),
        ("store", "n", ""),
        ("galera", "db", ""),
        ("sentinel", "n", ""),
        ("shards", "n", ""),
        ("mirror", "n", "disk.protocol=A"),
        ("two-way", "db", ""),
        ("bricks", "n", ""),
    ];
    let path = program::folder("lost-seconds").join("design.toml");
    let mut dice = Xoshiro256PlusPlus::seed_from_u64(5);
    let mut worst: f64 = 0.0;
    for (cluster, group, setting) in clusters {
        for _ in 0..3 {
            let mut time = |least: u32, most: u32| {
                format!(
                    "{{ dist = 'exponential', mean = '{}min' }}",
                    dice.random_range(least..most)
                )
            };
            let mut design = catalogue::cluster(cluster);
            design += "[service.power]\nup = 'any(node.up)'\n";
            let splits = [
                format!("groups = [['{group}1']]"),
                "split = 'one_node'".to_owned(),
            ];
            for (number, how) in splits.iter().enumerate() {
                design += &format!(
                    "[[partition]]\nname = 'split{number}'\n{how}\nevery = {}\nlasts = {}\n",
                    time(10, 60),
                    time(1, 10)
                );
            }
            std::fs::write(&path, &design).unwrap();
            let mut sets = vec![
                format!("node.{group}.failure={}", time(30, 300)),
                format!("node.{group}.repair={}", time(1, 8)),
                format!("run.warm_up={}h", [0, 2][dice.random_range(0..2)]),
                format!("run.seed={}", dice.random_range(0..1000)),
                "run.horizon=6h".to_owned(),
            ];
            if !["shards", "mirror", "two-way"].contains(&cluster) {
                sets.push(format!("node.{group}.count={}", dice.random_range(3..6)));
            }
            sets.extend((!setting.is_empty()).then(|| setting.to_owned()));
            let sets: Vec<&str> = sets.iter().flat_map(|set| ["--set", set]).collect();
            for share in lost_shares(path.to_str().unwrap(), &sets) {
                assert!(share <= 1.0 + 1e-9, "{share} with {sets:?} of\n{design}");
                worst = worst.max(share);
            }
        }
    }
    assert!(worst > 0.8, "no design came near the limit: {worst}");
}

#[test]
fn run_warns_of_a_primary_that_keeps_moving() {
    let path = program::folder("flapping").join("set.toml");
    let warns = |mtbf: &str| {
        let text = format!(
            "schema = 1\nname = 'set'\nnode = [{{ name = 'db', count = 3 }}]\n\
             run = {{ horizon = '5d', replications = 4 }}\nprotocol.set.kind = 'mongodb'\n\
             process.mongod = {{ mtbf = '{mtbf}', restart = 'always', start = '20s' }}\n\
             service.write.up = 'any(set.writable)'\n"
        );
        std::fs::write(&path, text).unwrap();
        let run = ["run", path.to_str().unwrap(), "--engine", "simulate"];
        program::succeeds(&[&run[..], &["--format", "json"]].concat())
            .contains("primary-keeps-moving")
    };
    assert!(warns("10min"));
    assert!(!warns("12h"), "separate failovers");
}
