//! `vrrp_sync_group`: where one instance of a group cannot have its address, none of them has.
//!
//! Each instance reads where the others are `sound`. Their priorities have to be alike, as
//! Keepalived asks, so that the same node is the best for all.

use super::Keepalived;
use crate::automaton::{Node, Step};

impl<const W: usize> Keepalived<W> {
    /// Whether a dead tracked process or another instance of the group forces FAULT at once.
    pub(super) fn process_or_group_forces_fault(&self, node: Node, step: &Step<'_, W>) -> bool {
        let processes = self.tracked.needed(step);
        processes.is_some_and(|needed| !needed.contains(node))
            || self.group.is_given() && !self.group.value(step).contains(node)
    }

    /// Publishes the nodes on which this instance has no fault of its own.
    pub(super) fn publish_to_group(&self, step: &mut Step<'_, W>) {
        let mut sound = step.get(self.world.carrier) & self.members;
        if let Some(script) = self.script.as_ref().filter(|script| script.weightless) {
            sound -= step.get(script.failing);
        }
        if let Some(processes) = self.tracked.needed(step) {
            sound &= processes;
        }
        step.put(self.signals.sound, sound);
    }
}
