//! The steady-state queues of one tier of a demand.
//!
//! Reference: Kleinrock, *Queueing Systems*, vols. 1 and 2 (1975, 1976).

use crate::estimate::queueing::Waiting;
use crate::estimate::response::Queue;
use crate::scenario::load::LoadSettings;
use crate::world::load::{NodeUsage, Resource};
use crate::world::workload::{Members, Stage, Stream};

/// Caps the utilisation of a queue that has not stalled yet, so that its delay exceeds the timeout
/// with a probability of at most `exp(-2 * UNSTALLED_MARGIN)`, about 2%.
const UNSTALLED_MARGIN: f64 = 2.0;

/// Steady-state results for the requests of one demand.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Flow {
    /// Requests per second.
    pub arrivals_per_s: f64,
    /// Fraction that fails because the queue is full or the request times out.
    pub lost: f64,
    /// Fraction that is served after waiting longer than the scenario's `slow`.
    pub late: f64,
    /// Mean wait of served requests at nodes that are not overloaded, in seconds.
    pub wait_s: f64,
    /// Requests per second by which the backlog grows, at nodes that are overloaded.
    pub growth_per_s: f64,
    /// Whether a node with an unbounded queue is at or above its capacity.
    pub is_endless: bool,
    /// Requests per second that could be served.
    pub capacity_per_s: f64,
}

impl Flow {
    /// Mean wait in seconds; infinite if the queue has no steady state.
    pub fn wait(&self) -> f64 {
        if self.is_endless {
            f64::INFINITY
        } else {
            self.wait_s
        }
    }

    /// Whether arrivals exceed capacity.
    pub(crate) fn is_overloaded(&self) -> bool {
        self.growth_per_s > 0.0 || exceeds(self.arrivals_per_s, self.capacity_per_s)
    }

    /// Fraction that is never served if this state persists.
    #[doc(hidden)]
    pub fn unserved(&self) -> f64 {
        if self.growth_per_s > 0.0 {
            self.lost + self.growth_per_s / self.arrivals_per_s
        } else {
            self.lost
        }
    }
}

/// Compares with a tolerance, so that rounding does not turn full load into overload.
pub(super) fn exceeds(arrivals_per_s: f64, capacity_per_s: f64) -> bool {
    arrivals_per_s > capacity_per_s * (1.0 + 1e-9)
}

/// A node that serves a tier.
#[derive(Clone, Copy, Debug)]
pub struct Server {
    pub node: usize,
    /// Its share of the calls. Servers that autoscaling has added are like the others.
    pub share: f64,
    /// The size of the pool, in servers like this one.
    pub peers: f64,
    pub workers: u32,
    /// The mean service time of this tier's calls, in seconds.
    pub service_s: f64,
    /// The mean service time of all calls that share its workers.
    pub mixed_s: f64,
    /// Whether its queue is so long that every attempt times out.
    pub is_stalled: bool,
}

impl Server {
    /// The queueing delay behind a full queue, in seconds.
    pub fn full_s(&self, stage: &Stage) -> f64 {
        let full_s = |places| f64::from(places) * self.mixed_s / f64::from(self.workers);
        stage.places.map_or(f64::INFINITY, full_s)
    }

    /// The queueing delay from which it works only for clients that have left, if that can happen.
    pub fn stall_s(&self, stream: &Stream, stage: &Stage) -> Option<f64> {
        let timeout_s = stream.timeout_s.filter(|_| stream.clients.wastes_work)?;
        let stall_s = (timeout_s - self.service_s).max(0.5 * timeout_s);
        (self.full_s(stage) > stall_s).then_some(stall_s)
    }
}

/// Servers of a tier that have equal queues.
#[derive(Clone, Copy, Debug)]
pub struct Group<'a> {
    /// The first of them.
    pub server: Server,
    pub count: usize,
    /// Their share of the calls.
    pub share: f64,
    pub utilisation: f64,
    /// While a queue is filling, its utilisation is lower than that of the servers.
    pub queue: Queue<'a>,
    /// `lost` includes the calls whose client has timed out.
    pub waiting: Waiting,
}

/// One tier in its steady state.
#[derive(Clone, Debug)]
pub struct SteadyTier<'a> {
    pub stage: &'a Stage,
    /// Counted in attempts of the demand, however many calls each makes.
    pub flow: Flow,
    pub groups: Vec<Group<'a>>,
    /// Whether a server that cancels nothing gets more than it can do, and so will stall.
    pub is_unstable: bool,
}

/// The traffic that reaches the tiers of a demand.
#[derive(Clone, Copy)]
pub(super) struct Offer<'a, 'b> {
    pub stream: &'a Stream,
    pub settings: &'a LoadSettings,
    pub members: &'a Members,
    /// The utilisation by the attempts of all demands at their mean rates.
    pub burden: &'b NodeUsage,
    /// Admitted attempts per second at the mean rate.
    pub rate_per_s: f64,
    /// The demand over its mean.
    pub factor: f64,
    /// Whether servers that will stall are described as they are until then.
    pub is_filling: bool,
}

impl<'a> Offer<'a, '_> {
    /// Solves a tier. `each` are the nodes that repeat the work of every call.
    pub fn solve(&self, stage: &'a Stage, servers: &[Server], each: &[usize]) -> SteadyTier<'a> {
        let mut tier = SteadyTier {
            stage,
            flow: Flow {
                arrivals_per_s: self.rate_per_s * self.factor,
                lost: f64::from(servers.is_empty()),
                ..Flow::default()
            },
            groups: Vec::new(),
            is_unstable: false,
        };
        let (mut waited, mut served) = (0.0, 0.0);
        for server in servers {
            let mut waiting = self.join_group(&mut tier, server);
            let flow = &mut tier.flow;
            let here = flow.arrivals_per_s * server.share;
            let capacity = self.capacity_per_s(server.node, server.share);
            flow.capacity_per_s += if server.is_stalled { 0.0 } else { capacity };
            let is_filling = self.is_filling && server.stall_s(self.stream, stage).is_some();
            let is_short = stage.work.cpu > 0.0 && exceeds(here, capacity) && !is_filling;
            if self.sheds_load(stage) && is_short {
                // The queue formulas shed base load too, but only requests can fail.
                waiting.lost = waiting.lost.max(1.0 - capacity / here);
                waiting.late = waiting.late.min(1.0 - waiting.lost);
            }
            if waiting.mean_s.is_finite() {
                flow.lost += waiting.lost * server.share;
                flow.late += waiting.late * server.share;
                waited += server.share * (1.0 - waiting.lost) * waiting.mean_s;
                served += server.share * (1.0 - waiting.lost);
            } else {
                flow.is_endless = true;
                flow.late += server.share;
                if exceeds(here, capacity) {
                    flow.growth_per_s += here - capacity;
                }
            }
        }
        if served > 0.0 {
            tier.flow.wait_s = waited / served;
        }
        if !servers.is_empty() && stage.each.is_some_and(|(_, work)| work.cpu > 0.0) {
            self.limit_by_replicas(stage, each, &mut tier.flow);
        }
        tier
    }

    fn sheds_load(&self, stage: &Stage) -> bool {
        self.stream.timeout_s.is_some() || stage.places.is_some()
    }

    /// Adds a server to the last group or a new one, and returns what its calls experience.
    fn join_group(&self, tier: &mut SteadyTier<'a>, server: &Server) -> Waiting {
        let (stream, stage) = (self.stream, tier.stage);
        let utilisation = self
            .burden
            .utilisation(server.node, Resource::Cpu, self.factor);
        let mut queue = Queue {
            workers: server.workers,
            utilisation,
            mixed_s: server.mixed_s,
            service_s: server.service_s,
            time: &stage.serving.time,
            discipline: self.settings.discipline,
            peers: server.peers,
            places: stage.places,
            patience_s: stream.timeout_s.filter(|_| !stream.clients.wastes_work),
        };
        let stall_s = server.stall_s(stream, stage);
        let will_stall = stall_s.is_some() && queue.utilisation >= 1.0 && !server.is_stalled;
        tier.is_unstable |= will_stall;
        if let Some(stall_s) = stall_s.filter(|_| self.is_filling) {
            let highest = 1.0 - UNSTALLED_MARGIN * queue.work_variance() / stall_s;
            queue.utilisation = queue.utilisation.min(highest.max(0.5));
        }
        if let Some(last) = tier.groups.last_mut()
            && (last.queue, last.utilisation) == (queue, utilisation)
            && last.server.is_stalled == server.is_stalled
        {
            last.count += 1;
            last.share += server.share;
            return last.waiting;
        }
        let waiting = if server.is_stalled || (will_stall && !self.is_filling) {
            Waiting {
                lost: 1.0,
                late: 0.0,
                mean_s: 0.0,
            }
        } else {
            self.waiting(stage, &queue)
        };
        tier.groups.push(Group {
            server: *server,
            count: 1,
            share: server.share,
            utilisation,
            queue,
            waiting,
        });
        waiting
    }

    fn waiting(&self, stage: &Stage, queue: &Queue<'_>) -> Waiting {
        let slow_s = self.settings.slow.seconds();
        let all = queue.waiting(slow_s);
        let Some(timeout_s) = self.stream.timeout_s else {
            return all;
        };
        let too_slow = if queue.patience_s.is_some() {
            queue.overrun(timeout_s)
        } else {
            queue.slower_than(timeout_s)
        };
        // A redispatched call has less time left. One with none has already failed at the balancer.
        let redispatch = stage
            .redispatch(self.members)
            .filter(|(_, wait_s)| *wait_s < timeout_s);
        let delayed = redispatch.map_or(0.0, |(share, wait_s)| {
            share * (queue.slower_than(timeout_s - wait_s) - queue.slower_than(timeout_s))
        });
        let abandoned = (1.0 - all.lost) * (too_slow + delayed).min(1.0);
        Waiting {
            lost: all.lost + abandoned,
            late: (all.late - abandoned).max(0.0),
            mean_s: all.mean_s.min(timeout_s),
        }
    }

    /// The slowest of the nodes that repeat the work of every call limits the throughput.
    fn limit_by_replicas(&self, stage: &Stage, each: &[usize], flow: &mut Flow) {
        let slowest = each
            .iter()
            .map(|node| self.capacity_per_s(*node, 1.0))
            .fold(f64::INFINITY, f64::min);
        flow.capacity_per_s = flow.capacity_per_s.min(slowest);
        if !exceeds(flow.arrivals_per_s, slowest) {
            return;
        }
        let excess = flow.arrivals_per_s - slowest;
        if self.sheds_load(stage) {
            flow.lost = flow.lost.max(excess / flow.arrivals_per_s);
            flow.late = flow.late.min(1.0 - flow.lost);
        } else {
            flow.growth_per_s = flow.growth_per_s.max(excess);
            (flow.is_endless, flow.late) = (true, 1.0);
        }
    }

    /// Attempts per second that a node with this share of them could serve, if all its demands grew
    /// in proportion.
    fn capacity_per_s(&self, node: usize, share: f64) -> f64 {
        let work = self.burden.demand[node].cpu;
        if work > 0.0 {
            self.rate_per_s * share * (1.0 - self.burden.base[node].cpu).max(0.0) / work
        } else {
            f64::INFINITY
        }
    }
}
