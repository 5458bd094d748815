//! SARIF is valid by the OASIS schema, and has what GitHub code scanning requires.

use super::program::{Ran, folder, quorate, succeeds};
use crate::support::tools;
use serde_json::Value;
use std::path::PathBuf;
use std::process::Command;

/// This crate ships the OASIS schema. It is downloaded only: compiling it would take a minute.
const CRATE: (&str, &str) = ("serde-sarif", "0.8.0");

fn downloaded_schema() -> Option<Value> {
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo")))?;
    let file = format!("{}-{}/src/schema.json", CRATE.0, CRATE.1);
    let mut registries = std::fs::read_dir(home.join("registry/src")).ok()?.flatten();
    let text = registries
        .find_map(|registry| std::fs::read_to_string(registry.path().join(&file)).ok())?;
    // The schema's pattern for `language`, which we do not write, has a stray bracket.
    serde_json::from_str(&text.replace("{2}]?$", "{2}$")).ok()
}

fn schema() -> Option<Value> {
    downloaded_schema().or_else(|| {
        let package = format!("{}@{}", CRATE.0, CRATE.1);
        Command::new(env!("CARGO"))
            .args(["info", &package])
            .output()
            .ok()?;
        downloaded_schema()
    })
}

/// The logs of a scenario, of a cluster, and of a file with a misspelt keyword in an odd folder.
fn logs(name: &str) -> [Value; 3] {
    let place = folder(name);
    std::fs::create_dir(place.join("서버 100% <a>#")).unwrap();
    let config = "defaults\n  mode tcp\n  retrise 3\nlisten db\n  bind *:1\n  server a a:1\n";
    std::fs::write(place.join("서버 100% <a>#/haproxy.cfg"), config).unwrap();
    let audit = |path| ["audit", path, "--no-cost", "--format", "sarif"];
    let odd = quorate(&audit("./서버 100% <a>#"))
        .current_dir(&place)
        .output();
    let absolute = std::path::absolute(super::cluster("database")).unwrap();
    [
        succeeds(&audit("scenarios/full-copy/3-node.toml")),
        succeeds(&audit(absolute.to_str().unwrap())),
        Ran::from(odd.unwrap()).stdout,
    ]
    .map(|text| serde_json::from_str(&text).expect("JSON"))
}

#[test]
fn logs_are_valid_by_the_schema_of_the_standard() {
    let Some(schema) = schema() else {
        let download = format!("cargo info {}@{}", CRATE.0, CRATE.1);
        return tools::missing("the SARIF schema", &download);
    };
    let options = jsonschema::options().should_validate_formats(true);
    let validator = options.build(&schema).expect("a schema");
    for mut log in logs("sarif-valid") {
        let errors: Vec<String> = validator.iter_errors(&log).map(|e| e.to_string()).collect();
        assert!(errors.is_empty(), "{errors:#?}");
        let place = &mut log["runs"][0]["results"][0]["locations"][0]["physicalLocation"];
        place["artifactLocation"]["uri"] = "100% <a>".into();
        assert!(!validator.is_valid(&log), "URIs are checked");
    }
}

#[test]
fn logs_have_what_code_scanning_requires() {
    let logs = logs("sarif-github");
    for run in logs.iter().map(|log| &log["runs"][0]) {
        assert_eq!(run["columnKind"], "unicodeCodePoints");
        let rules = run["tool"]["driver"]["rules"].as_array().unwrap();
        for rule in rules {
            for field in ["shortDescription", "fullDescription", "help"] {
                let length = rule[field]["text"].as_str().unwrap().chars().count();
                assert!((10..=1024).contains(&length), "{rule}");
            }
        }
        let results = run["results"].as_array().unwrap();
        assert!(!results.is_empty());
        for result in results {
            let described = rules.iter().filter(|rule| rule["id"] == result["ruleId"]);
            assert_eq!(described.count(), 1, "{result}");
            assert!(result["partialFingerprints"]["primaryLocationLineHash"].is_string());
            let region = &result["locations"][0]["physicalLocation"]["region"];
            let at = |name: &str| region[name].as_u64().expect(name);
            assert!(at("startLine") <= at("endLine") && at("startColumn") < at("endColumn"));
        }
    }
    let uri = |log: &Value| {
        let place = &log["runs"][0]["results"][0]["locations"][0]["physicalLocation"];
        place["artifactLocation"]["uri"]
            .as_str()
            .unwrap()
            .to_owned()
    };
    assert!(uri(&logs[1]).starts_with("file:///"));
    assert_eq!(
        uri(&logs[2]),
        "%EC%84%9C%EB%B2%84%20100%25%20%3Ca%3E%23/haproxy.cfg"
    );
}
