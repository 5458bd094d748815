//! Incremental fingerprints of each automaton's view: its variables, its timers and the signals
//! that it reads. The last view is that of the services and the load.
//!
//! Reference: Zobrist, "A new hashing method with application for game playing" (1970).

use super::fingerprint::{self, Fingerprint, Word};
use crate::automaton::{Counter, Driver, NodeSet, SetId, State};
use crate::model::Model;
use std::ops::Range;

/// Maximum number of views: the width of a mask.
pub const MAX_VIEWS: usize = 128;

pub struct Views<const W: usize> {
    pub fingerprints: [Fingerprint; MAX_VIEWS],
    /// For each set, the mask of views that contain it.
    of_sets: Vec<u128>,
    /// For each counter, the mask of views that contain it.
    of_counters: Vec<u128>,
    /// For each automaton, the words that it may write and that some view contains.
    written: Vec<Written>,
    /// The same, including the words that [`Views::close`] has removed from all views.
    writable: Vec<Written>,
    /// Snapshot of the sets and counters that the current call may write.
    before: State<W>,
}

/// Which of the words that an automaton may write are compared.
#[derive(Clone, Copy)]
pub enum Scope {
    /// Those that some view contains.
    Viewed,
    All,
}

#[derive(Clone, Default)]
struct Written {
    sets: IndexRanges,
    counters: IndexRanges,
    /// See [`Word::Statistic`].
    statistics: IndexRanges,
}

/// Ascending indices, stored as ranges because an automaton's variables are contiguous.
#[derive(Clone, Default)]
struct IndexRanges(Vec<Range<usize>>);

impl<const W: usize> Views<W> {
    pub fn new(model: &Model<W>) -> Self {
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
        for Counter(index) in model.rounds().iter().flat_map(|(_, rounds)| rounds.all()) {
            let index = index as usize;
            of_counters[index] = 0;
            let authors = std::mem::take(&mut counted_by[index]);
            each_bit(authors, |author| written[author].statistics.push(index));
        }
        for (index, authors) in counted_by.into_iter().enumerate() {
            each_bit(authors, |author| written[author].counters.push(index));
        }
        Views {
            fingerprints: [0; MAX_VIEWS],
            before: registry.blank_state(),
            of_sets,
            of_counters,
            writable: written.clone(),
            written,
        }
    }

    /// Recomputes all fingerprints.
    pub fn synchronise(&mut self, model: &Model<W>, state: &State<W>, clock: &impl Driver) {
        for (viewer, sum) in self.fingerprints[..=self.written.len()]
            .iter_mut()
            .enumerate()
        {
            *sum = fingerprint::of_viewer(viewer);
        }
        for (index, set) in state.sets().iter().enumerate() {
            self.flip_members(index, set);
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

    /// Updates the fingerprints after these members of a set were toggled.
    pub fn flip_members(&mut self, set: usize, members: &NodeSet<W>) {
        each_word(set, members, |word, bits| self.flip(word, bits));
    }

    /// Updates the fingerprints after `bits` of a word were flipped.
    pub fn flip(&mut self, word: Word, bits: u64) {
        let viewers = self.viewers(word);
        if bits == 0 || viewers == 0 {
            return;
        }
        let change = fingerprint::of_bits(word, bits);
        each_bit(viewers, |viewer| self.fingerprints[viewer] ^= change);
    }

    /// Reports the fingerprint change that such a flip makes to each view, without applying it.
    pub fn report(&self, word: Word, bits: u64, report: &mut dyn FnMut(usize, Fingerprint)) {
        let change = fingerprint::of_bits(word, bits);
        each_bit(self.viewers(word), |viewer| report(viewer, change));
    }

    #[inline]
    fn viewers(&self, word: Word) -> u128 {
        match word {
            Word::Set(index) => self.of_sets[index as usize / W],
            Word::Counter(index) => self.of_counters[index as usize],
            Word::Statistic(_) => 0,
        }
    }

    /// Size in bytes of an automaton's snapshot.
    pub fn snapshot_bytes(&self, automaton: usize) -> usize {
        let Written { sets, counters, .. } = &self.written[automaton];
        sets.len() * size_of::<NodeSet<W>>() + counters.len() * size_of::<u64>()
    }

    /// Takes a snapshot before an automaton is called.
    pub fn snapshot(&mut self, automaton: usize, scope: Scope, state: &State<W>) {
        let written = match scope {
            Scope::Viewed => &self.written[automaton],
            Scope::All => &self.writable[automaton],
        };
        let (sets, counters) = self.before.variables_mut();
        written.sets.copy(state.sets(), sets);
        written.counters.copy(state.counters(), counters);
        written.statistics.copy(state.counters(), counters);
    }

    /// Collects the changes that the automaton has made since the snapshot.
    pub fn compare(
        &self,
        automaton: usize,
        scope: Scope,
        state: &State<W>,
        flips: &mut Vec<(Word, u64)>,
    ) {
        flips.clear();
        let written = match scope {
            Scope::Viewed => &self.written[automaton],
            Scope::All => &self.writable[automaton],
        };
        let sets = [self.before.sets(), state.sets()];
        written.sets.each_changed(sets, |index, before, now| {
            each_word(index, &(*before ^ *now), |word, bits| {
                flips.push((word, bits))
            })
        });
        let counters = [self.before.counters(), state.counters()];
        written
            .counters
            .each_changed(counters, |index, before, now| {
                flips.push((Word::Counter(index as u32), before ^ now))
            });
        written
            .statistics
            .each_changed(counters, |index, before, now| {
                flips.push((Word::Statistic(index as u32), now - before))
            });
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

    fn len(&self) -> usize {
        self.0.iter().map(Range::len).sum()
    }

    #[inline(always)]
    fn copy<T: Copy>(&self, from: &[T], to: &mut [T]) {
        for range in &self.0 {
            if range.len() == 1 {
                // Spares a call of `memcpy`.
                to[range.start] = from[range.start];
            } else {
                to[range.clone()].copy_from_slice(&from[range.clone()]);
            }
        }
    }

    /// Visits each index at which the values differ, with the old and the new one.
    #[inline(always)]
    fn each_changed<T: PartialEq>(
        &self,
        [before, now]: [&[T]; 2],
        mut visit: impl FnMut(usize, &T, &T),
    ) {
        for range in &self.0 {
            let (before, now) = (&before[range.clone()], &now[range.clone()]);
            // By index, because `zip` is not inlined across codegen units.
            for index in 0..now.len() {
                if before[index] != now[index] {
                    visit(range.start + index, &before[index], &now[index]);
                }
            }
        }
    }
}

/// Visits the words of a set that hold any of these members.
#[inline(always)]
fn each_word<const W: usize>(set: usize, members: &NodeSet<W>, mut visit: impl FnMut(Word, u64)) {
    for word in 0..W {
        let bits = members.as_words()[word];
        if bits != 0 {
            visit(Word::of_set::<W>(set, word), bits);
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
