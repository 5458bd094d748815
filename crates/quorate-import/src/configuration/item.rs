//! What configuration files say, whatever they are written in: items with a key, perhaps a name,
//! a value, and items inside.

use super::amount::{self, Unit};
use super::source::{Place, Source};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

/// A setting, or a section.
#[derive(Clone, Debug)]
pub struct Item {
    /// What it is: `priority`, `vrrp_instance`.
    pub key: String,
    /// Its own name, where it has one: `VI_1`.
    pub name: String,
    /// What stands behind it.
    pub value: String,
    /// Where it holds, if not everywhere: keepalived's `@host`.
    pub only: Option<String>,
    /// What it is counted in, if it is a time.
    pub unit: Option<Unit>,
    /// Where it stands.
    pub place: Place,
    /// What is inside.
    pub items: Vec<Item>,
    /// The value of a scenario that was made from it.
    used_as: OnceLock<String>,
    /// Whether a variable or a command line gave its value, which is then printed only if it is listed.
    pub(crate) is_from_variable: bool,
    /// On the root of a file: whether Compose has decided its host.
    pub(crate) is_in_container: bool,
    /// For the root of a file that a container has in a folder such as `conf.d`: its position there, from 1.
    pub(crate) drop_in_order: u32,
}

impl Item {
    /// A setting.
    pub fn new(key: &str, value: &str, source: &Arc<Source>, span: Range<usize>) -> Item {
        Item {
            key: key.to_owned(),
            name: String::new(),
            value: value.to_owned(),
            only: None,
            unit: None,
            place: Place::new(source, span),
            items: Vec::new(),
            used_as: OnceLock::new(),
            is_from_variable: false,
            is_in_container: false,
            drop_in_order: 0,
        }
    }

    /// A setting that follows from what stands at `place`.
    pub(crate) fn at(key: &str, value: &str, place: &Place) -> Item {
        Item::new(key, value, &place.source, place.span.clone())
    }

    /// The same with a name.
    pub fn named(mut self, name: &str) -> Item {
        name.clone_into(&mut self.name);
        self
    }

    /// The same with items inside.
    pub fn with(mut self, items: Vec<Item>) -> Item {
        self.items = items;
        self
    }

    /// Adds items that override those inside. Sections with one key and name become one.
    pub(crate) fn overlay(&mut self, items: Vec<Item>) {
        let is_section = |item: &Item| item.value.is_empty() && !item.items.is_empty();
        let sections: BTreeMap<(String, String), usize> = (self.items.iter().enumerate())
            .filter(|(_, item)| is_section(item))
            .map(|(at, item)| ((item.key.clone(), item.name.clone()), at))
            .collect();
        for item in items {
            match sections.get(&(item.key.clone(), item.name.clone())) {
                Some(at) if is_section(&item) => self.items[*at].overlay(item.items),
                _ => self.items.push(item),
            }
        }
    }

    /// All items inside with this key.
    pub fn all<'a>(&'a self, key: &'a str) -> impl DoubleEndedIterator<Item = &'a Item> + Clone {
        self.items.iter().filter(move |item| item.is(key))
    }

    /// The item inside with this key; of several the last, which is the one that counts for daemons.
    pub fn get(&self, key: &str) -> Option<&Item> {
        self.items.iter().rfind(|item| item.is(key))
    }

    /// The outermost items with this key, at any depth.
    pub(crate) fn descendants(&self, key: &str) -> Vec<&Item> {
        let found = self.items.iter().flat_map(|item| match item.is(key) {
            true => vec![item],
            false => item.descendants(key),
        });
        found.collect()
    }

    /// The item that a path of keys leads to.
    pub fn below(&self, path: &[&str]) -> Option<&Item> {
        path.iter().try_fold(self, |item, key| item.get(key))
    }

    /// One value of a connection string of PostgreSQL: `host=db1 port=5432`.
    pub fn connection(&self, key: &str) -> Option<&str> {
        let value = self
            .words()
            .find_map(|word| word.strip_prefix(key)?.strip_prefix('='));
        value.map(|value| value.trim_matches('\''))
    }

    /// The value of an item inside.
    pub fn text(&self, key: &str) -> Option<&str> {
        self.get(key).map(|item| item.value.as_str())
    }

    /// The item inside with this key and name.
    pub fn one(&self, key: &str, name: &str) -> Option<&Item> {
        let mut all = self.items.iter();
        all.rfind(|item| item.is(key) && item.name == name)
    }

    /// Is this its key? Daemons that mix `-` and `_`, or small and large letters, mean the same.
    pub fn is(&self, key: &str) -> bool {
        is_alike(&self.key, key)
    }

    /// Its value as a number.
    pub fn number(&self) -> Option<f64> {
        self.value.trim().parse().ok()
    }

    /// Its value in seconds.
    pub fn seconds(&self) -> Option<f64> {
        amount::seconds(&self.value, self.unit.unwrap_or(Unit::Seconds))
    }

    /// Does it switch something on?
    pub fn is_on(&self) -> bool {
        amount::is_on(&self.value)
    }

    /// The words of its value.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.value.split_whitespace()
    }

    /// Notes which value of a scenario was made from it.
    pub fn used(&self, path: impl Into<String>) -> &Item {
        // A setting that two places are made from belongs to the first.
        let _ = self.used_as.set(path.into());
        self
    }

    /// The value of a scenario that was made from it.
    pub fn used_as(&self) -> Option<&str> {
        self.used_as.get().map(String::as_str)
    }

    /// Whether any item inside, at any depth, passes a test.
    pub(crate) fn any_inside(&self, test: &dyn Fn(&Item) -> bool) -> bool {
        self.items
            .iter()
            .any(|item| test(item) || item.any_inside(test))
    }

    /// The number of items inside, at any depth.
    pub(crate) fn count_inside(&self) -> usize {
        self.items.iter().map(|item| 1 + item.count_inside()).sum()
    }

    /// Calls `visit` for each item inside, at any depth, with the keys and names that lead to it.
    pub fn walk<'a>(&'a self, visit: &mut dyn FnMut(&str, &'a Item)) {
        self.walk_below("", visit);
    }

    fn walk_below<'a>(&'a self, above: &str, visit: &mut dyn FnMut(&str, &'a Item)) {
        for item in &self.items {
            let parts = [above, &item.key, &item.name];
            let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
            let path = parts.join(".");
            visit(&path, item);
            item.walk_below(&path, visit);
        }
    }
}

/// Are two keys the same but for `-` and `_`, small and large letters?
pub fn is_alike(a: &str, b: &str) -> bool {
    let plain = |c: u8| {
        if c == b'-' {
            b'_'
        } else {
            c.to_ascii_lowercase()
        }
    };
    let same = |(a, b): (u8, u8)| plain(a) == plain(b);
    a.len() == b.len() && a.bytes().zip(b.bytes()).all(same)
}
