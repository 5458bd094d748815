//! The CSV rows of a sweep, one for each point and service. Each records its inputs, so that it can
//! be computed alone and merged with rows from other machines.
//!
//! A row keeps the text of its cells, so it round-trips byte for byte. Files are streamed, because
//! large sweeps have many rows.

mod optional;

use super::sweep_extras::{Extras, ends, ends_if_known};
use super::version;
use crate::analysis::figures::Sources;
use crate::report::escape::{csv_cell, without_controls};
pub use optional::Cells;
use quorate_core::figures::{self, ColumnGroup};
use quorate_core::scenario::study::{LOSS_MEASURES, MEASURES, SCRIPT_MEASURES};
use quorate_engine::estimate::Estimate;
use quorate_runner::experiments::scripted::Scripted;
use quorate_runner::record::{RunOutcome, SCHEMA, ServiceOutcome};
use serde_json::{Value, json};
use std::io::{self, Read, Write};
use std::sync::Arc;

/// Columns in front of the swept paths.
const FRONT: [&str; 2] = ["scenario", "profile"];
/// Columns after the swept paths that record how the row was computed.
const PROVENANCE: [&str; 12] = [
    "version",
    "fingerprint",
    "engine",
    "generator",
    "seed",
    "horizon_years",
    "warm_up_s",
    "rel_err",
    "replications",
    "confidence",
    "events",
    "service",
];
/// All that a point's numbers depend on, known before it is computed.
#[derive(Clone, Debug, PartialEq)]
pub struct Provenance {
    /// Hash of the scenario with its overrides.
    pub fingerprint: String,
    /// The engine.
    pub engine: &'static str,
    /// The random number generator.
    pub generator: &'static str,
    /// The seed.
    pub seed: u64,
    /// Simulated time of one replication.
    pub horizon_years: f64,
    /// Warm-up time, excluded from the statistics.
    pub warm_up_s: f64,
    /// The precision that is asked for.
    pub rel_err: Option<f64>,
    /// The number of replications; a minimum if `rel_err` is set.
    pub replications: u64,
    /// Confidence level.
    pub confidence: f64,
}

impl Provenance {
    /// Its cells, in the order of [`PROVENANCE`].
    fn cells(&self) -> [String; 10] {
        [
            version::CURRENT.to_owned(),
            self.fingerprint.clone(),
            self.engine.to_owned(),
            self.generator.to_owned(),
            self.seed.to_string(),
            number(self.horizon_years),
            number(self.warm_up_s),
            self.rel_err.map(number).unwrap_or_default(),
            self.replications.to_string(),
            number(self.confidence),
        ]
    }
}

/// The columns of one sweep.
#[derive(Clone, Debug, PartialEq)]
pub struct Columns {
    paths: Vec<String>,
    /// Each measure has three columns: its estimate and the ends of its interval.
    measures: Arc<[&'static str]>,
    extras: Extras,
}

/// One point and service. Sweeps have hundreds of thousands of them.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// All cells, one after the other, and where each ends.
    text: Box<str>,
    ends: Box<[u32]>,
    paths: usize,
    extras: Extras,
    measures: Arc<[&'static str]>,
}

impl Columns {
    /// The columns of a sweep over these paths.
    pub fn new(paths: Vec<String>) -> Columns {
        Columns {
            paths,
            measures: MEASURES.into(),
            extras: Extras::default(),
        }
    }

    /// Replaces the default measures.
    pub fn keeping(self, measures: &[&'static str]) -> Columns {
        Columns {
            measures: measures.into(),
            ..self
        }
    }

    /// Whether a forecast applies to any of the measures.
    #[cfg(feature = "studies")]
    #[doc(hidden)]
    pub fn can_be_forecast(&self) -> bool {
        let shares = [
            "unavailability",
            "request_availability",
            "downtime_s_per_year",
        ];
        shares.iter().any(|name| self.measures.contains(name))
    }

    /// Drops the optional columns that earlier releases lack, so that their files merge unchanged.
    #[doc(hidden)]
    pub fn keep_released(&mut self) {
        self.extras = Extras::those(|figure| {
            let group = figure.columns;
            self.extras.has(group) && [ColumnGroup::Forecast, ColumnGroup::Latency].contains(&group)
        });
    }

    /// Appends optional columns.
    #[doc(hidden)]
    pub fn add(&mut self, extras: Extras) {
        self.extras = self.extras.union(extras);
    }

    /// Appends the optional columns that a stored file of this sweep has.
    #[cfg(feature = "studies")]
    #[doc(hidden)]
    pub fn add_those_of(&mut self, file: &mut dyn Read) {
        let mut reader = ::csv::Reader::from_reader(file);
        if let Some(stored) = reader
            .headers()
            .ok()
            .and_then(|header| self.variant(header))
        {
            self.add(stored.extras);
        }
    }

    /// The columns with this header, if only optional ones differ. A revised profile can add or
    /// remove ranges, and with them the forecasts.
    fn variant(&self, header: &::csv::StringRecord) -> Option<Columns> {
        if !header.iter().take(FRONT.len()).eq(FRONT) {
            return None;
        }
        let variant = Columns {
            extras: Extras::in_header(header),
            ..self.clone()
        };
        (variant.header() == *header).then_some(variant)
    }

    /// The measures.
    pub fn measures(&self) -> &[&'static str] {
        &self.measures
    }

    /// The number of the path that has this column.
    pub fn path_at(&self, column: usize) -> Option<usize> {
        column
            .checked_sub(FRONT.len())
            .filter(|path| *path < self.paths.len())
    }

    /// The swept paths.
    pub fn paths(&self) -> &[String] {
        &self.paths
    }

    /// The first line of the file.
    pub fn header(&self) -> ::csv::StringRecord {
        let ends = ["", "_low", "_high"];
        let mut names = Vec::from(FRONT.map(str::to_owned));
        names.extend(self.paths.iter().map(|path| column_name(path)));
        names.extend(PROVENANCE.map(str::to_owned));
        for name in self.measures() {
            names.extend(ends.map(|end| format!("{name}{end}")));
        }
        names.push("warnings".to_owned());
        for (name, suffix) in self.extras.columns() {
            names.push(format!("{name}{suffix}"));
        }
        names.into_iter().collect()
    }

    /// The rows of a finished point.
    pub fn rows(&self, values: &[String], provenance: &Provenance, run: &RunOutcome) -> Vec<Row> {
        let made = Provenance {
            fingerprint: provenance.fingerprint.clone(),
            engine: run.engine,
            generator: run.generator,
            seed: run.seed,
            horizon_years: run.horizon_years,
            replications: run.replications,
            confidence: run.confidence,
            ..*provenance
        };
        let head = head(
            &run.scenario,
            run.profile.as_deref(),
            values,
            &made,
            run.events,
        );
        let names = [&MEASURES[..], &LOSS_MEASURES].concat();
        let row = |(name, service): &(String, ServiceOutcome)| {
            let sources = Sources::of_record(run, service);
            let read = |key: &&str| figures::named(key).and_then(|figure| sources.read(figure));
            let estimates = Vec::from_iter(names.iter().map(read).map(ends_if_known));
            let last = [run.warnings.len().to_string()]
                .into_iter()
                .chain(self.extras.values(sources).map(number));
            self.row(&head, name, &names, &estimates, last)
        };
        run.services.iter().map(row).collect()
    }

    /// The rows of a point with a fault script.
    pub fn scripted_rows(
        &self,
        values: &[String],
        provenance: &Provenance,
        run: &Scripted,
    ) -> Vec<Row> {
        let head = head(
            &run.scenario,
            run.profile.as_deref(),
            values,
            provenance,
            run.events,
        );
        run.services
            .iter()
            .map(|service| {
                let estimates = [
                    &service.interruption_s,
                    &service.recovery_s,
                    &service.up_at_end,
                ]
                .map(ends);
                self.row(
                    &head,
                    &service.name,
                    &SCRIPT_MEASURES,
                    &estimates,
                    ["0".to_owned()],
                )
            })
            .collect()
    }

    fn row(
        &self,
        head: &[String],
        service: &str,
        names: &[&str],
        estimates: &[[f64; 3]],
        last: impl IntoIterator<Item = String>,
    ) -> Row {
        let mut cells = vec![service.to_owned()];
        for measure in self.measures() {
            let index = names.iter().position(|name| name == measure);
            cells.extend(
                index
                    .map_or([f64::NAN; 3], |index| estimates[index])
                    .map(number),
            );
        }
        cells.extend(last);
        Row::new(head.iter().chain(&cells).map(String::as_str), self)
    }

    /// Writes the rows as a file.
    pub fn write<'a>(
        &self,
        mut file: impl Write,
        rows: impl Iterator<Item = &'a Row>,
    ) -> io::Result<()> {
        let mut writer = ::csv::Writer::from_writer(&mut file);
        writer.write_record(&self.header())?;
        writer.flush()?;
        drop(writer);
        self.write_on(file, rows)
    }

    /// Writes more rows at the end of a file.
    pub fn write_on<'a>(
        &self,
        file: impl Write,
        rows: impl Iterator<Item = &'a Row>,
    ) -> io::Result<()> {
        let mut writer = ::csv::Writer::from_writer(file);
        for row in rows {
            for cell in row.cells() {
                writer.write_field(without_controls(&csv_cell(cell)).as_bytes())?;
            }
            writer.write_record(None::<&[u8]>)?;
        }
        writer.flush()
    }

    /// The rows as a file.
    pub fn csv<'a>(&self, rows: impl Iterator<Item = &'a Row>) -> String {
        let mut bytes = Vec::new();
        self.write(&mut bytes, rows)
            .expect("memory takes every row");
        String::from_utf8(bytes).expect("records are text")
    }

    /// Reads a file of this sweep. Headers in between are skipped, so that the
    /// files of several machines can simply be put one after the other.
    pub fn read(&self, text: &str) -> Result<Vec<Row>, String> {
        let mut rows = Vec::new();
        self.read_each(&mut text.as_bytes(), &mut |row| {
            rows.push(row);
            Ok(())
        })
        .map_err(|error| error.to_string())?;
        Ok(rows)
    }

    /// Reads a file of this sweep and hands each row on. Cells of optional columns that the
    /// file lacks are empty.
    pub fn read_each(
        &self,
        file: &mut dyn Read,
        each: &mut dyn FnMut(Row) -> io::Result<()>,
    ) -> io::Result<()> {
        let header = self.header();
        let mut reader = ::csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .from_reader(file);
        let mut record = ::csv::StringRecord::new();
        let mut index = 0;
        // Where the file has each of our columns, and how many it has.
        let (mut indices, mut width) = (Vec::new(), 0);
        while reader.read_record(&mut record)? {
            if self.variant(&record).is_some() {
                let locate = |(index, name)| match record.get(index) {
                    Some(column) if column == name => Some(index),
                    _ => record.iter().position(|column| column == name),
                };
                indices = header.iter().enumerate().map(locate).collect();
                width = record.len();
            } else if index == 0 {
                return Err(io::Error::other(
                    "it has other columns: it belongs to another sweep",
                ));
            } else {
                let cells = indices.iter().map(|index| record.get((*index)?));
                let row = Row::new(cells.map(|cell| cell.map_or("", unguarded)), self);
                if record.len() != width || !row.is_sound(header.len()) {
                    return Err(io::Error::other(format!(
                        "row {index} is no row of a sweep"
                    )));
                }
                each(row)?;
            }
            index += 1;
        }
        Ok(())
    }
}

/// The cells before the service.
fn head(
    scenario: &str,
    profile: Option<&str>,
    values: &[String],
    made: &Provenance,
    events: u64,
) -> Vec<String> {
    let mut cells = vec![scenario.to_owned(), profile.unwrap_or_default().to_owned()];
    cells.extend_from_slice(values);
    cells.extend(made.cells());
    cells.push(events.to_string());
    cells
}

/// A cell without the apostrophe that keeps a spreadsheet from taking it for a formula.
fn unguarded(cell: &str) -> &str {
    cell.strip_prefix('\'')
        .filter(|bare| csv_cell(bare) == cell)
        .unwrap_or(cell)
}

/// Prefixes a path that collides with the name of a fixed column.
fn column_name(path: &str) -> String {
    if FRONT.contains(&path) || PROVENANCE.contains(&path) || MEASURES.contains(&path) {
        format!("set.{path}")
    } else {
        path.to_owned()
    }
}

/// A number that reads back as the same number; what is unknown is empty.
pub(crate) fn number(value: f64) -> String {
    if value.is_finite() {
        value.to_string()
    } else {
        String::new()
    }
}

impl Row {
    fn new<'c>(cells: impl Iterator<Item = &'c str>, columns: &Columns) -> Row {
        let (mut text, mut ends) = (String::new(), Vec::new());
        for cell in cells {
            text.push_str(cell);
            ends.push(text.len() as u32);
        }
        Row {
            text: text.into(),
            ends: ends.into(),
            paths: columns.paths.len(),
            extras: columns.extras,
            measures: columns.measures.clone(),
        }
    }

    /// The same row under another fingerprint, and with another spelling of its values if one is given.
    #[cfg(feature = "studies")]
    #[doc(hidden)]
    pub fn relabelled(&self, columns: &Columns, fingerprint: &str, values: &[String]) -> Row {
        let made = PROVENANCE.iter().position(|name| *name == "fingerprint");
        let column = made.map(|at| FRONT.len() + self.paths + at);
        let cells = self.cells().enumerate().map(|(at, cell)| {
            let value = columns.path_at(at).and_then(|path| values.get(path));
            if column == Some(at) {
                fingerprint
            } else {
                value.map_or(cell, String::as_str)
            }
        });
        Row::new(cells, columns)
    }

    /// The cells, in the order of the columns.
    fn cells(&self) -> impl Iterator<Item = &str> {
        (0..self.ends.len()).map(|at| self.cell(at))
    }

    /// A cell; one that is not there is empty.
    pub(super) fn cell(&self, at: usize) -> &str {
        let end = |at: usize| {
            self.ends
                .get(at)
                .map_or(self.text.len(), |end| *end as usize)
        };
        let begin = if at == 0 { 0 } else { end(at - 1) };
        &self.text[begin..end(at)]
    }

    fn is_sound(&self, columns: usize) -> bool {
        let numbers = ["seed", "replications", "events"];
        self.ends.len() == columns
            && numbers
                .iter()
                .all(|name| self.made(name).parse::<u64>().is_ok())
            && self.made("confidence").parse::<f64>().is_ok()
            && (self.measures_at()..columns).all(|at| {
                ["", "true", "false"]
                    .iter()
                    .any(|word| self.cell(at).eq_ignore_ascii_case(word))
                    || self.cell(at).parse::<f64>().is_ok()
            })
    }

    /// The values of the swept paths.
    pub fn values(&self) -> impl Iterator<Item = &str> {
        self.cells().skip(FRONT.len()).take(self.paths)
    }

    /// Whether the run of its point gave any warning.
    #[cfg(feature = "terminal")]
    #[doc(hidden)]
    pub fn has_warnings(&self) -> bool {
        !matches!(self.cell(self.warnings_at()), "" | "0")
    }

    /// The column of the first measure.
    fn measures_at(&self) -> usize {
        FRONT.len() + self.paths + PROVENANCE.len()
    }

    /// The column of the number of warnings, which the optional columns follow.
    fn warnings_at(&self) -> usize {
        self.measures_at() + 3 * self.measures.len()
    }

    /// The name of the scenario.
    pub fn scenario(&self) -> &str {
        self.cell(0)
    }

    /// The service.
    pub fn service(&self) -> &str {
        self.made("service")
    }

    /// The hash of the scenario with its overrides.
    pub fn fingerprint(&self) -> &str {
        self.made("fingerprint")
    }

    /// A cell that says how the row was made.
    pub fn made(&self, name: &str) -> &str {
        self.made_at(name).map_or("", |at| self.cell(at))
    }

    fn made_at(&self, name: &str) -> Option<usize> {
        let at = PROVENANCE.iter().position(|column| *column == name)?;
        Some(FRONT.len() + self.paths + at)
    }

    /// The share of time in which the service is down.
    pub fn unavailability(&self) -> Estimate {
        self.found("unavailability")
    }

    /// Seconds of downtime a year.
    pub fn downtime(&self) -> Estimate {
        self.found("downtime_s_per_year")
    }

    /// The estimate of a measure; NaN if the row lacks it.
    pub fn found(&self, name: &str) -> Estimate {
        let at = self.measures.iter().position(|column| *column == name);
        let first = at.map_or(self.ends.len(), |at| self.measures_at() + 3 * at);
        let number = |at: usize| self.cell(at).parse().unwrap_or(f64::NAN);
        Estimate {
            estimate: number(first),
            low: number(first + 1),
            high: number(first + 2),
            confidence: self.made("confidence").parse().unwrap_or(f64::NAN),
        }
    }

    /// Whether a computation with these inputs would reproduce the row.
    pub fn is_made_by(&self, provenance: &Provenance) -> bool {
        let replications: u64 = self.made("replications").parse().unwrap_or(0);
        let enough = match provenance.rel_err {
            Some(_) if provenance.replications > 0 => replications >= provenance.replications,
            _ => replications == provenance.replications,
        };
        let mut expected = PROVENANCE.into_iter().zip(provenance.cells());
        enough
            && expected.all(|(name, text)| match name {
                "replications" => true,
                "version" => version::is_continued(self.made(name)),
                _ => self.made(name) == text,
            })
    }
}

/// The measures and forecasts of a row, as the JSON of its service.
fn service_json(row: &Row) -> Value {
    let measures = row
        .measures
        .iter()
        .filter(|name| !name.starts_with("failover"));
    let mut estimates: serde_json::Map<String, Value> = measures
        .map(|name| ((*name).to_owned(), json!(row.found(name))))
        .collect();
    for (index, key) in ["forecast", "request_forecast"].into_iter().enumerate() {
        if let Some([low, median, high]) = row.forecast_at(index) {
            let mut range = json!({ "low": low, "median": median, "high": high });
            if let Some(cells) = row
                .extra_cells(["expected_unavailability", "expected_failed_share"][index])
                .filter(|_| !row.lacks_mean())
            {
                range["mean"] = json!(cells(0));
                range["mean_interval"] = json!([cells(1), cells(2)]);
            }
            estimates.insert(key.to_owned(), range);
        }
    }
    Value::Object(estimates)
}

/// Rebuilds the JSON of a run from its stored rows, with the keys of a full result.
pub fn remembered(rows: &[Row]) -> Value {
    let Some(first) = rows.first() else {
        return Value::Null;
    };
    let count = |name: &str| first.made(name).parse::<u64>().ok();
    let real = |name: &str| first.made(name).parse::<f64>().ok();
    let services: serde_json::Map<String, Value> = rows
        .iter()
        .map(|row| (row.service().to_owned(), service_json(row)))
        .collect();
    json!({
        "schema": SCHEMA,
        "version": first.made("version"),
        "scenario": first.scenario(),
        "profile": Some(first.cell(1)).filter(|name| !name.is_empty()),
        "fingerprint": first.fingerprint(),
        "engine": first.made("engine"),
        "generator": first.made("generator"),
        "seed": count("seed"),
        "replications": count("replications"),
        "horizon_years": real("horizon_years"),
        "events": count("events"),
        "confidence": real("confidence"),
        "services": services,
        "kept": true,
    })
}
