//! The details of a sweep or study: a row for each point and service.

use super::unknown;
use crate::report::document::{Cell, Document, cells, headings};
use crate::report::files::sweep::{Columns, Row};
use crate::report::text::numbers::{self, intervals};
use crate::report::text::sweep::measured;
use quorate_core::diagnostic::{Diagnostic, message};

/// What was computed and how, from one of the rows.
pub fn title(row: &Row, done: usize, total: usize) -> Diagnostic {
    let number = |name: &str| row.made(name).parse::<f64>().unwrap_or(f64::NAN);
    let points = if done == total {
        message("details-sweep-points")
    } else {
        message("details-sweep-some-points").value("done", done)
    };
    let title = match (row.made("engine"), row.made("rel_err")) {
        ("solve", _) => message("details-sweep-solved"),
        ("replay", _) => message("details-sweep-replayed"),
        (_, "") => message("details-sweep-simulated"),
        _ => message("details-sweep-to-precision"),
    };
    title
        .value("design", row.scenario())
        .value("points", points.value("total", total))
        .value("runs", number("replications"))
        .value("horizon", numbers::horizon(number("horizon_years")))
        .value("seed", row.made("seed"))
        .value("level", number("confidence"))
}

/// A text that a narrow table breaks after each `separator`.
fn breakable(text: &str, separator: char) -> Cell {
    Cell::abbreviated(
        text.to_owned(),
        text.split_inclusive(separator).map(str::to_owned).collect(),
    )
}

fn after_paths(columns: &Columns, cells: Vec<Cell>) -> Vec<Cell> {
    columns
        .paths()
        .iter()
        .map(|path| breakable(path, '.'))
        .chain(cells)
        .collect()
}

fn after_values(row: &Row, cells: Vec<Cell>) -> Vec<Cell> {
    row.values()
        .map(|value| breakable(value, '='))
        .chain(cells)
        .collect()
}

/// Adds nines and downtime, or the first two measures of a study that has not kept those.
pub fn add_measures(document: &mut Document, columns: &Columns, rows: &[&Row]) {
    add_measures_with(document, columns, &[], rows);
}

/// [`add_measures`], and the measures that a study has `asked` for.
pub fn add_measures_with(
    document: &mut Document,
    columns: &Columns,
    asked: &[&str],
    rows: &[&Row],
) {
    const USUAL: [&str; 2] = ["unavailability", "downtime_s_per_year"];
    let measures = columns.measures();
    if USUAL.iter().all(|name| measures.contains(name)) {
        let figures = |row: &Row| {
            cells![
                row.service(),
                intervals::nines(&row.headline("unavailability")),
                intervals::duration(&row.headline("downtime_s_per_year"))
            ]
        };
        document.table(
            after_paths(
                columns,
                headings(["heading-service", "heading-nines", "heading-downtime-year"]),
            ),
            rows.iter().map(|row| after_values(row, figures(row))),
        );
        let others = Vec::from_iter(asked.iter().copied().filter(|name| !USUAL.contains(name)));
        if !others.is_empty() {
            add_named_measures(document, columns, &others, rows);
        }
        return;
    }
    let mut names = measures[..measures.len().min(2)].to_vec();
    names.extend(
        asked
            .iter()
            .filter(|name| !measures.iter().take(2).any(|shown| shown == *name)),
    );
    add_named_measures(document, columns, &names, rows);
}

/// Adds a table of these measures.
fn add_named_measures(document: &mut Document, columns: &Columns, names: &[&str], rows: &[&Row]) {
    let rows = rows.iter().map(|row| {
        let mut cells = after_values(row, cells![row.service()]);
        cells.extend(
            names
                .iter()
                .map(|name| measured(name, &row.headline(name)).into()),
        );
        cells
    });
    document.table(
        after_paths(columns, headings(["heading-service"]))
            .into_iter()
            .chain(names.iter().map(|name| Cell::from(*name))),
        rows,
    );
}

/// Adds the rows whose service has a demand, each with the peak utilisation at its point.
pub fn add_requests(document: &mut Document, columns: &Columns, rows: &[(&Row, Option<f64>)]) {
    let cells = |(row, utilisation): &(&Row, Option<f64>)| {
        let failed = row.headline("request_availability").complement();
        let mut cells = if failed.estimate.is_nan() {
            cells![row.service(), message("details-sweep-not-stored"), ""]
        } else {
            cells![
                row.service(),
                intervals::availability(&failed),
                numbers::failed_share(&failed)
            ]
        };
        cells.push(utilisation.map_or_else(unknown, |share| numbers::percent(share).into()));
        after_values(row, cells)
    };
    document.titled_table(
        message("details-sweep-requests"),
        after_paths(
            columns,
            headings([
                "heading-service",
                "heading-request-availability",
                "heading-failed",
                "heading-utilisation",
            ]),
        ),
        rows.iter().map(cells),
    );
}

#[cfg(feature = "studies")]
pub fn add_forecasts(document: &mut Document, columns: &Columns, rows: &[Row]) {
    use super::forecasts;
    use crate::analysis::spread::Spread;

    let mut table = Vec::new();
    for row in rows {
        let Some(time) = row.forecast(false).map(Spread::from) else {
            continue;
        };
        let failed = row
            .forecast(true)
            .map(Spread::from)
            .filter(|failed| *failed != time);
        let ranges = forecasts::range_rows(row.service(), time, failed, document.language());
        table.extend(ranges.into_iter().map(|cells| after_values(row, cells)));
    }
    forecasts::add_ranges(document, after_paths(columns, Vec::new()), table);
}
