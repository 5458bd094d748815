//! The recommendation of `compare`, against closed forms and in every presentation.

use super::result;
use crate::support::program::{folder, run, succeeds, unwrapped};
use crate::support::shards::shard;
use quorate::scenario::template::TEMPLATES;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const YEAR_H: f64 = 8766.0;
const SERVER: f64 = 3500.0;
/// Node failures alone, in a sample that only has to exist.
const BRIEF: [&str; 2] = ["--profile=textbook-99", "--replications=2"];

fn written(test: &str, text: &str) -> String {
    let path = folder(&format!("decision-{test}")).join("design.toml");
    std::fs::write(&path, text).unwrap();
    path.to_string_lossy().into_owned()
}

/// Any one of the servers suffices, and each is down 1% of the time.
fn copies(test: &str, mtbf: &str, service: &str) -> String {
    let text = format!(
        "schema = 1\nname = 'copies'\nrun = {{ replications = 20, horizon = '100y' }}\n\
         node = [{{ name = 'n', count = 2, mtbf = {mtbf}, mttr = '10h' }}]\n\
         [service.s]\nup = 'any(node.up)'\n{service}"
    );
    written(test, &text)
}

fn template(test: &str, name: &str, options: &[&str]) -> String {
    let text = succeeds(&[&["new", name, "-o", "-"], options].concat());
    written(&format!("{test}-{name}"), &text)
}

fn decision(path: &str, more: &[&str]) -> Value {
    result(&[&["compare", path], more].concat())["decision"].take()
}

fn column(decision: &Value, pointer: &str) -> Value {
    let designs = decision["designs"].as_array().unwrap().iter();
    designs
        .map(|design| design.pointer(pointer).cloned())
        .collect()
}

#[track_caller]
fn assert_near(found: &Value, expected: f64, tolerance: f64) {
    let ratio = found.as_f64().unwrap_or(f64::NAN) / expected;
    assert!((ratio - 1.0).abs() < tolerance, "{found}, not {expected}");
}

#[test]
fn an_undecided_design_is_only_called_cheaper_if_its_total_is() {
    let mtbf = "{ between = ['900h', '1100h'], name = 'node MTBF' }";
    let path = copies("cheaper", mtbf, "target = '99.99%'");
    // Two nodes are down 0.88 h a year, and a third costs 3,500.
    for (price, is_cheaper) in [
        ("--downtime-cost=100/h", true),
        ("--downtime-cost=9000/h", false),
    ] {
        let text = succeeds(&["compare", &path, "--set=nodes=2,3", price]);
        assert!(text.starts_with("Choose 3 nodes"), "{text}");
        assert_eq!(text.contains("A cheaper design"), is_cheaper, "{text}");
    }
}

#[test]
fn relaxing_a_target_only_saves_what_the_added_downtime_does_not_cost() {
    let path = copies("relaxed", "'990h'", "target = '99.999%'");
    let at = |price| succeeds(&["compare", &path, "--set=nodes=2,3", price]);
    // The third node saves 0.868 h a year, and costs 3,500.
    let text = at("--downtime-cost=1000/h");
    assert!(text.contains("2 nodes saves 2,600 EUR a year"), "{text}");
    let text = at("--downtime-cost=9000/h");
    assert!(!text.contains("relax the targets"), "{text}");
}

#[test]
fn break_even_prices_match_arithmetic() {
    let path = copies("break-even", "'990h'", "");
    let sizes = "--set=nodes=1..4";
    let found = decision(&path, &[sizes]);
    let hours = |nodes: i32| YEAR_H * 0.01f64.powi(nodes);
    for nodes in 2..=4 {
        let step = &found["designs"][nodes as usize - 1]["step"];
        let price = SERVER / (hours(nodes - 1) - hours(nodes));
        assert_near(&step["break_even_per_hour"], price, 1e-3);
    }
    // The fourth node saves 31 s a year, which is not material.
    assert_eq!(found["recommended"], "nodes=3");
    assert_eq!(column(&found, "/failures_tolerated"), json!([0, 1, 2, 3]));
    // The third pays from 4,033 EUR an hour.
    for (price, chosen) in [
        ("4000/h", "nodes=2"),
        ("68/min", "nodes=3"),
        ("0/h", "nodes=1"),
    ] {
        let found = decision(&path, &[sizes, "--downtime-cost", price]);
        assert_eq!(found["recommended"], chosen, "{price}");
    }
    let found = decision(&path, &[sizes, "--downtime-cost=4000/h"]);
    let total = &found["designs"][1]["total_cost_per_year"];
    assert_near(total, 2.0 * SERVER + 4000.0 * hours(2), 1e-3);
    let refused = run(&["compare", &path, sizes, "--downtime-cost=4000"]);
    assert!(refused.stderr.contains("e.g. 5000/h"), "{}", refused.stderr);
}

#[test]
fn the_cheapest_design_that_meets_the_target_is_chosen_whatever_downtime_costs() {
    let choice = |target: &str, more: &[&str]| {
        let path = copies("target", "'990h'", &format!("target = '{target}'"));
        decision(&path, &[&["--set=nodes=1..3"], more].concat())
    };
    assert_eq!(choice("99.9%", &[])["recommended"], "nodes=2");
    let free = choice("99.995%", &["--downtime-cost=0/h"]);
    assert_eq!(free["recommended"], "nodes=3");
    let none = choice("99.99999%", &[]);
    assert!(none["recommended"].is_null(), "{none}");
    assert_eq!(none["verdict"][0]["code"], "decision-none-meets");

    let strict = copies("target-stated", "'990h'", "target = '99.9%'");
    let text = std::fs::read_to_string(copies("target-silent", "'990h'", "")).unwrap();
    let silent = written("target-silent", &text.replace("count = 2", "count = 1"));
    let found = decision(&silent, &[&strict]);
    assert_eq!(column(&found, "/targets"), json!(["missed", "met"]));
}

#[test]
fn a_target_applies_to_the_mean_over_the_ranges() {
    // One node is down 0.1% of the time at the central value, and 1.44 times that in the mean.
    let mtbf = "{ between = ['2450h', '40800h'] }";
    let sigma = (40_800f64 / 2450.0).ln() / (2.0 * 1.645);
    let path = copies("mean", mtbf, "target = '99.88%'");
    let found = decision(&path, &["--set=nodes=1,2"]);
    let downtime = &found["designs"][0]["downtime_s_per_year"]["estimate"];
    let central = 1e-3 * YEAR_H * 3600.0;
    assert_near(downtime, central * (0.5 * sigma * sigma).exp(), 0.03);
    assert_eq!(column(&found, "/targets"), json!(["missed", "met"]));
    let gate = run(&["gate", &path, "--set=nodes=1", "--format=json"]).stdout;
    let gate: Value = serde_json::from_str(&gate).unwrap();
    assert_eq!(gate["verdict"], "fail");
}

#[test]
fn a_service_that_needs_another_design_is_named() {
    // `s` is less available and does not need the second node; `t` does.
    let rest =
        "[service.t]\nup = 'any(node.up)'\n[dependency.d]\navailability = '90%'\nmttr = '10h'";
    let path = copies("suits-all", "'990h'", rest);
    let found = decision(
        &path,
        &["--set=nodes=1,2", "--set=service.s.up=any(dependency.d)"],
    );
    assert_eq!(found["recommended"], "nodes=1", "{found}");
    assert_eq!(found["service"], "s");
    assert_eq!(found["other_services"][0]["prefers"], "nodes=2");
    // A downtime that both designs share does not hide what the second node saves.
    let up = "--set=service.s.up=any(node.up) and any(dependency.d)";
    assert_eq!(
        decision(&path, &["--set=nodes=1,2", up])["recommended"],
        "nodes=2"
    );
}

#[test]
fn failover_time_is_that_of_the_active_node() {
    for (name, seconds) in [("patroni", 25.0..40.0), ("group-replication", 23.0..33.0)] {
        let path = template("failover", name, &[]);
        let found = decision(&path, &[&["--set=nodes=2,3"], &BRIEF[..]].concat());
        assert!(found["designs"][0]["failover_s"]["p50"].is_null(), "{name}");
        for percentile in ["p50", "p99"] {
            let time = found["designs"][1]["failover_s"][percentile].as_f64();
            assert!(seconds.contains(&time.unwrap()), "{name}: {time:?}");
        }
    }
}

#[test]
fn a_standby_that_cannot_take_over_is_no_failover() {
    let [alone, fenced] = ["patroni/disaster-recovery", "three-servers/drbd"]
        .map(|name| format!("scenarios/{name}.toml"));
    let found = decision(&alone, &[&fenced, "--replications=2"]);
    // A node that loses power takes its fence device with it, but one that crashes is fenced.
    assert_eq!(column(&found, "/failures_tolerated"), json!([0, 0]));
    assert!(
        found["designs"][0]["failover_s"]["p50"].is_null(),
        "{found}"
    );
    assert!(
        found["designs"][1]["failover_s"]["p50"].as_f64() > Some(1.0),
        "{found}"
    );
}

#[test]
fn plan_and_compare_keep_the_utilisation_limit_of_the_scenario() {
    // Two nodes are 75% busy, and three 50%.
    let text = super::WEB.replace(
        "latency = \"99% under 500ms\" }",
        "queue = 1000 }\ntarget = '99%'",
    );
    let path = written("limit", &format!("{text}\n[load]\nlimit = '70%'"));
    for (lost, nodes) in [("--lost=0", 3), ("--lost=1", 4)] {
        let compared = decision(&path, &["--set=nodes=2..4", lost]);
        assert_eq!(compared["recommended"], format!("nodes={nodes}"));
        let planned = result(&["plan", &path, "--nodes=2..4", lost]);
        let best = planned["best"].as_u64().unwrap() as usize;
        assert_eq!(planned["designs"][best]["nodes"], nodes);
    }
    let load = run(&["load", &path, "--set=nodes=2"]).stdout;
    assert!(load.contains("--target 99% --utilisation 70%"), "{load}");
}

#[test]
fn a_latency_objective_alone_does_not_excuse_downtime() {
    // One node is down 0.1% of the time, which the objective allows.
    let demand =
        "demand = { rate = '1/s', per_server = '100/s', time = '20ms', latency = '99% under 1s' }";
    let found = decision(&copies("latency", "'9990h'", demand), &["--set=nodes=1,2"]);
    assert_eq!(column(&found, "/targets"), json!(["met", "met"]));
    assert_eq!(found["recommended"], "nodes=2");
}

#[test]
fn the_report_has_the_prices_of_the_comparison() {
    let list = "currency = 'KRW'\nyears = 1\n[item.node]\ntext = ''\nonce = 0\nper_year = 600\nsource = 'x'";
    let (prices, path) = (written("prices", list), copies("priced", "'990h'", ""));
    let out = folder("decision-priced-out");
    let out = out.to_str().unwrap();
    succeeds(&[
        "compare",
        &path,
        "--set=nodes=1,2",
        "--cost",
        &prices,
        "--out",
        out,
    ]);
    let sheet = result(&["report", out])["summary"]["en"].to_string();
    assert!(
        sheet.contains("1,200 KRW") && !sheet.contains("EUR"),
        "{sheet}"
    );
}

#[test]
fn outages_too_rare_to_simulate_still_fail_requests() {
    let demand = "demand = { rate = '1/s', per_server = '1000/s', timeout = '1s' }";
    let path = copies("rare", "'100000h'", demand);
    let found = decision(&path, &["--set=nodes=2,3", "--horizon=1y"]);
    assert_near(&found["designs"][0]["failed_share"]["estimate"], 1e-8, 0.01);
}

#[test]
fn galera_tolerates_more_failures_in_sequence_than_at_once() {
    let path = template("tolerated", "galera", &[]);
    let found = decision(&path, &[&["--set=nodes=2..5"], &BRIEF[..]].concat());
    assert_eq!(column(&found, "/failures_tolerated"), json!([0, 1, 1, 2]));
    let in_sequence = column(&found, "/failures_tolerated_in_sequence");
    assert_eq!(in_sequence, json!([0, 1, 2, 3]));
    assert_near(&found["designs"][1]["load_factor_one_lost"], 1.0, 1e-9);
}

#[test]
fn a_witness_is_priced_and_same_named_designs_show_their_sizes() {
    let [two, three] = ["2", "4"].map(|nodes| template(nodes, "proxmox", &["--nodes", nodes]));
    let found = decision(&two, &[&[three.as_str()], &BRIEF[..]].concat());
    assert_eq!(found["designs"][0]["cost_per_year"], 7300.0);
    assert_eq!(found["designs"][0]["failures_tolerated"], 1);
    let name = found["designs"][0]["name"].as_str().unwrap();
    assert!(name.ends_with("(2 nodes + witness)"), "{name}");
}

/// The drawing board's summary for the scenario with 2 and 3 nodes.
fn in_lab(path: &str) -> Value {
    let text = std::fs::read_to_string(path).unwrap();
    let designs = [2, 3].map(|nodes| {
        let text = text.replacen("count = 3", &format!("count = {nodes}"), 1);
        json!({ "name": format!("{nodes} nodes"), "subject": { "name": "design", "text": text } })
    });
    let question = json!({ "ask": "compare", "designs": designs }).to_string();
    let mut answer: Value =
        serde_json::from_str(&quorate::lab::request::answer(&question)).unwrap();
    answer["summary"].take()
}

#[test]
fn every_presentation_has_the_same_verdict_and_figures() {
    let web = |rate: u32| {
        let text = super::WEB.replace("150/s", &format!("{rate}/s"));
        written(
            &format!("same-{rate}"),
            &text.replace(", latency = \"99% under 500ms\"", ""),
        )
    };
    let patroni = template("same", "patroni", &["--profile=none"]);
    for (path, expected) in [
        (web(50), "No larger design was compared"),
        (
            web(250),
            "The peak demand overloads 2 nodes even with all nodes up",
        ),
        (
            patroni,
            "With 3 nodes, pg loses 10 ms of acknowledged writes",
        ),
    ] {
        let out = std::path::Path::new(&path).with_file_name("out");
        let out = out.to_str().unwrap();
        let arguments = ["compare", &path, "--set=nodes=2,3"];
        let words = |text: String| Vec::from_iter(text.split_whitespace()).join(" ");
        let terminal = words(succeeds(&[&arguments[..], &["--out", out]].concat()));
        let markdown = succeeds(&[&arguments[..], &["--format=md"]].concat());
        let markdown = words(markdown.replace(['|', '\\'], ""));
        assert!(terminal.contains(expected), "{terminal}");

        let report = result(&["report", out]);
        let (answer, sheet) = (&report["record"]["en"]["answer"], &report["summary"]["en"]);
        let texts = |list: &Value| {
            let all = list.as_array().unwrap().iter();
            Vec::from_iter(all.map(|item| words(item.as_str().unwrap().to_owned())))
        };
        let rows_of = |summary: &Value| {
            let rows = summary["table"]["rows"].as_array().unwrap().iter();
            BTreeSet::from_iter(rows.map(|row| texts(row).join(" ")))
        };
        let (verdict, rows) = (texts(&answer["verdict"]), rows_of(answer));
        let facts = answer["facts"].as_array().unwrap().iter();
        let facts = Vec::from_iter(facts.map(|fact| fact["text"].as_str().unwrap().to_owned()));
        let reason = facts.iter().find(|fact| fact.contains(expected));
        assert!(reason.is_some() && rows.len() >= 4, "{answer}");
        for part in rows.iter().chain(&verdict).chain(reason) {
            assert!(terminal.contains(part), "{part}: {terminal}");
            assert!(markdown.contains(part), "{part}: {markdown}");
        }
        let lab = in_lab(&path);
        assert_eq!((&texts(&lab["verdict"]), &rows_of(&lab)), (&verdict, &rows));
        let cautions = texts(&lab["cautions"]);
        assert_eq!(cautions.len(), terminal.matches("Caution: ").count());
        for caution in &cautions {
            let sentence = &caution["Caution: ".len() + 1..];
            assert!(terminal.contains(caution), "{caution}: {terminal}");
            assert!(markdown.contains(sentence), "{caution}: {markdown}");
            let in_report = texts(&sheet["cautions"]);
            assert!(in_report.iter().any(|caution| caution.contains(sentence)));
        }
        for file in ["report.html", "decision.svg"] {
            let page = std::fs::read_to_string(format!("{out}/{file}")).unwrap();
            assert!(page.contains(&verdict[0]), "{file}");
        }
    }
}

#[test]
fn a_failover_that_needs_the_power_of_the_failed_node_is_named() {
    let path = template("fence", "pacemaker-drbd", &[]);
    let shared = "--set=protocol.pacemaker.stonith.pdu.shared_power=true,false";
    let arguments = [&[shared], &BRIEF[..]].concat();
    let found = decision(&path, &arguments);
    assert_eq!(column(&found, "/failures_tolerated"), json!([0, 1]));
    assert_eq!(
        column(&found, "/tolerates_only_crashes"),
        json!([true, false])
    );
    let text = succeeds(&[&["compare", &path], &arguments[..]].concat());
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(
        text.contains("a crash is tolerated but not a power loss"),
        "{text}"
    );
}

#[test]
fn a_stack_dates_a_later_peak_and_describes_the_same_loss_once() {
    let sizes = "--nodes=2+witness,3";
    let text = succeeds(&[
        "compare",
        "small-stack",
        sizes,
        "--effort=quick",
        "--no-reversals",
    ]);
    let text = unwrapped(&text);
    // The table has today's 87%, and the demand grows by 30% a year.
    let later_peak = "Within a year, the peak takes 2 + witness to 113%";
    assert!(text.contains(later_peak), "{text}");
    assert!(text.contains("pg loses the same 10 ms"), "{text}");
}

#[test]
#[ignore = "five comparisons of every template take minutes"]
fn every_template_gets_the_same_short_recommendation_from_five_seeds() {
    for name in shard(TEMPLATES.iter().filter(|template| template.has_nodes()))
        .map(|template| template.name)
    {
        let mut clear = Vec::new();
        for seed in 1..=5 {
            let text = succeeds(&["compare", name, "--no-reversals", &format!("--seed={seed}")]);
            assert!(
                text.lines().count() <= 30 && text.lines().all(|line| line.chars().count() <= 100),
                "{text}"
            );
            if !text.contains("close call") {
                clear.push(text.split('.').next().unwrap().to_owned());
            }
        }
        assert!(
            clear
                .iter()
                .all(|choice| *choice == clear[0] && choice.starts_with("Choose ")),
            "{name}: {clear:?}"
        );
    }
}
