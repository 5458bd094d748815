//! Choices, conditions and goals mean the same in any spelling, in any order and through any front end.

use super::{folder, result, run, succeeds};
use crate::support::program::unwrapped;
use proptest::prelude::*;
use quorate::api::{self, CompareOptions, Design, NoProgress, Source, SweepValues};
use serde_json::{Value, json};

/// Only the servers fail, so a comparison takes a moment.
const PLAIN: [&str; 2] = ["--profile=none", "--replications=40"];

pub(super) fn decision(arguments: &[&str]) -> Value {
    result(&[&["compare"], arguments, &PLAIN].concat())["decision"].take()
}

pub(super) fn answer(arguments: &[&str]) -> String {
    unwrapped(&succeeds(&[&["compare"], arguments, &PLAIN].concat()))
}

/// The conditions and the choice of each case.
fn choices(decision: &Value) -> Value {
    let cases = decision["cases"].as_array().expect("cases").iter();
    let choice = |case: &Value| json!([case["conditions"], case["decision"]["recommended"]]);
    cases.map(choice).collect()
}

#[test]
fn a_list_of_conditions_gets_a_verdict_for_each_value() {
    let line = [
        "server",
        "--nodes=2,3",
        "--peak=700/s,1500/s",
        "--per-server=1000/s",
    ];
    let found = decision(&line);
    assert_eq!(found["recommended"], Value::Null);
    assert_eq!(found["designs"].as_array().map(Vec::len), Some(4));
    assert_eq!(
        choices(&found),
        json!([
            [{ "peak": "700/s" }, "nodes=2 peak=700/s"],
            [{ "peak": "1500/s" }, "nodes=3 peak=1500/s"],
        ])
    );
    let text = answer(&line);
    assert!(
        text.contains("With peak demand 1500/s: Choose 3 nodes."),
        "{text}"
    );
}

#[test]
fn a_template_gets_its_sizes_for_each_goal_and_price() {
    // One server with an MTBF of a year and an MTTR of 4 h is down 4 h a year: 99.95%.
    assert_eq!(
        choices(&decision(&["server", "--target=99%,4 nines"])),
        json!([
            [{ "target": "99%" }, "target=99% nodes=1"],
            [{ "target": "99.99%" }, "target=99.99% nodes=2"],
        ])
    );
    let priced = decision(&["server", "--downtime-cost=$10/h,$100k/h"]);
    assert_eq!(priced["currency"], "USD");
    assert_eq!(choices(&priced)[0][1], "downtime_cost=10 USD/h nodes=1");
    assert_eq!(choices(&priced)[1][1], "downtime_cost=100000 USD/h nodes=2");
}

#[test]
fn conditions_alone_are_no_choice() {
    let text = answer(&["server", "--nodes=2", "--mtbf=90d,5y"]);
    assert!(
        text.contains("there is nothing to choose") && !text.contains("Choose"),
        "{text}"
    );
}

#[test]
fn ordinary_words_give_the_figures_of_the_plain_ones() {
    let figures = |line: &[&str]| {
        let found = decision(line);
        let designs = found["designs"].as_array().expect("designs").iter();
        Vec::from_iter(
            designs.map(|design| json!([design["downtime_s_per_year"], design["targets"]])),
        )
    };
    let plain = figures(&[
        "galera",
        "--nodes=2..3",
        "--mtbf=4383h",
        "--mttr=90min",
        "--target=99.9%",
    ]);
    let flags = [
        "MariaDB",
        "--nodes=2-3",
        "--mtbf=6 months",
        "--mttr=1,5h",
        "--target=99,9",
    ];
    assert_eq!(figures(&flags), plain);
    let overrides = [
        "galera",
        "--nodes=2,3",
        "--set=mtbf=6개월",
        "--set=mttr=1,5h",
        "--set=target=3 nines",
    ];
    assert_eq!(figures(&overrides), plain);
}

#[test]
fn a_product_names_its_template() {
    for (product, template) in [
        ("postgresql", "patroni"),
        ("mysql", "group-replication"),
        ("k8s", "kubernetes"),
    ] {
        let ran = run(&["check", product]);
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        assert!(
            ran.stderr.contains(&format!("the template {template}")),
            "{}",
            ran.stderr
        );
    }
}

#[test]
fn the_answer_states_the_inputs_and_warns_of_implausible_ones() {
    let ran = run(&[
        &[
            "compare",
            "server",
            "--nodes=1,2",
            "--mtbf=6m",
            "--mttr=1min",
            "--target=5",
            "--horizon=1d",
        ][..],
        &PLAIN,
    ]
    .concat());
    assert!(
        ran.stdout
            .contains("As read: MTBF 6min; MTTR 60s; availability target 5%."),
        "{}",
        ran.stdout
    );
    assert!(
        ran.stderr.contains("`m` means minutes") && ran.stderr.contains("for five nines"),
        "{}",
        ran.stderr
    );
    let grouped = run(&["check", "server", "--peak=500,800/s", "--per-server=1000/s"]);
    assert!(
        grouped.stderr.contains("write 500/s,800/s"),
        "{}",
        grouped.stderr
    );
}

#[test]
fn a_refusal_names_its_cause_in_the_language_of_the_user() {
    for (line, cause) in [
        (
            &["check", "galera", "--mtbf=1y,2y"][..],
            "one value is needed",
        ),
        (
            &["plan", "server", "--downtime-cost=10/h,20/h"],
            "one value is needed",
        ),
        (&["run", "server", "--mttr=4,8h"], "4.8h or 4h,8h"),
        (
            &["run", "server", "--mttr=4,8h", "--lang=ko"],
            "쉼표가 소수점인지",
        ),
        (
            &["run", "server", "--lang", "ko", "--mtbf=soon"],
            "숫자와 시간 단위",
        ),
        (&["compare", "server", "--server-cost=8000"], "300/month"),
    ] {
        let ran = run(line);
        let text = Vec::from_iter(ran.stderr.split_whitespace()).join(" ");
        assert!(
            ran.code == Some(2) && text.contains(cause),
            "{line:?}: {text}"
        );
    }
}

#[test]
fn a_witness_beside_a_member_is_named() {
    let warns = |sites: &str| {
        let ran = run(&["check", "galera", "--nodes=2+witness", sites]);
        ran.stderr.contains("the witness is in")
    };
    assert_eq!(["--sites=2", "--sites=3"].map(warns), [true, false]);
}

#[test]
fn the_command_of_a_report_asks_the_same_question() {
    let out = folder("question-report").to_string_lossy().into_owned();
    let asked = result(&[&["compare", "wsfc", "--out", &out][..], &PLAIN].concat());
    let report = result(&["report", &out]);
    let line = report["commands"][0].as_str().expect("a command");
    let words = Vec::from_iter(line.split(' ').skip(1));
    assert_eq!(result(&words)["decision"], asked["decision"], "{line}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 4, failure_persistence: None, max_shrink_iters: 0, ..Default::default() })]

    #[test]
    fn any_order_and_any_front_end_give_the_same_answer(
        mtbf_d in 30..400u32,
        mttr_h in 2..48u32,
        price in 10..20_000u32,
        order in Just(vec![0, 1, 2, 3, 4]).prop_shuffle(),
    ) {
        let inputs = [
            ("nodes", "2,2+witness,3".to_owned()),
            ("mtbf", format!("{mtbf_d}d")),
            ("mttr", format!("{mttr_h}h")),
            ("data_size", "50GB".to_owned()),
            ("downtime_cost", format!("{price}/h")),
        ];
        let flags = inputs.clone().map(|(path, value)| format!("--{}={value}", path.replace('_', "-")));
        let flags = Vec::from_iter(flags.iter().map(String::as_str));
        let typed = decision(&[&["galera"], &flags[..]].concat());

        let shuffled = order.iter().map(|index| &inputs[*index]);
        let set = Vec::from_iter(shuffled.map(|(path, value)| ((*path).to_owned(), SweepValues::parse(value).unwrap())));
        let source = Source::from_path("galera").unwrap();
        let designs = Design::variants(&[source], Some("none"), &set).unwrap();
        let mut options = CompareOptions::default();
        options.simulation.replications = Some(40);
        let called = api::compare(&designs, &options, &NoProgress::default()).unwrap().decision.unwrap();
        prop_assert_eq!(&typed["recommended"], &json!(called.recommended));
        for (index, design) in called.designs.iter().enumerate() {
            prop_assert_eq!(&typed["designs"][index]["total_cost_per_year"], &json!(design.total_cost_per_year));
        }

        let csv = succeeds(&[&["sweep", "galera", "--format=csv"], &flags[..], &PLAIN].concat());
        let mut rows = csv::Reader::from_reader(csv.as_bytes());
        let header = rows.headers().unwrap().clone();
        let [size, column] = ["nodes", "recommended"].map(|wanted| header.iter().position(|name| name == wanted).unwrap());
        let swept = rows.records().flatten().find(|row| &row[column] == "true").unwrap();
        if called.close_rival.is_none() {
            prop_assert_eq!(called.recommended, Some(format!("nodes={}", &swept[size])));
        }
    }
}

#[test]
fn plan_takes_the_sizes_of_compare() {
    let place = folder("plan-sizes");
    let imported = place.join("pair.toml").display().to_string();
    let members = "schema = 1\nname = 'pair'\nservice.site.up = 'any(node.up)'
        node = [{ name = 'lb1', mtbf = '990h', mttr = '10h' }, { name = 'lb2', mtbf = '990h', mttr = '10h' }]
        process.proxy = { on = ['lb1', 'lb2'], restart = 'always' }";
    std::fs::write(&imported, members).expect("written");
    for (design, sizes) in [
        ("galera", "--nodes=2,2+witness,3"),
        (&imported, "--nodes=2,3"),
    ] {
        let compared = decision(&[design, sizes]);
        let planned = result(&[&["plan", design, sizes, "--target=90%"], &PLAIN[..]].concat());
        let costs = |designs: &Value| {
            let all = designs.as_array().expect("designs").iter();
            let unchanged =
                all.filter(|design| design["changes"].as_array().is_none_or(Vec::is_empty));
            Vec::from_iter(unchanged.map(|design| design["cost_per_year"].clone()))
        };
        assert_eq!(
            costs(&planned["designs"]),
            costs(&compared["designs"]),
            "{design}"
        );
    }
    // Two servers of 99% give four nines, and three give six.
    let planned = result(&["plan", &imported, "--target=99.9995%"]);
    let three = |design: &&Value| design["set"].to_string().contains("nodes=3");
    let designs = planned["designs"].as_array().expect("designs");
    assert_eq!(
        designs.iter().find(three).expect("three members")["meets"],
        true
    );
}

#[test]
fn plan_and_compare_buy_the_same_servers_for_a_peak() {
    // At 80%, 2,500 requests a second need four servers.
    for (lost, servers) in [(None, 5), (Some("--lost=0"), 4), (Some("--lost=2"), 6)] {
        let mut line = vec![
            "server",
            "--peak=2500/s",
            "--per-server=1000/s",
            "--target=99%",
        ];
        line.extend(lost);
        assert_eq!(decision(&line)["recommended"], format!("nodes={servers}"));
        let planned = succeeds(&[&["plan"], &line[..], &PLAIN].concat());
        let (verdict, _) = planned.split_once(" EUR").expect("a price");
        assert!(verdict.contains(&format!("{servers} nodes")), "{planned}");
    }
}

#[test]
fn new_writes_the_question_that_the_flags_ask() {
    let inputs = [
        "--target=4 nines",
        "--rpo=0",
        "--peak=900/s",
        "--per-server=1000/s",
    ];
    for template in ["patroni", "haproxy+app+galera"] {
        let file = folder("new-with-inputs").join("mine.toml");
        let written =
            succeeds(&[&["new", template, "--profile=none", "-o", "-"], &inputs[..]].concat());
        std::fs::write(&file, written).expect("written");
        let judged = |line: &[&str]| {
            let line = [&["gate", "--replications=8", "--format=json"], line].concat();
            serde_json::from_str::<Value>(&run(&line).stdout).expect("JSON")["checks"].take()
        };
        let of_file = judged(&[file.to_str().expect("UTF-8")]);
        assert!(
            of_file.as_array().is_some_and(|checks| checks.len() > 1),
            "{of_file}"
        );
        assert_eq!(
            of_file,
            judged(&[&[template, "--profile=none"], &inputs[..]].concat())
        );
    }
}

#[test]
fn a_failure_rate_applies_to_all_hosts_of_a_resized_import_in_any_order() {
    let place = super::workspace::Workspace::new("resized-import", &[]);
    let cluster = crate::support::paths::repository("tests/data/clusters/database");
    place.run(&format!("import {} -o mine.toml", cluster.display()));
    for nodes in [2, 4] {
        let size = format!("--set nodes={nodes}");
        let orders = [
            format!("{size} --set mtbf=30d"),
            format!("--set mtbf=30d {size}"),
        ];
        let [after, before] = orders.map(|set| {
            let line = format!("run mine.toml {set} --engine simulate --replications 2");
            place.json(&format!("{line} --horizon 30d"))["design"]["nodes"].take()
        });
        assert!(after.is_array());
        assert_eq!(after, before);
    }
}
