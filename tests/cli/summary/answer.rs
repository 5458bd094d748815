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
    let (before, _) = text.split_once(" min a year remain at any size").unwrap();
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
    let words = unwrapped(&text);
    assert!(words.contains(" and accept 99.9"), "{text}");
    assert!(words.contains("which no number of nodes reaches"), "{text}");
    assert!(words.contains("Next: quorate plan pair"), "{text}");
    assert!(
        words.contains("may do instead, and saves 3,500 EUR a year"),
        "{text}"
    );
}

#[test]
fn a_lower_target_is_no_way_out_for_a_design_that_misses_another_goal() {
    let text = unwrapped(&answer("pair --nodes 2,3 --target 99.999% --failover 1s"));
    assert!(text.contains("The target of 99.999% allows"), "{text}");
    assert!(
        !text.contains("accept") && !text.contains("may do"),
        "{text}"
    );
}

#[test]
fn the_remedy_for_lost_writes_and_their_price_are_never_left_out() {
    let text = answer("patroni");
    for part in [
        "pg.synchronous_mode=true loses fewer, but adds latency",
        "losing all data as 200 h of it",
    ] {
        assert!(unwrapped(&text).contains(part), "{part}: {text}");
    }
}

#[test]
fn the_largest_size_has_a_limit_on_what_a_larger_one_can_save() {
    let text = unwrapped(&answer("pair --nodes 1,2 --downtime-cost 20000/h"));
    let amount = |text: &str| text.replace(',', "").parse::<f64>().unwrap();
    let after = |words: &str| text.split_once(words).expect(&text).1.split(' ');
    let limit = amount(after("can pay only if it costs under ").next().unwrap());
    let losses = amount(after("+ downtime ").nth(1).unwrap());
    let before = text.split_once(" min a year remain").expect(&text).0;
    let remaining = amount(before.rsplit(' ').next().unwrap()) / 60.0 * 20_000.0;
    assert!(((limit + remaining) / losses - 1.0).abs() < 0.15, "{text}");
    assert!(
        text.contains("needed for 2 nodes to survive the loss of one"),
        "{text}"
    );

    let text = answer("pair --nodes 1,2 --target 99.9%");
    assert!(text.contains("a larger design is not needed"), "{text}");
}

#[test]
fn a_comparison_of_settings_does_not_speak_of_larger_designs() {
    let text = answer("pair --nodes 2 --set process.nginx.start=1s,5s");
    assert!(
        text.contains("Choose") && !text.contains("larger"),
        "{text}"
    );
}

#[test]
fn of_equally_overloaded_sizes_the_closest_does_not_depend_on_the_seed() {
    for seed in 1..=3 {
        let text = answer(&format!(
            "pair --peak 3000/s --per-server 1000/s --seed {seed}"
        ));
        assert!(text.contains("the closest is 2 nodes"), "{text}");
    }
}

#[test]
fn a_design_without_data_says_so() {
    let text = unwrapped(&answer("pair --mtbf 1y"));
    assert!(text.contains("describes no stored data"), "{text}");
    assert!(text.contains("A server fails once a year"), "{text}");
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
fn a_close_call_has_no_band_below_its_price_and_totals_that_show_it() {
    let text = answer("galera --nodes 3,4 --mttr 3d --data-size 700GB --downtime-cost 5000/h");
    assert!(
        text.contains("probably the best buy at this price"),
        "{text}"
    );
    let number = |cell: &str| cell.replace([',', ' ', 'h'], "").parse::<f64>().unwrap();
    let losses = cells(&text, "+ downtime and lost data");
    assert_eq!(losses.len(), 2, "{text}");
    for (hours, loss) in cells(&text, "Downtime a year").into_iter().zip(losses) {
        let share = number(loss) / (5000.0 * number(hours));
        assert!((share - 1.0).abs() < 0.03, "{text}");
    }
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

#[test]
fn the_reference_design_has_its_changes_and_what_more_servers_would_do() {
    let line = ["compare", "full-copy", "--effort", "quick"];
    let text = unwrapped(&run(&line).stdout);
    for part in [
        "ruled out, because they cannot carry the peak demand",
        "More servers do not help 4-node: it has ",
        "runs HAProxy and Redis Sentinel, and no Redis Cluster",
        "It spreads the load over its servers",
        "dead disks, fire and deletion are not in these figures",
        "If a design that survives two lost servers costs under ",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    // With 14 days of downtime a year, no demand would make the others the better buy.
    assert!(!text.contains("If your peak demand is lower"), "{text}");
}

#[test]
fn advice_that_pays_by_saved_writes_says_so() {
    let line = [
        "advise",
        "redis-sentinel",
        "--nodes=2+witness",
        "--effort=quick",
    ];
    let text = unwrapped(&run(&line).stdout);
    assert!(text.starts_with("Log every write to disk"), "{text}");
    assert!(text.contains("for data that is no longer lost"), "{text}");
}
