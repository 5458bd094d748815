//! The page of scenario keys, from the descriptions that `quorate schema` also uses.

use super::{Row, check_page, descriptions, table};
use quorate::report::escape::markdown_cell;
use quorate::report::files::schema;
use std::collections::BTreeSet;
use toml_edit::{Item, TableLike};

/// The name under which the keys outside any table are described.
const TOP: &str = "top";

fn keys(table: &Item) -> &dyn TableLike {
    table["keys"].as_table_like().unwrap()
}

fn row(key: &str, description: &Item) -> Row {
    let mut meaning = description["meaning"].as_str().unwrap().to_owned();
    match description.get("default").and_then(Item::as_str) {
        None => {}
        Some("required") => meaning += " Required.",
        Some(default) => meaning += &format!(" Default: {default}."),
    }
    Row {
        name: format!("`{key}`"),
        meaning: markdown_cell(&meaning),
    }
}

#[test]
fn the_page_of_scenario_keys_is_current() {
    let mut text = "# Keys of a scenario · 시나리오 키\n\n\
        [Scenario files](../reference/scenario/README.md) explains how they work together.\n"
        .to_owned();
    for (name, described) in descriptions("scenario").iter() {
        let [written, about] = ["written", "about"].map(|key| described[key].as_str().unwrap());
        text += &match name {
            TOP => format!("\n## Top-level keys\n\n{about}\n"),
            _ => format!("\n## {name}\n\n`{written}`: {about}\n"),
        };
        let rows = keys(described).iter().map(|(key, item)| row(key, item));
        text += &table("key | meaning", rows);
    }
    check_page("scenario-keys", "assets/keys/scenario.toml", &text);
}

#[test]
fn the_described_keys_are_those_of_the_schema() {
    let (schema, described) = (schema::schema().unwrap(), descriptions("scenario"));
    let top = schema["properties"].as_object().unwrap();
    // These two are tables whose keys the user names.
    let names =
        (top.keys().map(String::as_str)).filter(|name| !["protocol", "signals"].contains(name));
    let (tables, top_keys): (Vec<_>, Vec<_>) = names
        .chain(["demand"])
        .partition(|name| schema["definitions"].get(name).is_some());
    let described_keys =
        |table: &str| BTreeSet::from_iter(keys(&described[table]).iter().map(|(key, _)| key));

    assert_eq!(described_keys(TOP), BTreeSet::from_iter(top_keys));
    assert_eq!(described.len(), 1 + tables.len());
    for table in tables {
        let fields = schema["definitions"][table]["properties"]
            .as_object()
            .unwrap();
        let known = BTreeSet::from_iter(fields.keys().map(String::as_str));
        assert_eq!(described_keys(table), known, "{table}");
        assert!(
            fields
                .values()
                .all(|field| field["description"].is_string()),
            "{table}"
        );
    }
}
