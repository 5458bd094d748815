//! Everything that a study was computed from, kept as `study.json` beside its rows. So parts can be put
//! together, and any row computed again, on a machine that has none of its files.

use crate::report::json;
use crate::report::replace::replace;
use crate::runner::Failure;
use crate::runner::request::Request;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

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
#[derive(Clone, Debug, Serialize, Deserialize)]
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
        let path = folder.join(NAME);
        let text = fs::read_to_string(&path).map_err(|error| error.to_string());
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
        if let Ok(old) = Manifest::read(folder)
            && (&old.hash, old.seed) != (&self.hash, self.seed)
        {
            fs::rename(&path, folder.join("study.previous.json")).map_err(failed)?;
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
        let mut scenarios = self.scenarios.iter().zip(&other.scenarios);
        Some(if self.version != other.version {
            format!(
                "the version of the program differs ({} and {})",
                self.version, other.version
            )
        } else if !self.study.lines().eq(other.study.lines()) {
            "the studies differ".to_owned()
        } else if let Some((one, _)) =
            scenarios.find(|(a, b)| a.text != b.text || a.files != b.files)
        {
            format!("a scenario differs ({})", one.name)
        } else if self.faults != other.faults {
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
}
