//! The numbers that a figure of a batch shows, as CSV, so that readers can draw it again.

use super::plot::{Dot, LinePoint};
use crate::report::escape::csv_cell;
use crate::report::files::csv::Rows;
use quorate_core::scenario::study::axis::{self, unquoted};

/// Follows the name of the figure. `sweep.csv` has the rows of a sweep, so `.csv` alone will not do.
pub const ENDING: &str = ".data.csv";
/// The column of an availability, which figures show as its nines.
pub(super) const NINES: &str = "nines";

/// A varied path as a column: numbers in the unit that its name states, or else texts.
pub(super) struct Column {
    name: String,
    cells: Vec<String>,
}

impl Column {
    pub fn of(path: &str, values: &[String]) -> Column {
        let texts = Vec::from_iter(values.iter().map(|value| unquoted(value)));
        match axis::numbers(values) {
            Some(numbers) => Column {
                name: format!("{path}{}", unit_suffix(&texts)),
                cells: numbers.iter().map(f64::to_string).collect(),
            },
            None => Column {
                name: path.to_owned(),
                cells: texts.iter().map(|text| csv_cell(text).into()).collect(),
            },
        }
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// The cell of the value with this index.
    pub fn cell(&self, index: usize) -> String {
        self.cells[index].clone()
    }
}

/// The unit in which [`axis::numbers`] gives these values: `_s`, `_share`, `_per_h` or `_GB`.
fn unit_suffix(values: &[&str]) -> String {
    let is_plain = |value: &&str| value.parse::<f64>().is_ok();
    match axis::unit_of(values[0]) {
        "" if values.iter().all(is_plain) => String::new(),
        "" if values.iter().any(|value| value.ends_with('%')) => "_share".to_owned(),
        "" => "_s".to_owned(),
        unit => format!("_{}", unit.replace('/', "_per_").trim_start_matches('_')),
    }
}

/// A plotted value, with the digits that figures keep. An open end is empty.
pub(super) fn number(value: f64) -> String {
    if value.is_finite() {
        (value as f32).to_string()
    } else {
        String::new()
    }
}

/// A row for each marker or cell of a figure.
pub(super) struct Markers {
    rows: Rows,
    interval: String,
}

impl Markers {
    /// `keys` are the columns that tell the markers apart, and `interval` says what `low` and `high` are.
    pub fn new<'a>(
        keys: impl IntoIterator<Item = &'a str>,
        measure: &'a str,
        interval: String,
    ) -> Markers {
        let of_value = [measure, "low", "high", "is_bound", "interval"];
        Markers {
            rows: Rows::with_header(&Vec::from_iter(keys.into_iter().chain(of_value))),
            interval,
        }
    }

    pub fn add(&mut self, keys: impl IntoIterator<Item = String>, dot: Dot) {
        let numbers = [dot.y, dot.low, dot.high].map(number);
        let rest = [dot.is_bound.to_string(), self.interval.clone()];
        self.rows.add(keys.into_iter().chain(numbers).chain(rest));
    }

    pub fn text(self) -> String {
        self.rows.text()
    }
}

/// A share of time or of requests as it is drawn.
pub(super) fn in_nines(point: &LinePoint) -> Dot {
    // Adding zero turns the -0 of a share of one into 0.
    let nines = |share: f64| -libm::log10(share) + 0.0;
    Dot {
        x: 0.0,
        y: nines(point.marked()),
        low: nines(point.high),
        high: nines(point.low),
        is_bound: point.is_bound(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_axis_is_in_the_unit_that_its_name_states() {
        for (values, name, cells) in [
            (["1d", "8h"], "x_s", ["86400", "28800"]),
            (["0", "1min"], "x_s", ["0", "60"]),
            (["2", "3"], "x", ["2", "3"]),
            (["50%", "150%"], "x_share", ["0.5", "1.5"]),
            (["1k/s", "120/min"], "x_per_s", ["1000", "2"]),
            (["512MiB", "2GiB"], "x_MiB", ["512", "2048"]),
            (["10MB/s", "1GB/s"], "x_MB_per_s", ["10", "1000"]),
            (["2", "2+witness"], "x", ["2", "2+witness"]),
            (["\"fast\"", "=1"], "x", ["fast", "'=1"]),
        ] {
            let column = Column::of("x", &values.map(str::to_owned));
            assert_eq!(column.name(), name, "{values:?}");
            assert_eq!(column.cells, cells, "{values:?}");
        }
    }
}
