//! A shortened timeline does not contradict its verdict, and the verdict counts what repeats.

use super::incidents::{CUT_PAIR, PAIR, script};
use super::*;
use crate::support::program::succeeds;

const FENCE_LOOP: [&str; 3] = [
    "replay",
    "scenarios/pacemaker-drbd/with-fencing.toml",
    "scenarios/pacemaker-drbd/faults/partition.toml",
];

#[test]
fn a_fence_loop_is_counted_and_each_service_ends_as_the_verdict_says() {
    let details = succeeds(&[&FENCE_LOOP[..], &["--details"]].concat());
    let text = summary(&FENCE_LOOP, 30);
    let fencings = details.matches("!! Fencing").count();
    let outages = details.matches("=> web: down").count();
    for wanted in [
        &format!("Nodes were fenced {fencings} times: node1 ("),
        &format!("Recovered: Web site (5.66 min in {outages} outages)"),
        "operators and repairs act only when the script says so",
        "restore the network",
    ] {
        assert!(unwrapped(&text).contains(wanted), "{wanted} in {text}");
    }
    for (service, state) in [("Web site: ", "up"), ("Write durability: ", "down")] {
        let (_, last) = text.rsplit_once(service).expect("a change");
        assert!(last.starts_with(state), "{text}");
    }
    let gaps = text.lines().filter_map(|line| {
        let (_, count) = line.trim().strip_prefix("...")?.split_once('(')?;
        count.split(' ').next()?.parse::<usize>().ok()
    });
    let total = format!("shows {} more entries", gaps.sum::<usize>());
    assert!(unwrapped(&text).contains(&total), "{text}");
    assert!(korean(&FENCE_LOOP, 30).contains("회 펜싱되었습니다"));

    let several = summary(&[&FENCE_LOOP[..], &["--replications", "2"]].concat(), 30);
    assert!(several.contains("fenced more than once in"), "{several}");
}

#[test]
fn a_node_that_is_off_does_not_fence() {
    let (design, faults) = (file("late.toml", PAIR), script("late", CUT_PAIR));
    let text = unwrapped(&summary(&["replay", &design, &faults], 30));
    let late = "fs1 is powered off by a fencing request that fs2 issued before going down";
    assert!(text.contains(late), "{text}");
    assert!(!text.contains("operators"), "the design has none: {text}");
}

#[test]
fn only_servers_that_can_run_a_service_are_counted() {
    let design = "schema = 1\nname = 'paying'\n\
        node = [{ name = 'app', count = 3, mtbf = '30d', mttr = '8h' },\
        { name = 'payments', mtbf = '1y', mttr = '1h' }]\n\
        service.pay.up = 'any(app & node.up) and any(payments & node.up)'\n";
    let design = file("paying.toml", design);
    let text = unwrapped(&summary(&["explore", &design], 30));
    assert!(text.contains("are down (1 of 1)"), "{text}");
}
