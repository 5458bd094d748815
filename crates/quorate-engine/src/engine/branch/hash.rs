//! Fast multiplicative hashing of timed states, one word at a time.
//!
//! A state has a few hundred words and is hashed on every lookup. The hash is not keyed, since
//! there is no adversary, and collisions are resolved by comparison.
//!
//! Reference: Knuth, *The Art of Computer Programming*, vol. 3, 2nd ed. (1998), section 6.4.

use crate::automaton::mix::mix;
use hashbrown::HashTable;
use std::hash::{BuildHasherDefault, Hash, Hasher};

/// Hasher for a `HashMap` keyed by states.
pub type BuildWordHasher = BuildHasherDefault<WordHasher>;

/// Multiplicative word-by-word hasher.
#[derive(Clone, Copy, Debug, Default)]
pub struct WordHasher(u64);

impl Hasher for WordHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        for byte in rest {
            self.write_u64(u64::from(*byte));
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_u16(&mut self, word: u16) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.0 = mix(self.0, word);
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    #[inline]
    fn finish(&self) -> u64 {
        // A product mixes its high bits best, but the table also uses the low ones.
        self.0 ^ self.0 >> 29
    }
}

/// The hash of one value.
#[inline]
pub fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = WordHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Hash index of values that are stored elsewhere. It keeps the hashes, so growing needs no
/// rehashing.
#[derive(Default)]
pub struct Numbers(HashTable<(u64, u32)>);

impl Numbers {
    /// Whether the index is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Finds the index with this hash for which `is` holds.
    #[inline]
    pub fn find(&self, hash: u64, is: impl Fn(u32) -> bool) -> Option<u32> {
        let result = self
            .0
            .find(hash, |(stored, number)| *stored == hash && is(*number));
        result.map(|(_, number)| *number)
    }

    /// Inserts an index that is not yet present.
    pub fn insert(&mut self, hash: u64, number: u32) {
        self.0
            .insert_unique(hash, (hash, number), |(hash, _)| *hash);
    }
}
