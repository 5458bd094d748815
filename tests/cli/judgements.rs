//! Commands judge targets, limits and prices alike.

use crate::support::program::{folder, run};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::{Value, json};

const SALE: &str = "tests/data/plan/sale.toml";
const YEAR_H: f64 = 8766.0;
const SERVER: f64 = 3500.0;

/// The JSON of a command, whatever its verdict.
#[track_caller]
fn ask(command: &str, file: &str, options: &[&str]) -> Value {
    let ran = run(&[&[command, file, "--format=json"], options].concat());
    serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{}", ran.stderr))
}

fn written(test: &str, text: &str) -> String {
    let path = folder(&format!("judgements-{test}")).join("design.toml");
    std::fs::write(&path, text).unwrap();
    path.to_string_lossy().into_owned()
}

#[track_caller]
fn best(plan: &Value) -> &Value {
    &plan["designs"][plan["best"].as_u64().expect("a recommendation") as usize]
}

#[track_caller]
fn check<'a>(gate: &'a Value, measure: &str) -> &'a Value {
    let mut checks = gate["checks"].as_array().unwrap().iter();
    checks.find(|check| check["measure"] == measure).unwrap()
}

#[track_caller]
fn assert_near(found: &Value, expected: f64, tolerance: f64) {
    let ratio = found.as_f64().unwrap_or(f64::NAN) / expected;
    assert!((ratio - 1.0).abs() < tolerance, "{found}, not {expected}");
}

/// Requests per second in the busiest hour of the sale.
fn sale_peak() -> f64 {
    2900.0 * 3.0 * 1.4f64.powf((330.0 + 17.0 / 24.0) / 365.25)
}

#[test]
fn a_dated_peak_counts_in_its_year() {
    let gate = ask("gate", SALE, &[]);
    assert_eq!(check(&gate, "requests")["verdict"], "fail");
    let utilisation = &check(&gate, "utilisation")["value"]["estimate"];
    assert_near(utilisation, sale_peak() / 6000.0, 0.01);
    let year = &ask("slo", SALE, &[])["services"]["shop"]["year"];
    assert_eq!(year["breach_probability"]["estimate"], 1.0);
    let load = ask("load", SALE, &[]);
    assert_eq!(load["planning_year"]["day"], 330.0);
    assert_eq!(load["spares"], Value::Null);
}

#[test]
fn a_peak_counts_only_in_the_planning_year() {
    let later = "--set=load.peaks=[{ factor = 3, at = '500d', for = '6h' }]";
    let limit = |options: &[&str]| {
        let gate = ask("gate", SALE, &[options, &["--replications=10"]].concat());
        check(&gate, "utilisation")["value"]["estimate"].clone()
    };
    let grown = 2900.0 * 1.4 / 6000.0;
    assert_near(&limit(&[later]), grown, 0.01);
    assert_near(&limit(&[later, "--set=load.after=1y"]), 3.0 * grown, 0.01);
    assert_near(&limit(&["--set=load.after=1y"]), grown, 0.01);
}

#[test]
fn a_target_is_undecided_if_growth_overloads_the_design_within_the_year() {
    let options = ["--set=load.peaks=[]", "--set=load.growth=150%/y"];
    let gate = ask("gate", SALE, &options);
    assert_eq!(check(&gate, "requests")["verdict"], "undecided");
}

#[test]
#[ignore = "long: many simulations"]
fn plan_buys_as_many_servers_as_capacity() {
    let needed = (sale_peak() / 800.0).ceil();
    // Without the largest of three zones, 23 servers leave 15.
    for (lost, servers) in [("0", needed), ("1", needed + 1.0), ("zone", 23.0)] {
        let options = ["--utilisation=80%", "--lost", lost, "--replications=10"];
        let plan = ask("plan", SALE, &options);
        assert_eq!(best(&plan)["nodes"].as_f64(), Some(servers), "{lost}");
        let shortfall = |servers: f64| {
            let size = format!("--set=nodes={servers}");
            ask("capacity", SALE, &[&size, "--lost", lost])["first_shortfall_days"].as_f64()
        };
        assert!(shortfall(servers).is_none_or(|days| days > 365.0), "{lost}");
        assert!(shortfall(servers - 1.0).unwrap() < 365.0, "{lost}");
    }
}

#[test]
fn load_gives_the_headroom_of_the_busiest_day_and_marks_a_lower_bound_on_spares() {
    let text = |set: &str| {
        let printed = run(&["load", SALE, set]).stdout;
        Vec::from_iter(printed.split_whitespace()).join(" ")
    };
    // Of 20 servers, all ways to lose two are tried. 18 at 80% carry 22% more than the sale.
    let one = text("--set=nodes=20");
    assert!(one.contains("and the headroom is 22%"), "{one}");
    let several = text("--set=nodes=16,20");
    assert!(
        several.contains("nodes=16 N+1 ") && several.contains("nodes=20 ≥ N+2 "),
        "{several}"
    );
}

#[test]
fn load_takes_several_designs() {
    let steady = ["--set=load.peaks=[]", "--set=load.growth=0%/y"];
    let all = ask("load", SALE, &[&steady[..], &["--set=nodes=3..6"]].concat());
    let designs = all["designs"].as_array().unwrap().iter();
    // 2,900 requests/s at 80% take 4 servers.
    let spares = Value::from_iter(designs.map(|design| design["spares"].clone()));
    assert_eq!(spares, json!([null, 0, 1, 2]));
}

/// Any one of the servers suffices, and each is down 1% of the time.
fn copies(test: &str, head: &str) -> String {
    let text = format!(
        "schema = 1\nname = 'copies'\n{head}\nrun = {{ replications = 100, horizon = '100y' }}\n\
         node = [{{ name = 'n', count = 2, mtbf = '990h', mttr = '10h' }}]\n\
         service.s.up = 'any(node.up)'\n"
    );
    written(test, &text)
}

#[test]
fn the_price_of_downtime_decides_in_compare_plan_and_advise() {
    let path = copies("price", "downtime_cost = '20000/h'");
    let hours = |nodes: i32| YEAR_H * 0.01f64.powi(nodes);
    let compared = ask("compare", &path, &["--set=nodes=1..4"]);
    assert_eq!(compared["decision"]["recommended"], "nodes=3");

    let plan = ask("plan", &path, &["--nodes=1..4"]);
    let designs = plan["designs"].as_array().unwrap();
    let total = |design: &Value| {
        design["total_cost_per_year"]
            .as_f64()
            .unwrap_or(f64::INFINITY)
    };
    assert!(
        designs
            .iter()
            .all(|design| total(design) >= total(best(&plan)))
    );
    let pair =
        (designs.iter()).find(|design| design["nodes"] == 2 && design["changes"] == json!([]));
    let expected = 2.0 * SERVER + 20_000.0 * hours(2);
    assert_near(&pair.unwrap()["total_cost_per_year"], expected, 0.1);
    let free = ask("plan", &path, &["--nodes=1..4", "--downtime-cost=0/h"]);
    assert_eq!(best(&free)["cost_per_year"], SERVER);

    let advice = ask("advise", &path, &["--change=one-more-node"]);
    let saving = 20_000.0 * (hours(2) - hours(3)) - SERVER;
    assert_near(&advice["changes"][0]["net_saving_per_year"], saving, 0.1);
}

#[test]
fn with_ranges_a_total_adds_up_and_the_gate_decides_a_close_target() {
    let path = copies("ranges", "");
    let range = "--set=node.n.mttr={ between = ['5h', '20h'] }";
    let plan = ask("plan", &path, &[range, "--downtime-cost=20000/h"]);
    let hours = YEAR_H * best(&plan)["expected_share"]["estimate"].as_f64().unwrap();
    let total = best(&plan)["cost_per_year"].as_f64().unwrap() + 20_000.0 * hours;
    assert_near(&best(&plan)["total_cost_per_year"], total, 1e-6);
    // The mean of (MTTR / (MTBF + MTTR))² over the lognormal range is 1.41e-4.
    for (target, verdict) in [("--target=99.985%", "pass"), ("--target=99.987%", "fail")] {
        assert_eq!(ask("gate", &path, &[range, target])["verdict"], verdict);
    }
}

/// A pool that needs some of its servers; some pools have ranges, a demand, growth or a dated peak.
fn random_design(dice: &mut Xoshiro256PlusPlus) -> String {
    let days = dice.random_range(20..200);
    let mtbf = if dice.random_bool(0.5) {
        format!("{{ between = ['{}d', '{}d'] }}", days / 2, 2 * days)
    } else {
        format!("'{days}d'")
    };
    let mut text = format!(
        "schema = 1\nname = 'pool'\nrun = {{ replications = 40, horizon = '10y' }}\n\
         node = [{{ name = 'n', count = 3, mtbf = {mtbf}, mttr = '{}h' }}]\n\
         [service.s]\nup = 'count(node.up) >= {}'\ntarget = '{}'\n",
        dice.random_range(2..24),
        dice.random_range(1..=2),
        ["99.5%", "99.9%", "99.97%"][dice.random_range(0..3)],
    );
    if dice.random_bool(0.6) {
        text += &format!(
            "demand = {{ rate = '{}/s', per_server = '100/s', time = '20ms', timeout = '2s' }}\n\
             [load]\nlimit = '{}%'\ngrowth = '{}%/y'\n\
             peaks = [{{ factor = 1.5, at = '{}d', for = '6h' }}]\n",
            dice.random_range(30..170),
            dice.random_range(60..90),
            dice.random_range(0..40),
            dice.random_range(0..700),
        );
    }
    text
}

#[test]
#[ignore = "long: many simulations"]
fn the_other_commands_accept_what_plan_and_compare_recommend() {
    let (mut dice, mut passed) = (Xoshiro256PlusPlus::seed_from_u64(57), 0);
    const CASES: usize = 6;
    for case in 0..CASES {
        let text = random_design(&mut dice);
        let path = written(&format!("pool-{case}"), &text);
        let plan = ask("plan", &path, &["--nodes=2..7"]);
        let decision = &ask("compare", &path, &["--set=nodes=2..7"])["decision"];
        let planned = best(&plan)["set"].as_array().unwrap().iter();
        let planned =
            Vec::from_iter(planned.map(|setting| format!("--set={}", setting.as_str().unwrap())));
        let chosen = vec![format!(
            "--set={}",
            decision["recommended"].as_str().unwrap()
        )];
        for set in [planned, chosen] {
            let set = Vec::from_iter(set.iter().map(String::as_str));
            // A design at the very edge of its target may be undecided in another sample.
            let verdict = &ask("gate", &path, &set)["verdict"];
            assert_ne!(verdict, "fail", "{set:?}\n{text}");
            passed += usize::from(verdict == "pass");
            let slo = &ask("slo", &path, &set)["services"]["s"];
            let used = slo["year"]["budget_used"]["low"].as_f64().unwrap();
            assert!(used <= 1.0, "{set:?}\n{text}");
            if text.contains("demand") {
                assert!(ask("load", &path, &set)["spares"].is_u64(), "{text}");
                let capacity = ask("capacity", &path, &[&set[..], &["--lost=0"]].concat());
                let days = capacity["first_shortfall_days"].as_f64();
                assert!(days.is_none_or(|days| days >= 365.0), "{set:?}\n{text}");
            }
        }
        // The converse: what `compare` rejects does not pass the gate.
        let designs = decision["designs"].as_array().unwrap().iter();
        if let Some(missed) = designs.rev().find(|design| design["targets"] == "missed") {
            let set = format!("--set={}", missed["name"].as_str().unwrap());
            assert_ne!(ask("gate", &path, &[&set])["verdict"], "pass", "{text}");
        }
    }
    assert!(passed >= 2 * CASES - 2, "{passed}");
}
