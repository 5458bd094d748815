//! Ceph outside Proxmox VE: monitors, hosts with OSDs, and one pool with the default settings.

use super::descriptor::{Program, System};
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::ceph::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, dedup};

const OSD: &str = "ceph_osd";
const MONITOR: &str = "ceph_mon";
const DEFAULT_COPIES: usize = 3;
const MAX_COPIES: usize = 10;
/// Parameters with their settings.
const COUNTS: [(&str, &str); 3] = [
    ("size", "osd_pool_default_size"),
    ("min_size", "osd_pool_default_min_size"),
    ("mon_osd_min_down_reporters", "mon_osd_min_down_reporters"),
];

pub const SYSTEM: System = System {
    write,
    programs: &[
        Program {
            restart: "on-failure",
            restart_delay: "10s",
            ..Program::named(OSD)
        },
        Program {
            restart: "on-failure",
            ..Program::named(MONITOR)
        },
    ],
    ..System::named("ceph")
};

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // The files of clients have only a part of the settings.
    let files = site
        .with("ceph")
        .flat_map(|(place, host)| host.items("ceph").map(move |file| (place, file)));
    let Some((host, file)) = files.max_by_key(|(_, file)| file.items.len()) else {
        return;
    };
    // Proxmox VE links /etc/ceph/ceph.conf to the file that its importer has read.
    if draft.assumes("proxmox-ceph") {
        return;
    }
    let monitors = monitors(draft, file, host);
    if monitors.is_empty() {
        return;
    }
    let domain = file.get("osd_crush_chooseleaf_type");
    let size = file
        .text("osd_pool_default_size")
        .and_then(|size| size.parse().ok());
    let hosts_needed = match domain.is_some_and(|domain| domain.value == "0") {
        true => 1,
        false => size.unwrap_or(DEFAULT_COPIES).min(MAX_COPIES),
    };
    let osds = Vec::from_iter(file.all("osd").filter_map(|osd| osd.text("host")));
    let mut stores = Vec::from_iter(osds.iter().map(|name| draft.machines.meet(name, host)));
    dedup(&mut stores);
    let osds_per_host = osds.len().checked_div(stores.len());
    let is_listed = stores.len() >= hosts_needed;
    if stores.is_empty() {
        stores.clone_from(&monitors);
    }
    if let Some(stated) = draft.stated_members("ceph", &stores) {
        stores = stated;
    } else if !is_listed {
        for number in stores.len() + 1..=hosts_needed {
            stores.push(draft.machines.invent(&format!("osd{number}")));
        }
        draft.mark_guessed(&stores, OSD);
        draft.assume_about_nodes("ceph-osd-hosts", &stores);
    }
    draft.assume_that("ceph-pool");
    draft.process(OSD, &stores);
    draft.process(MONITOR, &monitors);
    // The model's monitors are its first members, and those without OSDs.
    let (with_osds, apart): (Vec<usize>, Vec<usize>) = monitors
        .iter()
        .partition(|monitor| stores.contains(monitor));
    let mut members = [&with_osds[..], &stores].concat();
    dedup(&mut members);
    let name = draft.name("ceph");
    let mut protocol = draft.protocol(&name, "ceph", &members);
    protocol.put(
        "monitors",
        with_osds.len().to_string(),
        "those on hosts with OSDs",
    );
    if !apart.is_empty() {
        protocol.put(
            "tiebreaker",
            quoted(&draft.set(&apart)),
            "monitors without OSDs",
        );
    }
    if let Some(count) = osds_per_host {
        protocol.put(
            "osds_per_host",
            count.to_string(),
            "the mean of the [osd.N] sections",
        );
    }
    protocol.word("failure_domain", domain, &[("0", "osd"), ("1", "host")]);
    for (parameter, setting) in COUNTS {
        protocol.number(parameter, file.get(setting));
    }
    for (key, _) in FORMAT.times {
        protocol.time(key, file.get(key));
    }
    draft.add(Part::Protocols, protocol.table);
    draft.service("pool", format!("any({name}.available & net.clients)"));
}

/// Those of the [mon.ID] sections or of `mon_initial_members`, and any more that `mon_host` has.
fn monitors(draft: &mut Draft<'_>, file: &Item, host: usize) -> Vec<usize> {
    let list = |key| {
        let text = file
            .get(key)
            .map_or("", |item| &item.used("process.ceph_mon.on").value);
        text.split([',', ';', ' ', '\t'])
            .filter(|word| !word.is_empty())
    };
    // A monitor has an address for each version of the protocol.
    let mut addresses = Vec::from_iter(list("mon_host").map(address));
    addresses.dedup();
    let (mut ids, mut found) = (Vec::from_iter(list("mon_initial_members")), Vec::new());
    for section in file.all("monitor") {
        if !ids.contains(&section.value.as_str()) {
            ids.push(&section.value);
        }
    }
    let setting = |id: &str, key| {
        file.all("monitor")
            .find(|section| section.value == id)?
            .text(key)
    };
    let name_of = |id| setting(id, "host").unwrap_or(id);
    let address_of = |id| {
        let stated = setting(id, "mon_addr")
            .or(setting(id, "public_addr"))
            .map(address);
        stated.or(addresses
            .iter()
            .find(|listed| **listed == bare(name_of(id)))
            .cloned())
    };
    let stated = Vec::from_iter(ids.iter().map(|id| address_of(id)));
    let mut others = addresses
        .iter()
        .filter(|listed| !stated.contains(&Some((*listed).clone())));
    for (id, address) in ids.iter().zip(&stated) {
        let address = address.as_ref().or_else(|| others.next());
        found.push(draft.machines.introduce(
            name_of(id),
            address.map_or(name_of(id), String::as_str),
            host,
        ));
    }
    found.extend(others.map(|address| draft.machines.meet(address, host)));
    dedup(&mut found);
    found
}

/// The host in `[v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0]`, or in a part of that.
fn address(text: &str) -> String {
    let first = text.split([',', '/']).next().unwrap_or(text);
    let versioned = ["v1:", "v2:", "[v1:", "[v2:"]
        .iter()
        .find_map(|version| first.strip_prefix(version));
    let plain = versioned.unwrap_or(first);
    let is_unbalanced = plain.matches(']').count() > plain.matches('[').count();
    bare(
        plain
            .strip_suffix(']')
            .filter(|_| is_unbalanced)
            .unwrap_or(plain),
    )
}
