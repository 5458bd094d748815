//! `quorate replay --measured`: the prediction beside a client's log of a real drill.

use super::ReplayArguments;
use crate::api::{self, DateOrder, Design, MeasuredOptions, Nanos, OutageRecord, Severity, Source};
use crate::cli::options::{Format, duration};
use crate::cli::presentation::Presenter;
use crate::cli::progress::Progress;
use crate::cli::record_options::date_order;
use crate::cli::{Ending, Invocation, Outcome, say};
use clap::Args;
use quorate_analysis::report::pictures;
use quorate_analysis::report::text::{measured as text, summary};
use std::path::{Path, PathBuf};

const HEADING: &str = "Comparing with a drill";

/// The log, and what it does not say itself.
#[derive(Clone, Debug, Args)]
pub(super) struct MeasuredArguments {
    /// Compare the outages with a client's log of time and success: CSV or a saved Prometheus
    /// query; - for standard input
    #[arg(long, value_name = "LOG", conflicts_with_all = ["all", "trace"], help_heading = HEADING)]
    pub measured: Option<PathBuf>,
    /// The log's time at the start of the script [default: 0 for elapsed time, else a guess]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, requires = "measured", help_heading = HEADING)]
    script_start: Option<String>,
    /// The log's time at the first fault, in place of --script-start
    #[arg(long, value_name = "TIME", requires = "measured", help_heading = HEADING)]
    first_fault: Option<String>,
    /// Ignore outages up to this length [default: 0.75s or three probe intervals, if longer]
    #[arg(long, value_name = "DURATION", value_parser = duration, requires = "measured", help_heading = HEADING)]
    min_outage: Option<Nanos>,
    /// Column with the time; DATE+TIME for two columns [default: found by name and content]
    #[arg(long, value_name = "NAME", requires = "measured", help_heading = HEADING)]
    time_column: Option<String>,
    /// Column with 1/0, true/false, ok/fail, up/down or an HTTP status [default: found likewise]
    #[arg(long, value_name = "NAME", requires = "measured", help_heading = HEADING)]
    success_column: Option<String>,
    /// Unit of times that are bare numbers, e.g. ms [default: the one in the header, or s]
    #[arg(long, value_name = "UNIT", requires = "measured", help_heading = HEADING)]
    time_unit: Option<String>,
    /// Zone of times that state none, e.g. Asia/Seoul or +09:00 [default: UTC]
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true, requires = "measured", help_heading = HEADING)]
    time_zone: Option<String>,
    /// Order in dates such as 03/04/2024 [default: the only one that fits the log]
    #[arg(long, value_name = "dmy|mdy|ymd", value_parser = date_order, requires = "measured", help_heading = HEADING)]
    date_order: Option<DateOrder>,
}

/// Prints the predicted and the measured outages. The verdict does not change the exit code.
pub(super) fn compare(
    arguments: &ReplayArguments,
    design: &Design,
    script: &Source,
    log: &Path,
    mut presenter: Presenter,
    invocation: &Invocation,
) -> Outcome {
    if arguments.services.only.len() > 1 {
        return Err(api::needs_one_service(design).into());
    }
    let given = arguments.drill.clone();
    let options = MeasuredOptions {
        replications: arguments.replications,
        seed: arguments.seed,
        service: arguments.services.only.first().cloned(),
        script_start: given.script_start,
        first_fault: given.first_fault,
        min_outage: given.min_outage,
        time_column: given.time_column,
        success_column: given.success_column,
        time_unit: given.time_unit,
        time_zone: given.time_zone,
        date_order: given.date_order,
    };
    let (log, progress) = (
        OutageRecord::from_path(log)?,
        Progress::start(design.name(), true),
    );
    let mut result = api::replay_measured(design, script, &log, &options, &progress)?;
    invocation.record(&mut result.settings);

    let service = design.label(&result.service, invocation.language);
    let details = summary::measured::details(&result, service, invocation.wording());
    let summary = |wording| summary::measured::of(&result, service, wording);
    presenter.text(&[&details], &result.assumed, summary, || None)?;
    presenter.json("measured.json", &result)?;
    presenter.csv("measured.csv", || text::csv(&result))?;
    // The text has the warnings already.
    let is_text = matches!(arguments.format, Format::Human | Format::Md);
    result
        .diagnostics
        .iter()
        .chain(&result.comparison.undecided_because)
        .filter(|note| !note.is_about_input() && (!is_text || note.severity == Severity::Note))
        .for_each(say::diagnostic);
    if let Some(folder) = presenter.save()? {
        let chart = pictures::measured::chart(&result, invocation.language);
        folder.charts(&[("measured", chart)])?;
    }
    Ok(Ending::ok_unless_interrupted(result.interrupted))
}
