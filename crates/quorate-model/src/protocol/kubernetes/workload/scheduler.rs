//! The choice of a node for one pod.

use super::super::zones::Zones;
use super::pods::Pods;
use crate::automaton::{Node, NodeSet, Step};
use crate::world::sets::union_of;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Topology {
    Hostname,
    Zone,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum AntiAffinity {
    Required,
    Preferred,
    None,
}

/// A topology spread constraint.
#[derive(Clone, Copy)]
pub struct Spread {
    pub max_skew: u64,
    pub topology: Topology,
    pub is_required: bool,
    pub honors_taints: bool,
}

/// The filter that leaves no node.
#[derive(Clone, Copy)]
pub enum Obstacle {
    NoNode,
    Volume,
    AntiAffinity,
    Skew,
}

/// What the scheduler knows.
#[derive(Clone, Copy)]
pub struct View<const W: usize> {
    /// Nodes that accept pods.
    pub open: NodeSet<W>,
    pub deleted: NodeSet<W>,
    pub bound: Pods,
    pub terminating: NodeSet<W>,
}

pub struct Scheduler<const W: usize> {
    pub nodes: NodeSet<W>,
    pub zones: Zones<W>,
    pub per_node: u64,
    pub anti_affinity: AntiAffinity,
    pub anti_affinity_key: Topology,
    pub spread: Option<Spread>,
}

impl<const W: usize> Scheduler<W> {
    /// Replaces all rules with that of a DaemonSet.
    pub fn one_per_node(&mut self) {
        (self.anti_affinity, self.anti_affinity_key) = (AntiAffinity::Required, Topology::Hostname);
        self.spread = None;
    }

    /// Whether a pod excludes all others from its zone, even while it is terminating.
    pub fn reserves_zones(&self) -> bool {
        self.anti_affinity == AntiAffinity::Required && self.anti_affinity_key == Topology::Zone
    }

    /// The nodes that share a node's label; none if it lacks the label.
    fn domain(&self, topology: Topology, node: Node) -> NodeSet<W> {
        match topology {
            Topology::Hostname => NodeSet::single(node),
            Topology::Zone => self.zones.of(node) & self.zones.labelled,
        }
    }

    /// The best node for a pod whose volume can be used on `usable`.
    pub fn choose(
        &self,
        usable: NodeSet<W>,
        view: View<W>,
        step: &Step<'_, W>,
    ) -> Result<Node, Obstacle> {
        let non_empty = |nodes: NodeSet<W>, obstacle| {
            if nodes.is_empty() {
                Err(obstacle)
            } else {
                Ok(nodes)
            }
        };
        let has_room = |node| view.bound.on(node, step) < self.per_node;
        let mut free = non_empty((view.open & self.nodes).filter(has_room), Obstacle::NoNode)?;
        free = non_empty(free & usable, Obstacle::Volume)?;
        if self.anti_affinity == AntiAffinity::Required {
            let taken = view.bound.hosts(step) | view.terminating;
            let is_apart = |node| !self.domain(self.anti_affinity_key, node).intersects(taken);
            free = non_empty(free.filter(is_apart), Obstacle::AntiAffinity)?;
        }
        if let Some(spread) = self.spread.filter(|spread| spread.is_required) {
            free = non_empty(free & self.within(spread, view, step), Obstacle::Skew)?;
        }
        self.best(free, view.bound, step).ok_or(Obstacle::NoNode)
    }

    /// The nodes on which one more pod keeps the skew within its limit. Unless taints are honored,
    /// a failed zone counts as one with few pods.
    fn within(&self, spread: Spread, view: View<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let counted = if spread.honors_taints {
            self.nodes & view.open
        } else {
            self.nodes - view.deleted
        };
        let mut domains: Vec<NodeSet<W>> = match spread.topology {
            Topology::Hostname => counted.iter().map(NodeSet::single).collect(),
            Topology::Zone => {
                let zones = self.zones.groups.iter();
                zones
                    .map(|zone| *zone & counted & self.zones.labelled)
                    .collect()
            }
        };
        domains.retain(|domain| !domain.is_empty());
        let pods = |domain: &NodeSet<W>| view.bound.among(*domain, step);
        let min_pods = domains.iter().map(pods).min().unwrap_or(0);
        domains.retain(|domain| pods(domain) < min_pods + spread.max_skew);
        union_of(&domains, |domain| *domain)
    }

    /// The first node with the best score.
    fn best(&self, free: NodeSet<W>, bound: Pods, step: &Step<'_, W>) -> Option<Node> {
        // The scheduler weights a pod by the logarithm of the number of domains.
        let weight = |domains: usize| (1e6 * libm::log(domains as f64 + 2.0)) as u64;
        let zones = self
            .zones
            .groups
            .iter()
            .filter(|zone| zone.intersects(free));
        let (per_node, per_zone) = (weight(free.len()), weight(zones.clone().count()));
        let prefers = self.anti_affinity == AntiAffinity::Preferred;
        let scores = zones.flat_map(|zone| {
            let in_zone = bound.among(*zone & self.zones.labelled, step);
            (*zone & free).iter().map(move |node| {
                let on_node = bound.on(node, step);
                let affinity =
                    u64::from(prefers && self.anti_affinity_key == Topology::Zone) * in_zone;
                let soft = self.spread.filter(|spread| !spread.is_required);
                let skew = soft.map_or(0, |spread| match spread.topology {
                    Topology::Hostname => on_node,
                    Topology::Zone if self.zones.labelled.contains(node) => in_zone,
                    Topology::Zone => u64::MAX,
                });
                // A constraint of the pod replaces the default ones.
                let default = match (self.anti_affinity, self.spread) {
                    (AntiAffinity::None, _) => 0,
                    (_, Some(_)) => on_node,
                    (_, None) => on_node * per_node + in_zone * per_zone,
                };
                ((affinity, skew, default, node.index()), node)
            })
        });
        scores.min_by_key(|(score, _)| *score).map(|(_, node)| node)
    }
}
