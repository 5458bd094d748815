//! A teacher's commands: checking and packing exercise files, the answer sheet, and class scores.

use crate::support::program::{Ran, folder, quorate, run, succeeds};
use data_encoding::BASE64;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

pub const EXERCISE: &str = r#"schema = 1
lesson = 1
title.en = "Mine </script></head>"
situation.en = "{{ k }} of three servers fail."
situation.ko = "서버 세 대 중 {{ k }}대가 고장 납니다."
question.en = "Is the service up?"
hint.en = "Count."
explanation.en = "{{ 3 - k }} left."
rule.en = "Two are needed."
ask = { what = "state", service = "data" }
scenario = '''
schema = 1
name = "mine"
profile = "textbook-99"
[[node]]
name = "s"
count = 3
[service.data]
up = "majority(node.up)"
'''
faults = """
until = \"5min\"
{% for i in range(1,
                  k + 1) -%}
[[fault]]
at = "60s"
do = "power_off"
nodes = ["s{{ i }}"]
{% endfor %}
"""
[numbers]
k = [1, 2]
"#;
const LAB: &str =
    r#"<html><head></head><body><script type="text/plain" id="engine"></script></body></html>"#;

/// Runs a command in a folder in which `mine.toml` has this text.
fn with(folder: &Path, text: &str, command: &str) -> Ran {
    fs::write(folder.join("mine.toml"), text).unwrap();
    let words: Vec<&str> = command.split(' ').collect();
    quorate(&words).current_dir(folder).output().unwrap().into()
}

#[test]
fn check_answers_every_variation_and_warns_of_unused_input() {
    let folder = folder("teaching-check");
    let ran = with(&folder, EXERCISE, "check mine.toml");
    assert_eq!(ran.stderr, "");
    assert!(
        ran.stdout.ends_with("  1. up\n  2. down\n"),
        "{}",
        ran.stdout
    );
    let command = "check mine.toml @galera-3/with-haproxy --format json --profile textbook-99";
    let ran = with(&folder, &format!("{EXERCISE}spare = [1]"), command);
    let told: Value = serde_json::from_str(&ran.stdout).expect(&ran.stderr);
    assert_eq!(told["exercises"][0]["answers"], json!(["up", "down"]));
    assert_eq!(told["scenarios"].as_array().unwrap().len(), 1);
    for warning in ["`spare` under [numbers]", "--profile have no effect"] {
        assert!(ran.stderr.contains(warning), "{}", ran.stderr);
    }
}

#[test]
fn check_warns_of_a_variation_without_a_wrong_answer() {
    // A node boots for 4 minutes on average, so it is back in some runs only.
    let text = EXERCISE
        .replace(
            "count = 3",
            "count = 3\nboot = { dist = 'exponential', mean = '4min' }",
        )
        .replace(
            "{% endfor %}",
            "{% endfor %}\n[[fault]]\nat = '2min'\ndo = 'start'\nnodes = ['s1']",
        );
    let ran = with(&folder("teaching-race"), &text, "check mine.toml");
    let warned = |number| {
        ran.stderr
            .contains(&format!("variation {number} has no wrong answer"))
    };
    assert!(!warned(1) && warned(2), "{}", ran.stderr);
}

#[test]
fn errors_point_into_the_exercise_file() {
    let folder = folder("teaching-errors");
    for (right, wrong, variation, place) in [
        ("{{ k }}대", "{{ q }}대", 1, "5:"),
        ("service = \"data\"", "service = \"date\"", 1, "10:7"),
        ("count = 3", "cuont = 3", 1, "17:1"),
        ("count = 3", "count = {{ n }}", 1, "17:"),
        ("node.up", "node.pu", 1, "19:16"),
        // The fourth pass through the loop is far below its line in the template.
        ("k = [1, 2]", "k = [1, 4]", 2, "28:10"),
    ] {
        for line_end in ["\n", "\r\n"] {
            let text = EXERCISE.replace(right, wrong).replace('\n', line_end);
            let ran = with(&folder, &text, "check mine.toml");
            assert_eq!(ran.code, Some(2));
            for part in [
                format!("mine.toml:{place}"),
                format!("variation {variation}"),
            ] {
                assert!(ran.stderr.contains(&part), "{part}: {}", ran.stderr);
            }
        }
    }
}

#[test]
fn packing_again_replaces_the_exercises() {
    let folder = folder("teaching-pack");
    let page = || fs::read_to_string(folder.join("class.html")).unwrap();
    fs::write(folder.join("class.html"), LAB).unwrap();
    fs::write(folder.join("old.toml"), EXERCISE).unwrap();
    let pack = |file: &str| {
        with(
            &folder,
            EXERCISE,
            &format!("exercise pack {file} --lab class.html -o class.html"),
        )
    };
    assert_eq!(pack("./mine.toml").code, Some(0));
    let first = page();
    let list = first.split("id=\"quorate-exercises\">").nth(1).unwrap();
    let list: Value = serde_json::from_str(list.split('<').next().unwrap()).unwrap();
    assert_eq!(list, json!([{ "name": "mine.toml", "text": EXERCISE }]));
    pack("old.toml");
    assert!(
        pack("mine.toml")
            .stderr
            .contains("old.toml was in class.html")
    );
    assert_eq!(page(), first);
}

#[test]
fn without_the_single_file_lab_a_page_has_the_results_of_every_variation() {
    let folder = folder("teaching-recorded");
    let ran = with(&folder, EXERCISE, "exercise pack mine.toml -o class.html");
    assert!(
        ran.stderr.contains("simulated in advance"),
        "{}",
        ran.stderr
    );
    let page = fs::read_to_string(folder.join("class.html")).unwrap();
    let deflated = page.split("id=\"quorate-recorded\">").nth(1).unwrap();
    let deflated = BASE64.decode(deflated.split('<').next().unwrap().as_bytes());
    let recorded = miniz_oxide::inflate::decompress_to_vec(&deflated.unwrap()).unwrap();
    let recorded: Value = serde_json::from_slice(&recorded).unwrap();
    for (variation, right, wrong) in [(0, "up", "down"), (1, "down", "up")] {
        let one = &recorded["ko"]["exercises"]["mine.toml"][variation];
        assert_eq!(one["graded"][right]["correct"], true);
        assert_eq!(one["graded"][wrong]["correct"], false);
        let script = one["graded"][right]["show"]["faults"].as_str().unwrap();
        assert_eq!(
            one["plays"][script]["faults"].as_array().unwrap().len(),
            variation + 1
        );
    }
}

#[test]
fn nothing_is_packed_that_would_fail_in_class() {
    let folder = folder("teaching-refused");
    fs::write(folder.join("lab.html"), LAB).unwrap();
    fs::write(folder.join("cut.html"), &LAB[..LAB.len() - 10]).unwrap();
    fs::write(folder.join("base.toml"), "profile = 'textbook-99'").unwrap();
    let extending = EXERCISE.replace("profile = \"textbook-99\"", "extends = 'base.toml'");
    let broken = EXERCISE.replace("[1, 2]", "[1, 4]");
    for (text, rest, why) in [
        (
            extending.as_str(),
            "-o class.html",
            "a packed page cannot read",
        ),
        (EXERCISE, "-o class.html --lab cut.html", "not a complete"),
        (EXERCISE, "--course --lab lab.html", "cannot be used with"),
        (&broken, "--course -o class.html", "variation 2"),
        (EXERCISE, "-o mine.toml --lab lab.html", "names a TOML file"),
        (
            EXERCISE,
            "./mine.toml -o class.html --lab lab.html",
            "same file name",
        ),
        (&broken, "-o class.html --lab lab.html", "variation 2"),
        (
            &extending,
            "-o class.html --lab lab.html",
            "a packed page cannot read",
        ),
    ] {
        let ran = with(&folder, text, &format!("exercise pack mine.toml {rest}"));
        assert!(
            ran.code == Some(2) && ran.stderr.contains(why),
            "{why}: {}",
            ran.stderr
        );
        assert!(!folder.join("class.html").exists());
    }
}

#[test]
fn the_sheet_has_chapters_and_own_exercises() {
    let folder = folder("teaching-sheet");
    let own = with(&folder, EXERCISE, "exercise sheet mine.toml").stdout;
    assert!(
        own.contains("> **up**: 2 left.") && own.contains("> **down**: 1 left."),
        "{own}"
    );
    assert!(
        !own.contains(" </script>") && !own.contains("Chapter"),
        "{own}"
    );
    let both = with(
        &folder,
        EXERCISE,
        "exercise sheet mine.toml --chapter 4 --lang ko",
    );
    for part in [
        "## 4장",
        "`lost-writes`",
        "`arbiter`",
        "> 풀이 예: ",
        "변형 2. 서버 세 대 중 2대",
    ] {
        assert!(
            both.stdout.contains(part),
            "{part}: {}{}",
            both.stdout,
            both.stderr
        );
    }
    assert!(!both.stdout.contains("`majority`"));
    assert!(
        run(&["exercise", "sheet", "--chapter", "7"])
            .stderr
            .contains("1 to 6")
    );
}

#[test]
fn forty_exercises_fit_eighty_columns() {
    let folder = folder("teaching-scores");
    let answer = |name: &str, said: &str| json!({ "exercise": name, "variation": 1, "said": said, "correct": true });
    let long = "Maria de los Angeles Fernandez Garcia";
    for (student, said) in [("Kim", "up"), ("Lee", "down"), (long, "up")] {
        let mut answers = vec![answer("majority", said), answer("majority", "up")];
        answers.extend((1..40).map(|n| answer(&format!("{}{n}.toml", "folder/".repeat(n)), "up")));
        let results = json!({ "schema": 1, "student": student, "answers": answers });
        fs::write(folder.join(student), results.to_string()).unwrap();
    }
    let path = folder.to_str().unwrap();
    let table = succeeds(&["exercise", "collect", path]);
    assert!(table.lines().all(|line| line.len() <= 80), "{table}");
    for part in [
        "1      2 of 3    67%  majority",
        "1  +???? ?",
        "0  2???? ?",
        "/39.toml",
        long,
    ] {
        assert!(table.contains(part), "{part}: {table}");
    }
    let told: Value = serde_json::from_str(&succeeds(&[
        "exercise", "collect", path, "--format", "json",
    ]))
    .unwrap();
    assert_eq!(
        told["exercises"][39],
        json!({ "exercise": "majority", "answered": 3, "correct": 2 })
    );
    assert_eq!(told["exercises"][0]["correct"], Value::Null);
}

#[test]
fn a_built_in_exercise_is_packed_unless_the_lab_has_it() {
    let folder = folder("teaching-built-in");
    fs::write(folder.join("lab.html"), LAB).unwrap();
    for (lab, is_packed) in [("", true), (" --lab lab.html", false)] {
        let command = format!("exercise pack majority -o class.html{lab}");
        assert_eq!(with(&folder, EXERCISE, &command).code, Some(0));
        let page = fs::read_to_string(folder.join("class.html")).unwrap();
        assert_eq!(page.contains(r#"[{"name":"majority""#), is_packed);
    }
}
