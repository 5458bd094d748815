//! The failure detectors of Corosync and Redis against real pairs of daemons (`gray/pairs.py`).

use crate::gray::{Rate, START_S, script};
use crate::support::{Lab, measured};

const SAMPLES: &str = include_str!("gray/pairs.csv");
const WINDOW_S: f64 = 900.0;
const REPLICATIONS: u64 = 30;

/// `n2` has given up `n1` when its membership of `signal` becomes `is_member`. Returns the
/// experiments whose rates disagree, with the ratio of the model to the measurement.
fn compare(kind: &str, settings: &str, signal: &str, is_member: bool) -> Vec<(&'static str, f64)> {
    let lab = Lab::new(&format!(
        "schema = 1\nname = 'pair'\nnode = [{{ name = 'n', count = 2 }}]\n\
         [protocol.pair]\nkind = '{kind}'\n{settings}"
    ));
    let mut wrong = Vec::new();
    for experiment in [
        "leader_mute",
        "leader_deaf",
        "loss_10",
        "loss_20",
        "loss_30",
        "loss_45",
        "loss_60",
    ] {
        let column = |name| {
            measured(SAMPLES, name, |cell| {
                cell("system") == kind && cell("experiment") == experiment
            })
        };
        if column("events").is_empty() {
            continue;
        }
        let runs = lab.replay(&script(experiment, "n1", "n2", WINDOW_S), REPLICATIONS);
        let counts = runs.iter().map(|run| {
            let changes = run.changes(signal);
            let has_lost = |nodes: &[String]| nodes.iter().any(|node| node == "n2") == is_member;
            let later = changes.windows(2).filter(|pair| pair[1].0 > START_S);
            later
                .filter(|pair| !has_lost(&pair[0].1) && has_lost(&pair[1].1))
                .count()
        });
        let events = counts.sum::<usize>() as f64 / REPLICATIONS as f64;
        if !experiment.starts_with("loss") {
            assert_eq!(column("events"), [events], "{experiment}");
            continue;
        }
        let model = Rate {
            events,
            seconds: WINDOW_S,
        };
        let real = Rate {
            events: column("events").iter().sum(),
            seconds: column("fault_s").iter().sum(),
        };
        println!(
            "{kind} {experiment}: real {:.1}, model {:.1} an hour",
            real.per_hour(),
            model.per_hour()
        );
        if !real.agrees_with(model) {
            wrong.push((experiment, model.per_hour() / real.per_hour()));
        }
    }
    wrong
}

#[test]
fn corosync_loses_its_peer_as_often_as_measured() {
    let wrong = compare("corosync", "[process.corosync]", "pair.alone", true);
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn redis_sentinel_suspects_its_master_as_often_as_measured() {
    let settings = "down_after_milliseconds = '5s'\n[process.redis_server]\non = 'n1'\n[process.redis_sentinel]";
    let wrong = compare("redis_sentinel", settings, "pair.suspecting", true);
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn redis_cluster_stops_too_often_only_at_moderate_loss() {
    let settings = "cluster_node_timeout = '5s'\n[process.redis_server]";
    let wrong = compare("redis_cluster", settings, "pair.ok", false);
    assert!(matches!(wrong[..], [("loss_30", 2.0..4.0)]), "{wrong:?}");
}
