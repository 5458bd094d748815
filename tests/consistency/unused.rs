//! An input without effect gets a warning that says why, and one with an effect gets none.

use crate::{ask, json, program, template};
use quorate::protocol::CATALOGUE;
use quorate::scenario::{defaults, document};

const PROFILED: &str = "schema = 1\nname = \"one\"\nprofile = \"textbook-99\"\n\
                        [[node]]\nname = \"server\"\n[service.web]\nup = \"any(node.up)\"\n";

const POOL: &str = r#"
schema = 1
name = "pool"
node = [{ name = "server", count = 2, availability = "99%", repair = "4h" }, { name = "lb" }]
process = { app = { on = "server" }, haproxy = { on = "lb" } }
protocol.haproxy = { kind = "haproxy", on = "lb", check = { ok = "proc.app" } }
service.api.up = "any(haproxy.serving)"
"#;

fn warnings(scenario: &str, more: &[&str]) -> String {
    let ran = ask("run", scenario, &[more, &["--replications", "20"]].concat());
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let lines = ran
        .stderr
        .lines()
        .filter(|line| line.starts_with("warning"));
    lines.collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_warns(scenario: &str, more: &[&str], expected: &str) {
    let said = warnings(scenario, more);
    assert!(said.contains(expected), "{more:?}: {said}");
}

#[test]
fn a_profile_that_the_scenario_overrides_gets_a_warning() {
    let galera = template("galera", &[]);
    for profile in ["textbook-99", "commodity-server"] {
        let why = "no effect on the failure times of db and the repair times of db: the scenario's own values";
        assert_warns(&galera, &["--profile", profile], why);
    }
    assert!(!warnings(PROFILED, &["--profile", "lanl-hpc-node"]).contains("`failure`"));
}

#[test]
fn unused_failover_coverage_gets_a_warning() {
    assert_warns(
        PROFILED,
        &["--profile", "commodity-server"],
        "`coverage` of the profile",
    );
    let table = format!("{PROFILED}[coverage.pair]\nof = \"node.up\"\nintervenes = \"1h\"\n");
    let profile = ["--profile", "commodity-server"];
    assert_warns(&table, &profile, "[coverage.pair] has no effect");
    assert_eq!(
        warnings(&table.replace("any(node.up)", "any(pair)"), &profile),
        ""
    );
}

#[test]
fn a_disabled_or_unread_parameter_gets_a_warning() {
    let retries = ["--set", "haproxy.retries=0"];
    assert_warns(
        POOL,
        &retries,
        "haproxy.retries has no effect: no expression reads haproxy.failing",
    );
    let read = format!(
        "{POOL}service.api.success = \"share(haproxy.pool - haproxy.failing, haproxy.pool)\"\n"
    );
    assert_warns(
        &read,
        &retries,
        "haproxy.retries has no effect: haproxy.redispatch is false",
    );
    let redispatch = read.replace("check =", "redispatch = true, check =");
    let kills = [
        "--set",
        "process.app.failure=10d",
        "--set",
        "process.app.restart=always",
    ];
    let slow_start = ["--set", "process.app.start=1min"];
    assert_eq!(
        warnings(&redispatch, &[&retries[..], &kills, &slow_start].concat()),
        ""
    );
}

#[test]
fn an_override_without_effect_gets_a_warning() {
    for (argument, why) in [
        (
            "node.lb.repair=1h",
            "--set node.lb.repair=1h has no effect in 20 paired",
        ),
        (
            "process.app.stop=1h",
            "--set process.app.stop=1h has no effect",
        ),
        (
            "load.scale=2",
            "[load] has no effect: no service has a `demand`",
        ),
        ("run.replications=7", "an option takes precedence"),
    ] {
        assert_warns(POOL, &["--set", argument], why);
    }
    let twice = [
        "--set",
        "node.server.repair=1h",
        "--set",
        "node.server.repair=2h",
    ];
    assert_warns(
        POOL,
        &twice,
        "repair=1h has no effect: node.server.repair=2h replaces it",
    );
    assert_eq!(warnings(POOL, &["--set", "haproxy.check.rise=9"]), "");
}

#[test]
fn a_node_in_no_site_gets_a_warning() {
    let five =
        crate::in_listed_sites("patroni", "db", &[&[1, 3], &[2]]).replace("count = 3", "count = 5");
    assert_warns(&five, &[], "site outages have no effect on db4, db5");
}

#[test]
fn a_witness_in_no_site_gets_a_warning() {
    let sites = crate::in_listed_sites("patroni", "db", &[&[1, 3], &[2]]);
    let witness = format!("{sites}[[node]]\nname = 'witness'\n");
    assert_warns(&witness, &[], "no site lists `witness`");
}

#[test]
fn the_mean_of_a_profile_can_be_set() {
    // One server is down for MTTR / (MTBF + MTTR) of the time, whatever the distributions.
    for profile in ["textbook-99", "lanl-hpc-node"] {
        let means = [
            "--set",
            "node.server.failure.mean=9d",
            "--set",
            "node.server.repair.mean=1d",
        ];
        let more = ["--profile", profile, "--replications", "50"];
        let run = json("run", PROFILED, &[&means[..], &more].concat());
        let down = run["services"]["web"]["unavailability"]["estimate"]
            .as_f64()
            .expect("a number");
        assert!((down - 0.1).abs() < 0.015, "{profile}: {down}");
    }
    // The profile gives a median, which the mean replaces.
    let mean = [
        "--profile",
        "cloud-vm",
        "--set",
        "node.server.repair.mean=1h",
    ];
    assert_eq!(ask("check", PROFILED, &mean).code, Some(0));
}

#[test]
fn templates_have_no_input_without_effect() {
    let list = program::succeeds(&["new", "--list"]);
    let names = list
        .lines()
        .skip(1)
        .take_while(|line| line.starts_with(' '));
    let names = Vec::from_iter(names.filter_map(|line| line.split_whitespace().next()));
    assert_eq!(
        names.len(),
        quorate::scenario::template::TEMPLATES.len(),
        "{list}"
    );
    for name in names {
        assert_eq!(ask("check", &template(name, &[]), &[]).stderr, "", "{name}");
    }
}

#[test]
fn every_rule_names_parameters_that_exist() {
    let rules = CATALOGUE.iter().flat_map(|(kind, model)| {
        let text = std::fs::read_to_string(format!("models/{kind}/metadata.toml"));
        let file: toml::Table = text.unwrap_or_default().parse().expect("TOML");
        let rules = file
            .get("unused")
            .and_then(|rules| rules.as_array().cloned());
        rules.into_iter().flatten().map(move |rule| (model, rule))
    });
    let rules: Vec<_> = rules.collect();
    assert!(rules.len() > 15, "{}", rules.len());
    for (model, rule) in rules {
        let model = document::parse("model", model).expect("TOML");
        let without_preset = |path: String| match path.strip_prefix(defaults::PRESET) {
            Some(rest) => rest.split_once('.').expect("a preset").1.to_owned(),
            None => path,
        };
        let known = defaults::read(&model).expect("parameters").into_keys();
        let known: Vec<String> = known.map(without_preset).collect();
        for path in rule["parameters"].as_array().expect("a list") {
            let path = path.as_str().expect("a path").replace("NAME", "*");
            assert!(known.iter().any(|key| key.starts_with(&path)), "{path}");
        }
        for path in rule
            .get("while")
            .into_iter()
            .flat_map(|w| w.as_table().expect("a table").keys())
        {
            assert!(known.contains(&path.replace("NAME", "*")), "{path}");
        }
    }
}

#[test]
fn a_repair_time_without_failures_gets_a_warning() {
    let immortal = PROFILED.replace("profile = \"textbook-99\"\n", "");
    assert_warns(
        &immortal,
        &["--set", "node.server.repair=4h"],
        "no node has `mtbf` or `failure`",
    );
}

#[test]
fn a_swept_parameter_without_effect_warns_unless_outages_are_too_rare() {
    let sweep = |scenario: &str, set: &str| {
        ask("sweep", scenario, &["--set", set, "--replications", "20"]).stderr
    };
    let said = sweep(POOL, "process.app.stop=1s,1h");
    assert!(said.contains("process.app.stop has no effect"), "{said}");
    assert!(!sweep(PROFILED, "nodes=8,9").contains("no effect"));
}
