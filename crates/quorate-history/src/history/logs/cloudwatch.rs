//! The output of `aws cloudwatch get-metric-data` and `get-metric-statistics`.

use super::json::Json;
use crate::diagnostic::Diagnostic;
use crate::history::read::{MAX_ROWS, excerpt, quoted, too_many_rows};
use crate::history::samples::{self, Measure, Measured, SampleOptions, Samples};
use crate::sort::Sort;
use serde::Deserialize;

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Reply {
    metric_data_results: Vec<Metric>,
    label: String,
    datapoints: Vec<Datapoint>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Metric {
    #[serde(default)]
    label: String,
    timestamps: Vec<String>,
    values: Vec<f64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Datapoint {
    timestamp: String,
    sum: Option<f64>,
    average: Option<f64>,
    #[serde(default)]
    unit: String,
}

pub(super) fn is_reply(json: Json<'_>, at: usize) -> bool {
    json.members(at)
        .any(|(key, _)| key == "MetricDataResults" || key == "Datapoints")
}

impl Reply {
    /// Each metric with its unit, if that is known.
    fn metrics(self) -> Result<Vec<(Option<Measure>, Metric)>, Diagnostic> {
        let Some(first) = self.datapoints.first() else {
            let with_unit = |metric: Metric| (Measure::in_name(&metric.label), metric);
            return Ok(self
                .metric_data_results
                .into_iter()
                .map(with_unit)
                .collect());
        };
        // Each request adds a sample of 1 to a count, so only its sum says anything.
        let is_rate = first.unit == "Count/Second";
        let value = |point: &Datapoint| if is_rate { point.average } else { point.sum };
        let values: Option<_> = self.datapoints.iter().map(value).collect();
        let metric = Metric {
            values: values.ok_or_else(|| {
                Diagnostic::note("cloudwatch-statistic").value("is_rate", is_rate)
            })?,
            timestamps: self
                .datapoints
                .into_iter()
                .map(|point| point.timestamp)
                .collect(),
            label: self.label,
        };
        let measure = if is_rate {
            Measure::Rate(1.0)
        } else {
            Measure::Count
        };
        Ok(vec![(Some(measure), metric)])
    }
}

/// The series of some replies, such as the pages of one query.
pub(super) fn read(
    json: Json<'_>,
    documents: &[usize],
    options: &SampleOptions,
) -> Result<Measured, Diagnostic> {
    let refusal = |why: Diagnostic| {
        let error = Diagnostic::error("cloudwatch-refused").value("file", json.file);
        error.value("why", why)
    };
    let (mut measured, mut rows) = (Measured::default(), 0);
    let wanted = options.value_column.as_ref().filter(|name| *name != "all");
    let mut labels = Vec::new();
    for &at in documents {
        for (measure, metric) in json.value::<Reply>(at)?.0.metrics().map_err(refusal)? {
            labels.push(metric.label.clone());
            if wanted.is_some_and(|name| !name.eq_ignore_ascii_case(&metric.label)) {
                continue;
            }
            if samples::is_other_quantity(&metric.label) {
                return Err(refusal(Diagnostic::note("series-query-other-quantity")));
            }
            let is_count = !matches!(measure, Some(Measure::Rate(_)));
            if is_count && samples::has_word(&metric.label, "average avg maximum minimum") {
                return Err(refusal(
                    Diagnostic::note("cloudwatch-statistic").value("is_rate", false),
                ));
            }
            rows += metric.values.len();
            if rows > MAX_ROWS {
                return Err(too_many_rows(json.file));
            }
            let point = |(time, value): (&String, &f64)| {
                let time_s = options.read.time(time).filter(|_| *value >= 0.0);
                let why = Diagnostic::note("series-query-bad-sample");
                let sample = || why.value("sample", excerpt(&format!("[{time}, {value}]")));
                Ok((time_s.ok_or_else(|| refusal(sample()))?, *value))
            };
            let points = metric.timestamps.iter().zip(&metric.values).map(point);
            measured.series.push(Samples {
                points: points.collect::<Result<_, Diagnostic>>()?,
                name: metric.label,
                measure,
            });
        }
    }
    labels.order();
    labels.dedup();
    // Several metrics of one query are mostly requests, errors and latency.
    if measured.series.is_empty() || (labels.len() > 1 && options.value_column.is_none()) {
        let names = quoted(labels.iter().map(String::as_str), 12);
        return Err(refusal(
            Diagnostic::note("cloudwatch-labels").value("names", names),
        ));
    }
    Ok(measured)
}
