//! The figures of a comparison are also columns of a sweep and measures of a study.

use super::workspace::{Workspace, number};

#[test]
fn a_row_has_the_figures_of_compare() {
    let place = Workspace::new("columns", &[]);
    let design = "patroni --profile none --nodes 2,3 --peak 600/s --per-server 1000/s --downtime-cost 900/h --replications 8";
    let (rows, decision) = (
        place.rows(&format!("sweep {design}")),
        place.decision(design),
    );
    for name in [
        "cost_per_year",
        "total_cost_per_year",
        "failures_tolerated",
        "utilisation",
        "utilisation_one_lost",
        "lost_writes_per_year",
        "lost_seconds_per_year",
    ] {
        let figure = &decision["designs"][1][name];
        let expected = figure.as_f64().or(figure["estimate"].as_f64()).unwrap();
        assert!(
            (number(&rows[1], name) / expected - 1.0).abs() < 1e-12,
            "{name}"
        );
    }
}

#[test]
fn long_pauses_cause_one_false_failover_each_and_short_ones_none() {
    let place = Workspace::new("false-failovers", &[]);
    // The nodes whose pause matters: the one with the role, or all three.
    for (template, nodes) in [
        ("pair", 1.0),
        ("patroni", 1.0),
        ("etcd", 1.0),
        ("mongodb", 1.0),
        ("redis-sentinel", 1.0),
        ("group-replication", 1.0),
        ("kafka", 1.0),
        ("galera", 3.0),
        ("ceph", 3.0),
        ("kubernetes", 3.0),
        ("wsfc", 3.0),
        ("redis-cluster", 3.0),
        ("pacemaker-drbd", 3.0),
        ("proxmox", 1.0),
        ("haproxy+app", 3.0),
    ] {
        let pauses = "--set environment.pauses.mtbf=36.525d --set environment.pauses.length={dist='deterministic',value='1ms'},{dist='deterministic',value='10min'}";
        let rows = place.rows(&format!(
            "sweep {template} --nodes 3 --profile none {pauses} --replications 4"
        ));
        let [short, long] =
            [&rows[0], &rows[rows.len() / 2]].map(|row| number(row, "false_failovers_per_year"));
        assert!(
            short < 0.1 && (long / (10.0 * nodes) - 1.0).abs() < 0.15,
            "{template}: {short}, {long}"
        );
    }
}

#[test]
fn a_study_draws_any_measure_over_a_range_of_rates_with_its_own_texts() {
    let place = Workspace::new("rates", &[]);
    place.write("study", "schema = 1\nscenarios = ['server']\nprofiles = ['textbook-99']\nreplications = 2
        vary = { nodes = [2, 3], per_server = '2000/s', peak = { from = '1000/s', to = '3k/s', steps = 3 } }
        figure = [
          { x = 'peak', by = 'nodes', measure = 'utilisation_one_lost', title = 'N-1 <load>', x_label = 'Demand', y_limits = [0, '400%'], bands = false },
          { x = 'peak', y = 'nodes', measure = 'utilisation' },
          { x = 'peak', measure = 'rto_s' },
        ]");
    assert!(
        place
            .run("study study.toml --out out")
            .stderr
            .contains("no point has `rto_s`")
    );
    let rows = place.rows("study study.toml --out out");
    assert_eq!(rows[4]["peak"], "2000/s");
    assert!((number(&rows[4], "utilisation_one_lost") - 0.5).abs() < 1e-9);
    let lines = place.read("out/study-1-web.svg");
    assert!(
        ["N-1 &lt;load&gt;", "Demand", "300%"]
            .iter()
            .all(|text| lines.contains(text))
    );
    assert!(!lines.contains("confidence interval"));
    assert!(place.read("out/study-2-web.svg").contains("75"));
}
