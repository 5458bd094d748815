//! The highest demand at which an overload ends by itself. See `docs/contributing/algorithms.md`.

use super::steady::{Network, in_any_call};
use crate::model::measure::Reading;
use crate::world::workload::{COLD_STEPS, Members, Workload};

#[derive(Clone, Copy, Debug)]
pub struct Recovery {
    /// A multiple of the mean demand; infinite if load shedding ends every overload.
    pub factor: f64,
    /// Whether it is below the capacity.
    pub is_metastable: bool,
}

/// The demand below which the system recovers from any backlog without help.
///
/// Assumes that every server that can stall has stalled, and every look-aside cache is empty. A
/// server drains its queue if its utilisation with the retries of that state is below 1, which
/// lowers the retries for the others. So the demand must be below the capacity, and below the
/// lowest level at which some set of servers keeps itself stalled.
pub fn recovers_below(workload: &Workload, members: &Members, readings: &[Reading]) -> Recovery {
    let mut regime = workload.at_rest();
    let at_rest = Network::new(workload, members, readings, &regime);
    let nodes = || 0..workload.sizes.len();
    let first_attempts = vec![1.0; readings.len()];
    let full = nodes().map(|node| full_at(&at_rest, node, &first_attempts));
    let capacity = full.fold(f64::INFINITY, f64::min);
    let mut factor = capacity;
    let mut stalled: Vec<usize> = nodes().filter(|node| can_stall(&at_rest, *node)).collect();
    for (stream, regime) in workload.streams.iter().zip(&mut regime.streams) {
        for (stage, regime) in stream.stages.iter().zip(&mut regime.stages) {
            let caches = stage.cache.iter().flat_map(|cache| &members[*cache]);
            regime.cold = caches.map(|node| (*node, COLD_STEPS)).collect();
        }
    }
    let network = Network::new(workload, members, readings, &regime);
    while !stalled.is_empty() {
        let attempts = (0..readings.len()).map(|index| storm_attempts(&network, index, &stalled));
        let attempts: Vec<f64> = attempts.collect();
        let needs = |node: usize| full_at(&network, node, &attempts);
        let sustained = stalled.iter().map(|node| needs(*node)).fold(0.0, f64::max);
        stalled.retain(|node| needs(*node) < sustained);
        factor = factor.min(sustained);
    }
    Recovery {
        factor,
        is_metastable: factor < capacity,
    }
}

fn can_stall(network: &Network<'_>, node: usize) -> bool {
    let mut streams = network.workload.streams.iter().zip(&network.servers);
    streams.any(|(stream, tiers)| {
        stream.stages.iter().zip(tiers).any(|(stage, servers)| {
            let at = servers.binary_search_by_key(&node, |server| server.node);
            at.is_ok_and(|at| servers[at].stall_s(stream, stage).is_some())
        })
    })
}

/// The attempts for each request of a demand while these nodes are stalled.
fn storm_attempts(network: &Network<'_>, index: usize, stalled: &[usize]) -> f64 {
    let stream = &network.workload.streams[index];
    let mut success = network.readings[index].success;
    for (stage, servers) in stream.stages.iter().zip(&network.servers[index]) {
        let hit = servers
            .iter()
            .filter(|server| stalled.binary_search(&server.node).is_ok());
        success *= 1.0 - in_any_call(hit.map(|server| server.share).sum(), stage.serving.calls);
    }
    stream.clients.retry.amplification(1.0 - success)
}

/// The multiple of the mean demand at which the demands that shed no load fill a node.
fn full_at(network: &Network<'_>, node: usize, attempts: &[f64]) -> f64 {
    let demands = network
        .workload
        .streams
        .iter()
        .zip(&network.loads)
        .zip(attempts);
    let unshed = demands.filter(|((stream, _), _)| stream.clients.shed.is_none_or(|at| at >= 1.0));
    let work: f64 = unshed
        .map(|((_, load), attempts)| load[node].cpu * attempts)
        .sum();
    if work > 0.0 {
        (1.0 - network.base[node].cpu).max(0.0) / work
    } else {
        f64::INFINITY
    }
}
