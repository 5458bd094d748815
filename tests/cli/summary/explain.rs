//! The summary of `explain`.

use super::*;

const MAX_LINES: usize = 40;

/// Two servers behind one power feed, which causes three quarters of the downtime.
const SHOP: &str = r#"
schema = 1
name = "shop"
[run]
replications = 40
horizon = "20y"
[[node]]
name = "web"
count = 2
mtbf = "990h"
mttr = "10h"
[[component]]
name = "feed"
kind = "power"
mtbf = "10000h"
mttr = "3h"
[service.orders]
label = { en = "Order intake", ko = "주문 접수" }
up = "any(node.up)"
main = true
[service.both]
up = "all(node.up)"
"#;

#[test]
fn it_gives_the_downtime_its_causes_and_the_next_command() {
    let path = file("explain-shop.toml", SHOP);
    let text = summary(&["explain", &path], MAX_LINES);
    let flat = unwrapped(&text);
    assert!(
        flat.starts_with("In shop, the Order intake service is down for 3.5"),
        "{text}"
    );
    for expected in [
        "Failure of feed causes about 75% of the Order intake service's downtime",
        "several servers down at once 25%",
        "feed to be repaired",
        "Among the design's own parts, the MT",
        "--service selects another",
    ] {
        assert!(flat.contains(expected), "{expected} in {text}");
    }
    assert!(!text.contains("node.up"), "{text}");
    assert_eq!(
        next_command(&text),
        ["advise", &path, "--service", "orders"]
    );
    follow(&text, &["--effort", "quick"]);
}

#[test]
fn it_is_available_in_korean_and_in_colour() {
    let path = file("explain-korean.toml", SHOP);
    let text = korean(&["explain", &path], MAX_LINES);
    let expected = "주문 접수 다운타임의 약 75%는 feed 장애 때문";
    assert!(unwrapped(&text).contains(expected), "{text}");
    assert!(!text.contains("repaired"), "{text}");
    assert_colour(&["explain", &path]);
}

#[test]
fn details_keep_every_table() {
    let path = file("explain-details.toml", SHOP);
    let text = run(&["explain", &path, "--details"]).stdout;
    for header in [
        "root cause and longest wait",
        "failed condition",
        "recovery waits for",
        "Fussell-Vesely importance",
        "minimal cut sequence",
        "elasticity of the downtime",
    ] {
        assert!(text.contains(header), "{header} in {text}");
    }
}

#[test]
fn a_service_that_was_never_down_has_no_cause_and_leads_to_explore() {
    let design = "schema = 1\nname = \"calm\"\n[[node]]\nname = \"n\"\ncount = 2\n\
                  [service.web]\nup = \"any(node.up)\"\n";
    let path = file("explain-calm.toml", design);
    let text = summary(&["explain", &path], MAX_LINES);
    assert!(
        text.starts_with("No ") && !text.contains("Root cause"),
        "{text}"
    );
    assert_eq!(next_command(&text)[0], "explore");
    follow(&text, &[]);
}

#[test]
fn the_reference_design_is_explained_by_its_missing_replicas() {
    let short = ["--replications", "2", "--set", "run.horizon=60d"];
    let arguments = [
        &["explain", "@full-copy/4-node", "--service", "sessions"],
        &short[..],
    ];
    let text = summary(&arguments.concat(), MAX_LINES);
    let expected =
        "Redis Cluster has no replicas, so losing any one server stops the Sessions service";
    assert!(unwrapped(&text).contains(expected), "{text}");
}
