//! `replay_measured`: the outages that a fault script predicts, against a client's log.

use super::options::{check_duration, check_range, conflict};
use super::{
    DateOrder, Design, Diagnostic, Error, MeasuredReplay, Nanos, OutageRecord, Progress,
    ReplayOptions, Source, quantity, replay, settings,
};
use quorate_analysis::analysis::measured::{self as analysis, Anchor};
use quorate_core::scenario::path;
use quorate_history::history::{ProbeLog, ReadOptions, SampleOptions, files};
use serde::{Deserialize, Serialize};

/// Enough for the 5th and the 95th percentile.
const REPLICATIONS: u64 = 101;

/// Options of [`replay_measured`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct MeasuredOptions {
    /// Replications, from 1 to 10⁶. Default: 101.
    pub replications: Option<u64>,
    /// The seed of all random streams. Default: the scenario's.
    pub seed: Option<u64>,
    /// The service that the client used. Default: the main or only one.
    pub service: Option<String>,
    /// The log's time at the start of the script. Default: 0 if the log counts from its own start;
    /// else a guess from the first outage, with a warning.
    pub script_start: Option<String>,
    /// The log's time at the first fault, in place of `script_start`.
    pub first_fault: Option<String>,
    /// Outages up to this length are ignored on both sides. Default: the larger of 0.75 s and
    /// three probe intervals.
    #[serde(with = "quantity::optional_duration")]
    pub min_outage: Option<Nanos>,
    /// The column with the time, or two joined by `+`. Default: found by its name and cells.
    pub time_column: Option<String>,
    /// The column with the success. Default: found by its name and cells.
    pub success_column: Option<String>,
    /// The unit of times that are bare numbers. Default: the one in the header, or seconds.
    pub time_unit: Option<String>,
    /// The zone of times that state none. Default: UTC.
    pub time_zone: Option<String>,
    /// The order in dates such as `03/04/2024`. Default: the only one that fits the log.
    pub date_order: Option<DateOrder>,
}

impl MeasuredOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        check_range(
            "replications",
            self.replications,
            ReplayOptions::REPLICATIONS,
        )?;
        check_duration("min_outage", self.min_outage)?;
        if self.script_start.is_some() && self.first_fault.is_some() {
            return Err(conflict("script_start", "first_fault"));
        }
        self.reading().map(drop).map_err(Error::invalid)
    }

    fn reading(&self) -> Result<SampleOptions, Diagnostic> {
        Ok(SampleOptions {
            read: ReadOptions {
                date_order: self.date_order,
                zone: ReadOptions::zone_named(self.time_zone.as_deref())?,
                has_zone: self.time_zone.is_some(),
                time_unit_s: ReadOptions::unit_named("time_unit", self.time_unit.as_deref())?,
                ..ReadOptions::default()
            },
            time_column: self.time_column.clone(),
            value_column: self.success_column.clone(),
            measure: None,
        })
    }

    fn read(&self, log: &OutageRecord, timeout_s: f64) -> Result<Measurement, Diagnostic> {
        let ((name, bytes), reading) = (log.content(), self.reading()?);
        let log = files::probes(name, bytes, &reading, timeout_s)?;
        let threshold_s = analysis::threshold_s(&log, self.min_outage.map(Nanos::seconds))?;
        let time = |option, text| log.time(option, text, &reading.read);
        let anchor = match (&self.script_start, &self.first_fault) {
            (Some(text), _) => Some(Anchor::ScriptStart(time("script_start", text)?)),
            (_, Some(text)) => Some(Anchor::FirstFault(time("first_fault", text)?)),
            _ => None,
        };
        Ok(Measurement {
            probes: log,
            threshold_s,
            anchor,
        })
    }
}

/// A client's log, as read with the [`MeasuredOptions`].
struct Measurement {
    probes: ProbeLog,
    /// The shortest gap that counts as an outage.
    threshold_s: f64,
    /// The time that aligns the log with the script.
    anchor: Option<Anchor>,
}

/// Replays a `script` many times, and compares the outages of one service with those in the `log`
/// of a client: a table of time and success, or a saved Prometheus query.
///
/// If `progress` stops it, the result rests on the finished replications and has `interrupted` set.
pub fn replay_measured(
    design: &Design,
    script: &Source,
    log: &OutageRecord,
    options: &MeasuredOptions,
    progress: &dyn Progress,
) -> Result<MeasuredReplay, Error> {
    options.validate()?;
    let main = design.scenario().main_service().map(|main| &main.name);
    let service = options
        .service
        .as_ref()
        .or(main)
        .ok_or_else(|| needs_one_service(design))?;
    let timeout_s = path::timeout_of(design.scenario(), service)?.seconds();
    let Measurement {
        probes,
        threshold_s,
        anchor,
    } = options.read(log, timeout_s).map_err(Error::invalid)?;
    let replaying = ReplayOptions {
        replications: options.replications.unwrap_or(REPLICATIONS),
        seed: options.seed,
        service: vec![service.clone()],
        all: false,
    };
    let replay = replay(design, script, &replaying, progress)?;
    let mut result = analysis::run(replay, service, &probes, threshold_s, timeout_s, anchor)
        .map_err(Error::invalid)?;
    let sources = [design.source().name(), script.name()];
    result.settings = settings::of_sources(&sources, design.options(), options);
    result
        .settings
        .insert("measured".to_owned(), log.name().into());
    Ok(result)
}

pub(crate) fn needs_one_service(design: &Design) -> Error {
    Error::invalid(Diagnostic::error("measured-needs-service").services(design.services()))
}
