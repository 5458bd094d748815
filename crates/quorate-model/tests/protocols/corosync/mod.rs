//! Corosync against the laboratory: how long a new ring takes, and every outcome of the
//! quorum experiments.

mod gray;
mod vqsim;

use crate::support::{Lab, Timeline, agree, measured, refusal, within};

const TWO: &str = include_str!("corosync-membership-n2.csv");
const FOUR: &str = include_str!("corosync-membership-n4.csv");
const REPLICATIONS: u64 = 300;

/// A cluster of so many nodes with these parameters.
fn design(nodes: usize, parameters: &str) -> String {
    format!(
        r#"
schema = 1
name = "lab"
node = [ {{ name = "n", count = {nodes} }} ]
[process.corosync]
[process.qnetd]
on = "n1"
[service.cluster]
up = "any(corosync.quorate)"
[protocol.corosync]
kind = "corosync"
{parameters}
"#
    )
}

fn lab(nodes: usize, parameters: &str) -> Lab {
    Lab::new(&design(nodes, parameters))
}

/// A fault script of (when, what) and where it ends.
fn script(until: u64, faults: &[(&str, String)]) -> String {
    let faults: String = faults
        .iter()
        .map(|(at, what)| format!("[[fault]]\nat = {at}\n{what}\n"))
        .collect();
    format!("until = \"{until}s\"\n{faults}")
}

fn list(nodes: &[u8]) -> String {
    let names: Vec<String> = nodes.iter().map(|n| format!("\"n{n}\"")).collect();
    format!("[{}]", names.join(", "))
}

fn off(nodes: &[u8]) -> String {
    format!("do = \"power_off\"\nnodes = {}", list(nodes))
}

fn on(nodes: &[u8]) -> String {
    format!("do = \"start\"\nnodes = {}", list(nodes))
}

fn daemon(verb: &str, nodes: &[u8]) -> String {
    format!(
        "do = \"{verb}\"\nprocess = \"corosync\"\nnodes = {}",
        list(nodes)
    )
}

fn split(a: &[u8], b: &[u8]) -> String {
    format!("do = \"partition\"\ngroups = [{}, {}]", list(a), list(b))
}

fn heal() -> String {
    "do = \"heal\"".to_owned()
}

fn person(action: &str, nodes: &[u8]) -> String {
    format!(
        "do = \"operator\"\naction = \"{action}\"\nnodes = {}",
        list(nodes)
    )
}

/// Names of nodes.
fn names(nodes: &[u8]) -> Vec<String> {
    nodes.iter().map(|n| format!("n{n}")).collect()
}

/// Plays steps a minute apart and says who is quorate a second before the next one.
fn play(lab: &Lab, steps: &[(String, &[u8])]) {
    let at: Vec<String> = (0..steps.len())
        .map(|i| format!("\"{}s\"", 60 * (i + 1)))
        .collect();
    let faults: Vec<(&str, String)> = at
        .iter()
        .zip(steps)
        .map(|(at, (what, _))| (at.as_str(), what.clone()))
        .collect();
    let script = script(60 * (steps.len() as u64 + 1), &faults);
    for timeline in lab.replay(&script, 5) {
        for (number, (what, quorate)) in steps.iter().enumerate() {
            let at = 60.0 * (number as f64 + 2.0) - 1.0;
            assert_eq!(
                timeline.members("corosync.quorate", at),
                names(quorate),
                "after step {}: {what}",
                number + 1
            );
        }
    }
}

/// From a fault to the moment when no survivor counts the victim any more.
fn new_rings(nodes: usize, fault: &str) -> Vec<f64> {
    let faults = [(r#"["100s", "110s"]"#, fault.to_owned())];
    let lab = lab(nodes, "");
    lab.replay(&script(200, &faults), REPLICATIONS)
        .iter()
        .map(|t| {
            let from = t.fault(0);
            // With two nodes the survivor is alone; with more, the ring is not whole.
            let signal = if nodes == 2 { "alone" } else { "complete" };
            let there = |now: &[String]| now.is_empty() == (nodes > 2);
            let signal = format!("corosync.{signal}");
            t.first_where(&signal, from + 1e-6, there).expect("a ring") - from
        })
        .collect()
}

fn in_lab(text: &str, experiment: &str, metric: &str) -> Vec<f64> {
    measured(text, "value", |cell| {
        cell("experiment") == experiment && cell("metric") == metric
    })
}

#[test]
fn in_steady_state_nothing_happens() {
    for timeline in lab(4, "").replay("until = \"10000s\"", 2) {
        for signal in ["member", "quorate", "complete"] {
            let signal = format!("corosync.{signal}");
            assert_eq!(timeline.changes(&signal).len(), 1);
            assert_eq!(timeline.members(&signal, 1.0), names(&[1, 2, 3, 4]));
        }
        for signal in ["alone", "forming", "left"] {
            assert!(
                timeline
                    .members(&format!("corosync.{signal}"), 1.0)
                    .is_empty()
            );
        }
    }
}

#[test]
fn a_dead_member_is_removed_after_the_token_and_consensus_timeouts() {
    for (nodes, text, low, high) in [(2, TWO, 6.03, 6.62), (4, FOUR, 8.64, 9.48)] {
        for experiment in ["poweroff", "kill9"] {
            let what = match experiment {
                "poweroff" => off(&[2]),
                _ => daemon("kill", &[2]),
            };
            let model = new_rings(nodes, &what);
            within(&model, low, high);
            let lab = in_lab(text, experiment, "t_new_membership_first_s");
            within(&lab, low, high);
            agree(&format!("{experiment}, {nodes} nodes"), &lab, &model);
        }
    }
}

/// 18 trials: 7.36 to 8.03 s.
#[test]
fn three_nodes_add_the_token_coefficient_once() {
    within(&new_rings(3, &off(&[2])), 7.34, 8.05);
}

#[test]
fn a_graceful_stop_forms_a_new_ring_without_a_timeout() {
    for (nodes, text) in [(2, TWO), (4, FOUR)] {
        let model = new_rings(nodes, &daemon("stop", &[2]));
        let lab = in_lab(text, "graceful", "t_new_membership_first_s");
        agree(&format!("graceful, {nodes} nodes"), &lab, &model);
        within(&model, 0.2, 0.41);
    }
}

#[test]
fn both_sides_of_a_partition_form_their_rings_at_the_same_time() {
    let faults = [(r#"["100s", "110s"]"#, split(&[1, 2], &[3, 4, 5]))];
    for timeline in lab(5, "").replay(&script(200, &faults), 50) {
        // Both sides lose the same token; agreement takes up to 10 ms.
        let at = timeline.fault(0);
        let mut ends = Vec::new();
        for (time, now) in timeline.changes("corosync.forming") {
            if time > at + 1.0 && now.len() < 5 {
                ends.push(time);
            }
        }
        assert!(ends.last().expect("ends") - ends[0] < 0.011);
        assert!(timeline.members("corosync.forming", 199.0).is_empty());
    }
}

fn rejoins(nodes: usize, end: &str) -> Vec<f64> {
    let faults = [
        (r#"["100s", "110s"]"#, daemon(end, &[2])),
        (r#"["150s", "160s"]"#, daemon("start", &[2])),
    ];
    let all: Vec<u8> = (1..=nodes as u8).collect();
    let all = names(&all);
    let all: Vec<&str> = all.iter().map(String::as_str).collect();
    lab(nodes, "")
        .replay(&script(300, &faults), REPLICATIONS)
        .iter()
        .map(|t| {
            let from = t.fault(1);
            t.first("corosync.complete", &all, from).expect("joins") - from
        })
        .collect()
}

#[test]
fn a_member_comes_back_when_its_links_are_up() {
    for (nodes, text) in [(2, TWO), (4, FOUR)] {
        for experiment in ["poweroff", "kill9", "graceful"] {
            let end = if experiment == "graceful" {
                "stop"
            } else {
                "kill"
            };
            let model = rejoins(nodes, end);
            let lab = in_lab(text, experiment, "t_rejoin_membership_s");
            agree(
                &format!("rejoin after {experiment}, {nodes} nodes"),
                &lab,
                &model,
            );
        }
    }
    // Known by its range only: 2.7 to 4.2 s.
    let three = rejoins(3, "kill");
    let inside = three.iter().filter(|v| (2.3..4.5).contains(*v)).count();
    assert!(inside * 10 > three.len() * 8, "{three:?}");
}

/// Known by its range over two to four nodes: 2.7 to 6 s from the heal to the joint
/// membership.
#[test]
fn a_healed_partition_merges_within_seconds() {
    for (nodes, a, b) in [(2, vec![1], vec![2]), (4, vec![1, 2], vec![3, 4])] {
        let faults = [
            (r#"["100s", "110s"]"#, split(&a, &b)),
            (r#"["150s", "160s"]"#, heal()),
        ];
        let runs = lab(nodes, "");
        let runs = runs.replay(&script(200, &faults), REPLICATIONS);
        let mut heals: Vec<f64> = runs
            .iter()
            .map(|timeline| {
                let from = timeline.fault(1);
                let whole = |now: &[String]| now.len() == nodes;
                let at = timeline.first_where("corosync.complete", from, whole);
                at.expect("heals") - from
            })
            .collect();
        heals.sort_by(f64::total_cmp);
        within(&heals[..heals.len() * 9 / 10], 2.1, 5.5);
        within(&heals, 2.1, 6.6);
    }
}

/// `memb_state_consensus_timeout_expired`: who had joined is waited for once more.
#[test]
fn a_second_failure_during_gather_adds_another_consensus_timeout() {
    let after = |second: f64| {
        let second = format!("\"{second}s\"");
        let faults = [("\"100s\"", off(&[4])), (second.as_str(), off(&[3]))];
        lab(4, "quorum.votes = [3, 1, 1, 1]")
            .replay(&script(200, &faults), 100)
            .iter()
            .map(|t| {
                let at = t.first_where("corosync.forming", 100.001, |now| now.is_empty());
                at.expect("a ring") - 100.0
            })
            .collect::<Vec<f64>>()
    };
    // Before the token is missed, both go together.
    within(&after(103.0), 8.64, 9.48);
    // While the others gather, 5.16 s more.
    within(&after(106.0), 13.8, 14.65);
    // A ring that had formed without the first misses the second like any other.
    let apart = after(120.0);
    within(&apart, 8.64, 9.48);
}

#[test]
fn a_brief_network_cut_does_not_change_the_membership() {
    let faults = [
        ("\"100s\"", "do = \"cut\"\nnodes = [\"n2\"]".to_owned()),
        ("\"101.2s\"", heal()),
    ];
    for timeline in lab(2, "").replay(&script(200, &faults), 50) {
        assert_eq!(timeline.changes("corosync.complete").len(), 1);
        assert!(timeline.members("corosync.forming", 101.3).is_empty());
    }
}

#[test]
fn a_frozen_member_is_lost_and_comes_back() {
    let faults = [
        ("\"100s\"", daemon("freeze", &[3])),
        ("\"130s\"", daemon("thaw", &[3])),
    ];
    for timeline in lab(3, "").replay(&script(200, &faults), 20) {
        // It still believes what it knew.
        assert_eq!(
            timeline.members("corosync.quorate", 129.0),
            names(&[1, 2, 3])
        );
        assert_eq!(timeline.members("corosync.member", 129.0), names(&[1, 2]));
        assert!(timeline.members("corosync.complete", 129.0).is_empty());
        assert_eq!(
            timeline.members("corosync.complete", 140.0),
            names(&[1, 2, 3])
        );
    }
}

// The experiments with votequorum, most of them done three times each on the real daemon.

#[test]
fn two_node_is_quorate_on_both_sides() {
    for more in ["", "quorum.wait_for_all = \"off\""] {
        let lab = lab(2, &format!("quorum.two_node = true\n{more}"));
        play(
            &lab,
            &[
                (split(&[1], &[2]), &[1, 2]),
                (heal(), &[1, 2]),
                (off(&[1]), &[2]),
            ],
        );
    }
}

#[test]
fn wait_for_all_blocks_a_lone_node_until_an_operator_overrides_it() {
    let two_node = lab(2, "quorum.two_node = true");
    for help in ["expected_votes", "cancel_wait_for_all"] {
        play(
            &two_node,
            &[
                (off(&[1, 2]), &[]),
                (on(&[1]), &[]),
                (person(help, &[1]), &[1]),
            ],
        );
    }
    // Both are up but do not see each other: both wait.
    play(
        &two_node,
        &[
            (off(&[1, 2]), &[]),
            (split(&[1], &[2]), &[]),
            (on(&[1, 2]), &[]),
            (heal(), &[1, 2]),
        ],
    );
    // A single node that reboots while its peer is down.
    play(
        &two_node,
        &[
            (off(&[2]), &[1]),
            (daemon("restart", &[1]), &[]),
            (on(&[2]), &[1, 2]),
        ],
    );
}

#[test]
fn without_wait_for_all_isolated_nodes_are_quorate_at_startup() {
    let lab = lab(2, "quorum.two_node = true\nquorum.wait_for_all = \"off\"");
    play(
        &lab,
        &[
            (off(&[1, 2]), &[]),
            (on(&[1]), &[1]),
            (off(&[1]), &[]),
            (split(&[1], &[2]), &[]),
            (on(&[1, 2]), &[1, 2]),
        ],
    );
}

#[test]
fn default_quorum_needs_a_strict_majority_of_expected_votes() {
    play(&lab(2, ""), &[(off(&[2]), &[])]);
    play(
        &lab(3, ""),
        &[
            (split(&[1], &[2, 3]), &[2, 3]),
            (heal(), &[1, 2, 3]),
            (off(&[1]), &[2, 3]),
            (off(&[2]), &[]),
        ],
    );
    let four = lab(4, "");
    play(&four, &[(split(&[1, 2], &[3, 4]), &[])]);
    play(&four, &[(off(&[3, 4]), &[])]);
    play(&four, &[(off(&[4]), &[1, 2, 3]), (off(&[3]), &[])]);
    // Expected votes do not fall with an orderly stop.
    play(
        &four,
        &[
            (daemon("stop", &[4]), &[1, 2, 3]),
            (daemon("stop", &[3]), &[]),
        ],
    );
    play(&four, &[(split(&[1], &[2, 3, 4]), &[2, 3, 4])]);
}

#[test]
fn last_man_standing_survives_sequential_failures_down_to_two_nodes() {
    let lab = lab(4, "quorum.last_man_standing = true");
    play(
        &lab,
        &[
            (off(&[4]), &[1, 2, 3]),
            (off(&[3]), &[1, 2]),
            (off(&[2]), &[]),
        ],
    );
    play(&lab, &[(off(&[3, 4]), &[])]);
    play(&lab, &[(split(&[1, 2], &[3, 4]), &[])]);
}

/// The window counts from the new ring: losses 3 s apart are one for the token, and
/// losses 14 s apart are detected within 10 s of each other's ring.
#[test]
fn the_last_man_standing_window_starts_at_the_new_ring() {
    let lab = lab(4, "quorum.last_man_standing = true");
    for (second, quorate) in [("\"103s\"", 0), ("\"108s\"", 0), ("\"114s\"", 2)] {
        let faults = [("\"100s\"", off(&[4])), (second, off(&[3]))];
        for timeline in lab.replay(&script(200, &faults), 30) {
            let now = timeline.members("corosync.quorate", 199.0);
            assert_eq!(now.len(), quorate, "{second}");
        }
    }
}

#[test]
fn last_man_standing_with_a_tie_breaker_needs_the_lowest_node_id() {
    let lab = lab(
        4,
        "quorum.last_man_standing = true\nquorum.auto_tie_breaker = true",
    );
    play(
        &lab,
        &[
            (off(&[4]), &[1, 2, 3]),
            (off(&[3]), &[1, 2]),
            (off(&[2]), &[1]),
        ],
    );
    play(
        &lab,
        &[
            (off(&[1]), &[2, 3, 4]),
            (off(&[2]), &[3, 4]),
            (off(&[3]), &[]),
        ],
    );
}

#[test]
fn auto_tie_breaker_favours_the_side_with_the_lowest_node_id() {
    let four = lab(4, "quorum.auto_tie_breaker = true");
    play(&four, &[(split(&[1, 2], &[3, 4]), &[1, 2])]);
    play(&four, &[(split(&[2, 3], &[1, 4]), &[1, 4])]);
    play(&four, &[(off(&[3, 4]), &[1, 2]), (off(&[2]), &[])]);
    play(&four, &[(off(&[1, 2]), &[])]);
    play(&four, &[(off(&[1, 3]), &[])]);
    let two = lab(2, "quorum.auto_tie_breaker = true");
    play(&two, &[(off(&[2]), &[1])]);
    play(&two, &[(off(&[1]), &[])]);
    // At the start there is no tie to break.
    play(&two, &[(off(&[1, 2]), &[]), (on(&[1]), &[])]);
    play(
        &four,
        &[
            (off(&[1, 2, 3, 4]), &[]),
            (on(&[1, 2]), &[]),
            (on(&[3]), &[1, 2, 3]),
        ],
    );
    let list = lab(
        4,
        "quorum.auto_tie_breaker = true\nquorum.auto_tie_breaker_node = \"n3 n1\"",
    );
    play(&list, &[(split(&[1, 2], &[3, 4]), &[3, 4])]);
}

const FFSPLIT: &str = "qdevice.algorithm = \"ffsplit\"";
const LMS: &str = "qdevice.algorithm = \"lms\"";

/// qnetd runs on a machine of its own, which is switched and cut like any other.
fn with_qnetd(nodes: usize, parameters: &str) -> Lab {
    let at_q = "on = \"n\"\nqdevice.host = \"q\"\nqdevice.host_process = \"qnetd\"";
    let text = design(nodes, &format!("{at_q}\n{parameters}"))
        .replace("on = \"n1\"", "on = \"q\"")
        .replace("[process.corosync]", "[process.corosync]\non = \"n\"")
        .replace(" } ]", " }, { name = \"q\" } ]");
    Lab::new(&text)
}

fn qnetd(verb: &str) -> String {
    format!("do = \"{verb}\"\nnodes = [\"q\"]")
}

/// A split in which one side, or both, still see qnetd.
fn split_seen(a: &[u8], b: &[u8], seen: &[u8]) -> String {
    let links: String = a
        .iter()
        .flat_map(|x| b.iter().map(move |y| (*x, *y)))
        .map(|(x, y)| {
            format!("\n[[fault]]\nat = \"60s\"\ndo = \"cut\"\nlink = [\"n{x}\", \"n{y}\"]")
        })
        .collect();
    let cut: String = a
        .iter()
        .chain(b)
        .filter(|n| !seen.contains(n))
        .map(|n| format!("\n[[fault]]\nat = \"60s\"\ndo = \"cut\"\nlink = [\"n{n}\", \"q\"]"))
        .collect();
    let text = format!("{links}{cut}");
    // The first table header is written by whoever makes the script.
    text.trim_start_matches("\n[[fault]]\nat = \"60s\"\n")
        .to_owned()
}

/// Does somebody lose quorum between two times who has it at the end?
fn has_gap(timeline: &Timeline<'_>, from: f64, to: f64) -> bool {
    let last = timeline.members("corosync.quorate", to);
    timeline
        .changes("corosync.quorate")
        .iter()
        .filter(|(at, _)| (from..to).contains(at))
        .any(|(_, now)| last.iter().any(|name| !now.contains(name)))
}

#[test]
fn ffsplit_gives_its_vote_to_one_half() {
    for nodes in [2, 4] {
        let lab = with_qnetd(nodes, FFSPLIT);
        let (a, b): (&[u8], &[u8]) = if nodes == 2 {
            (&[1], &[2])
        } else {
            (&[1, 2], &[3, 4])
        };
        let all: Vec<u8> = [a, b].concat();
        play(&lab, &[(split_seen(a, b, &all), a)]);
        // The side that does not see qnetd loses.
        play(&lab, &[(split_seen(a, b, b), b)]);
        play(&lab, &[(off(a), b), (on(a), &all), (off(b), a)]);
        for (lost, rest) in [(a, b), (b, a)] {
            let faults = [("\"60s\"", off(lost))];
            for timeline in lab.replay(&script(120, &faults), 30) {
                assert_eq!(timeline.members("corosync.quorate", 119.0), names(rest));
                assert!(!has_gap(&timeline, 60.0, 119.0), "no gap was seen");
            }
        }
        // qnetd alone changes nothing, but it costs a vote.
        let survivors: &[u8] = if nodes == 2 { &[] } else { &[1, 2, 3] };
        play(
            &lab,
            &[(qnetd("power_off"), &all), (off(&[nodes as u8]), survivors)],
        );
        // No wait for all: half of a dead cluster starts alone.
        play(&lab, &[(off(&all), &[]), (on(b), b)]);
    }
    play(&with_qnetd(4, FFSPLIT), &[(off(&[2, 3, 4]), &[])]);
}

/// Two sides never hold the vote together: no is said before yes.
#[test]
fn ffsplit_leaves_one_side_quorate_within_100_ms_of_the_new_rings() {
    let lab = with_qnetd(4, FFSPLIT);
    let faults = [("\"60s\"", split_seen(&[1, 2], &[3, 4], &[1, 2, 3, 4]))];
    for timeline in lab.replay(&script(120, &faults), 50) {
        // Reports may be 50 ms apart, and rings 10 ms.
        let ring = timeline
            .first_where("corosync.complete", 60.001, |now| now.is_empty())
            .expect("rings");
        let end = timeline
            .first("corosync.quorate", &["n1", "n2"], ring)
            .expect("one side");
        within(&[end - ring], 0.0, 0.1);
    }
}

#[test]
fn lms_keeps_a_single_survivor_quorate() {
    let lab = with_qnetd(4, LMS);
    play(&lab, &[(off(&[3, 4]), &[1, 2]), (off(&[2]), &[1])]);
    play(&lab, &[(off(&[1, 2]), &[3, 4]), (off(&[3]), &[4])]);
    // 3 of 7 votes without the device.
    play(
        &lab,
        &[(qnetd("power_off"), &[1, 2, 3, 4]), (off(&[4]), &[])],
    );
    play(
        &lab,
        &[(split_seen(&[1, 2], &[3, 4], &[1, 2, 3, 4]), &[1, 2])],
    );
}

/// 2 of 3 trials: both sides called themselves quorate for about 2 s. A member whose
/// report finds the others' old ones is answered a quarter of a heartbeat later.
#[test]
fn a_split_under_lms_may_have_two_quorate_sides_for_two_seconds() {
    let lab = with_qnetd(4, LMS);
    let faults = [("\"60s\"", split_seen(&[1, 2], &[3, 4], &[1, 2, 3, 4]))];
    let runs = lab.replay(&script(120, &faults), 100);
    let overlaps: Vec<f64> = runs
        .iter()
        .map(|timeline| {
            let ring = timeline
                .first_where("corosync.complete", 60.001, |now| now.is_empty())
                .expect("rings");
            let end = timeline
                .first("corosync.quorate", &["n1", "n2"], ring)
                .expect("one side");
            end - ring
        })
        .collect();
    within(&overlaps, 0.0, 2.2);
    let long = overlaps.iter().filter(|o| **o > 1.9).count();
    assert!(long > overlaps.len() / 3, "{long} of {}", overlaps.len());
}

/// A new ring waits for its device, and tells nobody meanwhile, until the device notices that qnetd
/// is silent: 8 to 16 s after the cut.
#[test]
fn a_node_cut_off_from_qnetd_reports_quorum_loss_late() {
    let lab = with_qnetd(4, FFSPLIT);
    let faults = [("\"60s\"", "do = \"cut\"\nnodes = [\"n4\"]".to_owned())];
    let told: Vec<f64> = lab
        .replay(&script(200, &faults), 100)
        .iter()
        .map(|timeline| {
            let told = timeline.first("corosync.quorate", &["n1", "n2", "n3"], 60.0);
            told.expect("told") - 60.0
        })
        .collect();
    within(&told, 8.64, 16.0);
    let late = told.iter().filter(|told| **told > 9.48).count();
    assert!(late > told.len() / 2, "{late} of {}", told.len());
}

#[test]
fn invalid_parameters_are_rejected_with_a_reason() {
    let four = design(4, "qdevice.algorithm = \"lms\"");
    for (path, value, part) in [
        (
            "corosync.quorum.last_man_standing",
            "true",
            "disables the device",
        ),
        (
            "corosync.quorum.auto_tie_breaker",
            "true",
            "disables the device",
        ),
        (
            "corosync.quorum.two_node",
            "true",
            "two_node with 4 members",
        ),
        ("corosync.quorum.votes", "[1, 1]", "2 numbers for 4 members"),
        ("corosync.quorum.votes", "0", "3 votes in all"),
        ("corosync.hold", "\"20s\"", "shorter than the token"),
        ("corosync.process", "\"qnetd\"", "does not run its process"),
        ("corosync.qdevice.tie_breaker", "\"n9\"", "no member `n9`"),
    ] {
        let message = refusal(&four, path, value).unwrap_or_else(|| panic!("{path} = {value}"));
        assert!(message.contains(part), "{path} = {value}: {message}");
    }
    let odd = design(
        3,
        "quorum.auto_tie_breaker = true\nquorum.wait_for_all = \"on\"",
    );
    let message = refusal(&odd, "corosync.quorum.wait_for_all", "\"off\"").expect("refused");
    assert!(message.contains("odd number"), "{message}");
    let lms = design(4, "quorum.last_man_standing = true");
    let message = refusal(&lms, "corosync.quorum.votes", "2").expect("refused");
    assert!(message.contains("one vote each"), "{message}");
}
