//! What an automaton does in one call, or up to a choice, without the state in which it does so: a
//! few thousand actions serve all calls of a large design.

use super::fingerprint::{Fingerprint, Word};
use crate::automaton::{Command, Disturbance, State, StreamId};
use crate::engine::branch::hash::{Numbers, hash_of};
use crate::engine::clock::Clock;
use crate::engine::memory::effect::Effect;
use std::sync::Arc;

/// An effect, and whether its timer runs before and after it. One that is armed does not run where its
/// delay reaches beyond the end of time.
#[derive(Clone, Copy, PartialEq)]
pub struct Deed {
    pub effect: Effect,
    pub ran: bool,
    pub runs: bool,
}

impl Deed {
    /// Does it again; false where that turns out otherwise.
    #[inline(always)]
    pub fn repeat(&self, clock: &mut Clock) -> bool {
        match self.effect {
            Effect::Arm(timer, delay, stream) => clock.start(timer, delay, stream) == self.runs,
            Effect::ArmDrawn(..) => unreachable!("every arming is written down with its delay"),
            Effect::Cancel(_) | Effect::Pace(..) => {
                self.effect.enact(clock);
                true
            }
        }
    }
}

/// An order with its fingerprint.
pub type Order<const W: usize> = Arc<(Command<W>, Fingerprint)>;

/// One line of the cache has all that most calls do.
#[derive(Default, PartialEq)]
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
pub struct More<const W: usize> {
    /// The call goes on after this choice, and nothing else is said here.
    pub choice: Option<(StreamId, Box<[f64]>)>,
    flips: Vec<(Word, u64)>,
    /// The changes of other views.
    pub seen: Vec<(usize, Fingerprint)>,
    pub pending: u128,
    pub disturbance: Disturbance,
    pub orders: Vec<Order<W>>,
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
            ..Action::default()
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
        action.more = (more != More::default()).then(|| Box::new(more));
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
        for &(place, bits) in &self.sets {
            sets[usize::from(place)].flip(0, u64::from(bits));
        }
        for &(place, bits) in &self.counters {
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
    #[inline(always)]
    pub fn flip(&self, state: &mut State<W>) {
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
#[derive(Default)]
pub struct Actions<const W: usize> {
    all: Vec<Action<W>>,
    numbers: Numbers,
    bytes: usize,
}

impl<const W: usize> Actions<W> {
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
