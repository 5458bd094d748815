//! A rough answer at quick effort, for a design whose smallest forecast would take many minutes.

use super::Design;
use crate::automaton::Nanos;
use crate::diagnostic::{Diagnosed, Diagnostic};
use crate::runner::{self, ProgressObserver, RunConfig, RunError, RunOutcome};

/// No design with this many machines is that slow, so it needs no probe.
const FEW_MACHINES: usize = 16;
/// The probe simulates the horizon divided by this.
const PROBE_DIVISOR: u64 = 20;
/// An event takes longer with each machine, so work is their product. This much takes about ten seconds.
const WORK: u64 = 50_000_000;
/// A design gets a forecast if that work pays for this many runs, a third of what one takes.
const ENOUGH_RUNS: u64 = 32;

/// The plain runs that the work pays for; none if a forecast is affordable.
pub(super) fn few_runs(
    (scenario, files): Design<'_>,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<Option<RunOutcome>, RunError> {
    if scenario.machines() <= FEW_MACHINES {
        return Ok(None);
    }
    let probe = RunConfig {
        replications: 1,
        horizon: Nanos(config.horizon.0.div_ceil(PROBE_DIVISOR)),
        ..*config
    };
    let events = PROBE_DIVISOR * runner::run(scenario, files, &probe, observer)?.events;
    // An interval needs two.
    let replications = (WORK / (events * scenario.machines() as u64).max(1)).max(2);
    if replications >= ENOUGH_RUNS {
        return Ok(None);
    }
    observer.about("central values");
    let mut run = runner::run(
        scenario,
        files,
        &RunConfig {
            replications,
            ..*config
        },
        observer,
    )?;
    run.services
        .iter_mut()
        .for_each(|(_, service)| service.has_ranges = true);
    run.diagnose_first(
        Diagnostic::warning("forecast-beyond-quick").value("replications", replications),
    );
    Ok(Some(run))
}
