//! A TOML document as a tree in which every value knows the file and the bytes
//! that it came from, so that parameter sets, profiles, scenarios and `--set`
//! arguments can be laid over each other and errors still point at the culprit.

use super::error::{Origin, Result, ScenarioError, SourceText};
use crate::sort::Sort;
use serde_json::Value as Json;
use std::ops::Range;
use std::sync::Arc;
use toml::de::{DeTable, DeValue};

/// Larger files than this are refused.
pub const MAX_FILE_BYTES: usize = 1 << 20;

/// Tables and lists in tables go no deeper than this. Dotted keys in nested
/// tables could otherwise be deep enough to exhaust the stack.
const MAX_NESTING: usize = 32;

/// A value and where it was written.
#[derive(Clone, Debug)]
pub struct Item {
    /// The value.
    pub value: Value,
    /// Where it was written.
    pub origin: Origin,
}

impl Item {
    pub(crate) fn new(value: Value, origin: &Origin) -> Item {
        let origin = origin.clone();
        Item { value, origin }
    }

    /// An error that points at this value; see [`ScenarioError::at`].
    #[doc(hidden)]
    pub fn error(
        &self,
        message: impl Into<String>,
        label: impl Into<String>,
    ) -> Box<ScenarioError> {
        ScenarioError::at(&self.origin, message, label)
    }

    /// The name by which an element of a list is found: its `name`, or its `id`.
    #[doc(hidden)]
    pub fn name(&self) -> Option<&str> {
        let Value::Table(table) = &self.value else {
            return None;
        };
        match &table.get("name").or_else(|| table.get("id"))?.value {
            Value::Text(name) => Some(name),
            _ => None,
        }
    }

    /// The value under a key of a table, or the element of a list that has this name.
    #[doc(hidden)]
    pub fn child(&self, key: &str) -> Option<&Item> {
        match &self.value {
            Value::Table(table) => table.get(key),
            Value::Array(items) => items.iter().find(|item| item.name() == Some(key)),
            _ => None,
        }
    }

    /// The value at a dotted path, as `--set` follows it.
    #[doc(hidden)]
    pub fn at(&self, path: &str) -> Option<&Item> {
        path.split('.').try_fold(self, Item::child)
    }

    /// The entries of a table; none for any other value.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&str, &Item)> {
        let entries = match &self.value {
            Value::Table(table) => table.entries.as_slice(),
            _ => &[],
        };
        entries
            .iter()
            .map(|entry| (entry.key.as_str(), &entry.item))
    }

    /// The entries of the table under a key, if there is one.
    pub(crate) fn entries_of<'a>(
        &'a self,
        key: &str,
    ) -> impl Iterator<Item = (&'a str, &'a Item)> + use<'a> {
        self.child(key).into_iter().flat_map(Item::entries)
    }

    pub(crate) fn as_table_mut(&mut self) -> Option<&mut Table> {
        match &mut self.value {
            Value::Table(table) => Some(table),
            _ => None,
        }
    }

    /// The text at a path.
    pub(crate) fn text_at(&self, path: &str) -> Option<&str> {
        match &self.at(path)?.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The elements of the list at a path; none for any other value.
    pub(crate) fn list_at(&self, path: &str) -> &[Item] {
        match self.at(path).map(|item| &item.value) {
            Some(Value::Array(items)) => items,
            _ => &[],
        }
    }

    /// Whether the value at a path is `true`.
    pub(crate) fn is_true(&self, path: &str) -> bool {
        self.at(path)
            .is_some_and(|item| matches!(item.value, Value::Boolean(true)))
    }

    /// The value as JSON, with each text converted by `text`.
    pub(crate) fn json(&self, text: fn(&str) -> Json) -> Json {
        match &self.value {
            Value::Text(written) => text(written),
            Value::Integer(number) => Json::from(*number),
            Value::Float(number) => Json::from(*number),
            Value::Boolean(flag) => Json::from(*flag),
            Value::Array(items) => items.iter().map(|item| item.json(text)).collect(),
            Value::Table(_) => self
                .entries()
                .map(|(key, item)| (key, item.json(text)))
                .collect(),
        }
    }

    /// The entries of the table at a path, or the named elements of the list there.
    pub(crate) fn children(&self, path: &str) -> std::vec::IntoIter<(&str, &Item)> {
        let children = match self.at(path).map(|item| &item.value) {
            Some(Value::Table(table)) => table
                .entries
                .iter()
                .map(|entry| (entry.key.as_str(), &entry.item))
                .collect(),
            Some(Value::Array(items)) => items
                .iter()
                .filter_map(|item| Some((item.name()?, item)))
                .collect(),
            _ => Vec::new(),
        };
        children.into_iter()
    }

    /// Removes the value at a path of two or more keys, if it is there.
    pub(crate) fn remove(&mut self, path: &str) {
        let (parent, key) = path.rsplit_once('.').unwrap_or_default();
        match self.at_mut(parent).map(|item| &mut item.value) {
            Some(Value::Table(table)) => table.entries.retain(|entry| entry.key != key),
            Some(Value::Array(items)) => items.retain(|item| item.name() != Some(key)),
            _ => {}
        }
    }

    /// The value at a dotted path, to be changed.
    #[doc(hidden)]
    pub fn at_mut(&mut self, path: &str) -> Option<&mut Item> {
        path.split('.')
            .try_fold(self, |item, key| match &mut item.value {
                Value::Table(table) => table.get_mut(key),
                Value::Array(items) => items.iter_mut().find(|item| item.name() == Some(key)),
                _ => None,
            })
    }

    /// The value as TOML on one line, as it could be written on the command line.
    #[doc(hidden)]
    pub fn toml(&self) -> String {
        let quoted = |text: &str| toml::Value::String(text.to_owned()).to_string();
        match &self.value {
            Value::Text(text) => quoted(text),
            Value::Integer(number) => number.to_string(),
            Value::Float(number) => format!("{number:?}"),
            Value::Boolean(set) => set.to_string(),
            Value::Array(items) => {
                let items: Vec<String> = items.iter().map(Item::toml).collect();
                format!("[{}]", items.join(", "))
            }
            Value::Table(table) => {
                let is_bare = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
                let pair = |Entry { key, item, .. }: &Entry| {
                    if !key.is_empty() && key.chars().all(is_bare) {
                        format!("{key} = {}", item.toml())
                    } else {
                        format!("{} = {}", quoted(key), item.toml())
                    }
                };
                let pairs: Vec<String> = table.entries.iter().map(pair).collect();
                format!("{{ {} }}", pairs.join(", "))
            }
        }
    }
}

/// A TOML value. Dates have no use here and are refused.
#[derive(Clone, Debug)]
pub enum Value {
    /// `"text"`
    Text(String),
    /// `42`
    Integer(i64),
    /// `0.5`
    Float(f64),
    /// `true`
    Boolean(bool),
    /// `[...]`
    Array(Vec<Item>),
    /// `{...}` or `[header]`
    Table(Table),
}

impl Value {
    /// The word for the kind of value, for messages.
    pub fn kind(&self) -> &'static str {
        match self {
            Value::Text(_) => "a string",
            Value::Integer(_) => "an integer",
            Value::Float(_) => "a number",
            Value::Boolean(_) => "true or false",
            Value::Array(_) => "a list",
            Value::Table(_) => "a table",
        }
    }
}

/// A table, its entries in the order in which they were written.
#[derive(Clone, Debug, Default)]
pub struct Table {
    /// The entries.
    pub entries: Vec<Entry>,
}

/// One entry of a table.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The key.
    pub key: String,
    /// Where the key was written.
    pub key_origin: Origin,
    /// The value.
    pub item: Item,
}

impl Entry {
    /// An entry that the program adds. Errors about its key point at its value.
    pub(crate) fn generated(key: &str, item: Item) -> Entry {
        Entry {
            key: key.to_owned(),
            key_origin: item.origin.clone(),
            item,
        }
    }
}

impl Table {
    /// The value under a key.
    pub fn get(&self, key: &str) -> Option<&Item> {
        self.entries
            .iter()
            .find(|entry| entry.key == key)
            .map(|entry| &entry.item)
    }

    /// The value under a key, to be changed.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Item> {
        self.entries
            .iter_mut()
            .find(|entry| entry.key == key)
            .map(|entry| &mut entry.item)
    }

    /// Removes and returns the entry with this key.
    pub(crate) fn take(&mut self, key: &str) -> Option<Entry> {
        let index = self.entries.iter().position(|entry| entry.key == key)?;
        Some(self.entries.remove(index))
    }

    /// Lays `over` over this table: its values win, tables are merged.
    pub fn overlay(&mut self, over: &Table) {
        for entry in &over.entries {
            match (self.get_mut(&entry.key), &entry.item.value) {
                (
                    Some(Item {
                        value: Value::Table(below),
                        ..
                    }),
                    Value::Table(above),
                ) => {
                    below.overlay(above);
                }
                (Some(item), _) => *item = entry.item.clone(),
                (None, _) => self.entries.push(entry.clone()),
            }
        }
    }
}

/// Parses a TOML text.
pub fn parse(name: &str, text: &str) -> Result<Item> {
    let source = Arc::new(SourceText {
        name: name.to_owned(),
        text: text.to_owned(),
    });
    let whole = Origin::new(&source, 0..0);
    if text.len() > MAX_FILE_BYTES {
        return Err(ScenarioError::at(
            &whole,
            format!(
                "the file has {} bytes; the limit is {MAX_FILE_BYTES}",
                text.len()
            ),
            "too large",
        )
        .help("put long lists of recorded times in a CSV file, and use dist = \"empirical\""));
    }
    let table = parse_from(&source, text)?;
    Ok(Item {
        value: Value::Table(table),
        origin: whole,
    })
}

fn parse_from(source: &Arc<SourceText>, text: &str) -> Result<Table> {
    let table = DeTable::parse(text).map_err(|error| {
        let span = error.span().unwrap_or(0..0);
        let origin = Origin::new(source, span);
        let help = typography_help(line_at(text, origin.span.start))
            .or_else(|| help_for(error.message(), text, &origin.span));
        ScenarioError::at(
            &origin,
            format!("this is not valid TOML: {}", error.message()),
            "syntax error",
        )
        .maybe_help(help)
    })?;
    convert_table(table.get_ref(), source, 0)
}

/// The line on which a byte stands.
fn line_at(text: &str, at: usize) -> &str {
    let before = text.get(..at).unwrap_or(text);
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    text[start..].lines().next().unwrap_or_default()
}

/// Help for a line with typographic quotes, an invisible character or a decimal comma.
fn typography_help(line: &str) -> Option<String> {
    const QUOTES: [char; 10] = ['“', '”', '„', '‟', '«', '»', '‘', '’', '‚', '＂'];
    let mut quote = None;
    let mut outside = String::new();
    for c in line.chars() {
        match quote {
            None if c == '#' => break,
            None if c == '"' || c == '\'' => quote = Some(c),
            None => outside.push(c),
            Some(open) if open == c => quote = None,
            Some(_) => {}
        }
    }
    if outside.contains(QUOTES) {
        let plain = line.trim().replace(QUOTES, "\"");
        return Some(format!("use straight quotes: {plain}"));
    }
    let is_odd = |c: &char| {
        let plain = matches!(c, ' ' | '\t' | '\r');
        (c.is_whitespace() && !plain) || matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}')
    };
    if let Some(odd) = outside.chars().find(is_odd) {
        let code = odd as u32;
        return Some(format!(
            "this line has an invisible character (U+{code:04X}), often pasted from a web page: retype the line"
        ));
    }
    let (key, value) = outside.split_once('=')?;
    let (whole, rest) = value.split_once(',')?;
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    let rest = rest.trim_end();
    (is_number(whole.trim()) && is_number(rest)).then(|| {
        let (key, whole) = (key.trim(), whole.trim());
        format!("use a decimal point: {key} = {whole}.{rest}")
    })
}

/// Help for the most common syntax errors.
fn help_for(message: &str, text: &str, span: &Range<usize>) -> Option<String> {
    if message.contains("quoted") {
        return unquoted_help(text, span);
    }
    let help = match message {
        message if message.contains("duplicate key") => {
            "a key may appear only once in a table; for several entries use [[name]] tables"
        }
        message if message.contains("date") || message.contains("time") => {
            "write a duration in quotes, such as \"90s\" or \"10h\""
        }
        message if message.contains("recurs") => "tables and lists are nested too deeply",
        _ => return None,
    };
    Some(help.to_owned())
}

/// Forgotten quotes around a duration are the most common slip.
fn unquoted_help(text: &str, span: &Range<usize>) -> Option<String> {
    let line_start = text.get(..span.start)?.rfind('\n').map_or(0, |at| at + 1);
    let line = text[line_start..].lines().next()?;
    let (_, value) = line.split_once('=')?;
    let value = value.trim();
    let bare =
        value.starts_with(|c: char| c.is_alphanumeric()) && !value.contains(['"', '\'', '{', '[']);
    bare.then(|| {
        format!(
            "put strings in quotes: \"{}\"",
            value.split('#').next().unwrap_or(value).trim()
        )
    })
}

/// Parses the value of an override `path=value`: as TOML if it is TOML, otherwise as plain text
/// (`run.horizon=3y`). Errors show the whole override.
pub fn parse_argument(path: &str, text: &str) -> Result<Item> {
    let source = SourceText::of_option("set", &format!("{path}={text}"));
    let start = source.text.len() - text.len();
    // Pad the key to the length of the prefix, so that byte offsets match the source.
    let padded = format!("{}v={text}", " ".repeat(start - 2));
    match parse_from(&source, &padded) {
        Ok(mut table) if table.entries.len() == 1 => Ok(table.entries.remove(0).item),
        Err(error) if text.trim_start().starts_with(['{', '[', '"', '\'']) => Err(error),
        _ => Ok(Item {
            value: Value::Text(text.to_owned()),
            origin: Origin {
                span: start..start + text.len(),
                source,
            },
        }),
    }
}

fn convert_table(table: &DeTable<'_>, source: &Arc<SourceText>, depth: usize) -> Result<Table> {
    let mut entries = Vec::with_capacity(table.len());
    for (key, value) in table.iter() {
        let key_origin = Origin::new(source, key.span());
        let item = convert(value.get_ref(), value.span(), source, depth + 1)?;
        entries.push(Entry {
            key: key.get_ref().to_string(),
            key_origin,
            item,
        });
    }
    // The parser hands keys over in alphabetical order; people wrote them in another.
    entries.order_by_key(|entry| entry.key_origin.span.start);
    Ok(Table { entries })
}

fn convert(
    value: &DeValue<'_>,
    span: Range<usize>,
    source: &Arc<SourceText>,
    depth: usize,
) -> Result<Item> {
    let origin = Origin::new(source, span);
    if depth > MAX_NESTING {
        let message = format!("tables are nested more than {MAX_NESTING} deep");
        return Err(ScenarioError::at(&origin, message, "too deep"));
    }
    let no_number = || {
        let message = "a simulation cannot use this number";
        ScenarioError::at(&origin, message, "infinite, undefined or too large")
    };
    let value = match value {
        DeValue::String(text) => Value::Text(text.to_string()),
        DeValue::Integer(number) => i64::from_str_radix(number.as_str(), number.radix())
            .map(Value::Integer)
            .map_err(|_| no_number())?,
        DeValue::Float(number) => match number.as_str().parse::<f64>() {
            Ok(number) if number.is_finite() => Value::Float(number),
            _ => return Err(no_number()),
        },
        DeValue::Boolean(flag) => Value::Boolean(*flag),
        DeValue::Datetime(_) => {
            let message = "dates are not supported in a scenario";
            return Err(ScenarioError::at(&origin, message, "found a date")
                .help("write a duration, such as \"90s\" or \"10h\""));
        }
        DeValue::Array(items) => Value::Array(
            items
                .iter()
                .map(|item| convert(item.get_ref(), item.span(), source, depth + 1))
                .collect::<Result<_>>()?,
        ),
        DeValue::Table(table) => Value::Table(convert_table(table, source, depth)?),
    };
    Ok(Item { value, origin })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typographic_mistakes_get_help() {
        for (line, help) in [
            ("name = “web”  # our “site”", "name = \"web\""),
            ("schema =\u{a0}1", "U+00A0"),
            ("works = 0,95", "works = 0.95"),
        ] {
            let error = parse("test.toml", &format!("a = 1\n{line}\n")).expect_err(line);
            let told = format!("{:?}", miette::Report::new(*error));
            let told = told.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(told.contains(help), "{told}");
        }
        assert_eq!(typography_help("name = \"it’s\" # “quoted”, 1,5"), None);
    }
}
