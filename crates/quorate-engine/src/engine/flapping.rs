//! Detects a primary that keeps moving between the same nodes.

use crate::automaton::{Flow, Nanos, NodeSet};

/// Longest gap between two moves of the same series: 30 minutes. A longer gap would join unrelated
/// failovers; a shorter one would miss slow cycles.
const MAX_PAUSE: Nanos = Nanos(30 * 60 * 1_000_000_000);
/// Moves back to an earlier primary of the series that make it flapping. A rolling restart or a few
/// faults in a row cause fewer.
const MIN_RETURNS: u32 = 8;

/// A series of moves of the primary without a pause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Flapping {
    /// The number of moves.
    pub moves: u32,
    /// From the first move to the last.
    pub length: Nanos,
}

/// The moves of one shard's primary.
#[derive(Clone, Copy)]
pub(super) struct PrimaryMoves<const W: usize> {
    primary: NodeSet<W>,
    /// The primaries of the current series.
    visited: NodeSet<W>,
    began: Nanos,
    series: Flapping,
    returns: u32,
}

impl<const W: usize> PrimaryMoves<W> {
    pub const NONE: Self = PrimaryMoves {
        primary: NodeSet::EMPTY,
        visited: NodeSet::EMPTY,
        began: Nanos::ZERO,
        series: Flapping {
            moves: 0,
            length: Nanos::ZERO,
        },
        returns: 0,
    };

    /// Takes the flows of a shard. Returns the current series if the primary moved and is flapping.
    pub fn follow<'f>(
        &mut self,
        flows: impl Iterator<Item = &'f Flow<W>>,
        now: Nanos,
    ) -> Option<Flapping> {
        let written = flows.filter(|flow| !flow.is_stale && !flow.writers.is_empty());
        let primary = written.fold(NodeSet::EMPTY, |all, flow| all | flow.from);
        if primary.len() != 1 || primary == self.primary {
            return None;
        }
        let before = std::mem::replace(&mut self.primary, primary);
        if before.is_empty() {
            return None;
        }
        if self.series.moves == 0 || now.since(self.began + self.series.length) > MAX_PAUSE {
            *self = PrimaryMoves {
                primary,
                visited: before,
                began: now,
                ..Self::NONE
            };
        }
        self.returns += u32::from(self.visited.intersects(primary));
        self.visited |= primary;
        self.series.moves += 1;
        self.series.length = now.since(self.began);
        (self.returns >= MIN_RETURNS).then_some(self.series)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::Node;

    /// The result of the last of 20 moves around a ring of `nodes` nodes.
    fn after_moves(nodes: u16, every_s: u64) -> Option<Flapping> {
        let mut moves = PrimaryMoves::<1>::NONE;
        let step = |step: u16| {
            let node = Node(step % nodes);
            let flow = Flow::of(node, NodeSet::EMPTY, NodeSet::single(node));
            moves.follow(
                [flow].iter(),
                Nanos(u64::from(step) * every_s * 1_000_000_000),
            )
        };
        Vec::from_iter((0..=20).map(step))[20]
    }

    #[test]
    fn only_quick_returns_to_earlier_primaries_are_flapping() {
        let series = after_moves(2, 60).expect("flapping");
        assert_eq!((series.moves, series.length.seconds()), (20, 19.0 * 60.0));
        assert_eq!(after_moves(2, 3600), None, "separate failovers");
        assert_eq!(after_moves(30, 60), None, "a rolling restart");
        assert_eq!(after_moves(1, 60), None, "no move");
    }
}
