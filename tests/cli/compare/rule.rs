//! The lowest total cost among the safe designs that meet the goals, against arithmetic.

use super::question::{answer, decision};
use super::{folder, result, succeeds};
use proptest::prelude::*;
use quorate::api::{self, CompareDecision, CompareOptions, Design, NoProgress};
use serde_json::{Value, json};

fn number(value: &Value) -> f64 {
    value
        .as_f64()
        .unwrap_or_else(|| panic!("{value} is no number"))
}

#[track_caller]
fn assert_near(found: f64, expected: f64, tolerance: f64) {
    assert!(
        (found / expected - 1.0).abs() <= tolerance,
        "{found}, not {expected}"
    );
}

fn names(decision: &Value) -> Value {
    let designs = decision["designs"].as_array().expect("designs").iter();
    designs.map(|design| design["name"].clone()).collect()
}

#[test]
fn without_a_price_the_example_applies_and_the_verdict_has_its_band() {
    let found = decision(&["server"]);
    assert_eq!(found["recommended"], "nodes=2");
    assert_eq!(found["downtime_cost_per_hour"], Value::Null);
    assert_eq!(found["example_downtime_cost_per_hour"], 5000.0);
    let hours = |design: usize| {
        number(&found["designs"][design]["downtime_s_per_year"]["estimate"]) / 3600.0
    };
    assert_near(
        number(&found["designs"][0]["total_cost_per_year"]),
        3500.0 + 5000.0 * hours(0),
        1e-9,
    );
    let from = &found["price_band"]["from"];
    assert_eq!(from["design"], "nodes=1");
    let boundary = number(&from["per_hour"]);
    assert_near(boundary, 3500.0 / (hours(0) - hours(1)), 1e-9);
    for (factor, winner) in [(0.9, "nodes=1"), (1.1, "nodes=2")] {
        let price = format!("--downtime-cost={:.0}/h", factor * boundary);
        assert_eq!(decision(&["server", &price])["recommended"], winner);
    }
    let text = answer(&["server"]);
    assert!(
        text.contains("Below that, choose 1 node") && text.contains("downtime costs 5,000 EUR/h"),
        "{text}"
    );
}

#[test]
fn the_example_price_keeps_its_ratio_to_a_server() {
    let found = decision(&["server", "--server-cost=$70/month"]);
    assert_eq!(found["currency"], "USD");
    assert_eq!(found["designs"][1]["cost_per_year"], 1680.0);
    assert_near(
        number(&found["example_downtime_cost_per_hour"]),
        5000.0 * 840.0 / 3500.0,
        1e-9,
    );
}

#[test]
fn a_target_removes_the_price_of_downtime_but_not_that_of_data() {
    // One server meets 99%. It fails once a year, and one failure in 20 destroys its disk.
    let found = decision(&["galera", "--nodes=1,2+witness", "--target=99%"]);
    assert_eq!(
        (&found["rule"], &found["prices"]["downtime_per_hour"]),
        (&json!("targets"), &json!(0.0))
    );
    let single = &found["designs"][0];
    assert_eq!(single["targets"], "met");
    assert_near(
        number(&single["data_cost_per_year"]["estimate"]),
        0.0488 * 200.0 * 5000.0,
        0.01,
    );
    assert_eq!(found["recommended"], "nodes=2+witness");
    let text = answer(&["galera", "--nodes=1,2+witness", "--target=99%"]);
    assert!(
        text.contains("Less safe: 1 node saves 3,800 EUR a year"),
        "{text}"
    );

    let planned = result(&[
        "plan",
        "galera",
        "--profile=none",
        "--target=99%",
        "--nodes=1,3",
        "--replications=40",
    ]);
    let best = planned["best"].as_u64().expect("a choice") as usize;
    assert_eq!(planned["designs"][best]["nodes"], 3);
}

#[test]
fn a_price_list_can_set_the_price_of_data() {
    let list = folder("rule-prices").join("prices.toml");
    let item = |name: &str, once: u32| {
        format!("item.{name} = {{ text = 'x', once = {once}, per_year = 0, source = 'x' }}\n")
    };
    let text = format!(
        "currency = 'EUR'\nyears = 1\n{}{}",
        item("node", 3500),
        item("data_loss", 100)
    );
    std::fs::write(&list, text).expect("written");
    let found = decision(&[
        "galera",
        "--nodes=1,3",
        "--target=99%",
        "--cost",
        &list.to_string_lossy(),
    ]);
    assert_eq!(found["recommended"], "nodes=1");
}

#[test]
fn the_sizes_lie_around_what_the_demand_needs() {
    let demand = ["server", "--peak=10000/s", "--per-server=2000/s"];
    // At 80%, a server takes 1,600 requests a second, so seven carry the peak.
    let found = decision(&demand);
    assert_eq!(
        names(&found),
        json!(["nodes=7", "nodes=8", "nodes=9", "nodes=10"])
    );
    assert_eq!(found["recommended"], "nodes=8");
    assert_eq!(
        decision(&[&demand[..], &["--lost=2"]].concat())["recommended"],
        "nodes=9"
    );
    let without_spare = [&demand[..], &["--lost=0", "--downtime-cost=1/h"]].concat();
    assert_eq!(decision(&without_spare)["recommended"], "nodes=7");
    let text = answer(&[&demand[..], &["--nodes=5,6"]].concat());
    assert!(
        text.contains("None of these designs will do") && text.contains("That takes 8 nodes"),
        "{text}"
    );
}

#[test]
fn a_demand_that_one_server_carries_alone_needs_a_larger_one() {
    let text = answer(&[
        "pair",
        "--nodes=2,3",
        "--peak=1800/s",
        "--per-server=1000/s",
    ]);
    assert!(
        text.contains("No number of servers will do: each must handle at least 2.3 times as much"),
        "{text}"
    );
}

#[test]
fn a_stated_loss_must_be_survived() {
    assert_eq!(decision(&["etcd", "--lost=2"])["recommended"], "nodes=5");
}

#[test]
fn a_limit_on_failovers_is_a_goal() {
    let choice = |limit: &str| {
        decision(&["pair", "--nodes=1,2", "--downtime-cost=1/h", limit])["recommended"].take()
    };
    assert_eq!(
        ["--failover=10s", "--failover=1s"].map(choice),
        [json!("nodes=2"), Value::Null]
    );
}

#[test]
fn a_template_gets_the_setting_that_its_rpo_needs() {
    let line = ["patroni", "--nodes=1,3", "--rpo=0"];
    let found = decision(&line);
    assert_eq!(found["recommended"], "nodes=3");
    assert!(
        found["designs"][1]["needed_change"]["set"]
            .to_string()
            .contains("synchronous_mode=true")
    );
    let text = answer(&line);
    assert!(text.contains("For the RPO, it needs pg.synchronous_mode=true"));
    assert!(text.contains("The figures of 3 nodes include the settings for the RPO"));
}

#[test]
fn a_value_that_the_software_overrides_is_never_chosen() {
    let found = decision(&["patroni", "--nodes=3", "--set=pg.ttl=10s,30s"]);
    assert!(found["designs"][0]["overridden"].is_string(), "{found}");
    assert_eq!(found["recommended"], "pg.ttl=30s");
}

#[test]
fn a_setting_without_a_measurable_gain_keeps_its_default() {
    let found = decision(&[
        "galera",
        "--nodes=3",
        "--set=galera.evs.inactive_timeout=14s,15s,16s",
    ]);
    assert_eq!(found["recommended"], "galera.evs.inactive_timeout=15s");
}

#[test]
fn advice_heeds_a_target() {
    let advice = |target: &str| {
        let text = succeeds(&[
            "advise",
            "server",
            "--nodes=1",
            "--profile=none",
            "--replications=40",
            target,
        ]);
        Vec::from_iter(text.split_whitespace()).join(" ")
    };
    assert!(advice("--target=99%").contains("so it needs no change"));
    assert!(advice("--target=99.99%").contains("Of the changes that meet it"));
    assert!(advice("--target=9 nines").contains("No single change"));
}

/// A pool of servers behind a dependency.
#[derive(Clone, Copy, Debug)]
struct Pool {
    nodes: u32,
    mtbf_d: u32,
    shared_mttr_min: u32,
}

impl Pool {
    fn design(self, goals: &str) -> Design {
        let Pool {
            nodes,
            mtbf_d,
            shared_mttr_min,
        } = self;
        let text = format!(
            "schema = 1
            name = '{nodes} of {mtbf_d}'
            run.replications = 16
            node = [{{ name = 'n', count = {nodes}, mtbf = '{mtbf_d}d', mttr = '1d' }}]
            dependency.uplink = {{ mtbf = '100d', mttr = '{shared_mttr_min}min' }}
            service.web.up = 'any(node.up & dependency.uplink)'
            {goals}"
        );
        Design::from_text("pool.toml", text).unwrap()
    }
}

fn among(pools: &[Pool], goals: &str) -> CompareDecision {
    let designs = Vec::from_iter(pools.iter().map(|pool| pool.design(goals)));
    api::compare(&designs, &CompareOptions::default(), &NoProgress::default())
        .unwrap()
        .decision
        .unwrap()
}

/// The chosen number of servers from one to four; five if none will do.
fn size(mtbf_d: u32, shared_mttr_min: u32, goals: &str) -> (u32, bool) {
    let pools = [1, 2, 3, 4].map(|nodes| Pool {
        nodes,
        mtbf_d,
        shared_mttr_min,
    });
    let decision = among(&pools, goals);
    let count = decision
        .recommended
        .map_or(5, |name| name[..1].parse().unwrap());
    (count, decision.close_rival.is_some())
}

fn any_pool() -> impl Strategy<Value = Pool> {
    (1..5u32, 20..2000u32).prop_map(|(nodes, mtbf_d)| Pool {
        nodes,
        mtbf_d,
        shared_mttr_min: 1,
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, failure_persistence: None, max_shrink_iters: 0, ..Default::default() })]

    #[test]
    fn a_third_design_never_changes_the_order_of_two(pools in [any_pool(), any_pool(), any_pool()]) {
        let (pair, all) = (among(&pools[..2], ""), among(&pools, ""));
        let third = Some(all.designs[2].name.clone());
        prop_assert!(pair.close_rival.is_some() || [pair.recommended, third].contains(&all.recommended));
    }

    #[test]
    fn a_stricter_target_never_selects_fewer_servers(mtbf_d in 20..2000u32, nines in 1.0..4.5f64, more in 0.0..1.5f64) {
        let chosen = |nines: f64| size(mtbf_d, 1, &format!("service.web.target = {}", 1.0 - 10f64.powf(-nines))).0;
        prop_assert!(chosen(nines) <= chosen(nines + more));
    }

    #[test]
    fn a_higher_demand_never_selects_fewer_servers(mtbf_d in 200..2000u32, peak in 10..250u32, more in 0..100u32) {
        let chosen = |peak: u32| {
            let demand = format!("service.web.demand = {{ peak = '{peak}/s', per_server = '100/s', queue = 100 }}");
            size(mtbf_d, 1, &demand).0
        };
        prop_assert!(chosen(peak) <= chosen(peak + more));
    }

    #[test]
    fn downtime_that_all_share_never_changes_the_choice(mtbf_d in 20..2000u32, shared_mttr_min in 2..600u32) {
        let [(small, is_close), (large, is_still_close)] = [1, shared_mttr_min].map(|mttr| size(mtbf_d, mttr, ""));
        prop_assert!(small == large || is_close || is_still_close);
    }
}

#[test]
fn a_missed_limit_on_failovers_leads_to_a_plan_with_that_limit() {
    let text = answer(&["patroni", "--nodes=3,5", "--failover=1s"]);
    let (_, next) = text.split_once("Next: ").expect("a command");
    assert!(
        next.starts_with("quorate plan") && next.contains("failover"),
        "{next}"
    );
}

#[test]
fn a_missed_limit_on_failovers_names_its_obstacle() {
    for (line, obstacle) in [
        (
            ["patroni", "--nodes=3,5", "--failover=1s"],
            "the slower failovers take",
        ),
        (
            ["patroni", "--nodes=1,2", "--failover=1min"],
            "there is no automatic failover",
        ),
        (
            ["galera", "--nodes=3,5", "--failover=15s"],
            "shorten the timeouts of the clients",
        ),
    ] {
        let text = answer(&line);
        assert!(text.contains(obstacle), "{text}");
    }
    let text = answer(&["patroni", "--nodes=2+witness,3", "--failover=1s"]);
    assert!(
        text.contains("2+witness") && !text.contains("witness=false"),
        "{text}"
    );
}

#[test]
fn the_price_of_a_witness_that_follows_that_of_a_server_is_named() {
    let notes = |sizes| {
        let line = [
            "compare",
            "galera",
            sizes,
            "--server-cost=7000/y",
            "--profile=none",
            "--replications=4",
        ];
        super::run(&line).stderr
    };
    assert!(notes("--nodes=2+witness,3").contains("a witness is assumed to cost 600 EUR"));
    assert!(!notes("--nodes=2,3").contains("a witness is assumed"));
}

#[test]
fn a_list_of_conditions_keeps_the_limit_on_failovers_in_the_next_command() {
    let text = answer(&["patroni", "--nodes=3,5", "--mtbf=1y,5y", "--failover=1s"]);
    let (_, next) = text.split_once("Next: ").expect("a command");
    assert!(next.contains("--failover 1s"), "{next}");
}

#[test]
fn a_site_that_stops_only_another_service_is_named() {
    let text = answer(&["kubernetes", "--nodes=3", "--sites=2,3"]);
    assert!(
        text.contains("If one site is lost api down recovers"),
        "{text}"
    );
}

#[test]
fn a_size_that_cannot_carry_the_peak_is_not_shown_as_meeting_the_targets() {
    let text = answer(&[
        "server",
        "--nodes=4,5",
        "--peak=2500/s",
        "--per-server=1000/s",
        "--target=99%",
    ]);
    assert!(text.contains("Targets too small met"), "{text}");
}

#[test]
fn a_group_of_machines_that_only_vote_is_priced_as_witnesses() {
    let line = [
        "galera",
        "--nodes=2+witness",
        "--set=node.witness.count=1,3",
    ];
    let costs = decision(&line)["designs"].take();
    let cost = |index: usize| number(&costs[index]["cost_per_year"]);
    assert_eq!([cost(0), cost(1)], [7300.0, 7900.0]);
}
