//! Tells a maintenance where a process that it waits for will not come back.

use super::Processes;
use crate::automaton::{NodeSet, SetId, Step};

impl<const W: usize> Processes<W> {
    /// Keeps in `dead` the nodes that are up, and where one of these processes is gone and systemd
    /// will not start it.
    pub(crate) fn watch_dead(&mut self, dead: SetId, is_watched: &[bool]) {
        let indices = (0..is_watched.len()).filter(|&index| is_watched[index]);
        self.dead.push((dead, indices.collect()));
    }

    pub(super) fn update_dead(&self, step: &mut Step<'_, W>) {
        for (dead, indices) in &self.dead {
            let mut nodes = NodeSet::EMPTY;
            for unit in indices.iter().map(|&index| &self.processes[index]) {
                let coming = step.get(unit.backoff) | step.get(unit.queued);
                nodes |= unit.nodes - step.get(unit.signals.present) - coming;
            }
            step.put(*dead, nodes & step.get(self.seen_up));
        }
    }
}
