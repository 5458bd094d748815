//! YAML as typed data. Templates need to tell a list of one from a scalar, which items do not.

use crate::configuration::source::Source;
use crate::configuration::syntax::yaml;
use saphyr_parser::{Event, Parser, ScalarStyle};
use serde_json::Value;
use std::collections::HashMap;
use std::sync::Arc;

pub type Variables = serde_json::Map<String, Value>;

/// The first document of a file; none if it is invalid or exceeds the limits of the YAML reader.
pub fn parse(source: &Arc<Source>) -> Option<Value> {
    parse_with(source, scalar, false)
}

/// The same with other rules for unquoted scalars. If `merges_win`, `<<` replaces the keys before it.
pub(crate) fn parse_with(
    source: &Arc<Source>,
    scalar: fn(&str) -> Value,
    merges_win: bool,
) -> Option<Value> {
    if (yaml::read(source).1.iter()).any(|problem| problem.message.starts_with(yaml::INVALID)) {
        return None;
    }
    let mut open: Vec<(usize, Vec<Value>)> = Vec::new();
    let mut anchors: HashMap<usize, Value> = HashMap::new();
    let document = yaml::lenient(&source.text);
    for event in Parser::new_from_str(&document) {
        let (anchor, value) = match event.ok()?.0 {
            Event::Scalar(text, ScalarStyle::Plain, anchor, _) => (anchor, scalar(&text)),
            Event::Scalar(text, _, anchor, _) => (anchor, Value::from(&*text)),
            Event::Alias(anchor) => (0, anchors.get(&anchor)?.clone()),
            Event::MappingStart(anchor, _) | Event::SequenceStart(anchor, _) => {
                open.push((anchor, Vec::new()));
                continue;
            }
            Event::SequenceEnd => open
                .pop()
                .map(|(anchor, all)| (anchor, Value::Array(all)))?,
            Event::MappingEnd => open
                .pop()
                .map(|(anchor, all)| (anchor, mapping(all, merges_win)))?,
            _ => continue,
        };
        if anchor > 0 {
            anchors.insert(anchor, value.clone());
        }
        match open.last_mut() {
            Some((_, values)) => values.push(value),
            None => return Some(value),
        }
    }
    Some(Value::Null)
}

fn mapping(keys_and_values: Vec<Value>, merges_win: bool) -> Value {
    let (mut map, mut all) = (Variables::new(), keys_and_values.into_iter());
    while let (Some(key), Some(value)) = (all.next(), all.next()) {
        if key == "<<" && merges_win {
            map.extend(list(&value).iter().rev().flat_map(variables));
        } else if key == "<<" {
            for (key, value) in list(&value).iter().flat_map(entries) {
                map.entry(key).or_insert_with(|| value.clone());
            }
        } else if !key.is_object() && !key.is_array() {
            map.insert(text(&key), value);
        }
    }
    Value::Object(map)
}

/// An unquoted scalar, by the rules of YAML 1.1.
pub fn scalar(text: &str) -> Value {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Value::Bool(true),
        "false" | "no" | "off" => Value::Bool(false),
        "" | "~" | "null" => Value::Null,
        _ => text
            .parse()
            .map_or_else(|_| Value::from(text), Value::Number),
    }
}

pub fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        _ => value.to_string(),
    }
}

/// A list, for which Ansible also accepts a single value.
pub fn list(value: &Value) -> &[Value] {
    match value {
        Value::Array(all) => all,
        Value::Null => &[],
        _ => std::slice::from_ref(value),
    }
}

pub fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

pub fn variables(value: &Value) -> Variables {
    value.as_object().cloned().unwrap_or_default()
}

/// The `key=value` words of a line, in which quotes and `{{ }}` keep blanks.
pub fn pairs(line: &str) -> Variables {
    let (mut depth, mut quote) = (0, None);
    let words = line.split(|c: char| {
        match c {
            '{' => depth += 1,
            '}' => depth -= 1,
            '"' | '\'' if quote.is_none() => quote = Some(c),
            _ if quote == Some(c) => quote = None,
            _ => {}
        }
        c.is_whitespace() && depth == 0 && quote.is_none()
    });
    words
        .take_while(|word| !word.starts_with('#'))
        .filter_map(pair)
        .collect()
}

/// `key=value`, where `yes` and `on` stay words.
pub fn pair(text: &str) -> Option<(String, Value)> {
    let (key, value) = text.split_once('=')?;
    let value = match value.trim().trim_matches(['"', '\'']) {
        word @ ("True" | "False") => scalar(word),
        word => word
            .parse()
            .map_or_else(|_| Value::from(word), Value::Number),
    };
    Some((key.trim().to_owned(), value))
}
