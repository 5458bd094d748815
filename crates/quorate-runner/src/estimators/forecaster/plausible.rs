//! Draws the uncertain inputs of a design, for the experiments that need values of their own, such as
//! the timing of failovers. Each draw is a *case*, and all cases are equally likely.

use super::evaluator::at_scores;
use super::space::SobolPoint;
use crate::execution::RunError;
use crate::forecast::SCRAMBLINGS;
use quorate_core::scenario::{Files, Scenario};

/// The first scrambling of the Sobol sequence that forecasts do not use, so that these draws are independent
/// of theirs. They take `SCRAMBLINGS` for their mean, one for their pilot and one for their percentiles.
const FIRST_FREE_SCRAMBLING: usize = SCRAMBLINGS + 2;

/// A Sobol sequence of a design's inputs. It depends on no other design, so all commands agree.
#[derive(Clone, Copy)]
pub(crate) struct PlausibleInputs<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a dyn Files,
    pub seed: u64,
}

impl PlausibleInputs<'_> {
    /// The standard normal score of each input in a case. Different `sequence`s are independent.
    pub fn scores(&self, sequence: usize, case: usize) -> Vec<f64> {
        let point = SobolPoint::new(self.seed, FIRST_FREE_SCRAMBLING + sequence, case);
        let inputs = 0..self.scenario.ranges().len();
        inputs.map(|input| point.score(input)).collect()
    }

    /// The scenario with its inputs at these scores. It fails if they contradict each other.
    pub fn at(&self, scores: &[f64]) -> Result<Scenario, RunError> {
        at_scores(self.scenario, self.files, scores)
    }
}
