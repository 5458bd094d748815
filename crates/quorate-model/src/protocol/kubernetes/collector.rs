//! The pod garbage collector, and the two ways in which it learns that a node is really off: the
//! out-of-service taint, and the deletion of the Node by a cloud provider.

use super::Cluster;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

pub struct Collector {
    out_of_service: SetId,
    /// Whether the taint releases pods and volumes, besides evicting.
    releases: bool,
    taint_removal: Delay,
    node_deletion: Option<Delay>,
    period: Nanos,
    quarantine: Nanos,
    vars: Variables,
}

variables! {
    struct Variables {
        /// Nodes whose instance the cloud provider has terminated.
        terminated: SetId,
        /// Nodes without a Node object.
        deleted: SetId,
        node_deletion: Waits,
        out_of_service_removal: Waits,
        pod_gc: Waits,
    }
}

impl Collector {
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        out_of_service: SetId,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        Ok(Collector {
            out_of_service,
            releases: params.flag("node_out_of_service_volume_detach")?,
            taint_removal: ctx.delay("out_of_service_removal", registry)?,
            node_deletion: ctx.delay_if_any("node_deletion", registry)?,
            period: params.positive_duration("pod_gc.period")?,
            quarantine: params.duration("pod_gc.quarantine")?,
            vars: Variables::register(ctx.name, registry),
        })
    }

    pub fn deleted<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.deleted)
    }

    /// The nodes whose taint releases their pods and volumes.
    pub fn released<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.out_of_service).when(self.releases)
    }

    pub fn update_nodes<const W: usize>(
        &self,
        nodes: NodeSet<W>,
        cluster: &Cluster<W>,
        step: &mut Step<'_, W>,
    ) {
        let vars = &self.vars;
        let back = cluster.out_of_service & cluster.ready & cluster.connected;
        vars.out_of_service_removal
            .keep(back, self.taint_removal, step);
        let Some(delay) = self.node_deletion else {
            return;
        };
        step.remove_all(vars.terminated, cluster.up);
        let terminated = step.get(vars.terminated);
        vars.node_deletion
            .keep(nodes - cluster.up - terminated, delay, step);
        let missing = (terminated - cluster.ready).when(cluster.is_controlled);
        step.put(
            vars.deleted,
            (cluster.deleted | missing) - cluster.connected,
        );
    }

    /// `hosts` have pods that were not evicted, and `terminating` have pods that were.
    pub fn update_pods<const W: usize>(
        &self,
        hosts: NodeSet<W>,
        terminating: NodeSet<W>,
        cluster: &Cluster<W>,
        step: &mut Step<'_, W>,
    ) {
        let orphaned = (hosts | terminating) & cluster.deleted;
        let garbage = orphaned | ((terminating & cluster.released) - cluster.ready);
        let delay = |node, _: &Step<'_, W>| {
            if orphaned.contains(node) {
                Delay::after(self.quarantine, self.period)
            } else {
                Delay::phase(self.period)
            }
        };
        let garbage = garbage.when(cluster.is_controlled);
        self.vars.pod_gc.keep_each(garbage, &delay, step);
    }

    /// Returns the node whose pods are to be deleted now, if there is one.
    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        let vars = &self.vars;
        if let Some(node) = vars.node_deletion.over(timer, step) {
            step.insert(vars.terminated, node);
        } else if let Some(node) = vars.out_of_service_removal.over(timer, step) {
            step.remove(self.out_of_service, node);
        }
        vars.pod_gc.over(timer, step)
    }
}
