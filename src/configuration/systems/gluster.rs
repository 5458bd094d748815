//! Volumes of GlusterFS: one instance for each set of bricks with the same files.

use super::descriptor::{Program, System};
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::gluster::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shell;
use std::sync::Arc;

pub const SYSTEM: System = System {
    write,
    from_script,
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
            draft.role(machine, "glusterfsd", &brick.key);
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

/// The volumes that `gluster volume create` and `gluster volume set` define.
fn from_script(script: &Arc<Source>) -> Vec<File> {
    if !script.text.contains("gluster") {
        return Vec::new();
    }
    let mut volumes: Vec<Item> = Vec::new();
    for line in shell::of(script) {
        let words = line.iter().flat_map(|word| word.text.split_whitespace());
        let words = Vec::from_iter(words.filter(|word| !word.starts_with("--")));
        let is_command =
            |pair: &[&str]| pair[0].ends_with("gluster") && "volume".starts_with(pair[1]);
        let Some(start) = words
            .windows(2)
            .position(is_command)
            .filter(|_| words[0] != "echo")
        else {
            continue;
        };
        let place = Place::new(script, line[0].span.clone());
        match &words[start + 2..] {
            ["create", name, rest @ ..] => volumes.extend(created(name, rest, &place)),
            ["set", name, key, value, ..] => {
                if let Some(volume) = volumes.iter_mut().rfind(|one| one.name == *name) {
                    volume.items.push(Item::at(key, value, &place));
                }
            }
            _ => {}
        }
    }
    let place = volumes.first().map(|volume| volume.place.clone());
    Vec::from_iter(place.map(|place| File::derived(&FORMAT, &place, volumes)))
}

/// A volume as `gluster volume info` would show it; none if the command names no brick.
fn created(name: &str, words: &[&str], place: &Place) -> Option<Item> {
    let count = |key: &str| {
        let pair = words.windows(2).find(|pair| pair[0] == key)?;
        pair[1].parse::<u8>().ok().map(usize::from)
    };
    let has_arbiter = count("arbiter").is_some();
    let brick = |(path, number): (&&str, usize)| {
        let key = if has_arbiter && number.is_multiple_of(3) {
            "arbiter"
        } else {
            "brick"
        };
        Item::at(key, path, place).named(&number.to_string())
    };
    let mut items = Vec::from_iter(
        words
            .iter()
            .filter(|word| word.contains(":/"))
            .zip(1..)
            .map(brick),
    );
    let bricks = items.len();
    if words.contains(&"replica") {
        // A count that the script computes is usually that of its bricks.
        let copies = count("replica").unwrap_or(bricks);
        // `replica 2 arbiter 1` and `replica 3 arbiter 1` mean the same.
        let copies = if has_arbiter { 3 } else { copies };
        items.push(Item::at("replica", &copies.to_string(), place));
    } else if words
        .iter()
        .any(|word| ["disperse", "disperse-data", "redundancy"].contains(word))
    {
        let spare = count("redundancy").unwrap_or(1);
        let data = count("disperse-data")
            .unwrap_or(count("disperse").unwrap_or(bricks).saturating_sub(spare));
        items.push(Item::at("disperse", &format!("{data} + {spare}"), place));
    }
    (bricks > 0).then(|| Item::at("volume", name, place).named(name).with(items))
}
