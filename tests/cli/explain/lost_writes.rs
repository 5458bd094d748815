//! The causes of lost writes, and the fault script of the large loss.

use crate::support::program::{folder, succeeds, unwrapped};
use serde_json::Value;
use std::path::Path;

const REPLICA: &str = "tests/data/stale-replica.toml";
const SECOND_CRASH: &str = "crash of a server, then a second fault";
/// Exact inputs, at which large losses are frequent enough for plain simulation.
const EXACT: [&str; 2] = ["--set=node.db.mtbf=20d", "--set=node.db.mttr=2d"];

fn json(arguments: &[&[&str]]) -> Value {
    let text = succeeds(&[&arguments.concat()[..], &["--format", "json"]].concat());
    serde_json::from_str(&text).expect("JSON")
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

/// Runs `explain` into a folder. Returns its summary, and its first store.
fn explained(out: &Path, design: &[&str], more: &[&str]) -> (String, Value) {
    let start = ["explain", "--out", out.to_str().expect("UTF-8")];
    let summary = succeeds(&[&start, design, more].concat());
    let saved = std::fs::read_to_string(out.join("reasons.json")).expect("written");
    let saved: Value = serde_json::from_str(&saved).expect("JSON");
    (summary, saved["lost_writes_by_store"][0].clone())
}

/// Checks that `replay` of the written script loses what `explain` says, and that this is a large loss.
fn assert_replays(out: &Path, design: &[&str], store: &Value) {
    let name = store["store"].as_str().expect("a name");
    let script = out.join(format!("large-loss-{name}.toml"));
    let text = succeeds(&[&["replay"], design, &[script.to_str().expect("UTF-8")]].concat());
    let reason = store["example"]["reason"]["en"].as_str().expect("a text");
    assert!(
        unwrapped(&text).contains(&format!("{name}: {reason}")),
        "{text}"
    );
    let usual_s = number(&store["usual"]["median_s"]["estimate"]);
    assert!(number(&store["example"]["lost_s"]) > (10.0 * usual_s).max(60.0));
}

/// Checks that the classes are those of `run`, and that their causes add up to them.
fn assert_agrees(store: &Value, of_run: &Value) {
    for class in ["usual", "large"] {
        assert_eq!(store[class], of_run[class]);
        let causes = store[format!("{class}_causes")].as_array().expect("a list");
        let sum = |key: &str| -> f64 {
            let estimates = causes.iter().map(|cause| number(&cause[key]["estimate"]));
            estimates.sum()
        };
        let per_year = number(&store[class]["per_year"]["estimate"]);
        assert!((sum("share") - 1.0).abs() < 2e-3, "{store}");
        assert!((sum("per_year") / per_year - 1.0).abs() < 2e-3, "{store}");
        for cause in causes {
            let [low, high] = ["low", "high"].map(|end| number(&cause["share"][end]));
            let share = number(&cause["share"]["estimate"]);
            assert!(low < share && share <= high && high <= 1.0, "{cause}");
        }
    }
}

#[test]
fn a_stale_replica_is_the_cause_of_the_large_loss_over_the_ranges() {
    let out = folder("explain-stale-replica");
    let (summary, store) = explained(&out, &[REPLICA], &[]);
    let run = json(&[&["run", REPLICA]]);
    assert_agrees(
        &store,
        &run["services"]["s"]["expected"]["lost_writes_by_store"][0],
    );
    assert_eq!(store["usual_causes"][0]["cause"], "crash of a server");
    assert_eq!(store["are_shares_central"], false);
    // Half the primary's failures while the replica is down: once in 43 years over the ranges, 260 at their centre.
    let large = &store["large_causes"][0];
    assert_eq!(large["cause"], SECOND_CRASH);
    let years = 1.0 / number(&large["per_year"]["estimate"]);
    assert!((38.0..50.0).contains(&years), "{years}");

    assert_replays(&out, &[REPLICA], &store);
    let faults = store["example"]["faults"]["en"].as_str().expect("a text");
    let words = faults
        .split(", ")
        .map(|fault| fault.rsplit("later ").next());
    assert_eq!(
        Vec::from_iter(words.flatten()),
        ["crash db2", "crash db1", "start db2"]
    );
    let text = unwrapped(&summary);
    assert!(
        text.contains(&format!("Of the large one: {SECOND_CRASH} (100%)")),
        "{text}"
    );
    assert!(
        text.contains(faults) && text.contains("Next: quorate replay"),
        "{text}"
    );
}

#[test]
fn losses_of_a_plain_simulation_get_their_causes_too() {
    let (out, design) = (
        folder("explain-plain-losses"),
        [REPLICA, EXACT[0], EXACT[1]],
    );
    let (_, store) = explained(&out, &design, &[]);
    let run = json(&[&["run"], &design]);
    assert!(!run["diagnostics"].to_string().contains("by-incidents"));
    assert_agrees(&store, &run["services"]["s"]["lost_writes_by_store"][0]);
    assert_eq!(store["usual_causes"][0]["cause"], "crash of a server");
    assert_eq!(store["large_causes"][0]["cause"], SECOND_CRASH);
    assert_replays(&out, &design, &store);
}

#[test]
fn the_large_loss_of_a_snapshot_needs_only_one_crash() {
    let out = folder("explain-snapshot");
    let (_, store) = explained(&out, &["redis-sentinel"], &["--effort=quick"]);
    assert_eq!(store["large_causes"][0]["kind"], "process_crash");
    let script = store["example"]["script"].as_str().expect("a text");
    assert_eq!(script.matches("[[fault]]").count(), 1, "{script}");
    assert_replays(&out, &["redis-sentinel"], &store);
}

#[test]
fn the_stores_of_other_services_are_explained_unless_one_service_is_chosen() {
    let other = "--set=service.hosts={ up = 'any(node.up)' }";
    let stores = |service: &str| {
        let asked = [
            "explain",
            REPLICA,
            other,
            "--replications=20",
            "--service",
            service,
        ];
        json(&[&asked, &EXACT])["lost_writes_by_store"].clone()
    };
    assert_eq!(stores("s")[0]["store"], "m");
    assert_eq!(stores("hosts"), Value::Null);

    let path = folder("explain-two-services").join("design.toml");
    let text = std::fs::read_to_string(REPLICA).expect("it exists");
    let text = text.replace(
        "service.s =",
        "service.hosts = { up = 'any(node.up)', main = true }\nservice.s =",
    );
    std::fs::write(&path, text).expect("written");
    let asked = [
        "explain",
        path.to_str().expect("UTF-8"),
        "--replications=20",
    ];
    let all = json(&[&asked, &EXACT]);
    assert_eq!(all["service"], "hosts");
    assert_eq!(all["lost_writes_by_store"][0]["store"], "m");
}

#[test]
fn details_and_korean_have_the_causes() {
    let asked = ["explain", REPLICA, EXACT[0], EXACT[1], "--replications=20"];
    let told = |more: &str| unwrapped(&succeeds(&[&asked[..], &[more]].concat()));
    let details = told("--details");
    for expected in [
        "Usual loss of m: 1 s",
        "Large loss of m:",
        SECOND_CRASH,
        "large-loss-m.toml",
    ] {
        assert!(details.contains(expected), "{expected} in {details}");
    }
    let korean = told("--lang=ko");
    for expected in [
        "대규모 유실의 원인: 서버 한 대의 장애 후 두 번째 장애",
        "db2 비정상 종료",
    ] {
        assert!(korean.contains(expected), "{expected} in {korean}");
    }
}

#[test]
fn a_design_that_loses_nothing_gets_no_word_and_no_script() {
    let out = folder("explain-no-losses");
    let (summary, store) = explained(&out, &["@textbook/two-of-three"], &["--replications=4"]);
    assert_eq!(store, Value::Null);
    assert!(!summary.contains("Data loss"), "{summary}");
    assert_eq!(std::fs::read_dir(&out).expect("a folder").count(), 1);
}
