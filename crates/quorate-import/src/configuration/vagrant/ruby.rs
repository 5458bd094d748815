//! The Ruby expressions that name and number machines. Any other has no value.

use crate::configuration::secret::is_secret_key;
use regex::RegexBuilder;
use serde_json::Value;
use std::collections::BTreeMap;

/// The limit on the values of a range, and on the lists and hashes inside one value.
pub const MAX_VALUES: usize = 256;
pub const MAX_DEPTH: usize = 24;
/// The limit on the bytes of all statements and values that are evaluated.
const MAX_WORK: usize = 4 << 20;
/// The bytes of a compiled regular expression.
const MAX_PATTERN: usize = 64 << 10;

/// Is interpolated for an unknown value. The shell and the readers take it for a variable.
pub const UNKNOWN: &str = "${UNKNOWN}";

/// The characters outside quotes, each with its position and the number of brackets open before it.
pub fn unquoted(text: &str) -> impl Iterator<Item = (usize, char, i32)> {
    let (mut quote, mut depth, mut is_escaped) = (None, 0, false);
    text.char_indices().filter_map(move |(at, c)| {
        let found = quote.is_none().then_some((at, c, depth));
        match (quote, c) {
            _ if is_escaped => is_escaped = false,
            (Some(_), '\\') => is_escaped = true,
            (Some(open), _) if open == c => quote = None,
            (None, '"' | '\'') => quote = Some(c),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth -= 1,
            _ => {}
        }
        found
    })
}

fn positions(text: &str, mark: &str) -> impl Iterator<Item = usize> {
    let found =
        unquoted(text).filter(move |(at, _, depth)| *depth == 0 && text[*at..].starts_with(mark));
    found.map(|(at, ..)| at)
}

/// Splits at the last mark outside quotes and brackets.
pub fn split<'a>(text: &'a str, mark: &str) -> Option<(&'a str, &'a str)> {
    let at = positions(text, mark).last()?;
    Some((text[..at].trim(), text[at + mark.len()..].trim()))
}

/// The parts between commas.
pub fn entries(text: &str) -> Vec<&str> {
    let mut start = 0;
    let ends = positions(text, ",").chain([text.len()]);
    let parts = ends.map(|end| text[std::mem::replace(&mut start, end + 1)..end].trim());
    parts.filter(|part| !part.is_empty()).collect()
}

/// The key and the expression of `key: value` or `:key => value`.
pub fn pair(entry: &str) -> Option<(&str, &str)> {
    let (key, value) = split(entry, "=>").or_else(|| entry.split_once(':'))?;
    Some((key.trim_matches([':', '"', '\'']), value))
}

pub fn printed(value: &Value) -> Option<String> {
    let number = value.as_i64().map(|number| number.to_string());
    number
        .or(value.as_str().map(str::to_owned))
        .or(value.as_bool().map(|truth| truth.to_string()))
}

/// A text without the backslashes that only Ruby sees. `\n` stays, so that lines keep their numbers.
pub fn unescaped(text: &str) -> String {
    let parts = text.split("\\\\").map(|part| {
        ["\\$", "\\#", "\\{", "\\}"]
            .iter()
            .fold(part.to_owned(), |part, escape| {
                part.replace(escape, &escape[1..])
            })
    });
    Vec::from_iter(parts).join("\\")
}

/// Whether an expression is a variable or an entry with the name of a password.
fn is_secret_name(expression: &str) -> bool {
    let name = expression.trim().trim_end_matches([']', '"', '\'']);
    name.starts_with(|c: char| c.is_alphabetic() || c == '$')
        && !name.contains(' ')
        && name.rsplit('[').next().is_some_and(is_secret_key)
}

fn range(first: i64, last: i64) -> Option<Value> {
    (last.checked_sub(first)? < MAX_VALUES as i64).then(|| Value::from_iter(first..=last))
}

/// `"%s-%02d" % values`
fn formatted(pattern: &str, values: &[Value]) -> Option<Value> {
    let mut parts = pattern.split('%');
    let mut text = parts.next()?.to_owned();
    for (index, part) in parts.enumerate() {
        let (width, rest) = part.split_once(['s', 'd'])?;
        let width = usize::from(width.parse::<u8>().unwrap_or(0));
        text += &format!("{:0>width$}{rest}", printed(values.get(index)?)?);
    }
    Some(text.into())
}

fn operation(left: &Value, operator: &str, right: &Value) -> Option<Value> {
    Some(match (left, operator, right) {
        (Value::String(a), "==" | "!=", _) if a.contains(UNKNOWN) => return None,
        (_, "==", _) => (left == right).into(),
        (_, "!=", _) => (left != right).into(),
        (Value::String(a), "+", Value::String(b)) => format!("{a}{b}").into(),
        (Value::Array(a), "+", Value::Array(b)) => a.iter().chain(b).cloned().collect(),
        (Value::String(a), "%", Value::Array(b)) => formatted(a, b)?,
        (Value::String(a), "%", _) => formatted(a, std::slice::from_ref(right))?,
        _ => match (left.as_i64()?, operator, right.as_i64()?) {
            (a, "...", b) => range(a, b.checked_sub(1)?)?,
            (a, "..", b) => range(a, b)?,
            (a, "<=", b) => (a <= b).into(),
            (a, ">=", b) => (a >= b).into(),
            (a, "<", b) => (a < b).into(),
            (a, ">", b) => (a > b).into(),
            (a, "+", b) => a.checked_add(b)?.into(),
            (a, "-", b) => a.checked_sub(b)?.into(),
            (a, "*", b) => a.checked_mul(b)?.into(),
            _ => return None,
        },
    })
}

#[derive(Default)]
pub struct Scope {
    /// Null stands for an unknown value.
    pub variables: BTreeMap<String, Value>,
    /// The YAML and JSON files that may be loaded, by name.
    pub files: BTreeMap<String, Value>,
    work: usize,
    depth: usize,
}

impl Scope {
    /// Counts work, and fails once the limit is reached.
    pub fn spend(&mut self, bytes: usize) -> Option<()> {
        self.work = self.work.saturating_add(bytes + 1);
        (self.work < MAX_WORK).then_some(())
    }

    pub fn value(&mut self, text: &str) -> Option<Value> {
        self.spend(text.len()).filter(|()| self.depth < MAX_DEPTH)?;
        self.depth += 1;
        let value = self.evaluate(text.trim());
        self.depth -= 1;
        let value = value.filter(|value| !value.is_null())?;
        // A script may put its argument anywhere, also in place of a host.
        if value
            .as_str()
            .is_some_and(|word| !word.contains(char::is_whitespace))
            && is_secret_name(text)
        {
            return Some(UNKNOWN.into());
        }
        let json = value.to_string();
        self.spend(json.len())?;
        (value.is_string() || json.matches(['[', '{']).count() <= MAX_VALUES).then_some(value)
    }

    /// Whether a condition holds. A key that a hash or the environment lacks is nil.
    pub fn holds(&mut self, test: &str) -> Option<bool> {
        if let Some(value) = self.value(test) {
            return Some(value != false);
        }
        let (owner, key) = split(test.trim().strip_suffix(']')?, "[")?;
        let key = self.text(key)?;
        (!self.value(owner)?.as_object()?.contains_key(&key)).then_some(false)
    }

    pub fn text(&mut self, expression: &str) -> Option<String> {
        printed(&self.value(expression)?)
    }

    /// Fills in each `#{...}`, with [`UNKNOWN`] if its value is unknown.
    pub fn interpolate(&mut self, text: &str) -> String {
        let mut parts = text.split("#{");
        let mut filled = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (expression, rest) = part.split_once('}').unwrap_or(("", part));
            filled.extend([self.text(expression).as_deref().unwrap_or(UNKNOWN), rest]);
        }
        filled
    }

    fn evaluate(&mut self, text: &str) -> Option<Value> {
        let listed = entries(text);
        if listed.len() > 1 {
            return Some(self.list(&listed));
        }
        if let Some(words) = text
            .strip_prefix("%w")
            .and_then(|rest| rest.strip_suffix([']', ')', '}']))
        {
            return Some(words.get(1..)?.split_whitespace().collect());
        }
        if let Some((test, branches)) = split(text, " ? ") {
            let (yes, no) = split(branches, " : ")?;
            let chosen = if self.holds(test)? { yes } else { no };
            return self.value(chosen);
        }
        if let Some((first, default)) = split(text, " or ").or(split(text, "||")) {
            let chosen = if self.holds(first)? { first } else { default };
            return self.value(chosen);
        }
        if let Some((first, second)) = split(text, " and ").or(split(text, "&&")) {
            return Some((self.holds(first)? && self.holds(second)?).into());
        }
        if let Some(test) = text.strip_prefix('!').or(text.strip_prefix("not ")) {
            return Some((!self.holds(test)?).into());
        }
        if let Some((subject, pattern)) = split(text, "=~") {
            self.spend(MAX_PATTERN / 8)?;
            let pattern = pattern
                .trim_start_matches("%r")
                .strip_prefix(['/', '{'])?
                .strip_suffix(['/', '}'])?;
            let regex = RegexBuilder::new(pattern)
                .size_limit(MAX_PATTERN)
                .build()
                .ok()?;
            return Some(regex.is_match(&self.text(subject)?).into());
        }
        for operator in [
            "==", "!=", "<=", ">=", "<", ">", "...", "..", "+", "-", "%", "*",
        ] {
            if let Some((left, right)) = split(text, operator).filter(|(left, _)| !left.is_empty())
            {
                return operation(&self.value(left)?, operator, &self.value(right)?);
            }
        }
        if let Some(rest) = text.strip_suffix(']') {
            let (owner, inside) = split(rest, "[")?;
            if owner.is_empty() {
                return Some(self.list(&entries(inside)));
            }
            let key = self.text(inside)?;
            return self.value(owner)?.pointer(&format!("/{key}")).cloned();
        }
        if text.starts_with("YAML.") || text.starts_with("JSON.") {
            let last = text.trim_end_matches(')').rsplit(['(', ' ']).next()?;
            let path = self.text(last).unwrap_or_else(|| text.to_owned());
            return path
                .split(['/', '"', '\''])
                .find_map(|name| self.files.get(name))
                .cloned();
        }
        if let Some((owner, method)) = split(text, ".") {
            let owner = self.value(owner)?;
            return self.call(owner, method);
        }
        let inside = text.get(1..text.len().saturating_sub(1));
        match text.chars().next()? {
            '(' => self.value(inside?),
            '"' => Some(
                unescaped(&self.interpolate(inside?))
                    .replace("\\\"", "\"")
                    .into(),
            ),
            '%' => Some(
                self.interpolate(inside?.trim_start_matches('Q').strip_prefix(['(', '{'])?)
                    .into(),
            ),
            '\'' => Some(inside?.into()),
            ':' => Some(self.interpolate(text[1..].trim_matches(['"', '\''])).into()),
            '{' => {
                let pairs = entries(inside?).into_iter().filter_map(pair);
                Some(
                    pairs
                        .map(|(key, value)| {
                            (self.interpolate(key), self.value(value).unwrap_or_default())
                        })
                        .collect(),
                )
            }
            _ => self
                .variables
                .get(text)
                .cloned()
                .or_else(|| text.parse().ok()),
        }
    }

    fn list(&mut self, entries: &[&str]) -> Value {
        entries
            .iter()
            .map(|one| self.value(one).unwrap_or_default())
            .collect()
    }

    /// A method that iterates gives the list of what its block receives.
    fn call(&mut self, owner: Value, method: &str) -> Option<Value> {
        let both = |a: Value, b: Value| Value::from(vec![a, b]);
        let (method, argument) =
            method.split_at(method.find(['(', ' ', '{']).unwrap_or(method.len()));
        match (method, owner) {
            ("to_i", owner) => printed(&owner)?.parse::<i64>().ok().map(Value::from),
            ("length" | "size" | "count", Value::Array(all)) if argument.is_empty() => {
                Some(all.len().into())
            }
            ("length" | "size", Value::Object(all)) => Some(all.len().into()),
            ("first", Value::Array(all)) if argument.is_empty() => all.first().cloned(),
            ("last", Value::Array(all)) if argument.is_empty() => all.last().cloned(),
            ("keys" | "each_key", Value::Object(all)) => Some(all.keys().cloned().collect()),
            ("values" | "each_value", Value::Object(all)) => Some(all.values().cloned().collect()),
            ("include?", Value::String(text)) => Some(text.contains(&self.text(argument)?).into()),
            ("include?", Value::Array(all)) => Some(all.contains(&self.value(argument)?).into()),
            ("start_with?", Value::String(text)) => {
                Some(text.starts_with(&self.text(argument)?).into())
            }
            ("end_with?", Value::String(text)) => {
                Some(text.ends_with(&self.text(argument)?).into())
            }
            ("key?" | "has_key?" | "include?", Value::Object(all)) => {
                Some(all.contains_key(&self.text(argument)?).into())
            }
            ("split", Value::String(text)) => Some(text.split(&self.text(argument)?).collect()),
            ("reverse" | "reverse_each", Value::Array(all)) => {
                Some(all.into_iter().rev().collect())
            }
            ("downto", owner) => {
                let rising = range(self.value(argument)?.as_i64()?, owner.as_i64()?)?;
                self.call(rising, "reverse")
            }
            ("fetch", Value::Object(all)) => {
                let given = self.value(argument)?;
                all.get(given.get(0).unwrap_or(&given).as_str()?)
                    .or(given.get(1))
                    .cloned()
            }
            ("join", Value::Array(all)) => {
                let separator = self.text(argument)?;
                self.spend(separator.len().saturating_mul(all.len()))?;
                Some(
                    all.iter()
                        .map(printed)
                        .collect::<Option<Vec<_>>>()?
                        .join(&separator)
                        .into(),
                )
            }
            ("map" | "collect", Value::Array(all)) => self.map(all, argument),
            ("each_with_index", owner @ Value::Object(_)) => {
                let pairs = self.call(owner, "each")?;
                self.call(pairs, method)
            }
            ("to_s" | "to_sym", owner) => printed(&owner).map(Value::from),
            ("times", owner) => range(0, owner.as_i64()?.checked_sub(1)?),
            ("each" | "each_pair", Value::Object(all)) => Some(
                all.into_iter()
                    .map(|(key, one)| both(key.into(), one))
                    .collect(),
            ),
            ("each_with_index", Value::Array(all)) => Some(
                all.into_iter()
                    .enumerate()
                    .map(|(at, one)| both(one, at.into()))
                    .collect(),
            ),
            ("each" | "freeze" | "to_a", owner) => Some(owner),
            ("upto", owner) => range(owner.as_i64()?, self.value(argument)?.as_i64()?),
            _ => None,
        }
    }

    /// The results of a block `{ |name| expression }`.
    fn map(&mut self, all: Vec<Value>, block: &str) -> Option<Value> {
        let (name, expression) = block
            .strip_suffix('}')?
            .split_once('|')?
            .1
            .split_once('|')?;
        let outer = self.variables.remove(name).unwrap_or_default();
        let results = all
            .into_iter()
            .map(|one| {
                self.variables.insert(name.to_owned(), one);
                self.value(expression)
            })
            .collect();
        self.variables.insert(name.to_owned(), outer);
        results
    }
}
