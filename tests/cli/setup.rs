//! What makes the program at home on a machine: completions, manual pages, a schema for editors, a
//! scenario through a pipe, and how much is said beside the result.

use crate::support::cases as scenarios;
mod types;

use crate::support::program::{folder, quorate, run, succeeds, with_input};
use quorate::report::files::schema;
use quorate::scenario::read;
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[test]
fn shell_completions_and_man_pages_are_generated() {
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let script = succeeds(&["completions", shell]);
        assert!(
            script.contains("solve-for") && script.contains("quorate"),
            "{shell}"
        );
    }
    let place = folder("man");
    succeeds(&["man", place.to_str().expect("text")]);
    let page = std::fs::read_to_string(place.join("quorate-run.1")).expect("a page");
    assert!(page.contains("replications"), "{page}");
    assert!(place.join("quorate.1").exists());
}

#[test]
fn a_scenario_comes_through_a_pipe() {
    let scenario = std::fs::read_to_string("scenarios/full-copy/textbook.toml").expect("text");
    let ran = with_input(&["run", "-", "--format", "json"], &scenario);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let file = succeeds(&[
        "run",
        "scenarios/full-copy/textbook.toml",
        "--format",
        "json",
    ]);
    let services =
        |text: &str| serde_json::from_str::<Value>(text).expect("JSON")["services"].clone();
    assert_eq!(services(&ran.stdout), services(&file));
    let wrong = with_input(&["check", "-"], "schema = 1\nname = \"x\"\nnodes = 3\n");
    assert_eq!(wrong.code, Some(2));
}

#[test]
fn results_are_written_when_stdout_and_stderr_are_closed_pipes() {
    let place = folder("closed-pipe");
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut command = quorate(&["compare", "@full-copy/textbook", "@full-copy/1-node", "-v"]);
    command
        .args(["--replications", "10", "--out"])
        .arg(&place)
        .stdout(writer.try_clone().expect("a pipe"));
    assert!(command.stderr(writer).status().expect("it runs").success());
    assert!(place.join("report.html").exists());
}

#[test]
fn quiet_suppresses_messages_and_verbose_adds_more() {
    let place = folder("quiet").display().to_string();
    let two = ["run", "scenarios/full-copy/textbook.toml", "--out", &place];
    assert!(run(&two).stderr.contains("results are in"));
    assert_eq!(run(&[&two[..], &["-q"]].concat()).stderr, "");
    let more = run(&[&two[..], &["-v"]].concat()).stderr;
    assert!(
        more.contains("nodes") && more.contains("done after"),
        "{more}"
    );
}

fn valid(schema: &jsonschema::Validator, text: &str) -> Vec<String> {
    let table: toml::Table = text.parse().expect("TOML");
    let value = serde_json::to_value(table).expect("no dates");
    let errors = schema.iter_errors(&value);
    errors
        .map(|e| format!("{}: {e}", e.instance_path()))
        .collect()
}

#[test]
fn the_schema_accepts_shipped_scenarios_and_rejects_invalid_ones() {
    let schema = schema::schema().expect("sound models");
    let schema = jsonschema::validator_for(&schema).expect("a schema");
    let mut seen = 0;
    for path in scenarios::shipped("scenarios") {
        let text = std::fs::read_to_string(scenarios::repository(&path)).expect("text");
        // One that extends another leaves out what that one has.
        let errors = valid(&schema, &text);
        assert!(errors.is_empty(), "{path}: {errors:#?}");
        seen += 1;
    }
    assert!(seen > 100, "{seen}");
    for wrong in [
        "schema = 1\nname = \"x\"\n[protocol.g]\n",
        "schema = 1\nname = \"x\"\nnodes = 3\n",
        "schema = 1\nname = \"x\"\n[[node]]\nname = \"a\"\nfialure = \"2y\"\n",
        "schema = 1\nname = \"x\"\n[protocol.g]\nkind = \"galera\"\nevs.suspect = \"2s\"\n",
        "schema = 1\nname = \"x\"\n[protocol.g]\nkind = \"galerra\"\n",
    ] {
        assert!(!valid(&schema, wrong).is_empty(), "{wrong}");
    }
}

/// The fields that a table can have, as the refusal of an unknown one lists them.
fn listed(table: &str) -> BTreeSet<String> {
    let text =
        format!("schema = 1\nname = \"x\"\n[[node]]\nname = \"a\"\n{table}qqqqqqqqqqqq = 1\n");
    let around = read::Surroundings {
        files: &quorate::scenario::NoFiles,
        catalogue: quorate::protocol::CATALOGUE,
        profile: None,
        overrides: &[],
    };
    let Err(error) = read::scenario("x.toml", &text, &around) else {
        panic!("an unknown field is read: {text}");
    };
    let report = format!("{:?}", miette::Report::new(*error)).replace("\n", " ");
    let (_, known) = report
        .split_once("expected one of: ")
        .unwrap_or_else(|| panic!("{report}"));
    let words = known
        .split([',', ' '])
        .map(str::trim)
        .filter(|word| !word.is_empty());
    words.map(str::to_owned).collect()
}

#[test]
fn the_schema_has_every_field_that_is_read() {
    let schema = schema::schema().expect("sound models");
    let definitions = &schema["definitions"];
    for (name, table) in [
        ("run", "[run]\n"),
        ("node", "[[node]]\nname = \"b\"\n"),
        ("crew", "[[crew]]\nname = \"b\"\n"),
        (
            "component",
            "[[component]]\nname = \"b\"\nkind = \"power\"\nfailure = \"1y\"\nrepair = \"1h\"\n",
        ),
        ("process", "[process.b]\n"),
        (
            "operator",
            "[process.b]\n[operator.b]\nwhen = \"any(node.up)\"\nnotices = \"1h\"\nacts = \"1h\"\nprocess = \"b\"\naction = \"start\"\n",
        ),
        ("service", "[service.b]\nup = \"any(node.up)\"\n"),
        ("tally", "[tally.b]\nof = \"count(node.up)\"\n"),
        (
            "human_error",
            "[human_error.b]\nprobability = 0.1\nhits = \"same\"\n",
        ),
        (
            "maintenance",
            "[maintenance.b]\nevery = \"30d\"\ndo = \"reboot\"\n",
        ),
        ("load", "[load]\n"),
    ] {
        let fields = definitions[name]["properties"].as_object().expect("fields");
        let fields: BTreeSet<String> = fields.keys().cloned().collect();
        let missing: Vec<String> = listed(table).difference(&fields).cloned().collect();
        assert!(missing.is_empty(), "{name} lacks {missing:?}");
    }
}

#[test]
fn every_command_prints_json() {
    let check = succeeds(&[
        "check",
        "scenarios/full-copy/2-node.toml",
        "--format",
        "json",
    ]);
    let check: Value = serde_json::from_str(&check).expect("JSON");
    assert_eq!(
        check["scenarios"][0]["nodes"],
        json!(["server1", "server2"])
    );
    let new: Value =
        serde_json::from_str(&succeeds(&["new", "--list", "--format", "json"])).expect("JSON");
    assert!(new["templates"].as_array().is_some_and(|all| all.len() > 4));
    let help = succeeds(&["--help"]);
    let commands = help.lines().take_while(|line| *line != "Options:");
    let names = commands.filter(|line| line.starts_with("  ") && !line.starts_with("   "));
    let mut seen = 0;
    for name in names.filter_map(|line| line.split_whitespace().next()) {
        // A schema and the answers of the lab are JSON, and what shells and manuals want is no result.
        if ["schema", "lab", "completions", "man", "help"].contains(&name) {
            continue;
        }
        assert!(succeeds(&[name, "--help"]).contains("json"), "{name}");
        seen += 1;
    }
    assert!(seen > 15, "{seen}");
}
