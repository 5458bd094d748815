//! The nodes that are VMs and name this cluster as their manager. Each is like a resource without
//! constraints, monitors or failures.

use super::Pacemaker;
use super::settings::NoQuorum;
use crate::automaton::{NodeSet, Step};

impl<const W: usize> Pacemaker<W> {
    pub(super) fn tend_vms(&self, step: &mut Step<'_, W>) {
        let Some(vms) = self.vms else { return };
        let [mut eligible, mut known, mut stopping] = [NodeSet::EMPTY; 3];
        let mut has_decided = false;
        for controller in self.controllers(step) {
            let partition = self.partition(controller, step);
            let is_acting =
                !step.is_armed(self.timers.think.at(controller)) && self.is_heard(controller, step);
            match self.without_quorum(controller, step) {
                None => {
                    known |= partition;
                    let is_fencing = !step.get(self.own.unclean.at(controller)).is_empty()
                        || step.get(self.own.shot).intersects(partition);
                    has_decided |= is_acting && !is_fencing;
                    eligible |= partition.when(is_acting && !is_fencing);
                }
                Some(NoQuorum::Freeze) => {}
                Some(_) => stopping |= partition.when(is_acting),
            }
        }
        let unmanaged = step.get(self.own.maintenance);
        let vacated = (step.get(self.own.standby) | step.get(self.own.leaving)) - unmanaged;
        eligible -= vacated | unmanaged;
        let gone = (self.members - known - unmanaged) | vacated;
        step.put(
            vms.released,
            (gone & step.get(vms.occupied)).when(has_decided),
        );
        step.put(vms.stopping, stopping - unmanaged);
        step.put(vms.eligible, eligible);
        step.put(vms.starting, eligible);
    }
}
