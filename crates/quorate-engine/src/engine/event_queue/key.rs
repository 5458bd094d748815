//! Sort key of the event queue: expiry time, then insertion order. See `docs/contributing/algorithms.md`.

use crate::automaton::{Nanos, Timer};

/// Times from this value on mark idle slots. Each slot has its own, because ties take a slow path.
const IDLE: u64 = Nanos::NEVER.0 + 1;

/// Expiry time of a timer. Ties are broken in the order of arming.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    /// Time in nanoseconds, or at least [`IDLE`] for an idle slot.
    pub time: u64,
    /// Arming number in the upper 40 bits, timer index in the lower 24.
    pub arming: u64,
}

impl Key {
    #[inline(always)]
    pub fn new(time: u64, number: u64, timer: Timer) -> Key {
        Key {
            time,
            arming: number << 24 | u64::from(timer.0),
        }
    }

    pub fn idle(index: usize) -> Key {
        Key {
            time: IDLE + index as u64,
            arming: 0,
        }
    }

    #[inline]
    pub fn is_idle(self) -> bool {
        self.time >= IDLE
    }

    #[inline]
    pub fn timer(self) -> Timer {
        Timer(self.arming as u32 & 0xff_ffff)
    }

    /// Sequence number of the arming.
    #[inline]
    pub fn number(self) -> u64 {
        self.arming >> 24
    }
}
