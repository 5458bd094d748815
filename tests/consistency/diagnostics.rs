//! Notes and warnings are data, and their sentences follow from it.

use crate::{ask, json};
use quorate::diagnostic::{Diagnostic, Language, Severity, Wording};
use serde_json::Value;

/// A pair of servers and a tally, which failure biasing does not compute.
const PAIR: &str = r#"
schema = 1
name = "pair"
run = { replications = 4, horizon = "1y" }
node = [{ name = "s", count = 2, availability = "99.999%", repair = { dist = "exponential", mean = "10h" } }]
service.web.up = "any(node.up)"
service.api.up = "any(node.up)"
tally.servers.of = "count(node.up)"
"#;

fn diagnostics(result: &Value) -> Vec<Diagnostic> {
    serde_json::from_value(result["diagnostics"].clone()).expect("diagnostics")
}

fn find(result: &Value, code: &str) -> Diagnostic {
    let found = diagnostics(result)
        .into_iter()
        .find(|diagnostic| diagnostic.is(code));
    found.unwrap_or_else(|| panic!("no {code} in {}", result["diagnostics"]))
}

#[test]
fn every_engine_gives_its_notes_and_warnings_as_diagnostics() {
    for engine in ["auto", "simulate", "rare", "solve"] {
        let result = json("run", PAIR, &["--engine", engine]);
        for (key, severity) in [("notes", Severity::Note), ("warnings", Severity::Warning)] {
            let all = diagnostics(&result);
            let of_kind = all
                .iter()
                .filter(|diagnostic| diagnostic.severity == severity);
            let texts: Vec<String> = of_kind.map(Diagnostic::to_string).collect();
            let listed = result[key].as_array().cloned().unwrap_or_default();
            assert_eq!(listed, texts, "{engine}");
        }
    }
}

#[test]
fn a_warning_carries_its_services_and_values() {
    let result = json("run", PAIR, &["--replications", "3"]);
    let warning = find(&result, "no-downtime-seen");
    assert_eq!(warning.services, ["web", "api"]);
    assert_eq!(warning.values["replications"], 3);
    let korean = warning.text(Wording::neutral(Language::Korean));
    assert!(korean.starts_with("web, api: 시뮬레이션 3회"), "{korean}");
}

#[test]
fn the_reason_for_the_engine_choice_is_a_structured_diagnostic() {
    let weibull = r#"node.s.repair={ dist = "weibull", shape = 2, mean = "10h" }"#;
    let result = json("run", PAIR, &["--set", weibull]);
    let reason = &find(&result, "auto-took-simulate").values["reason"];
    assert_eq!(reason["code"], "phase-type-fit");
}

#[test]
fn options_are_named_as_flags_in_text_and_as_keys_in_json() {
    let biasing = [
        "--engine",
        "rare",
        "--method",
        "biasing",
        "--rel-err",
        "0.5",
    ];
    let text = ask("run", PAIR, &[&biasing[..], &["--details"]].concat()).stdout;
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("--method splitting"), "{text}");
    let notes = json("run", PAIR, &biasing)["notes"].to_string();
    assert!(notes.contains("`method=splitting`"), "{notes}");
    let error = ask("run", PAIR, &["--set", "run.horizon=10"]).stderr;
    assert!(error.contains("--set run.horizon=10"), "{error}");
}

#[test]
fn warnings_about_the_design_are_diagnostics_of_the_result() {
    let twice = ["--set", "run.seed=2", "--set", "run.seed=3"];
    let result = json("run", PAIR, &twice);
    let warning = find(&result, "design-override-superseded");
    assert_eq!(warning.values["later_value"], "3");
    assert_eq!(result["warnings"], serde_json::json!([]));
}
