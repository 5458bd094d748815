//! Causes in words, and display names of services.

use super::causes::{json, written};
use crate::support::program::{folder, run};
use serde_json::{Value, json};

const SERVERS: &str = "[run]\nhorizon = \"1y\"\nreplications = 4\n\
                       [[node]]\nname = \"s\"\ncount = 3\nmtbf = \"990h\"\nmttr = \"10h\"\n";

/// The main cause of the service `s` in a design with three servers.
fn main_cause(name: &str, tables: &str, more: &[&str]) -> String {
    let file = written(&folder(name), "design", &format!("{SERVERS}{tables}"));
    let ran = json(&[&["run", &file, "--engine", "simulate"], more].concat());
    let sentence = &ran["services"]["s"]["main_cause"];
    assert!(sentence["ko"].as_str().is_some_and(|ko| !ko.is_ascii()));
    sentence["en"].as_str().expect("a sentence").to_owned()
}

#[test]
fn missing_replicas_are_named_only_where_there_are_none() {
    let with = |name, settings: &str| {
        let tables = format!(
            "[process.redis_server]\n[process.second]\n[service.s]\nup = \"any(redis.whole)\"\n\
             [protocol.redis]\nkind = \"redis_cluster\"\n{settings}"
        );
        main_cause(name, &tables, &[])
    };
    let none = with("words-no-replicas", "");
    let expected = "Redis Cluster has no replicas, so losing any one server stops the s service (";
    assert!(none.starts_with(expected), "{none}");
    // The third server has no master, so not every server is a single point of failure.
    let some = with("words-two-masters", "masters = 2");
    assert!(
        some.contains("losing a single server can stop the s service"),
        "{some}"
    );
    let replicated = with(
        "words-replicas",
        "process = [\"redis_server\", \"second\"]\nreplicas = { s2 = \"s1\" }",
    );
    assert!(!replicated.contains("no replicas"), "{replicated}");
    assert!(replicated.contains("all hash slots"), "{replicated}");
}

#[test]
fn a_quorum_of_two_is_named_also_where_another_system_depends_on_it() {
    let etcd = "[process.etcd]\n[protocol.etcd]\nkind = \"raft\"\n\
                [service.s]\nup = \"any(etcd.writable)\"\n";
    let expected = "A two-member etcd cluster needs both members for a quorum, so losing any one";
    let two = main_cause("words-etcd-two", etcd, &["--set", "nodes=2"]);
    assert!(two.starts_with(expected), "{two}");
    let three = main_cause("words-etcd-three", etcd, &[]);
    assert!(three.contains("etcd cannot commit writes"), "{three}");

    let short = ["--replications", "4", "--horizon", "2y"];
    let patroni = json(&[&["run", "@patroni/two-nodes"], &short[..]].concat());
    let sentence = patroni["services"]["write"]["main_cause"]["en"].to_string();
    assert!(sentence.contains(expected), "{sentence}");
}

#[test]
fn a_single_server_is_named_as_such() {
    let tables = "[service.s]\nup = \"any(node.up)\"\n";
    assert_eq!(
        main_cause("words-single", tables, &["--set", "nodes=1"]),
        "There is only one server, so each of its failures stops the s service (100% of this service's downtime)"
    );
}

#[test]
fn a_service_label_changes_texts_but_no_numbers() {
    let result = |name, label: &str| {
        let tables = format!("{SERVERS}[service.s]\nup = \"all(node.up)\"\n{label}");
        let file = written(&folder(name), "design", &tables);
        json(&["run", &file, "--engine", "simulate"])["services"]["s"].clone()
    };
    let mut plain = result("words-plain", "");
    let mut labelled = result("words-label", "label = { en = \"Orders\", ko = \"주문\" }");
    assert_eq!(plain.get("label"), None);
    assert_eq!(labelled["label"], json!({ "en": "Orders", "ko": "주문" }));
    assert!(labelled["main_cause"]["ko"].to_string().contains("주문"));
    for service in [&mut plain, &mut labelled] {
        (service["label"], service["main_cause"]) = (Value::Null, Value::Null);
    }
    assert_eq!(plain, labelled);
    let korean_only = result("words-one-language", "label = { ko = \"주문\" }");
    assert_eq!(korean_only["label"]["en"], "주문");
}

#[test]
fn an_invalid_label_is_refused() {
    let folder = folder("words-invalid");
    let long = format!("\"{}\"", "x".repeat(41));
    for (label, message) in [
        (long.as_str(), "1 to 40 characters"),
        ("\" \"", "1 to 40 characters"),
        ("\"a\\u001b[2Jb\"", "on one line"),
        ("7", "a table with `en`, `ko` or both"),
        ("{}", "a table with `en`, `ko` or both"),
        ("{ en = \"a\", de = \"b\" }", "`de`"),
    ] {
        let tables = format!("{SERVERS}[service.s]\nup = \"any(node.up)\"\nlabel = {label}\n");
        let ran = run(&["check", &written(&folder, "design", &tables)]);
        assert_eq!(ran.code, Some(2), "{label}");
        assert!(ran.stderr.contains(message), "{label}: {}", ran.stderr);
    }
}
