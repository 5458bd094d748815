//! A folder of configuration files, and what `import` and `audit` make of it.
//! The including module provides `cluster` and `import_json`.
// Each test binary uses a part of it.
#![allow(dead_code)]

use crate::support::paths::folder;
use serde_json::Value;

/// The JSON of an import whose scenario, if there is one, is valid.
pub struct Case {
    pub path: String,
    pub json: Value,
}

impl Case {
    /// A folder of `tests/data/clusters`.
    pub fn stored(name: &str) -> Case {
        Case::import(super::cluster(name), &[])
    }

    /// Files given by relative path and text. `name` is unique among the tests.
    pub fn of<P: AsRef<str>, T: AsRef<str>>(name: &str, files: &[(P, T)]) -> Case {
        let root = folder(&format!("case-{name}"));
        for (path, text) in files {
            let path = root.join(path.as_ref());
            assert!(path.starts_with(&root), "{path:?} is not relative");
            std::fs::create_dir_all(path.parent().expect("a folder")).expect("created");
            std::fs::write(path, text.as_ref()).expect("written");
        }
        Case::import(root.to_string_lossy().into_owned(), &[])
    }

    /// The same files with options.
    pub fn with(&self, options: &[&str]) -> Case {
        Case::import(self.path.clone(), options)
    }

    fn import(path: String, options: &[&str]) -> Case {
        let json = super::import_json(&path, options);
        Case { path, json }
    }

    fn column(&self, list: &str, key: &str) -> Vec<&str> {
        let rows = self.json[list].as_array().expect("a list").iter();
        rows.filter_map(|row| row[key].as_str()).collect()
    }

    pub fn machines(&self) -> Vec<&str> {
        self.column("cluster", "name")
    }

    /// The keys of the guesses.
    pub fn guesses(&self) -> Vec<&str> {
        self.column("guesses", "key")
    }

    /// The codes of the findings about lines.
    pub fn findings(&self) -> Vec<&str> {
        self.column("findings", "code")
    }

    /// The machines that run a process, sorted.
    pub fn running(&self, process: &str) -> Vec<&str> {
        let runs = |machine: &&Value| {
            let systems = machine["systems"].as_array().expect("a list");
            systems.iter().any(|system| system["name"] == process)
        };
        let all = self.json["cluster"].as_array().expect("a list").iter();
        let mut names = Vec::from_iter(
            all.filter(runs)
                .filter_map(|machine| machine["name"].as_str()),
        );
        names.sort_unstable();
        names
    }

    pub fn text(&self) -> &str {
        self.json["scenario"].as_str().expect("a scenario")
    }

    /// The scenario as JSON, for indexing and comparison.
    pub fn scenario(&self) -> Value {
        toml::from_str(self.text()).expect("TOML")
    }
}
