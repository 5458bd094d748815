//! Volumes of GlusterFS: one instance for each set of bricks with the same files.

use super::descriptor::{Program, System};
use super::{ensemble, storage};
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::gluster::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::limits;
use crate::configuration::machines::dedup;
use crate::configuration::site::File;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shell;
use std::collections::BTreeSet;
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

/// The limit on the clients that are simulated.
const MAX_CLIENTS: usize = 32;

/// Writes all volumes.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // Every host tells the same of a volume.
    let mut known: Vec<(&str, Option<&str>)> = Vec::new();
    for (place, host) in site.with("gluster") {
        let volumes = || host.items("gluster").filter(|item| item.key == "volume");
        // Server quorum counts all peers, also those without a brick of the volume.
        let servers = volumes()
            .flat_map(bricks)
            .map(|brick| server(draft, brick, place));
        let mut pool = Vec::from_iter(servers);
        dedup(&mut pool);
        for volume in volumes() {
            let name = (volume.name.as_str(), volume.text("brick"));
            if !known.contains(&name) {
                known.push(name);
                write_volume(draft, volume, &pool, place);
            }
        }
    }
    if !known.is_empty() {
        write_clients(draft);
    }
}

/// Adds the machines that mount a volume and have no brick, with a service that needs one of them.
fn write_clients(draft: &mut Draft<'_>) {
    let (mut clients, mut up) = (Vec::new(), BTreeSet::new());
    for (place, host) in draft.site.with("fstab") {
        let machine = draft.machines.of_host(place);
        let mut processes = draft.processes.iter();
        if draft.machines.is_placeholder(machine)
            || processes.any(|one| one.name == "glusterfsd" && one.machines.contains(&machine))
        {
            continue;
        }
        let mounts = storage::mounts(host).filter(|one| one.text("type") == Some("glusterfs"));
        let volumes = Vec::from_iter(mounts.filter_map(|one| storage::available(draft, one)));
        if !volumes.is_empty() && clients.len() == MAX_CLIENTS {
            limits::exceeded(MAX_CLIENTS, "Gluster clients");
        } else if !volumes.is_empty() {
            draft.role(machine, "glusterfs", "client");
            clients.push(machine);
            up.extend(volumes);
        }
    }
    if !clients.is_empty() {
        draft.assume_about("gluster-clients", MAX_CLIENTS);
        up.insert(draft.reachable("node.running", &clients));
        draft.service("mounts", Vec::from_iter(up).join(" and "));
    }
}

fn bricks(volume: &Item) -> impl Iterator<Item = &Item> {
    (volume.items.iter()).filter(|item| ["brick", "arbiter"].contains(&item.key.as_str()))
}

fn server(draft: &mut Draft<'_>, brick: &Item, host: usize) -> usize {
    let name = brick.value.split(":/").next().unwrap_or(&brick.value);
    draft.machines.meet(name, host)
}

fn write_volume(draft: &mut Draft<'_>, volume: &Item, pool: &[usize], host: usize) {
    if let Some(change) = volume.get("unapplied") {
        ensemble::assume_at_line(draft, "change-not-applied", change);
    }
    let bricks = Vec::from_iter(bricks(volume));
    let dispersed = volume.text("disperse").and_then(|text| {
        let (data, spare) = text.split_once('+')?;
        let number = |text: &str| text.trim().parse::<u8>().ok().map(usize::from);
        number(data).zip(number(spare))
    });
    let copies = volume.get("replica").and_then(Item::number).unwrap_or(1.0) as usize;
    let size = dispersed
        .map_or(copies, |(data, spare)| data + spare)
        .max(1);
    let server_quorum = volume
        .get("cluster.server-quorum-type")
        .filter(|item| item.value == "server");
    let ratio = volume
        .text("cluster.server-quorum-ratio")
        .and_then(|text| text.trim_end_matches('%').parse::<usize>().ok())
        .map(|ratio| ratio.clamp(1, 100));
    let (mut up, mut simulates_pool) = (Vec::new(), false);
    for (place, set) in bricks.chunks(size).enumerate() {
        let servers = Vec::from_iter(set.iter().map(|brick| server(draft, brick, host)));
        let mut machines = servers.clone();
        dedup(&mut machines);
        for (brick, machine) in set.iter().zip(&servers) {
            draft.role(*machine, "glusterfsd", &brick.key);
        }
        draft.process("glusterfsd", &machines);
        // The protocol simulates replicas, one on each server.
        if dispersed.is_some() || machines.len() < servers.len().max(2) {
            for brick in set {
                brick.used(format!("service.files_{}.on", volume.name));
            }
            up.push(enough_bricks(
                draft,
                volume,
                &servers,
                dispersed.map(|(data, _)| data),
            ));
            continue;
        }
        let name = draft.name(&match bricks.len() > size {
            true => format!("{}_{}", volume.name, place + 1),
            false => volume.name.clone(),
        });
        for brick in set {
            brick.used(format!("protocol.{name}.on"));
        }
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
        protocol.text("cluster.quorum_type", volume.get("cluster.quorum-type"));
        protocol.number("cluster.quorum_count", volume.get("cluster.quorum-count"));
        if let Some(item) = server_quorum.filter(|_| machines.len() == pool.len()) {
            simulates_pool = true;
            protocol.from("cluster.server_quorum_type", quoted(&item.value), item);
            if let Some((ratio, item)) = ratio.zip(volume.get("cluster.server-quorum-ratio")) {
                protocol.from("cluster.server_quorum_ratio", ratio.to_string(), item);
            }
        }
        draft.add(Part::Protocols, protocol.table);
        up.push(format!("any({name}.writable & net.clients)"));
    }
    if up.is_empty() {
        return;
    }
    if server_quorum.is_some() && !simulates_pool {
        let needed = ratio.map_or(pool.len() / 2 + 1, |ratio| {
            (pool.len() * ratio).div_ceil(100)
        });
        let peers = draft.set(pool);
        up.push(format!(
            "count(node.running & {peers} & net.clients) >= {needed}"
        ));
    }
    if server_quorum.is_some() && pool.len() == 2 {
        draft.assume_that("gluster-pool-of-two");
    }
    let name = draft.name(&format!("files_{}", volume.name));
    draft.volumes.insert(volume.name.clone(), up.join(" and "));
    draft.service(name, up.join(" and "));
}

/// The condition that a set accepts writes. `servers` has the server of each brick, and `data` is
/// the number of fragments that a dispersed volume needs.
fn enough_bricks(
    draft: &mut Draft<'_>,
    volume: &Item,
    servers: &[usize],
    data: Option<usize>,
) -> String {
    let serving = |one: &usize| {
        format!(
            "proc.glusterfsd & {{{}}} & net.clients",
            draft.nodes(&[*one]).join(", ")
        )
    };
    let each = Vec::from_iter(servers.iter().map(serving));
    if servers.iter().all(|one| *one == servers[0]) {
        return format!("any({})", each[0]);
    }
    draft.assume_that("gluster-no-hang");
    let mut votes = Vec::from_iter(each.iter().map(|one| format!("count({one})")));
    let needed = match (data, volume.text("cluster.quorum-type")) {
        (Some(data), _) => data,
        (_, Some("none")) => 1,
        (_, Some("fixed")) => volume
            .get("cluster.quorum-count")
            .and_then(Item::number)
            .unwrap_or(1.0) as usize,
        _ => {
            // The first brick breaks a tie.
            if votes.len().is_multiple_of(2) {
                votes.push(votes[0].clone());
            }
            votes.len() / 2 + 1
        }
    };
    format!("{} >= {}", votes.join(" + "), needed.min(votes.len()))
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
            [verb, name, rest @ ..] if verb.ends_with("-brick") => {
                if let Some(volume) = volumes.iter_mut().rfind(|one| one.name == *name)
                    && (*verb != "add-brick" || add_replicas(volume, rest, &place).is_none())
                {
                    volume.items.push(Item::at("unapplied", "", &place));
                }
            }
            _ => {}
        }
    }
    let place = volumes.first().map(|volume| volume.place.clone());
    Vec::from_iter(place.map(|place| File::derived(&FORMAT, &place, volumes)))
}

/// Applies `add-brick` if it leaves one replica set.
fn add_replicas(volume: &mut Item, words: &[&str], place: &Place) -> Option<()> {
    let old = bricks(volume).map(|brick| brick.value.as_str());
    let words = Vec::from_iter(old.chain(words.iter().copied()));
    let mut grown = created(&volume.name, &words, place)?;
    let copies: u8 = grown.text("replica")?.parse().ok()?;
    if bricks(&grown).count() != usize::from(copies) || words.iter().any(|word| word.contains('$'))
    {
        return None;
    }
    let options = volume.items.drain(..);
    grown
        .items
        .extend(options.filter(|one| !["brick", "arbiter", "replica"].contains(&one.key.as_str())));
    *volume = grown;
    Some(())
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
