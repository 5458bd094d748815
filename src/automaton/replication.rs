//! Where the writes of a replicated system go. Automata have no clock, so they cannot say how much a
//! failover loses: they say who acknowledges writes and who gets them, and an engine keeps the ledger.

use super::{Nanos, Node, NodeSet, SetId, State};

/// Data that flow from some copies to others. Copies are nodes, or whatever else a protocol numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flow<const W: usize> {
    /// Which part of the data it is about.
    pub shard: usize,
    /// All that one of these copies has...
    pub from: NodeSet<W>,
    /// ...these have too. `from` is among them.
    pub to: NodeSet<W>,
    /// The copies that have a write when it is acknowledged. The others get it a lag later.
    pub synchronous: NodeSet<W>,
    /// The nodes that acknowledge writes; none where only old data flow.
    pub writers: NodeSet<W>,
    /// Has another primary taken its place? Then what it acknowledges is lost at once.
    pub is_stale: bool,
}

impl<const W: usize> Flow<W> {
    /// Copies that are kept equal, write by write.
    pub fn among(copies: NodeSet<W>, writers: NodeSet<W>) -> Self {
        Flow {
            shard: 0,
            from: copies,
            to: copies,
            synchronous: copies,
            writers,
            is_stale: false,
        }
    }

    /// A primary that waits for none of its replicas. It acknowledges if it is among `writable`.
    pub fn of(primary: Node, replicas: NodeSet<W>, writable: NodeSet<W>) -> Self {
        let own = NodeSet::single(primary);
        Flow {
            to: replicas | own,
            ..Flow::among(own, own & writable)
        }
    }
}

/// What a protocol that keeps copies of data tells of them.
pub trait Replication<const W: usize>: Sync {
    /// The sets after whose change the flows may be others. They are written with `put`.
    fn watched(&self) -> Vec<SetId>;

    /// Adds the flows of a state.
    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>);

    /// In how many equal parts the data are kept.
    fn shards(&self) -> usize {
        1
    }

    /// How far a copy is behind for which nobody waits.
    fn lag(&self, _copy: Node) -> Nanos {
        Nanos::ZERO
    }

    /// A flow from this copy has just ended: who still gets its last writes, as after an orderly stop.
    fn flushed_to(&self, _from: Node, _state: &State<W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }

    /// Copies whose writes the others are still going to get, although nothing flows now.
    fn merging(&self, _state: &State<W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }
}
