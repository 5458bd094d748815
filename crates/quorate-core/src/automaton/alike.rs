//! Symmetry between nodes.
//!
//! If every automaton, service and tally treats two nodes the same, swapping them gives an
//! equivalent state, and an engine that enumerates states needs only one of the two. An automaton
//! declares distinctions with [`Alike::tell_apart`]. By default it declares nothing, and all nodes
//! are distinct.

use super::{Counter, Counters, Node, NodeSet, SetId, Timers};
use std::collections::BTreeMap;

/// The symmetry classes of the nodes, and the variables that refer to single nodes.
#[derive(Clone, Debug)]
pub struct Alike<const W: usize> {
    /// The symmetry class of each node.
    class_of: Vec<usize>,
    /// The sets that change.
    pub sets: Vec<SetId>,
    /// The timers of single nodes.
    pub timers: Vec<Timers>,
    /// Queues of node indices: the counter with the length, and the entries from first to last.
    pub queues: Vec<(Counter, Counters)>,
}

impl<const W: usize> Alike<W> {
    /// One class with all nodes.
    pub fn all(nodes: usize) -> Self {
        Alike {
            class_of: vec![0; nodes],
            sets: Vec::new(),
            timers: Vec::new(),
            queues: Vec::new(),
        }
    }

    /// Splits each class into the nodes inside and outside the set.
    pub fn tell_apart(&mut self, set: NodeSet<W>) {
        self.tell_apart_by(|node| usize::from(set.contains(node)));
    }

    /// Splits each class by the value of `mark`.
    pub fn tell_apart_by(&mut self, mark: impl Fn(Node) -> usize) {
        let mut numbers = BTreeMap::new();
        for (index, class) in self.class_of.iter_mut().enumerate() {
            let next = numbers.len();
            *class = *numbers
                .entry((*class, mark(Node(index as u16))))
                .or_insert(next);
        }
    }

    /// The classes with more than one node, each in ascending order.
    pub fn classes(&self) -> Vec<Vec<Node>> {
        let mut classes: BTreeMap<usize, Vec<Node>> = BTreeMap::new();
        for (index, class) in self.class_of.iter().enumerate() {
            classes.entry(*class).or_default().push(Node(index as u16));
        }
        classes
            .into_values()
            .filter(|class| class.len() > 1)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_classes_never_merge_again() {
        let mut alike = Alike::<1>::all(6);
        alike.tell_apart([0, 1, 2].map(Node).into_iter().collect());
        alike.tell_apart([2, 3].map(Node).into_iter().collect());
        alike.tell_apart(NodeSet::EMPTY);
        let classes = alike.classes();
        assert_eq!(classes, [vec![Node(0), Node(1)], vec![Node(4), Node(5)]]);
    }
}
