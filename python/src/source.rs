//! Where a scenario or a fault script comes from: a file, a text, or a dictionary.

use crate::failed::Failed;
use quorate::protocol::CATALOGUE;
use quorate::scenario::disk::{DiskFiles, read_text};
use quorate::scenario::faults::{self, FaultScript};
use quorate::scenario::read::{self, Surroundings};
use quorate::scenario::{Scenario, refused};
use serde::Deserialize;
use serde_json::Value;
use std::path::Path;

/// As the Python package says it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Written {
    Path(String),
    Text(String),
    Table(Value),
}

impl Written {
    /// What errors call it, and its text.
    pub fn read(&self, what: &str) -> Result<(String, String), Failed> {
        Ok(match self {
            Written::Path(path) => {
                let text = read_text(Path::new(path));
                let text = text.map_err(|message| Failed::File(path.clone(), message))?;
                (path.clone(), text)
            }
            Written::Text(text) => (format!("{what} text"), text.clone()),
            Written::Table(table) => {
                let text = toml::to_string(table).map_err(|error| {
                    Failed::Question(format!("this dictionary is no {what}: {error}"))
                })?;
                (format!("{what} dictionary"), text)
            }
        })
    }

    /// The fault script that this is.
    pub fn script(&self) -> Result<FaultScript, Failed> {
        let (name, text) = self.read("fault script")?;
        Ok(faults::script(&name, &text)?)
    }
}

/// What is changed in a scenario before it is used: path and value.
pub type Changes = Vec<(String, String)>;

/// A scenario, and what is changed in it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Subject {
    scenario: Written,
    #[serde(default)]
    set: Changes,
    profile: Option<String>,
}

/// A scenario that has been read, and all that is needed to read it again.
pub struct Loaded {
    /// As it is.
    pub scenario: Scenario,
    /// Where it finds its files.
    pub files: DiskFiles,
    /// What errors call it.
    pub name: String,
    /// The text that it was read from.
    pub text: String,
    set: Changes,
    profile: Option<String>,
}

impl Subject {
    /// Reads and checks it. Values that the real software would refuse, and inputs without effect,
    /// are added to `told`.
    pub fn load(&self, told: &mut Vec<String>) -> Result<Loaded, Failed> {
        let (name, text) = self.scenario.read("scenario")?;
        let files = match &self.scenario {
            Written::Path(path) => DiskFiles::beside(Path::new(path)),
            Written::Text(_) | Written::Table(_) => DiskFiles::beside(Path::new("")),
        };
        let around = surroundings(&files, self.profile.as_deref(), &self.set);
        let scenario = read::scenario(&name, &text, &around)?;
        let refused = refused::all(&scenario);
        let refused = refused.iter().map(ToString::to_string);
        for warning in refused.chain(scenario.warnings.iter().cloned()) {
            if !told.contains(&warning) {
                told.push(warning);
            }
        }
        Ok(Loaded {
            scenario,
            files,
            name,
            text,
            set: self.set.clone(),
            profile: self.profile.clone(),
        })
    }

    /// The same with more changes.
    pub fn with(&self, more: &Changes) -> Subject {
        let mut subject = self.clone();
        subject.set.extend(more.iter().cloned());
        subject
    }
}

impl Loaded {
    /// What surrounds the text.
    pub fn around(&self) -> Surroundings<'_> {
        surroundings(&self.files, self.profile.as_deref(), &self.set)
    }
}

fn surroundings<'a>(
    files: &'a DiskFiles,
    profile: Option<&'a str>,
    overrides: &'a Changes,
) -> Surroundings<'a> {
    Surroundings {
        files,
        catalogue: CATALOGUE,
        profile,
        overrides,
    }
}
