//! The uncertain inputs of the designs that are compared, as dimensions of a Sobol sequence.
//!
//! Each input is a range. Inputs of different designs that mean the same share a dimension, and so get
//! the same draws (common random numbers).

use quorate_core::automaton::special::normal_quantile;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::range::Range;
use quorate_core::sort::Sort;
use quorate_engine::engine::streams::split_mix;
use std::cmp::Reverse;

/// The points of one scrambling, the most that `sobol_burley` supports. Further ones use another.
const LENGTH: usize = 1 << 16;
/// Half the resolution of a coordinate, which keeps it above zero.
const HALF_STEP: f64 = 1.0 / (1 << 24) as f64;

#[derive(Clone, Default)]
pub(super) struct Space {
    /// For each dimension, the first range that took it.
    ranges: Vec<Range>,
}

impl Space {
    pub fn of<'a>(scenarios: impl Iterator<Item = &'a Scenario>) -> Space {
        let mut space = Space::default();
        let mut lists = Vec::from_iter(scenarios.map(Scenario::ranges));
        // Longest list first, so that a design with all ranges gets the same draws as when alone.
        lists.order_by_key(|ranges| Reverse(ranges.len()));
        lists.into_iter().for_each(|ranges| drop(space.add(ranges)));
        space
    }

    pub fn is_empty(&self) -> bool {
        self.ranges.is_empty()
    }

    /// The dimension of each range of a scenario.
    pub fn dimensions(&self, scenario: &Scenario) -> Vec<usize> {
        self.clone().add(scenario.ranges())
    }

    /// Returns the dimension of each range, and adds those that are new. A range shares the dimension
    /// of the same name. Failing that, it shares a free one with the same ends and the same *key*, the
    /// last part of the name: designs often call the same servers `db` and `server`.
    fn add(&mut self, ranges: &[Range]) -> Vec<usize> {
        let named = |range: &Range| self.ranges.iter().position(|old| old.name == range.name);
        let mut assigned: Vec<Option<usize>> = ranges.iter().map(named).collect();
        let key = |range: &Range| range.name.rsplit('.').next().map(str::to_owned);
        for (index, range) in ranges.iter().enumerate() {
            if assigned[index].is_some() {
                continue;
            }
            let is_twin = |dimension: &usize| {
                let existing = &self.ranges[*dimension];
                !assigned.contains(&Some(*dimension))
                    && existing.has_ends_of(range)
                    && key(existing) == key(range)
            };
            let twin = (0..self.ranges.len()).find(is_twin);
            assigned[index] = twin.or_else(|| {
                self.ranges.push(range.clone());
                Some(self.ranges.len() - 1)
            });
        }
        assigned.into_iter().flatten().collect()
    }
}

/// A point of an Owen-scrambled Sobol sequence.
#[derive(Clone, Copy)]
pub(super) struct SobolPoint {
    seed: u64,
    index: u32,
}

impl SobolPoint {
    /// The point with this index in a scrambling. Different scramblings are independent randomisations
    /// of the sequence.
    pub fn new(seed: u64, scrambling: usize, index: usize) -> SobolPoint {
        // The block number goes into the high bits, clear of the number of the scrambling.
        let block = ((index / LENGTH) as u64) << 32;
        SobolPoint {
            seed: split_mix(split_mix(seed) ^ scrambling as u64 ^ block),
            index: (index % LENGTH) as u32,
        }
    }

    /// A uniform number that picks the component when the point is drawn from a mixture distribution.
    /// It has the first axis to itself, so it is stratified like the inputs and independent of them.
    pub fn selector(self) -> f64 {
        self.coordinate(0)
    }

    /// The standard normal score of an input, by inversion. The inputs take the axes after the
    /// selector.
    pub fn score(self, dimension: usize) -> f64 {
        normal_quantile(self.coordinate(dimension as u32 + 1))
    }

    /// The uniform coordinate on an axis. Beyond the library's dimensions, the axes repeat with another
    /// seed.
    fn coordinate(self, axis: u32) -> f64 {
        let available = sobol_burley::NUM_DIMENSIONS;
        let seed = (self.seed as u32).wrapping_add(axis / available);
        f64::from(sobol_burley::sample(self.index, axis % available, seed)) + HALF_STEP
    }
}
