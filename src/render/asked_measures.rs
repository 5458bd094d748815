//! The table of the measures that a study asks for, below its summary: each point if they are few,
//! and otherwise the lowest and the highest value.

use super::sweep_summary::{MAX_ROWS, capitalised};
use quorate_analysis::report::document::Table;
use quorate_analysis::report::files::sweep::Row;
use quorate_analysis::report::pictures::study::estimate_of;
use quorate_analysis::report::text::numbers;
use quorate_analysis::report::text::summary::Summary;
use quorate_analysis::report::text::summary::design::{fitting_columns, shortened};
use quorate_analysis::report::text::summary::scores::Scores;
use quorate_core::diagnostic::message;
use quorate_core::figures::{self, Figure, Unit};
use quorate_engine::estimate::Estimate;

/// Takes the rows one by one and keeps few, because there may be millions.
pub(crate) struct AskedMeasures {
    figures: Vec<&'static Figure>,
    /// The first rows, with their points. One more than fits shows that there are too many.
    first: Vec<(usize, Row)>,
    spans: Vec<Span>,
}

/// The ends of one measure of one service.
struct Span {
    figure: &'static Figure,
    service: String,
    lowest: AtPoint,
    highest: AtPoint,
}

#[derive(Clone, Copy)]
struct AtPoint {
    value: Estimate,
    point: usize,
}

impl AtPoint {
    /// As the figure draws it, where more nines are higher.
    fn height(self, figure: &Figure) -> f64 {
        let shown = numbers::shown_value(&self.value);
        if figure.unit == Unit::Nines {
            -shown
        } else {
            shown
        }
    }
}

impl AskedMeasures {
    pub fn new(names: Vec<&str>) -> AskedMeasures {
        AskedMeasures {
            figures: names.into_iter().filter_map(figures::named).collect(),
            first: Vec::new(),
            spans: Vec::new(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.figures.is_empty()
    }

    pub fn add(&mut self, point: usize, row: &Row) {
        if self.first.len() <= MAX_ROWS {
            self.first.push((point, row.clone()));
        }
        for &figure in &self.figures {
            let value = estimate_of(row, &figure.key);
            if value.estimate.is_nan() {
                continue;
            }
            let here = AtPoint { value, point };
            let is_it =
                |span: &&mut Span| span.figure.key == figure.key && span.service == row.service();
            match self.spans.iter_mut().find(is_it) {
                Some(span) if here.height(figure) < span.lowest.height(figure) => {
                    span.lowest = here
                }
                Some(span) if here.height(figure) > span.highest.height(figure) => {
                    span.highest = here
                }
                Some(_) => {}
                None => self.spans.push(Span {
                    figure,
                    service: row.service().to_owned(),
                    lowest: here,
                    highest: here,
                }),
            }
        }
    }

    pub fn add_to(&self, summary: &mut Summary, scores: &Scores<'_>) {
        if self.spans.is_empty() {
            return;
        }
        let layout = Layout { summary, scores };
        let points = layout.of_points(self);
        let fits = self.first.len() <= MAX_ROWS && fitting_columns(&points) == points[0].len();
        let (mut rows, legend) = if fits {
            (points, message("study-asked-points"))
        } else {
            (layout.of_spans(&self.spans), message("study-asked-spans"))
        };
        let table = Table {
            legend: vec![format!("{}.", summary.text(&legend))],
            ..Table::of_texts(rows.remove(0), rows)
        };
        summary.second_table(table);
    }
}

/// Makes the header and the rows of a table.
struct Layout<'a, 's> {
    summary: &'a Summary,
    scores: &'a Scores<'s>,
}

impl Layout<'_, '_> {
    fn of_points(&self, asked: &AskedMeasures) -> Vec<Vec<String>> {
        let paths = self.scores.space.columns.paths().iter().cloned();
        let titles = asked.figures.iter().map(|figure| self.title(figure));
        let header = paths.chain(self.service_header()).chain(titles).collect();
        let cells = |(_, row): &(usize, Row)| {
            let value = |figure: &&Figure| text(figure, &estimate_of(row, &figure.key));
            (row.values().map(shortened))
                .chain(self.service(row.service()))
                .chain(asked.figures.iter().map(value))
                .collect()
        };
        [header]
            .into_iter()
            .chain(asked.first.iter().map(cells))
            .collect()
    }

    fn of_spans(&self, spans: &[Span]) -> Vec<Vec<String>> {
        let point = message("sweep-column-point");
        let (lowest, highest) = (
            message("study-column-lowest"),
            message("study-column-highest"),
        );
        let header = [self.summary.text(&message("study-column-measure"))]
            .into_iter()
            .chain(self.service_header())
            .chain(self.summary.texts([&lowest, &point, &highest, &point]))
            .collect();
        let cells = |span: &Span| {
            let end = |end: AtPoint| [text(span.figure, &end.value), (end.point + 1).to_string()];
            [self.title(span.figure)]
                .into_iter()
                .chain(self.service(&span.service))
                .chain([span.lowest, span.highest].into_iter().flat_map(end))
                .collect()
        };
        [header]
            .into_iter()
            .chain(spans.iter().map(cells))
            .collect()
    }

    fn title(&self, figure: &Figure) -> String {
        capitalised(figure.title(self.summary.language()))
    }

    /// A single service needs no column.
    fn service_header(&self) -> Option<String> {
        (self.scores.services.len() > 1).then(|| self.summary.text(&message("column-service")))
    }

    fn service(&self, name: &str) -> Option<String> {
        self.service_header()?;
        let index = self
            .scores
            .services
            .iter()
            .position(|other| other == name)?;
        Some(shortened(self.scores.label(index, self.summary.language())))
    }
}

fn text(figure: &Figure, value: &Estimate) -> String {
    match figure.unit {
        _ if value.estimate.is_nan() => "-".to_owned(),
        Unit::Nines => numbers::nines(value),
        Unit::Seconds => numbers::duration(value),
        Unit::Share => numbers::percentage(value),
        Unit::Money => numbers::money(value.estimate),
        Unit::Number | Unit::Count | Unit::Flag | Unit::List => numbers::number(value),
    }
}
