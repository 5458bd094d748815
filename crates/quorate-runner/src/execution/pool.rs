//! An object pool for simulators. A reused simulator keeps its memoisation cache (`engine::memo`),
//! so it is faster than a new one.
//!
//! See docs/contributing/algorithms.md#discrete-event-simulation.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// The idle objects, and the constructor of a new one.
pub struct Pool<T, F> {
    free: Mutex<Vec<T>>,
    new: F,
}

impl<T, F: Fn() -> T> Pool<T, F> {
    /// An empty pool.
    pub fn new(new: F) -> Self {
        Pool {
            free: Mutex::new(Vec::new()),
            new,
        }
    }

    /// Runs `work` with an idle object, or with a new one.
    pub fn with<R>(&self, work: impl FnOnce(&mut T) -> R) -> R {
        let free = self.free().pop();
        let mut object = free.unwrap_or_else(&self.new);
        let result = work(&mut object);
        self.free().push(object);
        result
    }

    /// The list stays valid even if a thread panicked while it held the lock.
    fn free(&self) -> MutexGuard<'_, Vec<T>> {
        self.free.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
