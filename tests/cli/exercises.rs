//! Every exercise has an answer that the engine finds, in English and Korean, and neighbours with other
//! numbers cannot copy it. The terminal asks, judges, saves and collects.

use crate::support::program::{folder, run, succeeds};
use quorate::lab::answer::{Answer, solve};
use quorate::lab::exercise::{Ask, shipped};
use quorate::lab::results::variation_of;
use quorate::runner::ProgressObserver;
use quorate::scenario::NoFiles;
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

struct Nobody(AtomicBool);

impl ProgressObserver for Nobody {
    fn progress(&self, _done: u64, _of: u64) {}

    fn stop(&self) -> &AtomicBool {
        &self.0
    }
}

#[test]
fn exercise_texts_are_complete_in_both_languages() {
    let is_korean = |text: &str| text.chars().any(|c| ('\u{ac00}'..='\u{d7a3}').contains(&c));
    for (name, exercise) in shipped().expect("exercises") {
        for variation in 1..=exercise.variations() {
            for language in ["en", "ko"] {
                let task = exercise.task(variation, language).expect("texts");
                let texts = [
                    &task.title,
                    &task.situation,
                    &task.question,
                    &task.hint,
                    &task.explanation,
                    &task.rule,
                ];
                for text in texts {
                    assert!(!text.is_empty() && !text.contains("{{"), "{name}: {text}");
                    assert_eq!(is_korean(text), language == "ko", "{name}: {text}");
                }
            }
        }
    }
}

#[test]
fn free_form_answers_are_parsed_and_graded() {
    let nodes = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let seconds = Answer::Seconds {
        low: 3.1,
        high: 3.6,
    };
    let long = Answer::Seconds {
        low: 1051.0,
        high: 1052.0,
    };
    for (right, said, verdict) in [
        (Answer::State("up".into()), "Up", Some(true)),
        (Answer::State("read_only".into()), "read only", Some(true)),
        (Answer::State("down".into()), "정상", Some(false)),
        (Answer::State("down".into()), "maybe", None),
        (Answer::Nodes(nodes(&["a", "b"])), "b, A", Some(true)),
        (Answer::Nodes(nodes(&["a", "b"])), "a", Some(false)),
        (Answer::Nodes(nodes(&[])), "nobody", Some(true)),
        (Answer::Next(nodes(&["a", "b"])), "b", Some(true)),
        (Answer::Next(nodes(&["a", "b"])), "없음", Some(false)),
        (Answer::State("degraded".into()), "네.", Some(true)),
        (Answer::State("read_only".into()), "아니요", Some(true)),
        (Answer::State("read_only".into()), "down", Some(false)),
        (Answer::Nodes(nodes(&["a", "b"])), "a와 b입니다", Some(true)),
        (Answer::Next(nodes(&["a", "b"])), "a or b", Some(true)),
        (Answer::Next(nodes(&["a", "b"])), "a, c", Some(false)),
        (Answer::Number(3), "3대", Some(true)),
        (Answer::Number(0), "none", Some(true)),
        (long.clone(), "1,051", Some(true)),
        (long.clone(), "약 17분 30초", Some(true)),
        (long, "NaN", None),
        (Answer::Nines(3.228), "2.7나인", Some(true)),
        (Answer::Nines(3.228), "99.94%", Some(true)),
        (Answer::Number(3), "3", Some(true)),
        (Answer::Number(3), "three", None),
        (seconds.clone(), "3", Some(true)),
        (seconds.clone(), "3,5 s", Some(true)),
        (seconds.clone(), "1 min", Some(false)),
        (seconds, "", None),
        (Answer::Nines(3.5), "4", Some(true)),
        (Answer::Nines(3.5), "8", Some(false)),
    ] {
        assert_eq!(right.is(said), verdict, "{right:?}: {said}");
    }
}

#[test]
fn student_answers_are_graded_saved_and_collected() {
    let list = succeeds(&["exercise"]);
    let second = list.split("\n\n").find(|part| part.starts_with("2. "));
    assert!(
        second.is_some_and(|part| part.contains("  majority ")),
        "{list}"
    );
    let folder = folder("exercises");
    let file = |name: &str| folder.join(name).to_string_lossy().into_owned();
    let (kim, lee) = (file("kim.json"), file("lee.json"));
    let say = |who: &str, save: &str, answer: &str| {
        let variation = ["exercise", "majority", "--variation", "1"];
        let rest = ["--student", who, "--save", save, "--answer", answer];
        run(&[&variation[..], &rest[..]].concat())
    };
    let right = say("=Kim", &kim, "up");
    assert_eq!(right.code, Some(0), "{}", right.stderr);
    assert!(
        right.stdout.contains("Correct. The answer: yes"),
        "{}",
        right.stdout
    );
    assert!(right.stdout.contains("power off"), "{}", right.stdout);
    assert_eq!(say("Lee", &lee, "down").code, Some(1));
    assert_eq!(say("Lee", &lee, "up").code, Some(0));
    assert_eq!(say("Lee", &lee, "perhaps").code, Some(2));
    let path = folder.to_string_lossy().into_owned();
    let table = succeeds(&["exercise", "collect", &path]);
    assert!(table.contains("Lee           0  2"), "{table}");
    let asked = ["exercise", "majority", "--format", "json"];
    let question: Value = serde_json::from_str(&succeeds(&asked)).expect("JSON");
    assert!(question["question"].is_string() && question["answer"].is_null());
    let answered = succeeds(&[&asked[..], &["--answer", "up"]].concat());
    let answered: Value = serde_json::from_str(&answered).expect("JSON");
    assert_eq!(
        (&answered["correct"], &answered["answer"]),
        (&true.into(), &"up".into())
    );
    // A spreadsheet would take the name for a formula.
    let rows = succeeds(&["exercise", "collect", &path, "--format", "csv"]);
    assert!(!rows.contains("\n=Kim"), "{rows}");
}

#[test]
fn a_custom_exercise_is_loaded_from_a_file() {
    let folder = folder("own-exercise");
    let file = folder.join("mine.toml");
    let text = std::fs::read_to_string("exercises/majority.toml").expect("text");
    std::fs::write(&file, text.replace("A majority", "Mine")).expect("written");
    let path = file.to_string_lossy().into_owned();
    let told = succeeds(&["exercise", &path, "--variation", "1", "--answer", "up"]);
    assert!(told.starts_with("Mine"), "{told}");
    std::fs::write(&file, text.replace("lesson", "lessn")).expect("written");
    let wrong = run(&["exercise", &path]);
    assert!(wrong.stderr.contains("line 2"), "{}", wrong.stderr);
}

#[test]
fn different_students_get_different_variations() {
    let all: BTreeSet<usize> = ["Kim", "Lee", "Park", "Choi", "Jung", "Ana", "Bob"]
        .iter()
        .map(|name| variation_of(name, 4))
        .collect();
    assert!(all.len() > 2, "{all:?}");
}

#[test]
fn an_answer_is_never_saved_to_the_file_of_another_student() {
    let file = folder("exercise-owner").join("a.json");
    let say = |who: &[&str]| {
        let words = ["exercise", "majority", "--answer", "up", "--save"];
        run(&[&words[..], &[file.to_str().unwrap()], who].concat())
    };
    say(&["--student", "A"]);
    let before = std::fs::read(&file).unwrap();
    let other = say(&["--student", "B"]);
    assert!(other.code == Some(2) && other.stderr.contains("the answers of A"));
    assert_eq!(other.stdout, "", "the answer is not given away");
    assert_eq!(std::fs::read(&file).unwrap(), before);
    assert!(say(&[]).stderr.contains("booked to A"));
}

#[test]
fn collect_skips_unrelated_files_and_regrades_every_answer() {
    let folder = folder("exercise-collect");
    let put = |file: &str, student: &str, exercise: &str, said: &str, correct: bool| {
        let answer = serde_json::json!({ "exercise": exercise, "variation": 1, "said": said, "correct": correct });
        let results = serde_json::json!({ "schema": 1, "student": student, "answers": [answer] });
        std::fs::write(folder.join(file), results.to_string()).unwrap();
    };
    // In variation 1 the majority survives.
    put("A.JSON", "A", "majority", "up", false);
    put("b.json", "B", "majority", "down", true);
    put("b (1).json", "B", "majority", "down", true);
    put("c.json", "C", "elsewhere/majority.toml", "up", true);
    std::fs::write(folder.join("._a.json"), b"\0\x05\x16\x07Mac OS X\xb0").unwrap();
    std::fs::create_dir(folder.join("old.json")).unwrap();
    let words = [
        "exercise",
        "collect",
        folder.to_str().unwrap(),
        "--format",
        "md",
    ];
    let ran = run(&words);
    let rows: Vec<&str> = ran.stdout.lines().skip(2).collect();
    let expected = [
        "| A |  | correct | 1 |",
        "| B |  | incorrect | 0 |",
        "| C | not graded |  | 0 |",
        "| correct answers | not graded | 1 of 2 |  |",
    ];
    assert_eq!(rows, expected, "{}", ran.stderr);
    for words in [
        "._a.json",
        "old.json",
        "count once",
        "marked correct",
        "--exercise",
    ] {
        assert!(ran.stderr.contains(words), "{words}: {}", ran.stderr);
    }
    let own = succeeds(&[&words[..], &["--exercise", "exercises/majority.toml"]].concat());
    assert!(own.contains("| C | correct |  | 1 |"), "{own}");
}

#[test]
fn an_exercise_may_inject_gray_failures_and_ask_for_their_signals() {
    let solved = |fault: &str| {
        let mut task = shipped().expect("exercises")[0]
            .1
            .task(1, "en")
            .expect("texts");
        task.scenario = "schema = 1\nname = 'x'\nnode = [{ name = 'a', count = 2 }]\n\
                         service.web.up = 'any(node.up)'"
            .to_owned();
        task.faults = format!("fault = [{{ at = '1s', nodes = ['a1'], {fault} }}]");
        task.ask = Ask::Number {
            signal: "node.disk_ok".to_owned(),
        };
        solve(&task, &NoFiles, &Nobody(AtomicBool::new(false))).expect("an answer")
    };
    let full = solved("do = 'disk', state = 'full'");
    assert_eq!(full.answer, Answer::Number(1));
    assert!(
        full.timeline
            .contains("Warning: a disk fault has no effect")
    );
    assert_eq!(solved("do = 'cut'").answer, Answer::Number(2));
}
