//! Reads and sets the optional cells of a row.

use super::{Columns, Row, number};
use crate::report::files::sweep_extras::{CHOICE, PRICE_OF_DOWNTIME, ends_if_known};
use quorate_core::figures::{ColumnGroup, Figure, Interval};
use quorate_engine::estimate::Estimate;
use serde_json::{Map, Value};

/// What can stand in optional cells: one, or three with an interval.
pub enum Cells {
    Number(Option<f64>),
    Estimate(Option<Estimate>),
    Flag(Option<bool>),
}

impl Cells {
    /// As many cells as the figure has columns.
    pub fn of(figure: &Figure, value: Option<Estimate>) -> Cells {
        match figure.interval {
            Interval::Confidence => Cells::Estimate(value),
            Interval::None | Interval::Range => Cells::Number(value.map(|value| value.estimate)),
        }
    }
}

impl Columns {
    #[doc(hidden)]
    pub fn has(&self, group: ColumnGroup) -> bool {
        self.extras.has(group)
    }
}

impl Row {
    fn extra_at(&self, name: &str) -> Option<usize> {
        let mut columns = self.extras.columns();
        let offset = columns.position(|(column, _)| column == name)?;
        Some(self.warnings_at() + 1 + offset)
    }

    /// Whether the row has this optional column, even if its cell is empty.
    #[doc(hidden)]
    pub fn has_extra(&self, name: &str) -> bool {
        self.extra_at(name).is_some()
    }

    /// A copy of the row with these figures set. Those without a column are ignored.
    #[doc(hidden)]
    #[must_use]
    pub fn with(&self, columns: &Columns, figures: &[(&str, Cells)]) -> Row {
        let mut changed = vec![None; self.ends.len()];
        for (name, cells) in figures {
            let Some(first) = self.extra_at(name) else {
                continue;
            };
            let texts = match cells {
                Cells::Number(value) => vec![value.map(number).unwrap_or_default()],
                Cells::Estimate(value) => ends_if_known(*value).map(number).into(),
                Cells::Flag(value) => vec![value.map(|flag| flag.to_string()).unwrap_or_default()],
            };
            changed.splice(first..first + texts.len(), texts.into_iter().map(Some));
        }
        Row::new(
            self.cells()
                .zip(&changed)
                .map(|(old, new)| new.as_deref().unwrap_or(old)),
            columns,
        )
    }

    /// With `recommended` and `close_call`, or without them.
    #[doc(hidden)]
    #[must_use]
    pub fn with_choice(self, columns: &Columns, flags: Option<[bool; 2]>) -> Row {
        if !self.extras.has(ColumnGroup::Choice) {
            return self;
        }
        self.with(
            columns,
            &[0, 1].map(|index| (CHOICE[index], Cells::Flag(flags.map(|flags| flags[index])))),
        )
    }

    /// Whether an earlier release has filled in `recommended`, by the rule that it had.
    #[doc(hidden)]
    pub fn has_earlier_choice(&self) -> bool {
        let is_filled = self
            .extra_at(CHOICE[0])
            .is_some_and(|at| !self.cell(at).is_empty());
        is_filled && self.extra(PRICE_OF_DOWNTIME).is_none()
    }

    /// Whether it equals a stored row, which lacks the optional figures that are newer than itself. The
    /// version of the program does not count, nor what an earlier rule made of the figures.
    #[doc(hidden)]
    pub fn reproduces(&self, stored: &Row) -> bool {
        let mut ignored = Vec::from_iter(CHOICE.iter().filter_map(|name| self.extra_at(name)));
        ignored.extend(self.made_at("version"));
        if stored.extra(PRICE_OF_DOWNTIME).is_none() {
            // The total has an interval.
            ignored.extend(
                self.extra_at("total_cost_per_year")
                    .into_iter()
                    .flat_map(|at| at..at + 3),
            );
        }
        let mut pairs = self.cells().zip(stored.cells()).enumerate();
        pairs.all(|(at, (cell, other))| {
            cell == other || other.is_empty() && at > self.warnings_at() || ignored.contains(&at)
        })
    }

    /// The figure in an optional column. One without an interval is exact.
    #[doc(hidden)]
    pub fn extra_estimate(&self, name: &str) -> Option<Estimate> {
        let estimate = self.extra(name)?;
        let is_low = |(column, suffix): (&str, &str)| {
            matches!(
                (column.strip_prefix(name), suffix),
                (Some(""), "_low") | (Some("_low"), "")
            )
        };
        let low_at = self
            .extras
            .columns()
            .position(is_low)
            .map(|at| self.warnings_at() + 1 + at);
        let [low, high] = [0, 1].map(|end| {
            low_at.map_or(estimate, |at| {
                self.cell(at + end).parse().unwrap_or(f64::NAN)
            })
        });
        Some(Estimate {
            estimate,
            low,
            high,
            confidence: self.made("confidence").parse().ok()?,
        })
    }

    /// Its optional cells by their column. An empty one is null.
    #[doc(hidden)]
    pub fn extras_as_json(&self) -> Map<String, Value> {
        let value = |cell: &str| {
            cell.parse::<f64>()
                .map_or_else(|_| cell.parse::<bool>().ok().into(), Value::from)
        };
        let cells = self
            .extras
            .columns()
            .zip(self.cells().skip(self.warnings_at() + 1));
        cells
            .map(|((name, suffix), cell)| (format!("{name}{suffix}"), value(cell)))
            .collect()
    }

    /// Whether its table has the columns of forecasts, even if they are empty in this row.
    #[cfg(feature = "pictures")]
    pub(crate) fn is_among_forecasts(&self) -> bool {
        self.extras.has(ColumnGroup::Forecast)
    }

    /// The low end, median and high end of the forecast of its unavailability, or of its failed
    /// requests. Without a demand, requests fail only in downtime.
    #[cfg(feature = "pictures")]
    #[doc(hidden)]
    pub fn forecast(&self, by_requests: bool) -> Option<[f64; 3]> {
        self.forecast_at(usize::from(by_requests))
            .or(self.forecast_at(0))
    }

    /// The forecast by time (0) or by requests (1).
    pub(super) fn forecast_at(&self, index: usize) -> Option<[f64; 3]> {
        let cells = self.extra_cells(["forecast_low", "request_forecast_low"][index])?;
        Some([cells(0)?, cells(1)?, cells(2)?])
    }

    /// Reads the cells from an optional column on.
    pub(super) fn extra_cells(
        &self,
        name: &str,
    ) -> Option<impl Fn(usize) -> Option<f64> + use<'_>> {
        let first = self.extra_at(name)?;
        Some(move |at: usize| self.cell(first + at).parse().ok())
    }

    /// The value in an optional column.
    #[doc(hidden)]
    pub fn extra(&self, name: &str) -> Option<f64> {
        self.extra_cells(name)?(0)
    }

    /// The cells of all optional columns.
    #[doc(hidden)]
    pub fn extra_text(&self) -> &str {
        &self.text[self.ends[self.warnings_at()] as usize..]
    }

    /// Whether it has a forecast without a mean, as earlier releases stored it.
    #[doc(hidden)]
    pub fn lacks_mean(&self) -> bool {
        self.forecast_at(0).is_some() && self.extra("expected_unavailability").is_none()
    }

    /// A measure as `run` leads with it: its mean over the ranges, if the row has that.
    #[doc(hidden)]
    pub fn headline(&self, name: &str) -> Estimate {
        let central = self.found(name);
        let mean = |column: &str| {
            let cells = self.extra_cells(column)?;
            Some(Estimate {
                estimate: cells(0)?,
                low: cells(1)?,
                high: cells(2)?,
                ..central
            })
        };
        let expected = match name {
            "unavailability" => mean("expected_unavailability"),
            "downtime_s_per_year" => mean("expected_downtime_s_per_year"),
            "request_availability" => {
                mean("expected_failed_share").map(|failed| failed.complement())
            }
            _ => self.extra_estimate(name),
        };
        expected.unwrap_or(central)
    }
}
