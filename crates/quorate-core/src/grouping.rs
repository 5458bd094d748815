//! Sets and maps that keep the order of first appearance. The search is linear, because the lists
//! are short and their items need only be comparable.

/// Appends an item unless the list has it.
pub fn push_new<T: PartialEq>(list: &mut Vec<T>, item: T) {
    if !list.contains(&item) {
        list.push(item);
    }
}

/// The items without repetitions.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        push_new(&mut kept, item);
    }
    kept
}

/// The values of each key.
pub fn grouped<K: PartialEq, V>(pairs: impl IntoIterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut groups = Vec::new();
    for (key, value) in pairs {
        group_entry(&mut groups, key).push(value);
    }
    groups
}

/// The members of the group with this key. A new key gets an empty group at the end.
pub fn group_entry<K: PartialEq, V>(groups: &mut Vec<(K, Vec<V>)>, key: K) -> &mut Vec<V> {
    let existing = groups.iter().position(|(other, _)| *other == key);
    let index = existing.unwrap_or_else(|| {
        groups.push((key, Vec::new()));
        groups.len() - 1
    });
    &mut groups[index].1
}

/// The index of an item in a list. A new item is appended.
pub fn find_or_push<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    let existing = list.iter().position(|other| *other == item);
    existing.unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}

/// Adds `amount` to the sum with this key. A new key is appended.
#[inline]
pub fn add_to_entry<K: PartialEq>(sums: &mut Vec<(K, f64)>, key: K, amount: f64) {
    match sums.iter_mut().find(|(other, _)| *other == key) {
        Some((_, sum)) => *sum += amount,
        None => sums.push((key, amount)),
    }
}
