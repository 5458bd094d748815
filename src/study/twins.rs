//! Twins: points that differ only in prices and targets, and so share one simulation.

use super::points::Points;
use quorate_core::scenario::study::axis;
use std::collections::HashMap;

pub(crate) struct Twins {
    /// For each point, the number of its simulation.
    pub simulation: Vec<usize>,
    /// For each simulation, its first point.
    pub first: Vec<usize>,
}

impl Twins {
    pub fn of(points: &dyn Points) -> Twins {
        let (paths, all) = (points.paths(), 0..points.count());
        if !paths.iter().any(|path| axis::only_judges(path)) {
            return Twins {
                simulation: all.clone().collect(),
                first: all.collect(),
            };
        }
        let (mut numbers, mut first) = (HashMap::new(), Vec::new());
        let number = |index| {
            let simulated = points
                .point(index)
                .into_iter()
                .zip(&paths)
                .filter(|(_, path)| !axis::only_judges(path));
            *numbers
                .entry(Vec::from_iter(simulated.map(|(value, _)| value)))
                .or_insert_with(|| {
                    first.push(index);
                    first.len() - 1
                })
        };
        Twins {
            simulation: all.map(number).collect(),
            first,
        }
    }

    pub fn exist(&self) -> bool {
        self.first.len() < self.simulation.len()
    }

    pub fn is_first(&self, point: usize) -> bool {
        self.first[self.simulation[point]] == point
    }

    /// The points of some simulations.
    pub fn points_of(&self, is_chosen: impl Fn(usize) -> bool) -> Vec<usize> {
        (0..self.simulation.len())
            .filter(|point| is_chosen(self.simulation[*point]))
            .collect()
    }
}
