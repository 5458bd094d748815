//! The flow of writes in a replicated system. Automata have no clock, so they cannot compute how
//! much a failover loses. They state which copies acknowledge and receive writes, and the engine
//! tracks the replication lag.

use super::{Nanos, Node, NodeSet, SetId, State};

/// Data that flow from some copies to others. Copies are nodes, or whatever else a protocol numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flow<const W: usize> {
    /// The shard that flows.
    pub shard: usize,
    /// The source copies.
    pub from: NodeSet<W>,
    /// The copies that receive all data of any source; includes `from`.
    pub to: NodeSet<W>,
    /// The copies that have a write when it is acknowledged. The others get it a lag later.
    pub synchronous: NodeSet<W>,
    /// The nodes that acknowledge writes; none where only old data flow.
    pub writers: NodeSet<W>,
    /// Whether another primary has replaced the source, whose acknowledged writes are then lost.
    pub is_stale: bool,
}

impl<const W: usize> Flow<W> {
    /// Synchronous replication among all copies.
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
        let source = NodeSet::single(primary);
        Flow {
            to: replicas | source,
            ..Flow::among(source, source & writable)
        }
    }
}

/// Describes the replication of a protocol to the engine.
pub trait Replication<const W: usize>: Sync {
    /// The sets whose change can alter the flows. They must be written with `put`.
    fn watched(&self) -> Vec<SetId>;

    /// Adds the flows of a state. The engine sees only the state at the end of an event, in which a
    /// copy may catch up and maintenance may stop its source in reaction. So a flow that has ended
    /// must remain, without writers, for the copies that are known to have all of its data.
    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>);

    /// The number of shards, all of equal size.
    fn shards(&self) -> usize {
        1
    }

    /// The node that stores a copy; `None` for a member that takes part in flows but keeps no data.
    #[doc(hidden)]
    fn stored_on(&self, copy: Node) -> Option<Node> {
        Some(copy)
    }

    /// The replication lag of an asynchronous copy.
    fn lag(&self, _copy: Node) -> Nanos {
        Nanos::ZERO
    }

    /// The interval at which the data are copied, if they are not streamed. It replaces the lag.
    #[doc(hidden)]
    fn period(&self) -> Option<Nanos> {
        None
    }

    /// The copies that still receive the last writes of a source whose flow has just ended, as
    /// after a graceful shutdown.
    fn flushed_to(&self, _from: Node, _state: &State<W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }

    /// Copies whose writes the others are still going to get, although nothing flows now.
    fn merging(&self, _state: &State<W>) -> NodeSet<W> {
        NodeSet::EMPTY
    }

    /// How its copies are saved, if they acknowledge writes that are only in memory.
    #[doc(hidden)]
    fn volatile(&self) -> Option<&dyn Volatile<W>> {
        None
    }
}

/// Copies that are saved periodically from the start of their process, and lose the rest when it ends.
#[doc(hidden)]
pub trait Volatile<const W: usize>: Sync {
    /// The copies without a process. This must follow from [watched](Replication::watched) sets of
    /// other automata.
    fn ended(&self, state: &State<W>) -> NodeSet<W>;

    /// The interval between the saves that survive the way in which this copy has just ended: zero
    /// if it loses nothing, and `None` if it loses everything.
    fn save_interval(&self, copy: Node, state: &State<W>) -> Option<Nanos>;

    /// An upper bound on these intervals.
    fn longest_save_interval(&self) -> Nanos;
}
