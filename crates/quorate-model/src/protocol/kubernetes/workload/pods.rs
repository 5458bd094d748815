//! Pods as a number for each node.

use crate::automaton::variables::Variable;
use crate::automaton::{Counters, Node, NodeSet, Registry, SetId, Step};

/// How many pods each node has in some condition.
#[derive(Clone, Copy)]
pub struct Pods {
    counts: Counters,
    hosts: SetId,
}

impl Variable for Pods {
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        Pods {
            counts: Variable::register(instance, what, registry),
            hosts: Variable::register(instance, what, registry),
        }
    }
}

impl Pods {
    /// The nodes that have any.
    pub fn hosts<const W: usize>(self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.hosts)
    }

    pub fn on<const W: usize>(self, node: Node, step: &Step<'_, W>) -> u64 {
        step.count(self.counts.at(node))
    }

    pub fn among<const W: usize>(self, nodes: NodeSet<W>, step: &Step<'_, W>) -> u64 {
        let hosts = nodes & self.hosts(step);
        hosts.iter().map(|node| self.on(node, step)).sum()
    }

    pub fn total<const W: usize>(self, step: &Step<'_, W>) -> u64 {
        self.among(self.hosts(step), step)
    }

    pub fn put<const W: usize>(self, node: Node, count: u64, step: &mut Step<'_, W>) {
        step.set_count(self.counts.at(node), count);
        step.assign(self.hosts, node, count > 0);
    }

    pub fn limit<const W: usize>(self, node: Node, max: u64, step: &mut Step<'_, W>) {
        if self.on(node, step) > max {
            self.put(node, max, step);
        }
    }

    pub fn clear<const W: usize>(self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & self.hosts(step) {
            self.put(node, 0, step);
        }
    }

    pub fn copy<const W: usize>(self, from: Pods, step: &mut Step<'_, W>) {
        for node in self.hosts(step) | from.hosts(step) {
            self.put(node, from.on(node, step), step);
        }
    }
}
