//! Pacemaker: resources, where they may run, and what follows a failure.

mod constraints;
mod fencing;
mod resources;
mod services;

use super::descriptor::{Program, Role, System};
use super::{corosync, drbd, ensemble};
use crate::configuration::draft::{Draft, Part, Protocol, Table, list, quoted};
use crate::configuration::intake::label;
use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::site::Host;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    write: |draft| {
        write(draft);
        fencing::report_unused_sbd(draft);
    },
    shares_disks: true,
    programs: &[Program {
        units: &["pacemaker"],
        restart: "on-failure",
        role: Role::ClusterManager,
        ..Program::named("pacemaker")
    }],
    ..System::named("pacemaker")
};

/// Resources at most in the condition of somebody who cleans up.
const WATCHED: usize = 20;

/// What the files say of one cluster.
struct Configuration<'a> {
    items: Vec<&'a Item>,
    /// What resources and groups are called in the scenario, also by the ids of their clones.
    names: BTreeMap<&'a str, String>,
}

/// What writes the tables of one cluster.
struct Writer<'a, 'b> {
    configuration: &'b Configuration<'a>,
    /// The instance of the model.
    name: &'b str,
    machines: &'b [usize],
    disks: Vec<Disk<'a>>,
}

/// A resource that is a disk of DRBD.
struct Disk<'a> {
    id: &'a str,
    /// What DRBD calls it.
    resource: String,
    /// The instance of the model for it.
    instance: String,
}

/// Writes the cluster, if there is one.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // Every node of a cluster has the same configuration: the longest is the whole.
    let longest = site
        .hosts
        .iter()
        .max_by_key(|host: &&Host| host.items("pacemaker").count());
    let mut items: Vec<&Item> = longest
        .into_iter()
        .flat_map(|host| host.items("pacemaker"))
        .collect();
    add_status(draft, &mut items);
    if items.is_empty() && !site.has("corosync") {
        return;
    }
    let nodes = items.iter().filter(|item| item.key == "node");
    let nodes: Vec<&str> = nodes
        .map(|item| item.used("protocol.pacemaker.on").name.as_str())
        .collect();
    let machines = corosync::machines(draft, &nodes);
    let membership = corosync::write(draft, &machines, true);
    let daemons = ["haproxy", "keepalived", "corosync", "pacemaker"];
    let others = daemons.into_iter().filter(|name| site.has(name));
    note_suspended(draft, &items);
    let configuration = Configuration::new(items, &others.collect::<Vec<_>>());
    if configuration.resources().next().is_none() {
        draft.assume_that("pacemaker-no-resources");
        draft.service(
            "membership",
            format!("any({membership}.quorate & net.clients)"),
        );
        return;
    }
    let pacemaker = draft.process("pacemaker", &machines);
    pacemaker.settings.push(("after", list(["corosync"]), ""));
    let name = draft.name("pacemaker");
    let mut writer = Writer {
        configuration: &configuration,
        name: &name,
        machines: &machines,
        disks: Vec::new(),
    };
    writer.write_disks(draft);
    if !draft.has_roles("drbd") {
        writer.write_mounted_disks(draft);
    }
    let mut protocol = draft.protocol(&name, "pacemaker", &machines);
    protocol.table.put("cluster", quoted(&membership), "");
    writer.write_properties(&mut protocol);
    writer.write_watchdog(draft, &mut protocol);
    writer.write_constraints(draft, &mut protocol);
    draft.add(Part::Protocols, protocol.table);
    writer.write_resources(draft);
    writer.write_groups(draft);
    writer.write_fencing(draft);
    writer.write_people(draft);
    writer.write_services(draft);
}

fn is_stopped(item: &Item) -> bool {
    item.one("meta", "target-role")
        .is_some_and(|role| role.value.eq_ignore_ascii_case("stopped"))
}

/// Warns of what takes a node or resource out of service, which the scenario does not simulate.
fn note_suspended(draft: &mut Draft<'_>, items: &[&Item]) {
    let is_on = |item: &Item, key, name| item.one(key, name).is_some_and(Item::is_on);
    let change = items.iter().find(|item| match item.key.as_str() {
        "unapplied" => true,
        "node" => is_on(item, "attributes", "standby") || is_on(item, "attributes", "maintenance"),
        "group" | "clone" | "ms" if is_stopped(item) => true,
        _ => item
            .one("meta", "is-managed")
            .is_some_and(|one| !one.is_on()),
    });
    let maintenance = items.iter().rfind(|item| item.name == "maintenance-mode");
    if let Some(item) = maintenance.filter(|item| item.is_on()).or(change) {
        ensemble::assume_at_line(draft, "change-not-applied", item);
    }
    if let Some(item) = items
        .iter()
        .find(|item| item.key == "primitive" && is_stopped(item))
    {
        ensemble::assume_at_line(draft, "pacemaker-stopped", item);
    }
}

/// Adds the nodes and resources that only a saved status shows.
fn add_status<'a>(draft: &mut Draft<'a>, items: &mut Vec<&'a Item>) {
    let reports = draft
        .site
        .files()
        .filter(|file| file.format.name == "pacemaker-status");
    let Some(status) = reports.max_by_key(|file| file.root.items.len()) else {
        return;
    };
    let has_nodes = items.iter().any(|item| item.key == "node");
    let resources = items.iter().copied().filter(|item| item.key == "primitive");
    let agents = BTreeSet::from_iter(resources.map(agent));
    let ids = BTreeSet::from_iter(items.iter().map(|item| item.name.as_str()));
    let added = Vec::from_iter(
        status
            .root
            .items
            .iter()
            .filter(|item| match item.key.as_str() {
                "node" => !has_nodes,
                "primitive" if item.value.contains(':') => {
                    !ids.contains(item.name.as_str()) && !agents.contains(agent(item))
                }
                _ => agents.is_empty(),
            }),
    );
    if added.iter().any(|item| item.key == "primitive") {
        draft.assume_about("pacemaker-status", label(status.path()));
    }
    // Of two settings, the later one counts.
    items.splice(..0, added);
}

/// The last part of an agent: `IPaddr2`.
fn agent(item: &Item) -> &str {
    item.value.rsplit(':').next().unwrap_or_default()
}

fn is_fence_device(item: &Item) -> bool {
    item.value.starts_with("stonith:")
}

/// Scores as pcs writes them.
fn score(text: &str) -> String {
    let plain = text.trim_start_matches('+');
    match plain.to_ascii_lowercase().as_str() {
        "inf" | "infinity" => "INFINITY".to_owned(),
        "-inf" | "-infinity" => "-INFINITY".to_owned(),
        _ if plain.parse::<i64>().is_ok() => plain.to_owned(),
        // A name of an attribute of the node, which nobody knows here.
        _ => "0".to_owned(),
    }
}

impl<'a> Configuration<'a> {
    /// `others` are names of processes that the scenario has as well.
    fn new(mut items: Vec<&'a Item>, others: &[&str]) -> Configuration<'a> {
        // What is switched off has no part in anything.
        items.retain(|item| item.key != "primitive" || !is_stopped(item));
        let mut names: BTreeMap<&str, String> = BTreeMap::new();
        let is_named = |item: &&&Item| match item.key.as_str() {
            "primitive" => !is_fence_device(item),
            "group" => true,
            _ => false,
        };
        for item in items.iter().filter(is_named) {
            let taken: BTreeSet<String> = names.values().cloned().collect();
            let name = free_name(&item.name, "resource", |name| {
                taken.contains(name) || others.contains(&name)
            });
            names.entry(&item.name).or_insert(name);
        }
        // Constraints name the clone, the scenario what is cloned.
        for item in items
            .iter()
            .filter(|item| ["clone", "ms"].contains(&item.key.as_str()))
        {
            let of = item.words().next().and_then(|of| names.get(of)).cloned();
            names.extend(of.map(|of| (item.name.as_str(), of)));
        }
        Configuration { items, names }
    }

    fn of(&self, key: &'a str) -> impl Iterator<Item = &'a Item> {
        self.items
            .iter()
            .filter(move |item| item.key == key)
            .copied()
    }

    /// Everything that runs, each id once.
    fn resources(&self) -> impl Iterator<Item = &'a Item> {
        let mut seen = BTreeSet::new();
        let resources = self.of("primitive").filter(|item| !is_fence_device(item));
        resources.filter(move |item| seen.insert(item.name.as_str()))
    }

    /// The last setting with one of these names: of the cluster, or for all resources.
    fn setting(&self, key: &str, names: &[&str]) -> Option<&'a Item> {
        let is_it = |item: &&Item| item.key == key && names.contains(&item.name.as_str());
        self.items.iter().copied().rfind(is_it)
    }

    /// The clone of a resource.
    fn clone_of(&self, id: &str) -> Option<&'a Item> {
        let mut clones = self
            .items
            .iter()
            .copied()
            .filter(|item| ["clone", "ms"].contains(&item.key.as_str()));
        clones.find(|item| item.words().any(|of| of == id))
    }

    /// A meta attribute of a resource: its own, or that of its clone or group.
    fn meta(&self, item: &'a Item, name: &str) -> Option<&'a Item> {
        let groups = self.of("group");
        let mut groups = groups.filter(|group| group.words().any(|id| id == item.name));
        let group = groups.next();
        let clone = self
            .clone_of(&item.name)
            .or_else(|| self.clone_of(&group?.name));
        let mut places = [Some(item), group, clone].into_iter().flatten();
        places.find_map(|place| place.one("meta", name))
    }

    /// How many instances of a resource are promoted at once.
    fn promoted_max(&self, resource: &str) -> f64 {
        let most = self.clone_of(resource).and_then(promoted_max);
        most.and_then(Item::number).unwrap_or(1.0)
    }
}

fn promoted_max(clone: &Item) -> Option<&Item> {
    ["promoted-max", "master-max"]
        .iter()
        .find_map(|name| clone.one("meta", name))
}

impl<'a> Writer<'a, '_> {
    fn write_disks(&mut self, draft: &mut Draft<'_>) {
        for disk in self
            .configuration
            .resources()
            .filter(|item| agent(item) == "drbd")
        {
            if self.configuration.promoted_max(&disk.name) > 1.0 {
                drbd::note_dual_primary(draft, self.machines);
                continue;
            }
            let resource = disk.one("params", "drbd_resource");
            let resource = resource.map_or("disk", |item| &item.used("protocol.drbd").value);
            let signal = self.signal(disk);
            let instance = drbd::write(
                draft,
                resource,
                self.machines,
                &signal,
                &format!("{signal}.promoted"),
            );
            self.disks.push(Disk {
                id: &disk.name,
                resource: resource.to_owned(),
                instance,
            });
        }
    }

    /// Without its agent, DRBD 9 becomes primary where its device is mounted.
    fn write_mounted_disks(&mut self, draft: &mut Draft<'_>) {
        for filesystem in self.configuration.resources() {
            let Some(device) = resources::drbd_device(filesystem) else {
                continue;
            };
            if self.configuration.clone_of(&filesystem.name).is_some() {
                drbd::note_dual_primary(draft, self.machines);
                continue;
            }
            let resource = drbd::resource_of(draft, device).unwrap_or("disk");
            let mounted = self.signal(filesystem);
            draft.assume_that("drbd-auto-promote");
            self.disks.push(Disk {
                id: &filesystem.name,
                resource: resource.to_owned(),
                instance: drbd::write(draft, resource, self.machines, "node.up", &mounted),
            });
        }
    }

    /// Where a resource works.
    fn signal(&self, item: &Item) -> String {
        format!(
            "{}.{}",
            self.name,
            self.configuration.names[item.name.as_str()]
        )
    }

    fn write_properties(&self, protocol: &mut Protocol) {
        let property = |names: &[&str]| self.configuration.setting("property", names);
        protocol.flag(
            "stonith_enabled",
            property(&["stonith-enabled", "fencing-enabled"]),
        );
        let action = property(&["stonith-action", "fencing-action"]);
        protocol.word(
            "stonith_action",
            action,
            &[("reboot", "reboot"), ("off", "off"), ("poweroff", "off")],
        );
        let policies =
            ["stop", "freeze", "ignore", "demote", "suicide", "fence"].map(|word| (word, word));
        protocol.word(
            "no_quorum_policy",
            property(&["no-quorum-policy"]),
            &policies,
        );
        for key in [
            "start-failure-is-fatal",
            "startup-fencing",
            "concurrent-fencing",
        ] {
            protocol.flag(&key.replace('-', "_"), property(&[key]));
        }
        protocol.number(
            "stonith_max_attempts",
            property(&["stonith-max-attempts", "fencing-max-attempts"]),
        );
        for key in [
            "cluster-recheck-interval",
            "dc-deadtime",
            "priority-fencing-delay",
        ] {
            protocol.time(&key.replace('-', "_"), property(&[key]));
        }
        let defaults = self
            .configuration
            .setting("rsc_defaults", &["resource-stickiness"]);
        match defaults.or_else(|| property(&["default-resource-stickiness"])) {
            Some(item) if score(&item.value) == "INFINITY" => {
                protocol.from("resource_stickiness", "1000000", item)
            }
            item => protocol.number("resource_stickiness", item),
        };
    }

    fn write_people(&self, draft: &mut Draft<'_>) {
        let mut somebody = |name: &str, when: String, protocol: &str, action: &str| {
            let mut table = Table::new(format!("operator.{name}"));
            table
                .put("when", quoted(&when), "")
                .person(protocol, action);
            draft.add(Part::People, table);
        };
        let unclean = format!("any({0}.unclean - {0}.fencing)", self.name);
        somebody("admin", unclean, self.name, "confirm");
        let failed = self.configuration.resources().take(WATCHED).map(|item| {
            let signal = self.signal(item);
            format!("{signal}.failed | {signal}.blocked")
        });
        let failed = failed.collect::<Vec<_>>().join(" | ");
        somebody("cleaner", format!("any({failed})"), self.name, "cleanup");
        for Disk { instance, .. } in &self.disks {
            somebody(
                &format!("storage_{instance}"),
                format!("any({instance}.split)"),
                instance,
                "discard",
            );
        }
        draft.assume_that("pacemaker-operator");
    }
}
