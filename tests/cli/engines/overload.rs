//! Overload is unavailability, in every engine and command.

use crate::support::close;
use crate::support::program::{folder, succeeds};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::Value;

/// Four servers of 1,500 requests/s each, and a demand of 4,000.
const CAPACITY: &str = "tests/data/overload/capacity.toml";
/// One server of 1,500 requests/s that fails every month, and a demand of 2,000.
const OVERLOADED: &str = "tests/data/overload/overloaded.toml";

fn json(arguments: &[&str]) -> Value {
    let common = ["--format", "json", "--threads", "1"];
    serde_json::from_str(&succeeds(&[arguments, &common].concat())).expect("JSON")
}

fn text(arguments: &[&str]) -> String {
    let text = succeeds(&[arguments, &["--replications", "20"]].concat());
    assert!(
        arguments.contains(&"md") || text.lines().all(|line| line.chars().count() <= 100),
        "{text}"
    );
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn estimate(value: &Value) -> f64 {
    value["estimate"]
        .as_f64()
        .unwrap_or_else(|| panic!("{value}"))
}

/// The failed share of `api`, which must be the complement of its request availability.
fn failed(run: &Value) -> f64 {
    let api = &run["services"]["api"];
    let failed = estimate(&api["load"]["failed_share"]);
    assert!((1.0 - estimate(&api["request_availability"]) - failed).abs() < 1e-12);
    failed
}

fn written(test: &str, scenario: &str) -> String {
    let path = folder(test).join("scenario.toml");
    std::fs::write(&path, format!("schema = 1\nname = \"load\"\n{scenario}")).expect("written");
    path.to_string_lossy().into_owned()
}

#[test]
fn failed_requests_from_overload_and_outages_add_up() {
    // Down for 10 min in 30 days and 10 min; a quarter fails in the rest of the time.
    let down = 10.0 / 43_210.0;
    let found = failed(&json(&["run", OVERLOADED, "--replications", "100"]));
    assert!((found - (0.25 + 0.75 * down)).abs() < 1e-5, "{found}");
}

#[test]
fn every_engine_counts_overload() {
    // Each of two servers is down 4 h in 4,384 h; with one left 62.5% fail instead of 25%.
    let exact = 0.25 + 0.375 * 2.0 * 4.0 / 4384.0;
    for engine in [
        &["--engine", "solve"][..],
        &["--engine", "rare"],
        &["--rel-err", "20%"],
        &[],
    ] {
        let run = [
            "run",
            CAPACITY,
            "--set",
            "nodes=2",
            "--effort",
            "quick",
            "--horizon",
            "2y",
        ];
        let found = failed(&json(&[&run, engine].concat()));
        assert!((found - exact).abs() < 2e-4, "{engine:?}: {found}");
    }
}

#[test]
fn overload_after_a_node_loss_counts_failed_requests_per_outage() {
    let run = json(&["run", CAPACITY, "--set", "nodes=3", "--replications", "200"]);
    // 1,000 requests/s too many, for a mean repair time of 4 h.
    let per_outage = &run["services"]["api"]["load"]["failed_per_outage"]["mean"];
    close(
        per_outage.as_f64().expect("seen"),
        1000.0 * 4.0 * 3600.0,
        0.05,
    );
}

#[test]
fn the_failed_share_accounts_for_base_load_and_work_on_other_nodes() {
    let cases = [
        // Half of the node is left for the work of a whole one.
        (
            "busy = 1.0, timeout = '1s', on = 'app'",
            "[{ on = 'app', busy = 0.5 }]",
            0.5,
        ),
        (
            "busy = 1.0, on = 'app'",
            "[{ on = 'app', busy = 0.5 }]",
            0.5,
        ),
        // Every request also needs the database, which can serve four of five.
        (
            "on = 'app', queue = 10, each = { on = 'db', busy = 1.25 }",
            "[]",
            0.2,
        ),
        ("on = 'app', each = { on = 'db', busy = 1.25 }", "[]", 0.2),
        // No node takes them.
        ("busy = 0.1, on = 'app - node.up'", "[]", 1.0),
    ];
    for (demand, base, exact) in cases {
        let path = written(
            "overload-shed",
            &format!(
                "node = [{{ name = 'app' }}, {{ name = 'db' }}]\nload.base = {base}\n\
                 service.api = {{ up = 'any(node.up)', demand = {{ rate = '1000/s', {demand} }} }}"
            ),
        );
        let found = failed(&json(&["run", &path, "--replications", "2"]));
        assert!((found - exact).abs() < 1e-6, "{demand}: {found}");
        let survey: Value =
            serde_json::from_str(&succeeds(&["load", &path, "--format", "json"])).expect("JSON");
        let found = survey["rows"][0]["services"][0]["failed_share"].as_f64();
        assert!(
            (found.expect("a share") - exact).abs() < 1e-6,
            "{demand}: {found:?}"
        );
    }
}

#[test]
fn a_backlog_that_is_never_served_spends_the_budget_of_every_month() {
    let path = written(
        "overload-backlog",
        "node = [{ name = 'app' }]\n\
         service.api = { up = 'any(node.up)', demand = { rate = '10/s', busy = 1.25 } }",
    );
    let slo = json(&["slo", &path, "--target", "99%", "--replications", "2"]);
    let month = &slo["services"]["api"]["month"];
    assert_eq!(estimate(&month["breach_probability"]), 1.0);
    close(estimate(&month["budget_used"]), 0.2 / 0.01, 1e-9);
    close(estimate(&month["p50_s"]), 0.2 * 730.5 * 3600.0, 1e-9);
}

#[test]
fn failed_requests_spend_the_error_budget() {
    let two = ["slo", CAPACITY, "--set", "nodes=2", "--target", "99.9%"];
    let slo = json(&[&two[..], &["--replications", "20"]].concat());
    let api = &slo["services"]["api"];
    assert_eq!(api["measure"], "requests");
    close(estimate(&api["month"]["budget_used"]), 250.7, 2e-3);
    assert_eq!(estimate(&api["year"]["breach_probability"]), 1.0);
    assert!(estimate(&api["time_budget_used"]) < 0.01);
    assert!(
        text(&[&two[..], &["--details"]].concat())
            .contains("the target is a share of requests. Request availability is 74.9%")
    );
}

#[test]
fn the_monthly_slo_is_unknown_if_the_horizon_is_under_a_month() {
    let short = ["slo", CAPACITY, "--horizon", "1d"];
    let slo = json(&[&short[..], &["--replications", "20"]].concat());
    assert!(slo["services"]["api"]["month"]["breach_probability"]["estimate"].is_null());
    assert!(text(&short).contains("unknown, because the horizon is shorter than a month"));
}

#[test]
fn tables_show_request_availability_beside_time() {
    let run = text(&["run", CAPACITY, "--set", "nodes=2", "--details"]);
    assert!(
        run.contains("by requests 74.9%") && run.contains("25% of its requests fail"),
        "{run}"
    );
    let explained = text(&["explain", OVERLOADED]);
    assert!(explained.contains("25.0% of requests fail"), "{explained}");
    let compared = text(&["compare", CAPACITY, OVERLOADED, "--details"]);
    assert!(
        compared.contains(" 74.9% 25%") && compared.contains("+25.0%"),
        "{compared}"
    );
    assert!(text(&["run", OVERLOADED, "--format", "md"]).contains("| api, by requests | 74.9%"));
    // 1.96 x 4,000 requests/s on 6,000: 131% busy, and 1 - 6000/7840 = 23.5% fail.
    let swept = text(&[
        "sweep",
        CAPACITY,
        "--set",
        "load.scale=1,1.4,1.96",
        "--details",
    ]);
    assert!(
        swept.contains(" 67% ") && swept.contains(" 93% "),
        "{swept}"
    );
    assert!(
        swept.contains("1.96 api 76.4%") && swept.contains("24% 131%"),
        "{swept}"
    );
}

/// A pool with random size, failures, limits, base load and daily shape, and its capacity with
/// every node up over its demand.
fn random_pool(dice: &mut Xoshiro256PlusPlus) -> (String, f64) {
    let mut pick = |options: &[&'static str]| options[dice.random_range(0..options.len())];
    let failure = pick(&[
        "",
        ", failure = '3d', repair = '5h'",
        ", failure = { dist = 'exponential', mean = '2d' }, repair = { dist = 'exponential', mean = '10min' }",
    ]);
    let limits = pick(&[
        "",
        ", timeout = '300ms'",
        ", timeout = '2h'",
        ", queue = 0",
        ", queue = 500",
        ", queue = 20, timeout = '1s'",
    ]);
    let day = pick(&[
        "",
        "day = { shape = 'wave', peak = 1.9, at = '23h' }",
        "day = { shape = 'hours', peak = 2.5, from = '9h', to = '17h' }",
    ]);
    let discipline = pick(&["fcfs", "processor_sharing"]);
    let up = pick(&["any(node.up)", "all(node.up)", "majority(node.up)"]);
    let success = pick(&["", "success = 'share(node.up, server)'"]);
    let horizon = pick(&["1d", "10d", "70d"]);
    let (nodes, cores) = (dice.random_range(1..6), dice.random_range(1..40));
    let [base, each] =
        [(); 2].map(|()| [0.0, dice.random_range(0.0..0.4)][dice.random_range(0..2)]);
    let busy = f64::from(nodes) * dice.random_range(0.5..2.5);
    let scenario = format!(
        "node = [{{ name = 'server', count = {nodes}{failure} }}]\n\
         run.horizon = '{horizon}'\n\
         [load]\ncores = {cores}\ndiscipline = '{discipline}'\n{day}\n\
         base = [{{ on = 'node.up', busy = {base:?} }}]\n\
         [service.api]\nup = '{up}'\n{success}\n\
         demand = {{ rate = '200/s', busy = {busy:?}, on = 'node.up', \
         each = {{ on = 'node.up', busy = {each:?} }}{limits} }}"
    );
    (scenario, (1.0 - base) / (busy / f64::from(nodes) + each))
}

#[test]
fn the_failed_share_is_at_least_what_exceeds_the_capacity() {
    let mut overloaded = 0;
    for seed in 0..120 {
        let (scenario, fits) = random_pool(&mut Xoshiro256PlusPlus::seed_from_u64(seed));
        let path = written("overload-random", &scenario);
        let run = json(&["run", &path, "--replications", "3"]);
        let found = failed(&run);
        assert!(
            found >= 1.0 - fits - 1e-9,
            "{found} with {fits} of\n{scenario}"
        );
        let delayed = estimate(&run["services"]["api"]["load"]["delayed_share"]);
        assert!(
            found + delayed <= 1.0 + 1e-3,
            "{found} + {delayed} of\n{scenario}"
        );
        overloaded += usize::from(fits < 1.0);
    }
    assert!(overloaded > 80, "{overloaded}");
}
