//! YAML as Helm's library go-yaml 2 reads and writes it.

use super::print::{quoted, through_json};
use crate::configuration::source::Source;
use crate::configuration::syntax::data;
use crate::configuration::syntax::yaml::lenient;
use regex::Regex;
use saphyr_parser::{Event, Parser, ScalarStyle};
use serde_json::Value;
use std::sync::{Arc, LazyLock};

/// Texts are folded at the first blank after this column.
const WIDTH: usize = 80;

static NOT_FINITE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^[-+]?\.(inf|Inf|INF|nan|NaN|NAN)$"));
/// Dates and numbers in base 60, which are read as texts but written in quotes.
static TIME: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"^(\d{4}-\d\d?-\d\d?([Tt][\d:.]+(Z|[-+][\d:]+)| [\d:.]+)?|[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?)$",
    )
});
static STRAY_UNDERSCORE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^_|^\.((.*\D)?_|.*_(\D|$))"));
static INDICATOR: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"^([ #,\[\]{}&*!|>'"%@`]|[-?]( |$)|---|\.\.\.)|:( |$)| #| $"#));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}

/// A single document without tags.
pub(super) fn read(source: &Arc<Source>) -> Option<Value> {
    let mut documents = 0;
    for event in Parser::new_from_str(&lenient(&source.text)) {
        match event.ok()?.0 {
            Event::DocumentStart(..) => documents += 1,
            Event::Scalar(.., Some(_)) => return None,
            Event::Scalar(text, ScalarStyle::Plain, ..) if NOT_FINITE.is_match(&text) => {
                return None;
            }
            _ => {}
        }
    }
    data::parse_with(source, scalar, true).filter(|_| documents <= 1)
}

fn scalar(text: &str) -> Value {
    match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" | "true" | "True" | "TRUE" => {
            true.into()
        }
        "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" | "false" | "False" | "FALSE" => {
            false.into()
        }
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        _ => number(text).unwrap_or_else(|| text.into()),
    }
}

fn number(text: &str) -> Option<Value> {
    let plain = text.replace('_', "").to_ascii_lowercase();
    let unsigned = plain.strip_prefix(['-', '+']).unwrap_or(&plain);
    let sign = if plain.starts_with('-') { -1 } else { 1 };
    let bases = [("0x", 16), ("0b", 2), ("0o", 8), ("0", 8), ("", 10)];
    let integer = bases.into_iter().find_map(|(prefix, base)| {
        let digits = unsigned
            .strip_prefix(prefix)
            .filter(|digits| !digits.contains(['-', '+']))?;
        Some(Value::from(sign * i64::from_str_radix(digits, base).ok()?))
    });
    let float = || plain.parse::<f64>().ok().filter(|float| float.is_finite());
    integer
        .or_else(|| float().map(Value::from))
        .filter(|_| !STRAY_UNDERSCORE.is_match(text))
}

/// The function `toYaml`.
pub(super) fn write(value: &Value) -> Option<String> {
    let mut whole = String::new();
    node(&through_json(value)?, 0, &mut whole)?;
    Some(whole.strip_suffix('\n').unwrap_or(&whole).to_owned())
}

/// Continues the last line with a value whose further lines start in column `indent`.
fn node(value: &Value, indent: usize, whole: &mut String) -> Option<()> {
    let margin = |index: usize| " ".repeat(if index == 0 { 0 } else { indent });
    match value {
        Value::Array(all) if !all.is_empty() => {
            for (index, inner) in all.iter().enumerate() {
                *whole += &(margin(index) + "- ");
                node(inner, indent + 2, whole)?;
            }
        }
        Value::Object(all) if !all.is_empty() => {
            for (index, key) in ordered(all.keys().collect())?.into_iter().enumerate() {
                let inner = &all[key];
                let key = styled(key).filter(|_| key.len() <= 128 && !key.contains('\n'))?;
                let (gap, inner_indent) = match inner {
                    Value::Array(all) if !all.is_empty() => (format!("\n{:indent$}", ""), indent),
                    Value::Object(all) if !all.is_empty() => {
                        (format!("\n{:indent$}  ", ""), indent + 2)
                    }
                    _ => (" ".to_owned(), indent + 2),
                };
                *whole += &format!("{}{key}:{gap}", margin(index));
                node(inner, inner_indent, whole)?;
            }
        }
        Value::String(text) => string(text, &" ".repeat(indent.max(2)), whole)?,
        _ => *whole += &format!("{value}\n"),
    }
    Some(())
}

/// Signs, then numbers by their value, then letters. None for `1a` beside `12`, which go-yaml orders inconsistently.
fn ordered(mut keys: Vec<&String>) -> Option<Vec<&String>> {
    let is_letter = |byte: u8| byte > b'~' || byte.is_ascii_alphabetic();
    keys.sort_by_cached_key(|key| {
        let parts = key
            .as_bytes()
            .chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
        let rank = |part: &[u8]| (is_letter(part[0]), part[0].is_ascii_digit(), part.len());
        Vec::from_iter(parts.map(|part| (rank(part), part)))
    });
    let is_settled = keys.is_sorted_by(|first, second| {
        let difference = first.bytes().zip(second.bytes()).find(|(a, b)| a != b);
        difference.is_none_or(|(a, b)| !is_letter(a) || is_letter(b))
    });
    is_settled.then_some(keys)
}

/// A text on one line, with the quotes that it needs.
fn styled(text: &str) -> Option<String> {
    let escaped = quoted(text).filter(|_| text.chars().all(|c| c <= '\u{ffff}'))?;
    let is_ambiguous =
        !scalar(text).is_string() || TIME.is_match(text) || NOT_FINITE.is_match(text);
    Some(if is_ambiguous || text.contains(['\n', '\r', '\t']) {
        escaped
    } else if INDICATOR.is_match(text) {
        format!("'{}'", text.replace('\'', "''"))
    } else {
        text.to_owned()
    })
}

fn string(text: &str, margin: &str, whole: &mut String) -> Option<()> {
    let line = styled(text)?;
    if text.contains('\n')
        && !text.contains(['\r', '\t'])
        && !text.contains(" \n")
        && !text.ends_with(' ')
    {
        let ends = text.len() - text.trim_end_matches('\n').len();
        let indentation = if text.starts_with([' ', '\n']) {
            "2"
        } else {
            ""
        };
        let chomping = match ends {
            0 => "-",
            1 if text.len() > 1 => "",
            _ => "+",
        };
        *whole += &format!("|{indentation}{chomping}\n");
        for line in text.lines() {
            whole.extend([if line.is_empty() { "" } else { margin }, line, "\n"]);
        }
        return Some(());
    }
    let mut column = whole.rsplit('\n').next()?.chars().count();
    let (chars, quotes) = (Vec::from_iter(line.chars()), usize::from(line != text));
    for (at, c) in chars.iter().enumerate() {
        let is_inner = at > quotes && at + 1 + quotes < chars.len();
        let may_fold = *c == ' ' && column > WIDTH && is_inner && chars[at - 1] != ' ';
        if may_fold && (chars[at + 1] != ' ' || chars[0] == '"') {
            let escape = if chars[at + 1] == ' ' { "\\" } else { "" };
            whole.extend(["\n", margin, escape]);
            column = margin.len() + escape.len();
        } else {
            whole.push(*c);
            column += 1;
        }
    }
    whole.push('\n');
    Some(())
}
