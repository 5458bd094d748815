//! Everything that a study was computed from, kept as `study.json` beside its rows: the study, its
//! scenarios, their files, and the command.

use super::Failure;
use super::files::{DiskFiles, read_text};
use super::options::EffortOptions;
use super::sweep::Source;
use crate::report::json;
use crate::report::replace::replace;
use crate::scenario::study::Study;
use crate::scenario::{Files, encoding};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

const NAME: &str = "study.json";
/// Version of the file.
const SCHEMA: u32 = 1;

/// What stands in the file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Inputs {
    schema: u32,
    version: String,
    /// The arguments of the program.
    pub command: Vec<String>,
    name: String,
    study: String,
    scenarios: Vec<Input>,
}

/// A scenario, and what it names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Input {
    name: String,
    text: String,
    files: BTreeMap<String, String>,
}

impl Inputs {
    /// Reads the file in a folder.
    pub fn read(folder: &Path) -> Result<Inputs, Failure> {
        let path = folder.join(NAME);
        let inputs: Inputs = serde_json::from_str(&read_text(&path)?)
            .map_err(|error| format!("{} is no result of a study: {error}", path.display()))?;
        match inputs.schema {
            SCHEMA => Ok(inputs),
            other => {
                let path = path.display();
                Err(format!("{path}: format {other} is newer than this program").into())
            }
        }
    }

    /// Writes the file into a folder.
    pub fn put(&self, folder: &Path) -> Result<(), Failure> {
        let path = folder.join(NAME);
        replace(&path, json::pretty(self).as_bytes())
            .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
        Ok(())
    }

    /// Does the other one belong to the same study, computed by the same program? Else what differs.
    pub fn is_part_with(&self, other: &Inputs) -> Result<(), &'static str> {
        let differs = [
            (
                "the version of the program differs",
                self.version != other.version,
            ),
            ("the studies differ", self.study != other.study),
            ("a scenario differs", self.scenarios != other.scenarios),
        ];
        let first = differs.into_iter().find(|(_, differs)| *differs);
        first.map_or(Ok(()), |(what, _)| Err(what))
    }
}

/// A study with its scenarios.
pub struct Opened {
    /// The study.
    pub study: Study,
    /// Its scenarios, in its order.
    pub sources: Vec<Source>,
    name: String,
    text: String,
    seen: Vec<Seen>,
}

type Seen = Arc<Mutex<BTreeMap<String, String>>>;

impl Opened {
    /// Reads a study; its scenarios are looked for beside it.
    pub fn read(path: &Path) -> Result<Opened, Failure> {
        let (name, text) = (path.display().to_string(), read_text(path)?);
        let study = Study::read(&name, &text)?;
        let folder = path.parent().unwrap_or(Path::new(""));
        let (mut sources, mut seen) = (Vec::new(), Vec::new());
        for name in &study.scenarios {
            let path = match name.starts_with('@') {
                true => PathBuf::from(name),
                false => folder.join(name),
            };
            let files = Seen::default();
            sources.push(Source {
                files: Box::new(Remembering {
                    disk: DiskFiles::around(&path),
                    seen: files.clone(),
                }),
                ..Source::read(&path)?
            });
            seen.push(files);
        }
        Ok(Opened {
            study,
            sources,
            name,
            text,
            seen,
        })
    }

    /// A study as it was read before.
    pub fn again(inputs: &Inputs) -> Result<Opened, Failure> {
        let source = |input: &Input| Source {
            name: input.name.clone(),
            text: input.text.clone(),
            files: Box::new(Remembered(input.files.clone())),
        };
        Ok(Opened {
            study: Study::read(&inputs.name, &inputs.study)?,
            sources: inputs.scenarios.iter().map(source).collect(),
            name: inputs.name.clone(),
            text: inputs.study.clone(),
            seen: Vec::new(),
        })
    }

    /// What was read so far, and by which command.
    pub fn inputs(&self) -> Inputs {
        let scenarios = self.sources.iter().zip(&self.seen);
        let scenarios = scenarios.map(|(source, seen)| Input {
            name: source.name.clone(),
            text: source.text.clone(),
            files: seen.lock().unwrap_or_else(PoisonError::into_inner).clone(),
        });
        let words = std::env::args_os().map(|word| word.to_string_lossy().into_owned());
        Inputs {
            schema: SCHEMA,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            command: words.collect(),
            name: self.name.clone(),
            study: self.text.clone(),
            scenarios: scenarios.collect(),
        }
    }

    /// What the command line leaves open the study says.
    pub fn effort(&self, given: &EffortOptions) -> EffortOptions {
        let said = &self.study.effort;
        EffortOptions {
            seed: given.seed.or(said.seed),
            replications: given.replications.or(said.replications),
            rel_err: given.rel_err.or(said.rel_err),
            horizon: given.horizon.or(said.horizon),
            ..given.clone()
        }
    }
}

/// Files on the disk, which are remembered.
struct Remembering {
    disk: DiskFiles,
    seen: Seen,
}

impl Remembering {
    fn remember(&self, path: &str, text: String) {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        seen.insert(path.to_owned(), text);
    }
}

impl Files for Remembering {
    fn read(&self, path: &str) -> Result<String, String> {
        let text = self.disk.read(path)?;
        self.remember(path, text.clone());
        Ok(text)
    }

    fn bytes(&self, path: &str, typed: bool) -> Result<Vec<u8>, String> {
        let bytes = self.disk.bytes(path, typed)?;
        if let Ok(text) = encoding::text(bytes.clone()) {
            self.remember(path, text);
        }
        Ok(bytes)
    }
}

/// Files as somebody has read them before.
struct Remembered(BTreeMap<String, String>);

impl Files for Remembered {
    fn read(&self, path: &str) -> Result<String, String> {
        let text = self.0.get(path).cloned();
        text.ok_or_else(|| format!("{path} was not read when the study was computed"))
    }
}
