//! What each automaton sees: its own variables and timers, and the signals that it reads. One more
//! view, the last, is that of the services and the load.

use super::fingerprint::{self, Fingerprint, Word};
use crate::automaton::{Counter, Driver, SetId, State, Timer};
use crate::model::Model;

/// As many views as a mask has bits.
pub const MAX_VIEWS: usize = 128;

pub struct Views {
    pub fingerprints: [Fingerprint; MAX_VIEWS],
    /// Who sees each set and each counter, one bit for each view.
    of_sets: Vec<u128>,
    of_counters: Vec<u128>,
    /// What each automaton may write, as far as anybody follows it.
    written: Vec<Written>,
    /// The values of these before the call at hand.
    before: Vec<u64>,
}

#[derive(Clone, Default)]
struct Written {
    sets: Vec<u32>,
    counters: Vec<u32>,
}

impl Views {
    pub fn new<const W: usize>(model: &Model<W>) -> Views {
        let (blueprint, automata) = (model.blueprint(), model.automata().count());
        let mut written = vec![Written::default(); automata];
        let owner = |id| 1 << blueprint.counter_owner(Counter(id as u32)).0;
        let mut counted_by: Vec<u128> = (0..blueprint.counter_count()).map(owner).collect();
        let (mut of_sets, mut of_counters) = (model.authors(), counted_by.clone());
        for (place, viewers) in of_sets.iter_mut().enumerate() {
            let (set, authors) = (SetId(place as u32), *viewers);
            each_bit(authors, |author| written[author].sets.push(set.0));
            *viewers |= model.readers(place) | u128::from(model.is_served_by(set)) << automata;
            if let Some(Counter(level)) = blueprint.level_behind(set) {
                counted_by[level as usize] |= authors;
                of_counters[level as usize] |= *viewers;
            }
        }
        for (place, authors) in counted_by.into_iter().enumerate() {
            each_bit(authors, |author| {
                written[author].counters.push(place as u32)
            });
        }
        Views {
            fingerprints: [0; MAX_VIEWS],
            before: vec![0; of_sets.len() + of_counters.len()],
            of_sets,
            of_counters,
            written,
        }
    }

    /// Takes all fingerprints anew.
    pub fn survey<const W: usize>(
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
        for (place, set) in state.sets().iter().enumerate() {
            self.flip(Word::Set(place as u32), set.words()[0], &mut |_, _| {});
        }
        for (place, value) in state.counters().iter().enumerate() {
            self.flip(Word::Counter(place as u32), *value, &mut |_, _| {});
        }
        for timer in (0..model.blueprint().timer_count() as u32).map(Timer) {
            if clock.is_armed(timer) {
                self.fingerprints[model.owner(timer)] ^= fingerprint::of_running(timer);
            }
        }
    }

    /// These bits of a word have changed; tells what that is to whom.
    pub fn flip(&mut self, word: Word, bits: u64, tell: &mut dyn FnMut(usize, Fingerprint)) {
        let viewers = match word {
            _ if bits == 0 => return,
            Word::Set(place) => self.of_sets[place as usize],
            Word::Counter(place) => self.of_counters[place as usize],
        };
        let change = fingerprint::of_bits(word, bits);
        each_bit(viewers, |viewer| {
            self.fingerprints[viewer] ^= change;
            tell(viewer, change);
        });
    }

    /// An automaton is about to be called.
    pub fn note<const W: usize>(&mut self, automaton: usize, state: &State<W>) {
        let before = &mut self.before[..];
        self.written[automaton].each(state, |place, _, value| before[place] = value);
    }

    /// The bits that it has changed since.
    pub fn compare<const W: usize>(
        &self,
        automaton: usize,
        state: &State<W>,
        flips: &mut Vec<(Word, u64)>,
    ) {
        flips.clear();
        let before = &self.before[..];
        self.written[automaton].each(
            state,
            #[inline(always)]
            |place, word, value| {
                if before[place] != value {
                    flips.push((word, before[place] ^ value));
                }
            },
        );
    }

    /// Nobody asks any more what this automaton sees.
    pub fn close(&mut self, automaton: usize) {
        for viewers in self.of_sets.iter_mut().chain(&mut self.of_counters) {
            *viewers &= !(1 << automaton);
        }
        let Written { sets, counters } = &mut self.written[automaton];
        sets.retain(|place| self.of_sets[*place as usize] != 0);
        counters.retain(|place| self.of_counters[*place as usize] != 0);
    }
}

impl Written {
    /// Each word with its place among these, and its value.
    #[inline(always)]
    fn each<const W: usize>(&self, state: &State<W>, mut visit: impl FnMut(usize, Word, u64)) {
        let (sets, counters) = (state.sets(), state.counters());
        for (place, &id) in self.sets.iter().enumerate() {
            visit(place, Word::Set(id), sets[id as usize].words()[0]);
        }
        for (place, &id) in self.counters.iter().enumerate() {
            visit(
                self.sets.len() + place,
                Word::Counter(id),
                counters[id as usize],
            );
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
