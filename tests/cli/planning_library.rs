//! `advise`, `plan`, `solve_for` and `claims` through the library: limits of options, and
//! diagnostics.

use crate::support::program::{folder, run, succeeds};
use quorate::api::{
    self, AdviseOptions, ClaimVerdict, ClaimsOptions, Design, Diagnostic, Error, Language,
    NoProgress, PlanOptions, SolveForOptions, TargetKind, Wording,
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

/// Two servers that are each down for 1% of the time.
const PAIR: &str = r#"
schema = 1
name = "pair"
[[node]]
name = "web"
count = 2
failure = { dist = "exponential", mean = "990h" }
repair = { dist = "exponential", mean = "10h" }
[service.both]
up = "all(node.up)"
[service.either]
up = "any(node.up)"
"#;

fn pair() -> Design {
    Design::from_text("pair.toml", PAIR).expect("a valid scenario")
}

fn options<O: DeserializeOwned>(value: Value) -> O {
    serde_json::from_value(value).expect("known options")
}

fn refusal<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    match result {
        Err(Error::InvalidOption(diagnostic)) => {
            assert_translated_without_flags(&diagnostic);
            diagnostic.code
        }
        other => panic!("expected an invalid option: {other:?}"),
    }
}

fn assert_translated_without_flags(diagnostic: &Diagnostic) {
    let english = diagnostic.to_string();
    assert!(!english.contains("--"), "{english}");
    assert_ne!(english, diagnostic.text(Wording::neutral(Language::Korean)));
}

fn find<'d>(diagnostics: &'d [Diagnostic], code: &str) -> &'d Diagnostic {
    let found = diagnostics.iter().find(|diagnostic| diagnostic.is(code));
    let found = found.unwrap_or_else(|| panic!("no {code} in {diagnostics:?}"));
    assert_translated_without_flags(found);
    found
}

/// Writes `PAIR` and a claims file with these statements, and returns their folder.
fn claims_folder(name: &str, statements: &[&str]) -> PathBuf {
    let folder = folder(name);
    let mut text =
        "schema = 1\nname = 'pair'\nsource = 'pair.md'\n[design]\npair = 'pair.toml'\n".to_owned();
    for (id, holds) in statements.iter().enumerate() {
        text += &format!("[[claim]]\nid = '{id}'\ntext = 'a claim'\nholds = '{holds}'\n");
    }
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::write(folder.join("claims.toml"), text).expect("written");
    std::fs::write(folder.join("pair.toml"), PAIR).expect("written");
    folder
}

#[test]
fn plan_refuses_invalid_options() {
    for (change, code) in [
        (json!({ "target": null }), "option-is-required"),
        (json!({ "target": 1.0 }), "share-out-of-range"),
        (json!({ "utilisation": 0 }), "share-out-of-range"),
        (json!({ "failover": "0s" }), "duration-out-of-range"),
        (json!({ "lost": 2 }), "plan-lost-without-limit"),
        (json!({ "nodes": ["1..65"] }), "plan-invalid-sizes"),
        (json!({ "nodes": ["db=1..3"] }), "plan-no-such-group"),
        (json!({ "nodes": [0, 1] }), "plan-invalid-sizes"),
        (json!({ "load": -1 }), "plan-invalid-load"),
        (json!({ "service": "eiter" }), "no-such-service"),
        (
            json!({ "simulation": { "engine": "solve" } }),
            "variants-need-simulation",
        ),
        (
            json!({ "simulation": { "replications": 0 } }),
            "option-out-of-range",
        ),
    ] {
        let mut given = change.clone();
        let keys = given.as_object_mut().expect("an object");
        keys.entry("target").or_insert("99.9%".into());
        let result = api::plan(&pair(), &options(given), &NoProgress::default());
        assert_eq!(refusal(result), code, "{change}");
    }
    assert!(serde_json::from_value::<PlanOptions>(json!({ "targte": 0.9 })).is_err());
    let scaled: PlanOptions = options(json!({ "load": 1.5 }));
    assert_eq!(scaled.load.as_deref(), Some("1.5"));
}

#[test]
fn advise_and_solve_for_refuse_invalid_options() {
    let progress = &NoProgress::default();
    let advise = |given| api::advise(&pair(), &options::<AdviseOptions>(given), progress);
    let too_many = json!({ "designs": vec!["other.toml"; 17] });
    assert_eq!(refusal(advise(too_many)), "advise-too-many-designs");
    let unknown = json!({ "service": "both", "change": ["magic"] });
    assert_eq!(refusal(advise(unknown)), "advise-no-such-change");
    let missing = advise(json!({ "cost": "no-such-prices.toml" }));
    assert!(matches!(missing, Err(Error::File { .. })), "{missing:?}");

    let solve =
        |what, target| api::solve_for(&pair(), &SolveForOptions::new(what, target), progress);
    assert_eq!(refusal(solve("", 0.999)), "option-is-required");
    assert_eq!(refusal(solve("repair", f64::NAN)), "share-out-of-range");
    assert_eq!(
        refusal(solve("repiar", 0.999)),
        "solve-for-no-such-parameter"
    );
}

#[test]
fn options_without_effect_get_a_warning() {
    let run = |simulation: Value| {
        let given = options(json!({ "simulation": simulation }));
        let run = api::run(&pair(), &given, &NoProgress::default()).expect("a run");
        let diagnostics = run.outcome.diagnostics.into_iter();
        let codes = diagnostics.map(|diagnostic| diagnostic.code);
        codes
            .filter(|code| code.ends_with("-unused"))
            .collect::<Vec<_>>()
    };
    let unused = run(json!({ "engine": "simulate", "max_replications": 5, "states": 5 }));
    assert_eq!(
        unused,
        ["design-max-replications-unused", "design-states-unused"]
    );
    let used =
        run(json!({ "engine": "solve", "rel_err": "5%", "max_replications": 5, "states": 50 }));
    assert_eq!(used, [""; 0]);
}

#[test]
fn a_plan_says_why_a_target_is_unknown() {
    let mut options = PlanOptions::new(0.99);
    options.utilisation = Some(0.8);
    options.nodes = vec!["2".to_owned()];
    options.simulation.replications = Some(8);
    let plan = api::plan(&pair(), &options, &NoProgress::default()).expect("a plan");
    assert_eq!((plan.best, &plan.failure), (None, &None));
    let unknown = &plan.designs[0].unknown;
    assert!(unknown.iter().any(|unknown| {
        unknown.target == TargetKind::Utilisation && unknown.diagnostic.is("plan-no-demand")
    }));
    let warning = find(&plan.diagnostics, "plan-target-unknown");
    assert_eq!(warning.values["reason"]["code"], "plan-no-demand");
    let default = find(&plan.diagnostics, "plan-default-service");
    assert_eq!(default.services, ["both"]);
    assert_eq!(plan.why_service, Some(default.to_string()));
    assert!(plan.notes.is_empty(), "{:?}", plan.notes);
    assert_eq!(plan.settings["utilisation"], 0.8);
    assert!(!plan.to_string().contains("--cost"));
}

#[test]
fn cli_advice_equals_library_advice_and_names_options_as_flags() {
    let path = claims_folder("library-advise", &[]).join("pair.toml");
    let given = json!({ "change": ["one-more-node"], "simulation": { "replications": 8 } });
    let design = Design::from_path(&path).expect("a valid scenario");
    let advice = api::advise(&design, &options(given), &NoProgress::default()).expect("advice");
    let default = find(&advice.diagnostics, "advise-default-service");
    assert_eq!(default.services, ["both"]);
    assert!(advice.notes.contains(&default.to_string()));

    let path = path.to_str().expect("UTF-8");
    let command = [
        "advise",
        path,
        "--change",
        "one-more-node",
        "--replications",
        "8",
    ];
    let text = succeeds(&[&command[..], &["--details"]].concat()).replace("\n  ", " ");
    assert!(
        text.contains("--service NAME") && text.contains("--cost"),
        "{text}"
    );
    let printed = succeeds(&[&command[..], &["--format", "json"]].concat());
    let mut printed: Value = serde_json::from_str(&printed).expect("JSON");
    let returned = serde_json::to_string(&advice).expect("JSON");
    let returned: Value = serde_json::from_str(&returned).expect("JSON");
    printed["settings"] = returned["settings"].clone();
    assert_eq!(printed, returned);
}

#[test]
fn solve_for_finds_the_count_or_says_that_there_is_none() {
    let mut options = SolveForOptions::new("nodes", 0.999_99);
    options.simulation.replications = Some(8);
    let solve = |options: &_| api::solve_for(&pair(), options, &NoProgress::default());
    // Each server multiplies the unavailability by 1%.
    let found = solve(&options).expect("an answer");
    assert_eq!(found.turned[0].then.as_deref(), Some("3"));
    find(&found.diagnostics, "solve-for-default-service");
    let worse = find(&found.diagnostics, "solve-for-other-service");
    assert_eq!(worse.values["other"], "both");

    options.service = Some("both".to_owned());
    let found = solve(&options).expect("an answer");
    assert!(!found.reached);
    let reason = find(&found.diagnostics, "solve-for-not-reached");
    assert_eq!(reason.services, ["both"]);
    assert_eq!(found.notes[0], reason.to_string());
}

#[test]
fn claims_are_found_below_a_folder_and_judged() {
    let statements = [
        "survives(either, any 1 at once)",
        "survives(both, any 1 at once)",
        "availability(either) >= 99.98%",
    ];
    let parent = claims_folder("library-claims/pair", &statements).join("..");
    let options: ClaimsOptions = options(json!({ "plays": 2, "replications": 8 }));
    let report = api::claims(&[&parent], &options, &NoProgress::default()).expect("verdicts");
    let verdicts: Vec<_> = report.claims.iter().map(|claim| claim.verdict).collect();
    use ClaimVerdict::{Refuted, Supported};
    assert_eq!(verdicts, [Supported, Refuted, Supported]);
    assert!(report.claims[1].counterexample.is_some());
    // Twice the failures make four times the downtime, which only a run shows.
    let nearest = report.claims[2].nearest_change.as_ref().expect("a change");
    let variant = nearest.variant.as_ref().expect("a design to run");
    assert_eq!(variant.set, ["node.web.failure_pace=2"]);
    assert_eq!(nearest.command, None);

    let parent = parent.to_str().expect("UTF-8");
    let printed = run(&["claims", parent, "--claim", "2", "--format", "json"]).stdout;
    assert!(
        printed.contains("--set node.web.failure_pace=2"),
        "{printed}"
    );
    let stopped = api::claims(&[parent], &options, &NoProgress(AtomicBool::new(true)));
    assert!(matches!(stopped, Err(Error::Interrupted)), "{stopped:?}");
}

#[test]
fn claims_refuse_invalid_options_and_paths() {
    let folder = claims_folder("library-claims-refused", &["survives(either, any 1 down)"]);
    let check = |paths: &[&PathBuf], given| {
        api::claims(
            paths,
            &options::<ClaimsOptions>(given),
            &NoProgress::default(),
        )
    };
    assert_eq!(refusal(check(&[], json!({}))), "claims-no-paths");
    for (given, code) in [
        (json!({ "plays": 0 }), "option-out-of-range"),
        (json!({ "replications": 0 }), "option-out-of-range"),
        (json!({ "claim": ["7"] }), "claims-no-such-claim"),
    ] {
        assert_eq!(refusal(check(&[&folder], given)), code);
    }
    std::fs::remove_file(folder.join("claims.toml")).expect("removed");
    let empty = check(&[&folder], json!({}));
    assert!(matches!(empty, Err(Error::File { .. })), "{empty:?}");
}
