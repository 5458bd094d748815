//! Slurm: its controllers, and what jobs need besides.

mod tiers;

use super::descriptor::{Aliases, Program, System};
use super::storage;
use crate::configuration::draft::{Draft, Part, Protocol, Table, quoted};
use crate::configuration::formats::hosts_of_slurm;
use crate::configuration::item::Item;
use crate::configuration::machines::{alias, bare};
use crate::configuration::site::Host;
use std::collections::BTreeSet;
use std::path::Path;

pub const SYSTEM: System = System {
    write,
    aliases: Aliases {
        rank: 60,
        find: aliases,
    },
    programs: &[
        Program {
            units: &["slurmctld"],
            start: "2s",
            ..Program::named("slurmctld")
        },
        Program {
            units: &["slurmd"],
            start: "1s",
            ..Program::named("slurmd")
        },
        Program {
            units: &["slurmdbd"],
            start: "1s",
            ..Program::named("slurmdbd")
        },
    ],
    ..System::named("slurm")
};

/// Writes the controllers of each cluster.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // Files without a name belong to the one cluster that there is.
    let mut clusters: Vec<(String, usize, Vec<&Item>)> = Vec::new();
    // Where the copies differ, that of a controller counts.
    let mut hosts = Vec::from_iter(site.with("slurm"));
    hosts.sort_by_cached_key(|(_, host)| !is_controller(host));
    for (place, host) in hosts {
        for file in host.of("slurm") {
            let name = file.root.text("ClusterName").unwrap_or_default().to_owned();
            let items = file.root.items.iter();
            match clusters.iter_mut().find(|(known, ..)| *known == name) {
                // Every host has the same file.
                Some((_, known, all)) if *known == place => all.extend(items),
                Some(_) => {}
                None => clusters.push((name, place, items.collect())),
            }
        }
    }
    if clusters
        .iter()
        .filter(|(name, ..)| !name.is_empty())
        .count()
        == 1
    {
        let (own, parts): (Vec<_>, Vec<_>) = clusters
            .into_iter()
            .partition(|(name, ..)| !name.is_empty());
        let parts = parts.into_iter().flat_map(|(.., items)| items);
        clusters = own;
        clusters[0].2.extend(parts);
    }
    for (_, place, items) in &clusters {
        write_cluster(draft, *place, items);
    }
}

fn is_controller(host: &Host) -> bool {
    host.items("slurm")
        .filter(|item| item.is("SlurmctldHost") || item.is("ControlMachine"))
        .any(|item| bare(item.value.split('(').next().unwrap_or_default()) == bare(&host.name))
}

/// The controllers, with the primary first.
fn controllers(draft: &mut Draft<'_>, place: usize, items: &[&Item]) -> Vec<usize> {
    let all = || items.iter().copied();
    let mut controllers: Vec<&Item> = all().filter(|item| item.is("SlurmctldHost")).collect();
    if controllers.is_empty() {
        let old = ["ControlMachine", "BackupController"];
        controllers = old
            .iter()
            .filter_map(|key| all().find(|item| item.is(key)))
            .collect();
    }
    controllers.retain(|item| !item.value.trim().is_empty());
    let names: Vec<&str> = controllers
        .iter()
        .map(|item| {
            item.used("protocol.slurm.on");
            item.value.split('(').next().unwrap_or_default()
        })
        .collect();
    // Compute and login nodes have the same file, so its host need not be a controller.
    let mut seen = BTreeSet::new();
    let machines = names.iter().map(|name| draft.machines.meet(name, place));
    let machines = Vec::from_iter(machines.filter(|machine| seen.insert(*machine)));
    if let Some(stated) = draft.stated_members("slurmctld", &machines) {
        return stated;
    }
    let has = |key: &str| all().any(|item| item.is(key));
    if machines.is_empty() && has("ClusterName") && has("NodeName") {
        let controller = draft.machines.invent("controller");
        draft.assume_that("slurm-controller");
        draft.mark_guessed(&[controller], "slurmctld");
        return vec![controller];
    }
    machines
}

fn write_cluster(draft: &mut Draft<'_>, place: usize, items: &[&Item]) {
    let machines = controllers(draft, place, items);
    draft.ranks(&machines, "slurmctld", 1, ["primary", "backup"]);
    if machines.is_empty() {
        return;
    }
    let cluster = tiers::Cluster {
        items,
        primary: machines[0],
    };
    let (compute, usable) = cluster.compute_nodes(draft);
    let name = draft.name("slurm");
    draft.process("slurmctld", &machines);
    let mut protocol = draft.protocol(&name, "slurm", &machines);
    let last = |key: &str| items.iter().copied().rfind(|item| item.is(key));
    for (key, setting) in [
        ("slurmctld_timeout", "SlurmctldTimeout"),
        ("slurmd_timeout", "SlurmdTimeout"),
        ("message_timeout", "MessageTimeout"),
        ("tcp_timeout", "TCPTimeout"),
    ] {
        protocol.time(key, last(setting));
    }
    protocol.number("return_to_service", last("ReturnToService"));
    let mut up = vec![format!("any({name}.controller)")];
    let state = last("StateSaveLocation").map_or("", |item| &item.value);
    let holds_state = |path: &str| Path::new(state).starts_with(path);
    let mut mounts = storage::mounted_by(draft, &machines, holds_state);
    if !compute.is_empty() {
        write_compute(draft, &mut protocol, &compute);
        if last("ReturnToService").is_none_or(|item| item.value != "2") {
            draft.person(&format!("any({name}.down & proc.slurmd)"), &name, "resume");
            draft.assume_that("slurm-resume");
        }
        up.push(match usable == compute {
            true => format!("any({name}.compute)"),
            false => format!("any({name}.compute & {})", draft.set(&usable)),
        });
        mounts.extend(storage::mounted_by(draft, &usable, storage::is_essential));
    }
    if !mounts.is_empty() {
        draft.assume_that("slurm-mounts");
    }
    up.extend(mounts);
    draft.add(Part::Protocols, protocol.table);
    if machines.len() > 1 {
        draft.assume_that("slurm-shared-state");
        let mut table = Table::new("operator.slurm_admin");
        table.remark(
            "A backup controller can hang while it returns control; an operator restarts it.",
        );
        let when = format!("any(proc.slurmctld.active) and not any({name}.controller)");
        table.put("when", quoted(&when), "");
        table.person(&name, "restart");
        draft.add(Part::People, table);
    }
    draft.service("jobs", up.join(" and "));
    cluster.write_accounting(draft);
}

fn write_compute(draft: &mut Draft<'_>, protocol: &mut Protocol, nodes: &[usize]) {
    draft.process("slurmd", nodes);
    draft.roles(nodes, "slurmd", "compute");
    protocol.put("slurmd", quoted("slurmd"), "").put(
        "compute",
        quoted(&draft.set(nodes)),
        "NodeName",
    );
    draft.assume_that("slurm-jobs");
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let mut groups = Vec::new();
    for keys in [
        ["ControlMachine", "ControlAddr"],
        ["BackupController", "BackupAddr"],
    ] {
        let items = keys
            .into_iter()
            .filter_map(|key| host.setting("slurm", &[key]));
        groups.extend(alias(items.map(|item| item.value.as_str())));
    }
    for item in host.items("slurm") {
        if item.is("SlurmctldHost")
            && let Some((name, address)) = item.value.split_once('(')
        {
            groups.extend(alias([name, address.trim_end_matches(')')]));
        }
        if item.is("NodeName")
            && let Some(names) = hosts_of_slurm(&item.name)
            && let Some(addresses) = item
                .text("NodeAddr")
                .or(item.text("NodeHostname"))
                .and_then(hosts_of_slurm)
        {
            for (name, address) in names.iter().zip(&addresses) {
                groups.extend(alias([name.as_str(), address]));
            }
        }
    }
    groups
}
