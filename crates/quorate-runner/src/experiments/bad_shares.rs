//! Simulates a range of numbered runs, and returns for each the share of time or requests that counts against a
//! service. A run's number fixes its random numbers, so a caller can extend a sample, or pair the runs of two
//! designs.

use crate::design::absorbing::LastingLosses;
use crate::estimators::incidents::demand_of;
use crate::estimators::simulation::CHUNK;
use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::record::ReplicationRecord;
use quorate_engine::engine::simulate::Simulator;
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_model::model::{Model, build, with_width};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

/// Starting a run costs about as much as this many events, which are added to its work.
const EVENTS_PER_RUN: u64 = 30;

/// What counts against a service.
#[derive(Clone, Copy)]
pub enum BadMeasure {
    /// The time that it is down.
    Time,
    /// Failed requests.
    Requests,
    /// Requests that miss the latency objective.
    Latency,
}

/// Consecutive runs of one design.
pub struct RunRange {
    /// For each run, the bad share of each measure.
    pub rows: Vec<Vec<Option<f64>>>,
    /// The slowest mean repair as a share of the horizon. Callers allow for an unobserved outage of this length.
    pub repair: f64,
    /// The work of all runs, in simulated events.
    pub events: u64,
}

/// Counts finished runs for the observer.
pub struct ProgressCounter<'a> {
    pub observer: &'a dyn ProgressObserver,
    pub done: AtomicU64,
    /// The number of runs that are planned.
    pub of: u64,
}

/// Simulates runs of a design, and measures the same bad shares in each.
pub struct ShareSampler<'a> {
    pub config: &'a RunConfig,
    /// For each column, the index of a service and what counts against it. None leaves it empty.
    pub measures: &'a [Option<(usize, BadMeasure)>],
    /// Whether requests and queues are simulated. Without them a run is cheaper, but has no counts of requests.
    pub with_load: bool,
    pub counter: &'a ProgressCounter<'a>,
}

impl ShareSampler<'_> {
    /// Simulates the runs with these numbers, in parallel.
    pub fn run(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
        runs: Range<u64>,
    ) -> Result<RunRange, RunError> {
        with_width!(scenario, W => self.run_with_width::<W>(scenario, files, runs))
    }

    fn run_with_width<const W: usize>(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
        runs: Range<u64>,
    ) -> Result<RunRange, RunError> {
        let model: Model<W> = build::model(scenario, files)?;
        // `for_measures` stops maintaining the signals that no measure reads, which saves work.
        let model = if self.with_load {
            model.for_measures()
        } else {
            model.without_load().for_measures()
        };
        let horizon = self.config.horizon;
        let stop = self.counter.observer.stop();
        let pool = Pool::new(|| self.config.simulator(&model, stop));
        let run = |simulator: &mut Simulator<'_, W>, number: u64| {
            check_cancelled(stop)?;
            let record = simulator
                .replicate(number)
                .map_err(|error| RunError::of_replication(number, error))?;
            let row = self.measures.iter().map(|measure| {
                measure
                    .map(|(service, measure)| bad_share(&model, &record, service, measure, horizon))
            });
            Ok((Vec::from_iter(row), record.events + EVENTS_PER_RUN))
        };
        // A thread takes `CHUNK` consecutive runs at a time, on a simulator that it borrows from the pool.
        let starts = Vec::from_iter(runs.clone().step_by(CHUNK as usize));
        let chunks = parallel::try_map(&starts, |first| {
            let numbers = *first..runs.end.min(first + CHUNK);
            let rows: Result<Vec<_>, RunError> = pool.with(|simulator| {
                numbers
                    .clone()
                    .map(|number| run(simulator, number))
                    .collect()
            });
            let count = numbers.end - numbers.start;
            let done = self.counter.done.fetch_add(count, Ordering::Relaxed) + count;
            self.counter.observer.progress(done, self.counter.of);
            rows
        })?;
        let (rows, events): (Vec<_>, Vec<u64>) = chunks.into_iter().flatten().unzip();
        Ok(RunRange {
            rows,
            repair: (model.slowest_repair().seconds() / horizon.seconds()).min(1.0),
            events: events.iter().sum(),
        })
    }
}

/// The share of the time or of the requests of one run that counts against a service.
fn bad_share<const W: usize>(
    model: &Model<W>,
    record: &ReplicationRecord,
    service: usize,
    measure: BadMeasure,
    horizon: Nanos,
) -> f64 {
    let demand = demand_of(model, service)
        .zip(record.load.as_ref())
        .map(|(index, load)| &load.demands[index]);
    let totals = &record.services[service];
    match (measure, demand) {
        (BadMeasure::Time, _) => Nanos(totals.down_ns).seconds() / horizon.seconds(),
        // Without a simulated demand there are no requests to count, and none can be slow. `failed_s` is the failed
        // fraction of requests integrated over time, so it also counts partial outages.
        (_, None) => totals.failed_s / horizon.seconds(),
        (BadMeasure::Latency, Some(demand)) => {
            demand.missed / demand.requests.max(f64::MIN_POSITIVE)
        }
        (_, Some(demand)) => demand.failed / demand.requests.max(f64::MIN_POSITIVE),
    }
}

/// An upper bound on the unavailability from the loss of a whole cluster that no operator restarts. Such an outage
/// is rare but lasts to the end of the run, so a sample may lack it.
///
/// Clusters of at most `order` members are left out, for callers whose search for cut sets already covers that many
/// failures. With 0, all clusters count.
pub fn lasting_bound(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    order: usize,
    config: &RunConfig,
) -> Result<f64, RunError> {
    let Some(index) = scenario
        .services
        .iter()
        .position(|spec| spec.name == service)
    else {
        return Ok(0.0);
    };
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        Ok(LastingLosses::of(scenario, &model, config).unavailability_bound(index, order))
    })
}
