//! The model of etcd against etcd 3.4.23 under gray failures. `--nocapture` prints the table.
//!
//! No constant of the Raft model was fitted to these samples, but its rules were chosen with the
//! samples known: separate stalls in each direction, and streams that are opened again after 5 s.
//! The second stream, for entries, was added after a first comparison had given too many failovers.
//! The blind predictions are in gray/predictions.toml. The model assumes a steady flow of writes,
//! so the setup `idle` is not compared.

use crate::gray::{Rate, START_S, Trial, moved_s, script, trials};
use crate::support::{Lab, Timeline};

const SAMPLES: &str = include_str!("gray/etcd.csv");
const CLUSTER: &str = include_str!("../../../quorate-model/tests/protocols/raft/cluster.toml");
const REPLICATIONS: u64 = 200;

fn lab(setup: &str) -> Lab {
    let pre_vote = (setup == "prevote").to_string();
    Lab::with(
        CLUSTER,
        &[("etcd.release", "3.4.23"), ("etcd.pre_vote", &pre_vote)],
    )
}

fn replay<'l>(lab: &'l Lab, experiment: &str, window_s: f64) -> Vec<Timeline<'l>> {
    lab.replay(&script(experiment, "n1", "n2", window_s), REPLICATIONS)
}

fn value(trial: &Trial, column: &str) -> f64 {
    trial.get(column).expect(column)
}

/// None if the event did not happen in most trials.
fn median(times: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let mut times = Vec::from_iter(times.map(|time| time.unwrap_or(f64::INFINITY)));
    times.sort_by(f64::total_cmp);
    Some(times[times.len() / 2]).filter(|time| time.is_finite())
}

fn assert_close(what: &str, real: Option<f64>, model: Option<f64>, tolerance_s: f64) {
    println!("{what:45} real {real:.1?} s, model {model:.1?} s");
    let is_close = real.zip(model).map(|(a, b)| (a - b).abs() < tolerance_s);
    assert!(is_close.unwrap_or(real == model), "{what}");
}

#[test]
fn cuts_and_a_stalled_disk_have_the_measured_outcome() {
    for setup in ["prevote", "noprevote"] {
        let lab = lab(setup);
        for experiment in [
            "leader_mute",
            "leader_deaf",
            "disk_stalled",
            "leader_to_follower",
            "follower_to_leader",
        ] {
            let (real, model) = (
                trials(SAMPLES, setup, experiment),
                replay(&lab, experiment, 25.0),
            );
            let what = format!("{setup} {experiment}: new leader");
            let moved = median(model.iter().map(|run| moved_s(run, "etcd.leader", "n1")));
            assert_close(
                &what,
                median(real.iter().map(|trial| trial.get("moved_s"))),
                moved,
                0.6,
            );
            for (node, role) in [("n1", "leader"), ("n2", "follower"), ("n3", "bystander")] {
                let down = median(
                    real.iter()
                        .map(|trial| trial.get(&format!("down_via_{role}_s"))),
                );
                let recovers = down.expect("writes were sent") < 20.0;
                for timeline in &model {
                    let writable = timeline.members("etcd.writable", START_S + 20.0);
                    assert_eq!(
                        writable.iter().any(|writer| writer == node),
                        recovers,
                        "{what}, {role}"
                    );
                }
            }
        }
    }
}

#[test]
fn false_failovers_under_loss_are_within_a_factor_of_two() {
    let mut wrong = Vec::new();
    for setup in ["prevote", "noprevote"] {
        let lab = lab(setup);
        for (experiment, window_s) in [("loss_10", 180.0), ("loss_30", 60.0), ("loss_60", 30.0)] {
            let first = |trial: &Trial| (trial.get("moved_s"), value(trial, "fault_s"));
            let real = Rate::of_first(trials(SAMPLES, setup, experiment).iter().map(first));
            let first =
                |timeline: &Timeline<'_>| (moved_s(timeline, "etcd.leader", "n1"), window_s);
            let model = Rate::of_first(replay(&lab, experiment, window_s).iter().map(first));
            let row = format!(
                "{setup:9} {experiment}: real {:6.1}/h ({:2} events), model {:6.1}/h",
                real.per_hour(),
                real.events,
                model.per_hour()
            );
            println!("{row}");
            if !real.agrees_with(model) {
                wrong.push(row);
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn leases_expire_as_measured_when_the_leaders_disk_stalls() {
    let (lab, real) = (lab("prevote"), trials(SAMPLES, "prevote", "disk_stalled"));
    let stall_s = value(&real[0], "fault_s");
    let script = script("disk_stalled", "n1", "n2", 2.0 * stall_s);
    let model = lab.replay(&format!("{script}\nlasts = '{stall_s}s'"), REPLICATIONS);
    for (node, column) in [
        ("n1", "lease_via_leader_lost_s"),
        ("n2", "lease_via_follower_lost_s"),
    ] {
        let lost = |timeline: &Timeline<'_>| {
            let lacks = |members: &[String]| members.iter().all(|member| member != node);
            Some(timeline.first_where("etcd.leases", START_S, lacks)? - START_S)
        };
        let measured = median(real.iter().map(|trial| trial.get(column)));
        assert_close(column, measured, median(model.iter().map(lost)), 1.0);
    }
}
