//! Response times against formulas, and against a simulation of single requests.

use super::requests::{System, Tier, Times, simulate};
use super::{close, run, survey};
use quorate_engine::engine::load::latency::Percentiles;
use quorate_engine::estimate::queueing::erlang_c;
use quorate_runner::record::DemandOutcome;
use std::fmt::Write;

const EXPONENTIAL: Times = Times::Gamma(0.02, 1.0);
const MEASURED: Times = Times::Lognormal(0.012, 0.09);

fn servers(count: usize, demand: &str) -> String {
    format!(
        "node = [{{ name = \"web\", count = {count} }}]\nrun.replications = 16\n\
         [service.api]\nup = \"any(node.up)\"\n[service.api.demand]\n{demand}\n"
    )
}

fn predicted(text: &str) -> Percentiles {
    (survey(text).rows[0].services[0].latency_s).expect("served")
}

fn of_run(text: &str) -> DemandOutcome {
    let load = run(text).services[0].1.load.clone();
    load.expect("a demand")
}

fn failing(text: &str) -> String {
    text.replace(
        " }]",
        ", mtbf = \"10h\", mttr = \"20min\" }]\nrun.horizon = \"30d\"",
    )
}

#[test]
fn m_m_c_is_exact() {
    let text = servers(3, "rate = \"510/s\"\ntime = \"20ms\"\nworkers = 4");
    let (busy, rate) = (erlang_c(4, 3.4), 0.6);
    let above = |seconds: f64| {
        let (own, wait) = ((-seconds / 0.02).exp(), (-rate * seconds / 0.02).exp());
        own + busy * (wait - own) / (1.0 - rate)
    };
    let found = predicted(&text);
    for (seconds, share) in [(found.p50, 0.5), (found.p95, 0.05), (found.p99, 0.01)] {
        close(above(seconds), share, 1e-6);
    }
    let load = of_run(&format!("{text}latency = \"99% under 300ms\""));
    close(load.latency_s().expect("served").p99, found.p99, 1e-6);
    let objective = load.latency_objective.expect("stated");
    close(objective.missed_share.estimate, above(0.3), 1e-6);
    assert!(load.latency_cautions.is_empty());
}

#[test]
fn a_queue_limit_is_exact() {
    // At full load, a served request finds 0 or 1 others with equal probability.
    let found = predicted(&servers(1, "rate = \"1/s\"\ntime = \"1s\"\nqueue = 1"));
    close((1.0 + 0.5 * found.p99) * (-found.p99).exp(), 0.01, 1e-3);
}

#[test]
fn the_mean_wait_is_that_of_pollaczek_and_khinchine() {
    for variability in [0.0, 0.5, 3.0] {
        let demand = format!("rate = \"0.8/s\"\ntime = \"1s\"\nvariability = {variability:?}");
        let wait_s = survey(&servers(1, &demand)).rows[0].services[0].wait_s;
        close(
            wait_s.expect("up"),
            2.0 * (1.0 + variability * variability),
            1e-6,
        );
    }
}

#[test]
fn an_idle_server_has_the_measured_percentiles() {
    for mean in ["", ", mean = \"15ms\""] {
        let time = format!("{{ p50 = \"12ms\", p95 = \"40ms\", p99 = \"90ms\"{mean} }}");
        let found = predicted(&servers(1, &format!("rate = \"1/h\"\ntime = {time}")));
        for (seconds, stated) in [(found.p50, 0.012), (found.p95, 0.04), (found.p99, 0.09)] {
            close(seconds, stated, 1e-3);
        }
    }
}

#[test]
fn overload_latency_is_infinite_and_a_guessed_core_count_warns() {
    let text = servers(
        2,
        "rate = \"100/s\"\nper_server = \"45/s\"\nlatency = \"99% under 1s\"",
    );
    assert!(predicted(&text).p50.is_infinite());
    let load = of_run(&text);
    assert!(load.latency_s().expect("served").p50.is_infinite());
    assert!(load.latency_cautions[0].is("latency-guessed"));
    close(
        load.latency_objective
            .expect("stated")
            .missed_share
            .estimate,
        1.0,
        1e-6,
    );
    assert!(
        of_run(&format!("{text}[load]\ncores = 1"))
            .latency_cautions
            .is_empty()
    );
}

#[test]
fn a_run_weights_the_hours_by_their_requests() {
    let day = "[load]\nday = { shape = \"hours\", peak = 2, from = \"9h\", to = \"17h\" }";
    let demand = format!("rate = \"0.4/s\"\ntime = \"1s\"\nlatency = \"90% under 10s\"\n{day}");
    let load = of_run(&servers(1, &demand));
    let above = |t: f64| (2.0 * (-0.2 * t).exp() + (-0.8 * t).exp()) / 3.0;
    close(above(load.latency_s().expect("served").p95), 0.05, 1e-3);
    close(
        load.latency_objective
            .expect("stated")
            .missed_share
            .estimate,
        above(10.0),
        1e-3,
    );
}

#[test]
fn requests_that_wait_out_an_outage_are_slow() {
    let demand = "rate = \"1/s\"\ntime = \"1ms\"\ntimeout = \"10h\"\nlatency = \"99% under 1s\"";
    let load = of_run(&failing(&servers(1, demand)));
    // One request in 31 waits for the rest of an exponential repair.
    let found = load.latency_s().expect("served");
    let ([low, high], exact) = (found.intervals.p99, 1200.0 * (100f64 / 31.0).ln());
    assert!(low < exact && exact < high && high < 2.0 * low, "{found:?}");
    assert!(found.p95 < 0.01);
    close(
        load.latency_objective
            .expect("stated")
            .missed_share
            .estimate,
        1.0 / 31.0,
        0.15,
    );
}

fn tier(servers: usize, workers: usize, times: Times, balance: &'static str) -> Tier {
    Tier {
        servers,
        workers,
        times,
        balance,
        calls: 1.0,
        queue: None,
    }
}

/// A system whose first tier has this utilisation.
fn system(utilisation: f64, tiers: &[Tier]) -> System {
    let first = tiers[0];
    let capacity = (first.servers * first.workers) as f64 / (first.times.mean_s() * first.calls);
    System {
        rate_per_s: utilisation * capacity,
        tiers: tiers.to_vec(),
        ..System::default()
    }
}

fn scenario_of(system: &System) -> String {
    let mut text = format!(
        "[service.api]\nup = \"any(node.up)\"\n[service.api.demand]\nrate = \"{}/s\"\n",
        system.rate_per_s
    );
    if let Some(seconds) = system.timeout_s {
        let _ = writeln!(text, "timeout = \"{seconds}s\"");
    }
    let (attempts, backoff_s) = (system.retries + 1, system.backoff_s);
    let _ = writeln!(
        text,
        "retry = {{ attempts = {attempts}, backoff = \"{backoff_s}s\", jitter = \"full\" }}"
    );
    for (index, tier) in system.tiers.iter().enumerate() {
        let Tier {
            servers,
            workers,
            balance,
            calls,
            ..
        } = tier;
        let time = match tier.times {
            Times::Gamma(mean, cv) => format!("\"{mean}s\"\nvariability = {cv:?}"),
            Times::Lognormal(p50, p99) => format!("{{ p50 = \"{p50}s\", p99 = \"{p99}s\" }}"),
        };
        let queue = tier.queue.map_or(String::new(), |n| format!("queue = {n}"));
        let _ = writeln!(
            text,
            "[service.api.demand.tiers.t{index}]\non = \"node.up & g{index}x\"\ntime = {time}\n\
             workers = {workers}\nbalance = \"{balance}\"\ncalls = {calls:?}\n{queue}\n\
             [[node]]\nname = \"g{index}x\"\ncount = {servers}"
        );
    }
    if system.shares_processor {
        text += "[load]\ndiscipline = \"processor_sharing\"";
    }
    text
}

/// The relative error of the 99th percentile.
fn error(system: &System, requests: usize) -> f64 {
    let (times, _) = simulate(system, requests);
    predicted(&scenario_of(system)).p99 / times[times.len() * 99 / 100] - 1.0
}

/// One system for each part of the model.
fn variety() -> Vec<System> {
    let one = |times| tier(1, 2, times, "random");
    let limited = |places, times| Tier {
        queue: Some(places),
        ..one(times)
    };
    let cache = Tier {
        calls: 0.3,
        ..tier(1, 1, Times::Gamma(0.004, 0.5), "random")
    };
    let database = Tier {
        calls: 2.5,
        ..tier(1, 8, Times::Gamma(0.005, 1.0), "random")
    };
    vec![
        system(0.7, &[tier(1, 1, Times::Gamma(0.02, 0.0), "random")]),
        system(0.6, &[tier(1, 4, Times::Gamma(0.02, 2.0), "random")]),
        system(0.7, &[one(MEASURED)]),
        system(0.7, &[tier(3, 4, MEASURED, "round_robin")]),
        system(0.8, &[tier(3, 4, EXPONENTIAL, "least_connections")]),
        system(0.8, &[tier(3, 2, EXPONENTIAL, "shared_queue")]),
        system(1.2, &[limited(10, Times::Gamma(0.02, 0.5))]),
        System {
            timeout_s: Some(0.1),
            ..system(1.1, &[one(MEASURED)])
        },
        System {
            shares_processor: true,
            ..system(0.6, &[one(MEASURED)])
        },
        System {
            retries: 2,
            backoff_s: 2.0,
            ..system(0.6, &[limited(3, EXPONENTIAL)])
        },
        system(0.6, &[tier(3, 4, MEASURED, "random"), cache, database]),
    ]
}

#[test]
fn p99_is_within_a_tenth_of_a_simulation_of_requests() {
    for system in variety() {
        let error = error(&system, 100_000);
        assert!(error.abs() < 0.1, "{error:+.3} in {system:?}");
    }
}

#[test]
#[ignore = "simulates 400 million requests"]
fn p99_is_within_a_tenth_over_the_whole_grid() {
    let mut wrong = Vec::new();
    let shapes = [0.5, 1.0, 1.5].map(|cv| Times::Gamma(0.02, cv));
    for times in shapes.into_iter().chain([MEASURED]) {
        let pools = [(1, 1, "random"), (1, 4, "random"), (1, 16, "random")];
        let balanced = ["round_robin", "least_connections"];
        let balanced = balanced
            .into_iter()
            .flat_map(|how| [(2, 1, how), (8, 1, how), (3, 4, how)]);
        for (servers, workers, balance) in pools.into_iter().chain(balanced) {
            for (utilisation, requests) in [(0.5, 1_000_000), (0.7, 2_000_000), (0.85, 8_000_000)] {
                let system = system(utilisation, &[tier(servers, workers, times, balance)]);
                let error = error(&system, requests);
                println!("{error:+.3} {utilisation} {:?}", system.tiers[0]);
                wrong.extend((error.abs() >= 0.1).then_some((error, system)));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
