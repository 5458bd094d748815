//! `quorate fit --demand`: the shape, peak and growth of demand from a measured series.

use super::next::Next;
use super::options::Format;
use super::presentation::Presenter;
use super::record_options::{self, RecordArguments};
use super::{Ending, Invocation, Outcome, output, say};
use crate::api::{self, DemandFit, DemandOptions};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::fit_demand as text;
use quorate_analysis::report::text::summary::fit_demand as summary;
use quorate_core::diagnostic::{Diagnosed, message};
use std::path::{Path, PathBuf};

const HEADING: &str = "Fitting demand";
/// The arguments that only outage records have.
const OF_OUTAGES: [&str; 13] = [
    "prior",
    "nodes",
    "whole_service",
    "duration_unit",
    "planned",
    "node_column",
    "start_column",
    "end_column",
    "duration_column",
    "cause_column",
    "planned_column",
    "severity_column",
    "state_column",
];

/// What a series does not say itself.
#[derive(Clone, Debug, Args)]
pub(super) struct DemandArguments {
    /// The files are a measured series of requests: fit its shape, peak and growth
    #[arg(long, conflicts_with_all = OF_OUTAGES, help_heading = HEADING)]
    pub demand: bool,
    /// What the values are: /s, /min, /h, count (per interval) or counter [default: from the header]
    #[arg(long, value_name = "UNIT", requires = "demand", help_heading = HEADING)]
    unit: Option<String>,
    /// Column with the requests; A+B or `all` sums several
    #[arg(long, value_name = "NAME", requires = "demand", help_heading = HEADING)]
    value_column: Option<String>,
    /// Column with the time; DATE+TIME for two columns
    #[arg(long, value_name = "NAME", requires = "demand", help_heading = HEADING)]
    time_column: Option<String>,
}

impl DemandArguments {
    /// Converts the flags to the library's options.
    pub fn options(&self, record: &RecordArguments) -> DemandOptions {
        let record = record.options();
        DemandOptions {
            unit: self.unit.clone(),
            value_column: self.value_column.clone(),
            time_column: self.time_column.clone(),
            time_zone: record.time_zone,
            from: record.from,
            to: record.to,
            date_order: record.date_order,
            decimal: record.decimal,
            time_unit: record.time_unit,
            sheet: record.sheet,
            select: record.select,
        }
    }
}

/// Fits the series, prints the estimates, and writes the fit to `target` and figures to `out`.
pub(super) fn fit(
    files: &[PathBuf],
    options: &DemandOptions,
    target: Option<&Path>,
    out: Option<&Path>,
    format: Format,
    invocation: &Invocation,
) -> Outcome {
    options.validate()?;
    let file = target.and_then(output::as_file);
    let prints_fit = target.is_some() && file.is_none();
    if let Some(file) = file {
        let name = file.display();
        super::overwrite::refuse_existing(file)?;
        if file.extension().is_none_or(|ending| ending != "toml") {
            return Err(
                format!("{name} must end in .toml, by which a scenario recognises a fit").into(),
            );
        }
    }
    let mut fit = api::fit_demand(&record_options::read(files)?, options)?;
    let mut presenter = Presenter::new((!prints_fit).then_some(format), out, invocation)?;
    let wording = invocation.wording();
    if let Some(file) = file {
        super::overwrite::write_unchecked(file, fit.toml.as_bytes())?;
        let wrote = message("demand-wrote").value("file", file.display().to_string());
        say::note(&format!("{}.", wrote.text(wording)));
    }
    presenter.json("demand.json", &fit)?;
    fit.reword(wording);
    if prints_fit || matches!(format, Format::Csv) {
        fit.diagnostics.iter().for_each(say::diagnostic);
    }
    let series = series(&fit, options, file);
    if prints_fit {
        output::print(&fit.toml)?;
    }
    let summary = |wording| summary::of(&fit, series.as_deref(), wording);
    let next = || Next::writing("fit", "demand", invocation).filter(|_| series.is_none());
    presenter.text(&[&fit], &api::Assumed::default(), summary, next)?;
    presenter.unsaved_csv(|| text::csv(&fit))?;
    if let Some(folder) = presenter.save()? {
        folder.charts(&pictures::fit_demand::charts(&fit, invocation.language))?;
    }
    Ok(Ending::Ok)
}

/// The value of `series` that gives a scenario this fit; none if it must be written first.
fn series(fit: &DemandFit, options: &DemandOptions, written: Option<&Path>) -> Option<String> {
    let quoted = |text: &str| toml::Value::from(text).to_string();
    if let Some(file) = written {
        return Some(quoted(&file.to_string_lossy()));
    }
    let [file] = fit.files.as_slice() else {
        return None;
    };
    let size = std::fs::metadata(file)
        .ok()
        .filter(|metadata| metadata.is_file())?
        .len();
    if size > quorate_core::scenario::disk::MAX_BYTES {
        return None;
    }
    let mut given = serde_json::to_value(options).ok()?;
    // The key `series` of a scenario takes one condition at most.
    match &options.select[..] {
        [] => {}
        [condition] => given["select"] = condition.as_str().into(),
        _ => return None,
    }
    let pair = |(key, value): (&String, &serde_json::Value)| {
        Some(format!(", {key} = {}", quoted(value.as_str()?)))
    };
    let given: String = given.as_object()?.iter().filter_map(pair).collect();
    Some(if given.is_empty() {
        quoted(file)
    } else {
        format!("{{ file = {}{given} }}", quoted(file))
    })
}
