//! What a step does between two questions, without the state in which it does so.
//!
//! The states of a design are products of those of its systems, and what one system does is the same
//! whatever the others are at: a few thousand actions serve half a million steps.

use super::position::Change;
use crate::automaton::{Delay, DistributionId, Disturbance, Driver, StreamId, Timer};
use crate::engine::branch::hash::BuildWordHasher;
use hashbrown::HashTable;
use std::hash::BuildHasher;

/// Something that a step does to time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    /// A timer starts with a delay drawn from a distribution.
    ArmDrawn(Timer, DistributionId, StreamId),
    /// A timer starts.
    Arm(Timer, Delay, StreamId),
    /// A timer stops.
    Cancel(Timer),
    /// A timer changes its pace.
    Pace(Timer, f64),
}

impl Effect {
    #[inline(always)]
    pub fn enact(&self, driver: &mut impl Driver) {
        match *self {
            Effect::ArmDrawn(timer, delay, stream) => driver.arm_drawn(timer, delay, stream),
            Effect::Arm(timer, delay, stream) => driver.arm(timer, delay, stream),
            Effect::Cancel(timer) => driver.cancel(timer),
            Effect::Pace(timer, factor) => driver.pace(timer, factor),
        }
    }

    /// Enough to tell nearly all effects apart.
    fn mark(&self) -> u64 {
        let (timer, more) = match *self {
            Effect::Arm(timer, Delay::Fixed(time), _) => (timer, time.0),
            Effect::Pace(timer, factor) => (timer, factor.to_bits()),
            Effect::ArmDrawn(timer, ..) | Effect::Arm(timer, ..) => (timer, 1),
            Effect::Cancel(timer) => (timer, 0),
        };
        more.rotate_left(24) ^ u64::from(timer.0)
    }
}

/// What a step asks its driver.
#[derive(Clone, Debug, PartialEq)]
pub enum Question {
    IsArmed(Timer),
    Choice(StreamId, Box<[f64]>),
}

impl Question {
    #[inline]
    pub fn ask(&self, driver: &mut impl Driver) -> u32 {
        match self {
            Question::IsArmed(timer) => u32::from(driver.is_armed(*timer)),
            Question::Choice(stream, weights) => driver.choose(*stream, weights) as u32,
        }
    }

    pub fn answers(&self) -> usize {
        match self {
            Question::IsArmed(_) => 2,
            Question::Choice(_, weights) => weights.len(),
        }
    }

    fn mark(&self) -> u64 {
        match self {
            Question::IsArmed(timer) => u64::from(timer.0),
            Question::Choice(_, weights) => {
                (weights.iter()).fold(0, |all, weight| all.rotate_left(7) ^ weight.to_bits())
            }
        }
    }
}

/// A run of effects, then a question or the end of the step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Action {
    /// The first effect, where it is [`Effect::ArmDrawn`]: in small models that of nearly every
    /// step is, and here it is at hand at once.
    first: Option<(Timer, DistributionId, StreamId)>,
    others: Vec<Effect>,
    pub question: Option<Question>,
    /// Without a question: what the whole step has changed and disturbed.
    pub change: Change,
    pub disturbance: Disturbance,
}

impl Action {
    pub fn push(&mut self, effect: Effect) {
        match (self.effects(), effect) {
            (0, Effect::ArmDrawn(timer, delay, stream)) => {
                self.first = Some((timer, delay, stream))
            }
            _ => self.others.push(effect),
        }
    }

    pub fn effects(&self) -> usize {
        usize::from(self.first.is_some()) + self.others.len()
    }

    #[inline(always)]
    pub fn enact(&self, driver: &mut impl Driver) {
        if let Some((timer, delay, stream)) = self.first {
            driver.arm_drawn(timer, delay, stream);
        }
        for effect in &self.others {
            effect.enact(driver);
        }
    }

    /// Becomes empty, in the memory that it has.
    pub fn clear(&mut self) {
        (self.first, self.question) = (None, None);
        self.others.clear();
        self.change.clear();
        self.disturbance = Disturbance::default();
    }

    fn hash(&self) -> u64 {
        let first = self.first.map_or(0, |(timer, ..)| u64::from(timer.0));
        let effects = (self.others.iter()).fold(first, |all, one| all.rotate_left(9) ^ one.mark());
        let end = (self.question.as_ref()).map_or(self.change.fingerprint() as u64, Question::mark);
        BuildWordHasher::default().hash_one((effects, end))
    }

    fn bytes(&self) -> usize {
        let weights = self.question.as_ref().map_or(0, Question::answers) * size_of::<f64>();
        size_of::<Action>() + size_of_val(&self.others[..]) + self.change.bytes() + weights
    }
}

/// All actions, each kept once under a number.
#[derive(Default)]
pub struct Actions {
    all: Vec<Action>,
    numbers: HashTable<u32>,
    bytes: usize,
}

impl Actions {
    #[inline]
    pub fn get(&self, number: u32) -> Option<&Action> {
        self.all.get(number as usize)
    }

    pub fn number(&mut self, action: &Action) -> u32 {
        let (hash, all) = (action.hash(), &mut self.all);
        if let Some(known) = self.numbers.find(hash, |n| all[*n as usize] == *action) {
            return *known;
        }
        let number = all.len() as u32;
        all.push(action.clone());
        self.bytes += action.bytes();
        (self.numbers).insert_unique(hash, number, |n| all[*n as usize].hash());
        number
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }
}
