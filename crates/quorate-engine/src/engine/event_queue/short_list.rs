//! Short-delay list of the event queue, kept in order by insertion sort. See `docs/contributing/algorithms.md`.

use super::key::Key;
use crate::automaton::Timer;
use crate::model::MAX_TIMERS;

/// Capacity of the list, including the sentinel. A power of two, so `% CAPACITY` is a mask.
pub const CAPACITY: usize = 64;

/// Keys in descending order, after an idle sentinel at index 0.
#[derive(Clone, Debug)]
pub struct ShortDelayList {
    keys: Box<[Key; CAPACITY]>,
    last: usize,
}

impl ShortDelayList {
    pub fn new() -> ShortDelayList {
        ShortDelayList {
            keys: Box::new([Key::idle(MAX_TIMERS * 2); CAPACITY]),
            last: 0,
        }
    }

    pub fn clear(&mut self) {
        self.last = 0;
    }

    pub fn copy_from(&mut self, other: &ShortDelayList) {
        self.last = other.last;
        self.keys[..=other.last].copy_from_slice(&other.keys[..=other.last]);
    }

    #[inline(always)]
    pub fn has_room(&self) -> bool {
        self.last + 1 < CAPACITY
    }

    /// Key of a listed timer.
    #[inline]
    pub fn key(&self, timer: Timer) -> Key {
        let mut keys = self.keys[..=self.last].iter();
        *keys
            .rfind(|key| key.timer() == timer)
            .expect("it is listed")
    }

    /// Removes the earliest key.
    #[inline(always)]
    pub fn pop(&mut self) {
        self.last -= 1;
    }

    #[inline(always)]
    pub fn next(&self) -> Key {
        self.keys[self.last % CAPACITY]
    }

    /// Inserts a key. Among equal times the new one expires last.
    #[inline(always)]
    pub fn insert(&mut self, key: Key) {
        let (keys, mut index) = (&mut *self.keys, self.last.min(CAPACITY - 2));
        self.last += 1;
        while index > 0 && keys[index].time <= key.time {
            keys[index + 1] = keys[index];
            index -= 1;
        }
        keys[index + 1] = key;
    }

    #[inline(always)]
    pub fn remove(&mut self, timer: Timer) {
        let (mut carried, mut index) = (self.next(), self.last);
        self.last -= 1;
        while carried.timer() != timer {
            index -= 1;
            std::mem::swap(&mut carried, &mut self.keys[index]);
        }
    }
}
