//! What a service waits for while a timer runs, in words (`[waits]` of `models/*/words.toml`).

use super::document::{Item, Value};
use super::error::Result;
use super::reader::Reader;
use crate::data::words;
use crate::sort::Sort;
use std::collections::BTreeMap;

/// Stands for the name of a process, a resource or the like.
const ABOUT: &str = "{about}";

/// The words of all timers.
#[derive(Clone, Debug)]
pub struct WaitWords(Source);

#[derive(Clone, Debug)]
enum Source {
    English,
    Korean,
    /// By kind and timer.
    Table(BTreeMap<(String, String), String>),
}

impl WaitWords {
    /// The English words that come with the program.
    pub fn built_in() -> Result<WaitWords> {
        Ok(WaitWords(Source::English))
    }

    /// The Korean words that come with the program.
    #[doc(hidden)]
    pub fn korean() -> WaitWords {
        WaitWords(Source::Korean)
    }

    /// Words from a document with one table for each kind, such as those of another language.
    pub fn of_item(item: &Item) -> Result<WaitWords> {
        let kinds = Reader::new(item, "the words of timers")?;
        let mut words = BTreeMap::new();
        for (kind, _, purposes) in kinds.entries() {
            for (purpose, _, text) in Reader::new(purposes, kind)?.entries() {
                if let Value::Text(text) = &text.value {
                    words.insert((kind.to_owned(), purpose.to_owned()), text.clone());
                }
            }
        }
        Ok(WaitWords(Source::Table(words)))
    }

    /// The kinds of parts and the timers that have words, sorted.
    pub fn names(&self) -> Vec<(&str, &str)> {
        if let Source::Table(table) = &self.0 {
            let names = table.keys();
            return names.map(|(kind, timer)| (&**kind, &**timer)).collect();
        }
        let systems = words::all().map(|(kind, words)| (kind, &words.waits));
        let parts = words::common().parts.iter();
        let tables = systems.chain(parts.map(|(kind, waits)| (kind.as_str(), waits)));
        let mut names: Vec<(&str, &str)> = tables
            .flat_map(|(kind, waits)| waits.keys().map(move |timer| (kind, timer.as_str())))
            .collect();
        names.order();
        names
    }

    /// What is waited for while this timer of such a part runs.
    pub fn of(&self, kind: &str, purpose: &str, about: &str) -> Option<String> {
        let text = match &self.0 {
            Source::English => &words::wait(kind, purpose)?.text.en,
            Source::Korean => &words::wait(kind, purpose)?.text.ko,
            Source::Table(table) => table.get(&(kind.to_owned(), purpose.to_owned()))?,
        };
        Some(text.replace(ABOUT, about))
    }
}
