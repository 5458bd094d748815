//! Where a replication is, as far as its next step can tell: the state, and which timers run.
//!
//! Positions are told apart by fingerprints of 128 bits (Zobrist hashing: each bit of a position has
//! a random key, and the keys of those that are set are added without carry). So a change of bits
//! has a fingerprint of its own wherever it happens, and positions need not be kept. That two of a
//! million have the same one has a probability of 1e-27.

use crate::automaton::{State, Timer};
use crate::engine::streams::split_mix;

/// What is known of timers without asking the agenda, two bits for each.
#[derive(Clone, Debug)]
pub struct Running(Vec<u64>);

impl Running {
    /// Does it run? `None` for one that was armed and not asked about since: its delay may have
    /// reached beyond the end of time.
    #[inline]
    pub fn get(&self, timer: Timer) -> Option<bool> {
        let bits = self.0[timer.0 as usize / 32] >> (timer.0 % 32 * 2) & 3;
        (bits < 2).then_some(bits == 1)
    }

    #[inline]
    pub fn set(&mut self, timer: Timer, runs: Option<bool>) {
        let (word, shift) = (&mut self.0[timer.0 as usize / 32], timer.0 % 32 * 2);
        *word = *word & !(3 << shift) | runs.map_or(2, u64::from) << shift;
    }
}

#[derive(Clone, Debug)]
pub struct Position<const W: usize> {
    pub state: State<W>,
    pub running: Running,
    pub fingerprint: u128,
}

/// The bits in which two positions differ, word by word: those of sets, of counters, of timers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Change {
    fingerprint: u128,
    flips: Vec<Flip>,
    /// How many of them are in sets.
    of_sets: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Flip {
    kind: Kind,
    word: u32,
    bits: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Set,
    Counter,
    Timer,
}

impl Change {
    pub fn fingerprint(&self) -> u128 {
        self.fingerprint
    }

    pub fn clear(&mut self) {
        self.flips.clear();
        (self.fingerprint, self.of_sets) = (0, 0);
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&self.flips[..])
    }

    /// Adds the differences of two rows of variables of `N` words each.
    fn compare<T: Copy, const N: usize>(
        &mut self,
        kind: Kind,
        (old, new): (&[T], &[T]),
        words: impl Fn(T) -> [u64; N],
    ) {
        // Nearly all are equal, which the processor finds out for many at once.
        const BLOCK: usize = 16;
        for (block, (old, new)) in old.chunks(BLOCK).zip(new.chunks(BLOCK)).enumerate() {
            let bits =
                |place: usize, word: usize| words(old[place])[word] ^ words(new[place])[word];
            if old.len() == BLOCK && new.len() == BLOCK {
                let mut any = 0;
                for word in 0..BLOCK * N {
                    any |= bits(word / N, word % N);
                }
                if any == 0 {
                    continue;
                }
            }
            for word in 0..old.len() * N {
                match bits(word / N, word % N) {
                    0 => {}
                    bits => self.add(kind, (block * BLOCK * N + word) as u32, bits),
                }
            }
        }
    }

    fn add(&mut self, kind: Kind, word: u32, mut bits: u64) {
        self.flips.push(Flip { kind, word, bits });
        while bits != 0 {
            let bit = (kind as u64) << 40 | u64::from(word) << 6 | u64::from(bits.trailing_zeros());
            self.fingerprint ^= u128::from(split_mix(bit)) << 64 | u128::from(split_mix(!bit));
            bits &= bits - 1;
        }
    }
}

impl<const W: usize> Position<W> {
    /// With a state of zeros, and no timer running.
    pub fn new(blank: State<W>, timers: usize) -> Self {
        Position {
            state: blank,
            running: Running(vec![0; timers.div_ceil(32)]),
            fingerprint: 0,
        }
    }

    pub fn clear(&mut self) {
        self.state.clear();
        self.running.0.fill(0);
        self.fingerprint = 0;
    }

    pub fn copy_from(&mut self, other: &Self) {
        self.state.copy_from(&other.state);
        self.running.0.copy_from_slice(&other.running.0);
        self.fingerprint = other.fingerprint;
    }

    /// Writes into an empty `change` how it has come from an older position.
    pub fn changed_from(&mut self, old: &Self, change: &mut Change) {
        let (was, is) = (&old.state, &self.state);
        change.compare(Kind::Set, (was.sets(), is.sets()), |set| set.words());
        change.of_sets = change.flips.len();
        change.compare(Kind::Counter, (was.counters(), is.counters()), |n| [n]);
        change.compare(Kind::Timer, (&old.running.0, &self.running.0), |n| [n]);
        self.fingerprint = old.fingerprint ^ change.fingerprint;
    }

    #[inline]
    pub fn apply(&mut self, change: &Change) {
        let (of_sets, others) = change.flips.split_at(change.of_sets);
        let (sets, counters) = self.state.variables_mut();
        for flip in of_sets {
            let word = flip.word as usize;
            sets[word / W].flip(word % W, flip.bits);
        }
        let rows = [counters, &mut self.running.0];
        for flip in others {
            rows[usize::from(flip.kind == Kind::Timer)][flip.word as usize] ^= flip.bits;
        }
        self.fingerprint ^= change.fingerprint;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::{Counter, Node, NodeSet, SetId};
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn changes_lead_to_the_same_position_and_fingerprint_by_any_way(
            writes in proptest::collection::vec((0u32..40, 0u16..128, any::<Option<bool>>()), 1..30),
        ) {
            let blank = Position::<2>::new(State::new(40, 40), 40);
            let (mut made, mut followed) = (blank.clone(), blank.clone());
            for (place, value, runs) in writes {
                made.state.replace_set(SetId(place), NodeSet::single(Node(value)));
                made.state.replace_counter(Counter(39 - place), u64::from(value));
                made.running.set(Timer(place), runs);
                let mut change = Change::default();
                made.changed_from(&followed, &mut change);
                prop_assert_eq!(change.flips.is_empty(), change.fingerprint == 0);
                followed.apply(&change);
                prop_assert_eq!(&followed.state, &made.state);
                prop_assert_eq!(followed.running.get(Timer(place)), runs);
            }
            made.changed_from(&blank, &mut Change::default());
            prop_assert_eq!(made.fingerprint, followed.fingerprint);
        }
    }
}
