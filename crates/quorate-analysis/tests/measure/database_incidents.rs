//! The casebook's incidents of Patroni and Orchestrator: each outcome, and its prevention.

use crate::support::paths::repository;
use crate::support::{Lab, Timeline, within};

/// Replays an incident, and checks its first outage and whatever else `check` does.
fn replay(name: &str, set: &[(&str, &str)], [least, most]: [f64; 2], check: fn(&Timeline<'_>)) {
    let read = |folder| {
        let path = repository(&format!("scenarios/{folder}/{name}.toml"));
        std::fs::read_to_string(path).expect("a file")
    };
    let lab = Lab::with(&read("incidents"), set);
    for run in lab.replay(&read("incidents/faults"), 8) {
        let ends = run.service_changes("write", "up", 60.0);
        within(&[ends[0] - 60.0], least, most);
        check(&run);
    }
}

#[test]
fn patroni_restarts_a_primary_with_a_full_disk_instead_of_failing_over() {
    let name = "patroni-full-disk";
    replay(name, &[], [1800.0, 1815.0], |run| {
        assert_eq!(run.first_where("pg.key", 60.0, |now| now != ["db1"]), None);
        assert!(run.changes("proc.postgres").len() > 100);
    });
    replay(
        name,
        &[("pg.primary_start_timeout", "0s")],
        [0.0, 11.0],
        |run| {
            assert_eq!(run.members("pg.writable", 1000.0), ["db2"]);
        },
    );
}

#[test]
fn orchestrator_keeps_a_primary_that_refuses_new_connections() {
    let name = "orchestrator-too-many-connections";
    replay(name, &[], [1799.9, 1800.1], |run| {
        assert_eq!(run.members("sql.suspecting", 66.0).len(), 1);
    });
    replay(name, &[("sql.asks_replicas", "false")], [1.0, 8.0], |run| {
        assert_eq!(run.members("sql.writable", 100.0), ["db2"]);
    });
}

#[test]
fn github_fails_over_across_regions_and_cannot_fail_back() {
    let name = "github-2018-partition";
    replay(name, &[], [12.0 * 3600.0, 12.5 * 3600.0], |run| {
        assert_eq!(run.members("sql.writable", 102.0), ["west"]);
        within(&[run.losses.iter().sum::<f64>()], 1.0, 43.0);
    });
    replay(
        name,
        &[("sql.never_promoted", "west")],
        [42.9, 43.1],
        |run| {
            assert_eq!(run.losses.iter().sum::<f64>(), 0.0);
        },
    );
}
