//! Memoised actions: the effects of one automaton call, or of its part up to a random choice.
//!
//! An action is independent of the state it applies to, so a few thousand interned actions serve
//! all calls of a large design. See `docs/contributing/algorithms.md`.

use super::Scheduler;
use super::commands::{Commands, SharedCommand};
use super::fingerprint::{Fingerprint, Word, digest};
use super::views::{MAX_VIEWS, Views};
use crate::automaton::{Command, Disturbance, NodeSet, State, StreamId};
use crate::engine::memo::FingerprintTable;
use crate::engine::memo::effect::Effect;
use crate::model::Model;
use std::sync::Arc;

/// A timer operation, with whether the timer was armed before and after it. Arming has no effect
/// if the expiry would be beyond `NEVER`. All armings are [`Effect::Arm`].
#[derive(Clone, Copy, Hash)]
pub struct TimerOperation {
    pub effect: Effect,
    pub was_armed: bool,
    pub is_armed: bool,
}

impl TimerOperation {
    /// Repeats the operation; returns false if the timer ends up in another state than recorded.
    #[inline(always)]
    pub fn repeat(&self, clock: &mut impl Scheduler) -> bool {
        // Branches with the commonest case first are predicted better than a jump table.
        match &self.effect {
            Effect::Arm(timer, delay, stream) if !self.was_armed => {
                clock.start_idle(*timer, delay, *stream) == self.is_armed
            }
            _ => self.repeat_running(clock),
        }
    }

    #[inline(never)]
    fn repeat_running(&self, clock: &mut impl Scheduler) -> bool {
        if let Effect::Arm(timer, delay, stream) = &self.effect {
            return clock.start(*timer, delay, *stream) == self.is_armed;
        }
        self.effect.apply(clock);
        true
    }
}

/// Effects of a call since its last random choice. Equal effects share one action.
#[derive(Default, Hash)]
pub struct CallEffects<'a, const W: usize> {
    /// The automaton that made the `flips`; `None` if there are none.
    pub author: Option<usize>,
    pub flips: &'a [(Word, u64)],
    /// Fingerprint of the timers that the whole call armed or cancelled.
    pub switched: Fingerprint,
    pub operations: &'a [TimerOperation],
    pub pending: u128,
    pub disturbance: Disturbance,
    pub orders: &'a [Command<W>],
}

/// Word index and XOR mask.
type Flip = (u16, u16);

/// XOR masks are applied in groups of four, padded with zeros, to avoid a mispredicted loop exit.
const GROUP_SIZE: usize = 4;
/// Groups of masks stored inline, enough for nearly all calls.
const INLINE_GROUPS: usize = 5;
/// Changes to other views stored inline, enough for nearly all calls.
const INLINE_VIEWS: usize = 8;

/// Recorded effects of a call. The commonest fields fill the first cache line, and the others are
/// inline to avoid a pointer chase.
#[repr(C, align(64))]
pub struct Action<const W: usize> {
    /// XOR change of the fingerprint of the automaton's own view.
    pub view_change: Fingerprint,
    pub operations: Box<[TimerOperation]>,
    pub spill: Option<Box<Spill<W>>>,
    counter: Flip,
    /// Number of the groups of `sets` in use.
    groups: u8,
    /// Whether the action affects other automata or any measure.
    pub affects_others: bool,
    viewer_count: u8,
    sets: [[Flip; GROUP_SIZE]; INLINE_GROUPS],
    pub pending: u128,
    pub disturbance: Disturbance,
    /// The other views that change, with the XOR changes of their fingerprints in `changes`.
    viewers: [u8; INLINE_VIEWS],
    changes: [Fingerprint; INLINE_VIEWS],
}

/// The parts of an action that do not fit inline.
#[derive(Default)]
pub struct Spill<const W: usize> {
    other_views: Vec<(usize, Fingerprint)>,
    flips: Vec<(Word, u64)>,
    pub orders: Vec<Arc<SharedCommand<W>>>,
    /// A random choice after which the call continues. If set, the other fields are empty.
    pub choice: Option<(StreamId, Box<[f64]>)>,
}

impl<const W: usize> Action<W> {
    fn of(
        call: &CallEffects<'_, W>,
        views: &Views<W>,
        commands: &mut Commands<W>,
        model: &Model<W>,
    ) -> Self {
        let (mut view_change, mut spill) = (call.switched, Spill::default());
        for &(word, bits) in call.flips {
            views.report(word, bits, &mut |viewer, change| {
                if Some(viewer) == call.author {
                    view_change ^= change
                } else {
                    spill.add_view_change(viewer, change)
                }
            });
        }
        for command in call.orders {
            spill.orders.push(commands.intern(command, model));
        }
        Action::new(
            view_change,
            call.operations,
            call.flips,
            call.pending,
            call.disturbance,
            spill,
        )
    }

    fn new(
        view_change: Fingerprint,
        operations: &[TimerOperation],
        flips: &[(Word, u64)],
        pending: u128,
        disturbance: Disturbance,
        mut spill: Spill<W>,
    ) -> Self {
        let viewer_count = spill.other_views.len().min(INLINE_VIEWS);
        let mut action = Action {
            view_change,
            operations: operations.into(),
            spill: None,
            counter: (0, 0),
            groups: 0,
            affects_others: pending != 0
                || disturbance != Disturbance::default()
                || viewer_count > 0,
            viewer_count: viewer_count as u8,
            // Padding uses distinct words, since writes to one word would serialise.
            sets: [[0, 1, 2, 3].map(|index| (index, 0)); INLINE_GROUPS],
            pending,
            disturbance,
            viewers: [0; INLINE_VIEWS],
            changes: [0; INLINE_VIEWS],
        };
        for (index, (viewer, change)) in spill.other_views.drain(..viewer_count).enumerate() {
            (action.viewers[index], action.changes[index]) = (viewer as u8, change);
        }
        // A flip goes inline if its index and mask fit in 16 bits each and a slot is free.
        let mut sets = action.sets.as_flattened_mut().iter_mut();
        let mut counter = Some(&mut action.counter);
        for &(word, bits) in flips {
            let (Word::Set(index) | Word::Counter(index) | Word::Statistic(index)) = word;
            let short = u16::try_from(index).ok().zip(u16::try_from(bits).ok());
            let free = short.and_then(|_| match word {
                Word::Set(_) => sets.next(),
                Word::Counter(_) => counter.take(),
                Word::Statistic(_) => None,
            });
            match free.zip(short) {
                Some((free, short)) => *free = short,
                None => spill.flips.push((word, bits)),
            }
        }
        action.groups = (INLINE_GROUPS - sets.len() / GROUP_SIZE) as u8;
        action.spill = (!spill.is_empty()).then(|| Box::new(spill));
        action
    }

    #[inline(always)]
    pub fn flip(&self, state: &mut State<W>) {
        let (sets, counters) = state.variables_mut();
        if let Some(counter) = counters.get_mut(usize::from(self.counter.0)) {
            *counter ^= u64::from(self.counter.1);
        }
        let mut flip = |group: &[Flip; GROUP_SIZE]| {
            for &(index, bits) in group {
                flip_word(sets, usize::from(index), u64::from(bits));
            }
        };
        flip(&self.sets[0]);
        if self.groups > 1 {
            for group in &self.sets[1..usize::from(self.groups)] {
                flip(group);
            }
        }
    }

    #[inline(always)]
    pub fn change_views(&self, views: &mut [Fingerprint; MAX_VIEWS]) {
        for index in 0..usize::from(self.viewer_count).min(INLINE_VIEWS) {
            views[usize::from(self.viewers[index]) % MAX_VIEWS] ^= self.changes[index];
        }
    }

    fn bytes(&self) -> usize {
        let spill = self.spill.as_deref().map_or(0, |spill| {
            let lists = size_of_val(&spill.flips[..]) + size_of_val(&spill.other_views[..]);
            size_of_val(spill) + lists + size_of_val(spill.weights())
        });
        size_of_val(self) + size_of_val(&*self.operations) + spill
    }
}

impl<const W: usize> Spill<W> {
    fn is_empty(&self) -> bool {
        self.other_views.is_empty()
            && self.flips.is_empty()
            && self.orders.is_empty()
            && self.choice.is_none()
    }

    #[inline]
    pub fn change_views(&self, views: &mut [Fingerprint; MAX_VIEWS]) {
        for (viewer, change) in &self.other_views {
            views[viewer % MAX_VIEWS] ^= change;
        }
    }

    #[inline]
    pub fn flip(&self, state: &mut State<W>) {
        let (sets, counters) = state.variables_mut();
        for &(word, bits) in &self.flips {
            match word {
                Word::Set(index) => flip_word(sets, index as usize, bits),
                Word::Counter(index) => counters[index as usize] ^= bits,
                Word::Statistic(index) => counters[index as usize] += bits,
            }
        }
    }

    fn add_view_change(&mut self, viewer: usize, change: Fingerprint) {
        match self
            .other_views
            .iter_mut()
            .find(|(other, _)| *other == viewer)
        {
            Some((_, sum)) => *sum ^= change,
            None => self.other_views.push((viewer, change)),
        }
    }

    fn weights(&self) -> &[f64] {
        self.choice.as_ref().map_or(&[], |(_, weights)| weights)
    }
}

/// Flips bits in the word of a [`Word::Set`].
#[inline(always)]
fn flip_word<const W: usize>(sets: &mut [NodeSet<W>], index: usize, bits: u64) {
    sets[index / W].flip(index % W, bits);
}

/// Interned actions.
pub struct Actions<const W: usize> {
    all: Vec<Action<W>>,
    /// Action indices by the fingerprint of their effects.
    numbers: FingerprintTable,
    bytes: usize,
}

/// Index of the empty action, which half of all reactions have.
pub const EMPTY_ACTION: u32 = 0;

impl<const W: usize> Actions<W> {
    pub fn new() -> Self {
        let mut actions = Actions {
            all: Vec::new(),
            numbers: FingerprintTable::default(),
            bytes: 0,
        };
        let nothing = Action::new(0, &[], &[], 0, Disturbance::default(), Spill::default());
        actions.add(digest(&CallEffects::<W>::default()), nothing);
        actions
    }

    #[inline(always)]
    pub fn get(&self, number: u32) -> &Action<W> {
        &self.all[number as usize]
    }

    /// Interns the action that ends a call. Most new calls end with a known action.
    pub fn ending(
        &mut self,
        call: &CallEffects<'_, W>,
        views: &Views<W>,
        commands: &mut Commands<W>,
        model: &Model<W>,
    ) -> u32 {
        let key = digest(call);
        self.numbers
            .get(key)
            .unwrap_or_else(|| self.add(key, Action::of(call, views, commands, model)))
    }

    /// Interns an action that ends with a random choice.
    pub fn choosing(
        &mut self,
        operations: &[TimerOperation],
        stream: StreamId,
        weights: &[f64],
    ) -> u32 {
        let weights_key = weights
            .iter()
            .fold(0, |sum, weight| digest(&(sum, weight.to_bits())));
        let key = digest(&(weights_key, stream, operations));
        self.numbers.get(key).unwrap_or_else(|| {
            let spill = Spill {
                choice: Some((stream, weights.into())),
                ..Spill::default()
            };
            self.add(
                key,
                Action::new(0, operations, &[], 0, Disturbance::default(), spill),
            )
        })
    }

    fn add(&mut self, key: Fingerprint, action: Action<W>) -> u32 {
        let number = self.all.len() as u32;
        self.numbers.insert(key, number);
        self.bytes += action.bytes();
        self.all.push(action);
        number
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }
}
