//! Everything that a study was computed from, kept as `study.json` beside its rows. So parts can be put
//! together, and any row computed again, on a machine that has none of its files.

use super::opened::Opened;
use crate::report::json;
use crate::report::replace::replace;
use crate::runner::Failure;
use crate::runner::request::Request;
use crate::scenario::meaning;
use crate::sort::OrderBy;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

pub(super) const NAME: &str = "study.json";
/// Version of the file. In version 1 only the command says how much was simulated.
pub(super) const SCHEMA: u32 = 2;

/// What stands in the file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Manifest {
    pub(super) schema: u32,
    /// Of the program.
    pub version: String,
    /// Its arguments.
    pub command: Vec<String>,
    /// A hash of the fingerprints of all points, and the seed of the first.
    #[serde(default)]
    pub(super) hash: String,
    #[serde(default)]
    pub(super) seed: u64,
    /// Are the fingerprints hashes of meaning? Earlier builds hashed the texts.
    #[serde(default)]
    pub(super) by_meaning: bool,
    /// How much was simulated; none in version 1.
    pub request: Option<Request>,
    pub(super) name: String,
    pub(super) study: String,
    pub(super) scenarios: Vec<Input>,
    /// The texts of the fault scripts.
    #[serde(default)]
    pub(super) faults: Vec<String>,
}

/// A scenario, and what it names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Input {
    pub name: String,
    pub text: String,
    pub files: BTreeMap<String, Content>,
}

/// A file to the byte, as fingerprints need it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum Content {
    Text(String),
    Bytes(Vec<u8>),
}

impl Manifest {
    /// Reads the file in a folder.
    pub fn read(folder: &Path) -> Result<Manifest, Failure> {
        Manifest::read_file(&folder.join(NAME))
    }

    /// Reads one by its own name, such as `study.previous.json`.
    pub(crate) fn read_file(path: &Path) -> Result<Manifest, Failure> {
        let text = fs::read_to_string(path).map_err(|error| error.to_string());
        let read = text.and_then(|text| Manifest::parse(&text));
        Ok(read.map_err(|why| format!("{} is no result of a study: {why}", path.display()))?)
    }

    /// Reads its text.
    pub fn parse(text: &str) -> Result<Manifest, String> {
        let found: Manifest = serde_json::from_str(text).map_err(|error| error.to_string())?;
        match found.schema {
            1..=SCHEMA => Ok(found),
            other => Err(format!("format {other} is newer than this program")),
        }
    }

    /// Writes the file into a folder. That of another study is put aside, as its rows are.
    pub fn put(&self, folder: &Path) -> Result<(), Failure> {
        let path = folder.join(NAME);
        let failed = |error| format!("cannot write {}: {error}", path.display());
        let is_same = |old: &Manifest| old.schema == self.schema && old.difference(self).is_none();
        if path.exists() && !Manifest::read(folder).is_ok_and(|old| is_same(&old)) {
            put_aside(&path, folder).map_err(failed)?;
        }
        Ok(replace(&path, json::pretty(self).as_bytes()).map_err(failed)?)
    }

    /// Rows of another version are never taken for ours: its model may differ.
    pub fn is_of_this_version(&self) -> Result<(), String> {
        match (self.version.as_str(), env!("CARGO_PKG_VERSION")) {
            (theirs, ours) if theirs == ours => Ok(()),
            (theirs, ours) => Err(format!(
                "this study was computed by version {theirs}, and this is {ours}: use that one"
            )),
        }
    }

    /// What keeps the other one from being a part of the same study. Where the files lay does not.
    pub fn difference(&self, other: &Manifest) -> Option<String> {
        let differ = |a: &String, b: &String| a != b && meaning::of_text(a) != meaning::of_text(b);
        let mut faults = self.faults.iter().zip(&other.faults);
        Some(if self.version != other.version {
            format!(
                "the version of the program differs ({} and {})",
                self.version, other.version
            )
        } else if differ(&self.study, &other.study) {
            "the studies differ".to_owned()
        } else if let Some(name) = self.scenario_that_differs(other) {
            format!("a scenario differs ({name})")
        } else if faults.any(|(a, b)| differ(a, b)) {
            "a fault script differs".to_owned()
        } else if self.schema == other.schema && self.seed != other.seed {
            format!("the seeds differ ({} and {})", self.seed, other.seed)
        } else {
            let seedless = |request: Request| Request {
                seed: None,
                ..request
            };
            if seedless(self.request?) == seedless(other.request?) {
                return None;
            }
            "the engine, or how much was simulated, differs".to_owned()
        })
    }

    /// The first scenario that means something else in another manifest of the same study.
    fn scenario_that_differs(&self, other: &Manifest) -> Option<&str> {
        let mut pairs = self.scenarios.iter().zip(&other.scenarios);
        let (edited, _) = pairs.find(|(a, b)| a.text != b.text || a.files != b.files)?;
        if self.by_meaning && other.by_meaning && self.hash == other.hash {
            return None;
        }
        let (Ok(ours), Ok(theirs)) = (Opened::again(self), Opened::again(other)) else {
            return Some(&edited.name);
        };
        let (ours, mut theirs) = (ours.batch(), theirs.batch());
        // The effort and the fault scripts are compared separately.
        (theirs.request, theirs.scripts) = (ours.request, ours.scripts);
        let differs = |index: &usize| {
            let [a, b] = [&ours, &theirs].map(|batch| batch.fingerprinted(*index).ok());
            a.zip(b).is_none_or(|(a, b)| a.1.meaning != b.1.meaning)
        };
        let index = (0..ours.points.count().min(theirs.points.count())).find(differs)?;
        Some(&self.scenarios[ours.points.scenario(index)].name)
    }
}

/// The manifests of the studies that were computed in a folder before the last one.
pub(super) fn previous(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let names = names.filter(|name| name.starts_with("study.previous") && name.ends_with(".json"));
    let mut paths: Vec<PathBuf> = names.map(|name| folder.join(name)).collect();
    paths.order_by(Ord::cmp);
    paths
}

/// Gives a manifest the first free name, unless it was put aside before.
fn put_aside(path: &Path, folder: &Path) -> std::io::Result<()> {
    let bytes = fs::read(path)?;
    let is_copy = |other: &PathBuf| fs::read(other).is_ok_and(|other| other == bytes);
    if previous(folder).iter().any(is_copy) {
        return Ok(());
    }
    let numbered = (2..).map(|number| format!("study.previous-{number}.json"));
    let names = std::iter::once("study.previous.json".to_owned()).chain(numbered);
    let free = names.map(|name| folder.join(name)).find(|to| !to.exists());
    fs::rename(path, free.expect("there is no last number"))
}
