//! Vault: servers that share a Consul cluster, or replicate with their own Raft.

use super::descriptor::{Program, Role, System};
use super::ensemble::{self, Doubt, Instance, endpoint, is_literal};
use super::parameters;
use super::{consul, launch};
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part};
use crate::configuration::formats::vault::{FORMAT, storage};
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::{File, Host};
use crate::configuration::syntax::literals;
use std::collections::BTreeSet;

const NAME: &str = "vault";
const PORT: u16 = 8200;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    programs: &[Program {
        units: &[NAME],
        start: "3s",
        role: Role::Store,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

fn from_container(container: &Container) -> Vec<File> {
    let local = container.variable("VAULT_LOCAL_CONFIG");
    let items = local.map_or(Vec::new(), |one| literals::document(&one.value, &one.place));
    let is_server = storage(&items).is_some() || container.has_file(NAME);
    Vec::from_iter(is_server.then(|| launch::daemon_file(container, &FORMAT, items)))
}

/// `api_addr` may be that of a load balancer, so it counts last.
fn address(file: &File) -> Option<&str> {
    let address = file
        .root
        .text("cluster_addr")
        .or(file.root.text("api_addr"));
    address.filter(|one| file.format.name == NAME && is_literal(one))
}

fn instance(file: &File) -> Option<String> {
    address(file).map(str::to_owned)
}

fn own_names(host: &Host) -> Vec<&str> {
    host.of(NAME)
        .filter(|file| !file.root.is_in_container)
        .filter_map(address)
        .collect()
}

fn storage_of<'a>(server: &Instance<'a>) -> Option<(&'static str, &'a Item)> {
    server
        .roots
        .iter()
        .rev()
        .find_map(|root| storage(&root.items))
}

fn write(draft: &mut Draft<'_>) {
    let linked = ensemble::instances(draft, NAME, instance)
        .into_iter()
        .filter_map(|server| {
            let (kind, block) = storage_of(&server)?;
            let link = match kind {
                "raft" => server.text("cluster_name"),
                _ => block.text("path").unwrap_or(NAME).trim_matches('/'),
            };
            Some((server, BTreeSet::from([format!("{kind} {link}")])))
        });
    for (index, servers) in ensemble::clusters(linked.collect()).iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_cluster(draft, &label, servers);
    }
}

fn write_cluster<'a>(draft: &mut Draft<'a>, label: &str, servers: &[Instance<'a>]) {
    let (kinds, blocks): (Vec<_>, Vec<_>) = servers.iter().filter_map(storage_of).unzip();
    let joins = blocks.iter().flat_map(|block| block.all("retry_join"));
    let joins = Vec::from_iter(joins.filter_map(|join| join.text("leader_api_addr")));
    let found = consul::with_peers(draft, servers, &joins);
    let is_raft = kinds[0] == "raft";
    let is_open = match found.len() {
        1 => !servers[0].is_container(),
        count => is_raft && joins.is_empty() || count > servers.len(),
    };
    let machines = ensemble::settle(
        draft,
        label,
        NAME,
        &found,
        is_open.then_some(Doubt::Unlisted),
    );
    draft.roles(&machines, NAME, "server");
    blocks
        .iter()
        .for_each(|block| _ = block.used(format!("process.{NAME}.on")));
    let has_seal = |server: &Instance<'_>| {
        server
            .roots
            .iter()
            .flat_map(|root| &root.items)
            .any(|item| item.key.starts_with("seal"))
    };
    if !servers.iter().all(has_seal) {
        draft.assume_that("vault-unseal");
    }
    let (works, needs) = if is_raft {
        let (name, mut protocol) = consul::raft_of(draft, NAME, &machines);
        parameters::write(&mut protocol, NAME, |name| blocks[0].get(name));
        protocol.put("autopilot.cleanup_dead_servers", "false", "Vault's default");
        draft.add(Part::Protocols, protocol.table);
        (format!("{name}.writable"), None)
    } else {
        (
            format!("proc.{NAME} & {}", draft.set(&machines)),
            needs_consul(draft, &machines, &blocks),
        )
    };
    draft.backends.push(Backend {
        needs,
        ..Backend::new(NAME, PORT, machines, NAME, works)
    });
}

/// The condition that Consul has a leader, and that some server reaches the agent that it names.
fn needs_consul(draft: &mut Draft<'_>, machines: &[usize], blocks: &[&Item]) -> Option<String> {
    let Some(store) = draft.backend_of("consul").cloned() else {
        draft.assume_that("vault-storage");
        return None;
    };
    draft.assume_that("vault-lock");
    let mut ways = Vec::new();
    for (machine, block) in machines.iter().zip(blocks.iter().cycle()) {
        let address = block.text("address").unwrap_or_default();
        let agent =
            ensemble::known(draft, address).or(is_self(endpoint(address).0).then_some(*machine));
        let runs = |agent: &usize| {
            draft
                .processes
                .iter()
                .any(|one| one.name == store.process && one.machines.contains(agent))
        };
        let agent = agent.filter(runs);
        let server = format!(
            "any(proc.{NAME} & {} & net.clients)",
            draft.set(&[*machine])
        );
        ways.push(match agent {
            Some(agent) => format!("{server} and any(proc.consul & {})", draft.set(&[agent])),
            None => {
                draft.assume_that("vault-storage");
                server
            }
        });
    }
    Some(format!(
        "any({} & net.clients) and ({})",
        store.writes,
        ways.join(" or ")
    ))
}
