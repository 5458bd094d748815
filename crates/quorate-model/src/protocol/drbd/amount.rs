//! The amount of data that changed while a peer was away, estimated without a clock.
//!
//! The time since the loss of a peer is known in steps: each is a quarter longer than the
//! one before. The amount is what is written in the middle of a step, so it is right
//! within an eighth, and the device's size at most.

use crate::automaton::Nanos;

/// The first step ends after this many seconds.
/// A shorter one would cost every outage more events.
const FIRST_S: f64 = 10.0;
/// Keeps the error within an eighth, at about ten events for each tenfold of the time.
const GROWTH: f64 = 1.25;

/// The steps of one device.
#[derive(Clone, Debug)]
pub struct ChangeSteps {
    /// Seconds since the loss at which each step ends; the last has no end.
    ends_s: Vec<f64>,
    changes: f64,
    size: f64,
    rate: f64,
}

impl ChangeSteps {
    /// For a device of `size` bytes of which `changes` bytes per second become out of
    /// date, and which is copied at `rate` bytes per second.
    pub fn new(size: f64, changes: f64, rate: f64) -> ChangeSteps {
        let full_s = size / changes;
        let mut ends_s = Vec::new();
        let mut end_s = FIRST_S;
        while end_s < full_s && ends_s.len() < 200 {
            ends_s.push(end_s);
            end_s *= GROWTH;
        }
        ChangeSteps {
            ends_s,
            changes,
            size,
            rate,
        }
    }

    /// The step in which everything has changed.
    pub fn last(&self) -> u64 {
        self.ends_s.len() as u64
    }

    fn begin_s(&self, index: usize) -> f64 {
        self.ends_s[..index].last().copied().unwrap_or(0.0)
    }

    /// How long a step is; none for the last one.
    pub fn length(&self, step: u64) -> Option<Nanos> {
        let index = usize::try_from(step).ok()?;
        let end_s = self.ends_s.get(index)?;
        let begin_s = self.begin_s(index);
        Some(Nanos::from_seconds(end_s - begin_s))
    }

    /// The time that it takes to copy what has changed by a step.
    pub fn resync(&self, step: u64) -> Nanos {
        let index = step as usize;
        let bytes = match self.ends_s.get(index) {
            None => self.size,
            Some(end_s) => (self.changes * (self.begin_s(index) + end_s) / 2.0).min(self.size),
        };
        Nanos::from_seconds(bytes / self.rate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resync_size_tracks_the_disconnected_time_in_25_percent_steps() {
        let change_steps = ChangeSteps::new(1e11, 1e6, 1e8);
        let (mut at_s, mut step) = (0.0, 0);
        while let Some(length) = change_steps.length(step) {
            let copied = change_steps.resync(step).seconds() * 1e8;
            let (low, high) = (at_s * 1e6, (at_s + length.seconds()) * 1e6);
            assert!(copied >= low && copied <= high);
            assert!(step == 0 || (high / low - 1.25).abs() < 1e-6);
            at_s += length.seconds();
            step += 1;
        }
        assert!((change_steps.resync(change_steps.last()).seconds() - 1000.0).abs() < 1e-9);
    }
}
