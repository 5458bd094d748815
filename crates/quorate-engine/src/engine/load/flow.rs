//! The steady state of a single demand with one tier and no retries.

pub use super::tier::Flow;
use super::tier::{Offer, Server};
use crate::automaton::{Nanos, NodeSet};
use crate::scenario::traffic::{Clients, Serving};
use crate::world::load::{Load, NodeUsage, PlacedDemand};
use crate::world::workload::{Stage, Stream};

/// Mean service time of a request on one core, in seconds.
fn service_s<const W: usize>(load: &Load<W>, demand: &PlacedDemand<W>) -> f64 {
    if demand.rate_per_s > 0.0 {
        demand.work.cpu * f64::from(load.settings.cores) / demand.rate_per_s
    } else {
        0.0
    }
}

/// Mean service time at each node in seconds; 0 for a node without requests.
pub fn mean_service_s<const W: usize>(load: &Load<W>, places: &[NodeSet<W>]) -> Vec<f64> {
    let mut sums = vec![(0.0, 0.0); load.nodes()];
    for (demand, on) in load.served_on(places) {
        let service = service_s(load, demand);
        if service > 0.0 {
            let rate = demand.rate_per_s / on.len().max(1) as f64;
            for node in on {
                let (requests, work) = &mut sums[node.index()];
                *requests += rate;
                *work += rate * service;
            }
        }
    }
    sums.iter()
        .map(|(requests, work)| {
            if *requests > 0.0 {
                work / requests
            } else {
                0.0
            }
        })
        .collect()
}

/// Solves the queues of a demand with one tier and no retries, served by the nodes `on`, at `factor` times the mean demand.
/// `mean_s` is [`mean_service_s`] of the same state.
pub fn flow<const W: usize>(
    load: &Load<W>,
    demand: &PlacedDemand<W>,
    on: NodeSet<W>,
    burden: &NodeUsage,
    mean_s: &[f64],
    factor: f64,
) -> Flow {
    let stage = Stage {
        on: 0,
        pool: on.len(),
        work: demand.work,
        each: None,
        cache: None,
        redispatched: None,
        places: demand.places,
        workers: f64::from(load.settings.cores),
        serving: Serving::default(),
    };
    let stream = Stream {
        rate_per_s: demand.rate_per_s,
        timeout_s: demand.timeout.map(Nanos::seconds),
        clients: Clients::default(),
        stages: Vec::new(),
    };
    let server = |node: usize| Server {
        node,
        share: 1.0 / on.len() as f64,
        peers: on.len() as f64,
        workers: load.settings.cores,
        service_s: service_s(load, demand),
        mixed_s: mean_s[node],
        is_stalled: false,
    };
    let servers: Vec<Server> = on.iter().map(|node| server(node.index())).collect();
    let offer = Offer {
        members: &[],
        stream: &stream,
        settings: &load.settings,
        burden,
        rate_per_s: demand.rate_per_s,
        factor,
        is_filling: false,
    };
    offer.solve(&stage, &servers, &[]).flow
}
