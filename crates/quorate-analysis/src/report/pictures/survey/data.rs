//! The numbers of the figures of the recommended size, as CSV.

use super::curve_coordinates;
use crate::analysis::decision::survey::{Input, Survey};
use crate::report::escape::csv_cell;
use crate::report::files::csv::Rows;
use crate::report::pictures::data::{Column, Markers};
use crate::report::pictures::plot::Dot;
use crate::report::text::survey::size_name;
use quorate_core::diagnostic::Language;

/// The pieces of each axis of a map: a border is then right to 2.5% of the axis.
const MAP_PIECES: u32 = 40;

/// An input as a column.
struct Coordinates<'a> {
    input: &'a Input,
    column: Column,
}

impl Coordinates<'_> {
    fn of(input: &Input) -> Coordinates<'_> {
        let column = Column::of(&input.path, &input.values);
        Coordinates { input, column }
    }

    fn cell(&self, at: f64) -> String {
        if self.input.is_continuous {
            at.to_string()
        } else {
            self.column.cell(at as usize)
        }
    }
}

fn size_cell(survey: &Survey, size: Option<usize>) -> String {
    csv_cell(&size_name(survey, size, Language::English)).into()
}

/// The choice on a grid over the inputs `axes`. Each of the `panels` has the coordinates of the others.
pub(super) fn of_map(
    survey: &Survey,
    axes: [usize; 2],
    panels: impl Iterator<Item = Vec<f64>>,
) -> String {
    let inputs = Vec::from_iter(survey.inputs.iter().map(Coordinates::of));
    let names = inputs.iter().map(|input| input.column.name());
    let mut rows = Rows::with_header(&Vec::from_iter(names.chain(["recommended", "is_close"])));
    let [xs, ys] = axes.map(|input| curve_coordinates(&survey.inputs[input], MAP_PIECES));
    for mut at in panels {
        for (x, y) in xs.iter().flat_map(|x| ys.iter().map(move |y| (*x, *y))) {
            (at[axes[0]], at[axes[1]]) = (x, y);
            let chosen = survey
                .choice_at(&at)
                .map_or_else(Default::default, |choice| {
                    [
                        size_cell(survey, choice.design),
                        choice.is_close.to_string(),
                    ]
                });
            let place = inputs.iter().zip(&at).map(|(input, at)| input.cell(*at));
            rows.add(place.chain(chosen));
        }
    }
    rows.text()
}

/// The total cost of each size along one input.
pub(super) struct Costs<'a> {
    survey: &'a Survey,
    input: Coordinates<'a>,
    markers: Markers,
}

impl<'a> Costs<'a> {
    pub fn new(survey: &'a Survey, input: &'a Input, interval: String) -> Self {
        let input = Coordinates::of(input);
        let keys = [input.column.name(), "size"];
        Costs {
            markers: Markers::new(keys, "total_cost_per_year", interval),
            survey,
            input,
        }
    }

    pub fn add(&mut self, at: f64, size: usize, cost: Dot) {
        let keys = [self.input.cell(at), size_cell(self.survey, Some(size))];
        self.markers.add(keys, cost);
    }

    pub fn text(self) -> String {
        self.markers.text()
    }
}
