//! Set of the successors of one cause, with duplicates merged. See `docs/contributing/algorithms.md`.

use super::Successor;
use super::hash::{Numbers, hash_of};

/// Up to this many successors are searched linearly. That spares small sets the hashing of states, but
/// its cost is quadratic.
const LINEAR_SEARCH_MAX: usize = 16;

/// Distinct successors in the order of discovery.
#[derive(Default)]
pub(super) struct SuccessorSet<const W: usize> {
    list: Vec<Successor<W>>,
    /// Hash index into `list`, built once it has [`LINEAR_SEARCH_MAX`] entries.
    index_by_hash: Numbers,
    bytes: usize,
}

impl<const W: usize> SuccessorSet<W> {
    /// Adds a successor, or adds its probability to an equal one.
    pub fn add(&mut self, successor: Successor<W>) {
        let next = self.list.len();
        let existing = if next < LINEAR_SEARCH_MAX {
            let mut list = self.list.iter();
            list.position(|other| other.situation == successor.situation)
        } else {
            if self.index_by_hash.is_empty() {
                for (index, other) in self.list.iter().enumerate() {
                    self.index_by_hash
                        .insert(hash_of(&other.situation), index as u32);
                }
            }
            let hash = hash_of(&successor.situation);
            let is_equal = |index: u32| self.list[index as usize].situation == successor.situation;
            let existing = self.index_by_hash.find(hash, is_equal);
            if existing.is_none() {
                self.index_by_hash.insert(hash, next as u32);
            }
            existing.map(|index| index as usize)
        };
        match existing {
            Some(index) => self.list[index].probability += successor.probability,
            None => {
                self.bytes += successor.situation.bytes();
                self.list.push(successor);
            }
        }
    }

    /// Memory used by the states, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the successors in the order of discovery.
    pub fn list(self) -> Vec<Successor<W>> {
        self.list
    }
}
