//! Timeouts, and servers that work for clients who have left.

use super::*;

const YEAR_H: f64 = 8766.0;

#[test]
fn incident_sampling_follows_a_collapse_and_its_backlog() {
    let found = json("run collapse.toml");
    for code in ["refined-by-incidents", "overload-assumes-ordinary"] {
        assert!(found["diagnostics"].to_string().contains(code), "{code}");
    }
    let share = |key: &str| number(&found["services"]["site"][key]["estimate"]);
    // Two repairs of 4 h. Each leaves 2 h of work, which drains in 8 h while half of the requests fail.
    assert!((share("unavailability") * YEAR_H - 8.0).abs() < 0.1);
    assert!(((1.0 - share("request_availability")) * YEAR_H - 16.0).abs() < 0.2);
}

#[test]
fn incident_sampling_agrees_with_plain_simulation_under_daily_load() {
    let wave = "--set load.day={shape='wave',peak=1.6,at='14h'}";
    let line = format!("run collapse.toml {wave} --set service.site.demand.rate=900/s");
    let [sampled, plain] = ["", "--engine simulate --replications 3000"].map(|engine| {
        let found = json(&format!("{line} {engine}"));
        number(&found["services"]["site"]["unavailability"]["estimate"])
    });
    assert!(
        (sampled / plain - 1.0).abs() < 0.03,
        "{sampled} against {plain}"
    );
}

#[test]
fn the_overloaded_survivor_of_a_template_serves_nothing() {
    let said = text(&format!(
        "replay {}.toml faults/load-power.toml --set node.web.count=2 --set service.app.demand.peak=2400/s --set load.day={{shape='wave',peak=1.6,at='0h'}}",
        template("collapse", "three-tier")
    ));
    assert!(
        said.contains("goodput 0 of") && said.contains("clients that have left"),
        "{said}"
    );
}

#[test]
fn a_timeout_covers_waiting_and_service() {
    assert!(text("load load.toml --set nodes=2").contains("150% 2.0 s"));
    // Without a queue, exp(-2) of 5,700 requests take longer than two mean service times.
    let slow = "service.site.demand.time=1s service.site.demand.per_server=200/s";
    assert_agrees(replay("load", "load-power", slow).failed(), 771.0);
}

#[test]
fn a_timeout_that_several_calls_share_gets_a_warning() {
    let check = |time| {
        run(&format!("check collapse.toml --set service.site.demand.tiers.db={{on='node.up',per_server='8000/s',time='{time}'}}")).stderr
    };
    assert!(check("500ms").contains("510 ms together"));
    assert!(!check("5ms").contains("together"));
}

#[test]
fn a_replay_states_the_failures_that_follow_an_outage() {
    let said = text(
        "replay load.toml faults/load-power.toml --set nodes=2 --set service.site.demand.cancels=false",
    );
    assert!(
        said.contains("failed up to 50%") && said.contains("still does at the end"),
        "{said}"
    );
}

#[test]
fn a_daily_overload_is_not_planned_after_maintenance() {
    let found = json(
        "run collapse.toml --replications 2 --horizon 1y --set load.day={shape='wave',peak=1.6,at='14h'} --set maintenance.patching={every='30d',do='reboot',takes='1min'}",
    );
    let seconds = |key: &str| number(&found["services"]["site"][key]["estimate"]);
    assert!(seconds("planned_downtime_s_per_year") < 0.01 * seconds("downtime_s_per_year"));
}

#[test]
fn latency_includes_the_wait_before_a_redispatch() {
    // Measured between the loss of a backend and its detection.
    for (nodes, measured_s) in [(3, 1.69), (2, 1.97)] {
        let found = json(&format!(
            "replay load.toml faults/load-power.toml --set nodes={nodes}"
        ));
        let mut samples = found["load"]["site"].as_array().unwrap().iter();
        let sample = samples
            .find(|sample| number(&sample["t_s"]) > 65.0)
            .unwrap();
        let p99_s = number(&sample["latency_s"]["p99"]);
        assert!((p99_s / measured_s - 1.0).abs() < 0.15, "{p99_s}");
    }
}

#[test]
fn a_redispatched_request_has_less_time_left() {
    // Without queues, a third of the requests have 1 s left for a service time with a mean of 0.5 s, and the others 2 s.
    let found = json(
        "replay load.toml faults/load-power.toml --set service.site.demand.per_server=200/s --set service.site.demand.time=500ms",
    );
    let mut samples = found["load"]["site"].as_array().unwrap().iter();
    let sample = samples
        .find(|sample| number(&sample["t_s"]) > 65.0)
        .unwrap();
    let expected = (f64::exp(-2.0) + 2.0 * f64::exp(-4.0)) / 3.0;
    let failed = 1.0 - number(&sample["goodput_per_s"]) / 30.0;
    assert!((failed - expected).abs() < 1e-3, "{sample}");
}
