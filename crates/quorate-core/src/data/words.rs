//! Texts in English and Korean, by key: `models/*/words.toml`.

use super::{COMMON, PerFolder};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::LazyLock;

const FILE: &str = "words.toml";

static WORDS: LazyLock<PerFolder<Words>> = LazyLock::new(|| PerFolder::new(FILE));

/// One text in both languages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Text {
    pub en: String,
    pub ko: String,
}

impl Text {
    /// A name or number, which is not translated.
    pub fn same(text: &str) -> Text {
        Text {
            en: text.to_owned(),
            ko: text.to_owned(),
        }
    }

    /// Replaces each `{name}` by its value. Braces within values stay as they are.
    pub fn with(&self, values: &[(&str, &Text)]) -> Text {
        let fill = |language: fn(&Text) -> &str| {
            let mut parts = language(self).split('{');
            let mut text = parts.next().unwrap_or_default().to_owned();
            for part in parts {
                let (name, rest) = part.split_once('}').unwrap_or_default();
                match values.iter().find(|(key, _)| *key == name) {
                    Some((_, value)) => text.extend([language(value), rest]),
                    None => text.extend(["{", part]),
                }
            }
            text
        };
        Text {
            en: fill(|text| &text.en),
            ko: fill(|text| &text.ko),
        }
    }
}

/// A part of a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    Detection,
    Election,
    Fencing,
    Promotion,
    Redirection,
}

/// What a service waits for while a timer runs.
#[derive(Deserialize)]
#[serde(from = "WaitEntry")]
pub struct Wait {
    pub text: Text,
    pub phase: Option<Phase>,
    pub countdown: Countdown,
}

/// How the lab shows a timer. `models/common/words.toml` explains the fields.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Countdown {
    pub name: Option<String>,
    pub runs_on: Option<String>,
    pub watched_by: Option<String>,
    pub continues_in: Option<String>,
}

/// A [`Wait`] as it is written. Flattening the text instead would let unknown keys pass.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WaitEntry {
    en: String,
    ko: String,
    phase: Option<Phase>,
    #[serde(default)]
    countdown: Countdown,
}

impl From<WaitEntry> for Wait {
    fn from(entry: WaitEntry) -> Wait {
        Wait {
            text: Text {
                en: entry.en,
                ko: entry.ko,
            },
            phase: entry.phase,
            countdown: entry.countdown,
        }
    }
}

/// The lab's label for a node in a signal.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Label {
    /// `good`, `bad`, `busy` or `plain`.
    pub tone: String,
    pub en: String,
    pub ko: String,
}

/// What a daemon is on the nodes that `when` selects.
#[derive(Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Role {
    pub when: String,
    pub tone: String,
    pub leads: bool,
    pub split_brain: bool,
    pub en: String,
    pub ko: String,
}

/// A row of the lab's cards.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Daemon {
    pub name: String,
    pub process: String,
    pub resources: String,
    pub on: String,
    pub votes: bool,
    pub heartbeats: Vec<String>,
    pub vote_requests: Vec<String>,
    pub roles: Vec<Role>,
    pub fence: Option<Fence>,
}

/// The fence devices of a daemon: a table of its parameters, and two of its signals.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fence {
    pub devices: String,
    pub during: String,
    pub after: String,
}

/// A configuration of a system in which the loss of one server stops some of its signals.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SinglePoint {
    pub signals: Vec<String>,
    /// The number of members, if it matters.
    pub nodes: Option<usize>,
    /// Parameters that must be empty.
    #[serde(default)]
    pub empty: Vec<String>,
    /// Parameters that the scenario must not set.
    #[serde(default)]
    pub unset: Vec<String>,
    /// Parameters with which only some members are single points of failure.
    #[serde(default)]
    pub limited_by: Vec<String>,
    pub text: Text,
}

pub(crate) type Texts = BTreeMap<String, Text>;

/// The content of one file; `models/common/words.toml` explains the tables.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Words {
    pub waits: BTreeMap<String, Wait>,
    pub reasons: Texts,
    pub signals: BTreeMap<String, Label>,
    pub hidden_signals: Vec<String>,
    pub daemons: Vec<Daemon>,
    pub node_states: Vec<Role>,
    pub process_states: Vec<Role>,
    pub votes: Texts,
    pub services: Texts,
    pub actions: Texts,
    pub parts: BTreeMap<String, BTreeMap<String, Wait>>,
    pub faults: Texts,
    pub members: Texts,
    pub conditions: Texts,
    pub names: Texts,
    pub single_points: Vec<SinglePoint>,
    pub depends_on: Vec<String>,
    pub causes: Texts,
    pub subjects: Texts,
    pub phrases: Texts,
}

/// The words of one folder; empty if it has none.
pub fn of(folder: &str) -> &'static Words {
    WORDS.get(folder)
}

/// The words that belong to no system.
pub fn common() -> &'static Words {
    of(COMMON)
}

/// The words of all folders.
pub fn all() -> impl Iterator<Item = (&'static str, &'static Words)> {
    super::files(FILE).map(|file| (file.folder, of(file.folder)))
}

/// An entry of the common `[phrases]`, filled in.
///
/// # Panics
/// If there is no such entry.
pub fn phrase(key: &str, values: &[(&str, &Text)]) -> Text {
    common().phrases[key].with(values)
}

/// The sentence of a reason with the key `FOLDER.KEY`.
pub(crate) fn reason(key: &str) -> Option<&'static Text> {
    let (folder, key) = key.split_once('.')?;
    of(folder).reasons.get(key)
}

/// What a service waits for while a timer of a protocol, or of another part of the model, runs.
pub fn wait(kind: &str, timer: &str) -> Option<&'static Wait> {
    let of_part = || common().parts.get(kind)?.get(timer);
    of(kind).waits.get(timer).or_else(of_part)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The placeholders of a text, with each `{}` numbered.
    fn placeholders(text: &str) -> Vec<String> {
        let mut numbers = 0..;
        let names = text
            .split('{')
            .skip(1)
            .filter_map(|rest| rest.split_once('}'));
        let mut names: Vec<String> = names
            .map(|(name, _)| match name {
                "" => numbers.next().unwrap_or_default().to_string(),
                name => name.to_owned(),
            })
            .collect();
        names.sort();
        names.dedup();
        names
    }

    #[test]
    fn both_languages_have_the_same_placeholders() {
        let mut count = 0;
        for (folder, words) in all() {
            let tables = [
                &words.reasons,
                &words.actions,
                &words.votes,
                &words.faults,
                &words.members,
                &words.conditions,
                &words.names,
                &words.causes,
                &words.subjects,
                &words.phrases,
            ];
            let waits = words.parts.values().chain([&words.waits]).flatten();
            let waits = waits.map(|(key, wait)| (key, &wait.text));
            let texts = tables.into_iter().flatten().chain(waits);
            let texts = texts.map(|(key, text)| (key, &text.en, &text.ko));
            let labels = words.signals.iter();
            for (key, en, ko) in texts.chain(labels.map(|(key, label)| (key, &label.en, &label.ko)))
            {
                assert!(!en.is_empty() && !ko.is_empty(), "{folder}: {key}");
                assert_eq!(placeholders(en), placeholders(ko), "{folder}: {key}");
                count += 1;
            }
        }
        assert!(count > 750, "only {count} texts were found");
    }

    #[test]
    fn every_root_cause_but_the_unknown_one_can_begin_a_sentence() {
        let kinds = common().causes.keys().filter(|kind| *kind != "unknown");
        assert!(kinds.eq(common().subjects.keys()));
    }

    #[test]
    fn a_countdown_continues_in_a_timer_of_the_same_system() {
        for (folder, words) in all() {
            for (timer, wait) in &words.waits {
                let next = wait.countdown.continues_in.as_ref();
                let is_known = next.is_none_or(|next| words.waits.contains_key(next));
                assert!(is_known, "{folder}: {timer}");
            }
        }
    }

    #[test]
    fn labels_have_a_known_tone() {
        for (folder, words) in all() {
            for (signal, label) in &words.signals {
                let is_known = ["good", "bad", "busy", "plain"].contains(&label.tone.as_str());
                assert!(is_known, "{folder}: {signal}");
            }
        }
    }
}
