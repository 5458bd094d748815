//! Slurm: its controllers. Compute nodes come and go without the service.

use super::descriptor::{Aliases, Program, System};
use crate::configuration::draft::{Draft, Part, Table, quoted};
use crate::configuration::formats::hosts_of_slurm;
use crate::configuration::item::Item;
use crate::configuration::machines::{alias, bare, is_self};
use crate::configuration::site::Host;
use std::collections::BTreeSet;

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

fn write_cluster(draft: &mut Draft<'_>, place: usize, items: &[&Item]) {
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
    for (index, machine) in machines.iter().enumerate() {
        draft.role(
            *machine,
            "slurmctld",
            if index == 0 { "primary" } else { "backup" },
        );
    }
    if machines.is_empty() {
        return;
    }
    report_omitted(draft, items, &names);
    let name = draft.name("slurm");
    draft.process("slurmctld", &machines);
    let mut protocol = draft.protocol(&name, "slurm", &machines);
    let last = |key: &str| all().rfind(|item| item.is(key));
    for (key, setting) in [
        ("slurmctld_timeout", "SlurmctldTimeout"),
        ("slurmd_timeout", "SlurmdTimeout"),
        ("message_timeout", "MessageTimeout"),
        ("tcp_timeout", "TCPTimeout"),
    ] {
        protocol.time(key, last(setting));
    }
    protocol.number("return_to_service", last("ReturnToService"));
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
    draft
        .services
        .push(("jobs".to_owned(), format!("any({name}.controller)")));
}

/// Records a guess for the machines of a cluster that are not its controllers.
fn report_omitted(draft: &mut Draft<'_>, items: &[&Item], controllers: &[&str]) {
    let all = |key: &'static str| items.iter().filter(move |item| item.is(key));
    let is_other =
        |name: &str| !is_self(name) && controllers.iter().all(|one| bare(one) != bare(name));
    let lists = all("NodeName").map(|item| item.name.as_str());
    let lists = BTreeSet::from_iter(lists.filter(|list| !list.eq_ignore_ascii_case("DEFAULT")));
    // An include or a dynamic registration can supply the nodes of a partition.
    let is_unlisted = lists.is_empty() && all("PartitionName").next().is_some();
    let has_other = |list: &&str| {
        hosts_of_slurm(list).is_none_or(|names| names.iter().any(|name| is_other(name)))
    };
    if is_unlisted || lists.iter().any(has_other) {
        let is_single = lists.len() == 1 && lists.iter().all(|list| !list.contains(['[', ',']));
        draft.assume_that(if is_single {
            "slurm-one-compute-node"
        } else {
            "slurm-compute-nodes"
        });
    }
    if all("AccountingStorageHost").any(|item| !item.value.is_empty() && is_other(&item.value)) {
        draft.assume_that("slurm-accounting-host");
    }
    draft.assume_that("slurm-controllers-only");
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let mut groups = Vec::new();
    for item in host.items("slurm") {
        if item.is("SlurmctldHost")
            && let Some((name, address)) = item.value.split_once('(')
        {
            groups.extend(alias([name, address.trim_end_matches(')')]));
        }
        if item.is("NodeName")
            && let Some(names) = hosts_of_slurm(&item.name)
            && let Some(addresses) = item.text("NodeAddr").and_then(hosts_of_slurm)
        {
            for (name, address) in names.iter().zip(&addresses) {
                groups.extend(alias([name.as_str(), address]));
            }
        }
    }
    groups
}
