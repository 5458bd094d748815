//! `quorate report`: one page that stands alone.

mod browser;
mod first_page;
mod forecasts;
mod same_verdict;

use crate::support::program;
use crate::support::program::{folder, run, succeeds};
use browser::Browser;
use serde_json::Value;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

/// Folders with results of small runs, and a claim that would like to break out.
static RESULTS: LazyLock<Vec<String>> = LazyLock::new(results);

fn results() -> Vec<String> {
    let out = folder("report-shared-results");
    let place = |what: &str| out.join(what).to_str().expect("a path in UTF-8").to_owned();
    let small = ["--replications", "12"];
    let pair = [
        "scenarios/galera-3/with-operator.toml",
        "scenarios/galera-3/as-printed.toml",
    ];
    let compare = place("compare");
    succeeds(&[&["compare", "--out", &compare][..], &pair, &small].concat());
    let advise = place("advise");
    let only = ["--change", "suspect-sooner,one-more-node"];
    succeeds(&[&["advise", pair[0], "--out", &advise][..], &only, &small].concat());
    let explain = place("explain");
    succeeds(&[
        "explain",
        pair[0],
        "--outage",
        "1",
        "--service",
        "write_anywhere",
        "--out",
        &explain,
    ]);
    let claims = place("claims");
    std::fs::create_dir_all(&claims).expect("folder");
    let book = Path::new(&claims).join("claims.toml");
    let scenario = Path::new(env!("CARGO_MANIFEST_DIR")).join(pair[0]);
    std::fs::copy(scenario, Path::new(&claims).join("three.toml")).expect("copied");
    std::fs::write(
        &book,
        r#"
name = "</script><script>document.title = 'broken out'</script>"
[design]
three = "three.toml"
[[claim]]
id = "any-two"
text = "<img src=x onerror=alert(1)> any two may fail"
holds = "survives(write_anywhere, any 2 at once)"
"#,
    )
    .expect("written");
    let refuted = run(&["claims", book.to_str().expect("UTF-8"), "--out", &claims]);
    assert_eq!(refuted.code, Some(1), "{}", refuted.stderr);
    vec![compare, advise, explain, claims]
}

fn page(name: &str) -> String {
    let path = folder(&format!("{name}-page")).join("report.html");
    let mut arguments = vec!["report", "-o", path.to_str().expect("UTF-8")];
    arguments.extend(RESULTS.iter().map(String::as_str));
    succeeds(&arguments);
    std::fs::read_to_string(&path).expect("written")
}

/// The data inside a page.
pub(crate) fn data(text: &str) -> Value {
    let from = text.find("id=\"data\">").expect("data") + "id=\"data\">".len();
    let data = &text[from..from + text[from..].find("</script>").expect("its end")];
    serde_json::from_str(data).expect("JSON")
}

/// The data of a page of these folders.
fn reported(folders: &[&str]) -> Value {
    data(&succeeds(&[&["report"], folders].concat()))
}

#[test]
fn the_page_is_self_contained_and_escapes_its_embedded_data() {
    let text = page("report-alone");
    for loads in ["src=\"http", "href=\"http", "@import", "url(", "<link"] {
        assert!(!text.contains(loads), "{loads}");
    }
    assert_eq!(
        text.matches("<script").count(),
        3,
        "the data, the strings, the script"
    );
    assert!(!text.contains("<img"));
    let data = data(&text);
    assert_eq!(data["compare"]["designs"][0]["scenario"], "with-operator");
    assert_eq!(data["claims"]["claims"][0]["verdict"], "refuted");
    assert!(data["explain"]["outage"]["timeline"].is_array());
    assert!(
        data["commands"][0]
            .as_str()
            .expect("text")
            .starts_with("quorate compare")
    );
    assert!(
        data["figure"]
            .as_str()
            .expect("the figure")
            .starts_with("<svg")
    );
}

#[test]
fn a_browser_renders_the_report_in_both_languages() {
    let Some(browser) = Browser::find() else {
        return;
    };
    for (language, heading) in [("en", ">Root causes</h2>"), ("ko", ">근본 원인</h2>")] {
        let path = folder(&format!("report-drawn-{language}")).join("report.html");
        let mut arguments = vec![
            "report",
            "--lang",
            language,
            "-o",
            path.to_str().expect("UTF-8"),
        ];
        arguments.extend(RESULTS.iter().map(String::as_str));
        succeeds(&arguments);
        let drawn = browser.dom(&path);
        // The script says how many sections it has drawn when it has come to its end.
        assert!(
            drawn.contains("data-drawn=\"8\""),
            "{language}: it did not come to its end"
        );
        assert!(drawn.contains(heading), "{language}");
        assert!(
            !drawn.contains("broken out</title>"),
            "a claim has run as a script"
        );
        assert!(drawn.contains("&lt;img src=x"), "texts are shown as texts");
    }
}

/// A pair with something in it that must react, in a folder that a shell would split.
const PAIR: &str = r#"
schema = 1
name = "pair"
[run]
horizon = "5y"
replications = 20
[[node]]
name = "db"
count = 2
failure = { dist = "exponential", mean = "500h" }
repair = { dist = "exponential", mean = "10h" }
[process.app]
start = "20s"
[service.web]
up = "any(proc.app)"
[service.both]
up = "all(proc.app)"
"#;

/// The program under its own name, where a shell finds it.
fn on_the_path(folder: &Path) -> String {
    let program = Path::new(env!("CARGO_BIN_EXE_quorate"));
    let place = program.parent().expect("a folder").display().to_string();
    assert_eq!(program.file_stem(), Some("quorate".as_ref()));
    assert!(folder.is_dir());
    format!("{place}:{}", std::env::var("PATH").unwrap_or_default())
}

#[cfg(unix)]
#[test]
fn the_printed_command_gives_the_same_bytes() {
    let here = folder("report-again");
    std::fs::create_dir(here.join("my designs")).expect("folder");
    std::fs::write(here.join("my designs/pair.toml"), PAIR).expect("written");
    let other = PAIR
        .replace("\"pair\"", "\"slow pair\"")
        .replace("20s", "9min");
    std::fs::write(here.join("my designs/slow.toml"), other).expect("written");
    let claims = "name = 'a paper'\n[design]\npair = 'pair.toml'\n[[claim]]\nid = 'one'\n\
                  text = 'one may fail'\nholds = 'survives(web, any 1 at once)'\n";
    std::fs::write(here.join("my designs/claims.toml"), claims).expect("written");
    let pair = "my designs/pair.toml";
    let repair = "node.db.repair={ dist = \"exponential\", mean = \"5h\" }";
    // Options before and after the file, and each kind of result with those that change it.
    let asked: [(&str, &[&str]); 9] = [
        (
            "run",
            &[
                "run",
                pair,
                "--set",
                "nodes=3",
                "--set",
                repair,
                "--horizon",
                "2y",
            ],
        ),
        (
            "run",
            &[
                "run",
                "--profile",
                "textbook-99",
                "--engine",
                "simulate",
                pair,
                "--seed",
                "7",
            ],
        ),
        (
            "run",
            &["run", pair, "--rel-err", "20%", "--engine", "rare"],
        ),
        (
            "compare",
            &[
                "compare",
                pair,
                "my designs/slow.toml",
                "--years",
                "60",
                "--service",
                "web",
            ],
        ),
        (
            "explain",
            &[
                "explain",
                pair,
                "--outage",
                "2",
                "--at-least",
                "1min",
                "--service",
                "both",
            ],
        ),
        (
            "reasons",
            &[
                "explain",
                pair,
                "--replications",
                "4",
                "--set",
                "run.horizon=1y",
            ],
        ),
        (
            "slo",
            &["slo", pair, "--target", "99.5%", "--replications", "9"],
        ),
        ("explore", &["explore", pair, "--lost", "1", "--order", "1"]),
        ("claims", &["claims", "my designs", "--plays", "3"]),
    ];
    for (number, (kind, arguments)) in asked.into_iter().enumerate() {
        let out = format!("out {number}");
        let file = here.join(&out).join(format!("{kind}.json"));
        let more = ["--out", &out, "--threads", "1", "--no-progress"];
        let more = if arguments[0] == "explain" || arguments[0] == "claims" || kind == "explore" {
            &more[..2]
        } else {
            &more[..]
        };
        let first = program::quorate(&[arguments, more].concat())
            .current_dir(&here)
            .output()
            .expect("starts");
        assert!(
            first.status.code() < Some(2),
            "{}",
            String::from_utf8_lossy(&first.stderr)
        );
        let before = std::fs::read(&file).expect("a result");
        let page = reported(&[here.join(&out).to_str().expect("UTF-8")]);
        let command = page["commands"][0].as_str().expect("a command").to_owned();
        std::fs::remove_file(&file).expect("removed");
        let again = Command::new("sh")
            .args(["-c", &format!("{command} --out '{out}'")])
            .env("PATH", on_the_path(&here))
            .current_dir(&here)
            .output()
            .expect("starts");
        let said = String::from_utf8_lossy(&again.stderr);
        assert_eq!(
            again.status.code(),
            first.status.code(),
            "{command}: {said}"
        );
        let after = std::fs::read(&file).expect("a result");
        assert!(before == after, "{command} finds something else");
    }
}

#[test]
fn runs_that_differ_in_a_setting_are_labelled_with_that_setting() {
    let out = folder("report-two");
    let file = "scenarios/textbook/two-of-three.toml";
    let place = |nodes: &str| out.join(nodes).to_str().expect("UTF-8").to_owned();
    for nodes in ["3", "5"] {
        let set = format!("nodes={nodes}");
        let small = ["--replications", "9", "--out", &place(nodes)];
        succeeds(&[&["run", file, "--set", &set][..], &small].concat());
    }
    let page = reported(&[&place("3"), &place("5")]);
    let names: Vec<&str> = (page["designs"].as_array().expect("designs").iter())
        .map(|design| design["name"].as_str().expect("a name"))
        .collect();
    assert_eq!(names, ["two-of-three (nodes=3)", "two-of-three (nodes=5)"]);
    assert_eq!(page["title"], names.join(", "));
    assert_eq!(page["commands"].as_array().map(Vec::len), Some(2));
    // Alone, arithmetic is what is asked for; it is a claim only beside something else.
    assert_eq!(page["designs"][0]["claim"], false);
}

#[test]
fn a_static_k_of_n_model_is_shown_as_a_claim_and_not_as_a_design() {
    let out = folder("report-claim");
    let out = out.to_str().expect("UTF-8");
    let text = succeeds(&[
        "compare",
        "scenarios/full-copy/2-node.toml",
        "scenarios/full-copy/textbook.toml",
        "--service",
        "everything",
        "--replications",
        "5",
        "--details",
        "--out",
        out,
    ]);
    assert!(
        text.contains("textbook is a static k-of-n model, not a design"),
        "{text}"
    );
    assert!(!text.contains("Most downtime in textbook"), "{text}");
    let drawn = std::fs::read_to_string(Path::new(out).join("availability.svg"));
    assert!(
        drawn
            .expect("a figure")
            .contains("static k-of-n model: only nodes fail")
    );
    let claims = |page: &Value| {
        let designs = page["designs"].as_array().expect("designs").clone();
        designs
            .into_iter()
            .map(|design| design["claim"] == true)
            .collect::<Vec<_>>()
    };
    assert_eq!(claims(&reported(&[out])), [false, true]);
    let file = Path::new(out).join("compare.json");
    let text = std::fs::read_to_string(&file).expect("a result");
    let mut old: Value = serde_json::from_str(&text).expect("JSON");
    // A result of a version that kept only sentences.
    for design in old["designs"].as_array_mut().expect("designs") {
        let design = design.as_object_mut().expect("an object");
        design.shift_remove("diagnostics").expect("diagnostics");
    }
    let note = "only nodes fail here and nothing has to react: this is arithmetic and no cluster";
    old["designs"][1]["notes"] = serde_json::json!([note]);
    std::fs::write(&file, old.to_string()).expect("written");
    assert_eq!(claims(&reported(&[out])), [false, true]);
    // A result of a version that kept neither notes of this nor settings.
    for design in old["designs"].as_array_mut().expect("designs") {
        let design = design.as_object_mut().expect("an object");
        design.shift_remove("settings").expect("settings");
        design.shift_remove("notes");
    }
    std::fs::write(&file, old.to_string()).expect("written");
    let page = reported(&[out]);
    assert_eq!(claims(&page), [false, true]);
    assert_eq!(page["old"], true);
    assert_eq!(
        page["commands"][0],
        "quorate compare 2-node.toml textbook.toml --replications 5 --seed 1"
    );
}

#[test]
fn a_missing_or_corrupt_result_is_an_error_with_a_reason() {
    let empty = folder("report-empty");
    let place = empty.to_str().expect("UTF-8");
    let nothing = run(&["report", place]);
    assert_eq!(nothing.code, Some(2));
    assert!(
        nothing.stderr.contains("there is no result in"),
        "{}",
        nothing.stderr
    );
    std::fs::write(empty.join("run.json"), "{").expect("written");
    let broken = run(&["report", place]);
    assert_eq!(broken.code, Some(2));
    assert!(
        broken.stderr.contains("run.json cannot be used"),
        "{}",
        broken.stderr
    );
    let missing = run(&["report", "no-such-folder"]);
    assert!(missing.stderr.contains("is not a folder"));
}

#[test]
fn a_format_that_a_report_lacks_gets_a_warning() {
    for format in ["md", "csv"] {
        let ran = run(&["report", &RESULTS[0], "--format", format]);
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        assert!(program::unwrapped(&ran.stderr).contains("written as HTML"));
    }
}

#[test]
fn the_later_pages_have_the_tables_of_the_details() {
    let design = "scenarios/galera-3/with-operator.toml";
    for (kind, command) in [
        ("explore", ["explore", "--lost=2"]),
        ("slo", ["slo", "--replications=4"]),
        ("reasons", ["explain", "--replications=2"]),
    ] {
        let out = folder(&format!("report-details-{kind}"));
        let out = out.to_str().expect("UTF-8");
        let markdown = succeeds(&[&command[..], &[design, "--format=md", "--out", out]].concat())
            .replace('\\', "");
        let data = reported(&[out]);
        let blocks = data["sections"]["en"]["details"][kind]
            .as_array()
            .expect("blocks");
        let rows = blocks
            .iter()
            .filter_map(|block| block["rows"].as_array())
            .flatten();
        // The first cell may be a name for people.
        let cells = Vec::from_iter(rows.flat_map(|row| &row.as_array().expect("cells")[1..]));
        assert!(cells.len() > 10, "{kind}");
        for cell in cells {
            let text = cell[0].as_str().expect("text");
            assert!(
                markdown.replace("&lt;", "<").contains(&format!("| {text}")),
                "{text} in {markdown}"
            );
        }
    }
}
