//! Timer operations as the memoisation caches record them. See `docs/contributing/algorithms.md`.

use crate::automaton::{Delay, DistributionId, Driver, StreamId, Timer};
use std::hash::{Hash, Hasher};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    /// Arms a timer with a delay drawn from a distribution.
    ArmDrawn(Timer, DistributionId, StreamId),
    /// Arms a timer.
    Arm(Timer, Delay, StreamId),
    /// Cancels a timer.
    Cancel(Timer),
    /// Sets a timer's rate multiplier.
    Pace(Timer, f64),
}

impl Hash for Effect {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (std::mem::discriminant(self), self.timer()).hash(hasher);
        match self {
            Effect::ArmDrawn(_, law, stream) => (law, stream).hash(hasher),
            Effect::Arm(_, delay, stream) => (delay, stream).hash(hasher),
            Effect::Cancel(_) => {}
            Effect::Pace(_, factor) => factor.to_bits().hash(hasher),
        }
    }
}

impl Effect {
    #[inline(always)]
    pub fn apply(&self, driver: &mut impl Driver) {
        match *self {
            Effect::ArmDrawn(timer, delay, stream) => driver.arm_drawn(timer, delay, stream),
            Effect::Arm(timer, delay, stream) => driver.arm(timer, delay, stream),
            Effect::Cancel(timer) => driver.cancel(timer),
            Effect::Pace(timer, factor) => driver.pace(timer, factor),
        }
    }

    pub fn timer(&self) -> Timer {
        let (Effect::ArmDrawn(timer, ..)
        | Effect::Arm(timer, ..)
        | Effect::Cancel(timer)
        | Effect::Pace(timer, _)) = *self;
        timer
    }
}
