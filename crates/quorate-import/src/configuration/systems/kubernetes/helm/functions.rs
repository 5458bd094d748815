//! The common functions of Helm's templates. `None` stands for an error of Helm, and for all that is not known here.
//!
//! Values have Go's types: the numbers of values files are floats, and only templates make integers.
//! The keys of every map are sorted.

use super::print::{json, printf, quoted, shown};
use super::{UNKNOWN, is_opaque, versions, yaml};
use crate::configuration::syntax::shape::is_among;
use serde_json::{Map, Value, json};
use std::cmp::Ordering;

/// The longest text that a function makes by repetition, and the longest list of numbers.
const MAX_BYTES: usize = 1 << 20;
const MAX_COUNT: i64 = 1000;
/// The functions that may get a value marked as unknown, because their result does not depend on what is unknown, or keeps the mark.
const BLIND: &str = "and or not empty default coalesce required ternary list tuple append dict Has print printf toString \
    quote squote toYaml toJson indent nindent trim trunc lower upper b64enc sha256sum";

pub(super) fn is_true(value: &Value) -> bool {
    match value {
        Value::Bool(holds) => *holds,
        Value::Number(number) => number.as_f64() != Some(0.0),
        _ => length(value) > Some(0),
    }
}

fn length(value: &Value) -> Option<usize> {
    match value {
        Value::String(text) => Some(text.len()),
        Value::Object(all) => Some(all.len()),
        _ => value.as_array().map(Vec::len),
    }
}

fn int(value: &Value) -> Option<i64> {
    match value {
        // Go reads `010` as octal.
        Value::String(text) if text.contains(|c: char| c.is_ascii_digit()) => {
            (text.parse().ok()).filter(|number: &i64| number.to_string() == *text)
        }
        Value::Number(number) if number.is_f64() => {
            (number.as_f64().filter(|float| float.abs() < 9e18)).map(|float| float as i64)
        }
        Value::Number(number) => number.as_i64(),
        _ => Some((*value == true).into()),
    }
}

/// Go compares no integer with a float.
fn compare(a: &Value, b: &Value) -> Option<Ordering> {
    match (a, b) {
        (Value::String(a), Value::String(b)) => Some(a.cmp(b)),
        _ if a.is_f64() && b.is_f64() => a.as_f64().partial_cmp(&b.as_f64()),
        _ => Some(a.as_i64()?.cmp(&b.as_i64()?)),
    }
}

fn equals(a: &Value, b: &Value) -> Option<bool> {
    if a.is_null() || b.is_null() || a.is_boolean() && b.is_boolean() {
        Some(a == b)
    } else {
        compare(a, b).map(Ordering::is_eq)
    }
}

fn index<'v>(value: &'v Value, key: &Value) -> Option<&'v Value> {
    match value {
        Value::Object(_) if !is_opaque(value) => Some(&value[key.as_str()?]),
        _ => value.get(usize::try_from(key.as_u64()?).ok()?),
    }
}

/// Prints each value but nil.
fn join<'v>(
    values: impl Iterator<Item = &'v Value>,
    separator: &str,
    style: fn(&str) -> Option<String>,
) -> Option<Value> {
    let parts = values.filter(|value| !value.is_null());
    let parts: Vec<_> = parts
        .map(|value| style(&shown(value)?))
        .collect::<Option<_>>()?;
    (parts.len().saturating_mul(separator.len()) < MAX_BYTES).then(|| parts.join(separator).into())
}

fn replace(text: &str, old: &str, new: &str) -> Option<String> {
    (text.matches(old).count().saturating_mul(new.len()) < MAX_BYTES)
        .then(|| text.replace(old, new))
}

pub(super) fn call(name: &str, arguments: &[&Value]) -> Option<Value> {
    let is_unknown = |value: &Value| {
        is_opaque(value) || value.as_str().is_some_and(|text| text.contains(UNKNOWN))
    };
    let mut all = arguments.iter().copied();
    // No random text or checksum has a hyphen.
    let is_blind = is_among(name, BLIND) || name == "trimSuffix" && *arguments.first()? == "-";
    if !is_blind && all.clone().any(is_unknown) {
        return None;
    }
    Some(match (name, arguments) {
        ("and", &[.., last]) => all.find(|value| !is_true(value)).unwrap_or(last).clone(),
        ("or", &[.., last]) => all.find(|value| is_true(value)).unwrap_or(last).clone(),
        ("coalesce", _) => all
            .find(|value| is_true(value))
            .cloned()
            .unwrap_or_default(),
        ("default", &[_, given, ..]) if is_true(given) => given.clone(),
        ("default", &[default, ..]) => default.clone(),
        ("required", &[Value::String(_), value]) if !value.is_null() && value != "" => {
            value.clone()
        }
        ("ternary", &[yes, no, test]) => if test.as_bool()? { yes } else { no }.clone(),
        ("not" | "empty", [value]) => (!is_true(value)).into(),
        ("eq", [first, _, ..]) => {
            let mut results = all.skip(1).map(|other| equals(first, other));
            results
                .find(|result| *result != Some(false))
                .unwrap_or(Some(false))?
                .into()
        }
        ("ne", [a, b]) => (!equals(a, b)?).into(),
        ("lt", [a, b]) | ("gt", [b, a]) => compare(a, b)?.is_lt().into(),
        ("le", [a, b]) | ("ge", [b, a]) => compare(a, b)?.is_le().into(),
        ("int" | "int64", [value]) => int(value)?.into(),
        ("add", _) => all
            .try_fold(0, |sum, value| int(value)?.checked_add(sum))?
            .into(),
        ("mul", [_, ..]) => all
            .try_fold(1, |product, value| int(value)?.checked_mul(product))?
            .into(),
        ("max", [_, ..]) => all
            .try_fold(i64::MIN, |most, value| Some(int(value)?.max(most)))?
            .into(),
        ("min", [_, ..]) => all
            .try_fold(i64::MAX, |least, value| Some(int(value)?.min(least)))?
            .into(),
        ("add1", [a]) => int(a)?.checked_add(1)?.into(),
        ("sub", [a, b]) => int(a)?.checked_sub(int(b)?)?.into(),
        ("div", [a, b]) => int(a)?.checked_div(int(b)?)?.into(),
        ("mod", [a, b]) => int(a)?.checked_rem(int(b)?)?.into(),
        ("until", [count]) => (0..count
            .as_i64()
            .filter(|count| (0..=MAX_COUNT).contains(count))?)
            .collect(),
        ("len", [value]) => length(value)?.into(),
        ("list" | "tuple", _) => all.cloned().collect(),
        ("append", &[Value::Array(values), last]) => values.iter().chain([last]).cloned().collect(),
        ("first", [Value::Array(values)]) => values.first().cloned().unwrap_or_default(),
        ("last", [Value::Array(values)]) => values.last().cloned().unwrap_or_default(),
        ("has", [part @ Value::String(_), Value::Array(values)])
            if !values.iter().any(is_unknown) =>
        {
            values.contains(part).into()
        }
        ("dict", _) => {
            let mut map = Map::new();
            for pair in arguments.chunks(2) {
                let key = shown(pair[0]).filter(|key| !key.contains(UNKNOWN))?;
                map.insert(key, pair.get(1).map_or(json!(""), |value| (*value).clone()));
            }
            map.sort_keys();
            map.into()
        }
        ("hasKey", [Value::Object(map), Value::String(key)]) => map.contains_key(key).into(),
        ("get", [Value::Object(map), Value::String(key)]) => {
            map.get(key).cloned().unwrap_or(json!(""))
        }
        ("index", [first, ..]) if !first.is_null() => all.skip(1).try_fold(*first, index)?.clone(),
        ("typeIs" | "kindIs", [kind, value]) => match kind.as_str()? {
            "string" => value.is_string().into(),
            "bool" => value.is_boolean().into(),
            "float64" => value.is_f64().into(),
            "map" if name == "kindIs" => value.is_object().into(),
            "slice" if name == "kindIs" => value.is_array().into(),
            "invalid" if name == "kindIs" => value.is_null().into(),
            _ => return None,
        },
        ("Has", [versions, version]) if !is_unknown(version) => {
            let known = versions[UNKNOWN].as_str()?;
            known.split(' ').any(|name| *version == name).into()
        }
        ("toString", [value]) => shown(value)?.into(),
        ("print", _) => {
            let groups = arguments.chunk_by(|a, b| !a.is_string() && !b.is_string());
            let spaced = |group: &[&Value]| {
                Some(
                    group
                        .iter()
                        .map(|value| shown(value))
                        .collect::<Option<Vec<_>>>()?
                        .join(" "),
                )
            };
            groups.map(spaced).collect::<Option<String>>()?.into()
        }
        ("printf", [Value::String(pattern), values @ ..]) => printf(pattern, values)?.into(),
        ("quote", _) => join(all, " ", quoted)?,
        ("squote", _) => join(all, " ", |text| Some(format!("'{text}'")))?,
        ("join", [Value::String(separator), values]) => {
            let values = values
                .as_array()
                .map_or(std::slice::from_ref(*values), Vec::as_slice);
            join(values.iter(), separator, |text| Some(text.to_owned()))?
        }
        ("toYaml", [value]) => yaml::write(value)?.into(),
        ("toJson", [value]) => json(value)?.into(),
        ("trunc", [count, Value::String(text)]) => {
            let count = isize::try_from(count.as_i64()?).ok()?;
            let kept = count.unsigned_abs().min(text.len());
            text.get(if count < 0 {
                text.len() - kept..text.len()
            } else {
                0..kept
            })?
            .into()
        }
        ("indent" | "nindent", [width, Value::String(text)]) => {
            let start = format!(
                "\n{}",
                " ".repeat(u8::try_from(width.as_u64()?).ok()?.into())
            );
            replace(&format!("\n{text}"), "\n", &start)?[usize::from(name == "indent")..].into()
        }
        ("randAlphaNum", [count]) => UNKNOWN
            .repeat(u8::try_from(count.as_u64()?).ok()?.into())
            .into(),
        _ => return on_texts(name, &all.map(Value::as_str).collect::<Option<Vec<_>>>()?),
    })
}

fn on_texts(name: &str, arguments: &[&str]) -> Option<Value> {
    Some(match (name, arguments) {
        ("atoi", [text]) if text.len() < 19 => text.parse::<i64>().unwrap_or(0).into(),
        ("lower", [text]) if text.is_ascii() => text.to_lowercase().into(),
        ("upper", [text]) if text.is_ascii() => text.to_uppercase().into(),
        ("trim", [text]) => text.trim().into(),
        ("trimSuffix", [end, text]) => text.strip_suffix(end).unwrap_or(text).into(),
        ("trimPrefix", [start, text]) => text.strip_prefix(start).unwrap_or(text).into(),
        ("contains", [part, text]) => text.contains(part).into(),
        ("hasPrefix", [start, text]) => text.starts_with(start).into(),
        ("hasSuffix", [end, text]) => text.ends_with(end).into(),
        ("replace", [old, new, text]) => replace(text, old, new)?.into(),
        ("splitList", [separator, text]) if !separator.is_empty() && text.len() < 1 << 16 => {
            text.split(separator).collect()
        }
        ("semverCompare", [range, version]) => versions::satisfies(version, range)?.into(),
        ("b64enc", [text]) if text.contains(UNKNOWN) => {
            UNKNOWN.repeat(text.len().div_ceil(3) * 4).into()
        }
        ("b64enc", [text]) => data_encoding::BASE64.encode(text.as_bytes()).into(),
        ("sha256sum", [_]) => UNKNOWN.repeat(64).into(),
        // `helm template` asks no cluster.
        ("lookup", [_, _, _, _]) => json!({}),
        _ => return None,
    })
}
