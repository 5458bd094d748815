//! Chooses hosts for virtual machines. The reader and the simulation use the same rules.

use super::{AntiAffinity, Resources, Vms};

/// Which of the hosts with room gets a VM.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Strategy {
    /// The one with the fewest VMs of its group, and then the least loaded.
    Spread,
    /// The least loaded; with anti-affinity, as for `Spread`.
    Balance,
    /// The first, which leaves the largest gaps.
    Pack,
}

/// What is in use on each host. Groups are indices into [`Vms::groups`].
pub struct Allocation<'a> {
    vms: &'a Vms,
    used: Vec<Resources>,
    total: Vec<usize>,
    /// The used share of the scarcer resource, in millionths.
    loads: Vec<u32>,
    /// By group, then by host.
    counts: Vec<usize>,
}

impl<'a> Allocation<'a> {
    pub fn empty(vms: &'a Vms) -> Self {
        let hosts = vms.capacity.len();
        Allocation {
            vms,
            used: vec![Resources::default(); hosts],
            total: vec![0; hosts],
            loads: vec![0; hosts],
            counts: vec![0; hosts * vms.groups.len()],
        }
    }

    fn count(&self, group: usize, host: usize) -> usize {
        self.counts[group * self.used.len() + host]
    }

    /// Sets how many VMs of a group a host has.
    pub fn set(&mut self, group: usize, host: usize, count: usize) {
        let (size, before) = (self.vms.groups[group].size, self.count(group, host));
        let changed = |used: u64, each: u64| used - each * before as u64 + each * count as u64;
        let used = &mut self.used[host];
        used.memory = changed(used.memory, size.memory);
        used.millicores = changed(used.millicores, size.millicores);
        self.loads[host] = load(*used, self.vms.capacity[host]);
        self.total[host] = self.total[host] - before + count;
        self.counts[group * self.used.len() + host] = count;
    }

    pub fn add(&mut self, group: usize, host: usize) {
        self.set(group, host, self.count(group, host) + 1);
    }

    pub fn remove(&mut self, group: usize, host: usize) {
        self.set(group, host, self.count(group, host) - 1);
    }

    /// What is left on a host.
    pub fn free(&self, host: usize) -> Resources {
        let (capacity, used) = (self.vms.capacity[host], self.used[host]);
        Resources {
            memory: capacity.memory.saturating_sub(used.memory),
            millicores: capacity.millicores.saturating_sub(used.millicores),
        }
    }

    /// Whether a host may take one more VM of a group.
    pub fn admits(&self, group: usize, host: usize) -> bool {
        let (spec, free) = (&self.vms.groups[group], self.free(host));
        spec.size.memory <= free.memory
            && spec.size.millicores <= free.millicores
            && (spec.anti_affinity != AntiAffinity::Hard || self.count(group, host) == 0)
    }

    /// The host for one more VM of a group, if any of `hosts` admits it.
    pub fn choose(
        &self,
        group: usize,
        hosts: impl Iterator<Item = usize>,
        strategy: Strategy,
    ) -> Option<usize> {
        let spreads = strategy == Strategy::Spread
            || self.vms.groups[group].anti_affinity != AntiAffinity::None;
        let hosts = hosts.filter(|host| self.admits(group, *host));
        hosts.min_by_key(|host| {
            let peers = self.count(group, *host) * usize::from(spreads);
            match strategy {
                Strategy::Pack => (peers, 0, 0),
                _ => (peers, self.loads[*host], self.total[*host]),
            }
        })
    }
}

fn load(used: Resources, capacity: Resources) -> u32 {
    let share = |used: u64, capacity: u64| match capacity {
        Resources::UNLIMITED => 0,
        _ => (used as f64 * 1e6 / capacity.max(1) as f64) as u32,
    };
    share(used.memory, capacity.memory).max(share(used.millicores, capacity.millicores))
}
