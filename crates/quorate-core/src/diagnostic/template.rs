//! Fills in the placeholders of a text; `assets/diagnostics/README.md` lists them.

use super::{Diagnostic, Wording, catalogue, numbers};
use serde::Deserialize;
use serde_json::Value;

/// The placeholder for [`Diagnostic::services`].
const SERVICES: &str = "services";
/// The codes of the texts that describe a design begin like this.
const DESCRIPTIONS: [&str; 3] = ["assum", "not-modelled-", "report-"];

/// A piece of a template.
#[derive(Debug, PartialEq)]
pub(super) enum Piece<'a> {
    Text(&'a str),
    /// `{name}` or `{name:format}`.
    Value {
        name: &'a str,
        format: &'a str,
    },
    /// `{option:name}` or `{option:name=value}`; `$key` stands for the value `key`.
    Option {
        name: &'a str,
        value: Option<&'a str>,
    },
}

pub(super) fn pieces(mut rest: &str) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    while let Some(brace) = rest.find(['{', '}']) {
        pieces.push(Piece::Text(&rest[..brace]));
        rest = &rest[brace..];
        if rest.starts_with("{{") || rest.starts_with("}}") {
            pieces.push(Piece::Text(&rest[..1]));
            rest = &rest[2..];
            continue;
        }
        let Some((inside, after)) = rest[1..].split_once('}') else {
            break;
        };
        pieces.push(match inside.split_once(':').unwrap_or((inside, "")) {
            ("option", option) if !option.is_empty() => {
                let split = option.split_once('=');
                Piece::Option {
                    name: split.map_or(option, |(name, _)| name),
                    value: split.map(|(_, value)| value),
                }
            }
            (name, format) => Piece::Value { name, format },
        });
        rest = after;
    }
    pieces.push(Piece::Text(rest));
    pieces
}

pub(super) fn render(template: &str, diagnostic: &Diagnostic, wording: Wording) -> String {
    let shown = |name: &str, format: &str| {
        let mut value = look_up(diagnostic, name).unwrap_or_default();
        // Other messages name a part as the user has to type it.
        if wording.language == super::Language::Korean
            && DESCRIPTIONS
                .iter()
                .any(|area| diagnostic.code.starts_with(area))
        {
            name_parts(&mut value, wording);
        }
        formatted(&value, format, wording).unwrap_or_else(|| plain(&value, wording))
    };
    let resolved = |word: &str| match word.strip_prefix('$') {
        Some(key) => shown(key, ""),
        None => word.to_owned(),
    };
    let rendered = pieces(template).into_iter().map(|piece| match piece {
        Piece::Text(text) => text.to_owned(),
        Piece::Value { name, format } => wording.language.times(&shown(name, format)),
        Piece::Option { name, value } => {
            wording.option(&resolved(name), value.map(resolved).as_deref())
        }
    });
    rendered.collect()
}

fn name_parts(value: &mut Value, wording: Wording) {
    match value {
        Value::String(name) => *name = wording.language.service(&wording.language.part(name)),
        Value::Array(names) => names.iter_mut().for_each(|name| name_parts(name, wording)),
        _ => {}
    }
}

/// A diagnostic without a text: `write: some-code (years = 12)`.
pub(super) fn render_unknown(diagnostic: &Diagnostic, wording: Wording) -> String {
    let mut text = diagnostic.code.clone();
    if !diagnostic.services.is_empty() {
        text = format!("{}: {text}", diagnostic.services.join(", "));
    }
    let values: Vec<String> = diagnostic
        .values
        .iter()
        .map(|(name, value)| format!("{name} = {}", plain(value, wording)))
        .collect();
    if !values.is_empty() {
        text += &format!(" ({})", values.join("; "));
    }
    text
}

/// Whether a diagnostic has every value that its text shows.
pub(super) fn is_complete(diagnostic: &Diagnostic) -> bool {
    catalogue::entry(&diagnostic.code).is_none_or(|entry| {
        let template = entry.template(super::Language::English);
        pieces(template).iter().all(|piece| match piece {
            Piece::Value { name, .. } => look_up(diagnostic, name).is_some(),
            _ => true,
        })
    })
}

fn look_up(diagnostic: &Diagnostic, name: &str) -> Option<Value> {
    match diagnostic.values.get(name) {
        None if name == SERVICES => Some(Value::from(diagnostic.services.clone())),
        value => value.cloned(),
    }
}

/// A value in a format; none if there is no such format for it.
pub(super) fn formatted(value: &Value, format: &str, wording: Wording) -> Option<String> {
    if let Some((singular, plural)) = format.split_once('|') {
        let length = value.as_array().map(|list| list.len() as f64);
        let count = length.or(value.as_f64());
        let is_one = count.map(|count| count == 1.0).or(value.as_bool())?;
        let chosen = if is_one { singular } else { plural };
        return Some(chosen.replace('#', &count.unwrap_or_default().to_string()));
    }
    if format == "prefix" {
        let is_empty = value.is_null() || value.as_array().is_some_and(Vec::is_empty);
        let prefix = (!is_empty).then(|| format!("{}: ", plain(value, wording)));
        return Some(prefix.unwrap_or_default());
    }
    let Value::Array(list) = value else {
        return number(value.as_f64()?, format);
    };
    let mut items: Vec<String> = list.iter().map(|item| plain(item, wording)).collect();
    let conjunction = match (format, wording.language) {
        ("and", super::Language::English) => " and ",
        ("or", super::Language::English) => " or ",
        ("and", super::Language::Korean) => " 및 ",
        ("or", super::Language::Korean) => " 또는 ",
        (";", _) => return Some(items.join("; ")),
        ("count", _) => return Some(items.len().to_string()),
        _ => return None,
    };
    let last = items.pop().unwrap_or_default();
    Some(if items.is_empty() {
        last
    } else {
        format!("{}{conjunction}{last}", items.join(", "))
    })
}

fn number(value: f64, format: &str) -> Option<String> {
    Some(match format {
        "duration" => numbers::length(value),
        "percent" => numbers::percent(value),
        "count" => numbers::grouped(value.round() as u64),
        "number" => numbers::significant(value, 3),
        "e" => format!("{value:e}"),
        _ => {
            let precision = format.strip_prefix('.')?;
            let digits = precision.trim_end_matches(['e', '%']);
            let decimals: usize = digits.parse().ok()?;
            match &precision[digits.len()..] {
                "e" => format!("{value:.decimals$e}"),
                "%" => format!("{:.decimals$}%", 100.0 * value),
                _ => format!("{value:.decimals$}"),
            }
        }
    })
}

fn plain(value: &Value, wording: Wording) -> String {
    match value {
        Value::Null => "?".to_owned(),
        Value::String(text) => text.clone(),
        // Without the `.0` that JSON gives a whole float.
        Value::Number(number) if number.is_f64() => number.as_f64().unwrap_or_default().to_string(),
        Value::Array(list) => {
            let items: Vec<String> = list.iter().map(|item| plain(item, wording)).collect();
            items.join(", ")
        }
        Value::Object(text) if text.contains_key("en") && text.contains_key("ko") => {
            match wording.language {
                super::Language::English => plain(&text["en"], wording),
                super::Language::Korean => plain(&text["ko"], wording),
            }
        }
        other => match Diagnostic::deserialize(other) {
            Ok(nested) => nested.text(wording),
            Err(_) => other.to_string(),
        },
    }
}
