//! Proxmox VE: the guests that HA manages, where they may run, and where their disks are.

use super::descriptor::{Program, Role, System};
use super::ensemble::{self, Doubt, entries};
use super::{corosync, storage};
use crate::configuration::draft::{Backend, Draft, Part, Protocol, list, quoted};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

const NAME: &str = "proxmox";
const LRM: &str = "pve_ha_lrm";
const CRM: &str = "pve_ha_crm";
/// Limit on the guests with different settings.
const MAX_GUESTS: usize = 16;

pub const SYSTEM: System = System {
    write,
    // Otherwise corosync.conf would be taken for a Pacemaker cluster without resources.
    supersedes: &["pacemaker"],
    programs: &[
        Program {
            units: &["pve-ha-lrm"],
            role: Role::ClusterManager,
            ..Program::named(LRM)
        },
        Program {
            units: &["pve-ha-crm"],
            role: Role::ClusterManager,
            ..Program::named(CRM)
        },
    ],
    ..System::named(NAME)
};

struct Cluster<'a> {
    /// By key and name, because every node has a copy of each.
    sections: BTreeMap<(&'a str, &'a str), &'a Item>,
    machines: Vec<usize>,
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let Some((host, _)) = site.with(NAME).next() else {
        return;
    };
    let mut items: Vec<&Item> = site.items(NAME).collect();
    // /etc/pve/qemu-server repeats guests without saying whose they are.
    items.order_by_key(|item| item.get("node").is_some());
    let machines = if site.has("corosync") {
        let found = corosync::machines(draft, &[]);
        ensemble::settle(draft, NAME, LRM, &found, None)
    } else {
        let lists = items
            .iter()
            .filter_map(|item| item.text("nodes").or(item.text("node")));
        let names: BTreeSet<&str> = lists
            .flat_map(entries)
            .map(|entry| ensemble::endpoint(entry).0)
            .collect();
        let names = ensemble::limited(draft, names);
        let mut found = draft.machines.meet_all(&names, &[host]);
        if found.is_empty() {
            found.push(draft.machines.of_host(host));
        }
        ensemble::settle(draft, NAME, LRM, &found, Some(Doubt::Unlisted))
    };
    let sections = items
        .into_iter()
        .map(|item| ((item.key.as_str(), item.name.as_str()), item))
        .collect();
    Cluster { sections, machines }.write(draft);
}

impl<'a> Cluster<'a> {
    fn all(&self, key: &'a str) -> impl Iterator<Item = &'a Item> {
        self.sections
            .range((key, "")..)
            .map(|(_, item)| *item)
            .take_while(move |item| item.key == key)
    }

    fn get(&self, key: &'a str, name: &'a str) -> Option<&'a Item> {
        self.sections.get(&(key, name)).copied()
    }

    /// The members in a list such as `pve1:2,pve2`, with their priorities.
    fn nodes(&self, draft: &Draft<'_>, list: Option<&str>) -> BTreeMap<usize, Option<f64>> {
        let node = |entry: &str| {
            Some((
                ensemble::known(draft, entry)?,
                ensemble::endpoint(entry).1.map(f64::from),
            ))
        };
        entries(list.unwrap_or_default())
            .at_most(ensemble::MAX_MEMBERS, "nodes of a Proxmox rule")
            .filter_map(node)
            .filter(|(one, _)| self.machines.contains(one))
            .collect()
    }

    fn write(&self, draft: &mut Draft<'a>) {
        let membership = corosync::write(draft, &self.machines, false);
        let ceph = self.get("ceph", "").map(|ceph| self.ceph(draft, ceph));
        for (process, before) in [(CRM, "corosync"), (LRM, CRM)] {
            draft
                .process(process, &self.machines)
                .settings
                .push(("after", list([before]), ""));
        }
        let is_started = |one: &&Item| {
            one.name.parse::<u32>().is_ok()
                && matches!(one.text("state"), None | Some("started" | "enabled"))
        };
        let resources = ensemble::limited(draft, self.all("resource").filter(is_started));
        let backend = |name: &str, signal: String| {
            Backend::new(name, 8006, self.machines.clone(), LRM, signal)
        };
        if resources.is_empty() {
            draft.assume_that("proxmox-no-guests");
            return draft
                .backends
                .push(backend(NAME, format!("{membership}.quorate")));
        }
        let name = draft.name("ha");
        let mut protocol = draft.protocol(&name, NAME, &self.machines);
        let policies = ["conditional", "freeze", "failover", "migrate"].map(|word| (word, word));
        protocol.put("cluster", quoted(&membership), "").word(
            "shutdown_policy",
            self.get("shutdown_policy", ""),
            &policies,
        );
        draft.add(Part::Protocols, protocol.table);
        draft.assume_that("proxmox-guests");
        if self.all("resource-affinity").next().is_some() {
            draft.assume_that("proxmox-resource-affinity");
        }
        let mut seen = BTreeSet::new();
        for resource in resources {
            let kind = if resource.text("type") == Some("ct") {
                "ct"
            } else {
                "vm"
            };
            let guest = format!("{kind}{}", resource.name);
            let mut protocol = Protocol::part(
                draft,
                NAME,
                &format!("protocol.{name}.guest.{guest}"),
                "guest",
            );
            resource.used(format!("protocol.{name}.guest.{guest}.on"));
            self.write_guest(draft, &mut protocol, resource);
            let needs = self.shared_storage(draft, resource, ceph.as_deref());
            if !seen.insert((protocol.table.said(&[]), needs.clone())) {
                continue;
            }
            if seen.len() > MAX_GUESTS {
                return draft.assume_about("proxmox-guests-left-out", MAX_GUESTS);
            }
            draft.add(Part::Protocols, protocol.table);
            draft.backends.push(Backend {
                needs,
                ..backend(&guest, format!("{name}.{guest}"))
            });
        }
    }

    /// The condition that Ceph accepts writes: a majority of monitors, and `min_size` copies of all data.
    fn ceph(&self, draft: &mut Draft<'_>, ceph: &Item) -> String {
        draft.assume_that("proxmox-ceph");
        let listed = ceph
            .text("mon_host")
            .unwrap_or_default()
            .split([' ', ',', ';']);
        let listed = Vec::from_iter(listed.filter(|one| !one.is_empty() && !one.contains("v1:")));
        let mut monitors = Vec::from_iter(self.nodes(draft, Some(&listed.join(","))).into_keys());
        // Monitors often listen on a network whose addresses no other file has.
        if monitors.len() < listed.len().max(1) {
            let named = Vec::from_iter(ceph.all("monitor").map(|one| one.value.as_str()));
            monitors = Vec::from_iter(self.nodes(draft, Some(&named.join(","))).into_keys());
        }
        if monitors.len() < listed.len().max(1) {
            monitors.clone_from(&self.machines);
            monitors.truncate(if listed.is_empty() { 3 } else { listed.len() });
        }
        for node in &self.machines {
            let role = if monitors.contains(node) {
                "monitor, OSD"
            } else {
                "OSD"
            };
            draft.role(*node, "ceph", role);
        }
        let number = |key: &str| ceph.text(key)?.parse::<usize>().ok().filter(|one| *one > 0);
        let size = number("osd_pool_default_size").unwrap_or(3);
        let least = number("osd_pool_default_min_size").unwrap_or(size - size / 2);
        let count = self.machines.len();
        let needed = count - size.min(count).saturating_sub(least);
        let quorums = BTreeSet::from([
            (&monitors, monitors.len() / 2 + 1),
            (&self.machines, needed),
        ]);
        let each = quorums.into_iter().map(|(nodes, needed)| {
            format!(
                "count(node.running & {} & net.clients) >= {needed}",
                draft.set(nodes)
            )
        });
        Vec::from_iter(each).join(" and ")
    }

    /// The condition that the NFS servers and the cluster's own Ceph serve the disks of a guest.
    fn shared_storage(
        &self,
        draft: &mut Draft<'_>,
        resource: &'a Item,
        ceph: Option<&str>,
    ) -> Option<String> {
        let disks = self.get("guest", &resource.name)?.all("disk");
        let stores = disks.filter_map(|disk| self.get("storage", &disk.value));
        let each = BTreeSet::from_iter(stores.filter_map(|store| match store.text("type")? {
            "nfs" => storage::nfs_server(draft, store.get("server")?),
            "rbd" if store.get("monhost").is_none() && ceph.is_some() => ceph.map(str::to_owned),
            _ => {
                if store.get("shared").is_some_and(Item::is_on) {
                    ensemble::assume_at_line(draft, "storage-external", store);
                }
                None
            }
        }));
        (!each.is_empty()).then(|| Vec::from_iter(each).join(" and "))
    }

    fn write_guest(&self, draft: &mut Draft<'a>, protocol: &mut Protocol, resource: &'a Item) {
        protocol
            .number("max_restart", resource.get("max_restart"))
            .number("max_relocate", resource.get("max_relocate"));
        let applies = |rule: &&Item| {
            !rule.get("disable").is_some_and(Item::is_on)
                && entries(rule.text("resources").unwrap_or_default())
                    .any(|one| one.rsplit(':').next() == Some(&resource.name))
        };
        let rule = self
            .all("node-affinity")
            .find(applies)
            .or_else(|| self.get("group", resource.text("group")?));
        let nodes = self.nodes(draft, rule.and_then(|rule| rule.text("nodes")));
        if let Some((rule, listed)) = rule
            .and_then(|rule| Some((rule, rule.get("nodes")?)))
            .filter(|_| !nodes.is_empty())
        {
            protocol.from(
                "nodes",
                quoted(&draft.set(&Vec::from_iter(nodes.keys().copied()))),
                listed,
            );
            ensemble::by_node(draft, protocol, "priority", 0.0, &Vec::from_iter(nodes));
            protocol.flag("strict", rule.get("strict").or(rule.get("restricted")));
        }
        match rule.and_then(|rule| rule.get("nofailback")) {
            Some(item) => protocol.from("failback", (!item.is_on()).to_string(), item),
            None => protocol.flag("failback", resource.get("failback")),
        };
        let guest = self.get("guest", &resource.name);
        if guest.is_some_and(|guest| guest.get("device").is_some()) {
            draft.assume_that("proxmox-devices");
        }
        let home = self
            .nodes(draft, guest.and_then(|guest| guest.text("node")))
            .into_keys()
            .next();
        if let Some(home) = home {
            protocol.put(
                "node",
                quoted(&draft.nodes(&[home])[0]),
                "the folder of its configuration",
            );
        }
        let with_disks = self.with_disks(draft, resource, home);
        if !with_disks.is_empty() && with_disks.len() < self.machines.len() {
            protocol.put(
                "needs",
                quoted(&draft.set(&with_disks)),
                "the nodes that have its disks",
            );
        }
    }

    /// The nodes that have all disks of a guest.
    fn with_disks(
        &self,
        draft: &mut Draft<'a>,
        resource: &'a Item,
        home: Option<usize>,
    ) -> Vec<usize> {
        let jobs = self.all("replication").filter(|job| {
            job.text("id") == Some(&resource.name) && !job.get("disable").is_some_and(Item::is_on)
        });
        let ends = jobs.flat_map(|job| [job.text("source"), job.text("target")]);
        let copies: BTreeSet<usize> = ends
            .flat_map(|end| self.nodes(draft, end).into_keys())
            .chain(home)
            .collect();
        let disks = self
            .get("guest", &resource.name)
            .into_iter()
            .flat_map(|guest| guest.all("disk"));
        let stores: Option<Vec<&Item>> =
            disks.map(|disk| self.get("storage", &disk.value)).collect();
        let stores = stores.unwrap_or_default();
        let is_local = copies.len() > 1
            || stores
                .iter()
                .any(|store| !store.get("shared").is_some_and(Item::is_on));
        if is_local && copies.is_empty() || !is_local && stores.is_empty() {
            draft.assume_that("proxmox-disks");
        }
        let mut nodes = if is_local {
            Vec::from_iter(copies)
        } else {
            self.machines.clone()
        };
        for listed in stores.iter().filter_map(|store| store.text("nodes")) {
            let allowed = self.nodes(draft, Some(listed));
            nodes.retain(|node| allowed.contains_key(node));
        }
        nodes
    }
}
