//! The node lifecycle controller: which nodes are Ready, and whose pods are to be evicted.

use super::Cluster;
use super::zones::Zones;
use crate::automaton::{Delay, Nanos, NodeSet, Reason, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::sets::union_of;
use crate::world::step::StepExt;
use quorate_core::variables;

pub struct Lifecycle<const W: usize> {
    nodes: NodeSet<W>,
    zones: Vec<NodeSet<W>>,
    ready: SetId,
    grace: Nanos,
    renewal: Nanos,
    period: Nanos,
    unhealthy_share: f64,
    /// A zone with more nodes is large.
    small_size: usize,
    /// Between two taints in a healthy zone, and in a large unhealthy one; none: no taints.
    normal_pause: Option<Nanos>,
    secondary_pause: Option<Nanos>,
    vars: Variables,
}

variables! {
    struct Variables {
        /// Nodes of which the present controller has seen a renewal.
        heard: SetId,
        /// Nodes whose grace period is over: the controller finds them in its next pass.
        overdue: SetId,
        /// NotReady nodes that wait for their taint.
        queued: SetId,
        tainted: SetId,
        grace: Waits,
        monitor: Timer,
        heartbeat: Waits,
        eviction_rate: Waits,
    }
}

impl<const W: usize> Lifecycle<W> {
    pub fn new(
        ctx: &ProtocolContext<'_>,
        ready: SetId,
        zones: &Zones<W>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let pause = |path| {
            params
                .rate(path)
                .map(|rate| (rate > 0.0).then(|| Nanos::from_seconds(1.0 / rate)))
        };
        Ok(Lifecycle {
            nodes: registry.set_info(ready).domain,
            zones: zones.groups.clone(),
            ready,
            grace: params.positive_duration("node_monitor_grace_period")?,
            renewal: params.positive_duration("node_lease_renewal")?,
            period: params.positive_duration("node_monitor_period")?,
            unhealthy_share: params.share("unhealthy_zone_threshold")?,
            small_size: params.integer("large_cluster_size_threshold", 0, 1_000_000)? as usize,
            normal_pause: pause("node_eviction_rate")?,
            secondary_pause: pause("secondary_node_eviction_rate")?,
            vars: Variables::register(ctx.name, registry),
        })
    }

    pub fn tainted(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.tainted)
    }

    /// The time from one taint to the next in a zone.
    fn pause(&self, zone: NodeSet<W>, ready: NodeSet<W>) -> Option<Nanos> {
        let (lost, all) = ((zone - ready).len(), zone.len());
        let is_unhealthy = lost > 2 && lost as f64 >= self.unhealthy_share * all as f64;
        if ready.is_empty() {
            None
        } else if is_unhealthy && lost < all {
            self.secondary_pause.filter(|_| all > self.small_size)
        } else {
            self.normal_pause
        }
    }

    /// The zones, without the nodes that have been deleted.
    fn zones(&self, cluster: &Cluster<W>) -> impl Iterator<Item = NodeSet<W>> {
        self.zones.iter().map(|zone| *zone - cluster.deleted)
    }

    pub fn reconcile(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let (vars, lost) = (&self.vars, self.nodes - cluster.ready);
        let heard = ((step.get(vars.heard) | cluster.connected) - lost).when(cluster.has_leader);
        step.put(vars.heard, heard);
        let silent = (cluster.ready - cluster.connected).when(cluster.has_leader);
        step.retain(vars.overdue, silent);
        // The controller counts from the pass in which it saw the last renewal.
        let grace = |node, _: &Step<'_, W>| {
            if heard.contains(node) {
                Delay::after(self.grace.since(self.renewal), self.renewal + self.period)
            } else {
                Delay::Fixed(self.grace)
            }
        };
        vars.grace
            .keep_each(silent - step.get(vars.overdue), &grace, step);
        vars.heartbeat
            .keep(lost & cluster.connected, Delay::phase(self.renewal), step);

        let lost = lost - cluster.deleted;
        step.retain(vars.tainted, lost.when(!cluster.ready.is_empty()));
        step.retain(vars.queued, lost.when(cluster.has_leader));
        if cluster.is_controlled && !step.get(vars.queued).is_empty() {
            self.taint(cluster, step);
        }
        let unseen = step.get(vars.overdue) | (lost - step.get(vars.queued) - self.tainted(step));
        let has_work = !unseen.is_empty() && cluster.is_controlled;
        step.arm_while(vars.monitor, has_work, Delay::phase(self.period));
    }

    /// Taints the next node of each zone whose rate limit allows it.
    fn taint(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        for zone in &self.zones {
            let limiting = vars.eviction_rate.nodes(step);
            if let Some(pause) = self.pause(*zone - cluster.deleted, cluster.ready)
                && !limiting.intersects(*zone)
            {
                let next = (step.get(vars.queued) & *zone).at_most(1);
                step.remove_all(vars.queued, next);
                step.insert_all(vars.tainted, next);
                vars.eviction_rate
                    .keep(limiting | next, Delay::Fixed(pause), step);
            }
        }
    }

    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.vars;
        if let Some(node) = vars.grace.over(timer, step) {
            step.insert(vars.overdue, node);
        } else if let Some(node) = vars.heartbeat.over(timer, step) {
            step.insert(self.ready, node);
        } else if timer == vars.monitor {
            // A pass queues the nodes that were already NotReady when it began.
            let lost = self.nodes - step.get(self.ready);
            step.put(vars.queued, lost - self.tainted(step));
            step.remove_all(self.ready, step.get(vars.overdue));
            step.arm(vars.monitor, Delay::Fixed(self.period));
        } else {
            vars.eviction_rate.over(timer, step);
        }
    }

    /// The NotReady nodes of a zone whose pods are not evicted.
    fn spared_in(&self, zone: NodeSet<W>, cluster: &Cluster<W>) -> NodeSet<W> {
        let untainted = zone - cluster.ready - cluster.tainted;
        untainted.when(!untainted.is_empty() && self.pause(zone, cluster.ready).is_none())
    }

    /// The NotReady nodes of all zones whose pods are not evicted.
    pub fn spared(&self, cluster: &Cluster<W>) -> NodeSet<W> {
        let zones = self.zones(cluster);
        union_of(zones, |zone| self.spared_in(zone, cluster))
    }

    pub fn explain(&self, cluster: &Cluster<W>) -> Vec<Reason<'_, W>> {
        let spared = self.spared(cluster);
        if spared.is_empty() {
            return Vec::new();
        } else if cluster.ready.is_empty() {
            return vec![Reason::keyed("kubernetes.full_disruption", spared)];
        } else if self.normal_pause.is_none() {
            return vec![Reason::keyed("kubernetes.eviction_disabled", spared)];
        }
        let stopped = self.zones(cluster).filter(|zone| zone.intersects(spared));
        let reason = |zone: NodeSet<W>| {
            match self.zones.len() {
                1 => Reason::keyed("kubernetes.eviction_stopped", spared),
                _ => Reason::keyed("kubernetes.eviction_stopped_in_zone", zone & spared),
            }
            .with([(zone - cluster.ready).len(), zone.len()])
        };
        stopped.map(reason).collect()
    }
}
