//! Selects the incidents of a stratum among the places where they could start or deviate.

use super::incident::Deviation;
use super::variates::{Decision, Point};
use std::rc::Rc;

/// All that is needed to simulate an incident again.
#[derive(Clone)]
pub(super) struct Path {
    pub snapshot: usize,
    /// The random numbers of its usual course.
    pub usual: Point,
    pub deviations: Vec<(Deviation, Point)>,
    /// The factor by which its short windows and its victims were preferred. Its later faults keep that.
    pub emphasis: f64,
}

/// A place at which a course could deviate.
pub(super) struct Opportunity {
    pub path: Rc<Path>,
    pub deviation: Deviation,
    /// The weight by which it is selected, and the part of that which only guides the selection.
    pub weight: f64,
    pub guide: f64,
    /// The [`Path::emphasis`] after this deviation.
    pub emphasis: f64,
}

pub(super) fn total_weight(opportunities: &[Opportunity]) -> f64 {
    opportunities.iter().map(|candidate| candidate.weight).sum()
}

/// A sample of items, drawn in proportion to their weights.
pub(super) struct Selection {
    /// The index of each sampled item, with its random numbers.
    pub chosen: Vec<(usize, Point)>,
    /// The weight that each sample represents.
    pub each: f64,
}

impl Selection {
    /// A `count` below one is the probability of a single sample.
    pub fn of(weights: impl Iterator<Item = f64>, count: f64, seed: u64) -> Selection {
        let sums = Vec::from_iter(weights.scan(0.0, |sum, weight| {
            *sum += weight;
            Some(*sum)
        }));
        let total = sums.last().copied().unwrap_or(0.0);
        let points = (0..count.ceil() as u32).map(|index| Point { seed, index });
        let points = points.filter(|point| point.decide(Decision::Roulette) < count.min(1.0));
        let select = |point: Point| {
            let wanted = point.decide(Decision::Origin) * total;
            let index = sums.partition_point(|sum| *sum <= wanted);
            (index.min(sums.len() - 1), point)
        };
        Selection {
            chosen: points.filter(|_| total > 0.0).map(select).collect(),
            each: total / count,
        }
    }
}
