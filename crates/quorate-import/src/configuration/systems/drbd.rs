//! Resources of DRBD, promoted by Pacemaker, with a virtual IP, or by hand.

use super::descriptor::{Aliases, Role, System};
use super::has_role;
use crate::configuration::draft::{Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::{alias, dedup};
use crate::configuration::site::Host;
use std::collections::BTreeSet;

pub const SYSTEM: System = System {
    write: alone,
    shares_disks: true,
    aliases: Aliases {
        rank: 20,
        find: aliases,
    },
    ..System::named("drbd")
};

/// Settings that may stand in several places: the resource, a section of it, or `common`.
struct Settings<'a> {
    places: Vec<&'a Item>,
}

impl<'a> Settings<'a> {
    fn get(&self, section: &str, key: &str) -> Option<&'a Item> {
        let mut places = self.places.iter();
        places.find_map(|place| {
            let inside = place
                .all_sections(section)
                .filter_map(|section| section.get(key))
                .last();
            inside.or_else(|| {
                place
                    .items
                    .iter()
                    .rfind(|item| item.is(key) && item.items.is_empty())
            })
        })
    }
}

impl Item {
    /// Sections with this key: `disk { }`, and not the `disk /dev/sda` beside it.
    fn all_sections<'a>(&'a self, key: &str) -> impl Iterator<Item = &'a Item> {
        let key = key.to_owned();
        self.items
            .iter()
            .filter(move |item| item.is(&key) && !item.items.is_empty())
    }
}

/// Has this host no copy, only a vote?
fn is_diskless(on: &Item) -> bool {
    let disks = on
        .all("disk")
        .chain(on.all("volume").flat_map(|volume| volume.all("disk")));
    let mut disks = disks.peekable();
    disks.peek().is_some() && disks.all(|disk| disk.value == "none")
}

/// Writes the resource with this name; its device is up and primary where Pacemaker says so.
pub fn write(
    draft: &mut Draft<'_>,
    wanted: &str,
    machines: &[usize],
    alive: &str,
    primary: &str,
) -> String {
    let site = draft.site;
    let all = || site.items("drbd");
    let resource = all().find(|item| item.is("resource") && item.name == wanted);
    let resource = resource.or_else(|| all().find(|item| item.is("resource")));
    let name = draft.name(wanted);
    // The other hosts have the same file.
    all()
        .filter(|item| item.is("resource") && item.name == wanted)
        .for_each(|item| {
            item.used(format!("protocol.{name}"));
        });
    // A cluster may have nodes without the disk, and the disk a tiebreaker outside the cluster.
    let is_known = |resource: &&Item| {
        resource.all("on").any(|on| {
            draft
                .machines
                .find(&on.name)
                .is_some_and(|one| machines.contains(&one))
        })
    };
    let listed = resource
        .filter(is_known)
        .map_or(Vec::new(), |resource| hosts(draft, resource));
    let (inside, outside): (Vec<usize>, Vec<usize>) =
        listed.iter().partition(|one| machines.contains(one));
    let machines = if inside.len() > 1 { &listed } else { machines };
    let alive = &match inside.len() > 1 && !outside.is_empty() {
        true => format!("{alive} | node.up & {}", draft.set(&outside)),
        false => alive.to_owned(),
    };
    let mut protocol = draft.protocol(&name, "drbd", machines);
    protocol
        .table
        .put("alive", quoted(alive), "")
        .put("primary", quoted(primary), "");
    draft.roles(machines, "drbd", "replica");
    let without = resource.into_iter().flat_map(|item| item.all("on"));
    let without: Vec<&Item> = without.filter(|on| is_diskless(on)).collect();
    if !without.is_empty() && without.len() < machines.len() {
        let found = without.iter().map(|on| draft.machines.meet(&on.name, 0));
        let set = found.collect::<Vec<usize>>();
        draft.roles(&set, "drbd", "diskless");
        let set = draft.set(&set);
        protocol.from("diskless", quoted(&set), without[0]);
    }
    if draft.has_process("pacemaker") {
        let stopped = quoted("proc.pacemaker.stopped");
        protocol.table.put("stopped", stopped, "");
    }
    let settings = Settings {
        places: resource
            .into_iter()
            .chain(all().filter(|item| item.is("common")))
            .collect(),
    };
    write_settings(&mut protocol, &settings);
    draft.add(Part::Protocols, protocol.table);
    name
}

/// The machines that a resource lists.
fn hosts(draft: &mut Draft<'_>, resource: &Item) -> Vec<usize> {
    let names = resource.all("on").chain(resource.all("floating"));
    let names = names.filter_map(|on| {
        on.name
            .split(' ')
            .next()
            .filter(|one| !one.is_empty())
            .or(on.words().last())
    });
    let mut machines = Vec::from_iter(names.map(|name| draft.machines.meet(name, 0)));
    dedup(&mut machines);
    machines
}

/// The name of the resource behind a device, which has that name or its minor number.
pub fn resource_of<'a>(draft: &Draft<'a>, device: &'a str) -> Option<&'a str> {
    if let Some((_, path)) = device.split_once("/by-res/") {
        return path.split('/').next();
    }
    let number = device.rsplit("drbd").next();
    let mut all = draft.site.items("drbd");
    let resource = all.find(|resource| {
        resource.any_inside(&|item| {
            let mut minors = item.words().map(|word| word.rsplit("/drbd").next());
            item.key == "device" && minors.any(|minor| minor == number)
        })
    });
    resource.map(|item| item.name.as_str())
}

/// Records a disk that is primary on all these machines, which the model cannot simulate.
pub fn note_dual_primary(draft: &mut Draft<'_>, machines: &[usize]) {
    draft.assume_that("drbd-dual-primary");
    draft.roles(machines, "drbd", "primary");
}

/// Writes the resources, unless Pacemaker has taken charge of DRBD.
fn alone(draft: &mut Draft<'_>) {
    let site = draft.site;
    let all = || site.items("drbd");
    if draft.has_roles("drbd") {
        return;
    }
    let mut seen = BTreeSet::new();
    for resource in all().filter(|item| item.is("resource") && seen.insert(&item.name)) {
        let settings = Settings {
            places: Vec::from_iter(
                [resource]
                    .into_iter()
                    .chain(all().filter(|one| one.is("common"))),
            ),
        };
        let first = settings.get("startup", "become-primary-on");
        let machines = among_managed(draft, resource);
        if machines.len() < 2 {
            draft.assume_that("drbd-not-managed");
        } else if first.is_some_and(|item| item.value == "both") {
            note_dual_primary(draft, &machines);
            let up = draft.reachable("node.running", &machines);
            draft.service(format!("disk_{}", resource.name), up);
        } else if let Some(index) = promoting_address(draft, resource, &machines) {
            write_floating(draft, resource, &machines, index);
        } else {
            write_fixed(draft, resource, &machines, first);
        }
    }
    offer_disks(draft);
}

/// The hosts of a resource. A cluster manager may know the same machines by other names.
fn among_managed(draft: &mut Draft<'_>, resource: &Item) -> Vec<usize> {
    let listed = hosts(draft, resource);
    let is_new = |one: &usize| !draft.takes_part(*one) && draft.machines.get(*one).host.is_none();
    let manager = draft.processes.iter().find(|one| {
        has_role(&one.name, Role::ClusterManager) && one.machines.len() == listed.len()
    });
    let Some(manager) = manager.filter(|_| listed.iter().all(is_new)) else {
        return listed;
    };
    let machines = Vec::from_iter(manager.machines.iter().copied());
    for (machine, other) in machines.iter().zip(listed) {
        draft.machines.absorb(*machine, other);
    }
    let names = draft.nodes(&machines).join(", ");
    draft.assume_about("paired-by-order", names);
    machines
}

/// The index of the virtual IP whose holder promotes a resource.
fn promoting_address(draft: &mut Draft<'_>, resource: &Item, machines: &[usize]) -> Option<usize> {
    let site = draft.site;
    let items = |format: &'static str| site.hosts.iter().flat_map(move |host| host.items(format));
    let groups = || items("heartbeat").filter(|item| item.is("haresources"));
    let is_disk = |item: &Item| match item.name.as_str() {
        "" => item.value == "drbddisk",
        agent => agent.starts_with("drbd") && item.value == resource.name,
    };
    let shared = Vec::from_iter((0..draft.addresses.len()).filter(|index| {
        let holders = draft.addresses[*index].machines.iter();
        holders.filter(|one| machines.contains(one)).count() > 1
    }));
    let first = *shared.first()?;
    // Each line of haresources has become an address.
    if let Some(line) = groups().position(|group| group.items.iter().any(is_disk)) {
        return shared.get(line).copied();
    }
    let notifies = |item: &Item| item.get("notify_master").or(item.get("notify")).is_some();
    groups()
        .next()
        .or(items("keepalived").find(|item| notifies(item)))?;
    draft.assume_that("drbd-follows-address");
    Some(first)
}

/// What is behind the address then needs the disk too.
fn write_floating(draft: &mut Draft<'_>, resource: &Item, machines: &[usize], index: usize) {
    let signal = draft.addresses[index].signal.clone();
    let holder = signal.split(" & ").next().unwrap_or_default();
    let name = write(draft, &resource.name, machines, "node.up", holder);
    draft.person(&format!("any({name}.split)"), &name, "discard");
    draft.addresses[index].signal = format!("{signal} & {name}.writable");
}

/// Makes a service of each address that has nothing but disks behind it.
fn offer_disks(draft: &mut Draft<'_>) {
    for address in std::mem::take(&mut draft.addresses) {
        let has_server = draft.processes.iter().any(|one| {
            !has_role(&one.name, Role::ClusterManager)
                && address
                    .machines
                    .iter()
                    .any(|machine| one.machines.contains(machine))
        });
        let disk = address
            .signal
            .split(' ')
            .find_map(|one| one.strip_suffix(".writable"));
        let Some(disk) = disk.filter(|_| !has_server) else {
            draft.addresses.push(address);
            continue;
        };
        let up = format!("any({} & node.running & net.clients)", address.signal);
        draft
            .offered
            .extend(address.addresses.iter().map(|ip| (ip.clone(), up.clone())));
        draft.service(format!("disk_{disk}"), up);
    }
}

/// One host is always the primary: that of `become-primary-on`, or the first with a disk.
fn write_fixed(draft: &mut Draft<'_>, resource: &Item, machines: &[usize], stated: Option<&Item>) {
    let with_disk = resource.all("on").filter(|on| !is_diskless(on));
    let names = stated
        .map(|item| &item.value)
        .into_iter()
        .chain(with_disk.map(|on| &on.name));
    let mut known = names.filter_map(|name| draft.machines.find(name));
    let primary = known
        .find(|one| machines.contains(one))
        .unwrap_or(machines[0]);
    let set = draft.set(&[primary]);
    let name = write(draft, &resource.name, machines, "node.up", &set);
    if let Some(item) = stated {
        item.used(format!("protocol.{name}.primary"));
    }
    draft.role(primary, "drbd", "primary");
    draft.assume_that("drbd-no-failover");
    draft.service(
        format!("disk_{name}"),
        format!("any({name}.writable & net.clients)"),
    );
}

fn write_settings(protocol: &mut Protocol, settings: &Settings<'_>) {
    protocol.text("protocol", settings.get("net", "protocol"));
    // In seconds; `timeout` has to be the shortest, which `audit` tells.
    let seconds = |key: &str, otherwise: f64| {
        let item = settings.get("net", key);
        item.and_then(Item::seconds).unwrap_or(otherwise)
    };
    let is_short =
        seconds("timeout", 6.0) < seconds("ping-int", 10.0).min(seconds("connect-int", 10.0));
    for key in ["timeout", "ping-int", "ping-timeout", "connect-int"] {
        if is_short || key == "ping-timeout" {
            protocol.time(
                &format!("net.{}", key.replace('-', "_")),
                settings.get("net", key),
            );
        }
    }
    for key in ["after-sb-0pri", "after-sb-1pri"] {
        let known = [
            "disconnect",
            "discard-younger-primary",
            "discard-older-primary",
            "discard-zero-changes",
            "discard-least-changes",
            "discard-secondary",
            "consensus",
        ];
        if let Some(item) = settings
            .get("net", key)
            .filter(|item| known.contains(&item.value.as_str()))
        {
            protocol.from(
                &format!("net.{}", key.replace('-', "_")),
                quoted(&item.value),
                item,
            );
        }
    }
    // DRBD 8 has it in `disk`, DRBD 9 in `net`.
    protocol.text(
        "disk.fencing",
        settings
            .get("net", "fencing")
            .or_else(|| settings.get("disk", "fencing")),
    );
    protocol.text("quorum.votes", settings.get("options", "quorum"));
    protocol.text(
        "quorum.minimum_redundancy",
        settings.get("options", "quorum-minimum-redundancy"),
    );
    protocol.text(
        "quorum.on_no_quorum",
        settings.get("options", "on-no-quorum"),
    );
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let mut groups = Vec::new();
    for resource in host.items("drbd") {
        for on in resource.all("on") {
            groups.extend(alias([&on.name, on.text("address").unwrap_or_default()]));
        }
        let paths = resource
            .all("connection")
            .flat_map(|one| std::iter::once(one).chain(one.all("path")));
        for end in paths.flat_map(|path| path.all("host")) {
            groups.extend(alias([end.name.as_str(), &end.value]));
        }
    }
    groups
}

#[cfg(test)]
mod tests {
    use crate::configuration::site::{ClusterConfig, File};
    use crate::configuration::source::Source;

    #[test]
    fn a_host_without_a_disk_has_no_copy() {
        let text = "resource r {\n  device /dev/drbd0;\n  disk /dev/sdb1;\n\
                    on a { node-id 0; }\n  on b { node-id 1; }\n  on c { node-id 2; disk none; }\n}\n";
        let file = File::read(&Source::new("", "r.res", text.to_owned()));
        let site = ClusterConfig::new(file.into_iter().collect());
        let models = [("drbd", quorate_core::data::text("drbd", "parameters.toml"))];
        let found = crate::configuration::import(&site, "disks", "commodity-server", &models);
        let scenario = found.scenario.unwrap_or_default();
        assert!(scenario.contains("diskless = \"{c}\""), "{scenario}");
    }
}
