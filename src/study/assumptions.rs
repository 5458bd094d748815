//! What the points of a sweep or study assume. A *point* is one design: a scenario with one value
//! for each varied *path* (setting).

use super::batch::Batch;
use quorate_analysis::analysis::assumptions::{Assumed, Basis};
use quorate_runner::execution::Failure;
use std::collections::HashSet;

/// A sweep of up to this many points is read in full; a larger one at this many values of each
/// path. A heuristic: more would take longer, and fewer could miss an assumption that only some
/// values bring.
const MAX_SAMPLED: usize = 64;

impl Batch<'_> {
    /// The assumptions of one point. They depend on whether it replays a fault script, forecasts
    /// over the ranges of uncertain inputs, or takes their central values.
    pub(crate) fn assumed_at(&self, index: usize) -> Result<Assumed, Failure> {
        let scenario = self.scenario(index)?;
        Ok(match self.script(index) {
            Some(script) => {
                Assumed::of_script(&scenario.for_script(&script.faults)?, &script.faults)
            }
            None if self.columns.can_be_forecast() => Assumed::of(&scenario, Basis::Forecast),
            None => Assumed::of(&scenario, Basis::Central),
        })
    }

    /// The assumptions of all points, whether or not they are computed, each named by its values.
    /// In a large sweep, the first point with each value stands for the others.
    pub(crate) fn assumed(&self) -> Assumed {
        let (count, paths) = (self.points.count(), self.points.paths());
        let mut seen: Vec<HashSet<String>> = vec![HashSet::new(); paths.len()];
        let mut points = Vec::new();
        for index in 0..count {
            let values = self.points.point(index);
            // The last point is always read, which covers the far end of a path with many values.
            let mut is_read = count <= MAX_SAMPLED || index + 1 == count;
            for (seen, value) in seen.iter_mut().zip(&values) {
                is_read |= seen.len() < MAX_SAMPLED && seen.insert(value.clone());
            }
            // An invalid point has no result to qualify. `Batch::check` reports its error.
            if is_read && let Ok(assumed) = self.assumed_at(index) {
                let pairs = paths.iter().zip(&values);
                let pairs = Vec::from_iter(pairs.map(|(path, value)| format!("{path}={value}")));
                points.push((pairs.join(" "), assumed));
            }
        }
        Assumed::merged(&points)
    }
}
