//! Windows of vulnerability. Some services survive the loss of two nodes one after the other, but not at once. The
//! window is the longest gap between the two losses that still stops the service.
//!
//! It is found by bisection on the gap. It depends on the order of the two nodes, and on the timer offsets (where
//! the first loss falls between two heartbeats), so a range is reported.

use super::outcome::{Survival, Window};
use crate::execution::{RunError, parallel};
use quorate_core::automaton::{Nanos, Node};
use quorate_core::scenario::Scenario;
use quorate_engine::engine::explore::survive::LossOrder;
use quorate_engine::engine::explore::window;
use quorate_model::model::Model;
use quorate_model::model::measure::Condition;
use std::sync::atomic::{AtomicBool, Ordering};

/// Maximum number of pairs examined per service. Each costs eight searches by bisection.
const MAX_PAIRS: usize = 6;
/// Replications with different timer offsets for each order of a pair. Each costs a search; fewer would
/// understate how much the window varies.
const REPLICATIONS: u64 = 4;
/// The bisection starts from a gap of this multiple of the cluster's settling time. The service must survive that
/// gap, and a replication may settle later than the search saw. Each doubling costs only one more step.
const SETTLING_MARGIN: f64 = 2.0;
/// The least settling time that is assumed, so that the bisection never starts from an empty interval.
const MIN_SETTLING_S: f64 = 1.0;

/// The windows of the given services, for the pairs in the survivability table `rows` that stop them only when lost
/// at once.
pub fn windows<const W: usize>(
    model: &Model<W>,
    services: &[usize],
    scenario: &Scenario,
    rows: &[Survival],
    seed: u64,
    stop: &AtomicBool,
) -> Result<Vec<Window>, RunError> {
    let mut pairs: Vec<(usize, &Survival)> = Vec::new();
    for service in services {
        let name = &scenario.services[*service].name;
        let worst = |row: &Survival| row.worst(name).unwrap_or(Condition::Up);
        let survives_in_sequence = |lost: &[String]| {
            rows.iter().any(|row| {
                row.how == LossOrder::InSequence.words()
                    && row.lost == lost
                    && worst(row) <= Condition::Degraded
            })
        };
        let at_once = rows.iter().filter(|row| {
            row.how == LossOrder::AtOnce.words()
                && row.lost.len() == 2
                && worst(row) > Condition::Degraded
                && survives_in_sequence(&row.lost)
        });
        pairs.extend(at_once.take(MAX_PAIRS).map(|row| (*service, row)));
    }
    let windows: Vec<Option<Window>> = parallel::try_map(&pairs, |(service, row)| {
        let result = window_of(model, *service, scenario, row, rows, seed, stop);
        // After an interruption the range would be too narrow.
        result.map(|window| window.filter(|_| !stop.load(Ordering::Relaxed)))
    })?;
    Ok(windows.into_iter().flatten().collect())
}

/// The shortest and the longest window of the pair in `row`, over both orders and all replications. None if no
/// replication has one.
fn window_of<const W: usize>(
    model: &Model<W>,
    service: usize,
    scenario: &Scenario,
    row: &Survival,
    rows: &[Survival],
    seed: u64,
    stop: &AtomicBool,
) -> Result<Option<Window>, RunError> {
    let number = |name: &String| scenario.nodes.iter().position(|node| node.name == *name);
    let nodes: Vec<Node> = row
        .lost
        .iter()
        .filter_map(number)
        .map(|index| Node(index as u16))
        .collect();
    let [a, b] = nodes[..] else {
        return Ok(None);
    };
    // Once the cluster has finished reacting to the first loss, the second counts as sequential and is survived. So
    // the longest such time after any single loss bounds the window.
    let settling_s = rows
        .iter()
        .filter(|other| other.how == LossOrder::AtOnce.words() && other.lost.len() == 1)
        .map(|other| other.rests_within_s)
        .fold(MIN_SETTLING_S, f64::max);
    let safe_gap = Nanos::from_seconds(SETTLING_MARGIN * settling_s);
    let mut times = Vec::new();
    for order in [(a, b), (b, a)] {
        for replication in 0..REPLICATIONS {
            let offsets = (seed, replication);
            // This bisects between zero and `safe_gap`, until it is done or `stop` is set.
            let time = window::longest_until(model, service, order, safe_gap, offsets, stop)
                .map_err(|error| RunError::Explore(error.to_string()))?;
            times.extend(time.map(Nanos::seconds));
        }
    }
    Ok((!times.is_empty()).then(|| Window {
        service: scenario.services[service].name.clone(),
        lost: row.lost.clone(),
        shortest_s: times.iter().copied().fold(f64::INFINITY, f64::min),
        longest_s: times.iter().copied().fold(0.0, f64::max),
    }))
}
