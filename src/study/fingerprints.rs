//! The two hashes (*fingerprints*) of a point, which is one design of a sweep. Stored rows are
//! matched with their points by them.
//!
//! The *hash of text* covers the bytes of the inputs. The *hash of meaning* covers their parsed
//! content, so it survives edits of comments and layout. Rows show the hash of meaning, but those
//! of earlier releases may show the hash of text. That can be translated if the user's files are
//! unchanged, or from the manifest of a study, which has the texts themselves.

use super::manifest::Manifest;
use super::released;
use quorate_core::automaton::fnv::fnv1a;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::meaning::{self, Meaning};
use std::collections::HashMap;
use std::path::{Path, PathBuf};

/// The hashes of one point.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fingerprints {
    /// The hash of all input bytes. Files that ship with the program are hashed in the wording that
    /// they had in the last release that used this hash, so that its rows still match.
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

    /// Mixes a fault script into both hashes.
    pub fn with_script(self, text: &str) -> Fingerprints {
        self.with(text, &meaning::of_text(text).to_string())
    }

    /// Mixes the exact solver's limit on states into both hashes. A number has only one spelling.
    pub fn with_state_limit(self, states: usize) -> Fingerprints {
        let states = states.to_string();
        self.with(&states, &states)
    }

    /// Mixes one more input into both hashes.
    fn with(self, text: &str, meaning: &str) -> Fingerprints {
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

/// Identifies a point by its hash of meaning and its swept values, however these are formatted. The
/// hash alone would not do: two values such as `60s` and `1min` mean the same, but are two points
/// with rows of their own.
pub(super) fn key<'a>(hash: u64, values: impl Iterator<Item = &'a str>) -> u64 {
    hash_of_parsed_values(values) ^ hash
}

/// A hash of swept values that ignores the formatting of lists and tables.
pub(super) fn hash_of_parsed_values<'a>(values: impl Iterator<Item = &'a str>) -> u64 {
    // `Meaning::argument` parses and hashes the value of an override `PATH=VALUE`. The position of
    // a value already tells its path.
    const NO_PATH: &str = "";
    let mut hasher = Meaning::default();
    for value in values {
        if has_layout(value) {
            hasher.argument(NO_PATH, value);
        } else {
            hasher.word(value);
        }
    }
    hasher.hash()
}

/// Computes the fingerprints of all points of the studies whose manifests lie in a folder.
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

    /// Translates a hash of text into its hash of meaning, reading folders until it is found.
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

/// The note that a folder has rows of such a build. Some of their results were corrected since, and
/// the version in the rows does not reveal that.
pub(super) fn earlier_build_note(folder: &Path) -> Diagnostic {
    Diagnostic::note("study-rows-of-earlier-build").value("folder", folder.to_string_lossy())
}
