//! `quorate backtest`: recorded outages through a design.

use crate::support::program::{folder, run, succeeds};
use quorate::api::{
    self, Backtest, BacktestMethod, BacktestOptions, BacktestVerdict, Design, NoProgress,
    OutageRecord,
};
use std::fmt::Write;

const HOUR: f64 = 3600.0;
const DAY: f64 = 24.0 * HOUR;
/// 2023-01-01, and the length of that year.
const START: f64 = 1_672_531_200.0;
const YEAR: f64 = 365.0 * DAY;

/// A node, and the start and end of its outage in seconds from [`START`].
type Outage = (usize, f64, f64);

fn scenario(nodes: usize, more: &str) -> String {
    format!(
        "schema = 1\nname = \"cluster\"\n[[node]]\nname = \"db\"\ncount = {nodes}\n\
         mtbf = \"10d\"\nmttr = \"1h\"\nboot = \"5min\"\n\
         [service.one]\nup = \"any(node.up)\"\n[service.most]\nup = \"majority(node.up)\"\n{more}"
    )
}

fn csv(prefix: &str, outages: &[Outage]) -> String {
    let mut text = "node,start,end\n".to_owned();
    for (node, start, end) in outages {
        let _ = writeln!(
            text,
            "{prefix}{},{},{}",
            node + 1,
            START + start,
            START + end
        );
    }
    text
}

fn options(fleet: usize, replications: u64) -> BacktestOptions {
    let mut options = BacktestOptions::default();
    options.record.nodes = Some(fleet);
    options.record.from = Some("2023-01-01".to_owned());
    options.record.to = Some("2024-01-01".to_owned());
    options.replications = Some(replications);
    options
}

fn attempt(scenario: &str, csv: &str, options: &BacktestOptions) -> Result<Backtest, api::Error> {
    let design = Design::from_text("cluster.toml", scenario)?;
    let record = OutageRecord::from_bytes("record.csv", csv);
    api::backtest(&design, &[record], options, &NoProgress::default())
}

fn backtest(scenario: &str, csv: &str, options: &BacktestOptions) -> Backtest {
    attempt(scenario, csv, options).expect("a result")
}

/// The mean downtime in the year, in seconds.
fn downtime(result: &Backtest, service: &str) -> f64 {
    result
        .service(service)
        .expect("a service")
        .unavailability
        .estimate
        * YEAR
}

fn close(found: f64, expected: f64) {
    assert!(
        (found - expected).abs() <= 1e-6 * expected,
        "{found} is not {expected}"
    );
}

/// Outages of up to two days for three quarters of a fleet, and one that takes five nodes.
fn generated(fleet: usize) -> Vec<Outage> {
    let mut state = 1u64;
    let mut below = |limit: f64| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        ((state >> 40) as f64 / f64::from(1 << 24) * limit).floor()
    };
    let mut outages = Vec::from_iter((0..5).map(|node| (node, 362.0 * DAY, 362.5 * DAY)));
    for node in 0..fleet * 3 / 4 {
        for quarter in 0..4 {
            let start = f64::from(quarter) * 90.0 * DAY + below(87.0 * DAY);
            outages.push((node, start, start + HOUR + below(2.0 * DAY)));
        }
    }
    outages
}

/// The time for which at least `down` of `size` nodes are down, averaged over all groups: a sweep
/// with the hypergeometric distribution.
fn exact(outages: &[Outage], fleet: usize, (down, size): (usize, usize)) -> f64 {
    let choose = |n: usize, k: usize| {
        (0..k).fold(1.0, |c, i| c * n.saturating_sub(i) as f64 / (i + 1) as f64)
    };
    let mut times = Vec::from_iter(outages.iter().flat_map(|outage| [outage.1, outage.2]));
    times.sort_by(f64::total_cmp);
    let segment = |pair: &[f64]| {
        let failed = outages
            .iter()
            .filter(|outage| outage.1 <= pair[0] && pair[0] < outage.2)
            .count();
        let groups = (down..=size).map(|k| choose(failed, k) * choose(fleet - failed, size - k));
        (pair[1] - pair[0]) * groups.sum::<f64>() / choose(fleet, size)
    };
    times.windows(2).map(segment).sum()
}

#[test]
fn averages_over_a_fleet_are_those_of_the_hypergeometric_distribution() {
    let cases = [
        (8, "most", (2, 3), BacktestMethod::AllGroups),
        (120, "one", (1, 1), BacktestMethod::AllGroups),
        (120, "most", (2, 3), BacktestMethod::Sample),
        (120, "one", (4, 4), BacktestMethod::Sample),
    ];
    for (fleet, service, group, method) in cases {
        let outages = generated(fleet);
        let result = backtest(
            &scenario(group.1, ""),
            &csv("n", &outages),
            &options(fleet, 300),
        );
        assert_eq!(result.method, method);
        close(downtime(&result, service), exact(&outages, fleet, group));
    }
}

#[test]
fn the_interval_of_a_sample_contains_the_average() {
    // Not a count of nodes, so the control variates leave an error.
    let first = scenario(3, "[service.db1_up]\nup = \"any(node.up & db1)\"\n");
    let outages = generated(60);
    let (record, expected) = (csv("n", &outages), exact(&outages, 60, (1, 1)) / YEAR);
    let contains = |seed: &u64| {
        let mut options = options(60, 200);
        options.seed = Some(*seed);
        let result = backtest(&first, &record, &options);
        let found = result.service("db1_up").expect("a service").unavailability;
        assert!(found.high < 1.5 * found.low, "{found:?}");
        found.low <= expected && expected <= found.high
    };
    assert!((0..20).filter(contains).count() >= 17);
}

const OVERLAP: [Outage; 2] = [(0, DAY, DAY + 5.0 * HOUR), (1, DAY + 3.0 * HOUR, 2.0 * DAY)];

#[test]
fn named_nodes_get_their_own_outages_and_no_other_cause() {
    let more = "[[shock]]\nname = \"storm\"\nevery = \"3d\"\nhits = 0.9\n\
                [[component]]\nname = \"feed\"\nkind = \"power\"\nfailure = \"3d\"\nrepair = \"1h\"\n";
    let result = backtest(&scenario(3, more), &csv("db", &OVERLAP), &options(3, 4));
    assert_eq!(result.method, BacktestMethod::Named);
    assert_eq!(result.not_replayed, ["component.feed", "shock.storm"]);
    // The boot is part of the recorded outage.
    close(downtime(&result, "most"), 2.0 * HOUR);
    assert_eq!(downtime(&result, "one"), 0.0);
    let outages = &result.service("most").expect("a service").example.outages;
    assert_eq!(outages[0].start, "2023-01-02T03:00:00Z");
    assert!(
        outages[0]
            .caused_by
            .iter()
            .map(|cause| &cause.node)
            .eq(["db1", "db2"])
    );
}

#[test]
fn nodes_can_be_mapped_and_wrong_names_are_refused() {
    let mapped = |pairs: &[(&str, &str)]| {
        let mut options = options(50, 4);
        options.map = pairs
            .iter()
            .map(|(a, b)| ((*a).to_owned(), (*b).to_owned()))
            .collect();
        attempt(&scenario(3, ""), &csv("pg", &OVERLAP), &options)
    };
    let result = mapped(&[("db1", "pg2"), ("db2", "none"), ("db3", "pg1")]).expect("a result");
    close(downtime(&result, "most"), 2.0 * HOUR);
    for (pairs, text) in [
        (&[("db9", "pg1")][..], "the design has no node `db9`"),
        (&[("db1", "pg7")], "db1=none"),
        (&[("db1", "pg1"), ("db2", "pg1")], "appears twice"),
    ] {
        let error = mapped(pairs).expect_err("a refusal").to_string();
        assert!(error.contains(text), "{error}");
    }
}

#[test]
fn an_extra_node_borrows_outages_and_shares_a_common_failure() {
    let all = [0, 1, 2].map(|node| (node, DAY, DAY + HOUR));
    let result = backtest(&scenario(4, ""), &csv("db", &all), &options(3, 4));
    assert_eq!(result.method, BacktestMethod::Borrowed);
    assert!(
        result
            .diagnostics
            .iter()
            .any(|diagnostic| diagnostic.is("backtest-borrowed"))
    );
    close(downtime(&result, "one"), HOUR);
}

#[test]
fn a_failover_can_fail_after_a_crash_but_not_after_a_planned_shutdown() {
    let more = "[coverage.pair]\nof = \"node.up\"\nworks = 0\nintervenes = \"20min\"\n\
                [service.covered]\nup = \"any(pair)\"\n";
    let record = "node,start,end,cause\ndb1,2023-02-01 10:00,2023-02-01 12:00,disk\n\
                  db2,2023-03-01 10:00,2023-03-01 12:00,maintenance\n";
    let result = backtest(&scenario(2, more), record, &options(2, 4));
    close(downtime(&result, "covered"), HOUR / 3.0);
    let majority = result.service("most").expect("a service");
    close(majority.unavailability.estimate * YEAR, 4.0 * HOUR);
    close(
        majority.unplanned_unavailability.estimate * YEAR,
        2.0 * HOUR,
    );
}

#[test]
fn an_operator_bootstraps_a_cluster_that_has_lost_all_nodes() {
    let design = Design::from_path("@full-copy/3-node").expect("a design");
    let all = [0, 1, 2].map(|node| (node, DAY + 600.0 * node as f64, DAY + HOUR));
    let record = OutageRecord::from_bytes("record.csv", csv("n", &all));
    let result = api::backtest(&design, &[record], &options(3, 12), &NoProgress::default());
    let result = result.expect("a result");
    let down = downtime(&result, "database_write");
    assert!(down > HOUR && down < DAY, "{down}");
}

#[test]
fn a_forecast_from_the_first_half_replaces_the_rates_of_the_design() {
    let mut options = options(40, 80);
    options.split = Some("2023-07-01".to_owned());
    let more =
        "[[component]]\nname = \"feed\"\nkind = \"power\"\nfailure = \"1d\"\nrepair = \"1d\"\n";
    let result = backtest(&scenario(1, more), &csv("n", &generated(40)), &options);
    let any = result.service("one").expect("a service");
    assert_eq!(any.verdict, Some(BacktestVerdict::Within), "{result}");
    let ratio = any.forecast.as_ref().expect("a forecast").median / any.unavailability.estimate;
    assert!((0.6..1.6).contains(&ratio), "{result}");
}

#[test]
fn the_command_prints_the_same_on_any_threads_and_draws_figures() {
    let folder = folder("backtest");
    let path = |name: &str| folder.join(name).display().to_string();
    let (design, record, out) = (path("cluster.toml"), path("record.csv"), path("out"));
    std::fs::write(&design, scenario(3, "")).expect("a file");
    std::fs::write(&record, csv("n", &generated(40))).expect("a file");
    let base = [
        "backtest",
        &design,
        &record,
        "--nodes=40",
        "--replications=120",
    ];
    let with = |more: &[&str]| succeeds(&[&base[..], more].concat());
    assert_eq!(
        with(&["--format=json", "--threads=1"]),
        with(&["--format=json", "--threads=3"])
    );
    for language in ["--lang=en", "--lang=ko"] {
        let summary = with(&[language]);
        assert!(
            summary.lines().count() <= 30 && summary.contains("--split 2023-0"),
            "{summary}"
        );
    }
    assert!(with(&["--details", "--out", &out]).contains("most in the worst run"));
    succeeds(&["fit", &record, "--nodes=40", "--out", &out]);
    for figure in [
        "backtest",
        "backtest-outages",
        "repair-times",
        "failures-over-time",
    ] {
        assert!(
            folder.join(format!("out/{figure}.png")).exists(),
            "{figure}"
        );
    }
    let refused = run(&[&base[..], &["--split=2030-01-01"]].concat());
    assert!(
        refused.stderr.contains("--split 2030-01-01 is not inside"),
        "{}",
        refused.stderr
    );
}

/// `QUORATE_FLEETS` is as in the tests of `fit`, whose sweep gives the exact averages.
#[test]
#[ignore = "needs the records of real fleets in the folder QUORATE_FLEETS"]
fn averages_over_real_fleets_are_exact() {
    let folder = std::path::PathBuf::from(std::env::var_os("QUORATE_FLEETS").expect("a folder"));
    let index = std::fs::read_to_string(folder.join("fleets.json")).expect("fleets.json");
    let fleets: serde_json::Map<_, _> = serde_json::from_str(&index).expect("a JSON object");
    for (name, fleet) in &fleets {
        let record = OutageRecord::from_path(folder.join(format!("{name}.csv")));
        let records = [record.expect("a record")];
        let (mut options, mut fitting) = (BacktestOptions::default(), api::FitOptions::default());
        options.record.nodes = fleet["nodes"].as_u64().map(|nodes| nodes as usize);
        options.record.from = fleet["from"].as_str().map(str::to_owned);
        options.record.to = fleet["middle"].as_str().map(str::to_owned);
        fitting.record = options.record.clone();
        for row in api::fit(&records, &fitting).expect("a fit").together {
            let design = Design::from_text("cluster.toml", scenario(row.group, "")).expect("valid");
            let result = api::backtest(&design, &records, &options, &NoProgress::default());
            let result = result.expect("a result");
            let service = if row.down == row.group { "one" } else { "most" };
            let found = result
                .service(service)
                .expect("a service")
                .unplanned_unavailability;
            let found = found.scaled(365.25 * DAY / 60.0);
            println!(
                "{name}, {} of {}: {found:?}, exact {}",
                row.down, row.group, row.recorded
            );
            assert!(found.low <= 1.001 * row.recorded && row.recorded <= 1.001 * found.high);
        }
    }
}
