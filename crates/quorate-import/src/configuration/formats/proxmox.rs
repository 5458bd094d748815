//! The files of /etc/pve, other than corosync.conf.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::{Dialect, statements};
use std::sync::Arc;

/// Has the sections `resource`, `group`, `node-affinity`, `storage`, `replication`, `guest` and `ceph`.
pub const FORMAT: Format = Format {
    is,
    read,
    ..Format::named("proxmox", "Proxmox VE configuration")
};

const DIALECT: Dialect = Dialect {
    line_comments: &['#'],
    ..Dialect::PLAIN
};
/// Storage types that each node has for itself, unless they are marked as shared.
const LOCAL: [&str; 5] = ["dir", "lvm", "lvmthin", "zfspool", "btrfs"];
const DISKS: [&str; 8] = [
    "scsi", "virtio", "sata", "ide", "efidisk", "tpmstate", "rootfs", "mp",
];

fn is(looks: &Looks<'_>) -> bool {
    match looks.name {
        "resources.cfg" => looks.any(&["vm", "ct"]),
        "groups.cfg" => looks.all(&["group", "nodes"]),
        "rules.cfg" => looks.any(&["node-affinity", "resource-affinity"]),
        "storage.cfg" => looks.any(&["content"]),
        "replication.cfg" => looks.all(&["local", "target"]),
        "datacenter.cfg" => looks.any(&["ha", "keyboard", "migration", "crs"]),
        // Elsewhere it is no sign of Proxmox VE.
        "ceph.conf" => looks.path.rsplit('/').nth(1) == Some("pve"),
        name => {
            guest_id(name).is_some()
                && looks.any(&[
                    "ostype", "smbios1", "rootfs", "scsihw", "scsi0", "virtio0", "sata0", "net0",
                ])
        }
    }
}

fn guest_id(name: &str) -> Option<&str> {
    name.strip_suffix(".conf")
        .filter(|id| id.parse::<u32>().is_ok())
}

fn read(source: &Arc<Source>) -> Reading {
    if source.name() == "ceph.conf" {
        return super::ceph::read(source);
    }
    let mut items: Vec<Item> = Vec::new();
    let lines = statements(source, &DIALECT).0;
    // What follows a `[header]` is a snapshot.
    for line in lines
        .iter()
        .take_while(|line| !line.word(0).starts_with('['))
    {
        let item = |key: &str, value: &str| Item::new(key, value, source, line.span());
        if !line.word(0).contains(':') {
            let value = if line.words.len() > 1 {
                line.rest(1, source)
            } else {
                "1"
            };
            if let Some(section) = items.last_mut() {
                section.items.push(item(line.word(0), value));
            }
            continue;
        }
        let (kind, name) = line.rest(0, source).split_once(':').unwrap_or_default();
        let name = name.trim();
        let section = |key: &str| item(key, "").named(name).with(vec![item("type", kind)]);
        items.push(match source.name() {
            "resources.cfg" => section("resource"),
            "replication.cfg" => section("replication")
                .with(vec![item("id", name.split('-').next().unwrap_or(name))]),
            "storage.cfg" => section("storage").with(vec![
                item("type", kind),
                item("shared", if LOCAL.contains(&kind) { "0" } else { "1" }),
            ]),
            "groups.cfg" | "rules.cfg" => section(kind),
            _ => match name
                .split(',')
                .find_map(|part| part.strip_prefix("shutdown_policy="))
            {
                Some(policy) => item("shutdown_policy", policy),
                None => item(kind, name),
            },
        });
    }
    if let Some(id) = guest_id(source.name()) {
        items = Vec::from_iter(guest(id, &items));
    }
    (items, Vec::new())
}

/// What a setting needs on a node: the storage of a `disk` or `cdrom`, or a `device` or `bridge` of the host.
fn requirement(setting: &Item) -> Option<Item> {
    let kind = setting.key.trim_end_matches(char::is_numeric);
    let has = |text: &str| setting.value.contains(text);
    let volume = setting.value.split(',').next()?.rsplit('=').next()?;
    let (key, value) = match kind {
        "hostpci" | "usb" if !has("mapping=") && !has("spice") => ("device", kind),
        "net" => (
            "bridge",
            setting
                .value
                .split(',')
                .find_map(|one| one.strip_prefix("bridge="))?,
        ),
        _ if !DISKS.contains(&kind) || has("shared=1") || has("cloudinit") => return None,
        _ if volume.starts_with('/') => ("device", kind),
        _ if has("media=cdrom") => ("cdrom", volume.split_once(':')?.0),
        _ => ("disk", volume.split_once(':')?.0),
    };
    Some(Item::at(key, value, &setting.place))
}

/// A guest with its `node`, its requirements, and the options `cache` and `replicate` of its disks.
fn guest(id: &str, settings: &[Item]) -> Option<Item> {
    let place = &settings.first()?.place;
    let mut items = Vec::new();
    for setting in settings {
        let Some(needed) = requirement(setting) else {
            continue;
        };
        items.push(needed);
        let options = setting
            .value
            .split(',')
            .filter_map(|one| one.split_once('='));
        let options = options.filter(|(key, _)| ["cache", "replicate"].contains(key));
        items.extend(options.map(|(key, value)| Item::at(key, value, &setting.place)));
    }
    if let [_, _, node, "nodes", ..] = place.source.path.rsplit('/').collect::<Vec<_>>()[..] {
        items.push(Item::at("node", node, place));
    }
    Some(Item::at("guest", "", place).named(id).with(items))
}
