//! `plan`, `slo`, `advise` and `explain` over ranges, against closed forms.
//!
//! One of n servers is enough. With an MTBF of m days and repairs of one day the service is down
//! (1 + m)^-n of the time, and m is lognormal, so every probability is a normal one.

use crate::support::program::{folder, run, succeeds};
use serde_json::Value;
use statrs::distribution::{ContinuousCDF, Normal};

const MTBF: &str = r#"{ between = ["100d", "900d"] }"#;
const MEDIAN_DAYS: f64 = 300.0;
const UPPER_SCORE: f64 = 1.644_853_6;

fn design(name: &str, nodes: u32, mtbf: &str) -> String {
    let path = folder(&format!("decisions-{name}")).join("design.toml");
    let text = format!(
        "schema = 1\nname = \"{name}\"\n[run]\nhorizon = \"10y\"\nreplications = 64\n\
         [[node]]\nname = \"db\"\ncount = {nodes}\nmtbf = {mtbf}\nmttr = \"1d\"\nboot = \"0s\"\n\
         [service.site]\nup = \"any(node.up)\"\n"
    );
    std::fs::write(&path, text).expect("written");
    path.to_string_lossy().into_owned()
}

fn json(arguments: &[&str]) -> Value {
    let text = succeeds(&[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&text).expect("JSON")
}

/// The summary on one line.
fn said(arguments: &[&str]) -> String {
    let text = succeeds(arguments);
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn mtbf_days(score: f64) -> f64 {
    MEDIAN_DAYS * 3f64.powf(score / UPPER_SCORE)
}

fn probability_above(days: f64) -> f64 {
    Normal::standard().sf((days / MEDIAN_DAYS).ln() * UPPER_SCORE / 3f64.ln())
}

/// The MTBF with which so many nodes are down just this share of the time.
fn break_even_days(nodes: u32, allowed: f64) -> f64 {
    allowed.powf(-1.0 / f64::from(nodes)) - 1.0
}

#[track_caller]
fn near(found: &Value, expected: f64, tolerance: f64) {
    let number = found.as_f64().or_else(|| {
        let days = found.as_str()?.strip_suffix('d')?;
        days.parse().ok()
    });
    let is_near = number.is_some_and(|number| (number / expected - 1.0).abs() < tolerance);
    assert!(is_near, "{found} is not near {expected}");
}

fn with_id<'a>(advice: &'a Value, id: &str) -> &'a Value {
    let mut changes = advice["changes"].as_array().expect("a list").iter();
    changes.find(|change| change["id"] == id).expect(id)
}

#[test]
fn slo_reports_target_and_monthly_breach_probabilities_over_ranges() {
    let path = design("slo", 1, MTBF);
    let found = json(&["slo", &path, "--target", "99.5%"]);
    let site = &found["services"]["site"];
    let expected = probability_above(break_even_days(1, 0.005));
    near(&site["target_probability"], expected, 0.02);
    near(&site["forecast"]["high"], 1.0 / 101.0, 0.02);

    // Without a budget, a month is breached unless it starts up and has no failure.
    let found = json(&["slo", &path, "--target", "99.9999999%"]);
    let clean = |rank: u32| {
        let days = mtbf_days(Normal::standard().inverse_cdf((f64::from(rank) + 0.5) / 1000.0));
        days / (days + 1.0) * (-30.4375 / days).exp()
    };
    let breach = 1.0 - (0..1000).map(clean).sum::<f64>() / 1000.0;
    let month = &found["services"]["site"]["over_ranges"]["month_breach_probability"];
    near(&month["estimate"], breach, 0.12);
}

#[test]
fn a_required_probability_asks_for_a_larger_design() {
    let path = design("plan", 1, MTBF);
    let plan = ["plan", &path, "--target", "99.9999%"];
    let found = json(&[&plan[..], &["--probability", "90%"]].concat());
    let best = &found["designs"][found["best"].as_u64().expect("a design") as usize];
    assert_eq!(best["nodes"], 3, "{found}");
    let expected = probability_above(break_even_days(3, 1e-6));
    near(&best["target_probability"], expected, 0.01);
    assert_eq!(found["forecast"], best["forecast"]);

    // Two nodes with faster repairs meet the target on average, but not in 90% of the cases.
    let text = said(&plan);
    assert!(
        text.contains("availability is 2 nodes with change"),
        "{text}"
    );
    assert!(text.contains("% of plausible cases"), "{text}");
    let small = run(&[&plan[..], &["--probability", "90%", "--nodes", "2"]].concat());
    assert_eq!(small.code, Some(1), "{}", small.stdout);
}

#[test]
fn options_that_need_ranges_warn_if_there_are_none() {
    let path = design("certain", 1, "\"300d\"");
    for arguments in [
        ["plan", &path, "--target=99%", "--probability=90%"],
        ["explain", &path, "--target=99%", "--replications=8"],
    ] {
        let found = json(&arguments);
        assert!(found.get("forecast").is_none());
        assert!(
            found["diagnostics"]
                .to_string()
                .contains("option-needs-ranges")
        );
    }
}

#[test]
fn advice_reports_whether_a_change_helps_over_the_whole_range() {
    let (path, other) = (design("advise", 2, MTBF), design("known", 2, "\"200d\""));
    let found = json(&["advise", &path, "--designs", &other]);
    let more = &with_id(&found, "one-more-node")["over_ranges"];
    assert_eq!(more["helps"], "always");
    let minutes = |days: f64| 525_960.0 * ((1.0 + days).powi(-2) - (1.0 + days).powi(-3));
    near(&more["saved_minutes_per_year"]["low"], minutes(900.0), 0.03);
    near(
        &more["saved_minutes_per_year"]["high"],
        minutes(100.0),
        0.03,
    );

    let known = &with_id(&found, "known")["over_ranges"];
    assert_eq!(known["helps"], "depends");
    near(
        &known["probability_helps"],
        1.0 - probability_above(200.0),
        0.03,
    );
    near(&known["break_evens"][0]["value"], 200.0, 0.02);
}

#[test]
fn a_change_scales_a_range_and_reports_print_its_central_value() {
    let path = design("scaled", 1, "\"30d\"");
    let profile = path.replace("design.toml", "site.toml");
    let text = std::fs::read_to_string(&path).expect("read");
    std::fs::write(&path, text.replace("mttr = \"1d\"\n", "")).expect("written");
    let text = "name = \"site\"\n[node]\nmttr = { between = [\"4h\", \"64h\"] }\n";
    std::fs::write(&profile, text).expect("written");
    let design = [&path, "--profile", &profile, "--replications=16"];

    let found = json(&[&["advise", "--change=service-contract"], &design[..]].concat());
    let change = with_id(&found, "service-contract");
    assert!(
        change["set"].to_string().contains(r#"[\"1h\", \"16h\"]"#),
        "{change}"
    );
    assert_eq!(change["over_ranges"]["helps"], "always");
    near(
        &change["over_ranges"]["forecast"]["high"],
        16.0 / 736.0,
        0.02,
    );

    for command in [&["explain"][..], &["solve-for", "mttr", "--target=99%"]] {
        let text = said(&[command, &design[..], &["--details"]].concat());
        assert!(
            text.contains("16h") && !text.contains("between ="),
            "{text}"
        );
    }
}

#[test]
fn explain_names_the_input_to_measure_and_its_break_even() {
    let path = design("explain", 2, MTBF);
    let mttr = r#"--set=node.db.mttr={ between = ["16h", "36h"] }"#;
    let found = json(&[
        "explain",
        &path,
        mttr,
        "--target=99.998%",
        "--replications=16",
    ]);
    let all = &found["uncertainty"];
    assert_eq!(all["measure_next"], "node.db.mtbf");
    let (mtbf, mttr) = (3f64.ln().powi(2), 1.5f64.ln().powi(2));
    near(&all["inputs"][0]["share"], mtbf / (mtbf + mttr), 0.02);
    near(&all["forecast_if_measured"]["high"], 201f64.powi(-2), 0.03);
    let flips = &all["decision"]["break_evens"][0];
    near(&flips["value"], break_even_days(2, 2e-5), 0.02);
    assert_eq!(flips["above"], false);

    let text = said(&["explain", &path, "--target=99%", "--replications=16"]);
    assert!(text.contains("no single input flips that"), "{text}");
    let text = said(&["explain", &path, "--replications=16"]);
    assert!(text.contains("99.999% (the nearest whole nines)"), "{text}");
    assert!(text.contains("3 db nodes helps in over 99%"), "{text}");
}
