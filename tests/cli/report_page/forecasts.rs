//! A report of results with forecasts.

use super::{Browser, reported};
use crate::support::program::{folder, run, succeeds};
use serde_json::Value;

const GROUP: &str = r#"
schema = 1
name = "NAME"
[[node]]
name = "db"
count = COUNT
mtbf = { between = ["100d", "1000d"] }
mttr = { between = ["8h", "12h"] }
[process.app]
start = { dist = "exponential", mean = "20s" }
[service.web]
up = "any(proc.app)"
claimed = 0.999997
"#;

#[track_caller]
fn assert_says(part: &Value, words: &[&str]) {
    let text = part.to_string();
    for word in words {
        assert!(text.contains(word), "no `{word}` in {text}");
    }
}

#[test]
fn the_first_page_leads_with_the_forecast_and_fits_one_sheet() {
    let here = folder("report-forecast");
    let place = |name: &str| here.join(name).to_str().expect("UTF-8").to_owned();
    for (name, count) in [("one", "1"), ("two", "2")] {
        let scenario = GROUP.replace("NAME", name).replace("COUNT", count);
        std::fs::write(place(name), scenario).expect("written");
    }
    let (one, two, out) = (place("one"), place("two"), place("out"));
    succeeds(&["compare", &one, &two, "--engine", "solve", "--out", &out]);
    let summary = &reported(&[&out])["summary"];
    let sheet = &summary["en"];
    assert_says(
        &sheet["answers"],
        &[
            "Choose two",
            "Below that, choose one",
            "for one does not hold",
            "Measure next: MTBF of db",
        ],
    );
    assert_says(&sheet["tables"][0]["rows"][1][2]["text"], &[" to "]);
    assert_says(
        &sheet["appendix"][0]["foot"][0][2],
        &["does not hold; met in 6", "bad"],
    );
    assert_says(&sheet["assumptions"], &["2 inputs are ranges", "hangs"]);
    assert_says(&sheet["appendix"], &["MTTR of db", "12 h"]);
    assert_says(&summary["ko"]["answers"], &["다음에 측정할 입력: db MTBF"]);
    if let Some(browser) = Browser::find() {
        let page = here.join("report.html");
        succeeds(&["report", &out, "-o", &place("report.html")]);
        let drawn = browser.dom(&page);
        assert_eq!(drawn.matches("<span class=\"forecast\"").count(), 2);
        assert_eq!(drawn.matches("<div class=\"row chosen\"").count(), 1);
        assert!(drawn.contains("data-fits=\"") && !drawn.contains("data-fits=\"no\""));
    }
}

#[test]
fn results_that_a_report_does_not_show_are_named() {
    let here = folder("report-backtest");
    std::fs::write(here.join("backtest.json"), "{}").expect("written");
    let ran = run(&["report", here.to_str().expect("UTF-8")]);
    assert_eq!(ran.code, Some(2));
    for words in ["backtest.json is left out", "nothing to report"] {
        assert!(ran.stderr.contains(words), "{}", ran.stderr);
    }
}

#[test]
fn an_explanation_over_ranges_opens_without_the_keys_of_later_releases() {
    let here = folder("report-earlier-explanation");
    let out = here.to_str().expect("UTF-8");
    let design = here.join("web.toml");
    std::fs::write(
        &design,
        "schema = 1\nname = 'web'\nservice.site.up = 'any(node.up)'\n\
        node = [{ name = 'web', count = 2, mtbf = { between = ['10d', '40d'] }, mttr = '1d' }]",
    )
    .expect("written");
    let text = succeeds(&[
        "explain",
        design.to_str().expect("UTF-8"),
        "--replications=8",
        "--format=json",
    ]);
    let earlier = text
        .replace("\n    \"sensitivity\"", "\"unknown\"")
        .replace("helps_centrally", "unknown");
    assert!(earlier.matches("\"unknown\":").count() > 1);
    std::fs::write(here.join("reasons.json"), earlier).expect("written");
    assert_says(&reported(&[out])["sections"]["en"], &["Measure next"]);
}
