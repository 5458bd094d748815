//! Pods that are not interchangeable, because each has an ordinal or a volume.

use crate::automaton::{Counters, Node, NodeSet, Registry, Step};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Its controller has not created it.
    Missing,
    /// It waits for a node.
    Pending,
    Starting,
    Started,
    /// It was evicted, and its kubelet has not confirmed the termination.
    Terminating,
    /// It is gone, but its volume is still attached to the node.
    Detaching,
}

const PHASES: [Phase; 6] = [
    Phase::Missing,
    Phase::Pending,
    Phase::Starting,
    Phase::Started,
    Phase::Terminating,
    Phase::Detaching,
];

#[derive(Clone, Copy)]
pub struct Pod {
    pub phase: Phase,
    /// Where it is, or was last.
    pub node: Option<Node>,
}

impl Pod {
    pub fn is_on<const W: usize>(self, nodes: NodeSet<W>) -> bool {
        self.node.is_some_and(|node| nodes.contains(node))
    }
}

/// The pods of a workload by ordinal. It has none if they are interchangeable.
#[derive(Clone, Copy)]
pub struct Ledger {
    pods: Counters,
    pub len: usize,
}

impl Ledger {
    pub fn new<const W: usize>(len: usize, registry: &mut Registry<W>) -> Self {
        let pods = registry.counters(len);
        Ledger { pods, len }
    }

    pub fn get<const W: usize>(self, ordinal: usize, step: &Step<'_, W>) -> Pod {
        let code = step.count(self.pods.nth(ordinal)) as usize;
        Pod {
            phase: PHASES[code % PHASES.len()],
            node: (code / PHASES.len()).checked_sub(1).map(|i| Node(i as u16)),
        }
    }

    pub fn put<const W: usize>(self, ordinal: usize, pod: Pod, step: &mut Step<'_, W>) {
        let node_code = pod.node.map_or(0, |node| node.index() + 1);
        let code = node_code * PHASES.len() + pod.phase as usize;
        step.set_count(self.pods.nth(ordinal), code as u64);
    }

    pub fn pods<const W: usize>(self, step: &Step<'_, W>) -> impl Iterator<Item = Pod> {
        (0..self.len).map(move |ordinal| self.get(ordinal, step))
    }

    /// Moves the pods on these nodes from one phase to another.
    pub fn advance<const W: usize>(
        self,
        nodes: NodeSet<W>,
        from: Phase,
        to: Phase,
        step: &mut Step<'_, W>,
    ) {
        if !nodes.is_empty() {
            self.advance_some(nodes, from, to, u64::MAX, step);
        }
    }

    /// Like `advance`, for at most `count` pods, highest ordinals first. Returns the unused count.
    pub fn advance_some<const W: usize>(
        self,
        nodes: NodeSet<W>,
        from: Phase,
        to: Phase,
        mut count: u64,
        step: &mut Step<'_, W>,
    ) -> u64 {
        for ordinal in (0..self.len).rev() {
            let pod = self.get(ordinal, step);
            if count > 0 && pod.phase == from && pod.is_on(nodes) {
                self.put(ordinal, Pod { phase: to, ..pod }, step);
                count -= 1;
            }
        }
        count
    }
}
