//! Timed state: a model state with its armed timers, as in a generalised semi-Markov process.
//!
//! Reference: Glynn, "A GSMP formalism for discrete event systems" (1989).

use super::hash::WordHasher;
use crate::automaton::mix::mix;
use crate::automaton::{Nanos, State, Timer};
use std::hash::{Hash, Hasher};

/// Remaining delay of an armed timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Wait {
    /// A fixed time.
    Clock(Nanos),
    /// A fixed time, followed by the phase-type fit with this index.
    ClockThenStage(Nanos, u32),
    /// A phase of a phase-type distribution: index of the fit, index of the phase.
    Stage(u32, u16),
}

impl Wait {
    /// The fixed part of the remaining delay, if any.
    #[inline]
    pub fn clock(self) -> Option<Nanos> {
        match self {
            Wait::Clock(left) | Wait::ClockThenStage(left, _) => Some(left),
            Wait::Stage(..) => None,
        }
    }

    /// The remaining delay after `passed`. Phases are memoryless and do not change.
    fn later(self, passed: Nanos) -> Wait {
        match self {
            Wait::Clock(left) => Wait::Clock(left - passed),
            Wait::ClockThenStage(left, fit) => Wait::ClockThenStage(left - passed, fit),
            stage => stage,
        }
    }
}

/// An armed timer. A rate multiplier of 0 suspends it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pending {
    /// The timer.
    pub timer: Timer,
    /// Its remaining delay.
    pub wait: Wait,
    /// Rate multiplier as `f64` bits, so that it can be compared and hashed.
    pub(super) pace: u64,
}

impl Pending {
    /// A timer with rate multiplier 1.
    pub(super) fn new(timer: Timer, wait: Wait) -> Pending {
        Pending {
            timer,
            wait,
            pace: 1f64.to_bits(),
        }
    }

    /// Sort key; see [`TimedState::pending`].
    #[inline(always)]
    fn rank(&self) -> u64 {
        match self.time_left() {
            Some(left) => left.0,
            None => 1 << 63 | u64::from(self.timer.0),
        }
    }

    /// Encodes the timer for hashing.
    #[inline]
    fn words(&self) -> [u64; 3] {
        let (kind, left) = match self.wait {
            Wait::Clock(left) => (0, left.0),
            Wait::ClockThenStage(left, fit) => (1 + u64::from(fit), left.0),
            Wait::Stage(fit, stage) => (u64::from(fit), u64::from(stage) | 1 << 63),
        };
        [u64::from(self.timer.0) << 32 | kind, left, self.pace]
    }

    /// Rate multiplier; 0 means suspended.
    pub fn pace(&self) -> f64 {
        f64::from_bits(self.pace)
    }

    /// Time until expiry, if this is a clock and is not suspended.
    #[inline]
    pub fn time_left(&self) -> Option<Nanos> {
        let left = self.wait.clock()?;
        match self.pace() {
            0.0 => None,
            1.0 => Some(left),
            pace => Some(Nanos::from_seconds(left.seconds() / pace)),
        }
    }
}

/// A model state with its armed timers: all that determines the future.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedState<const W: usize> {
    /// The state of the model.
    pub state: State<W>,
    /// Armed timers in canonical order, so that equivalent states compare equal: running clocks by
    /// expiry time and then arming order, followed by the others by timer index.
    pub pending: Vec<Pending>,
    /// Number of times a random event has interrupted the running clocks; see
    /// [`SuccessorGenerator`](super::SuccessorGenerator).
    pub interruptions: u8,
}

/// Source state of a step. It is large, so it is copied only when an alternative is executed.
pub(super) struct StepSource<'a, const W: usize> {
    pub situation: &'a TimedState<W>,
    /// The timer that fires.
    fired: Option<Timer>,
    /// Time elapsed before the step.
    passed: Nanos,
}

impl<const W: usize> StepSource<'_, W> {
    /// Builds the state that the step starts from, reusing the allocations of `spare`.
    pub fn copy(&self, spare: Option<TimedState<W>>) -> TimedState<W> {
        let from = self.situation;
        let (state, mut pending) = match spare {
            Some(mut spare) => {
                spare.state.copy_from(&from.state);
                (spare.state, spare.pending)
            }
            // Leave room for a timer that the step arms.
            None => (
                from.state.clone(),
                Vec::with_capacity(from.pending.len() + 1),
            ),
        };
        pending.clone_from(&from.pending);
        if let Some(index) = pending
            .iter()
            .position(|armed| Some(armed.timer) == self.fired)
        {
            pending.remove(index);
        }
        if self.passed > Nanos::ZERO {
            pass(&mut pending, self.passed);
        }
        TimedState {
            state,
            pending,
            interruptions: from.interruptions,
        }
    }
}

impl<const W: usize> Hash for TimedState<W> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.state.hash(hasher);
        for pending in &self.pending {
            let [tag, left, pace] = pending.words();
            hasher.write_u64(mix(mix(tag, left), pace));
        }
        hasher.write_u8(self.interruptions);
    }
}

impl<const W: usize> TimedState<W> {
    /// Remaining delay of a timer that is armed and not suspended.
    pub(crate) fn wait_of(&self, timer: Timer) -> Option<Wait> {
        let mut pending = self.pending.iter();
        let armed = pending.find(|pending| pending.timer == timer && pending.pace() > 0.0);
        armed.map(|pending| pending.wait)
    }

    /// Sorts the timers into canonical order.
    pub(super) fn normalise(&mut self) {
        // Insertion sort: only newly armed timers are out of order, and ties keep the order of
        // arming.
        let mut last = 0;
        for index in 0..self.pending.len() {
            let rank = self.pending[index].rank();
            if rank >= last {
                last = rank;
                continue;
            }
            let to = self.pending[..index].partition_point(|armed| armed.rank() <= rank);
            self.pending[to..=index].rotate_right(1);
        }
        if self.next_clock().is_none() {
            self.interruptions = 0;
        }
    }

    /// Source of a step at the current instant, in which the timer `fired`, if any, expires.
    pub(super) fn before(&self, fired: Option<Timer>) -> StepSource<'_, W> {
        StepSource {
            situation: self,
            fired,
            passed: Nanos::ZERO,
        }
    }

    /// Source of the step in which the earliest clock expires after `passed`.
    pub(super) fn before_clock(&self, passed: Nanos) -> StepSource<'_, W> {
        StepSource {
            passed,
            ..self.before(Some(self.pending[0].timer))
        }
    }

    /// Memory used, in bytes.
    pub fn bytes(&self) -> usize {
        size_of::<Self>() + self.state.bytes() + self.pending.capacity() * size_of::<Pending>()
    }

    /// Hash that is invariant under permutations of the nodes. Unrelated states may collide.
    pub fn kind(&self) -> u64 {
        let mut waits: Vec<(Wait, u64)> = self.pending.iter().map(|p| (p.wait, p.pace)).collect();
        waits.sort_unstable();
        let mut hasher = WordHasher::default();
        (self.state.without_names(), waits, self.interruptions).hash(&mut hasher);
        hasher.finish()
    }

    /// The earliest running clock, with its remaining time.
    pub fn next_clock(&self) -> Option<(Nanos, &Pending)> {
        let first = self.pending.first()?;
        first.time_left().map(|left| (left, first))
    }

    /// A copy of this state after `time` has passed.
    pub(super) fn after(&self, time: Nanos) -> TimedState<W> {
        let mut next = self.clone();
        next.pass(time);
        next
    }

    /// Whether the state is quiescent: no clock is running.
    pub fn is_settled(&self) -> bool {
        self.next_clock().is_none()
    }

    /// Advances the clocks by `time`.
    pub(super) fn pass(&mut self, time: Nanos) {
        pass(&mut self.pending, time);
    }
}

fn pass(timers: &mut [Pending], time: Nanos) {
    for pending in timers {
        if pending.wait.clock().is_none() {
            continue;
        }
        let pace = pending.pace();
        let passed = if pace == 1.0 {
            time
        } else {
            Nanos::from_seconds(time.seconds() * pace)
        };
        pending.wait = pending.wait.later(passed);
    }
}
