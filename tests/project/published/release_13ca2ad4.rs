//! Each kind of file of commit 13ca2ad4 opens. Its sweeps and studies resume in `stored`, and
//! `lab/tests/stored.spec.ts` has its link and its progress in the course.

use super::data;
use super::stored::{rows, succeeds};
use crate::support::program;
use quorate_core::data::revision;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

#[track_caller]
fn stdout(arguments: &str) -> String {
    succeeds(&format!("quorate {arguments}"), Path::new("")).stdout
}

#[track_caller]
fn result(arguments: &str) -> Value {
    serde_json::from_str(&stdout(&format!("{arguments} --format json"))).expect("JSON")
}

fn text(name: &str) -> String {
    fs::read_to_string(data("release-13ca2ad4").join(name)).expect("a stored file")
}

#[test]
fn scenarios_fault_scripts_and_claims_are_read() {
    assert!(stdout("check $13CA2AD4/galera.toml").contains("galera"));
    assert!(stdout("replay $13CA2AD4/web.toml $13CA2AD4/power-off.toml").contains("web1"));
    let stored: Value = serde_json::from_str(&text("claims/claims.json")).expect("JSON");
    assert_eq!(
        result("claims $13CA2AD4/claims.toml")["summary"],
        stored["summary"]
    );
}

#[test]
fn the_fitted_profile_and_demand_are_read() {
    let checked = stdout("check $13CA2AD4/galera.toml --profile $13CA2AD4/fitted.toml");
    assert!(checked.contains("fitted"), "{checked}");
    let load = result("load $13CA2AD4/measured.toml");
    assert!(load["requests_per_s"].as_f64() > Some(500.0), "{load}");
}

#[test]
fn report_opens_every_kind_of_result() {
    let folders =
        "advise capacity claims compare explain explore load outage plan run slo solve-for";
    let paths = folders.split(' ').map(|name| format!(" $13CA2AD4/{name}"));
    let report = result(&format!("report{}", String::from_iter(paths)));
    for kind in quorate_analysis::report::page::kinds() {
        assert!(report[kind].is_object(), "{kind}");
    }
    let cautions = report["summary"]["en"]["cautions"].to_string();
    assert_eq!(
        cautions.contains("models of an earlier release"),
        revision::recorded(revision::LATEST).is_some(),
        "{cautions}"
    );
}

#[test]
fn studies_merge_byte_for_byte() {
    for name in ["study", "study-faults", "study-galera"] {
        let merged = stdout(&format!("merge $13CA2AD4/{name} --format csv"));
        assert_eq!(merged, rows(&data("release-13ca2ad4").join(name)), "{name}");
    }
}

#[test]
fn the_answers_to_an_exercise_are_graded() {
    let collected = stdout(
        "exercise collect $13CA2AD4/answers --exercise $13CA2AD4/exercise.toml --format csv",
    );
    assert!(collected.contains("/exercise.toml,1,90,1"), "{collected}");
}

#[test]
fn the_exercise_of_a_packed_page_is_graded() {
    let page = text("packed.html");
    let (_, rest) = page
        .split_once(r#" id="quorate-exercises">"#)
        .expect("exercises");
    let (packed, _) = rest.split_once("</script>").expect("their end");
    let packed: Value = serde_json::from_str(packed).expect("JSON");
    let question = json!({
        "ask": "answer", "name": packed[0]["name"], "text": packed[0]["text"],
        "variation": 1, "said": "90",
    });
    let answer = program::succeeds(&["lab", "--ask", &question.to_string()]);
    assert!(answer.contains(r#""correct":true"#), "{answer}");
}
