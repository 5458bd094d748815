//! One process on several nodes, as seen over the network: it answers, refuses or is silent.

use super::ProtocolContext;
use crate::automaton::{Node, NodeSet, SetId, Step};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;

/// A process on the members of a protocol.
#[derive(Clone, Copy)]
pub struct Daemons<const W: usize> {
    pub members: NodeSet<W>,
    pub process: ProcessSignals,
    pub world: WorldSignals,
}

impl<const W: usize> Daemons<W> {
    /// The process that the parameter `path` names.
    pub fn of(ctx: &ProtocolContext<'_>, path: &str) -> Result<Self> {
        Ok(Daemons {
            members: ctx.members(),
            process: ctx.process(path)?,
            world: ctx.signals,
        })
    }

    /// The signals that the other methods read.
    pub fn reads(&self) -> Vec<SetId> {
        let process = &self.process;
        let mut reads = vec![
            process.works,
            process.present,
            process.frozen,
            process.stopped,
            self.world.running,
        ];
        reads.extend(self.world.reach.of(self.members));
        reads
    }

    /// Members on which the process works.
    pub fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    /// Members whose process has lost its memory or is about to. Excludes frozen ones.
    pub fn ended(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.members - (step.get(self.process.present) - self.stopped(step))
    }

    /// Members whose process was stopped gracefully.
    pub fn stopped(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.stopped) & self.members
    }

    /// The nodes to which a node has a path, itself included.
    pub fn reach(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.world.reach.at(node))
    }

    /// Live members with a path to one of `nodes`, which need not be members.
    pub fn reaching(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        self.live(step)
            .filter(|node| self.reach(node, step).intersects(nodes))
    }

    /// Members that answer the node `to`.
    pub fn answering(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.live(step) & self.reach(to, step)
    }

    /// Members on which requests from `to` time out, because no kernel refuses the connection.
    pub fn silent(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let reachable = self.reach(to, step) & step.get(self.world.running);
        self.members - (reachable - step.get(self.process.frozen))
    }
}
