//! The label `topology.kubernetes.io/zone` of each node.

use crate::automaton::{Node, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::document::Value;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader;

/// The nodes of a cluster by zone.
#[derive(Clone)]
pub struct Zones<const W: usize> {
    /// Each node is in exactly one. Nodes without a label form the last.
    pub groups: Vec<NodeSet<W>>,
    pub labelled: NodeSet<W>,
}

impl<const W: usize> Zones<W> {
    /// Reads the parameter `zones`.
    pub fn read(
        ctx: &ProtocolContext<'_>,
        nodes: NodeSet<W>,
        registry: &Registry<W>,
    ) -> Result<Self> {
        let item = ctx.parameters.item("zones");
        let mut sets = match &item.value {
            Value::Text(word) if word == "none" => Vec::new(),
            Value::Text(word) if word == "sites" => registry.sites().to_vec(),
            _ => {
                let names = reader::texts(item)?.into_iter();
                let sets = names.map(|(name, origin)| {
                    named(ctx, name, registry).ok_or_else(|| {
                        let groups = ctx.groups.iter().map(|group| group.name.clone());
                        let message = format!("there is no group, zone or node `{name}`");
                        let help = "write \"sites\", \"none\" or a list of groups, one per zone";
                        ScenarioError::at(origin, message, "unknown name")
                            .help(suggestion(name, groups).unwrap_or_else(|| help.to_owned()))
                    })
                });
                sets.collect::<Result<_>>()?
            }
        };
        // Sites can be nested, and the smallest one is the zone.
        sets.sort_by_key(|set| set.len());
        let (mut groups, mut labelled) = (Vec::new(), NodeSet::EMPTY);
        for set in sets {
            groups.push((set & nodes) - labelled);
            labelled |= set & nodes;
        }
        groups.push(nodes - labelled);
        groups.retain(|group| !group.is_empty());
        Ok(Zones { groups, labelled })
    }

    /// The nodes that share a zone with this one.
    pub fn of(&self, node: Node) -> NodeSet<W> {
        let zone = self.groups.iter().find(|group| group.contains(node));
        zone.copied().unwrap_or(NodeSet::EMPTY)
    }
}

fn named<const W: usize>(
    ctx: &ProtocolContext<'_>,
    name: &str,
    registry: &Registry<W>,
) -> Option<NodeSet<W>> {
    match ctx.groups.iter().find(|group| group.name == name) {
        Some(group) => Some(NodeSet::of_indices(&group.members)),
        None => registry.node_named(name).map(NodeSet::single),
    }
}
