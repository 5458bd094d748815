//! Sets of nodes as bit masks.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{BitAnd, BitAndAssign, BitOr, BitOrAssign, BitXor, BitXorAssign, Sub, SubAssign};

/// The largest number of nodes in one scenario.
pub const MAX_NODES: usize = 1024;

/// A node, as its index in the scenario (0 to 1023).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Node(pub u16);

impl Node {
    /// The index, for use in slices.
    #[inline]
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A set of nodes: `W` words of 64 bits. A cluster of up to 64 nodes uses
/// `NodeSet<1>`, which is one machine word, so it pays nothing for the limit of 1,024.
#[derive(Clone, Copy, Eq, PartialOrd, Ord)]
pub struct NodeSet<const W: usize>([u64; W]);

// Faster than the derived comparison of arrays, which is a function call.
impl<const W: usize> PartialEq for NodeSet<W> {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        let mut differences = 0;
        for word in 0..W {
            differences |= self.0[word] ^ other.0[word];
        }
        differences == 0
    }
}

// Hashing the array would also hash its length.
impl<const W: usize> Hash for NodeSet<W> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.into_iter().for_each(|word| hasher.write_u64(word));
    }
}

/// Words below this have their size in a table.
const SMALL: usize = 256;

static SIZES: [u8; SMALL] = sizes();

const fn sizes() -> [u8; SMALL] {
    let mut sizes = [0; SMALL];
    let mut word = 0;
    while word < SMALL {
        sizes[word] = word.count_ones() as u8;
        word += 1;
    }
    sizes
}

impl<const W: usize> NodeSet<W> {
    /// The set without members.
    pub const EMPTY: Self = NodeSet([0; W]);

    /// The set of one node.
    #[inline]
    pub fn single(node: Node) -> Self {
        let mut set = Self::EMPTY;
        set.insert(node);
        set
    }

    /// The set of the nodes `0..count`.
    pub fn first_n(count: usize) -> Self {
        (0..count).map(|i| Node(i as u16)).collect()
    }

    /// The set of the nodes with these indices.
    #[doc(hidden)]
    pub fn of_indices<'a>(indices: impl IntoIterator<Item = &'a usize>) -> Self {
        indices.into_iter().map(|i| Node(*i as u16)).collect()
    }

    /// The index of a node's word. The case `W == 1` avoids a bounds check in the hottest code.
    #[inline]
    fn word(node: Node) -> usize {
        if W == 1 { 0 } else { node.index() / 64 }
    }

    /// Adds a node.
    #[inline]
    pub fn insert(&mut self, node: Node) {
        self.0[Self::word(node)] |= 1 << (node.0 % 64);
    }

    /// Takes a node out.
    #[inline]
    pub fn remove(&mut self, node: Node) {
        self.0[Self::word(node)] &= !(1 << (node.0 % 64));
    }

    /// This set with `node` added.
    #[inline]
    pub fn with(mut self, node: Node) -> Self {
        self.insert(node);
        self
    }

    /// This set with `node` taken out.
    #[inline]
    pub fn without(mut self, node: Node) -> Self {
        self.remove(node);
        self
    }

    /// Whether the node is a member.
    #[inline]
    pub fn contains(&self, node: Node) -> bool {
        self.0[Self::word(node)] >> (node.0 % 64) & 1 == 1
    }

    /// Whether the set has no members.
    #[inline]
    pub fn is_empty(&self) -> bool {
        *self == Self::EMPTY
    }

    /// The number of members.
    #[inline]
    pub fn len(&self) -> usize {
        // A population count takes fifteen steps on baseline x86-64; the table covers most
        // clusters.
        if W == 1 && self.0[0] < SMALL as u64 {
            return usize::from(SIZES[self.0[0] as usize % SMALL]);
        }
        match W {
            1 => count_ones(&[self.0[0]]),
            _ => count_ones(&self.0),
        }
    }

    /// Whether every member is also in `other`.
    #[inline]
    pub fn is_subset(&self, other: Self) -> bool {
        (*self - other).is_empty()
    }

    /// Whether the two sets share a member.
    #[inline]
    pub fn intersects(&self, other: Self) -> bool {
        !(*self & other).is_empty()
    }

    /// The member with the lowest index.
    #[inline]
    pub fn first(&self) -> Option<Node> {
        let word = if W == 1 || self.0[0] != 0 {
            0
        } else {
            first_occupied(&self.0)
        };
        let bits = *self.0.get(word).filter(|bits| **bits != 0)?;
        Some(Node((word * 64) as u16 + bits.trailing_zeros() as u16))
    }

    /// The members for which the predicate holds.
    #[inline]
    pub fn filter(self, test: impl Fn(Node) -> bool) -> Self {
        let mut matching = Self::EMPTY;
        for node in self {
            matching.0[Self::word(node)] |= u64::from(test(node)) << (node.0 % 64);
        }
        matching
    }

    /// This set if `holds`, else the empty set.
    #[inline]
    pub fn when(self, holds: bool) -> Self {
        if holds { self } else { Self::EMPTY }
    }

    /// This set, or `default` if it is empty.
    #[doc(hidden)]
    #[inline]
    pub fn or(self, default: Self) -> Self {
        if self.is_empty() { default } else { self }
    }

    /// The first `count` members.
    pub fn at_most(self, count: usize) -> Self {
        self.iter().take(count).collect()
    }

    /// The set as bits, for keys: node 0 is the lowest bit of the first word.
    #[inline]
    pub fn words(self) -> [u64; W] {
        self.0
    }

    /// Like [`NodeSet::words`], without a copy.
    #[inline]
    #[doc(hidden)]
    pub fn as_words(&self) -> &[u64; W] {
        &self.0
    }

    /// Flips bits in one word.
    #[inline]
    #[doc(hidden)]
    pub fn flip(&mut self, word: usize, bits: u64) {
        self.0[word] ^= bits;
    }

    /// The members in the order of their index.
    #[inline]
    pub fn iter(self) -> Members<W> {
        Members {
            words: self.0,
            word: 0,
        }
    }
}

// These two are not inlined: unrolling 16 words at each use would bloat the binary.
#[inline(never)]
fn count_ones<const W: usize>(words: &[u64; W]) -> usize {
    let count = |words: &[u64]| words.iter().map(|word| word.count_ones() as usize).sum();
    if is_short(words) {
        count(&words[..W.min(2)])
    } else {
        count(words)
    }
}

#[inline(never)]
fn first_occupied<const W: usize>(words: &[u64; W]) -> usize {
    let first = |words: &[u64]| words.iter().position(|word| *word != 0).unwrap_or(W);
    if is_short(words) {
        first(&words[..W.min(2)])
    } else {
        first(words)
    }
}

/// Whether only the first two words are used, as in most clusters that need wide sets.
#[inline(always)]
fn is_short<const W: usize>(words: &[u64; W]) -> bool {
    let mut rest = 0;
    for word in &words[W.min(2)..] {
        rest |= word;
    }
    rest == 0
}

/// Iterator over the members of a set, lowest index first.
pub struct Members<const W: usize> {
    words: [u64; W],
    /// The words before this index are exhausted.
    word: usize,
}

impl<const W: usize> Iterator for Members<W> {
    type Item = Node;

    #[inline]
    fn next(&mut self) -> Option<Node> {
        if W > 1 && *self.words.get(self.word)? == 0 {
            self.word = first_occupied(&self.words);
        }
        let word = if W == 1 { 0 } else { self.word };
        let bits = self.words.get_mut(word).filter(|bits| **bits != 0)?;
        let node = Node((word * 64) as u16 + bits.trailing_zeros() as u16);
        *bits &= *bits - 1;
        Some(node)
    }
}

impl<const W: usize> IntoIterator for NodeSet<W> {
    type Item = Node;
    type IntoIter = Members<W>;

    #[inline]
    fn into_iter(self) -> Members<W> {
        self.iter()
    }
}

impl<const W: usize> FromIterator<Node> for NodeSet<W> {
    fn from_iter<I: IntoIterator<Item = Node>>(nodes: I) -> Self {
        let mut set = Self::EMPTY;
        for node in nodes {
            set.insert(node);
        }
        set
    }
}

impl<const W: usize> Default for NodeSet<W> {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl<const W: usize> fmt::Debug for NodeSet<W> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set()
            .entries(self.iter().map(|node| node.0))
            .finish()
    }
}

macro_rules! word_operator {
    ($trait:ident, $method:ident, $assign_trait:ident, $assign:ident, |$a:ident, $b:ident| $result:expr) => {
        impl<const W: usize> $trait for NodeSet<W> {
            type Output = Self;
            #[inline]
            fn $method(mut self, other: Self) -> Self {
                for word in 0..W {
                    let ($a, $b) = (self.0[word], other.0[word]);
                    self.0[word] = $result;
                }
                self
            }
        }
        impl<const W: usize> $assign_trait for NodeSet<W> {
            #[inline]
            fn $assign(&mut self, other: Self) {
                *self = $trait::$method(*self, other);
            }
        }
    };
}

word_operator!(BitAnd, bitand, BitAndAssign, bitand_assign, |a, b| a & b);
word_operator!(BitOr, bitor, BitOrAssign, bitor_assign, |a, b| a | b);
word_operator!(BitXor, bitxor, BitXorAssign, bitxor_assign, |a, b| a ^ b);
word_operator!(Sub, sub, SubAssign, sub_assign, |a, b| a & !b);

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    fn wide(nodes: &BTreeSet<u16>) -> NodeSet<16> {
        nodes.iter().map(|&node| Node(node)).collect()
    }

    #[test]
    fn len_equals_the_population_count() {
        for word in (0..600).chain([u64::MAX, 1 << 63]) {
            assert_eq!(NodeSet([word]).len(), word.count_ones() as usize);
        }
    }

    proptest! {
        #[test]
        fn a_node_set_behaves_like_a_set(
            a in proptest::collection::btree_set(0u16..1024, 0..40),
            b in proptest::collection::btree_set(0u16..1024, 0..40),
        ) {
            let (x, y) = (wide(&a), wide(&b));
            prop_assert_eq!(x & y, wide(&a.intersection(&b).copied().collect()));
            prop_assert_eq!(x | y, wide(&a.union(&b).copied().collect()));
            prop_assert_eq!(x - y, wide(&a.difference(&b).copied().collect()));
            prop_assert_eq!(x ^ y, wide(&a.symmetric_difference(&b).copied().collect()));
            prop_assert_eq!(x.len(), a.len());
            prop_assert_eq!(x.first().map(|node| node.0), a.first().copied());
            prop_assert_eq!(x.is_subset(y), a.is_subset(&b));
            prop_assert_eq!(x.iter().map(|node| node.0).collect::<Vec<_>>(), a.iter().copied().collect::<Vec<_>>());
        }
    }
}
