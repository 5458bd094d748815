//! The page of JSON keys and CSV columns: those of recorded results, and the meanings that
//! assets/keys/output.toml gives.

use super::{Row, check_page, descriptions, table};
use crate::support::paths::repository;
use crate::wording::files;
use quorate::report::escape::markdown_cell;
use std::collections::{BTreeMap, BTreeSet};
use toml_edit::{DocumentMut, Item, Table};

/// The keys of example commands. `published` checks that the program still writes them.
const RECORDED: &str = include_str!("../../data/public-keys.toml");

/// Keys whose inner structure is described once for all commands.
const COMMON: [&str; 8] = [
    "assumptions",
    "design",
    "diagnostics",
    "intervals",
    "not_modelled",
    "settings",
    "text",
    "values",
];

fn tables_in<'a>(parent: &'a Table, name: &str) -> impl Iterator<Item = &'a Table> + use<'a> {
    parent
        .get(name)
        .and_then(Item::as_array_of_tables)
        .into_iter()
        .flatten()
}

/// The keys of a table with their meanings. Several keys may share one.
fn meanings(table: &Table) -> impl Iterator<Item = (&str, &str)> {
    let keys = table.get("keys").and_then(Item::as_table_like);
    let entries = keys.into_iter().flat_map(|keys| keys.iter());
    entries.map(|(keys, meaning)| (keys, meaning.as_str().unwrap()))
}

/// A row for each object of a result, with its keys.
fn objects(paths: &[String]) -> Vec<Row> {
    let mut objects: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for path in paths {
        let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
        if !parent.split(['.', '[']).any(|step| COMMON.contains(&step)) {
            objects.entry(parent).or_default().push(key);
        }
    }
    // Estimates and translations look the same everywhere, and so do all services of a result.
    let mut seen = BTreeSet::from([
        vec!["confidence", "estimate", "high", "low"],
        vec!["en", "ko"],
        vec!["*"],
    ]);
    objects.retain(|_, keys| seen.insert(keys.clone()));
    let row = |(parent, keys): (&str, Vec<&str>)| Row {
        name: format!("`.{parent}`"),
        meaning: format!("`{}`", keys.join("`, `")),
    };
    objects.into_iter().map(row).collect()
}

#[test]
fn the_page_of_output_keys_is_current() {
    let recorded: BTreeMap<String, Vec<String>> = toml::from_str(RECORDED).unwrap();
    let mut text = "# JSON keys and CSV columns · JSON 키와 CSV 열\n\n\
        Each section explains the keys whose meaning is not plain from the name, and lists all keys of an example.\n\
        [Output](../reference/output.md) has the conventions.\n"
        .to_owned();
    for section in tables_in(&descriptions("output"), "section") {
        text += &format!("\n## {}\n", section["title"].as_str().unwrap());
        for described in tables_in(section, "table") {
            text += &format!("\n{}\n", described["about"].as_str().unwrap().trim());
            let rows = meanings(described).map(|(keys, meaning)| Row {
                name: format!("`{}`", keys.replace(", ", "`, `")),
                meaning: markdown_cell(meaning),
            });
            text += &table("key | meaning", rows);
        }
        if let Some(example) = section.get("example").and_then(Item::as_str) {
            text += &table("object in an example | keys", objects(&recorded[example]));
        }
    }
    check_page(
        "output-keys",
        "assets/keys/output.toml and recorded results",
        &text,
    );
}

fn identifiers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_')
}

fn described_keys(document: &DocumentMut) -> impl Iterator<Item = &str> {
    let tables = tables_in(document, "section").flat_map(|section| tables_in(section, "table"));
    let parts = tables
        .flat_map(meanings)
        .flat_map(|(keys, _)| identifiers(keys));
    // Capitals stand for a name that the user chooses.
    parts.filter(|part| part.contains(|letter: char| letter.is_ascii_lowercase()))
}

/// Many keys appear only in some results, so a key that is not recorded may also be named in the source.
#[test]
fn every_described_key_is_known_to_the_program() {
    let sources = ["src", "crates"]
        .into_iter()
        .flat_map(|folder| files(&repository(folder), "rs"));
    let mut code = RECORDED.to_owned();
    for path in sources.chain([repository("crates/quorate-core/assets/figures.toml")]) {
        let text = std::fs::read_to_string(path).unwrap();
        let lines = text
            .lines()
            .filter(|line| !line.trim_start().starts_with("//"));
        code.extend(lines.flat_map(|line| [line, "\n"]));
    }
    let known = BTreeSet::from_iter(identifiers(&code));
    let document = descriptions("output");
    let unknown = BTreeSet::from_iter(described_keys(&document).filter(|key| !known.contains(key)));
    assert!(unknown.is_empty(), "{unknown:?}");
}
