//! The files in `crates/quorate-model/tests/protocols/KIND/`, found by listing the folders.

use super::paths::repository;
use quorate_core::scenario::defaults::presets;
use quorate_model::protocol::CATALOGUE;
use std::path::PathBuf;

/// Begins the line of `outage.toml` with the reason that a replay must give at the end.
const EXPECT: &str = "# expect: ";

/// One protocol in its smallest cluster, and faults after which one of its rules keeps the service
/// `work` down.
pub struct Case {
    pub kind: &'static str,
}

impl Case {
    /// The scenario, `cluster.toml`.
    pub fn scenario(&self) -> String {
        self.read("cluster.toml")
    }

    /// The fault script, `outage.toml`.
    pub fn script(&self) -> String {
        self.read("outage.toml")
    }

    /// Why the service is still down at the end.
    pub fn says(&self) -> String {
        let script = self.script();
        let line = script.lines().find_map(|line| line.strip_prefix(EXPECT));
        line.unwrap_or_else(|| panic!("{}: outage.toml lacks `{EXPECT}...`", self.kind))
            .to_owned()
    }

    /// The names of its presets.
    pub fn presets(&self) -> Vec<&'static str> {
        let model = CATALOGUE.iter().filter(|(kind, _)| *kind == self.kind);
        model.flat_map(|(_, text)| presets(text)).collect()
    }

    /// One of its files in `models/KIND/`; empty if there is none.
    pub fn data(&self, name: &str) -> toml::Table {
        let path = repository("models");
        let text = std::fs::read_to_string(path.join(self.kind).join(name));
        toml::from_str(&text.unwrap_or_default()).expect("TOML")
    }

    /// The path of one of its files.
    pub fn path(&self, name: &str) -> PathBuf {
        root().join(self.kind).join(name)
    }

    /// The text of one of its files.
    pub fn read(&self, name: &str) -> String {
        let path = self.path(name);
        std::fs::read_to_string(&path).unwrap_or_else(|error| {
            panic!(
                "{}: {error}; see docs/contributing/first-protocol.md",
                path.display()
            )
        })
    }
}

fn root() -> PathBuf {
    repository("crates/quorate-model/tests/protocols")
}

/// One case for every kind of protocol.
pub fn cases() -> impl Iterator<Item = Case> {
    CATALOGUE.iter().map(|(kind, _)| Case { kind })
}

/// The path and text of every `cases.toml`.
pub fn case_tables() -> Vec<(PathBuf, String)> {
    let folders = std::fs::read_dir(root()).expect("crates/quorate-model/tests/protocols");
    let mut paths: Vec<PathBuf> = folders
        .map(|folder| folder.expect("an entry").path().join("cases.toml"))
        .filter(|path| path.is_file())
        .collect();
    paths.sort();
    let with_text = |path: PathBuf| {
        let text = std::fs::read_to_string(&path).expect("a text");
        (path, text)
    };
    paths.into_iter().map(with_text).collect()
}

/// The scenario with this name in `[cluster]` of a `cases.toml`. The name must be unique.
pub fn cluster(name: &str) -> String {
    let mut scenarios: Vec<String> = (case_tables().iter())
        .filter_map(|(_, text)| {
            let table: toml::Table = toml::from_str(text).expect("TOML");
            Some(table["cluster"].get(name)?.as_str()?.to_owned())
        })
        .collect();
    assert_eq!(scenarios.len(), 1, "clusters named {name}");
    scenarios.remove(0)
}
