//! Finds and reads the scenario files of the repository.

use super::paths::repository;
use quorate_core::scenario::disk::DiskFiles;
use quorate_core::scenario::{Scenario, read};
use quorate_model::protocol::CATALOGUE;

/// The scenarios that are shipped in a folder of the repository and below, by path within it.
/// Fault scripts and claims lie among them and are none.
pub fn shipped(folder: &str) -> Vec<String> {
    let (mut folders, mut found) = (vec![folder.to_owned()], Vec::new());
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(repository(&folder)).expect("a folder") {
            let path = entry.expect("an entry").path();
            let name = path.file_name().expect("a name").to_string_lossy();
            let within = format!("{folder}/{name}");
            if path.is_dir() {
                folders.push(within);
            } else if name.ends_with(".toml") && name != "Cargo.toml" {
                found.push(within);
            }
        }
    }
    found.retain(|path| !path.contains("/faults/") && !path.ends_with("/claims.toml"));
    found.sort();
    found
}

/// Reads a scenario of the repository with `--set` arguments.
pub fn load(path: &str, set: &[(&str, &str)]) -> (Scenario, DiskFiles) {
    load_with_profile(path, None, set)
}

/// The same with another failure profile.
pub fn load_with_profile(
    path: &str,
    profile: Option<&str>,
    set: &[(&str, &str)],
) -> (Scenario, DiskFiles) {
    let file = repository(path);
    let text = std::fs::read_to_string(&file).unwrap_or_else(|e| panic!("{path}: {e}"));
    let overrides: Vec<(String, String)> = set
        .iter()
        .map(|(path, value)| ((*path).to_owned(), (*value).to_owned()))
        .collect();
    let files = DiskFiles::around(&file);
    let around = read::ReadContext {
        files: &files,
        catalogue: CATALOGUE,
        profile,
        overrides: &overrides,
    };
    let scenario = read::scenario(path, &text, &around)
        .unwrap_or_else(|e| panic!("{:?}", miette::Report::new(*e)));
    (scenario, files)
}
