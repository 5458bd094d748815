//! `audit` of a scenario: every trap of `models/KIND/metadata.toml` against its example.

use crate::support::catalogue::Case;
use quorate::api::{self, AuditOptions, Design, DesignOptions, NoProgress, Source};

test_each_kind!(finds_each_trap_in_its_example);

fn codes(kind: &Case, set: &[&str]) -> Vec<String> {
    let mut with = DesignOptions::default();
    let pairs = set
        .iter()
        .map(|pair| pair.split_once('=').expect("PATH=VALUE"));
    with.set = pairs.map(|(a, b)| (a.to_owned(), b.to_owned())).collect();
    let design = Design::load(Source::from_text("cluster.toml", kind.scenario()), &with);
    let design = design.unwrap_or_else(|error| panic!("{set:?}: {error}"));
    let mut options = AuditOptions::default();
    options.no_cost = true;
    let audit = api::audit(&design, &options, &NoProgress::default());
    let findings = audit
        .unwrap_or_else(|error| panic!("{error}"))
        .report
        .findings;
    findings.into_iter().map(|finding| finding.code).collect()
}

fn finds_each_trap_in_its_example(kind: &Case) {
    let listed = |table: &toml::Table, key: &str| {
        let list = table.get(key).and_then(toml::Value::as_array);
        list.cloned().unwrap_or_default()
    };
    let parameters = kind.data("metadata.toml");
    let traps = listed(&parameters, "trap");
    let is_textbook = parameters["basis"][kind.kind]["evidence"].as_str() == Some("literature");
    assert!(
        is_textbook || !traps.is_empty(),
        "audit knows nothing of {}",
        kind.kind
    );
    let changes = listed(&kind.data("advice.toml"), "change");
    let common = listed(&Case { kind: "common" }.data("advice.toml"), "change");
    let plain = codes(kind, &[]);
    let mut wrong = Vec::new();
    for trap in &traps {
        let code = trap["code"].as_str().expect("a code").to_owned();
        let example = trap["example"].as_array().expect("overrides").iter();
        let example = Vec::from_iter(example.filter_map(toml::Value::as_str));
        if !codes(kind, &example).contains(&code) {
            wrong.push(format!("{code} is not found in its example"));
        }
        if !example.is_empty() && plain.contains(&code) {
            wrong.push(format!("{code} is found without its example"));
        }
        let is_known = |id: &toml::Value| {
            changes
                .iter()
                .chain(&common)
                .any(|change| change["id"] == *id)
        };
        if !trap.get("change").is_none_or(is_known) {
            wrong.push(format!("{code} names an unknown change"));
        }
        assert!(api::audit_rule(&code).is_ok_and(|text| text.contains("Source: ")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
