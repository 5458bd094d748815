//! Grouping and deduplication in order of first appearance. The search is linear, because the
//! lists of a report are short and their items need only be comparable.

/// The items without repetitions.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        find_or_push(&mut kept, item);
    }
    kept
}

/// The index of an item in a list. A new item is appended.
pub(crate) fn find_or_push<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    let existing = list.iter().position(|other| *other == item);
    existing.unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}

/// The members of the group with this key. A new key gets an empty group at the end.
pub fn group_entry<K: PartialEq, V>(groups: &mut Vec<(K, Vec<V>)>, key: K) -> &mut Vec<V> {
    let existing = groups.iter().position(|(other, _)| *other == key);
    let index = existing.unwrap_or_else(|| {
        groups.push((key, Vec::new()));
        groups.len() - 1
    });
    let (_, members) = &mut groups[index];
    members
}
