//! A saved range query of `up`, as the HTTP API of Prometheus returns it.
//!
//! A sample holds until the next one, or for one step if the next is missing.

use crate::diagnostic::Diagnostic;
use crate::history::read::{MAX_ROWS, examples, excerpt, quoted, too_many_rows, unused};
use crate::history::read_options::MAX_UNIX_S;
use crate::history::spans::{self, Span};
use crate::history::{Outage, ReadOptions, Record, Unobserved};
use crate::sort::Sort;
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// From this step on, a reboot can fall between two samples.
const COARSE_STEP_S: f64 = 120.0;
/// This fraction of a step counts as a whole one, because samples are not evenly spaced.
const WHOLE_STEP: f64 = 0.99;

#[derive(Deserialize)]
pub(super) struct RawSeries<'a> {
    pub metric: BTreeMap<String, String>,
    #[serde(borrow)]
    pub values: Option<Vec<(f64, Text<'a>)>>,
}

#[derive(Deserialize)]
pub(super) struct Text<'a>(#[serde(borrow)] pub Cow<'a, str>);

pub(super) struct Series {
    labels: BTreeMap<String, String>,
    /// By rising time.
    samples: Vec<Sample>,
}

struct Sample {
    time_s: f64,
    is_up: bool,
}

/// When any series of a node has 1, and when any has 0.
#[derive(Default)]
struct Node {
    up: Vec<Span>,
    down: Vec<Span>,
}

impl Node {
    /// Adds consecutive samples, the last of which holds until `end_s`.
    fn add_samples(&mut self, samples: &[Sample], end_s: f64) {
        let mut runs = samples.chunk_by(|a, b| a.is_up == b.is_up).peekable();
        while let Some(run) = runs.next() {
            let until_s = runs.peek().map_or(end_s, |next| next[0].time_s);
            let span = (run[0].time_s, until_s);
            if run[0].is_up {
                self.up.push(span);
            } else {
                self.down.push(span);
            }
        }
    }
}

/// A reply that cannot be used, with the query that can.
pub(super) fn refusal(file: &str, why: Diagnostic) -> Diagnostic {
    let error = Diagnostic::error("prometheus-refused").value("file", file);
    error.value("why", why)
}

impl Series {
    pub fn new(file: &str, raw: RawSeries<'_>) -> Result<Series, Diagnostic> {
        let instant = || refusal(file, Diagnostic::note("prometheus-instant"));
        let values = raw.values.ok_or_else(instant)?;
        let is_like_up = |name: &&String| ["up", "success"].iter().any(|end| name.ends_with(end));
        if let Some(name) = raw.metric.get("__name__").filter(|name| !is_like_up(name)) {
            let why = Diagnostic::note("prometheus-other-metric").value("name", excerpt(name));
            return Err(refusal(file, why));
        }
        let mut samples = Vec::with_capacity(values.len());
        for (time_s, Text(value)) in values {
            match value.parse::<f64>() {
                Ok(number) if number.is_nan() => {}
                Ok(number @ (0.0 | 1.0)) if (0.0..MAX_UNIX_S).contains(&time_s) => {
                    let is_up = number == 1.0;
                    samples.push(Sample { time_s, is_up });
                }
                _ => {
                    let why = Diagnostic::note("prometheus-bad-sample");
                    let sample = excerpt(&format!("[{time_s:?}, {value}]"));
                    return Err(refusal(file, why.value("sample", sample)));
                }
            }
        }
        samples.order_by(|a, b| a.time_s.total_cmp(&b.time_s));
        samples.dedup_by_key(|sample| sample.time_s);
        Ok(Series {
            labels: raw.metric,
            samples,
        })
    }

    fn label(&self, name: &str) -> &str {
        self.labels.get(name).map_or("", String::as_str)
    }

    /// The usual time between samples. Raw samples, as from `up[30d]`, are not evenly spaced.
    fn step_s(&self) -> Option<f64> {
        let steps = self
            .samples
            .windows(2)
            .map(|pair| pair[1].time_s - pair[0].time_s);
        let mut steps: Vec<f64> = steps.collect();
        let quartile = steps.len().checked_sub(1)? / 4;
        Some(*steps.select_nth_unstable_by(quartile, f64::total_cmp).1)
    }

    /// Prometheus never records itself as down.
    fn is_of_prometheus(&self) -> bool {
        self.label("job") == "prometheus" && is_loopback(host(self.label("instance")))
    }
}

fn host(instance: &str) -> &str {
    let is_port = |port: &str| port.parse::<u16>().is_ok();
    match instance.rsplit_once(':') {
        Some((host, port)) if is_port(port) && (!host.contains(':') || host.ends_with(']')) => host,
        _ => instance,
    }
}

fn is_loopback(host: &str) -> bool {
    ["localhost", "[::1]"].contains(&host) || host.starts_with("127.")
}

/// The node of each series: the host, unless its ports are different servers.
fn node_names<'a>(
    file: &str,
    all: &'a [Series],
    options: &ReadOptions,
) -> Result<Vec<&'a str>, Diagnostic> {
    let is_common = |label: &&str| all.iter().all(|series| !series.label(label).is_empty());
    let label = match options.columns.node.as_deref() {
        Some(label) => Some(label).filter(is_common),
        None => ["instance", "node", "host", "hostname"]
            .into_iter()
            .find(is_common),
    };
    let Some(label) = label else {
        if all.len() == 1 && options.columns.node.is_none() {
            return Ok(vec!["service"]);
        }
        let labels = all[0].labels.keys().map(String::as_str).filter(is_common);
        let error = Diagnostic::error("prometheus-no-label").value("file", file);
        return Err(error.value("labels", quoted(labels, 20)));
    };
    if options.columns.node.is_some() {
        return Ok(all.iter().map(|series| series.label(label)).collect());
    }
    let mut first_of_job = BTreeMap::new();
    let mut shared = BTreeSet::new();
    for series in all {
        let (instance, job) = (series.label(label), series.label("job"));
        let first = *first_of_job
            .entry((host(instance), job))
            .or_insert(instance);
        if first != instance || is_loopback(host(instance)) {
            shared.insert(host(instance));
        }
    }
    let name = |series: &'a Series| {
        if shared.contains(host(series.label(label))) {
            series.label(label)
        } else {
            host(series.label(label))
        }
    };
    Ok(all.iter().map(name).collect())
}

pub(super) fn record(
    file: &str,
    mut all: Vec<Series>,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let mut notes = Vec::new();
    all.retain(|series| !series.samples.is_empty());
    if all.iter().any(Series::is_of_prometheus) && !all.iter().all(Series::is_of_prometheus) {
        all.retain(|series| !series.is_of_prometheus());
        notes.push(Diagnostic::note("prometheus-itself"));
    }
    let steps: Vec<Option<f64>> = all.iter().map(Series::step_s).collect();
    let Some(min_step_s) = steps.iter().flatten().copied().reduce(f64::min) else {
        return Err(refusal(file, Diagnostic::note("prometheus-empty")));
    };
    if !all
        .iter()
        .flat_map(|series| &series.samples)
        .any(|sample| sample.is_up)
    {
        return Err(refusal(file, Diagnostic::note("prometheus-never-up")));
    }
    let mut nodes: BTreeMap<&str, Node> = BTreeMap::new();
    let mut period = (f64::INFINITY, f64::NEG_INFINITY);
    let mut max_step_s = min_step_s;
    for ((series, name), step_s) in all.iter().zip(node_names(file, &all, options)?).zip(steps) {
        let is_reliable = series.samples.len() >= 10;
        let step_s = step_s.filter(|_| is_reliable).unwrap_or(min_step_s);
        max_step_s = max_step_s.max(step_s);
        let node = nodes.entry(name).or_default();
        let is_consecutive = |a: &Sample, b: &Sample| b.time_s - a.time_s < 1.5 * step_s;
        for unbroken in series.samples.chunk_by(is_consecutive) {
            let end_s = unbroken[unbroken.len() - 1].time_s + step_s;
            period = spans::hull(period, (unbroken[0].time_s, end_s));
            node.add_samples(unbroken, end_s);
        }
    }

    let mut record = Record {
        lists_all_nodes: true,
        period_s: Some(period),
        ..Record::default()
    };
    let (mut never_up, mut partly_down, mut any_up, mut any_seen) = (vec![], 0, vec![], vec![]);
    for (name, node) in nodes {
        let up = spans::union(node.up);
        let any_down = spans::union(node.down);
        let down = spans::without(&any_down, &up);
        let is_answered = |span: &&Span| spans::without(&[**span], &down) == [**span];
        partly_down += any_down.iter().filter(is_answered).count();
        if up.is_empty() {
            never_up.push(name);
        }
        any_up.extend_from_slice(&up);
        any_seen.extend(add_node(&mut record, name, &up, down, period, min_step_s));
        if record.outages.len() > MAX_ROWS {
            return Err(too_many_rows(file));
        }
    }

    let seen = spans::union(any_seen);
    let is_long = |span: &Span| span.1 - span.0 >= WHOLE_STEP * min_step_s;
    let mut all_down = spans::without(&seen, &spans::union(any_up));
    let mut all_missing = spans::without(&[period], &seen);
    all_down.retain(|span| is_long(span) && record.nodes.len() > 2);
    all_missing.retain(is_long);
    let about = |warning: Diagnostic, spans: &[Span]| {
        let start = options.zone.date_and_time(spans.first()?.0);
        let warning = warning.value("count", spans.len()).value("start", start);
        Some(warning.value("length", spans::length_s(spans)))
    };
    notes.extend(about(Diagnostic::warning("prometheus-all-down"), &all_down));
    notes.extend(about(
        Diagnostic::warning("prometheus-all-missing"),
        &all_missing,
    ));
    if !never_up.is_empty() {
        let warning = Diagnostic::warning("prometheus-targets-never-up");
        notes.push(warning.value("nodes", examples(never_up)));
    }
    if partly_down > 0 {
        notes.push(Diagnostic::note("prometheus-partly-down").value("count", partly_down));
    }
    let mut step = Diagnostic::note("prometheus-step");
    if max_step_s > COARSE_STEP_S {
        step = Diagnostic::warning("prometheus-step");
    }
    notes.push(step.value("step", max_step_s));
    let notes = notes.into_iter().map(|note| note.value("file", file));
    record.diagnostics.extend(notes);
    if options.time_unit_s.is_some() {
        record.diagnostics.push(unused(file, "time_unit"));
    }
    Ok(record)
}

/// Adds a node with its outages and gaps, and returns the times at which it was observed.
fn add_node(
    record: &mut Record,
    name: &str,
    up: &[Span],
    down: Vec<Span>,
    period: Span,
    step_s: f64,
) -> Vec<Span> {
    let node = record.nodes.len() as u32;
    record.nodes.push(name.to_owned());
    let next_up = |time_s: f64| up.partition_point(|span| span.0 < time_s);
    let mut seen = up.to_vec();
    // A target that is down on both sides of a gap is taken to have been down within it.
    for parts in down.chunk_by(|a, b| next_up(a.1) == next_up(b.1)) {
        let (start_s, end_s) = (parts[0].0, parts[parts.len() - 1].1);
        let is_first = next_up(start_s) == 0;
        let is_from_start = start_s < period.0 + WHOLE_STEP * step_s;
        // A target that is added before its server runs has not failed.
        if is_first && !is_from_start {
            continue;
        }
        let is_ended = up.get(next_up(end_s)).is_some_and(|next| next.0 == end_s);
        seen.push((start_s, end_s));
        // A target that is down at the first sample failed before the period.
        let start_s = if is_first {
            period.0 - step_s / 2.0
        } else {
            start_s
        };
        record.outages.push(Outage {
            is_open: !is_ended,
            ..Outage::failure(node, start_s, end_s)
        });
    }
    let seen = spans::union(seen);
    let mut gaps = spans::without(&[period], &seen);
    gaps.retain(|gap| gap.1 - gap.0 >= WHOLE_STEP * step_s);
    gaps.extend([(f64::NEG_INFINITY, period.0), (period.1, f64::INFINITY)]);
    let unobserved = |(from_s, to_s)| Unobserved { node, from_s, to_s };
    record.unobserved.extend(gaps.into_iter().map(unobserved));
    seen
}
