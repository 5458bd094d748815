//! Properties that need no expected value, on random designs.

use crate::designs::{Design, KINDS};
use crate::json;
use rand::seq::SliceRandom;
use serde_json::Value;

/// Intervals at this level overlap in all but a few comparisons of ten thousand.
const CONFIDENT: [&str; 2] = ["--set", "run.confidence=0.999"];
const YEAR_S: f64 = 8766.0 * 3600.0;

#[derive(Clone, Copy, Debug)]
struct Interval(f64, f64);

impl Interval {
    fn of(estimate: &Value, factor: f64) -> Interval {
        let end = |key: &str| {
            estimate[key]
                .as_f64()
                .unwrap_or_else(|| panic!("{estimate}"))
        };
        Interval(end("low") * factor, end("high") * factor)
    }

    fn overlaps(self, other: Interval) -> bool {
        self.0 <= other.1 * (1.0 + 1e-9) && other.0 <= self.1 * (1.0 + 1e-9)
    }
}

fn first_service(run: &Value) -> (&str, &Value) {
    let services = run["services"].as_object().expect("services");
    let (name, service) = services.iter().next().expect("a service");
    (name, service)
}

fn resizing_equals_writing(seed: u64) {
    let mut design = Design::new(seed);
    let (from, to) = (design.random_size(), design.random_size());
    let effort = ["--replications", "3", "--horizon", "3y"];
    let nodes = format!("nodes={to}");
    let resized = json(
        "run",
        &design.text(from),
        &[&["--set", &nodes], &effort[..]].concat(),
    );
    let written = json("run", &design.text(to), &effort);
    assert_eq!(
        resized["services"], written["services"],
        "seed {seed}: {from} to {to}"
    );
}

/// Moves the tables whose order has no meaning.
fn reordered(text: &str, design: &mut Design) -> String {
    let mut tables = vec![String::new()];
    for line in text.lines() {
        if line.starts_with('[') {
            tables.push(String::new());
        }
        *tables.last_mut().expect("one") += &format!("{line}\n");
    }
    let free = ["[[component]]", "[service.", "[operator.", "[load]"];
    let is_free = |table: &String| free.iter().any(|start| table.starts_with(start));
    let (mut moved, mut kept): (Vec<String>, Vec<String>) = tables.into_iter().partition(is_free);
    moved.shuffle(&mut design.dice);
    kept.splice(1..1, moved);
    kept.concat()
}

/// Gives the first group of nodes and the sites other names.
fn renamed(text: &str) -> String {
    let after_header = text.split("[[node]]\nname = \"").nth(1).expect("a group");
    let group = after_header.split('"').next().expect("a name");
    let rename = |piece: &str| {
        let stem = piece.trim_end_matches(|c: char| !c.is_ascii_alphabetic() && c != '.');
        match stem {
            _ if stem == group => format!("zeta{}", &piece[stem.len()..]),
            "site" if piece[4..].starts_with(char::is_numeric) => format!("area{}", &piece[4..]),
            _ => piece.to_owned(),
        }
    };
    let is_separator = |c: char| !(c.is_alphanumeric() || "._[".contains(c));
    let of_line = |line: &str| {
        if line.starts_with(['n', 'u', 'd']) {
            // The lines that name nodes: `name`, `nodes`, `up` and `demand`.
            line.split_inclusive(is_separator).map(rename).collect()
        } else {
            line.to_owned()
        }
    };
    text.split_inclusive('\n').map(of_line).collect()
}

fn names_and_order_change_nothing(seed: u64) {
    let mut design = Design::new(seed);
    let size = design.random_size();
    let text = design.text(size);
    let effort = [&["--replications", "30", "--horizon", "5y"], &CONFIDENT[..]].concat();
    let run = json("run", &text, &effort);
    let (name, service) = first_service(&run);
    let moved = json("run", &reordered(&text, &mut design), &effort);
    for key in ["unavailability", "outages_per_year", "request_availability"] {
        assert_eq!(
            moved["services"][name][key], service[key],
            "seed {seed}: {key}"
        );
    }
    // Random streams are keyed by name, so the samples differ.
    let other = json("run", &renamed(&text), &effort);
    for key in ["unavailability", "outages_per_year"] {
        let (was, is) = (&service[key], &other["services"][name][key]);
        assert!(
            Interval::of(was, 1.0).overlaps(Interval::of(is, 1.0)),
            "seed {seed}: {was} {is}"
        );
    }
}

fn commands_agree(seed: u64) {
    let mut design = Design::new(seed);
    let size = design.random_size();
    let text = design.text(size);
    let quick = [
        &["--effort", "quick", "--set", "run.horizon=3y"],
        &CONFIDENT[..],
    ]
    .concat();
    let run = json("run", &text, &quick);
    let (name, service) = first_service(&run);
    let asked = [&["--service", name, "--seed", "2"], &quick[..]].concat();
    let time = Interval::of(&service["unavailability"], 1.0);
    let explain = json("explain", &text, &asked);
    let nodes = format!("{size}..{size}");
    let plan = json(
        "plan",
        &text,
        &[&["--target", "50%", "--nodes", &nodes], &asked[..]].concat(),
    );
    let designs = plan["designs"].as_array().expect("designs");
    let is_unchanged = |design: &&Value| {
        let is_resize = |set: &Value| set.as_str().is_some_and(|set| set.starts_with("node."));
        design["changes"] == serde_json::json!([])
            && !design["set"]
                .as_array()
                .expect("a list")
                .iter()
                .any(is_resize)
    };
    let unchanged = designs
        .iter()
        .find(is_unchanged)
        .expect("the design as written");
    let slo = json("slo", &text, &[&["--target", "99%"], &asked[..]].concat());
    let budget = Interval::of(&slo["services"][name]["year"]["budget_used"], 0.01);
    let served = Interval::of(&service["request_availability"], 1.0);
    let objective = if design.has_demand() {
        Interval(1.0 - served.1, 1.0 - served.0)
    } else {
        time
    };
    for (command, found, expected) in [
        (
            "explain",
            Interval::of(&explain["downtime_s_per_year"], 1.0 / YEAR_S),
            time,
        ),
        (
            "plan",
            Interval::of(&unchanged["unavailability"], 1.0),
            time,
        ),
        ("slo", budget, objective),
    ] {
        assert!(
            found.overlaps(expected),
            "seed {seed}: {command} {found:?}, run {expected:?}"
        );
    }
}

/// Returns whether `plan` recommended a design.
fn recommendation_meets_its_targets(seed: u64) -> bool {
    let mut design = Design::new(seed);
    let size = design.random_size();
    let text = design.text(size);
    let quick = ["--effort", "quick", "--set", "run.horizon=3y"];
    let run = json("run", &text, &quick);
    let (name, service) = first_service(&run);
    // Half of today's downtime, so that the design has to change.
    let allowed = service["unavailability"]["estimate"]
        .as_f64()
        .expect("a number")
        / 2.0;
    let (target, nodes) = ((1.0 - allowed).to_string(), format!("{size}..{}", size + 4));
    let mut targets = vec!["--service", name, "--target", &target, "--nodes", &nodes];
    if design.has_demand() {
        targets.extend(["--utilisation", "80%", "--lost", "1"]);
    }
    let plan = json("plan", &text, &[&targets, &quick[..]].concat());
    let Some(best) = plan["best"].as_u64() else {
        return false;
    };
    let set = plan["designs"][best as usize]["set"]
        .as_array()
        .expect("arguments");
    let set: Vec<&str> = (set.iter())
        .flat_map(|argument| ["--set", argument.as_str().expect("a text")])
        .collect();
    let again = json(
        "run",
        &text,
        &[&quick[..], &set, &CONFIDENT, &["--seed", "2"]].concat(),
    );
    let key = if design.has_demand() {
        "request_availability"
    } else {
        "availability"
    };
    let reached = Interval::of(&again["services"][name][key], 1.0);
    assert!(
        reached.1 >= 1.0 - allowed,
        "seed {seed}: {set:?} reaches {reached:?}, not {target}"
    );
    if design.has_demand() {
        let load = json("load", &text, &[&set[..], &["--most", "1"]].concat());
        let peak = load["rows"][1]["cpu"]["peak_worst"]
            .as_f64()
            .expect("a number");
        assert!(peak <= 0.8 + 1e-9, "seed {seed}: {set:?} is {peak} busy");
    }
    true
}

#[test]
fn a_resized_design_equals_the_one_written_with_that_size() {
    (0..2 * KINDS).for_each(resizing_equals_writing);
}

#[test]
fn renaming_and_reordering_change_nothing() {
    (0..KINDS).for_each(names_and_order_change_nothing);
}

#[test]
fn run_explain_slo_and_plan_agree() {
    [0, 1, 5, 6, 9].into_iter().for_each(commands_agree);
}

#[test]
fn what_plan_recommends_meets_its_targets() {
    let seeds = [0, 1, 5, 9, 10, 11].into_iter();
    assert!(
        seeds
            .filter(|seed| recommendation_meets_its_targets(*seed))
            .count()
            >= 3
    );
}

#[test]
#[ignore = "takes several minutes"]
fn all_properties_on_more_designs() {
    for seed in 0..3 * KINDS {
        resizing_equals_writing(seed);
        names_and_order_change_nothing(seed);
        commands_agree(seed);
        recommendation_meets_its_targets(seed);
    }
}
