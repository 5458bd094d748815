//! The texts of all diagnostics: every `*.toml` in `assets/diagnostics/`.

use super::Language;

use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

include!(concat!(env!("OUT_DIR"), "/catalogue.rs"));

pub(super) static AREAS: LazyLock<Vec<Area>> = LazyLock::new(|| {
    FILES
        .iter()
        .map(|text| Area {
            text,
            entries: OnceLock::new(),
        })
        .collect()
});

/// One file. It is parsed on first use, so that a short run does not pay for all of them.
pub(super) struct Area {
    pub text: &'static str,
    entries: OnceLock<BTreeMap<String, Entry>>,
}

/// The texts of one code.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Entry {
    en: String,
    ko: String,
    /// See [`Diagnostic::is_about_input`](super::Diagnostic::is_about_input).
    #[serde(default)]
    pub input: bool,
}

impl Area {
    pub fn entries(&self) -> &BTreeMap<String, Entry> {
        let parse = || toml::from_str(self.text).expect("a test parses every file");
        self.entries.get_or_init(parse)
    }
}

impl Entry {
    pub fn template(&self, language: Language) -> &str {
        match language {
            Language::English => &self.en,
            Language::Korean => &self.ko,
        }
    }
}

/// The entry of a code; none if this release does not know it.
pub(super) fn entry(code: &str) -> Option<&'static Entry> {
    let mut candidates = AREAS.iter().filter(|area| area.text.contains(code));
    candidates.find_map(|area| area.entries().get(code))
}

/// The English and Korean templates of the codes with a prefix, by the rest of the code.
#[doc(hidden)]
pub fn templates(prefix: &str) -> impl Iterator<Item = (&str, [&str; 2])> {
    let areas = AREAS.iter().filter(move |area| area.text.contains(prefix));
    areas
        .flat_map(Area::entries)
        .filter_map(move |(code, entry)| {
            Some((code.strip_prefix(prefix)?, [&*entry.en, &entry.ko]))
        })
}
