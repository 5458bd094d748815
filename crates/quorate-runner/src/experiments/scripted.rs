//! Monte Carlo fault injection: the interruption and recovery time of each service over many replays of one fault
//! script. The replays differ in where the faults fall between heartbeats and checks (the timer offsets).

use super::event_loops;
use super::trajectory::{self, is_served};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use quorate_core::scenario::claims::language::CourseTime;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::replay::Plan;
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_engine::estimate::{Estimate, Moments, mean, proportion, sample_quantile};
use quorate_model::model::{build, with_width};

/// The summary of all replays of one script on one design.
pub struct Scripted {
    pub scenario: String,
    pub profile: Option<String>,
    pub events: u64,
    pub services: Vec<ScriptedService>,
}

/// The figures of one service, measured from the first fault.
pub struct ScriptedService {
    pub name: String,
    /// The mean time in which it is not served, that is, down or read-only.
    pub interruption_s: Estimate,
    /// Median time until its final recovery; infinite if most replays end without one.
    pub recovery_s: Estimate,
    /// Share of the replays at whose end it is served.
    pub up_at_end: Estimate,
}

/// What the replays so far have shown of one service.
#[derive(Clone)]
struct ReplayTotals {
    interruptions_s: Moments,
    recoveries_s: Vec<f64>,
    served_at_end: u64,
}

impl ReplayTotals {
    fn new() -> Self {
        ReplayTotals {
            interruptions_s: Moments::new(),
            recoveries_s: Vec::new(),
            served_at_end: 0,
        }
    }
}

/// Replays a script once per replication of `config`.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    script: &FaultScript,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Scripted, RunError> {
    let scenario = &scenario.for_script(script)?;
    with_width!(scenario, W => run_with_width::<W>(scenario, files, script, config, progress))
}

fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    script: &FaultScript,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Scripted, RunError> {
    let model = build::model::<W>(scenario, files)?;
    let plan = Plan::new(script, &model, scenario)?;
    // `remembering` memoises the steps of the model, which pays when a script is replayed many times.
    let mut event_loop = event_loops::without_random_faults(&model, config.max_events)
        .remembering()
        .cancellable(progress.stop());
    let mut by_service = vec![ReplayTotals::new(); model.services().len()];
    let mut events = 0;
    for replication in 0..config.replications {
        check_cancelled(progress.stop())?;
        let trajectories = trajectory::play(&mut event_loop, &plan, config.seed, replication)?;
        events += event_loop.events();
        for (trajectory, totals) in trajectories.iter().zip(&mut by_service) {
            totals
                .interruptions_s
                .push(trajectory.time_s(CourseTime::Interruption));
            totals
                .recoveries_s
                .push(trajectory.time_s(CourseTime::Recovery));
            totals.served_at_end += u64::from(is_served(trajectory.at_end()));
        }
    }
    let mut services = Vec::new();
    for (spec, mut totals) in scenario.services.iter().zip(by_service) {
        sort_numbers(&mut totals.recoveries_s);
        services.push(ScriptedService {
            name: spec.name.clone(),
            interruption_s: mean(&totals.interruptions_s, config.confidence)
                .clamped(0.0, plan.until().seconds()),
            // The median, because one replay without a recovery would make the mean infinite.
            recovery_s: sample_quantile(&totals.recoveries_s, 0.5, config.confidence),
            up_at_end: proportion(totals.served_at_end, config.replications, config.confidence),
        });
    }
    Ok(Scripted {
        scenario: scenario.name.clone(),
        profile: scenario.profile.clone(),
        events,
        services,
    })
}
