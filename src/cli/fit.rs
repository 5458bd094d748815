//! `quorate fit`: a failure profile from an outage record.

use super::fit_demand::{self, DemandArguments};
use super::interrupted::marked_json;
use super::next::Next;
use super::options::Format;
use super::output::{self, Output};
use super::record_options::{self, RecordArguments};
use super::{Ending, Outcome, presentation, say};
use crate::api::{self, Fit, FitOptions};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::fit as text;
use quorate_analysis::report::text::summary::fit as summary;
use quorate_core::diagnostic::{Diagnosed, message};
use std::path::{Path, PathBuf};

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
pub fn fit(arguments: &FitArguments) -> Outcome {
    if arguments.series.demand {
        let options = arguments.series.options(&arguments.record);
        let (file, folder) = (arguments.output.as_deref(), arguments.out.as_deref());
        return fit_demand::fit(&arguments.records, &options, file, folder, arguments.format);
    }
    let options = FitOptions {
        record: arguments.record.options(),
        prior: arguments.prior.clone(),
    };
    options.validate()?;
    let prints_profile = arguments.output.as_deref() == Some(Path::new("-"));
    let file = arguments.output.as_deref().filter(|_| !prints_profile);
    if let Some(file) = file {
        super::overwrite::refuse_existing(file)?;
    }
    let mut fit = api::fit(&record_options::read(&arguments.records)?, &options)?;
    let folder = arguments.out.as_deref().map(Output::new).transpose()?;
    let wording = presentation::wording();
    if let Some(file) = file {
        super::overwrite::write_unchecked(file, fit.profile.as_bytes())?;
        let wrote = message("fit-wrote").value("file", file.display().to_string());
        say::note(&format!("{}.", wrote.text(wording)));
    }
    let json = marked_json(&fit);
    fit.reword(wording);
    if prints_profile || matches!(arguments.format, Format::Csv) {
        fit.diagnostics.iter().for_each(say::diagnostic);
    }
    output::print(&match arguments.format {
        _ if prints_profile => fit.profile.clone(),
        Format::Human | Format::Md => presentation::text(
            arguments.format,
            &[&fit],
            &api::Assumed::default(),
            |wording| summary::of(&fit, wording),
            next(&fit, file),
        ),
        Format::Json => json.clone(),
        Format::Csv => text::csv(&fit),
    })?;
    if let Some(folder) = folder {
        folder.text("fit.json", &json)?;
        folder.charts(&pictures::fit::charts(
            &fit,
            &options.record.zone()?,
            presentation::language(),
        ))?;
    }
    Ok(Ending::Ok)
}

/// Writes the profile, or uses the one that was written. No shipped design is a single service.
fn next(fit: &Fit, file: Option<&Path>) -> Option<Next> {
    if let Some(file) = file {
        let run = Next::new("run").word(EXAMPLE).word("--profile").path(file);
        return (!fit.is_service).then(|| run.keeping(&["lang"]));
    }
    Next::writing("fit", "site")
}
