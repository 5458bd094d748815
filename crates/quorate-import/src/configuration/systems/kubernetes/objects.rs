//! Access to the objects of manifests: fields, references and label selectors.

use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::source::Place;
use std::collections::{BTreeMap, BTreeSet};

/// The most names in one message.
const MAX_NAMED: usize = 12;

/// Fields by a path with dots, such as `spec.replicas`.
pub(super) trait Fields {
    /// All values at a path, through every member of the lists on the way.
    fn each(&self, path: &str) -> Vec<&Item>;
    /// Adds or replaces a field.
    fn set(&mut self, key: &str, value: impl ToString, place: &Place);
    /// Adds or replaces a field that has no line of its own.
    fn note(&mut self, key: &str, value: impl ToString);

    /// Notes that a fact is true, if it holds.
    fn note_if(&mut self, key: &str, holds: bool) {
        if holds {
            self.note(key, true);
        }
    }

    fn field(&self, path: &str) -> Option<&Item> {
        self.each(path).pop().filter(|item| item.value != "null")
    }

    /// The first of these fields that is present.
    fn first_field(&self, paths: &[&str]) -> Option<&Item> {
        paths.iter().find_map(|path| self.field(path))
    }

    /// The value of a field; empty if it is missing.
    fn word(&self, path: &str) -> &str {
        self.field(path).map_or("", |item| &item.value)
    }

    fn has(&self, path: &str) -> bool {
        self.field(path).is_some()
    }

    fn lists(&self, path: &str, value: &str) -> bool {
        self.each(path).iter().any(|item| item.value == value)
    }

    fn integer(&self, path: &str) -> Option<usize> {
        self.word(path).parse::<u16>().ok().map(usize::from)
    }

    fn id(&self) -> &str {
        self.word("metadata.name")
    }

    fn replicas(&self) -> usize {
        self.integer("replicas").unwrap_or(1)
    }
}

impl Fields for Item {
    fn each(&self, path: &str) -> Vec<&Item> {
        path.split('.').fold(vec![self], |found, key| {
            let inside = found.into_iter().flat_map(|item| &item.items);
            inside.filter(|item| item.key == key).collect()
        })
    }

    fn set(&mut self, key: &str, value: impl ToString, place: &Place) {
        self.items.retain(|item| item.key != key);
        self.items.push(Item::at(key, &value.to_string(), place));
    }

    fn note(&mut self, key: &str, value: impl ToString) {
        let place = self.place.clone();
        self.set(key, value, &place);
    }
}

/// All objects by kind.
pub(super) struct Objects<'a>(BTreeMap<&'a str, Vec<&'a Item>>);

impl<'a> Objects<'a> {
    pub fn new(all: &'a [Item]) -> Objects<'a> {
        let mut kinds: BTreeMap<&str, Vec<&Item>> = BTreeMap::new();
        for object in all {
            kinds.entry(object.word("kind")).or_default().push(object);
        }
        Objects(kinds)
    }

    pub fn of(&self, kind: &str) -> &[&'a Item] {
        self.0.get(kind).map_or(&[], Vec::as_slice)
    }

    /// The objects of a kind in the namespace of another one.
    pub fn near(&self, kind: &str, other: &Item) -> Vec<&'a Item> {
        let all = self.of(kind).iter().copied();
        all.filter(|one| share_namespace(one, other)).collect()
    }

    pub fn named(&self, kind: &str, name: &str, other: &Item) -> Option<&'a Item> {
        let mut all = self.of(kind).iter().copied();
        all.find(|one| one.id() == name && share_namespace(one, other))
    }
}

/// An object without a namespace, or with a placeholder for it, can be applied to any.
pub(super) fn share_namespace(a: &Item, b: &Item) -> bool {
    let [a, b] = [a, b].map(|object| object.word("metadata.namespace"));
    a == b
        || [a, b]
            .iter()
            .any(|name| name.is_empty() || is_unfilled(name))
}

pub(super) fn label<'a>(object: &'a Item, key: &str) -> Option<&'a str> {
    object.field("metadata.labels")?.text(key)
}

/// Whether a label selector, or a plain map of labels, selects an object or a pod template.
pub(super) fn selects(selector: &Item, object: &Item) -> bool {
    selector.items.iter().all(|term| match term.key.as_str() {
        "matchLabels" => selects(term, object),
        "matchFields" => term.lists("values", object.id()) == (term.word("operator") == "In"),
        "matchExpressions" => {
            let value = label(object, term.word("key"));
            let is_listed = value.is_some_and(|value| term.lists("values", value));
            match term.word("operator") {
                "In" => is_listed,
                "NotIn" => !is_listed,
                "DoesNotExist" => value.is_none(),
                _ => value.is_some(),
            }
        }
        key => label(object, key) == Some(&term.value),
    })
}

/// The name of an object without a domain or the signs of a placeholder.
pub(super) fn short(name: &str) -> String {
    free_name(name, "unnamed", |_| false).replace('_', "-")
}

/// The runs of letters in a name.
pub(super) fn words(name: &str) -> impl Iterator<Item = &str> {
    let parts = name.split(|c: char| !c.is_ascii_alphabetic());
    parts.filter(|word| !word.is_empty())
}

/// Of alternative manifests, those for production are imported.
pub(super) fn is_production(path: &str) -> bool {
    words(path).any(|word| ["prod", "production", "prd"].contains(&word))
}

/// Assumptions by key, so that one message names everything that it applies to.
#[derive(Default)]
pub(super) struct Doubts(BTreeMap<&'static str, BTreeSet<String>>);

impl Doubts {
    pub fn assume_about(&mut self, key: &'static str, name: impl ToString) {
        self.0.entry(key).or_default().insert(name.to_string());
    }

    pub fn joined(self) -> impl Iterator<Item = (&'static str, String)> {
        self.0.into_iter().map(|(key, names)| {
            let more = (names.len() > MAX_NAMED).then(|| format!("+{}", names.len() - MAX_NAMED));
            let named = Vec::from_iter(names.into_iter().take(MAX_NAMED).chain(more));
            (key, named.join(", "))
        })
    }
}

/// Whether a tool or a person is meant to fill a text in.
pub(super) fn is_unfilled(text: &str) -> bool {
    text.contains(['$', '{', '<', '%']) || text.contains("__")
}

/// A quantity such as `512Mi` or `100m` as a number.
pub(super) fn bytes(quantity: &str) -> Option<f64> {
    let number = quantity.trim_end_matches(char::is_alphabetic);
    let unit = &quantity[number.len()..];
    let power = |units: [&str; 6], base: f64| {
        let power = units.iter().position(|one| *one == unit)?;
        Some(std::iter::repeat_n(base, power).product::<f64>())
    };
    let factor = power(["", "k", "M", "G", "T", "P"], 1000.0)
        .or_else(|| power(["", "Ki", "Mi", "Gi", "Ti", "Pi"], 1024.0))
        .or((unit == "m").then_some(0.001))?;
    Some(number.parse::<f64>().ok()? * factor)
}

/// Whether a member of a list is a quoted text that goes on over several lines.
fn is_continued(place: &Place) -> bool {
    let text = place.text();
    text.starts_with(['"', '\'']) && text.contains('\n') && !text.contains("\\n")
}

/// A value with the line breaks that [`line_at`] counts.
pub(super) fn as_written(item: &Item) -> &str {
    match is_continued(&item.place) {
        true => item.place.text(),
        false => &item.value,
    }
}

/// The place of a line of the value at `place`, if its lines are those of the file.
pub(super) fn line_at(place: &Place, index: usize) -> Place {
    let Place { source, span } = place;
    let after_key = source.text[span.end..]
        .trim_start_matches(' ')
        .strip_prefix(':');
    if after_key
        .unwrap_or(place.text())
        .trim_start()
        .starts_with('|')
    {
        source.unquoted(place.line() + 1 + index)
    } else if is_continued(place) || span.len() == source.text.len() {
        source.unquoted(place.line() + index)
    } else {
        place.clone()
    }
}
