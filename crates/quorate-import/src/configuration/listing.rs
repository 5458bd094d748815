//! Every setting of a file in a line of its own, with its place and what became of it.

use super::item::Item;
use super::{amount, disclosure};
use serde::Serialize;
use serde_json::{Number, Value};

/// One setting.
#[derive(Debug, Serialize)]
pub struct Setting {
    /// The file, as it was found.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The names that lead to it, with dots between them.
    pub key: String,
    /// What is set: a number, a word; nothing if it is secret.
    pub value: Value,
    /// What a time is counted in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// Is the value redacted, because it is a secret or may hold one?
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub secret: bool,
    /// The value of the scenario that was made from it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub used_as: Option<String>,
    /// Is nothing in the scenario made from it?
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub ignored: bool,
}

/// The settings among these items.
pub fn settings(root: &Item) -> Vec<Setting> {
    let mut found = Vec::new();
    disclosure::walk(root, &mut |path, item, is_public| {
        // A section by itself sets nothing.
        if is_section(item) {
            return;
        }
        let secret = !is_public;
        let (value, unit) = match secret {
            true => (Value::Null, None),
            false => value(item),
        };
        let used_as = item.used_as().map(str::to_owned);
        let condition = item.only.as_ref().map(|only| format!("@{only}"));
        found.push(Setting {
            file: item.place.source.path.clone(),
            line: item.place.line(),
            key: path.to_owned() + &condition.unwrap_or_default(),
            value,
            unit,
            secret,
            ignored: used_as.is_none(),
            used_as,
        });
    });
    found
}

/// The files and lines that have a redacted setting.
pub fn redacted_lines(
    site: &super::site::ClusterConfig,
) -> std::collections::HashSet<(String, usize)> {
    let mut lines = std::collections::HashSet::new();
    for file in site.files() {
        disclosure::walk(&file.root, &mut |_, item, is_public| {
            // The line of a variable or a command may hold more than this setting.
            if !is_public && !is_section(item) || item.is_from_variable {
                lines.insert((item.place.source.path.clone(), item.place.line()));
            }
        });
    }
    lines
}

/// What an item says, as a number where it is one. What only stands there says itself: `backup`.
fn value(item: &Item) -> (Value, Option<String>) {
    // `save ""` and `uri=` set nothing on purpose.
    let is_empty = item.value.is_empty() && item.place.text().ends_with(['=', '"', '\'']);
    let text = [&item.value, &item.name, &item.key];
    let text = text.into_iter().find(|text| !text.is_empty() || is_empty);
    let text = text.map_or("", |text| text.as_str());
    if let Some(unit) = item.unit
        && let Some((number, unit)) = amount::number_and_unit(text, unit)
    {
        return (plain(number), Some(unit.to_owned()));
    }
    let is_number =
        !text.starts_with('+') && (text == "0" || !text.starts_with('0') || text.starts_with("0."));
    let value = match text {
        "true" => Value::Bool(true),
        "false" => Value::Bool(false),
        _ => match text.parse::<f64>() {
            Ok(number) if is_number && number.is_finite() && text.len() < 16 => plain(number),
            _ => Value::String(text.to_owned()),
        },
    };
    (value, None)
}

fn plain(number: f64) -> Value {
    let whole = number.fract() == 0.0 && number.abs() < 9e15;
    let number = if whole {
        Some(Number::from(number as i64))
    } else {
        Number::from_f64(number)
    };
    number.map_or(Value::Null, Value::Number)
}

fn is_section(item: &Item) -> bool {
    item.value.is_empty() && item.name.is_empty() && !item.items.is_empty()
}
