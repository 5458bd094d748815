//! The nodes that are VMs and name this cluster as their manager. The rounds of the master and the
//! LRMs treat all those of a host as one guest.

use super::Proxmox;
use crate::automaton::{Node, NodeSet, Reason, Step};
use crate::world::sets::union_of;
use crate::world::step::StepExt;

impl<const W: usize> Proxmox<W> {
    pub(super) fn with_vms(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.vms
            .map_or(NodeSet::EMPTY, |vms| step.get(vms.occupied))
    }

    /// Nodes with VMs that are not frozen.
    pub(super) fn with_managed_vms(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.with_vms(step) - step.get(self.vars.frozen_vms)
    }

    /// Nodes whose LRM has VMs to start.
    pub(super) fn with_waiting_vms(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let waiting = self.vms.map_or(NodeSet::EMPTY, |vms| step.get(vms.waiting));
        waiting - step.get(self.vars.frozen_vms)
    }

    pub(super) fn release_vms(&self, fenced: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(vms) = self.vms {
            step.insert_all(vms.released, fenced & self.with_managed_vms(step));
        }
    }

    pub(super) fn start_vms(&self, node: Node, step: &mut Step<'_, W>) {
        if let Some(vms) = self.vms {
            step.assign(
                vms.starting,
                node,
                self.with_waiting_vms(step).contains(node),
            );
        }
    }

    /// Withdraws the decisions that have been carried out, and says where VMs can go.
    pub(super) fn update_vms(&self, step: &mut Step<'_, W>) {
        let Some(vms) = self.vms else { return };
        let empty = self.members - step.get(vms.occupied);
        step.remove_all(vms.released, empty);
        step.retain(vms.starting, step.get(vms.waiting));
        step.remove_all_private(self.vars.frozen_vms, empty);
        let masters = step.get(self.signals.master) & self.writing(self.crm, step);
        let online = union_of(masters, |crm| self.ring(crm, step));
        let leaving = step.get(self.signals.shutting_down);
        step.put(vms.vacated, leaving & step.get(self.vars.reporting));
        let unavailable = step.get(self.signals.fence) | step.get(vms.released) | leaving;
        let eligible = (online & step.get(self.lrm.works)) - unavailable;
        step.put(vms.eligible, eligible);
    }

    /// The rule that keeps it from starting VMs.
    pub(super) fn reason_for_vms(&self, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        self.vms?;
        let no_quorum = step.get(self.signals.no_quorum);
        let frozen = step.get(self.vars.frozen_vms) - step.get(self.world.up);
        match (no_quorum.is_empty(), frozen.is_empty()) {
            (false, _) => Some(Reason::keyed("proxmox.vms_without_quorum", no_quorum).follows()),
            (true, false) => Some(Reason::keyed("proxmox.vms_frozen", frozen)),
            (true, true) => None,
        }
    }
}
