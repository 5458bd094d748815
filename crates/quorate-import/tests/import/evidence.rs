//! Rules say no more than their evidence allows.

use super::fixtures::case_of;
use crate::support::paths::repository;
use quorate_import::configuration::audit::{Evidence, Rules, Severity};
use std::collections::BTreeSet;

/// The codes in one table of all TOML files that match a pattern.
fn codes(pattern: &str, table: &str) -> BTreeSet<String> {
    let paths = glob::glob(&repository(pattern).to_string_lossy())
        .expect("a pattern")
        .flatten();
    let texts = paths.map(|path| std::fs::read_to_string(path).expect("a text"));
    let files = texts.map(|text| text.parse::<toml::Table>().expect("TOML"));
    let entries = files
        .filter_map(|file| file.get(table)?.as_table().cloned())
        .flatten();
    entries.map(|(name, _)| name[..5].to_owned()).collect()
}

const REFUSALS: &str = "crates/quorate-import/tests/refusals/*.toml";

#[test]
fn confirmed_rules_are_exactly_those_tested_against_a_real_daemon() {
    let rules = Rules::built_in().expect("rules");
    let confirmed = rules.all().filter(|rule| {
        matches!(rules.evidence(&rule.code), Some(Evidence::Confirmed(_)))
            && !rule.source.starts_with("measured on ")
    });
    let confirmed = BTreeSet::from_iter(confirmed.map(|rule| rule.code.clone()));
    assert_eq!(confirmed, codes(REFUSALS, "case"));
}

#[test]
fn a_rule_that_predicts_a_refusal_is_tested_or_has_a_reason() {
    let pattern = "(does not|do not|cannot|refuses to|fails to) start\\b|(rejects|refuses) (the|this) (file|resource|object)";
    let refusal = regex::Regex::new(pattern).expect("a pattern");
    let listed = &codes(REFUSALS, "case") | &codes(REFUSALS, "untested");
    let rules = Rules::built_in().expect("rules");
    let predicting = rules
        .all()
        .filter(|rule| refusal.is_match(&rule.text) || rule.severity == Severity::Error);
    let lacking = predicting.filter(|rule| !listed.contains(&rule.code));
    let lacking = Vec::from_iter(lacking.map(|rule| format!("{} {}", rule.code, rule.text)));
    assert!(lacking.is_empty(), "{lacking:#?}");
}

#[test]
fn unconfirmed_reasoned_rules_are_marked_likely_and_are_not_errors() {
    let rules = Rules::built_in().expect("rules");
    for rule in rules.summaries() {
        let is_reasoned = matches!(rules.evidence(rule.code), Some(Evidence::Reasoned(_)));
        assert_eq!(rule.text.contains("likely: "), is_reasoned, "{}", rule.code);
        assert!(
            !is_reasoned || rule.severity < Severity::Error,
            "{}",
            rule.code
        );
    }
    let told = rules.tell("Q0205").expect("a rule");
    assert!(told.contains("Evidence: confirmed on HAProxy"), "{told}");
}

#[test]
fn a_retired_code_is_explained_and_not_used_again() {
    let rules = Rules::built_in().expect("rules");
    for code in codes("models/*/audit.toml", "retired") {
        assert!(rules.evidence(&code).is_none(), "{code}");
        let told = rules.tell(&code.to_lowercase()).expect("accepted");
        assert!(told.starts_with(&format!("{code}, retired")), "{told}");
    }
    assert!(
        rules
            .tell("Q0247")
            .expect("accepted")
            .contains("Q0205, warning")
    );
}

#[test]
fn a_risk_that_the_scenario_lacks_is_a_guess() {
    for (priority, is_lacking) in [(255, true), (254, false)] {
        let text =
            super::fixtures::router(&format!("state BACKUP\npriority {priority}\nnopreempt"));
        let case = case_of(
            &format!("owner-{priority}"),
            &format!("=== keepalived.conf\n{text}"),
        );
        assert_eq!(case.guesses().contains(&"risk-not-modelled"), is_lacking);
    }
}

/// These are the forms of the daemons' own sample files.
#[test]
fn syntax_from_upstream_sample_files_gives_no_false_warning() {
    let pool = "listen a\n  bind :80\n  timeout connect 60s\n  server a 192.0.2.1:80 check inter 10s fastinter 1s\n";
    for (code, files) in [
        ("Q0002", format!("=== haproxy.cfg\ntraces\n  trace h1 sink stderr\n{pool}")),
        ("Q0208", format!("=== haproxy.cfg\n{pool}")),
        ("Q0213", format!("=== haproxy.cfg\n{pool}")),
        ("Q0001", "=== orchestrator.conf.json\n{\"#\": \"a\", \"MySQLTopologyUser\": \"u\", \"#\": \"b\"}\n".to_owned()),
        ("Q0359", "=== a/etc/systemd/system/mariadb@first.service.d/stub.conf\n[Service]\nType=oneshot\nExecStart=/usr/bin/echo \"use --wsrep-new-cluster\"\n".to_owned()),
    ] {
        assert!(!case_of(&format!("sample-{code}"), &files).findings().contains(&code), "{code}");
    }
    let alone = "=== server.properties\nprocess.roles=broker,controller\nnode.id=1
controller.quorum.bootstrap.servers=localhost:9093\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n";
    assert_eq!(case_of("sample-kafka", alone).running("kafka").len(), 1);
}
