//! The fluid model of `replay` against the request-level simulator.

use super::model;
use super::requests::{self, SERVERS, Second, Setup};
use super::timeline::{Timeline, stop_one};

const BASE: Setup = Setup {
    load: 0.8,
    workers: 4,
    time: 0.04,
    timeout: 1.0,
    attempts: 3,
    backoff: 0.2,
    jitter: 0.5,
    budget: None,
    cancels: false,
    shed: None,
    queue: None,
    stop_at: 10.0,
    stop_for: 30.0,
    until: 150.0,
};

fn policies() -> Vec<(&'static str, Setup)> {
    let with = |change: fn(&mut Setup)| {
        let mut setup = BASE;
        change(&mut setup);
        setup
    };
    vec![
        ("retries", BASE),
        ("no retries", with(|s| s.attempts = 1)),
        ("two attempts", with(|s| s.attempts = 2)),
        ("long backoff", with(|s| (s.backoff, s.jitter) = (8.0, 1.0))),
        ("budget 10%", with(|s| s.budget = Some(0.1))),
        ("budget 50%", with(|s| s.budget = Some(0.5))),
        ("cancels", with(|s| s.cancels = true)),
        ("shed 90%", with(|s| s.shed = Some(0.9))),
        ("short queue", with(|s| s.queue = Some(40))),
        ("long queue", with(|s| s.queue = Some(200))),
    ]
}

fn predicted(setup: &Setup) -> Timeline {
    let line = |key: &str, value: Option<f64>| {
        value.map_or(String::new(), |value| format!("{key} = {value}"))
    };
    let Setup {
        workers,
        time,
        timeout,
        attempts,
        backoff,
        jitter,
        cancels,
        ..
    } = setup;
    let scenario = format!(
        "schema = 1
        name = 'fluid'
        node = [{{ name = 'web', count = {SERVERS} }}]
        process.app.start = '1ms'
        [service.api]
        up = 'any(proc.app)'
        [service.api.demand]
        rate = '{rate}/s'
        workers = {workers}
        time = '{time}s'
        timeout = '{timeout}s'
        cancels = {cancels}
        retry.attempts = {attempts}
        retry.backoff = '{backoff}s'
        retry.jitter = {jitter}
        {budget}
        {shed}
        {queue}",
        rate = setup.rate(),
        budget = line("retry.budget", setup.budget),
        shed = line("shed", setup.shed),
        queue = line("queue", setup.queue.map(|places| places as f64)),
    );
    let script = stop_one(setup.stop_at, setup.stop_for, setup.until);
    Timeline::predicted(&model::replay(&scenario, &[], &script), "api")
}

fn simulated(setup: &Setup, seed: u64) -> Timeline {
    let seconds = requests::simulate(*setup, seed);
    let add = |(good, bad), second: &Second| (good + second.succeeded, bad + second.failed);
    let counts = seconds.chunks(2).map(|two| two.iter().fold((0, 0), add));
    Timeline::counted(2.0, counts)
}

/// Whether a prediction lies among the simulated values, give or take a tenth and some seconds.
fn agrees(predicted: f64, simulated: impl Iterator<Item = f64> + Clone, slack_s: f64) -> bool {
    let low = simulated.clone().fold(f64::INFINITY, f64::min);
    let high = simulated.fold(0.0, f64::max);
    (0.9 * low - slack_s..=1.1 * high + slack_s).contains(&predicted)
}

/// The cases in which the model's recovery time or failed requests disagree with all seeds.
fn disagreements(loads: &[f64], stops: &[f64], seeds: u64) -> Vec<String> {
    let mut wrong = Vec::new();
    for (policy, mut setup) in policies() {
        for (load, stop) in loads
            .iter()
            .flat_map(|l| stops.iter().map(move |s| (*l, *s)))
        {
            (setup.load, setup.stop_for) = (load, stop);
            let model = predicted(&setup);
            let runs: Vec<Timeline> = (0..seeds).map(|seed| simulated(&setup, seed)).collect();
            // From the server's return, and infinite without a recovery.
            let recovery_s = |timeline: &Timeline| {
                let after = |at: f64| (at - setup.stop_at - stop).max(0.0);
                timeline.recovered_at().map_or(f64::INFINITY, after)
            };
            let both = |of: &dyn Fn(&Timeline) -> f64| {
                let simulated: Vec<f64> = runs.iter().map(of).collect();
                format!("{:.1} s, simulated {simulated:.1?}", of(&model))
            };
            let case = format!(
                "{policy}, load {load}, stop {stop} s: recovery {}; lost {}",
                both(&recovery_s),
                both(&Timeline::lost_s),
            );
            println!("{case}");
            if !agrees(recovery_s(&model), runs.iter().map(recovery_s), 5.0)
                || !agrees(model.lost_s(), runs.iter().map(Timeline::lost_s), 2.0)
            {
                wrong.push(case);
            }
        }
    }
    wrong
}

#[test]
fn the_fluid_model_agrees_with_single_requests() {
    let wrong = disagreements(&[0.5, 0.8], &[2.0, 30.0], 3);
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
#[ignore = "takes a minute"]
fn the_fluid_model_agrees_with_single_requests_on_a_fine_grid() {
    let loads = [0.3, 0.6, 0.65, 0.7, 0.75, 0.8, 0.88];
    let mut wrong = disagreements(&loads, &[2.0, 5.0, 10.0, 30.0], 8);
    // The two limits that README.md describes.
    let known = ["load 0.65, stop 30 s", "budget 10%, load 0.88, stop 5 s"];
    wrong.retain(|case| !known.iter().any(|part| case.contains(part)));
    assert!(wrong.is_empty(), "{wrong:#?}");
}
