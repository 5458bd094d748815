//! Monte Carlo simulation of a scenario, by the method of independent replications.
//!
//! 1. Threads simulate a batch of replications. The number of a replication selects its random numbers.
//! 2. The [`accumulator`] adds them up in their order.
//! 3. The stopping rule, if there is one, is checked. That happens only at fixed sample sizes, so the
//!    result does not depend on the number of threads.
//!
//! *Tracing* records the root cause of each outage: the external event that began it, such as a crash.
//! It is slow, so only a first sample of replications is traced, and later those with unusually much
//! downtime.
//!
//! Reference: Law, Simulation Modeling and Analysis, 5th edition, 2015.

pub mod accumulator;
mod load_sum;
pub(crate) mod loss_sum;
mod trace_sampling;

use crate::execution::batch::{self, Batch, Results};
use crate::execution::parallel;
use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::RunOutcome;
use accumulator::Accumulator;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::record::ReplicationRecord;
use quorate_model::model::{Model, build, with_width};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use trace_sampling::TraceSampling;

/// The most consecutive replications that one thread simulates. Longer chunks need less scheduling, but hold more
/// records in memory and balance the threads less well.
pub const CHUNK: u64 = 16;
/// Each thread gets this many chunks in a batch, which keeps all threads busy and still fits in memory.
const CHUNKS_PER_THREAD: u64 = 4;
/// Sample size at the first check of the stopping rule. It is fixed, so that results do not depend
/// on the number of threads.
const FIRST_CHECK: u64 = 256;

/// Limit on replications times services. Each pair keeps a row for paired differences and CSV.
const MAX_ROWS: u64 = 50_000_000;
/// Limit on warm-up plus horizon, in years. The nanosecond clock overflows at 292.
const MAX_YEARS: f64 = 250.0;

/// Simulates a scenario. A cancelled run returns its complete replications, or
/// [`RunError::Interrupted`] if there are none.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    Ok(run_until(scenario, files, config, None, observer)?.finish())
}

/// The accumulated replications of a run that can be continued.
pub struct PartialRun {
    sums: Accumulator,
    interrupted: bool,
}

impl PartialRun {
    /// A cheap interim result for stopping rules. It lacks the distributions of the lengths of outages
    /// and failovers, which are slow to compute.
    pub fn so_far(&self) -> RunOutcome {
        self.sums.so_far()
    }

    /// The result with those distributions. The run can still be continued.
    pub fn in_full(&self) -> RunOutcome {
        self.sums.in_full(self.interrupted)
    }

    /// The result with those distributions, which ends the run.
    pub fn finish(self) -> RunOutcome {
        self.sums.finish(self.interrupted)
    }
}

/// An early-stopping rule, checked on interim results.
pub struct InterimAnalysis<'a> {
    /// Earlier replications to continue from.
    pub partial: Option<PartialRun>,
    /// Sample size at the first check; each further check comes at twice the size.
    pub first: u64,
    /// Whether the run may stop at this interim result.
    pub is_enough: &'a dyn Fn(&RunOutcome) -> bool,
}

/// Simulates until the configured sample size, the requested precision or the `interim` rule is met,
/// and returns a run that can be continued.
pub fn run_until(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    interim: Option<InterimAnalysis<'_>>,
    observer: &dyn ProgressObserver,
) -> Result<PartialRun, RunError> {
    with_width!(scenario, W => run_with_width::<W>(scenario, files, config, interim, observer))
}

/// [`run_until`] for a model whose node sets have `W` words.
fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    mut interim: Option<InterimAnalysis<'_>>,
    observer: &dyn ProgressObserver,
) -> Result<PartialRun, RunError> {
    let model: Model<W> = build::model(scenario, files)?;
    // For speed, the model leaves out the load if nobody reads it. `for_measures` also stops it from
    // updating the signals that no measured figure reads.
    let model = if observer.reads_load() {
        model.for_measures()
    } else {
        model.without_load().for_measures()
    };
    let mut accumulator = Accumulator::new(scenario, &model, config);
    if let Some(partial) = interim.as_mut().and_then(|interim| interim.partial.take()) {
        accumulator.take_over(partial.sums);
    }
    let interim = interim.as_ref();
    // A *row* keeps the main figures of one replication, so only rows limit the sample size by memory.
    let mut max_replications = u64::MAX;
    if observer.reads_rows() {
        max_replications = max_rows(scenario);
    } else {
        accumulator = accumulator.without_rows();
    }
    let target = target(config, scenario.services.len(), max_replications)?;
    let mut next_check = interim
        .map_or(FIRST_CHECK, |interim| interim.first)
        .min(target);
    // The total for progress reports. With a requested precision, the final sample size is not known
    // yet.
    let mut expected = config.relative_error.map_or(target, |_| next_check);
    let mut interrupted = false;
    // The sources of external events, which tracing names as root causes.
    let sources = Arc::new(Sources::new(&model, scenario));
    let simulator = || config.simulator(&model, observer.stop());
    let (plain, tracing) = (
        Pool::new(simulator),
        Pool::new(|| simulator().tracing(sources.clone())),
    );
    let replicate = |replication: u64, to_trace: &TraceSampling| {
        let traced = || tracing.with(|simulator| simulator.replicate(replication));
        if *to_trace == TraceSampling::All {
            return traced();
        }
        // Only its result shows whether a replication is unusual. If so, it is simulated again with
        // tracing: the same number gives the same course.
        match plain.with(|simulator| simulator.replicate(replication))? {
            record if to_trace.includes(&record) => traced(),
            record => Ok(record),
        }
    };
    while !interrupted {
        interrupted =
            !simulate_until(&replicate, observer, next_check, expected, &mut accumulator)?;
        let done = accumulator.replications();
        if done >= target {
            break;
        }
        if !interrupted && interim.is_some_and(|interim| (interim.is_enough)(&accumulator.so_far()))
        {
            break;
        }
        if let Some(wanted) = config.relative_error {
            let reached = accumulator.worst_relative_error();
            if done >= config.replications.min(target) && reached <= wanted {
                break;
            }
            // The width of an interval shrinks with the square root of the sample size.
            let needed = done as f64 * (reached / wanted).powi(2);
            expected = (needed.min(target as f64) as u64).max(config.replications);
        }
        next_check = (next_check * 2).min(target);
    }
    if interrupted && accumulator.replications() == 0 {
        return Err(RunError::Interrupted);
    }
    Ok(PartialRun {
        sums: accumulator,
        interrupted,
    })
}

/// The most replications whose rows may be kept.
pub(super) fn max_rows(scenario: &Scenario) -> u64 {
    MAX_ROWS / scenario.services.len().max(1) as u64
}

/// The largest sample size of this run, checked against `max_replications`.
pub fn target(config: &RunConfig, services: usize, max_replications: u64) -> Result<u64, RunError> {
    let years = config.warm_up.years() + config.horizon.years();
    if years > MAX_YEARS {
        return Err(RunError::Effort(format!(
            "warm-up and horizon together are {years:.0} years; at most {MAX_YEARS} are possible"
        )));
    }
    if config.replications > max_replications {
        let gigabytes = (max_replications as f64 * row_bytes(services) / 1e9).ceil();
        return Err(RunError::Effort(format!(
            "{} simulation runs are too many: the limit here is {max_replications}, whose results \
             take {gigabytes} GB of memory; use fewer runs with a longer horizon",
            config.replications
        )));
    }
    Ok(match config.relative_error {
        Some(_) => config.limit.clamp(config.replications, max_replications),
        None => config.replications,
    })
}

/// Measured memory per kept replication, in bytes.
fn row_bytes(services: usize) -> f64 {
    110.0 + 30.0 * services as f64
}

/// Simulates and accumulates replications up to number `until`. `expected` is the total that
/// progress reports use. Returns false if the run was cancelled.
fn simulate_until(
    replicate: &(dyn Fn(u64, &TraceSampling) -> Result<ReplicationRecord, SimulationError> + Sync),
    observer: &dyn ProgressObserver,
    until: u64,
    expected: u64,
    accumulator: &mut Accumulator,
) -> Result<bool, RunError> {
    let threads = parallel::current_num_threads() as u64;
    let length = CHUNK * CHUNKS_PER_THREAD * threads;
    let batch = Batch::new(observer);
    while accumulator.replications() < until {
        let from = accumulator.replications();
        let to_trace = accumulator.to_trace().clone();
        // A batch ends where the choice of what to trace may change, so that the threads do not affect
        // it.
        let to = (from + length).min(until).min(to_trace.holds_until(from));
        // A short run gets smaller chunks, so that it still uses all threads.
        let chunk = (to - from).div_ceil(threads).clamp(1, CHUNK);
        let chunks: Vec<u64> = (from..to).step_by(chunk as usize).collect();
        let done: Vec<Results<ReplicationRecord>> = parallel::map(&chunks, |&first| {
            batch.simulate(first..to.min(first + chunk), |replication| {
                let record = replicate(replication, &to_trace);
                record.map_err(|error| RunError::of_replication(replication, error))
            })
        });
        batch::in_order(done, from, |record| accumulator.add(record))?;
        let done = accumulator.replications();
        observer.progress(done, expected.max(done));
        if observer.stop().load(Ordering::Relaxed) {
            return Ok(false);
        }
    }
    Ok(true)
}
