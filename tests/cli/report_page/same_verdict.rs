//! Every output gives the same verdict on a claim, and a report shows each design once.

use super::reported;
use crate::support::program::{folder, succeeds};
use std::path::Path;

/// `site` is almost always up, but overloaded whenever one of three nodes is down.
const SHOP: &str = r#"
schema = 1
name = "NAME"
node = [{ name = "web", count = COUNT, mtbf = "30d", mttr = "4h" }]
[run]
horizon = "2y"
replications = 20
[process.nginx]
on = "web"
[service.site]
up = "any(proc.nginx)"
demand = { rate = "300/s", busy = "220% of one node", on = "proc.nginx", timeout = "2s" }
claimed = "99.95%"
[service.checkout]
up = "all(proc.nginx)"
claimed = "90%"
"#;

fn shop(here: &Path, name: &str, count: u32) -> String {
    let path = here.join(format!("{name}.toml"));
    let text = SHOP.replace("NAME", name);
    std::fs::write(&path, text.replace("COUNT", &count.to_string())).expect("written");
    path.to_str().expect("UTF-8").to_owned()
}

/// What a command prints, on one line. It saves its result in `here`.
fn saved(here: &Path, arguments: &[&str]) -> String {
    let out = [
        "--engine",
        "simulate",
        "--out",
        here.to_str().expect("UTF-8"),
    ];
    let printed = succeeds(&[arguments, &out].concat());
    printed.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn failed_requests_refute_a_claim_in_every_output() {
    let here = folder("report-same-verdict");
    let design = shop(&here, "shop", 3);
    let terminal = saved(&here, &["run", &design]);
    let (before, _) = terminal
        .split_once(" request availability")
        .expect(&terminal);
    let reached = before.rsplit(' ').next().expect("a figure");
    assert!(
        before.contains("99.95%") && before.contains("does not hold"),
        "{terminal}"
    );

    let data = reported(&[here.to_str().expect("UTF-8")]);
    let sheet = &data["summary"]["en"];
    let verdict = format!(
        "99.95% for shop does not hold: the site service reaches {reached} request availability"
    );
    assert!(sheet["answers"].to_string().contains(&verdict), "{sheet}");
    assert!(
        sheet["tables"][0]["foot"]
            .to_string()
            .contains("does not hold"),
        "{sheet}"
    );
    assert!(
        sheet["lists"][0]["items"]
            .to_string()
            .contains("Overload causes"),
        "{sheet}"
    );
    assert!(
        data["summary"]["ko"]["answers"]
            .to_string()
            .contains("성립하지 않습니다")
    );
    assert_eq!(
        data["designs"][0]["by_requests"],
        serde_json::json!(["site"])
    );

    let details = saved(&here, &["run", &design, "--details"]);
    assert!(
        details.contains("site misses it") && details.contains("checkout meets it"),
        "{details}"
    );

    let figure = std::fs::read_to_string(here.join("availability.svg")).expect("drawn");
    for text in ["site (claimed 99.95%)", "checkout (claimed 90%)", "% fail"] {
        assert!(figure.contains(text), "no `{text}` in the figure");
    }
}

#[test]
fn a_design_appears_once_and_an_edited_one_has_its_own_name() {
    let here = folder("report-design-once");
    let report = || reported(&[here.to_str().expect("UTF-8")]);
    let (a, b) = (shop(&here, "a", 3), shop(&here, "b", 4));
    saved(&here, &["run", &a, "--seed", "2"]);
    saved(&here, &["compare", &a, &b]);
    let data = report();
    assert_eq!(data["title"], "a, b");
    assert_eq!(data["designs"][0]["kind"], "compare");
    assert_eq!(
        data["summary"]["en"]["diagrams"].as_array().map(Vec::len),
        Some(2)
    );

    saved(&here, &["run", &shop(&here, "a", 5)]);
    let data = report();
    assert_eq!(data["designs"].as_array().map(Vec::len), Some(3));
    assert_ne!(data["designs"][0]["name"], data["designs"][1]["name"]);
}
