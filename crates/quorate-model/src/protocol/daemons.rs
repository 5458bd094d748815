//! One process on several nodes, as it looks over the network: it answers, refuses, or says nothing.

use super::Site;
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
    pub fn of(site: &Site<'_>, path: &str) -> Result<Self> {
        Ok(Daemons {
            members: site.members(),
            process: site.process(path)?,
            world: site.signals,
        })
    }

    /// All that the other methods look at.
    pub fn reads(&self) -> Vec<SetId> {
        let p = &self.process;
        let mut reads = vec![p.works, p.present, p.frozen, p.stopped, self.world.running];
        reads.extend(self.members.iter().map(|node| self.world.reach.at(node)));
        reads
    }

    /// Where it works.
    pub fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    /// Where it has lost its memory, or is about to: a frozen one has not.
    pub fn ended(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.members - (step.get(self.process.present) - self.stopped(step))
    }

    /// Where it was stopped in good order.
    pub fn stopped(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.stopped) & self.members
    }

    /// The nodes to which a node has a path, itself included.
    pub fn reach(&self, node: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.world.reach.at(node))
    }

    /// Those that work and have a path to one of these nodes, which need not be members.
    pub fn reaching(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        self.live(step)
            .filter(|node| self.reach(node, step).intersects(nodes))
    }

    /// Those that answer a node.
    pub fn answering(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.live(step) & self.reach(to, step)
    }

    /// Those for which a node waits in vain: no kernel says that the port is closed.
    pub fn silent(&self, to: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let there = self.reach(to, step) & step.get(self.world.running);
        self.members - (there - step.get(self.process.frozen))
    }
}
