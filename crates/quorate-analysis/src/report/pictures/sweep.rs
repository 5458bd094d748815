//! The figures of a sweep: lines over one swept path, heat maps over two.

use super::data::{self, Column, Markers, NINES};
use crate::analysis::assumptions::Assumed;
use crate::analysis::spread::Spread;
use crate::report::escape::csv_cell;
use crate::report::files::sweep::Row;
use crate::report::pictures::plot::{
    Caption, Chart, Heat, LinePoint, Lines, Runs, ServiceLine, Swept, confidence_interval,
};
use crate::report::settings;
use crate::report::text::numbers;
use quorate_core::diagnostic::Language;
use quorate_core::grouping::distinct;
use quorate_core::scenario::study::axis::{self, unquoted};
use quorate_core::scenario::units;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::ServiceOutcome;
use std::collections::{BTreeMap, BTreeSet};

/// The figures with the names of their files; none for more than two paths.
pub fn all(paths: &[String], values: &[Vec<String>], rows: &[&Row]) -> Vec<(String, Chart)> {
    all_in(paths, values, rows, Language::English)
}

#[doc(hidden)]
pub fn all_in(
    paths: &[String],
    values: &[Vec<String>],
    rows: &[&Row],
    language: Language,
) -> Vec<(String, Chart)> {
    let Some(first) = rows.first() else {
        return Vec::new();
    };
    let axes: Vec<Swept> = paths
        .iter()
        .zip(values)
        .map(|(path, values)| swept(path, values, language))
        .collect();
    let services = by_service(values, rows, axes.len() == 1, language);
    let columns = paths.iter().zip(values);
    let columns = Vec::from_iter(columns.map(|(path, values)| Column::of(path, values)));
    match (&axes[..], &columns[..]) {
        ([axis], [column]) => {
            let data = data_of_lines(column, first, &services);
            let services = services.into_iter().map(|(_, line)| line).collect();
            let chart = lines(axis, first, services, language).chart();
            let chart = chart.map(|chart| chart.in_language(language).with_data(data));
            Vec::from_iter(chart.map(|chart| ("sweep".to_owned(), chart)))
        }
        ([down, across], [rows, columns]) => {
            let heat = |(stem, line): (String, ServiceLine)| {
                let data = data_of_heat([rows, columns], across.labels.len(), first, &line);
                let chart = heat(down, across, first, line, language)?;
                Some((format!("sweep-{stem}"), chart.with_data(data)))
            };
            services.into_iter().filter_map(heat).collect()
        }
        _ => Vec::new(),
    }
}

fn data_of_lines(column: &Column, first: &Row, lines: &[(String, ServiceLine)]) -> String {
    let keys = ["service", column.name()];
    let mut markers = Markers::new(keys, NINES, band(first, Language::English));
    for (service, line) in lines {
        for point in &line.points {
            let keys = [csv_cell(service).into(), column.cell(point.value)];
            markers.add(keys, data::in_nines(point));
        }
    }
    markers.text()
}

/// The cells are counted row by row, with `width` in each.
fn data_of_heat(
    [down, across]: [&Column; 2],
    width: usize,
    first: &Row,
    map: &ServiceLine,
) -> String {
    let keys = [down.name(), across.name()];
    let mut markers = Markers::new(keys, NINES, interval(first, Language::English));
    for cell in &map.points {
        let keys = [
            down.cell(cell.value / width),
            across.cell(cell.value % width),
        ];
        markers.add(keys, data::in_nines(cell));
    }
    markers.text()
}

/// Says below each figure that only machines fail, if that is so at every point.
#[doc(hidden)]
pub fn with_scope(
    figures: Vec<(String, Chart)>,
    assumed: &Assumed,
    language: Language,
) -> Vec<(String, Chart)> {
    if !assumed.only_machines_fail() {
        return figures;
    }
    let note = text!("figure-only-machines", language);
    let noted = |(name, chart): (String, Chart)| (name, chart.with_note(&note));
    figures.into_iter().map(noted).collect()
}

pub(super) fn swept(path: &str, values: &[String], language: Language) -> Swept {
    let all = |read: fn(&str) -> Option<f64>| values.iter().map(|v| read(unquoted(v))).collect();
    let numbers: Option<Vec<f64>> = all(|text| text.parse().ok().filter(|n: &f64| n.is_finite()));
    let times: Option<Vec<f64>> = all(|text| units::mean_s(text).ok());
    let shares: Option<Vec<f64>> =
        all(|text| text.strip_suffix('%').and_then(|n| n.trim().parse().ok()));
    Swept {
        name: settings::name(path, language),
        labels: labels(values).iter().map(|v| language.times(v)).collect(),
        numbers: numbers
            .or(times)
            .or(shares)
            .or_else(|| axis::numbers(values)),
    }
}

/// Rounded values for display, or the originals if rounding would make two of them equal.
pub(super) fn labels(values: &[String]) -> Vec<String> {
    let rounded: Vec<String> = values
        .iter()
        .map(|v| settings::value(unquoted(v)))
        .collect();
    if rounded.iter().collect::<BTreeSet<_>>().len() == values.len() {
        rounded
    } else {
        values.iter().map(|v| unquoted(v).to_owned()).collect()
    }
}

pub(crate) fn caption(title: String, first: &Row, language: Language) -> Caption {
    let number = |name: &str| first.made(name).parse::<u64>().unwrap_or(0);
    // With a requested precision, the number of replications differs from point to point.
    let replications = match first.made("rel_err") {
        "" => number("replications"),
        _ => 0,
    };
    let runs = Runs {
        count: replications,
        years: Some(first.made("horizon_years").parse().unwrap_or(0.0)),
        is_per_point: true,
    };
    Caption::of_runs(
        &title,
        first.made("engine"),
        Some(number("seed")),
        runs,
        language,
    )
}

/// The results by service, in order of first appearance; points are
/// counted in the order of the grid. Each line comes with its name in file names.
fn by_service(
    values: &[Vec<String>],
    rows: &[&Row],
    has_bands: bool,
    language: Language,
) -> Vec<(String, ServiceLine)> {
    let mut indices: Vec<BTreeMap<&str, usize>> = Vec::new();
    for of_path in values {
        indices.push(of_path.iter().map(|text| unquoted(text)).zip(0..).collect());
    }
    // Where time availability hides failed requests, these get a line of their own.
    let hiding = rows
        .iter()
        .filter(|row| row.failures_beyond_downtime().is_some() || may_hide_failures(row));
    let overloaded = distinct(hiding.map(|row| row.service()));
    let mut lines: Vec<(String, ServiceLine)> = Vec::new();
    for row in rows {
        // The row-major index of the point in the grid.
        let index =
            row.values()
                .zip(&indices)
                .zip(values)
                .try_fold(0, |index, ((value, indices), all)| {
                    Some(index * all.len() + indices.get(unquoted(value))?)
                });
        let Some(value) = index else {
            continue;
        };
        let failed = row.headline("request_availability").complement();
        let by_requests = overloaded
            .contains(&row.service())
            .then(|| (format!("{}-requests", row.service()), failed, true));
        let by_time = (
            row.service().to_owned(),
            row.headline("unavailability"),
            false,
        );
        for (stem, share, is_by_requests) in std::iter::once(by_time).chain(by_requests) {
            let band = if has_bands {
                banded(row, share, is_by_requests)
            } else {
                share
            };
            // A forecast may be wide without being a bound.
            let share = if band == share { resolved(share) } else { band };
            let point = LinePoint::new(value, share);
            if let Some((_, line)) = lines.iter_mut().find(|line| line.0 == stem) {
                line.points.push(point);
                continue;
            }
            let service = if is_by_requests {
                text!("figure-requests-of", language, service = row.service())
            } else {
                stem.clone()
            };
            let points = vec![point];
            lines.push((stem, ServiceLine { service, points }));
        }
    }
    lines
}

/// Where tables show only the upper end of an interval, the estimate becomes 0: plots draw that as
/// a bound.
pub(super) fn resolved(mut share: Estimate) -> Estimate {
    if numbers::is_bound(&share) {
        share.estimate = 0.0;
    }
    share
}

/// Whether, at the pessimistic end of its forecast, more requests fail than downtime explains.
fn may_hide_failures(row: &Row) -> bool {
    let high = |by_requests| Some(Estimate::exact(row.forecast(by_requests)?[2], 0.95));
    high(true)
        .zip(high(false))
        .is_some_and(|(failed, down)| ServiceOutcome::exceeds_downtime(&failed, &down))
}

fn lines(axis: &Swept, first: &Row, lines: Vec<ServiceLine>, language: Language) -> Lines {
    let (design, setting) = (first.scenario(), &axis.name);
    let title = text!("figure-sweep-title", language, design, setting);
    Lines {
        caption: with_basis(caption(title, first, language), first, true, language),
        interval: band(first, language),
        swept: axis.clone(),
        lines,
    }
}

/// A share with the ends of its band: the forecast if there is one. Beside forecasts, a confidence
/// interval would be mistaken for one, so it is left out.
pub(super) fn banded(row: &Row, share: Estimate, is_by_requests: bool) -> Estimate {
    match row.forecast(is_by_requests).map(Spread::from) {
        Some(forecast) if forecast.median > 0.0 && row.lacks_mean() => forecast.as_interval(),
        Some(forecast) if forecast.median > 0.0 => Estimate {
            estimate: share.estimate,
            ..forecast.as_interval()
        },
        _ if row.is_among_forecasts() && resolved(share).estimate > 0.0 => {
            Estimate::exact(share.estimate, share.confidence)
        }
        _ => share,
    }
}

/// Says which values a figure shows, if inputs are uncertain.
pub(super) fn with_basis(
    mut caption: Caption,
    row: &Row,
    shows_forecast: bool,
    language: Language,
) -> Caption {
    let code = match (row.is_among_forecasts(), shows_forecast) {
        (false, _) => return caption,
        (true, true) if row.lacks_mean() => "figure-medians",
        (true, true) => "figure-means",
        (true, false) => "figure-central-values",
    };
    caption.add(text!(code, language));
    caption
}

/// What the bands of [`banded`] are.
pub(super) fn band(row: &Row, language: Language) -> String {
    if row.is_among_forecasts() {
        text!("figure-forecast-range", language)
    } else {
        interval(row, language)
    }
}

pub(super) fn interval(row: &Row, language: Language) -> String {
    let confidence: f64 = row.made("confidence").parse().unwrap_or(0.95);
    match row.made("engine") {
        "solve" => text!("figure-solution-bounds", language),
        _ => confidence_interval(confidence, language),
    }
}

/// The minimum and maximum nines of these maps. Bounds have no colour, so they do not count.
pub(super) fn scale(maps: &[ServiceLine]) -> (f64, f64) {
    let nines = maps
        .iter()
        .flat_map(|map| &map.points)
        .map(|point| point.unavailability)
        .filter(|u| *u > 0.0 && *u <= 1.0)
        .map(|u| -libm::log10(u));
    nines.fold((f64::INFINITY, f64::NEG_INFINITY), |(low, high), n| {
        (low.min(n), high.max(n))
    })
}

fn heat(
    down: &Swept,
    across: &Swept,
    first: &Row,
    line: ServiceLine,
    language: Language,
) -> Option<Chart> {
    let (design, service) = (first.scenario(), &line.service);
    let title = text!("figure-heat-title", language, design, service);
    let caption = caption(title, first, language);
    // Services can be many nines apart, and a shared scale would flatten each map.
    let scale = scale(std::slice::from_ref(&line));
    let heat = Heat {
        caption: with_basis(caption, first, !first.lacks_mean(), language),
        rows: down.clone(),
        columns: across.clone(),
        cells: line.points,
        scale,
    };
    Some(heat.chart()?.in_language(language))
}
