//! Volumes of GlusterFS: one instance for each set of bricks with the same files.

use super::descriptor::{Program, System};
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::item::Item;

pub const SYSTEM: System = System {
    write,
    programs: &[Program {
        units: &["glusterd", "glusterfs-server"],
        executables: &["glusterfsd"],
        start: "1s",
        ..Program::named("glusterfsd")
    }],
    ..System::named("gluster")
};

/// Writes all volumes.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // Every host tells the same of a volume.
    let mut known: Vec<(&str, Option<&str>)> = Vec::new();
    for (place, host) in site.with("gluster") {
        for volume in host.items("gluster").filter(|item| item.key == "volume") {
            let name = (volume.name.as_str(), volume.text("brick"));
            if !known.contains(&name) {
                known.push(name);
                write_volume(draft, volume, place);
            }
        }
    }
}

fn write_volume(draft: &mut Draft<'_>, volume: &Item, host: usize) {
    let bricks: Vec<&Item> = volume
        .items
        .iter()
        .filter(|item| ["brick", "arbiter"].contains(&item.key.as_str()))
        .collect();
    if let Some(needed) = volume
        .get("disperse")
        .and_then(|item| item.value.split('+').next()?.trim().parse::<usize>().ok())
    {
        return write_dispersed(draft, volume, &bricks, needed, host);
    }
    let copies = volume
        .get("replica")
        .and_then(Item::number)
        .map_or(1, |number| number as usize);
    let sets: Vec<&[&Item]> = bricks.chunks(copies.max(1)).collect();
    let mut up = Vec::new();
    for (place, set) in sets.iter().enumerate() {
        let mut machines: Vec<usize> = Vec::new();
        for brick in *set {
            let server = brick.value.split(":/").next().unwrap_or(&brick.value);
            let machine = draft.machines.meet(server, host);
            brick.used(format!("protocol.{}.on", volume.name));
            if !machines.contains(&machine) {
                machines.push(machine);
            }
        }
        draft.process("glusterfsd", &machines);
        if machines.len() < 2 {
            let names = draft.nodes(&machines);
            up.push(format!(
                "any(proc.glusterfsd & {{{}}} & net.clients)",
                names.join(", ")
            ));
            continue;
        }
        let wanted = match sets.len() {
            1 => volume.name.clone(),
            _ => format!("{}_{}", volume.name, place + 1),
        };
        let name = draft.name(&wanted);
        let mut protocol = draft.protocol(&name, "gluster", &machines);
        if set.iter().any(|brick| brick.key == "arbiter") {
            protocol.put(
                "arbiter",
                "true",
                "the last brick is an arbiter: metadata only",
            );
        }
        protocol.time("network.ping_timeout", volume.get("network.ping-timeout"));
        protocol.time("cluster.heal_timeout", volume.get("cluster.heal-timeout"));
        if let Some(item) = volume.get("cluster.quorum-type") {
            protocol.from("cluster.quorum_type", quoted(&item.value), item);
        }
        protocol.number("cluster.quorum_count", volume.get("cluster.quorum-count"));
        if let Some(item) = volume.get("cluster.server-quorum-type") {
            protocol.from("cluster.server_quorum_type", quoted(&item.value), item);
        }
        draft.add(Part::Protocols, protocol.table);
        up.push(format!("any({name}.writable & net.clients)"));
    }
    let name = draft.name(&format!("files_{}", volume.name));
    if !up.is_empty() {
        draft.services.push((name, up.join(" and ")));
    }
}

/// Files in pieces, of which so many are needed.
fn write_dispersed(
    draft: &mut Draft<'_>,
    volume: &Item,
    bricks: &[&Item],
    needed: usize,
    host: usize,
) {
    let mut machines: Vec<usize> = Vec::new();
    for brick in bricks {
        let server = brick.value.split(":/").next().unwrap_or(&brick.value);
        let machine = draft.machines.meet(server, host);
        brick.used(format!("service.files_{}", volume.name));
        if !machines.contains(&machine) {
            machines.push(machine);
        }
    }
    draft.process("glusterfsd", &machines);
    let needed = needed.min(machines.len());
    draft.assume_that("gluster-no-hang");
    let set = draft.set(&machines);
    let name = draft.name(&format!("files_{}", volume.name));
    let up = format!("count(proc.glusterfsd & {set} & net.clients) >= {needed}");
    draft.services.push((name, up));
}
