//! Answers that could mislead although each number in them is computed correctly.

use crate::{ask, json};

fn servers(count: usize, up: &str) -> String {
    format!(
        "schema = 1\nname = \"pool\"\n[[node]]\nname = \"s\"\ncount = {count}\n\
         availability = \"99%\"\nrepair = \"10h\"\n[service.web]\nup = \"{up}\"\n"
    )
}

/// Two servers that never fail, at 140% load for a third of the day.
const PEAK: &str = r#"
schema = 1
name = "peak"
node = [{ name = "api", count = 2 }]
load = { cores = 8, day = { shape = "hours", peak = 2, from = "9h", to = "17h" } }
[service.api]
up = "any(node.up)"
demand = { rate = "100/s", busy = "140% of one node", timeout = "2s" }
"#;

#[test]
fn a_single_point_of_failure_is_not_blamed_on_nodes_that_happen_to_be_down() {
    let kinds = |up: &str| {
        let run = json("run", &servers(64, up), &["--replications", "10"]);
        let causes = run["services"]["web"]["root_causes"].as_array().cloned();
        let kinds = causes.expect("causes").into_iter();
        kinds.map(|cause| cause["kind"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(kinds("any(node.up & s1)"), ["server_crash"]);
    assert_eq!(kinds("any(node.up & {s1, s2})"), ["overlapping_crashes"]);
}

#[test]
fn importance_without_an_observed_outage_is_not_a_certain_zero() {
    let found = json(
        "explain",
        &servers(6, "any(node.up)"),
        &["--replications", "2"],
    );
    assert_eq!(found["importance"][0]["fussell_vesely"]["high"], 1.0);
    assert_eq!(found["importance"][0]["birnbaum"]["high"], 1.0);
}

#[test]
fn markdown_keeps_the_warnings_of_a_run() {
    let more = ["--replications", "2", "--format", "md"];
    let text = ask("run", &servers(6, "any(node.up)"), &more).stdout;
    assert!(text.contains("no downtime was seen"), "{text}");
}

#[test]
fn overload_at_the_daily_peak_shows_in_load_run_and_advise() {
    // Two thirds of the requests come at the peak, and 1 - 1 / 1.4 of those fail.
    let expected = 2.0 / 3.0 * (1.0 - 1.0 / 1.4);
    let load = json("load", PEAK, &["--most", "0"]);
    let failed = load["rows"][0]["services"][0]["failed_share"].as_f64();
    assert!(
        (failed.expect("a share") - expected).abs() < 1e-3,
        "{failed:?}"
    );
    let quick = ["--effort", "quick", "--horizon", "30d"];
    let run = ask("run", PEAK, &[&quick[..], &["--details"]].concat()).stdout;
    assert!(
        run.contains("by requests") && !run.contains("> 0.0%"),
        "{run}"
    );
    let advice = ask("advise", PEAK, &quick).stdout;
    assert!(advice.contains("Add one api node"), "{advice}");
}

#[test]
fn a_refined_estimate_keeps_failures_that_depend_on_the_load() {
    let cascade = r#"
        schema = 1
        name = "cascade"
        load.levels = { hot = "90%" }
        [[node]]
        name = "s"
        count = 3
        failure = { dist = "exponential", mean = "1y" }
        repair = { dist = "exponential", mean = "4h" }
        failure_pace = [{ in = "load.hot", times = 30 }]
        [service.web]
        up = "any(node.up)"
        demand = { rate = "10/s", busy = "200% of one node", timeout = "1s" }
    "#;
    // A birth-death chain: the two survivors of a failure are hot, and fail 30 times as fast.
    let ratio = 4.0 / 8766.0;
    let one = 3.0 * ratio;
    let two = one * 2.0 * 30.0 * ratio / 2.0;
    let three = two * 30.0 * ratio / 3.0;
    let expected = three / (1.0 + one + two + three);
    let down = &json("run", cascade, &[])["services"]["web"]["unavailability"];
    let found = down["estimate"].as_f64().expect("a number");
    assert!(
        (found / expected - 1.0).abs() < 0.25,
        "{down}, not {expected}"
    );
}

#[test]
fn root_causes_of_a_long_run_include_outages_that_its_first_replications_missed() {
    // Crashes cost 1% of the time. The site is lost for a year once in 5,000 years: 0.02%, in
    // outages that the first 128 replications, which have two million events, hardly ever see.
    let site = "[[component]]\nname = \"hall\"\nkind = \"site\"\nrepair = \"1y\"\n\
                failure = { dist = \"exponential\", mean = \"5000y\" }\n";
    let design = servers(1, "any(node.up)").replace("10h", "5min") + site;
    // With this seed, only the second half of the run loses the site.
    let first_half = json("run", &design, &["--seed=5", "--replications=256"]);
    let early_causes = first_half["services"]["web"]["root_causes"].as_array();
    assert_eq!(early_causes.map(Vec::len), Some(1));
    let runs = ["1", "2"].map(|threads| {
        json(
            "run",
            &design,
            &["--seed=5", "--replications=512", "--threads", threads],
        )
    });
    assert_eq!(runs[0], runs[1]);
    let web = &runs[0]["services"]["web"];
    let total = web["unavailability"]["estimate"]
        .as_f64()
        .expect("a number");
    assert_eq!(web["root_causes"][1]["subject"], "hall");
    let crashes = web["root_causes"][0]["share"].as_f64().expect("a share") * total;
    assert!((crashes / 0.01 - 1.0).abs() < 0.002, "{crashes} of {total}");
}
