//! Spellings that mean the same node or the same cause.

use crate::diagnostic::Diagnostic;
use crate::history::read::examples;
use crate::history::time::folded;
use crate::sort::Sort;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Names in an order that does not depend on the order of rows or files.
pub(super) struct Unified {
    pub names: Vec<String>,
    /// For each spelling, the index of its name.
    pub indices: Vec<u32>,
}

/// Causes that differ only in case, accents or a full stop are one.
pub(super) fn causes(spellings: &[String]) -> Unified {
    let key = |name: &String| folded(name.trim_end_matches('.')).collect();
    let keys: Vec<String> = spellings.iter().map(key).collect();
    unified(spellings, keys.iter().map(String::as_str))
}

/// Host names that differ only in case, or in whether they have the domain, are one node. Those in
/// different domains are not: `db1.east` and `db1.west`.
pub(super) fn nodes(spellings: &[String], diagnostics: &mut Vec<Diagnostic>) -> Unified {
    let lowercase = |name: &String| name.trim_end_matches('.').to_lowercase();
    let lowercase: Vec<String> = spellings.iter().map(lowercase).collect();
    let mut longest: BTreeMap<&str, &str> = BTreeMap::new();
    for name in &lowercase {
        let full_name = longest.entry(host(name)).or_insert(name);
        if name.len() > full_name.len() {
            *full_name = name;
        }
    }
    let is_part = |name: &str| {
        let rest = longest[host(name)].strip_prefix(name);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let distinct = lowercase.iter().filter(|name| !is_part(name));
    let distinct: BTreeMap<&str, &str> = distinct.map(|name| (host(name), name.as_str())).collect();
    let keys = lowercase.iter().map(|name| {
        if distinct.contains_key(host(name)) {
            name.as_str()
        } else {
            host(name)
        }
    });
    let nodes = unified(spellings, keys);

    let named = spellings.iter().zip(&nodes.indices);
    let mut respelled = named.map(|(spelling, index)| (spelling, &nodes.names[*index as usize]));
    if let Some((spelling, name)) = respelled.find(|(spelling, name)| spelling != name) {
        let note = Diagnostic::note("record-names-merged");
        diagnostics.push(note.value("names", examples([name.as_str(), spelling])));
    }
    if let Some((host, name)) = distinct.first_key_value() {
        let note = Diagnostic::note("record-names-apart");
        diagnostics.push(note.value("names", examples([longest[host], name])));
    }
    nodes
}

/// A name without its domain. IP addresses and names such as `rack.1` have none.
fn host(name: &str) -> &str {
    let is_domain = |rest: &str| rest.contains(char::is_alphabetic) && !rest.contains([' ', ':']);
    match name.split_once('.') {
        Some((host, rest)) if is_domain(rest) => host,
        _ => name,
    }
}

fn unified<'a>(spellings: &[String], keys: impl Iterator<Item = &'a str>) -> Unified {
    // Shorter keys first, so that `db2` comes before `db10`. The name is the shortest spelling,
    // preferably in small letters.
    let rank = |(index, key): (usize, &'a str)| {
        let spelling = &spellings[index];
        (key.len(), key, spelling.len(), Reverse(spelling), index)
    };
    let mut ranked: Vec<_> = keys.enumerate().map(rank).collect();
    ranked.order();
    let (mut names, mut indices) = (Vec::new(), vec![0; spellings.len()]);
    for same_key in ranked.chunk_by(|(_, a, ..), (_, b, ..)| a == b) {
        for (.., index) in same_key {
            indices[*index] = names.len() as u32;
        }
        let (.., preferred) = same_key[0];
        names.push(spellings[preferred].clone());
    }
    Unified { names, indices }
}
