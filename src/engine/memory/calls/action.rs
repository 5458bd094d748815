//! What an automaton does in one call, or up to a choice, without the state in which it does so: a
//! few thousand actions serve all calls of a large design.

use super::Timekeeper;
use super::fingerprint::{Fingerprint, Word};
use super::views::MAX_VIEWS;
use crate::automaton::{Command, Disturbance, State, StreamId};
use crate::engine::branch::hash::{Numbers, hash_of};
use crate::engine::memory::effect::Effect;
use std::sync::Arc;

/// An effect, and whether its timer runs before and after it. One that is armed does not run where its
/// delay reaches beyond the end of time. Every arming is an [`Effect::Arm`].
#[derive(Clone, Copy, PartialEq)]
pub struct Deed {
    pub effect: Effect,
    pub ran: bool,
    pub runs: bool,
}

impl Deed {
    /// Does it again; false where that turns out otherwise.
    #[inline(always)]
    pub fn repeat(&self, clock: &mut impl Timekeeper) -> bool {
        // Branches, and the commonest first: the processor guesses them better than a jump through a table.
        let Effect::Arm(timer, delay, stream) = &self.effect else {
            self.stop_or_pace(clock);
            return true;
        };
        clock.start(*timer, delay, *stream) == self.runs
    }

    #[inline(never)]
    fn stop_or_pace(&self, clock: &mut impl Timekeeper) {
        self.effect.enact(clock);
    }
}

/// An order with its fingerprint.
pub type Order<const W: usize> = Arc<(Command<W>, Fingerprint)>;

/// One line of the cache has all that most calls do.
#[derive(PartialEq)]
#[repr(align(64))]
pub struct Action<const W: usize> {
    /// The change of the automaton's own view.
    pub seen: Fingerprint,
    pub deeds: Box<[Deed]>,
    /// Places and bits to flip there. All are flipped, if by nothing: the processor cannot guess
    /// how many there are.
    sets: [(u16, u16); 4],
    counters: [(u16, u16); 2],
    pub more: Option<Box<More<W>>>,
}

/// What concerns others, and what has no room in an action.
#[derive(Default, PartialEq)]
#[repr(C)]
pub struct More<const W: usize> {
    pub pending: u128,
    pub disturbance: Disturbance,
    /// The first other views that change, as many as there are places, and their changes.
    viewers: [u8; 3],
    /// Is there nothing after `changes`?
    pub is_plain: bool,
    changes: [Fingerprint; 3],
    seen: Vec<(usize, Fingerprint)>,
    flips: Vec<(Word, u64)>,
    pub orders: Vec<Order<W>>,
    /// The call goes on after this choice, and nothing else is said here.
    pub choice: Option<(StreamId, Box<[f64]>)>,
}

impl<const W: usize> Action<W> {
    pub fn new(
        seen: Fingerprint,
        deeds: &[Deed],
        flips: &[(Word, u64)],
        mut more: More<W>,
    ) -> Self {
        let mut action = Action {
            seen,
            deeds: deeds.into(),
            // Flips of one word would wait for each other.
            sets: [0, 1, 2, 3].map(|place| (place, 0)),
            counters: [(0, 0), (1, 0)],
            more: None,
        };
        let (mut sets, mut counters) = (action.sets.iter_mut(), action.counters.iter_mut());
        for &(word, bits) in flips {
            let (free, place) = match word {
                Word::Set(place) => (sets.next(), place),
                Word::Counter(place) => (counters.next(), place),
            };
            match (free, u16::try_from(place), u16::try_from(bits)) {
                (Some(free), Ok(place), Ok(bits)) => *free = (place, bits),
                _ => more.flips.push((word, bits)),
            }
        }
        action.more = (more != More::default()).then(|| Box::new(more.packed()));
        action
    }

    pub fn choosing(deeds: &[Deed], stream: StreamId, weights: &[f64]) -> Self {
        let more = More {
            choice: Some((stream, weights.into())),
            ..More::default()
        };
        Action::new(0, deeds, &[], more)
    }

    #[inline(always)]
    pub fn flip(&self, state: &mut State<W>) {
        let (sets, counters) = state.variables_mut();
        let (of_sets, of_counters) = (self.sets, self.counters);
        for &(place, bits) in &of_sets {
            sets[usize::from(place)].flip(0, u64::from(bits));
        }
        for &(place, bits) in &of_counters {
            if let Some(counter) = counters.get_mut(usize::from(place)) {
                *counter ^= u64::from(bits);
            }
        }
    }

    /// Enough to tell nearly all actions apart.
    fn hash(&self) -> u64 {
        let mut hash = self.seen as u64;
        for deed in &self.deeds {
            hash = match deed.effect {
                Effect::Arm(timer, delay, _) => hash_of(&(hash, timer.0, delay)),
                Effect::Pace(timer, factor) => hash_of(&(hash, timer.0, factor.to_bits())),
                other => hash_of(&(hash, other.timer().0, 0u64)),
            };
        }
        for weight in self.more.as_deref().map_or(&[][..], More::weights) {
            hash = hash_of(&(hash, weight.to_bits()));
        }
        hash
    }

    fn bytes(&self) -> usize {
        let more = self.more.as_deref().map_or(0, |more| {
            let lists = size_of_val(&more.flips[..]) + size_of_val(&more.seen[..]);
            size_of_val(more) + lists + size_of_val(more.weights())
        });
        size_of_val(self) + size_of_val(&*self.deeds) + more
    }
}

impl<const W: usize> More<W> {
    fn packed(mut self) -> Self {
        for place in 0..self.viewers.len() {
            let (viewer, change) = self.seen.pop().unwrap_or((MAX_VIEWS - 1 - place, 0));
            (self.viewers[place], self.changes[place]) = (viewer as u8, change);
        }
        self.is_plain = self.seen.is_empty()
            && self.flips.is_empty()
            && self.orders.is_empty()
            && self.choice.is_none();
        self
    }

    #[inline(always)]
    pub fn change_first_views(&self, views: &mut [Fingerprint; MAX_VIEWS]) {
        let (viewers, changes) = (self.viewers, self.changes);
        for (place, &viewer) in viewers.iter().enumerate() {
            views[usize::from(viewer) % MAX_VIEWS] ^= changes[place];
        }
    }

    #[inline(always)]
    pub fn change_the_rest(&self, views: &mut [Fingerprint; MAX_VIEWS], state: &mut State<W>) {
        for (viewer, change) in &self.seen {
            views[viewer % MAX_VIEWS] ^= change;
        }
        let (sets, counters) = state.variables_mut();
        for &(word, bits) in &self.flips {
            match word {
                Word::Set(place) => sets[place as usize].flip(0, bits),
                Word::Counter(place) => counters[place as usize] ^= bits,
            }
        }
    }

    pub fn show(&mut self, viewer: usize, change: Fingerprint) {
        match self.seen.iter_mut().find(|(known, _)| *known == viewer) {
            Some((_, sum)) => *sum ^= change,
            None => self.seen.push((viewer, change)),
        }
    }

    fn weights(&self) -> &[f64] {
        self.choice.as_ref().map_or(&[], |(_, weights)| weights)
    }
}

/// All actions, each kept once under a number.
pub struct Actions<const W: usize> {
    all: Vec<Action<W>>,
    numbers: Numbers,
    bytes: usize,
}

/// The number of the action that does nothing, as half of all reactions do.
pub const NOTHING: u32 = 0;

impl<const W: usize> Actions<W> {
    pub fn new() -> Self {
        let mut actions = Actions {
            all: Vec::new(),
            numbers: Numbers::default(),
            bytes: 0,
        };
        actions.number(Action::new(0, &[], &[], More::default()));
        actions
    }

    #[inline(always)]
    pub fn get(&self, number: u32) -> &Action<W> {
        &self.all[number as usize]
    }

    pub fn number(&mut self, action: Action<W>) -> u32 {
        let hash = action.hash();
        if let Some(known) = self
            .numbers
            .find(hash, |number| *self.get(number) == action)
        {
            return known;
        }
        let number = self.all.len() as u32;
        self.numbers.insert(hash, number);
        self.bytes += action.bytes();
        self.all.push(action);
        number
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }
}
