//! The rules that block each automaton in a state, and the dependencies between automata. Engines
//! use them to explain why a service is down.

use super::Model;
use crate::automaton::{
    Counter, Delay, Driver, Reason, Rights, SetId, State, Step, StreamId, Timer,
};

/// A driver that does nothing: reasons depend on the state alone, not on timers or randomness.
struct NullDriver;

impl Driver for NullDriver {
    fn arm(&mut self, _: Timer, _: Delay, _: StreamId) {}
    fn cancel(&mut self, _: Timer) {}
    fn pace(&mut self, _: Timer, _: f64) {}
    fn is_armed(&self, timer: Timer) -> bool {
        debug_assert!(false, "a rule in words asks whether {timer:?} runs");
        false
    }
    fn choose(&mut self, _: StreamId, _: &[f64]) -> usize {
        0
    }
}

impl<const W: usize> Model<W> {
    /// The rules that keep the automaton with this index from working. Leaves the state unchanged.
    pub fn reasons(&self, automaton: usize, state: &mut State<W>) -> Vec<Reason<'_, W>> {
        let mut driver = NullDriver;
        let step = Step::new(state, &self.interest, &mut driver);
        self.automata[automaton].0.reasons(&step)
    }

    /// The rule that an automaton reports in timelines only. The state stays as it is.
    #[doc(hidden)]
    pub fn further_reason(&self, automaton: usize, state: &mut State<W>) -> Option<Reason<'_, W>> {
        let narrator = self.automata[automaton].0.narrator()?;
        narrator.further_reason(&Step::new(state, &self.interest, &mut NullDriver))
    }

    /// Lets `read` query the automata in this state, which stays as it is.
    #[doc(hidden)]
    pub fn inspect(&self, state: &mut State<W>, read: impl FnOnce(&Step<'_, W>)) {
        read(&Step::new(state, &self.interest, &mut NullDriver));
    }

    /// The automata that write each set, one bit each.
    pub fn authors(&self) -> Vec<u128> {
        let owner = |set: usize| self.registry.set_info(SetId(set as u32)).owner.0;
        let mut authors: Vec<u128> = (0..self.interest.len())
            .map(|set| 1 << owner(set))
            .collect();
        for (index, automaton) in self.automata().enumerate() {
            for set in automaton.writes() {
                authors[set.0 as usize] |= 1 << index;
            }
        }
        authors
    }

    /// The access rights: a set may be read by its writers and its subscribers.
    pub(super) fn rights(&self) -> Rights {
        let authors = self.authors();
        let both = authors.iter().zip(&self.interest);
        let counter = |id: usize| self.registry.counter_owner(Counter(id as u32)).0;
        let info = |id: usize| self.registry.set_info(SetId(id as u32));
        Rights {
            readers: both
                .map(|(authors, interest)| authors | interest.automata)
                .collect(),
            authors,
            counters: (0..self.registry.counter_count()).map(counter).collect(),
            timers: self.owners.clone(),
            sets: (0..self.interest.len())
                .map(|id| info(id).name.clone())
                .collect(),
            automata: self
                .automata()
                .map(|automaton| automaton.name().to_owned())
                .collect(),
        }
    }
}
