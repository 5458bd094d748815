//! What users reach: everything that has to be on one machine with an address.

use super::{Writer, agent, score};
use crate::configuration::draft::{Address, Draft};
use crate::configuration::item::Item;
use crate::configuration::systems::storage;
use std::collections::{BTreeMap, BTreeSet};

/// Agents that move an address.
pub(super) const ADDRESSES: [&str; 9] = [
    "IPaddr",
    "IPaddr2",
    "IPv6addr",
    "eip",
    "awseip",
    "awsvip",
    "aws-vpc-move-ip",
    "gcp-vpc-move-vip",
    "vip",
];

/// Agents that serve the cluster, and no user.
pub(super) const HELPERS: [&str; 14] = [
    "ping",
    "pingd",
    "SAPHanaTopology",
    "controld",
    "clvm",
    "clvmd",
    "lvmlockd",
    "o2cb",
    "SysInfo",
    "ClusterMon",
    "MailTo",
    "storage-mon",
    "HealthCPU",
    "attribute",
];

/// The balancer or web server that a resource runs.
fn front_end(item: &Item) -> Option<&'static str> {
    ["haproxy", "nginx", "envoy", "apache", "httpd"]
        .into_iter()
        .find(|name| agent(item).contains(name))
}

impl<'a> Writer<'a, '_> {
    pub(super) fn write_services(&self, draft: &mut Draft<'_>) {
        let resources = self.configuration.resources();
        let ids: BTreeMap<&str, &Item> = resources.map(|item| (item.name.as_str(), item)).collect();
        for set in self.sets() {
            let all: Vec<&Item> = set.iter().filter_map(|id| ids.get(id).copied()).collect();
            let (addresses, others): (Vec<&Item>, Vec<&Item>) = all
                .iter()
                .partition(|item| ADDRESSES.contains(&agent(item)));
            // A balancer with a file has its own services, to which the addresses lead.
            let is_imported =
                |item: &&Item| front_end(item).is_some_and(|name| draft.site.has(name));
            if !addresses.is_empty()
                && (all.len() == 1 || !others.is_empty() && others.iter().all(is_imported))
            {
                let ips = addresses.iter().filter_map(|item| item.one("params", "ip"));
                draft.addresses.push(Address {
                    signal: Vec::from_iter(addresses.iter().map(|item| self.signal(item)))
                        .join(" & "),
                    addresses: ips.map(|item| item.value.clone()).collect(),
                    machines: self.machines.to_vec(),
                });
                continue;
            }
            if all.iter().all(|item| HELPERS.contains(&agent(item))) {
                continue;
            }
            let works: Vec<&&Item> = all.iter().filter(|item| agent(item) != "drbd").collect();
            let mut parts: Vec<String> = works.iter().map(|item| self.signal(item)).collect();
            let disks = self.disks.iter().filter(|disk| set.contains(disk.id));
            parts.extend(disks.map(|disk| format!("{}.writable", disk.instance)));
            let is_work =
                |item: &&&&Item| !ADDRESSES.contains(&agent(item)) && agent(item) != "Filesystem";
            let named = works
                .iter()
                .find(is_work)
                .or(works.last())
                .map(|item| **item)
                .or(all.first().copied());
            if let Some(named) = named.filter(|_| !parts.is_empty()) {
                let name = self.configuration.names[named.name.as_str()].clone();
                let mut up = vec![format!(
                    "any({} & node.running & net.clients)",
                    parts.join(" & ")
                )];
                up.extend(self.nfs_servers(draft, &all));
                let up = up.join(" and ");
                for ip in all.iter().filter_map(|item| item.one("params", "ip")) {
                    draft.offered.insert(ip.value.clone(), up.clone());
                }
                draft.service(name, up);
            }
        }
    }

    /// The conditions of the NFS servers outside the cluster that these resources mount.
    fn nfs_servers(&self, draft: &mut Draft<'_>, resources: &[&Item]) -> BTreeSet<String> {
        if resources.iter().any(|item| agent(item).starts_with("nfs")) {
            draft.withdraw_unread("NFS server");
        }
        let is_nfs = |item: &&&Item| {
            item.one("params", "fstype")
                .is_some_and(|kind| kind.value.starts_with("nfs"))
        };
        let is_own = |device: &Item| {
            let mut ips = self
                .configuration
                .resources()
                .filter_map(|item| item.one("params", "ip"));
            ips.any(|ip| device.value.split(':').next() == Some(&ip.value))
        };
        let devices = resources
            .iter()
            .filter(is_nfs)
            .filter_map(|item| item.one("params", "device"));
        devices
            .filter(|device| !is_own(device))
            .filter_map(|device| storage::nfs_server(draft, device))
            .collect()
    }

    /// Resources that are always on one machine.
    fn sets(&self) -> Vec<BTreeSet<&'a str>> {
        let mut sets: Vec<BTreeSet<&str>> = Vec::new();
        let mut join = |mut members: BTreeSet<&'a str>| {
            sets.retain_mut(|set| {
                let is_same = !set.is_disjoint(&members);
                if is_same {
                    members.append(set);
                }
                !is_same
            });
            sets.push(members);
        };
        for item in self.configuration.resources() {
            join(BTreeSet::from([item.name.as_str()]));
        }
        for group in self.configuration.of("group") {
            join(group.words().flat_map(|id| self.primitives(id)).collect());
        }
        for item in self.configuration.of("colocation") {
            let value = item.text("score").map_or("INFINITY".to_owned(), score);
            let is_firm = value != "0" && !value.starts_with('-');
            let members = item
                .all("member")
                .map(|member| member.value.split(':').next().unwrap_or_default());
            if is_firm {
                join(members.flat_map(|id| self.primitives(id)).collect());
            }
        }
        join(self.address_with_clones().unwrap_or_default());
        sets.retain(|set| !set.is_empty());
        sets
    }

    /// The only address, and the front ends that need no colocation with it because they run everywhere.
    fn address_with_clones(&self) -> Option<BTreeSet<&'a str>> {
        let mut addresses = self
            .configuration
            .resources()
            .filter(|item| ADDRESSES.contains(&agent(item)));
        let address = addresses.next().filter(|_| addresses.next().is_none())?;
        let cloned = BTreeSet::from_iter(self.configuration.of("clone").flat_map(Item::words));
        let fronts = self
            .configuration
            .resources()
            .filter(|item| front_end(item).is_some() && cloned.contains(item.name.as_str()));
        Some(
            fronts
                .chain([address])
                .map(|item| item.name.as_str())
                .collect(),
        )
    }

    /// The primitives behind the id of a resource, a clone or a group.
    fn primitives(&self, id: &str) -> Vec<&'a str> {
        let items = &self.configuration.items;
        let kinds = ["primitive", "group", "clone", "ms"];
        let found = items
            .iter()
            .find(|item| item.name == id && kinds.contains(&item.key.as_str()));
        match found {
            Some(item) if item.key == "primitive" => vec![&item.name],
            // Nothing contains itself in a cluster that works.
            Some(item) => item
                .words()
                .filter(|inner| *inner != id)
                .flat_map(|inner| self.members(inner))
                .collect(),
            None => Vec::new(),
        }
    }

    /// One level further down: a clone of a group of primitives is the deepest that there is.
    fn members(&self, id: &str) -> Vec<&'a str> {
        let items = &self.configuration.items;
        let primitive = |id: &str| {
            items
                .iter()
                .find(|item| item.key == "primitive" && item.name == id)
        };
        let group = items
            .iter()
            .find(|item| item.key == "group" && item.name == id);
        let inside = group.into_iter().flat_map(|group| group.words());
        let found = primitive(id)
            .into_iter()
            .chain(inside.filter_map(primitive));
        found.map(|item| item.name.as_str()).collect()
    }
}
