//! Ceph against a real cluster. `experiments.py` has the same schedules, and ORIGIN.md the method.

use crate::support::{Lab, Timeline, agree, close, measured};

const MEASURED: &str = include_str!("measured.csv");
const PREDICTED: &str = include_str!("predicted.csv");
const REPLICATIONS: u64 = 200;
/// The time of the first step.
const START_S: f64 = 600.0;

/// An OSD was up 2.5 s after its start.
const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "n", count = 4 } ]
process.ceph_osd.start = "2.5s"
process.ceph_mon.start = "0.5s"
protocol.ceph = { kind = "ceph", osds_per_host = 1, data = "1MiB" }
service.writes.up = "any(ceph.available & net.clients)"
"#;

const OFF: &str = "'power_off'";
const ON: &str = "'start'";
const KILL_OSD: &str = "'kill', process = 'ceph_osd'";
const STOP_OSD: &str = "'stop', process = 'ceph_osd'";
const START_OSD: &str = "'start', process = 'ceph_osd'";
const FREEZE_OSD: &str = "'freeze', process = 'ceph_osd'";
const THAW_OSD: &str = "'thaw', process = 'ceph_osd'";
const KILL_MONITOR: &str = "'kill', process = 'ceph_mon'";
const START_MONITOR: &str = "'start', process = 'ceph_mon'";

const THREE: Setting = ("nodes", "3");
const OUT_30: Setting = ("ceph.mon_osd_down_out_interval", "30s");
const TWO_COPIES: Setting = ("ceph.size", "2");

type Setting = (&'static str, &'static str);
/// The second, the action and the host.
type Step = (u32, &'static str, u32);
/// Its name, settings, steps and end.
type Experiment = (&'static str, &'static [Setting], &'static [Step], u32);

/// The parameters were fitted to these.
const CALIBRATION: [Experiment; 9] = [
    ("power_off_plain", &[], &[(0, OFF, 4)], 40),
    ("power_off_peon", &[THREE], &[(0, OFF, 3)], 70),
    ("power_off_leader", &[THREE], &[(0, OFF, 1)], 70),
    ("osd_killed", &[THREE], &[(0, KILL_OSD, 3)], 15),
    ("osd_stopped", &[THREE], &[(0, STOP_OSD, 3)], 15),
    ("osd_frozen", &[THREE], &[(0, FREEZE_OSD, 3)], 40),
    ("leader_killed", &[THREE], &[(0, KILL_MONITOR, 1)], 25),
    ("out_of_four", &[OUT_30], &[(0, OFF, 4)], 80),
    ("out_of_three", &[THREE, OUT_30], &[(0, OFF, 3)], 95),
];

/// These were predicted first, in `predicted.csv`.
#[rustfmt::skip]
const BLIND: [Experiment; 10] = [
    ("second_after_recovery", &[OUT_30], &[(0, OFF, 4), (80, OFF, 3)], 150),
    ("second_before_recovery", &[("ceph.mon_osd_down_out_interval", "60s")],
        &[(0, OFF, 4), (35, OFF, 3)], 160),
    ("second_with_noout", &[OUT_30, ("ceph.noout", "always")],
        &[(0, OFF, 4), (70, KILL_OSD, 3), (100, ON, 4)], 130),
    ("second_of_three", &[THREE, OUT_30],
        &[(0, KILL_OSD, 3), (50, KILL_OSD, 2), (80, START_OSD, 2)], 105),
    ("leader_isolated", &[], &[(0, "'cut'", 1), (70, "'heal'", 1)], 110),
    ("short_grace", &[("ceph.osd_heartbeat_grace", "10s")],
        &[(0, FREEZE_OSD, 2), (35, THAW_OSD, 2)], 60),
    ("blip_within_grace", &[("ceph.osd_heartbeat_grace", "40s")], &[(0, OFF, 4), (20, ON, 4)], 60),
    ("two_copies", &[OUT_30, TWO_COPIES, ("ceph.min_size", "2")], &[(0, OFF, 4)], 90),
    ("last_survivor", &[THREE, TWO_COPIES, ("ceph.min_size", "1")],
        &[(0, STOP_OSD, 3), (15, STOP_OSD, 2), (30, START_OSD, 3), (60, START_OSD, 2)], 85),
    ("fault_without_quorum", &[],
        &[(0, KILL_MONITOR, 2), (0, KILL_MONITOR, 3), (20, OFF, 4), (60, START_MONITOR, 2)], 115),
];

/// The downtime of each replication.
fn predicted((_, settings, steps, end): &Experiment) -> Vec<f64> {
    let step = |(at, action, host): &Step| {
        let at = START_S + f64::from(*at);
        format!("{{ at = '{at}s', do = {action}, nodes = ['n{host}'] }}")
    };
    let (end_s, faults) = (
        START_S + f64::from(*end),
        Vec::from_iter(steps.iter().map(step)),
    );
    let script = format!("until = '{end_s}s'\nfault = [{}]", faults.join(", "));
    let downtime = |run: &Timeline<'_>| {
        let outage = |from: f64| {
            let ends = run.service_changes("writes", "up", from);
            ends.first().unwrap_or(&end_s) - from
        };
        (run.service_changes("writes", "down", START_S)
            .into_iter()
            .map(outage))
        .sum::<f64>()
    };
    let lab = Lab::with(DESIGN, settings);
    lab.replay(&script, REPLICATIONS)
        .iter()
        .map(downtime)
        .collect()
}

fn downtimes(name: &str) -> Vec<f64> {
    measured(MEASURED, "downtime_s", |cell| cell("experiment") == name)
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

/// The experiments whose mean downtime is not within 25% or 1.5 s of the prediction.
fn misses(experiments: &[Experiment]) -> Vec<&'static str> {
    let misses = |experiment: &&Experiment| {
        let (real, model) = (downtimes(experiment.0), mean(&predicted(experiment)));
        println!("{},{model:.1},{:.1}", experiment.0, mean(&real));
        real.len() < 5 || (mean(&real) - model).abs() > (0.25 * model).max(1.5)
    };
    experiments
        .iter()
        .filter(misses)
        .map(|experiment| experiment.0)
        .collect()
}

#[test]
fn single_faults_take_as_long_as_measured() {
    assert_eq!(misses(&CALIBRATION), [""; 0]);
}

#[test]
fn a_silent_failure_blocks_writes_for_the_measured_times() {
    let silent = [
        "power_off_plain",
        "power_off_peon",
        "power_off_leader",
        "osd_frozen",
    ];
    let real = Vec::from_iter(silent.into_iter().flat_map(downtimes));
    agree("silent failure", &real, &predicted(&CALIBRATION[0]));
}

#[test]
fn nine_of_ten_blind_predictions_agree() {
    assert_eq!(misses(&BLIND), ["fault_without_quorum"]);
}

#[test]
fn the_model_still_predicts_what_it_did_before_the_measurement() {
    for experiment in &BLIND {
        let stored = measured(PREDICTED, "downtime_s", |cell| {
            cell("experiment") == experiment.0
        });
        close(mean(&predicted(experiment)), stored[0], 0.05);
    }
}
