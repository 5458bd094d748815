//! What rules can ask about: the settings of a section as a table, times in seconds.
//!
//! `priority`, `advert_int`: the last value with this key; `server_all`: all of them. What has a name
//! and a value stands below its key: `property.stonith_enabled`, `timeout.connect`. `-`, `.` and blanks
//! in keys are `_`.

use crate::configuration::amount;
use crate::configuration::item::Item;
use crate::configuration::partners::together;
use crate::configuration::site::ClusterConfig;
use minijinja::Value;
use std::collections::BTreeMap;

/// Its values are shared, not copied: a section stands under both `KEY` and `KEY_all`, so copies would
/// double at each level.
pub(super) type Table = BTreeMap<String, Value>;

/// A value of a table that later settings may still extend.
enum Entry {
    Scalar(Value),
    Table(Table),
    List(Vec<Value>),
}

impl Entry {
    fn to_value(&self) -> Value {
        match self {
            Entry::Scalar(value) => value.clone(),
            Entry::Table(table) => table.clone().into(),
            Entry::List(list) => list.clone().into(),
        }
    }
}

/// A key as rules write it.
pub fn key(text: &str) -> String {
    let plain = |c: char| match c {
        '-' | '.' | ' ' | '/' => '_',
        c => c.to_ascii_lowercase(),
    };
    text.chars().map(plain).collect()
}

/// A value: a time in seconds, a number, a word.
fn value(item: &Item) -> Value {
    let seconds = item
        .unit
        .and_then(|unit| amount::seconds(&item.value, unit));
    let number = seconds.or_else(|| item.number());
    match number.filter(|number| number.is_finite()) {
        // Whole numbers compare with those that rules write.
        Some(number) if number.fract() == 0.0 && number.abs() < 9e15 => Value::from(number as i64),
        Some(number) => Value::from(number),
        None => Value::from(item.value.clone()),
    }
}

/// The table of several sections: what the first ones say counts, the others are its defaults.
pub fn table(sections: &[&Item]) -> Table {
    let mut all = BTreeMap::new();
    for section in sections.iter().rev() {
        let mut one = BTreeMap::new();
        section.items.iter().for_each(|item| put(&mut one, item));
        for (name, value) in one {
            match (all.get_mut(&name), value) {
                (Some(Entry::Table(below)), Entry::Table(above)) => below.extend(above),
                (Some(Entry::List(below)), Entry::List(above)) => below.extend(above),
                (_, value) => {
                    all.insert(name, value);
                }
            }
        }
    }
    let mut all = Table::from_iter(
        all.into_iter()
            .map(|(name, entry)| (name, entry.to_value())),
    );
    if let Some(first) = sections.first() {
        // Without a name of its own, a section may have a setting that is called so.
        if !first.name.is_empty() || !all.contains_key("name") {
            all.insert("name".to_owned(), Value::from(first.name.clone()));
        }
        if !first.value.is_empty() {
            all.insert("value".to_owned(), value(first));
        }
    }
    all
}

fn put(into: &mut BTreeMap<String, Entry>, item: &Item) {
    let name = key(&item.key);
    let is_pair = !item.name.is_empty() && item.items.is_empty() && !item.value.is_empty();
    if is_pair {
        let pairs = into
            .entry(name.clone())
            .or_insert_with(|| Entry::Table(BTreeMap::new()));
        if let Entry::Table(pairs) = pairs {
            pairs.insert(key(&item.name), value(item));
        }
    }
    let whole = match item.items.is_empty() && item.name.is_empty() {
        true => Entry::Scalar(value(item)),
        false => Entry::Table(table(&[item])),
    };
    let list = into
        .entry(format!("{name}_all"))
        .or_insert_with(|| Entry::List(Vec::new()));
    if let Entry::List(list) = list {
        list.push(whole.to_value());
    }
    if !is_pair {
        into.insert(name, whole);
    }
}

/// What other hosts say in the section that belongs to this one: that of the same name, or the only one
/// of its kind. `host` is who says it.
pub fn peers(site: &ClusterConfig, format: &str, section: &Item) -> Vec<Value> {
    let own = &section.place.source.host;
    let mut all = vec![section];
    for (_, host) in site.with(format).filter(|(_, host)| host.name != *own) {
        let mut alike: Vec<&Item> = Vec::new();
        for file in host.of(format) {
            file.root.walk(&mut |_, item| {
                if item.is(&section.key) {
                    alike.push(item);
                }
            });
        }
        let of_name = alike.iter().find(|item| item.name == section.name);
        let only = alike.first().filter(|_| alike.len() == 1);
        all.extend(of_name.or(only));
    }
    let groups = together(all, |item| *item);
    let is_own = |group: &&Vec<&Item>| group.iter().any(|item| std::ptr::eq(*item, section));
    let group = groups.iter().find(is_own).into_iter().flatten();
    let others = group.filter(|item| !std::ptr::eq(**item, section));
    others
        .map(|item| of_host(&[item], &item.place.source.host))
        .collect()
}

/// The table of these sections, with the key `host`.
pub fn of_host(sections: &[&Item], host: &str) -> Value {
    let mut all = table(sections);
    all.insert("host".to_owned(), host.into());
    all.into()
}
