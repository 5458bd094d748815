//! SIGSTOP of the leader's postmaster, or of all its PostgreSQL processes.

use super::DESIGN;
use crate::support::{Lab, measured, within};
use quorate_core::scenario::faults;

const MEASURED: &str =
    include_str!("../../../../quorate-analysis/tests/measure/gray/postmaster.csv");

fn lab(set: &[(&str, &str)]) -> Lab {
    let new = "service.new.up = 'any(pg.writable & proc.postgres.accepting)'";
    Lab::with(&format!("{DESIGN}{new}"), set)
}

fn script(freeze: &str, thaw: &str) -> String {
    let on = "process = 'postgres', nodes = 'db2'";
    format!(
        "fault = [{{ at = '60s', do = 'freeze', {on}{freeze} }}, {{ at = '150s', do = 'thaw', {on}{thaw} }}]"
    )
}

fn column(experiment: &str, name: &str) -> Vec<f64> {
    measured(MEASURED, name, |cell| cell("experiment") == experiment)
}

#[test]
fn a_hung_postmaster_fails_only_new_connections() {
    let (lab, parent) = (lab(&[]), ", which = 'parent'");
    assert!(column("postmaster_stopped", "moved_s").is_empty());
    for thaw in ["", parent] {
        for run in lab.replay(&script(parent, thaw), 10) {
            assert_eq!(run.members("pg.leader", 149.0), ["db2"]);
            assert_eq!(run.first_outage("direct"), 0.0);
            let outage = run.first_outage("new");
            within(
                &column("postmaster_stopped", "new_resumed_s"),
                outage,
                outage + 1.2,
            );
        }
    }
}

#[test]
fn after_a_full_hang_the_old_leader_retakes_the_lock_only_before_3_0_3() {
    for (release, retakes) in [("3.0.2", true), ("3.0.3", false)] {
        let lab = lab(&[("pg.release", release)]);
        let runs = lab.replay(&script("", ""), 100);
        let outages = runs.iter().map(|run| run.first_outage("direct"));
        let (least, most) = (
            outages.clone().fold(f64::MAX, f64::min),
            outages.fold(0.0, f64::max),
        );
        println!("failover: {least:.1} to {most:.1} s");
        within(&column("all_stopped", "moved_s"), least, most);
        for run in runs {
            assert_eq!(run.members("pg.leader", 300.0) == ["db2"], retakes);
        }
    }
}

#[test]
fn only_the_parent_of_a_process_can_be_frozen_alone() {
    for keys in [
        "which = 'parent', nodes = 'db2'",
        "which = 'parent', process = 'postgres'",
        "which = 'child', nodes = 'db2', process = 'postgres'",
    ] {
        let script = format!("fault = [{{ at = '60s', do = 'freeze', {keys} }}]");
        assert!(faults::script("script.toml", &script).is_err(), "{keys}");
    }
}
