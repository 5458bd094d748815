//! `quorate verify` as its users see it: every engine that can answers, and on sound
//! models they agree.

use crate::support::cases as scenarios;
use crate::support::program::{folder, run, succeeds};
use crate::support::shards::shard;
use quorate::runner::analysis::verify::{self, Answer};
use quorate::runner::{self, ProgressObserver, RunConfig};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

fn verified(scenario: &str, more: &[&str]) -> Value {
    let fixed = ["verify", scenario, "--format", "json"];
    serde_json::from_str(&succeeds(&[&fixed, more].concat())).expect("JSON")
}

/// The engines that have numbers.
fn answering(found: &Value) -> Vec<&str> {
    let engines = found["engines"].as_array().expect("a list");
    engines
        .iter()
        .filter(|report| report["because"].is_null())
        .map(|report| report["engine"].as_str().expect("a name"))
        .collect()
}

#[test]
fn exact_and_sampling_engines_agree_on_a_quorum() {
    let found = verified("scenarios/textbook/two-of-three.toml", &["--seed", "5"]);
    assert_eq!(found["agrees"], true);
    let all = ["simulate", "splitting", "biasing", "solve"];
    assert_eq!(answering(&found), all);
    let comparisons = found["comparisons"].as_array().expect("a list");
    let of = |quantity: &str| {
        comparisons
            .iter()
            .find(|comparison| comparison["of"] == "quorum" && comparison["quantity"] == quantity)
            .unwrap_or_else(|| panic!("no {quantity}: {comparisons:?}"))
    };
    for quantity in ["unavailability", "outages_per_year"] {
        let solved = of(quantity)["found"]
            .as_array()
            .expect("a list")
            .iter()
            .find(|finding| finding["engine"] == "solve");
        assert!(solved.is_some(), "{quantity}");
    }
}

#[test]
fn engines_agree_on_a_protocol_with_timers() {
    let found = verified(
        "scenarios/textbook/vip-moves.toml",
        &["--replications", "60"],
    );
    assert_eq!(found["agrees"], true);
    assert_eq!(answering(&found), ["simulate", "splitting", "solve"]);
}

/// Parts of the full-copy design, each small enough for its chain.
fn smaller_copy(name: &str, service: &str) {
    let scenario = format!("tests/data/smaller/{name}.toml");
    let found = verified(&scenario, &["--states", "60000", "--replications", "100"]);
    assert!(answering(&found).contains(&"solve"), "{found:#}");
    let of = |comparison: &Value| {
        comparison["of"] == service && comparison["quantity"] == "unavailability"
    };
    let comparisons = found["comparisons"].as_array().expect("a list");
    assert!(comparisons.iter().any(of), "{found:#}");
}

#[test]
fn verify_solves_and_compares_a_reduced_entrance_tier() {
    smaller_copy("entrance", "portal");
}

#[test]
fn verify_solves_and_compares_a_reduced_database_tier() {
    smaller_copy("database", "database_write");
}

#[test]
fn verify_solves_and_compares_a_reduced_session_tier() {
    smaller_copy("sessions", "sessions");
}

/// Whether all clients lose a brick at once when it comes back depends on the order of
/// many small things; what a coarse chain cannot know, its interval must admit.
#[test]
fn verify_solves_and_compares_a_reduced_file_tier() {
    smaller_copy("files", "files");
}

/// Scenarios whose own effort finds the unavailability to a few percent.
const PRECISE: [&str; 10] = [
    "bridge",
    "four-of-four",
    "grid",
    "hierarchical",
    "one-crew",
    "rowa",
    "single-unit",
    "three-of-four",
    "tree",
    "two-of-three",
];

/// Makes what one engine says of its first service larger by a fifth.
fn plant(engine: &str, answers: &mut [Answer]) {
    let answer = answers.iter_mut().find(|(name, _)| *name == engine);
    let (_, Ok(outcome)) = answer.expect("an engine") else {
        panic!("{engine} gives no answer");
    };
    let service = &mut outcome.services[0].1;
    service.unavailability = service.unavailability.scaled(1.2);
}

#[test]
fn an_engine_that_is_wrong_by_a_fifth_is_found_out() {
    find_out(&PRECISE[..5]);
}

#[test]
#[ignore = "long: many simulations"]
fn an_engine_that_is_wrong_by_a_fifth_is_found_out_elsewhere_too() {
    find_out(&PRECISE[5..]);
}

fn find_out(scenarios: &[&str]) {
    for name in scenarios {
        let path = format!("scenarios/textbook/{name}.toml");
        let (scenario, files) = scenarios::load(&path, &[]);
        let effort = scenarios::effort(&scenario);
        let alone = scenarios::alone();
        let answers = verify::answers(&scenario, &files, &effort, 20_000, &alone);
        let answers = answers.unwrap_or_else(|e| panic!("{path}: {e}"));
        let sound = verify::compare(&scenario, &effort, answers.clone());
        assert!(sound.agrees, "{path}: {:#?}", sound.comparisons);
        for engine in ["solve", "simulate"] {
            let mut wrong = answers.clone();
            plant(engine, &mut wrong);
            let found = verify::compare(&scenario, &effort, wrong);
            let mut reported = found
                .comparisons
                .iter()
                .flat_map(|comparison| &comparison.disagree);
            assert!(
                !found.agrees && reported.any(|(a, b)| [*a, *b].contains(&engine)),
                "{path}: a wrong {engine} is not found: {:#?}",
                found.comparisons
            );
        }
    }
}

#[derive(Deserialize)]
struct SingleEngine {
    scenario: String,
    engine: String,
    reason: String,
}

/// The shipped scenarios that a single engine answers, each with the reason.
fn alone() -> Vec<SingleEngine> {
    let text = include_str!("../data/verify.toml");
    let mut table: BTreeMap<String, Vec<SingleEngine>> = toml::from_str(text).expect("the table");
    table.remove("alone").expect("a list")
}

#[test]
fn every_listed_single_engine_scenario_exists_and_has_a_reason() {
    for SingleEngine {
        scenario,
        engine,
        reason,
    } in alone()
    {
        assert!(scenarios::repository(&scenario).exists(), "{scenario}");
        assert!(["simulate", "splitting", "solve"].contains(&engine.as_str()));
        assert!(reason.len() > 10, "{scenario}");
    }
}

#[test]
#[ignore = "takes long"]
fn every_shipped_scenario_agrees_with_its_own_effort() {
    let mut failures = Vec::new();
    for path in shard(scenarios::shipped("scenarios")) {
        let ran = run(&["verify", &path, "--format", "json"]);
        let found: Value = match serde_json::from_str(&ran.stdout) {
            Ok(found) => found,
            Err(_) => {
                failures.push(format!("{path}: {}", ran.stderr));
                continue;
            }
        };
        if found["agrees"] != true {
            failures.push(format!("{path}: {:#}", found["comparisons"]));
        }
        let engines = answering(&found);
        let list = alone();
        let listed = list.iter().find(|entry| entry.scenario == path);
        match (&engines[..], listed) {
            ([only], Some(listed)) if *only == listed.engine => {}
            ([_], _) => failures.push(format!("{path}: {engines:?} is alone and not listed")),
            (_, Some(_)) => failures.push(format!("{path}: is listed, and {engines:?} answer")),
            (_, None) => {}
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn auto_chooses_the_engine_by_distribution_and_node_count() {
    let weibull = "{ dist = 'weibull', shape = 0.7, mean = '3140h' }";
    let exponential = "{ dist = 'exponential', mean = '990h' }";
    for (failure, nodes, engine, reason) in [
        (weibull, "20", "simulate", "Weibull"),
        (weibull, "1000", "simulate", "Weibull"),
        (exponential, "15", "solve", "the result is exact"),
        (exponential, "64", "solve", "the result is exact"),
        (exponential, "1000", "simulate", "its states take more than"),
    ] {
        let set = [
            ("nodes", nodes),
            ("node.server.failure", failure),
            ("run.horizon", "1y"),
            ("run.replications", "2"),
        ];
        let (scenario, files) = scenarios::load("scenarios/textbook/three-of-four.toml", &set);
        let effort = scenarios::effort(&scenario);
        let alone = scenarios::alone();
        let found = runner::select::auto(&scenario, &files, &effort, false, &alone).expect("a run");
        assert_eq!(found.engine, engine);
        assert!(found.notes[0].contains(reason), "{:?}", found.notes);
    }
}

#[test]
fn an_engine_that_exceeds_its_state_limit_reports_the_reason() {
    let scenario = "scenarios/full-copy/2-node.toml";
    let small = [
        "--states",
        "100",
        "--replications",
        "20",
        "--set=run.horizon=30d",
    ];
    let found = verified(scenario, &small);
    let engines = found["engines"].as_array().expect("a list");
    let solve = engines.iter().find(|report| report["engine"] == "solve");
    let reason = solve.expect("solve")["because"]
        .as_str()
        .unwrap_or_default();
    assert!(reason.contains("more than 100 states"), "{reason}");
}

#[test]
fn the_same_seed_gives_the_same_bytes() {
    let arguments = |seed| {
        let scenario = "scenarios/textbook/one-crew.toml";
        let more = [
            "--replications",
            "200",
            "--set=run.horizon=1y",
            "--format",
            "csv",
        ];
        [&["verify", scenario][..], &more, &["--seed", seed]].concat()
    };
    let first = succeeds(&arguments("3"));
    assert_eq!(first, succeeds(&arguments("3")));
    assert_ne!(first, succeeds(&arguments("4")));
}

fn ran(arguments: &[&str]) -> Value {
    let fixed = ["run", "--format", "json"];
    serde_json::from_str(&succeeds(&[&fixed, arguments].concat())).expect("JSON")
}

/// Where chance is not exponential and outages are rare, a pilot says so.
#[test]
#[ignore = "long: many simulations"]
fn auto_splits_what_is_too_rare_to_be_waited_for() {
    let rare = ran(&[
        "scenarios/benchmarks/w2g.toml",
        "--rel-err",
        "30%",
        "--horizon",
        "5y",
    ]);
    assert_eq!(rare["engine"], "rare");
    assert!(rare["notes"][0].as_str().unwrap().contains("saw no outage"));
}

#[test]
fn auto_takes_the_exact_answer_where_there_is_one() {
    let scenario = "scenarios/textbook/two-of-three.toml";
    let chosen = ran(&[scenario]);
    assert_eq!(chosen["engine"], "solve");
    let service = &chosen["services"]["quorum"];
    let found = service["unavailability"]["estimate"].as_f64().unwrap();
    assert!((found / 2.98e-4 - 1.0).abs() < 1e-9, "{found}");
    assert!(service["outage_s"]["count"].as_u64().unwrap() > 1000);
    // With an asked precision nothing need be drawn.
    assert_eq!(ran(&[scenario, "--rel-err", "1%"])["events"], 0);
    // Who counts replications wants to see them.
    let counted = ran(&[scenario, "--replications", "20"]);
    assert_eq!(counted["engine"], "simulate");
    // An address with its clocks has no exact answer.
    let clocks = ran(&["scenarios/textbook/vip-moves.toml", "--horizon", "1y"]);
    assert_eq!(clocks["engine"], "simulate");
    assert!(clocks["notes"][0].as_str().unwrap().contains("timeout"));
}

#[test]
fn an_unknown_scenario_is_an_error() {
    let ran = run(&["verify", "no-such-file.toml"]);
    assert_eq!(ran.code, Some(2));
    assert!(ran.stderr.contains("no-such-file.toml"), "{}", ran.stderr);
}

#[test]
fn splitting_is_right_for_lifetimes_beyond_the_range_of_the_clock() {
    let file = folder("verify-long-lives").join("one.toml");
    let design = "schema = 1\nname = 'one'\nnode = [{ name = 's', boot = '0s' }]\n\
                  service.site.up = 'any(node.up)'";
    std::fs::write(&file, design).expect("written");
    for years in [100.0, 1_000.0, 10_000.0] {
        let (file, mtbf) = (file.to_str().expect("UTF-8"), format!("--mtbf={years}y"));
        let text = succeeds(&[
            "run",
            file,
            &mtbf,
            "--mttr=1h",
            "--engine=rare",
            "--format=json",
        ]);
        let found: Value = serde_json::from_str(&text).expect("JSON");
        let down_s = found["services"]["site"]["downtime_s_per_year"]["estimate"].as_f64();
        // The standard error is about 4%.
        let ratio = down_s.expect("a number") / (3600.0 / years);
        assert!((ratio - 1.0).abs() < 0.15, "{years} years: {ratio}");
    }
}

/// Stops where a single thing is to be done: the chain, and no replications.
struct StopsTheChain(AtomicBool);

impl ProgressObserver for StopsTheChain {
    fn progress(&self, done: u64, of: u64) {
        if (done, of) == (0, 1) {
            self.0.store(true, Ordering::Relaxed);
        }
    }

    fn stop(&self) -> &AtomicBool {
        &self.0
    }
}

#[test]
fn a_stopped_markov_solver_is_reported_as_an_interruption() {
    let (scenario, files) = scenarios::load("scenarios/textbook/two-of-three.toml", &[]);
    let effort = RunConfig {
        replications: 20,
        ..scenarios::effort(&scenario)
    };
    let watcher = StopsTheChain(AtomicBool::new(false));
    let found = runner::analysis::verify::verify(&scenario, &files, &effort, 1000, &watcher)
        .expect("the others");
    assert!(found.interrupted);
    let solve = found.engines.iter().find(|report| report.engine == "solve");
    let because = solve.and_then(|report| report.because.clone());
    assert!(because.is_some_and(|text| text.contains("stopped before")));
    let simulated = found
        .engines
        .iter()
        .find(|report| report.engine == "simulate");
    assert!(simulated.is_some_and(|report| report.because.is_none()));
}
