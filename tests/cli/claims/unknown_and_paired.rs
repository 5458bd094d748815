//! Designs are compared on paired runs, and what cannot be evaluated is never supported.

use super::{by_id, check, one};
use crate::support::program::folder;
use serde_json::Value;
use std::collections::BTreeMap;

/// The verdicts on some statements about `design`, which may name `base` too.
fn judged(test: &str, design: &str, base: &str, holds: &[&str]) -> BTreeMap<String, Value> {
    let place = folder(test);
    for (name, text) in [("design", design), ("base", base)] {
        let scenario = format!("schema = 1\nname = \"{name}\"\n{text}");
        std::fs::write(place.join(format!("{name}.toml")), scenario).expect("written");
    }
    let claims = holds
        .iter()
        .enumerate()
        .map(|(id, holds)| one(&id.to_string(), holds));
    let designs = "[design]\nnew = \"design.toml\"\nbase = \"base.toml\"\n".to_owned();
    let book = place.join("claims.toml");
    std::fs::write(&book, designs + &claims.collect::<String>()).expect("written");
    by_id(&check(book.to_str().expect("UTF-8"), &["--replications", "100"]).1)
}

fn verdicts(found: &BTreeMap<String, Value>) -> Vec<&str> {
    found
        .values()
        .map(|claim| claim["verdict"].as_str().expect("text"))
        .collect()
}

#[test]
fn a_small_regression_is_refuted_on_paired_runs() {
    // Twelve failures a year, each 4 h on average, and 100 s longer in the new design: 20 min
    // a year more, where each mean is known to about 75 min.
    let server = |boot: &str| {
        format!(
            "[[node]]\nname = 'a'\nboot = '{boot}'\nfailure = {{ dist = 'exponential', rate = '12/y' }}\n\
             repair = {{ dist = 'exponential', mean = '4h' }}\n[service.web]\nup = 'any(node.up)'\n\
             demand = {{ rate = '1/s' }}\n"
        )
    };
    let holds = [
        "downtime(web) <= downtime(web) in base",
        "availability(web) >= availability(web) in base",
        "request_availability(web) >= request_availability(web) in base",
        "downtime(web) - downtime(web) in base <= 10min",
        "downtime(web) / downtime(web) in base <= 1.003",
        "downtime(web) <= downtime(web) in base + 30min",
        "downtime(web) <= 1.02 * downtime(web) in base",
    ];
    let found = judged("claims-paired", &server("160s"), &server("60s"), &holds);
    assert_eq!(
        verdicts(&found),
        [&["refuted"; 5][..], &["supported"; 2]].concat()
    );
    let because = found["0"]["because"].as_str().expect("text");
    assert!(because.contains("paired difference is +"), "{because}");
}

#[test]
fn a_utilisation_that_cannot_be_evaluated_is_undecided() {
    let pool = |work: &str| {
        format!(
            "node = [{{ name = 's', count = 3 }}]\n\
             load.day = {{ shape = 'hours', peak = 2, from = '8h', to = '16h' }}\n\
             [service.web]\nup = 'any(node.up & {{s1, s2}})'\n\
             demand = {{ rate = '5/s'{work} }}\n"
        )
    };
    let work = ", busy = 1.0, each = { on = 'node.up' }";
    let holds = [
        // 50% on average, 100% at the peak.
        "cpu(0 lost) <= 80%",
        "cpu(2 lost) <= 500%",
        "memory(0 lost) <= 80%",
        "cpu(0 lost) in base <= 80%",
        "capacity(0 lost) in base >= 2",
        "2 * capacity(0 lost) in base >= 2",
    ];
    let found = judged("claims-unknown", &pool(work), &pool(""), &holds);
    assert_eq!(
        verdicts(&found),
        [&["refuted"][..], &["undecided"; 5]].concat()
    );
    for (id, reason) in [
        ("1", "no node serves web"),
        ("2", "has `memory`"),
        ("4", "nothing limits it"),
    ] {
        let because = found[id]["because"].as_str().expect("text");
        assert!(
            because.contains("is unknown") && because.contains(reason),
            "{because}"
        );
    }
}
