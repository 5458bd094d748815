//! Scripted fault injection: simulates a design with the faults of a script in place of random
//! ones, and records every change. Replications differ in the timer offsets of heartbeats and
//! checks. See docs/explanation/methods.md.

#[cfg(feature = "history")]
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
mod course;
mod json;
mod timeline;

pub(crate) use crate::engine::load::dynamics::Sample;
#[cfg(feature = "terminal")]
pub(crate) use course::{Course, ServiceChange};
pub(crate) use json::incidents;
pub use json::one_or_many;
pub(crate) use timeline::is_selected;
pub use timeline::{Event, RuleLine, Timeline, signals_of_services};

use crate::diagnostic::Diagnostic;
use crate::engine::SimulationError;
use crate::engine::replay::{self, Plan};
use crate::model::{Model, build, with_width};
use crate::runner::assumptions::Assumed;
use crate::runner::{ProgressObserver, RunError, parallel};
use crate::scenario::faults::FaultScript;
use crate::scenario::{Files, Scenario};
use serde::Serialize;
use serde_json::{Map, Value};
use std::ops::Range;
use std::sync::atomic::Ordering;

/// Replications per thread in one batch. An interrupted replay keeps a prefix of the replications.
const PER_THREAD: usize = 8;

/// The parameters of a replay.
pub struct Question {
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

/// The timelines of a fault script on a design. Its JSON has the timelines and any diagnostics.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Replay {
    /// One timeline per replication. In JSON the keys of a single timeline are at the top level,
    /// and several timelines are under `replications`.
    #[serde(flatten, serialize_with = "one_or_many")]
    pub timelines: Vec<Timeline>,
    /// The name of the scenario.
    #[serde(skip)]
    pub scenario: String,
    /// The name of the fault script.
    #[serde(skip)]
    pub script: String,
    /// The seed of all random streams.
    #[serde(skip)]
    pub seed: u64,
    /// The names of the nodes.
    #[serde(skip)]
    pub nodes: Vec<String>,
    /// Whether it was interrupted, so that some replications are missing.
    #[serde(skip)]
    pub interrupted: bool,
    /// All notes and warnings.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub diagnostics: Vec<Diagnostic>,
    /// The inputs and options that produced it.
    #[serde(skip)]
    pub settings: Map<String, Value>,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten)]
    pub assumed: Assumed,
    /// The services that the text shows; empty: all. JSON and CSV have all.
    #[serde(skip)]
    pub services: Vec<String>,
    /// The signals that these services read.
    #[serde(skip)]
    pub signals: Vec<String>,
    /// Whether the text shows the other signals too.
    #[serde(skip)]
    pub all_signals: bool,
}

/// Replays a script. If interrupted, it returns the finished replications, or
/// [`RunError::Interrupted`] if there are none.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    script: &FaultScript,
    question: &Question,
    progress: &dyn ProgressObserver,
) -> Result<Replay, RunError> {
    let scenario = &scenario.for_script(script).map_err(RunError::Scenario)?;
    let (timelines, signals) = with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files).map_err(RunError::Scenario)?;
        let timelines = timelines(&model, scenario, script, question, progress)?;
        (timelines, signals_of_services(&model, &question.services))
    });
    if timelines.is_empty() {
        return Err(RunError::Interrupted);
    }
    let done = timelines.len() as u64;
    let requested = question.replications.end - question.replications.start;
    let warning = (done < requested).then(|| {
        Diagnostic::warning("replay-interrupted")
            .value("replications", done)
            .value("requested", requested)
    });
    Ok(Replay {
        timelines,
        scenario: scenario.name.clone(),
        script: script.name.clone(),
        seed: question.seed,
        nodes: scenario.nodes.iter().map(|n| n.name.clone()).collect(),
        interrupted: warning.is_some(),
        diagnostics: warning
            .into_iter()
            .chain(scenario.script_warnings())
            .collect(),
        settings: Map::new(),
        assumed: Assumed::default(),
        services: question.services.clone(),
        signals,
        all_signals: question.all_signals,
    })
}

fn timelines<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    script: &FaultScript,
    question: &Question,
    progress: &dyn ProgressObserver,
) -> Result<Vec<Timeline>, RunError> {
    let plan = Plan::new(script, model, scenario).map_err(RunError::Scenario)?;
    let (seed, max_events) = (question.seed, scenario.run.max_events);
    let is_stopped = || progress.stop().load(Ordering::Relaxed);
    let simulate = |&number: &u64| {
        if is_stopped() {
            return Ok(None);
        }
        let timeline = timeline_of(model, scenario, &plan, (seed, number), max_events)
            .map_err(|error| RunError::of_replication(number, error))?;
        Ok::<_, RunError>(Some(match question.data_loss {
            true => timeline,
            false => timeline.with_losses(Vec::new()),
        }))
    };
    let numbers: Vec<u64> = question.replications.clone().collect();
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
pub(crate) fn timeline_of<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    plan: &Plan<W>,
    (seed, replication): (u64, u64),
    max_events: u64,
) -> Result<Timeline, SimulationError> {
    let recording = replay::record(model, plan, seed, replication, max_events)?;
    let span = (0.0, plan.until().seconds());
    Ok(Timeline::of_recording(
        (model, scenario),
        Some(plan),
        replication,
        recording,
        span,
    ))
}
