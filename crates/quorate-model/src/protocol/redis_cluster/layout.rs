//! Which instance runs where, and which process it is.

use crate::automaton::{Node, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::document::Value;
use crate::scenario::error::Result;
use crate::scenario::reader;
use crate::world::process::ProcessSignals;

/// The model keeps state for every pair of instances, and gossip peers in a `u64` mask.
pub const MAX_INSTANCES: usize = 64;

/// One redis-server: where it runs, its process, and the shard that it begins with.
pub struct Instance {
    pub node: Node,
    pub process: ProcessSignals,
    pub shard: usize,
}

/// The instances, masters first: the first `shards` of them own the slots.
pub struct Layout {
    pub instances: Vec<Instance>,
    pub shards: usize,
    /// Whether each instance runs on the node with the same index.
    pub in_order: bool,
}

impl Layout {
    /// Reads `masters`, `replicas` and `process`.
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &Registry<W>,
    ) -> Result<Layout> {
        let mut homes = masters(ctx, registry)?;
        let shards = homes.len();
        let mut shard_of: Vec<usize> = (0..shards).collect();
        for (node, shard) in replicas(ctx, registry, &homes)? {
            homes.push(node);
            shard_of.push(shard);
        }
        if homes.len() > MAX_INSTANCES {
            let message = format!(
                "{} instances; at most {MAX_INSTANCES} can be modelled",
                homes.len()
            );
            return Err(ctx.parameters.error("masters", message));
        }
        let processes = processes(ctx)?;
        let mut placed = vec![0; registry.nodes()];
        let mut instances = Vec::with_capacity(homes.len());
        for (node, shard) in homes.into_iter().zip(shard_of) {
            let nth = placed[node.index()];
            placed[node.index()] += 1;
            let process = process_of(ctx, registry, &processes, node, nth)?;
            instances.push(Instance {
                node,
                process,
                shard,
            });
        }
        let in_order = instances
            .iter()
            .enumerate()
            .all(|(index, instance)| instance.node.index() == index);
        Ok(Layout {
            instances,
            shards,
            in_order,
        })
    }

    /// The nodes with at least one instance.
    pub fn nodes<const W: usize>(&self) -> NodeSet<W> {
        self.instances
            .iter()
            .map(|instance| instance.node)
            .collect()
    }
}

/// The nodes of the masters: every member, the first N, or those named.
fn masters<const W: usize>(ctx: &ProtocolContext<'_>, registry: &Registry<W>) -> Result<Vec<Node>> {
    const PATH: &str = "masters";
    let item = ctx.parameters.item(PATH);
    let nodes = match &item.value {
        Value::Array(list) if list.is_empty() => ctx.nodes.clone(),
        Value::Array(list) => list
            .iter()
            .map(|item| ctx.member_named(reader::text(item)?, &item.origin, registry))
            .collect::<Result<Vec<_>>>()?,
        _ => {
            let count = reader::integer(item, 1, ctx.nodes.len().max(1) as i64)?;
            ctx.nodes[..count as usize].to_vec()
        }
    };
    if nodes.is_empty() {
        return Err(ctx.parameters.error(PATH, "a cluster needs a master"));
    }
    Ok(nodes)
}

/// (node, shard) for each replica, in the order of the table.
fn replicas<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    homes: &[Node],
) -> Result<Vec<(Node, usize)>> {
    const PATH: &str = "replicas";
    let item = ctx.parameters.item(PATH);
    let Value::Table(table) = &item.value else {
        return Err(ctx
            .parameters
            .error(PATH, "replicas must be a table with an entry for each node")
            .help("write { server2 = \"server1\", server3 = [\"server1\", \"server2\"] }"));
    };
    let mut replicas = Vec::new();
    let per_master = ctx
        .parameters
        .integer("cluster_replicas", 0, ctx.nodes.len() as i64 - 1)? as usize;
    if per_master > 0 && !table.entries.is_empty() {
        return Err(ctx
            .parameters
            .error(
                PATH,
                "`replicas` and `cluster_replicas` both place the replicas",
            )
            .help("keep one of them"));
    }
    for (shard, home) in homes.iter().enumerate() {
        let following = ctx
            .nodes
            .iter()
            .chain(&ctx.nodes)
            .skip_while(|node| *node != home)
            .skip(1);
        replicas.extend(following.take(per_master).map(|node| (*node, shard)));
    }
    for entry in &table.entries {
        let node = ctx.member_named(&entry.key, &entry.item.origin, registry)?;
        let masters = match &entry.item.value {
            Value::Array(list) => list.as_slice(),
            _ => std::slice::from_ref(&entry.item),
        };
        let mut mentioned = vec![0; registry.nodes()];
        for item in masters {
            let name = reader::text(item)?;
            let home = ctx.member_named(name, &item.origin, registry)?;
            // The second mention of a node means its second master.
            let nth = mentioned[home.index()];
            mentioned[home.index()] += 1;
            let shard = (0..homes.len()).filter(|i| homes[*i] == home).nth(nth);
            let Some(shard) = shard else {
                let message = if nth == 0 {
                    format!("`{name}` runs no master")
                } else {
                    format!("`{name}` runs only {nth} of the masters named here")
                };
                return Err(item.error(message, "no such master"));
            };
            replicas.push((node, shard));
        }
    }
    Ok(replicas)
}

/// One process for all instances of a node, or a list: one for each.
fn processes(ctx: &ProtocolContext<'_>) -> Result<Vec<(String, ProcessSignals)>> {
    const PATH: &str = "process";
    let item = ctx.parameters.item(PATH);
    let names = match &item.value {
        Value::Array(list) => list.as_slice(),
        _ => std::slice::from_ref(item),
    };
    if names.is_empty() {
        return Err(ctx.parameters.error(PATH, "an instance needs a process"));
    }
    names
        .iter()
        .map(|item| {
            let name = reader::text(item)?;
            match ctx.process_named(name) {
                Some(signals) => Ok((name.to_owned(), signals)),
                None => Err(ctx
                    .parameters
                    .error(PATH, format!("`{}` needs a process `{name}`", ctx.name))
                    .maybe_help(Some(format!(
                        "add [process.{name}], or name others with {PATH} = \"...\""
                    )))),
            }
        })
        .collect()
}

fn process_of<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    processes: &[(String, ProcessSignals)],
    node: Node,
    nth: usize,
) -> Result<ProcessSignals> {
    let index = if processes.len() == 1 { 0 } else { nth };
    let node_name = registry.node_name(node);
    let Some((name, signals)) = processes.get(index) else {
        let message = format!(
            "`{node_name}` runs more instances than there are processes ({})",
            processes.len()
        );
        return Err(ctx.parameters.error("process", message));
    };
    if registry.set_info(signals.works).domain.contains(node) {
        return Ok(*signals);
    }
    Err(ctx.parameters.error(
        "process",
        format!("the process `{name}` does not run on `{node_name}`, which has an instance"),
    ))
}
