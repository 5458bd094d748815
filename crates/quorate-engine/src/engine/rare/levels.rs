//! Splitting levels: the failure distance of a state, and the splitting factor at each distance.
//!
//! Reference: M. and J. Villén-Altamirano, "RESTART: a method for accelerating rare event
//! simulations" (1991).

use super::pilot::Counts;
use crate::automaton::{Delay, Nanos, Registry, Timer};
use crate::engine::branch::Distance;
use crate::engine::delays::mean_of;

/// Marks a timer that is in no cut set.
pub(super) const NO_EVENT: u8 = u8::MAX;
/// Maximum number of clones made at once. They share their history, so more would add work faster than
/// precision.
const MAX_CLONES: f64 = 64.0;
/// Least mean number of clones in a window of a recovery. A failure while a repaired node rejoins
/// can stop a cluster although it completes no cut set, and such windows last only seconds.
const MIN_CLONES_IN_RECOVERY: f64 = 1.0 / 32.0;
/// Maximum number of clones per arrival at a level, reached if most clones get no further.
const MAX_CLONES_PER_ARRIVAL: f64 = 20.0;
/// A level is not split if its mean probability of progress per window exceeds this. Progress is then
/// common without clones.
const UNSPLIT_PROBABILITY: f64 = 0.5;
/// Length of a window, in mean sojourn times at its level. 86% of exponential sojourns end in it.
const WINDOW_SOJOURNS: f64 = 2.0;

/// Splitting parameters of one run. They affect the variance of the estimate but not its mean.
#[derive(Clone, Debug)]
pub struct Levels {
    distance: Distance,
    means_s: Vec<f64>,
    /// The requested services, one bit each.
    pub(super) services: u64,
    /// For each distance, the weight of a clone relative to its parent.
    factors: Vec<f64>,
    /// For each distance, the maximum length of a window.
    windows: Vec<Nanos>,
    /// For each distance, whether progress is likely without splitting.
    likely: Vec<bool>,
}

impl Levels {
    /// Levels that no pilot has tuned yet.
    pub fn new<const W: usize>(
        registry: &Registry<W>,
        distance: Distance,
        services: u64,
    ) -> Levels {
        Levels {
            distance,
            means_s: registry
                .distributions()
                .iter()
                .map(|delay| delay.mean())
                .collect(),
            services,
            factors: Vec::new(),
            windows: Vec::new(),
            likely: Vec::new(),
        }
    }

    /// Whether the timer occurs in a cut set.
    #[inline]
    pub(super) fn has_event(&self, timer: Timer) -> bool {
        self.distance.has_event(timer)
    }

    /// Bit index of the event with this timer and delay, or [`NO_EVENT`].
    #[inline]
    pub(super) fn event(&self, timer: Timer, delay: Delay) -> u8 {
        let mean_s = mean_of(delay, |id| self.means_s[id.0 as usize]);
        let bit = self.distance.bit(timer, mean_s);
        bit.map_or(NO_EVENT, |bit| bit as u8)
    }

    /// See [`Distance::of`].
    #[inline]
    pub(super) fn of(&self, possible: u128) -> (u32, u128) {
        self.distance.of(possible)
    }

    /// Relative weight of a clone made at a distance, in a window with this probability of progress.
    #[inline]
    pub(super) fn factor(&self, distance: u32, probability: f64, is_recovering: bool) -> f64 {
        let factor = match self.factors.get(distance as usize) {
            // The pilot run never got there.
            None | Some(0.0) => probability,
            Some(factor) => factor.max(probability / MAX_CLONES),
        };
        if is_recovering {
            factor.min(probability / MIN_CLONES_IN_RECOVERY)
        } else {
            factor
        }
    }

    /// The longest window at a distance.
    #[inline]
    pub(super) fn window(&self, distance: u32) -> Nanos {
        let window = self.windows.get(distance as usize);
        window.map_or(Nanos::NEVER, |window| *window)
    }

    /// Whether a level is left unsplit. This is decided per level, because a decision that depended
    /// on a trajectory's drawn times would bias the estimate.
    #[inline]
    pub(super) fn is_likely(&self, distance: u32) -> bool {
        self.likely
            .get(distance as usize)
            .is_some_and(|likely| *likely)
    }

    /// Tunes the levels from pilot counts. The aim is about one successful clone per arrival at a
    /// level, which balances the work across levels.
    pub(super) fn tune(&mut self, counts: &[Counts]) {
        self.factors.resize(counts.len(), 0.0);
        self.windows.resize(counts.len(), Nanos::NEVER);
        self.likely.resize(counts.len(), false);
        for (distance, counts) in counts.iter().enumerate() {
            if counts.arrivals > 0 && counts.probability > 0.0 {
                let clones_per_success = counts.clones as f64 / counts.successes.max(1) as f64;
                let clones = clones_per_success.clamp(1.0, MAX_CLONES_PER_ARRIVAL);
                let mean = counts.probability / counts.arrivals as f64;
                self.factors[distance] = (mean / clones).min(1.0);
                self.likely[distance] =
                    counts.probability > UNSPLIT_PROBABILITY * counts.windows as f64;
            }
            if counts.departures > 0 {
                let sojourn_s = counts.sojourn_s / counts.departures as f64;
                self.windows[distance] =
                    Nanos::from_seconds(WINDOW_SOJOURNS * sojourn_s).max(Nanos(1));
            }
        }
    }

    /// Splitting factor of each level that is split, farthest first, for reports.
    pub fn describe(&self) -> Vec<(usize, f64)> {
        let factors = self.factors.iter().enumerate().rev();
        let factors = factors.filter(|(level, factor)| **factor > 0.0 && !self.likely[*level]);
        factors
            .map(|(level, factor)| (level, 1.0 / factor))
            .collect()
    }

    /// Whether there is at least one cut set to guide the splitting.
    pub fn knows_anything(&self) -> bool {
        self.distance.knows_anything()
    }
}
