//! Node sets that are computed from lists.

use crate::automaton::{Node, NodeSet};
use std::cmp::Reverse;

/// The union of one set for each item.
#[inline]
pub(crate) fn union_of<T, const W: usize>(
    items: impl IntoIterator<Item = T>,
    set: impl Fn(T) -> NodeSet<W>,
) -> NodeSet<W> {
    let sets = items.into_iter().map(set);
    sets.fold(NodeSet::EMPTY, |all, set| all | set)
}

/// The first `count` nodes of `order` that are in `among`.
pub(crate) fn first_listed<const W: usize>(
    order: &[Node],
    among: NodeSet<W>,
    count: usize,
) -> NodeSet<W> {
    let inside = order.iter().filter(|node| among.contains(**node));
    inside.take(count).copied().collect()
}

/// The first of the `nodes` with the largest `size`. `max_by_key` would return the last.
pub(crate) fn first_largest<const W: usize>(
    nodes: NodeSet<W>,
    size: impl Fn(Node) -> usize,
) -> Option<Node> {
    nodes.iter().min_by_key(|node| Reverse(size(*node)))
}

/// The position in `order` of each of a scenario's nodes; 0 for those that it does not list.
pub(crate) fn positions_of(order: &[Node], node_count: usize) -> Vec<usize> {
    let mut positions = vec![0; node_count];
    for (position, node) in order.iter().enumerate() {
        positions[node.index()] = position;
    }
    positions
}
