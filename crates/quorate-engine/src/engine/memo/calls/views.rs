//! Incremental fingerprints of each automaton's view: its variables, its timers and the signals
//! that it reads. The last view is that of the services and the load.
//!
//! Reference: Zobrist, "A new hashing method with application for game playing" (1970).

use super::fingerprint::{self, Fingerprint, Word};
use crate::automaton::{Counter, Driver, SetId, State};
use crate::model::Model;
use std::ops::Range;

/// Maximum number of views: the width of a mask.
pub const MAX_VIEWS: usize = 128;

pub struct Views {
    pub fingerprints: [Fingerprint; MAX_VIEWS],
    /// For each set, the mask of views that contain it.
    of_sets: Vec<u128>,
    /// For each counter, the mask of views that contain it.
    of_counters: Vec<u128>,
    /// For each automaton, the words that it may write and that some view contains.
    written: Vec<Written>,
    /// Snapshot of the sets and counters that the current call may write.
    before: [Vec<u64>; 2],
}

#[derive(Clone, Default)]
struct Written {
    sets: IndexRanges,
    counters: IndexRanges,
}

/// Ascending indices, stored as ranges because an automaton's variables are contiguous.
#[derive(Clone, Default)]
struct IndexRanges(Vec<Range<usize>>);

impl Views {
    pub fn new<const W: usize>(model: &Model<W>) -> Views {
        let (registry, automata) = (model.registry(), model.automata().count());
        let mut written = vec![Written::default(); automata];
        let owner = |id| 1 << registry.counter_owner(Counter(id as u32)).0;
        let mut counted_by: Vec<u128> = (0..registry.counter_count()).map(owner).collect();
        let (mut of_sets, mut of_counters) = (model.authors(), counted_by.clone());
        for (index, viewers) in of_sets.iter_mut().enumerate() {
            let (set, authors) = (SetId(index as u32), *viewers);
            each_bit(authors, |author| written[author].sets.push(index));
            *viewers |= model.readers(index) | u128::from(model.is_served_by(set)) << automata;
            if let Some(Counter(level)) = registry.level_behind(set) {
                counted_by[level as usize] |= authors;
                of_counters[level as usize] |= *viewers;
            }
        }
        for system in model.replicated() {
            // See `LagTracker::sources`.
            of_sets[model.clients().0 as usize] |= 1 << system.automaton;
        }
        for (index, authors) in counted_by.into_iter().enumerate() {
            each_bit(authors, |author| written[author].counters.push(index));
        }
        Views {
            fingerprints: [0; MAX_VIEWS],
            before: [vec![0; of_sets.len()], vec![0; of_counters.len()]],
            of_sets,
            of_counters,
            written,
        }
    }

    /// Recomputes all fingerprints.
    pub fn synchronise<const W: usize>(
        &mut self,
        model: &Model<W>,
        state: &State<W>,
        clock: &impl Driver,
    ) {
        for (viewer, sum) in self.fingerprints[..=self.written.len()]
            .iter_mut()
            .enumerate()
        {
            *sum = fingerprint::of_viewer(viewer);
        }
        for (index, set) in state.sets().iter().enumerate() {
            self.flip(Word::Set(index as u32), set.words()[0]);
        }
        for (index, value) in state.counters().iter().enumerate() {
            self.flip(Word::Counter(index as u32), *value);
        }
        for timer in model.registry().timers() {
            if clock.is_armed(timer) {
                self.fingerprints[model.owner(timer)] ^= fingerprint::of_running(timer);
            }
        }
    }

    /// Updates the fingerprints after `bits` of a word were flipped.
    pub fn flip(&mut self, word: Word, bits: u64) {
        if bits == 0 {
            return;
        }
        let change = fingerprint::of_bits(word, bits);
        each_bit(self.viewers(word), |viewer| {
            self.fingerprints[viewer] ^= change
        });
    }

    /// Reports the fingerprint change that such a flip makes to each view, without applying it.
    pub fn report(&self, word: Word, bits: u64, report: &mut dyn FnMut(usize, Fingerprint)) {
        let change = fingerprint::of_bits(word, bits);
        each_bit(self.viewers(word), |viewer| report(viewer, change));
    }

    #[inline]
    fn viewers(&self, word: Word) -> u128 {
        match word {
            Word::Set(index) => self.of_sets[index as usize],
            Word::Counter(index) => self.of_counters[index as usize],
        }
    }

    /// Takes a snapshot before an automaton is called.
    pub fn snapshot<const W: usize>(&mut self, automaton: usize, state: &State<W>) {
        let (written, [sets, counters]) = (&self.written[automaton], &mut self.before);
        written.sets.copy(state.sets(), sets, |set| set.words()[0]);
        written
            .counters
            .copy(state.counters(), counters, |count| count);
    }

    /// Collects the bits that the automaton has flipped since the snapshot.
    pub fn compare<const W: usize>(
        &self,
        automaton: usize,
        state: &State<W>,
        flips: &mut Vec<(Word, u64)>,
    ) {
        flips.clear();
        let (written, [sets, counters]) = (&self.written[automaton], &self.before);
        written
            .sets
            .compare(state.sets(), sets, |set| set.words()[0], Word::Set, flips);
        written.counters.compare(
            state.counters(),
            counters,
            |count| count,
            Word::Counter,
            flips,
        );
    }

    /// Stops tracking an automaton's view, except for words that others write too.
    pub fn close(&mut self, automaton: usize) {
        let mut written = std::mem::take(&mut self.written[automaton]);
        let others = || self.written.iter();
        let close = |viewers: &mut u128, is_shared: bool| {
            *viewers &= !(u128::from(!is_shared) << automaton);
            *viewers != 0
        };
        written.sets.retain(|index| {
            let is_shared = others().any(|other| other.sets.contains(index));
            close(&mut self.of_sets[index], is_shared)
        });
        written.counters.retain(|index| {
            let is_shared = others().any(|other| other.counters.contains(index));
            close(&mut self.of_counters[index], is_shared)
        });
        self.written[automaton] = written;
    }
}

impl IndexRanges {
    fn push(&mut self, index: usize) {
        match self.0.last_mut() {
            Some(last) if last.end == index => last.end += 1,
            _ => self.0.push(index..index + 1),
        }
    }

    fn contains(&self, index: usize) -> bool {
        self.0.iter().any(|range| range.contains(&index))
    }

    fn retain(&mut self, mut keep: impl FnMut(usize) -> bool) {
        for index in std::mem::take(&mut self.0).into_iter().flatten() {
            if keep(index) {
                self.push(index);
            }
        }
    }

    #[inline(always)]
    fn copy<T: Copy>(&self, from: &[T], to: &mut [u64], bits: impl Fn(T) -> u64) {
        for range in &self.0 {
            let (from, to) = (&from[range.clone()], &mut to[range.clone()]);
            for index in 0..from.len() {
                to[index] = bits(from[index]);
            }
        }
    }

    /// Appends the differences to `flips`.
    #[inline(always)]
    fn compare<T: Copy>(
        &self,
        now: &[T],
        before: &[u64],
        bits: impl Fn(T) -> u64,
        word: impl Fn(u32) -> Word,
        flips: &mut Vec<(Word, u64)>,
    ) {
        for range in &self.0 {
            let (now, before) = (&now[range.clone()], &before[range.clone()]);
            for index in 0..now.len() {
                let flipped = before[index] ^ bits(now[index]);
                if flipped != 0 {
                    flips.push((word((range.start + index) as u32), flipped));
                }
            }
        }
    }
}

#[inline]
fn each_bit(mut mask: u128, mut visit: impl FnMut(usize)) {
    while mask != 0 {
        visit(mask.trailing_zeros() as usize);
        mask &= mask - 1;
    }
}
