//! Redis Cluster, and Redis with Sentinel.

use super::descriptor::{Aliases, Program, System};
use crate::configuration::draft::{Backend, Draft, Part, list, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::{alias, is_self};
use crate::configuration::site::{File, Host};
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    write: |draft| {
        cluster(draft);
        sentinel(draft);
    },
    own_names,
    aliases: Aliases {
        rank: 50,
        find: aliases,
    },
    programs: &[
        Program {
            units: &["redis-server", "redis", "valkey-server", "valkey"],
            restart: "always",
            start: "300ms",
            port: Some(6379),
            ..Program::named("redis_server")
        },
        Program {
            units: &["redis-sentinel", "valkey-sentinel"],
            restart: "always",
            start: "300ms",
            ..Program::named("redis_sentinel")
        },
    ],
    ..System::named("redis")
};

/// One running Redis: each file is one.
struct Instance<'a> {
    file: &'a File,
    machine: usize,
    port: u16,
}

impl Instance<'_> {
    fn get(&self, key: &str) -> Option<&Item> {
        self.file.root.get(key)
    }

    fn is_replica(&self) -> bool {
        let master = self.get("replicaof").or_else(|| self.get("slaveof"));
        master.is_some_and(|item| !item.value.starts_with("no "))
    }

    fn is_on(&self, key: &str) -> bool {
        self.get(key).is_some_and(Item::is_on)
    }
}

fn port_of(file: &File, otherwise: u16) -> u16 {
    let port = file.root.get("port").or_else(|| file.root.get("tls-port"));
    port.and_then(|item| item.value.parse().ok())
        .unwrap_or(otherwise)
}

/// The files of a kind, each with a machine of its own: where several are on one host, they are parts
/// of it.
fn instances<'a>(
    draft: &mut Draft<'a>,
    format: &'a str,
    is_one: impl Fn(&File) -> bool,
) -> Vec<Instance<'a>> {
    let site = draft.site;
    let mut found = Vec::new();
    for (place, host) in site.with(format) {
        let files: Vec<&File> = host.of(format).filter(|file| is_one(file)).collect();
        let usual = if format == "sentinel" { 26379 } else { 6379 };
        let ports: Vec<u16> = files.iter().map(|file| port_of(file, usual)).collect();
        for (file, &port) in files.iter().zip(&ports) {
            let outer = draft.machines.of_host(place);
            let is_alone = ports.iter().filter(|one| **one == port).count() == 1;
            let machine = match files.len() {
                1 => outer,
                _ if is_alone => part(draft, outer, &port.to_string()),
                // Containers have a port each.
                _ => {
                    let name = file.root.place.source.name();
                    part(draft, outer, name.split('.').next().unwrap_or(name))
                }
            };
            found.push(Instance {
                file,
                machine,
                port,
            });
        }
    }
    found
}

/// A machine that stands for what listens on a port of a host.
fn part(draft: &mut Draft<'_>, outer: usize, label: &str) -> usize {
    let name = format!("{}_{label}", draft.machines.get(outer).name);
    let known = draft.inside.iter().map(|(inner, _)| *inner);
    let known = known
        .into_iter()
        .find(|inner| draft.machines.get(*inner).name == name);
    known.unwrap_or_else(|| {
        let inner = draft.machines.invent(&name);
        draft.inside.push((inner, outer));
        inner
    })
}

/// The machine behind `HOST:PORT`: an instance where several are on one host.
fn behind(
    draft: &mut Draft<'_>,
    address: &str,
    port: u16,
    host: usize,
    own: &[(usize, u16)],
) -> usize {
    if is_self(address)
        && let Some((machine, _)) = own.iter().find(|(_, one)| *one == port)
    {
        return *machine;
    }
    draft.machines.meet(address, host)
}

fn ports(instances: &[Instance<'_>]) -> Vec<(usize, u16)> {
    instances
        .iter()
        .map(|one| (one.machine, one.port))
        .collect()
}

/// Writes a Redis Cluster, if there is one.
fn cluster(draft: &mut Draft<'_>) {
    let site = draft.site;
    let is_one = |file: &File| file.root.get("cluster-enabled").is_some_and(Item::is_on);
    let found = instances(draft, "redis", is_one);
    let own = ports(&found);
    // What `cluster nodes` printed: who is whose replica.
    let printed = site.with("cluster-nodes").next();
    let mut machines: Vec<usize> = found.iter().map(|one| one.machine).collect();
    let (mut masters, mut replicas) = (Vec::new(), Vec::new());
    if let Some((place, host)) = printed {
        let nodes: Vec<&Item> = host.items("cluster-nodes").collect();
        let mut by_id: BTreeMap<&str, usize> = BTreeMap::new();
        let is_gone = |node: &Item| {
            let flags = node.text("flags").unwrap_or_default();
            flags.contains("noaddr") || flags.contains("handshake")
        };
        // Every member has the same list.
        let mut seen = BTreeSet::new();
        let nodes: Vec<&Item> = nodes
            .into_iter()
            .filter(|node| !is_gone(node) && seen.insert(&node.name))
            .collect();
        let host_of = |node: &Item| {
            node.value
                .rsplit_once(':')
                .map_or("", |(who, _)| who)
                .to_owned()
        };
        for node in &nodes {
            let (address, port) = node.value.rsplit_once(':').unwrap_or((&node.value, "0"));
            let port = port.parse().unwrap_or(0);
            let beside = nodes.iter().filter(|one| host_of(one) == address).count();
            let machine = match address {
                _ if is_self(address) && own.is_empty() => {
                    part(draft, draft.machines.of_host(place), &port.to_string())
                }
                // Several on one machine are parts of it.
                _ if beside > 1 && !is_self(address) => {
                    let outer = draft.machines.meet(address, place);
                    part(draft, outer, &port.to_string())
                }
                _ => behind(draft, address, port, place, &own),
            };
            node.get("flags").into_iter().for_each(|item| {
                item.used("protocol.redis.masters");
            });
            by_id.insert(&node.name, machine);
        }
        for node in nodes {
            let Some(&machine) = by_id.get(node.name.as_str()) else {
                continue;
            };
            match node
                .get("replica-of")
                .and_then(|of| Some((of, by_id.get(of.value.as_str())?)))
                .filter(|(_, master)| **master != machine)
            {
                Some((of, master)) => {
                    of.used("protocol.redis.replicas");
                    replicas.push((machine, *master));
                }
                None => masters.push(machine),
            }
            machines.push(machine);
        }
    }
    machines.sort_unstable();
    machines.dedup();
    if machines.is_empty() {
        return;
    }
    if printed.is_none() {
        draft.assume_that("redis-cluster-roles");
        if machines.len() >= 6 {
            let half = machines.len() / 2;
            masters = machines[..half].to_vec();
            let pairs = machines[half..].iter().zip(masters.iter().cycle().skip(1));
            replicas = pairs.map(|(replica, master)| (*replica, *master)).collect();
        }
    }
    draft.process("redis_server", &machines);
    let name = draft.name("redis");
    let mut protocol = draft.protocol(&name, "redis_cluster", &machines);
    if !replicas.is_empty() {
        masters.dedup();
        protocol.put("masters", list(draft.nodes(&masters)), "");
        let pair = |(replica, master): &(usize, usize)| {
            let names = draft.nodes(&[*replica, *master]);
            format!("{} = {}", names[0], quoted(&names[1]))
        };
        let pairs: Vec<String> = replicas.iter().map(pair).collect();
        protocol.put(
            "replicas",
            format!("{{ {} }}", pairs.join(", ")),
            "each with its master",
        );
    }
    if let Some(one) = found.first() {
        protocol.time("cluster_node_timeout", one.get("cluster-node-timeout"));
        for key in [
            "cluster-require-full-coverage",
            "cluster-allow-reads-when-down",
            "cluster-allow-replica-migration",
        ] {
            protocol.flag(&key.replace('-', "_"), one.get(key));
        }
        protocol.number(
            "cluster_migration_barrier",
            one.get("cluster-migration-barrier"),
        );
        let factor = one
            .get("cluster-replica-validity-factor")
            .or_else(|| one.get("cluster-slave-validity-factor"));
        protocol.number("cluster_replica_validity_factor", factor);
        let least = one
            .get("min-replicas-to-write")
            .or_else(|| one.get("min-slaves-to-write"));
        protocol.number("min_replicas_to_write", least);
        let has_password = one.get("requirepass").is_some() && one.get("masterauth").is_none();
        if has_password {
            protocol.put("masterauth", "false", "requirepass without masterauth");
        }
    }
    draft.add(Part::Protocols, protocol.table);
    let port = found.first().map_or(6379, |one| one.port);
    let serving = format!("{name}.serving");
    draft.backends.push(Backend {
        writes: format!("{name}.whole"),
        ..Backend::new("redis_cluster", port, machines, "redis_server", serving)
    });
}

/// Writes a master with its replicas and Sentinels, if there is one.
fn sentinel(draft: &mut Draft<'_>) {
    let watching = instances(draft, "sentinel", |file| {
        file.root.get("sentinel").is_some()
    });
    let is_one = |file: &File| !file.root.get("cluster-enabled").is_some_and(Item::is_on);
    let data = instances(draft, "redis", is_one);
    let Some(first) = watching.first() else {
        return alone(draft, &data);
    };
    let Some(master) = first.get("sentinel") else {
        return;
    };
    let own = ports(&data);
    let mut machines: Vec<usize> = own.iter().map(|(machine, _)| *machine).collect();
    let host = draft
        .site
        .with("sentinel")
        .next()
        .map_or(0, |(place, _)| place);
    let mut named = Vec::new();
    let masters: Vec<usize> = data
        .iter()
        .filter(|one| !one.is_replica())
        .map(|one| one.machine)
        .collect();
    if let ([machine], Some(monitor)) = (masters.as_slice(), master.get("monitor")) {
        let who = monitor.words().next().unwrap_or_default();
        draft.machines.call(*machine, who);
    }
    if let Some(monitor) = master.get("monitor") {
        monitor.used("protocol.sentinel.master");
        named.push(monitor.value.clone());
    }
    let replicas = master.items.iter().filter(|item| {
        ["known-replica", "known-slave"]
            .iter()
            .any(|key| item.is(key))
    });
    named.extend(replicas.map(|item| item.value.clone()));
    let met: Vec<usize> = (named.iter())
        .map(|address| {
            let mut words = address.split_whitespace();
            let (who, port) = (
                words.next().unwrap_or_default(),
                words.next().unwrap_or("6379"),
            );
            behind(draft, who, port.parse().unwrap_or(6379), host, &own)
        })
        .collect();
    machines.extend(&met);
    machines.sort_unstable();
    machines.dedup();
    if machines.len() < 2 {
        draft.assume_that("redis-replica");
        machines.push(draft.machines.invent("replica"));
    }
    let mut sentinels: Vec<usize> = watching.iter().map(|one| one.machine).collect();
    for item in master.items.iter().filter(|item| item.is("known-sentinel")) {
        let who = item
            .used("protocol.sentinel.on")
            .words()
            .next()
            .unwrap_or_default();
        let machine = draft.machines.meet(who, host);
        if !sentinels.contains(&machine) {
            sentinels.push(machine);
        }
    }
    let quorum = master
        .get("quorum")
        .and_then(Item::number)
        .unwrap_or(2.0)
        .clamp(1.0, 100.0);
    if (sentinels.len() as f64) < quorum {
        draft.assume_that("redis-sentinels");
        while (sentinels.len() as f64) < 2.0 * quorum - 1.0 {
            sentinels.push(draft.machines.invent("sentinel"));
        }
    }
    draft.process("redis_server", &machines);
    draft.process("redis_sentinel", &sentinels);
    let mut all: Vec<usize> = machines.iter().chain(&sentinels).copied().collect();
    all.sort_unstable();
    all.dedup();
    let name = draft.name("sentinel");
    let mut protocol = draft.protocol(&name, "redis_sentinel", &all);
    if let Some(first) = met.first() {
        let names = draft.nodes(&[*first]);
        protocol.put("master", quoted(&names[0]), "sentinel monitor");
    }
    protocol.number("quorum", master.get("quorum"));
    protocol.time(
        "down_after_milliseconds",
        master.get("down-after-milliseconds"),
    );
    protocol.time("failover_timeout", master.get("failover-timeout"));
    if let Some(one) = data.first() {
        let least = one
            .get("min-replicas-to-write")
            .or_else(|| one.get("min-slaves-to-write"));
        protocol.number("min_replicas_to_write", least);
    }
    draft.add(Part::Protocols, protocol.table);
    let port = data.first().map_or(6379, |one| one.port);
    let works = format!("{name}.writable");
    draft
        .backends
        .push(Backend::new("redis", port, machines, "redis_server", works));
}

/// Redis without anything that would replace it.
fn alone(draft: &mut Draft<'_>, data: &[Instance<'_>]) {
    let masters = data.iter().filter(|one| !one.is_replica());
    let masters: Vec<usize> = masters.map(|one| one.machine).collect();
    let machines: Vec<usize> = data.iter().map(|one| one.machine).collect();
    let Some(first) = data
        .first()
        .filter(|one| !masters.is_empty() && !one.is_on("cluster-enabled"))
    else {
        return;
    };
    draft.process("redis_server", &machines);
    let works = "proc.redis_server".to_owned();
    let has_copies = masters.len() < machines.len();
    let writes = match has_copies {
        true => format!("{works} & {}", draft.set(&masters)),
        false => works.clone(),
    };
    if has_copies {
        draft.assume_that("redis-no-failover");
    }
    draft.backends.push(Backend {
        writes,
        reads: has_copies.then(|| works.clone()),
        writers: if has_copies { masters } else { Vec::new() },
        ..Backend::new("redis", first.port, machines, "redis_server", works)
    });
}

fn own_names(host: &Host) -> Vec<&str> {
    let is_own = |item: &&Item| {
        item.key.ends_with("announce-ip") || item.key == "bind" && item.words().count() == 1
    };
    let items = host.items("redis").chain(host.items("sentinel"));
    items
        .filter(is_own)
        .map(|item| item.value.as_str())
        .collect()
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let nodes = host.items("cluster-nodes");
    nodes
        .filter_map(|node| alias([&node.value, node.text("hostname").unwrap_or_default()]))
        .collect()
}
