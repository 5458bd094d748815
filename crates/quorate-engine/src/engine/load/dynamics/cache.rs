//! A cache keyed by fingerprint. Clones share it, so that a saved state of the queues stays small.

use crate::engine::memo::Fingerprint;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// A full cache is cleared.
const CAPACITY: usize = 1024;

#[derive(Clone, Default)]
pub(super) struct SharedCache<T>(Arc<Mutex<BTreeMap<Fingerprint, T>>>);

impl<T: Clone> SharedCache<T> {
    pub fn get_or_insert_with(&self, key: Fingerprint, compute: impl FnOnce() -> T) -> T {
        let mut values = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if values.len() == CAPACITY {
            values.clear();
        }
        values.entry(key).or_insert_with(compute).clone()
    }
}
