//! What a sweep and a study have in common: *points* in a fixed order, each a scenario with one
//! value for each varied *path* (setting).
//!
//! A sweep varies values on the command line. A study is a file, which can also vary the scenario,
//! the failure profile and the fault script, and names the measures to keep and the figures to
//! draw.

use quorate_core::figures::optional_measures;
use quorate_core::scenario::advice::assignments;
use quorate_core::scenario::study::{
    FAULTS, FigureKind, MEASURES, PROFILE, RECOMMENDED, SCENARIO, SCRIPT_MEASURES, Study,
};
use std::collections::HashSet;

/// All points, counted from 0.
pub trait Points: Sync {
    /// The number of points.
    fn count(&self) -> usize;
    /// The varied paths, in the order of the columns.
    fn paths(&self) -> Vec<String>;
    /// All values of each path.
    fn values(&self) -> Vec<Vec<String>>;
    /// The values at a point.
    fn point(&self, index: usize) -> Vec<String>;
    /// The overrides that give the scenario of a point.
    fn overrides(&self, index: usize) -> Vec<(String, String)>;
    /// The index of a point's scenario file.
    fn scenario(&self, _index: usize) -> usize {
        0
    }
    /// The index of a point's fault script, if it has one.
    fn script(&self, _index: usize) -> Option<usize> {
        None
    }
    /// The failure profile of a point, if profiles are varied.
    fn profile(&self, _index: usize) -> Option<&str> {
        None
    }

    /// Unused, and kept so that programs that implement it still compile. It once chose whether
    /// rows are identified by a hash of the parsed inputs or of their text; now it is always the
    /// former.
    fn is_fingerprinted_by_meaning(&self) -> bool {
        true
    }

    /// Whether rows are to have an optional measure, such as the cost, given by its column name. A
    /// design to which it does not apply still lacks it.
    #[doc(hidden)]
    fn wants(&self, _measure: &str) -> bool {
        false
    }

    /// Whether the user has named this measure. A sweep wants all measures, but names none. Some,
    /// such as the RPO, are computed for a scenario that does not describe them only if they are
    /// named.
    #[doc(hidden)]
    fn asks_for(&self, _measure: &str) -> bool {
        false
    }

    /// The measures that the user wants to see.
    #[doc(hidden)]
    fn asked_measures(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Whether the points are all combinations of the values, and not a sample. Only then can one
    /// number of nodes be recommended, because all numbers were tried under the same conditions.
    #[doc(hidden)]
    fn is_grid(&self) -> bool {
        false
    }

    /// Whether runs count lost writes even if no column keeps them. A sweep has an option for that,
    /// because its caller can receive the whole result of each point. A study keeps only its
    /// columns, and saves that time.
    fn counts_data_loss(&self) -> bool {
        false
    }

    /// The name of a study.
    fn title(&self) -> Option<&str> {
        None
    }

    /// The unit of cost and the cost of each point, where a study states them.
    fn costs(&self) -> Option<(&str, &[f64])> {
        None
    }

    /// The point in words, for progress and errors.
    fn name(&self, index: usize) -> String {
        let pairs = self.paths().into_iter().zip(self.point(index));
        let pairs = assignments(&Vec::from_iter(pairs));
        format!(
            "point {} of {} ({})",
            index + 1,
            self.count(),
            pairs.join(", ")
        )
    }
}

impl Points for Study {
    fn count(&self) -> usize {
        Study::count(self)
    }

    fn paths(&self) -> Vec<String> {
        Study::paths(self).map(str::to_owned).collect()
    }

    fn values(&self) -> Vec<Vec<String>> {
        Study::values(self)
    }

    fn point(&self, index: usize) -> Vec<String> {
        Study::point(self, index)
            .map(|(_, value)| value.to_owned())
            .collect()
    }

    fn overrides(&self, index: usize) -> Vec<(String, String)> {
        let set = Study::point(self, index)
            .filter(|(path, _)| ![SCENARIO, PROFILE, FAULTS].contains(path));
        set.map(|(path, value)| (path.to_owned(), value.to_owned()))
            .collect()
    }

    fn scenario(&self, index: usize) -> usize {
        let file = self.value(index, SCENARIO);
        let position = file.and_then(|file| self.scenarios.iter().position(|name| name == file));
        position.unwrap_or(0)
    }

    fn script(&self, index: usize) -> Option<usize> {
        let file = self.value(index, FAULTS)?;
        self.faults.iter().position(|name| name == file)
    }

    fn profile(&self, index: usize) -> Option<&str> {
        self.value(index, PROFILE)
    }

    fn wants(&self, figure: &str) -> bool {
        // A study with a cost formula has its own prices, which a recommendation would contradict.
        self.names(figure) || figure == RECOMMENDED && Points::costs(self).is_none()
    }

    fn asks_for(&self, figure: &str) -> bool {
        self.names(figure)
    }

    /// The measures that the figures draw, or without figures those that the study lists.
    fn asked_measures(&self) -> Vec<&'static str> {
        let mut asked = Vec::from_iter(self.figures.iter().map(|figure| figure.measure));
        if asked.is_empty() {
            // `self.measures` has the measures that every sweep computes. A study that lists none
            // gets one of these two default lists, for random failures or for fault scripts, and
            // has then asked for none of them. Optional measures, which take extra work, count if
            // the study `names` them.
            let is_stated = self.measures != MEASURES && self.measures != SCRIPT_MEASURES;
            let fixed = self.measures.iter().filter(|_| is_stated);
            asked.extend(
                fixed
                    .chain(optional_measures())
                    .filter(|name| self.names(name)),
            );
        }
        // The recommendation is a choice among the points, not a measure of each.
        let mut seen = HashSet::new();
        asked.retain(|name| *name != RECOMMENDED && seen.insert(*name));
        asked
    }

    fn is_grid(&self) -> bool {
        !self.is_sampled
    }

    fn title(&self) -> Option<&str> {
        Some(&self.name)
    }

    fn costs(&self) -> Option<(&str, &[f64])> {
        self.figures.iter().find_map(|figure| match &figure.kind {
            FigureKind::Pareto { unit, costs } => Some((unit.as_str(), costs.as_slice())),
            _ => None,
        })
    }
}
