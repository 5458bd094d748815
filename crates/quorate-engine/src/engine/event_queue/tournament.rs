//! Update of the 4-ary tournament tree from a leaf to the root.
//!
//! Reference: Knuth, *The Art of Computer Programming*, vol. 3, 2nd ed. (1998), section 5.4.1.

use super::key::Key;

/// Stores a key and updates its ancestors. Returns the new root key, or `None` if the update
/// stopped early and the root is unchanged.
#[inline(always)]
pub fn update_path(matches: &mut [[Key; 4]], mut index: usize, mut winner: Key) -> Option<Key> {
    loop {
        let (number, slot) = (index / 4, index % 4);
        let four = &mut matches[number];
        let others = min_of_siblings(four, slot);
        four[slot] = winner;
        winner = min_key(winner, others);
        if number == 0 {
            return Some(winner);
        }
        index = number - 1;
        if matches[index / 4][index % 4] == winner {
            // The winner is unchanged, so the ancestors are too.
            return None;
        }
    }
}

/// Minimum of the three sibling keys, which does not depend on the new key.
#[inline(always)]
fn min_of_siblings(four: &[Key; 4], slot: usize) -> Key {
    min_key(four[slot ^ 1], min_key(four[slot ^ 2], four[slot ^ 3]))
}

pub fn min_of_four(four: &[Key; 4]) -> Key {
    min_key(four[0], min_of_siblings(four, 0))
}

/// Branch-free minimum. The outcome is unpredictable, and a mispredicted branch costs more than the
/// comparison (a quarter of the run time of a small model).
// Selects field by field: a 128-bit select compiles to a branch.
#[inline]
fn min_key(a: Key, b: Key) -> Key {
    use std::hint::select_unpredictable;
    if a.time == b.time {
        return break_tie(a, b);
    }
    let second = b.time < a.time;
    Key {
        time: select_unpredictable(second, b.time, a.time),
        arming: select_unpredictable(second, b.arming, a.arming),
    }
}

/// Breaks a tie between simultaneous timers by arming order.
#[cold]
#[inline(never)]
fn break_tie(a: Key, b: Key) -> Key {
    a.min(b)
}
