//! Twins: points that differ only in prices and targets, and so share one simulation.

use super::points::Points;
use super::store::Plan;
use quorate_core::scenario::study::axis;
use std::collections::HashMap;

pub(crate) struct Twins {
    /// For each point, the number of its simulation.
    pub simulation: Vec<usize>,
    /// For each simulation, its first point.
    pub first: Vec<usize>,
}

impl Twins {
    /// Before the scenarios are read: all points that may turn out to be twins.
    pub fn of(points: &dyn Points) -> Twins {
        Twins::new(points, |_| true)
    }

    /// Rows hold only the worst RPO, so they can be judged again only against a target for all data.
    pub fn of_plans(points: &dyn Points, plans: &[Plan]) -> Twins {
        Twins::new(points, |point| plans[point].terms.rpo_s.is_some())
    }

    fn new(points: &dyn Points, has_common_rpo: impl Fn(usize) -> bool) -> Twins {
        let (paths, all) = (points.paths(), 0..points.count());
        if !paths.iter().any(|path| axis::only_judges(path)) {
            return Twins {
                simulation: all.clone().collect(),
                first: all.collect(),
            };
        }
        let mut by_values = HashMap::new();
        let (mut simulation, mut first) = (Vec::with_capacity(all.len()), Vec::new());
        for index in all {
            let is_simulated = |path: &str| {
                !axis::only_judges(path) || path == axis::RPO && !has_common_rpo(index)
            };
            let values = points.point(index).into_iter().zip(&paths);
            let simulated = values.filter_map(|(value, path)| is_simulated(path).then_some(value));
            let key: Vec<String> = simulated.collect();
            let number = *by_values.entry(key).or_insert(first.len());
            if number == first.len() {
                first.push(index);
            }
            simulation.push(number);
        }
        Twins { simulation, first }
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
