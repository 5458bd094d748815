//! Windows of vulnerability: the longest gap between two losses that still stops a service which
//! survives them in sequence. See docs/contributing/algorithms.md for the exploration.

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

/// The windows of the given services, for the pairs in `rows` that stop them only when lost at
/// once.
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
    // The longest time to a quiescent state after the loss of one node.
    let settling = rows
        .iter()
        .filter(|other| other.how == LossOrder::AtOnce.words() && other.lost.len() == 1)
        .map(|other| other.rests_within_s)
        .fold(1.0, f64::max);
    let mut times = Vec::new();
    for order in [(a, b), (b, a)] {
        for replication in 0..REPLICATIONS {
            let settling = Nanos::from_seconds(2.0 * settling);
            let offsets = (seed, replication);
            let time = window::longest_until(model, service, order, settling, offsets, stop)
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
