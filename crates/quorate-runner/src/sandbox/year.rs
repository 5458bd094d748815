//! The outages of a typical simulated year.

use super::SandboxError;
use super::rounding::rounded_json;
use crate::experiments::event_loops;
use quorate_core::automaton::Nanos;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::outage_timeline::{Replication, outages};
use quorate_model::model::{build, with_width};
use serde_json::{Map, Value, json};

/// One year at random can be far from the mean, so of this many, the one with the median downtime is shown.
const YEARS: u64 = 21;

/// By service, the start and end of each outage in seconds from the start of the year.
pub fn typical(scenario: &Scenario, files: &dyn Files) -> Result<Value, SandboxError> {
    let start = scenario.run.warm_up;
    let replication = |number| Replication {
        seed: scenario.run.seed,
        number,
        warm_up: start,
        end: start + Nanos::from_seconds(Nanos::SECONDS_PER_YEAR),
    };
    let mut services = Map::new();
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        let mut event_loop = event_loops::with_random_faults(&model, scenario.run.max_events);
        for (index, service) in model.services().iter().enumerate() {
            let years = (0..YEARS).map(|number| outages(&mut event_loop, index, &replication(number)));
            let mut years = years.collect::<Result<Vec<_>, _>>()?;
            years.order_by_key(|year| year.iter().map(|outage| outage.ended.since(outage.began).0).sum::<u64>());
            let median = years[years.len() / 2].iter();
            let spans = median.map(|outage| json!([outage.began, outage.ended].map(|at| at.since(start).seconds())));
            services.insert(service.name.clone(), spans.collect());
        }
    });
    Ok(rounded_json(
        json!({ "year_s": Nanos::SECONDS_PER_YEAR, "outages": services }),
    ))
}
