//! Kubernetes manifests in YAML or JSON: one item `object` for each document or member of a list.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::syntax::yaml;
use std::ops::Range;
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is: |looks: &Looks<'_>| {
        // `kubectl get` prints the `kind` of a list after its items.
        let is_list = looks.key(&["apiVersion"]) && looks.key(&["items"]);
        looks.is_manifest() || is_list || is_kustomization(looks.name)
    },
    read,
    ..Format::named("kubernetes", "Kubernetes manifests")
};

/// The memory that the documents of one file may take, after the expansion of aliases.
const MAX_BYTES: usize = 64 << 20;

pub fn is_kustomization(name: &str) -> bool {
    ["kustomization.yaml", "kustomization.yml", "Kustomization"].contains(&name)
}

/// A document that cannot be parsed becomes an item `unread`. It is a finding only for wrong indentation,
/// because kubectl's parser is more lenient and many manifests pass through `envsubst` first.
fn read(source: &Arc<Source>) -> Reading {
    let (mut found, mut size) = (Vec::new(), 0);
    for span in documents(&source.text) {
        let text = &source.text[span.clone()];
        if text
            .lines()
            .any(|line| line == "kind: CustomResourceDefinition")
        {
            continue;
        }
        let unread = Item::new("unread", "", source, span.start..span.start);
        if size > MAX_BYTES {
            found.push(unread);
            break;
        }
        // Editors leave these at the ends of lines. The blanks have the same length.
        let plain = text.replace(['\u{2028}', '\u{2029}'], "   ");
        let (mut items, problems) = yaml::read(&Source::new("", "", plain));
        size += relocate(&mut items, &|inner| {
            Place::new(source, span.start + inner.start..span.start + inner.end)
        });
        if let Some(problem) = problems
            .iter()
            .find(|one| !one.message.starts_with("duplicate"))
        {
            let is_certain = contains_any(&problem.message, &[
                "mapping values are not allowed",
                "did not find expected key",
                "simple key expect",
                "did not find expected '-'",
            ])
                // These end a line in YAML 1.1, which kubectl reads.
                && !text.contains(['\u{85}', '\u{2028}', '\u{2029}'])
                && !contains_any(text, &["{{", "{%", "${", "<%", "..."]);
            let place = source.unquoted(unread.place.line() + problem.place.line() - 1);
            found.push(unread.with(Vec::from_iter(
                is_certain.then(|| Item::at("invalid_yaml", "", &place)),
            )));
            continue;
        }
        let objects = match items.iter().any(|item| item.key == "items") {
            true => (items.into_iter().filter(|item| item.key == "items"))
                .map(|item| item.items)
                .collect(),
            false => vec![items],
        };
        for items in objects {
            if let Some(head) = items
                .iter()
                .find(|item| item.key == "kind")
                .or(items.first())
            {
                found.push(Item::at("object", "", &head.place).with(items));
            }
        }
    }
    (found, Vec::new())
}

fn documents(text: &str) -> Vec<Range<usize>> {
    let mut start = text.len() - text.trim_start_matches('\u{feff}').len();
    let mut found = Vec::new();
    for (at, mark) in text.match_indices("\n---") {
        if text[at + mark.len()..].starts_with(char::is_whitespace) {
            found.push(start..at + 1);
            start = at + 1;
        }
    }
    found.push(start..text.len());
    found
}

/// Moves items that were read from a part of a file to their places in it. Returns their size in bytes.
pub fn relocate(items: &mut [Item], place: &dyn Fn(&Range<usize>) -> Place) -> usize {
    let size = |item: &mut Item| {
        item.place = place(&item.place.span);
        size_of::<Item>() + item.key.len() + item.value.len() + relocate(&mut item.items, place)
    };
    items.iter_mut().map(size).sum()
}
