//! N-k capacity analysis: the utilisation of the surviving nodes after the loss of k nodes, and the largest demand
//! that stays below a utilisation limit.
//!
//! A *demand* is the stream of requests of one service. It passes through tiers, and each tier sends its work to a
//! *pool* of nodes. A *choice* is one set of k nodes to lose.
//!
//! 1. Each choice is simulated until the cluster has finished reacting, which tells who is left in each pool.
//! 2. Utilisation then follows from the utilisation law, and waiting times from queueing formulas.
//! 3. The choices of one k are combined into a [`Row`].
//!
//! Reference: E. D. Lazowska et al., *Quantitative System Performance*, 1984, chapter 3 (operational laws).

pub mod state;

use super::choices::{self, binomial};
use super::load_latency::{LatencyAfterLoss, Worst};
use super::loss_scope;
use crate::execution::{RunError, parallel};
use crate::experiments::error::as_run_error;
use crate::serde_adapters::{self, Word};
use quorate_core::automaton::{Node, NodeSet};
use quorate_core::scenario::question::Lost;
use quorate_core::scenario::{Files, Group, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget;
use quorate_engine::engine::load::latency::{Percentiles, Route};
use quorate_engine::engine::load::recovery::{self, Recovery};
use quorate_engine::engine::load::steady::{Network, Steady};
use quorate_engine::engine::loss::{self, Loss};
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_model::model::measure::Reading;
use quorate_model::model::{Model, build, with_width};
use quorate_model::world::load::{Load, NodeUsage, Resource};
use serde::{Deserialize, Serialize};
use std::sync::atomic::AtomicBool;

/// Maximum number of sets of lost nodes that are simulated for one row. Enough for any 2 of 45 nodes, or
/// 3 of 19.
pub const MAX_CHOICES: usize = 1000;
/// The factor on the demand that gives its daily mean.
const MEAN_DEMAND: f64 = 1.0;

/// The parameters of a capacity analysis.
#[derive(Clone, Copy, Debug)]
pub struct LoadQuery {
    /// The maximum number of lost nodes.
    pub most: usize,
    /// How nodes are lost.
    pub how: Loss,
    /// The utilisation that should not be exceeded; without it the scenario's.
    pub limit: Option<f64>,
    /// The seed of the timer offsets of heartbeats and checks.
    pub seed: u64,
}

impl LoadQuery {
    #[doc(hidden)]
    pub fn at_once(most: usize, limit: Option<f64>, seed: u64) -> LoadQuery {
        LoadQuery {
            most,
            how: Loss::AtOnce,
            limit,
            seed,
        }
    }
}

/// What an analysis covers beyond its [`LoadQuery`].
#[derive(Clone, Copy)]
pub struct Reach {
    /// The most sets of lost nodes for one row.
    pub choices: usize,
    /// A factor on the demand of the busiest hour.
    pub surge: f64,
    /// With a zone or a region, there is one row, for the loss of each of them.
    pub area: Option<Lost>,
}

impl Reach {
    /// Losses of single nodes, with the demand multiplied by `surge`.
    pub fn at(surge: f64) -> Reach {
        Reach {
            choices: MAX_CHOICES,
            surge,
            area: None,
        }
    }
}

/// The load after the loss of a given number of nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    /// How many nodes are lost.
    pub lost: usize,
    /// The number of sets of lost nodes that were simulated.
    pub choices: usize,
    /// The number of such sets that exist.
    pub of_choices: f64,
    /// Processors.
    pub cpu: Busy,
    /// Memory.
    pub memory: Busy,
    /// What happens to the requests of each service that has a demand.
    pub services: Vec<ServiceRow>,
    /// The largest demand below the limit.
    pub capacity: Capacity,
    /// The demand below which an overload ends by itself after every loss. None if load shedding
    /// ends every overload, or some loss stops a service.
    pub recovers_below: Option<RecoveryLimit>,
    /// Services whose requests no node takes after some choice. Their work is then missing from
    /// the utilisation, which must not be compared with a limit.
    pub unserved: Vec<String>,
}

/// The highest demand from which the system recovers without an operator.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecoveryLimit {
    /// As a multiple of the demand in the busiest hour.
    pub factor: f64,
    /// Requests per second of all services.
    pub requests_per_s: f64,
    /// Whether retries or a cold cache sustain an overload below the capacity.
    pub is_metastable: bool,
}

/// Utilisation of the nodes that are left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Busy {
    /// Mean over the nodes that run and over the choices, at the mean demand.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub mean: f64,
    /// The worst node in the worst choice, at the mean demand.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub worst: f64,
    /// Mean over the nodes, in the busiest hour.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub peak_mean: f64,
    /// The worst node, in the busiest hour.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub peak_worst: f64,
    /// The utilisation that the scenario documents for this row, for comparison.
    pub documented: Option<f64>,
}

/// One service after a loss.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ServiceRow {
    /// Its name.
    pub service: String,
    /// Choices after which it is up (degraded counts as up).
    pub up: usize,
    /// Mean wait in seconds over the choices in which it is up, at the mean demand; none where
    /// it never is, infinite (`null`) where a backlog grows without end.
    pub wait_s: Option<f64>,
    /// The longest mean wait, in the busiest hour.
    pub peak_wait_s: Option<f64>,
    /// Share of requests that fail or exceed the capacity, over a day, mean over the choices.
    pub failed_share: f64,
    /// The response time of served requests at the mean demand, after the worst choice; none where
    /// no request is served, or requests make no work.
    pub latency_s: Option<Percentiles>,
    /// The corresponding response time in the busiest hour.
    pub peak_latency_s: Option<Percentiles>,
    /// The latency objective of the demand, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latency_objective: Option<LatencyAfterLoss>,
}

/// The demand that the surviving nodes can serve.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Capacity {
    /// The largest demand, as a multiple of the scenario's, that keeps every node below the limit
    /// in the busiest hour after every loss. It is 0 if some loss leaves a service without a
    /// serving node.
    #[serde(deserialize_with = "serde_adapters::unbounded")]
    pub factor: f64,
    /// The node that is the first to reach the limit.
    pub node: Option<String>,
    /// `cpu` or `memory`, whichever it is.
    #[serde(deserialize_with = "serde_adapters::optional_word")]
    pub resource: Option<Word>,
    /// Services with a demand that are not up after some choice.
    pub not_up: Vec<String>,
}

/// The result of the analysis, for one day of the demand's hourly profile.
pub struct DayOfLosses {
    pub rows: Vec<Row>,
    /// The utilisation that should not be exceeded.
    pub limit: f64,
    /// Demand of the busiest hour over the mean of the day.
    pub peak_factor: f64,
    /// Requests per second of all services, the mean of the day.
    pub requests_per_s: f64,
}

/// Computes a row for each number of lost nodes, or one for the loss of an area. Fails if no service has a demand.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    query: &LoadQuery,
    reach: Reach,
    stop: &AtomicBool,
) -> Result<DayOfLosses, RunError> {
    with_width!(scenario, W => run_with_width::<W>(scenario, files, query, reach, stop))
}

fn run_with_width<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    query: &LoadQuery,
    reach: Reach,
    stop: &AtomicBool,
) -> Result<DayOfLosses, RunError> {
    let model: Model<W> = build::model(scenario, files)?;
    let Some(load) = model.load() else {
        return Err(RunError::Effort(format!(
            "no service of `{}` has a demand: add one, e.g. \
             demand = {{ rate = \"50/s\", busy = \"25% of one node\" }}",
            scenario.name
        )));
    };
    let serving = Vec::from_iter(loss_scope::machines_with_load(scenario, load));
    // At least one node must be left to carry the load.
    let max_lost = query.most.min(serving.len().saturating_sub(1));
    let analyser = CapacityAnalyser {
        model: &model,
        load,
        query,
        max_choices: reach.choices,
        stop,
        limit: query.limit.unwrap_or(scenario.load.limit),
        peak: scenario.load.peak_factor() * reach.surge,
    };
    let rows: Vec<Row> = match reach.area {
        Some(Lost::Zone) => vec![analyser.row_of_areas(scenario, &scenario.zones())?],
        Some(Lost::Region) => vec![analyser.row_of_areas(scenario, &scenario.regions())?],
        _ => (0..=max_lost)
            .map(|lost| analyser.row_of_nodes(scenario, &serving, lost))
            .collect::<Result<_, _>>()?,
    };
    Ok(DayOfLosses {
        rows,
        limit: analyser.limit,
        peak_factor: analyser.peak,
        requests_per_s: load.demands.iter().map(|demand| demand.rate_per_s).sum(),
    })
}

struct CapacityAnalyser<'a, const W: usize> {
    model: &'a Model<W>,
    load: &'a Load<W>,
    query: &'a LoadQuery,
    max_choices: usize,
    stop: &'a AtomicBool,
    limit: f64,
    /// The demand of the busiest hour as a multiple of the daily mean, including any surge.
    peak: f64,
}

/// The load after the loss of one set of nodes.
struct LossLoad {
    cpu: Busy,
    memory: Busy,
    services: Vec<DemandAfterLoss>,
    /// For each demand.
    routes: Vec<DemandRoutes>,
    /// The factor on the demand at which the limit is first reached, with that node and resource.
    headroom: Option<(f64, usize, Resource)>,
    /// The demand below which an overload ends by itself.
    recovery: Recovery,
    /// For each demand: whether any node serves it.
    is_served: Vec<bool>,
}

/// What the requests of one demand meet on their way through the tiers, from which their latency follows.
struct DemandRoutes {
    at_mean: Route,
    at_peak: Route,
}

#[derive(Clone, Copy)]
struct DemandAfterLoss {
    is_up: bool,
    wait_s: f64,
    peak_wait_s: f64,
    failed_share: f64,
}

impl<const W: usize> CapacityAnalyser<'_, W> {
    /// The row for the loss of `lost` of the `serving` nodes. Beyond `max_choices` sets, it tries a sample.
    fn row_of_nodes(
        &self,
        scenario: &Scenario,
        serving: &[Node],
        lost: usize,
    ) -> Result<Row, RunError> {
        let choices = choices::of(serving.len(), lost, self.max_choices).into_iter();
        let sets = choices.map(|choice| choice.iter().map(|index| serving[*index]).collect());
        self.row(
            scenario,
            &Vec::from_iter(sets),
            lost,
            binomial(serving.len(), lost),
        )
    }

    /// The row for the loss of any one area. Its `lost` is the size of the largest area.
    fn row_of_areas(&self, scenario: &Scenario, areas: &[Group]) -> Result<Row, RunError> {
        let nodes = |area: &Group| NodeSet::of_indices(&area.members);
        let lost = areas
            .iter()
            .map(|area| area.members.len())
            .max()
            .unwrap_or_default();
        self.row(
            scenario,
            &Vec::from_iter(areas.iter().map(nodes)),
            lost,
            areas.len() as f64,
        )
    }

    /// Combines the losses of these `sets`, out of `of_choices` possible ones.
    fn row(
        &self,
        scenario: &Scenario,
        sets: &[NodeSet<W>],
        lost: usize,
        of_choices: f64,
    ) -> Result<Row, RunError> {
        let losses = self.sample(sets)?;
        let documented = &scenario.load.documented;
        let services = self.services(&losses);
        Ok(Row {
            lost,
            choices: losses.len(),
            of_choices,
            cpu: busy(&losses, |loss| loss.cpu, documented.cpu.get(lost).copied()),
            memory: busy(
                &losses,
                |loss| loss.memory,
                documented.memory.get(lost).copied(),
            ),
            capacity: self.capacity(&losses, &services),
            services,
            recovers_below: self.recovery_limit(&losses),
            unserved: self.unserved(&losses),
        })
    }

    /// The load after as many of these losses as one work budget covers.
    fn sample(&self, sets: &[NodeSet<W>]) -> Result<Vec<LossLoad>, RunError> {
        // In bit-reversed order every prefix is spread over the whole list.
        let mut order: Vec<usize> = (0..sets.len()).collect();
        order.order_by_key(|number| number.reverse_bits());
        let mut losses = parallel::try_within(budget::of_model(self.model), order.len(), &|at| {
            let (load, work) = self.after(sets[order[at]])?;
            Ok::<_, RunError>(((order[at], load), work))
        })?;
        losses.order_by_key(|(number, _)| *number);
        Ok(losses.into_iter().map(|(_, load)| load).collect())
    }

    /// The load after one choice, and the work that it took.
    fn after(&self, lost: NodeSet<W>) -> Result<(LossLoad, u64), RunError> {
        // The event loop checks for cancellation only after more events than one loss takes.
        check_cancelled(self.stop)?;
        let (how, seed) = (self.query.how, self.query.seed);
        let (state, work) =
            loss::after_with_work(self.model, lost, how, seed, self.stop).map_err(as_run_error)?;

        // Find the nodes that are left in each pool, and the use of each node's resources that follows.
        let mut pools = Vec::new();
        self.load.places(&state, &mut pools);
        let node_load = self.load.burden(&pools);
        let (workload, members) = (self.load.workload(), Load::members(&pools));
        // Nodes that can never take work, such as witnesses, would only dilute the mean utilisation.
        let can_take_work = self.load.bearers();
        let running = state.set(self.model.node_up()) & can_take_work;

        // A reading is the condition of a demand's service, such as up or down.
        let services = self.model.services();
        let demands = self.load.demands.iter();
        let readings: Vec<Reading> = demands
            .map(|demand| services[demand.service].read(&state))
            .collect();
        // Solve the queueing network as it is long after the failover: without a backlog, and with warm caches.
        let regime = workload.at_rest();
        let network = Network::new(workload, &members, &readings, &regime);
        let (mean, peak) = (network.solve(MEAN_DEMAND), network.solve(self.peak));
        let failed_shares = self.daily_failed_shares(&network);

        let service = |(index, reading): (usize, &Reading)| DemandAfterLoss {
            is_up: !reading.is_down(),
            wait_s: mean.demands[index].flow.wait(),
            peak_wait_s: peak.demands[index].flow.wait(),
            failed_share: failed_shares[index],
        };
        let routes = |(index, reading): (usize, &Reading)| DemandRoutes {
            at_mean: route(&mean, index, reading),
            at_peak: route(&peak, index, reading),
        };
        let is_served = workload.streams.iter().map(|stream| {
            let mut tiers = stream.stages.iter();
            stream.rate_per_s == 0.0 || tiers.all(|tier| !members[tier.on].is_empty())
        });
        let load = LossLoad {
            cpu: self.utilisations(&node_load, running, Resource::Cpu),
            memory: self.utilisations(&node_load, running, Resource::Memory),
            services: readings.iter().enumerate().map(service).collect(),
            routes: readings.iter().enumerate().map(routes).collect(),
            headroom: node_load.room(self.limit),
            recovery: recovery::recovers_below(workload, &members, &readings),
            is_served: is_served.collect(),
        };
        Ok((load, work))
    }

    /// For each demand, the share of a day's requests that fail. Each hour is weighted by its demand, because
    /// busy hours have more requests and fail a larger share of them.
    fn daily_failed_shares(&self, network: &Network<'_>) -> Vec<f64> {
        // Hours with the same factor on the demand share one solution of the network.
        let (factors, level_of_hour) = self.load.settings.distinct_factors();
        let levels: Vec<Steady<'_>> = factors
            .iter()
            .map(|factor| network.solve(*factor))
            .collect();
        let offered: f64 = self.load.settings.day.iter().sum();
        let failed_share = |index: usize| {
            let served = level_of_hour.iter().map(|level| {
                // A request must pass the service, which may be degraded (`success`), and also the queues,
                // which may overflow or time out (`unserved`).
                let demand = &levels[*level].demands[index];
                factors[*level] * demand.success * (1.0 - demand.flow.unserved())
            });
            (1.0 - served.sum::<f64>() / offered).max(0.0)
        };
        (0..self.load.demands.len()).map(failed_share).collect()
    }

    /// The mean and the highest utilisation of one resource among the `running` nodes, after one loss.
    fn utilisations(&self, node_load: &NodeUsage, running: NodeSet<W>, resource: Resource) -> Busy {
        let at = |factor: f64| {
            let nodes = running.iter();
            let each: Vec<f64> = nodes
                .map(|node| node_load.utilisation(node.index(), resource, factor))
                .collect();
            let mean = each.iter().sum::<f64>() / each.len().max(1) as f64;
            (mean, each.into_iter().fold(0.0, f64::max))
        };
        let ((mean, worst), (peak_mean, peak_worst)) = (at(MEAN_DEMAND), at(self.peak));
        Busy {
            mean,
            worst,
            peak_mean,
            peak_worst,
            documented: None,
        }
    }

    /// Combines the figures of each demand over all losses. Waits count only where the service is up.
    fn services(&self, losses: &[LossLoad]) -> Vec<ServiceRow> {
        let demands = self.load.demands.iter().enumerate();
        demands
            .map(|(index, demand)| {
                let all = || losses.iter().map(|loss| loss.services[index]);
                let up = all().filter(|row| row.is_up).count();
                let waits = all().filter(|row| row.is_up);
                let objective = self.load.workload().streams[index].clients.latency;
                let routes = || losses.iter().map(|loss| &loss.routes[index]);
                let mean = Worst::of(routes().map(|routes| &routes.at_mean), objective);
                let peak = Worst::of(routes().map(|routes| &routes.at_peak), objective);
                ServiceRow {
                    latency_s: mean.percentiles,
                    peak_latency_s: peak.percentiles,
                    latency_objective: objective
                        .map(|goal| LatencyAfterLoss::new(goal, &mean, &peak)),
                    service: self.model.services()[demand.service].name.clone(),
                    up,
                    wait_s: (up > 0)
                        .then(|| waits.clone().map(|row| row.wait_s).sum::<f64>() / up as f64),
                    peak_wait_s: (up > 0)
                        .then(|| waits.map(|row| row.peak_wait_s).fold(0.0, f64::max)),
                    failed_share: all().map(|row| row.failed_share).sum::<f64>()
                        / losses.len() as f64,
                }
            })
            .collect()
    }

    /// The lowest demand, over all losses, below which an overload ends by itself.
    fn recovery_limit(&self, losses: &[LossLoad]) -> Option<RecoveryLimit> {
        let serves_all = |loss: &LossLoad| {
            !loss.is_served.contains(&false) && loss.services.iter().all(|row| row.is_up)
        };
        let all = losses.iter().map(|loss| loss.recovery);
        let lowest = all.min_by(|a, b| a.factor.total_cmp(&b.factor))?;
        let mean_per_s: f64 = self
            .load
            .demands
            .iter()
            .map(|demand| demand.rate_per_s)
            .sum();
        (lowest.factor.is_finite() && losses.iter().all(serves_all)).then(|| RecoveryLimit {
            factor: lowest.factor / self.peak,
            requests_per_s: lowest.factor * mean_per_s,
            is_metastable: lowest.is_metastable,
        })
    }

    /// The services that some loss leaves without a node in one of their tiers.
    fn unserved(&self, losses: &[LossLoad]) -> Vec<String> {
        let demands = self.load.demands.iter().enumerate();
        demands
            .filter(|(index, _)| losses.iter().any(|loss| !loss.is_served[*index]))
            .map(|(_, demand)| self.model.services()[demand.service].name.clone())
            .collect()
    }

    /// The largest demand that keeps every node below the limit, in the busiest hour after the tightest loss.
    fn capacity(&self, losses: &[LossLoad], services: &[ServiceRow]) -> Capacity {
        let tightest = losses
            .iter()
            .filter_map(|loss| loss.headroom)
            .min_by(|a, b| a.0.total_cmp(&b.0));
        let not_up = services
            .iter()
            .filter(|service| service.up < losses.len())
            .map(|service| service.service.clone())
            .collect();
        let is_served = self.unserved(losses).is_empty();
        Capacity {
            factor: match tightest {
                _ if !is_served => 0.0,
                Some((headroom, ..)) => headroom / self.peak,
                None => f64::INFINITY,
            },
            node: tightest.map(|(_, node, _)| {
                let registry = self.model.registry();
                registry.node_name(Node(node as u16)).to_owned()
            }),
            resource: tightest.map(|(_, _, resource)| match resource {
                Resource::Cpu => "cpu",
                Resource::Memory => "memory",
            }),
            not_up,
        }
    }
}

/// The route of the demand with this index. All its requests fail if its service is down.
fn route(steady: &Steady<'_>, index: usize, reading: &Reading) -> Route {
    let mut route = Route::of(steady, index);
    if reading.is_down() {
        route.failed = 1.0;
    }
    route
}

/// Combines the utilisations of one resource over all losses.
fn busy(losses: &[LossLoad], resource: fn(&LossLoad) -> Busy, documented: Option<f64>) -> Busy {
    let rows = || losses.iter().map(resource);
    let count = losses.len() as f64;
    Busy {
        mean: rows().map(|row| row.mean).sum::<f64>() / count,
        worst: rows().map(|row| row.worst).fold(0.0, f64::max),
        peak_mean: rows().map(|row| row.peak_mean).sum::<f64>() / count,
        peak_worst: rows().map(|row| row.peak_worst).fold(0.0, f64::max),
        documented,
    }
}
