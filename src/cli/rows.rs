//! How `sweep`, `study` and `merge` show their rows: for programs as they come, for people at the end.

use super::next::Next;
use super::progress::Progress;
use super::sweep_json::JsonStream;
use super::{Ending, Failure, Invocation, Outcome, options, output, say};
use crate::api::{Columns, Error, FinishedRows, PointSink, Sweep, SweepPoint};
use crate::render::asked_measures::AskedMeasures;
use crate::render::sweep_summary;
use clap::{Args, ValueEnum};
use quorate_analysis::report::pictures::plot::Size;
use quorate_analysis::report::text::summary::scores::{Scores, Space};
use quorate_core::diagnostic::message;
use quorate_core::figures::ColumnGroup;
use std::io::{IsTerminal, stdout};
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A summary, or with --details the whole table
    Human,
    /// All results, with stable keys
    Json,
    /// One row for each point and service
    Csv,
    /// A Markdown table
    Md,
    /// The CSV rows as Parquet; with --out, written to DIR/sweep.parquet
    Parquet,
}

/// The best point of a sweep, from which the next command is suggested.
pub(super) struct BestPoint {
    /// The number of the best point, counted from 1.
    pub point: usize,
    /// Its overrides.
    pub set: Vec<(String, String)>,
    /// Whether all points are finished.
    pub is_complete: bool,
}

/// Chooses the next command.
type Suggest<'a> = dyn Fn(&BestPoint) -> Option<Next> + 'a;

/// How rows are shown.
#[derive(Clone, Debug, Args)]
pub struct RowOptions {
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
    /// Folder for sweep.csv and figures (created if missing)
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Hide the progress bar (shown only if stderr is a terminal)
    #[arg(long)]
    no_progress: bool,
}

impl RowOptions {
    pub fn is_parquet(&self) -> bool {
        self.format == Format::Parquet
    }

    fn streams(&self) -> bool {
        matches!(self.format, Format::Csv | Format::Json)
    }

    /// Runs `compute` with a sink that prints its points. The detailed table has at most `limit`
    /// of them if a folder has them all.
    pub(super) fn show(
        &self,
        what: &str,
        limit: usize,
        next: &Suggest<'_>,
        invocation: &Invocation,
        compute: impl FnOnce(&mut dyn PointSink, &Progress) -> Result<Sweep, Error>,
    ) -> Outcome {
        let is_terminal = stdout().is_terminal();
        if self.is_parquet() && is_terminal && self.out.is_none() {
            let message = "Parquet is a binary format: add --out DIR, or > FILE";
            return Err(Failure::Other(message.to_owned()));
        }
        // Rows that run over the screen show the progress themselves.
        let progress = Progress::start(what, self.no_progress || (is_terminal && self.streams()))
            .in_language(invocation.language);
        let mut printer = Printer {
            options: self,
            limit,
            next,
            progress: &progress,
            invocation,
            stream: None,
            figure_size: invocation.figures.size(invocation.wording())?,
        };
        let sweep = compute(&mut printer, &progress);
        progress.clear();
        if let Some(Stream::Json(json)) = printer.stream {
            json.end(sweep.as_ref().ok())?;
        }
        let sweep = sweep?;
        if let Some(folder) = &self.out {
            say::note(&format!("results are in {}", folder.display()));
        }
        Ok(if sweep.interrupted {
            Ending::Interrupted
        } else if sweep.is_imprecise() || sweep.lacks_points() {
            Ending::Imprecise
        } else {
            Ending::Ok
        })
    }
}

struct Printer<'a> {
    options: &'a RowOptions,
    limit: usize,
    next: &'a Suggest<'a>,
    progress: &'a Progress,
    invocation: &'a Invocation,
    stream: Option<Stream>,
    figure_size: Size,
}

impl Printer<'_> {
    fn summary(&self, rows: &FinishedRows<'_>) -> Result<String, Error> {
        let (points, columns) = rows.space();
        let scenarios = rows.scenarios()?;
        let space = Space {
            name: points.title(),
            scenarios: &scenarios,
            columns,
            count: points.count(),
            costs: points.costs(),
            ruled_out: rows.ruled_out()?,
            values: &|index| points.point(index),
        };
        let scores = Scores::gather(space, &|visit| rows.each(visit))?;
        let is_decided = rows.survey().is_some_and(|survey| survey.leads());
        let mut names = points.asked_measures();
        names.retain(|name| is_decided || !scores.measure.shows(name));
        let mut asked = AskedMeasures::new(names);
        if !asked.is_empty() {
            rows.each(&mut |point, row| asked.add(point, row))?;
        }
        let next = scores
            .best_point()
            .filter(|_| !is_decided)
            .and_then(|index| {
                (self.next)(&BestPoint {
                    point: index + 1,
                    set: points.overrides(index),
                    is_complete: scores.is_complete(),
                })
            });
        let summary = |wording| {
            let mut summary = sweep_summary::of(&scores, rows.survey(), wording);
            asked.add_to(&mut summary, &scores);
            if let Some(warning) = rows.earlier_model_warning() {
                // Only the first caution is shown.
                summary.finding(&message("sweep-caution").value("caution", warning));
            }
            summary
        };
        Ok(self
            .invocation
            .text(options::Format::Human, &[], &rows.assumed(), summary, next))
    }
}

/// Output that has begun and takes points as they come.
enum Stream {
    Csv(Columns),
    /// The rows follow at the end, because the recommendation needs all of them.
    CsvHeader,
    Json(JsonStream),
}

impl PointSink for Printer<'_> {
    fn figure_size(&self) -> Size {
        self.figure_size
    }

    fn wants_points(&self) -> bool {
        self.options.streams() && !matches!(self.stream, Some(Stream::CsvHeader))
    }

    fn begin(&mut self, columns: &Columns) -> Result<(), Error> {
        self.stream = match self.options.format {
            Format::Csv => {
                output::print(&columns.csv(std::iter::empty()))?;
                Some(if columns.has(ColumnGroup::Choice) {
                    Stream::CsvHeader
                } else {
                    Stream::Csv(columns.clone())
                })
            }
            Format::Json => Some(Stream::Json(JsonStream::default())),
            Format::Human | Format::Md | Format::Parquet => None,
        };
        Ok(())
    }

    fn point(&mut self, point: SweepPoint) -> Result<(), Error> {
        match &mut self.stream {
            Some(Stream::Csv(columns)) => {
                output::print_with(|stdout| columns.write_on(stdout, point.rows.iter()))?;
            }
            Some(Stream::Json(json)) => json.add(&point)?,
            Some(Stream::CsvHeader) | None => {}
        }
        Ok(())
    }

    fn end(&mut self, rows: &FinishedRows<'_>) -> Result<(), Error> {
        self.progress.clear();
        let text = match (self.options.format, &self.options.out) {
            (Format::Parquet, None) => {
                let written = rows.write_parquet(&mut stdout());
                return Ok(written.map_err(|error| format!("cannot print the result: {error}"))?);
            }
            (Format::Csv, _) if !self.wants_points() => {
                return Ok(output::print_with(|stdout| rows.write_csv(stdout))?);
            }
            (Format::Csv | Format::Json | Format::Parquet, _) => return Ok(()),
            (Format::Human, _) if !self.invocation.wants_details => self.summary(rows)?,
            (format, out) => {
                let is_cut = format == Format::Human && out.is_some();
                let table = rows.table(if is_cut { self.limit } else { usize::MAX })?;
                // Saved text must say so too, not only stderr.
                let caution = rows
                    .earlier_model_warning()
                    .map(|warning| message("sweep-caution").value("caution", warning));
                let layout = if format == Format::Md {
                    options::Format::Md
                } else {
                    options::Format::Human
                };
                self.invocation
                    .in_full(layout, &[&table, &caution, &rows.assumed()])
            }
        };
        Ok(output::print(&text)?)
    }
}
