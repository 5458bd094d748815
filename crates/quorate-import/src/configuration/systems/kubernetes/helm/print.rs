//! Values as Go's packages `fmt` and `encoding/json` print them.

use super::{UNKNOWN, is_opaque};
use serde_json::Value;

/// The verb `%v`.
pub(super) fn shown(value: &Value) -> Option<String> {
    let spaced = |parts: Option<Vec<String>>| Some(parts?.join(" "));
    Some(match value {
        Value::Null => "<nil>".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(all) => format!("[{}]", spaced(all.iter().map(shown).collect())?),
        Value::Object(_) if is_opaque(value) => return None,
        Value::Object(all) => {
            let entries = all
                .iter()
                .map(|(key, inner)| Some(format!("{key}:{}", shown(inner)?)));
            format!("map[{}]", spaced(entries.collect())?)
        }
        _ if value.is_f64() => {
            let scientific = format!("{:e}", value.as_f64()?);
            let (digits, exponent) = scientific.split_once('e')?;
            match exponent.parse::<i32>().ok()? {
                -4..6 => value.as_f64()?.to_string(),
                exponent => format!("{digits}e{exponent:+03}"),
            }
        }
        _ => value.to_string(),
    })
}

/// The verb `%q`.
pub(super) fn quoted(text: &str) -> Option<String> {
    let mut whole = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' | '\n' | '\r' | '\t' => whole.extend(c.escape_default()),
            _ if c == '\'' || c.escape_debug().len() == 1 || UNKNOWN.contains(c) => whole.push(c),
            _ => return None,
        }
    }
    Some(whole + "\"")
}

pub(super) fn printf(mut pattern: &str, values: &[&Value]) -> Option<String> {
    let (mut whole, mut values) = (String::new(), values.iter());
    while let Some((before, after)) = pattern.split_once('%') {
        let (verb, rest) = after.split_at_checked(1)?;
        whole += before;
        whole += &if verb == "%" {
            verb.to_owned()
        } else {
            formatted(verb, values.next()?)?
        };
        pattern = rest;
    }
    values.next().is_none().then(|| whole + pattern)
}

fn formatted(verb: &str, value: &Value) -> Option<String> {
    match (verb, value) {
        ("v", _) | ("s", Value::String(_)) => shown(value),
        ("q", Value::String(text)) => quoted(text),
        ("d", _) if value.is_i64() => shown(value),
        // Go prints its complaint and goes on.
        ("s" | "d", Value::Null) => Some(format!("%!{verb}(<nil>)")),
        ("s" | "d", _) if value.is_f64() => Some(format!("%!{verb}(float64={})", shown(value)?)),
        _ => None,
    }
}

/// A value as JSON carries it: whole floats become integers. None if a number would need an exponent.
pub(super) fn through_json(value: &Value) -> Option<Value> {
    match value {
        Value::Array(all) => all.iter().map(through_json).collect(),
        Value::Object(_) if is_opaque(value) => None,
        Value::Object(all) => all
            .iter()
            .map(|(key, inner)| Some((key, through_json(inner)?)))
            .collect(),
        _ => match value.as_f64().filter(|_| value.is_f64()) {
            Some(float) if float.fract() == 0.0 && float.abs() < 9e15 => {
                Some((float as i64).into())
            }
            Some(float) if !(1e-4..1e6).contains(&float.abs()) => None,
            _ => Some(value.clone()),
        },
    }
}

pub(super) fn json(value: &Value) -> Option<String> {
    let escape = |text: String, c| text.replace(c, &format!("\\u{:04x}", u32::from(c)));
    Some(
        "<>&\u{2028}\u{2029}"
            .chars()
            .fold(through_json(value)?.to_string(), escape),
    )
}
