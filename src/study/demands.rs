//! Which rows of a batch have a demand, and how busy their designs are.

use super::batch::Batch;
use crate::render::sweep_table::SweepTable;
use quorate_analysis::analysis::load::survey;
use quorate_analysis::report::files::sweep::Row;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::loss::Loss;
use quorate_runner::execution::parallel;
use quorate_runner::experiments::load::LoadQuery;
use std::collections::HashMap;

/// The load at one point.
struct PointLoad {
    /// The services with a demand.
    services: Vec<String>,
    /// The utilisation of the busiest node at the daily peak, with all nodes up.
    utilisation: Option<f64>,
}

impl Batch<'_> {
    /// The table of the `rows` of these points, out of `finished` points.
    pub(crate) fn table(&self, points: &[usize], rows: Vec<Row>, finished: usize) -> SweepTable {
        SweepTable {
            columns: self.columns.clone(),
            demands: self.demands(points, &rows),
            rows,
            shown: points.len(),
            finished,
            points: self.points.count(),
            asked: self.points.asked_measures(),
        }
    }

    /// The index of each row whose service has a demand, with the peak utilisation at its point.
    fn demands(&self, points: &[usize], rows: &[Row]) -> Vec<(usize, Option<f64>)> {
        // Reading every point again is slow, and most sweeps have no demand.
        let is_loaded = |index: &usize| {
            self.scenario(*index)
                .is_ok_and(|design| design.has_demand())
        };
        let mut ends = points.first().into_iter().chain(points.last());
        let hides_failures = |row: &Row| row.failures_beyond_downtime().is_some();
        if !self.scripts.is_empty() || !(ends.any(is_loaded) || rows.iter().any(hides_failures)) {
            return Vec::new();
        }
        let values = points.iter().map(|index| self.points.point(*index));
        let loads = parallel::map(points, |index| self.load_at(*index));
        let loads: HashMap<Vec<String>, Option<PointLoad>> = values.zip(loads).collect();
        let loaded = |(index, row): (usize, &Row)| {
            let values: Vec<String> = row.values().map(str::to_owned).collect();
            let load = loads.get(&values)?.as_ref()?;
            let has_demand = load.services.iter().any(|name| name == row.service());
            has_demand.then_some((index, load.utilisation))
        };
        rows.iter().enumerate().filter_map(loaded).collect()
    }

    fn load_at(&self, index: usize) -> Option<PointLoad> {
        let scenario = self.scenario(index).ok().filter(Scenario::has_demand)?;
        let query = LoadQuery {
            most: 0,
            how: Loss::AtOnce,
            limit: None,
            seed: scenario.run.seed,
        };
        let survey = survey(&scenario, self.files(index), &query).ok();
        let whole = survey.as_ref().and_then(|survey| survey.rows.first());
        let demands = scenario
            .services
            .iter()
            .filter(|spec| spec.demand.is_some());
        Some(PointLoad {
            services: demands.map(|spec| spec.name.clone()).collect(),
            utilisation: whole
                .filter(|row| row.unserved.is_empty())
                .map(|row| row.cpu.peak_worst.max(row.memory.peak_worst)),
        })
    }
}
