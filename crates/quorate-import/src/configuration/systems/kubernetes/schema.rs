//! Fields that the API server refuses or drops, by the types in `models/kubernetes/schema.toml`.

use super::objects::{Fields, bytes, is_unfilled};
use crate::configuration::item::Item;
use crate::data;
use crate::scenario::nearest;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The most flaws that are looked for in one object.
const MAX_FLAWS: usize = 20;

#[derive(Default, Deserialize)]
struct Schema {
    kinds: BTreeMap<String, String>,
    types: BTreeMap<String, String>,
}

static SCHEMA: LazyLock<Schema> = LazyLock::new(|| {
    data::files("schema.toml")
        .find(|file| file.folder == "kubernetes")
        .map(data::File::parse)
        .unwrap_or_default()
});

struct Declaration<'a> {
    name: &'a str,
    kind: &'a str,
    is_list: bool,
    is_required: bool,
}

fn declarations(text: &str) -> impl Iterator<Item = Declaration<'_>> {
    text.split_whitespace().map(|word| {
        let (name, kind) = word.split_once(':').unwrap_or((word, "string"));
        Declaration {
            name: name.trim_end_matches('!'),
            kind: kind.trim_matches(['[', ']']),
            is_list: kind.starts_with('['),
            is_required: name.ends_with('!'),
        }
    })
}

/// One item for each flaw. Its value has only words of the schema, so it may be printed.
pub(super) fn flaws(object: &Item) -> Vec<Item> {
    let group = object
        .word("apiVersion")
        .split_once('/')
        .map_or("", |(group, _)| group);
    let mut found = Vec::new();
    let exact = format!("{}/{}", object.word("apiVersion"), object.word("kind"));
    if let Some(kind) = SCHEMA
        .kinds
        .get(&format!("{group}/{}", object.word("kind")))
        .or(SCHEMA.kinds.get(&exact))
        && object.has("apiVersion")
    {
        check(object, kind, &mut found);
    }
    found
}

fn check(section: &Item, kind: &str, found: &mut Vec<Item>) {
    let Some(text) = SCHEMA.types.get(kind) else {
        return;
    };
    let (known, mut seen) = (Vec::from_iter(declarations(text)), BTreeSet::new());
    for item in section.items.iter().filter(|item| !is_unfilled(&item.key)) {
        if found.len() >= MAX_FLAWS {
            return;
        }
        let Some(field) = known.iter().find(|one| one.name == item.key) else {
            found.extend(unknown(item, &known));
            continue;
        };
        let is_repeated = !seen.insert(field.name) && after_key(item).is_some();
        if is_repeated {
            found.push(Item::at("repeated_field", field.name, &item.place));
        } else if let Some(wanted) = expected(item, field) {
            found.push(Item::at(
                "wrong_type",
                &format!("`{}` takes {wanted}", field.name),
                &item.place,
            ));
        } else if !item.items.is_empty() {
            check(item, field.kind, found);
        }
    }
    if !section.items.iter().any(|item| is_unfilled(&item.key)) {
        let missing = known
            .iter()
            .filter(|one| one.is_required && !seen.contains(one.name));
        found.extend(missing.map(|one| Item::at("missing_field", one.name, &section.place)));
    }
}

fn unknown(item: &Item, known: &[Declaration<'_>]) -> Option<Item> {
    let names = || known.iter().map(|one| one.name);
    let meant = names().find(|name| name.eq_ignore_ascii_case(&item.key.replace(['-', '_'], "")));
    let mut everywhere = SCHEMA.types.values().flat_map(|text| declarations(text));
    let what = match meant.or_else(|| nearest::slip(&item.key, names())) {
        Some(meant) => format!("a misspelling of `{meant}`"),
        None if everywhere.any(|one| one.name == item.key) => {
            format!("`{}` where it does not belong", item.key)
        }
        None if names().any(|name| name == "*") => return None,
        None => "an unknown field".to_owned(),
    };
    // Kustomize adds fields that have no line of their own.
    (after_key(item).is_some() || is_list_member(item))
        .then(|| Item::at("unknown_field", &what, &item.place))
}

/// The text after `key:`, unless the item is a member of a list.
fn after_key(item: &Item) -> Option<&str> {
    let rest = item.place.source.text[item.place.span.end..]
        .trim_start_matches(' ')
        .strip_prefix(':')?;
    (item.place.text().trim_matches(['"', '\'']) == item.key).then(|| rest.trim_start())
}

fn is_list_member(item: &Item) -> bool {
    let before = item.place.source.text[..item.place.span.start].trim_end_matches(' ');
    // All fields of an inline patch have the place of its key or its text.
    let is_key = item.place.source.text[item.place.span.end..]
        .trim_start_matches(' ')
        .starts_with(':');
    !is_key && !item.place.text().starts_with('|') && before.ends_with(['-', '['])
}

fn is_unquoted_literal(item: &Item) -> bool {
    let written = after_key(item).unwrap_or(item.place.text());
    let is_number = item.number().is_some_and(f64::is_finite);
    let is_boolean =
        ["true", "false", "yes", "no", "on", "off"].contains(&item.value.to_lowercase().as_str());
    (is_number || is_boolean) && written.starts_with(&item.value)
}

/// What a field takes, if it has something else.
fn expected(item: &Item, field: &Declaration<'_>) -> Option<String> {
    let (value, is_scalar) = (item.value.as_str(), item.items.is_empty());
    let is_blank =
        |one: &Item| one.items.is_empty() && ["", "~", "null"].contains(&one.value.as_str());
    // `{{ name }}` and `{NAME}` are read as mappings without values.
    if field.kind == "any"
        || is_unfilled(value)
        || is_blank(item)
        || !is_scalar && item.items.iter().all(is_blank)
    {
        return None;
    }
    let is_mapping = field.kind == "map" || SCHEMA.types.contains_key(field.kind);
    let is_number = value.starts_with(|c: char| c.is_ascii_digit());
    let wanted = match field.kind {
        _ if field.is_list && after_key(item).is_some() => "a list",
        _ if !field.is_list && is_list_member(item) => "no list",
        _ if is_mapping && is_scalar => "a mapping",
        _ if !is_mapping && !is_scalar => "a single value",
        "string" if is_unquoted_literal(item) => "a string, so numbers and booleans need quotes",
        "map"
            if item
                .items
                .iter()
                .any(|one| is_unquoted_literal(one) || !one.items.iter().all(is_blank)) =>
        {
            "only strings as values"
        }
        "int"
            if is_number
                && after_key(item).is_some()
                && !value.starts_with("0o")
                && !is_unquoted_literal(item) =>
        {
            "a number without quotes or unit"
        }
        "size" if is_number && bytes(value).is_none() => "a quantity such as 512Mi",
        words
            if words.contains('|')
                && !words.split('|').any(|word| word == value)
                && !value.contains('_') =>
        {
            return Some(format!("one of {}", words.replace('|', ", ")));
        }
        _ => return None,
    };
    Some(wanted.to_owned())
}
