//! Local disks that are copied to the other hosts at an interval, as with ZFS under Proxmox VE. A VM
//! that is restarted elsewhere loses its writes since the last copy. A failure counts once, with the
//! longest interval.

use super::VirtualMachines;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State};

impl<const W: usize> VirtualMachines<W> {
    /// The hosts under which any of these VMs is listed.
    fn hosting(&self, vms: NodeSet<W>, state: &State<W>) -> NodeSet<W> {
        self.guests.hosts_of(vms, self.guests.hosts, state)
    }

    fn connected(&self, state: &State<W>) -> NodeSet<W> {
        state.set(self.world.running) & state.set(self.world.clients)
    }
}

impl<const W: usize> Replication<W> for VirtualMachines<W> {
    fn watched(&self) -> Vec<SetId> {
        self.guests.sets().chain([self.world.running]).collect()
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let hosts = self.guests.hosts & self.connected(state);
        // Writes count as interrupted until the last VM that has a host is back.
        let placed = self.replicated - state.set(self.vars.unplaced);
        let writers = self
            .hosting(placed, state)
            .when(placed.is_subset(state.set(self.world.running)));
        let sources = hosts & self.hosting(self.replicated, state);
        flows.extend(sources.iter().map(|host| Flow::of(host, hosts, writers)));
    }

    fn period(&self) -> Option<Nanos> {
        self.spec
            .groups
            .iter()
            .filter_map(|group| group.replicate_every)
            .max()
    }

    /// A host that returns before its VMs are given up still has their writes.
    fn merging(&self, state: &State<W>) -> NodeSet<W> {
        self.hosting(self.replicated - state.set(self.vars.unplaced), state)
    }

    /// A migration copies the rest first.
    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        let stranded = self.hosting(self.replicated, state) - self.connected(state);
        self.guests.hosts.when(!stranded.contains(from))
    }
}
