//! The short sorted list of timers that run for seconds.

use super::LIST;
use super::key::Key;
use crate::automaton::Timer;

/// Keys in their order, the least one last, after one that never runs out.
#[derive(Clone, Debug)]
pub struct Soon {
    pub keys: Box<[Key; LIST]>,
    pub last: usize,
}

impl Soon {
    #[inline(always)]
    pub fn next(&self) -> Key {
        self.keys[self.last % LIST]
    }

    /// Of equal times the newcomer runs out last.
    #[inline(always)]
    pub fn insert(&mut self, key: Key) {
        let (keys, mut place) = (&mut *self.keys, self.last.min(LIST - 2));
        self.last += 1;
        while place > 0 && keys[place].time <= key.time {
            keys[place + 1] = keys[place];
            place -= 1;
        }
        keys[place + 1] = key;
    }

    #[inline(always)]
    pub fn remove(&mut self, timer: Timer) {
        let (mut carried, mut place) = (self.next(), self.last);
        self.last -= 1;
        while carried.timer() != timer {
            place -= 1;
            std::mem::swap(&mut carried, &mut self.keys[place]);
        }
    }
}
