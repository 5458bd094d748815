//! Latent failures: faults of parts that go unnoticed until they are needed, such as a fence device.
//!
//! The catalogue is data (`models/*/circumstances.toml`): nothing here knows what it is about.

use crate::data;
use crate::scenario::document::{self, Item};
use crate::scenario::error::Result;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{ProtocolSpec, Scenario};
use crate::sort::Sort;

/// In a path, every name that a scenario gives there.
const ANY_NAME: &str = ".*.";

/// Circumstances in which something that is needed does not work.
pub struct Catalogue {
    entries: Vec<Entry>,
}

struct Entry {
    /// Its position in the catalogue.
    order: i64,
    words: String,
    korean: String,
    protocol: String,
    /// Flags of the protocol that must be set so.
    flags: Vec<(String, bool)>,
    /// Paths and values of what is changed.
    set: Vec<(String, String)>,
}

/// A circumstance as it is in one design.
#[derive(Clone, Debug, PartialEq)]
pub struct Circumstance {
    /// In words.
    pub words: String,
    /// What is changed in the scenario, as `--set` would.
    pub set: Vec<(String, String)>,
}

impl Catalogue {
    /// The catalogue that comes with the program.
    pub fn built_in() -> Result<Catalogue> {
        let mut entries = Vec::new();
        for file in data::files("circumstances.toml") {
            let item = document::parse(file.path, file.text)?;
            let reader = Reader::new(&item, "a catalogue of circumstances")?;
            for item in reader.list_if_any("circumstance")? {
                entries.push(entry(item)?);
            }
            reader.finish()?;
        }
        entries.order_by_key(|entry| entry.order);
        Ok(Catalogue { entries })
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether there are no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The Korean for the words of a circumstance.
    #[doc(hidden)]
    pub fn korean(&self, words: &str) -> Option<&str> {
        let entry = self.entries.iter().find(|entry| entry.words == words)?;
        Some(&entry.korean)
    }

    /// Applies an entry to a design; `None` if the design does not depend on that part.
    pub fn within(&self, index: usize, scenario: &Scenario) -> Result<Option<Circumstance>> {
        let entry = &self.entries[index];
        let mut circumstance = Circumstance {
            words: entry.words.clone(),
            set: Vec::new(),
        };
        for protocol in &scenario.protocols {
            if protocol.kind != entry.protocol || !entry.suits(protocol)? {
                continue;
            }
            for (path, value) in &entry.set {
                let paths = expand_path(protocol, path).into_iter();
                let assign = |key| (format!("protocol.{}.{key}", protocol.name), value.clone());
                circumstance.set.extend(paths.map(assign));
            }
        }
        Ok((!circumstance.set.is_empty()).then_some(circumstance))
    }
}

impl Entry {
    fn suits(&self, protocol: &ProtocolSpec) -> Result<bool> {
        for (path, wanted) in &self.flags {
            if protocol.parameters.flag(path)? != *wanted {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// The parameters that a path stands for.
fn expand_path(protocol: &ProtocolSpec, path: &str) -> Vec<String> {
    match path.split_once(ANY_NAME) {
        None => vec![path.to_owned()],
        Some((family, rest)) => {
            let names = protocol.parameters.names(family).iter();
            names
                .map(|name| format!("{family}.{name}.{rest}"))
                .collect()
        }
    }
}

fn entry(item: &Item) -> Result<Entry> {
    let reader = Reader::new(item, "a circumstance")?;
    let flags = reader.item("where").into_iter().flat_map(Item::entries);
    let flags = flags.map(|(path, value)| Ok((path.to_owned(), reader::flag(value)?)));
    let set = reader.required("set")?.entries();
    let set = set.map(|(path, value)| Ok((path.to_owned(), reader::text(value)?.to_owned())));
    let entry = Entry {
        order: reader.order()?,
        words: reader.text("words")?.to_owned(),
        korean: reader.text("ko")?.to_owned(),
        protocol: reader.text("protocol")?.to_owned(),
        flags: flags.collect::<Result<_>>()?,
        set: set.collect::<Result<_>>()?,
    };
    reader.finish()?;
    Ok(entry)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_catalogue_loads_with_non_empty_entries() {
        let catalogue = Catalogue::built_in().expect("valid");
        assert!(!catalogue.is_empty());
        assert!(catalogue.entries.iter().all(|entry| !entry.set.is_empty()));
    }
}
