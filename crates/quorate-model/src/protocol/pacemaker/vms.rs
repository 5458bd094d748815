//! The nodes that are VMs and name this cluster as their manager. Each is like a resource without
//! constraints.

use super::Pacemaker;
use super::settings::NoQuorum;
use crate::automaton::{NodeSet, Step};

impl<const W: usize> Pacemaker<W> {
    pub(super) fn update_vms(&self, step: &mut Step<'_, W>) {
        let Some(vms) = self.vms else { return };
        let [mut eligible, mut quorate, mut stopping] = [NodeSet::EMPTY; 3];
        // The partitions that place VMs, and those of them that clients reach.
        let (mut sides, mut reached) = (0, NodeSet::EMPTY);
        for controller in self.controllers(step) {
            let partition = self.partition(controller, step);
            let is_acting = self.is_acting(controller, step);
            match self.without_quorum(controller, step) {
                None => {
                    quorate |= partition;
                    let is_fencing = !step.get(self.vars.unclean.at(controller)).is_empty()
                        || step.get(self.vars.shot).intersects(partition);
                    if is_acting && !is_fencing {
                        sides += usize::from(!eligible.intersects(partition));
                        eligible |= partition;
                        reached |=
                            partition.when(partition.intersects(step.get(self.world.clients)));
                    }
                }
                Some(NoQuorum::Freeze) => {}
                Some(_) => stopping |= partition.when(is_acting),
            }
        }
        step.put(self.vars.vms_twice, eligible.when(sides > 1));
        // Each side starts all VMs. A VM's node stands for a copy that clients reach.
        if !reached.is_empty() {
            (quorate, eligible) = (quorate - (eligible - reached), reached);
        }
        let unmanaged = step.get(self.vars.maintenance);
        let vacated = (step.get(self.vars.standby) | step.get(self.vars.leaving)) - unmanaged;
        eligible -= vacated | unmanaged;
        // VMs leave hosts that are lost or drained, but only if some partition can place them.
        let gone = (self.members - quorate - unmanaged) | vacated;
        let released = (gone & step.get(vms.occupied)).when(sides > 0);
        step.put(vms.released, released);
        step.put(
            vms.vacated,
            released & quorate & step.get(self.world.running),
        );
        step.put(vms.stopping, stopping - unmanaged);
        step.put(vms.eligible, eligible);
        step.put(vms.starting, eligible);
    }
}
