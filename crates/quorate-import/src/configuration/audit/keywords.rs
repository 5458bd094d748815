//! What a daemon takes: keywords that are misspelt, and values of another kind. HAProxy and DRBD refuse
//! a file for it, keepalived passes over the line, and goes on with a default.

use super::{Finding, Severity};
use crate::configuration::amount;
use crate::configuration::item::Item;
use crate::configuration::site::{ClusterConfig, File};
use crate::data;
use crate::scenario::nearest;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The code of a misspelt keyword.
pub const MISSPELT: &str = "Q0002";
/// The code of a value that a daemon does not take.
pub const UNFIT: &str = "Q0003";
/// Keywords of which the second word is one as well.
const PAIRS: [&str; 3] = ["option", "timeout", "property"];
/// A value with one of these is filled in by somebody else.
const FILLED_IN: [char; 6] = ['$', '%', '{', '<', '@', '~'];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Language {
    /// Does the daemon refuse keywords that it does not know?
    refuses_words: bool,
    /// And values that do not fit?
    refuses_values: bool,
    #[serde(rename = "source")]
    _source: String,
    words: String,
    /// Only items with this key have words that are known.
    only: Option<String>,
    /// Values by section and key: whole numbers from one to another, or some words.
    #[serde(default)]
    values: BTreeMap<String, String>,
}

/// By format.
static LANGUAGES: LazyLock<BTreeMap<String, Language>> = LazyLock::new(|| {
    let files = data::files("keywords.toml");
    files
        .flat_map(data::File::parse::<BTreeMap<String, Language>>)
        .collect()
});

/// The keywords of all daemons, separated by whitespace.
pub(crate) fn all_words() -> String {
    let languages = LANGUAGES.values();
    languages
        .map(|language| language.words.clone() + "\n")
        .collect()
}

/// Everything that looks like a slip of the finger, and values that do not fit.
pub fn findings(site: &ClusterConfig) -> Vec<Finding> {
    let mut found = Vec::new();
    for (name, language) in LANGUAGES.iter() {
        let words: BTreeSet<&str> = language.words.split_whitespace().collect();
        for file in site.files().filter(|file| file.format.name == name) {
            let look = Look {
                file,
                language,
                words: &words,
            };
            look.at(&file.root, &mut found);
        }
    }
    found
}

struct Look<'a> {
    file: &'a File,
    language: &'a Language,
    words: &'a BTreeSet<&'a str>,
}

impl Look<'_> {
    fn at(&self, section: &Item, found: &mut Vec<Finding>) {
        for item in &section.items {
            if self
                .language
                .only
                .as_ref()
                .is_some_and(|only| *only != item.key)
            {
                continue;
            }
            if let Some(meant) = self.misspelt(word(item)) {
                let message = format!("unknown keyword `{}`", word(item));
                let refuses = self.language.refuses_words;
                let mut finding = self.finding(MISSPELT, item, refuses, message, meant);
                // The list of keywords is that of one release.
                finding.severity = Severity::Warning;
                finding
                    .message
                    .push_str(", unless your release has this keyword");
                found.push(finding);
            } else if let Some(takes) = self.unfit(section, item) {
                let message = format!("invalid value `{}`", item.value);
                let refuses = self.language.refuses_values;
                found.push(self.finding(UNFIT, item, refuses, message, &takes));
            }
            self.at(item, found);
        }
    }

    fn misspelt(&self, word: &str) -> Option<&str> {
        let is_known = self.words.contains(word) || self.words.contains(&*word.to_lowercase());
        let is_word = |c: char| c.is_ascii_alphabetic() || "-_".contains(c);
        if is_known || !word.chars().all(is_word) {
            return None;
        }
        let nearest = |word: &str| nearest::slip(word, self.words.iter().copied());
        nearest(word).or_else(|| nearest(&word.to_lowercase()))
    }

    /// What the daemon takes in place of this value.
    fn unfit(&self, section: &Item, item: &Item) -> Option<String> {
        let value = item.value.trim();
        if value.is_empty() || !item.items.is_empty() || value.contains(FILLED_IN) {
            return None;
        }
        let key = format!("{}.{}", section.key, item.key);
        if let Some(takes) = self.language.values.get(&key) {
            let fits = match takes.split_once("..") {
                Some((low, high)) => {
                    let bounds = low.parse().ok().zip(high.parse().ok());
                    let number = value.parse::<i64>().ok();
                    bounds
                        .is_none_or(|(low, high)| number.is_some_and(|n| (low..=high).contains(&n)))
                }
                None => takes
                    .split_whitespace()
                    .any(|one| one.eq_ignore_ascii_case(value)),
            };
            return (!fits).then(|| takes.replace("..", " to "));
        }
        let unit = item.unit?;
        // Some releases ignore the words after a time.
        let is_time = [value, item.words().next()?]
            .iter()
            .any(|text| amount::seconds(text, unit).is_some());
        (!is_time).then(|| "a time".to_owned())
    }

    fn finding(
        &self,
        code: &str,
        item: &Item,
        refuses: bool,
        message: String,
        write: &str,
    ) -> Finding {
        let (severity, does) = match refuses {
            true => (Severity::Error, "does not start"),
            false => (Severity::Warning, "ignores this line"),
        };
        Finding {
            code: code.to_owned(),
            severity,
            place: item.place.clone(),
            message: format!("{message}; {} {does}", self.file.format.name),
            write: write.to_owned(),
            mended_by: None,
            about_data: false,
        }
    }
}

/// The keyword of a line; `no` in front of it switches it off.
fn word(item: &Item) -> &str {
    let is_pair = PAIRS.contains(&item.key.as_str());
    let word = match item.words().next() {
        _ if !is_pair => &item.key,
        _ if !item.name.is_empty() => &item.name,
        Some(word) => word,
        None => &item.key,
    };
    word.trim_start_matches("no ")
}
