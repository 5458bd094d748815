//! Queues through time against arithmetic: retry storms and their remedies, cold caches,
//! autoscaling and peaks.

use quorate::api::{self, Design, LoadOptions, NoProgress, ReplayOptions, RunOptions, Source};
use serde_json::{Value, json};

const STORM: &str = "retry = { attempts = 3, backoff = \"100ms\" }\ncancels = false";
const TWO_MINUTES: &str = r#"{ at = "60s", do = "stop", nodes = ["server1"] }, { at = "180s", do = "start", nodes = ["server1"] }"#;
const ALL_FOR_A_MINUTE: &str = r#"{ at = "60s", do = "stop", nodes = ["server"] }, { at = "120s", do = "start", nodes = ["server"] }"#;

/// Three servers of 1,500 requests/s at a utilisation, with a timeout of a second.
fn pool(utilisation: f64, more: &str) -> Design {
    let rate = 4500.0 * utilisation;
    let text = format!(
        r#"schema = 1
name = "pool"
node = [{{ name = "server", count = 3, mtbf = "1y", mttr = "4h" }}]
[service.api]
up = "any(node.up)"
[service.api.demand]
rate = "{rate}/s"
per_server = "1500/s"
time = "20ms"
timeout = "1s"
{more}"#
    );
    Design::from_text("pool.toml", text).unwrap()
}

fn replay(design: &Design, faults: &str) -> Value {
    let script = format!("schema = 1\nname = \"faults\"\nuntil = \"1h\"\nfault = [{faults}]");
    let script = Source::from_text("faults.toml", script);
    let options = ReplayOptions::default();
    json!(api::replay(design, &script, &options, &NoProgress::default()).unwrap())
}

/// The times at which the service goes down and comes back, in turn.
fn changes(replay: &Value) -> Vec<f64> {
    let states = replay["services"]["api"].as_array().unwrap().iter();
    let changes = states.skip_while(|state| state["state"] == "up");
    changes
        .map(|state| state["t_s"].as_f64().unwrap())
        .collect()
}

fn sample(replay: &Value, t_s: f64, key: &str) -> f64 {
    let mut samples = replay["load"]["api"].as_array().unwrap().iter();
    let sample = samples.find(|sample| sample["t_s"].as_f64().unwrap() >= t_s);
    sample.unwrap()[key].as_f64().unwrap()
}

fn run(design: &Design, options: Value) -> Result<Value, api::Error> {
    let options: RunOptions = serde_json::from_value(json!({ "simulation": options })).unwrap();
    api::run(design, &options, &NoProgress::default()).map(|run| json!(run))
}

#[track_caller]
fn assert_near(found: &[f64], expected: &[f64], tolerance: f64) {
    let mut pairs = found.iter().zip(expected);
    assert!(
        found.len() == expected.len() && pairs.all(|(a, b)| (a - b).abs() <= tolerance),
        "{found:?} is not {expected:?}"
    );
}

#[test]
fn a_storm_outlasts_its_trigger_at_80_percent_and_not_at_20() {
    let storm = replay(&pool(0.8, STORM), TWO_MINUTES);
    // At 120% the queue reaches a second after five.
    assert_near(&changes(&storm), &[65.0], 0.6);
    assert_eq!(sample(&storm, 3000.0, "goodput_per_s"), 0.0);
    assert_near(&[sample(&storm, 3000.0, "utilisation")], &[2.4], 1e-9);
    let calm = replay(&pool(0.2, STORM), TWO_MINUTES);
    assert_near(&changes(&calm), &[], 0.0);
    assert_near(&[sample(&calm, 3000.0, "goodput_per_s")], &[900.0], 1e-3);
}

#[test]
fn load_and_replay_agree_on_the_demand_that_recovers() {
    let load = api::load(
        &pool(0.8, STORM),
        &LoadOptions::default(),
        &NoProgress::default(),
    );
    let limit = json!(load.unwrap())["recovers_below"]["requests_per_s"]
        .as_f64()
        .unwrap();
    assert_near(&[limit], &[1500.0], 1e-6);
    for (share, recovers) in [(0.9, true), (1.1, false)] {
        let changes = changes(&replay(
            &pool(share * limit / 4500.0, STORM),
            ALL_FOR_A_MINUTE,
        ));
        assert_eq!(
            changes.len().is_multiple_of(2),
            recovers,
            "{share}: {changes:?}"
        );
    }
}

#[test]
fn cancelling_shedding_and_a_short_queue_each_prevent_the_storm() {
    let cancelling = "retry = { attempts = 3 }".to_owned();
    for remedy in [
        cancelling,
        format!("{STORM}\nshed = \"95%\""),
        format!("{STORM}\nqueue = 300"),
    ] {
        let replay = replay(&pool(0.8, &remedy), TWO_MINUTES);
        assert_near(&changes(&replay), &[], 0.0);
        assert_near(&[sample(&replay, 100.0, "goodput_per_s")], &[2925.0], 80.0);
        assert_near(&[sample(&replay, 300.0, "goodput_per_s")], &[3600.0], 1.0);
    }
}

#[test]
fn with_a_retry_budget_the_queue_drains_at_the_spare_capacity() {
    let budget = "retry = { attempts = 3, budget = \"10%\" }\ncancels = false";
    // 115 s at 132% queue 37 s of work, which drains at 100% - 88%.
    let expected = [65.0, 180.0 + 115.0 * 0.32 / 0.12];
    assert_near(
        &changes(&replay(&pool(0.8, budget), TWO_MINUTES)),
        &expected,
        3.0,
    );
}

#[test]
fn each_failure_costs_the_time_until_the_operator_sheds_load() {
    let design = pool(0.8, &format!("{STORM}\noperator = {{ after = \"30min\" }}"));
    let result = run(&design, json!({ "replications": 60 })).unwrap();
    let api = &result["services"]["api"];
    let contains = |estimate: &Value, value: f64| {
        (estimate["low"].as_f64().unwrap()..estimate["high"].as_f64().unwrap()).contains(&value)
    };
    // Three failures a year. After the first half hour, a third of the requests is shed.
    assert!(
        contains(&api["unavailability"], 3.0 * 0.5 / 8766.0),
        "{}",
        api["unavailability"]
    );
    let failed = &api["load"]["failed_share"];
    assert!(
        contains(failed, 3.0 * (0.5 + 3.5 / 3.0) / 8766.0),
        "{failed}"
    );
}

#[test]
fn a_storm_without_an_operator_lasts_to_the_end_of_a_long_run() {
    // Hour by hour, these 1,000 years would take minutes.
    let day = "[load]\nday = { shape = \"wave\", peak = 1.2, at = \"14h\" }";
    let design = pool(0.8, &format!("{STORM}\n{day}"));
    let result = run(&design, json!({ "replications": 100 })).unwrap();
    let up = &result["services"]["api"]["availability"]["estimate"];
    // It is up until the first of three failures a year that meets enough demand.
    assert_near(&[up.as_f64().unwrap()], &[0.035], 0.015);
}

#[test]
fn engines_that_cannot_follow_queues_refuse() {
    for engine in ["solve", "rare"] {
        let error = run(&pool(0.8, STORM), json!({ "engine": engine })).unwrap_err();
        assert!(error.to_string().contains("only simulation"), "{error}");
    }
}

#[test]
fn a_service_that_fails_most_requests_is_down_without_any_retries() {
    let faults = TWO_MINUTES.replace("[\"server1\"]", "[\"server1\", \"server2\"]");
    assert_near(
        &changes(&replay(&pool(0.8, ""), &faults)),
        &[60.0, 180.0],
        1e-6,
    );
}

#[test]
fn a_look_aside_cache_stays_cold_while_no_request_succeeds() {
    let cold = "cold = { factor = 4, for = \"10min\", cache = \"node.up\" }";
    let cancelling = replay(&pool(0.3, cold), ALL_FOR_A_MINUTE);
    assert_near(&[sample(&cancelling, 121.0, "utilisation")], &[1.2], 0.06);
    assert_near(&[sample(&cancelling, 800.0, "utilisation")], &[0.3], 1e-9);
    let wasting = replay(
        &pool(0.3, &format!("{cold}\ncancels = false")),
        ALL_FOR_A_MINUTE,
    );
    assert_eq!(sample(&wasting, 3000.0, "goodput_per_s"), 0.0);
}

#[test]
fn autoscaling_follows_a_peak_in_rounds() {
    let more = r#"autoscale = { max = 12, target = "50%", delay = "5min" }
[load]
peaks = [{ factor = 3, at = "10min", for = "30min" }]"#;
    let replay = replay(
        &pool(0.5, more),
        r#"{ at = "1s", do = "start", nodes = ["server1"] }"#,
    );
    // It sees 100% and doubles 3 servers, then sees 75% and goes to 9.
    let utilisation =
        [5.0, 12.0, 17.0, 22.0, 42.0, 50.0].map(|min| sample(&replay, 60.0 * min, "utilisation"));
    assert_near(&utilisation, &[0.5, 1.5, 0.75, 0.5, 0.5 / 3.0, 0.5], 1e-9);
}

#[test]
fn servers_that_autoscaling_adds_to_a_storm_start_with_empty_queues() {
    let more = format!("{STORM}\nautoscale = {{ max = 12, target = \"25%\", delay = \"3min\" }}");
    let design = pool(
        0.25,
        &format!("{more}\n[load]\npeaks = [{{ factor = 5, at = \"1min\", for = \"1h\" }}]"),
    );
    let replay = replay(
        &design,
        r#"{ at = "1s", do = "start", nodes = ["server1"] }"#,
    );
    // Nine of twelve serve, so that 1/64 of the requests meets a stalled server three times.
    assert_near(
        &[sample(&replay, 260.0, "goodput_per_s")],
        &[5625.0 * 63.0 / 64.0],
        1.0,
    );
    let load = api::load(&design, &LoadOptions::default(), &NoProgress::default());
    let rows = &json!(load.unwrap())["rows"];
    assert_near(
        &[0, 1].map(|lost| rows[lost]["cpu"]["worst"].as_f64().unwrap()),
        &[0.75 / 12.0; 2],
        1e-12,
    );
}
