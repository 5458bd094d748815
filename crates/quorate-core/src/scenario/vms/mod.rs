//! Virtual machines: nodes that run on other nodes. See docs/reference/scenario/hardware.md#virtual-machines.

mod allocation;

pub use allocation::{Allocation, Strategy};

use super::parameters::LocatedSet;
use super::{Component, Scenario};
use crate::automaton::{Distribution, Nanos};
use crate::sort::Sort;
use std::collections::BTreeSet;

/// The name of their automaton.
pub const VMS: &str = "vm.placement";

/// Memory in bytes and CPU in thousandths of a core. Whole numbers add up exactly.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Resources {
    pub memory: u64,
    pub millicores: u64,
}

impl Resources {
    /// The amount of a resource that a host does not state.
    pub const UNLIMITED: u64 = u64::MAX;

    pub fn amounts(self) -> [u64; 2] {
        [self.memory, self.millicores]
    }
}

/// Whether the VMs of a group may share a host after a restart or a migration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AntiAffinity {
    None,
    /// Only if no other host has room.
    Soft,
    /// Never: the VM stays down instead.
    Hard,
}

/// What happens to a VM whose host has failed.
#[derive(Clone, Debug)]
pub enum Restart {
    /// It waits for that host.
    Pinned,
    /// It is started elsewhere after this time.
    After(Distribution),
    /// The protocol of this name decides.
    Manager(String),
}

/// One `[[node]]` table with `hosts`.
#[derive(Clone, Debug)]
pub struct VmGroup {
    pub name: String,
    pub nodes: Vec<usize>,
    pub hosts: Vec<usize>,
    /// What each VM takes.
    pub size: Resources,
    pub priority: i64,
    pub anti_affinity: AntiAffinity,
    pub restart: Restart,
    /// Whether it is live-migrated off a host that shuts down.
    pub migrates: bool,
    /// Time from the return of a failed host until its VMs are moved back.
    pub failback: Distribution,
    /// The hosts on which its shared storage works.
    pub storage: Option<LocatedSet>,
    /// How long it hangs without storage before it fails; none if it waits for ever.
    pub storage_timeout: Option<Nanos>,
    /// Whether its manager stops VMs of a lower priority to make room.
    pub preempts: bool,
    /// The interval at which its local disks are copied to the other hosts.
    pub replicate_every: Option<Nanos>,
}

impl VmGroup {
    pub fn is_pinned(&self) -> bool {
        matches!(self.restart, Restart::Pinned)
    }

    /// Whether it takes memory or cores from its hosts.
    pub fn is_sized(&self) -> bool {
        self.size != Resources::default()
    }

    pub fn manager(&self) -> Option<&str> {
        match &self.restart {
            Restart::Manager(name) => Some(name),
            _ => None,
        }
    }
}

/// The virtual machines of a scenario. They follow all other nodes.
#[derive(Clone, Debug, Default)]
pub struct Vms {
    /// The highest priority first, and among equals the largest VMs.
    pub groups: Vec<VmGroup>,
    /// What each physical node offers, with its overcommit.
    pub capacity: Vec<Resources>,
    /// For each node: its host while all hosts are up, or itself if it is physical.
    pub homes: Vec<usize>,
}

impl Vms {
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    pub fn group_of(&self, node: usize) -> Option<&VmGroup> {
        self.groups.iter().find(|group| group.nodes.contains(&node))
    }

    pub fn has_group(&self, name: &str) -> bool {
        self.groups.iter().any(|group| group.name == name)
    }

    /// The physical nodes among these, and the hosts of the others, in ascending order.
    pub fn machines_under(&self, nodes: impl Iterator<Item = usize>) -> Vec<usize> {
        let under = |node: usize| match self.group_of(node) {
            Some(group) if !group.is_pinned() => group.hosts.clone(),
            _ => vec![self.homes.get(node).copied().unwrap_or(node)],
        };
        BTreeSet::from_iter(nodes.flat_map(under))
            .into_iter()
            .collect()
    }

    /// The share of the hosts' memory, and of their cores, that the VMs take: with all hosts, and
    /// without the largest. `None` for a resource that is no limit.
    pub fn allocated(&self) -> [Option<[f64; 2]>; 2] {
        [0, 1].map(|resource| {
            let of_group =
                |group: &VmGroup| group.size.amounts()[resource] * group.nodes.len() as u64;
            let needed = self.groups.iter().map(of_group).sum::<u64>() as f64;
            let hosts = (0..self.capacity.len()).filter(|node| self.is_host(*node));
            let offered = hosts.map(|host| self.capacity[host].amounts()[resource]);
            let largest = offered
                .clone()
                .max()
                .filter(|max| *max != Resources::UNLIMITED)?;
            let all = offered.sum::<u64>();
            (needed > 0.0 && all > largest)
                .then(|| [all, all - largest].map(|of| needed / of as f64))
        })
    }

    pub fn is_host(&self, node: usize) -> bool {
        self.groups.iter().any(|group| group.hosts.contains(&node))
    }

    /// These nodes and the VMs that can run on them, in ascending order.
    pub fn with_guests(&self, nodes: &[usize]) -> Vec<usize> {
        let is_near = |group: &&VmGroup| group.hosts.iter().any(|host| nodes.contains(host));
        let guests = self.groups.iter().filter(is_near);
        let mut all = nodes.to_vec();
        all.extend(guests.flat_map(|group| &group.nodes));
        all.order();
        all.dedup();
        all
    }

    /// Removes the VMs whose hosts are all listed too: they get a fault through their host.
    pub fn remove_guests(&self, nodes: &mut Vec<usize>) {
        for group in &self.groups {
            if group.hosts.iter().all(|host| nodes.contains(host)) {
                nodes.retain(|node| !group.nodes.contains(node));
            }
        }
    }
}

/// Ends the name of a component that stands for the host of containers or instances.
pub const HOST_SUFFIX: &str = "_itself";

impl Scenario {
    /// The host of an imported container or instance.
    #[doc(hidden)]
    pub fn shared_host(&self, node: usize) -> Option<&Component> {
        let mut hosts = self
            .components
            .iter()
            .filter(|part| part.name.ends_with(HOST_SUFFIX));
        hosts.find(|host| host.nodes.contains(&node))
    }

    /// The number of nodes that are not virtual machines. They come first.
    #[doc(hidden)]
    pub fn machines(&self) -> usize {
        let vms = self.vms.groups.iter().map(|group| group.nodes.len());
        self.nodes.len() - vms.sum::<usize>()
    }

    /// Whether a node is hardware that is bought, and that a failure profile describes.
    #[doc(hidden)]
    pub fn is_server(&self, node: usize) -> bool {
        self.has_nodes && node < self.machines()
    }

    /// The physical node on which a node runs while all hosts are up.
    #[doc(hidden)]
    pub fn machine_of(&self, node: usize) -> usize {
        self.vms.homes.get(node).copied().unwrap_or(node)
    }

    /// Whether a failure of this component reaches every node.
    #[doc(hidden)]
    pub fn is_under_all_nodes(&self, component: &Component) -> bool {
        (0..self.machines()).all(|node| component.nodes.contains(&node))
    }
}
