//! Timers of one splitting trajectory, with the ages that conditional resampling needs. See
//! `docs/contributing/algorithms.md`.

use super::levels::{Levels, NO_EVENT};
use super::variates::Variates;
use crate::automaton::{Delay, Driver, Nanos, StreamId, Timer};
use crate::engine::event_queue::{EventQueue, within_clock};
use crate::engine::memo::Scheduler;
use std::sync::Arc;

/// Record of one arming of a timer.
#[derive(Clone, Copy)]
struct Arming {
    delay: Delay,
    /// Sampled lifetime at the normal rate.
    drawn: Nanos,
    /// Lower bound on the lifetime, implied by an open window.
    floor: Nanos,
    /// The window that set `floor`.
    floor_window: u32,
    /// The step in which it was armed.
    armed: u32,
    /// Bit index of its cut-set event, or [`NO_EVENT`].
    event: u8,
    has_hazard: bool,
}

/// The data needed to resample a timer's remaining lifetime.
#[derive(Clone, Copy)]
pub(super) struct Age {
    /// Its delay.
    pub delay: Delay,
    /// Its age in seconds at the normal rate.
    pub age_s: f64,
    /// Lower bound on its lifetime in seconds; at least its age.
    pub floor_s: f64,
    /// Its rate multiplier.
    pub pace: f64,
}

/// The timers of one trajectory.
#[derive(Clone)]
pub(super) struct Timers {
    pub queue: EventQueue,
    /// Records of the tracked timers only, since every clone copies them.
    armings: Vec<Arming>,
    /// Index of each timer in `armings`; `usize::MAX` if it is not tracked.
    indices: Arc<[usize]>,
    /// Cut-set events that can still occur, one bit each.
    pub possible: u128,
    step: u32,
    /// End of the open window; no splitting happens before it.
    pub wait_until: Nanos,
    /// Whether the open window reveals which timers expire in it.
    informed: bool,
    /// Serial number of the latest window; `window_step` is the step in which it opened.
    window: u32,
    window_step: u32,
}

impl Timers {
    /// Creates `timers` timers, of which those in `followed` are tracked.
    pub fn new(timers: usize, followed: &[Timer]) -> Timers {
        let mut indices = vec![usize::MAX; timers];
        for (index, timer) in followed.iter().enumerate() {
            indices[timer.0 as usize] = index;
        }
        let idle = Arming {
            delay: Delay::Fixed(Nanos::ZERO),
            drawn: Nanos::ZERO,
            floor: Nanos::ZERO,
            floor_window: 0,
            armed: 0,
            event: NO_EVENT,
            has_hazard: false,
        };
        Timers {
            queue: EventQueue::new(timers),
            armings: vec![idle; followed.len()],
            indices: indices.into(),
            possible: 0,
            step: 0,
            wait_until: Nanos::ZERO,
            informed: false,
            window: 0,
            window_step: 0,
        }
    }

    pub fn copy_from(&mut self, other: &Timers) {
        self.queue.copy_from(&other.queue);
        self.armings.clone_from(&other.armings);
        self.possible = other.possible;
        self.step = other.step;
        self.wait_until = other.wait_until;
        self.informed = other.informed;
        self.window = other.window;
        self.window_step = other.window_step;
    }

    #[inline]
    pub fn now(&self) -> Nanos {
        self.queue.now()
    }

    /// Opens a window whose end depends on the sampled expiry times.
    pub fn open_window(&mut self, until: Nanos) {
        self.open_blind_window(until);
        self.informed = true;
    }

    /// Opens a window that reveals nothing about the sampled expiry times.
    pub fn open_blind_window(&mut self, until: Nanos) {
        self.wait_until = until;
        self.informed = false;
        self.window += 1;
        self.window_step = self.step;
    }

    /// Starts the event of this timer.
    #[inline]
    pub fn begin_event(&mut self, time: Nanos, timer: Timer) {
        self.queue.begin_event(time, timer);
        self.queue.pop_firing(timer);
        self.step += 1;
        self.forget_event(timer);
    }

    #[inline]
    fn tracked_index(&self, timer: Timer) -> Option<usize> {
        Some(self.indices[timer.0 as usize]).filter(|index| *index < self.armings.len())
    }

    #[inline]
    fn forget_event(&mut self, timer: Timer) {
        if let Some(arming) = self
            .tracked_index(timer)
            .map(|index| &mut self.armings[index])
            && arming.event != NO_EVENT
        {
            self.possible &= !(1 << arming.event);
            arming.event = NO_EVENT;
        }
    }

    /// Mask of the cut-set event of an armed timer; 0 if it has none.
    #[inline]
    pub fn event(&self, timer: Timer) -> u128 {
        match self
            .tracked_index(timer)
            .map(|index| self.armings[index].event)
        {
            None | Some(NO_EVENT) => 0,
            Some(event) => 1 << event,
        }
    }

    /// Age of an armed timer that may be resampled. `None` if its distribution has no hazard
    /// function or its expiry is already revealed.
    #[inline]
    pub fn age(&self, timer: Timer) -> Option<Age> {
        let arming = &self.armings[self.tracked_index(timer)?];
        if !arming.has_hazard || arming.floor >= arming.drawn {
            return None;
        }
        let (rest, pace) = self.queue.rest(timer)?;
        let age = arming.drawn.since(rest);
        Some(Age {
            delay: arming.delay,
            age_s: age.seconds(),
            floor_s: age.max(arming.floor).seconds(),
            pace,
        })
    }

    /// Reschedules an armed timer to expire at the age `age_s`.
    pub fn run_out_at(&mut self, timer: Timer, age: &Age, age_s: f64) {
        let age_now = Nanos::from_seconds(age.age_s);
        let rest = Nanos::from_seconds(age_s - age.age_s);
        let rest = within_clock(rest, self.now().max(age_now));
        let index = self.tracked_index(timer).expect("it has an age");
        self.armings[index].drawn = age_now + rest;
        self.queue.arm(timer, rest);
        if age.pace != 1.0 {
            self.queue.pace(timer, age.pace);
        }
    }

    /// Records, before a rate change, what the open window implies: the timer survives to the age
    /// that it would have had at the window's end.
    fn note_floor(&mut self, timer: Timer) {
        let now = self.now();
        let (window, window_step) = (self.window, self.window_step);
        let Some((index, (rest, pace))) = self.tracked_index(timer).zip(self.queue.rest(timer))
        else {
            return;
        };
        let arming = &mut self.armings[index];
        let open = self.informed && now < self.wait_until;
        if !open || arming.armed > window_step || arming.floor_window == window {
            return;
        }
        let left_s = self.wait_until.since(now).seconds() * pace;
        let floor = arming.drawn.since(rest) + Nanos::from_seconds(left_s);
        arming.floor = arming.floor.max(floor);
        arming.floor_window = window;
    }
}

/// The driver that the model sees during a step of a trajectory.
pub(super) struct TrajectoryDriver<'a> {
    pub timers: &'a mut Timers,
    pub variates: &'a mut Variates,
    pub levels: &'a Levels,
}

impl Scheduler for TrajectoryDriver<'_> {
    #[inline]
    fn start(&mut self, timer: Timer, &delay: &Delay, _stream: StreamId) -> bool {
        let mut drawn = self.variates.delay(delay);
        let timers = &mut *self.timers;
        let has_hazard = self.variates.delays.has_hazard(delay);
        if has_hazard {
            drawn = within_clock(drawn, timers.now());
        }
        let is_pending = timers.queue.start(timer, drawn);
        let Some(index) = timers.tracked_index(timer) else {
            return is_pending;
        };
        timers.forget_event(timer);
        let event = if self.levels.has_event(timer) && drawn < Nanos::NEVER {
            self.levels.event(timer, delay)
        } else {
            NO_EVENT
        };
        if event != NO_EVENT {
            timers.possible |= 1 << event;
        }
        timers.armings[index] = Arming {
            delay,
            drawn,
            floor: Nanos::ZERO,
            floor_window: 0,
            armed: timers.step,
            event,
            has_hazard,
        };
        is_pending
    }

    // An event without a hazard that is due beyond `NEVER` is not armed, but still counts as possible.
    fn observes_cancel(&self, timer: Timer) -> bool {
        self.levels.has_event(timer)
    }
}

impl Driver for TrajectoryDriver<'_> {
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        self.start(timer, &delay, stream);
    }

    fn cancel(&mut self, timer: Timer) {
        self.timers.queue.cancel(timer);
        self.timers.forget_event(timer);
    }

    fn pace(&mut self, timer: Timer, factor: f64) {
        if self.timers.queue.is_armed(timer) {
            self.timers.note_floor(timer);
            self.timers.queue.pace(timer, factor);
        }
    }

    fn is_armed(&self, timer: Timer) -> bool {
        self.timers.queue.is_armed(timer)
    }

    fn choose(&mut self, _stream: StreamId, weights: &[f64]) -> usize {
        self.variates.choose(weights)
    }
}
