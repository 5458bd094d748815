//! What manifests declare beyond the summary that is imported. Only the audit reads this, and it
//! quotes none of it, because any field may hold a secret.

use super::item::Item;
use super::source::Source;
use minijinja::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Default)]
pub struct Declared {
    /// Each object with its kind as the key, and the variables that rules have for it.
    pub objects: Vec<(Field, Value)>,
    pub groups: Vec<Group>,
}

/// An item as conditions see it: `key` is the last value with that key, and `key_all` the list.
pub struct Field {
    /// Without the items inside, which are in `inside`.
    pub item: Item,
    pub value: Value,
    pub inside: Vec<Field>,
}

impl Field {
    pub fn of(mut item: Item) -> Field {
        let inside = Vec::from_iter(std::mem::take(&mut item.items).into_iter().map(Field::of));
        let mut lists: BTreeMap<&str, Vec<Value>> = BTreeMap::new();
        for one in &inside {
            lists
                .entry(&one.item.key)
                .or_default()
                .push(one.value.clone());
        }
        let mut table = BTreeMap::new();
        for (key, list) in lists {
            table.insert(key.to_owned(), list.last().cloned().unwrap_or_default());
            table.insert(format!("{key}_all"), Value::from(list));
        }
        let value = match item.value.parse::<i64>() {
            _ if !table.is_empty() => Value::from(table),
            _ if ["null", "~"].contains(&item.value.as_str()) => Value::from(""),
            Ok(number) => Value::from(number),
            Err(_) => Value::from(item.value.as_str()),
        };
        Field {
            item,
            value,
            inside,
        }
    }
}

/// The containers of one replicated system, or of one other workload.
#[derive(Default)]
pub struct Group {
    /// Each as a Compose service with the name of its pod, and the files that it mounts.
    pub containers: Vec<(Item, Vec<Arc<Source>>)>,
    /// The same for the Jobs that may set it up. They are no members, whatever their image.
    pub jobs: Vec<(Item, Vec<Arc<Source>>)>,
    /// Whether a script, an image or a missing file may add or change settings.
    pub is_partial: bool,
}
