//! Adds the virtual machines. Their automaton reacts right after the hardware, but is linked last,
//! because their storage may be any signal.

use super::{Builder, Placeholder};
use crate::automaton::SetId;
use crate::scenario::error::Result;
use crate::world::vms::VirtualMachines;

impl<const W: usize> Builder<'_, W> {
    /// `supplied` are the nodes that get power from the shared components.
    pub(super) fn virtual_machines(&mut self, supplied: SetId) {
        let Some(guests) = self.guests else { return };
        let owner = self.claim_owner();
        let registry = &mut self.registry;
        let vms = VirtualMachines::new(self.scenario, guests, self.signals, supplied, registry);
        self.vms = Some((owner, vms));
        self.add(Placeholder);
    }

    pub(super) fn link_virtual_machines(&mut self) -> Result<()> {
        let Some((owner, mut vms)) = self.vms.take() else {
            return Ok(());
        };
        for (index, group) in self.scenario.vms.groups.iter().enumerate() {
            if let Some(storage) = &group.storage {
                let works = self.compile_set(storage)?;
                vms.set_storage(index, works);
            }
        }
        self.automata[owner] = Box::new(vms);
        Ok(())
    }
}
