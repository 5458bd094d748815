//! The plan of a forecast: the inputs and the work of each of its points.
//!
//! A *point* is one draw of a design's uncertain inputs, as standard normal *scores*, with 0 at the
//! centre of each range. The draws come from several independent scramblings of a Sobol sequence. The
//! [`Levels`] say which inputs a point draws for its whole model, and which are left to the simulated
//! incidents, each of which draws them anew.
//!
//! The number of a point selects its random numbers. Those that enter the mean count from zero.

use super::evaluator::Work;
use super::levels::Levels;
use super::proposal::Proposal;
use super::space::SobolPoint;
use crate::forecast::points::Point;
use crate::forecast::{Mean, SCRAMBLINGS};

/// The numbers of the pilot's points begin here. The pilot is a first sample that only shapes the plan.
pub(super) const FIRST_PILOT: usize = 1 << 24;
/// A multiple of this is added to a point's number to evaluate it again with other random numbers. It
/// keeps its inputs, so such numbers never reach the plan.
pub(super) const FIRST_REPEAT: usize = 2 << 24;

/// Where a design is evaluated, and how. Its variants follow the same plan, so that their differences
/// from it are paired.
#[derive(Clone)]
pub(super) struct ForecastPlan {
    pub(super) services: Vec<String>,
    pub(super) levels: Levels,
    /// The Sobol dimensions of the inputs that are drawn per model.
    pub(super) per_model: Vec<usize>,
    /// The importance-sampling distribution of the scores.
    pub(super) proposal: Proposal,
    pub(super) work: Work,
    /// The work of the points after the first one of each scrambling, with the incidents allocated anew
    /// from those first points. It is set only after the pilot.
    ///
    /// Only a plan whose incidents draw all inputs has it. Its points are few and large, so the first
    /// ones show the best allocation much better than the pilot did.
    pub(super) later_work: Option<Work>,
}

impl ForecastPlan {
    /// The plan that a mean was sampled by.
    pub(super) fn of(mean: &Mean) -> &ForecastPlan {
        let plan = mean.plan.downcast_ref();
        plan.expect("only the forecaster makes a mean")
    }

    /// The scores and the weight of the point with this number. `dimensions` has the Sobol dimension of
    /// each input.
    pub(super) fn point(&self, seed: u64, number: usize, dimensions: &[usize]) -> Point {
        // The points of the mean take turns among the scramblings. The pilot has a further one to itself.
        let pilot_scrambling = SCRAMBLINGS;
        let point = match number.checked_sub(FIRST_PILOT) {
            Some(index) => SobolPoint::new(seed, pilot_scrambling, index),
            None => SobolPoint::new(seed, number % SCRAMBLINGS, number / SCRAMBLINGS),
        };
        let (all_scores, weight) = self.proposal.draw(point, dimensions);
        let mut scores = all_scores.clone();
        // An input that incidents draw stays at its centre in the model. `all_scores` keeps a value for
        // it, in case the point has to be simulated without incidents.
        for (input, score) in scores.iter_mut().enumerate() {
            if !self.levels.is_per_model(input) {
                *score = 0.0;
            }
        }
        Point {
            number,
            scores,
            all_scores,
            weight,
            ..Point::default()
        }
    }

    /// The work of the point with this number: `later_work` where that applies, and `work` otherwise.
    pub(super) fn work_at(&self, number: usize) -> &Work {
        let later = self.later_work.as_ref().filter(|_| number >= SCRAMBLINGS);
        later.unwrap_or(&self.work)
    }
}
