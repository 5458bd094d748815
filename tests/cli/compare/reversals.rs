//! The values at which `compare` says that its choice changes, against closed forms and further comparisons.

use super::workspace::Workspace;
use crate::support::program::unwrapped;
use crate::support::shards::shard;
use quorate::api::{self, CompareOptions, Design, Progress};
use quorate::scenario::template::TEMPLATES;
use serde_json::Value;
use std::sync::atomic::{AtomicBool, Ordering};

const YEAR_H: f64 = 8766.0;
const SERVER: f64 = 3500.0;
/// Each node is down for a mean of 8 h a year.
const ANY: &str =
    "node = [{ name = 'n', count = 1, mtbf = '1y', mttr = '8h' }]\nservice.s.up = 'any(node.up)'";
const MAJORITY: &str = "node = [{ name = 'n', count = 3, mtbf = '90d', mttr = '2d' }]\nservice.s.up = 'majority(node.up)'";

/// The hours a year in which fewer than `needed` of `nodes` independent nodes are up.
fn downtime_h(needed: i32, nodes: i32, mtbf_h: f64, mttr_h: f64) -> f64 {
    let down = mttr_h / (mtbf_h + mttr_h);
    let ways = |up: i32| -> f64 {
        let factors = (0..up).map(|index| f64::from(nodes - index) / f64::from(index + 1));
        factors.product()
    };
    let exactly = |up: i32| ways(up) * (1.0 - down).powi(up) * down.powi(nodes - up);
    YEAR_H * (0..needed).map(exactly).sum::<f64>()
}

/// The value within a factor of three of `assumed` at which a monotonic function is zero.
fn root(assumed: f64, function: impl Fn(f64) -> f64) -> f64 {
    let (mut low, mut high) = (assumed / 3.0, assumed * 3.0);
    assert!(function(low) * function(high) < 0.0);
    for _ in 0..40 {
        let middle = (low * high).sqrt();
        if function(middle) * function(low) > 0.0 {
            low = middle;
        } else {
            high = middle;
        }
    }
    low
}

fn number_and_unit(value: &Value) -> (f64, &str) {
    let text = value.as_str().unwrap();
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    (text[..text.len() - unit.len()].parse().unwrap(), unit)
}

/// A time in hours, or the number of any other value.
fn amount(value: &Value) -> f64 {
    match number_and_unit(value) {
        (years, "y") => years * YEAR_H,
        (days, "d") => days * 24.0,
        (number, _) => number,
    }
}

fn along<'a>(decision: &'a Value, input: &str) -> Vec<&'a Value> {
    let all = decision["reversals"].as_array().unwrap().iter();
    all.filter(|one| one["condition"]["input"] == input)
        .collect()
}

#[track_caller]
fn assert_near(reversal: &Value, truth: f64, above: bool, choice: &str) {
    let condition = &reversal["condition"];
    let error = amount(&condition["value"]) / truth - 1.0;
    assert!(error.abs() < 0.1, "not {truth}: {reversal}");
    let [low, high] = [0, 1].map(|end| amount(&reversal["interval"][end]));
    assert!(
        (low..=high).contains(&amount(&condition["value"])),
        "{reversal}"
    );
    assert_eq!(condition["above"], above, "{reversal}");
    assert_eq!(reversal["choice"], choice, "{reversal}");
}

#[test]
fn the_boundaries_of_k_of_n_designs_are_those_of_their_formulas() {
    let place = Workspace::new("k-of-n", &[("any", ANY), ("majority", MAJORITY)]);
    let any = ("any", [(1, 1), (1, 2)], YEAR_H, 8.0);
    let majority = ("majority", [(2, 3), (3, 5)], 2160.0, 48.0);
    for (design, price) in [
        (any, 250.0),
        (any, 700.0),
        (majority, 350.0),
        (majority, 900.0),
    ] {
        let (name, [(k, n), (more_k, more_n)], mtbf_h, mttr_h) = design;
        let gain = |mtbf_h, mttr_h| {
            let saved =
                downtime_h(k, n, mtbf_h, mttr_h) - downtime_h(more_k, more_n, mtbf_h, mttr_h);
            price * saved - SERVER * f64::from(more_n - n)
        };
        let line = format!("{name}.toml --nodes {n},{more_n} --downtime-cost {price}/h");
        let decision = place.decision(&line);
        let is_small = gain(mtbf_h, mttr_h) < 0.0;
        let other = format!("nodes={}", if is_small { more_n } else { n });
        let mtbf = root(mtbf_h, |mtbf_h| gain(mtbf_h, mttr_h));
        assert_near(along(&decision, "mtbf")[0], mtbf, !is_small, &other);
        let mttr = root(mttr_h, |mttr_h| gain(mtbf_h, mttr_h));
        assert_near(along(&decision, "mttr")[0], mttr, is_small, &other);
        let extra = SERVER * f64::from(more_n - n);
        let break_even = price * extra / (gain(mtbf_h, mttr_h) + extra);
        assert_near(
            along(&decision, "downtime_cost")[0],
            break_even,
            is_small,
            &other,
        );
        assert_eq!(decision["reversals"].as_array().unwrap().len(), 3);
    }
}

#[test]
fn a_range_is_searched_from_end_to_end() {
    let design = ANY.replace("'8h'", "{ between = ['1h', '16h'] }");
    let place = Workspace::new("range", &[("plain", &design)]);
    // A second server costs 3,500, and saves the repair time: a mean of 5.7 h, and 4 h at the centre.
    let line = "plain.toml --nodes 1,2 --downtime-cost";
    for (price, above, choice) in [
        (350.0, true, "nodes=2"),
        (750.0, false, "nodes=1"),
        (1500.0, false, "nodes=1"),
    ] {
        let decision = place.decision(&format!("{line} {price}/h"));
        let [reversal] = along(&decision, "mttr")[..] else {
            panic!("{decision}");
        };
        assert_near(reversal, SERVER / price, above, choice);
        assert_eq!(reversal["assumed"], "4h");
    }
    let assumed = "(assumed: 1 h to 16 h, typically 4 h)";
    place.says(&format!("compare {line} 350/h --details"), &[assumed]);
    let holds = "The choice holds over the plausible values of the time between server failures and repair time.";
    place.says(&format!("compare {line} 50000/h --out saved"), &[holds]);
    assert!(place.read("saved/report.html").contains("The choice holds"));
}

#[test]
fn a_target_is_missed_where_its_downtime_is_used_up() {
    let place = Workspace::new("target", &[("any", ANY)]);
    let decision = place.decision("any.toml --nodes 1,2 --target 99.8%");
    let reversal = along(&decision, "mttr")[0];
    assert_near(reversal, 0.002 * YEAR_H, true, "nodes=2");
    assert_eq!(
        reversal["reason"]["change"]["code"],
        "reversal-misses-goals"
    );
}

#[test]
fn a_peak_reverses_the_choice_where_the_spare_capacity_ends() {
    let place = Workspace::new("peak", &[("any", ANY)]);
    let line = "any.toml --nodes 2,3,4 --peak 120/s --per-server 100/s --replications 40";
    let decision = place.decision(line);
    assert_eq!(decision["recommended"], "nodes=3");
    // With one lost, each of the others may carry 80 requests a second.
    let [more, fewer] = along(&decision, "peak")[..] else {
        panic!("{decision}");
    };
    assert_near(more, 160.0, true, "nodes=4");
    assert_near(fewer, 80.0, false, "nodes=2");
    let codes = [more, fewer].map(|one| &one["reason"]["change"]["code"]);
    assert_eq!(codes, ["reversal-too-small", "reversal-large-enough"]);
    let command = more["command"].as_str().unwrap();
    let verdicts = ["Choose 3 nodes", "Choose 4 nodes"];
    place.says(command.strip_prefix("quorate ").unwrap(), &verdicts);
}

#[test]
fn the_summary_gains_one_sentence_unless_the_search_is_left_out() {
    let place = Workspace::new("summary", &[("any", ANY)]);
    let line = "compare any.toml --nodes 1,2 --downtime-cost 250/h";
    let [with, without] =
        ["", "--no-reversals"].map(|flag| place.run(&format!("{line} {flag}")).stdout);
    let (table, next) = without.split_once("Next: ").unwrap();
    let added = with.strip_prefix(table).unwrap();
    let added = added.strip_suffix(&format!("Next: {next}")).unwrap();
    let added = unwrapped(added);
    assert!(added.starts_with("Revisit: If the "), "{added}");
    assert!(added.contains("choose 2 nodes: with 1 node,"), "{added}");
    assert_eq!(added.matches("If the ").count(), 1, "{added}");
    let korean = place.says(&format!("{line} --lang ko"), &["설계를 선택하십시오"]);
    assert!(!korean.contains("assumed"), "{korean}");
    for flags in ["--effort quick", "--no-reversals", "--mtbf 1y,2y"] {
        let decision = &place.json(&format!("{line} {flags}"))["decision"];
        assert!(decision.get("searched_inputs").is_none(), "{flags}");
        assert!(decision["reversals"].get(0).is_none(), "{flags}");
    }
}

#[test]
fn each_command_shows_both_choices() {
    let two = ANY.replace("count = 1", "count = 2");
    let place = Workspace::new("commands", &[("one", ANY), ("two", &two)]);
    for (designs, command, choices) in [
        (
            "one.toml --nodes 1,2 --set node.n.mtbf=1y",
            "sweep",
            ["1 node", "2 nodes"],
        ),
        ("one.toml two.toml", "compare", ["Choose one", "Choose two"]),
    ] {
        let question = format!("{designs} --downtime-cost 250/h --replications 200");
        let details = place.says(&format!("compare {question} --details"), &[]);
        let decision = place.decision(&question);
        let reversals = decision["reversals"].as_array().unwrap();
        assert_eq!(reversals.len(), 3);
        for line in reversals.iter().map(|one| one["command"].as_str().unwrap()) {
            assert!(details.contains(line), "{line}: {details}");
            let line = line.strip_prefix("quorate ").unwrap();
            assert!(line.starts_with(command), "{line}");
            assert!(line.ends_with("--replications 200"), "{line}");
            place.says(line, &choices);
        }
    }
}

#[test]
fn an_input_in_which_the_designs_differ_is_not_searched() {
    let better = ANY.replace("'1y'", "'4y'");
    let place = Workspace::new("differ", &[("one", ANY), ("better", &better)]);
    let decision = place.decision("one.toml better.toml --replications 100");
    let searched = decision["searched_inputs"].as_array().unwrap();
    let inputs = Vec::from_iter(searched.iter().map(|one| &one["input"]));
    assert_eq!(inputs, ["downtime_cost", "mttr"]);
    let details = "compare one.toml better.toml --replications 100 --details";
    place.says(
        details,
        &["The time between server failures was not varied"],
    );
}

#[test]
fn a_data_size_that_nobody_stated_is_searched_up_to_that_of_a_large_database() {
    let design = "node = [{ name = 'n', count = 3, mtbf = '1y', mttr = '8h' }]
process.mariadb = { restart = 'always' }
protocol.db = { kind = 'galera' }
service.s.up = 'any(db.writable)'";
    let place = Workspace::new("unstated-size", &[("db", design)]);
    for (flag, between) in [
        ("", ["280MB", "500GB"]),
        ("--data-size 3GB", ["1GB", "9GB"]),
    ] {
        let decision = place.decision(&format!("db.toml --nodes 3,5 --replications 8 {flag}"));
        let mut searched = decision["searched_inputs"].as_array().unwrap().iter();
        let size = searched.find(|one| one["input"] == "data_size").unwrap();
        assert_eq!(size["between"], serde_json::json!(between));
    }
}

#[test]
fn the_details_name_the_assumptions_that_decide_until_the_user_states_them() {
    let place = Workspace::new("decisive", &[]);
    let line = "galera --nodes 2+witness,3 --effort quick";
    let command = "compare galera --nodes 2+witness,3 --set galera.sst.rate=12.5MB";
    let named = [
        "Galera sst.rate: 12.5MB/s (assumed: 125MB/s)",
        command,
        "yearly price of a witness: 3,000 EUR (assumed: 300 EUR)",
    ];
    place.says(&format!("compare {line} --details"), &named);
    let reversed = format!("{command} --no-reversals --format md");
    let record = place.says(&reversed, &["Choose 3 nodes"]);
    assert!(!record.contains("), choose 3 nodes"), "{record}");
    let stated = place.decision(&format!("{line} --set galera.sst.rate=200MB"));
    let left = stated["decisive_defaults"].as_array().unwrap();
    assert!(left.iter().any(|one| one["input"] == "node.db.boot"));
    assert!(left.iter().all(|one| one["input"] != "galera.sst.rate"));
    let priced = place.decision(&format!("{line} --server-cost 3600/y"));
    let left = priced["decisive_defaults"].as_array().unwrap();
    assert!(left.iter().all(|one| one["input"] != "item.small_machine"));
}

#[derive(Default)]
struct StopsAtRepairTime(AtomicBool);

impl Progress for StopsAtRepairTime {
    fn progress(&self, _: u64, _: u64) {}

    fn about(&self, what: &str) {
        if what.ends_with("mttr") {
            self.0.store(true, Ordering::Relaxed);
        }
    }

    fn stop(&self) -> &AtomicBool {
        &self.0
    }
}

#[test]
fn an_interrupted_search_keeps_the_verdict_and_what_it_has_found() {
    let design = Design::from_text("any", format!("schema = 1\nname = 'any'\n{ANY}")).unwrap();
    let designs = [1, 2].map(|nodes| design.with("nodes", nodes).unwrap());
    let mut options = CompareOptions::default();
    options.downtime_cost = Some(250.0);
    let compared = api::compare(&designs, &options, &StopsAtRepairTime::default()).unwrap();
    assert!(compared.to_string().contains("choice was interrupted"));
    let decision = serde_json::to_value(compared.decision).unwrap();
    assert_eq!(decision["recommended"], decision["designs"][0]["name"]);
    assert_eq!(
        ["mtbf", "mttr"].map(|input| along(&decision, input).len()),
        [1, 0]
    );
}

#[test]
fn a_report_shows_the_reversals_of_an_earlier_release() {
    let place = Workspace::new("earlier", &[("any", ANY)]);
    let mut saved = place.json("compare any.toml --nodes 1,2 --effort quick");
    saved["decision"]["reversals"] = serde_json::json!([{
        "condition": { "input": "node MTBF", "value": "5.9y", "above": true, "probability": 0.1 },
        "choice": "nodes=1",
    }]);
    std::fs::write(place.0.join("compare.json"), saved.to_string()).unwrap();
    place.run("report . -o report.html");
    let page = place.read("report.html");
    assert!(page.contains("is above 5.9 y, choose 1 node"), "{page}");
}

#[test]
#[ignore = "about ten comparisons of every template"]
fn further_comparisons_confirm_the_reversals_of_every_template() {
    let place = Workspace::new("template-reversals", &[]);
    let mut wrong = Vec::new();
    for template in shard(TEMPLATES.iter().filter(|template| template.has_nodes())) {
        let decision = place.decision(template.name);
        let designs = decision["designs"].as_array().unwrap().iter();
        // Another peak would lead to other sizes.
        let sizes =
            designs.map(|design| design["name"].as_str().unwrap().split('=').nth(1).unwrap());
        let sizes = Vec::from_iter(sizes).join(",");
        let mut check = |input: &str, value: String, expected: &Value| {
            let flag = input.replace('_', "-");
            let line = format!("{} --nodes {sizes} --{flag} {value}", template.name);
            let choice = place.decision(&format!("{line} --no-reversals"))["recommended"].take();
            println!("{line}: {choice}, expected {expected}");
            wrong.extend((choice != *expected).then_some(line));
        };
        let searched = decision["searched_inputs"].as_array().unwrap().iter();
        let simulated = searched.filter(|one| one["input"] != "downtime_cost");
        for (input, ends) in simulated.map(|one| (one["input"].as_str().unwrap(), &one["between"]))
        {
            let reversals = along(&decision, input);
            for end in ends
                .as_array()
                .unwrap()
                .iter()
                .filter(|_| reversals.is_empty())
            {
                check(
                    input,
                    end.as_str().unwrap().to_owned(),
                    &decision["recommended"],
                );
            }
            // Servers fill in steps of less than a factor of two, so a peak is tried just beside its value.
            let factor = if input == "peak" { 1.1 } else { 2.0 };
            for reversal in reversals {
                let (number, unit) = number_and_unit(&reversal["condition"]["value"]);
                let [lower, higher] =
                    [number / factor, number * factor].map(|at| format!("{at:.2}{unit}"));
                let is_above = reversal["condition"]["above"] == true;
                let (before, beyond) = if is_above {
                    (lower, higher)
                } else {
                    (higher, lower)
                };
                check(input, before, &decision["recommended"]);
                check(input, beyond, &reversal["choice"]);
            }
        }
    }
    assert_eq!(wrong, [""; 0]);
}
