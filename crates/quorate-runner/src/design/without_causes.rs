//! Takes the random causes of downtime out of a scenario, and keeps all that reacts to a failure:
//! protocols, restarts, failovers that may fail, and operators. Callers then inject faults of their
//! own, such as recorded outages or the loss of a site.

use crate::execution::RunError;
use quorate_core::automaton::{Distribution, Timer};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::EventLoop;
use quorate_model::model::{build, with_width};

/// The purpose under which the model registers the timer of a transition. The timer's component is the
/// name of the transition.
const TRANSITION_TIMER: &str = "happens";
/// The repair time of a component or dependency that never fails at random, in seconds. It is never
/// drawn, because injected faults bring their own duration. It is short so that it does not count
/// as the model's slowest repair, which widens confidence intervals.
const PLACEHOLDER_REPAIR: Distribution = Distribution::Deterministic { value: 1.0 };

/// The names of the random transitions (state changes that the scenario itself defines) that need no
/// failure to start them. Their timers already run in the healthy initial state, so they are causes
/// of downtime and not reactions.
pub fn spontaneous_transitions(
    scenario: &Scenario,
    files: &dyn Files,
) -> Result<Vec<String>, RunError> {
    if scenario.transitions.is_empty() {
        return Ok(Vec::new());
    }
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let (arms_random_timers, replication) = (true, 0);
        let mut event_loop = EventLoop::new(&model, arms_random_timers, scenario.run.max_events);
        let begun = event_loop.begin(scenario.run.seed, replication);
        begun.map_err(|error| RunError::of_replication(replication, error))?;
        let registry = model.registry();
        let timers = (0..).map(Timer).zip(registry.timer_streams());
        Ok(timers
            .filter(|(timer, _)| registry.is_random(*timer))
            .filter(|(timer, stream)| {
                stream.purpose == TRANSITION_TIMER && event_loop.time_of(*timer).is_some()
            })
            .map(|(_, stream)| stream.component.clone())
            .collect())
    })
}

/// Removes the causes, and returns the paths of those that are not failures of single nodes. Parts
/// whose signals an expression may read stay, but never happen. `transitions` are the
/// [spontaneous ones](spontaneous_transitions).
pub fn remove(scenario: &mut Scenario, transitions: &[String]) -> Vec<String> {
    // No node fails at random any more. So the repair crews, their working hours and the multipliers
    // of the failure and repair rates ("pace") go too: they only govern such failures.
    scenario.crews.clear();
    for node in &mut scenario.nodes {
        node.failure = Distribution::Never;
        (node.crew, node.repair_hours) = (None, None);
        node.failure_pace.clear();
        node.repair_pace.clear();
    }
    let mut removed = Vec::new();
    // Sets a time to "never", and reports its path once if the cause was active.
    let mut disable = |time: &mut Distribution, path: String| {
        if !std::mem::replace(time, Distribution::Never).is_never() && !removed.contains(&path) {
            removed.push(path);
        }
    };
    for spec in &mut scenario.components {
        disable(&mut spec.failure, format!("component.{}", spec.name));
        spec.repair = PLACEHOLDER_REPAIR;
    }
    for spec in &mut scenario.dependencies {
        let path = spec.signal();
        disable(&mut spec.failure, path);
        spec.repair = PLACEHOLDER_REPAIR;
    }
    for mut shock in scenario.shocks.drain(..) {
        disable(&mut shock.every, format!("shock.{}", shock.name));
    }
    for mut spec in scenario.partitions.drain(..) {
        disable(&mut spec.every, format!("partition.{}", spec.name));
    }
    for fault in scenario.gray.faults.drain(..) {
        if let Some(mut arrival) = fault.arrival {
            disable(&mut arrival.every, format!("gray_failure.{}", fault.name));
        }
    }
    for spec in &mut scenario.processes {
        disable(&mut spec.failure, format!("process.{}.failure", spec.name));
    }
    if let Some(hangs) = &mut scenario.environment.hangs {
        disable(&mut hangs.every, "environment.hangs".to_owned());
    }
    for spec in &mut scenario.maintenances {
        disable(&mut spec.every, format!("maintenance.{}", spec.name));
        disable(&mut spec.first, format!("maintenance.{}", spec.name));
    }
    for spec in &mut scenario.transitions {
        if transitions.contains(&spec.name) {
            disable(&mut spec.after, format!("transition.{}", spec.name));
        }
    }
    for spec in scenario.human_errors.drain(..) {
        removed.push(format!("human_error.{}", spec.name));
    }
    for spec in &mut scenario.protocols {
        let paths = spec.parameters.disable_failures();
        removed.extend(paths.iter().map(|path| format!("{}.{path}", spec.name)));
    }
    // Counting lost writes costs work. A caller that needs them switches it on again.
    scenario.counts_data_loss = false;
    removed
}
