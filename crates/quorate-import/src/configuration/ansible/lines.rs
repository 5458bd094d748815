//! Modules that edit the lines of a file.

use super::data;
use super::filters::compiled;
use super::scope::Scope;
use crate::configuration::source::Generated;
use serde_json::Value;

/// The limit on the bytes that one edit adds.
const MAX_ADDED: usize = 64 << 10;

/// The template of the lines that a task puts into a file.
pub(super) fn added(arguments: &Value) -> Option<String> {
    let given = |key: &str| arguments.get(key).map(data::text);
    let option = || {
        let header = arguments["section"]
            .as_str()
            .filter(|name| !name.is_empty());
        let header = header.map_or(String::new(), |name| format!("[{name}]\n"));
        Some(format!(
            "{header}{} = {}",
            given("option")?,
            given("value")?
        ))
    };
    let text = ["line", "block", "content", "replace"]
        .into_iter()
        .find_map(given);
    text.or_else(option)
        .filter(|_| arguments["state"] != "absent")
}

/// None unless the task certainly runs, and replaces a match within a line by a known text.
pub fn edited(file: &Generated, arguments: &Value, scope: &Scope) -> Option<Generated> {
    let given = |key: &str| Some(data::text(&scope.data(arguments.get(key)?)?));
    let has = |key: &str| arguments.get(key).is_some();
    if scope.is_conditional || has("after") || has("before") || arguments["state"] == "absent" {
        return None;
    }
    let new = given("line")
        .or_else(|| given("replace"))
        .filter(|text| !text.contains('\\'))?;
    let regex = compiled(&given("regexp")?).ok()?;
    let matches: usize = file
        .text()
        .lines()
        .map(|line| regex.find_iter(line).count())
        .sum();
    let last = file
        .text()
        .lines()
        .enumerate()
        .filter(|(_, line)| regex.is_match(line))
        .last()?
        .0;
    (matches.saturating_mul(new.len()) <= MAX_ADDED).then(|| {
        file.map_lines(|index, line| match has("line") {
            true if index == last => new.clone(),
            true => line.to_owned(),
            false => regex.replace_all(line, regex::NoExpand(&new)).into_owned(),
        })
    })
}
