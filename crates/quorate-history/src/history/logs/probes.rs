//! A saved range query of one probe, such as `probe_success`.

use super::json::{Json, is_json};
use super::prometheus::{RawSeries, Text};
use super::samples::{series_starts, unused_options};
use crate::diagnostic::Diagnostic;
use crate::history::probes::{Clock, ProbeLog};
use crate::history::read::{MAX_ROWS, excerpt, too_many_rows};
use crate::history::read_options::MAX_UNIX_S;
use crate::history::samples::SampleOptions;
use crate::history::table::is_success;
use std::collections::BTreeSet;

/// The probes in a text; none if it is neither JSON nor the output of a known tool.
pub(in crate::history) fn read_probes(
    file: &str,
    text: &str,
    options: &SampleOptions,
) -> Option<Result<ProbeLog, Diagnostic>> {
    let log = if is_json(text) {
        query(Json { file, text })
    } else {
        super::probe_tools::read(file, text)?
    };
    Some(log.map(|mut log| {
        log.diagnostics
            .extend(unused_options(file, options, "success_column"));
        log
    }))
}

fn query(json: Json<'_>) -> Result<ProbeLog, Diagnostic> {
    let file = json.file;
    let refusal = |why: Diagnostic| {
        let error = Diagnostic::error("probes-query-refused").value("file", file);
        error.value("why", why)
    };
    let (starts, warning) = series_starts(json, json.documents()?, &refusal)?;
    // Replies that were joined repeat their series.
    let (mut series, mut probes) = (BTreeSet::new(), Vec::new());
    for at in starts {
        if json.member(at, "metric").is_none() {
            return Err(refusal(Diagnostic::note("series-query-other-json")));
        }
        let RawSeries { metric, values } = json.value(at)?.0;
        let values = values.ok_or_else(|| refusal(Diagnostic::note("prometheus-instant")))?;
        if probes.len() + values.len() > MAX_ROWS {
            return Err(too_many_rows(file));
        }
        series.insert(metric);
        for (time_s, Text(value)) in values {
            let Some(success) = is_success(&value).filter(|_| (0.0..MAX_UNIX_S).contains(&time_s))
            else {
                let sample = excerpt(&format!("[{time_s:?}, {value}]"));
                let why = Diagnostic::note("probes-query-bad-sample");
                return Err(refusal(why.value("sample", sample)));
            };
            probes.push((time_s, success));
        }
    }
    if series.len() != 1 {
        let why = Diagnostic::note("probes-query-series");
        return Err(refusal(why.value("count", series.len())));
    }
    Ok(ProbeLog {
        file: file.to_owned(),
        probes,
        clock: Clock::Instant(None),
        diagnostics: warning.into_iter().collect(),
    })
}
