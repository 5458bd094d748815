//! The uncertain inputs of the designs that are compared, as dimensions of a Sobol sequence.

use crate::automaton::special::normal_quantile;
use crate::scenario::Scenario;
use crate::scenario::range::Range;

/// Simulated points stay within this score: further out, a draw is more often invalid than useful.
const MAX_DESIGN_SCORE: f64 = 2.8;

/// Independent scramblings of the sequence.
#[derive(Clone, Copy)]
pub(super) enum Sequence {
    /// Where designs are evaluated.
    Design,
    /// Where their response surfaces are evaluated.
    Cases,
}

#[derive(Clone, Default)]
pub(super) struct Space {
    /// For each dimension, the first range that took it.
    ranges: Vec<Range>,
}

impl Space {
    pub fn of<'a>(scenarios: impl Iterator<Item = &'a Scenario>) -> Space {
        let mut space = Space::default();
        scenarios.for_each(|scenario| drop(space.add(scenario.ranges())));
        space
    }

    pub fn is_empty(&self) -> bool {
        self.ranges.is_empty()
    }

    /// The dimension of each range of a scenario.
    pub fn dimensions(&self, scenario: &Scenario) -> Vec<usize> {
        self.clone().add(scenario.ranges())
    }

    /// A range shares the dimension of the same name. Failing that, it shares one with the same key
    /// and ends: designs often call the same servers `db` and `server`.
    fn add(&mut self, ranges: &[Range]) -> Vec<usize> {
        let named = |range: &Range| self.ranges.iter().position(|r| r.name == range.name);
        let mut found: Vec<Option<usize>> = ranges.iter().map(named).collect();
        let key = |range: &Range| range.name.rsplit('.').next().map(str::to_owned);
        for (index, range) in ranges.iter().enumerate() {
            if found[index].is_some() {
                continue;
            }
            let is_twin = |dimension: &usize| {
                let known = &self.ranges[*dimension];
                !found.contains(&Some(*dimension))
                    && known.has_ends_of(range)
                    && key(known) == key(range)
            };
            let twin = (0..self.ranges.len()).find(is_twin);
            found[index] = twin.or_else(|| {
                self.ranges.push(range.clone());
                Some(self.ranges.len() - 1)
            });
        }
        found.into_iter().flatten().collect()
    }
}

/// The standard normal scores of one point in these dimensions.
pub(super) fn scores(sequence: Sequence, point: usize, dimensions: &[usize]) -> Vec<f64> {
    let score = |dimension: &usize| {
        let (dimension, available) = (*dimension as u32, sobol_burley::NUM_DIMENSIONS);
        let seed = 2 * (dimension / available) + sequence as u32;
        let uniform = sobol_burley::sample(point as u32, dimension % available, seed);
        let score = normal_quantile(f64::from(uniform).clamp(1e-6, 1.0 - 1e-6));
        match sequence {
            Sequence::Design => score.clamp(-MAX_DESIGN_SCORE, MAX_DESIGN_SCORE),
            Sequence::Cases => score,
        }
    };
    dimensions.iter().map(score).collect()
}
