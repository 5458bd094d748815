//! `vrrp_track_process`: the daemon hears at once from the kernel when a process ends or starts.
//! With a weight the priority changes, without one the node is in FAULT.

use crate::automaton::{Node, NodeSet, Step};
use crate::protocol::ProtocolContext;
use crate::protocol::optional_set::OptionalSet;
use crate::scenario::error::Result;

/// The processes that are watched, as the nodes where they run.
pub struct TrackedProcess<const W: usize> {
    pub ok: OptionalSet<W>,
    weight: i64,
}

impl<const W: usize> TrackedProcess<W> {
    pub fn read(ctx: &ProtocolContext<'_>, members: NodeSet<W>) -> Result<Self> {
        Ok(TrackedProcess {
            ok: OptionalSet::read(ctx, "track_process.ok", members)?,
            weight: ctx.parameters.integer("track_process.weight", -253, 253)?,
        })
    }

    /// What it adds to the priority of a node.
    #[inline]
    pub fn change(&self, node: Node, step: &Step<'_, W>) -> i64 {
        if self.weight == 0 || !self.ok.is_given() {
            return 0;
        }
        if self.ok.value(step).contains(node) {
            self.weight.max(0)
        } else {
            self.weight.min(0)
        }
    }

    /// The nodes that may take part, if a dead process means FAULT.
    pub fn needed(&self, step: &Step<'_, W>) -> Option<NodeSet<W>> {
        (self.ok.is_given() && self.weight == 0).then(|| self.ok.value(step))
    }
}
