//! One design has the same figures in every command.

mod downtime;
mod losses;
mod matrix;
mod prices;

use crate::support::paths::{folder, repository};
use crate::support::program::{Ran, quorate};
use serde_json::Value;
use std::path::Path;

const DESIGNS: &str = "tests/data/agreement";

/// Runs a command line, with a path at its end, in the folder of the designs.
fn run_with(line: &str, path: Option<&Path>) -> Ran {
    let mut command = quorate(&Vec::from_iter(line.split_whitespace()));
    let ran = Ran::from(
        command
            .args(path)
            .current_dir(repository(DESIGNS))
            .output()
            .unwrap(),
    );
    assert!(matches!(ran.code, Some(0 | 1)), "{line}: {}", ran.stderr);
    ran
}

/// The output on one line.
fn text(line: &str) -> String {
    let ran = run_with(line, None);
    Vec::from_iter(format!("{} {}", ran.stderr, ran.stdout).split_whitespace()).join(" ")
}

fn json(line: &str) -> Value {
    serde_json::from_str(&run_with(&format!("{line} --format json"), None).stdout).unwrap()
}

fn number(value: &Value) -> f64 {
    value
        .as_f64()
        .unwrap_or_else(|| panic!("{value} is no number"))
}

/// One column of a sweep.
fn column(line: &str, name: &str) -> Vec<Option<f64>> {
    let table = run_with(&format!("sweep {line} --format csv"), None).stdout;
    let mut reader = csv::Reader::from_reader(table.as_bytes());
    let place = reader
        .headers()
        .unwrap()
        .iter()
        .position(|column| column == name)
        .expect(name);
    reader
        .records()
        .map(|row| row.unwrap()[place].parse().ok())
        .collect()
}

/// The result of a claim about a design with these overrides.
fn claim(design: &str, set: &[&str], holds: &str) -> Value {
    let name =
        format!("agreement {design} {set:?} {holds}").replace(|c: char| !c.is_alphanumeric(), "-");
    let (book, scenario) = (
        folder(&name).join("claims.toml"),
        repository(DESIGNS).join(design),
    );
    let text = format!(
        "schema = 1\nname = 'book'\ndesign.d = {{ scenario = {scenario:?}, set = {set:?} }}\nclaim = [{{ id = 'c', text = 'c', holds = '{holds}' }}]"
    );
    std::fs::write(&book, text).unwrap();
    let result: Value =
        serde_json::from_str(&run_with("claims --format json", Some(&book)).stdout).unwrap();
    result["claims"][0].clone()
}

#[track_caller]
fn assert_says(line: &str, part: &str) {
    let said = text(line);
    assert!(said.contains(part), "{said}");
}
