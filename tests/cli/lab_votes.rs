//! The roles, votes, messages and harm that the lab reports.

use quorate::lab::request::answer;
use serde_json::{Value, json};

pub fn ask(question: &Value) -> Value {
    let answer: Value = serde_json::from_str(&answer(&question.to_string())).expect("JSON");
    assert!(answer["error"].is_null(), "{question}: {answer}");
    answer
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A design, and its state as the frames accumulate.
struct Board {
    subject: Value,
    bench: Value,
}

impl Board {
    fn open(subject: Value) -> Board {
        let bench = ask(&json!({ "ask": "open", "subject": subject }));
        Board { subject, bench }
    }

    /// Plays faults (second, verb, node), calls `check` at each moment and returns the last.
    fn play(&self, faults: &[(usize, &str, usize)], check: &mut dyn FnMut(&Value)) -> Value {
        let mut script = format!("until = '{}s'\n", faults[faults.len() - 1].0 + 90);
        for (at, verb, node) in faults {
            let node = &self.bench["nodes"][node];
            script += &format!("[[fault]]\nat = '{at}s'\ndo = '{verb}'\nnodes = [{node}]\n");
        }
        let played = ask(&json!({ "ask": "play", "subject": self.subject, "faults": script }));
        let mut moment = Value::Null;
        for frame in list(&played["frames"]) {
            for table in [
                "signals", "services", "roles", "votes", "messages", "serving", "harm",
            ] {
                for (key, value) in frame[table].as_object().into_iter().flatten() {
                    moment[table][key] = value.clone();
                }
            }
            check(&moment);
        }
        moment
    }
}

fn after(template: &str, nodes: usize, faults: &[(usize, &str, usize)]) -> Value {
    Board::open(json!({ "template": template, "nodes": nodes })).play(faults, &mut |_| {})
}

/// Votes, total, needed and verdict of each side of the first meter.
fn meter(moment: &Value) -> Value {
    let sides = list(&moment["votes"]["0"]).iter();
    sides
        .map(|side| {
            json!([
                side["votes"],
                side["total"],
                side["needed"],
                side["quorate"]
            ])
        })
        .collect()
}

#[test]
fn each_side_of_a_partition_counts_its_own_votes() {
    let end = after("etcd", 3, &[(10, "cut", 0)]);
    assert_eq!(meter(&end), json!([[2, 3, 2, true], [1, 3, 2, false]]));
    assert_eq!(end["serving"]["write"], json!([1, 2]));
    let leader = &end["signals"]["cluster.leader"][0];
    assert_eq!(end["roles"]["0"][leader.to_string()]["says"], "leader");
    let heartbeats = list(&end["messages"]["cluster"]["heartbeats"]);
    assert!(heartbeats.len() == 2 && heartbeats.iter().all(|pair| pair[0] == *leader));
    assert_eq!(end["harm"]["lost_s"], 0.0);
}

#[test]
fn a_dynamic_quorum_shrinks_only_while_it_holds() {
    let in_turn = [(10, "power_off", 0), (100, "power_off", 1)];
    assert_eq!(
        meter(&after("galera", 4, &in_turn)),
        json!([[2, 2, 2, true]])
    );
    assert_eq!(
        meter(&after("etcd", 4, &in_turn)),
        json!([[2, 4, 3, false]])
    );
    let at_once = [(10, "power_off", 0), (10, "power_off", 1)];
    assert_eq!(
        meter(&after("galera", 4, &at_once)),
        json!([[2, 4, 3, false]])
    );
}

#[test]
fn lost_writes_and_split_brain_are_unknown_without_write_tracking() {
    let board = Board::open(json!({ "design": "textbook/two-of-three" }));
    let end = board.play(&[(10, "power_off", 0)], &mut |_| {});
    assert_eq!(meter(&end), json!([[2, 3, 2, true]]));
    assert_eq!(
        end["harm"],
        json!({ "losses": null, "lost_s": null, "losing": 0.0, "split_brain": null })
    );
}

#[test]
fn special_quorum_rules_apply_and_are_named() {
    let (cut, half) = (
        [(10, "cut", 1)],
        [(10, "power_off", 1), (10, "power_off", 2)],
    );
    let in_turn = [(10, "power_off", 3), (60, "power_off", 2)];
    let corosync = |option: &str| format!("kind = 'corosync'\nquorum.{option} = true");
    let cases = [
        (
            2,
            corosync("two_node"),
            &cut[..],
            json!([[1, 2, 1, true], [1, 2, 1, true]]),
            "two_node",
        ),
        (
            2,
            corosync("auto_tie_breaker"),
            &cut[..],
            json!([[1, 2, 2, true], [1, 2, 2, false]]),
            "auto_tie_breaker",
        ),
        (
            4,
            corosync("last_man_standing"),
            &in_turn[..],
            json!([[2, 2, 2, true]]),
            "last_man_standing",
        ),
        (
            4,
            "kind = 'gluster'".to_owned(),
            &half[..],
            json!([[2, 4, 3, true]]),
            "first brick",
        ),
    ];
    for (nodes, protocol, faults, sides, rule) in cases {
        let text = format!(
            "schema = 1\nname = 't'\n[[node]]\nname = 'n'\ncount = {nodes}\n[process.d]\n\
             [protocol.p]\nprocess = 'd'\n{protocol}\n[service.s]\nup = 'any(node.up)'\n"
        );
        let end = Board::open(json!({ "name": "t", "text": text })).play(faults, &mut |_| {});
        assert_eq!(meter(&end), sides, "{rule}");
        assert!(
            end["votes"]["0"][0]["note"].to_string().contains(rule),
            "{end}"
        );
    }
}

#[test]
fn a_replaced_master_loses_writes_until_it_is_demoted() {
    // Without a path, a client may write to any master.
    let text = "schema = 1\nname = 't'\nnode = [{ name = 'r', count = 3 }]\n\
                process = { redis_server = {}, redis_sentinel = {} }\n\
                protocol.sentinel.kind = 'redis_sentinel'\nservice.s.up = 'any(sentinel.writable)'";
    let board = Board::open(json!({ "name": "t", "text": text }));
    let mut was_split = false;
    let end = board.play(&[(10, "freeze", 0), (100, "thaw", 0)], &mut |moment| {
        let is_stale = !list(&moment["signals"]["sentinel.stale"]).is_empty();
        assert_eq!(moment["harm"]["split_brain"], is_stale);
        assert_eq!(moment["harm"]["losing"], f64::from(is_stale));
        was_split |= is_stale;
    });
    assert!(
        was_split && end["harm"]["lost_s"].as_f64() > Some(1.0),
        "{end}"
    );
    assert_eq!(end["harm"]["losses"], 2);
}

/// For each system, a signal that only nodes with quorum are in.
const NEEDS_QUORUM: [(&str, &str); 7] = [
    ("Raft", "committing"),
    ("MariaDB Galera", "writable"),
    ("MySQL Group", "online"),
    ("Corosync", "quorate"),
    ("GlusterFS", "writable"),
    ("Windows", "member"),
    ("Dynamic", "primary"),
];

fn check_side(side: &Value, moment: &Value, needs_quorum: &[Value], context: &str) {
    let number = |value: &Value| value.as_u64().expect("a number");
    let quorate = side["quorate"] == true;
    let note = side["note"].as_str().unwrap_or_default();
    let is_enough = number(&side["votes"]) >= number(&side["needed"]);
    assert!(
        quorate == is_enough || !note.is_empty(),
        "{context}: {side}"
    );
    for voter in list(&side["voters"]) {
        let runs = list(&moment["signals"]["node.up"]).contains(&voter["node"]);
        assert!(
            runs || voter["counts"] == false || !voter["says"].is_null(),
            "{context}: {side}"
        );
    }
    let is_pending = note.contains("not yet") || note.contains("decided again");
    let works = list(&side["nodes"])
        .iter()
        .any(|node| needs_quorum.contains(node));
    assert!(quorate || !works || is_pending, "{context}: {side}");
}

fn check_moment(bench: &Value, moment: &Value, context: &str) {
    for (index, daemon) in list(&bench["daemons"]).iter().enumerate() {
        for node in list(&daemon["nodes"]) {
            let role = &moment["roles"][index.to_string()][node.to_string()];
            let is_up = list(&moment["signals"]["node.up"]).contains(node);
            assert!(
                role["says"].is_string() && (is_up || role["tone"] == "bad"),
                "{context}: {daemon} {role}"
            );
        }
    }
    for (index, quorum) in list(&bench["quorums"]).iter().enumerate() {
        let name = quorum["protocol"].as_str().unwrap_or_default();
        let protocol = list(&bench["protocols"])
            .iter()
            .find(|protocol| protocol["name"] == name);
        let system = protocol
            .and_then(|protocol| protocol["system"].as_str())
            .unwrap_or_default();
        let signal = NEEDS_QUORUM
            .iter()
            .find(|rule| system.starts_with(rule.0))
            .map_or("", |rule| rule.1);
        let sides = list(&moment["votes"][index.to_string()]);
        for side in sides {
            check_side(
                side,
                moment,
                list(&moment["signals"][format!("{name}.{signal}")]),
                context,
            );
        }
        for service in list(&bench["services"]) {
            let seen = &moment["services"][service["name"].as_str().expect("a name")];
            if name.is_empty() && service["label"] == quorum["name"] {
                assert_eq!(sides[0]["quorate"], seen["state"] == "up", "{context}");
            }
            let why = &seen["why"];
            if why["part"] == name
                && why["says"]
                    .as_str()
                    .is_some_and(|says| says.contains("not a majority"))
            {
                assert!(
                    sides.iter().any(|side| side["quorate"] == false),
                    "{context}: {why} {sides:?}"
                );
            }
        }
    }
}

#[test]
fn votes_and_roles_agree_with_the_model_under_random_faults() {
    let menu = ask(&json!({ "ask": "menu" }));
    let templates = list(&menu["templates"])
        .iter()
        .map(|template| json!({ "template": template["template"] }));
    let designs = list(&menu["designs"])
        .iter()
        .map(|design| json!({ "design": design["design"] }));
    let mut seed = 1_u64;
    let mut below = |limit: usize| {
        seed = seed * 48_271 % 2_147_483_647;
        seed as usize % limit
    };
    let mut without_quorum = 0;
    for subject in templates.chain(designs) {
        let opened = answer(&json!({ "ask": "open", "subject": subject }).to_string());
        let board = Board {
            subject,
            bench: serde_json::from_str(&opened).expect("JSON"),
        };
        let nodes = list(&board.bench["nodes"]).len();
        if !(2..=12).contains(&nodes) {
            continue;
        }
        let (mut at, mut faults) = (10, Vec::new());
        for _ in 0..4 {
            at += [0, 2, 40][below(3)];
            let (fault, end) =
                [("power_off", "start"), ("cut", "heal"), ("stop", "start")][below(3)];
            let node = below(nodes);
            faults.extend([(at, fault, node), (at + 5 + below(90), end, node)]);
        }
        faults.sort_by_key(|fault| fault.0);
        let context = format!("{} {faults:?}", board.subject);
        board.play(&faults, &mut |moment| {
            check_moment(&board.bench, moment, &context);
            without_quorum += usize::from(moment["votes"]["0"][0]["quorate"] == false);
        });
    }
    assert!(without_quorum > 100, "{without_quorum}");
}

#[test]
fn a_fencing_race_highlights_only_the_resource_of_the_winner() {
    let asked = ask(&json!({ "ask": "exercise", "name": "who-shoots-whom", "variation": 1 }));
    let end = Board::open(asked["subject"].clone()).play(&[(10, "cut", 1)], &mut |_| {});
    let roles = &end["roles"];
    let coordinator = json!({ "says": "coordinator", "tone": "plain", "leads": false });
    assert_eq!(roles["1"]["0"], coordinator, "{roles}");
    assert_eq!(roles["2"]["0"]["leads"], true, "{roles}");
    assert_eq!(roles.to_string().matches("true").count(), 1, "{roles}");
}

#[test]
fn a_cause_does_not_repeat_the_word_service() {
    let text = "schema = 1\nname = 'one'\n[[node]]\nname = 'a'\nmtbf = '1y'\nmttr = '4h'\n\
        [service.web]\nlabel = { en = 'Service', ko = '메일 서비스' }\nup = 'any(node.up)'\n";
    let subject = json!({ "text": text, "name": "one" });
    for (language, part) in [("en", "stops the service ("), ("ko", "메일 서비스가")] {
        let found = ask(&json!({ "ask": "study", "subject": subject, "language": language }));
        assert!(found.to_string().contains(part), "{found}");
    }
}
