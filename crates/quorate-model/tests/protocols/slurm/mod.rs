//! Slurm against the laboratory: when a backup takes over and when it must not,
//! what clients see, and how control goes back.

use crate::support;
use crate::support::{Lab, Timeline, agree, measured, within};

const MEASURED: &str = include_str!("slurm.csv");
const REPLICATIONS: u64 = 400;
const T: &str = "protocol.slurm.slurmctld_timeout";

const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "server", count = 2 } ]
[process.slurmctld]
[process.slurmd]
[process.folder]
[process.slurmdbd]
[protocol.slurm]
kind = "slurm"
slurmctld_timeout = "10s"
message_timeout = "30s"
slurmd = "slurmd"
slurmdbd = "slurmdbd"
state = "proc.folder"
[service.submit]
up = "any(slurm.controller)"
[service.patient]
up = "any(slurm.responding)"
"#;

const OFF: &str = "\"power_off\"\nnodes = [\"server1\"]";
const KILL: &str = "\"kill\"\nprocess = \"slurmctld\"\nnodes = [\"server1\"]";
const START: &str = "\"start\"\nprocess = \"slurmctld\"\nnodes = [\"server1\"]";
const CUT: &str = "\"cut\"\nnodes = [\"server1\"]";
const HEAL: &str = "\"heal\"";
const NO_FOLDER: &str = "\"kill\"\nprocess = \"folder\"\nnodes = [\"server1\", \"server2\"]";
const FIXED: (&str, &str) = ("protocol.slurm.give_back.may_hang", "false");

fn of(nodes: usize) -> String {
    DESIGN.replace("count = 2", &format!("count = {nodes}"))
}

fn script(until: &str, faults: &[(&str, &str)]) -> String {
    let faults: String = faults
        .iter()
        .map(|(at, what)| format!("[[fault]]\nat = {at}\ndo = {what}\n"))
        .collect();
    format!("until = \"{until}\"\n{faults}")
}

/// Somewhere in a minute, so that nothing knows the phase.
fn once(until: &str, fault: &str) -> String {
    script(until, &[(r#"["400s", "460s"]"#, fault)])
}

fn control_of(timeline: &Timeline<'_>, fault: usize, node: &str) -> f64 {
    let from = timeline.fault(fault);
    timeline
        .first("slurm.controller", &[node], from + 1e-6)
        .unwrap_or_else(|| panic!("{node} takes control"))
        - from
}

/// When the backup decides, after the fault with this number.
fn decision_of(timeline: &Timeline<'_>, fault: usize, node: &str) -> f64 {
    let from = timeline.fault(fault);
    timeline
        .first("slurm.taking_over", &[node], from + 1e-6)
        .unwrap_or_else(|| panic!("{node} decides"))
        - from
}

fn decisions(lab: &Lab, script: &str) -> Vec<f64> {
    lab.replay(script, REPLICATIONS)
        .iter()
        .map(|t| decision_of(t, 0, "server2"))
        .collect()
}

/// How long a client that starts at the fault waits on the last node.
fn client_waits(lab: &Lab, script: &str) -> Vec<f64> {
    lab.replay(script, REPLICATIONS)
        .iter()
        .map(|t| {
            let from = t.fault(0);
            t.first_where("slurm.responding", from + 0.001, |m| {
                m.contains(&"server2".to_owned())
            })
            .expect("an answer")
                - from
        })
        .collect()
}

/// The number of the try that was answered: a command takes some time besides,
/// and on the machine of the lab up to a second and a half.
fn tries(waits: &[f64], first: f64, cycle: f64) -> Vec<f64> {
    waits
        .iter()
        .map(|wait| ((wait - first) / cycle + 1e-6).floor())
        .collect()
}

fn in_lab(experiment: &str, metric: &str) -> Vec<f64> {
    let values = measured(MEASURED, "value", |cell| {
        cell("experiment") == experiment && cell("metric") == metric
    });
    assert!(!values.is_empty(), "{experiment} {metric}");
    values
}

fn quantile(values: &[f64], share: f64) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[((sorted.len() - 1) as f64 * share) as usize]
}

#[test]
fn in_steady_state_nothing_happens() {
    for timeline in Lab::new(&of(4)).replay("until = \"10000s\"", 2) {
        for signal in ["controller", "standby", "responding", "compute"] {
            assert_eq!(timeline.changes(&format!("slurm.{signal}")).len(), 1);
        }
        assert_eq!(timeline.members("slurm.controller", 1.0), ["server1"]);
        assert_eq!(timeline.members("slurm.standby", 1.0).len(), 3);
        assert_eq!(timeline.members("slurm.responding", 1.0).len(), 4);
    }
}

#[test]
fn the_first_backup_takes_over_when_the_primary_is_off() {
    let lab = Lab::new(DESIGN);
    let script = once("500s", OFF);
    let model = decisions(&lab, &script);
    let name = "poweroff_primary_T10_N2";
    agree(name, &in_lab(name, "takeover_decision_s"), &model);
    within(&model, 8.0, 14.1);
    let running: Vec<f64> = lab
        .replay(&script, REPLICATIONS)
        .iter()
        .map(|t| control_of(t, 0, "server2"))
        .collect();
    agree(name, &in_lab(name, "running_as_primary_s"), &running);
}

/// 10 trials, known by their range and median: 19.4 to 25.0, 23.4 s.
#[test]
fn takeover_time_with_a_20_s_timeout_matches_measurements() {
    let model = decisions(&Lab::with(DESIGN, &[(T, "\"20s\"")]), &once("500s", OFF));
    within(&model, 19.4, 27.0);
    within(&[quantile(&model, 0.5)], 21.5, 24.5);
}

#[test]
fn takeover_time_with_a_120_s_timeout_matches_measurements() {
    let lab = Lab::with(DESIGN, &[(T, "\"120s\"")]);
    let script = once("800s", OFF);
    let model = decisions(&lab, &script);
    let name = "poweroff_primary_T120_N2";
    agree(name, &in_lab(name, "takeover_decision_s"), &model);
    within(&model, 89.0, 163.0);
    let waits = client_waits(&lab, &script);
    let lab = in_lab(name, "client_squeue_outage_s");
    agree(name, &tries(&lab, 2.0, 62.0), &tries(&waits, 2.0, 62.0));
    for wait in waits {
        assert!(
            (wait - 126.0).abs() < 0.1 || (wait - 188.0).abs() < 0.1,
            "{wait}"
        );
    }
}

#[test]
fn a_killed_slurmctld_is_detected_no_faster_than_a_power_off() {
    let lab = Lab::new(DESIGN);
    let script = once("500s", KILL);
    let model = decisions(&lab, &script);
    let name = "kill9_primary_T10_N2";
    agree(name, &in_lab(name, "takeover_decision_s"), &model);
    within(&model, 8.0, 14.1);
    let waits = client_waits(&lab, &script);
    let lab = in_lab(name, "client_squeue_outage_s");
    agree(name, &tries(&lab, 0.0, 5.0), &tries(&waits, 0.0, 5.0));
    within(&waits, 9.9, 15.1);
}

#[test]
fn clients_hang_and_do_not_fail() {
    let lab = Lab::new(DESIGN);
    let script = once("500s", OFF);
    let waits = client_waits(&lab, &script);
    // The lab's 16.03 to 17.61 s include the time of the command itself on a loaded machine.
    within(
        &in_lab("poweroff_primary_T10_N2", "client_squeue_outage_s"),
        16.0,
        17.7,
    );
    // Tries come after 2, 9 and 16 s.
    let early = waits.iter().filter(|wait| **wait < 9.01).count();
    assert!(early < waits.len() / 20, "{early}");
    for wait in waits {
        assert!(
            (wait - 9.0).abs() < 0.01 || (wait - 16.0).abs() < 0.01,
            "{wait}"
        );
    }
    for timeline in lab.replay(&script, 20) {
        let at = timeline.fault(0) + 5.0;
        assert_eq!(timeline.members("slurm.hanging", at), ["server2"]);
        assert!(timeline.members("slurm.responding", at).is_empty());
        assert_eq!(timeline.service("submit", at), "down");
        assert!(timeline.members("slurm.hanging", at + 15.0).is_empty());
        // A job goes on without a controller.
        assert_eq!(timeline.members("slurm.compute", at), ["server2"]);
    }
    let lab = Lab::with(DESIGN, &[(T, "\"20s\"")]);
    within(&client_waits(&lab, &script), 25.99, 38.01);
}

/// 4 trials: the second after 9.6 to 12.7 s; then, with it off as well, the third
/// 11.8 to 13.0 s later, and running 2.0 s after that.
#[test]
fn the_third_controller_takes_over_when_the_second_fails() {
    let second_off = OFF.replace("server1", "server2");
    let events = [
        (r#"["400s", "460s"]"#, OFF),
        (r#"["560s", "620s"]"#, second_off.as_str()),
    ];
    let runs = Lab::new(&of(4));
    let runs = runs.replay(&script("700s", &events), REPLICATIONS);
    let second: Vec<f64> = runs.iter().map(|t| decision_of(t, 0, "server2")).collect();
    within(&second, 8.0, 14.1);
    let third: Vec<f64> = runs.iter().map(|t| decision_of(t, 1, "server3")).collect();
    within(&third, 8.0, 14.1);
    for timeline in &runs {
        let (decided, runs) = (
            decision_of(timeline, 1, "server3"),
            control_of(timeline, 1, "server3"),
        );
        within(&[runs - decided], 2.0, 2.3);
        let first = control_of(timeline, 0, "server2") - decision_of(timeline, 0, "server2");
        within(&[first], 0.0, 0.3);
    }
}

/// 3 trials: 11.0 to 12.2 s, running 13.0 to 14.2 s.
#[test]
fn timeouts_do_not_add_up_when_two_controllers_fail_together() {
    let both = OFF.replace("[\"server1\"]", "[\"server1\", \"server2\"]");
    let lab = Lab::new(&of(4));
    for timeline in lab.replay(&once("500s", &both), REPLICATIONS) {
        within(&[decision_of(&timeline, 0, "server3")], 8.0, 14.1);
        let after = control_of(&timeline, 0, "server3") - decision_of(&timeline, 0, "server3");
        within(&[after], 2.0, 2.3);
    }
}

#[test]
fn an_isolated_primary_that_still_writes_its_heartbeat_is_not_replaced() {
    let lab = Lab::new(DESIGN);
    assert!(
        MEASURED.contains("isolated_primary_state_folder_reachable,3,takeover_within_45s,none")
    );
    let events = [(r#"["400s", "460s"]"#, CUT), (r#""9000s""#, HEAL)];
    for timeline in lab.replay(&script("10000s", &events), 50) {
        assert_eq!(timeline.changes("slurm.controller").len(), 1);
        assert!(timeline.changes("slurm.taking_over").len() == 1);
        let at = timeline.fault(0) + 20.0;
        // Clients beside the backup hang, those beside the primary do not.
        assert_eq!(timeline.members("slurm.hanging", at), ["server2"]);
        assert_eq!(timeline.members("slurm.responding", at), ["server1"]);
        assert_eq!(timeline.members("slurm.responding", 9999.0).len(), 2);
        // Tries are played for two calls, and then no more.
        assert!(timeline.changes("slurm.hanging").len() <= 3);
    }
}

#[test]
fn an_isolated_primary_losing_its_heartbeat_causes_lasting_split_brain() {
    let lab = Lab::new(DESIGN);
    let no_folder = NO_FOLDER.replace(", \"server2\"", "");
    let events = [
        (r#"["400s", "460s"]"#, CUT),
        (r#"["600s", "660s"]"#, no_folder.as_str()),
        (r#""900s""#, HEAL),
        (
            r#""900s""#,
            "\"start\"\nprocess = \"folder\"\nnodes = [\"server1\"]",
        ),
        (
            r#""1000s""#,
            "\"operator\"\nprotocol = \"slurm\"\naction = \"restart\"",
        ),
    ];
    for timeline in lab.replay(&script("1100s", &events), 100) {
        let stop = timeline.fault(1);
        let both = timeline
            .first("slurm.controller", &["server1", "server2"], stop)
            .expect("a split brain");
        within(&[both - stop], 7.0, 14.5);
        assert_eq!(timeline.members("slurm.controller", 999.0).len(), 2);
        assert_eq!(timeline.members("slurm.controller", 1099.0), ["server1"]);
        assert_eq!(timeline.members("slurm.standby", 1099.0), ["server2"]);
    }
}

fn returns(lab: &Lab) -> (Vec<f64>, Vec<f64>) {
    let events = [
        (r#"["400s", "460s"]"#, KILL),
        (r#"["500s", "560s"]"#, START),
    ];
    let runs = lab.replay(&script("700s", &events), REPLICATIONS);
    let standby = |t: &Timeline<'_>| {
        t.first("slurm.standby", &["server2"], t.fault(1))
            .expect("gives back")
            - t.fault(1)
    };
    (
        runs.iter().map(|t| control_of(t, 1, "server1")).collect(),
        runs.iter().map(standby).collect(),
    )
}

#[test]
fn the_primary_takes_control_back() {
    let (running, standby) = returns(&Lab::new(DESIGN));
    within(&running, 0.0, 20.0);
    let mut lab = Vec::new();
    let mut backup = Vec::new();
    for name in [
        "poweroff_primary_T10_N2",
        "poweroff_primary_T120_N2",
        "kill9_primary_T10_N2",
    ] {
        lab.extend(in_lab(name, "primary_return_running_s"));
        backup.extend(in_lab(name, "backup_back_to_standby_s"));
    }
    // Without those that met a backup that hung: they are another story.
    lab.retain(|t| *t < 20.0);
    agree("primary_return_running_s", &lab, &running);
    agree("backup_back_to_standby_s", &backup, &standby);
}

/// 5 of 14 give-backs by processes that had given back before, always the 4th.
#[test]
fn a_backup_hangs_after_repeated_failbacks() {
    let mut events = Vec::new();
    let times: Vec<String> = (0..10).map(|i| format!("\"{}s\"", 400 + 60 * i)).collect();
    for pair in times.chunks(2) {
        events.push((pair[0].as_str(), KILL));
        events.push((pair[1].as_str(), START));
    }
    let lab = Lab::new(DESIGN);
    let mut second = 0;
    let runs = lab.replay(&script("1100s", &events), REPLICATIONS);
    for timeline in &runs {
        let hung = timeline
            .first("slurm.hung", &["server2"], 0.0)
            .expect("sooner or later");
        let cycle = (0..5).find(|i| hung < timeline.fault(2 * i + 1) + 30.0);
        let cycle = cycle.expect("at a give-back");
        assert!(cycle == 1 || cycle == 3, "{cycle}");
        second += usize::from(cycle == 1);
        // The primary waits for it, and nobody answers meanwhile.
        let patience = control_of(timeline, 2 * cycle + 1, "server1");
        within(&[patience], 28.7, 45.0);
        assert!(timeline.members("slurm.responding", hung + 10.0).is_empty());
        // The next failure of the primary has no take-over at all.
        if cycle == 1 {
            let next = timeline.fault(4);
            assert!(timeline.members("slurm.controller", next + 59.0).is_empty());
            assert_eq!(timeline.members("slurm.hung", next + 59.0), ["server2"]);
        }
    }
    let share = second as f64 / runs.len() as f64;
    assert!((share - 0.17).abs() < 0.08, "{share}");
    let hung: Vec<f64> = in_lab("poweroff_primary_T10_N2", "primary_return_running_s")
        .into_iter()
        .filter(|t| *t > 20.0)
        .collect();
    within(&hung, 28.7, 29.3);
}

#[test]
fn an_operator_restart_recovers_a_hung_backup() {
    let set = [("protocol.slurm.give_back.hangs_at", "[1]")];
    let lab = Lab::with(DESIGN, &set);
    let events = [
        (r#""400s""#, KILL),
        (r#""500s""#, START),
        (
            r#""600s""#,
            "\"operator\"\nprotocol = \"slurm\"\naction = \"restart\"",
        ),
        (r#""700s""#, KILL),
    ];
    for timeline in lab.replay(&script("800s", &events), 20) {
        assert_eq!(timeline.members("slurm.hung", 599.0), ["server2"]);
        assert_eq!(timeline.members("slurm.standby", 650.0), ["server2"]);
        assert_eq!(timeline.members("slurm.controller", 799.0), ["server2"]);
    }
}

#[test]
fn a_takeover_without_the_state_directory_kills_all_jobs() {
    let lab = Lab::new(DESIGN);
    let both = [
        (r#"["400s", "400s"]"#, NO_FOLDER),
        (r#"["400s", "400s"]"#, OFF),
    ];
    let mut decided = Vec::new();
    for timeline in lab.replay(&script("500s", &both), REPLICATIONS) {
        decided.push(decision_of(&timeline, 0, "server2"));
        assert_eq!(timeline.members("slurm.forgetful", 499.0), ["server2"]);
        let at = timeline.first("slurm.jobs_killed", &["server2"], 400.0);
        let after = at.expect("killed") - timeline.fault(0) - control_of(&timeline, 0, "server2");
        within(&[after], 5.6, 5.9);
    }
    // Only the ping decides: 11.6 s less its age, because each round takes 0.2 s
    // longer. The lab's three trials had one phase: 11.6 s.
    within(&decided, 8.6, 11.61);
    assert!(quantile(&decided, 1.0) > 11.5);
    assert!(MEASURED.contains("state_folder_lost_with_primary,3,backup_result,decision 11.6 s"));
}

#[test]
fn slurmctld_crash_loops_without_the_state_directory_and_slurmdbd() {
    let design = DESIGN.replace(
        "[process.slurmctld]",
        "[process.slurmctld]\nrestart = \"on-failure\"\nrestart_delay = \"5s\"\nstart = \"1s\"",
    );
    let no_database = "\"kill\"\nprocess = \"slurmdbd\"\nnodes = [\"server2\"]";
    let events = [
        (r#""400s""#, NO_FOLDER),
        (r#""400s""#, no_database),
        (r#""400s""#, OFF),
        (
            r#""600s""#,
            "\"start\"\nprocess = \"folder\"\nnodes = [\"server2\"]",
        ),
    ];
    for timeline in Lab::new(&design).replay(&script("700s", &events), 20) {
        let tries = timeline.changes("proc.slurmctld").len();
        assert!(tries > 30, "{tries}");
        assert!(timeline.members("slurm.controller", 599.0).is_empty());
        assert_eq!(timeline.members("slurm.controller", 699.0), ["server2"]);
        assert_eq!(timeline.members("slurm.queueing", 699.0), ["server2"]);
        assert!(timeline.members("slurm.forgetful", 699.0).is_empty());
    }
}

#[test]
fn newer_slurm_refuses_takeover_without_state_and_is_otherwise_as_fast() {
    let set = [("protocol.slurm.unreadable_state", "\"refuse\"")];
    let lab = Lab::with(DESIGN, &set);
    let both = [(r#""400s""#, NO_FOLDER), (r#""400s""#, OFF)];
    for timeline in lab.replay(&script("5000s", &both), 20) {
        assert_eq!(timeline.changes("slurm.controller").len(), 2);
    }
    let late = decisions(&lab, &once("500s", OFF));
    within(&late, 8.0, 14.1);
    let by_release = [("protocol.slurm.release", "\"24.05\"")];
    assert_eq!(
        decisions(&Lab::with(DESIGN, &by_release), &once("500s", OFF)),
        late
    );
    // The folder comes back, and with it the decision.
    let back = "\"start\"\nprocess = \"folder\"\nnodes = [\"server2\"]";
    let events = [both[0], both[1], (r#""600s""#, back)];
    for timeline in lab.replay(&script("700s", &events), 20) {
        assert_eq!(timeline.members("slurm.controller", 650.0), ["server2"]);
    }
}

#[test]
fn an_earlier_backup_that_returns_takes_control_from_a_later_one() {
    let both = OFF.replace("[\"server1\"]", "[\"server1\", \"server2\"]");
    let back = "\"start\"\nnodes = [\"server2\"]";
    let events = [(r#""400s""#, both.as_str()), (r#""500s""#, back)];
    let lab = Lab::with(&of(4), &[FIXED]);
    for timeline in lab.replay(&script("700s", &events), 50) {
        assert_eq!(timeline.members("slurm.controller", 499.0), ["server3"]);
        let from = timeline
            .first_where("slurm.standby", 500.0, |m| {
                m.contains(&"server2".to_owned())
            })
            .expect("stands by");
        let moved = timeline
            .first("slurm.controller", &["server2"], from)
            .expect("takes control");
        within(&[moved - from], 10.0, 16.0);
        assert_eq!(
            timeline.members("slurm.standby", 699.0),
            ["server3", "server4"]
        );
    }
}

#[test]
fn an_unresponsive_node_is_set_down_and_stays_down_until_resumed() {
    let (off, on) = (
        OFF.replace("server1", "server2"),
        "\"start\"\nnodes = [\"server2\"]",
    );
    let resume = "\"operator\"\nprotocol = \"slurm\"\naction = \"resume\"";
    let events = [
        (r#""400s""#, off.as_str()),
        (r#""1000s""#, on),
        (r#""1500s""#, resume),
    ];
    let late = script("1600s", &events);
    let lab = Lab::new(DESIGN);
    for timeline in lab.replay(&late, 50) {
        let down = timeline.first("slurm.down", &["server2"], 400.0);
        within(&[down.expect("set DOWN") - 400.0], 200.0, 500.0);
        assert_eq!(timeline.members("slurm.compute", 1499.0), ["server1"]);
        assert_eq!(timeline.members("slurm.compute", 1599.0).len(), 2);
    }
    let quick = script("700s", &[(r#""400s""#, off.as_str()), (r#""410s""#, on)]);
    let cut = "\"partition\"\ngroups = [[\"server1\"], [\"server2\"]]";
    let silent = script("1600s", &[(r#""400s""#, cut), (r#""1000s""#, "\"heal\"")]);
    for (rule, after_silence, after_reboot) in [("0", 1, 1), ("1", 2, 1), ("2", 2, 2)] {
        let lab = Lab::with(DESIGN, &[("protocol.slurm.return_to_service", rule)]);
        for (script, at, expected) in [
            (&silent, 1499.0, after_silence),
            (&late, 1499.0, after_reboot),
            (&quick, 699.0, after_reboot),
        ] {
            for timeline in lab.replay(script, 5) {
                let there = timeline.members("slurm.compute", at).len();
                assert_eq!(there, expected, "{rule}, {script}");
            }
        }
    }
}

#[test]
fn an_accounting_outage_queues_records_and_keeps_the_controller_up() {
    let lab = Lab::with(DESIGN, &[("protocol.slurm.accounting", "\"proc.slurmd\"")]);
    let kill = "\"kill\"\nprocess = \"slurmd\"\nnodes = [\"server1\"]";
    for timeline in lab.replay(&script("500s", &[(r#""400s""#, kill)]), 2) {
        assert!(timeline.members("slurm.queueing", 399.0).is_empty());
        assert_eq!(timeline.members("slurm.queueing", 401.0), ["server1"]);
        assert_eq!(timeline.members("slurm.controller", 499.0), ["server1"]);
    }
}

#[test]
fn without_a_controller_commands_fail_fast_until_one_starts() {
    let both = KILL.replace("[\"server1\"]", "[\"server1\", \"server2\"]");
    let events = [(r#""400s""#, both.as_str()), (r#""500s""#, START)];
    for timeline in Lab::new(DESIGN).replay(&script("600s", &events), 10) {
        assert!(timeline.members("slurm.hanging", 499.0).is_empty());
        assert!(timeline.members("slurm.responding", 499.0).is_empty());
        let at = timeline
            .first("slurm.responding", &["server1", "server2"], 500.0)
            .expect("answers");
        assert_eq!(
            Some(at),
            timeline.first("slurm.controller", &["server1"], 500.0)
        );
    }
}

/// 3 cycles with T=4: 4.8 to 5.9 s, all of nearly one phase.
#[test]
fn takeover_time_with_a_4_s_timeout_matches_measurements() {
    let model = decisions(&Lab::with(DESIGN, &[(T, "\"4s\"")]), &once("500s", KILL));
    within(&model, 4.0, 6.1);
}

/// The message if the design is refused with this parameter.
fn refusal(path: &str, value: &str) -> Option<String> {
    support::refusal(DESIGN, &format!("protocol.slurm.{path}"), value)
}

#[test]
fn invalid_parameters_are_rejected_with_a_reason() {
    let wrong = [
        ("process", "\"slurmctl\"", "needs a process"),
        ("slurmd", "\"slurm\"", "needs a process"),
        ("slurmctld_timeout", "\"0s\"", "longer than zero"),
        ("slurmctld_timeout", "\"1500ms\"", "whole seconds"),
        ("tcp_timeout", "\"0s\"", "longer than zero"),
        ("return_to_service", "3", "3"),
        ("unreadable_state", "\"panic\"", "panic"),
        ("state", "\"proc.foldr\"", "proc.foldr"),
        ("compute", "\"proc.slurmd\"", "must name nodes"),
        ("give_back.hangs_at", "[0.5]", "sum to 1"),
    ];
    for (path, value, reason) in wrong {
        let message =
            refusal(path, value).unwrap_or_else(|| panic!("{path} = {value} was accepted"));
        assert!(message.contains(reason), "{path} = {value}: {message}");
    }
    assert_eq!(refusal("compute", "\"server2\""), None);
}

mod anything_goes {
    use super::*;
    use proptest::prelude::*;

    const SERVERS: [&str; 4] = ["server1", "server2", "server3", "server4"];
    const FAULTS: [&str; 17] = [
        KILL,
        START,
        CUT,
        "\"heal\"\nnodes = [\"server1\"]",
        OFF,
        "\"start\"\nnodes = [\"server1\"]",
        "\"kill\"\nprocess = \"slurmd\"\nnodes = [\"server1\"]",
        "\"start\"\nprocess = \"slurmd\"\nnodes = [\"server1\"]",
        "\"stop\"\nprocess = \"slurmctld\"\nnodes = [\"server1\"]",
        "\"stop\"\nnodes = [\"server1\"]",
        // From here on what can leave two controllers behind.
        "\"kill\"\nprocess = \"folder\"\nnodes = [\"server1\"]",
        "\"start\"\nprocess = \"folder\"\nnodes = [\"server1\"]",
        "\"freeze\"\nprocess = \"slurmctld\"\nnodes = [\"server1\"]",
        "\"thaw\"\nprocess = \"slurmctld\"\nnodes = [\"server1\"]",
        "\"freeze\"\nnodes = [\"server1\"]",
        "\"thaw\"\nnodes = [\"server1\"]",
        "\"operator\"\nprotocol = \"slurm\"\naction = \"restart\"",
    ];

    fn everybody(fault: &str) -> String {
        fault.replace("[\"server1\"]", &format!("{SERVERS:?}"))
    }

    fn chosen(faults: &[(usize, usize, u32)]) -> Vec<(u32, String)> {
        let on = |f: usize, node| FAULTS[f].replace("server1", &format!("server{node}"));
        let mut events: Vec<_> = faults.iter().map(|f| (f.2, on(f.0, f.1))).collect();
        events.sort();
        events
    }

    fn in_order(until: &str, events: &[(u32, String)]) -> String {
        let events: String = events
            .iter()
            .map(|(at, what)| format!("[[fault]]\nat = \"{at}ms\"\ndo = {what}\n"))
            .collect();
        format!("until = \"{until}\"\n{events}")
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 150, failure_persistence: None, ..ProptestConfig::default() })]
        #[test]
        fn only_the_primary_has_control_after_random_faults_and_a_restart(
            faults in proptest::collection::vec((0usize..17, 1usize..5, 0u32..200_000), 0..20),
            policy in prop_oneof![Just("\"empty\""), Just("\"refuse\"")],
        ) {
            let lab = Lab::with(&of(4), &[("protocol.slurm.unreadable_state", policy)]);
            let mut events = chosen(&faults);
            for index in [3, 15, 5, 13, 11, 7] {
                events.push((300_000, everybody(FAULTS[index])));
            }
            // Everybody starts anew, because nothing resolves two controllers.
            events.push((310_000, everybody(KILL)));
            events.push((311_000, everybody(START)));
            events.push((320_000, "\"operator\"\nprotocol = \"slurm\"\naction = \"resume\"".to_owned()));
            for timeline in lab.replay(&in_order("700s", &events), 2) {
                prop_assert_eq!(timeline.members("slurm.controller", 699.0), ["server1"]);
                prop_assert_eq!(timeline.members("slurm.standby", 699.0), ["server2", "server3", "server4"]);
                prop_assert_eq!(timeline.members("slurm.responding", 699.0), SERVERS);
                prop_assert_eq!(timeline.members("slurm.compute", 699.0), SERVERS);
                prop_assert!(timeline.changes("slurm.controller").iter().all(|(t, _)| *t < 400.0));
            }
        }

        /// After crashes and starts alone nobody has to start everything anew. Only a
        /// primary that starts during the 2 s of a take-over leaves two behind.
        #[test]
        fn the_primary_regains_control_after_crashes_without_an_operator(
            faults in proptest::collection::vec((0usize..10, 1usize..5, 0u32..200_000), 0..20),
        ) {
            let lab = Lab::with(&of(4), &[FIXED]);
            let faults: Vec<_> = faults.into_iter().filter(|(f, _, _)| ![2, 3].contains(f)).collect();
            let mut events = chosen(&faults);
            for index in [5, 1] {
                events.push((300_000, everybody(FAULTS[index])));
            }
            events.push((330_000, FAULTS[16].to_owned()));
            for timeline in lab.replay(&in_order("400s", &events), 2) {
                prop_assert!(timeline.members("slurm.controller", 329.0).contains(&"server1".to_owned()));
                prop_assert_eq!(timeline.members("slurm.controller", 399.0), ["server1"]);
                prop_assert_eq!(timeline.members("slurm.standby", 399.0).len(), 3);
            }
        }
    }
}
