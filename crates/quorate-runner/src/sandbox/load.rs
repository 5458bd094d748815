//! The load that the page draws: the utilisation of each node, and each demand over time.

use super::SandboxError;
use super::rounding::rounded_json;
use crate::experiments::event_loops;
use quorate_core::automaton::State;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::replay::{self, Plan};
use quorate_model::model::{Model, build, with_width};
use quorate_model::world::load::Resource;
use serde_json::{Value, json};

const HOURS_PER_DAY: usize = 24;
/// The lab always shows the first replication of the scenario's seed.
const REPLICATION: u64 = 0;

/// The CPU utilisation of each node at `factor` times the mean demand; empty without a demand.
pub(super) fn utilisations<const W: usize>(
    model: &Model<W>,
    state: &State<W>,
    factor: f64,
) -> Vec<f64> {
    let Some(load) = model.load() else {
        return Vec::new();
    };
    // Find the nodes that serve each demand in this state, and then the load that this puts on each.
    let mut places = Vec::new();
    load.places(state, &mut places);
    let node_load = load.burden(&places);
    let of_node = |node| node_load.utilisation(node, Resource::Cpu, factor);
    (0..load.nodes()).map(of_node).collect()
}

/// The utilisation of each node in the busiest hour of the demand profile, with all nodes up and
/// before any growth of the demand.
pub fn at_peak(scenario: &Scenario, files: &dyn Files) -> Result<Vec<f64>, SandboxError> {
    if scenario.services.iter().all(|spec| spec.demand.is_none()) {
        return Ok(Vec::new());
    }
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let mut event_loop = event_loops::without_random_faults(&model, scenario.run.max_events);
        event_loop.begin(scenario.run.seed, REPLICATION)?;
        Ok(utilisations(&model, event_loop.state(), scenario.load.peak_factor()))
    })
}

/// The samples of `quorate replay`, by service.
pub(super) fn over_time<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    plan: &Plan<W>,
) -> Result<Value, SimulationError> {
    let recording = replay::record(
        model,
        plan,
        scenario.run.seed,
        REPLICATION,
        scenario.run.max_events,
    )?;
    let demands = model.load().into_iter().flat_map(|load| &load.demands);
    let services = demands.map(|demand| model.services()[demand.service].name.clone());
    let samples = recording.load.iter().map(|samples| {
        let all = samples.iter().map(|sample| {
            json!({
                "t_s": sample.t_s, "requests_per_s": sample.requests_per_s, "goodput_per_s": sample.goodput_per_s,
                "utilisation": sample.utilisation, "queue": sample.queue,
            })
        });
        all.collect::<Value>()
    });
    Ok(rounded_json(services.zip(samples).collect()))
}

/// An override, as a key and a TOML value, that rotates the demand profile to begin with its busiest
/// hour. A replay starts at hour 0 and is short, so it then shows its faults at peak load. None if that
/// hour is first already, as with a constant demand.
pub fn busiest_hour_first(scenario: &Scenario) -> Option<(&'static str, String)> {
    // Despite its name, `day` has the hourly weights of either a day or a week.
    let (mut hours, peak) = (scenario.load.day.clone(), scenario.load.peak_factor());
    let busiest = hours
        .iter()
        .position(|hour| *hour == peak)
        .filter(|hour| *hour > 0)?;
    hours.rotate_left(busiest);
    let path = if hours.len() == HOURS_PER_DAY {
        "load.day"
    } else {
        "load.week"
    };
    let weights = Vec::from_iter(hours.iter().map(|hour| format!("{hour:.3}")));
    Some((path, format!("[{}]", weights.join(","))))
}
