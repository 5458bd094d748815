//! Substitution of `$NAME` and `${NAME:-default}`, as Compose and shells do it.

use crate::configuration::item::Item;
use crate::configuration::secret::is_secret_key;
use std::collections::BTreeSet;

/// Defaults inside defaults.
const MAX_DEPTH: usize = 8;
/// The bytes that one [`Substitution`] inserts in all. Later references stay as they are.
const MAX_INSERTED: usize = 1 << 20;

/// Replaces references by values. Unset variables stay as `${NAME}`, and so do secret ones, whose
/// values therefore reach no other setting.
pub struct Substitution {
    /// The variables that had neither a value nor a default.
    pub unset: BTreeSet<String>,
    room: usize,
}

pub type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

impl Substitution {
    pub fn new() -> Substitution {
        Substitution {
            unset: BTreeSet::new(),
            room: MAX_INSERTED,
        }
    }

    pub fn text(&mut self, text: &str, lookup: Lookup<'_>) -> String {
        self.nested(text, lookup, 0)
    }

    /// Substitutes in the names and values of items, at any depth.
    pub fn items(&mut self, items: &mut [Item], lookup: Lookup<'_>) {
        for item in items {
            for text in [&mut item.name, &mut item.value] {
                if text.contains('$') {
                    let filled = self.text(text, lookup);
                    item.is_from_variable |= filled != *text;
                    *text = filled;
                }
            }
            self.items(&mut item.items, lookup);
        }
    }

    fn nested(&mut self, mut rest: &str, lookup: Lookup<'_>, depth: usize) -> String {
        let mut result = String::new();
        while let Some((before, after)) = rest.split_once('$') {
            result.push_str(before);
            let (reference, length) = match after.strip_prefix('{') {
                Some(inner) => match closing_brace(inner) {
                    Some(end) => (&inner[..end], end + 2),
                    None => return result + "$" + after,
                },
                None if after.starts_with("(hostname)") => ("HOSTNAME", "(hostname)".len()),
                None => (name_in(after), name_in(after).len()),
            };
            match self.value(reference, lookup, depth) {
                Some(value) => result.push_str(&value),
                None => result.extend(["$", &after[..length]]),
            }
            rest = after.strip_prefix('$').unwrap_or(&after[length..]);
        }
        result + rest
    }

    fn value(&mut self, reference: &str, lookup: Lookup<'_>, depth: usize) -> Option<String> {
        let name = name_in(reference);
        if name.is_empty() || depth > MAX_DEPTH || self.room == 0 {
            return None;
        }
        let unknown = || (name != reference).then(|| format!("${{{name}}}"));
        if is_secret_key(name) {
            return unknown();
        }
        let modifier = &reference[name.len()..];
        let value = lookup(name).filter(|value| !(value.is_empty() && modifier.starts_with(':')));
        self.room = self
            .room
            .saturating_sub(value.as_ref().map_or(0, String::len));
        let mut operand = modifier.trim_start_matches(':').chars();
        match (operand.next(), value) {
            (Some('-' | '='), None) | (Some('+'), Some(_)) => {
                Some(self.nested(operand.as_str(), lookup, depth + 1))
            }
            (Some('+'), None) => Some(String::new()),
            (None | Some('-' | '=' | '?'), Some(value)) => Some(value),
            (None | Some('?'), None) => {
                self.unset.insert(name.to_owned());
                unknown()
            }
            _ => None,
        }
    }
}

/// The names of the variables that a text refers to.
pub fn references(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split('$').skip(1);
    parts.map(|part| name_in(part.trim_start_matches('{')))
}

fn name_in(text: &str) -> &str {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    &text[..end.unwrap_or(text.len())]
}

fn closing_brace(text: &str) -> Option<usize> {
    let mut open = 1;
    text.bytes().position(|byte| {
        open += i32::from(byte == b'{') - i32::from(byte == b'}');
        open == 0
    })
}
