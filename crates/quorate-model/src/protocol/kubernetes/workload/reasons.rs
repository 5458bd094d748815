//! Why pods of a workload are missing.

use super::ledger::{Phase, Pod};
use super::scheduler::Obstacle;
use super::settings::Volume;
use super::{Cluster, Workload};
use crate::automaton::{NodeSet, Reason, Step};

impl<const W: usize> Workload<W> {
    pub fn explain(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let (vars, serving) = (&self.vars, step.get(self.signals.serving));
        let alive = vars.bound.hosts(step) & cluster.answering;
        let failing = (alive & vars.running.hosts(step)) - self.passing.value(step);
        let unheard = alive - cluster.connected - serving - failing;
        let undetached = self.undetached(cluster, step);
        let plain = [
            Reason::keyed("kubernetes.kubelet_disconnected", unheard),
            Reason::keyed("kubernetes.probe_fails", failing),
            Reason::keyed("kubernetes.force_detach_disabled", undetached),
        ];
        let replacements = [
            self.explain_old_pods(cluster, step),
            self.explain_order(cluster, step),
            self.explain_scheduler(cluster, step),
        ];
        let all = replacements.into_iter().flatten();
        all.chain(plain.into_iter().filter(|reason| !reason.nodes.is_empty()))
            .map(|reason| reason.about(&self.name).only_for(&self.outputs))
            .collect()
    }

    fn explain_old_pods(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let old = self.blocking(cluster, step);
        let reason = if self.settings.volume == Volume::Local {
            Reason::keyed("kubernetes.local_volume", step.get(self.signals.stuck))
        } else if self.is_stateful() {
            Reason::keyed("kubernetes.stateful_set_waits", old)
        } else if self.settings.attaches() {
            Reason::keyed("kubernetes.volume_attached", old)
        } else {
            Reason::keyed("kubernetes.zone_reserved", old)
        };
        (!reason.nodes.is_empty()).then_some(reason)
    }

    fn explain_order(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let mut pods = self.ledger.pods(step).enumerate();
        let (ordinal, first) = pods.find(|(_, pod)| !self.is_ready(*pod, step))?;
        let is_starting = first.is_on(self.vars.start.nodes(step) & cluster.ready);
        let waits = pods.any(|(_, pod)| pod.phase == Phase::Missing);
        let nodes = first.node.map_or(NodeSet::EMPTY, NodeSet::single);
        (self.settings.is_ordered && waits && !is_starting)
            .then(|| Reason::keyed("kubernetes.ordered_ready", nodes).with([ordinal]))
    }

    fn explain_scheduler(&self, cluster: &Cluster<W>, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let pending = || {
            let pods = self.ledger.pods(step);
            pods.filter(|pod| pod.phase == Phase::Pending)
        };
        let count = if self.settings.has_identities() {
            pending().count()
        } else {
            self.unbound(step) as usize
        };
        if count == 0 || !cluster.is_controlled {
            return None;
        }
        let scheduler = &self.settings.scheduler;
        let usable = self.usable(pending().next().and_then(|pod: Pod| pod.node));
        let ready = scheduler.nodes & cluster.ready;
        let tainted = ready & usable & cluster.out_of_service;
        let reason = match scheduler.choose(usable, self.view(cluster, step), step) {
            Ok(_) => return None,
            Err(_) if !tainted.is_empty() => {
                Reason::keyed("kubernetes.still_out_of_service", tainted)
            }
            Err(Obstacle::Volume) if self.settings.volume == Volume::Local => return None,
            Err(Obstacle::Volume) => Reason::keyed("kubernetes.zonal_volume", usable),
            Err(Obstacle::AntiAffinity) if !self.is_daemon() => {
                Reason::keyed("kubernetes.anti_affinity", ready)
            }
            Err(Obstacle::Skew) => Reason::keyed("kubernetes.max_skew", ready),
            Err(_) => Reason::keyed("kubernetes.unschedulable", ready),
        };
        Some(reason.with([count]))
    }
}
