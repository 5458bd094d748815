//! Filters for the rules of cluster managers: how groups, clones and constraints relate resources.

use super::language::texts;
use crate::configuration::formats::hosts_of_slurm;
use minijinja::{Environment, Value};
use std::collections::{BTreeMap, BTreeSet};

/// Adds `enclosing`, `colocated`, `preceding` and `hostlist`.
pub(super) fn add_filters(environment: &mut Environment<'static>) {
    environment.add_filter("enclosing", |ids: Value, files: Vec<Value>| {
        reach(texts(&ids), containment(&files))
    });
    environment.add_filter("colocated", colocated);
    environment.add_filter("preceding", preceding);
    environment.add_filter("hostlist", |lists: Value| {
        hostlist(&lists).unwrap_or_default()
    });
}

/// The names in lists such as `n[1-3],login`; none if one is malformed or there are too many.
fn hostlist(lists: &Value) -> Option<Vec<String>> {
    let names = hosts_of_slurm(&texts(lists).join(","))?;
    Some(names.into_iter().filter(|name| !name.is_empty()).collect())
}

fn field(table: &Value, key: &str) -> String {
    texts(&table.get_attr(key).unwrap_or_default()).join(" ")
}

fn sections(files: &[Value], key: &str) -> Vec<Value> {
    let lists = files
        .iter()
        .filter_map(|file| file.get_attr(key).ok()?.try_iter().ok());
    lists.flatten().collect()
}

/// The ids in a list, without their roles and actions.
fn ids(list: &str) -> Vec<String> {
    let ids = list
        .split_whitespace()
        .filter_map(|word| word.split(':').next());
    ids.map(|id| id.trim_matches(['(', ')', '[', ']']).to_owned())
        .collect()
}

fn neighbours(ids: &[String]) -> impl Iterator<Item = (String, String)> {
    ids.windows(2)
        .map(|pair| (pair[0].clone(), pair[1].clone()))
}

/// Each resource with the group or clone around it.
fn containment(files: &[Value]) -> Vec<(String, String)> {
    let mut pairs = Vec::new();
    for outer in ["group_all", "clone_all", "ms_all", "bundle_all"]
        .iter()
        .flat_map(|key| sections(files, key))
    {
        let members = ids(&field(&outer, "value")).into_iter();
        pairs.extend(members.map(|id| (id, field(&outer, "name"))));
    }
    pairs
}

/// These vertices and all to which edges lead from them.
fn reach<T: Ord>(mut pending: Vec<T>, edges: Vec<(T, T)>) -> Vec<T> {
    let mut next: BTreeMap<T, Vec<T>> = BTreeMap::new();
    for (from, to) in edges {
        next.entry(from).or_default().push(to);
    }
    let mut found = BTreeSet::new();
    while let Some(one) = pending.pop() {
        pending.extend(next.remove(&one).unwrap_or_default());
        found.insert(one);
    }
    Vec::from_iter(found)
}

/// These resources and all that groups and colocations tie to them, directly or not.
fn colocated(start: Value, files: Vec<Value>) -> Vec<String> {
    let mut pairs = containment(&files);
    for constraint in sections(&files, "colocation_all") {
        if !field(&constraint, "score").starts_with('-') {
            pairs.extend(neighbours(&ids(&field(&constraint, "member_all"))));
        }
    }
    let both_ways = pairs
        .into_iter()
        .flat_map(|(a, b)| [(b.clone(), a.clone()), (a, b)]);
    reach(texts(&start), both_ways.collect())
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Starting(String),
    Started(String),
}

/// The resources that must have started before one of these starts.
fn preceding(start: Value, files: Vec<Value>) -> Vec<String> {
    use Event::{Started, Starting};
    let groups = sections(&files, "group_all");
    let mut chains = Vec::from_iter(groups.iter().map(|group| ids(&field(group, "value"))));
    for order in sections(&files, "order_all") {
        let members = field(&order, "member_all");
        let mut chain = ids(&members);
        if members.contains(":stop") || members.contains(":demote") {
            chain.reverse();
        }
        chains.push(chain);
    }
    let mut waits = Vec::new();
    for (first, then) in chains.iter().flat_map(|chain| neighbours(chain)) {
        waits.push((Starting(then), Started(first.clone())));
        waits.push((Started(first.clone()), Starting(first)));
    }
    for (inner, outer) in containment(&files) {
        waits.push((Starting(inner.clone()), Starting(outer.clone())));
        waits.push((Started(outer), Started(inner.clone())));
        waits.push((Started(inner.clone()), Starting(inner)));
    }
    let events = reach(texts(&start).into_iter().map(Starting).collect(), waits);
    let started = events.into_iter().filter_map(|event| match event {
        Started(id) => Some(id),
        Starting(_) => None,
    });
    started.collect()
}
