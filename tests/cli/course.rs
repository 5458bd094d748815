//! What the course says is what the engine computes, and its challenges are judged correctly.

use serde_json::{Value, json};

fn answer(request: &Value) -> Value {
    serde_json::from_str(&quorate::lab::request::answer(&request.to_string())).expect("JSON")
}

fn ask(request: &Value) -> Value {
    let answer = answer(request);
    assert!(answer["error"].is_null(), "{request}: {answer}");
    answer
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

fn chapters() -> Vec<Value> {
    let chapters = list(&ask(&json!({ "ask": "course" }))["chapters"]).to_vec();
    assert_eq!(chapters.len(), 6);
    chapters
}

fn source(chapter: &Value) -> Value {
    let name = chapter["name"].as_str().expect("a name");
    let path = format!("{}/course/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    toml::from_str(&std::fs::read_to_string(path).expect("a file")).expect("TOML")
}

/// The frames up to `until` seconds.
fn play(subject: &Value, faults: &Value, until: f64) -> Vec<Value> {
    let mut faults = list(faults).to_vec();
    for fault in &mut faults {
        fault["at"] = format!("{}s", fault["at"]).into();
    }
    let script = if faults.is_empty() {
        String::new()
    } else {
        toml::to_string(&json!({ "fault": faults })).expect("a script")
    };
    let played =
        ask(&json!({ "ask": "play", "subject": subject, "faults": script, "until_s": until }));
    let frames = list(&played["frames"]).iter();
    frames
        .filter(|frame| number(&frame["t_s"]) <= until)
        .cloned()
        .collect()
}

fn last<'a>(frames: &'a [Value], pointer: &str) -> &'a Value {
    let value = frames.iter().rev().find_map(|frame| frame.pointer(pointer));
    value.unwrap_or(&Value::Null)
}

/// Whether the only service is up at the end, and its downtime in seconds.
fn service(frames: &[Value], until: f64) -> (bool, f64) {
    let (mut is_up, mut downtime) = (true, 0.0);
    for (index, frame) in frames.iter().enumerate() {
        if let Some(seen) = frame["services"]
            .as_object()
            .and_then(|all| all.values().next())
        {
            is_up = seen["state"] == "up";
        }
        if !is_up {
            let next = frames
                .get(index + 1)
                .map_or(until, |next| number(&next["t_s"]));
            downtime += next - number(&frame["t_s"]);
        }
    }
    (is_up, downtime)
}

/// Does the engine agree with one entry of a step's `expect`? If not, what it computes.
fn contradiction(step: &Value, frames: &[Value], key: &str, claim: &Value) -> Option<Value> {
    let until = step["until"].as_f64().unwrap_or(0.0);
    let (is_up, downtime) = service(frames, until);
    let outside = |value: f64| {
        (!(number(&claim[0])..=number(&claim[1])).contains(&value)).then(|| json!(value))
    };
    let actual = match key {
        "downtime_s" => return outside(downtime),
        "lost_s" => {
            let frame = frames
                .iter()
                .rfind(|frame| frame["harm"].is_object())
                .expect("harm");
            let growth = number(&frame["harm"]["losing"]) * (until - number(&frame["t_s"]));
            return outside(number(&frame["harm"]["lost_s"]) + growth);
        }
        "up" => json!(is_up),
        "votes" => {
            let side = last(frames, "/votes/0/0");
            json!([side["votes"], side["total"], side["needed"]])
        }
        "nines" => list(&step["estimates"]).iter().map(nines).collect(),
        signal => {
            let nodes = last(frames, &format!("/signals/{signal}"))
                .as_array()
                .expect(signal);
            nodes
                .iter()
                .map(|node| node.as_u64().expect("an index") + 1)
                .collect()
        }
    };
    (actual != *claim).then_some(actual)
}

/// The nines of a row to one decimal, on which its whole interval must agree.
fn nines(row: &Value) -> f64 {
    let study = ask(&json!({ "ask": "study", "subject": row["cluster"]["subject"] }));
    let [low, high] =
        [1, 2].map(|end| (number(&study["services"][0]["nines"][end]) * 10.0).round());
    assert!((high - low).abs() < 0.5, "{study}");
    low / 10.0
}

#[test]
fn the_engine_confirms_every_step() {
    let mut wrong = Vec::new();
    for chapter in chapters() {
        assert!((10..=14).contains(&list(&chapter["steps"]).len()));
        for step in list(&chapter["steps"]) {
            let until = step["until"].as_f64().unwrap_or(0.0);
            let frames = play(&step["cluster"]["subject"], &step["faults"], until);
            for (key, claim) in step["expect"].as_object().expect("claims") {
                if let Some(actual) = contradiction(step, &frames, key, claim) {
                    wrong.push(format!("{}: {key} is {actual}, not {claim}", step["title"]));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_size_in_a_table_of_majorities_tolerates_exactly_its_spare_votes() {
    let chapter = &chapters()[1];
    let rows = Vec::from_iter(
        list(&chapter["steps"])
            .iter()
            .flat_map(|step| list(&step["majorities"])),
    );
    assert!(rows.contains(&&json!([4, 3])));
    for row in rows {
        let [total, needed] = [0, 1].map(|index| row[index].as_u64().expect("a count"));
        for failed in (total - needed).max(1)..=total - needed + 1 {
            let nodes = Vec::from_iter((1..=failed).map(|node| format!("etcd{node}")));
            let faults = json!([{ "at": 10, "do": "power_off", "nodes": nodes }]);
            let frames = play(
                &json!({ "template": "etcd", "nodes": total }),
                &faults,
                60.0,
            );
            assert_eq!(service(&frames, 60.0).0, total - failed >= needed, "{row}");
        }
    }
}

#[test]
fn every_challenge_accepts_its_solution_and_explains_the_other_attempts() {
    for chapter in chapters() {
        assert!(chapter["challenge"].get("solution").is_none());
        let source = source(&chapter);
        let attempts = list(&source["challenge"]["attempts"]);
        for verdict in ["met", "missed", "refused"] {
            assert!(attempts.iter().any(|attempt| attempt["verdict"] == verdict));
        }
        for attempt in attempts {
            let judged = ask(&json!({
                "ask": "challenge", "chapter": chapter["name"],
                "faults": list(&attempt["faults"]), "choices": list(&attempt["choices"]),
            }));
            assert_eq!(judged["verdict"], attempt["verdict"], "{attempt}: {judged}");
            let reason = attempt["says"].as_str().expect("a reason");
            assert!(
                judged["says"].to_string().contains(reason),
                "{attempt}: {judged}"
            );
            assert_eq!(judged["solution"].is_string(), judged["verdict"] == "met");
        }
    }
}

#[test]
fn a_malformed_attempt_is_an_error_that_says_what_to_send() {
    let untimed = json!([{ "do": "power_off", "nodes": ["server1"] }]);
    for (chapter, field, value, says) in [
        ("7", "faults", json!([]), "the chapters are 1-one-server"),
        ("1-one-server", "faults", untimed.clone(), "needs `at`"),
        ("1-one-server", "choices", json!([0]), "only `faults`"),
        ("6-nines", "faults", untimed, "only `choices`"),
        ("6-nines", "choices", json!([0]), "needs 3 indices"),
        ("6-nines", "choices", json!([0, 0, 9]), "no option 9"),
    ] {
        let answer = answer(&json!({ "ask": "challenge", "chapter": chapter, field: value }));
        assert!(answer["error"].to_string().contains(says), "{answer}");
    }
}

#[test]
fn every_exercise_belongs_to_one_chapter() {
    let mut listed = Vec::new();
    for chapter in chapters() {
        let names = list(&chapter["exercises"])
            .iter()
            .chain(list(&chapter["further"]));
        listed.extend(names.map(Value::to_string));
    }
    let menu = ask(&json!({ "ask": "menu" }));
    let mut shipped = Vec::from_iter(
        list(&menu["exercises"])
            .iter()
            .map(|exercise| exercise["name"].to_string()),
    );
    listed.sort();
    shipped.sort();
    assert_eq!(listed, shipped);
}

#[test]
fn every_text_has_both_languages() {
    for (language, other) in [("en", "\"ko\":"), ("ko", "\"en\":")] {
        let course = ask(&json!({ "ask": "course", "language": language }));
        assert!(
            !course.to_string().contains(other),
            "a text lacks {language}"
        );
    }
}
