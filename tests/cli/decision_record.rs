//! The decision record of `compare`, and its two figures.

use crate::report_page::data;
use crate::support::program::{folder, quorate};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// A folder in which Patroni was compared, with its results in `out`.
static PATRONI: LazyLock<PathBuf> = LazyLock::new(|| {
    let here = folder("record-patroni");
    let demand = "--peak 300/s --per-server 1000/s";
    run_in(
        &here,
        &format!("compare patroni --nodes 1,3 {demand} --effort quick --out out"),
    );
    here
});

/// Two services that fail independently, and a label that would be markup.
const SHOP: &str = r#"
schema = 1
name = "shop"
node = [
  { name = "web", count = 2, mtbf = "30d", mttr = "4h" },
  { name = "db", count = 1, mtbf = "30d", mttr = "1h" },
]
run = { horizon = "5y", replications = 20 }
process.nginx.on = "web"
process.store.on = "db"
[service.pages]
up = "all(proc.nginx)"
claimed = "99.999%"
label = "<b>pages|*"
[service.orders]
up = "any(proc.store)"
claimed = "99.999%"
"#;

#[track_caller]
fn run_in(here: &Path, line: &str) -> String {
    let mut command = quorate(&Vec::from_iter(line.split_whitespace()));
    let output = command.current_dir(here).output().expect("starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{line}: {stderr}");
    String::from_utf8(output.stdout).expect("UTF-8")
}

fn read(here: &Path, file: &str) -> String {
    std::fs::read_to_string(here.join(file)).expect(file)
}

fn shop(test: &str) -> PathBuf {
    let here = folder(test);
    std::fs::write(here.join("shop.toml"), SHOP).expect("written");
    here
}

fn texts(svg: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(svg).expect("XML");
    let texts = document.descendants().filter(|it| it.has_tag_name("text"));
    texts
        .map(|it| it.text().unwrap_or_default().trim().to_owned())
        .collect()
}

/// The seconds of the first time in a text, such as `32 s`.
#[track_caller]
fn first_time_s(text: &str) -> f64 {
    let words = Vec::from_iter(text.split_whitespace());
    let time = |pair: &[&str]| {
        let unit = match pair[1].trim_end_matches(['.', ',', ';']) {
            "ms" => 1e-3,
            "s" => 1.0,
            "min" => 60.0,
            "h" => 3600.0,
            _ => return None,
        };
        Some(pair[0].parse::<f64>().ok()? * unit)
    };
    words.windows(2).find_map(time).expect(text)
}

/// Within the rounding to two digits.
#[track_caller]
fn assert_close(shown: f64, exact: f64) {
    assert!((shown / exact - 1.0).abs() < 0.051, "{shown} for {exact}");
}

#[test]
fn the_command_of_each_failure_gives_the_figures_of_its_row() {
    let record = read(&PATRONI, "out/decision.md");
    let rows = Vec::from_iter(
        record
            .lines()
            .filter(|line| line.contains("`quorate replay")),
    );
    let mut kinds = std::collections::BTreeSet::new();
    for row in &rows {
        let cells = Vec::from_iter(row.trim_matches(['|', ' ']).split(" | "));
        let [failure, wait, lost, busiest, actor] = cells[..] else {
            panic!("{row}");
        };
        let command = failure.split('`').nth(1).expect("a command");
        let command = command.strip_prefix("quorate ").expect("the program");
        let printed = run_in(&PATRONI, &format!("{command} --out replayed"));
        let replay: Value = serde_json::from_str(&read(&PATRONI, "replayed/replay.json")).unwrap();
        let verdict = printed.lines().next().expect("a verdict");
        assert_eq!(
            actor == "an operator",
            wait == "until someone acts",
            "{row}"
        );
        match wait {
            "no outage" => assert!(verdict.contains("No service"), "{row}\n{printed}"),
            "until someone acts" => assert!(verdict.contains("not recover"), "{row}\n{printed}"),
            time => assert_close(first_time_s(time), first_time_s(verdict)),
        }
        let stores = replay["data_loss"].as_object().expect("stores").values();
        let lost_s: f64 = stores.filter_map(|it| it["lost_seconds"].as_f64()).sum();
        if lost_s > 0.0 {
            assert_close(first_time_s(lost), lost_s);
        } else {
            assert!(["none", "depends on the recovery"].contains(&lost), "{row}");
        }
        if let Some(percent) = busiest.strip_suffix('%') {
            let load = read(&PATRONI, "replayed/replay-load.csv");
            let number = |line: &str, column| line.split(',').nth(column)?.parse::<f64>().ok();
            let steady = load.lines().filter(|line| number(line, 1) >= Some(3600.0));
            let peak = steady
                .filter_map(|line| number(line, 5))
                .fold(0.0, f64::max);
            assert_close(percent.parse().expect("a number"), 100.0 * peak);
        }
        kinds.insert((wait == "no outage", lost_s > 0.0, busiest == "-"));
    }
    assert!(kinds.len() >= 3, "the rows must differ in kind: {rows:#?}");
    for failure in ["while in use", "being patched", "cut off", "All servers"] {
        assert!(rows.iter().any(|row| row.contains(failure)), "{failure}");
    }
}

#[test]
fn bars_have_the_downtimes_of_the_table_and_mark_the_choice() {
    let svg = read(&PATRONI, "out/attribution.svg");
    let compared: Value = serde_json::from_str(&read(&PATRONI, "out/compare.json")).unwrap();
    let designs = compared["decision"]["designs"].as_array().expect("designs");
    let downtime_s = |it: &Value| it["downtime_s_per_year"]["estimate"].as_f64().unwrap();
    // The segments of a bar are the coloured rectangles at one height. Those of the key come last.
    let document = roxmltree::Document::parse(&svg).expect("XML");
    let is_segment = |it: &roxmltree::Node<'_, '_>| {
        it.has_tag_name("rect") && it.attribute("fill") != Some("#FFFFFF")
    };
    let segments = Vec::from_iter(document.descendants().filter(is_segment));
    let width =
        |it: &roxmltree::Node<'_, '_>| it.attribute("width").unwrap().parse::<f64>().unwrap();
    let bars = segments.chunk_by(|a, b| a.attribute("y") == b.attribute("y"));
    let lengths = Vec::from_iter(bars.map(|bar| bar.iter().map(width).sum::<f64>()));
    let ratio = lengths[0] / lengths[1] * downtime_s(&designs[1]) / downtime_s(&designs[0]);
    assert!((ratio - 1.0).abs() < 0.01, "{lengths:?}");

    let texts = texts(&svg);
    let marked = texts
        .iter()
        .find_map(|it| it.strip_suffix(" · recommended"));
    let total = marked.expect("the choice is marked");
    assert!(
        texts[0].contains("3 nodes") && texts[0].contains(total),
        "{texts:?}"
    );
    let record = read(&PATRONI, "out/decision.md");
    assert!(record.contains(&format!("| {total} |")), "{record}");
    let risks = compared["designs"][1]["services"]["write"]["expected"]["risks"].as_array();
    let risks = risks.expect("risks").iter();
    let common = risks.filter(|risk| risk["is_common_to_all_nodes"] == true);
    let (_, quoted) = texts[0].split_once("cannot prevent ").expect(&texts[0]);
    assert_close(first_time_s(quoted), common.map(downtime_s).sum());
    assert!(
        texts
            .iter()
            .any(|it| it.starts_with("Hits all nodes: power")),
        "{texts:?}"
    );
}

#[test]
fn report_gives_the_record_that_compare_saved() {
    let saved = data(&read(&PATRONI, "out/report.html"));
    let reported = data(&run_in(&PATRONI, "report out"));
    assert_eq!(saved["record"], reported["record"]);
    let chosen = &saved["record"]["en"]["chosen"];
    let diagram = chosen["diagram"].as_str().expect("a diagram");
    assert!(read(&PATRONI, "out/diagram.svg").ends_with(diagram));
    assert!(
        texts(&read(&PATRONI, "out/diagram.svg")).contains(&"PostgreSQL with Patroni".to_owned())
    );
    let korean = &saved["record"]["ko"]["chosen"]["failures"]["rows"][0];
    assert!(
        korean["cells"][0].to_string().contains("전원 차단"),
        "{korean}"
    );
    assert_eq!(korean["command"], chosen["failures"]["rows"][0]["command"]);
}

#[test]
fn failures_of_another_design_are_not_shown() {
    let here = folder("record-other-design");
    std::fs::copy(PATRONI.join("out/compare.json"), here.join("compare.json")).unwrap();
    let mut failures: Value = serde_json::from_str(&read(&PATRONI, "out/failures.json")).unwrap();
    failures["fingerprint"] = "0".into();
    std::fs::write(here.join("failures.json"), failures.to_string()).unwrap();
    let table = &data(&run_in(&here, "report ."))["record"]["en"]["chosen"]["failures"];
    assert_eq!(table["rows"], serde_json::json!([]));
    assert!(table["legend"].to_string().contains("no table of failures"));
}

#[test]
fn a_later_comparison_leaves_no_files_of_an_earlier_record() {
    let here = shop("record-replaced");
    run_in(&here, "compare shop.toml --set node.web.count=2,3 --out .");
    let files = ["failure-1-server.toml", "failures.json", "diagram.svg"];
    assert_eq!(files.map(|file| here.join(file).exists()), [true; 3]);
    run_in(&here, "compare shop.toml --out .");
    assert_eq!(files.map(|file| here.join(file).exists()), [false; 3]);
}

#[test]
fn files_of_the_user_with_the_same_names_are_kept() {
    let here = shop("record-own-files");
    let files = ["decision.md", "diagram.svg"];
    for file in files {
        std::fs::write(here.join(file), "mine").expect("written");
    }
    run_in(&here, "compare shop.toml --set node.web.count=2,3 --out .");
    run_in(&here, "compare shop.toml --out .");
    assert_eq!(files.map(|file| read(&here, file)), ["mine"; 2]);
}

#[test]
fn printed_markdown_links_no_files_and_keeps_labels_as_text() {
    let here = shop("record-printed");
    let text = run_in(
        &here,
        "compare shop.toml --set node.web.count=2,3 --format md",
    );
    let (record, appendix) = text.split_once("<details>").expect("an appendix");
    assert!(
        record.starts_with("# Decision record") && record.contains("`quorate replay shop.toml")
    );
    assert!(record.contains("--out saves the fault scripts"), "{record}");
    assert!(!text.contains("![") && appendix.ends_with("</details>\n"));
    assert!(
        record.contains(r"\<b>pages\|\*") && !text.replace(r"\<", "").contains("<b>"),
        "{record}"
    );
}

#[test]
fn the_claim_figure_leads_from_the_claim_to_all_services_together() {
    let here = shop("record-claim");
    run_in(&here, "run shop.toml --out .");
    let texts = texts(&read(&here, "claim.svg"));
    assert!(
        texts[0].starts_with("shop reaches 98.") && texts[0].ends_with("not the claimed 99.999%")
    );
    let steps = [
        "The claim: 99.999%",
        "orders",
        "<b>pages|*",
        "All services together",
    ];
    let positions = steps.map(|step| texts.iter().position(|it| it == step).expect(step));
    assert!(positions.is_sorted(), "{texts:?}");
    assert!(texts[positions[1] + 1].starts_with("crash of"), "{texts:?}");

    std::fs::write(
        here.join("shop.toml"),
        SHOP.replace("claimed =", "target ="),
    )
    .unwrap();
    run_in(&here, "run shop.toml --out .");
    assert!(!here.join("claim.svg").exists());
}
