//! The descriptions of the keys of a scenario. The manual's table of keys has the same source.

use serde::Deserialize;
use std::collections::BTreeMap;

/// The descriptions by the name of their table.
#[derive(Deserialize)]
pub(super) struct Descriptions(BTreeMap<String, TableDescription>);

#[derive(Deserialize)]
struct TableDescription {
    keys: BTreeMap<String, KeyDescription>,
}

#[derive(Deserialize)]
struct KeyDescription {
    meaning: String,
    default: Option<String>,
}

impl Descriptions {
    pub(super) fn built_in() -> Descriptions {
        toml::from_str(include_str!("../../../assets/keys/scenario.toml"))
            .expect("a test reads the built-in file")
    }

    /// The meaning of a key, followed by its default.
    pub(super) fn of(&self, table: &str, key: &str) -> Option<String> {
        let KeyDescription { meaning, default } = self.0.get(table)?.keys.get(key)?;
        Some(match default.as_deref() {
            None => meaning.clone(),
            Some("required") => format!("{meaning} Required."),
            Some(default) => format!("{meaning} Default: {default}."),
        })
    }
}
