//! All inputs of a study, saved as `study.json` beside its rows. They let a machine without the
//! original files merge shards and reproduce any row.

use quorate_analysis::report::files::version;
use quorate_core::scenario::Files;
use quorate_core::scenario::disk::{DiskFiles, read_text};
use quorate_runner::execution::Failure;
use quorate_runner::plan::request::Request;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

pub(super) const NAME: &str = "study.json";
/// Version of the file. In version 1 only the command says how much was simulated.
pub(super) const SCHEMA: u32 = 2;

/// The contents of `study.json`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Manifest {
    pub(super) schema: u32,
    /// The version of the program.
    pub version: String,
    /// The command line that started the study.
    pub command: Vec<String>,
    /// A hash of the fingerprints of all points, and the seed of the first.
    #[serde(default)]
    pub(super) hash: String,
    #[serde(default)]
    pub(super) seed: u64,
    /// Whether the fingerprints are hashes of meaning. Earlier builds hashed the texts.
    #[serde(default)]
    pub(super) by_meaning: bool,
    /// The revision of the built-in models with which the rows were computed.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(super) revision: u32,
    /// The exceptions: the fingerprints of rows that an earlier model computed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) earlier_fingerprints: BTreeSet<String>,
    /// How much was simulated; none in version 1.
    pub request: Option<Request>,
    pub(super) name: String,
    pub(super) study: String,
    pub(super) scenarios: Vec<Input>,
    /// The texts of the fault scripts.
    #[serde(default)]
    pub(super) faults: Vec<String>,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

/// A scenario with the files that it names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Input {
    pub name: String,
    pub text: String,
    pub files: BTreeMap<String, Content>,
}

/// The exact content of a file, which fingerprints need.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum Content {
    Text(String),
    Bytes(Vec<u8>),
}

fn is_shipped(name: &str) -> bool {
    name.starts_with('@')
}

impl Input {
    /// Whether the shipped files in it are those of this program.
    fn has_present_shipped_files(&self) -> bool {
        let path = Path::new(&self.name);
        let disk = DiskFiles::around(path);
        let mut shipped = self
            .files
            .iter()
            .filter(|(name, _)| is_shipped(&self.name) || is_shipped(name));
        (!is_shipped(&self.name) || read_text(path).is_ok_and(|text| text == self.text))
            && shipped.all(|(name, stored)| {
                disk.read(name)
                    .is_ok_and(|text| Content::Text(text) == *stored)
            })
    }
}

impl Manifest {
    /// Whether the shipped scenarios in it are those of this program.
    pub(super) fn has_present_shipped_files(&self) -> bool {
        self.scenarios.iter().all(Input::has_present_shipped_files)
    }

    /// Takes the shipped scenarios of another manifest. A release that revises one corrects a
    /// model; the study stays the same.
    pub(super) fn with_shipped_files_of(mut self, other: &Manifest) -> Manifest {
        for (input, other) in self.scenarios.iter_mut().zip(&other.scenarios) {
            if is_shipped(&input.name) && input.name == other.name {
                input.clone_from(other);
            }
            for (name, content) in other.files.iter().filter(|(name, _)| is_shipped(name)) {
                input.files.insert(name.clone(), content.clone());
            }
        }
        self
    }

    /// Reads the file in a folder.
    pub fn read(folder: &Path) -> Result<Manifest, Failure> {
        Manifest::read_file(&folder.join(NAME))
    }

    /// Reads a manifest under any name, such as `study.previous.json`.
    pub(crate) fn read_file(path: &Path) -> Result<Manifest, Failure> {
        let text = fs::read_to_string(path).map_err(|error| error.to_string());
        let read = text.and_then(|text| Manifest::parse(&text));
        Ok(read.map_err(|why| format!("{} is not the result of a study: {why}", path.display()))?)
    }

    /// Parses the JSON of a manifest.
    pub fn parse(text: &str) -> Result<Manifest, String> {
        let manifest: Manifest = serde_json::from_str(text).map_err(|error| error.to_string())?;
        match manifest.schema {
            1..=SCHEMA => Ok(manifest),
            other => Err(format!("format {other} is newer than this program")),
        }
    }

    /// Refuses a study of a later version or of another series, whose models may differ.
    pub fn is_of_this_version(&self) -> Result<(), String> {
        let (theirs, ours) = (&self.version, version::CURRENT);
        if version::is_continued(theirs) {
            return Ok(());
        }
        Err(format!(
            "this study was computed by version {theirs}, and this is {ours}: use that one"
        ))
    }
}
