//! The first page of a report: its answers, and that it prints on one sheet.

use super::{Browser, reported};
use crate::support::program::{folder, quorate, run, succeeds};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// More servers help `web` and harm `both`.
const PAIR: &str = r#"
schema = 1
name = "NAME"
[run]
horizon = "5y"
replications = 40
[[node]]
name = "db"
count = COUNT
failure = { dist = "exponential", mean = "500h" }
repair = { dist = "exponential", mean = "20h" }
[process.app]
start = "20s"
[service.web]
up = "any(proc.app)"
demand = { rate = "10/s", busy = "50% of one node", on = "proc.app" }
[service.both]
up = "all(proc.app)"
claimed = 0.9999
"#;

fn text(path: &Path) -> String {
    path.to_str().expect("UTF-8").to_owned()
}

fn design(here: &Path, name: &str, count: u32) -> String {
    let path = here.join(format!("{name}.toml"));
    let scenario = PAIR
        .replace("schema = 1", "schema = 1\nlost = 0")
        .replace("NAME", name)
        .replace("COUNT", &count.to_string());
    std::fs::write(&path, scenario).expect("written");
    text(&path)
}

/// The folder with the result of a command.
fn saved(here: &Path, arguments: &[&str]) -> String {
    let out = text(&here.join(arguments[0]));
    let ran = run(&[arguments, &["--out", &out]].concat());
    assert!(ran.code < Some(2), "{}", ran.stderr);
    out
}

fn compared(name: &str, counts: [u32; 2]) -> (PathBuf, String) {
    let here = folder(name);
    let (a, b) = (design(&here, "a", counts[0]), design(&here, "b", counts[1]));
    let out = saved(&here, &["compare", &a, &b, "--engine", "simulate"]);
    (here, out)
}

fn sheet(arguments: &[&str]) -> Value {
    reported(arguments)["summary"]["en"].take()
}

#[track_caller]
fn assert_says(part: &Value, words: &[&str]) {
    let text = part.to_string();
    for word in words {
        assert!(text.contains(word), "no `{word}` in {text}");
    }
}

#[test]
fn an_outage_has_its_cause_reasons_and_lost_writes_in_korean() {
    let here = folder("report-outage");
    let scenario = text(&here.join("patroni.toml"));
    succeeds(&["new", "patroni", "--profile=none", "-o", &scenario]);
    let out = saved(&here, &["explain", &scenario, "--outage", "1"]);
    let data = reported(&[&out]);
    let cause = "프라이머리 서버 장애";
    assert_says(&data["summary"]["ko"]["answers"][0], &[cause]);
    let reason = data["explain"]["reasons"][0]["says_ko"].as_str();
    assert!(!reason.expect("a reason").is_ascii());
    if let Some(browser) = Browser::find() {
        let page = here.join("report.html");
        succeeds(&["report", &out, "--lang", "ko", "-o", &text(&page)]);
        let drawn = browser.dom(&page);
        assert!(drawn.contains(&format!("<span>근본 원인: {cause}")));
        assert!(drawn.contains("<span>중단 사유 (pg): "));
        assert!(drawn.contains("<span>pg: 승인된 쓰기"));
    }
}

#[test]
fn the_least_available_service_decides() {
    let (here, out) = compared("report-disagree", [1, 2]);
    let summary = &reported(&[&out])["summary"];
    let all = &summary["en"];
    let verdict = "No design is best for every service: a is best for both, b for web.";
    assert_eq!(all["answers"][1]["text"], "Choose a for both.");
    assert_eq!(all["answers"][2]["text"], verdict);
    assert_says(
        &all["answers"],
        &["Also refuted: the claim of 99.99% for b"],
    );
    assert_says(
        &summary["ko"]["answers"][2],
        &["모든 서비스에서 가장 우수한 설계는 없습니다"],
    );
    assert_says(
        &all["tables"][0]["foot"],
        &["3,500 EUR", "7,000 EUR", "example prices"],
    );
    assert_says(
        &all["assumptions"],
        &[
            "MTBF 20.8 days, MTTR 20 h",
            "operator error",
            "sampling error",
        ],
    );
    assert_eq!(all["diagrams"][1]["nodes"][0]["count"], 2);
    assert_says(&all["lists"][1]["command"], &["quorate advise"]);

    let one = sheet(&[&out, "--service", "web"]);
    assert_eq!(one["answers"][1]["text"], "Choose b for web.");
    assert_says(&one["answers"], &["No design is best for every service"]);
    let misspelt = run(&["report", &out, "--service", "wbe"]);
    assert!(misspelt.code == Some(0) && misspelt.stderr.contains("both, web"));

    let prices = here.join("prices.toml");
    let list = "currency = 'KRW'\nyears = 1\n[item.node_db]\ntext = ''\nonce = 0\nper_year = 600\nsource = 'x'";
    std::fs::write(&prices, list).expect("written");
    assert_says(
        &sheet(&[&out, "--cost", &text(&prices)])["tables"],
        &["1,200 KRW"],
    );

    let page = text(&here.join("report.html"));
    let said = run(&["report", &out, "-o", &page]).stderr;
    let lead = all["answers"][0]["text"].as_str().expect("a text");
    assert_eq!(said, format!("{lead} Report: {page}\n"));
}

#[test]
fn equal_designs_are_a_tie() {
    let (_, out) = compared("report-tie", [2, 2]);
    let sheet = sheet(&[&out]);
    assert_says(
        &sheet["answers"],
        &["The price and the downtime of b are the same"],
    );
    assert!(!sheet["appendix"].to_string().contains("\"best\""));
}

#[test]
fn a_change_that_does_harm_is_marked() {
    let here = folder("report-harm");
    let only = "one-more-node,service-contract,restart-always";
    let pair = design(&here, "pair", 2);
    let out = saved(
        &here,
        &["advise", &pair, "--service", "web", "--change", only],
    );
    let sheet = sheet(&[&out]);
    // A third server helps `web` at the expense of `both`; nothing crashes that could be restarted.
    let changes = &sheet["tables"][0];
    assert_eq!(
        changes["rows"].as_array().map(Vec::len),
        Some(2),
        "{changes}"
    );
    assert_says(&changes["rows"][1], &["Add one db node", "[1]"]);
    assert_says(&changes["rows"][0], &["contract", "2,400"]);
    assert_says(&changes["legend"], &["[1] adds downtime to both"]);
    let alone = saved(
        &folder("report-harm-alone"),
        &[
            "advise",
            &pair,
            "--service",
            "web",
            "--change",
            "one-more-node",
        ],
    );
    assert_says(
        &self::sheet(&[&alone])["cautions"],
        &["adds downtime to both"],
    );
}

#[test]
fn planning_commands_add_their_answers() {
    let here = folder("report-planning");
    let pair = design(&here, "pair", 2);
    let goal = ["--service", "web", "--target", "99.9%"];
    let folders = [
        saved(
            &here,
            &[&["plan", &pair, "--nodes", "2..3"][..], &goal].concat(),
        ),
        saved(
            &here,
            &[&["solve-for", "repair", &pair][..], &goal].concat(),
        ),
        saved(&here, &["load", &pair]),
        saved(&here, &[&["slo", &pair][..], &goal].concat()),
    ];
    let answers = [
        "The cheapest design",
        "MTTR of db",
        "N+1 capacity",
        "breaches its SLO",
    ];
    for (folder, answer) in folders.iter().zip(answers) {
        let alone = sheet(&[folder]);
        assert_says(&alone["answers"][0], &[answer]);
        assert_says(&alone["assumptions"], &["MTTR 20 h"]);
    }
    let all = sheet(&folders.each_ref().map(String::as_str));
    assert_says(&all["answers"], &answers);
}

#[test]
fn results_of_earlier_releases_render_and_note_missing_data() {
    let (here, out) = compared("report-old", [1, 2]);
    let file = Path::new(&out).join("compare.json");
    let mut old: Value =
        serde_json::from_slice(&std::fs::read(&file).expect("read")).expect("JSON");
    for design in old["designs"].as_array_mut().expect("designs") {
        for service in design["services"]
            .as_object_mut()
            .expect("services")
            .values_mut()
        {
            let service = service.as_object_mut().expect("an object");
            service.retain(|key, _| !["root_causes", "mechanisms", "main_cause"].contains(&&**key));
        }
        let design = design.as_object_mut().expect("an object");
        let later = [
            "design",
            "settings",
            "diagnostics",
            "assumptions",
            "not_modelled",
        ];
        design.retain(|key, _| !later.contains(&&**key));
    }
    old.as_object_mut().expect("an object").remove("decision");
    std::fs::write(&file, old.to_string()).expect("written");
    let sheet = sheet(&[&out]);
    assert_says(&sheet["answers"], &["No design is best"]);
    assert_says(&sheet["assumptions"], &["do not record the MTBF"]);
    assert_eq!(sheet["diagrams"], json!([]));
    if let Some(browser) = Browser::find() {
        let page = here.join("report.html");
        succeeds(&["report", &out, "-o", &text(&page)]);
        assert!(browser.dom(&page).contains("data-drawn=\"5\""));
    }
}

#[test]
fn the_date_can_be_fixed_and_is_no_part_of_the_data() {
    let here = folder("report-date");
    let out = saved(
        &here,
        &["run", &design(&here, "pair", 2), "--engine", "simulate"],
    );
    let at = |epoch: &str, more: &[&str]| {
        let mut command = quorate(&[&["report", &out], more].concat());
        let output = command.env("SOURCE_DATE_EPOCH", epoch).output();
        String::from_utf8(output.expect("starts").stdout).expect("UTF-8")
    };
    assert!(at("1709251199", &[]).contains("data-date=\"2024-02-29\""));
    assert!(at("0", &["--date", "2030-1-2"]).contains("data-date=\"2030-01-02\""));
    assert_eq!(
        at("0", &["--format", "json"]),
        at("86400", &["--format", "json"])
    );
    assert_eq!(run(&["report", &out, "--date", "2023-02-29"]).code, Some(2));
}

#[test]
fn a_description_shows_sites_and_witnesses_and_does_not_grow_with_the_cluster() {
    let described = |arguments: &[&str]| {
        let small = [
            "--engine",
            "simulate",
            "--replications",
            "2",
            "--horizon",
            "1d",
        ];
        let json = succeeds(&[&["run", "--format", "json"][..], &small, arguments].concat());
        serde_json::from_str::<Value>(&json).expect("JSON")["design"].take()
    };
    let sites = described(&["@patroni/third-place"]);
    assert_eq!(sites["nodes"][0]["site"], "site_east");
    assert_eq!(sites["nodes"][0]["witness"], false);
    assert_eq!(sites["nodes"][2]["witness"], true);
    assert_eq!(sites["nodes"][2]["systems"], json!(["etcd"]));
    let large = described(&["@textbook/two-of-three", "--set", "nodes=500"]);
    assert!(large["nodes"][0]["count"] == 500 && large.to_string().len() < 500);
}

#[test]
fn a_decision_record_prints_on_two_a4_sheets_in_both_languages() {
    let Some(browser) = Browser::find() else {
        return;
    };
    let here = folder("report-sheet");
    let designs = [
        "1-node",
        "2-node",
        "3-node",
        "4-node",
        "3-node-with-replicas",
        "4-node-haproxy",
    ];
    let designs = designs.map(|name| format!("@full-copy/{name}"));
    let mut arguments = vec![
        "compare",
        "--engine",
        "simulate",
        "--replications",
        "4",
        "--horizon",
        "1y",
    ];
    arguments.extend(designs.iter().map(String::as_str));
    let out = saved(&here, &arguments);
    for language in ["en", "ko"] {
        let page = succeeds(&["report", &out, "--lang", language]);
        let path = here.join(format!("{language}.html"));
        std::fs::write(&path, page).expect("written");
        assert_eq!(
            browser
                .dom(&path)
                .matches("<figure class=\"diagram\"")
                .count(),
            6
        );
        let sheets = browser.sheets(&path);
        let is_a4 =
            |[width, height]: [f64; 2]| (width - 595.3).abs() + (height - 841.9).abs() < 2.0;
        assert!(
            sheets.len() == 2 && sheets.iter().copied().all(is_a4),
            "{language}: {sheets:?}"
        );
    }
}
