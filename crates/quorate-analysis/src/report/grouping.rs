//! Numbers the items of a list in order of first appearance.

/// The index of an item in a list. A new item is appended.
pub(crate) fn find_or_push<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    let existing = list.iter().position(|other| *other == item);
    existing.unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}
