//! How `compare` counts the servers of an imported cluster.

use super::case::Case;
use crate::support::program::{folder, succeeds, unwrapped};
use serde_json::{Value, json};

/// The figures under `keys` of the cluster with three and with four members.
fn compared(cluster: &str, keys: [&str; 3]) -> Value {
    let file = folder(&format!("sizes-{cluster}")).join("cluster.toml");
    std::fs::write(
        &file,
        Case::stored(cluster)
            .with(&["--profile=textbook-99"])
            .text(),
    )
    .expect("written");
    let output = succeeds(&[
        "compare",
        &file.to_string_lossy(),
        "--set=nodes=3,4",
        "--replications=2",
        "--horizon=1d",
        "--format=json",
    ]);
    let result: Value = serde_json::from_str(&output).expect("JSON");
    json!([0, 1].map(|design| keys.map(|key| &result["decision"]["designs"][design][key])))
}

#[test]
fn containers_on_one_host_cost_one_server_and_tolerate_no_failure() {
    let keys = [
        "cost_per_year",
        "failures_tolerated",
        "load_factor_one_lost",
    ];
    assert_eq!(
        compared("etcd-three", keys),
        json!([[3500.0, 0, null], [3500.0, 0, null]])
    );
}

/// All servers but one are backups of the pool.
#[test]
fn a_balancer_counts_in_the_cost_and_its_pool_decides_the_load() {
    let keys = ["cost_per_year", "weakest_tier", "load_factor_one_lost"];
    assert_eq!(
        compared("database", keys),
        json!([[14000.0, "balancer", 1.0], [17500.0, "balancer", 1.0]])
    );
}

#[test]
fn an_imported_database_loses_all_copies_as_often_as_its_template() {
    let file = folder("imported-data").join("mine.toml");
    let file = file.to_str().expect("UTF-8");
    succeeds(&["import", "tests/data/clusters/database", "-o", file]);
    let loss = |design: &str| {
        let effort = ["--effort=quick", "--format=json"];
        let json = succeeds(&[&["run", design, "--nodes=1"], &effort[..]].concat());
        let result: Value = serde_json::from_str(&json).expect("JSON");
        result["disaster_recovery"][0]["permanent_loss_per_year"].as_f64()
    };
    // 5% of the failures of one server, which fails every two years.
    for design in [file, "galera"] {
        let loss = loss(design).expect("a data set");
        assert!((loss - 0.025).abs() < 0.003, "{design}: {loss}");
    }
}

#[test]
fn a_second_balancer_saves_the_downtime_of_the_only_one() {
    let file = folder("lone-balancer").join("mine.toml");
    let file = file.to_str().expect("UTF-8");
    succeeds(&["import", "tests/data/clusters/database", "-o", file]);
    let line = ["compare", file, "--nodes=2,3", "--effort=quick"];
    let json = succeeds(&[&line[..], &["--format=json"]].concat());
    let result: Value = serde_json::from_str(&json).expect("JSON");
    let remedy = &result["decision"]["remedy"];
    assert_eq!(remedy["id"], "second-balancer");
    let risks = result["designs"][1]["services"]["orders"]["expected"]["risks"].as_array();
    let crash = &risks.expect("a list")[0];
    assert_eq!(crash["subject"], "balancer");
    let seconds = |figure: &Value| figure["estimate"].as_f64().expect("a number");
    let ratio = seconds(&remedy["saved_s_per_year"]) / seconds(&crash["downtime_s_per_year"]);
    // It also removes the reboots and the hangs of that server.
    assert!((0.9..1.5).contains(&ratio), "{ratio}");
    let text = unwrapped(&succeeds(&line));
    for part in [
        "losing it stops the service for about",
        "... if it is balancer",
        "also has 1 other node",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}
