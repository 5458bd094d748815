//! Where the work of requests lands, and how busy that makes each node.
//!
//! A demand has a set in which its requests are served: they are shared evenly
//! among the members (one holder of an address bears all, a balanced pool a part
//! each). Besides that every member of another set may bear work in full: a write
//! that is replicated costs on every copy. Work that nodes have without any
//! request is the base load. Work counts in whole nodes, and grows in proportion
//! to the demand; the base load does not.
//!
//! Requests that fail later still cause work, as long as a server receives them.

use super::workload::{Members, Stage, Stream, Workload};
use crate::automaton::evaluate::Set;
use crate::automaton::{Nanos, Node, NodeSet, Registry, SetId, State};
pub use crate::scenario::load::Resource;
use crate::scenario::load::{LoadSettings, Work};
use crate::scenario::traffic::{Clients, Serving, Traffic};
use crate::world::sets::union_of;

/// The work of one service.
#[derive(Clone, Debug)]
pub struct PlacedDemand<const W: usize> {
    /// Number of the service.
    pub service: usize,
    /// Requests per second, the mean of a day.
    pub rate_per_s: f64,
    /// Work of all requests together.
    pub work: Work,
    /// Where requests are served.
    pub on: Set<W>,
    /// Work that each member bears in full.
    pub each: Option<(Set<W>, Work)>,
    /// How long a request waits, if there is a limit.
    pub timeout: Option<Nanos>,
    /// How many requests can wait at a node, if there is a limit.
    pub places: Option<u32>,
}

/// One tier of a demand.
pub(crate) struct PlacedTier<const W: usize> {
    pub on: Set<W>,
    pub work: Work,
    pub each: Option<(Set<W>, Work)>,
    pub cache: Option<Set<W>>,
    pub places: Option<u32>,
    pub serving: Serving,
}

impl<const W: usize> PlacedDemand<W> {
    /// The tier that its own fields describe.
    pub(crate) fn first_tier(&self) -> PlacedTier<W> {
        PlacedTier {
            on: self.on.clone(),
            work: self.work,
            each: self.each.clone(),
            cache: None,
            places: self.places,
            serving: Serving::default(),
        }
    }
}

/// All work in a scenario.
#[derive(Clone, Debug)]
pub struct Load<const W: usize> {
    /// The demands, in the order of the services.
    pub demands: Vec<PlacedDemand<W>>,
    /// Work without requests: each member bears it.
    pub base: Vec<(Set<W>, Work)>,
    /// What all demands have in common.
    pub settings: LoadSettings,
    /// Every set on which the load depends.
    sets: Vec<Set<W>>,
    workload: Workload,
    bearers: NodeSet<W>,
}

/// The load on every node in one state.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeUsage {
    /// Work that does not depend on the demand, by node.
    pub base: Vec<Work>,
    /// Work at the demand of the scenario, by node.
    pub demand: Vec<Work>,
}

impl<const W: usize> Load<W> {
    /// The work of a scenario whose sets are looked up.
    pub fn new(
        demands: Vec<PlacedDemand<W>>,
        base: Vec<(Set<W>, Work)>,
        settings: LoadSettings,
        registry: &Registry<W>,
    ) -> Self {
        let route = |demand: &PlacedDemand<W>| (Clients::default(), vec![demand.first_tier()]);
        let routes = demands.iter().map(route).collect();
        Load::with_tiers(
            demands,
            routes,
            base,
            settings,
            &Traffic::default(),
            registry,
        )
    }

    /// Like [`Load::new`], with the clients and all tiers of each demand.
    pub(crate) fn with_tiers(
        demands: Vec<PlacedDemand<W>>,
        routes: Vec<(Clients, Vec<PlacedTier<W>>)>,
        base: Vec<(Set<W>, Work)>,
        settings: LoadSettings,
        traffic: &Traffic,
        registry: &Registry<W>,
    ) -> Self {
        let (mut sets, mut bearers) = (Vec::new(), NodeSet::EMPTY);
        let mut number = |set: Set<W>, bears_work: bool| {
            bearers |= set.domain(registry).when(bears_work);
            sets.push(set);
            sets.len() - 1
        };
        let mut streams = Vec::new();
        for (demand, (clients, tiers)) in demands.iter().zip(routes) {
            let stage = |tier: PlacedTier<W>| Stage {
                pool: tier.on.domain(registry).len(),
                on: number(tier.on, true),
                work: tier.work,
                each: tier.each.map(|(set, work)| (number(set, true), work)),
                cache: tier.cache.map(|set| number(set, false)),
                redispatched: None,
                places: tier.places,
                workers: tier.serving.workers.unwrap_or(f64::from(settings.cores)),
                serving: tier.serving,
            };
            streams.push(Stream {
                rate_per_s: demand.rate_per_s,
                timeout_s: demand.timeout.map(Nanos::seconds),
                clients,
                stages: tiers.into_iter().map(stage).collect(),
            });
        }
        let size = |node: usize| traffic.sizes.get(node).copied().unwrap_or(1.0);
        let workload = Workload {
            streams,
            base: base
                .iter()
                .map(|(set, work)| (number(set.clone(), true), *work))
                .collect(),
            sizes: (0..registry.nodes()).map(size).collect(),
            settings: settings.clone(),
            peaks: traffic.simulated_peaks(),
            unresponsive_s: traffic.unresponsive_s,
        };
        Load {
            demands,
            base,
            settings,
            sets,
            workload,
            bearers,
        }
    }

    #[doc(hidden)]
    pub fn workload(&self) -> &Workload {
        &self.workload
    }

    /// The servers of a tier.
    #[doc(hidden)]
    pub fn on(&self, stage: &Stage) -> &Set<W> {
        &self.sets[stage.on]
    }

    /// Replaces the servers of each tier. `silent` gives those that delay a request before it is redispatched.
    pub(crate) fn reroute(
        &mut self,
        servers: &dyn Fn(Set<W>) -> Set<W>,
        silent: impl Fn(&Set<W>) -> Option<(Set<W>, Nanos)>,
    ) {
        for stream in &mut self.workload.streams {
            for stage in &mut stream.stages {
                // A wait beyond the timeout fails the request, which the success share counts.
                if let Some((set, wait)) = silent(&self.sets[stage.on])
                    && stream
                        .timeout_s
                        .is_none_or(|timeout_s| wait.seconds() < timeout_s)
                {
                    stage.redispatched = Some((self.sets.len(), wait.seconds()));
                    self.sets.push(set);
                }
                self.sets[stage.on] = servers(self.sets[stage.on].clone());
            }
        }
    }

    /// The members of each of these [`Load::places`].
    #[doc(hidden)]
    pub fn members(places: &[NodeSet<W>]) -> Vec<Vec<usize>> {
        let members = |set: &NodeSet<W>| set.iter().map(Node::index).collect();
        places.iter().map(members).collect()
    }

    /// The nodes that can ever serve a demand, in any tier.
    pub(crate) fn servers(&self, demand: usize, registry: &Registry<W>) -> NodeSet<W> {
        let stages = self.workload.streams[demand].stages.iter();
        union_of(stages, |stage| self.sets[stage.on].domain(registry))
    }

    /// The number of all nodes.
    pub fn nodes(&self) -> usize {
        self.workload.sizes.len()
    }

    /// The nodes that can ever bear work.
    pub fn bearers(&self) -> NodeSet<W> {
        self.bearers
    }

    /// Adds the signals on which the placement of work depends.
    pub fn signals(&self, reads: &mut Vec<SetId>) {
        self.sets.iter().for_each(|set| set.signals(reads));
    }

    /// Where work lands in a state: the values of all sets, always in the same order.
    #[inline]
    pub fn places(&self, state: &State<W>, into: &mut Vec<NodeSet<W>>) {
        into.clear();
        into.extend(self.sets.iter().map(|set| set.value(state)));
    }

    /// The load on every node, given the result of [`Load::places`].
    pub fn burden(&self, places: &[NodeSet<W>]) -> NodeUsage {
        NodeUsage::at_rest(&self.workload, &Load::members(places))
    }

    /// Where the requests of each demand are served, out of [`Load::places`].
    pub fn served_on<'a>(
        &'a self,
        places: &'a [NodeSet<W>],
    ) -> impl Iterator<Item = (&'a PlacedDemand<W>, NodeSet<W>)> {
        let demands = self.demands.iter().zip(&self.workload.streams);
        let first = |stream: &Stream| places.get(stream.stages[0].on).copied();
        demands.map(move |(demand, stream)| (demand, first(stream).unwrap_or(NodeSet::EMPTY)))
    }
}

impl NodeUsage {
    /// The utilisation of every node at rest, without retries.
    #[doc(hidden)]
    pub fn at_rest(workload: &Workload, members: &Members) -> NodeUsage {
        let regime = workload.at_rest();
        let mut demand = vec![Work::default(); workload.sizes.len()];
        for stream in 0..workload.streams.len() {
            workload.add_load(stream, members, &regime, &mut demand);
        }
        NodeUsage {
            base: workload.base_load(members),
            demand,
        }
    }

    /// The utilisation of a node at `factor` times the demand: 1 is a node that is busy all
    /// the time, or whose memory is full.
    pub fn utilisation(&self, node: usize, resource: Resource, factor: f64) -> f64 {
        self.base[node].of(resource) + factor * self.demand[node].of(resource)
    }

    /// Whether a resource of a node is above a level. What is exactly at the level is not.
    #[doc(hidden)]
    pub fn is_above(&self, node: usize, factor: f64, level: f64) -> bool {
        let is_above = |resource| self.utilisation(node, resource, factor) > level * (1.0 + 1e-9);
        is_above(Resource::Cpu) || is_above(Resource::Memory)
    }

    /// The largest utilisation of any node and resource at `factor` times the demand.
    pub fn worst(&self, factor: f64) -> f64 {
        self.each_node()
            .map(|(node, resource)| self.utilisation(node, resource, factor))
            .fold(0.0, f64::max)
    }

    /// How many times the demand fits below a utilisation limit, and the node and resource
    /// that are the first to reach it; none where no demand reaches any node.
    pub fn room(&self, limit: f64) -> Option<(f64, usize, Resource)> {
        self.each_node()
            .filter(|(node, resource)| self.demand[*node].of(*resource) > 0.0)
            .map(|(node, resource)| {
                let left = (limit - self.base[node].of(resource)).max(0.0);
                (left / self.demand[node].of(resource), node, resource)
            })
            .min_by(|a, b| a.0.total_cmp(&b.0))
    }

    fn each_node(&self) -> impl Iterator<Item = (usize, Resource)> {
        let nodes = 0..self.base.len();
        nodes.flat_map(|node| [(node, Resource::Cpu), (node, Resource::Memory)])
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::load::{Discipline, Documented};
    use proptest::prelude::*;

    fn work(cpu: f64, memory: f64) -> Work {
        Work { cpu, memory }
    }

    fn settings() -> LoadSettings {
        LoadSettings {
            scale: 1.0,
            limit: 0.8,
            slow: Nanos::from_seconds(1.0),
            cores: 1,
            discipline: Discipline::FirstComeFirstServed,
            day: vec![1.0],
            base: Vec::new(),
            levels: Vec::new(),
            documented: Documented::default(),
        }
    }

    fn fixed(nodes: &[u16]) -> Set<1> {
        Set::Fixed(nodes.iter().map(|n| Node(*n)).collect())
    }

    fn load(nodes: usize, on: &[u16], each: &[u16]) -> (Load<1>, NodeUsage) {
        let names = (0..nodes).map(|n| format!("n{n}")).collect();
        let registry = Registry::new(names);
        let demand = PlacedDemand {
            service: 0,
            rate_per_s: 10.0,
            work: work(1.0, 1.6),
            on: fixed(on),
            each: Some((fixed(each), work(0.1, 0.0))),
            timeout: None,
            places: None,
        };
        let base = vec![(fixed(each), work(0.0, 0.05))];
        let load = Load::new(vec![demand], base, settings(), &registry);
        let mut places = Vec::new();
        load.places(&registry.blank_state(), &mut places);
        let burden = load.burden(&places);
        (load, burden)
    }

    #[test]
    fn work_is_split_evenly_among_servers() {
        let (_, holder) = load(4, &[1], &[0, 1, 2, 3]);
        assert_eq!(holder.utilisation(1, Resource::Cpu, 1.0), 1.1);
        assert_eq!(holder.utilisation(0, Resource::Cpu, 1.0), 0.1);
        let (load, pool) = load(4, &[0, 1, 2, 3], &[0, 1]);
        assert!((pool.utilisation(3, Resource::Memory, 2.0) - 0.8).abs() < 1e-12);
        assert!((pool.utilisation(0, Resource::Memory, 2.0) - 0.85).abs() < 1e-12);
        assert_eq!(load.bearers().len(), 4);
    }

    #[test]
    fn headroom_is_limited_by_the_first_resource_to_saturate() {
        let (_, burden) = load(4, &[0, 1, 2, 3], &[0]);
        // Node 0 has 0.05 of memory in use, and 0.4 with every demand.
        let (factor, node, resource) = burden.room(0.8).expect("demand");
        assert!((factor - 0.75 / 0.4).abs() < 1e-12);
        assert_eq!((node, resource), (0, Resource::Memory));
        assert!((burden.worst(factor) - 0.8).abs() < 1e-12);
        assert_eq!(load(2, &[], &[]).1.room(0.8), None);
    }

    proptest! {
        #[test]
        fn total_load_is_conserved_for_any_placement(on in 1usize..30, each in 0usize..30) {
            let on: Vec<u16> = (0..on as u16).collect();
            let each: Vec<u16> = (0..each as u16).collect();
            let (_, burden) = load(30, &on, &each);
            let cpu: f64 = burden.demand.iter().map(|w| w.cpu).sum();
            let memory: f64 = burden.demand.iter().chain(&burden.base).map(|w| w.memory).sum();
            prop_assert!((cpu - 1.0 - 0.1 * each.len() as f64).abs() < 1e-9);
            prop_assert!((memory - 1.6 - 0.05 * each.len() as f64).abs() < 1e-9);
        }

        #[test]
        fn another_balanced_node_relieves_the_others(on in 1u16..29) {
            let fewer: Vec<u16> = (0..on).collect();
            let more: Vec<u16> = (0..=on).collect();
            let (_, a) = load(30, &fewer, &[]);
            let (_, b) = load(30, &more, &[]);
            for node in 0..usize::from(on) {
                prop_assert!(b.utilisation(node, Resource::Cpu, 1.0) < a.utilisation(node, Resource::Cpu, 1.0));
            }
            prop_assert!(b.room(0.8).unwrap().0 > a.room(0.8).unwrap().0);
        }
    }
}
