//! Finds the rows of a sweep whose service has a *demand* (a modelled request load), and how busy
//! their designs are, for the sweep's table. A *point* is one design, with a row per service.

use super::batch::Batch;
use crate::render::sweep_table::SweepTable;
use quorate_analysis::analysis::load::survey;
use quorate_analysis::report::files::sweep::Row;
use quorate_core::scenario::Scenario;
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
    /// The table of `rows`, which belong to the shown `points`. `finished` counts all computed
    /// points.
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
        // Points that replay a fault script report no failed requests, so their load is not shown.
        if !self.scripts.is_empty() || !self.may_have_demand(points, rows) {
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

    /// A quick test, because reading every point again is slow and most sweeps have no demand. It
    /// reads only the first and the last point. A demand between them shows in a row with more
    /// failed requests than its downtime explains.
    fn may_have_demand(&self, points: &[usize], rows: &[Row]) -> bool {
        let has_demand = |index: &usize| {
            self.scenario(*index)
                .is_ok_and(|design| design.has_demand())
        };
        let mut ends = points.first().into_iter().chain(points.last());
        ends.any(has_demand)
            || rows
                .iter()
                .any(|row| row.failures_beyond_downtime().is_some())
    }

    /// The load of a point with all nodes up. `None` if it has no demand.
    fn load_at(&self, index: usize) -> Option<PointLoad> {
        let scenario = self.scenario(index).ok().filter(Scenario::has_demand)?;
        // The survey has a row for each number of lost nodes, from 0. Only that first row is needed,
        // and its utilisation is not compared with a limit here.
        let (max_lost_nodes, limit) = (0, None);
        let query = LoadQuery::at_once(max_lost_nodes, limit, scenario.run.seed);
        let survey = survey(&scenario, self.files(index), &query).ok();
        let all_nodes_up = survey.as_ref().and_then(|survey| survey.rows.first());
        let demands = scenario
            .services
            .iter()
            .filter(|spec| spec.demand.is_some());
        Some(PointLoad {
            services: demands.map(|spec| spec.name.clone()).collect(),
            // Requests that no node takes are missing from the utilisation, which would mislead.
            utilisation: all_nodes_up
                .filter(|row| row.unserved.is_empty())
                .map(|row| row.cpu.peak_worst.max(row.memory.peak_worst)),
        })
    }
}
