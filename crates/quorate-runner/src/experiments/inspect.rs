//! What the model of a scenario shows without a full run.

use super::event_loops;
use crate::execution::RunConfig;
use quorate_core::automaton::{Nanos, Timer};
use quorate_core::scenario::error::Result;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::replay::Plan;
use quorate_model::model::{build, with_width};

/// Events of the pilot that estimates the cost of a run. Few, because every shard of a study
/// estimates every point.
const PILOT_EVENTS: u64 = 1000;
/// An event costs one unit for each timer of the model, plus this overhead.
const EVENT_OVERHEAD: f64 = 16.0;

/// Builds the model, which resolves every name and reads every file.
pub fn check(scenario: &Scenario, files: &dyn Files) -> Result<()> {
    with_width!(scenario, W => build::model::<W>(scenario, files).map(drop))
}

/// [`check`], which also resolves the names in a fault script.
pub fn check_script(scenario: &Scenario, files: &dyn Files, script: &FaultScript) -> Result<()> {
    let scenario = &scenario.for_script(script)?;
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        Plan::new(script, &model, scenario).map(drop)
    })
}

/// The longest mean repair time.
pub fn slowest_repair(scenario: &Scenario, files: &dyn Files) -> Result<Nanos> {
    with_width!(scenario, W => Ok(build::model::<W>(scenario, files)?.slowest_repair()))
}

/// The names that a model defines.
pub struct ModelNames {
    /// Each signal (a named set of nodes), with the nodes that can be in it.
    pub signals: Vec<(String, Vec<String>)>,
    pub timers: Vec<String>,
}

pub fn names(scenario: &Scenario, files: &dyn Files) -> Result<ModelNames> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let registry = model.registry();
        let signals = registry.signals().map(|(name, id)| {
            let members = registry.set_info(id).domain.iter();
            let members = members.map(|node| registry.node_name(node).to_owned());
            (name.to_owned(), members.collect())
        });
        let timer = |index: usize| registry.timer_info(Timer(index as u32)).name.to_string();
        Ok(ModelNames {
            signals: signals.collect(),
            timers: (0..registry.timer_count()).map(timer).collect(),
        })
    })
}

/// Estimates the cost of a run, so that the points of a study can be divided evenly among shards. The unit is work,
/// not seconds, so that every machine finds the same value.
///
/// A short pilot simulation gives the rate of events. A run that `is_scripted` replays a fault script and has no
/// random events, so it needs no pilot and counts as one event per replication.
pub fn run_cost(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    is_scripted: bool,
) -> Result<u64> {
    let end = config.warm_up + config.horizon;
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        // So few events would not repay the memoisation cache.
        let mut pilot = event_loops::with_random_faults(&model, config.max_events).without_memory();
        let replication = 0;
        // An error of the pilot is ignored here, because the run itself will report it.
        if !is_scripted && pilot.begin(config.seed, replication).is_ok() {
            while pilot.events() < PILOT_EVENTS && pilot.advance(end).is_some() {}
        }
        let events = match pilot.events() {
            // The pilot was cut short, so extrapolate. The floor of a second avoids a division by zero.
            PILOT_EVENTS => PILOT_EVENTS as f64 * end.seconds() / pilot.now().seconds().max(1.0),
            // The pilot has seen every event. One more stands for starting the replication.
            all => all as f64 + 1.0,
        };
        let per_event = EVENT_OVERHEAD + model.registry().timer_count() as f64;
        Ok((events * per_event * config.replications as f64) as u64)
    })
}

/// Whether any system of a design tracks which replicas hold its writes. Only then can lost writes be counted.
pub fn follows_writes(scenario: &Scenario, files: &dyn Files) -> bool {
    with_width!(scenario, W => {
        build::model::<W>(scenario, files).is_ok_and(|model| !model.replicated().is_empty())
    })
}

/// The names of the parts of the model, such as protocols, that the wanted services read. `is_wanted` gets the name
/// of a service.
pub fn parts_read_by(
    scenario: &Scenario,
    files: &dyn Files,
    is_wanted: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let services =
        (0..scenario.services.len()).filter(|index| is_wanted(&scenario.services[*index].name));
    with_width!(scenario, W => build::model::<W>(scenario, files).map_or(Vec::new(), |model| {
        // `read_by` gives a bit mask of parts.
        let read = services.fold(0, |all, service| all | model.read_by(service));
        model.names_in(read).map(str::to_owned).collect()
    }))
}
