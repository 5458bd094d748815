//! Synchronous commit: the standbys that a commit waits for.

use crate::automaton::{Node, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::scenario::nearest::suggestion;
use crate::scenario::standby_names::StandbyNames;

/// A commit is acknowledged when `count` of the replicas in `of` have it.
#[derive(Clone, Copy)]
pub struct Quorum<const W: usize> {
    pub count: usize,
    pub of: NodeSet<W>,
}

/// The parameter `synchronous_standby_names`.
pub struct Standbys {
    count: usize,
    is_quorum: bool,
    by_priority: Vec<Node>,
}

const PATH: &str = "synchronous_standby_names";

impl Standbys {
    pub fn read<const W: usize>(ctx: &ProtocolContext<'_>, registry: &Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let written = StandbyNames::parse(params.text(PATH)?).ok_or_else(|| {
            params.error(PATH, "this is not a valid list of standbys").help("write it as PostgreSQL does: \"ANY 1 (db2, db3)\", \"FIRST 1 (db2, db3)\" or \"*\"")
        })?;
        let mut by_priority = Vec::new();
        for name in &written.names {
            let matches =
                |node: &&Node| name == "*" || registry.node_name(**node).eq_ignore_ascii_case(name);
            let mut named: Vec<Node> = ctx.nodes.iter().filter(matches).copied().collect();
            if named.is_empty() {
                let names = ctx.member_names(registry);
                let message = format!("`{}` has no member `{name}`", ctx.name);
                return Err(params
                    .error(PATH, message)
                    .maybe_help(suggestion(name, names)));
            }
            named.retain(|node| !by_priority.contains(node));
            by_priority.extend(named);
        }
        Ok(Standbys {
            count: written.count,
            is_quorum: written.is_quorum,
            by_priority,
        })
    }

    /// The quorum of a primary that believes these replicas to be connected. With `FIRST`, a silent
    /// replica stays synchronous until its connection times out.
    pub fn quorum<const W: usize>(&self, connected: NodeSet<W>) -> Quorum<W> {
        let listed = self
            .by_priority
            .iter()
            .filter(|node| connected.contains(**node));
        let limit = if self.is_quorum {
            usize::MAX
        } else {
            self.count
        };
        Quorum {
            count: self.count,
            of: listed.take(limit).copied().collect(),
        }
    }
}
