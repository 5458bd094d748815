//! What a reader who knows nothing of the program needs from the answer of `compare`.

use super::*;
use serde_json::Value;

fn answer(line: &str) -> String {
    let line = format!("compare {line} --effort quick");
    summary(&Vec::from_iter(line.split(' ')), 30)
}

/// The cells of the row with this title.
#[track_caller]
fn cells<'a>(text: &'a str, title: &str) -> Vec<&'a str> {
    let row = text.lines().find_map(|line| line.strip_prefix(title));
    let row = row.unwrap_or_else(|| panic!("no row {title} in {text}"));
    let cells = row.split("  ").map(str::trim);
    cells.filter(|cell| !cell.is_empty()).collect()
}

#[test]
fn sizes_that_lose_clearly_are_named_and_the_choice_is_marked() {
    let text = answer("galera");
    let header = cells(&text, "Service: write");
    assert_eq!(header, ["1 node", "2 nodes", "[2 + witness]", "3 nodes"]);
    assert_eq!(
        cells(&text, "Usual outage if a server dies")[2..],
        ["32 s"; 2]
    );
    for part in [
        "Choose 2 nodes and a witness (a small machine that only votes).",
        "4 nodes and 5 nodes would cost more",
        "of failovers an operator must act",
        "Keep backups",
        "A server fails every 2 years; downtime costs 5,000 EUR/h",
    ] {
        assert!(unwrapped(&text).contains(part), "{part}: {text}");
    }
}

#[test]
fn no_larger_size_has_less_downtime_than_more_nodes_are_said_to_leave() {
    let line = ["compare", "galera", "--effort", "quick"];
    let text = unwrapped(&run(&line).stdout);
    let (before, _) = text.split_once(" min a year hit all nodes").unwrap();
    let minutes: f64 = before.rsplit(' ').next().unwrap().parse().unwrap();
    let json = run(&[&line[..], &["--format", "json"]].concat()).stdout;
    let result: Value = serde_json::from_str(&json).unwrap();
    let common_minutes = |design: &Value| {
        let risks = design["services"]["write"]["expected"]["risks"].as_array();
        let common = (risks.unwrap().iter()).filter(|risk| risk["is_common_to_all_nodes"] == true);
        let seconds = common.map(|risk| risk["downtime_s_per_year"]["estimate"].as_f64().unwrap());
        seconds.sum::<f64>() / 60.0
    };
    let from_choice = &result["designs"].as_array().unwrap()[2..];
    let least = from_choice.iter().map(common_minutes).reduce(f64::min);
    assert!((least.unwrap() - minutes).abs() <= 1.0, "{least:?}: {text}");
}

#[test]
fn a_missed_target_is_given_as_a_downtime() {
    // 0.001% of 525,960 min.
    let text = answer("pair --target 99.999%");
    assert!(
        text.contains("The target of 99.999% allows 5.3 min"),
        "{text}"
    );
    assert!(text.contains("Revisit: If a target below 99.9"), "{text}");
}

#[test]
fn a_cheaper_design_that_is_unsafe_is_shown_with_its_reason() {
    let line = "compare mongodb --downtime-cost 20000/h --effort quick";
    let text = unwrapped(&run(&Vec::from_iter(line.split(' '))).stdout);
    assert!(text.contains("Ruled out: 2 + witness saves"), "{text}");
    assert!(text.contains("Settings put data at risk"), "{text}");
}

#[test]
fn the_costs_at_a_stated_price_add_up() {
    let text = answer("pair --downtime-cost 20000/h");
    let amounts = |title| {
        let amount = |cell: &str| cell.replace(',', "").parse::<u64>().unwrap();
        Vec::from_iter(cells(&text, title).into_iter().map(amount))
    };
    let parts = amounts("Example cost a year, EUR").into_iter();
    let sums = parts.zip(amounts("+ downtime")).map(|(a, b)| a + b);
    assert_eq!(Vec::from_iter(sums), amounts("= Total"), "{text}");
}

#[test]
fn the_permanent_loss_stays_in_a_comparison_of_settings() {
    let text = answer("ceph --set ceph.size=2,3 --set ceph.min_size=1,2");
    assert_eq!(cells(&text, "All copies lost, chance a").len(), 4, "{text}");
}

#[test]
fn a_service_without_nodes_has_no_sizes_to_compare() {
    let ran = run(&["compare", "managed", "--effort", "quick"]);
    assert!(ran.stderr.contains("nothing to compare"), "{}", ran.stderr);
    assert!(!ran.stdout.contains("Choose"), "{}", ran.stdout);
}

#[test]
fn a_short_help_begins_with_the_common_inputs() {
    let help = run(&["compare", "-h"]).stdout;
    let place = |option| help.find(option).expect(option);
    assert!(place("--nodes") < place("--profile") && place("--mtbf") < place("--seed"));
}

#[test]
fn the_bare_program_shows_examples_and_the_everyday_commands() {
    let ran = run(&[]);
    assert_eq!(ran.code, Some(2));
    assert_eq!(ran.stderr.matches("  quorate compare ").count(), 3);
    assert!(ran.stderr.contains("  explain ") && !ran.stderr.contains("backtest"));
    assert!(run(&["--help"]).stdout.contains("backtest"));
}
