//! Keepalived's model against a real pair under gray failures.

use crate::gray::{Rate, START_S, Trial, moved_s, script, trials};
use crate::support::{Lab, Timeline, agree};

const SAMPLES: &str = include_str!("gray/keepalived.csv");
const PAIR: &str = r#"
schema = 1
name = "pair"
node = [{ name = "n", count = 2 }]
[process.keepalived]
[protocol.keepalived]
kind = "keepalived"
[service.ping]
up = "any(vip & net.clients)"
"#;

/// The length of each period with two holders.
fn overlaps(run: &Timeline<'_>, window_s: f64) -> Vec<f64> {
    let mut changes = run.changes("vip");
    changes.push((START_S + window_s, Vec::new()));
    let double = changes.windows(2).filter(|pair| pair[0].1.len() == 2);
    double.map(|pair| pair[1].0 - pair[0].0).collect()
}

fn column(trials: &[Trial], name: &str) -> Vec<f64> {
    trials.iter().filter_map(|trial| trial.get(name)).collect()
}

#[test]
fn one_way_cuts_and_a_stalled_disk_end_as_measured() {
    const WINDOW_S: f64 = 60.0;
    let lab = Lab::new(PAIR);
    println!("| experiment | moved, two holders, answers: real | model |");
    for experiment in [
        "leader_mute",
        "leader_deaf",
        "leader_to_follower",
        "follower_to_leader",
        "disk_stalled",
    ] {
        let real = trials(SAMPLES, "default", experiment);
        let runs = lab.replay(&script(experiment, "n1", "n2", WINDOW_S), 100);
        let mut measured = Vec::from_iter(real.iter().map(|trial| {
            (
                trial.get("moved_s").is_some(),
                trial.get("two_leaders_s") > Some(WINDOW_S / 2.0),
                trial.get("last_gap_s") < Some(1.0),
            )
        }));
        let mut modelled = Vec::from_iter(runs.iter().map(|run| {
            (
                moved_s(run, "vip", "n1").is_some(),
                overlaps(run, WINDOW_S).iter().sum::<f64>() > WINDOW_S / 2.0,
                run.service("ping", START_S + WINDOW_S) == "up",
            )
        }));
        measured.dedup();
        modelled.dedup();
        println!("| {experiment} | {measured:?} | {modelled:?} |");
        assert_eq!(measured, modelled, "{experiment}");
        let moves = Vec::from_iter(runs.iter().filter_map(|run| moved_s(run, "vip", "n1")));
        if !moves.is_empty() {
            agree(experiment, &column(&real, "moved_s"), &moves);
        }
    }
}

#[test]
fn false_failovers_are_as_frequent_and_as_long_as_measured() {
    let lab = Lab::new(PAIR);
    println!("| experiment | takeovers an hour: real | model | s with two holders: real | model |");
    for (experiment, hours) in [("loss_10", 300.0), ("loss_30", 20.0), ("loss_60", 5.0)] {
        let samples = trials(SAMPLES, "default", experiment);
        let total = |name| column(&samples, name).iter().sum::<f64>();
        let real = Rate {
            events: total("takeovers"),
            seconds: total("fault_s"),
        };
        let seconds = hours * 3600.0;
        let runs = lab.replay(&script(experiment, "n1", "n2", seconds), 1);
        let lengths = overlaps(&runs[0], seconds);
        let events = lengths.len() as f64;
        let model = Rate { events, seconds };
        let real_s = total("two_leaders_s") / real.events;
        let model_s = lengths.iter().sum::<f64>() / events;
        println!(
            "| {experiment} | {:.1} | {:.1} | {real_s:.2} | {model_s:.2} |",
            real.per_hour(),
            model.per_hour()
        );
        assert!(real.agrees_with(model), "{experiment}");
        // Lengths scatter too widely for a mean of few.
        if real.events >= 30.0 {
            assert!((0.5..2.0).contains(&(model_s / real_s)), "{experiment}");
        }
    }
}
