//! Takes the random causes of downtime out of a scenario, and keeps all that reacts to a failure:
//! protocols, restarts, failovers that may fail, and operators.

use crate::automaton::{Distribution, Timer, TimerClass};
use crate::engine::EventLoop;
use crate::model::{build, with_width};
use crate::runner::RunError;
use crate::scenario::{Files, Scenario};

/// The random transitions that need no failure to start them.
pub fn spontaneous_transitions(
    scenario: &Scenario,
    files: &dyn Files,
) -> Result<Vec<String>, RunError> {
    if scenario.transitions.is_empty() {
        return Ok(Vec::new());
    }
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files).map_err(RunError::Scenario)?;
        let mut event_loop = EventLoop::new(&model, true, scenario.run.max_events);
        let begun = event_loop.begin(scenario.run.seed, 0);
        begun.map_err(|error| RunError::of_replication(0, error))?;
        let blueprint = model.blueprint();
        let timers = (0..).map(Timer).zip(blueprint.timer_streams());
        Ok(timers
            .filter(|(timer, _)| blueprint.timer_info(*timer).class == TimerClass::Chance)
            .filter(|(timer, one)| one.purpose == "happens" && event_loop.time_of(*timer).is_some())
            .map(|(_, one)| one.component.clone())
            .collect())
    })
}

/// Removes the causes, and returns the paths of those that are not failures of single nodes. Parts
/// whose signals an expression may read stay, but never happen.
pub fn remove(scenario: &mut Scenario, transitions: &[String]) -> Vec<String> {
    scenario.crews.clear();
    for node in &mut scenario.nodes {
        node.failure = Distribution::Never;
        (node.crew, node.repair_hours) = (None, None);
        node.failure_pace.clear();
        node.repair_pace.clear();
    }
    let mut removed = Vec::new();
    let mut disable = |time: &mut Distribution, path: String| {
        if !std::mem::replace(time, Distribution::Never).is_never() && !removed.contains(&path) {
            removed.push(path);
        }
    };
    for one in &mut scenario.components {
        disable(&mut one.failure, format!("component.{}", one.name));
        one.repair = Distribution::Deterministic { value: 1.0 };
    }
    for one in &mut scenario.dependencies {
        let path = one.signal();
        disable(&mut one.failure, path);
        one.repair = Distribution::Deterministic { value: 1.0 };
    }
    for mut one in scenario.shocks.drain(..) {
        disable(&mut one.every, format!("shock.{}", one.name));
    }
    for mut one in scenario.partitions.drain(..) {
        disable(&mut one.every, format!("partition.{}", one.name));
    }
    for one in scenario.gray.faults.drain(..) {
        if let Some(mut arrival) = one.arrival {
            disable(&mut arrival.every, format!("gray_failure.{}", one.name));
        }
    }
    for one in &mut scenario.processes {
        disable(&mut one.failure, format!("process.{}.failure", one.name));
    }
    if let Some(hangs) = &mut scenario.environment.hangs {
        disable(&mut hangs.every, "environment.hangs".to_owned());
    }
    for one in &mut scenario.maintenances {
        disable(&mut one.every, format!("maintenance.{}", one.name));
        disable(&mut one.first, format!("maintenance.{}", one.name));
    }
    for one in &mut scenario.transitions {
        if transitions.contains(&one.name) {
            disable(&mut one.after, format!("transition.{}", one.name));
        }
    }
    for one in scenario.human_errors.drain(..) {
        removed.push(format!("human_error.{}", one.name));
    }
    for one in &mut scenario.protocols {
        let paths = one.parameters.disable_failures();
        removed.extend(paths.iter().map(|path| format!("{}.{path}", one.name)));
    }
    scenario.counts_data_loss = false;
    removed
}
