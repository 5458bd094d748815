//! Every result says what it assumes, and what it leaves out follows from its scenario.

use crate::support::program::{folder, run, succeeds};
use quorate::api::{self, Design, RunOptions};
use serde_json::{Value, json};

const PAIR: &str = r#"
schema = 1
name = "pair"
[run]
horizon = "60d"
replications = 4
[[node]]
name = "db"
count = 2
mtbf = "500h"
repair = { dist = "lognormal", mean = "20h", sigma = 1 }
[process.app]
start = "20s"
[service.web]
up = "any(proc.app)"
"#;
const DEMAND: &str =
    "demand = { rate = \"10/s\", busy = \"30% of one node\", on = \"proc.app\" }\n";

fn codes(list: &Value) -> Vec<&str> {
    let entries = list.as_array().expect("a list").iter();
    entries.filter_map(|entry| entry["code"].as_str()).collect()
}

fn entry<'a>(list: &'a Value, code: &str) -> &'a Value {
    let mut entries = list.as_array().expect("a list").iter();
    let found = entries.find(|entry| entry["code"] == code);
    found.unwrap_or_else(|| panic!("no {code} in {list}"))
}

fn simulated(scenario: &str) -> Value {
    let design = Design::from_text("pair.toml", scenario).expect(scenario);
    let options = json!({ "simulation": { "engine": "simulate" } });
    let options: RunOptions = serde_json::from_value(options).expect("options");
    json!(api::run(&design, &options, &api::NoProgress::default()).expect("a result"))
}

fn written(name: &str, files: &[(&str, &str)]) -> Vec<String> {
    let here = folder(name);
    let write = |(name, text): &(&str, &str)| {
        std::fs::write(here.join(name), text).expect("written");
        here.join(name).to_str().expect("UTF-8").to_owned()
    };
    files.iter().map(write).collect()
}

fn printed(arguments: &[&str]) -> Value {
    let ran = run(&[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{arguments:?}: {}", ran.stderr))
}

#[test]
fn a_cause_is_left_out_exactly_if_the_scenario_lacks_it() {
    let plain = simulated(PAIR);
    let component = |kind: &str| {
        format!("[[component]]\nname = 'c'\nkind = '{kind}'\nmtbf = '1y'\nmttr = '1h'\n")
    };
    let restart = "[maintenance.m]\nevery = '7d'\ndo = 'restart'\nprocesses = ['app']\n";
    let bad = format!("{restart}bad = {{ probability = 0.1, rollback = '20min' }}\n");
    let cases: [(&str, &[&str]); 16] = [
        (
            "[environment.hangs]\nmtbf = '1y'\n[environment.on_call]\nnotices = '5min'\nacts = '20min'\n",
            &["hangs"],
        ),
        (
            "[environment.failover]\nworks = 0.9\nintervenes = '1h'\n",
            &["failed-failovers"],
        ),
        (
            "[maintenance.m]\nevery = '7d'\ndo = 'reboot'\n",
            &["patching"],
        ),
        (DEMAND, &["overload"]),
        ("[process.x]\nmtbf = '30d'\n", &["software-crashes"]),
        ("[process.x]\nfailure = 'never'\n", &[]),
        (restart, &["deploys"]),
        (&bad, &["deploys", "bad-releases"]),
        (
            "[human_error.e]\nprobability = 0.01\nhits = 'other'\n",
            &["operator-error"],
        ),
        (
            "[coverage.c]\nof = 'proc.app'\nworks = 0.9\nintervenes = '30min'\n",
            &["failed-failovers"],
        ),
        (
            "[coverage.c]\nof = 'proc.app'\nworks = 1\nintervenes = '30min'\n",
            &[],
        ),
        (
            "[[shock]]\nname = 's'\nevery = '1y'\nhits = 0.5\n",
            &["correlated-failures"],
        ),
        (
            &component("power"),
            &["correlated-failures", "power-failures"],
        ),
        (
            &component("switch"),
            &["correlated-failures", "network-failures"],
        ),
        (
            &component("site"),
            &["correlated-failures", "site-failures"],
        ),
        (
            "[[partition]]\nname = 'p'\nevery = '1y'\nlasts = '5min'\nsplit = 'one_node'\n",
            &["partitions"],
        ),
    ];
    for (tables, expected) in cases {
        let result = simulated(&format!("{PAIR}{tables}"));
        let left = codes(&result["not_modelled"]);
        let mut gained = codes(&plain["not_modelled"]);
        gained.retain(|code| !left.contains(code));
        let expected = Vec::from_iter(expected.iter().map(|code| format!("not-modelled-{code}")));
        assert_eq!(gained, expected, "{tables}");
        assert!(left.contains(&"not-modelled-gray-failures"));
    }
    let common = simulated(&PAIR.replace("count = 2", "count = 2\nbeta = 0.1"));
    let left = codes(&common["not_modelled"]);
    assert!(left.contains(&"not-modelled-power-failures"));
    assert!(!left.contains(&"not-modelled-correlated-failures"));
    assert!(!codes(&common["assumptions"]).contains(&"assumed-independent-failures"));
}

#[test]
fn a_profile_adds_failure_causes_and_an_override_removes_them() {
    let files = written("assumed-profile", &[("pair.toml", PAIR)]);
    let omitted = |more: &[&str]| {
        let audit = ["audit", &files[0], "--no-cost", "--profile", "data-centre"];
        let scenario = format!("{PAIR}{}", more.concat());
        std::fs::write(&files[0], scenario).expect("written");
        codes(&printed(&audit)["not_modelled"]).join(" ")
    };
    let all = omitted(&[]);
    for cause in [
        "crashes",
        "hangs",
        "deploys",
        "releases",
        "failovers",
        "operator",
        "patching",
        "power",
    ] {
        assert!(!all.contains(cause), "{cause}: {all}");
    }
    let fewer = omitted(&["[environment]\n", "hangs = false\n", "deploys = false\n"]);
    assert!(
        fewer.contains("hangs") && fewer.contains("bad-releases"),
        "{fewer}"
    );
}

#[test]
fn assumptions_have_the_rates_and_the_ranges() {
    let plain = simulated(PAIR)["assumptions"].take();
    let node = json!({
        "name": "db", "mtbf_s": 1.8e6, "failure_distribution": "exponential",
        "mttr_s": 72e3, "repair_distribution": "lognormal",
    });
    assert_eq!(entry(&plain, "assumed-node")["values"], node);
    entry(&plain, "assumed-exact-inputs");
    entry(&plain, "assumed-independent-failures");
    let uncertain = PAIR.replace("\"500h\"", "{ between = ['10d', '40d'] }");
    let files = written("assumed-ranges", &[("pair.toml", &uncertain)]);
    let swept = printed(&[
        "sweep",
        &files[0],
        "--set",
        "nodes=1,2",
        "--engine",
        "simulate",
    ]);
    let range = entry(&swept["assumptions"], "assumed-range");
    let text = "node.db.mtbf: between 10d and 40d, central value 20d";
    assert_eq!(range["text"], text);
    entry(&swept["assumptions"], "assumed-other-inputs-exact");
    let partial = entry(&swept["not_modelled"], "not-modelled-failed-failovers");
    assert_eq!(partial["values"]["designs"], json!(["nodes=2"]));
}

#[test]
fn a_swept_rate_is_one_entry_however_many_values_it_has() {
    let files = written("assumed-sweep", &[("pair.toml", PAIR)]);
    let values = "node.db.mtbf=10d,20d,30d,40d,50d,60d";
    let arguments = ["sweep", &files[0], "--set", values, "--engine", "simulate"];
    let all = printed(&arguments)["assumptions"].take();
    assert!(!codes(&all).contains(&"assumed-node"), "{all}");
    let text = entry(&all, "assumed-varies")["text"].to_string();
    assert!(text.contains("10.0 d") && text.contains("60.0 d"), "{text}");
    assert!(succeeds(&arguments).contains("Exact failure rates from the scenario"));
}

#[test]
fn every_command_says_what_it_assumes() {
    let claims = "name = 'c'\n[design]\npair = 'pair.toml'\n\
                  [[claim]]\nid = 'a'\ntext = 'a'\nholds = 'survives(web, any 1 at once)'\n";
    let files = written(
        "assumed-commands",
        &[
            ("pair.toml", &format!("{PAIR}{DEMAND}")),
            ("claims.toml", claims),
            (
                "faults.toml",
                "name = 'f'\nuntil = '1h'\n[[fault]]\nat = '1min'\ndo = 'stop'\nnodes = ['db1']\n",
            ),
        ],
    );
    let pair = files[0].as_str();
    let commands: [&[&str]; 14] = [
        &["run", pair, "--engine", "simulate"],
        &["compare", pair, pair, "--engine", "simulate"],
        &["explain", pair],
        &["advise", pair, "--change", "one-more-node"],
        &["plan", pair, "--target", "50%", "--nodes", "2"],
        &["slo", pair, "--engine", "simulate"],
        &["solve-for", "nodes", pair, "--target", "50%"],
        &["load", pair],
        &["verify", pair, "--states", "100"],
        &["claims", &files[1]],
        &["explore", pair, "--order", "0"],
        &["replay", pair, &files[2]],
        &["audit", pair],
        &["sweep", pair, "--set", "nodes=2,3", "--engine", "simulate"],
    ];
    for command in commands {
        let result = printed(command);
        let of_designs = result["designs"].get(1).filter(|_| command[0] == "compare");
        for result in of_designs.into_iter().chain([&result]) {
            assert!(!codes(&result["assumptions"]).is_empty(), "{command:?}");
            let entry = entry(&result["not_modelled"], "not-modelled-data-corruption");
            assert_eq!(entry["text"], "data corruption");
        }
        let summary = run(command).stdout;
        assert_eq!(summary.matches("Not modelled: ").count(), 1, "{summary}");
    }
    let with = |more: &[&str]| succeeds(&[commands[0], more].concat());
    assert_eq!(with(&[]).matches("sampling error").count(), 1);
    assert!(with(&["--lang", "ko"]).contains("모델에 없음: 애플리케이션 배포"));
    assert!(with(&["--details"]).contains("- node db: MTBF 20.8 d (exponential)"));
}

#[test]
fn node_rates_are_credited_to_their_source() {
    let profile = "name = 'site'\nnode = { mtbf = '1y', mttr = '4h' }\n\
                   shock = [{ name = 'burst', hits = '50%', every = '1y' }]\n";
    let bare = PAIR.replace("mtbf =", "# ").replace("repair =", "# ");
    let files = [
        ("site.toml", profile),
        ("own.toml", PAIR),
        ("bare.toml", &bare),
    ];
    let files = written("assumed-sources", &files);
    let command = |file: usize| {
        vec![
            "run",
            &files[file],
            "--profile",
            &files[0],
            "--engine",
            "simulate",
        ]
    };
    entry(
        &printed(&command(2))["assumptions"],
        "assumed-profile-rates",
    );
    let set = [command(2), vec!["--set", "node.db.mttr=1h"]].concat();
    for (arguments, mtbf) in [(command(1), "scenario"), (set, "profile")] {
        let all = printed(&arguments)["assumptions"].take();
        let values = &entry(&all, "assumed-mixed-rates")["values"];
        assert_eq!(
            [&values["mtbf_from"], &values["mttr_from"]],
            [mtbf, "scenario"]
        );
    }
    assert!(succeeds(&command(1)).contains("from the scenario (node MTBF and MTTR)"));
}

#[test]
fn a_range_of_a_multiplier_is_called_a_factor() {
    let scaled = "repair.dist = 'scaled'\nrepair.of = '4h'\n\
                  repair.factor = { between = [0.4, 2.5], name = 'node repair time' }\n# ";
    let result = simulated(&PAIR.replace("repair =", scaled));
    let range = entry(&result["assumptions"], "assumed-range");
    assert_eq!(range["values"]["name"], "node repair time factor");
}

#[test]
fn the_figure_of_a_plan_shows_forecasts() {
    let one = "schema = 1\nname = 'one'\nages = 'mixed'\nservice.up.up = 'majority(node.up)'\n\
               node = [{ name = 'db', count = 1, mttr = '3h', mtbf = { between = ['60d', '2y'] } }]";
    let file = &written("assumed-front", &[("one.toml", one)])[0];
    let out = file.replace("one.toml", "out");
    succeeds(&[
        "plan",
        file,
        "--target",
        "99.999%",
        "--probability",
        "90%",
        "--effort",
        "quick",
        "--out",
        &out,
    ]);
    let figure = std::fs::read_to_string(format!("{out}/pareto.svg")).expect("a figure");
    assert!(figure.contains("forecast: mean and 90% range"));
    assert!(!figure.contains("confidence interval"));
}
