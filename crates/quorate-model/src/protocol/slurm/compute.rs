//! The compute nodes as the controller sees them.

use super::Slurm;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::world::sets::union_of;

/// How often the reply to a ping comes in a later second than the ping, where it takes up to 0.3 s.
const LATE_REPLIES: f64 = 0.15;

/// From the last sign of life to DOWN. Rounds of pings are a third of SlurmdTimeout apart. A node
/// that answered within a third is left out of a round, so that every second one asks it, and its
/// last answer is compared with the round before: four rounds after it, or five.
fn time_to_down(timeout: Nanos, late: bool) -> Delay {
    let third = Nanos(timeout.0 / 3);
    let rounds = 2 + u64::from(late);
    Delay::between(third.times(rounds), third.times(rounds + 2))
}

impl<const W: usize> Slurm<W> {
    pub(super) fn slurmd_works(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let works = match &self.slurmd {
            Some(slurmd) => slurmd.works,
            None => self.world.running,
        };
        step.get(works) & self.compute_nodes
    }

    /// Compute nodes that some controller exchanges packets with.
    fn in_touch(&self, step: &Step<'_, W>) -> NodeSet<W> {
        union_of(step.get(self.signals.controller), |node| {
            step.get(self.world.reach.at(node))
        })
    }

    /// Silence, registrations, and what follows from them.
    pub(super) fn follow_compute(&self, step: &mut Step<'_, W>) {
        let works = self.slurmd_works(step);
        let lost = self.compute_nodes - step.get(self.world.up);
        if !lost.is_empty() {
            step.insert_all(self.vars.rebooted, lost);
        }
        let controlled = !step.get(self.signals.controller).is_empty();
        let heard = works & self.in_touch(step);
        let down = step.get(self.signals.down);
        let rebooted = step.get(self.vars.rebooted);
        for node in heard & (rebooted | down) {
            self.register(node, step);
        }
        let down = step.get(self.signals.down);
        for node in self.compute_nodes {
            let timer = self.timers.down.at(node);
            if !controlled || heard.contains(node) || down.contains(node) {
                step.cancel(timer);
            } else if !step.is_armed(timer)
                && let Some(timeout) = self.settings.slurmd_timeout
            {
                let late = step.chance(LATE_REPLIES);
                step.arm(timer, time_to_down(timeout, late));
            }
        }
        step.put(self.signals.compute, works - down);
    }

    /// A slurmd reports to a controller after a silence.
    fn register(&self, node: Node, step: &mut Step<'_, W>) {
        let rebooted = step.has(self.vars.rebooted, node);
        let was_down = step.has(self.signals.down, node);
        step.remove(self.vars.rebooted, node);
        let down = match self.settings.return_to_service {
            0 => rebooted || was_down,
            // A node that is DOWN for its silence may return; after a reboot it may not.
            1 => rebooted || step.has(self.vars.barred, node),
            _ => false,
        };
        step.assign(self.vars.barred, node, down);
        step.assign(self.signals.down, node, down);
    }

    /// SlurmdTimeout is over.
    pub(super) fn set_down(&self, node: Node, step: &mut Step<'_, W>) {
        step.insert(self.signals.down, node);
    }

    /// A person puts nodes back into service; silent ones do not stay there.
    pub(super) fn resume(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let responding = nodes & self.slurmd_works(step) & self.in_touch(step);
        for id in [self.signals.down, self.vars.barred] {
            step.remove_all(id, responding);
        }
    }
}
