//! Causes in words from saved JSON. Results of earlier releases lack the texts, which are then
//! derived from the identifiers.

use crate::data::words::{Text, phrase};
use crate::diagnostic::Language;
use crate::runner::causes::{self, UNKNOWN};
use crate::runner::conditions;
use crate::runner::main_cause::{Evidence, whole_percent};
use serde::Deserialize;
use serde_json::Value;

/// The display name of a service, or else its identifier.
pub(crate) fn label(name: &str, service: &Value, language: Language) -> String {
    label_text(name, service).get(language).to_owned()
}

/// The sentence that says why a service is down; none without downtime or known causes.
pub(crate) fn main_cause(name: &str, service: &Value, language: Language) -> Option<String> {
    let text = stored(&service["main_cause"]).or_else(|| derived_main_cause(name, service))?;
    Some(text.get(language).to_owned())
}

/// An entry of `root_causes`.
pub(crate) fn root(root: &Value, language: Language) -> String {
    let text = causes::root_text(string(root, "kind"), string(root, "subject"));
    let text = text.unwrap_or_else(|| Text::same(string(root, "cause")));
    text.get(language).to_owned()
}

/// An entry of `mechanisms`. It completes "waiting for".
pub(crate) fn wait(mechanism: &Value, language: Language) -> String {
    wait_text(mechanism).get(language).to_owned()
}

/// An entry of `attribution`.
pub(crate) fn condition(share: &Value, language: Language) -> String {
    condition_text(share).get(language).to_owned()
}

fn derived_main_cause(name: &str, service: &Value) -> Option<Text> {
    let label = label_text(name, service);
    let failed = service["attribution"].get(0);
    let condition = failed.and_then(|one| Some((condition_text(one), one["share"].as_f64()?)));
    let known = |one: &&Value| string(one, "kind") != UNKNOWN;
    let Some(root) = service["root_causes"].get(0).filter(known) else {
        let (condition, share) = condition?;
        let share = Text::same(&whole_percent(share));
        let values = [
            ("service", &label),
            ("share", &share),
            ("condition", &condition),
        ];
        return Some(phrase("main_without_root", &values));
    };
    let wait = root["mechanisms"].get(0).filter(known);
    let evidence = Evidence {
        service: label,
        kind: string(root, "kind"),
        subject: string(root, "subject"),
        share: root["share"].as_f64()?,
        wait: wait.and_then(|one| Some((wait_text(one), one["share"].as_f64()?))),
        condition,
    };
    evidence.sentence()
}

fn label_text(name: &str, service: &Value) -> Text {
    stored(&service["label"]).unwrap_or_else(|| Text::same(name))
}

fn wait_text(mechanism: &Value) -> Text {
    let field = |key| string(mechanism, key);
    let text = causes::wait_text(field("kind"), field("timer"), field("about"));
    text.unwrap_or_else(|| Text::same(field("mechanism")))
}

fn condition_text(share: &Value) -> Text {
    stored(&share["text"]).unwrap_or_else(|| conditions::infer(string(share, "cause")))
}

fn stored(value: &Value) -> Option<Text> {
    Text::deserialize(value).ok()
}

fn string<'a>(of: &'a Value, key: &str) -> &'a str {
    of[key].as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_result_without_root_causes_is_explained_by_its_attribution() {
        let service = json!({ "attribution": [{ "cause": "redis.whole", "share": 0.97 }] });
        assert_eq!(
            main_cause("sessions", &service, Language::English).as_deref(),
            Some(
                "For 97% of the downtime of sessions, Redis Cluster does not serve all hash slots"
            )
        );
        assert_eq!(main_cause("sessions", &json!({}), Language::English), None);
    }

    #[test]
    fn stored_texts_of_earlier_releases_are_replaced() {
        let waited = json!({
            "mechanism": "the take-over", "kind": "coverage", "timer": "switching", "share": 0.6,
        });
        let shock = json!({
            "cause": "shock flood", "kind": "shock", "subject": "flood", "share": 0.7,
            "mechanisms": [waited],
        });
        assert_eq!(root(&shock, Language::English), "correlated failure flood");
        assert_eq!(wait(&waited, Language::Korean), "페일오버 완료");
        let service = json!({ "label": { "en": "Shop", "ko": "상점" }, "root_causes": [shock] });
        assert_eq!(label("shop", &service, Language::Korean), "상점");
        assert_eq!(
            main_cause("shop", &service, Language::English).as_deref(),
            Some(
                "A correlated failure (flood) causes about 70% of the Shop service's downtime. \
                 Most of that time is spent waiting for the failover to complete"
            )
        );
    }

    #[test]
    fn kinds_of_later_releases_keep_their_stored_text() {
        let later = json!({ "cause": "meteor", "mechanism": "dust", "kind": "space" });
        assert_eq!(root(&later, Language::Korean), "meteor");
        assert_eq!(wait(&later, Language::Korean), "dust");
        let share = json!({ "cause": "a.b", "text": { "en": "no b", "ko": "b 없음" } });
        assert_eq!(condition(&share, Language::Korean), "b 없음");
    }
}
