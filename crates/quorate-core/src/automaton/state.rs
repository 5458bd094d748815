//! The whole state of a model: node sets and counters.
//!
//! Flat vectors, so that cloning a state (splitting), hashing it (solving) and
//! comparing it (exploring) need no help from the automata.

use super::mix::mixed;
use super::{Node, NodeSet};
use crate::sort::Sort;
use std::hash::{Hash, Hasher};

/// A node set variable. Public ones are the signals of the scenario language.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SetId(pub u32);

/// One node set variable for each node, e.g. the view that a member has.
#[derive(Clone, Copy, Debug)]
pub struct Sets(pub u32);

impl Sets {
    /// The variables of these nodes.
    #[doc(hidden)]
    pub fn of<const W: usize>(self, nodes: NodeSet<W>) -> impl Iterator<Item = SetId> {
        nodes.iter().map(move |node| self.at(node))
    }

    /// The variable of one node.
    #[inline]
    pub fn at(self, node: Node) -> SetId {
        SetId(self.0 + u32::from(node.0))
    }
}

/// A counter variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counter(pub u32);

/// An integer signal: a counter that other automata and expressions can read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Level {
    /// Where its value is kept.
    pub counter: Counter,
    /// An empty set whose readers are scheduled when the counter changes.
    pub changed: SetId,
}

/// A row of counters, usually one for each node.
#[derive(Clone, Copy, Debug)]
pub struct Counters(pub u32);

impl Counters {
    /// The counter of one node.
    #[inline]
    pub fn at(self, node: Node) -> Counter {
        Counter(self.0 + u32::from(node.0))
    }

    /// The counter with this index.
    #[inline]
    pub fn nth(self, index: usize) -> Counter {
        Counter(self.0 + index as u32)
    }
}

/// The variables of a model. The armed timers are kept by the engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State<const W: usize> {
    pub(super) sets: Vec<NodeSet<W>>,
    pub(super) counters: Vec<u64>,
}

impl<const W: usize> Hash for State<W> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(mixed(&self.sets, NodeSet::words));
        hasher.write_u64(mixed(&self.counters, |counter| [counter]));
    }
}

impl<const W: usize> State<W> {
    /// A state of zeros for a model with so many variables.
    pub fn new(sets: usize, counters: usize) -> Self {
        State {
            sets: vec![NodeSet::EMPTY; sets],
            counters: vec![0; counters],
        }
    }

    /// Back to zeros, keeping the memory.
    pub fn clear(&mut self) {
        self.sets.fill(NodeSet::EMPTY);
        self.counters.fill(0);
    }

    /// Copies another state of the same model without allocating.
    pub fn copy_from(&mut self, other: &State<W>) {
        self.sets.clone_from(&other.sets);
        self.counters.clone_from(&other.counters);
    }

    /// Bytes that its variables take.
    pub fn bytes(&self) -> usize {
        size_of_val(&self.sets[..]) + size_of_val(&self.counters[..])
    }

    /// Invariants under a permutation of nodes: the sorted set sizes and counter values.
    pub fn without_names(&self) -> (Vec<usize>, Vec<u64>) {
        let mut sizes: Vec<usize> = self.sets.iter().map(|set| set.len()).collect();
        let mut counters = self.counters.clone();
        sizes.order();
        counters.order();
        (sizes, counters)
    }

    /// Overwrites a set outside a step; no reader is scheduled.
    pub fn replace_set(&mut self, id: SetId, value: NodeSet<W>) {
        self.sets[id.0 as usize] = value;
    }

    /// Overwrites a counter outside a step.
    pub fn replace_counter(&mut self, id: Counter, value: u64) {
        self.counters[id.0 as usize] = value;
    }

    /// The values of all node set variables, in the order of their numbers.
    pub fn sets(&self) -> &[NodeSet<W>] {
        &self.sets
    }

    /// Calls `visit` with the index of each set that differs in `other`.
    #[doc(hidden)]
    pub fn each_difference(&self, other: &State<W>, mut visit: impl FnMut(usize)) {
        const ROW: usize = 16;
        let (ours, theirs) = (&self.sets[..], &other.sets[..]);
        for first in (0..ours.len()).step_by(ROW) {
            if let (Some(ours), Some(theirs)) = (
                ours[first..].first_chunk::<ROW>(),
                theirs[first..].first_chunk::<ROW>(),
            ) {
                let mut differences = NodeSet::EMPTY;
                for index in 0..ROW {
                    differences |= ours[index] ^ theirs[index];
                }
                if differences.is_empty() {
                    continue;
                }
            }
            for index in first..ours.len().min(first + ROW) {
                if ours[index] != theirs[index] {
                    visit(index);
                }
            }
        }
    }

    /// The values of all counters.
    pub fn counters(&self) -> &[u64] {
        &self.counters
    }

    /// Sets and counters, for changes outside a step.
    #[inline]
    #[doc(hidden)]
    pub fn variables_mut(&mut self) -> (&mut [NodeSet<W>], &mut [u64]) {
        (&mut self.sets, &mut self.counters)
    }

    /// The value of a node set variable.
    #[inline]
    pub fn set(&self, id: SetId) -> NodeSet<W> {
        self.sets[id.0 as usize]
    }

    /// Whether the node is in the set. Avoids copying a wide set.
    #[inline]
    pub fn has(&self, id: SetId, node: Node) -> bool {
        self.sets[id.0 as usize].contains(node)
    }

    /// The number of members of a set.
    #[inline]
    pub fn size(&self, id: SetId) -> usize {
        self.sets[id.0 as usize].len()
    }

    /// The value of a counter.
    #[inline]
    pub fn counter(&self, id: Counter) -> u64 {
        self.counters[id.0 as usize]
    }
}
