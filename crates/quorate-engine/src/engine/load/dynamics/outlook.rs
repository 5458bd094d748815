//! Steady states of the queues for one placement and regime, in each hour of the day or week.

use super::Placement;
use crate::automaton::Nanos;
use crate::engine::load::chart::HOUR;
use crate::engine::load::steady::{Network, Steady, SteadyDemand, in_any_call};
use crate::engine::load::tier::{Group, Server, SteadyTier};
use crate::model::measure::Reading;
use crate::world::load::Resource;
use crate::world::workload::{Regime, Workload};

/// Overload takes a service down when it fails more than half of its requests, to the nearest percent. So one
/// stalled server of two is no outage, although the other has its usual few timeouts.
pub const OUTAGE_SHARE: f64 = 0.505;
/// An operator stops shedding load once the first attempts alone stay below this utilisation.
const RESUME_UTILISATION: f64 = 0.95;

/// A random retry storm takes in the nodes with at least this share of the highest utilisation.
const STORM_UTILISATION_SHARE: f64 = 0.9;

/// A node with the queueing delay at which it stalls.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stall {
    pub node: usize,
    pub delay_s: f64,
}

/// The discrete consequences of the load in one hour.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Verdict {
    /// The nodes above each level of utilisation.
    pub levels: Vec<Vec<usize>>,
    /// For each demand, whether overload fails most of its requests.
    pub fails: Vec<bool>,
    /// For each demand whose load the operator sheds, whether all its requests would fit.
    pub(super) fits: Vec<bool>,
    /// For each demand and tier: the added servers that autoscaling wants.
    pub(super) wanted: Vec<Vec<u32>>,
}

/// One demand in one hour.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pressure {
    pub attempt_failure: f64,
    /// The share of requests that overload does not fail.
    pub success: f64,
    /// The most attempts for each request that load shedding admits.
    pub admissible: f64,
    /// Rate of random retry storms, per second.
    pub hazard: f64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Hour {
    /// The demand as a multiple of its mean.
    pub factor: f64,
    pub demands: Vec<Pressure>,
    pub verdict: Verdict,
    /// The steady utilisation of each node's processors.
    utilisation: Vec<f64>,
}

impl Hour {
    /// Whether a node is busy enough to be part of a random retry storm.
    pub fn may_tip(&self, node: usize) -> bool {
        let busiest = self.utilisation.iter().copied().fold(0.0, f64::max);
        self.utilisation[node] >= STORM_UTILISATION_SHARE * busiest.min(1.0)
    }
}

/// The processors of one node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NodeOutlook {
    /// The utilisation without any requests.
    pub base: f64,
    /// The longest queueing delay that timeouts and queue limits allow, in seconds.
    pub limit_s: f64,
    /// The steady utilisation over the hours.
    pub lowest: f64,
    pub mean: f64,
    pub highest: f64,
}

#[derive(Debug, Default)]
pub(super) struct Outlook {
    /// One for each distinct level of demand.
    levels: Vec<Hour>,
    /// The level of each hour.
    hours: Vec<usize>,
    pub nodes: Vec<NodeOutlook>,
    /// The utilisation by the first attempts at the mean rate, by demand and node.
    pub loads: Vec<Vec<f64>>,
    /// For each demand, the nodes that can stall.
    pub stalls: Vec<Vec<Stall>>,
    /// The mean hazard of each demand.
    pub hazards: Vec<f64>,
    /// Whether all hours have the same verdict.
    pub is_uniform: bool,
    /// Whether no node is overloaded even if every attempt is retried.
    pub is_harmless: bool,
}

impl Outlook {
    pub fn new(workload: &Workload, placement: &Placement, regime: &Regime) -> Outlook {
        let network = Network::new(workload, &placement.members, &placement.readings, regime);
        let (factors, hours) = workload.settings.distinct_factors();
        let levels: Vec<Hour> = factors.iter().map(|f| hour(&network, *f)).collect();
        let mean = |value: &dyn Fn(&Hour) -> f64| {
            hours
                .iter()
                .map(|level| value(&levels[*level]))
                .sum::<f64>()
                / hours.len() as f64
        };
        let limits_s = limits_s(&network, placement);
        let node = |node: usize| {
            let all = || levels.iter().map(|hour| hour.utilisation[node]);
            NodeOutlook {
                base: network.base[node].cpu,
                limit_s: limits_s[node],
                lowest: all().fold(f64::INFINITY, f64::min),
                mean: mean(&|hour| hour.utilisation[node]),
                highest: all().fold(0.0, f64::max),
            }
        };
        let demands = || 0..workload.streams.len();
        let cpu = |demand: usize| network.loads[demand].iter().map(|work| work.cpu).collect();
        Outlook {
            nodes: (0..workload.sizes.len()).map(node).collect(),
            loads: demands().map(cpu).collect(),
            stalls: demands().map(|demand| stalls(&network, demand)).collect(),
            hazards: demands()
                .map(|index| mean(&|hour| hour.demands[index].hazard))
                .collect(),
            is_uniform: levels.iter().all(|hour| hour.verdict == levels[0].verdict),
            is_harmless: levels.iter().all(|hour| is_harmless(&network, hour)),
            levels,
            hours,
        }
    }

    pub fn at(&self, now: Nanos) -> &Hour {
        &self.levels[self.hours[(now.0 / HOUR.0) as usize % self.hours.len()]]
    }
}

fn hour(network: &Network<'_>, factor: f64) -> Hour {
    let steady = network.solve(factor);
    let pressure = |(reading, demand): (&Reading, &SteadyDemand<'_>)| Pressure {
        attempt_failure: demand.attempt_failure,
        success: 1.0 - demand.overload_failure,
        admissible: demand.admissible,
        hazard: hazard(demand, reading.success),
    };
    let cpu = |node| {
        steady
            .burden
            .utilisation(node, Resource::Cpu, steady.factor)
    };
    Hour {
        factor: steady.factor,
        demands: network
            .readings
            .iter()
            .zip(&steady.demands)
            .map(pressure)
            .collect(),
        verdict: verdict(network, &steady),
        utilisation: (0..network.base.len()).map(cpu).collect(),
    }
}

fn verdict(network: &Network<'_>, steady: &Steady<'_>) -> Verdict {
    let nodes = || 0..network.base.len();
    let above = |level: f64| {
        let is_above = |node: &usize| steady.burden.is_above(*node, steady.factor, level);
        nodes().filter(is_above).collect()
    };
    let fails = |index: usize| {
        let demand = &steady.demands[index];
        let is_served = demand.tiers.iter().all(|tier| !tier.groups.is_empty());
        let has_requests = demand.flow.arrivals_per_s > 0.0;
        let is_open = !network.readings[index].is_down();
        is_open && is_served && has_requests && demand.overload_failure > OUTAGE_SHARE
    };
    let first_attempts = |node: usize| {
        let work: f64 = network.loads.iter().map(|load| load[node].cpu).sum();
        network.base[node].cpu + steady.factor * work
    };
    let fits = |index: usize| {
        let Some(operator) = network.workload.streams[index].clients.operator else {
            return false;
        };
        let mut servers = nodes().filter(|node| network.loads[index][*node].cpu > 0.0);
        network.regime.streams[index].is_shedding
            && !network.readings[index].is_down()
            && network.servers[index].iter().all(|tier| !tier.is_empty())
            && servers.all(|node| first_attempts(node) <= RESUME_UTILISATION.max(operator.sheds_to))
    };
    let demands = || 0..steady.demands.len();
    let levels = network.workload.settings.levels.iter();
    Verdict {
        levels: levels.map(|level| above(level.utilisation)).collect(),
        fails: demands().map(fails).collect(),
        fits: demands().map(fits).collect(),
        wanted: demands()
            .map(|index| wanted(network, steady, index))
            .collect(),
    }
}

/// Target tracking for each tier of a demand. An autoscaler sees at most full utilisation, so a
/// large overload takes it several rounds.
fn wanted(network: &Network<'_>, steady: &Steady<'_>, index: usize) -> Vec<u32> {
    let stages = network.workload.streams[index].stages.iter();
    let tiers = stages.zip(&network.servers[index]);
    let states = &network.regime.streams[index].stages;
    let wanted = tiers.zip(states).map(|((stage, servers), state)| {
        let Some(autoscale) = stage.serving.autoscale.filter(|_| !servers.is_empty()) else {
            return state.added;
        };
        let nodes = &network.members[stage.on];
        let size: f64 = nodes.iter().map(|node| network.workload.sizes[*node]).sum();
        let mut busy = 0.0;
        for server in servers {
            let cpu = steady
                .burden
                .utilisation(server.node, Resource::Cpu, steady.factor);
            busy += server.share * if server.is_stalled { 1.0 } else { cpu.min(1.0) };
        }
        let needed = (size + f64::from(state.added)) * busy / autoscale.target;
        let max_added = autoscale.max.saturating_sub(nodes.len() as u32);
        ((needed - size - 1e-9).ceil() as u32).min(max_added)
    });
    wanted.collect()
}

/// How often per second a random excursion of one queue starts a storm that sustains itself.
/// `success` is that of the service, apart from overload.
fn hazard(demand: &SteadyDemand<'_>, success: f64) -> f64 {
    let stream = demand.stream;
    let retry = &stream.clients.retry;
    let first_retry = retry.intervals(stream.timeout_s.unwrap_or(0.0)).next();
    let lag_s = first_retry.map_or(0.0, |[shortest, longest]| 0.5 * (shortest + longest));
    let calm_attempts = retry.amplification(1.0 - success);
    let group_rate = |tier: &SteadyTier<'_>, group: &Group<'_>| {
        let server = &group.server;
        let stall_s = server.stall_s(stream, tier.stage)?;
        let mut queue = group.queue;
        // The retries after timeouts come from the very excursions whose rate this is.
        let admitted = demand.attempts.min(demand.admissible);
        queue.utilisation = group.utilisation * (calm_attempts / admitted).min(1.0);
        let spare = 1.0 - queue.utilisation;
        let failure = in_any_call(1.0 / server.peers.max(1.0), tier.stage.serving.calls);
        let attempts = retry.amplification(failure.max(demand.attempt_failure));
        let rise = attempts.min(demand.admissible) / admitted;
        let sustains = tier.is_unstable || group.utilisation * rise >= 1.0;
        // In a clear overload, drift fills the queue sooner than a random excursion does.
        let is_left_to_chance = -spare * stall_s < queue.work_variance();
        // The queue must stay too long until the retries of that time refill it.
        let margin_s = server.peers * spare.max(0.0).powi(2) * lag_s / queue.utilisation;
        (sustains && is_left_to_chance && !server.is_stalled)
            .then(|| group.count as f64 * queue.overflow_rate(stall_s + margin_s))
    };
    let tier_rate = |tier: &SteadyTier<'_>| -> f64 {
        tier.groups
            .iter()
            .filter_map(|group| group_rate(tier, group))
            .sum()
    };
    demand.tiers.iter().map(tier_rate).sum()
}

fn is_harmless(network: &Network<'_>, hour: &Hour) -> bool {
    let streams = network.workload.streams.iter().zip(&hour.demands);
    let max_attempts = streams.map(|(stream, demand)| {
        stream
            .clients
            .retry
            .amplification(1.0)
            .min(demand.admissible)
    });
    let max_attempts: Vec<f64> = max_attempts.collect();
    (0..network.base.len()).all(|node| {
        let loads = network.loads.iter().zip(&max_attempts);
        let work: f64 = loads
            .map(|(load, attempts)| load[node].cpu * attempts)
            .sum();
        network.base[node].cpu + hour.factor * work <= 1.0
    })
}

fn stalls(network: &Network<'_>, index: usize) -> Vec<Stall> {
    let stream = &network.workload.streams[index];
    let mut stalls: Vec<Stall> = Vec::new();
    for (stage, servers) in stream.stages.iter().zip(&network.servers[index]) {
        let stall = |server: &Server| {
            let (node, delay_s) = (server.node, server.stall_s(stream, stage)?);
            Some(Stall { node, delay_s })
        };
        stalls.extend(servers.iter().filter_map(stall));
    }
    // A node in several tiers stalls at the shortest of their delays.
    stalls.sort_by(|a, b| a.node.cmp(&b.node).then(a.delay_s.total_cmp(&b.delay_s)));
    stalls.dedup_by_key(|stall| stall.node);
    stalls
}

/// The longest queueing delay at each node. One that has left all pools keeps its queue.
fn limits_s(network: &Network<'_>, placement: &Placement) -> Vec<f64> {
    let mut limits: Vec<Option<f64>> = vec![None; network.base.len()];
    for (stream, tiers) in network.workload.streams.iter().zip(&network.servers) {
        let patience_s = stream.timeout_s.filter(|_| !stream.clients.wastes_work);
        for (stage, servers) in stream.stages.iter().zip(tiers) {
            for server in servers {
                let delay_s = server
                    .full_s(stage)
                    .min(patience_s.unwrap_or(f64::INFINITY));
                let limit = &mut limits[server.node];
                *limit = Some(limit.map_or(delay_s, |other| other.max(delay_s)));
            }
        }
    }
    for node in &placement.stopped {
        limits[*node] = Some(0.0);
    }
    let limits = limits.into_iter();
    limits.map(|limit| limit.unwrap_or(f64::INFINITY)).collect()
}
