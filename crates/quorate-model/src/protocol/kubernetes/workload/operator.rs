//! The only pod of a database operator. A failover takes minutes longer if it dies with the primary.

use super::{Cluster, Workload};
use crate::automaton::Step;
use crate::protocol::ProtocolContext;
use crate::scenario::expression::words;

/// Whether a system names the `signal` of a workload among its managers.
pub(super) fn is_operator(ctx: &ProtocolContext<'_>, signal: &str) -> bool {
    let managed = ctx
        .protocols
        .iter()
        .filter(|system| system.parameters.get("managers").is_some());
    let mut managers = managed.filter_map(|system| system.parameters.text_if_any("managers"));
    managers.any(|text| words(text).any(|span| &text[span] == signal))
}

impl<const W: usize> Workload<W> {
    pub(super) fn place_operator(&self, cluster: &Cluster<W>, step: &mut Step<'_, W>) {
        let Some(pod) = &self.operator else { return };
        let available = self.view(cluster, step).open
            & cluster.connected
            & cluster.answering
            & self.settings.scheduler.nodes;

        let host = self.hosts(step) & step.get(self.signals.serving) & available;
        if let Some(node) = pod.draw(available, cluster.is_controlled && !host.is_empty(), step) {
            for pods in [
                self.vars.bound,
                self.vars.listed,
                self.vars.running,
                self.vars.routed,
            ] {
                pods.clear(host, step);
                pods.put(node, 1, step);
            }
            self.route(self.settings.scheduler.nodes - cluster.up, cluster, step);
        }
    }
}
