//! How long a timer runs.

use super::Nanos;

/// A distribution registered in the [`Registry`](super::Registry).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct DistributionId(pub u32);

/// The delay of a timer. The automaton names it; the engine samples it, takes
/// it as a rate, or tries every order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delay {
    /// Exactly this long.
    Fixed(Nanos),
    /// Uniformly distributed, e.g. the unknown offset of a heartbeat.
    Uniform {
        /// The shortest delay.
        low: Nanos,
        /// The longest delay.
        high: Nanos,
    },
    /// Drawn from a registered distribution.
    Drawn(DistributionId),
    /// A fixed part followed by a drawn one.
    FixedThenDrawn(Nanos, DistributionId),
}

/// The times to failure of a repairable part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Life {
    /// From time zero to the first failure.
    pub first: Delay,
    /// From a repair to the next failure.
    pub next: Delay,
}

impl Delay {
    /// A delay of `low` plus the uniform offset of an event that recurs every `period`.
    pub fn after(low: Nanos, period: Nanos) -> Delay {
        Delay::Uniform {
            low,
            high: low + period,
        }
    }

    /// A delay that is uniformly distributed between two times.
    #[doc(hidden)]
    #[inline]
    pub fn between(low: Nanos, high: Nanos) -> Delay {
        Delay::Uniform { low, high }
    }

    /// This delay plus a fixed time.
    pub fn plus(self, more: Nanos) -> Delay {
        match self {
            _ if more == Nanos::ZERO => self,
            Delay::Fixed(time) => Delay::Fixed(time + more),
            Delay::Uniform { low, high } => Delay::Uniform {
                low: low + more,
                high: high + more,
            },
            Delay::Drawn(id) => Delay::FixedThenDrawn(more, id),
            Delay::FixedThenDrawn(time, id) => Delay::FixedThenDrawn(time + more, id),
        }
    }

    /// A timer offset: uniform between zero and `high`, the period of a recurring event.
    pub fn phase(high: Nanos) -> Delay {
        Delay::Uniform {
            low: Nanos::ZERO,
            high,
        }
    }
}
