//! Importance function for splitting: the minimum number of further failures that completes a
//! minimal cut set.
//!
//! Reference: Rubino and Tuffin (eds.), *Rare Event Simulation using Monte Carlo Methods* (2009).

use crate::automaton::Timer;

/// Maximum number of events that a [`Distance`] tracks: the width of its bit sets.
pub const MAX_EVENTS: usize = u128::BITS as usize;
/// Marks a timer that is in no cut set.
const NO_BIT: u8 = u8::MAX;

/// A random event, identified by its timer and mean delay. The mean distinguishes a failure from
/// the repair that uses the same timer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Event {
    /// The timer.
    pub timer: Timer,
    /// The mean of its delay in seconds.
    pub mean_s: f64,
}

/// Failure distance computed from minimal cut sets. An event of a cut set has not yet occurred
/// while its timer is armed.
#[derive(Clone, Debug, Default)]
pub struct Distance {
    events: Vec<Event>,
    /// Bit index of each timer's event.
    bit_indices: Vec<u8>,
    cuts: Vec<u128>,
}

impl Distance {
    /// Builds the function from cut sets, shortest first, for a model with `timers` timers. Cut
    /// sets that would take the number of events beyond [`MAX_EVENTS`] are dropped.
    pub fn new(cuts: &[Vec<Event>], timers: usize) -> Distance {
        let mut distance = Distance {
            bit_indices: vec![NO_BIT; timers],
            ..Distance::default()
        };
        for cut in cuts {
            let index = |table: &Distance, event: &Event| table.bit_indices[event.timer.0 as usize];
            let new = cut
                .iter()
                .filter(|event| index(&distance, event) == NO_BIT)
                .count();
            if distance.events.len() + new > MAX_EVENTS {
                continue;
            }
            let mut bits = 0u128;
            for event in cut {
                if index(&distance, event) == NO_BIT {
                    distance.bit_indices[event.timer.0 as usize] = distance.events.len() as u8;
                    distance.events.push(*event);
                }
                bits |= 1 << index(&distance, event);
            }
            distance.cuts.push(bits);
        }
        distance
    }

    /// Bit index of the event with this timer and mean delay.
    #[inline]
    pub fn bit(&self, timer: Timer, mean_s: f64) -> Option<u32> {
        match self.bit_indices[timer.0 as usize] {
            NO_BIT => None,
            index => (self.events[usize::from(index)].mean_s == mean_s).then_some(index.into()),
        }
    }

    /// Whether the timer occurs in a cut set.
    #[inline]
    pub fn has_event(&self, timer: Timer) -> bool {
        self.bit_indices[timer.0 as usize] != NO_BIT
    }

    /// The event of a bit.
    pub fn event(&self, bit: u32) -> Event {
        self.events[bit as usize]
    }

    /// Whether there is at least one cut set.
    pub fn knows_anything(&self) -> bool {
        !self.cuts.is_empty()
    }

    /// Returns the failure distance, given the events that are still `possible`, and the events
    /// that would reduce it.
    ///
    /// A cut set that has fully occurred is ignored: the service may have survived it (a take-over
    /// that could have failed), and the other cut sets still matter. The result is `(0, 0)` if all
    /// have occurred, and `(1, 0)` if there are none.
    pub fn of(&self, possible: u128) -> (u32, u128) {
        let mut min = u32::MAX;
        let mut nearer = 0;
        for cut in &self.cuts {
            let missing = cut & possible;
            let count = missing.count_ones();
            if count == 0 {
                continue;
            }
            if count < min {
                (min, nearer) = (count, missing);
            } else if count == min {
                nearer |= missing;
            }
        }
        if min == u32::MAX {
            return (u32::from(self.cuts.is_empty()), 0);
        }
        (min, nearer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(timer: u32) -> Event {
        Event {
            timer: Timer(timer),
            mean_s: 5.0,
        }
    }

    #[test]
    fn distance_is_that_of_the_nearest_cut_set() {
        let cuts = [
            vec![event(3)],
            vec![event(0), event(1)],
            vec![event(1), event(2)],
        ];
        let distance = Distance::new(&cuts[1..], 4);
        let bit = |timer| 1u128 << distance.bit(Timer(timer), 5.0).expect("an event");
        let all = bit(0) | bit(1) | bit(2);
        assert_eq!(distance.of(all), (2, all));
        assert_eq!(distance.of(all & !bit(1)), (1, bit(0) | bit(2)));
        assert_eq!(distance.of(bit(2)), (1, bit(2)));
        assert_eq!(distance.of(0), (0, 0));
        assert_eq!(distance.bit(Timer(0), 6.0), None);
        assert_eq!(distance.bit(Timer(3), 5.0), None);
        let lucky = Distance::new(&cuts, 4);
        let first = 1u128 << lucky.bit(Timer(3), 5.0).expect("an event");
        assert_eq!(lucky.of(0b1111), (1, first));
        assert_eq!(lucky.of(0b1111 & !first).0, 2);
        assert_eq!(Distance::new(&[], 4).of(0), (1, 0));
    }
}
