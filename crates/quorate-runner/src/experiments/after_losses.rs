//! Two figures by which designs are compared: how many lost nodes a service survives, and how busy the remaining
//! nodes are.
//!
//! Each function returns `Ok(None)` if its figure does not apply to the design, and warnings if its experiment
//! fails.

use super::failover::not_examined;
use super::load::{self, LoadQuery, Reach};
use super::node_loss;
use crate::design::Design;
use crate::design::inventory::tier_of;
use crate::record::RunOutcome;
use crate::record::node_losses::{Examined, PeakUtilisation, Tolerance};
use std::sync::atomic::AtomicBool;

/// The utilisation is measured after the loss of up to this many nodes (N+1).
const MAX_LOST: usize = 1;
/// No utilisation limit is given, so the scenario's own applies.
const SCENARIO_LIMIT: Option<f64> = None;
/// The factor on the scenario's demand: it is taken as stated, without a surge.
const STATED_DEMAND: f64 = 1.0;

/// The node losses that a service tolerates. The experiment builds on the crash trials in `record`, the result of
/// the design's run. None if the record has no such trials, or the design has no nodes.
pub fn tolerance(
    design: Design<'_>,
    record: &RunOutcome,
    service: &str,
    stop: &AtomicBool,
) -> Examined<Tolerance> {
    let Design { scenario, files } = design;
    let crashes = record
        .service(service)
        .and_then(|result| result.crashes.as_ref());
    let index = scenario.service_index(record.own_name(service));
    let Some((index, crashes)) = index.zip(crashes).filter(|_| scenario.has_nodes) else {
        return Ok(None);
    };
    node_loss::tolerance(scenario, files, index, crashes, record.seed, stop)
        .map(Some)
        .map_err(not_examined)
}

/// The utilisation of the busiest node in the busiest hour, with all nodes up and with one lost. None if no service
/// has a demand (a stream of requests).
pub fn utilisation(design: Design<'_>, seed: u64, stop: &AtomicBool) -> Examined<PeakUtilisation> {
    let Design { scenario, files } = design;
    let mut demands = scenario.services.iter().flat_map(|spec| &spec.demand);
    if demands.clone().next().is_none() {
        return Ok(None);
    }
    let query = LoadQuery::at_once(MAX_LOST, SCENARIO_LIMIT, seed);
    let capacity =
        load::run(scenario, files, &query, Reach::at(STATED_DEMAND), stop).map_err(not_examined)?;
    // Row k describes the loss of k nodes.
    let rows = capacity.rows;
    let [intact, one_lost] = [0, 1].map(|lost| rows.get(lost)?.known_utilisation());
    // The node that first reaches the limit after a loss tells which tier (group of servers) is the bottleneck.
    let name = one_lost.and_then(|_| rows[1].capacity.node.as_ref());
    let busiest = (scenario.nodes.iter()).position(|node| Some(&node.name) == name);
    // The limiting resource is named only if requests use memory, because otherwise it is always the CPU. It comes
    // from the row with one lost node, if that utilisation is known.
    let needs_memory = demands.any(|demand| demand.work.memory > 0.0);
    let row = rows
        .get(if one_lost.is_some() { 1 } else { 0 })
        .filter(|_| needs_memory);
    Ok(Some(PeakUtilisation {
        resource: row.and_then(|row| row.capacity.resource).map(str::to_owned),
        intact,
        one_lost,
        tier: tier_of(scenario, busiest.as_slice()),
    }))
}
