//! The pages of docs/generated/, and Python's fields for figures, are what the program says.
//! `UPDATE_README=1 cargo test --test project generated_tables` writes them.

mod figures;
mod options;
mod output_keys;
mod scenario_keys;

use crate::support::paths::repository;
use quorate::report::text::protocols;
use std::path::Path;

/// A row of a table with two columns.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    name: String,
    meaning: String,
}

fn check_or_write(path: &Path, expected: &str) {
    if std::fs::read_to_string(path).unwrap_or_default() != expected {
        assert!(
            std::env::var_os("UPDATE_README").is_some(),
            "{} is outdated; set UPDATE_README=1",
            path.display()
        );
        std::fs::write(path, expected).unwrap();
    }
}

/// Checks or writes a page of docs/generated/. `source` tells a contributor what to edit instead.
fn check_page(name: &str, source: &str, text: &str) {
    let page = format!("<!-- Generated from {source}. -->\n\n{}\n", text.trim_end());
    check_or_write(
        &repository("docs/generated").join(format!("{name}.md")),
        &page,
    );
}

/// A Markdown table after an empty line; nothing if there are no rows.
fn table(header: &str, rows: impl IntoIterator<Item = Row>) -> String {
    let line = |Row { name, meaning }| format!("| {name} | {meaning} |\n");
    let lines = String::from_iter(rows.into_iter().map(line));
    if lines.is_empty() {
        return lines;
    }
    format!("\n| {header} |\n| --- | --- |\n{lines}")
}

/// A file of assets/keys/, with its keys in the order in which they are written.
fn descriptions(name: &str) -> toml_edit::DocumentMut {
    let path = repository(&format!("assets/keys/{name}.toml"));
    std::fs::read_to_string(path).unwrap().parse().unwrap()
}

#[test]
fn the_page_of_protocols_is_current() {
    let tables = protocols::markdown(&protocols::all().expect("sound models"));
    let text = format!(
        "# Protocols · 프로토콜\n\n\
         The signals and operator actions of each model. `quorate protocols KIND` also prints its parameters.\n\
         [Systems](../reference/systems.md) helps to choose one.\n\n{tables}"
    );
    check_page("protocols", "the models", &text);
}
