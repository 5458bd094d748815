//! Results of designs with uncertain inputs: `run`, `compare`, `sweep`, `study` and `check`.

use super::*;
use crate::support::program::{folder, succeeds};
use serde_json::Value;

const FEW: [&str; 4] = ["--replications", "20", "--horizon", "1y"];
const MTBF: &str = r#"{ between = ["100h", "1600h"] }"#;

/// One server that is repaired in an hour. At an MTBF of 400 h, the centre of [`MTBF`], it is down
/// 1/401 of the time.
fn server(name: &str, mtbf: &str, more: &str) -> String {
    let text = format!(
        "schema = 1\nname = \"{name}\"\n[[node]]\nname = \"db\"\nmtbf = {mtbf}\nmttr = \"1h\"\n\
         [service.web]\nup = \"any(node.up)\"\n{more}"
    );
    file(&format!("forecast-{name}.toml"), &text)
}

fn json(arguments: &[&str]) -> Value {
    let text = succeeds(&[arguments, &FEW, &["--format", "json"]].concat());
    serde_json::from_str(&text).expect("JSON")
}

fn assert_near(value: &Value, expected: f64, tolerance: f64) {
    let found = value.as_f64().expect("a number");
    assert!(
        (found - expected).abs() <= tolerance,
        "{found}, not {expected}"
    );
}

#[test]
fn a_claim_is_judged_by_the_mean_and_has_its_probability() {
    // The claim needs an MTBF of 199 h, which is 0.83 standard deviations below the centre.
    let path = server("claiming", MTBF, "claimed = 0.995\n");
    assert_near(
        &json(&["run", &path])["services"]["web"]["claim_probability"],
        0.796,
        0.02,
    );
    let arguments = [&["run", &path][..], &FEW].concat();
    let text = unwrapped(&summary(&arguments, 25));
    for part in [
        "for claiming holds: the web service is expected to reach 99.6",
        "of plausible cases",
        "1.3 d of expected downtime per year (90% forecast range: 5.5 h to 3.6 d)",
        "Largest uncertainty: node.db.mtbf (4.17d to 66.7d)",
        "just met when node.db.mtbf is 8.",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("sampling error only"), "{text}");
    korean(&arguments, 25);
    assert!(summary(&["check", &path], 30).contains("4.17d to 66.7d"));
}

#[test]
fn a_ranking_follows_the_share_of_cases_that_a_design_wins() {
    let (uncertain, known) = (
        server("uncertain", MTBF, ""),
        server("known", "\"200h\"", ""),
    );
    let difference = &json(&["compare", &uncertain, &known])["differences"][0];
    assert_near(&difference["probability_a_better"], 0.795, 0.02);
    assert_near(&difference["ratio_forecast"]["median"], 201.0 / 401.0, 0.02);
    assert_eq!(difference["break_evens"][0]["above"], false);
    let arguments = [&["compare", &uncertain, &known][..], &FEW].concat();
    let text = unwrapped(&summary(&arguments, 40));
    assert!(text.starts_with("Choose uncertain."), "{text}");
    let details = unwrapped(&run(&[&arguments[..], &["--details"]].concat()).stdout);
    for part in ["uncertain beats known", "node.db.mtbf is below 8."] {
        assert!(details.contains(part), "{part}: {details}");
    }
    korean(&arguments, 40);
}

#[test]
fn shared_inputs_make_a_ranking_certain_where_the_ranges_overlap() {
    let slow = server("slow", MTBF, "");
    let text = std::fs::read_to_string(&slow).expect("the scenario");
    let fast = file(
        "forecast-fast.toml",
        &text.replace("slow", "fast").replace("\"1h\"", "\"30min\""),
    );
    let text = unwrapped(&summary(
        &[&["compare", &slow, &fast][..], &FEW].concat(),
        40,
    ));
    for part in [
        "Choose fast.",
        "At the same price, slow has ",
        "Downtime a year",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_sweep_takes_a_range_as_one_value_and_its_rows_do_not_depend_on_the_others() {
    let path = server("swept", "\"400h\"", "");
    let rows = |repairs: &str, more: &[&str]| {
        let (mtbf, repairs) = (
            format!("node.db.mtbf={MTBF}"),
            format!("node.db.mttr={repairs}"),
        );
        let sweep = [
            "sweep", &path, "--set", &mtbf, "--set", &repairs, "--format", "csv",
        ];
        succeeds(&[&sweep[..], &FEW, more].concat())
    };
    let out = folder("forecast-sweep");
    let out = ["--out", out.to_str().expect("a path")];
    let all = rows("1h,2h,3h", &[]);
    assert!(
        all.contains(",warnings,forecast_low,forecast_median,forecast_high,"),
        "{all}"
    );
    assert!(all.starts_with(&rows("1h,2h", &[&out[..], &["--threads", "1"]].concat())));
    assert_eq!(rows("1h,2h,3h", &out), all);
}

#[test]
fn a_study_takes_a_range_as_one_value() {
    let scenario = server("studied", "\"400h\"", "");
    let study = format!(
        "schema = 1\nscenarios = ['{scenario}']\nreplications = 10\n[vary]\n\
         \"node.db.mtbf\" = {MTBF}\n\"node.db.mttr\" = [\"1h\", \"2h\"]\n"
    );
    let text = summary(&["study", &file("forecast-study.toml", &study)], 30);
    assert!(
        text.contains("90% forecast range") && text.contains("2 points"),
        "{text}"
    );
}

#[test]
fn spare_capacity_that_depends_on_a_range_gets_a_caution() {
    let text = "schema = 1\nname = 'pool'\nnode = [{ name = 'n', count = 3 }]\n[service.web]\n\
                up = 'any(node.up)'\ndemand = { rate = '5/s', busy = { between = \
                ['80% of one node', '260% of one node'] } }\n";
    let text = unwrapped(&summary(&["load", &file("forecast-load.toml", text)], 30));
    for part in [
        "40% to 130% after 1 node is lost",
        "not assured",
        "central value",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}
