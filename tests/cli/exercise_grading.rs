//! Only possible answers are offered, and no true answer is marked wrong, in a teacher's file too.

use crate::support::program::{folder, run, succeeds};
use serde_json::{Value, json};

const ONE_OFF: &str = "until = '10s'\nfault = [{ at = '1s', do = 'power_off', nodes = ['a1'] }]";
const STATE: &str = "ask = { what = 'state', service = 's' }";
const READ_ONLY: &str = "up = 'all(node.up)'\nread_only = 'any(node.up)'";

pub(super) fn ask(question: Value) -> Value {
    serde_json::from_str(&quorate::lab::request::answer(&question.to_string())).unwrap()
}

/// An exercise on two nodes.
fn file(asked: &str, service: &str, faults: &str) -> String {
    let texts = [
        "title",
        "situation",
        "question",
        "hint",
        "explanation",
        "rule",
    ];
    let texts = texts
        .map(|key| format!("{key}.en = 'the {key}'\n"))
        .concat();
    format!(
        "schema = 1\nlesson = 1\n{texts}{asked}\nfaults = '''{faults}\n'''\nscenario = '''\n\
         schema = 1\nname = 'x'\nnode = [{{ name = 'a', count = 2, mtbf = '90h', mttr = '10h' }}]\n\
         [service.s]\n{service}\n'''"
    )
}

fn judged(text: &str, said: &str) -> Value {
    ask(json!({ "ask": "answer", "name": "mine.toml", "text": text, "said": said }))
}

fn verdicts(text: &str, answers: &[&str]) -> Value {
    answers
        .iter()
        .map(|said| judged(text, said)["correct"].take())
        .collect()
}

fn choices(text: &str) -> Value {
    let asked = ask(json!({ "ask": "exercise", "name": "mine.toml", "text": text }));
    assert!(!asked.to_string().contains("the explanation"));
    let all = asked["choices"]
        .as_array()
        .unwrap_or_else(|| panic!("{asked}"));
    all.iter().map(|choice| choice["said"].clone()).collect()
}

#[test]
fn the_states_follow_from_the_rules_of_the_service() {
    let answers = ["up", "degraded", "read only", "down", "예", "no"];
    let plain = file(STATE, "up = 'any(node.up)'", ONE_OFF);
    assert_eq!(choices(&plain), json!(["up", "down"]));
    assert_eq!(
        verdicts(&plain, &answers),
        json!([true, false, false, false, true, false])
    );
    let readable = file(STATE, READ_ONLY, ONE_OFF);
    assert_eq!(choices(&readable), json!(["up", "read only", "down"]));
    assert_eq!(
        verdicts(&readable, &answers),
        json!([false, false, true, false, false, true])
    );
    let yes_no = format!("yes_no = true\n{readable}");
    assert_eq!(choices(&yes_no), json!(["yes", "no"]));
    assert_eq!(
        verdicts(&yes_no, &answers),
        json!([false, false, true, true, false, true])
    );
    let degraded = file(
        STATE,
        "up = 'any(node.up)'\nsuccess = 'ratio(count(node.up), 2)'",
        ONE_OFF,
    );
    assert_eq!(choices(&degraded), json!(["up", "degraded", "down"]));
    assert_eq!(
        verdicts(&degraded, &answers),
        json!([true, true, false, false, true, false])
    );
}

#[test]
fn a_database_that_refuses_writes_may_be_called_read_only() {
    let text = succeeds(&["exercise", "leader-key", "--answer", "read only"]);
    assert!(
        text.contains("Answer yes or no.") && text.contains("counts as “no”"),
        "{text}"
    );
    let writable = run(&[
        "exercise",
        "leader-key",
        "--variation",
        "2",
        "--answer",
        "read only",
    ]);
    assert_eq!(writable.code, Some(1));
}

#[test]
fn every_timing_dependent_outcome_is_graded_as_correct() {
    let race = "until = '10s'\nfault = [{ at = ['1s', '9s'], do = 'power_off', nodes = ['a1'] },\
                { after = { signal = 'node.up', is = ['a2'], plus = '5s' }, do = 'start', nodes = ['a1'] }]";
    let text = file(
        "ask = { what = 'nodes', signal = 'node.up' }",
        READ_ONLY,
        race,
    );
    assert_eq!(
        verdicts(&text, &["a2", "둘 다", "a1", "a3"]),
        json!([true, true, false, false])
    );
    assert!(
        judged(&text, "a1")["notes"]
            .to_string()
            .contains("Timing decides")
    );

    let folder = folder("exercise-race");
    let exercise = folder.join("mine.toml");
    std::fs::write(&exercise, text).unwrap();
    for (student, said) in [("A", "a2"), ("B", "a1,a2")] {
        let given =
            json!({ "exercise": "mine.toml", "variation": 1, "said": said, "correct": false });
        let results = json!({ "schema": 1, "student": student, "answers": [given] });
        std::fs::write(folder.join(student), results.to_string()).unwrap();
    }
    let (folder, exercise) = (folder.to_str().unwrap(), exercise.to_str().unwrap());
    let rows = succeeds(&[
        "exercise",
        "collect",
        folder,
        "--exercise",
        exercise,
        "--format",
        "csv",
    ]);
    assert_eq!(
        rows.lines().filter(|row| row.ends_with(",1")).count(),
        2,
        "{rows}"
    );
}

#[test]
fn read_only_may_count_as_an_outage_and_the_chosen_loss_is_shown() {
    let seconds = file(&STATE.replace("state", "seconds"), READ_ONLY, ONE_OFF);
    assert_eq!(
        verdicts(&seconds, &["9", "0", "4"]),
        json!([true, true, false])
    );
    let next = judged(&file(&STATE.replace("state", "next"), READ_ONLY, ""), "a2");
    assert!(
        next["correct"] == true && next["show"]["lost"] == "a2",
        "{next}"
    );
}

#[test]
fn a_small_loss_is_not_the_same_as_none() {
    let text = include_str!("../../exercises/lost-writes.toml").replace("[2, 0, 5]", "[0.5]");
    assert_eq!(verdicts(&text, &["500 ms", "0"]), json!([true, false]));
    let misspelt = judged(&text.replace("pg.lost", "gp.lost"), "0");
    assert!(misspelt["error"].to_string().contains("`gp`"), "{misspelt}");
}

#[test]
fn a_nines_answer_explains_the_static_model_precision_and_cause() {
    let exact = file(&STATE.replace("state", "nines"), "up = 'any(node.up)'", "");
    let notes = judged(&exact, "2")["notes"].to_string();
    for words in ["(0.010) = 2.0 nines", "exact", "down at once"] {
        assert!(notes.contains(words), "{notes}");
    }
    let ageing = "failure = { dist = 'weibull', shape = 2, mean = '900h' }";
    let notes = judged(&exact.replace("mtbf = '90h'", ageing), "4")["notes"].to_string();
    assert!(notes.contains("95% confidence interval"), "{notes}");
}

#[test]
fn a_question_that_cannot_be_graded_is_refused() {
    for (asked, words) in [
        (
            "ask = { what = 'seconds', service = 'typo' }",
            "no service `typo`",
        ),
        (
            "ask = { what = 'next', service = 's' }\nyes_no = true",
            "`yes_no`",
        ),
    ] {
        let refused = judged(&file(asked, READ_ONLY, ONE_OFF), "0");
        assert!(refused["error"].to_string().contains(words), "{refused}");
    }
}

#[test]
fn a_question_without_a_single_answer_warns_and_accepts_every_true_one() {
    let path = folder("exercise-flaws").join("mine.toml");
    for (what, answers, warning) in [
        (
            "seconds",
            ["9", "10h", "forever", "2"],
            "exercise-unfinished-outage",
        ),
        ("next", ["none", "a1", "a2", "a3"], "exercise-already-down"),
    ] {
        let asked = format!("ask = {{ what = '{what}', service = 's' }}");
        for (rule, is_flawed) in [
            ("up = 'all(node.up)'", true),
            ("up = 'any(node.up)'", false),
        ] {
            let text = file(&asked, rule, ONE_OFF);
            assert_eq!(
                verdicts(&text, &answers) == json!([true, true, true, false]),
                is_flawed
            );
            std::fs::write(&path, text).unwrap();
            let checked = succeeds(&["check", path.to_str().unwrap(), "--format", "json"]);
            assert_eq!(checked.contains(warning), is_flawed, "{checked}");
        }
    }
}

#[test]
fn synonyms_of_the_start_action_get_a_suggestion() {
    for verb in ["power_on", "repair", "restore"] {
        let text = file(STATE, READ_ONLY, &ONE_OFF.replace("power_off", verb));
        let error = judged(&text, "up").to_string();
        assert!(error.contains("did you mean `start`"), "{error}");
    }
}
