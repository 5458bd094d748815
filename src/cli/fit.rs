//! `quorate fit`: a failure profile from an outage record.

use super::fit_demand::{self, DemandArguments};
use super::next::Next;
use super::options::Format;
use super::presentation::{self, Presenter};
use super::record_options::{self, RecordArguments};
use super::{Ending, Invocation, Outcome, output, say};
use crate::api::{self, Fit, FitOptions};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::fit as text;
use quorate_analysis::report::text::summary::fit as summary;
use quorate_core::diagnostic::{Diagnosed, message};
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::commands::fit;

/// A shipped design whose nodes take their rates from the profile.
const EXAMPLE: &str = "@patroni/three-nodes";

/// Arguments of `quorate fit`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct FitArguments {
    /// Outage records: ticket exports (CSV, TSV, XLSX), JSON events, a Prometheus query, or logs.
    /// With --demand: a table or a Prometheus query of requests over time
    #[arg(required = true, value_name = "RECORD")]
    records: Vec<PathBuf>,
    /// Failure profile to write, for --profile, or the fitted demand; - prints it instead of the summary
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Profile whose MTBF and MTTR are the weak prior [default: data-centre]
    #[arg(long, value_name = "NAME|FILE")]
    prior: Option<String>,
    /// Output format: human, json, csv (the fitted values) or md (the details)
    #[arg(long, value_enum, default_value = "human", hide_possible_values = true)]
    format: Format,
    /// Folder for the result as JSON and figures (created if missing)
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    record: RecordArguments,
    #[command(flatten)]
    series: DemandArguments,
}

/// Fits the records, prints the estimates and writes the profile.
pub(super) fn execute(arguments: &FitArguments, invocation: &Invocation) -> Outcome {
    if arguments.series.demand {
        let options = arguments.series.options(&arguments.record);
        let (file, out) = (arguments.output.as_deref(), arguments.out.as_deref());
        let format = arguments.format;
        return fit_demand::fit(&arguments.records, &options, file, out, format, invocation);
    }
    let options = FitOptions {
        record: arguments.record.options(),
        prior: arguments.prior.clone(),
    };
    options.validate()?;
    let file = arguments.output.as_deref().and_then(output::as_file);
    let prints_profile = arguments.output.is_some() && file.is_none();
    if let Some(file) = file {
        super::overwrite::refuse_existing(file)?;
    }
    let mut fit = api::fit(&record_options::read(&arguments.records)?, &options)?;
    let format = (!prints_profile).then_some(arguments.format);
    let mut presenter = Presenter::new(format, arguments.out.as_deref(), invocation)?;
    let wording = invocation.wording();
    if let Some(file) = file {
        super::overwrite::write_unchecked(file, fit.profile.as_bytes())?;
        let wrote = message("fit-wrote").value("file", file.display().to_string());
        say::note(&format!("{}.", wrote.text(wording)));
    }
    presenter.json("fit.json", &fit)?;
    fit.reword(wording);
    if prints_profile || matches!(arguments.format, Format::Csv) {
        fit.diagnostics.iter().for_each(say::diagnostic);
    }
    if prints_profile {
        output::print(&fit.profile)?;
    }
    let summary = |wording| summary::of(&fit, wording);
    let next = || next(&fit, file, invocation);
    presenter.text(&[&fit], &api::Assumed::default(), summary, next)?;
    presenter.unsaved_csv(|| text::csv(&fit))?;
    if let Some(folder) = presenter.save()? {
        let zone = options.record.zone()?;
        folder.charts(&pictures::fit::charts(&fit, &zone, invocation.language))?;
    }
    Ok(Ending::Ok)
}

/// Writes the profile, or uses the one that was written. No shipped design is a single service.
fn next(fit: &Fit, file: Option<&Path>, invocation: &Invocation) -> Option<Next> {
    if let Some(file) = file {
        let run = Next::new("run", invocation)
            .word(EXAMPLE)
            .word("--profile")
            .path(file);
        return (!fit.is_service).then_some(run);
    }
    Next::writing("fit", "site", invocation)
}
