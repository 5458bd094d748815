//! A quick hash of situations: words are mixed in one after the other.
//!
//! A situation is some hundred words, and a search asks for the number of each of
//! them. Nobody who could choose them wants collisions, so nothing is keyed; equal
//! hashes are told apart by comparison.

use crate::automaton::mix::mix;
use hashbrown::HashTable;
use std::hash::{BuildHasherDefault, Hash, Hasher};

/// For a `HashMap` with situations as keys.
pub type BuildWordHasher = BuildHasherDefault<WordHasher>;

/// Mixes words.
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
        // A product is best in its high bits; a table wants the low ones as well.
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

/// Numbers of what is kept elsewhere. The hashes stay beside them: nobody hashes anything again
/// when the table grows.
#[derive(Default)]
pub struct Numbers(HashTable<(u64, u32)>);

impl Numbers {
    /// Is there nothing?
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number with this hash that `is` the right one.
    #[inline]
    pub fn find(&self, hash: u64, is: impl Fn(u32) -> bool) -> Option<u32> {
        let found = self
            .0
            .find(hash, |(known, number)| *known == hash && is(*number));
        found.map(|(_, number)| *number)
    }

    /// Adds a number that is not there.
    pub fn insert(&mut self, hash: u64, number: u32) {
        self.0
            .insert_unique(hash, (hash, number), |(hash, _)| *hash);
    }
}
