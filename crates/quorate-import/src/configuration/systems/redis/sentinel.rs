//! The tables of each Redis master with its replicas, with or without Sentinel.

use super::instances::{self, Instance};
use super::replication::{Group, Replication};
use crate::configuration::draft::{Backend, Draft, Part, quoted};
use crate::configuration::systems::haproxy;
use crate::configuration::systems::parameters;
use crate::sort::Sort;
use std::collections::BTreeSet;

const SENTINEL: &str = "redis_sentinel";

pub fn write(draft: &mut Draft<'_>, all: &mut Replication<'_>) {
    split_machines(draft, all);
    let is_single = |group: &Group<'_>| {
        group.replicas.is_empty() && group.sentinels.is_empty() && !group.is_shard
    };
    let mut groups: Vec<_> = all.groups.iter().collect();
    // A container that replicates nothing is an application's cache, not a cluster.
    groups.retain(|(master, group)| !is_single(group) || !all.servers[**master].is_container);
    groups.order_by_key(|(_, group)| (group.sentinels.is_empty(), group.replicas.is_empty()));
    for (index, (master, group)) in groups.into_iter().enumerate() {
        let servers: Vec<&Instance<'_>> = std::iter::once(master)
            .chain(&group.replicas)
            .map(|at| &all.servers[*at])
            .collect();
        if index > 0 && is_single(group) {
            draft.assume_that("redis-separate");
        }
        // The model takes every member that runs the process for a replica of its master.
        let process = instances::process(if group.sentinels.is_empty() { 0 } else { index });
        let machines = members(draft, &servers, group, &process, index == 0);
        let backend = Backend::new("redis", servers[0].port, machines, &process, String::new());
        let sentinels: Vec<&Instance<'_>> = group
            .sentinels
            .iter()
            .map(|at| &all.sentinels[*at])
            .collect();
        match sentinels.is_empty() {
            true => unmonitored(draft, backend),
            false => monitored(draft, backend, group, &servers, &sentinels),
        }
    }
}

/// The model has one server and one Sentinel on a node, so a machine with more gets a node for each.
fn split_machines(draft: &mut Draft<'_>, all: &mut Replication<'_>) {
    let mut crowded = BTreeSet::new();
    for list in [&all.servers, &all.sentinels] {
        let mut seen = BTreeSet::new();
        crowded.extend(
            list.iter()
                .map(|one| one.machine)
                .filter(|machine| !seen.insert(*machine)),
        );
    }
    for one in all.servers.iter_mut().chain(&mut all.sentinels) {
        if crowded.contains(&one.machine) {
            one.machine = instances::part(draft, one);
        }
    }
}

/// The nodes of the servers, the master first. The user's list applies to the first group.
fn members(
    draft: &mut Draft<'_>,
    servers: &[&Instance<'_>],
    group: &Group<'_>,
    process: &str,
    is_first: bool,
) -> Vec<usize> {
    let mut machines: Vec<usize> = servers.iter().map(|one| one.machine).collect();
    let stated = is_first
        .then(|| draft.stated_members("redis", &machines))
        .flatten();
    if let Some(stated) = stated.filter(|stated| !stated.is_empty()) {
        machines = stated;
    } else if is_first
        && !group.sentinels.is_empty()
        && servers.iter().all(|one| !one.is_container)
        && haproxy::members::complete(draft, &mut machines, servers[0].port)
    {
        draft.assume_that("redis-balanced");
        draft.mark_guessed(&machines, process);
    } else if machines.len() == 1 && !group.sentinels.is_empty() {
        draft.assume_that("redis-replica");
    } else if group.is_guessed {
        draft.assume_about("redis-roles", draft.machines.get(machines[0]).name.clone());
        draft.mark_guessed(&machines, process);
    }
    draft.process(process, &machines);
    draft.ranks(&machines, process, 1, ["master", "replica"]);
    machines
}

fn unmonitored(draft: &mut Draft<'_>, mut backend: Backend) {
    backend.writes = format!(
        "proc.{} & {}",
        backend.process,
        draft.set(&backend.machines[..1])
    );
    backend.healthy.clone_from(&backend.writes);
    if backend.machines.len() > 1 {
        draft.assume_that("redis-no-failover");
        backend.reads = Some(format!(
            "proc.{} & {}",
            backend.process,
            draft.set(&backend.machines)
        ));
        backend.writers = vec![backend.machines[0]];
    }
    draft.backends.push(backend);
}

fn monitored(
    draft: &mut Draft<'_>,
    backend: Backend,
    group: &Group<'_>,
    servers: &[&Instance<'_>],
    sentinels: &[&Instance<'_>],
) {
    let setting = |key: &str| group.settings.iter().copied().rfind(|item| item.is(key));
    let mut found: Vec<usize> = sentinels.iter().map(|one| one.machine).collect();
    if draft.assumes("redis-balanced") && found.iter().eq(servers.iter().map(|one| &one.machine)) {
        found.clone_from(&backend.machines);
    }
    let stated = draft.stated_members("sentinel", &found);
    // A single file is often the one that every host gets.
    let is_doubtful =
        stated.is_none() && found.len() == 1 && matches!(sentinels, [one] if !one.is_container);
    let is_stated = stated.is_some();
    let voters = stated.unwrap_or(found);
    draft.process(SENTINEL, &voters);
    let on = BTreeSet::from_iter(backend.machines.iter().chain(&voters).copied());
    let name = draft.name("sentinel");
    let mut protocol = draft.protocol(&name, "redis_sentinel", &Vec::from_iter(on));
    protocol.put("process", quoted(&backend.process), "");
    protocol.put(
        "master",
        quoted(&draft.machines.get(backend.machines[0]).name),
        "sentinel monitor",
    );
    let quorum = setting("quorum")
        .and_then(|item| item.number())
        .unwrap_or(2.0);
    let is_unreachable = quorum > voters.len() as f64;
    if is_unreachable {
        if !is_stated {
            draft.assume_about("redis-quorum", voters.len());
        }
        protocol.put(
            "quorum",
            voters.len().to_string(),
            "assumed: the configured quorum needs more Sentinels",
        );
    } else {
        protocol.number("quorum", setting("quorum"));
        if is_doubtful {
            draft.assume_that("redis-sentinels");
        }
    }
    parameters::write(&mut protocol, "redis_sentinel", |name| {
        setting(name).or_else(|| servers.iter().find_map(|server| server.get(name)))
    });
    if let Some(server) = servers.iter().find(|one| !one.files.is_empty()) {
        instances::persistence(&mut protocol, server);
    }
    let is_barred = |one: &&&Instance<'_>| {
        let priority = one.get("replica-priority").filter(|item| item.value == "0");
        priority
            .map(|item| item.used(format!("protocol.{name}.never_promoted")))
            .is_some()
            && backend.machines.contains(&one.machine)
    };
    let barred: Vec<usize> = servers
        .iter()
        .filter(is_barred)
        .map(|one| one.machine)
        .collect();
    if is_unreachable && is_stated {
        // The model refuses such a quorum; barring every server has the same effect.
        draft.assume_that("redis-quorum-unreachable");
        protocol.put(
            "never_promoted",
            quoted(&draft.set(&backend.machines)),
            "the configured quorum is never reached",
        );
    } else if !barred.is_empty() {
        protocol.put(
            "never_promoted",
            quoted(&draft.set(&barred)),
            "replica-priority 0",
        );
    }
    draft.add(Part::Protocols, protocol.table);
    draft.add_backend_with_host_list(Backend {
        // A replaced master also answers `role:master`, until Sentinel demotes it.
        healthy: format!("{name}.master"),
        writes: format!("{name}.writable"),
        acknowledges: Some(format!("{name}.acknowledging")),
        ..backend
    });
}
