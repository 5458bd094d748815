//! The steady state of all demands in one state of the cluster: tiers in series, load shedding,
//! and the fixed point of retries. See `docs/contributing/algorithms.md`.

use super::tier::{Flow, Offer, Server, SteadyTier, exceeds};
use crate::model::measure::Reading;
use crate::scenario::load::Work;
use crate::world::load::NodeUsage;
use crate::world::workload::{Members, Regime, Stage, Stream, Workload};

/// The attempts rise monotonically to their least fixed point; slowly only next to a tipping point.
const MAX_ITERATIONS: usize = 500;
const TOLERANCE: f64 = 1e-9;

/// The servers of all demands in one state of the cluster.
pub struct Network<'a> {
    pub workload: &'a Workload,
    pub members: &'a Members,
    /// The reading of the service of each demand, apart from overload.
    pub readings: &'a [Reading],
    pub regime: &'a Regime,
    /// The utilisation without requests, by node.
    pub base: Vec<Work>,
    /// The utilisation by the first attempts at the mean rate, by demand and node.
    pub loads: Vec<Vec<Work>>,
    /// By demand and tier.
    pub servers: Vec<Vec<Vec<Server>>>,
}

/// All demands at one level.
pub struct Steady<'a> {
    /// The demand over its mean, with the peaks that are under way.
    pub factor: f64,
    /// The utilisation by the admitted attempts at the mean rates.
    pub burden: NodeUsage,
    pub demands: Vec<SteadyDemand<'a>>,
}

/// One demand at one level.
pub struct SteadyDemand<'a> {
    pub stream: &'a Stream,
    /// The outcome after all attempts, for the requests that `success` lets through.
    pub flow: Flow,
    /// The `success` share of its service, or 1 if retries have put it into `flow`.
    pub success: f64,
    /// Mean attempts for each request.
    pub attempts: f64,
    /// The most attempts for each request that load shedding admits.
    pub admissible: f64,
    /// The probability that an attempt fails, for any reason.
    pub attempt_failure: f64,
    /// The share of requests that overload alone would fail.
    pub overload_failure: f64,
    /// As [`Stage::redispatch`], in shares of the requests.
    pub redispatches: Vec<(f64, f64)>,
    pub tiers: Vec<SteadyTier<'a>>,
}

impl Steady<'_> {
    /// Whether a server that cancels nothing gets more than it can do.
    pub fn is_unstable(&self) -> bool {
        let mut tiers = self.demands.iter().flat_map(|demand| &demand.tiers);
        tiers.any(|tier| tier.is_unstable)
    }
}

impl<'a> Network<'a> {
    pub fn new(
        workload: &'a Workload,
        members: &'a Members,
        readings: &'a [Reading],
        regime: &'a Regime,
    ) -> Self {
        let load = |stream| {
            let mut nodes = vec![Work::default(); workload.sizes.len()];
            workload.add_load(stream, members, regime, &mut nodes);
            nodes
        };
        Network {
            workload,
            members,
            readings,
            regime,
            base: workload.base_load(members),
            loads: (0..workload.streams.len()).map(load).collect(),
            servers: servers(workload, members, regime),
        }
    }

    /// The steady state at `factor` times the mean demand, reached from an empty system.
    pub fn solve(&self, factor: f64) -> Steady<'a> {
        let factor = factor * f64::from_bits(self.regime.surge);
        let steady = self.fixed_point(factor, false);
        if !(self.regime.is_followed && steady.is_unstable()) {
            return steady;
        }
        // The queues are still filling; the dynamics decide when they stall.
        let mut filling = self.fixed_point(factor, true);
        for (demand, later) in filling.demands.iter_mut().zip(&steady.demands) {
            for (tier, later) in demand.tiers.iter_mut().zip(&later.tiers) {
                tier.is_unstable = later.is_unstable;
            }
            // While most attempts fail, a server whose queue is still filling has not recovered.
            if demand.attempt_failure > 0.5 {
                demand.overload_failure = later.overload_failure;
            }
        }
        filling
    }

    fn fixed_point(&self, factor: f64, is_filling: bool) -> Steady<'a> {
        let mut attempts = vec![1.0; self.loads.len()];
        let mut steady = self.at(&attempts, factor, is_filling);
        for _ in 0..MAX_ITERATIONS {
            let mut is_settled = true;
            for (attempts, demand) in attempts.iter_mut().zip(&steady.demands) {
                is_settled &= demand.attempts - *attempts < TOLERANCE;
                *attempts = attempts.max(demand.attempts);
            }
            if is_settled {
                break;
            }
            steady = self.at(&attempts, factor, is_filling);
        }
        steady
    }

    /// Solves the queues for given attempts per request.
    fn at(&self, attempts: &[f64], factor: f64, is_filling: bool) -> Steady<'a> {
        let all = 0..attempts.len();
        let admissible: Vec<f64> = all
            .map(|index| self.admissible(index, attempts, factor))
            .collect();
        let mut burden = NodeUsage {
            base: self.base.clone(),
            demand: vec![Work::default(); self.base.len()],
        };
        for (index, load) in self.loads.iter().enumerate() {
            for (sum, work) in burden.demand.iter_mut().zip(load) {
                sum.add(work.times(attempts[index].min(admissible[index])));
            }
        }
        let demand = |index: usize| {
            let stream = &self.workload.streams[index];
            let offer = Offer {
                stream,
                settings: &self.workload.settings,
                members: self.members,
                burden: &burden,
                rate_per_s: stream.rate_per_s * attempts[index].min(admissible[index]),
                factor,
                is_filling,
            };
            self.demand(index, &offer, attempts[index], admissible[index])
        };
        let demands = (0..attempts.len()).map(demand).collect();
        Steady {
            factor,
            burden,
            demands,
        }
    }

    /// The utilisation above which attempts of a demand are rejected.
    fn shed_level(&self, index: usize) -> Option<f64> {
        let clients = &self.workload.streams[index].clients;
        let is_shedding = self.regime.streams[index].is_shedding;
        let by_operator = clients.operator.filter(|_| is_shedding);
        let levels = by_operator.map(|operator| operator.sheds_to).into_iter();
        levels.chain(clients.shed).reduce(f64::min)
    }

    /// The demands that shed load share what the others leave, in proportion to their attempts.
    fn admissible(&self, index: usize, attempts: &[f64], factor: f64) -> f64 {
        let Some(level) = self.shed_level(index) else {
            return f64::INFINITY;
        };
        let at_node = |node: usize| {
            let (mut kept, mut sheddable) = (self.base[node].cpu, 0.0);
            for (other, load) in self.loads.iter().enumerate() {
                let work = factor * attempts[other] * load[node].cpu;
                match self.shed_level(other) {
                    Some(_) => sheddable += work,
                    None => kept += work,
                }
            }
            attempts[index] * (level - kept).max(0.0) / sheddable
        };
        let nodes = (0..self.base.len()).filter(|node| factor * self.loads[index][*node].cpu > 0.0);
        nodes.map(at_node).fold(f64::INFINITY, f64::min)
    }

    fn demand(
        &self,
        index: usize,
        offer: &Offer<'a, '_>,
        attempts: f64,
        admissible: f64,
    ) -> SteadyDemand<'a> {
        let (stream, reading) = (offer.stream, self.readings[index]);
        let solve = |(stage, servers): (&'a Stage, &Vec<Server>)| {
            let each = stage.each.map_or(&[][..], |(set, _)| &self.members[set]);
            offer.solve(stage, servers, each)
        };
        let stages = stream.stages.iter().zip(&self.servers[index]);
        let tiers: Vec<SteadyTier<'a>> = stages.map(solve).collect();
        let mut flow = in_series(&tiers);
        flow.arrivals_per_s = stream.rate_per_s * offer.factor;
        if admissible < attempts {
            let admitted = admissible / attempts;
            flow.lost = 1.0 - admitted * (1.0 - flow.lost);
            flow.late *= admitted;
            flow.capacity_per_s = flow.capacity_per_s.min(admissible * flow.arrivals_per_s);
        }
        let retry = &stream.clients.retry;
        let after_retries = |p: f64| (1.0 - retry.amplification(p) * (1.0 - p)).max(0.0);
        let mut demand = SteadyDemand {
            stream,
            flow,
            success: reading.success,
            attempts: 1.0,
            admissible,
            attempt_failure: 1.0 - reading.success * (1.0 - flow.lost),
            overload_failure: after_retries(flow.lost),
            redispatches: stream
                .stages
                .iter()
                .filter_map(|stage| {
                    let (share, wait_s) = stage.redispatch(self.members)?;
                    Some((stage.serving.calls.min(1.0) * share, wait_s))
                })
                .collect(),
            tiers,
        };
        if retry.attempts > 1 {
            demand.attempts = retry.amplification(demand.attempt_failure);
            demand.flow.lost = after_retries(demand.attempt_failure);
            let late = flow.late * demand.attempts * reading.success;
            demand.flow.late = late.min(1.0 - demand.flow.lost);
            demand.success = f64::from(!reading.is_down());
        }
        demand
    }
}

/// The probability that an event hits at least one call of a request with a mean of `calls`.
pub(crate) fn in_any_call(probability: f64, calls: f64) -> f64 {
    if calls > 1.0 {
        1.0 - libm::pow(1.0 - probability.min(1.0), calls)
    } else {
        probability * calls
    }
}

/// Combines the tiers of a demand. The bottleneck limits the throughput; other losses are
/// independent.
fn in_series(tiers: &[SteadyTier<'_>]) -> Flow {
    if let [only] = tiers
        && only.stage.serving.calls == 1.0
    {
        return only.flow;
    }
    let mut all = Flow {
        capacity_per_s: f64::INFINITY,
        ..Flow::default()
    };
    let (mut beyond_capacity, mut survives, mut is_prompt) = (0f64, 1.0, 1.0);
    for SteadyTier { stage, flow, .. } in tiers {
        let calls = stage.serving.calls;
        let excess = if exceeds(flow.arrivals_per_s, flow.capacity_per_s) {
            (1.0 - flow.capacity_per_s / flow.arrivals_per_s).min(flow.lost)
        } else {
            0.0
        };
        beyond_capacity = beyond_capacity.max(excess * calls.min(1.0));
        if excess < 1.0 {
            survives *= 1.0 - in_any_call((flow.lost - excess) / (1.0 - excess), calls);
        }
        is_prompt *= 1.0 - in_any_call(flow.late, calls);
        all.wait_s += calls * flow.wait_s;
        all.growth_per_s = all.growth_per_s.max(flow.growth_per_s);
        all.is_endless |= flow.is_endless;
        all.capacity_per_s = all.capacity_per_s.min(flow.capacity_per_s);
    }
    all.lost = 1.0 - (1.0 - beyond_capacity) * survives;
    all.late = (1.0 - is_prompt).min(1.0 - all.lost);
    all
}

/// The servers of each tier of each demand.
fn servers(workload: &Workload, members: &Members, regime: &Regime) -> Vec<Vec<Vec<Server>>> {
    // For each node: the workers, calls per second and service time of each tier on it.
    let mut calls: Vec<Vec<(u32, f64, f64)>> = vec![Vec::new(); workload.sizes.len()];
    let mut all: Vec<Vec<Vec<Server>>> = Vec::new();
    for (stream, current) in workload.streams.iter().zip(&regime.streams) {
        let mut tiers = Vec::new();
        for (stage, state) in stream.stages.iter().zip(&current.stages) {
            let weight = |node: &usize| stage.weight(workload.sizes[*node]);
            let weights: f64 = members[stage.on].iter().map(weight).sum();
            let pool = weights + f64::from(stage.added(members, state, regime));
            let fresh = f64::from(state.fresh) / pool;
            let server = |&node: &usize| {
                let workers = stage.workers * workload.sizes[node];
                let mut service_s = stage.service_s(stream) / workers.min(1.0);
                if stage.cache.is_none() {
                    service_s *= stage.cold_factor(node, members, state);
                }
                let server = Server {
                    node,
                    share: (1.0 - fresh) * weight(&node) / weights,
                    peers: pool / weight(&node),
                    workers: (workers.round() as u32).max(1),
                    service_s,
                    mixed_s: 0.0,
                    is_stalled: current.stalled.binary_search(&node).is_ok(),
                };
                if service_s > 0.0 {
                    let rate = stream.rate_per_s * stage.serving.calls / server.peers;
                    calls[node].push((server.workers, rate, service_s));
                }
                server
            };
            let mut servers: Vec<Server> = members[stage.on].iter().map(server).collect();
            // Added servers are like the last node, except that they arrive with an empty queue.
            let last = servers.last().copied().filter(|_| fresh > 0.0);
            servers.extend(last.map(|last| Server {
                share: fresh,
                is_stalled: false,
                ..last
            }));
            tiers.push(servers);
        }
        all.push(tiers);
    }
    for server in all.iter_mut().flatten().flatten() {
        // Tiers with different concurrency are different programs, each with its own queue.
        let sharing = || {
            calls[server.node]
                .iter()
                .filter(|tier| tier.0 == server.workers)
        };
        let rate: f64 = sharing().map(|(_, rate, _)| rate).sum();
        if rate > 0.0 {
            server.mixed_s = sharing().map(|(_, rate, s)| rate * s).sum::<f64>() / rate;
        }
    }
    all
}
