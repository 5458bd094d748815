//! Local disks that are copied to the other hosts at an interval, as with ZFS under Proxmox VE. A VM
//! that is restarted elsewhere loses its writes since the last copy. Each VM is a shard.

use super::VirtualMachines;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State};
use crate::scenario::vms::Vms;

pub(super) fn replicated(spec: &Vms) -> Vec<(Node, usize)> {
    let groups = spec
        .groups
        .iter()
        .enumerate()
        .filter(|(_, group)| group.replicate_every.is_some());
    groups
        .flat_map(|(index, group)| group.nodes.iter().map(move |vm| (Node(*vm as u16), index)))
        .collect()
}

impl<const W: usize> VirtualMachines<W> {
    fn connected(&self, state: &State<W>) -> NodeSet<W> {
        state.set(self.world.running) & state.set(self.world.clients)
    }
}

impl<const W: usize> Replication<W> for VirtualMachines<W> {
    fn watched(&self) -> Vec<SetId> {
        self.guests.sets().chain([self.world.running]).collect()
    }

    fn flows(&self, state: &State<W>, found: &mut Vec<Flow<W>>) {
        for (shard, &(vm, group)) in self.replicated.iter().enumerate() {
            let hosts = self.groups[group].hosts & self.connected(state);
            let host = hosts
                .iter()
                .find(|host| state.has(self.guests.of_host.at(*host), vm));
            let writers = hosts.when(state.has(self.world.running, vm));
            found.extend(host.map(|host| Flow {
                shard,
                ..Flow::of(host, hosts, writers)
            }));
        }
    }

    fn shards(&self) -> usize {
        self.replicated.len()
    }

    fn period(&self, shard: usize) -> Option<Nanos> {
        self.spec.groups[self.replicated[shard].1].replicate_every
    }

    /// A migration copies the rest first.
    fn flushed_to(&self, from: Node, state: &State<W>) -> NodeSet<W> {
        let has_left = self
            .replicated
            .iter()
            .all(|(vm, _)| !state.has(self.guests.of_host.at(from), *vm));
        self.guests
            .hosts
            .when(has_left || self.connected(state).contains(from))
    }
}
