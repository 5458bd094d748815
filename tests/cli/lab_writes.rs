//! The writes and the timers that the lab draws on the cards.

use crate::lab_votes::ask;
use crate::support::program::{folder, succeeds};
use serde_json::{Value, json};

const UNTIL_S: f64 = 400.0;
/// Times are whole nanoseconds, so sums of them differ by less.
const TOLERANCE_S: f64 = 1e-6;

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

fn fault(at_s: u32, verb: &str, node: &str) -> String {
    format!("[[fault]]\nat = '{at_s}s'\ndo = '{verb}'\nnodes = ['{node}']\n")
}

fn script(faults: &[String]) -> String {
    format!("until = '{UNTIL_S}s'\n{}", faults.concat())
}

fn play(subject: &Value, faults: &[String]) -> Value {
    ask(&json!({ "ask": "play", "subject": subject, "faults": script(faults) }))
}

/// The spans of a write log at some time. A stream counts as a span without holders.
fn spans_at(log: &Value, now: f64) -> Vec<Value> {
    let (mut spans, mut streams) = (Vec::new(), &[][..]);
    let changes = list(&log["changes"]).iter();
    for change in changes.take_while(|change| number(&change["t_s"]) <= now) {
        spans.truncate(number(&change["keep"]) as usize);
        spans.extend_from_slice(list(&change["spans"]));
        streams = list(&change["streams"]);
    }
    spans.extend(streams.iter().map(
        |stream| json!({ "from_s": stream["from_s"], "until_s": now, "lost": stream["lost"] }),
    ));
    spans
}

/// The time in which any write was lost, of the mean shard of each system.
fn lost_in_logs(played: &Value, now: f64) -> f64 {
    let logs = list(&played["writes"]);
    let lost_in = |log: &Value| {
        let mut spans = spans_at(log, now);
        spans.retain(|span| span["lost"] == true);
        spans.sort_by(|a, b| number(&a["from_s"]).total_cmp(&number(&b["from_s"])));
        let (mut lost, mut counted_until) = (0.0, 0.0_f64);
        for span in &spans {
            let from = number(&span["from_s"]).max(counted_until);
            counted_until = counted_until.max(number(&span["until_s"]));
            lost += counted_until - from;
        }
        let shards = logs.iter().filter(|other| other["part"] == log["part"]);
        lost / shards.count() as f64
    };
    logs.iter().map(lost_in).sum()
}

#[track_caller]
fn assert_logs_agree_with_counter(played: &Value, context: &str) {
    let frames = list(&played["frames"]).iter();
    for frame in frames.filter(|frame| frame["harm"]["lost_s"].is_number()) {
        let (now, counter) = (number(&frame["t_s"]), number(&frame["harm"]["lost_s"]));
        let logged = lost_in_logs(played, now);
        assert!(
            (logged - counter).abs() < TOLERANCE_S,
            "{context} at {now} s: {logged} s in the logs, {counter} s counted"
        );
    }
}

/// Plays faults in a shipped design, and checks its only log against the counter and `replay`.
fn checked_log(design: &str, faults: &[String]) -> Value {
    let played = play(&json!({ "design": design }), faults);
    assert_logs_agree_with_counter(&played, design);
    let file = folder(&format!("lab-writes-{}", design.replace('/', "-"))).join("faults.toml");
    std::fs::write(&file, script(faults)).expect("is written");
    let (scenario, file) = (format!("@{design}"), file.to_str().expect("UTF-8"));
    let printed = succeeds(&["replay", &scenario, file, "--format", "json"]);
    let replay: Value = serde_json::from_str(&printed).expect("JSON");
    let systems = replay["data_loss"].as_object().expect("systems").values();
    let replayed: f64 = systems.filter_map(|it| it["lost_seconds"].as_f64()).sum();
    let logged = lost_in_logs(&played, UNTIL_S);
    assert!(
        (logged - replayed).abs() < TOLERANCE_S,
        "{logged} s in the log, {replayed} s in the replay"
    );
    let [log] = list(&played["writes"]) else {
        panic!("{}", played["writes"]);
    };
    log.clone()
}

fn lost_spans(log: &Value, now: f64) -> Vec<Value> {
    let spans = spans_at(log, now).into_iter();
    spans.filter(|span| span["lost"] == true).collect()
}

#[test]
fn an_asynchronous_failover_loses_the_writes_that_only_the_primary_had() {
    let faults = [fault(20, "power_off", "db1"), fault(100, "start", "db1")];
    let log = checked_log("patroni/three-nodes", &faults);
    let lag = number(&log["changes"][0]["streams"][0]["to"][1]["lag_s"]);
    let last_writes = |on: &[u16], lost: bool| json!({ "from_s": 20.0 - lag, "until_s": 20.0, "by": 0, "on": on, "lost": lost });
    assert!(lag > 0.0);
    assert_eq!(spans_at(&log, 21.0)[1], last_writes(&[0], false));
    assert_eq!(lost_spans(&log, 99.0), [last_writes(&[0], true)]);
    // The old primary has been rewound.
    assert_eq!(lost_spans(&log, UNTIL_S), [last_writes(&[], true)]);
}

#[test]
fn a_synchronous_failover_loses_nothing() {
    let log = checked_log("patroni/synchronous", &[fault(20, "power_off", "db1")]);
    assert!(lost_spans(&log, UNTIL_S).is_empty());
    let last = list(&log["changes"]).last().expect("a change");
    assert_ne!(number(&last["streams"][0]["by"]), 0.0);
}

#[test]
fn a_split_brain_has_two_histories_of_which_one_is_lost() {
    let cut = "[[fault]]\nat = '20s'\ndo = 'cut'\nlink = ['db1', 'db2']\n".to_owned();
    let promote = fault(30, "operator", "db2") + "action = 'promote'\n";
    let faults = [cut, promote, fault(90, "power_off", "db1")];
    let log = checked_log("patroni/repmgr", &faults);
    let at_one_minute =
        |span: &Value| (number(&span["from_s"])..number(&span["until_s"])).contains(&60.0);
    let histories = spans_at(&log, UNTIL_S).into_iter().filter(at_one_minute);
    let mut fates = Vec::from_iter(histories.map(|span| json!([span["by"], span["lost"]])));
    fates.sort_by_key(Value::to_string);
    assert_eq!(fates, [json!([0, true]), json!([1, false])]);
}

#[test]
fn the_logs_of_every_template_agree_with_the_counter() {
    let mut lossy_runs = 0;
    for template in list(&ask(&json!({ "ask": "menu" }))["templates"]) {
        let subject = json!({ "template": template["template"] });
        let nodes = &ask(&json!({ "ask": "open", "subject": subject }))["nodes"];
        let name = |node: &Value| nodes[number(node) as usize].as_str().expect("a name");
        for log in list(&play(&subject, &[fault(1, "start", name(&json!(0)))])["writes"]) {
            let (first, second) = (name(&log["nodes"][0]), name(&log["nodes"][1]));
            for [harm, repair] in [["power_off", "start"], ["cut", "heal"], ["freeze", "thaw"]] {
                let faults = [
                    fault(20, harm, first),
                    fault(150, repair, first),
                    fault(151, "power_off", second),
                ];
                let played = play(&subject, &faults);
                assert_logs_agree_with_counter(&played, &format!("{subject}, {harm}"));
                lossy_runs += usize::from(lost_in_logs(&played, UNTIL_S) > 0.0);
            }
        }
    }
    assert!(lossy_runs >= 10, "only {lossy_runs} runs lost writes");
}

#[test]
fn a_witness_stores_no_writes() {
    let galera = "schema = 1\nname = 'pair'\n\
                  node = [{ name = 'db', count = 2 }, { name = 'witness' }]\n\
                  process.mariadb.on = 'db'\nprocess.garbd.on = 'witness'\n\
                  protocol.galera = { kind = 'galera', arbitrators = 'garbd' }\n\
                  service.write.up = 'any(galera.writable)'";
    for subject in [
        json!({ "design": "patroni/two-and-witness" }),
        json!({ "design": "stores/mongodb-arbiter" }),
        json!({ "name": "pair", "text": galera }),
    ] {
        let nodes = &ask(&json!({ "ask": "open", "subject": subject }))["nodes"];
        let first = nodes[0].as_str().expect("a name");
        let played = play(&subject, &[fault(20, "power_off", first)]);
        let stores = list(&played["writes"]).iter().map(|log| &log["nodes"]);
        assert_eq!(Vec::from_iter(stores), [&json!([0, 1])], "{subject}");
    }
}

#[test]
fn a_timer_has_the_name_that_its_daemon_uses_and_runs_on_the_survivors() {
    for (template, node, name) in [
        ("patroni", "db1", "ttl"),
        ("galera", "db1", "evs.suspect_timeout"),
        ("pair", "server1", "master-down timer"),
    ] {
        let subject = json!({ "template": template });
        let nodes = list(&ask(&json!({ "ask": "open", "subject": subject }))["nodes"]).len();
        let played = play(&subject, &[fault(20, "power_off", node)]);
        let wait = list(&played["waits"]).iter().find(|it| it["name"] == name);
        assert_eq!(
            wait.expect(name)["runs_on"],
            Value::from_iter(1..nodes),
            "{name}"
        );
    }
}
