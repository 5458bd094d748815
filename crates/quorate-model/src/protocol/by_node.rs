//! A parameter that is one number for all members, a list in their order, or a table by
//! node name.

use super::ProtocolContext;
use crate::automaton::{Node, Registry};
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader;

/// Reads integers from 0 to `high`, indexed by node. The default is 1.
pub fn numbers<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    path: &str,
    members: &[Node],
    high: i64,
) -> Result<Vec<u64>> {
    numbers_or(ctx, registry, path, members, high, 1)
}

/// Like [`numbers`], with the given default.
pub fn numbers_or<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    path: &str,
    members: &[Node],
    high: i64,
    default: u64,
) -> Result<Vec<u64>> {
    let number = |item: &Item| reader::integer(item, 0, high).map(|n| n as u64);
    values(ctx, registry, path, members, default, number)
}

/// Like [`numbers_or`], with `number` as the parser of each value.
pub(crate) fn values<const W: usize, T: Copy>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
    path: &str,
    members: &[Node],
    default: T,
    number: impl Fn(&Item) -> Result<T>,
) -> Result<Vec<T>> {
    let item = ctx.parameters.item(path);
    let mut numbers = vec![default; registry.nodes()];
    match &item.value {
        Value::Array(list) => {
            if list.len() != members.len() {
                let message = format!(
                    "`{path}` lists {} numbers for {} members",
                    list.len(),
                    members.len()
                );
                return Err(ctx.parameters.error(path, message));
            }
            for (node, item) in members.iter().zip(list) {
                numbers[node.index()] = number(item)?;
            }
        }
        Value::Table(table) => {
            for entry in &table.entries {
                let is_named = |node: &Node| registry.node_name(*node) == entry.key;
                let node = members.iter().copied().find(is_named).ok_or_else(|| {
                    let names = members
                        .iter()
                        .map(|node| registry.node_name(*node).to_owned());
                    let message = format!("`{}` has no member `{}`", ctx.name, entry.key);
                    ScenarioError::at(&entry.key_origin, message, "unknown member")
                        .maybe_help(suggestion(&entry.key, names))
                })?;
                numbers[node.index()] = number(&entry.item)?;
            }
        }
        _ => numbers.fill(number(item)?),
    }
    Ok(numbers)
}
