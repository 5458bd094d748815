//! What the texts of the shipped exercises state, checked against the engine. After a failure,
//! correct the text as well as the test.

use super::exercise_grading::ask;
use quorate::lab::exercise::{named, shipped};
use serde_json::{Value, json};

/// The answer that each variation's explanation leads to. `A..B` bounds the seconds of all runs.
/// Saved results refer to these variations, so their order must not change.
const ANSWERS: &str = "\
one-server: 90..90 | 30..30 | 300..300
restart-or-repair: no | yes
address-moves: 2..4 | 4..7 | 10..16 | 20..31
nobody-looks: yes | no
address-returns: lb1 | lb2
redis-shards: no | yes | no
silent-node: no | yes | no | yes
majority: yes | no | yes | no | no
fourth-server: no | yes | no | yes
even-numbers: 0 | 3 | 0 | 4 | 4
witness: no | yes | yes | no
next-loss: server1 | none | server3
cut-off-from-users: yes | no | no
readers-and-writers: read-only | up | down | read-only
at-once: no | yes | yes | no
shut-down: 2 | 0 | 1 | 0
smaller-and-smaller: 0 | 2 | 2
sentinels: yes | no | no | yes
all-off: yes | no | no
back-but-no-member: no | yes | yes | no
two-masters: lb1, lb2 | lb2
minority-side: no | yes | no | yes
without-fencing: 2 | 1
who-shoots-whom: node1 | node2
wait-for-all: no | yes
first-brick: no | yes
leader-key: no | yes | yes | no
lost-writes: 2..2 | 0..0 | 5..5
replica-lag: 40..40 | 20..20 | 120..120
waiting-for-replica: no | yes | yes
in-sync: yes | no | no | yes
arbiter: no | yes | yes | no
frozen-server: no | yes
short-pause: 15..15 | 2..4 | 8..8
health-checks: 10..12 | 5..6 | 25..30 | 50..60
patient-client: 1051..1052 | 147..148 | 25..26 | 310..311
ask-the-replicas: 60..63 | 10..18 | 30..33 | 120..123
one-path: yes | yes | yes | no
one-server-nines: 3.0 nines | 2.0 nines | 4.0 nines
all-must-work: 1.0 nines | 1.5 nines | 0.6 nines
eight-nines: 3.2 nines | 4.0 nines | 3.5 nines | 5.0 nines
repair-time: 5.5 nines | 1.6 nines | 7.5 nines";

/// Exercise, variation, words of its texts, and the signal that bears them out: its name, a
/// second, and its nodes then.
const FACTS: &str = "\
restart-or-repair | 2 | back after five seconds | proc.nginx | 65.1 | [0]
frozen-server | 2 | costs five seconds | proc.nginx | 65.1 | [0]
nobody-looks | 1 | every two seconds | keepalived.demoted | 63.9 | []
nobody-looks | 1 | three failed health checks | keepalived.demoted | 66.1 | [0]
nobody-looks | 2 | does not move | vip | 660 | [0]
address-returns | 1 | a few seconds after it returns | vip | 670 | [0]
silent-node | 2 | on worker1 | k8s.app | 0 | [3]
silent-node | 3 | A StatefulSet waits | k8s.app | 1000 | []
at-once | 2 | within seconds | galera.writable | 70 | [1,2,3]
back-but-no-member | 2 | keeps accepting writes | group.writable | 61 | [0]
minority-side | 1 | including the leader | cluster.leader | 0 | [0]
minority-side | 1 | room2 elects a leader | cluster.writable | 300 | [1,2]
without-fencing | 2 | node2 reboots and waits | corosync.quorate | 120 | [0]
who-shoots-whom | 2 | That server reboots | node.up | 120 | [0,1]
who-shoots-whom | 2 | has no quorum | corosync.quorate | 120 | [1]
first-brick | 1 | rejects both reads and writes | files.readable | 660 | []
leader-key | 1 | read-only | pg.readable | 660 | [0,1,2]
arbiter | 1 | helps elect a primary | set.primary | 660 | [1]
in-sync | 2 | a new leader in either case | topic.leader | 660 | [1]
short-pause | 1 | lb2 never takes over | vip | 74.9 | [0]
one-path | 1 | That leaves 2 nodes | rabbit.running | 660 | [1,2]
one-path | 2 | No node pauses | rabbit.running | 660 | [0,1,2]
one-path | 4 | both nodes pause | rabbit.running | 660 | []";

fn numbers(text: &str) -> Vec<f64> {
    let words = text.split(|c: char| !c.is_ascii_digit() && c != '.');
    words.filter_map(|word| word.parse().ok()).collect()
}

fn frames(name: &str, variation: usize, faults: &Value, until_s: f64) -> Vec<Value> {
    let subject = json!({ "exercise": name, "variation": variation });
    let played =
        ask(json!({ "ask": "play", "subject": subject, "faults": faults, "until_s": until_s }));
    let mut frames = played["frames"]
        .as_array()
        .unwrap_or_else(|| panic!("{played}"))
        .clone();
    frames.retain(|frame| frame["t_s"].as_f64() <= Some(until_s));
    frames
}

fn latest(frames: &[Value], kind: &str, name: &str) -> Value {
    let found = frames.iter().rev().find_map(|frame| frame[kind].get(name));
    found.cloned().unwrap_or_default()
}

fn is_as_explained(name: &str, variation: usize, expected: &str) -> Result<(), String> {
    let bounds = expected.split_once("..");
    let said = bounds.map_or(expected, |(low, _)| low);
    let judged =
        ask(json!({ "ask": "answer", "name": name, "variation": variation, "said": said }));
    let check = |holds: bool, what: &str| {
        if holds {
            Ok(())
        } else {
            Err(format!("{name} {variation}, {what}: {judged}"))
        }
    };
    check(judged["correct"] == true, "verdict")?;
    let says = judged["says"].as_str().unwrap();
    if let Some((low, high)) = bounds {
        let bounds = numbers(low)[0]..=numbers(high)[0];
        return check(
            numbers(says).iter().all(|number| bounds.contains(number)),
            "seconds",
        );
    }
    check(says == expected, "answer")?;
    let exercise = named(name)?;
    let asked = json!(exercise.task(variation, "en")?.ask);
    if asked["what"] == "nines" {
        for language in ["en", "ko"] {
            let text = exercise.task(variation, language)?.explanation;
            let percent = numbers(text.rsplit_once('%').unwrap().0).pop().unwrap();
            check(
                (2.0 - percent.log10() - numbers(says)[0]).abs() < 0.06,
                &text,
            )?;
        }
    }
    let Some(service) = asked["service"].as_str() else {
        return Ok(());
    };
    let show = &judged["show"];
    let frames = frames(
        name,
        variation,
        &show["faults"],
        show["at_s"].as_f64().unwrap(),
    );
    let is_up = latest(&frames, "services", service)["state"] == "up";
    check(is_up == ["yes", "up", "none"].contains(&expected), "board")
}

#[test]
fn every_variation_has_its_explained_answer() {
    let mut wrong = Vec::new();
    for (name, exercise) in shipped().unwrap() {
        let row = ANSWERS
            .lines()
            .find_map(|row| row.strip_prefix(&format!("{name}: ")));
        let answers: Vec<&str> = row.expect(name).split(" | ").collect();
        assert_eq!(answers.len(), exercise.variations(), "{name}");
        assert!(
            answers.iter().any(|answer| *answer != answers[0]),
            "{name} can be copied"
        );
        for (index, expected) in answers.into_iter().enumerate() {
            wrong.extend(is_as_explained(name, index + 1, expected).err());
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn facts_stated_in_exercise_texts_match_the_simulation() {
    let mut wrong = Vec::new();
    for row in FACTS.lines() {
        let cells: Vec<&str> = row.split(" | ").collect();
        let [name, variation, words, signal, at_s, nodes] = cells[..] else {
            panic!("{row}");
        };
        let variation = variation.parse().unwrap();
        let task = named(name).unwrap().task(variation, "en").unwrap();
        let texts = [task.situation, task.explanation, task.rule].concat();
        let frames = frames(name, variation, &json!(task.faults), at_s.parse().unwrap());
        let found = latest(&frames, "signals", signal).to_string();
        if !texts.contains(words) || found != nodes {
            wrong.push(format!("{row}: {found}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
