//! The two hashes of a point, and how rows that show the hash of a text are matched by meaning.
//!
//! Rows show the hash of meaning. Those of earlier releases may show the hash of the text. What such a
//! hash meant is known if the user's files are unchanged, or from the manifest of a study, which has
//! the texts themselves.

use super::manifest::Manifest;
use super::released;
use quorate_core::automaton::fnv::fnv1a;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::meaning::Meaning;
use std::collections::HashMap;
use std::path::{Path, PathBuf};

/// The hashes of one point.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fingerprints {
    /// The hash of all input bytes, with shipped files in their released wording.
    pub text: u64,
    /// The hash of the parsed content, which ignores comments and layout.
    pub meaning: u64,
}

impl Fingerprints {
    pub fn new(inputs: &[Vec<u8>], meaning: u64) -> Fingerprints {
        let text = fnv1a(
            inputs
                .iter()
                .flat_map(|input| released::wording(input))
                .copied(),
        );
        Fingerprints { text, meaning }
    }

    /// Mixes one more input into both hashes.
    pub fn with(self, text: &str, meaning: &str) -> Fingerprints {
        let with = |hash: u64, more: &[u8]| fnv1a(hash.to_le_bytes().iter().chain(more).copied());
        Fingerprints {
            text: with(self.text, released::wording(text.as_bytes())),
            meaning: with(self.meaning, meaning.as_bytes()),
        }
    }
}

/// Whether a swept value is a list or a table, which can be formatted in several ways.
pub(super) fn has_layout(value: &str) -> bool {
    value.starts_with(['[', '{'])
}

/// Identifies a point by its meaning and its swept values.
pub(super) fn key<'a>(hash: u64, values: impl Iterator<Item = &'a str>) -> u64 {
    let mut meaning = Meaning::default();
    for value in values {
        if has_layout(value) {
            meaning.argument("", value);
        } else {
            meaning.word(value);
        }
    }
    meaning.hash() ^ hash
}

/// Finds the points of the studies in a folder.
pub(super) type OfStudies = fn(&Path) -> Vec<Fingerprints>;

/// A lazily filled map from hashes of text to hashes of meaning.
pub(super) struct Meanings {
    by_text: HashMap<u64, u64>,
    /// Folders that are read only when a hash is unknown: a manifest costs a pass over its points.
    unread: Vec<PathBuf>,
    of_studies: OfStudies,
}

impl Meanings {
    /// Starts with the hashes of the current points.
    pub fn of(points: impl Iterator<Item = Fingerprints>, of_studies: OfStudies) -> Meanings {
        Meanings {
            by_text: points.map(|point| (point.text, point.meaning)).collect(),
            unread: Vec::new(),
            of_studies,
        }
    }

    /// Registers a folder whose manifests may resolve unknown hashes.
    pub fn look_in(&mut self, folder: &Path) {
        self.unread.push(folder.to_owned());
    }

    /// The hash of what a text meant.
    pub fn of_text(&mut self, text: u64) -> Option<u64> {
        while !self.by_text.contains_key(&text) {
            let folder = self.unread.pop()?;
            for point in (self.of_studies)(&folder) {
                self.by_text.entry(point.text).or_insert(point.meaning);
            }
        }
        self.by_text.get(&text).copied()
    }
}

/// Whether the study in a folder was last computed by a build that hashed texts.
pub(super) fn is_of_earlier_build(folder: &Path) -> bool {
    Manifest::read(folder).is_ok_and(|manifest| !manifest.by_meaning)
}

/// The version in the rows does not tell such builds apart, and some of their results were corrected.
pub(super) fn earlier_build_note(folder: &Path) -> Diagnostic {
    Diagnostic::note("study-rows-of-earlier-build").value("folder", folder.to_string_lossy())
}
