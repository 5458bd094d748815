//! Scheduler of one replication: samples delays and choices, and arms timers in the event queue.
//!
//! Reference: Law, *Simulation Modeling and Analysis*, 5th ed. (2015), chapter 1.

use super::event_queue::EventQueue;
use super::memo::Scheduler;
use super::streams::Streams;
use crate::automaton::{
    Delay, DistributionId, Driver, Nanos, Registry, StreamId, Timer, TimerClass,
};

pub struct Clock {
    pub queue: EventQueue,
    pub streams: Streams,
    /// Timers that are never armed: the random ones, under a fault script. Empty otherwise, which
    /// keeps the check cheap.
    pub(super) disabled: Vec<bool>,
}

impl Clock {
    /// Creates a scheduler. If `by_chance` is false, random timers are disabled and only commands
    /// cause faults.
    pub fn new<const W: usize>(registry: &Registry<W>, by_chance: bool) -> Clock {
        let timers = registry.timer_count();
        let disabled = |i| registry.timer_info(Timer(i as u32)).class == TimerClass::Chance;
        Clock {
            queue: EventQueue::new(timers),
            streams: Streams::new(registry),
            disabled: if by_chance {
                Vec::new()
            } else {
                (0..timers).map(disabled).collect()
            },
        }
    }

    #[inline(always)]
    fn time(&mut self, delay: &Delay, stream: StreamId) -> Nanos {
        match delay {
            Delay::Fixed(time) => *time,
            _ => self.draw(delay, stream),
        }
    }

    #[inline(never)]
    fn draw(&mut self, delay: &Delay, stream: StreamId) -> Nanos {
        self.streams.delay(*delay, stream)
    }
}

impl Driver for Clock {
    #[inline]
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        if !self.is_disabled(timer) {
            self.start(timer, &delay, stream);
        }
    }

    #[inline(always)]
    fn arm_drawn(&mut self, timer: Timer, delay: DistributionId, stream: StreamId) {
        if !self.is_disabled(timer) {
            let delay = self.streams.drawn(delay, stream);
            self.queue.arm(timer, delay);
        }
    }

    #[inline]
    fn cancel(&mut self, timer: Timer) {
        self.queue.cancel(timer);
    }

    fn pace(&mut self, timer: Timer, factor: f64) {
        self.queue.pace(timer, factor);
    }

    #[inline]
    fn is_armed(&self, timer: Timer) -> bool {
        self.queue.is_armed(timer)
    }

    fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize {
        self.streams.choose(stream, weights)
    }
}

impl Scheduler for Clock {
    #[inline(always)]
    fn is_disabled(&self, timer: Timer) -> bool {
        self.disabled.get(timer.0 as usize) == Some(&true)
    }

    #[inline(always)]
    fn start(&mut self, timer: Timer, delay: &Delay, stream: StreamId) -> bool {
        let delay = self.time(delay, stream);
        self.queue.start(timer, delay)
    }

    #[inline(always)]
    fn start_idle(&mut self, timer: Timer, delay: &Delay, stream: StreamId) -> bool {
        let delay = self.time(delay, stream);
        self.queue.start_idle(timer, delay)
    }
}
