//! The texts inside saved results in one language, by their saved English form. The pages after
//! the first look them up.

use super::saved::{entries, list, text, texts};
use crate::diagnostic::Language;
use crate::report::causes::saved as causes;
use crate::report::{changes, settings};
use crate::runner::incidents::risks;
use serde_json::{Map, Value};

pub fn of<'a>(results: impl Iterator<Item = &'a Value>, language: Language) -> Map<String, Value> {
    let mut phrases = Map::new();
    let mut add = |saved: &str, phrase: String| {
        if saved != phrase && !saved.is_empty() && !phrase.is_empty() {
            phrases.insert(saved.to_owned(), phrase.into());
        }
    };
    for result in results {
        let services = entries(&result["services"]).map(|(_, service)| service);
        for service in services.chain([result]) {
            for root in list(&service["root_causes"]) {
                add(text(&root["cause"]), causes::root(root, language));
            }
            for risk in list(&service["risks"]) {
                let (kind, subject) = (text(&risk["kind"]), text(&risk["subject"]));
                let cause = risks::text(kind, subject, risk["with_second_fault"] == true);
                add(text(&risk["cause"]), cause.get(language).to_owned());
            }
            for wait in list(&service["mechanisms"]) {
                add(text(&wait["mechanism"]), causes::wait(wait, language));
            }
            for share in list(&service["attribution"]) {
                add(text(&share["cause"]), causes::condition(share, language));
            }
        }
        let root = &result["root_cause"];
        if root.is_object() {
            add(text(&root["cause"]), causes::root(root, language));
        }
        for wait in list(&result["waited_for"]) {
            add(text(&wait["words"]), causes::wait(wait, language));
        }
        for change in list(&result["changes"]) {
            add(text(&change["text"]), change_title(change, language));
        }
        for setting in list(&result["sensitivity"]).chain(list(&result["flips"])) {
            let path = text(&setting["parameter"]);
            add(path, settings::name(path, language));
        }
    }
    phrases
}

/// An entry of the changes of `advise`, in words.
pub fn change_title(change: &Value, language: Language) -> String {
    // An entry without a cost is a whole design, whose name may equal the id of a change.
    let id = Some(text(&change["id"])).filter(|_| change["cost_per_year"].is_number());
    let title = id.and_then(|id| changes::title(id, &texts(&change["set"]), language));
    title.unwrap_or_else(|| text(&change["text"]).to_owned())
}
