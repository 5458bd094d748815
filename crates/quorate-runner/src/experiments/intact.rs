//! The load on a design while all its nodes are up: utilisation and latency in the busiest hour, and the facts from
//! which advice on an overload is made.
//!
//! A *demand* is the stream of requests of one service. It passes through tiers (`Stage`s), and each tier sends its
//! work to a *pool* of nodes. The state of the healthy cluster is found by simulating the loss of no node.

use crate::estimators::incidents::demand_of;
use crate::execution::RunError;
use crate::experiments::error::as_run_error;
use crate::record::NodesOutcome;
use quorate_core::automaton::{Node, NodeSet};
use quorate_core::scenario::advice::{OverloadedDemand, TierFacts};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::load::latency::Latency;
use quorate_engine::engine::load::steady::Network;
use quorate_engine::engine::loss::{self, Loss};
use quorate_model::model::{Model, build, with_width};
use quorate_model::world::load::{Load, NodeUsage, Resource};
use quorate_model::world::workload::Stage;
use std::sync::atomic::AtomicBool;

/// The share of the demand at which no request has to queue.
const IDLE: f64 = 1e-9;
/// The factor on the demand that gives its daily mean.
const MEAN_DEMAND: f64 = 1.0;
/// The utilisation at which a node is saturated.
const SATURATED: f64 = 1.0;

/// A design with all its nodes up.
pub struct Healthy {
    /// For each group, the utilisation of its busiest node in the busiest hour.
    pub utilisation: Vec<f64>,
    /// The share of the requests of that hour that miss the latency objective.
    pub missed: f64,
    /// The share of requests that are too slow even without queueing.
    pub slow_when_idle: f64,
}

/// The demand of one service in the busiest hour.
pub struct PeakDemand<'a> {
    /// The index of the service.
    pub service: usize,
    /// A factor on the demand.
    pub surge: f64,
    /// The response time of the service's latency objective.
    pub latency_limit_s: Option<f64>,
    pub seed: u64,
    pub stop: &'a AtomicBool,
}

impl PeakDemand<'_> {
    /// The utilisation and latency of the healthy design under this demand. None if it cannot be simulated.
    pub fn on(&self, scenario: &Scenario, files: &dyn Files) -> Option<Healthy> {
        with_width!(scenario, W => self.on_with_width::<W>(scenario, files))
    }

    fn on_with_width<const W: usize>(
        &self,
        scenario: &Scenario,
        files: &dyn Files,
    ) -> Option<Healthy> {
        let model: Model<W> = build::model(scenario, files).ok()?;
        let load = model.load()?;
        let no_nodes = NodeSet::default();
        let state =
            loss::after_unless(&model, no_nodes, Loss::AtOnce, self.seed, self.stop).ok()?;
        let mut pools = Vec::new();
        load.places(&state, &mut pools);
        let node_load = load.burden(&pools);
        let peak = scenario.load.peak_factor() * self.surge;
        let busiest = |nodes: &[usize]| {
            let of_node = |node: &usize| {
                [Resource::Cpu, Resource::Memory]
                    .map(|kind| node_load.utilisation(*node, kind, peak))
            };
            nodes.iter().flat_map(of_node).fold(0.0, f64::max)
        };
        let mut healthy = Healthy {
            utilisation: Vec::from_iter(
                scenario.groups.iter().map(|group| busiest(&group.members)),
            ),
            missed: 0.0,
            slow_when_idle: 0.0,
        };
        if let Some(limit_s) = self.latency_limit_s {
            let demand = demand_of(&model, self.service)?;
            let services = load
                .demands
                .iter()
                .map(|demand| &model.services()[demand.service]);
            let readings = Vec::from_iter(services.map(|service| service.read(&state)));
            let (workload, members) = (load.workload(), Load::members(&pools));
            // Solve the queueing network without a backlog and with warm caches. Solving it again almost without
            // demand separates inherent slowness from queueing.
            let regime = workload.at_rest();
            let network = Network::new(workload, &members, &readings, &regime);
            let (busy, idle) = (network.solve(peak), network.solve(IDLE));
            healthy.missed = Latency::of(&busy, demand).share_missing(limit_s);
            if !readings[demand].is_down() {
                healthy.slow_when_idle = Latency::of(&idle, demand).share_slower_than(limit_s);
            }
        }
        Some(healthy)
    }
}

/// Every demand with a tier on a node whose CPU was saturated in the run that gave `nodes`, with the facts that
/// decide which remedies apply.
pub fn overloaded_demands(
    scenario: &Scenario,
    files: &dyn Files,
    nodes: &NodesOutcome,
    seed: u64,
) -> Result<Vec<OverloadedDemand>, RunError> {
    with_width!(scenario, W => overloaded::<W>(scenario, files, nodes, seed))
}

fn overloaded<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    nodes: &NodesOutcome,
    seed: u64,
) -> Result<Vec<OverloadedDemand>, RunError> {
    let model: Model<W> = build::model(scenario, files)?;
    let Some(load) = model.load() else {
        return Ok(Vec::new());
    };
    let intact = loss::after(&model, NodeSet::EMPTY, Loss::AtOnce, seed).map_err(as_run_error)?;
    let mut pools = Vec::new();
    load.places(&intact, &mut pools);
    let node_load = load.burden(&pools);
    let was_overloaded = |stage: &Stage| {
        let names = load.on(stage).domain(model.registry()).iter();
        let mut names = names.map(|node| model.registry().node_name(node));
        names.any(|name| {
            nodes
                .nodes
                .iter()
                .any(|(other, node)| other == name && node.cpu.peak >= SATURATED)
        })
    };
    let mut demands = Vec::new();
    for (demand, stream) in load.demands.iter().zip(&load.workload().streams) {
        let mut tiers = Vec::new();
        for (index, stage) in stream.stages.iter().enumerate() {
            let service_s = stage.service_s(stream);
            if was_overloaded(stage) {
                tiers.push(TierFacts {
                    // The tier's settings for handling requests, such as its queue and its share of writes.
                    serving: &stage.serving,
                    servers: stage.pool,
                    scales_out: suits_autoscaling(stage, index == 0, pools[stage.on], &node_load),
                    // Requests per second that one server can finish.
                    per_server: (service_s > 0.0).then(|| stage.workers / service_s),
                    // The number of places in a server's queue, if it is limited.
                    queue: stage.places,
                });
            }
        }
        let service = &scenario.services[demand.service];
        // The demand as the user wrote it, with its clients' timeouts and retries. The remedies are changes to these
        // settings, so there are none without it.
        let behaviour = scenario.traffic.demands.get(&service.name);
        if let Some(behaviour) = behaviour.filter(|_| !tiers.is_empty()) {
            demands.push(OverloadedDemand::new(scenario, service, behaviour, &tiers));
        }
    }
    Ok(demands)
}

/// Whether adding servers on demand would relieve a tier. `serving` are its nodes in the healthy cluster.
fn suits_autoscaling<const W: usize>(
    tier: &Stage,
    is_first_tier: bool,
    serving: NodeSet<W>,
    node_load: &NodeUsage,
) -> bool {
    // If some of the tier's possible nodes are idle, it is a primary with replicas, and new ones would idle too.
    let all_serve = serving.len() == tier.pool;
    // A single server behind the first tier is taken to hold data, so it cannot simply be cloned.
    let may_be_stateless = is_first_tier || tier.pool > 1;
    // Autoscaling answers peaks and failures. A tier that is short at the mean demand needs permanent servers.
    let is_short = |node: Node| node_load.is_above(node.index(), MEAN_DEMAND, SATURATED);
    let fits_mean = !serving.iter().any(is_short);
    // More servers do not divide writes, nor the work that `each` server does for every request.
    let is_work_divisible = tier.serving.writes == 0.0 && tier.each.is_none();
    all_serve && may_be_stateless && fits_mean && is_work_divisible
}
