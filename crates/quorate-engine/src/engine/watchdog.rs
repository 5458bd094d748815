//! Watchdog of a replication: detects cancellation, zero-delay livelock and too many events.
//!
//! The event loop compares its event count with [`Watchdog::due`] and runs the checks only beyond
//! it, which costs one comparison per event. See `docs/contributing/algorithms.md`.

use crate::automaton::{Nanos, Timer};
use crate::grouping::distinct;
use std::sync::atomic::{AtomicBool, Ordering};

/// Events between checks. Even at a millisecond per event, as with a thousand nodes, cancellation
/// takes less than a second.
const CHECK_INTERVAL: u64 = 256;
/// Smallest advance of simulated time that counts as progress: 1 ms.
const MIN_PROGRESS: Nanos = Nanos(1_000_000);
/// Events without progress that count as a livelock. A legitimate model may fill a counter of
/// 100,000 levels at one instant.
const LIVELOCK_EVENTS: u64 = 1_000_000;
/// Events per timer without progress that count as a livelock, if that gives a higher limit.
const LIVELOCK_EVENTS_PER_TIMER: u64 = 100;
/// Events logged after that, to name the timers in the cycle.
const CYCLE_LOG: usize = 1_000;
/// Maximum number of timer names in a message.
const MAX_NAMES: usize = 4;

/// Reason why the watchdog ends a replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The cancellation flag is set.
    Stopped,
    /// The event limit is exceeded.
    TooManyEvents,
    /// Simulated time does not advance; see [`Watchdog::round`].
    StandsStill,
}

/// Watchdog state of one replication.
#[derive(Clone, Debug)]
pub struct Watchdog<'s> {
    due: u64,
    max_events: u64,
    livelock_events: u64,
    stop: Option<&'s AtomicBool>,
    /// Simulated time of the last progress.
    progress_time: Nanos,
    /// Event count at the last progress.
    progress_events: u64,
    round: Vec<Timer>,
}

impl<'s> Watchdog<'s> {
    /// Creates a watchdog for a model with `timers` timers.
    pub fn new(timers: usize, max_events: u64) -> Watchdog<'s> {
        Watchdog {
            due: 0,
            max_events,
            livelock_events: LIVELOCK_EVENTS.max(LIVELOCK_EVENTS_PER_TIMER * timers as u64),
            stop: None,
            progress_time: Nanos::ZERO,
            progress_events: 0,
            round: Vec::new(),
        }
    }

    /// Sets the cancellation flag.
    pub fn set_cancellation(&mut self, stop: &'s AtomicBool) {
        self.stop = Some(stop);
    }

    /// Starts a replication at time zero.
    pub fn begin(&mut self) {
        self.jump(Nanos::ZERO, 0);
        self.due = self.max_events.min(CHECK_INTERVAL);
    }

    /// Resets the progress check when the simulation switches to another trajectory.
    pub fn jump(&mut self, now: Nanos, events: u64) {
        self.progress_time = now;
        self.progress_events = events;
        self.round.clear();
    }

    /// Event count after which the next check is due.
    #[inline(always)]
    pub fn due(&self) -> u64 {
        self.due
    }

    /// Maximum number of events in one replication.
    pub fn max_events(&self) -> u64 {
        self.max_events
    }

    /// Runs the checks at event number `events`, in which `timer` expires at time `at`.
    #[cold]
    #[inline(never)]
    pub fn check(&mut self, events: u64, at: Nanos, timer: Timer) -> Result<(), Halt> {
        if self.stop.is_some_and(|stop| stop.load(Ordering::Relaxed)) {
            return Err(Halt::Stopped);
        }
        if events > self.max_events {
            return Err(Halt::TooManyEvents);
        }
        self.due = self.max_events.min(events + CHECK_INTERVAL);
        if at.since(self.progress_time) >= MIN_PROGRESS {
            self.progress_time = at;
            self.progress_events = events;
            self.round.clear();
        } else if events - self.progress_events > self.livelock_events {
            self.round.push(timer);
            self.due = events;
            if self.round.len() >= CYCLE_LOG {
                return Err(Halt::StandsStill);
            }
        }
        Ok(())
    }

    /// Formats the names of the timers that fired during the livelock.
    pub fn round(&mut self, name: impl Fn(Timer) -> String) -> String {
        let timers = distinct(self.round.drain(..));
        let named = timers.iter().take(MAX_NAMES);
        let named: Vec<String> = named.map(|timer| format!("`{}`", name(*timer))).collect();
        match timers.len() - named.len() {
            0 => named.join(", "),
            more => format!("{} and {more} more", named.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Feeds events at these times to the watchdog, alternating between two timers.
    fn feed(
        watchdog: &mut Watchdog<'_>,
        times: impl Iterator<Item = u64>,
    ) -> (u64, Result<(), Halt>) {
        watchdog.begin();
        let mut events = 0;
        for time in times {
            events += 1;
            if events > watchdog.due()
                && let Err(halt) = watchdog.check(events, Nanos(time), Timer(events as u32 % 2))
            {
                return (events, Err(halt));
            }
        }
        (events, Ok(()))
    }

    #[test]
    fn the_event_limit_is_exact() {
        for limit in [1, CHECK_INTERVAL, CHECK_INTERVAL + 1, 1000] {
            let mut watchdog = Watchdog::new(2, limit);
            let hours = |n| (0..n).map(|hour| hour * 3_600_000_000_000);
            assert_eq!(feed(&mut watchdog, hours(limit)), (limit, Ok(())));
            let more = feed(&mut watchdog, hours(limit + 5));
            assert_eq!(more, (limit + 1, Err(Halt::TooManyEvents)));
        }
    }

    #[test]
    fn a_livelock_is_detected_and_its_timers_are_named() {
        let mut watchdog = Watchdog::new(2, u64::MAX);
        let moving = (0..5_000).map(|i| i * 1_000_000_000);
        let still = std::iter::repeat_n(5_000_000_000_000, 3_000_000);
        let (events, halted) = feed(&mut watchdog, moving.chain(still));
        assert_eq!(halted, Err(Halt::StandsStill));
        assert!(
            events < 5_000 + LIVELOCK_EVENTS + 2 * CHECK_INTERVAL + CYCLE_LOG as u64,
            "{events}"
        );
        let names = watchdog.round(|timer| format!("t{}", timer.0));
        assert!(
            ["`t0`, `t1`", "`t1`, `t0`"].contains(&names.as_str()),
            "{names}"
        );
        // Many events at one instant are no livelock if time advances afterwards.
        let crowded = std::iter::repeat_n(0, LIVELOCK_EVENTS as usize).chain(1..);
        let crowded = crowded
            .take(2 * LIVELOCK_EVENTS as usize)
            .map(|time| time * 1_000_000);
        assert_eq!(feed(&mut watchdog, crowded).1, Ok(()));
    }

    #[test]
    fn cancellation_takes_effect_at_the_next_check() {
        let stop = AtomicBool::new(true);
        let mut watchdog = Watchdog::new(2, u64::MAX);
        watchdog.set_cancellation(&stop);
        let (events, halted) = feed(&mut watchdog, (0..10_000).map(|i| i * 1_000_000_000));
        assert_eq!((events, halted), (CHECK_INTERVAL + 1, Err(Halt::Stopped)));
    }
}
