//! Which sets of voters are a quorum: a majority, or ZooKeeper's hierarchical quorum
//! (`QuorumHierarchical.containsQuorum`).

use crate::automaton::{Node, NodeSet, Registry};
use crate::protocol::{ProtocolContext, by_node};
use crate::scenario::error::Result;
use std::collections::BTreeMap;

pub(super) struct Quorum<const W: usize> {
    /// Empty for a simple majority.
    groups: Vec<NodeSet<W>>,
    weights: Vec<u64>,
}

impl<const W: usize> Quorum<W> {
    pub fn read(
        ctx: &ProtocolContext<'_>,
        voters: NodeSet<W>,
        registry: &Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        if !params.is_own("group") && !params.is_own("weight") {
            return Ok(Quorum {
                groups: Vec::new(),
                weights: Vec::new(),
            });
        }
        let numbers = |path| by_node::numbers(ctx, registry, path, &ctx.nodes, 1_000_000);
        let (group_of, weights) = (numbers("group")?, numbers("weight")?);
        if voters.iter().all(|node| weights[node.index()] == 0) {
            let error = params.error("weight", "every voter has the weight 0");
            return Err(error.help("give at least one voter a weight of 1 or more"));
        }
        let mut groups: BTreeMap<u64, Vec<Node>> = BTreeMap::new();
        for node in &ctx.nodes {
            groups
                .entry(group_of[node.index()])
                .or_default()
                .push(*node);
        }
        Ok(Quorum {
            groups: groups.into_values().map(NodeSet::from_iter).collect(),
            weights,
        })
    }

    pub fn is_hierarchical(&self) -> bool {
        !self.groups.is_empty()
    }

    pub fn weight(&self, node: Node) -> u64 {
        self.weights.get(node.index()).copied().unwrap_or(1)
    }

    pub fn is_met(&self, nodes: NodeSet<W>, voters: NodeSet<W>) -> bool {
        if self.is_hierarchical() {
            let (won, all) = self.groups_won(nodes, voters);
            2 * won > all
        } else {
            2 * (nodes & voters).len() > voters.len()
        }
    }

    /// The groups in which these nodes have most of the weight, and all groups that have any.
    pub fn groups_won(&self, nodes: NodeSet<W>, voters: NodeSet<W>) -> (usize, usize) {
        let weigh = |set: NodeSet<W>| {
            set.iter()
                .map(|node| self.weights[node.index()])
                .sum::<u64>()
        };
        let (mut won, mut all) = (0, 0);
        for group in &self.groups {
            let whole = weigh(*group & voters);
            all += usize::from(whole > 0);
            won += usize::from(2 * weigh(*group & voters & nodes) > whole);
        }
        (won, all)
    }
}
