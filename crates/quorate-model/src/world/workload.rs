//! The work of all demands, tier by tier, independent of the node-set width.
//!
//! Node sets are referred to by their position in [`Load::places`](super::load::Load::places).

use crate::scenario::load::{LoadSettings, Work};
use crate::scenario::peaks::Peak;
use crate::scenario::traffic::{Clients, Serving};

/// A cache warms up in this many steps.
pub const COLD_STEPS: u8 = 8;

/// The members of each node set on which the load depends.
pub type Members = [Vec<usize>];

#[derive(Clone, Debug)]
pub struct Workload {
    /// The demands, in the order of the services.
    pub streams: Vec<Stream>,
    pub base: Vec<(usize, Work)>,
    /// The capacity of each node, in standard servers.
    pub sizes: Vec<f64>,
    pub settings: LoadSettings,
    pub peaks: Vec<Peak>,
    pub unresponsive_s: Option<f64>,
}

/// The requests of one service.
#[derive(Clone, Debug)]
pub struct Stream {
    /// The mean, without retries.
    pub rate_per_s: f64,
    pub timeout_s: Option<f64>,
    pub clients: Clients,
    pub stages: Vec<Stage>,
}

/// One tier of a stream.
#[derive(Clone, Debug)]
pub struct Stage {
    pub on: usize,
    /// The number of nodes that can ever be in `on`.
    pub pool: usize,
    /// At the mean rate.
    pub work: Work,
    pub each: Option<(usize, Work)>,
    /// The set of a look-aside cache.
    pub cache: Option<usize>,
    /// The set of silent servers whose requests are redispatched, and the wait before that in seconds.
    pub redispatched: Option<(usize, f64)>,
    pub places: Option<u32>,
    /// Calls that a standard server works on at a time.
    pub workers: f64,
    pub serving: Serving,
}

/// What the load depends on besides the state of the cluster and the hour.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Regime {
    /// The bits of the factor of the peaks that are under way.
    pub surge: u64,
    /// Whether queues are followed through time, so that they need not be in a steady state.
    pub is_followed: bool,
    pub streams: Vec<StreamRegime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StreamRegime {
    /// The nodes whose queue is so long that every attempt times out, in ascending order.
    pub stalled: Vec<usize>,
    /// Whether the operator sheds load.
    pub is_shedding: bool,
    pub stages: Vec<StageRegime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StageRegime {
    /// Servers that autoscaling has added, where queues are followed; see [`Stage::added`].
    pub added: u32,
    /// The added servers that are not stalled although a node of the tier is.
    pub fresh: u32,
    /// The nodes whose cache is not warm, each with the steps that remain.
    pub cold: Vec<(usize, u8)>,
}

impl Stream {
    /// How long a request outlasts an outage, in seconds; `None` if it fails at once.
    pub fn patience_s(&self) -> Option<f64> {
        let patience_s = self.clients.retry.patience_s(self.timeout_s.unwrap_or(0.0));
        (self.timeout_s.is_some() || patience_s > 0.0).then_some(patience_s)
    }

    /// Whether overload makes requests fail, instead of building a backlog.
    pub fn sheds_load(&self) -> bool {
        let is_bounded = self.stages.iter().all(|stage| stage.places.is_some());
        self.timeout_s.is_some() || self.clients.shed.is_some() || is_bounded
    }
}

impl Stage {
    /// The mean service time of a call, in seconds.
    pub fn service_s(&self, stream: &Stream) -> f64 {
        if stream.rate_per_s > 0.0 {
            self.work.cpu * self.workers / (stream.rate_per_s * self.serving.calls)
        } else {
            0.0
        }
    }

    /// The share of the calls that first wait for a silent server, and that wait in seconds.
    pub fn redispatch(&self, members: &Members) -> Option<(f64, f64)> {
        let (set, wait_s) = self.redispatched?;
        let [silent, serving] = [set, self.on].map(|set| members[set].len() as f64);
        (silent > 0.0).then(|| (silent / (silent + serving), wait_s))
    }

    /// The set whose members have a cache.
    pub fn caching(&self) -> usize {
        self.cache.unwrap_or(self.on)
    }

    /// The servers that autoscaling has added: in a static analysis, all that it may add.
    pub fn added(&self, members: &Members, state: &StageRegime, regime: &Regime) -> u32 {
        match self.serving.autoscale.filter(|_| !regime.is_followed) {
            Some(autoscale) => autoscale.max.saturating_sub(members[self.on].len() as u32),
            None => state.added,
        }
    }

    /// The weight of a node in the load balancer.
    pub fn weight(&self, size: f64) -> f64 {
        if self.serving.is_weighted { size } else { 1.0 }
    }

    /// The factor by which cold caches raise the work of a server.
    pub fn cold_factor(&self, node: usize, members: &Members, regime: &StageRegime) -> f64 {
        let Some(cold) = &self.serving.cold else {
            return 1.0;
        };
        let share = |(_, steps): &(usize, u8)| (f64::from(*steps) - 0.5) / f64::from(COLD_STEPS);
        let missing = match self.cache.map(|cache| members[cache].len()) {
            Some(0) => 1.0,
            Some(caches) => regime.cold.iter().map(share).sum::<f64>() / caches as f64,
            None => regime
                .cold
                .iter()
                .find(|entry| entry.0 == node)
                .map_or(0.0, share),
        };
        1.0 + (cold.factor - 1.0) * missing
    }
}

impl Workload {
    /// The regime of a static analysis: no backlog, warm caches, all the servers of autoscaling.
    pub fn at_rest(&self) -> Regime {
        let stage = |_: &Stage| StageRegime {
            added: 0,
            fresh: 0,
            cold: Vec::new(),
        };
        let stream = |stream: &Stream| StreamRegime {
            stalled: Vec::new(),
            is_shedding: false,
            stages: stream.stages.iter().map(stage).collect(),
        };
        Regime {
            surge: 1f64.to_bits(),
            is_followed: false,
            streams: self.streams.iter().map(stream).collect(),
        }
    }

    /// The utilisation that does not depend on the demand, by node.
    pub fn base_load(&self, members: &Members) -> Vec<Work> {
        let mut nodes = vec![Work::default(); self.sizes.len()];
        for (set, work) in &self.base {
            for &node in &members[*set] {
                nodes[node].add(work.times(1.0 / self.sizes[node]));
            }
        }
        nodes
    }

    /// Adds the utilisation by the first attempts of a stream at its mean rate to `nodes`.
    pub fn add_load(&self, stream: usize, members: &Members, regime: &Regime, nodes: &mut [Work]) {
        let stages = self.streams[stream].stages.iter();
        for (stage, state) in stages.zip(&regime.streams[stream].stages) {
            let weight = |node: &usize| stage.weight(self.sizes[*node]);
            let all = members[stage.on].iter().map(weight).sum::<f64>()
                + f64::from(stage.added(members, state, regime));
            let writes = stage.serving.writes;
            for &node in &members[stage.on] {
                let share = writes + (1.0 - writes) * weight(&node) / all;
                let mut work = stage.work.times(share / self.sizes[node]);
                work.cpu *= stage.cold_factor(node, members, state);
                nodes[node].add(work);
            }
            if let Some((each, work)) = stage.each {
                for &node in &members[each] {
                    nodes[node].add(work.times(1.0 / self.sizes[node]));
                }
            }
        }
    }
}
