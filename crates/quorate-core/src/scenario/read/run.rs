//! `[run]`: how a scenario is run, where the command line says nothing else.

use crate::automaton::Nanos;
use crate::scenario::RunSettings;
use crate::scenario::error::Result;
use crate::scenario::reader::{self, Reader};

/// The longest horizon of one replication, in years.
const MAX_HORIZON_YEARS: f64 = 200.0;
/// The clock of a replication stops at 292 years; horizon and warm-up together
/// stay well below, so that no delay armed near the end can pass it unseen.
const MAX_TOTAL_YEARS: f64 = 250.0;

const DEFAULT_DEADLINE: Nanos = Nanos(3_600 * Nanos::SECOND.0);
const MAX_DEADLINE: Nanos = Nanos(86_400 * Nanos::SECOND.0);

const REPLICATIONS: u64 = 1000;
/// The events of a run grow with its VMs. Above this number, the default replications fall in
/// proportion, to keep the event count.
const USUAL_VMS: u64 = 50;
const MIN_REPLICATIONS: u64 = 100;

/// Reads `[run]` of a scenario with this number of VMs.
pub fn settings(reader: &Reader<'_>, vms: usize) -> Result<RunSettings> {
    let replications = REPLICATIONS * USUAL_VMS / USUAL_VMS.max(vms as u64);
    let mut run = RunSettings {
        horizon: Nanos::from_seconds(10.0 * Nanos::SECONDS_PER_YEAR),
        warm_up: Nanos::ZERO,
        replications: replications.max(MIN_REPLICATIONS),
        seed: 1,
        confidence: 0.95,
        max_events: 1_000_000_000,
    };
    let Some(item) = reader.item("run") else {
        return Ok(run);
    };
    let table = Reader::new(item, "[run]")?;
    times(&table, &mut run)?;
    if let Some(n) = table.integer_if_any("replications", 1, 1_000_000_000)? {
        run.replications = n as u64;
    }
    if let Some(seed) = table.integer_if_any("seed", 0, i64::MAX)? {
        run.seed = seed as u64;
    }
    if let Some(item) = table.item("confidence") {
        run.confidence = reader::share(item)?;
        if !(0.5..=0.9999).contains(&run.confidence) {
            let message = format!("a confidence level of {} is out of range", run.confidence);
            return Err(item.error(message, "must be between 0.5 and 0.9999"));
        }
    }
    if let Some(n) = table.integer_if_any("max_events", 1, 1_000_000_000_000)? {
        run.max_events = n as u64;
    }
    table.finish()?;
    Ok(run)
}

/// The top-level key `recovery_deadline`.
pub fn recovery_deadline(reader: &Reader<'_>) -> Result<Nanos> {
    let Some(item) = reader.item("recovery_deadline") else {
        return Ok(DEFAULT_DEADLINE);
    };
    let deadline = reader::duration(item)?;
    if deadline > MAX_DEADLINE {
        return Err(item.error("`recovery_deadline` must be at most 24 h",
            "too long",
        )
        .help(
            "a loss is followed for one day; for a slower recovery, state the `rto` of a data set",
        ));
    }
    Ok(deadline)
}

fn times(table: &Reader<'_>, run: &mut RunSettings) -> Result<()> {
    if let Some(item) = table.item("horizon") {
        run.horizon = reader::duration(item)?;
        if run.horizon == Nanos::ZERO || run.horizon.years() > MAX_HORIZON_YEARS {
            return Err(item.error("`horizon`, the simulated time of one run, must be above zero and at most 200 years",
                "out of range",
            )
            .help("for more simulated time, increase `replications` (the number of runs)"));
        }
    }
    if let Some(item) = table.item("warm_up") {
        run.warm_up = reader::duration(item)?;
        if run.warm_up.years() + run.horizon.years() > MAX_TOTAL_YEARS {
            let message = "`warm_up` and `horizon` together must not exceed 250 years";
            return Err(item
                .error(message, "too long")
                .help("a few times the longest repair time is enough; the default is no warm-up"));
        }
    }
    Ok(())
}
