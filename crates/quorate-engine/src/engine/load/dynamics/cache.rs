//! A cache keyed by fingerprint. Clones share it, so that a saved state of the queues stays small.

use crate::engine::memo::{Fingerprint, FingerprintTable};
use std::sync::{Arc, Mutex, PoisonError};

/// A full cache is cleared.
const CAPACITY: usize = 1024;

#[derive(Clone, Default)]
pub(super) struct SharedCache<T>(Arc<Mutex<Entries<T>>>);

#[derive(Default)]
struct Entries<T> {
    values: Vec<T>,
    /// Indices into `values`.
    numbers: FingerprintTable,
}

impl<T: Clone> SharedCache<T> {
    pub fn get_or_insert_with(&self, key: Fingerprint, compute: impl FnOnce() -> T) -> T {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Entries { values, numbers } = &mut *entries;
        if let Some(number) = numbers.get(key) {
            return values[number as usize].clone();
        }
        if values.len() == CAPACITY {
            values.clear();
            *numbers = FingerprintTable::default();
        }
        let value = compute();
        numbers.insert(key, values.len() as u32);
        values.push(value.clone());
        value
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::memo::digest;

    #[test]
    fn clones_share_values_until_the_cache_is_full() {
        let cache = SharedCache::default();
        for value in 0..CAPACITY {
            assert_eq!(cache.get_or_insert_with(digest(&value), || value), value);
        }
        let seven = || cache.clone().get_or_insert_with(digest(&7usize), || 0);
        assert_eq!(seven(), 7);
        cache.get_or_insert_with(digest(&CAPACITY), || CAPACITY);
        assert_eq!(seven(), 0);
    }
}
