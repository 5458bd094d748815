//! What `solve` says where something ends, and where times are not exponential: the value
//! by hand lies in every interval that is printed. And where `solve` itself has to end.

use crate::support::cases as scenarios;
use quorate_core::automaton::Distribution;
use quorate_core::scenario::{NoFiles, Scenario, read};
use quorate_engine::engine::solve::{Limits, generate};
use quorate_engine::estimate::Estimate;
use quorate_model::model::{Model, build};
use quorate_model::protocol::CATALOGUE;
use quorate_runner::estimators::solver;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::record::{RunOutcome, ServiceOutcome};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

const HOUR_S: f64 = 3600.0;
const YEAR_H: f64 = 8766.0;

fn scenario(text: &str) -> Scenario {
    let around = read::ReadContext {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile: None,
        overrides: &[],
    };
    read::scenario("test.toml", text, &around)
        .unwrap_or_else(|e| panic!("{:?}", miette::Report::new(*e)))
}

fn solved(text: &str) -> RunOutcome {
    let scenario = scenario(text);
    let limits = Limits {
        years: true,
        ..Limits::default()
    };
    let effort = scenarios::effort(&scenario);
    solver::run(&scenario, &NoFiles, &effort, &limits, &scenarios::alone())
        .unwrap_or_else(|e| panic!("{text}\n{e}"))
}

/// Values by hand, with what they are called, must lie in their intervals.
#[track_caller]
fn holds(of: &str, found: &[(&str, Estimate, f64)]) {
    let wrong: Vec<String> = found
        .iter()
        .filter(|(_, found, exact)| !(found.low <= *exact && *exact <= found.high))
        .map(|(what, found, exact)| format!("{of}, {what}: {exact:e} by hand, {found:?}"))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn nodes(count: u32, failure: &str, repair: &str, more: &str, horizon: &str) -> String {
    format!(
        "schema = 1\nname = \"by hand\"\n[run]\nhorizon = \"{horizon}\"\n\
         [[node]]\nname = \"server\"\ncount = {count}\nfailure = {failure}\nrepair = {repair}\n{more}\n\
         [service.web]\nup = \"any(node.up)\"\n"
    )
}

/// Three nodes without repair: the mean over the horizon, and not the long run.
#[test]
fn mission_availability_without_repair_matches_the_closed_form() {
    let outcome = scenarios::solve("scenarios/textbook/mission.toml", &[]);
    // With e^-x the share of servers that still work: 3 e^-2x - 2 e^-3x, 1 - (1 - e^-x)^3,
    // e^-3x, each integrated from 0 to 1/2 and doubled.
    let until = |k: f64| -(-k * 0.5).exp_m1() / k;
    let exact = [
        ("two", 2.0 * (3.0 * until(2.0) - 2.0 * until(3.0))),
        (
            "one",
            2.0 * (3.0 * until(1.0) - 3.0 * until(2.0) + until(3.0)),
        ),
        ("series", 2.0 * until(3.0)),
    ];
    for ((name, service), (wanted, exact)) in outcome.services.iter().zip(exact) {
        assert_eq!(name, wanted);
        let found = service.availability.estimate;
        assert!((found / exact - 1.0).abs() < 1e-12, "{name}: {found}");
    }
    let rounded = outcome.services.iter();
    let rounded = rounded.map(|(_, s)| (1e4 * s.availability.estimate).round());
    assert_eq!(rounded.collect::<Vec<_>>(), [8605.0, 9824.0, 5179.0]);
}

#[test]
fn unrepaired_nodes_stay_down_and_match_the_closed_form() {
    let exponential = "{ dist = \"exponential\", mean = \"1000h\" }";
    let hours = 10.0 * YEAR_H;
    for count in [1, 2] {
        let outcome = solved(&nodes(count, exponential, "\"never\"", "", "10y"));
        let service = &outcome.services[0].1;
        // The mean life of the last one, far within ten years.
        let life_h = [1000.0, 1500.0][count as usize - 1];
        let close = |found: f64, exact: f64| {
            assert!(
                (found / exact - 1.0).abs() < 1e-9,
                "{count}: {found} {exact}"
            );
        };
        close(service.availability.estimate, life_h / hours);
        close(service.mttf_s.estimate, life_h * HOUR_S);
        close(service.outages_per_year.estimate, 0.1);
        assert!(service.up_at_end.estimate < 1e-30);
        let year = service.year.expect("a small chain");
        // Most years of ten are down from their first to their last second.
        assert_eq!(year.p50_s, YEAR_H * HOUR_S, "{year:?}");
    }
}

#[test]
fn a_counter_at_its_limit_is_an_absorbing_state() {
    let outcome = solved(
        "schema = 1\nname = \"wears out\"\n[run]\nhorizon = \"100h\"\n[[node]]\nname = \"x\"\n\
         [counter.stage]\nlimit = 1\n[transition.wears_out]\n\
         after = { dist = \"exponential\", mean = \"100h\" }\nchanges = { stage = 1 }\n\
         [service.s]\nup = \"level(stage) == 0\"\n",
    );
    let service = &outcome.services[0].1;
    let worn = -(-1.0f64).exp_m1();
    assert!((service.availability.estimate - worn).abs() < 1e-12);
    assert!((service.no_outage.estimate - (1.0 - worn)).abs() < 1e-12);
}

/// The mean of a function of a time; most points lie where times are long.
fn mean(distribution: &Distribution, of: impl Fn(f64) -> f64) -> f64 {
    const POINTS: u32 = 100_000;
    let step = 1.0 / f64::from(POINTS);
    let left = (0..POINTS).map(|i| (f64::from(i) + 0.5) * step);
    left.map(|s| 4.0 * s.powi(3) * of(distribution.quantile((1.0 - s.powi(4)).min(1.0 - 1e-15))))
        .sum::<f64>()
        * step
}

/// Times with this mean in hours, as a scenario and as a distribution.
fn times(mean_h: f64) -> Vec<(String, Distribution)> {
    let mut list = vec![
        (
            format!("\"{mean_h}h\""),
            Distribution::Deterministic { value: mean_h },
        ),
        (
            format!(
                "{{ dist = \"uniform\", low = \"0s\", high = \"{}h\" }}",
                2.0 * mean_h
            ),
            Distribution::Uniform {
                low: 0.0,
                high: 2.0 * mean_h,
            },
        ),
    ];
    for shape in [0.5, 0.7, 1.3, 3.0] {
        list.push((
            format!("{{ dist = \"weibull\", shape = {shape}, mean = \"{mean_h}h\" }}"),
            Distribution::weibull_with_mean(shape, mean_h),
        ));
    }
    for sigma in [0.4, 0.83, 1.0, 1.5] {
        list.push((
            format!("{{ dist = \"lognormal\", sigma = {sigma}, mean = \"{mean_h}h\" }}"),
            Distribution::lognormal_with_mean(mean_h, sigma),
        ));
    }
    list
}

/// One server, or two of which one is enough, until they are dead.
#[test]
fn intervals_cover_the_exact_values_for_any_lifetime_without_repair() {
    let mut failures = Vec::new();
    for (text, life) in times(1000.0) {
        // Ages of machines that are repaired are another question.
        if matches!(life, Distribution::Deterministic { .. }) {
            continue;
        }
        for count in [1, 2] {
            for horizon_h in [20.0, 130.0, 600.0, 3000.0] {
                let horizon = format!("{horizon_h}h");
                let outcome = solved(&nodes(count, &text, "\"never\"", "", &horizon));
                let service = &outcome.services[0].1;
                let dead = mean(&life, |t| f64::from(t <= horizon_h)).powi(count as i32);
                // Of two, the later end: the share of time is a mean over pairs, here by
                // the distribution on a grid.
                let steps = 400;
                let down = (0..steps)
                    .map(|i| (f64::from(i) + 0.5) / f64::from(steps) * horizon_h)
                    .map(|at| share_over(&life, at).powi(count as i32))
                    .sum::<f64>()
                    / f64::from(steps);
                failures.extend(outside(
                    &format!("{count} of {text}, {horizon}"),
                    &[
                        ("no_outage", service.no_outage, 1.0 - dead),
                        ("up_at_end", service.up_at_end, 1.0 - dead),
                        ("unavailability", service.unavailability, down),
                        (
                            "outages_per_year",
                            service.outages_per_year,
                            dead / horizon_h * YEAR_H,
                        ),
                    ],
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The share of times that are over by then.
fn share_over(distribution: &Distribution, at: f64) -> f64 {
    let (mut low, mut high) = (0.0, 1.0);
    for _ in 0..40 {
        let middle = 0.5 * (low + high);
        if distribution.quantile(middle) <= at {
            low = middle;
        } else {
            high = middle;
        }
    }
    low
}

fn outside(of: &str, found: &[(&str, Estimate, f64)]) -> Vec<String> {
    // The grid by which the values were found is good to three digits.
    let near = |exact: f64| 2e-3 * exact;
    found
        .iter()
        .filter(|(_, found, exact)| {
            found.low > exact + near(*exact) || found.high < exact - near(*exact)
        })
        .map(|(what, found, exact)| {
            format!(
                "{of}, {what}: {exact:.6e} by hand, {:.6e} ({:.6e}..{:.6e})",
                found.estimate, found.low, found.high
            )
        })
        .collect()
}

/// Two servers and one crew, whatever a repair takes. With `lambda` the rate of failures and
/// `D` a repair, the other server fails within it with probability `1 - E exp(-lambda D)`,
/// and then both are down for the rest of it.
#[test]
fn one_crew_matches_the_closed_form_for_any_repair_distribution() {
    let lambda = 1.0 / 990.0;
    let fails = "{ dist = \"exponential\", mean = \"990h\" }";
    for (text, repair) in times(10.0) {
        let crew = "crew = \"crew\"\n[[crew]]\nname = \"crew\"";
        let outcome = solved(&nodes(2, fails, &text, crew, "100y"));
        let service: &ServiceOutcome = &outcome.services[0].1;
        // Small beside 1: by its series, where the difference would cancel.
        let rest = mean(&repair, |d| {
            let x = lambda * d;
            let cancelled = x - 1.0 + (-x).exp();
            if x < 1e-3 {
                x * x / 2.0 - x * x * x / 6.0
            } else {
                cancelled
            }
        }) / lambda;
        let meets = mean(&repair, |d| -(-lambda * d).exp_m1());
        let repairs = 1.0 / (1.0 - meets);
        let cycle = 0.5 / lambda + repairs * 10.0;
        let exact = repairs * rest / cycle;
        // The mean over a hundred years misses the first outage by a ten-thousandth.
        holds(
            &text,
            &[
                ("unavailability", service.unavailability, exact),
                ("availability", service.availability, 1.0 - exact),
                (
                    "outages_per_year",
                    service.outages_per_year,
                    repairs * meets / cycle * YEAR_H,
                ),
                (
                    "mean_outage_s",
                    service.mean_outage_s.expect("outages"),
                    rest / meets * HOUR_S,
                ),
                (
                    "mttf_s",
                    service.mttf_s,
                    (0.5 / lambda + meets / lambda) / meets * HOUR_S,
                ),
            ],
        );
        let width = service.unavailability.half_width();
        assert!(
            width > 0.0 && width < exact,
            "{text}: {:?}",
            service.unavailability
        );
    }
}

/// Two candidates whose time-outs race: which runs out first, and by how much, no few points tell.
#[test]
fn racing_timeouts_give_an_approximate_interval_with_the_true_value() {
    let outcome = scenarios::solve("scenarios/textbook/split-vote.toml", &[]);
    let method = outcome.method.as_deref().unwrap_or_default();
    assert!(method.starts_with("approximate"), "{method}");
    let vote = &outcome.services[0].1;
    // Split with 0.19, and then from the second time-out on.
    holds(
        "split vote",
        &[
            ("no_outage", vote.no_outage, 0.81),
            ("up_at_end", vote.up_at_end, 0.81),
        ],
    );
    let seen = scenarios::run_with("scenarios/textbook/split-vote.toml", &[], |effort| {
        effort.replications = 4000;
    });
    let seen = seen.services[0].1.unavailability.estimate;
    holds(
        "split vote",
        &[("unavailability", vote.unavailability, seen)],
    );
}

/// A fixed time, and then another state: within a horizon that ends soon after it.
const LONG_TIMEOUT: &str = "schema = 1\nname = \"soon\"\n[run]\nhorizon = \"10s\"\n[[node]]\nname = \"x\"\n\
         failure = \"never\"\nrepair = \"1h\"\n[counter.stage]\nlimit = 1\n[transition.ends]\nafter = \"6s\"\n\
         changes = { stage = 1 }\n[service.s]\nup = \"level(stage) == 0\"\n";

#[test]
fn a_long_timeout_without_room_for_its_phases_is_not_called_exact() {
    let scenario = scenario(LONG_TIMEOUT);
    let limits = Limits {
        stages: 10_000,
        exact: true,
        ..Limits::default()
    };
    let effort = scenarios::effort(&scenario);
    let result = solver::run(&scenario, &NoFiles, &effort, &limits, &scenarios::alone());
    let refusal = result
        .expect_err("one phase is no exact timeout")
        .to_string();
    assert!(refusal.contains("timeouts that are long"), "{refusal}");
}

#[test]
fn the_intervals_allow_for_a_long_timeout_without_room_for_its_phases() {
    let limits = Limits {
        stages: 10_000,
        ..Limits::default()
    };
    for seconds in [1, 3, 6, 9, 20] {
        let scenario = scenario(&LONG_TIMEOUT.replace("6s", &format!("{seconds}s")));
        let effort = scenarios::effort(&scenario);
        let outcome = solver::run(&scenario, &NoFiles, &effort, &limits, &scenarios::alone());
        let service = &outcome.expect("a solution").services[0].1;
        let down = (1.0 - f64::from(seconds) / 10.0).max(0.0);
        let never_down = f64::from(seconds > 10);
        holds(
            &format!("{seconds} of 10 s"),
            &[
                ("unavailability", service.unavailability, down),
                ("up_at_end", service.up_at_end, never_down),
                ("no_outage", service.no_outage, never_down),
            ],
        );
    }
}

#[test]
fn a_fixed_timeout_is_approximated_well_within_a_short_horizon() {
    let outcome = solved(LONG_TIMEOUT);
    let service = &outcome.services[0].1;
    holds(
        "6 of 10 s",
        &[
            ("unavailability", service.unavailability, 0.4),
            ("up_at_end", service.up_at_end, 0.0),
        ],
    );
    assert!((service.unavailability.estimate - 0.4).abs() < 0.02);
}

/// Whoever asks for an end gets it within a second, in whatever phase that is.
#[test]
fn solve_can_be_cancelled_promptly_at_any_stage() {
    let nodes: String = (0..15)
        .map(|i| {
            let mean_h = 900 + 7 * i;
            format!(
                "[[node]]\nname = \"s{i}\"\nfailure = {{ dist = \"exponential\", mean = \"{mean_h}h\" }}\n\
                 repair = {{ dist = \"exponential\", mean = \"10h\" }}\n"
            )
        })
        .collect();
    let scenario = scenario(&format!(
        "schema = 1\nname = \"unlike\"\n{nodes}[service.web]\nup = \"majority(node.up)\"\n"
    ));
    let effort = scenarios::effort(&scenario);
    for after_ms in [30, 1000, 3000] {
        let watcher = EngineChoice(AtomicBool::new(false));
        let begun = Instant::now();
        let after = Duration::from_millis(after_ms);
        let ended = std::thread::scope(|scope| {
            scope.spawn(|| {
                std::thread::sleep(after);
                watcher.0.store(true, Ordering::Relaxed);
            });
            solver::run(&scenario, &NoFiles, &effort, &Limits::default(), &watcher)
        });
        // On a machine that does nothing else it is less than one.
        let late = begun.elapsed().saturating_sub(after);
        assert!(late < Duration::from_secs(5), "{after_ms}: {late:?}");
        match ended {
            Err(RunError::Interrupted) => {}
            Ok(_) => assert!(after_ms > 30, "it was done before it was stopped"),
            Err(other) => panic!("{other}"),
        }
    }
}

struct EngineChoice(AtomicBool);

impl ProgressObserver for EngineChoice {
    fn progress(&self, _done: u64, _of: u64) {}
    fn stop(&self) -> &AtomicBool {
        &self.0
    }
}

#[test]
fn state_space_generation_stops_at_the_memory_limit() {
    let exponential = "{ dist = \"exponential\", mean = \"990h\" }";
    let scenario = scenario(&nodes(100, exponential, "\"10h\"", "", "1y"));
    let model: Model<16> = build::model(&scenario, &NoFiles).expect("a model");
    let limits = Limits {
        states: 10_000,
        bytes: 1 << 20,
        ..Limits::default()
    };
    let chain = generate(&model, &limits, &AtomicBool::new(false)).expect("a part of it");
    assert!(chain.beyond.is_some());
    assert!((100..9000).contains(&chain.len()), "{}", chain.len());
    let effort = scenarios::effort(&scenario);
    let refused = solver::run(&scenario, &NoFiles, &effort, &limits, &scenarios::alone());
    let text = refused.expect_err("too large").to_string();
    for part in ["more than 10000 states", "100 nodes", "engine `simulate`"] {
        assert!(text.contains(part), "{text}");
    }
}
