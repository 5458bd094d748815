//! The numbers of a figure of a study, as CSV. Each row has all varied paths of its point.

use super::{Sample, View, is_nines};
use crate::report::escape::csv_cell;
use crate::report::files::csv::Rows;
use crate::report::pictures::data::{self, Column, Markers, NINES};
use crate::report::pictures::plot::{Dot, LinePoint};
use crate::report::pictures::sweep::{interval, resolved};
use quorate_core::diagnostic::Language;
use std::collections::BTreeSet;

impl View<'_> {
    fn value_column(&self) -> &str {
        match self.spec.measure {
            "request_availability" => "request_nines",
            measure if is_nines(measure) => NINES,
            measure => measure,
        }
    }

    fn columns(&self) -> Vec<Column> {
        let paths = self.all.study.paths().zip(&self.all.values);
        paths
            .map(|(path, values)| Column::of(path, values))
            .collect()
    }

    fn cells(&self, columns: &[Column], sample: &Sample) -> Vec<String> {
        let places = self.all.study.places(sample.point());
        let cell = |(column, place): (&Column, &_)| column.cell(*place as usize);
        columns.iter().zip(places.iter()).map(cell).collect()
    }

    pub(super) fn data_of_lines(&self) -> String {
        let columns = self.columns();
        let keys = columns.iter().map(Column::name);
        let mut markers = Markers::new(keys, self.value_column(), self.bands(Language::English));
        for sample in &self.shown {
            let dot = sample.dot(self.spec.measure, 0.0);
            markers.add(self.cells(&columns, sample), dot);
        }
        markers.text()
    }

    /// `costs` has the cost of each point.
    pub(super) fn data_of_pareto(&self, costs: &[f64], front: &[Sample]) -> String {
        let columns = self.columns();
        let keys = columns
            .iter()
            .map(Column::name)
            .chain(["cost", "is_on_front"]);
        let mut markers = Markers::new(keys, self.value_column(), self.bands(Language::English));
        let front = BTreeSet::from_iter(front.iter().map(Sample::point));
        for sample in &self.shown {
            let (point, mut cells) = (sample.point(), self.cells(&columns, sample));
            cells.extend([costs[point].to_string(), front.contains(&point).to_string()]);
            markers.add(cells, sample.dot(self.spec.measure, 0.0));
        }
        markers.text()
    }

    /// The heat map of the value of `by` with this index.
    pub(super) fn data_of_heat(&self, level: usize) -> String {
        let columns = self.columns();
        let keys = columns.iter().map(Column::name);
        let interval = interval(self.first, Language::English);
        let mut markers = Markers::new(keys, self.value_column(), interval);
        let is_on_map = |sample: &&Sample| self.all.level(sample, self.spec.by) == level;
        for sample in self.shown.iter().filter(is_on_map) {
            let value = sample.estimate();
            let dot = if is_nines(self.spec.measure) {
                data::in_nines(&LinePoint::new(0, resolved(value)))
            } else {
                Dot {
                    x: 0.0,
                    y: value.estimate,
                    low: value.low,
                    high: value.high,
                    is_bound: false,
                }
            };
            markers.add(self.cells(&columns, sample), dot);
        }
        markers.text()
    }

    /// The two ends of each bar, and the mean of all points, from which the bars start.
    pub(super) fn data_of_tornado(&self) -> String {
        let mut rows = Rows::new(["path", "values", self.value_column(), "overall_mean"]);
        let middle = data::number(self.mean(&self.shown));
        for path in 0..self.all.values.len() {
            let swing = self.swing(path, Language::English);
            for (mean, values) in swing.into_iter().flat_map(|swing| swing.ends) {
                let (name, values) = (csv_cell(self.all.path(path)), csv_cell(&values));
                rows.add([&*name, &*values, &data::number(mean), &middle]);
            }
        }
        rows.text()
    }
}
