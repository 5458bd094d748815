//! What explains an expected downtime, and how its precision is shown and improved.

use crate::support::paths::{folder, repository};
use crate::support::program::{run, succeeds};
use serde_json::Value;

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&succeeds(&[arguments, &["--format", "json"]].concat())).unwrap()
}

fn hard_case(name: &str) -> String {
    repository(&format!("tests/data/statistics/{name}.toml"))
        .display()
        .to_string()
}

fn written(name: &str, text: &str) -> String {
    let path = folder(&format!("expected-{name}")).join("design.toml");
    std::fs::write(&path, format!("schema = 1\nname = '{name}'\n{text}")).unwrap();
    path.display().to_string()
}

#[track_caller]
fn assert_near(found: &Value, truth: f64, tolerance: f64) {
    assert!(
        (found.as_f64().unwrap() / truth - 1.0).abs() < tolerance,
        "{found} for {truth}"
    );
}

fn elasticity<'a>(all: &'a Value, path: &str) -> &'a Value {
    let found = all
        .as_array()
        .unwrap()
        .iter()
        .find(|row| row["parameter"] == path);
    &found.unwrap_or_else(|| panic!("{all}"))["elasticity"]["estimate"]
}

#[test]
fn risks_and_sensitivities_are_those_of_the_mean() {
    let explained = json(&["explain", &hard_case("risks"), "--target", "99.999%"]);
    assert_eq!(explained["risks"][0]["subject"], "dns");
    assert_eq!(explained["expected"]["risks"][0]["with_second_fault"], true);
    assert_near(
        &explained["expected"]["root_causes"][0]["share"],
        0.83,
        0.05,
    );
    // That share goes with the inverse square of the MTBF. At the central values it is only 26%.
    assert_near(
        elasticity(&explained["uncertainty"]["sensitivity"], "node.s.failure"),
        -1.6,
        0.3,
    );
}

#[test]
fn a_deploy_during_an_incident_does_not_count_as_a_second_fault() {
    let run = json(&["run", &hard_case("three-fixed")]);
    let row = &run["services"]["x"]["risks"][0];
    // A postponed deploy prolongs some incidents, and a second crash in that time is harmless.
    assert_near(&row["per_year"], 6.0 * 0.25 * 8.0 / 8766.0, 0.2);
    assert_near(&row["downtime_s_each"], 4.0 * 3600.0, 0.2);
}

#[test]
fn a_probability_near_one_has_the_elasticity_of_its_complement() {
    let pair = written(
        "coverage",
        "run.replications = 30\nnode = [{ name = 'web', count = 2, mtbf = '1y', repair = '4h' }]\n\
         environment.failover = { works = '99%', intervenes = '1h' }\nservice.s.up = 'any(node.up)'",
    );
    let explained = json(&["explain", &pair]);
    let first = &explained["risks"][0];
    assert_eq!(first["kind"], "failed_failover");
    let yearly = |of: &Value| of["downtime_s_per_year"]["estimate"].as_f64().unwrap();
    let truth = -99.0 * yearly(first) / yearly(&explained);
    assert_near(
        elasticity(&explained["sensitivity"], "environment.failover.works"),
        truth,
        0.1,
    );
}

/// Plain simulation with an MTBF of 10 days, scaled by the order of each cause, gives 9e-11.
#[test]
fn intervals_for_reads_on_five_galera_nodes_contain_the_reference() {
    let five = written(
        "galera",
        "node = [{ name = 'db', count = 5, mtbf = '1y', mttr = '8h', boot = '60s' }]\n\
         process.mariadb = { restart = 'on-abnormal', ready = 'galera.ready' }\n\
         protocol.galera.kind = 'galera'\nservice.read.up = 'any(galera.primary)'\n\
         [operator.dba]\nwhen = 'any(node.up) and not any(galera.primary)'\n\
         notices = '30min'\nacts = '30min'\nprotocol = 'galera'\naction = 'bootstrap'",
    );
    for (engine, seed) in [("auto", "1"), ("rare", "2")] {
        let run = json(&["run", &five, "--engine", engine, "--seed", seed]);
        let down = &run["services"]["read"]["unavailability"];
        assert!(
            (down["low"].as_f64()..down["high"].as_f64()).contains(&Some(9e-11)),
            "{down}"
        );
    }
}

fn server(name: &str, count: u32, mttr: &str) -> String {
    let node = format!(
        "name = 's', count = {count}, mtbf = {{ between = ['1y', '9y'] }}, mttr = '{mttr}'"
    );
    written(
        name,
        &format!("run.replications = 75\nnode = [{{ {node} }}]\nservice.x.up = 'any(node.up)'"),
    )
}

#[test]
fn more_effort_narrows_the_interval() {
    let design = server("effort", 2, "8h");
    let [normal, thorough] = ["normal", "thorough"].map(|effort| {
        let run = json(&["run", &design, "--effort", effort]);
        let ends = &run["services"]["x"]["forecast"]["mean_interval"];
        ends[1].as_f64().unwrap() - ends[0].as_f64().unwrap()
    });
    assert!(thorough < 0.6 * normal, "{normal} {thorough}");
}

#[test]
fn a_close_decision_gets_more_points() {
    let designs = [server("single", 1, "8h"), server("pair", 2, "8h")];
    let clear = json(&["compare", &designs[0], &designs[1]]);
    let price = format!(
        "{}/h",
        clear["decision"]["designs"][1]["step"]["break_even_per_hour"]
    );
    let close = json(&[
        "compare",
        &designs[0],
        &designs[1],
        "--downtime-cost",
        &price,
    ]);
    let points = |result: &Value| {
        result["designs"][0]["services"]["x"]["forecast_basis"]["points"]
            .as_u64()
            .unwrap()
    };
    assert!(points(&close) >= 2 * points(&clear));
}

#[test]
fn a_gate_sees_the_tails_of_the_ranges() {
    let seven = written(
        "seven",
        "service.x.up = 'majority(node.up)'\n[[node]]\nname = 's'\ncount = 7\n\
         mtbf = { between = ['0.5y', '5y'] }\nmttr = { between = ['1h', '24h'] }",
    );
    let verdict = |arguments: &[&str]| {
        let printed = run(&[&["gate", "--format=json"], arguments].concat()).stdout;
        serde_json::from_str::<Value>(&printed).unwrap()["checks"][0]["verdict"].clone()
    };
    // Quadrature gives 763 ms a year; eight nines allow 316 ms.
    assert_eq!(verdict(&[&seven, "--target=99.999999%"]), "fail");
    assert_eq!(verdict(&[&seven, "--target=99.999995%"]), "pass");
    assert_eq!(
        verdict(&[&hard_case("ups"), "--against", &hard_case("other")]),
        "fail"
    );
}

#[test]
fn a_warm_up_is_left_out_of_the_mean() {
    let design = written(
        "warm-up",
        "run = { replications = 75, warm_up = '30y', horizon = '10y' }\nservice.x.up = 'any(node.up)'\n\
         [[node]]\nname = 's'\nfailure = { dist = 'weibull', shape = 2, mean = '10y' }\n\
         repair = { between = ['7.9h', '8.1h'] }",
    );
    // A new server would have 0.62 failures in ten years.
    assert_near(
        &json(&["run", &design])["services"]["x"]["forecast"]["mean"],
        8.0 / 87_660.0,
        0.1,
    );
}

/// Three servers that are each down for 8 h a year, with the work of `busy` percent of one.
fn loaded(name: &str, busy: u32, demand: &str, rest: &str) -> String {
    written(
        name,
        &format!(
            "run.replications = 100\nnode = [{{ name = 's', count = 3, mtbf = '1y', mttr = '8h' }}]\n{rest}\n\
         [service.x]\nup = 'any(node.up)'\n\
         demand = {{ rate = '1000/s', busy = '{busy}% of one node', on = 'node.up', {demand} }}"
        ),
    )
}

const PROFILE: &str = "environment.power = { mtbf = '100y', mttr = '1s' }";

#[test]
fn an_overload_with_two_nodes_down_is_found() {
    let two_down = 3.0 * (8.0f64 / 8774.0).powi(2);
    let never_up = format!(
        "{PROFILE}\nservice.y = {{ up = 'count(node.up) < 1', demand = {{ rate = '1/s', busy = '0.1% of one node', on = 'node.up' }} }}"
    );
    for (name, rest) in [
        ("overload", ""),
        ("overload-profile", PROFILE),
        ("overload-beside", &never_up),
    ] {
        let run = json(&["run", &loaded(name, 150, "timeout = '2s'", rest)]);
        let load = &run["services"]["x"]["load"];
        // The last server does two thirds of the work.
        assert_near(&load["failed_share"]["estimate"], two_down / 3.0, 0.1);
        assert_near(
            &load["failed_requests_per_year"]["estimate"],
            3.156e10 * two_down / 3.0,
            0.1,
        );
    }
}

#[test]
fn requests_also_fail_between_incidents() {
    let run = json(&[
        "run",
        &loaded(
            "always",
            400,
            "timeout = '2s'",
            &format!("{PROFILE}\nload.scale = {{ between = [0.99, 1.01] }}"),
        ),
    ]);
    assert_near(
        &run["services"]["x"]["request_forecast"]["mean"],
        0.25,
        0.01,
    );
}

#[test]
fn a_backlog_that_outlasts_its_incident_is_counted_once() {
    let design = loaded("backlog", 250, "latency = '99% under 1s'", PROFILE);
    let run = json(&["run", &design]);
    // It grows by half a server's work during a repair, and drains as fast after it.
    let missed = &run["services"]["x"]["load"]["latency_objective"]["missed_share"];
    assert_near(&missed["estimate"], 2.0 * 3.0 * 8.0 / 8774.0, 0.1);
}

#[test]
fn an_overload_beyond_the_range_is_in_the_headline() {
    // All three servers are overloaded in 2% of the cases.
    let design = written(
        "tail",
        "run.replications = 75\nnode = [{ name = 's', count = 3, mtbf = '1y', mttr = '1min' }]\n\
        load.scale = { between = [0.5, 2.5] }\n[service.x]\nup = 'all(node.up)'\n\
        demand = { rate = '1000/s', busy = '100% of one node', on = 'node.up', timeout = '2s' }",
    );
    let printed = succeeds(&["run", &design]);
    assert!(printed.contains("is expected to fail 0."), "{printed}");
}

#[test]
fn a_correlated_failure_that_seldom_hits_all_nodes_is_found() {
    let design = written(
        "shock",
        &format!(
            "run.replications = 100\nnode = [{{ name = 's', count = 4, mtbf = '100y', repair = '1min' }}]\n\
         shock = [{{ name = 'burst', every = {{ dist = 'exponential', mean = '1d' }}, hits = '3%' }}]\n\
         service.x.up = 'any(node.up)'\n{}",
            PROFILE.replace("1s", "1ms")
        ),
    );
    let run = json(&["run", &design]);
    assert_near(
        &run["services"]["x"]["unavailability"]["estimate"],
        0.03f64.powi(4) / 1440.0,
        0.1,
    );
}

#[test]
fn the_causes_of_a_solved_forecast_are_solved_too() {
    let design = written(
        "solved-causes",
        "service.x.up = 'any(node.up)'\n\
         dependency.dns = { mtbf = '1y', mttr = '1min' }\nservice.y.up = 'any(dependency.dns)'\n\
        node = [{ name = 's', count = 4, mtbf = { between = ['0.5y', '2y'] }, mttr = { between = ['2h', '32h'] } }]\n\
        shock = [{ name = 'surge', every = { dist = 'exponential', mean = '90d' }, hits = '4%' }]",
    );
    let run = json(&["run", &design]);
    let first = &run["services"]["x"]["expected"]["root_causes"][0];
    assert_eq!(first["subject"], "surge");
    assert_eq!(
        run["services"]["y"]["expected"]["root_causes"][0]["subject"],
        "dns"
    );
    // By quadrature over the chain of five states.
    assert_near(&first["share"], 0.77, 0.05);
}

#[test]
fn a_latency_objective_is_judged_over_the_ranges() {
    // All three servers are overloaded in 5% of the cases.
    let design = loaded(
        "latency",
        100,
        "timeout = '2s', latency = '99% under 1s'",
        "load.scale = { between = [1.0, 3.0] }",
    );
    let printed = succeeds(&["run", &design, "--effort=quick"]);
    assert!(
        printed.contains("misses its latency objective"),
        "{printed}"
    );
}

#[test]
fn rare_overloads_count_in_differences_and_explanations() {
    for (name, rest) in [("step", ""), ("step-profile", PROFILE)] {
        let design = loaded(name, 150, "timeout = '2s'", rest);
        let compared = json(&["compare", &design, "--set", "nodes=3,4"]);
        let saved = &compared["decision"]["designs"][1]["step"]["saved_s_per_year"];
        for end in ["low", "high"] {
            assert_near(&saved[end], 26.2, 0.2);
        }
    }
    let explained = succeeds(&[
        "explain",
        &loaded("explained", 150, "timeout = '2s'", ""),
        "--format=json",
    ]);
    assert!(explained.contains("requests-fail-beyond-downtime"));
}

#[test]
fn an_outage_fails_the_backlog_of_the_daily_peak() {
    let rest = "load.day = { shape = 'hours', peak = 2, from = '9h', to = '17h' }\nenvironment.power = { mtbf = '1y', mttr = '1s' }";
    let run = json(&[
        "run",
        &loaded("daily-backlog", 200, "latency = '99% under 1s'", rest),
        "--set=node.s.mttr=1s",
        "--effort=quick",
    ]);
    // The backlog grows to 4 h of the mean demand in 8 h, and drains in 4 h: its mean is 1 h.
    assert_near(
        &run["services"]["x"]["load"]["failed_share"]["estimate"],
        1.0 / 8766.0,
        0.05,
    );
}

#[test]
fn a_total_loss_that_nobody_recovers_is_in_the_mean() {
    let design = std::fs::read_to_string(repository("tests/data/ordinary/galera.toml")).unwrap();
    let parts = &design[design.find("[[node]]").unwrap()..];
    let design = written(
        "absorbing",
        &parts.replace("\"60s\"", "{ between = ['59s', '61s'] }"),
    );
    let run = json(&["run", &design, "--effort=quick"]);
    // The value of 10,000 runs of splitting. 400,000 plain runs have no total loss, and give 7.8e-7.
    assert_near(&run["services"]["write"]["forecast"]["mean"], 1e-6, 0.15);
}
