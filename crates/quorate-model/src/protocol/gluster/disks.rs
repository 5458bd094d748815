//! Bricks whose disk is stalled, or slower than clients wait.

use super::Gluster;
use crate::automaton::gray::Gray;
use crate::automaton::{NodeSet, Registry, SetId, Step};

/// Exists only if a disk can be slow or stalled.
pub(super) struct SlowDisks<const W: usize> {
    pub gray: Gray<W>,
    /// The bricks with such a disk, as of the last reaction.
    bricks: SetId,
}

impl<const W: usize> SlowDisks<W> {
    pub fn new(name: &str, registry: &mut Registry<W>) -> Option<Self> {
        let gray = &registry.gray;
        (!gray.slow_disks.is_empty() || !gray.stalled_disks.is_empty()).then(|| SlowDisks {
            gray: registry.gray.clone(),
            bricks: registry.private_set(&format!("{name}.slow_disks")),
        })
    }
}

impl<const W: usize> Gluster<W> {
    /// Records the slow bricks, and returns whether they have changed.
    pub(super) fn observe_disks(&self, step: &mut Step<'_, W>) -> bool {
        let Some(SlowDisks { gray, bricks }) = &self.slow_disks else {
            return false;
        };
        let before = step.get(*bricks);
        let now = gray.disks_slower_than(gray.client_timeout, step) & self.all_bricks;
        step.put_private(*bricks, now);
        before != now
    }

    pub(super) fn slow_bricks(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.slow_disks
            .as_ref()
            .map_or(NodeSet::EMPTY, |slow| step.get(slow.bricks))
    }
}
