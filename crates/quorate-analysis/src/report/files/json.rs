//! JSON with stable names, and in each result the settings that made it.

use crate::data::revision;
use serde::Serialize;
use serde_json::{Map, Value};

/// The arguments of a command: its files, and the given options by name.
pub type Settings = Map<String, Value>;

/// The key under which a result has its settings.
pub const SETTINGS: &str = "settings";

/// The key under which settings have the files that were given.
pub const FILES: &str = "files";

/// The key under which settings have the revision of the models. It is no option.
pub(crate) const MODEL_REVISION: &str = "model-revision";

/// Adds the revision of the models, by which a later report knows that they were corrected since.
pub fn record_revision(settings: &mut Settings) {
    if let Some(revision) = revision::recorded(revision::LATEST) {
        settings.insert(MODEL_REVISION.to_owned(), revision.into());
    }
}

/// Indented JSON with a newline at the end. What is not finite becomes `null`.
#[cfg(feature = "studies")]
pub fn indented(value: &impl Serialize) -> String {
    with_settings(value, None)
}

/// Indented JSON with `settings` recorded in the result, replacing any that it has.
pub fn with_settings(value: &impl Serialize, settings: Option<&Settings>) -> String {
    let mut result =
        serde_json::to_value(value).expect("results have text keys and no failing serializer");
    if let Some(settings) = settings {
        sign(&mut result, settings);
    }
    format!("{result:#}\n")
}

/// Records the settings in every object that has a `version`. Each design of a comparison gets the
/// settings that would run it alone.
pub fn sign(result: &mut Value, settings: &Settings) {
    let is_result = |value: &Value| value.get("version").is_some();
    if is_result(result) || result.get(SETTINGS).is_some() {
        result[SETTINGS] = Value::Object(settings.clone());
    }
    if is_result(result) {
        return;
    }
    let designs = result.get_mut("designs").and_then(Value::as_array_mut);
    let count = designs.as_ref().map_or(0, |designs| designs.len());
    for (index, design) in designs.into_iter().flatten().enumerate() {
        if is_result(design) {
            let mut of_design = settings.clone();
            // Each file gives the same number of designs: more than one if values are compared.
            let files = settings.get(FILES).and_then(Value::as_array);
            let file = files.and_then(|files| match design.get(VARIED) {
                Some(_) => files.get(index * files.len() / count),
                None => files.get(index),
            });
            of_design.insert(FILES.to_owned(), file.cloned().into_iter().collect());
            set_varied(&mut of_design, &design[VARIED]);
            design[SETTINGS] = Value::Object(of_design);
        }
    }
}

/// The key of the compared values in a design of a comparison.
pub const VARIED: &str = "varied";

/// Replaces the lists among the overrides by the values of one design.
fn set_varied(settings: &mut Settings, varied: &Value) {
    for (path, value) in varied.as_object().into_iter().flatten() {
        let prefix = format!("{path}=");
        let assignment = Value::from(format!("{prefix}{}", value.as_str().unwrap_or_default()));
        let set = settings.entry("set").or_insert(Value::Array(Vec::new()));
        let Some(set) = set.as_array_mut() else {
            continue;
        };
        let is_list = |entry: &Value| {
            entry
                .as_str()
                .is_some_and(|entry| entry.starts_with(&prefix))
        };
        match set.iter().position(is_list) {
            Some(index) => set[index] = assignment,
            None => set.push(assignment),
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
