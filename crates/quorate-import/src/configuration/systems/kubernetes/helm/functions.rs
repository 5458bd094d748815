//! The common functions of Helm's templates.

use crate::configuration::syntax::data::{entries, list, text};
use serde_json::Value;
use std::cmp::Ordering;

/// The longest text that a function makes by repetition, and the longest list of numbers.
const MAX_BYTES: usize = 1 << 20;
const MAX_COUNT: i64 = 1000;

pub(super) fn is_true(value: &Value) -> bool {
    match value {
        Value::Bool(holds) => *holds,
        Value::Number(number) => number.as_f64() != Some(0.0),
        _ => length(value) > 0,
    }
}

fn length(value: &Value) -> usize {
    match value {
        Value::String(text) => text.len(),
        Value::Object(all) => all.len(),
        _ => list(value).len(),
    }
}

fn int(value: &Value) -> i64 {
    text(value)
        .parse()
        .unwrap_or(value.as_f64().unwrap_or(0.0) as i64)
}

fn compare(a: &Value, b: &Value) -> Option<Ordering> {
    match (a, b) {
        (Value::String(a), Value::String(b)) => Some(a.cmp(b)),
        _ => a.as_f64()?.partial_cmp(&b.as_f64()?),
    }
}

/// As in Helm, an entry that is null removes the default.
pub(super) fn merge(base: &mut Value, over: &Value) {
    match (&mut *base, over) {
        (Value::Object(own), Value::Object(all)) => {
            for (key, one) in all {
                match one {
                    Value::Null => _ = own.remove(key),
                    _ => merge(own.entry(key).or_insert(Value::Null), one),
                }
            }
        }
        (_, Value::Null) => {}
        _ => *base = over.clone(),
    }
}

/// Only the top level is in block style, so that a template can add entries to it.
fn yaml(value: &Value) -> String {
    let lines = entries(value).map(|(key, one)| format!("{key}: {one}"));
    let lines = Vec::from_iter(
        lines.chain(
            value
                .as_array()
                .into_iter()
                .flatten()
                .map(|one| format!("- {one}")),
        ),
    );
    if lines.is_empty() {
        value.to_string()
    } else {
        lines.join("\n")
    }
}

fn joined(parts: Vec<String>, separator: &str) -> Option<String> {
    (parts.len().saturating_mul(separator.len().max(1)) < MAX_BYTES).then(|| parts.join(separator))
}

fn replace(text: &str, old: &str, new: &str) -> Option<String> {
    joined(
        text.split(old).take(MAX_BYTES).map(str::to_owned).collect(),
        new,
    )
}

fn printf(pattern: &str, values: &[String]) -> Option<String> {
    let (mut parts, mut values) = (pattern.split('%'), values.iter());
    let first = parts.next()?.to_owned();
    parts.try_fold(first, |whole, part| {
        Some(whole + values.next()? + part.strip_prefix(['s', 'd', 'v'])?)
    })
}

pub(super) fn call(name: &str, arguments: &[&Value]) -> Option<Value> {
    let mut all = arguments.iter().copied();
    Some(match (name, arguments) {
        ("and", &[.., last]) => all.find(|one| !is_true(one)).unwrap_or(last).clone(),
        ("or" | "coalesce", &[.., last]) => all.find(|one| is_true(one)).unwrap_or(last).clone(),
        ("default", &[first, ..]) => all.rfind(|one| is_true(one)).unwrap_or(first).clone(),
        ("required", &[_, value]) if is_true(value) => value.clone(),
        ("ternary", &[yes, no, test]) => if is_true(test) { yes } else { no }.clone(),
        ("not" | "empty", [value]) => (!is_true(value)).into(),
        ("eq", [first, others @ ..]) => others.contains(first).into(),
        ("ne", [a, b]) => (a != b).into(),
        ("lt", [a, b]) | ("gt", [b, a]) => compare(a, b)?.is_lt().into(),
        ("le", [a, b]) | ("ge", [b, a]) => compare(a, b)?.is_le().into(),
        ("int" | "int64" | "atoi", [value]) => int(value).into(),
        ("add", _) => all.map(int).try_fold(0, i64::checked_add)?.into(),
        ("add1", [a]) => int(a).checked_add(1)?.into(),
        ("sub", [a, b]) => int(a).checked_sub(int(b))?.into(),
        ("mul", [a, b]) => int(a).checked_mul(int(b))?.into(),
        ("div", [a, b]) => int(a).checked_div(int(b))?.into(),
        ("until", [count]) if int(count) <= MAX_COUNT => (0..int(count)).collect(),
        ("len", [value]) => length(value).into(),
        ("list" | "tuple", _) => all.cloned().collect(),
        ("append", &[values, last]) => list(values).iter().chain([last]).cloned().collect(),
        ("join", [separator, values]) => {
            joined(list(values).iter().map(text).collect(), &text(separator))?.into()
        }
        ("dict", _) => all
            .clone()
            .step_by(2)
            .map(text)
            .zip(all.skip(1).step_by(2).cloned())
            .collect(),
        ("hasKey", [map, key]) => map.get(text(key)).is_some().into(),
        ("index" | "get", &[first, ..]) => all
            .skip(1)
            .fold(first, |value, key| match key.as_u64() {
                Some(at) => &value[at as usize],
                None => &value[text(key)],
            })
            .clone(),
        ("typeIs" | "kindIs", &[kind, value]) if kind == "string" => value.is_string().into(),
        ("toYaml", [value]) => yaml(value).into(),
        ("toJson", [value]) => value.to_string().into(),
        ("lookup", _) => Value::Null,
        // No secret is needed. This text is valid Base64.
        ("b64enc" | "sha256sum" | "randAlphaNum" | "required", _) => "redacted".into(),
        _ => return on_texts(name, &Vec::from_iter(all.map(text))),
    })
}

fn on_texts(name: &str, arguments: &[String]) -> Option<Value> {
    Some(match (name, arguments) {
        ("print" | "toString", all) => all.concat().into(),
        ("printf", [pattern, values @ ..]) => printf(pattern, values)?.into(),
        ("quote", [text]) => Value::from(text.as_str()).to_string().into(),
        ("squote", [text]) => format!("'{text}'").into(),
        ("lower", [text]) => text.to_lowercase().into(),
        ("upper", [text]) => text.to_uppercase().into(),
        ("trim", [text]) => text.trim().into(),
        ("trimSuffix", [end, text]) => text.strip_suffix(end).unwrap_or(text).into(),
        ("trimPrefix", [start, text]) => text.strip_prefix(start).unwrap_or(text).into(),
        ("trunc", [count, text]) => {
            String::from_iter(text.chars().take(count.parse().ok()?)).into()
        }
        ("contains", [part, text]) => text.contains(part).into(),
        ("hasPrefix", [start, text]) => text.starts_with(start).into(),
        ("replace", [old, new, text]) => replace(text, old, new)?.into(),
        ("indent" | "nindent", [width, text]) => {
            let start = format!("\n{}", " ".repeat(width.parse::<u8>().ok()?.into()));
            replace(&format!("\n{text}"), "\n", &start)?[usize::from(name == "indent")..].into()
        }
        // Kubernetes is taken to be recent.
        ("Has", [_, version]) => {
            (!version.contains("beta") && !version.contains("openshift")).into()
        }
        ("semverCompare", [range, version]) if version.is_empty() => (!range.contains('<')).into(),
        _ => return None,
    })
}
