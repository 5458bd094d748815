//! JSON with stable names, and in each result the settings that made it.

use serde::Serialize;
use serde_json::{Map, Value};
use std::sync::OnceLock;

/// What a command was asked for: its files, and the options that were given, by their names.
pub type Settings = Map<String, Value>;

/// The key under which a result has its settings.
pub const SETTINGS: &str = "settings";

/// The key under which settings have the files that were given.
pub const FILES: &str = "files";

/// A process carries out one command, so all its results have the same settings.
static ASKED: OnceLock<Option<Settings>> = OnceLock::new();

/// Lets every result from here on say with which settings it was made. The first ones count.
pub fn made_with(settings: impl FnOnce() -> Option<Settings>) {
    ASKED.get_or_init(settings);
}

/// Indented JSON with a newline at the end. What is not finite becomes `null`.
pub fn pretty(value: &impl Serialize) -> String {
    pretty_value(
        serde_json::to_value(value).expect("results have text keys and no failing serializer"),
    )
}

#[inline(never)]
fn pretty_value(mut result: Value) -> String {
    if let Some(Some(settings)) = ASKED.get() {
        sign(&mut result, settings);
    }
    format!("{result:#}\n")
}

/// A result says which version made it, and so it says with which settings. Of a comparison
/// each design does, as if it had been run alone.
fn sign(result: &mut Value, settings: &Settings) {
    let is_result = |value: &Value| value.get("version").is_some();
    if is_result(result) {
        result[SETTINGS] = Value::Object(settings.clone());
        return;
    }
    let designs = result.get_mut("designs").and_then(Value::as_array_mut);
    for (index, design) in designs.into_iter().flatten().enumerate() {
        if is_result(design) {
            let mut own = settings.clone();
            let file = settings.get(FILES).and_then(|files| files.get(index));
            own.insert(FILES.to_owned(), file.cloned().into_iter().collect());
            design[SETTINGS] = Value::Object(own);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn each_result_has_the_settings_that_made_it() {
        let settings = json!({ "files": ["a.toml", "b.toml"], "seed": "7" });
        let settings = settings.as_object().expect("an object");
        let mut run = json!({ "schema": 1, "version": "0.1.0" });
        sign(&mut run, settings);
        assert_eq!(run["settings"]["seed"], "7");
        let mut comparison =
            json!({ "schema": 1, "designs": [{ "version": "1" }, { "version": "1" }] });
        sign(&mut comparison, settings);
        assert_eq!(
            comparison["designs"][1]["settings"]["files"],
            json!(["b.toml"])
        );
        assert_eq!(comparison.get("settings"), None);
        let mut timeline = json!({ "schema": 1, "timeline": [] });
        sign(&mut timeline, settings);
        assert_eq!(timeline, json!({ "schema": 1, "timeline": [] }));
    }
}
