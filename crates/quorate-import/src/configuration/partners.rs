//! Which sections of several hosts are about the same thing.

use super::item::Item;
use super::machines::{bare, dedup};
use std::collections::BTreeSet;

/// Sections of several hosts that have the same name, by whom they belong to: instances of keepalived
/// with an address in common are one router. Those that share none with anybody are held against each
/// other, as one of them may have the wrong address.
pub fn together<'a, T>(all: Vec<T>, section: impl Fn(&T) -> &'a Item) -> Vec<Vec<T>> {
    let mut groups: Vec<(BTreeSet<String>, Vec<T>)> = Vec::new();
    for one in all {
        let lists = section(&one).all("virtual_ipaddress");
        let lines = lists.flat_map(|list| &list.items);
        let mut addresses: BTreeSet<String> = lines
            .filter_map(|line| line.words().next().map(bare))
            .collect();
        let mut members = vec![one];
        let (same, others) = (groups.into_iter())
            .partition::<Vec<_>, _>(|(known, _)| !known.is_disjoint(&addresses));
        groups = others;
        for (known, others) in same {
            addresses.extend(known);
            members.splice(0..0, others);
        }
        groups.push((addresses, members));
    }
    let (alone, mut found): (Vec<_>, Vec<_>) = (groups.into_iter())
        .map(|(_, members)| members)
        .partition(|members| members.len() == 1);
    let alone: Vec<T> = alone.into_iter().flatten().collect();
    if !alone.is_empty() {
        found.push(alone);
    }
    found
}

/// Adds a set of machines to disjoint groups, and joins those that it overlaps.
pub fn connect(groups: &mut Vec<Vec<usize>>, members: Vec<usize>) {
    let overlaps = |group: &Vec<usize>| group.iter().any(|one| members.contains(one));
    let at = groups.iter().position(overlaps).unwrap_or(groups.len());
    let mut joined: Vec<usize> = groups
        .extract_if(.., |group| overlaps(group))
        .flatten()
        .collect();
    joined.extend(members);
    dedup(&mut joined);
    if !joined.is_empty() {
        groups.insert(at, joined);
    }
}
