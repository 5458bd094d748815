//! Zobrist hashing of an automaton's view and of the cause of a call.
//!
//! Each state bit and each timer has a random key, and a fingerprint is the XOR of the keys of
//! those that are set. It can therefore be updated incrementally, without storing the state. 96
//! bits are compared: the probability that any of 1e12 calls collides with any of 1e6 entries is
//! about 1e-11.
//!
//! Reference: Zobrist, "A new hashing method with application for game playing" (1970).

use crate::automaton::Timer;
pub use crate::engine::memo::digest::{Fingerprint, digest};
use crate::engine::streams::split_mix;

/// A word of the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Word {
    /// An index into the words of all sets, of which each has `W`.
    Set(u32),
    Counter(u32),
    /// A counter that automata only add to, and never read. It is in no view, or no call would
    /// repeat. Its change is an increment, where that of the others is an XOR mask.
    Statistic(u32),
}

impl Word {
    /// One word of a set.
    #[inline]
    pub fn of_set<const W: usize>(set: usize, word: usize) -> Word {
        Word::Set((set * W + word) as u32)
    }
}

#[derive(Clone, Copy)]
enum Kind {
    Set,
    Counter,
    Running,
    Fired,
    Viewer,
    Answer,
}

#[inline]
fn key(kind: Kind, number: u64) -> Fingerprint {
    let seed = (kind as u64) << 56 | number;
    u128::from(split_mix(seed)) << 64 | u128::from(split_mix(!seed))
}

pub fn of_bits(word: Word, mut bits: u64) -> Fingerprint {
    let (kind, index) = match word {
        Word::Set(index) => (Kind::Set, index),
        Word::Counter(index) => (Kind::Counter, index),
        Word::Statistic(_) => return 0,
    };
    let mut sum = 0;
    while bits != 0 {
        sum ^= key(
            kind,
            u64::from(index) << 6 | u64::from(bits.trailing_zeros()),
        );
        bits &= bits - 1;
    }
    sum
}

pub fn of_running(timer: Timer) -> Fingerprint {
    key(Kind::Running, u64::from(timer.0))
}

pub fn of_fired(timer: Timer) -> Fingerprint {
    key(Kind::Fired, u64::from(timer.0))
}

/// Key that separates automata with identical views.
pub fn of_viewer(viewer: usize) -> Fingerprint {
    key(Kind::Viewer, viewer as u64)
}

/// Key of the outcome `answer` of a random choice that follows `earlier` choices in the same call.
pub fn of_answer(earlier: usize, answer: usize) -> Fingerprint {
    key(Kind::Answer, (earlier as u64) << 28 | answer as u64)
}
