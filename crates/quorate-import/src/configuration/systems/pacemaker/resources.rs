//! Resources, their operations, clones and groups.

use super::services::{ADDRESSES, HELPERS};
use super::{Writer, agent, drbd, promoted_max, score};
use crate::configuration::draft::{Draft, Part, Protocol, Table, list, quoted};
use crate::configuration::item::Item;
use std::collections::BTreeSet;

fn operation<'a>(item: &'a Item, name: &str, promoted: bool) -> Option<&'a Item> {
    let is_promoted = |op: &Item| {
        op.text("role")
            .is_some_and(|role| ["Master", "Promoted"].contains(&role))
    };
    item.all("op")
        .find(|op| op.name == name && is_promoted(op) == promoted)
}

/// Agents that attach storage, and so run no software of their own.
const STORAGE: [&str; 8] = [
    "Filesystem",
    "drbd",
    "LVM",
    "LVM-activate",
    "Raid1",
    "ZFS",
    "exportfs",
    "portblock",
];

/// The beginnings of the agents and units of databases, in lower case.
const DATABASES: [&str; 12] = [
    "mysql",
    "mariadb",
    "galera",
    "pgsql",
    "postgres",
    "redis",
    "mongo",
    "oracle",
    "oralsnr",
    "db2",
    "saphana",
    "sapdatabase",
];

/// The role of a resource that is no application.
fn role(item: &Item) -> Option<&'static str> {
    let agent = agent(item);
    if [&ADDRESSES[..], &HELPERS, &STORAGE]
        .concat()
        .contains(&agent)
    {
        return Some("none");
    }
    let mut databases = DATABASES.iter();
    (databases.any(|name| agent.to_lowercase().starts_with(name))).then_some("database")
}

/// The device of a file system, if it is one of DRBD.
pub(super) fn drbd_device(item: &Item) -> Option<&str> {
    let device = item.one("params", "device")?.value.as_str();
    (agent(item) == "Filesystem" && device.contains("drbd")).then_some(device)
}

impl<'a> Writer<'a, '_> {
    pub(super) fn write_resources(&self, draft: &mut Draft<'_>) {
        for item in self.configuration.resources() {
            let name = &self.configuration.names[item.name.as_str()];
            let header = format!("protocol.{}.resource.{name}", self.name);
            let mut resource = Protocol::part(draft, "pacemaker", &header, "resource");
            item.used(header);
            if let Some(role) = role(item) {
                resource.put("role", quoted(role), &format!("agent {}", agent(item)));
            }
            self.write_clone(item, &mut resource);
            self.write_operations(item, &mut resource);
            let meta = |name: &str| {
                let own = self.configuration.meta(item, name);
                own.or_else(|| self.configuration.setting("rsc_defaults", &[name]))
            };
            match meta("migration-threshold") {
                Some(item) if score(&item.value) != "INFINITY" => {
                    resource.number("migration_threshold", Some(item))
                }
                _ => &mut resource,
            };
            resource.time("failure_timeout", meta("failure-timeout"));
            match self.configuration.meta(item, "resource-stickiness") {
                Some(item) if score(&item.value) == "INFINITY" => {
                    resource.from("stickiness", "1000000", item)
                }
                item => resource.number("stickiness", item),
            };
            if let Some(nodes) = self.with_device(draft, item) {
                resource.put("needs", quoted(&nodes), "its device");
            }
            draft.add(Part::Protocols, resource.table);
        }
    }

    fn write_operations(&self, item: &Item, resource: &mut Protocol) {
        let monitor = operation(item, "monitor", false);
        match monitor.map(|op| op.get("interval")) {
            Some(interval) => resource.time("monitor", interval),
            None => resource.put(
                "monitor",
                quoted("0s"),
                "no `op monitor`: a failure is never detected",
            ),
        };
        let default = self.configuration.setting("op_defaults", &["timeout"]);
        let timeout = |name: &str| {
            let op = operation(item, name, false);
            op.and_then(|op| op.get("timeout")).or(default)
        };
        resource.time(
            "monitor_timeout",
            timeout("monitor").filter(|_| monitor.is_some()),
        );
        resource.time("start_timeout", timeout("start"));
        resource.time("stop_timeout", timeout("stop"));
        let promoted = operation(item, "monitor", true).and_then(|op| op.get("interval"));
        resource.time("monitor_promoted", promoted);
        let words =
            ["restart", "ignore", "block", "stop", "fence", "standby"].map(|word| (word, word));
        resource.word("on_fail", monitor.and_then(|op| op.get("on-fail")), &words);
    }

    fn write_clone(&self, item: &'a Item, resource: &mut Protocol) {
        let mut groups = self.configuration.of("group");
        let group = groups.find(|group| group.words().any(|member| member == item.name));
        let clone = self.configuration.clone_of(&item.name);
        let Some(clone) = clone.or_else(|| self.configuration.clone_of(&group?.name)) else {
            return;
        };
        clone.used(format!("{}.clone", resource.table.header()));
        resource.put("clone", "true", &clone.place.to_string());
        resource.flag("interleave", clone.one("meta", "interleave"));
        if clone.key == "ms" && self.configuration.promoted_max(&item.name) == 1.0 {
            match promoted_max(clone) {
                Some(item) => resource.from("promoted_max", "1", item),
                None => resource.put("promoted_max", "1", ""),
            };
        }
        if let Some(disk) = self.disks.iter().find(|disk| disk.id == item.name) {
            resource.put(
                "promotable",
                quoted(&format!("{}.promotable", disk.instance)),
                "",
            );
            resource.put(
                "preferred",
                quoted(&format!("{}.up_to_date", disk.instance)),
                "",
            );
        }
    }

    /// The nodes that can mount a file system on DRBD.
    fn with_device(&self, draft: &Draft<'_>, filesystem: &Item) -> Option<String> {
        let resource = drbd::resource_of(draft, drbd_device(filesystem)?);
        if let Some(own) = self.disks.iter().find(|disk| disk.id == filesystem.name) {
            return Some(format!("{0}.promotable | {0}.primary", own.instance));
        }
        let named = self
            .disks
            .iter()
            .find(|disk| Some(disk.resource.as_str()) == resource);
        Some(format!(
            "{}.primary",
            named.or(self.disks.first())?.instance
        ))
    }

    pub(super) fn write_groups(&self, draft: &mut Draft<'_>) {
        let mut seen = BTreeSet::new();
        for group in self.configuration.of("group") {
            let members = group
                .words()
                .filter_map(|id| self.configuration.names.get(id));
            let members: Vec<&String> = members.collect();
            if members.is_empty()
                || self.configuration.clone_of(&group.name).is_some()
                || !seen.insert(&group.name)
            {
                continue;
            }
            let name = &self.configuration.names[group.name.as_str()];
            let mut table = Table::new(format!("protocol.{}.group.{name}", self.name));
            table.from("members", list(members), group);
            draft.add(Part::Protocols, table);
        }
    }
}
