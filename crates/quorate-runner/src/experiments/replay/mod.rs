//! Scripted fault injection: simulates a design with the faults of a script in place of random ones, and records
//! every change. Replications differ in the timer offsets of heartbeats and checks.

mod course;
mod json;
mod requests;
pub mod text;
mod timeline;

pub use course::{ServiceChange, TimeInStates};
pub use json::{incidents, one_or_many};
pub use quorate_engine::engine::load::dynamics::Sample;
pub use timeline::is_selected;
pub use timeline::{Event, RuleLine, Timeline, signals_of_services};

use crate::execution::{ProgressObserver, RunError, parallel};
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::replay::{self, Plan};
use quorate_model::model::{Model, build, with_width};
use std::ops::Range;
use std::sync::atomic::Ordering;

/// Replications per thread in one batch. An interrupted replay keeps a prefix of the replications.
const PER_THREAD: usize = 8;

/// The parameters of a replay.
pub struct ReplayQuery {
    #[doc(hidden)]
    pub seed: u64,
    /// The numbers of the replications.
    #[doc(hidden)]
    pub replications: Range<u64>,
    /// The services to show; empty: all.
    #[doc(hidden)]
    pub services: Vec<String>,
    /// Show every signal, not only those that these services read.
    #[doc(hidden)]
    pub all_signals: bool,
    /// Report the totals of acknowledged writes that replicated systems lose.
    #[doc(hidden)]
    pub data_loss: bool,
}

/// The timelines of the replications that finished, and the signals that the selected services read.
/// `scenario` must come from [`Scenario::for_script`].
pub fn play(
    scenario: &Scenario,
    files: &dyn Files,
    script: &FaultScript,
    query: &ReplayQuery,
    progress: &dyn ProgressObserver,
) -> Result<(Vec<Timeline>, Vec<String>), RunError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let timelines = timelines(&model, scenario, script, query, progress)?;
        Ok((timelines, signals_of_services(&model, &query.services)))
    })
}

fn timelines<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    script: &FaultScript,
    query: &ReplayQuery,
    progress: &dyn ProgressObserver,
) -> Result<Vec<Timeline>, RunError> {
    let plan = Plan::new(script, model, scenario)?;
    let (seed, max_events) = (query.seed, scenario.run.max_events);
    let is_stopped = || progress.stop().load(Ordering::Relaxed);
    let simulate = |&number: &u64| {
        if is_stopped() {
            return Ok(None);
        }
        let timeline = timeline_of(model, scenario, &plan, (seed, number), max_events)
            .map_err(|error| RunError::of_replication(number, error))?;
        Ok::<_, RunError>(Some(if query.data_loss {
            timeline
        } else {
            timeline.with_losses(Vec::new())
        }))
    };
    let numbers: Vec<u64> = query.replications.clone().collect();
    let mut timelines = Vec::new();
    for batch in numbers.chunks(PER_THREAD * parallel::current_num_threads()) {
        let results = parallel::try_map(batch, simulate)?;
        timelines.extend(results.into_iter().map_while(|timeline| timeline));
        progress.progress(timelines.len() as u64, numbers.len() as u64);
        if is_stopped() {
            break;
        }
    }
    Ok(timelines)
}

/// Replays a script once.
pub(super) fn timeline_of<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    plan: &Plan<W>,
    (seed, replication): (u64, u64),
    max_events: u64,
) -> Result<Timeline, SimulationError> {
    let recording = replay::record(model, plan, seed, replication, max_events)?;
    let span = (0.0, plan.until().seconds());
    Ok(Timeline::of_recording(
        model,
        scenario,
        Some(plan),
        replication,
        recording,
        span,
    ))
}
