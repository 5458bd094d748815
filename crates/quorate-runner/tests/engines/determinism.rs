//! One seed, one result: each server has the same failures in every design that has it.

use crate::support::cases as scenarios;
use crate::support::cases::load;
use quorate_core::automaton::Nanos;
use quorate_engine::engine::event_loop::EventLoop;
use quorate_engine::engine::simulate::Simulator;
use quorate_model::model::{Model, build};

/// When server2 goes down and comes back, in nanoseconds.
fn life_of_server2(path: &str, replication: u64) -> Vec<(u64, bool)> {
    let (scenario, files) = load(path, &[]);
    let model: Model<1> = build::model(&scenario, &files).unwrap_or_else(|e| panic!("{path}: {e}"));
    let server2 = model.registry().node_named("server2").expect("server2");
    let mut player = EventLoop::new(&model, true, scenario.run.max_events);
    player.begin(1, replication).expect("begins");
    let end = Nanos::from_seconds(10.0 * Nanos::SECONDS_PER_YEAR);
    let mut up = true;
    let mut life = Vec::new();
    while player.advance(end).is_some() {
        let now = player.state().set(model.node_up()).contains(server2);
        if now != up {
            up = now;
            life.push((player.now().0, up));
        }
    }
    player.failure().expect("plays to the end");
    life
}

#[test]
fn server2_fails_at_the_same_instants_in_every_design() {
    let designs = [
        "2-node",
        "3-node",
        "4-node",
        "4-node-haproxy",
        "4-node-haproxy-pair",
        "textbook",
    ];
    for replication in [0, 1, 2, 17, 1000] {
        let lives = designs
            .map(|name| life_of_server2(&format!("scenarios/full-copy/{name}.toml"), replication));
        assert!(lives[0].len() > 100, "only {} events", lives[0].len());
        for (life, design) in lives.iter().zip(designs) {
            assert_eq!(*life, lives[0], "{design}, replication {replication}");
        }
    }
    let (one, other) = (
        life_of_server2("scenarios/full-copy/2-node.toml", 0),
        life_of_server2("scenarios/full-copy/2-node.toml", 1),
    );
    assert_ne!(one, other);
}

/// Plays a few replications with and without a memory of steps.
fn memory_changes_nothing_in(path: &str) {
    let (scenario, files) = load(path, &[]);
    if build::set_width(&scenario) != 1 {
        return;
    }
    let model: Model<1> = build::model(&scenario, &files).unwrap_or_else(|e| panic!("{path}: {e}"));
    let run = &scenario.run;
    let horizon = Nanos(run.horizon.0.min(Nanos::from_seconds(1.5e8).0));
    let new = || Simulator::new(&model, 3, run.warm_up, horizon, run.max_events);
    let (mut remembers, mut forgets) = (new(), new().without_memory());
    for replication in 0..6 {
        let one = remembers.replicate(replication).expect("it plays");
        let other = forgets.replicate(replication).expect("it plays");
        assert!(one == other, "{path}, replication {replication}");
    }
}

#[test]
fn memoisation_does_not_change_results() {
    let textbook = scenarios::shipped("scenarios/textbook");
    assert!(textbook.len() > 50, "{}", textbook.len());
    for path in &textbook {
        memory_changes_nothing_in(path);
    }
    for path in [
        // Sixteen states, and so many that the memory is given up in the middle of a replication.
        "scenarios/benchmarks/w1.toml",
        "scenarios/benchmarks/w4-10.toml",
        "scenarios/benchmarks/w4-100.toml",
        "scenarios/benchmarks/w5.toml",
        "scenarios/full-copy/2-node.toml",
        "scenarios/full-copy/4-node-rolling.toml",
        "scenarios/galera-3/with-operator.toml",
        "scenarios/galera-3/with-haproxy.toml",
        "scenarios/pacemaker-drbd/as-printed.toml",
        "scenarios/pacemaker-drbd/with-fencing.toml",
        "scenarios/mold/as-described.toml",
        "scenarios/openstack-campus/as-described.toml",
    ] {
        memory_changes_nothing_in(path);
    }
}
