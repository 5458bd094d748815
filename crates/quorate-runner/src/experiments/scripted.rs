//! Monte Carlo fault injection: the interruption and recovery time of each service over many
//! replays of one fault script, each with new timer offsets. See docs/contributing/algorithms.md for the intervals.

use super::trajectory::{self, is_served};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use quorate_core::scenario::claims::language::CourseTime;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::event_loop::EventLoop;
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
    /// Mean time in which it is not served.
    pub interruption_s: Estimate,
    /// Median time until its final recovery; infinite if most replays end without one.
    pub recovery_s: Estimate,
    /// Share of the replays at whose end it is served.
    pub up_at_end: Estimate,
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
    let mut event_loop = EventLoop::new(&model, false, config.max_events)
        .remembering()
        .cancellable(progress.stop());
    let mut seen = vec![(Moments::new(), Vec::new(), 0); model.services().len()];
    let mut events = 0;
    for replication in 0..config.replications {
        check_cancelled(progress.stop())?;
        let trajectories = trajectory::play(&mut event_loop, &plan, config.seed, replication)?;
        events += event_loop.events();
        for (trajectory, (interruptions, recoveries, served)) in trajectories.iter().zip(&mut seen)
        {
            interruptions.push(trajectory.time_s(CourseTime::Interruption));
            recoveries.push(trajectory.time_s(CourseTime::Recovery));
            *served += u64::from(is_served(trajectory.at_end()));
        }
    }
    let mut services = Vec::new();
    for (spec, (interruptions, mut recoveries, served)) in scenario.services.iter().zip(seen) {
        sort_numbers(&mut recoveries);
        services.push(ScriptedService {
            name: spec.name.clone(),
            interruption_s: mean(&interruptions, config.confidence)
                .clamped(0.0, plan.until().seconds()),
            recovery_s: sample_quantile(&recoveries, 0.5, config.confidence),
            up_at_end: proportion(served, config.replications, config.confidence),
        });
    }
    Ok(Scripted {
        scenario: scenario.name.clone(),
        profile: scenario.profile.clone(),
        events,
        services,
    })
}
