//! A saved range query of request rates or counters.

use super::cloudwatch;
use super::json::{Json, is_json};
use super::objects::{is_prometheus_reply, matrix};
use super::prometheus::{RawSeries, Text};
use crate::diagnostic::Diagnostic;
use crate::history::read::{MAX_ROWS, excerpt, quoted, too_many_rows, unused};
use crate::history::read_options::MAX_UNIX_S;
use crate::history::samples::{self, Measure, Measured, SampleOptions, Samples};
use std::collections::BTreeSet;

/// The series in a text; none if it is not JSON.
pub(in crate::history) fn read_samples(
    file: &str,
    text: &str,
    options: &SampleOptions,
) -> Option<Result<Measured, Diagnostic>> {
    is_json(text).then(|| query(Json { file, text }, options))
}

/// Where each series of a saved query begins, and the warning of its reply.
pub(super) fn series_starts(
    json: Json<'_>,
    documents: Vec<usize>,
    refusal: &impl Fn(Diagnostic) -> Diagnostic,
) -> Result<(Vec<usize>, Option<Diagnostic>), Diagnostic> {
    Ok(match json.byte_at(documents[0]) {
        // The result alone, as `promtool` and `jq` print it.
        Some(b'[') => {
            let arrays = documents
                .iter()
                .filter(|at| json.byte_at(**at) == Some(b'['));
            (arrays.flat_map(|at| json.elements(*at)).collect(), None)
        }
        _ if is_prometheus_reply(json, documents[0]) => matrix(json, &documents, refusal)?,
        _ => (documents, None),
    })
}

/// Warnings about options that only tables use. `value_option` is the name of `value_column`.
pub(super) fn unused_options(
    file: &str,
    options: &SampleOptions,
    value_option: &str,
) -> Vec<Diagnostic> {
    let table_options = [
        ("time_column", options.time_column.is_some()),
        (value_option, options.value_column.is_some()),
        ("time_unit", options.read.time_unit_s.is_some()),
    ];
    let given = table_options.iter().filter(|(_, is_given)| *is_given);
    given.map(|(option, _)| unused(file, option)).collect()
}

fn query(json: Json<'_>, options: &SampleOptions) -> Result<Measured, Diagnostic> {
    let (file, documents) = (json.file, json.documents()?);
    let unselected = options.read.select.first().map(|_| unused(file, "select"));
    if cloudwatch::is_reply(json, documents[0]) {
        let mut measured = cloudwatch::read(json, &documents, options)?;
        measured.diagnostics.extend(unselected);
        return Ok(measured);
    }
    let refusal = |why: Diagnostic| {
        let error = Diagnostic::error("series-query-refused").value("file", file);
        error.value("why", why)
    };
    let (starts, warning) = series_starts(json, documents, &refusal)?;
    let mut measured = Measured {
        looks_back: true,
        diagnostics: Vec::from_iter(warning.into_iter().chain(unselected)),
        ..Measured::default()
    };
    let (mut metrics, mut rows) = (BTreeSet::new(), 0);
    for at in starts {
        if json.member(at, "metric").is_none() {
            return Err(refusal(Diagnostic::note("series-query-other-json")));
        }
        let RawSeries { metric, values } = json.value(at)?.0;
        let values = values.ok_or_else(|| refusal(Diagnostic::note("prometheus-instant")))?;
        let name = metric.get("__name__").cloned().unwrap_or_default();
        // A histogram's `_count` counts requests, whatever it measures of them.
        let is_other = samples::is_other_quantity(&name) && !name.ends_with("_count");
        if is_other
            || name == "up"
            || ["le", "quantile"]
                .iter()
                .any(|label| metric.contains_key(*label))
        {
            return Err(refusal(Diagnostic::note("series-query-other-quantity")));
        }
        rows += values.len();
        if rows > MAX_ROWS {
            return Err(too_many_rows(file));
        }
        let mut points = Vec::with_capacity(values.len());
        for (time_s, Text(value)) in values {
            match value.parse::<f64>() {
                Ok(number) if !number.is_finite() => measured.missing += 1,
                Ok(number) if number >= 0.0 && (0.0..MAX_UNIX_S).contains(&time_s) => {
                    points.push((time_s, number));
                }
                _ => {
                    let sample = excerpt(&format!("[{time_s:?}, {value}]"));
                    let why = Diagnostic::note("series-query-bad-sample");
                    return Err(refusal(why.value("sample", sample)));
                }
            }
        }
        let labels = metric.iter().filter(|(key, _)| *key != "__name__");
        let labels = Vec::from_iter(labels.map(|(key, value)| format!("{key}={value}")));
        let is_counter = name.ends_with("_total") || name.ends_with("_count");
        measured.series.push(Samples {
            measure: is_counter
                .then_some(Measure::Counter)
                .or(Measure::in_name(&name)),
            name: format!("{name}{{{}}}", labels.join(",")),
            points,
        });
        metrics.insert(name);
    }
    if metrics.len() > 1 {
        let names = quoted(metrics.iter().map(String::as_str), 5);
        let why = Diagnostic::note("series-query-several-metrics");
        return Err(refusal(why.value("names", names)));
    }
    if measured.series.iter().all(|series| series.points.len() < 2) {
        return Err(refusal(Diagnostic::note("prometheus-empty")));
    }
    measured
        .diagnostics
        .extend(unused_options(file, options, "value_column"));
    Ok(measured)
}
