//! The summaries and Korean timelines of `replay`, `explain --outage` and `exercise`.

use super::incidents::{CUT_PAIR, PAIR, script};
use super::{assert_colour, file, follow, korean, summary, unwrapped};
use crate::support::program::{run, succeeds};

const PATRONI: &str = "@patroni/three-nodes";
const PRIMARY_OFF: &str = "scenarios/patroni/faults/primary-off.toml";

/// Checks that a Korean text has no English words other than these.
pub(super) fn assert_no_english(text: &str, names: &[&str]) {
    let prose = text.lines().filter(|line| !line.starts_with("다음:"));
    let words = prose.flat_map(|line| line.split(|c: char| !c.is_ascii_alphabetic()));
    let allowed = ["", "s", "ms", "min", "h", "d", "details"];
    let mut english = words.filter(|word| !allowed.contains(word) && !names.contains(word));
    assert_eq!(english.next(), None, "{text}");
}

#[test]
fn a_replay_begins_with_the_outage_and_the_lost_writes() {
    let arguments = ["replay", PATRONI, PRIMARY_OFF];
    let text = summary(&arguments, 30);
    let verdict: Vec<&str> = text.lines().take(2).collect();
    assert!(
        verdict[0].starts_with("The Writes service was read-only for "),
        "{text}"
    );
    assert!(verdict[0].ends_with(" s and recovered."), "{text}");
    assert_eq!(verdict[1], "pg lost 10.0 ms of acknowledged writes.");
    for wanted in [
        "power off db1",
        "Writes: read-only",
        "leader key",
        "the state changes of each node",
    ] {
        assert!(unwrapped(&text).contains(wanted), "{wanted} in {text}");
    }
    assert!(!text.contains("node.up"), "{text}");
    follow(&text, &["--lost", "1", "--order", "0"]);
    assert_colour(&arguments);
    for flag in ["--details", "--all"] {
        let full = succeeds(&["replay", PATRONI, PRIMARY_OFF, flag]);
        assert!(
            full.contains("node.up = db2, db3") && full.contains("!! Lost writes"),
            "{full}"
        );
    }
}

#[test]
fn a_service_that_stays_down_has_its_display_name_and_a_reason() {
    let labelled = format!("{PAIR}label = {{ en = 'File share', ko = '파일 공유' }}\n");
    let (design, faults) = (
        file("labelled.toml", &labelled),
        script("labelled", CUT_PAIR),
    );
    let text = unwrapped(&summary(&["replay", &design, &faults], 30));
    assert!(
        text.starts_with("The File share service was down for"),
        "{text}"
    );
    assert!(
        text.contains("had not recovered when the script ended"),
        "{text}"
    );
    assert!(
        text.contains("Still down (File share): crm: fs1 and fs2 fenced each other"),
        "{text}"
    );
    let text = korean(&["replay", &design, &faults], 30);
    assert!(text.starts_with("파일 공유 서비스는"), "{text}");
    assert_no_english(&text, &["crm", "fs"]);
}

#[test]
fn a_replay_without_an_outage_reports_that_no_service_went_down() {
    let replica = script(
        "replica",
        r#"{ at = "60s", do = "stop", process = "postgres", nodes = ["db3"] }"#,
    );
    let text = summary(&["replay", PATRONI, &replica], 30);
    assert!(
        text.starts_with("No service went down during the 10.0 min"),
        "{text}"
    );
}

#[test]
fn only_a_long_script_gets_a_long_timeline() {
    let design =
        "schema = 1\nname = 'one'\nnode = [{ name = 'n' }]\nservice.s.up = 'any(node.up)'\n";
    let design = file("flapping.toml", design);
    let flapping = |steps: usize| {
        let step = |n: usize| {
            let verb = ["crash", "start"][n % 2];
            format!(
                r#"{{ at = "{}s", do = "{verb}", nodes = ["n"] }}"#,
                10 * (n + 1)
            )
        };
        script(
            &format!("flapping-{steps}"),
            &Vec::from_iter((0..steps).map(step)).join(","),
        )
    };
    let text = summary(&["replay", &design, &flapping(20)], 30);
    assert!(
        unwrapped(&text).contains("more entries and the state changes"),
        "{text}"
    );
    let text = summary(&["replay", &design, &flapping(40)], 110);
    assert_eq!(text.matches("Script").count(), 40, "{text}");
    assert!(!text.contains("more entries"), "{text}");

    let many = [
        "replay",
        "@full-copy/4-node",
        "scenarios/full-copy/faults/one-after-the-other.toml",
    ];
    assert!(summary(&many, 30).starts_with("7 of 8 services had an outage"));
    korean(&many, 30);
}

#[test]
fn several_runs_are_counted() {
    let arguments = ["replay", PATRONI, PRIMARY_OFF, "--replications", "5"];
    let text = unwrapped(&summary(&arguments, 30));
    assert!(
        text.starts_with("An outage occurred in 5 of 5 simulation runs, and"),
        "{text}"
    );
    assert!(
        text.contains("pg lost acknowledged writes in 5 runs"),
        "{text}"
    );
    assert!(text.contains("Writes 5 0 "), "{text}");
    assert_no_english(&korean(&arguments, 30), &["write", "pg"]);
}

#[test]
fn an_outage_begins_with_its_length_and_root_cause() {
    let arguments = ["explain", PATRONI, "--outage", "1", "--at-least", "20s"];
    let text = summary(&arguments, 30);
    assert!(
        text.starts_with("Outage 1 of the Writes service lasted "),
        "{text}"
    );
    for wanted in [
        "\nRoot cause: ",
        "Writes: up",
        "Longest step of the recovery",
    ] {
        assert!(text.contains(wanted), "{wanted} in {text}");
    }
    follow(&text, &["--outage", "1"]);
    let json = succeeds(&[&arguments[..], &["--format", "json"]].concat());
    assert!(
        json.contains("\"lost_writes\"") && text.contains("pg lost"),
        "{text}"
    );
}

#[test]
fn every_timeline_is_available_in_korean() {
    let names = [
        "db", "pg", "etcd", "write", "ttl", "net", "clients", "node", "up", "readable", "writable",
        "three", "Patroni", "nodes",
    ];
    // The assumptions name the profile, its parts and their distributions.
    let assumed = "MTBF MTTR y commodity server exponential lognormal weibull hang patroni postgres \
                   multi event network flap top of rack switch archive false WAL kB \
                   Restart on failure service postgresql use rewind true yml PostgreSQL";
    let names: Vec<&str> = names.into_iter().chain(assumed.split(' ')).collect();
    let faults = script(
        "korean",
        r#"{ at = "60s", do = "power_off", nodes = ["db1"] }"#,
    );
    let outage = ["explain", PATRONI, "--outage", "1", "--at-least", "20s"];
    for arguments in [&["replay", PATRONI, &faults][..], &outage] {
        assert_no_english(&korean(arguments, 30), &names);
        let full = run(&[arguments, &["--details", "--lang", "ko"]].concat());
        assert_no_english(&full.stdout, &names);
        assert!(full.stdout.contains("write: 읽기 전용"), "{}", full.stdout);
        assert!(!full.stderr.contains("영어"), "{}", full.stderr);
    }
    let asked = ["exercise", "majority", "--variation", "1", "--lang", "ko"];
    let text = run(&[&asked[..], &["--answer", "중단"]].concat()).stdout;
    assert!(text.contains("틀렸습니다. 정답: 예"), "{text}");
    let names = [
        "etcd", "cluster", "writable", "server", "net", "clients", "node", "up", "data",
    ];
    assert_no_english(&text, &names);
}

#[test]
fn a_round_of_maintenance_that_stalls_is_reported() {
    let design = file(
        "stalling.toml",
        r#"
schema = 1
name = "stalling"
node = [{ name = "web", count = 3 }]
maintenance.update = { every = "30d", do = "reboot", takes = "1min", check = "all(node.up)" }
service.site.up = "any(node.up)"
"#,
    );
    let round = r#"{ at = "60s", do = "maintain", name = "update" }"#;
    let crash = format!(r#"{round}, {{ at = "70s", do = "crash", nodes = ["web3"] }}"#);
    let (healthy, broken) = (
        script("whole-round", round),
        script("stalled-round", &crash),
    );
    let told = |faults: &str, more: &[&str]| {
        unwrapped(&summary(&[&["replay", &design, faults], more].concat(), 30))
    };
    for (more, ending) in [
        ("--replications=1", "still waits at the end"),
        ("--replications=3", "still waits at the end"),
        ("--set=maintenance.update.gives_up=2min", "is aborted"),
        (
            "--set=maintenance.update.gives_up=2h",
            "still waits at the end",
        ),
    ] {
        let text = told(&broken, &[more]);
        assert!(
            text.contains("the maintenance round update stalls") && text.contains(ending),
            "{text}"
        );
    }
    assert!(korean(&["replay", &design, &broken], 30).contains("진행이 멈춥니다"));
    // A node that is still booting at the end only delays the round.
    for more in ["--set=node.web.boot=0s", "--set=node.web.boot=1h"] {
        let text = told(&healthy, &[more]);
        assert!(!text.contains("stalls"), "{text}");
    }
}

#[test]
fn a_refusal_that_a_restart_has_ended_explains_no_later_outage() {
    let design = "schema = 1\nname = 'pair'\nnode = [{ name = 's', count = 2 }]\n\
                  process.app.start = '1s'\nservice.site.up = 'all(proc.app.accepting)'";
    let faults = "{ at = '30s', do = 'refuse', process = 'app' }, \
                  { at = '40s', do = 'restart', process = 'app', nodes = ['s'] }, \
                  { at = '60s', do = 'power_off', nodes = ['s1'] }";
    let (design, faults) = (file("refusal.toml", design), script("refusal", faults));
    let text = succeeds(&["replay", &design, &faults]);
    let (before, after) = text.split_once("power off s1").expect(&text);
    assert!(
        before.contains("refuses new connections [s1, s2]"),
        "{text}"
    );
    assert!(!after.contains("refuses"), "{text}");
}
