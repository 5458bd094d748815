//! Patroni against a real cluster under gray failures. `--nocapture` prints the comparison.
//!
//! This is not a held-out test. The rules were written with the first eight trials of each node-wide cut,
//! of the stalled disk and of 30% and 60% loss in view. The extra renewal of a leader that receives
//! nothing comes from them, and so does the choice of `LOOP_REQUESTS` and `RECONNECTIONS` in the model.

use crate::gray::{Rate, START_S, Trial, moved_s, script, trials};
use crate::support::{Lab, Timeline};

const SAMPLES: &str = include_str!("gray/patroni.csv");
const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "db", count = 3 }, { name = "store" } ]
process = { etcd.on = "store", patroni.on = "db", postgres.on = "db" }
protocol.etcd = { kind = "raft", on = "store" }
# The client inserted a few small rows a second.
protocol.pg = { kind = "patroni", on = "db", store = "etcd.writable", use_pg_rewind = true, wal_per_second = "1kB" }
service.write.up = "any(pg.writable & net.clients)"
"#;
const RUNS: u64 = 100;

/// A column of the samples, with the time of the same event in the model.
type Event = (&'static str, fn(&Timeline<'_>) -> Option<f64>);

const EVENTS: [Event; 2] = [
    ("stepped_down_s", |run| {
        let is_demoted = |now: &[String]| now.iter().all(|node| node != "db1");
        Some(run.first_where("pg.primary", START_S, is_demoted)? - START_S)
    }),
    ("moved_s", |run| moved_s(run, "pg.primary", "db1")),
];

/// The real and the modelled rate of each event.
fn rates(experiment: &str, real: &[Trial], runs: &[Timeline<'_>], window_s: f64) -> [[Rate; 2]; 2] {
    EVENTS.map(|(column, time)| {
        let observed = |trial: &Trial| (trial.get(column), trial.get("fault_s").expect("a length"));
        let measured = Rate::of_first(real.iter().map(observed));
        let model = Rate::of_first(runs.iter().map(|run| (time(run), window_s)));
        let cell = |rate: Rate, trials: usize| {
            let mean_s = rate.seconds / rate.events;
            format!(
                "{:3} of {trials:3}, {:5.1}/h, mean {mean_s:6.1} s",
                rate.events,
                rate.per_hour()
            )
        };
        println!(
            "{experiment:18} {column:14} | real {} | model {}",
            cell(measured, real.len()),
            cell(model, runs.len())
        );
        [measured, model]
    })
}

#[test]
fn one_way_cuts_and_a_stalled_disk_end_as_measured() {
    let (lab, window_s) = (Lab::new(DESIGN), 75.0);
    for experiment in [
        "leader_mute",
        "leader_deaf",
        "disk_stalled",
        "leader_to_follower",
        "follower_to_leader",
    ] {
        let real = trials(SAMPLES, "default", experiment);
        let runs = lab.replay(&script(experiment, "db1", "db2", window_s), RUNS);
        for [measured, model] in rates(experiment, &real, &runs, window_s) {
            let (trials, runs) = (real.len() as f64, runs.len() as f64);
            assert_eq!(
                measured.events / trials,
                model.events / runs,
                "{experiment}"
            );
            // Half of loop_wait, over which the time of the fault is spread.
            let difference_s = measured.seconds / trials - model.seconds / runs;
            assert!(difference_s.abs() < 5.0, "{experiment}: {difference_s} s");
        }
        for (trial, run) in real.iter().cycle().zip(&runs) {
            let is_up = run.service("write", START_S + window_s - 1.0) == "up";
            assert_eq!(is_up, trial.get("last_gap_s") < Some(5.0), "{experiment}");
            let two = run.first_where("pg.primary", START_S, |now| now.len() > 1);
            assert_eq!(
                two.is_some(),
                trial.get("two_leaders_s") > Some(0.0),
                "{experiment}"
            );
        }
    }
}

#[test]
fn packet_loss_causes_demotions_and_failovers_as_often_as_measured() {
    let (lab, window_s) = (Lab::new(DESIGN), 300.0);
    for experiment in ["loss_60", "loss_30", "loss_10"] {
        let real = trials(SAMPLES, "default", experiment);
        let runs = lab.replay(&script(experiment, "db1", "db2", window_s), RUNS);
        for [measured, model] in rates(experiment, &real, &runs, window_s) {
            assert!(measured.agrees_with(model), "{experiment}");
        }
    }
}
