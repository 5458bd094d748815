//! The root causes of downtime and the mechanisms that prolong it, with their words.

use crate::design::waits::TimerRule;
use crate::serde_adapters::{self, Word};
use quorate_core::data::words::{self, Text};
use quorate_core::sort::Sort;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The `kind` of a root cause or a mechanism that is not known.
pub const UNKNOWN: &str = "unknown";

/// Why a service is down.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Causes {
    /// The largest root cause as a sentence, with the condition that fails and the mechanism.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub main_cause: Option<Text>,
    /// Downtime by the external event that began the outage, largest share first. Empty where
    /// there was no downtime.
    pub root_causes: Vec<RootCause>,
    /// Downtime by what the service waited for, largest share first.
    pub mechanisms: Vec<MechanismShare>,
}

/// A root cause and its share of the downtime.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RootCause {
    /// In words, e.g. `failure of rack1`.
    pub cause: String,
    /// What happened, e.g. `component` or `primary_crash`; docs/contributing/searches.md#root-causes lists them.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub kind: Word,
    /// The name in the scenario of what failed or acted; may be empty.
    pub subject: String,
    /// Its share of the downtime, 0 to 1.
    pub share: f64,
    /// What its outages waited for. The shares are of all downtime, and add up to `share`.
    pub mechanisms: Vec<MechanismShare>,
}

/// What a service waited for, and for which share of its downtime.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MechanismShare {
    /// Completes "waiting for", e.g. `a node to boot`.
    pub mechanism: String,
    /// The part of the model whose timer ran, e.g. `database`.
    pub part: String,
    /// The kind of that part, e.g. `node` or a kind of protocol.
    pub kind: String,
    /// The process, component or operator that the timer is about; may be empty.
    pub about: String,
    /// The timer, e.g. `boot`.
    pub timer: String,
    /// Its share of the downtime, 0 to 1.
    pub share: f64,
}

/// A root cause by name: kind and subject.
pub(crate) type RootName = (&'static str, String);

/// Downtime in any unit by root cause and by the rule waited for.
pub(crate) type Named = BTreeMap<RootName, BTreeMap<Option<TimerRule>, f64>>;

/// A root cause in English.
pub(crate) fn words((kind, subject): &RootName) -> String {
    root_text(kind, subject).map_or_else(|| (*kind).to_owned(), |text| text.en)
}

/// A root cause in words; none for a kind that this release does not know.
pub fn root_text(kind: &str, subject: &str) -> Option<Text> {
    Some(with_subject(words::common().causes.get(kind)?, subject))
}

/// Puts the subject of a root cause into its text, or else appends it.
pub(super) fn with_subject(text: &Text, subject: &str) -> Text {
    if subject.is_empty() || text.en.contains("{subject}") {
        text.with(&[("subject", &Text::of_part(subject))])
    } else {
        text.named(subject)
    }
}

/// What a service waits for while a timer runs; none if the timer has no words.
pub fn wait_text(kind: &str, timer: &str, about: &str) -> Option<Text> {
    match kind {
        UNKNOWN => Some(words::phrase("unknown_wait", &[])),
        _ => Some(
            words::wait(kind, timer)?
                .text
                .with(&[("about", &Text::of_part(about))]),
        ),
    }
}

impl RootCause {
    /// The cause in both languages.
    #[doc(hidden)]
    pub fn text(&self) -> Text {
        root_text(self.kind, &self.subject).unwrap_or_else(|| Text::same(&self.cause))
    }
}

impl MechanismShare {
    /// The mechanism in both languages.
    #[doc(hidden)]
    pub fn text(&self) -> Text {
        let text = wait_text(&self.kind, &self.timer, &self.about);
        text.unwrap_or_else(|| Text::same(&self.mechanism))
    }
}

impl Causes {
    /// All downtime attributed to an unknown cause.
    pub(crate) fn unknown() -> Causes {
        let mechanisms = BTreeMap::from([(None, 1.0)]);
        Causes::of(Named::from([((UNKNOWN, String::new()), mechanisms)]))
    }

    pub(crate) fn of(named: Named) -> Causes {
        let total: f64 = named.values().flat_map(BTreeMap::values).sum();
        let mut all = BTreeMap::new();
        let mut root_causes = Vec::new();
        for (name, waits) in named.into_iter().filter(|_| total > 0.0) {
            for (rule, time) in &waits {
                *all.entry(rule.clone()).or_default() += time;
            }
            root_causes.push(RootCause {
                cause: words(&name),
                kind: name.0,
                subject: name.1,
                share: waits.values().sum::<f64>() / total,
                mechanisms: shares(waits, total),
            });
        }
        root_causes.order_by(|a, b| b.share.total_cmp(&a.share));
        Causes {
            main_cause: None,
            root_causes,
            mechanisms: shares(all, total),
        }
    }
}

fn shares(waits: BTreeMap<Option<TimerRule>, f64>, total: f64) -> Vec<MechanismShare> {
    let share = |(rule, time): (Option<TimerRule>, f64)| {
        let rule = rule.unwrap_or_else(|| TimerRule {
            part: String::new(),
            kind: UNKNOWN.to_owned(),
            about: String::new(),
            timer: String::new(),
            words: "an unknown event".to_owned(),
        });
        MechanismShare {
            mechanism: rule.words,
            part: rule.part,
            kind: rule.kind,
            about: rule.about,
            timer: rule.timer,
            share: time / total,
        }
    };
    let mut shares: Vec<_> = waits.into_iter().map(share).collect();
    shares.order_by(|a, b| b.share.total_cmp(&a.share));
    shares
}

/// A cause and its share of the downtime.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CauseShare {
    /// The part of the service's expression that was false.
    pub cause: String,
    /// Its share of the downtime, 0 to 1.
    pub share: f64,
    /// The cause in words.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub text: Option<Text>,
}
