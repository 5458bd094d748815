//! Failovers that do not work, for services without a coverage of their own.
//!
//! A service needs some nodes of a set: the holder of a virtual IP, the members of a quorum. When a
//! fault strikes one of them while another node could go on, the failover fails with the given
//! probability times the lost share of the set. That share is 1 for a primary. In a symmetric
//! cluster it is the share of the clients that the node served, so that the expected downtime is
//! that of those clients and does not grow with the size of the cluster.
//!
//! After a failed failover the service is down while the node is out of the set, until the node is
//! healthy again or an operator intervenes. It is therefore never worse than having no other node.
//! Work of a maintenance task is a switchover, which always succeeds.

use crate::automaton::evaluate::Set;
use crate::automaton::{
    Automaton, Command, Delay, Mark, NodeSet, Probability, Registry, SetId, Step, Timer, TimerClass,
};
use crate::scenario::environment::Failover;
use crate::sort::Sort;
use crate::world::sets::union_of;
use crate::world::step::StepExt;

/// The prefix makes its timers share the messages of a coverage.
const NAME: &str = "coverage.failover";

/// A set of nodes that replace each other.
struct Pool<const W: usize> {
    of: Set<W>,
    domain: NodeSet<W>,
    /// The last value of `of`.
    seen: SetId,
    /// Unhealthy nodes whose failover fails.
    failed: SetId,
}

/// The failovers of all services.
pub(crate) struct Failovers<const W: usize> {
    pools: Vec<Pool<W>>,
    /// For each service, its signal of failed failovers and its pools.
    services: Vec<(SetId, Vec<usize>)>,
    healthy: Set<W>,
    was_healthy: SetId,
    /// Nodes under maintenance.
    planned: Vec<SetId>,
    fails: Probability,
    intervenes: Delay,
    intervention: Timer,
    /// Never expires: it tells whether random events are enabled.
    luck: Timer,
    /// Not empty once a script has asked for the next failover to fail.
    must_fail: SetId,
}

impl<const W: usize> Failovers<W> {
    pub fn new(
        registry: &mut Registry<W>,
        spec: &Failover,
        healthy: Set<W>,
        planned: Vec<SetId>,
    ) -> Self {
        Failovers {
            pools: Vec::new(),
            services: Vec::new(),
            healthy,
            was_healthy: registry.private_set(&format!("{NAME}.was_healthy")),
            planned,
            fails: registry.probability(1.0 - spec.works),
            intervenes: registry.delay(&spec.intervenes),
            intervention: registry.timer(NAME, "intervention", TimerClass::Chance),
            luck: registry.timer(NAME, "luck", TimerClass::Chance),
            must_fail: registry.private_set(&format!("{NAME}.must_fail")),
        }
    }

    /// Watches the sets of one service. The signal `name` keeps the service down.
    pub fn watch(&mut self, registry: &mut Registry<W>, name: &str, sets: Vec<Set<W>>) {
        let mut nodes = NodeSet::EMPTY;
        let first = self.pools.len();
        for of in sets {
            let index = self.pools.len();
            let domain = of.domain(registry);
            nodes |= domain;
            self.pools.push(Pool {
                of,
                domain,
                seen: registry.private_set(&format!("{NAME}.seen{index}")),
                failed: registry.private_set(&format!("{NAME}.failed{index}")),
            });
        }
        let signal = registry.signal(name, nodes);
        self.services
            .push((signal, (first..self.pools.len()).collect()));
    }

    /// One draw decides for all pools, so that services which depend on the same nodes fail together.
    fn decide(&self, lost: NodeSet<W>, healthy: NodeSet<W>, step: &mut Step<'_, W>) {
        let lost_share = |pool: &Pool<W>| {
            let seen = step.get(pool.seen);
            if self.fails.value > 0.0 && seen.intersects(lost) && healthy.intersects(pool.domain) {
                (seen & lost).len() as f64 / seen.len() as f64
            } else {
                0.0
            }
        };
        let shares: Vec<f64> = self.pools.iter().map(lost_share).collect();
        let mut levels: Vec<f64> = shares
            .iter()
            .copied()
            .filter(|share| *share > 0.0)
            .collect();
        levels.order_by(|a, b| b.total_cmp(a));
        levels.dedup();
        let must_fail = !step.get(self.must_fail).is_empty();
        if levels.is_empty() || !(must_fail || step.chance_has_a_say(self.luck)) {
            return;
        }
        step.put_private(self.must_fail, NodeSet::EMPTY);
        // Each draw is conditional on the one before, so a pool fails with exactly its own risk.
        let mut above = None;
        for level in levels {
            let fails = match above {
                _ if must_fail => true,
                None => step.happens(self.fails.times(level)),
                Some(above) => step.chance(level / above),
            };
            if !fails {
                return;
            }
            above = Some(level);
            for (pool, _) in self
                .pools
                .iter()
                .zip(&shares)
                .filter(|(_, share)| **share == level)
            {
                step.insert_all_private(pool.failed, step.get(pool.seen) & lost);
            }
        }
    }

    fn remember(&self, healthy: NodeSet<W>, step: &mut Step<'_, W>) {
        step.put_private(self.was_healthy, healthy);
        for pool in &self.pools {
            step.put_private(pool.seen, step.value(&pool.of));
            step.remove_all_private(pool.failed, healthy);
        }
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let mut is_down = false;
        for (signal, pools) in &self.services {
            let pools = pools.iter().map(|index| &self.pools[*index]);
            let missing = union_of(pools, |pool| step.get(pool.failed) - step.get(pool.seen));
            is_down |= !missing.is_empty();
            step.put(*signal, missing);
        }
        match (is_down, step.is_armed(self.intervention)) {
            (true, false) => step.arm(self.intervention, self.intervenes),
            (false, true) => step.cancel(self.intervention),
            _ => {}
        }
    }
}

impl<const W: usize> Automaton<W> for Failovers<W> {
    fn name(&self) -> &str {
        NAME
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = self.planned.clone();
        self.healthy.signals(&mut reads);
        for pool in &self.pools {
            pool.of.signals(&mut reads);
        }
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.remember(step.value(&self.healthy), step);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let healthy = step.value(&self.healthy);
        let lost = step.get(self.was_healthy) - healthy;
        let lost = self
            .planned
            .iter()
            .fold(lost, |lost, id| lost - step.get(*id));
        if !lost.is_empty() {
            self.decide(lost, healthy, step);
        }
        self.remember(healthy, step);
        self.publish(step);
    }

    fn fire(&self, _: Timer, step: &mut Step<'_, W>) {
        for pool in &self.pools {
            step.put_private(pool.failed, NodeSet::EMPTY);
        }
        // A recovery by an operator is not counted as a failover.
        step.mark(Mark::Return);
        self.publish(step);
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command.action_for(NAME), Some(("fail_next", _)))
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if self.hears(command) {
            step.put_private(self.must_fail, NodeSet::of_indices(&[0]));
        }
    }

    fn actions(&self) -> &[&'static str] {
        &["fail_next"]
    }
}
