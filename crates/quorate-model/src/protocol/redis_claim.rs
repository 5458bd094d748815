//! Whom a member of a Redis Cluster, or a Sentinel, takes for a master.

use crate::automaton::Node;

/// The owner of a shard and its configuration epoch, packed into one counter. The
/// newer claim is the larger number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Claim(pub u64);

impl Claim {
    /// Enough for the 1,024 nodes that a scenario can have.
    const OWNER_BITS: u32 = 10;

    pub fn new(epoch: u64, owner: Node) -> Claim {
        Claim(epoch << Self::OWNER_BITS | u64::from(owner.0))
    }

    /// The claim of the first owner of a shard.
    pub fn first(shard: usize) -> Claim {
        Claim::new(shard as u64 + 1, Node(shard as u16))
    }

    pub fn owner(self) -> Node {
        Node((self.0 & ((1 << Self::OWNER_BITS) - 1)) as u16)
    }

    pub fn epoch(self) -> u64 {
        self.0 >> Self::OWNER_BITS
    }
}
